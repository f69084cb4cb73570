//! Tests a learner's way through the Build tab, from a failure to the next stage.

use std::time::Duration;

use raftworks_stages::Stage;
use serde_json::{Value, json};

use super::loading::block;
use super::{BrowserTest, chromium_only, journey, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq, number_pair};
use crate::driver::BrowserKind;
use crate::learner_code::{OPEN_BUILD, TRUNCATION, truncating};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    journey(BrowserTest {
        skip_in: &[(
            BrowserKind::Webkit,
            "in WebKit 2.50, a signal can corrupt the stack of long WebAssembly computations",
        )],
        ..test("build_leads_from_a_failure_to_the_next_stage", RUN, fix)
    }),
    test("build_steps_move_the_editor_and_the_cluster", RUN, steps),
    test("build_reports_code_that_cannot_run", RUN, broken_code),
    test("build_tests_can_be_stopped", RUN, stop),
    test("build_and_explore_keep_their_runs", RUN, other_tabs),
    chromium_only(test("build_says_what_it_cannot_load", RUN, missing_engine)),
    chromium_only(test("build_follows_the_course_and_links", RUN, entrances)),
    chromium_only(test(
        "build_asks_before_a_link_changes_the_stage",
        RUN,
        stage_link,
    )),
    BrowserTest {
        device: DeviceProfile::PHONE,
        ..test("build_switches_between_panes_on_a_phone", RUN, phone)
    },
];

pub(super) const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";
/// Timeout for all of a stage's tests. WebKit needs about 40 s for stage 3 on two cores.
const STAGE_TIMEOUT: Duration = Duration::from_secs(180);

const HEADLINE: &str = "[data-part=brief] h1";
/// The editor's shadow root.
const EDITOR: &str = "document.querySelector('[data-part=editor] > div')?.shadowRoot";

pub(super) fn open(browser: &Browser<'_>, stage: u8, code: &str) -> TestResult {
    let script = format!("{OPEN_BUILD} build(...arguments)");
    browser.run_with(&script, &json!([stage, code]))?;
    let has_text = format!("return !!{EDITOR}?.querySelector('.cm-line')");
    browser.wait("the editor", &has_text).map(drop)
}

/// Opens the tab on the code that removes entries, and waits for its failure.
pub(super) fn open_failure(browser: &Browser<'_>) -> TestResult {
    open(browser, 3, &truncating())?;
    browser.click("[data-command=run-tests]")?;
    browser.wait_for("[data-brief=failure] .decisive [aria-current]")
}

pub(super) fn wait_for_text(browser: &Browser<'_>, selector: &str, text: &str) -> TestResult {
    let element = format!("document.querySelector({})", json!(selector));
    let script = format!("return {element}?.textContent.includes({})", json!(text));
    browser.wait(text, &script).map(drop)
}

/// Waits until the first line with the class `marked` has the class `tone` and contains `text`.
fn wait_for_mark(browser: &Browser<'_>, tone: &str, text: &str) -> TestResult {
    let line = format!("{EDITOR}.querySelector('.cm-line.marked.{tone}')");
    let script = format!("return {line}?.textContent.includes({})", json!(text));
    let description = format!("the mark `{tone}` on {text}");
    browser.wait(&description, &script).map(drop)
}

fn saved_file(browser: &Browser<'_>) -> TestResult<String> {
    let file = browser.run("return localStorage.getItem('raftworks-build-file')")?;
    Ok(file.as_str().unwrap_or_default().to_owned())
}

fn filled_buttons(browser: &Browser<'_>) -> TestResult<Value> {
    let script = r"
        return [...document.querySelectorAll('main .pill:not(.is-line)')].map(
            (button) => button.dataset.command,
        );";
    browser.run(script)
}

