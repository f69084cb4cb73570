//! Tests what the cluster view and the log table show: commands, indexes, snapshots and timers.

use serde_json::json;

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::TestServer;

const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";

/// Server 1 leads, and commits a no-op entry and four writes.
const WRITES: &str = "servers 3\nat 1ms timeout 1\nat 100ms write x=8 to 1\nat 200ms write x=2 to 1\n\
                      at 300ms write y=3 to 1\nat 400ms write y=4 to 1\n";

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "drawing_shows_commands_and_the_leaders_indexes",
        RUN,
        commands,
    ),
    chromium_only(test("drawing_shows_a_snapshot_as_one_block", RUN, snapshot)),
    chromium_only(test(
        "drawing_drains_the_ring_of_a_forced_timeout",
        RUN,
        forced_timeout,
    )),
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
    let is_shown = "return document.querySelectorAll('.logs td.committed').length === 15";
    browser.wait("the committed entries", is_shown).map(drop)
}

/// Returns a script that lists the text of all elements that match `selector`.
fn texts(selector: &str) -> String {
    format!(
        "return [...document.querySelectorAll('{selector}')].map(element => element.textContent)"
    )
}

fn commands(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_writes(browser)?;
    check_eq(
        "the commands of server 2",
        browser.run(&texts(".logs tbody tr:nth-child(2) td small"))?,
        json!(["no-op", "x=8", "x=2", "y=3", "y=4"]),
    )?;
    let fits = "const element = document.querySelector('.log-scroll'); return element.scrollWidth <= element.clientWidth";
    check("the table fits its column", browser.run(fits)? == true)?;

    browser.click("[data-tab=values]")?;
    browser.wait(
        "the indexes",
        "return !!document.querySelector('[data-part=indexes]')",
    )?;
    check_eq(
        "the headings",
        browser.run(&texts("[data-part=indexes] thead th"))?,
        json!(["commitIndex", "matchIndex", "nextIndex"]),
    )?;
    let numbers = browser.run(&texts("[data-part=indexes] tr:nth-child(2) td"))?;
    check_eq("the numbers of server 2", numbers, json!(["5", "5", "6"]))
}

fn snapshot(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_writes(browser)?;
    browser.run("raftworks.act('snapshot 1'); raftworks.seekTime(700000)")?;
    browser.wait(
        "a block of five columns",
        "return document.querySelector('.logs td.compacted')?.colSpan === 5",
    )?;
    let labels = browser.run(&texts(".logs td.compacted"))?;
    check_eq("the labels", labels, json!(["snapshot to 5"]))
}

fn forced_timeout(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_writes(browser)?;
    browser.run("window.drained = []; addEventListener('animationstart', event => event.animationName === 'drain' && drained.push(event.target.parentNode.dataset.key)); raftworks.act('timeout 2')")?;
    browser.wait("a ring to drain", "return drained.length > 0")?;
    check_eq(
        "the drained rings",
        browser.run("return drained")?,
        json!(["server-2"]),
    )
}

fn large_window(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_writes(browser)?;
    let height = "return document.querySelector('.logs td.entry').getBoundingClientRect().height";
    check(
        "the table is larger than its usual 26 px",
        browser.run(height)?.as_f64() > Some(32.0),
    )?;
    let fits = "return document.documentElement.scrollHeight <= innerHeight && document.querySelector('.sidebar').getBoundingClientRect().right < document.querySelector('.stage').getBoundingClientRect().left";
    check("the columns fit the window", browser.run(fits)? == true)
}
