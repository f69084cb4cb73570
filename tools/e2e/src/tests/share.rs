//! Tests that share links restore the same cluster at the same position.

use serde_json::Value;

use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "a_share_link_opens_as_a_page_and_as_an_embed",
        "index.html#tab=explore",
        link,
    ),
    test(
        "the_last_good_state_can_be_restored_after_a_panic",
        "index.html",
        panic,
    ),
    test(
        "starting_over_after_a_panic_discards_the_saved_run",
        "index.html#v=2&text=servers+7",
        start_over,
    ),
    test(
        "a_navigation_wins_over_a_pending_url_update",
        "index.html#tab=explore",
        navigation_race,
    ),
];

/// The playground's delayed URL update can run between a navigation and its `hashchange` event.
fn navigation_race(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.wait(
        "the URL to be written",
        "return location.hash.includes('v=')",
    )?;

    let race = r"
        const before = location.hash;
        location.hash = 'v=2&scenario=figure-7';
        history.replaceState(null, '', before);";
    browser.run(race)?;
    let is_open = "return raftworks.state().scenario === 'figure-7'";
    browser.wait("the linked scenario", is_open).map(drop)
}

fn link(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.seekTime(600000)")?;
    browser.run("raftworks.act('crash follower')")?;
    let digest = browser.digest()?;

    browser.click("[data-command=share]")?;
    browser.wait(
        "the link",
        "return document.querySelector('[data-part=link]')?.value.includes('do=')",
    )?;
    let link = browser.run("return document.querySelector('[data-part=link]').value")?;
    let link = link.as_str().unwrap_or_default();

    let read_frame_url = r"
        // This page's policy would object to the style, even in a document that is only parsed.
        const code = document.querySelector('[data-part=frame-code]').value.replace('style=', 'x=');
        const page = new DOMParser().parseFromString(code, 'text/html');
        return page.querySelector('iframe').src;";
    let frame_url = browser.run(read_frame_url)?;
    let frame_url = frame_url.as_str().unwrap_or_default();

    // The link also works in an embed and when the site is served from a subdirectory.
    let (_, fragment) = link.split_once('#').unwrap_or_default();
    let subdirectory_url = server.url(&format!("some/folder/index.html#{fragment}"));
    for url in [link, frame_url, subdirectory_url.as_str()] {
        browser.load(url)?;
        browser.wait_ready()?;
        check_eq("digest", browser.digest()?, digest.clone())?;
    }
    Ok(())
}

fn panic(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.seekTime(700000); raftworks.act('crash 4')")?;
    browser.wait_for_render()?;
    let before = browser.state()?;
    let digest = browser.digest()?;

    browser.run("try { raftworks.panic() } catch {}")?;
    let has_panicked = r"
        return document.querySelector('.guard')?.innerText.includes('deliberate panic for testing');";
    browser.wait("the panic screen", has_panicked)?;
    let reported = browser.take_console_errors()?;
    check(
        "the console reports only the panic",
        reported
            .iter()
            .all(|line| line.contains("panic") || line.contains("unreachable")),
    )?;

    browser.click("#go-on")?;
    browser.wait_ready()?;
    check_eq("digest", browser.digest()?, digest)?;
    check_eq("event", &browser.state()?["event"], &before["event"])?;
    check_eq(
        "the panic screen after recovery",
        browser.run("return document.querySelector('.guard')")?,
        Value::Null,
    )?;

    browser.press(&["Right"])?;
    let has_stepped = format!("return raftworks.state().event > {}", before["event"]);
    browser
        .wait("stepping to work after recovery", &has_stepped)
        .map(drop)
}

fn start_over(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("try { raftworks.panic() } catch {}")?;
    browser.wait_for("#start-over")?;
    browser.take_console_errors()?;

    browser.click("#start-over")?;
    browser.wait_for(".page:not(.first) [data-command=crash-leader]")?;
    browser.wait_ready()?;
    browser.click("[data-nav=explore]")?;
    browser.wait_for(".explore")?;
    let servers = browser.run("return raftworks.state().servers.length")?;
    check_eq("the servers in Explore", servers, 5.into())?;

    // The crashed instance may have reported more errors while the page unloaded.
    browser.take_console_errors().map(drop)
}