/// Clicks on the visible line that contains `text`, and turns it into a comment.
fn comment_out(browser: &Browser<'_>, text: &str) -> TestResult {
    // The editor scrolls to a new failure in a later frame, which would move the line.
    browser.wait_for_render()?;

    let script = format!(
        r"
        const line = [...{EDITOR}.querySelectorAll('.cm-line')].find((row) =>
            row.textContent.includes({}),
        );
        line.scrollIntoView({{ block: 'center' }});
        line.closest('.cm-scroller').scrollLeft = 0;
        const box = line.getBoundingClientRect();
        return [box.left + 4, box.top + box.height / 2];",
        json!(text)
    );
    let line_start = number_pair(&browser.run(&script)?);
    browser.drag(&[line_start])?;
    browser.type_text("//")
}

fn fix(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    read_the_failure(browser)?;
    fix_the_bug(browser)?;
    go_to_the_next_stage(browser)
}

fn read_the_failure(browser: &Browser<'_>) -> TestResult {
    open_failure(browser)?;
    let headline = browser.text(HEADLINE)?;
    check(&headline, headline.contains("removed"))?;
    wait_for_text(
        browser,
        "[data-part=scenarios] summary",
        "of 11 scenarios passed",
    )?;
    wait_for_text(browser, "[data-part=announcer]", &headline)?;
    check_eq(
        "the filled buttons",
        filled_buttons(browser)?,
        json!(["run-tests"]),
    )?;

    for hint in ["Hint 1 of 2.", "Hint 2 of 2."] {
        browser.click("[data-command=hint]")?;
        wait_for_text(browser, "[data-part=hint]", hint)?;
    }

    let has_details = "return document.querySelector('.brief .more').offsetHeight > 0";
    browser.wait("the details next to the hint", has_details)?;

    browser.click("[data-command=run-tests]")?;
    wait_for_text(browser, "[data-part=scenarios] summary", "11 not run")?;
    browser.wait_for("[data-brief=failure] .decisive [aria-current]")
}

fn fix_the_bug(browser: &Browser<'_>) -> TestResult {
    comment_out(browser, TRUNCATION)?;
    wait_for_text(browser, "[data-part=run-label]", "before your edit")?;
    wait_for_mark(browser, "is-stale", "onAppendEntries")?;

    browser.press(&["Ctrl+Enter"])?;
    let passed = "return !!document.querySelector('[data-brief=pass]')";
    browser.wait_up_to(STAGE_TIMEOUT, "the stage to pass", passed)?;
    wait_for_text(browser, HEADLINE, "Stage 3 passed.")?;

    let results =
        "return document.querySelectorAll('[data-part=scenarios] [data-status=passed]').length";
    check_eq("the passed scenarios", browser.run(results)?, json!(11))?;
    check_eq(
        "the filled buttons",
        filled_buttons(browser)?,
        json!(["next-stage"]),
    )?;
    let is_typing = format!("return !!{EDITOR}.activeElement");
    check_eq(
        "the editor has the focus",
        browser.run(&is_typing)?,
        json!(true),
    )
}

fn go_to_the_next_stage(browser: &Browser<'_>) -> TestResult {
    let passing = saved_file(browser)?;
    browser.run("document.querySelector('[data-command=next-stage]').focus()")?;
    browser.press(&["Enter"])?;
    browser.wait_for("[data-brief=task] .brief-text:focus")?;
    wait_for_text(browser, "[data-part=where]", "stage 4 of 8")?;

    let mut marked = passing;
    for name in ["onAppendEntries", "onAppendEntriesReply"] {
        let start = format!("function {name}(");
        let todo = format!("// TODO: Make {name} follow its rules in stage 4.\n");
        marked = marked.replace(&start, &(todo + &start));
    }
    check_eq("the code", saved_file(browser)?, marked)?;

    wait_for_text(
        browser,
        "[data-part=scenarios] summary",
        "12 scenarios, 1 of them new",
    )?;
    let passed = r"
        return [...document.querySelectorAll('[data-stage]:has(.icon)')].map(
            (button) => button.dataset.stage,
        );";
    check_eq("the passed stages", browser.run(passed)?, json!(["3"]))
}

