//! Tests that the playground opens what a release has written. See `fixtures/README.md`.
//!
//! These tests look only at the page, so that they hold however it stores its data.

use serde_json::{Value, json};

use super::build::wait_for_text;
use super::recordings::drop_file;
use super::{BrowserTest, journey, test};
use crate::browser::{Browser, TestResult, check_eq};
use crate::build_tab::{BUILD, wait_for_tab};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    journey(test(
        "released_links_and_files_open",
        EXPLORE,
        links_and_files,
    )),
    journey(test("released_storage_opens", EXPLORE, storage)),
    journey(test("released_link_with_code_opens", EXPLORE, code_link)),
];

const EXPLORE: &str = "index.html#tab=explore";

macro_rules! fixture {
    ($name:literal) => {
        include_str!(concat!("../../../../fixtures/0.1.0/", $name))
    };
}

fn parse(json: &str) -> Value {
    serde_json::from_str(json).expect("the fixture is JSON")
}

fn text(value: &Value) -> &str {
    value.as_str().expect("the fixture has this text")
}

fn open_link(browser: &Browser<'_>, server: &TestServer, link: &Value) -> TestResult {
    browser.load(&server.url(&format!("index.html{}", text(&link["fragment"]))))?;
    browser.wait_ready()
}

fn links_and_files(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let links = parse(fixture!("links.json"));
    for name in [
        "new cluster",
        "rewound",
        "built-in scenario",
        "scenario text",
    ] {
        let link = &links[name];
        open_link(browser, server, link)?;
        expect_run(browser, name, &link["shown"])?;

        if let Some(end) = link.get("end") {
            browser.run(&format!("raftworks.seekTime({})", end["state"]["time_us"]))?;
            expect_run(browser, "the later actions", end)?;
        }
    }

    // The last link was made from this file. The editor may append the link's action.
    let scenario = fixture!("scenario.raft");
    let shown = editor_text(browser)?;
    check_eq(
        "the link's text",
        shown.get(..scenario.len()),
        Some(scenario),
    )?;

    browser.load(&server.url(EXPLORE))?;
    browser.wait_ready()?;
    drop_file(browser, "scenario.raft", scenario)?;
    browser.wait("the scenario", "return raftworks.state().seed === '9'")?;
    check_eq("the file's text", &*editor_text(browser)?, scenario)?;
    browser.press(&["Escape"])?;

    for (recording, headline) in [
        (
            fixture!("program.raftrec"),
            "An expectation of the scenario was not met",
        ),
        (
            fixture!("stage.raftrec"),
            "No leader lasted: 28 were elected in 6 seconds.",
        ),
    ] {
        drop_file(browser, "failure.raftrec", recording)?;
        wait_for_text(browser, "[data-part=recording] .headline", headline)?;
    }
    Ok(())
}

/// Waits for the `digest` of `expected`, and compares the fields of its `state`.
fn expect_run(browser: &Browser<'_>, name: &str, expected: &Value) -> TestResult {
    browser.wait(
        name,
        &format!("return raftworks.digest() === {}", expected["digest"]),
    )?;
    let state = browser.state()?;
    for (field, value) in expected["state"]
        .as_object()
        .expect("the fixture has a state")
    {
        check_eq(&format!("{name}: {field}"), &state[field], value)?;
    }
    Ok(())
}

/// Opens the scenario editor, and returns its text.
fn editor_text(browser: &Browser<'_>) -> TestResult<String> {
    browser.press(&["e"])?;
    let script = "return document.querySelector('[data-part=scenario-text]')?.value || null";
    Ok(text(&browser.wait("the editor", script)?).to_owned())
}

