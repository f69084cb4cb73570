//! Tests the playground's trace dialog: export and import, replay mismatches, third-party traces
//! and invalid input.

use serde_json::json;

use super::reachability::run_command;
use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::driver::BrowserKind;
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "an_exported_trace_can_be_imported_again",
        "index.html#v=2&scenario=leader-crash",
        round_trip,
    ),
    chromium_only(test(
        "a_diverging_trace_points_to_the_first_difference",
        "index.html#v=2&scenario=clean-election",
        replay_mismatch,
    )),
    test(
        "an_external_trace_can_be_navigated_by_keyboard",
        "index.html",
        by_keyboard,
    ),
    chromium_only(test(
        "an_etcd_raft_trace_is_displayed_and_checked",
        "index.html",
        etcd,
    )),
    chromium_only(test(
        "an_invalid_trace_gives_a_localized_error",
        "index.html?lang=de",
        invalid_input,
    )),
    chromium_only(test(
        "a_long_trace_can_be_cancelled",
        "index.html",
        cancelled,
    )),
    BrowserTest {
        skip_in: &[(
            BrowserKind::Webkit,
            "the driver does not support file inputs",
        )],
        ..test(
            "a_trace_file_can_be_selected_or_dropped",
            "index.html",
            files,
        )
    },
];

/// A trace with named servers, two leaders in term 1, and log entries whose terms are unknown.
const TWO_LEADERS: &str = r#"{"server": "anna", "started": true, "role": "follower", "term": 0, "log": {"from": 1, "terms": []}, "commit_index": 0}
{"server": "anna", "role": "candidate", "term": 1, "voted_for": "anna"}
{"server": "bert", "term": 1, "voted_for": "anna", "last_index": 3}
{"server": "anna", "role": "leader", "log": {"from": 1, "terms": [1]}}
{"server": "bert", "role": "leader"}
{"server": "anna", "commit_index": 1}
"#;

/// A trace in the format of etcd/raft, which `raftworks trace --format etcd-tla` also writes.
const ETCD: &str = r#"{"tag":"trace","event":{"name":"InitState","nid":"1","state":{"term":0,"vote":"0","commit":0},"role":"StateFollower","log":0,"conf":[["1","2","3"],[]]}}
{"tag":"trace","event":{"name":"BecomeCandidate","nid":"1","state":{"term":1,"vote":"1","commit":0},"role":"StateCandidate","log":0,"conf":[["1","2","3"],[]]}}
{"tag":"trace","event":{"name":"SendRequestVoteRequest","nid":"1","state":{"term":1,"vote":"1","commit":0},"role":"StateCandidate","log":0,"msg":{"type":"MsgVote","term":1,"from":"1","to":"2"}}}
{"tag":"trace","event":{"name":"BecomeLeader","nid":"1","state":{"term":1,"vote":"1","commit":0},"role":"StateLeader","log":1,"conf":[["1","2","3"],[]]}}
"#;

/// Opens the trace dialog.
fn open(browser: &Browser<'_>) -> TestResult {
    run_command(browser, "import export etcd")?;
    browser
        .wait(
            "the dialog",
            "return !!document.querySelector('dialog[open] [data-part=traces]')",
        )
        .map(drop)
}

/// Fills in the text field as if by pasting, and submits it.
fn paste(browser: &Browser<'_>, text: &str) -> TestResult {
    browser.run_with(
        "const f = document.querySelector('[data-part=trace-text]'); f.value = arguments[0]; f.focus()",
        &json!([text]),
    )?;
    browser.press(&["Tab"])?;
    browser.press(&["Enter"])
}

/// Selects a file with this content by script, without the driver's file upload.
fn choose_file(browser: &Browser<'_>, text: &str) -> TestResult {
    browser
        .run_with("const t = new DataTransfer(); t.items.add(new File([arguments[0]], 'a.jsonl')); const i = document.querySelector('[data-part=trace-file]'); i.files = t.files; i.dispatchEvent(new Event('change', {bubbles: true}))", &json!([text]))
        .map(drop)
}