fn steps(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_failure(browser)?;
    let failure = browser.state()?;
    check_eq("playing", &failure["playing"], &json!(false))?;
    wait_for_mark(browser, "is-failure", "function onAppendEntries(")?;
    wait_for_text(browser, "[data-part=console] [aria-current]", "keep")?;
    browser.wait_for("[data-variable=log] .is-wrong")?;

    let numbers = format!(
        r"
        const main = document.querySelector('main');
        const all = [
            main.querySelector('.decisive .number'),
            {EDITOR}.querySelector('.step'),
            main.querySelector('.step-number.is-failure'),
            main.querySelector('.beat-n.is-bad'),
        ];
        return new Set(all.map((element) => element.textContent)).size;"
    );
    check_eq(
        "the failing step's numbers",
        browser.run(&numbers)?,
        json!(1),
    )?;

    browser.run(&format!(
        "{EDITOR}.querySelector('.cm-scroller').scrollTo(0, 0)"
    ))?;
    browser.click(".decisive button")?;
    let is_back = format!("return {EDITOR}.querySelector('.cm-scroller').scrollTop > 0");
    browser.wait("the current step to scroll back to its mark", &is_back)?;

    // A wide line leaves the editor scrolled sideways, while the mark is at the right height.
    let scroller = format!("{EDITOR}.querySelector('.cm-scroller')");
    let scroll_right = format!(
        "{scroller}.querySelector('.cm-content').style.minWidth = '3000px';
        {scroller}.scrollLeft = 350;
        return {scroller}.scrollLeft > 0;"
    );
    browser.wait("the editor to scroll sideways", &scroll_right)?;
    browser.click(".decisive button")?;
    let is_readable = format!("return {scroller}.scrollLeft === 0");
    browser.wait("the start of the marked lines", &is_readable)?;

    // Neither a fault nor a restart is possible.
    browser.press(&["1", "c", "r", "v", "Left"])?;
    let before = failure["event"].as_u64().unwrap_or_default() - 1;
    wait_for_text(
        browser,
        "[data-part=position]",
        &format!("event {before} of"),
    )?;
    check_eq(
        "the last action",
        &browser.state()?["last_action"],
        &Value::Null,
    )?;

    browser.press(&["Home", "Shift+Right"])?;
    browser.wait_for("[data-part=brief] li:first-child > [aria-current=step]")?;
    wait_for_mark(
        browser,
        "is-call",
        &browser.text("[data-part=call] h2 code")?,
    )?;

    browser.click(".decisive button")?;
    browser.wait_for(".cluster .is-wrong")?;

    browser.click("[data-part=console] li:nth-last-child(2) button")?;
    wait_for_mark(browser, "is-call", "function onAppendEntries(")?;

    edit_a_function_of_the_task(browser)
}

fn edit_a_function_of_the_task(browser: &Browser<'_>) -> TestResult {
    browser.click("[data-command=toggle-task]")?;
    browser.click("[data-function=onClientRequest]")?;
    let has_focus = format!("return !!{EDITOR}.activeElement");
    browser.wait("the editor to get the focus", &has_focus)?;

    browser.type_text("x")?;
    check(
        "the cursor is at the function",
        saved_file(browser)?.contains("function xonClientRequest"),
    )?;

    browser.press(&["Escape", "End"])?;
    wait_for_mark(browser, "is-stale", "function onAppendEntries(")
}

