//! Tests that share links restore the same cluster at the same position.

use serde_json::Value;

use super::{Test, once, test};
use crate::browser::{Browser, Step, check, equal};
use crate::server::Server;

pub(super) const TESTS: &[Test] = &[
    test("a_share_link_restores_the_same_state", "index.html", link),
    once(test(
        "an_invalid_link_leaves_the_run_unchanged",
        "index.html",
        bad_link,
    )),
    once(test(
        "a_link_selects_the_tab_and_presentation_mode",
        "index.html#room=labs",
        room,
    )),
    test(
        "the_last_good_state_can_be_restored_after_a_panic",
        "index.html",
        panic,
    ),
    test(
        "a_navigation_wins_over_a_pending_url_update",
        "index.html",
        navigation_race,
    ),
];

/// The playground's delayed URL update can run between a navigation and its `hashchange` event.
fn navigation_race(browser: &Browser<'_>, _: &Server) -> Step {
    browser.wait("the URL to be written", "return location.hash !== ''")?;
    browser.run(
        "const before = location.hash; location.hash = 'v=2&scenario=split-vote'; history.replaceState(null, '', before)",
    )?;
    let is_open = "return raftworks.state().scenario === 'split-vote'";
    browser.wait("the linked scenario", is_open).map(drop)
}

fn link(browser: &Browser<'_>, server: &Server) -> Step {
    browser.run("raftworks.pause(); raftworks.seekTime(600000)")?;
    for action in ["crash follower", "cut 1 -> 3", "write a=b to 4"] {
        equal(
            "the action's error",
            browser.run(&format!("return raftworks.act('{action}')"))?,
            Value::Null,
        )?;
        browser.run("const s = raftworks.state(); raftworks.seekTime(s.time_us + 70000)")?;
    }
    let digest = browser.run("return raftworks.digest()")?;
    let state = browser.state()?;
    browser.click("[data-does=share]")?;
    browser.wait(
        "the link",
        "return document.querySelector('[data-part=link]')?.value.includes('do=')",
    )?;
    let link = browser.run("return document.querySelector('[data-part=link]').value")?;
    let link = link.as_str().unwrap_or_default().to_owned();
    let frame = "const code = document.querySelector('[data-part=frame-code]').value; const it = new DOMParser().parseFromString(code, 'text/html'); return it.querySelector('iframe').src";
    let frame = browser.run(frame)?;
    let frame = frame.as_str().unwrap_or_default().to_owned();
    // The link also works in an embed and when the site is served from a subdirectory.
    let fragment = link
        .split_once('#')
        .map(|(_, fragment)| fragment)
        .unwrap_or_default();
    for address in [
        link.clone(),
        frame,
        server.url(&format!("some/folder/index.html#{fragment}")),
    ] {
        browser.go("about:blank")?;
        browser.go(&address)?;
        browser.wait_ready()?;
        equal(
            "digest",
            browser.run("return raftworks.digest()")?,
            digest.clone(),
        )?;
        let there = browser.state()?;
        for name in ["event", "time_us", "servers", "messages", "cut", "clients"] {
            equal(name, &there[name], &state[name])?;
        }
        equal(
            "playing after opening the link",
            &there["playing"],
            &false.into(),
        )?;
    }
    Ok(())
}

fn bad_link(browser: &Browser<'_>, _: &Server) -> Step {
    browser.run("raftworks.pause(); raftworks.seek(123)")?;
    let digest = browser.run("return raftworks.digest()")?;
    for (fragment, why) in [
        ("v=9&scenario=welcome", "version"),
        ("v=2&scenario=nowhere", "expected one of"),
        ("v=2&scenario=welcome&do=7+at+1s+crsh+2", "did you mean"),
        ("v=2&scenario=welcome&at=many", "a number from 0"),
    ] {
        browser.run(&format!("location.hash = '{fragment}'"))?;
        browser.wait(
            why,
            &format!(
                "return document.querySelector('[data-part=notice]')?.innerText.includes('{why}')"
            ),
        )?;
        equal("event", &browser.state()?["event"], &123.into())?;
        equal(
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

/// A link that names only a tab opens it with the default cluster, or keeps the current one.
fn room(browser: &Browser<'_>, _: &Server) -> Step {
    let quorums = "return !!document.querySelector('[data-part=lab] .outages li')";
    browser.wait("the lab", quorums)?;
    browser.run("raftworks.pause()")?;
    let digest = browser.run("return raftworks.digest()")?;
    browser.run("location.hash = 'room=break-it'")?;
    let rules = "return !!document.querySelector('[data-part=rules] [data-rule]')";
    browser.wait("the rules", rules)?;
    let now = browser.run("return raftworks.digest()")?;
    equal("the digest after switching tabs", now, digest.clone())?;
    browser.press(&["f"])?;
    let address = "return location.hash.includes('lecture=1') && location.href";
    let address = browser.wait("the presentation mode URL", address)?;
    browser.go("about:blank")?;
    browser.go(address.as_str().unwrap_or_default())?;
    let lecture = "return !!document.querySelector('.player.lecture') && raftworks.digest()";
    equal(
        "the digest in presentation mode",
        browser.wait("presentation mode", lecture)?,
        digest,
    )?;
    browser.run("location.hash = 'room=explore'")?;
    let ended = "return !!document.querySelector('.player.explore:not(.lecture)')";
    browser.wait("presentation mode to end", ended).map(drop)
}

fn panic(browser: &Browser<'_>, _: &Server) -> Step {
    browser.run("raftworks.pause(); raftworks.seekTime(700000); raftworks.act('crash 4')")?;
    browser.settle()?;
    let before = browser.state()?;
    let digest = browser.run("return raftworks.digest()")?;
    browser.run("try { raftworks.panic() } catch {}")?;
    browser.wait(
        "the panic screen",
        "return document.querySelector('.guard')?.innerText.includes('a panic on purpose')",
    )?;
    let reported = browser.errors()?;
    check(
        "the console reports only the panic",
        reported
            .iter()
            .all(|line| line.contains("panic") || line.contains("unreachable")),
    )?;
    browser.click("#go-on")?;
    browser.wait_ready()?;
    equal("digest", browser.run("return raftworks.digest()")?, digest)?;
    equal("event", &browser.state()?["event"], &before["event"])?;
    equal(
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