/// Exports the run as a trace from the editor, and returns the intercepted download.
fn export_trace(browser: &Browser<'_>) -> TestResult<String> {
    browser.run("window.savedText = null; const make = URL.createObjectURL; URL.createObjectURL = b => { b.text().then(t => { window.savedText = t; }); return make.call(URL, b); }; HTMLAnchorElement.prototype.click = function () { window.saved = this.download; }")?;
    browser.press(&["e"])?;
    browser.wait(
        "the editor",
        "return !!document.querySelector('[data-action=run-as-trace]')",
    )?;
    browser.click("[data-action=run-as-trace]")?;
    browser.wait(
        "the status message",
        "return document.querySelector('[data-part=trace-status]')?.innerText.includes('Saved')",
    )?;
    check_eq(
        "the file name",
        browser.run("return window.saved")?,
        "raftworks-trace.jsonl".into(),
    )?;
    let text = browser.wait("the exported trace", "return window.savedText")?;
    text.as_str()
        .map(str::to_owned)
        .ok_or_else(|| "the exported trace is not a string".into())
}

const OUTCOME: &str = "document.querySelector('[data-part=trace-outcome]')?.innerText";
const CURRENT_OBSERVATION: &str = "document.querySelector('[data-part=told-here]')?.innerText";

fn round_trip(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.seekTime(900000); raftworks.act('crash 2'); raftworks.seekTime(1500000)")?;
    let before = browser.run("return [raftworks.digest(), raftworks.state().event]")?;
    let text = export_trace(browser)?;
    let lines: Vec<&str> = text.lines().collect();
    check(
        "the trace has a header and events",
        lines.len() > 30 && lines[0].contains("\"trace\":\"raftworks\""),
    )?;
    check(
        "the header records the user's action",
        lines[0].contains("crash 2"),
    )?;
    browser.press(&["Escape"])?;
    browser.run("raftworks.open('servers 3\\n')")?;
    open(browser)?;
    choose_file(browser, &text)?;
    browser.wait(
        "all events to match",
        &format!(
            "return {OUTCOME}?.includes('all {} events match')",
            lines.len() - 2
        ),
    )?;
    check(
        "the trace's scenario is loaded",
        browser.run("return raftworks.state().scenario")? == "leader-crash",
    )?;
    check_eq(
        "the digest and current event",
        browser.run("return [raftworks.digest(), raftworks.state().event]")?,
        before,
    )?;
    let passed =
        browser.run("return document.querySelectorAll('[data-part=claims] .holds').length")?;
    check("the properties are checked", passed.as_u64() > Some(5))?;
    // Another trace can be opened afterwards.
    close_trace(browser)
}

fn replay_mismatch(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause(); raftworks.seekTime(600000)")?;
    let text = export_trace(browser)?;
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let changed_index = lines.len() / 2;
    lines[changed_index] = lines[changed_index].replacen("\"time_us\":", "\"time_us\":9", 1);
    browser.press(&["Escape"])?;
    open(browser)?;
    choose_file(browser, &lines.join("\n"))?;
    let line = format!(
        "Line {} differs after {} matching events",
        changed_index + 1,
        changed_index - 1
    );
    browser.wait(
        "the first differing line",
        &format!("const t = {OUTCOME}; return t?.includes('{line}') && t.includes('time_us is 9')"),
    )?;
    check(
        "the trace's own observations are shown",
        browser.run(
            "return !!document.querySelector('[data-part=trace-says] [data-part=observed]')",
        )? == true,
    )?;
    browser.click("[data-action=trace-moment]")?;
    browser.wait(
        "the playhead to move to the first difference",
        &format!(
            "return !document.querySelector('dialog').open && raftworks.state().event === {changed_index}"
        ),
    )?;
    // A truncated trace is reported as such.
    let truncated = text
        .trim_end()
        .rsplit_once('\n')
        .map_or("", |(before, _)| before);
    open_again(browser)?;
    choose_file(browser, truncated)?;
    browser
        .wait(
            "the truncation error",
            &format!("return {OUTCOME}?.includes('the trace is truncated')"),
        )
        .map(drop)
}

/// Closes the current trace and waits for the form.
fn close_trace(browser: &Browser<'_>) -> TestResult {
    browser.click("[data-action=another-trace]")?;
    browser
        .wait(
            "the form",
            "return !!document.querySelector('[data-part=trace-text]')",
        )
        .map(drop)
}