fn broken_code(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let code = "let role = 'follower', currentTerm = 0, votedFor = null, log = [{ term: 0 }], commitIndex = 0;
function onStart() { setTimer('election', 100 * me); }
function onElectionTimeout() {
  let = ;
  log[7].term;
  for (;;);
}";

    open(browser, 1, code)?;
    browser.click("[data-menu=stages] summary")?;
    browser.click("[data-action=play-with-cluster]")?;
    wait_for_text(browser, HEADLINE, "Line 4 has a syntax error.")?;
    let underline = format!("return !!{EDITOR}.querySelector('.syntax-error')");
    browser.wait("the underline", &underline)?;
    check_eq("events", &browser.state()?["events"], &json!(0))?;

    comment_out(browser, "let = ;")?;
    browser.press(&["Ctrl+Enter"])?;
    wait_for_text(browser, HEADLINE, "threw a TypeError on line 5.")?;
    wait_for_mark(browser, "is-failure", "log[7]")?;

    comment_out(browser, "log[7]")?;
    browser.press(&["Ctrl+Enter"])?;
    wait_for_text(browser, HEADLINE, "onElectionTimeout did not return on S")?;
    browser.wait_for("[data-variable=role] td:last-child:empty")?;

    browser.press(&["Ctrl+End", "Enter"])?;
    browser.type_text("for (;;);")?;
    browser.press(&["Ctrl+Enter"])?;
    wait_for_text(browser, HEADLINE, "The top-level code did not finish on S")?;
    let is_unmarked = format!("return !{EDITOR}.querySelector('.cm-line.marked')");
    browser
        .wait("no handler to be marked", &is_unmarked)
        .map(drop)
}

fn stop(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    // Each start takes long, but stays within the limit.
    let election = Stage::Election.solution();
    let slow = format!("{election}\nfor (let n = 0; n < 500000; n++) Math.sqrt(n);");
    open(browser, 1, &slow)?;

    browser.run("document.querySelector('[data-command=run-tests]').focus()")?;
    browser.press(&["Enter"])?;
    wait_for_text(browser, "[data-brief=progress] h1", "Testing seed")?;
    browser.wait_for("[data-command=stop-tests]:focus")?;
    check_eq("the filled buttons", filled_buttons(browser)?, json!([]))?;

    browser.press(&["Enter"])?;
    browser.wait_for("[data-command=run-tests]:focus")?;
    browser.wait_for("[data-brief=task]")?;
    check_eq(
        "the announcement",
        browser.run("return document.querySelector('.work').dataset.announce ?? null")?,
        json!(null),
    )?;

    // The clicks of a double click differ in their `detail`.
    let click = r"
        const event = new MouseEvent('click', { bubbles: true, detail: arguments[0] });
        document.querySelector('.run-tests button').dispatchEvent(event);";
    browser.run_with(click, &json!([1]))?;
    browser.wait_for("[data-command=stop-tests]")?;
    browser.run_with(click, &json!([2]))?;
    browser.wait_for_render()?;
    wait_for_text(browser, "[data-brief=progress] h1", "Testing seed")
}

fn other_tabs(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let position = "return [raftworks.digest(), raftworks.state().time_us]";
    browser.run("raftworks.act('crash 1')")?;
    let explore = browser.run(position)?;

    open_failure(browser)?;
    let headline = browser.text(HEADLINE)?;
    browser.press(&["Left", "Left"])?;
    let build = browser.run(position)?;

    browser.click("[data-nav=explore]")?;
    browser.wait_for("[data-command=undo]:not([aria-disabled])")?;
    check_eq("Explore's run", browser.run(position)?, explore)?;

    browser.click("[data-nav=build]")?;
    wait_for_text(browser, HEADLINE, &headline)?;
    check_eq("Build's run", browser.run(position)?, build)?;

    browser.click("[data-menu=stages] summary")?;
    browser.click("[data-action=show-solution]")?;
    browser.wait_for("[data-brief=task] ~ .code [data-part=solution]")?;
    browser.click("[data-action=back-to-my-code]")?;
    wait_for_text(browser, HEADLINE, &headline)?;
    check_eq("the code", saved_file(browser)?, truncating())
}

