//! Tests that share links restore the same cluster at the same position.

use serde_json::Value;

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "a_share_link_restores_the_same_state",
        "index.html#tab=explore",
        link,
    ),
    chromium_only(test(
        "an_invalid_link_leaves_the_run_unchanged",
        "index.html#tab=explore",
        bad_link,
    )),
    chromium_only(test(
        "a_link_selects_the_tab_and_presentation_mode",
        "index.html#tab=break-it",
        tab_link,
    )),
    test(
        "the_last_good_state_can_be_restored_after_a_panic",
        "index.html",
        panic,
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
    browser.run(
        "const before = location.hash; location.hash = 'v=2&scenario=split-vote'; history.replaceState(null, '', before)",
    )?;
    let is_open = "return raftworks.state().scenario === 'split-vote'";
    browser.wait("the linked scenario", is_open).map(drop)
}

fn link(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.seekTime(600000)")?;
    for action in ["crash follower", "cut 1 -> 3", "write a=b to 4"] {
        check_eq(
            "the action's error",
            browser.run(&format!("return raftworks.act('{action}')"))?,
            Value::Null,
        )?;
        browser.run("const s = raftworks.state(); raftworks.seekTime(s.time_us + 70000)")?;
    }
    let digest = browser.run("return raftworks.digest()")?;
    let state = browser.state()?;
    browser.click("[data-command=share]")?;
    browser.wait(
        "the link",
        "return document.querySelector('[data-part=link]')?.value.includes('do=')",
    )?;
    let link = browser.run("return document.querySelector('[data-part=link]').value")?;
    let link = link.as_str().unwrap_or_default().to_owned();
    let frame = "const code = document.querySelector('[data-part=frame-code]').value; const page = new DOMParser().parseFromString(code, 'text/html'); return page.querySelector('iframe').src";
    let frame = browser.run(frame)?;
    let frame = frame.as_str().unwrap_or_default().to_owned();
    // The link also works in an embed and when the site is served from a subdirectory.
    let fragment = link
        .split_once('#')
        .map(|(_, fragment)| fragment)
        .unwrap_or_default();
    for url in [
        link.clone(),
        frame,
        server.url(&format!("some/folder/index.html#{fragment}")),
    ] {
        browser.navigate("about:blank")?;
        browser.navigate(&url)?;
        browser.wait_ready()?;
        check_eq(
            "digest",
            browser.run("return raftworks.digest()")?,
            digest.clone(),
        )?;
        let restored = browser.state()?;
        for name in ["event", "time_us", "servers", "messages", "cut", "clients"] {
            check_eq(name, &restored[name], &state[name])?;
        }
        check_eq(
            "playing after opening the link",
            &restored["playing"],
            &false.into(),
        )?;
    }
    Ok(())
}

fn bad_link(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.seek(123)")?;
    let digest = browser.run("return raftworks.digest()")?;
    for (fragment, expected) in [
        ("v=9&scenario=welcome", "version"),
        ("v=2&scenario=nowhere", "expected one of"),
        ("v=2&scenario=welcome&do=7+at+1s+crsh+2", "did you mean"),
        ("v=2&scenario=welcome&at=many", "a number from 0"),
    ] {
        browser.run(&format!("location.hash = '{fragment}'"))?;
        browser.wait(
            expected,
            &format!(
                "return document.querySelector('[data-part=notice]')?.innerText.includes('{expected}')"
            ),
        )?;
        check_eq("event", &browser.state()?["event"], &123.into())?;
        check_eq(
            "digest",
            browser.run("return raftworks.digest()")?,
            digest.clone(),
        )?;
    }
    browser.run(&format!(
        "location.hash = 'v=2&scenario=welcome&at=1&text={}'",
        "x".repeat(300_000)
    ))?;
    browser
        .wait(
            "the size limit error",
            "return document.querySelector('[data-part=notice]')?.innerText.includes('bytes')",
        )
        .map(drop)
}

/// A link that names only a tab opens it with the run that it has.
fn tab_link(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let rules = "return !!document.querySelector('[data-part=rules] [data-rule]')";
    browser.wait("the rules", rules)?;
    let digest =
        browser.run("raftworks.pause(); raftworks.act('crash 1'); return raftworks.digest()")?;
    browser.run("location.hash = 'tab=explore'")?;
    browser.wait(
        "Explore's own cluster",
        "return !!document.querySelector('.toolbar') && raftworks.state().servers[0].up",
    )?;
    browser.run("location.hash = 'tab=break-it'")?;
    browser.wait("the rules", rules)?;
    let now = browser.run("return raftworks.digest()")?;
    check_eq("the digest after switching tabs", now, digest.clone())?;
    browser.press(&["f"])?;
    let url = "return location.hash.includes('present=1') && location.href";
    let url = browser.wait("the presentation mode URL", url)?;
    browser.navigate("about:blank")?;
    browser.navigate(url.as_str().unwrap_or_default())?;
    let presentation =
        "return !!document.querySelector('.player.presenting') && raftworks.digest()";
    check_eq(
        "the digest in presentation mode",
        browser.wait("presentation mode", presentation)?,
        digest,
    )?;
    browser.run("location.hash = 'tab=explore'")?;
    let ended = "return !!document.querySelector('.player.explore:not(.presenting)')";
    browser.wait("presentation mode to end", ended).map(drop)
}

fn panic(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.seekTime(700000); raftworks.act('crash 4')")?;
    browser.wait_for_render()?;
    let before = browser.state()?;
    let digest = browser.run("return raftworks.digest()")?;
    browser.run("try { raftworks.panic() } catch {}")?;
    browser.wait(
        "the panic screen",
        "return document.querySelector('.guard')?.innerText.includes('deliberate panic for testing')",
    )?;
    let reported = browser.take_console_errors()?;
    check(
        "the console reports only the panic",
        reported
            .iter()
            .all(|line| line.contains("panic") || line.contains("unreachable")),
    )?;
    browser.click("#go-on")?;
    browser.wait_ready()?;
    check_eq("digest", browser.run("return raftworks.digest()")?, digest)?;
    check_eq("event", &browser.state()?["event"], &before["event"])?;
    check_eq(
        "the panic screen after recovery",
        browser.run("return document.querySelector('.guard')")?,
        Value::Null,
    )?;
    browser.press(&["Right"])?;
    browser
        .wait(
            "stepping to work after recovery",
            &format!("return raftworks.state().event > {}", before["event"]),
        )
        .map(drop)
}