/// Opens the trace dialog and closes the trace that it still shows.
fn open_again(browser: &Browser<'_>) -> TestResult {
    open(browser)?;
    close_trace(browser)
}

fn by_keyboard(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser)?;
    let digest = browser.run("return raftworks.digest()")?;
    paste(browser, TWO_LEADERS)?;
    browser.wait(
        "the trace to be displayed",
        &format!("return {CURRENT_OBSERVATION}?.includes('observation 1 of 6')"),
    )?;
    let rows = "return [...document.querySelectorAll('[data-trace-event]')].map(r => [r.dataset.traceEvent, r.querySelector('.term').textContent, r.querySelector('.role-letter').textContent])";
    check_eq(
        "the servers",
        browser.run(rows)?,
        json!([["anna", "0", "F"], ["bert", "?", "?"]]),
    )?;
    browser.press(&["Right"])?;
    browser.wait(
        "the next observation",
        &format!(
            "return {CURRENT_OBSERVATION}?.includes('observation 2 of 6') && {CURRENT_OBSERVATION}.includes('is a candidate')"
        ),
    )?;
    browser.press(&["Shift+Right"])?;
    browser.wait("the violation", &format!("const t = {CURRENT_OBSERVATION}; return t?.includes('observation 5 of 6') && t.includes('Election Safety: servers anna and bert are both leaders of term 1')"))?;
    check_eq(
        "the servers",
        browser.run(rows)?,
        json!([["anna", "1", "L"], ["bert", "1", "L"]]),
    )?;
    // One server has an entry from term 1; the other has three entries with unknown terms.
    let cells = "return [...document.querySelectorAll('[data-trace-event]')].map(r => [...r.querySelectorAll('td')].slice(0, 3).map(c => c.innerText.trim()).join(''))";
    check_eq("the logs", browser.run(cells)?, json!(["1", "???"]))?;
    browser.press(&["Home"])?;
    browser.wait(
        "the first observation",
        &format!("return {CURRENT_OBSERVATION}?.includes('observation 1 of 6')"),
    )?;
    browser.press(&["End"])?;
    browser.wait(
        "the last observation",
        &format!("return {CURRENT_OBSERVATION}?.includes('observation 6 of 6')"),
    )?;
    browser.click("[data-claim=\"Election Safety\"] [data-line=\"5\"]")?;
    browser.wait(
        "the observation that violates the property",
        &format!("return {CURRENT_OBSERVATION}?.includes('observation 5 of 6')"),
    )?;
    browser.click("[data-part=observed] [role=option][data-line=\"3\"]")?;
    browser.wait(
        "the clicked observation",
        &format!("return {CURRENT_OBSERVATION}?.includes('observation 3 of 6')"),
    )?;
    let verdicts = browser.run("return ['One Vote per Term', 'State Machine Safety'].map(c => document.querySelector(`[data-claim='${c}']`).className)")?;
    check_eq(
        "the results of other properties",
        verdicts,
        json!(["holds", "quiet"]),
    )?;
    check_eq(
        "the digest",
        browser.run("return raftworks.digest()")?,
        digest,
    )?;
    // The trace survives closing the dialog.
    browser.press(&["Escape"])?;
    open(browser)?;
    browser
        .wait(
            "the trace to be restored",
            &format!("return {CURRENT_OBSERVATION}?.includes('of 6')"),
        )
        .map(drop)
}

fn etcd(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser)?;
    paste(browser, ETCD)?;
    browser.wait("the trace to be displayed", "return document.querySelector('[data-part=observed]')?.innerText.includes('etcd/raft trace, 4 observations')")?;
    browser.click("[data-action=told-next]")?;
    browser.click("[data-action=told-next]")?;
    browser.wait(
        "the etcd event name",
        &format!("return {CURRENT_OBSERVATION}?.includes('SendRequestVoteRequest MsgVote 1 → 2')"),
    )?;
    browser.run("const s = document.querySelector('[data-part=told-playhead]'); s.value = 3; s.dispatchEvent(new InputEvent('input', {bubbles: true}))")?;
    browser.wait(
        "the observation at the slider's position",
        &format!("return {CURRENT_OBSERVATION}?.includes('BecomeLeader')"),
    )?;
    let missing =
        browser.run("return document.querySelector(\"[data-claim='Log Matching']\").innerText")?;
    check(
        "Log Matching is reported as unchecked",
        missing
            .as_str()
            .is_some_and(|text| text.contains("not checked")),
    )
}