fn storage(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let stored = parse(fixture!("local-storage.json"));

    // The playground does not run on this page, so it cannot write anything over the fixture.
    browser.load(&server.url("learn/"))?;
    let fill = "localStorage.clear(); Object.assign(localStorage, arguments[0])";
    browser.run_with(fill, &json!([stored]))?;

    browser.load(&server.url("learn/"))?;
    wait_for_text(browser, "body", "Continue with chapter 3")?;
    wait_for_text(browser, "body", "finished 2 of 11")?;
    browser.load(&server.url("index.html"))?;
    wait_for_text(browser, "main", "Continue with chapter 3")?;

    browser.load(&server.url("index.html#tab=explore&v=2&scenario=leader-crash"))?;
    browser.wait_ready()?;
    check_eq(
        "the draft",
        &*editor_text(browser)?,
        text(&stored["raftworks-draft"]),
    )?;
    browser.press(&["Escape"])?;
    expect_finished(browser)?;

    browser.load(&server.url(BUILD))?;
    expect_build(browser, &stored)
}

fn expect_finished(browser: &Browser<'_>) -> TestResult {
    browser.press(&["/"])?;
    browser.wait_for("[data-part=find] input:focus")?;
    browser.type_text("all chapters")?;
    wait_for_text(
        browser,
        "[data-part=find] [aria-selected=true]",
        "All chapters",
    )?;
    browser.press(&["Enter"])?;
    browser.wait_for("[data-part=contents]")?;

    let script = r"
        return [...document.querySelectorAll('[data-part=contents] [data-scenario]:has(.read)')]
            .map((button) => button.dataset.scenario)
            .sort();";
    let finished = json!(["challenge-split-vote", "consensus", "leader-election"]);
    check_eq("the finished scenarios", browser.run(script)?, finished)
}

fn expect_build(browser: &Browser<'_>, stored: &Value) -> TestResult {
    wait_for_tab(browser)?;
    wait_for_text(browser, "[data-part=where]", "stage 2 of 8")?;
    check_eq(
        "the file",
        &download(browser)?,
        &stored["raftworks-build-file"],
    )?;

    let passed = r"
        return [...document.querySelectorAll('[data-stage]:has(.icon)')].map(
            (button) => button.dataset.stage,
        );";
    check_eq("the passed stages", browser.run(passed)?, json!(["1"]))?;

    for key in ["raftworks-build-backup-1", "raftworks-build-backup-0"] {
        let backup = parse(text(&stored[key]));
        let lines = text(&backup["source"]).lines().count();
        browser.click(".work [data-menu] summary")?;
        browser.run(&format!(
            r"
            [...document.querySelectorAll('[data-action=restore-file]')]
                .findLast((item) => item.textContent.includes('{lines} lines'))
                .click();"
        ))?;
        browser.wait_for_render()?;
        check_eq(key, &download(browser)?, &backup["source"])?;
        wait_for_text(
            browser,
            "[data-part=where]",
            &format!("stage {} of 8", backup["stage"]),
        )?;
    }
    Ok(())
}

/// Returns the text that Build's menu downloads. The editor has only the visible lines in the DOM.
fn download(browser: &Browser<'_>) -> TestResult<Value> {
    browser.run(
        r"
        window.downloaded = null;
        HTMLAnchorElement.prototype.click = () => {};
        URL.createObjectURL = (blob) => {
            blob.text().then((text) => (window.downloaded = text));
            return '';
        };",
    )?;
    browser.click(".work [data-menu] summary")?;
    browser.click("[data-action=download]")?;
    browser.wait("the download", "return window.downloaded")
}

fn code_link(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let link = parse(fixture!("code-link.json"));
    open_link(browser, server, &link)?;
    browser.wait_for("[data-part=shared]")?;
    wait_for_text(browser, "[data-part=where]", "stage 2 of 8")?;

    browser.click("[data-command=run-tests]")?;
    wait_for_text(browser, "[data-brief=failure] h1", text(&link["headline"]))?;
    browser.wait(
        "the failure",
        &format!("return raftworks.digest() === {}", link["digest"]),
    )?;

    let stored = parse(fixture!("local-storage.json"));
    check_eq(
        "the code",
        &download(browser)?,
        &stored["raftworks-build-file"],
    )
}
