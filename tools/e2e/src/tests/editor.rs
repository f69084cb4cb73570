//! Tests the scenario editor: live errors, completion, formatting, running, files and draft
//! retention.

use serde_json::json;

use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult, check_eq};
use crate::driver::BrowserKind;
use crate::server::TestServer;

const EXPLORE: &str = "index.html#tab=explore";

pub(super) const TESTS: &[BrowserTest] = &[
    test("the_editor_shows_errors_while_typing", EXPLORE, errors),
    BrowserTest {
        // In WebKit, undo is handled by the desktop toolkit.
        skip_in: &[(
            BrowserKind::Webkit,
            "the driver does not forward Ctrl+Z to GTK",
        )],
        ..test("the_editor_completes_keywords", EXPLORE, completion)
    },
    test(
        "a_scenario_can_be_formatted_and_run_by_keyboard",
        EXPLORE,
        keyboard,
    ),
    test("the_editor_keeps_its_draft_when_closed", EXPLORE, draft),
    test(
        "a_scenario_can_be_saved_to_and_loaded_from_a_file",
        EXPLORE,
        files,
    ),
    test(
        "the_editor_wraps_lines",
        "index.html#v=2&scenario=leader-crash",
        wrapping,
    ),
    test(
        "a_selection_that_ends_outside_the_editor_leaves_it_open",
        EXPLORE,
        selection,
    ),
];

pub(super) const FIELD: &str = "document.querySelector('[data-part=scenario-text]')";

/// Opens the editor and replaces its text as if by pasting, leaving the cursor at the end.
pub(super) fn edit(browser: &Browser<'_>, text: &str) -> TestResult {
    browser.press(&["e"])?;
    // Pasted text goes to the focused element. Wait until the dialog has taken focus, then focus
    // the field, which does not get it automatically on touchscreens.
    let has_focus = format!(
        r"
        return (
            {FIELD}?.value.length > 0 &&
            document.querySelector('dialog').contains(document.activeElement)
        );"
    );
    browser.wait("the editor", &has_focus)?;

    let paste = format!(
        "{FIELD}.focus(); {FIELD}.select(); document.execCommand('insertText', false, {})",
        json!(text)
    );
    browser.run(&paste)?;

    let is_inserted = format!("return {FIELD}.value === {}", json!(text));
    browser
        .wait("the text to be inserted", &is_inserted)
        .map(drop)
}

/// Declares `errors`, the texts of the listed errors.
const ERRORS: &str = r"
    const buttons = [...document.querySelectorAll('[data-part=editor-errors] button')];
    const errors = buttons.map((button) => button.innerText);";

fn errors(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    edit(browser, "servers 3\nat 1s crsh leader\nexpect leder by 99s")?;
    let has_two_errors = format!(
        r"{ERRORS}
        return (
            errors.length === 2 &&
            errors[0].includes('line 2, column 7') &&
            errors[0].includes('did you mean “crash”') &&
            errors[1].includes('“leader”')
        );"
    );
    browser.wait("two errors", &has_two_errors)?;

    check_error_marks(browser)?;

    let is_announced = r"
        const region = document.querySelector('[data-part=editor-said]');
        return (
            region.getAttribute('role') === 'status' &&
            region.innerText.startsWith('2 errors. First error: line 2, column 7')
        );";
    browser.wait("the errors to be announced in a live region", is_announced)?;
    check_eq(
        "the format button is disabled",
        browser.run("return document.querySelector('[data-action=format-text]').disabled")?,
        true.into(),
    )?;

    // Clicking an error selects the offending word, so typing replaces it.
    browser.click("[data-part=editor-errors] button")?;
    browser.type_text("crash")?;
    let has_one_error =
        format!("{ERRORS} return errors.length === 1 && errors[0].includes('line 3, column 8')");
    browser.wait("one error", &has_one_error)?;

    // Trying to run invalid text leaves the cluster unchanged.
    let digest = browser.digest()?;
    browser.press(&["Ctrl+Enter"])?;
    let has_message = r"
        return document
            .querySelector('[data-part=scenario-error]')
            ?.innerText.includes('line 3, column 8');";
    browser.wait("the error message", has_message)?;
    check_eq("digest", browser.digest()?, digest)?;
    let selection =
        format!("return {FIELD}.value.slice({FIELD}.selectionStart, {FIELD}.selectionEnd)");
    check_eq(
        "the selected text",
        browser.run(&selection)?,
        "leder".into(),
    )
}

