//! What the first picture does not need is fetched when it is needed.

use serde_json::{Value, json};

use super::{Test, test};
use crate::browser::{Browser, Step, check, equal};
use crate::driver::Kind;
use crate::server::Server;

pub(super) const TESTS: &[Test] = &[
    test("the_lazy_part_comes_on_first_use", "index.html", first_use),
    Test {
        not_in: NO_BLOCKING,
        ..test(
            "a_picture_moves_before_the_program_is_there",
            "index.html",
            before,
        )
    },
    Test {
        not_in: NO_BLOCKING,
        ..test(
            "a_click_is_answered_before_the_rest_is_there",
            "host.html",
            first_half,
        )
    },
    Test {
        not_in: NO_BLOCKING,
        ..test(
            "what_is_typed_before_the_program_is_there_stands_in_the_search",
            "host.html",
            early,
        )
    },
    Test {
        not_in: NO_BLOCKING,
        ..test(
            "a_lazy_part_that_does_not_come_is_told",
            "index.html",
            missing,
        )
    },
];

const NO_BLOCKING: &[(Kind, &str)] = &[
    (Kind::Firefox, "its driver keeps no file from coming"),
    (Kind::Webkit, "its driver keeps no file from coming"),
];

/// Whether one of the files that were loaded has this in its name.
fn loaded(browser: &Browser<'_>, name: &str) -> Step<bool> {
    let script = format!(
        "return performance.getEntriesByType('resource').some(r => r.name.includes({}))",
        json!(name)
    );
    browser.run(&script).map(|value| value == Value::Bool(true))
}

/// A page that was built in one piece has nothing to fetch.
fn in_one_piece(browser: &Browser<'_>) -> Step<bool> {
    let whole = !loaded(browser, "__wasm_split")?;
    if whole {
        println!("    this page was built in one piece");
    }
    Ok(whole)
}

const OPEN: &str = "return document.querySelector('[data-part=dialog]')?.open === true";

const CLOSED: &str = "return document.querySelector('[data-part=dialog]')?.open === false";

fn first_use(browser: &Browser<'_>, _: &Server) -> Step {
    if in_one_piece(browser)? {
        return Ok(());
    }
    check("nothing fetched too early", !loaded(browser, "lazy-")?)?;
    browser.press(&["?"])?;
    browser.wait("the help", OPEN)?;
    check("fetched", loaded(browser, "lazy-")?)?;
    browser.press(&["Escape"])?;
    browser.wait("the end of the help", CLOSED)?;
    browser.press(&["v"])?;
    browser
        .wait(
            "the diagram",
            "return !!document.querySelector('[data-part=diagram] canvas')",
        )
        .map(drop)
}

/// Files whose names are like these do not come any more.
fn block(browser: &Browser<'_>, files: &[&str]) -> Step {
    let urls = json!({ "urls": files });
    browser.chromium("Network.setBlockedURLs", &urls).map(drop)
}

/// The first chapter stands there, and its picture moves.
fn before(browser: &Browser<'_>, server: &Server) -> Step {
    let said = "return document.querySelector('.say')?.innerText";
    let first = browser.run(said)?;
    browser.chromium("Network.enable", &json!({}))?;
    block(browser, &["*_bg.wasm"])?;
    browser.go(&server.url("index.html"))?;
    browser.wait(
        "a message on its way",
        "const it = document.querySelector('.film.wide .message'); const at = () => it.getBoundingClientRect().x; const x = at(); return new Promise(done => setTimeout(() => done(at() !== x), 200))",
    )?;
    equal("the sentence", browser.run(said)?, first)?;
    let missing =
        "return document.getElementById('boot')?.innerText.includes('could not be loaded')";
    browser.wait("what is missing", missing)?;
    check("the console says so, too", !browser.errors()?.is_empty())?;
    // Whoever comes for something else is not shown it.
    browser.go("about:blank")?;
    browser.go(&server.url("index.html#v=1&scenario=leader-crash"))?;
    browser.wait("nothing of it", "const it = document.querySelector('.film.wide'); return !!it && getComputedStyle(it).display === 'none'")?;
    browser.wait("what is missing", missing)?;
    browser.errors()?;
    block(browser, &[])
}

/// What is cut off of the program does not come, and nobody misses it.
fn first_half(browser: &Browser<'_>, server: &Server) -> Step {
    // Over a slow line, much of the film was seen before the program is there.
    for delay_ms in [1500, 0] {
        browser.delay_files(delay_ms, true)?;
        block(browser, &["*/rest-*", "*/scenarios-*"])?;
        browser.go("about:blank")?;
        browser.go(&server.url("index.html"))?;
        browser.wait_ready()?;
        browser.press(&["Right"])?;
        browser.click(".cluster [data-key=server-3] .body")?;
        browser.click("[data-does=Crash]")?;
        browser.wait(
            "the crash",
            "return document.querySelector('.cluster [data-key=server-3]').textContent.includes('crashed')",
        )?;
        browser.errors()?;
    }
    block(browser, &[])?;
    browser.delay_files(0, false)?;
    // Now something of it is asked for.
    browser.run("raftworks.open('servers 7')")?;
    browser
        .wait("the rest", "return raftworks.state().servers.length === 7")
        .map(drop)
}

/// Each file takes a second: letters come before the program, and none of them is a key.
fn early(browser: &Browser<'_>, server: &Server) -> Step {
    browser.delay_files(1000, true)?;
    browser.go(&server.url("index.html"))?;
    browser.press(&["/", "c"])?;
    let is_early = browser.run("return typeof raftworks !== 'object'")?;
    equal("the program is not there yet", is_early, true.into())?;
    browser.delay_files(0, false)?;
    browser.wait(
        "the search",
        "return document.querySelector('[data-part=find] input')?.value === 'c'",
    )?;
    let up = browser.run("return raftworks.state().servers.every(server => server.up)")?;
    equal("nobody crashed", up, true.into())
}

fn missing(browser: &Browser<'_>, _: &Server) -> Step {
    if in_one_piece(browser)? {
        return Ok(());
    }
    browser.chromium("Network.enable", &json!({}))?;
    let told = "return document.querySelector('[data-part=notice]')?.innerText.includes('could not be loaded')";
    block(browser, &["*lazy-*", "*german-*"])?;
    browser.press(&["?"])?;
    browser.wait("the notice", told)?;
    browser.press(&["Escape"])?;
    browser.click("[data-menu=more] summary")?;
    browser.click("[data-does=Deutsch]")?;
    browser.wait("the notice about a language", told)?;
    check("the console says so, too", !browser.errors()?.is_empty())?;
    check(
        "time passes all the same",
        browser.state()?["playing"] == Value::Bool(true),
    )?;
    block(browser, &[])?;
    browser.press(&["?"])?;
    browser.wait("the help, when tried again", OPEN).map(drop)
}
