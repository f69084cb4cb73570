//! Tests the player when it is embedded in another page. It must play only while visible, leave
//! keyboard focus alone, and play inline scenarios.

use serde_json::json;

use super::element::HOST;
use super::{BrowserTest, journey, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    journey(test(
        "an_embed_plays_only_while_it_is_visible",
        "host.html",
        pauses_off_screen,
    )),
    test("an_embed_plays_an_inline_scenario", HOST, custom_scenario),
    test(
        "a_question_does_not_steal_focus_from_the_host_page",
        HOST,
        keeps_host_focus,
    ),
];

/// Declares `player`, the element of the host page that has an inline scenario.
const PLAYER: &str = "const player = document.querySelector('#own');";

fn pauses_off_screen(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.wait("the host page", "return document.readyState === 'complete'")?;
    browser.run("document.querySelector('iframe').scrollIntoView({block: 'center'})")?;
    browser.switch_to_frame(Some("iframe"))?;
    browser.wait_ready()?;
    browser.wait(
        "playback to advance while visible",
        "return raftworks.state().time_us > 5000",
    )?;
    check_eq(
        "scenario",
        &browser.state()?["scenario"],
        &"leader-crash".into(),
    )?;

    check_stores_nothing(browser)?;
    check_link_to_the_playground(browser)?;

    browser.switch_to_frame(None)?;
    browser.run("window.scrollTo(0, 0)")?;
    browser.switch_to_frame(Some("iframe"))?;
    // Once the intersection observers have fired, an off-screen player requests no frames.
    browser.wait_until_idle()?;
    let time = browser.run("return raftworks.state().time_us")?;
    check_eq(
        "the time while offscreen",
        browser.run("return raftworks.state().time_us")?,
        time,
    )?;

    browser.switch_to_frame(None)?;
    let scrolled = browser.run("return document.documentElement.scrollTop")?;
    check_eq("the host page's scroll position", scrolled, 0.into())
}

fn check_stores_nothing(browser: &Browser<'_>) -> TestResult {
    let sizes = "return [localStorage.length, sessionStorage.length, document.cookie.length]";
    check_eq(
        "local storage, session storage and cookie sizes",
        browser.run(sizes)?,
        json!([0, 0, 0]),
    )
}

fn check_link_to_the_playground(browser: &Browser<'_>) -> TestResult {
    let script = r"
        const link = document.querySelector('[data-part=open-page]');
        return [link.target, link.href];";
    let link = browser.run(script)?;
    let (target, href) = (&link[0], &link[1]);

    check_eq("the link's target", target, &"_blank".into())?;
    check(
        "the link opens the same scenario in the playground",
        href.as_str().is_some_and(|url| {
            url.contains("/index.html#v=2&") && url.contains("&scenario=leader-crash&")
        }),
    )
}

/// The element plays a custom scenario from `start` to `end`, responds to API calls and dispatches
/// events.
fn custom_scenario(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let record_events = r"
        window.told = [];
        const player = document.querySelector('#own');
        for (const name of ['ready', 'play', 'ended', 'leaderchange', 'error'])
            player.addEventListener(name, (event) =>
                told.push(name + (event.detail?.leader ?? event.detail?.message ?? '')),
            );
        player.scrollIntoView({ block: 'center' });";
    browser.run(record_events)?;
    browser.wait(
        "the player to be ready",
        "return told.includes('ready') && document.querySelector('#own img').offsetHeight === 0",
    )?;

    let state = format!(
        r"{PLAYER}
        return player.state().then((state) => [state.time_us, state.servers.length, state.playing]);"
    );
    check_eq(
        "the initial state",
        browser.run(&state)?,
        json!([1_000_000, 3, false]),
    )?;

    browser.run(&format!(
        "{PLAYER} player.playbackRate = 1; return player.play()"
    ))?;
    browser.wait(
        "playback to end",
        "return told.includes('ended') && document.querySelector('#own').paused",
    )?;
    let times = format!("{PLAYER} return [player.currentTime, player.duration]");
    check_eq(
        "the final time and the duration",
        browser.run(&times)?,
        json!([1.4, 1.4]),
    )?;
    let events = browser.run("return told.join()")?.to_string();
    check(
        &events,
        events.contains("play") && events.contains("leaderchange") && !events.contains("error"),
    )?;

    // Playing again restarts from the beginning and discards any actions.
    browser.run(&format!(
        "{PLAYER} player.playbackRate = 0.001; return player.play()"
    ))?;
    let has_restarted = format!("{PLAYER} return !player.paused && player.currentTime < 1.35");
    browser.wait("playback to restart", &has_restarted)?;

    // A moved element keeps its scenario and responds to API calls before it is scrolled into view.
    let move_off_screen = r"
        document.body.prepend(document.querySelector('#own'));
        window.scrollTo(0, document.body.scrollHeight);";
    browser.run(move_off_screen)?;
    let servers = format!("{PLAYER} return player.state().then((state) => state.servers.length)");
    check_eq(
        "the server count after moving the element",
        browser.run(&servers)?,
        3.into(),
    )
}

/// A question in the player must not steal keyboard focus from the host page.
fn keeps_host_focus(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let script = r#"
        const [field, player, text] = ['input', 'raft-playground', 'script'].map((tag) =>
            document.createElement(tag),
        );
        text.type = 'text/raft';
        text.textContent =
            'servers 3\nwhen leader ask "Who leads?" right "One" wrong "All" because "One vote each."';
        player.append(text);
        document.body.replaceChildren(field, player);
        field.focus();
        player.playbackRate = 1;
        return player.play();"#;
    browser.run(script)?;

    let is_asking = r"
        return document
            .querySelector('raft-playground')
            .state()
            .then((state) => state.caption?.includes('Who leads?'));";
    browser.wait("the question", is_asking)?;
    browser.wait_for_render()?;

    let active = browser.run("return document.activeElement.tagName")?;
    check_eq("the focused element", active, "INPUT".into())
}
