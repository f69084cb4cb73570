//! Tests what a browser downloads: exactly the files that the size limits count, the main module
//! early and once, and every other module only when it is opened.

use std::collections::BTreeMap;

use serde_json::json;

use super::{BrowserTest, element, test};
use crate::browser::{Browser, TestResult, check_eq};
use crate::server::TestServer;

const BLANK: &str = "blank/host.html";
const MAIN_MODULE: &str = "raftworks-web_bg.wasm";

pub(super) const TESTS: &[BrowserTest] = &[
    test("downloads_of_a_page_are_those_counted", BLANK, pages),
    test("downloads_of_an_embed_are_those_counted", BLANK, embeds),
    test("downloads_wait_until_a_part_is_opened", BLANK, on_demand),
    test("downloads_start_with_the_html", BLANK, preloaded),
];

fn pages(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let select = "[data-key=server-3] .body";
    for (name, path, clicks) in [
        ("first screen", "", &["[data-command=crash-leader]"][..]),
        ("Explore", "#tab=explore", &[select, "[data-control=crash]"]),
    ] {
        let own = visit(browser, server, path)?;

        for selector in clicks {
            browser.click(selector)?;
        }
        browser.wait("the action", "return !!raftworks.state().last_action")?;
        browser.wait_for_render()?;
        check_counted(name, &own)?;
    }

    // A challenge has nothing to save until its first move, which does not wait for that code.
    let own = visit(browser, server, "challenge/split-vote/")?;
    let start_election = "[data-command='Start election']";
    browser.click(select)?;
    browser.wait_for(start_election)?;
    check_counted("challenge", &own)?;

    browser.click(start_election)?;
    let is_saved = "return Object.keys(localStorage).some((key) => key.includes('-run-'))";
    browser.wait("the run to be saved", is_saved)?;
    check_split_points(browser, &own, "[data-part=challenge]", &["saving"])
}

fn embeds(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for scenario in ["leader-crash", "challenge-split-vote"] {
        let own = TestServer::start(server.folder())?;
        browser.navigate(&own.url(BLANK))?;
        let body = format!(
            "await import('/raft-playground.js');
             await mount('<raft-playground scenario={scenario}></raft-playground>')[0].state()"
        );
        element::script(browser, &body)?;

        browser.switch_to_player_frame("raft-playground")?;
        browser.click("[data-key=server-3] .body")?;
        browser.press(&["t"])?;
        browser.wait("the action", "return !!raftworks.state().last_action")?;
        browser.switch_to_frame(None)?;
        check_counted("embed", &own)?;
    }
    Ok(())
}

fn on_demand(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for (path, content, expected) in [
        ("learn/leader-election/", ".step-controls", &[][..]),
        ("embed.html?scenario=figure-7&views=logs", ".cell", &[]),
        (
            "embed.html?recording=noraft-0.4.0",
            ".recording-panels",
            &["failures"],
        ),
        ("#tab=break-it", "[data-rule]", &["failures", "saving"]),
        ("#tab=labs", "[data-part=gallery]", &["labs"]),
        ("#tab=build", "[data-brief=task]", &["build", "saving"]),
    ] {
        let own = visit(browser, server, path)?;
        check_split_points(browser, &own, content, expected)?;
        // The page must not outlive its server.
        browser.navigate("about:blank")?;
    }

    let own = visit(browser, server, "learn/leader-election/")?;
    browser.press(&["v"])?;
    check_split_points(browser, &own, "[data-part=diagram] canvas", &["sequence"])?;
    browser.press(&["?"])?;
    check_split_points(browser, &own, "dialog[open]", &["dialogs"])
}

/// The page's markup requests the module, and the script that needs it takes that response.
fn preloaded(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let initiator = format!(
        r"
        return (
            performance
                .getEntriesByType('resource')
                .find((entry) => entry.name.endsWith('{MAIN_MODULE}')).initiatorType !== 'fetch'
        );"
    );
    let article_is_ready =
        "return !!document.querySelector('raft-playground').shadowRoot?.querySelector('.revealed')";

    for (path, is_ready) in [
        ("", "return !!window.raftworks"),
        ("raft-in-ten-minutes/", article_is_ready),
    ] {
        let own = TestServer::start_cacheable(server.folder())?;
        browser.navigate(&own.url(path))?;
        browser.wait("the player", is_ready)?;
        check_eq("preloaded", browser.run(&initiator)?, json!(true))?;

        let mut modules = own.take_requests();
        modules.retain(|path| path.ends_with(MAIN_MODULE));
        check_eq("downloads of the module", modules.len(), 1)?;
        browser.navigate("about:blank")?;
    }
    Ok(())
}

/// Opens `path` from a new server, which forbids caching and has no other visitor.
fn visit(browser: &Browser<'_>, server: &TestServer, path: &str) -> TestResult<TestServer> {
    let own = TestServer::start(server.folder())?;
    browser.navigate(&own.url(path))?;
    browser.wait_ready()?;
    Ok(own)
}

/// Checks that the server has sent the files that the build lists for an entry point, as often.
fn check_counted(entry_point: &str, server: &TestServer) -> TestResult {
    let manifest = std::fs::read(server.folder().join("downloads.json"))
        .map_err(|error| format!("downloads.json: {error}"))?;
    let lists: BTreeMap<String, Vec<String>> =
        serde_json::from_slice(&manifest).map_err(|error| error.to_string())?;
    check_eq(
        &format!("the downloads of {entry_point}"),
        site_files(&server.take_requests()),
        site_files(&lists[entry_point]),
    )
}

/// Returns sorted file names, without the test's own files and the icon, which browsers may skip.
fn site_files(paths: &[String]) -> Vec<&str> {
    let mut files: Vec<&str> = paths
        .iter()
        .map(|path| path.trim_start_matches('/').trim_end_matches("index.html"))
        .filter(|file| ![BLANK, "icon.svg"].contains(file) && !file.ends_with("witness.js"))
        .collect();
    files.sort_unstable();
    files
}

/// Waits for `content`, and checks which split points were requested since the last check.
fn check_split_points(
    browser: &Browser<'_>,
    server: &TestServer,
    content: &str,
    expected: &[&str],
) -> TestResult {
    browser.wait_for(content)?;
    browser.wait_for_render()?;

    let requests = server.take_requests();
    let mut names: Vec<&str> = requests
        .iter()
        .filter_map(|path| path.split_once("/split_")?.1.strip_suffix(".wasm"))
        .collect();
    // A worker requests its own copy.
    names.sort_unstable();
    names.dedup();
    check_eq(&format!("the modules for {content}"), &names[..], expected)
}
