//! Tests the parts of the cluster view that need real fonts and a real window.

use serde_json::json;

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::TestServer;

const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";

/// Server 1 leads, and commits a no-op entry and four writes.
const WRITES: &str = "servers 3\nat 1ms timeout 1\nat 100ms write x=8 to 1\nat 200ms write x=2 to 1\n\
                      at 300ms write y=3 to 1\nat 400ms write y=4 to 1\n";

pub(super) const TESTS: &[BrowserTest] = &[
    test("drawing_fits_its_text_in_any_font", RUN, any_font),
    chromium_only(BrowserTest {
        device: DeviceProfile {
            width: 1920,
            height: 1080,
            ..DeviceProfile::DESKTOP
        },
        ..test("drawing_and_text_grow_together", RUN, large_window)
    }),
];

fn open_writes(browser: &Browser<'_>) -> TestResult {
    let script = "raftworks.open(arguments[0]); raftworks.pause(); raftworks.seekTime(600000)";
    browser.run_with(script, &json!([WRITES]))?;
    let is_shown = "return document.querySelectorAll('.log .cell.t1:not(.open)').length === 15";
    browser.wait("the committed entries", is_shown).map(drop)
}

fn any_font(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_writes(browser)?;
    browser.run("raftworks.act('timeout 2'); raftworks.seekTime(605000)")?;
    browser.wait(
        "a request",
        "return !!document.querySelector('.message .words')",
    )?;

    let overflowing = "document.querySelector('.cluster').style.fontFamily = arguments[0];
        const room = text => text.parentNode.querySelector('.plate, .cell').getBBox().width;
        return [...document.querySelectorAll('.cluster :is(.words, .cell-n)')]
            .filter(text => text.getBBox().width > room(text))
            .map(text => text.textContent)";
    for font in ["DejaVu Sans, Verdana", "Liberation Sans, Arial"] {
        check_eq(
            font,
            browser.run_with(overflowing, &json!([font]))?,
            json!([]),
        )?;
    }
    Ok(())
}

fn large_window(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_writes(browser)?;
    let height = "return document.querySelector('.log .cell').getBoundingClientRect().height";
    check(
        "a cell is larger than on a laptop",
        browser.run(height)?.as_f64() > Some(52.0),
    )?;
    let fits = "return document.documentElement.scrollHeight <= innerHeight && document.querySelector('.narration').getBoundingClientRect().right < document.querySelector('.stage').getBoundingClientRect().left";
    check("the columns fit the window", browser.run(fits)? == true)
}
