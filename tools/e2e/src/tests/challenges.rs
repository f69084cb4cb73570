//! Plays a challenge by touch. The other tests of challenges are in `web/tests/`.

use super::{BrowserTest, test};
use crate::browser::{Browser, DeviceProfile, TestResult};
use crate::server::TestServer;

const FIGURE_8: &str = "index.html#tab=explore&v=2&scenario=challenge-figure-8";

pub(super) const TESTS: &[BrowserTest] = &[BrowserTest {
    device: DeviceProfile::PHONE,
    ..test("figure_8_can_be_solved_by_touch", FIGURE_8, figure_8)
}];

fn choose(browser: &Browser<'_>, server: u64, command: &str) -> TestResult {
    browser.click(&format!("[data-key=server-{server}] .body"))?;
    browser.click(&format!("[data-command='{command}']"))
}

/// Presses "Run to next change" until `condition` holds.
fn run_until(browser: &Browser<'_>, condition: &str) -> TestResult {
    const MAX_PRESSES: usize = 15;

    let script = format!("const {{ servers }} = raftworks.state(); return !!({condition})");
    for _ in 0..MAX_PRESSES {
        browser.wait_for_render()?;
        if browser.run(&script)? == true {
            return Ok(());
        }

        let before = browser.state()?["time_us"].clone();
        browser.click("[data-command=next-change]")?;
        let has_arrived = format!(
            r"
            const state = raftworks.state();
            return !state.playing && state.time_us > {before};"
        );
        browser.wait("the next change", &has_arrived)?;
    }
    Err(format!("never true: {condition}").into())
}

const IS_SOLVED: &str = "document.querySelector('.headline').innerText.startsWith('Solved')";

fn figure_8(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.wait("the challenge", "return !!document.querySelector('.goals')")?;

    choose(browser, 5, "Start election")?;
    run_until(browser, "servers[4].role === 'leader'")?;

    choose(browser, 5, "Isolate")?;
    choose(browser, 2, "Start election")?;
    run_until(browser, "servers[1].role === 'leader'")?;

    browser.click("[data-command=partition]")?;
    for server in [2, 3] {
        browser.click(&format!("[data-key=server-{server}] .body"))?;
    }
    browser.click("[data-command=cut-sides]")?;
    run_until(browser, "servers[4].role === 'follower'")?;

    choose(browser, 5, "Start election")?;
    run_until(browser, IS_SOLVED)?;

    browser.click("[data-command=next-challenge]")?;
    let is_next = "return document.querySelector('.headline').innerText.includes('fewest cuts')";
    browser.wait("the next challenge", is_next).map(drop)
}
