//! Tests the report on the logs of a real cluster: dropped, pasted, and from the examples.

use serde_json::json;

use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    test("dropped_logs_are_diagnosed", RUN, dropped),
    test("pasted_logs_are_diagnosed_and_escaped", RUN, pasted),
    test("an_example_incident_opens", RUN, example),
];

const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";
const HAS_PICTURE: &str = "return !!document.querySelector('.incident-picture svg')";
const TABLE: &str = "[data-part=incident-table]";

fn open_dialog(browser: &Browser<'_>) -> TestResult {
    browser.click("[data-menu=more] summary")?;
    browser.click("[data-command='Diagnose logs']")?;
    browser
        .wait(
            "the dialog",
            "return !!document.querySelector('[data-part=diagnose]')",
        )
        .map(drop)
}

fn dropped(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let is_loaded = "return performance.getEntriesByType('resource').some(entry => entry.name.includes('diagnose'))";
    check_eq(
        "the module is loaded before its use",
        browser.run(is_loaded)?,
        json!(false),
    )?;
    let digest = browser.run("return raftworks.digest()")?;
    let logs = [
        include_str!("../../../../docs/incidents/etcd/m1.log"),
        include_str!("../../../../docs/incidents/etcd/m2.log"),
        include_str!("../../../../docs/incidents/etcd/m3.log"),
    ];
    let script = "const dataTransfer = new DataTransfer(); \
        arguments[0].forEach((text, i) => dataTransfer.items.add(new File([text], `m${i + arguments[1]}.log`))); \
        const event = new DragEvent('drop', { bubbles: true, cancelable: true }); \
        Object.defineProperty(event, 'dataTransfer', { value: dataTransfer }); document.body.dispatchEvent(event)";
    browser.run_with(script, &json!([logs[..1], 1]))?;
    browser.wait("the report on one log", HAS_PICTURE)?;
    browser.run_with(script, &json!([logs[1..], 2]))?;
    browser.wait("the list of all three files", "return document.querySelector('[data-part=incident-files]')?.innerText === 'm1.log, m2.log, m3.log'")?;
    browser.wait("the picture", HAS_PICTURE)?;
    let headline = browser.text(".incident-headline")?;
    check(
        &headline,
        headline.ends_with("raised its term and deposed the leader."),
    )?;
    let evidence = browser.text(TABLE)?;
    check(&evidence, evidence.contains("message with higher term"))?;

    browser.click(".findings li:nth-child(2) button")?;
    let script = format!(
        "return document.querySelector('{TABLE}').innerText.includes('lease is not expired') \
         && document.querySelector('.is-selected').dataset.finding === '2'"
    );
    browser.wait("the evidence for the second finding", &script)?;
    check_eq(
        "the user's run",
        browser.run("return raftworks.digest()")?,
        digest,
    )
}

fn pasted(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_dialog(browser)?;
    let paste = |text: &str| {
        let script = "const field = document.querySelector('.diagnose-form textarea'); \
            field.value = arguments[0]; field.dispatchEvent(new InputEvent('input', { bubbles: true }))";
        browser.run_with(script, &json!([text]))?;
        browser.wait(
            "the button",
            "return !document.querySelector('[data-action=diagnose-text]').disabled",
        )?;
        browser.click("[data-action=diagnose-text]")
    };
    paste("[1] 2026/01/01 12:00:00 [INF] Starting nats-server")?;
    let error =
        "return !!document.querySelector('[data-part=diagnose-error]')?.innerText.includes('NATS')";
    browser.wait("the error", error)?;
    paste(
        "2026-03-01 12:00:00 published {Name:<u>m1</u> ClientURLs:[]} local-member-id=a1\n\
         2026-03-01 12:00:01 a1 became leader at term 2\n\
         2026-03-01 12:00:09 tocommit(9) is out of range <u>\n",
    )?;
    browser.wait("the picture", HAS_PICTURE)?;
    let headline = browser.text(".incident-headline")?;
    check(
        &headline,
        headline.starts_with("<u>m1</u> has lost entries"),
    )?;
    let injected = browser.run("return !!document.querySelector('.incident u')")?;
    check_eq("an element from the log", injected, json!(false))
}

fn example(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_dialog(browser)?;
    browser.click("[data-incident=nomad]")?;
    browser.wait("the picture", HAS_PICTURE)?;
    let headline = browser.text(".incident-headline")?;
    check(
        &headline,
        headline.ends_with("m3 did not hear from a majority in time."),
    )?;
    browser.click(".incident [role=tab]:nth-child(2)")?;
    let script = format!(
        "return /connection refused.*similar lines/.test(document.querySelector('{TABLE}').innerText)"
    );
    browser.wait("the folded errors", &script)?;
    browser.run("document.querySelector('[data-action=other-logs]').scrollIntoView()")?;
    browser.click("[data-action=other-logs]")?;
    browser
        .wait(
            "the choice of logs",
            "return !!document.querySelector('[data-incident]')",
        )
        .map(drop)
}