fn check_error_marks(browser: &Browser<'_>) -> TestResult {
    let marked_words = r"
        const marks = [...document.querySelectorAll('.editor-marks .wrong')];
        return marks.map((mark) => mark.innerText).join();";
    let marked = browser.run(marked_words)?;
    check_eq("the words marked as errors", marked, "crsh,leder".into())?;

    // The layer with the error marks must align exactly with the text field.
    let alignment = format!(
        r"
        const field = {FIELD}.getBoundingClientRect();
        const marks = document.querySelector('.editor-marks').getBoundingClientRect();
        return (
            Math.abs(field.left - marks.left) < 1 &&
            Math.abs(field.top - marks.top) < 1 &&
            Math.abs(field.width - marks.width) < 1 &&
            {FIELD}.scrollWidth <= {FIELD}.clientWidth + 1
        );"
    );
    let is_aligned = browser.run(&alignment)?;
    check_eq(
        "the error overlay is aligned with the field",
        is_aligned,
        true.into(),
    )
}

fn wrapping(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.press(&["e"])?;
    let fits = format!(
        r"
        const field = {FIELD};
        return (
            field?.value.length > 0 &&
            field.scrollWidth <= field.clientWidth + 1 &&
            field.scrollHeight <= field.clientHeight + 1 &&
            field.clientWidth < innerWidth
        );"
    );
    browser.wait("the text to fit", &fits).map(drop)
}

fn completion(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    edit(
        browser,
        "servers 3\nwhen leader name leader as first\nthen ",
    )?;
    let offers = r"
        const buttons = [...document.querySelectorAll('[data-part=offers] button')];
        const offers = buttons.map((button) => button.innerText);";
    let offers_only = |word: &str| format!("{offers} return offers.join() === '{word}'");
    let has_keywords = format!(
        r"{offers}
        return offers.includes('after') && offers.includes('say') && offers.includes('crash');"
    );
    browser.wait("completions", &has_keywords)?;

    browser.type_text("cra")?;
    browser.wait("a single completion", &offers_only("crash"))?;

    browser.press(&["Ctrl+Space"])?;
    let is_inserted = format!("return {FIELD}.value.endsWith('then crash ')");
    browser.wait("the completion to be inserted", &is_inserted)?;

    browser.type_text("fi")?;
    browser.wait("the server name as a completion", &offers_only("first"))?;

    browser.click("[data-part=offers] button")?;
    let is_inserted = format!(
        "return {FIELD}.value.endsWith('then crash first ') && document.activeElement === {FIELD}"
    );
    browser.wait("the clicked completion to be inserted", &is_inserted)?;

    browser.press(&["Ctrl+z"])?;
    let is_undone = format!("return {FIELD}.value.endsWith('then crash fi')");
    browser
        .wait("the completion to be undone", &is_undone)
        .map(drop)
}

fn keyboard(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause()")?;
    browser.press(&["e"])?;
    let is_open = format!("return {FIELD}?.value.includes('servers 5')");
    browser.wait("the editor", &is_open)?;

    browser.run(&format!("{FIELD}.focus()"))?;
    browser.press(&["Ctrl+a"])?;
    browser.type_text("title  \"Typed\"  # mine")?;
    browser.press(&["Enter", "Enter", "Enter"])?;
    browser.type_text("servers   3")?;
    browser.press(&["Enter"])?;
    browser.type_text("at 1s   crash 2")?;

    browser.click("[data-action=format-text]")?;
    let is_formatted = format!(
        "return {FIELD}.value === 'title \"Typed\"  # mine\\n\\nservers 3\\nat 1s crash 2\\n'"
    );
    browser.wait("the text to be formatted", &is_formatted)?;

    browser.press(&["Ctrl+Enter"])?;
    let is_running = r"
        const state = raftworks.state();
        return (
            state.servers.length === 3 && state.playing && !document.querySelector('dialog').open
        );";
    browser.wait("the scenario to run", is_running)?;
    let has_title =
        "return document.querySelector('[data-menu=title] summary').innerText.trim() === 'Typed'";
    browser.wait("the scenario's title", has_title).map(drop)
}

