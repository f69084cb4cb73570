//! Several players on one page, and players on pages with strict security settings.

use serde_json::json;

use super::element::HOST;
use super::{Test, test};
use crate::browser::{Browser, Step, check, equal};
use crate::driver::Kind;
use crate::server::Server;

pub(super) const TESTS: &[Test] = &[
    test(
        "an_embed_shows_only_the_configured_views_and_controls",
        HOST,
        views,
    ),
    test("starting_one_player_pauses_the_others", HOST, turns),
    test("offscreen_players_load_nothing_and_stay_idle", HOST, six),
    test(
        "a_player_works_in_a_cross_origin_isolated_page",
        "isolated/host.html",
        strict,
    ),
    Test {
        not_in: &[(
            Kind::Webkit,
            "in a sandboxed iframe, the CSP source 'self' does not match the page's own scripts",
        )],
        ..test(
            "a_player_works_in_a_sandboxed_iframe",
            "isolated/host.html",
            boxed,
        )
    },
];

/// Replaces the page's body with the given HTML.
fn page(browser: &Browser<'_>, elements: &str) -> Step {
    let script = format!(
        "window.all = () => [...document.querySelectorAll('raft-playground')]; document.body.innerHTML = {}",
        json!(elements)
    );
    browser.run(&script).map(drop)
}

fn views(browser: &Browser<'_>, _: &Server) -> Step {
    page(
        browser,
        "<raft-playground scenario=leader-crash start=1s views='picture logs' controls=basic height=480></raft-playground>",
    )?;
    let servers = browser.run("return all()[0].state().then(it => it.servers.length)")?;
    equal("servers", servers, 5.into())?;
    browser.player_frame("raft-playground")?;
    browser.wait("the styled log view", "const it = document.querySelector('.logs td.committed > span'); return !!it && getComputedStyle(it).display === 'grid'")?;
    let seen = "return ['.cluster .server', '.logs tbody tr'].map(it => document.querySelectorAll(it).length)";
    equal(
        "servers in the cluster view and the log view",
        browser.run(seen)?,
        json!([5, 5]),
    )?;
    browser.run("document.querySelector('.cluster .server').dispatchEvent(new KeyboardEvent('keydown', {key: 'Enter', bubbles: true}))")?;
    browser.wait(
        "a selected server",
        "return !!document.querySelector('.server.chosen')",
    )?;
    let verbs = browser.run("return document.querySelectorAll('[data-part=verbs]').length")?;
    equal("action menus with basic controls", verbs, 0.into())?;
    browser.frame(None)?;
    browser.run(
        "all()[0].setAttribute('controls', 'none'); all()[0].setAttribute('views', 'sequence')",
    )?;
    browser.run("return all()[0].state()")?;
    browser.player_frame("raft-playground")?;
    browser.wait(
        "the sequence diagram",
        "return !!document.querySelector('.diagram canvas')",
    )?;
    let transport = browser.run("return document.querySelectorAll('.transport, .time').length")?;
    equal("playback controls with controls=none", transport, 0.into())
}

fn turns(browser: &Browser<'_>, _: &Server) -> Step {
    page(
        browser,
        &"<raft-playground scenario=clean-election height=200></raft-playground>".repeat(2),
    )?;
    let paused = |states: &str| format!("return String(all().map(it => it.paused)) === '{states}'");
    browser.run("return all()[0].play()")?;
    browser.wait("the first player to play", &paused("false,true"))?;
    browser.run("return all()[1].play()")?;
    browser.wait(
        "the second player to play and the first to pause",
        &paused("true,false"),
    )?;
    browser.run("return all()[1].pause()")?;
    browser.wait("both players to pause", &paused("true,true"))?;
    browser.run("all().forEach(it => it.setAttribute('together', ''))")?;
    browser.run("return Promise.all(all().map(it => it.play()))")?;
    browser.wait("both players to play", &paused("false,false"))?;
    Ok(())
}

fn six(browser: &Browser<'_>, _: &Server) -> Step {
    let one = "<raft-playground scenario=clean-election autoplay><img src=icon.svg alt=''></raft-playground>";
    page(
        browser,
        &format!("<div class=host-gap></div>{}", one.repeat(6)),
    )?;
    browser.run("document.querySelector('.host-gap').style.minHeight = '9000px'; window.movedAway = performance.now(); all().forEach(it => it.replaceWith(it.cloneNode(true)))")?;
    let idle = "let calls = 0; const ask = requestAnimationFrame; window.requestAnimationFrame = it => { calls += 1; return ask(it); }; return new Promise(done => setTimeout(() => done([calls, performance.getEntriesByType('resource').filter(it => it.startTime > movedAway && /wasm|embed/.test(it.name)).length]), 500))";
    equal(
        "animation frame requests and player downloads",
        browser.run(idle)?,
        json!([0, 0]),
    )?;
    let size = "return fetch('raft-playground.js').then(it => it.text()).then(it => it.length)";
    let size = browser.run(size)?.as_u64().unwrap_or(u64::MAX);
    check("the script is small", size < 60_000)
}

const LIVES: &str = "const it = document.querySelector('#own'); return !!it && customElements.whenDefined('raft-playground').then(() => it.state()).then(it => it.servers.length === 3)";

/// Loads the host page again in an iframe and waits for its player. `sandbox` is a script that may
/// configure the iframe.
fn in_a_frame(browser: &Browser<'_>, sandbox: &str) -> Step {
    browser.run(&format!("const it = document.createElement('iframe'); it.id = 'frame'; {sandbox} it.src = 'host.html'; document.body.prepend(it); return new Promise(done => {{ it.onload = done; }})"))?;
    browser.frame(Some("#frame"))?;
    browser.wait("a player in a frame", LIVES)?;
    browser.frame(None)
}

fn boxed(browser: &Browser<'_>, _: &Server) -> Step {
    in_a_frame(browser, "it.sandbox = 'allow-scripts';")
}

/// The player works on a cross-origin isolated page and in an iframe of it. Loading a second copy
/// of the script has no effect.
fn strict(browser: &Browser<'_>, _: &Server) -> Step {
    browser.run("const it = document.createElement('script'); it.type = 'module'; it.src = 'raft-playground.js?other'; document.head.append(it); return new Promise(done => { it.onload = done; })")?;
    browser.wait("a player", LIVES)?;
    in_a_frame(browser, "")?;
    let gone = "const it = document.querySelector('#own'); it.remove(); return it.state().then(() => '', error => error.message)";
    let gone = browser.run(gone)?;
    check(
        "calls to a removed player are rejected",
        gone.as_str()
            .is_some_and(|it| it.contains("not in the page")),
    )
}
