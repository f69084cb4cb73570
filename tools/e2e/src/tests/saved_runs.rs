//! Tests that runs outlive the page, in the browser's real storage.

use super::{BrowserTest, journey, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

const EXPLORE: &str = "index.html#tab=explore";
const RUNS: &str = "Object.keys(localStorage).filter((key) => key.startsWith('raftworks-run-'))";

pub(super) const TESTS: &[BrowserTest] = &[
    journey(test(
        "a_run_survives_a_reload_and_its_tab",
        EXPLORE,
        survives,
    )),
    test(
        "two_windows_keep_both_versions_of_a_run",
        EXPLORE,
        two_windows,
    ),
    test("a_run_that_crashes_the_page_can_be_deleted", EXPLORE, crash),
    test(
        "a_run_that_another_window_shows_stays_deleted",
        EXPLORE,
        deleted_elsewhere,
    ),
    test(
        "the_code_in_build_waits_until_the_user_deletes_a_run",
        EXPLORE,
        make_room,
    ),
];

fn act_and_save(browser: &Browser<'_>, action: &str) -> TestResult {
    browser.run(&format!("raftworks.pause(); raftworks.act('{action}')"))?;
    let stored = action.replace(' ', "+");
    let is_saved = format!("return {RUNS}.some((key) => localStorage[key].includes('{stored}'))");
    browser.wait("the run to be saved", &is_saved).map(drop)
}

fn survives(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.seekTime(800000); raftworks.act('crash 1')")?;
    browser.run("raftworks.seekTime(700000); raftworks.act('crash 2')")?;
    let digest = browser.digest()?;

    // The page has had no time to save, or to update its URL.
    browser.reload()?;
    browser.wait_for("[data-part=branches]")?;
    check_eq(
        "the digest after a reload",
        browser.digest()?,
        digest.clone(),
    )?;

    browser.load(&server.url(EXPLORE))?;
    browser.wait_for("[data-command=continue-run]")?;
    browser.click("[data-command=continue-run]")?;
    browser.wait_for("[data-part=branches]")?;
    check_eq("the digest in a new tab", browser.digest()?, digest)
}

fn two_windows(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    act_and_save(browser, "crash 1")?;
    browser.open_window(&server.url(EXPLORE), || {
        browser.wait_for("[data-command=continue-run]")?;
        browser.click("[data-command=continue-run]")?;
        browser.wait_for(".server.down")?;
        act_and_save(browser, "crash 2")
    })?;
    act_and_save(browser, "crash 3")?;

    let crashes = format!(
        r"return {RUNS}.map((key) => localStorage[key].match(/crash\+\d/g).join()).sort().join(' ')"
    );
    check_eq(
        "the saved runs",
        browser.run(&crashes)?,
        "crash+1,crash+2 crash+1,crash+3".into(),
    )
}

fn crash(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    act_and_save(browser, "crash 1")?;
    browser.run("try { raftworks.panic() } catch {}")?;
    browser.wait_for("#start-over")?;
    browser.click("#start-over")?;
    browser.wait_for(".page:not(.first) [data-command=crash-leader]")?;
    browser.wait_ready()?;
    browser.take_console_errors()?;

    browser.click("[data-nav=explore]")?;
    browser.wait_for("[data-command=continue-run]")?;
    browser.click("[data-menu=title] > summary")?;
    browser.click("[data-action=delete-run]")?;
    browser.wait_for("[data-part=run-alert]")?;
    check_eq(
        "saved runs",
        browser.run(&format!("return {RUNS}.length"))?,
        0.into(),
    )
}

fn deleted_elsewhere(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    act_and_save(browser, "crash 1")?;
    browser.open_window(&server.url(EXPLORE), || {
        browser.wait_for("[data-command=continue-run]")?;
        browser.click("[data-menu=title] > summary")?;
        browser.click("[data-action=delete-run]")?;
        browser.wait_for("[data-part=run-alert]")
    })?;

    browser.wait_for("[data-command=keep-run]")?;
    let count = format!("return {RUNS}.length");
    check_eq("runs after the deletion", browser.run(&count)?, 0.into())?;
    browser.click("[data-command=keep-run]")?;
    check_eq("runs after Keep it", browser.run(&count)?, 1.into())
}

fn make_room(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.run("raftworks.open(`title \"Long\"\\n# ${'x'.repeat(30000)}`)")?;
    act_and_save(browser, "crash 1")?;
    browser.load(&server.url("index.html#tab=build"))?;
    let code = "document.querySelector('[data-part=editor] > div')?.shadowRoot?.querySelector('.cm-content')";
    browser.wait("the editor", &format!("return !!{code}"))?;
    // The code that keeps the runs is downloaded beside Build, and first writes the session.
    browser.wait("the saved runs", "return sessionStorage.length > 0")?;
    let fill = r"
        for (let size = 1 << 20, key = 0; size >= 1; ) {
            try { localStorage.setItem(key++, 'x'.repeat(size)); } catch { size >>= 1; }
        }";
    browser.run(fill)?;

    browser.run(&format!("{code}.focus()"))?;
    browser.type_text("//mine")?;
    browser.wait_for("[data-action=show-saved-runs]")?;
    let is_saved = "return !!localStorage['raftworks-build-file']?.includes('//mine')";
    check("the code waits", browser.run(is_saved)? == false)?;
    let count = format!("return {RUNS}.length");
    check_eq("saved runs", browser.run(&count)?, 1.into())?;

    browser.click("[data-action=show-saved-runs]")?;
    browser.wait_for("[data-action=delete-listed-run]")?;
    browser.click("[data-action=delete-listed-run]")?;
    browser.wait("the code to be saved", is_saved).map(drop)
}