fn missing_engine(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    block(browser, &["*build.css"])?;
    browser.click("[data-nav=build]")?;
    browser.wait_for("[data-part=download-failed]")?;

    block(browser, &[])?;
    browser.wait_for("[data-brief=task]")?;
    browser.take_console_errors()?;

    // Workers cannot be blocked from here, so this is a browser without them.
    browser.run("window.Worker = undefined")?;
    browser.click("[data-command=run-tests]")?;
    wait_for_text(browser, HEADLINE, "The tests cannot run here.")?;
    browser.wait_for("[data-command=run-tests]")
}

fn entrances(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    super::reachability::run_command(browser, "recap")?;
    browser.click("[data-part=recap] [data-command=build]")?;
    wait_for_text(browser, "[data-part=where]", "stage 1 of 8")?;
    browser.press(&["Space"])?;
    check_eq("playing", &browser.state()?["playing"], &json!(false))?;

    browser.navigate(&server.url("index.html#tab=build&stage=6"))?;
    wait_for_text(browser, "[data-part=where]", "stage 6 of 8")?;
    // A bookmark of this page must not lead back to stage 6.
    browser.wait("the URL", "return location.hash === '#tab=build'")?;

    browser.navigate(&server.url("index.html#tab=build&stage=9"))?;
    wait_for_text(browser, "[data-part=notice]", "from 1 to 8")?;

    browser.navigate(&server.url("index.html#tab=build&stage=8"))?;
    browser.wait_for(".brief:not(:has([data-part=notice])) [data-function=onClientRead]")?;
    let fits = r"
        const text = document.querySelector('.brief-text');
        return text.scrollHeight <= text.clientHeight;";
    browser.wait("the task to fit without scrolling", fits)?;

    browser.click("[data-command=open-chapter]")?;
    browser.wait_for(".player.learn")?;

    super::reachability::run_command(browser, "build stage 2")?;
    wait_for_text(browser, "[data-part=where]", "stage 2 of 8")
}

fn stage_link(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let code = "function onStart() {}\n";
    let link = server.url("index.html#tab=build&stage=8");
    open(browser, 1, code)?;

    browser.navigate(&link)?;
    wait_for_text(browser, "[data-part=stage-offer]", "stage 8")?;
    browser.click("[data-action=decline-stage]")?;
    browser.wait_for(".code:not(:has([data-part=stage-offer]))")?;
    wait_for_text(browser, "[data-part=where]", "stage 1 of 8")?;
    check_eq("the code", saved_file(browser)?.as_str(), code)?;

    browser.wait("the URL", "return location.hash === '#tab=build'")?;
    browser.navigate(&link)?;
    browser.click("[data-action=accept-stage]")?;
    wait_for_text(browser, "[data-part=where]", "stage 8 of 8")?;
    let file = saved_file(browser)?;
    check(
        &file,
        file.starts_with(code) && file.contains("onClientRead"),
    )
}

fn phone(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let shown = r"
        return ['.brief', '.stage', '.code'].filter(
            (selector) => document.querySelector(selector).offsetWidth,
        );";

    open(browser, 3, &truncating())?;
    browser.click("[data-pane=code]")?;
    browser.wait_for("[data-pane=code][aria-pressed=true]")?;
    check_eq("the parts", browser.run(shown)?, json!([".code"]))?;

    browser.click("[data-command=run-tests]")?;
    browser.wait_for("[data-brief=failure]")?;
    check_eq(
        "the parts",
        browser.run(shown)?,
        json!([".brief", ".stage"]),
    )?;

    browser.click("[data-pane=code]")?;
    wait_for_mark(browser, "is-failure", "function onAppendEntries(")?;
    let scrolls = r"
        const page = document.querySelector('.page');
        return page.scrollHeight > innerHeight || page.scrollWidth > innerWidth;";
    check_eq("the page scrolls", browser.run(scrolls)?, json!(false))
}