fn draft(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    edit(browser, "servers 3\nat 1s cra")?;
    browser.press(&["Escape"])?;
    browser.wait(
        "the editor to close",
        "return !document.querySelector('dialog').open",
    )?;

    browser.press(&["e"])?;
    let is_restored = format!("return {FIELD}?.value === 'servers 3\\nat 1s cra'");
    browser.wait("the draft to be restored", &is_restored)?;

    // Another scenario has its own text, and the draft stays with its run.
    browser.press(&["Escape"])?;
    browser.wait(
        "the editor to close",
        "return !document.querySelector('dialog').open",
    )?;
    browser.run("location.hash = 'v=2&scenario=figure-7'")?;
    browser.wait(
        "the other scenario to load",
        "return raftworks.state().scenario === 'figure-7'",
    )?;

    browser.press(&["e"])?;
    let has_other_text =
        format!("return {FIELD}?.value.startsWith('title') && {FIELD}.value.includes('Figure 7')");
    browser.wait("the other scenario's text", &has_other_text)?;

    browser.reload()?;
    browser.click("[data-command=undo]")?;
    browser.wait(
        "the first run",
        "return raftworks.state().scenario !== 'figure-7'",
    )?;
    browser.press(&["e"])?;
    browser
        .wait("the draft of the first run", &is_restored)
        .map(drop)
}

fn files(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    edit(browser, "title \"Seven: why?\"\nservers 7\n")?;

    // Intercept the download before the browser shows a save dialog.
    let intercept = r"
        window.saved = null;
        HTMLAnchorElement.prototype.click = function () {
            window.saved = this.download;
            window.savedHref = this.href;
        };";
    browser.run(intercept)?;
    browser.click("[data-action=save-text]")?;
    browser.wait(
        "the download",
        "return window.saved === 'Seven why.raft' && window.savedHref.startsWith('blob:')",
    )?;

    // Loading a file replaces the text, unless the file is too large.
    let choose = |text: &str| {
        let script = format!(
            r"
            const transfer = new DataTransfer();
            transfer.items.add(new File([{text}], 'a.raft'));
            const input = document.querySelector('.editor input[type=file]');
            input.files = transfer.files;
            input.dispatchEvent(new Event('change', {{ bubbles: true }}));"
        );
        browser.run(&script)
    };
    choose("'servers 4\\n'")?;
    browser.wait(
        "the file's contents",
        &format!("return {FIELD}.value === 'servers 4\\n'"),
    )?;

    choose("'#'.repeat(2000000)")?;
    let has_message = r"
        return document
            .querySelector('[data-part=scenario-error]')
            ?.innerText.includes('a.raft is too large');";
    browser.wait("the error message", has_message)?;
    check_eq(
        "the text after a rejected file",
        browser.run(&format!("return {FIELD}.value"))?,
        "servers 4\n".into(),
    )
}

fn selection(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    const IS_OPEN: &str = "return document.querySelector('dialog').open";

    edit(browser, "servers 3\n")?;
    let inside = browser.center_of("[data-part=scenario-text]")?;
    let outside = (3.0, 3.0);
    for points in [[inside, outside], [outside, inside]] {
        browser.drag(&points)?;
        browser.wait_for_render()?;
        check_eq("the editor is open", browser.run(IS_OPEN)?, json!(true))?;
    }

    browser.drag(&[outside, outside])?;
    let is_closed = "return !document.querySelector('dialog').open";
    browser.wait("a click to close it", is_closed).map(drop)
}
