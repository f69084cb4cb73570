//! Tests how the playground loads over a slow or lost connection.

use serde_json::json;

use super::element;
use super::{BrowserTest, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::driver::BrowserKind;
use crate::server::TestServer;
use crate::site_copy::SiteCopy;

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "a_recording_can_be_dropped_before_the_lazy_module_loads",
        "index.html",
        dropped_recording,
    ),
    BrowserTest {
        device: DeviceProfile {
            touch: false,
            ..DeviceProfile::PHONE
        },
        ..test(
            "a_missing_file_is_named_on_the_page_and_in_an_embed",
            "blank/host.html",
            missing_file,
        )
    },
    test(
        "a_browser_that_cannot_run_the_player_is_told_so",
        "blank/host.html",
        old_browser,
    ),
    network(
        "the_first_animation_plays_and_the_main_module_is_retried",
        "index.html",
        main_module,
    ),
    network(
        "the_player_responds_while_a_module_downloads",
        "index.html",
        slow_module,
    ),
    network(
        "search_text_typed_during_startup_is_kept",
        "host.html",
        early_typing,
    ),
    network(
        "a_lost_connection_keeps_the_cluster_and_is_retried",
        "index.html",
        lost_connection,
    ),
];

/// A test that delays or blocks requests.
const fn network(
    name: &'static str,
    path: &'static str,
    run: fn(&Browser<'_>, &TestServer) -> TestResult,
) -> BrowserTest {
    const WHY: &str = "the driver cannot delay or block requests";
    BrowserTest {
        skip_in: &[(BrowserKind::Firefox, WHY), (BrowserKind::Webkit, WHY)],
        ..test(name, path, run)
    }
}

/// Returns whether a resource whose URL contains `name` has been downloaded.
fn is_loaded(browser: &Browser<'_>, name: &str) -> TestResult<bool> {
    let script = r"
        return performance
            .getEntriesByType('resource')
            .some((entry) => entry.name.includes(arguments[0]));";
    Ok(browser.run_with(script, &json!([name]))? == true)
}

fn is_shown(browser: &Browser<'_>, selector: &str) -> TestResult<bool> {
    let script = "return !!document.querySelector(arguments[0])";
    Ok(browser.run_with(script, &json!([selector]))? == true)
}

/// Blocks all requests that match these patterns.
pub(super) fn block(browser: &Browser<'_>, patterns: &[&str]) -> TestResult {
    browser.set_network_latency(0)?;
    let urls = json!({ "urls": patterns });
    browser.cdp("Network.setBlockedURLs", &urls).map(drop)
}

fn visit(browser: &Browser<'_>, server: &TestServer, path: &str) -> TestResult {
    browser.load(&server.url(path))
}

fn crash_server_3(browser: &Browser<'_>) -> TestResult {
    browser.click(".cluster [data-key=server-3] .body")?;
    browser.click("[data-command=Crash]")?;
    let is_down = "return !raftworks.state().servers[2].up";
    browser.wait("the crash", is_down).map(drop)
}

fn main_module(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let headline = r"
        const place = (selector) =>
            JSON.stringify(document.querySelector(selector)?.getBoundingClientRect());
        return [
            document.querySelector('.sentence')?.innerText,
            ...['.headline', '.sentence .more', '.stage'].map(place),
        ];";
    let first = browser.run(headline)?;

    block(browser, &["*_bg.wasm"])?;
    visit(browser, server, "index.html")?;
    let is_moving = r"
        const { x } = document.querySelector('.animation.wide .message').getBoundingClientRect();
        window.firstX ??= x;
        return x !== firstX;";
    browser.wait("a moving message", is_moving)?;
    check_eq("the text and the layout", browser.run(headline)?, first)?;
    let retrying = "return document.getElementById('boot')?.innerText.includes('Retrying')";
    browser.wait("the error message", retrying)?;

    // A share link does not show the first screen's animation.
    visit(browser, server, "index.html#v=2&scenario=leader-crash")?;
    let is_hidden = r"
        const animation = document.querySelector('.animation.wide');
        return !!animation && getComputedStyle(animation).display === 'none';";
    browser.wait("the animation to be hidden", is_hidden)?;
    browser.wait("the error message", retrying)?;

    block(browser, &[])?;
    browser.wait_ready()?;
    check_eq(
        "the scenario",
        browser.state()?["scenario"].take(),
        "leader-crash".into(),
    )?;

    // A failed import cannot be repeated, so the page reloads itself.
    for script in ["*/raftworks-web.js", "*/lazy-modules.js"] {
        block(browser, &[script])?;
        visit(browser, server, "index.html")?;
        browser.wait("the error message", retrying)?;
        block(browser, &[])?;
        browser.wait_ready()?;
    }
    browser.take_console_errors().map(drop)
}

fn missing_file(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for file in [
        "raftworks-web.js",
        "lazy-modules.js",
        "raftworks-web_bg.wasm",
    ] {
        let copy = SiteCopy::new(server.folder(), &format!("missing-{}", browser.kind()))?;
        copy.remove(file)?;
        let own = TestServer::start(copy.folder())?;
        let message = json!(format!("/{file} is missing"));

        visit(browser, &own, "index.html")?;
        let is_named = format!("return document.body.innerText.includes({message})");
        browser.wait(file, &is_named)?;

        visit(browser, &own, "blank/host.html")?;
        let body = format!(
            r#"
            await import("/raft-playground.js");
            const [player] = mount("<raft-playground scenario=leader-crash></raft-playground>");
            contains("the error", await rejection(player.state()), {message});
            player.remove();"#
        );
        element::script(browser, &body)?;
    }

    // Discard the errors for the deleted files.
    browser.take_console_errors().map(drop)
}

fn old_browser(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let copy = SiteCopy::new(server.folder(), &format!("old-{}", browser.kind()))?;
    let own = TestServer::start(copy.folder())?;
    let blames_browser = r"
        const figure = document.querySelector('raft-playground');
        const text = document.body.innerText + figure?.shadowRoot?.textContent;
        const status = figure?.querySelector('.figure-loading');
        return text.includes('may be too old') && !status?.checkVisibility();";

    // Safari 15 does not know this keyword, and so refuses to compile the module.
    for page in ["index.html", "embed.html"] {
        copy.replace(page, " 'wasm-unsafe-eval'", "")?;
    }
    visit(browser, &own, "index.html")?;
    browser.wait("the playground's message", blames_browser)?;

    visit(browser, &own, "blank/host.html")?;
    let body = r#"
        await import("/raft-playground.js");
        const [player] = mount("<raft-playground scenario=leader-crash></raft-playground>");
        contains("the error", await rejection(player.state()), "may be too old");"#;
    element::script(browser, body)?;

    // Safari 16.3 cannot construct a style sheet, and Safari 14 cannot parse the element's script.
    let faults = [
        ("import.meta.url", "(CSSStyleSheet = Node, import.meta.url)"),
        ("CSSStyleSheet = Node", "?"),
    ];
    copy.add(server.folder(), "questions/two-leaders")?;
    for (old, new) in faults {
        copy.replace("raft-playground.js", old, new)?;
        visit(browser, &own, "questions/two-leaders/")?;
        browser.wait("the figure's message", blames_browser)?;
    }
    browser.take_console_errors().map(drop)
}

/// The download never finishes. A synchronous request would hang this test.
fn slow_module(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.set_network_latency(600_000)?;
    browser.click("[data-nav=labs]")?;
    browser.wait_for_render()?;
    check(
        "the tab is selected",
        is_shown(browser, "[data-nav=labs][aria-current]")?,
    )?;
    check(
        "a loading state is shown",
        is_shown(browser, "[data-part=loading]")?,
    )?;

    browser.click("[data-nav=explore]")?;
    crash_server_3(browser)?;

    browser.run("raftworks.open('#v=2&scenario=figure-7')")?;
    check_eq(
        "the scenario",
        browser.state()?["scenario"].take(),
        "figure-7".into(),
    )?;
    check(
        "the module is still not loaded",
        !is_loaded(browser, "split_")?,
    )
}

/// Keys pressed after `/` must become search text, not shortcuts (`c` crashes a server).
fn early_typing(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    block(browser, &["*_bg.wasm"])?;
    browser.navigate(&server.url("index.html"))?;
    browser.press(&["/", "c"])?;
    let is_early = browser.run("return typeof raftworks !== 'object'")?;
    check_eq("the module is not loaded yet", is_early, true.into())?;

    block(browser, &[])?;
    browser.wait(
        "the search",
        "return document.querySelector('[data-part=find] input')?.value === 'c'",
    )?;
    let up = browser.run("return raftworks.state().servers.every(server => server.up)")?;
    check_eq("all servers are up", up, true.into())?;

    // Discard the errors for the blocked module.
    browser.take_console_errors().map(drop)
}

fn lost_connection(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    block(browser, &["*split_*.wasm", "*chunk_*.wasm"])?;
    visit(
        browser,
        server,
        "index.html#v=2&scenario=leader-crash&at=100",
    )?;
    browser.wait_ready()?;
    browser.wait_for("[data-part=download-failed]")?;
    let message = browser.text("[data-part=download-failed]")?;
    check(
        "the message names the connection",
        message.contains("connection"),
    )?;

    // A dialog that cannot open must not keep the keyboard.
    browser.press(&["?", "Escape"])?;
    crash_server_3(browser)?;
    browser.run("raftworks.pause()")?;
    let digest = browser.digest()?;

    browser.click("[data-nav=labs]")?;
    block(browser, &[])?;
    browser.wait_for("[data-part=gallery]")?;
    browser.wait(
        "the message to disappear",
        "return !document.querySelector('.status-bar p')",
    )?;

    browser.click("[data-nav=explore]")?;
    check_eq("the digest", browser.digest()?, digest)?;
    check(
        "the console reports the failures",
        !browser.take_console_errors()?.is_empty(),
    )
}

fn dropped_recording(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    check(
        "the module is not loaded yet",
        !is_loaded(browser, "split_")?,
    )?;

    let drop_file = r"
        const data = new DataTransfer();
        data.items.add(new File([arguments[0]], 'a.raftrec'));
        document
            .querySelector('.cluster')
            .dispatchEvent(
                new DragEvent('drop', { bubbles: true, cancelable: true, dataTransfer: data }),
            );";
    let recording = include_str!("../../../../docs/recordings/noraft-0.4.0.raftrec");
    browser.run_with(drop_file, &json!([recording]))?;
    browser.wait_for("[data-part=verdicts]")
}