fn invalid_input(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause()")?;
    let digest = browser.run("return raftworks.digest()")?;
    open(browser)?;
    for (text, expected) in [
        ("", "Der Trace ist leer"),
        (
            "{\"server\": 1}\nso nicht",
            "Zeile 2: ungültiges JSON in Spalte 1",
        ),
        (
            "{\"server\": 1, \"term\": -1}",
            "Zeile 1: ungültiger Wert für „term“: -1",
        ),
        (
            "{\"trace\": \"raftworks\", \"version\": 2}",
            "Zeile 1: nicht unterstützte Formatversion 2 (erwartet: 1)",
        ),
        (
            "{\"trace\": \"raftworks\", \"version\": 1, \"scenario\": \"srvers 3\"}",
            "ungültiges Szenario: Zeile 1, Spalte 1",
        ),
    ] {
        paste(browser, text)?;
        let script = format!(
            "return document.querySelector('[data-part=trace-error]')?.innerText.includes({})",
            json!(expected)
        );
        browser.wait(expected, &script)?;
    }
    check_eq(
        "the digest",
        browser.run("return raftworks.digest()")?,
        digest,
    )
}

fn cancelled(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause()")?;
    let digest = browser.run("return raftworks.digest()")?;
    open(browser)?;
    let line = "{\"server\": 1, \"term\": 1, \"last_index\": 1}\n";
    browser.run_with("const t = new DataTransfer(); t.items.add(new File([arguments[0].repeat(199000)], 'a.jsonl')); const i = document.querySelector('[data-part=trace-file]'); i.files = t.files; i.dispatchEvent(new Event('change', {bubbles: true})); return new Promise(done => { const look = () => { const b = document.querySelector('[data-action=cancel-trace]'); if (b) { b.click(); done(); } else setTimeout(look, 1); }; look(); })", &json!([line]))?;
    browser.wait("the status message", "return document.querySelector('[data-part=trace-status]')?.innerText.startsWith('Cancelled')")?;
    check_eq(
        "the digest",
        browser.run("return raftworks.digest()")?,
        digest,
    )?;
    // A trace with too many observations is rejected.
    choose_file(browser, &line.repeat(200_001))?;
    browser
        .wait("the size limit error", "return document.querySelector('[data-part=trace-error]')?.innerText.includes('more than 200000 observations')")
        .map(drop)
}

fn files(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser)?;
    let name = format!("raftworks-observed-{}.jsonl", std::process::id());
    let path = std::env::temp_dir().join(name);
    std::fs::write(&path, TWO_LEADERS).map_err(|error| error.to_string())?;
    let chosen = browser.choose_file("[data-part=trace-file]", &path);
    let shown = chosen.and_then(|()| {
        browser.wait(
            "the trace to be displayed",
            &format!("return {CURRENT_OBSERVATION}?.includes('of 6')"),
        )
    });
    let removed = std::fs::remove_file(&path);
    shown?;
    removed.map_err(|error| error.to_string())?;
    // A file can be dropped anywhere on the page.
    browser.press(&["Escape"])?;
    browser.wait(
        "the dialog to close",
        "return !document.querySelector('dialog').open",
    )?;
    let dropped = browser.run_with("const t = new DataTransfer(); t.items.add(new File([arguments[0]], 'b.jsonl')); const over = new DragEvent('dragover', {bubbles: true, cancelable: true, dataTransfer: t}); const e = new DragEvent('drop', {bubbles: true, cancelable: true, dataTransfer: t}); document.body.dispatchEvent(over); document.body.dispatchEvent(e); return [over.defaultPrevented, e.defaultPrevented]", &json!([ETCD]))?;
    check_eq(
        "defaultPrevented of dragover and drop",
        dropped,
        json!([true, true]),
    )?;
    browser
        .wait("the trace to be displayed", "return document.querySelector('dialog[open] [data-part=observed]')?.innerText.includes('etcd/raft')")
        .map(drop)
}
