//! Tests the playground's trace dialog: export and import, replay mismatches, logs and third-party
//! traces in the player, and invalid input.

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
    test(
        "dropped_etcd_logs_show_their_elections",
        "index.html",
        etcd_logs,
    ),
    chromium_only(test(
        "logs_of_several_days_can_be_played",
        "index.html",
        long_logs,
    )),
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

/// The logs of a real etcd cluster, which the tests of `check-trace` describe.
const ETCD_LOGS: [(&str, &str); 4] = [
    (
        "m1.log",
        include_str!("../../../../cli/tests/logs/etcd-text/m1.log"),
    ),
    (
        "m2.log",
        include_str!("../../../../cli/tests/logs/etcd-text/m2.log"),
    ),
    (
        "m3.log",
        include_str!("../../../../cli/tests/logs/etcd-text/m3.log"),
    ),
    (
        "m4.log",
        include_str!("../../../../cli/tests/logs/etcd-text/m4.log"),
    ),
];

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

/// Waits until the caption of the player contains `text`, and no dialog covers it.
fn await_caption(browser: &Browser<'_>, text: &str) -> TestResult {
    let caption = "document.querySelector('[data-part=recording] [data-part=sentence]')";
    let script = format!(
        "return !document.querySelector('dialog[open]') && {caption}?.innerText.includes({})",
        json!(text)
    );
    browser.wait(text, &script).map(drop)
}

/// Waits until the element that `selector` matches contains `text`.
fn await_text(browser: &Browser<'_>, selector: &str, text: &str) -> TestResult {
    let (selector, quoted) = (json!(selector), json!(text));
    let script =
        format!("return document.querySelector({selector})?.textContent.includes({quoted})");
    browser.wait(text, &script).map(drop)
}

/// Drops files with these names and contents on the page.
fn drop_files(browser: &Browser<'_>, files: &[(&str, &str)]) -> TestResult {
    let prevented = browser.run_with("const t = new DataTransfer(); for (const [name, text] of arguments[0]) t.items.add(new File([text], name)); return ['dragover', 'drop'].map(kind => !document.body.dispatchEvent(new DragEvent(kind, {bubbles: true, cancelable: true, dataTransfer: t})))", &json!([files]))?;
    check_eq(
        "defaultPrevented of dragover and drop",
        prevented,
        json!([true, true]),
    )
}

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
    await_text(
        browser,
        "[data-part=trace-outcome]",
        "the trace is truncated",
    )?;
    // The states in the trace can be watched instead of the replay.
    browser.click("[data-action=play-recorded]")?;
    await_caption(browser, "No violation was found")?;
    await_text(browser, "[data-part=elections]", "Term 1: S")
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
    browser.run("raftworks.pause()")?;
    open(browser)?;
    let digest = browser.run("return raftworks.digest()")?;
    paste(browser, TWO_LEADERS)?;
    await_caption(
        browser,
        "Servers anna and bert are both leaders of term 1 (line 4, line 5)",
    )?;
    await_text(browser, "[data-part=violation]", "Election Safety")?;
    await_text(browser, "[data-verdict=violated]", "Election Safety")?;
    await_text(browser, "[data-verdict=checked]", "One Vote per Term")?;
    await_text(browser, "[data-verdict=unchecked]", "State Machine Safety")?;
    browser.press(&["Left"])?;
    await_caption(
        browser,
        "line 4: S1 (anna) is the leader, has entries with terms 1",
    )?;
    browser.press(&["Left"])?;
    await_caption(browser, "No leader is known")?;
    browser.click("[data-verdict=violated] .finding")?;
    await_caption(browser, "Election Safety is violated")?;
    browser.click("[data-command=close-recording]")?;
    let is_back = format!("return raftworks.digest() === {digest}");
    browser.wait("the previous run", &is_back).map(drop)
}

fn etcd_logs(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let mut files = ETCD_LOGS;
    let skewed = files[2].1.replace(" 21:3", " 19:3");
    files[2].1 = &skewed;
    drop_files(browser, &files)?;
    await_caption(browser, "No violation was found")?;
    let titles =
        "return [...document.querySelectorAll('[data-part=elections] b')].map(it => it.innerText)";
    let expected = json!(["Term 2: S1 (m1)", "Term 3: S2 (m2)", "Term 4: S1 (m1)"]);
    check_eq("the elections", browser.run(titles)?, expected)?;
    await_text(
        browser,
        "[data-part=trace-panels]",
        "The clock of m3.log seems to be about",
    )?;
    for term in ["term 2", "term 3", "term 4"] {
        await_text(browser, ".time", term)?;
    }
    browser.click("[data-part=elections] li:nth-child(2) button")?;
    await_caption(
        browser,
        "m2.log:57, 2026/12/25 21:31:03: 772a670f0ba4aeb8 became leader at term 3",
    )?;
    for label in ["crashed", "leader", "no data"] {
        await_text(browser, ".cluster", label)?;
    }
    browser.click("[data-tab=servers]")?;
    await_text(
        browser,
        "[data-part=trace-servers]",
        "ID 1af7a5607117008f, in m4.log",
    )
}

fn long_logs(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let line = |hour: u64| {
        let (day, id, term) = (1 + hour / 24, 1 + hour % 3, hour + 1);
        let hour = hour % 24;
        format!("Mar {day} {hour:02}:00:00.000 INFO became leader at term {term}, raft_id: {id}\n")
    };
    drop_files(
        browser,
        &[("all.log", &(0..72).map(line).collect::<String>())],
    )?;
    await_text(
        browser,
        "[data-part=elections] [aria-current]",
        "Term 72: S3",
    )?;
    browser.click("[data-part=elections] li:first-child button")?;
    await_caption(browser, "line 50, Mar 3 01:00:00.000")
}

fn etcd(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open(browser)?;
    paste(browser, &format!("{{\"tag\":\"config\"}}\n{ETCD}"))?;
    await_caption(browser, "No violation was found")?;
    browser.click("[data-part=elections] button")?;
    await_caption(browser, "BecomeLeader")?;
    browser.press(&["Left"])?;
    await_caption(browser, "SendRequestVoteRequest MsgVote 1 → 2")?;
    browser.click("[data-tab=properties]")?;
    await_text(browser, "[data-verdict=unchecked]", "Log Matching")
}

fn invalid_input(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause()")?;
    let digest = browser.run("return raftworks.digest()")?;
    open(browser)?;
    for (text, expected) in [
        ("", "Der Trace ist leer"),
        ("Liebes Tagebuch", "Das Format ist unbekannt"),
        ("[{:type :invoke, :f :read}]", "raftworks check-history"),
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
    drop_files(
        browser,
        &[
            ("trace.jsonl", "{\"server\": 1, \"term\": 1}"),
            ("notes.txt", "Hallo"),
        ],
    )?;
    await_text(browser, "[data-part=trace-error]", "notes.txt: Das Format")?;
    await_text(browser, "[data-part=trace-formats]", "Logdateien von etcd")?;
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
    let shown = chosen.and_then(|()| await_caption(browser, "Election Safety is violated"));
    let removed = std::fs::remove_file(&path);
    shown?;
    removed.map_err(|error| error.to_string())?;
    // The picker takes several files, which replace the open trace.
    open(browser)?;
    let multiple = "return document.querySelector('[data-part=trace-file]').multiple";
    check(
        "several files can be selected",
        browser.run(multiple)? == true,
    )?;
    browser.run_with("const t = new DataTransfer(); for (const [name, text] of arguments[0]) t.items.add(new File([text], name)); const i = document.querySelector('[data-part=trace-file]'); i.files = t.files; i.dispatchEvent(new Event('change', {bubbles: true}))", &json!([ETCD_LOGS]))?;
    await_text(browser, "[data-part=elections]", "Term 3: S2 (m2)")?;
    drop_files(browser, &[("b.jsonl", ETCD)])?;
    await_text(browser, "[data-part=where]", "etcd/raft")
}
