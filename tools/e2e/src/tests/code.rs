//! Tests the code editor of the Build tab, the saved file, and links with code.

use serde_json::{Value, json};

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, TestResult, check, check_eq, number_pair};
use crate::server::TestServer;

const BUILD: &str = "index.html#tab=build";

pub(super) const TESTS: &[BrowserTest] = &[
    test("code_is_typed_without_triggering_shortcuts", BUILD, typing),
    test(
        "code_editor_handles_other_layouts_and_input_methods",
        BUILD,
        other_keyboards,
    ),
    test("code_is_completed_and_documented", BUILD, completion),
    test("code_survives_a_reset_and_a_reload", BUILD, reset),
    test("code_survives_a_file_that_replaces_it", BUILD, opened_files),
    test("code_is_not_replaced_by_other_files", BUILD, other_files),
    test("code_is_read_in_the_encoding_of_its_file", BUILD, encodings),
    chromium_only(test("code_survives_a_paste_over_it", BUILD, pasted_file)),
    test("code_survives_a_look_at_a_later_stage", BUILD, later_stage),
    test("code_from_a_link_leaves_the_own_file_alone", BUILD, link),
    chromium_only(test("code_marks_follow_edits", BUILD, marks)),
    chromium_only(test("code_follows_another_browser_tab", BUILD, two_tabs)),
    chromium_only(test("code_that_is_unsaved_is_reported", BUILD, unsaved)),
    chromium_only(test("code_from_a_hostile_link_is_inert", BUILD, hostile)),
];

/// Defines `all(selector)`, which searches the editor's shadow root, `text(selector)` and `saved`.
const PRELUDE: &str = r"
    const all = (selector, page = document) => [
        ...(page.querySelector('[data-part=editor] > div')?.shadowRoot.querySelectorAll(selector) ??
            []),
    ];
    const text = (selector, page) =>
        all(selector, page)
            .map((element) => element.textContent)
            .join('\n');
    const saved = localStorage.getItem('raftworks-build-file');";

/// Returns a link to stage 1 with the code `arguments[0]`, encoded as the book describes.
const ENCODE: &str = r"
    const stream = new Blob([arguments[0]]).stream().pipeThrough(new CompressionStream('deflate'));
    return new Response(stream).arrayBuffer().then(
        (bytes) =>
            'tab=build&stage=1&code=' +
            btoa(String.fromCharCode(...new Uint8Array(bytes)))
                .replaceAll('+', '-')
                .replaceAll('/', '_')
                .replaceAll('=', ''),
    );";

const RUN_TESTS: &[&str] = &["Ctrl+Enter"];

/// Waits until an expression that can use the [`PRELUDE`] is true.
fn expect(browser: &Browser<'_>, description: &str, condition: &str) -> TestResult {
    let script = format!("{PRELUDE} return !!({condition})");
    browser.wait(description, &script).map(drop)
}

fn expect_on_page(browser: &Browser<'_>, text: &str) -> TestResult {
    let condition = format!("document.body.innerText.includes({})", json!(text));
    expect(browser, text, &condition)
}

fn expect_first_line(browser: &Browser<'_>, line: &str) -> TestResult {
    let condition = format!("all('.cm-line')[0]?.textContent === {}", json!(line));
    expect(browser, &format!("the line `{line}`"), &condition)
}

fn focus_editor(browser: &Browser<'_>) -> TestResult {
    expect(browser, "the editor", "all('.cm-line').length")?;
    browser.click("[data-part=editor]")
}

/// Types a new first line.
fn prepend(browser: &Browser<'_>, line: &str) -> TestResult {
    focus_editor(browser)?;
    browser.press(&["Ctrl+Home", "Enter", "Up"])?;
    browser.type_text(line)?;
    expect_first_line(browser, line)
}

fn reload(browser: &Browser<'_>) -> TestResult {
    let url = browser.run("return location.href")?;
    browser.load(url.as_str().unwrap_or_default())
}

fn storage(browser: &Browser<'_>) -> TestResult<Value> {
    browser.run("return { ...localStorage }")
}

fn choose_in_menu(browser: &Browser<'_>, item: &str) -> TestResult {
    browser.click(".work [data-menu] summary")?;
    browser.click(item)
}

fn saved_code(browser: &Browser<'_>) -> TestResult<String> {
    let saved = browser.run(&format!("{PRELUDE} return saved"))?;
    Ok(saved.as_str().unwrap_or_default().to_owned())
}

/// Drops a file on `target`, which is an expression that can use the [`PRELUDE`].
fn drop_file(browser: &Browser<'_>, target: &str, name: &str, text: &str) -> TestResult {
    drop_contents(browser, target, name, &json!(text))
}

/// Drops a file whose `contents` are a string or an array of bytes.
pub(super) fn drop_contents(
    browser: &Browser<'_>,
    target: &str,
    name: &str,
    contents: &Value,
) -> TestResult {
    let script = format!(
        r"{PRELUDE}
        const [name, contents] = arguments;
        const part = Array.isArray(contents) ? new Uint8Array(contents) : contents;
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([part], name));
        const event = new DragEvent('drop', {{ bubbles: true, cancelable: true, composed: true }});
        Object.defineProperty(event, 'dataTransfer', {{ value: dataTransfer }});
        {target}.dispatchEvent(event);"
    );
    browser
        .run_with(&script, &json!([name, contents]))
        .map(drop)
}

/// Makes the next file dialog, which WebDriver cannot operate, choose a file.
fn answer_file_dialog(browser: &Browser<'_>, name: &str, text: &str) -> TestResult {
    let script = r"
        const chosen = new DataTransfer();
        chosen.items.add(new File([arguments[1]], arguments[0]));
        HTMLInputElement.prototype.click = function () {
            this.files = chosen.files;
            setTimeout(() => this.dispatchEvent(new Event('change')));
        };";
    browser.run_with(script, &json!([name, text])).map(drop)
}

fn other_keyboards(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let key_down = |properties: Value| {
        let script = format!(
            r"{PRELUDE}
            const options = {{ ...{properties}, bubbles: true, cancelable: true, composed: true }};
            all('.cm-content')[0].dispatchEvent(new KeyboardEvent('keydown', options));"
        );
        browser.run(&script)
    };

    focus_editor(browser)?;
    key_down(json!({ "key": "Escape", "keyCode": 229 }))?;
    expect(
        browser,
        "the focus to stay",
        "all('.cm-content:focus').length",
    )?;

    key_down(json!({ "key": "л", "code": "KeyK", "ctrlKey": true }))?;
    browser.wait_for("dialog[open] [data-part=find]")
}

fn typing(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    prepend(browser, "// 1 s/e?u m")?;
    let is_quiet = "!document.querySelector('dialog[open]') && !raftworks.state().playing";
    expect(browser, "no shortcut to fire", is_quiet)?;
    expect(browser, "the file", "saved.startsWith('// 1 s/e?u m\\n')")?;

    // Moving the cursor starts a new undo step.
    browser.press(&["Home", "Ctrl+/"])?;
    expect_first_line(browser, "1 s/e?u m")?;
    browser.press(&["Ctrl+z"])?;
    expect_first_line(browser, "// 1 s/e?u m")?;

    browser.press(&["Tab"])?;
    expect_first_line(browser, "  // 1 s/e?u m")?;

    browser.press(&["Shift+Tab", "Escape", "Tab", "Tab"])?;
    expect(browser, "Tab to pass through", "!all(':focus').length")?;

    focus_editor(browser)?;
    browser.press(&["Escape", "?"])?;
    let is_open = "document.querySelector('dialog[open]')";
    expect(browser, "a shortcut to work after Escape", is_open)?;

    reload(browser)?;
    expect_first_line(browser, "// 1 s/e?u m")
}

/// Waits for the end of the editor's `interactionDelay`, during which an open list ignores Enter.
fn wait_until_completion_accepts_keys(browser: &Browser<'_>) -> TestResult {
    let fields = "all('.cm-content')[0].cmTile.view.state.values";
    let is_ready = "field?.open && !field.open.disabled && Date.now() - field.open.timestamp >= 75";
    let condition = format!("{fields}.some((field) => {is_ready})");
    expect(browser, "the completion list to accept keys", &condition)
}

fn completion(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let shows = |signature: &str| {
        let condition = format!("text('.documentation').includes({})", json!(signature));
        expect(browser, signature, &condition)
    };

    prepend(browser, "timing.electionMi")?;
    shows("timing.electionMin: number")?;
    wait_until_completion_accepts_keys(browser)?;
    browser.press(&["Enter"])?;
    expect_first_line(browser, "timing.electionMin")?;

    browser.type_text(" + isMaj")?;
    expect(browser, "a local name", "text('li') === 'isMajority'")?;

    browser.press(&["Escape", "Home", "F1"])?;
    shows("timing: {")?;
    browser.press(&["Escape"])?;
    let is_closed = "!all('.documentation').length && all(':focus').length";
    expect(browser, "Escape to close only the tooltip", is_closed)?;

    prepend(browser, "commitIndex")?;
    shows("commitIndex")?;
    wait_until_completion_accepts_keys(browser)?;
    browser.press(&["Enter"])?;
    expect(
        browser,
        "a new line",
        "saved.startsWith('commitIndex\\n\\n')",
    )?;

    let name = "all('.strong').find((token) => token.textContent === 'onStart')";
    let script = format!(
        r"{PRELUDE}
        {name}.scrollIntoView({{ block: 'nearest' }});
        const box = {name}.getBoundingClientRect();
        return [box.x + 20, box.y + 6];"
    );
    let position = browser.run(&script)?;
    browser.wait_for_render()?;
    let (x, y) = number_pair(&position);
    browser.hover_at(x, y)?;
    shows("onStart(saved)")
}

fn marks(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    prepend(browser, "let a b;")?;
    expect(
        browser,
        "an underline before any test",
        "all('.syntax-error').length === 1",
    )?;
    let is_colored =
        "getComputedStyle(all('.keyword')[0]).color !== getComputedStyle(all('.cm-line')[0]).color";
    expect(browser, "a colored keyword", is_colored)?;

    // An emoji is one column but two UTF-16 code units. WebDriver cannot type it.
    browser.press(&["Home"])?;
    browser.run("document.execCommand('insertText', false, '/*🚣🚣*/')")?;
    expect_first_line(browser, "/*🚣🚣*/let a b;")?;

    browser.press(RUN_TESTS)?;
    // The underline is there already, but only the result moves the cursor to it.
    expect_on_page(browser, "Line 1 has a syntax error.")?;
    expect(browser, "the underline", "text('.syntax-error') === 'b'")?;

    browser.type_text("= ")?;
    expect_first_line(browser, "/*🚣🚣*/let a = b;")?;
    expect(browser, "no underline", "!all('.syntax-error').length")?;

    browser.press(RUN_TESTS)?;
    let is_marked = |class| format!("text('.cm-line.{class}') === '/*🚣🚣*/let a = b;'");
    expect(browser, "the line that threw", &is_marked("is-failure"))?;

    prepend(browser, "// above")?;
    expect(browser, "the mark to move", &is_marked("is-stale"))
}

fn reset(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let choose = |action: &str| choose_in_menu(browser, &format!("[data-action={action}]"));
    let is_reset = "all('.cm-line').length && !(saved + text('.cm-line')).includes('// mine')";

    prepend(browser, "// mine")?;
    choose("reset-file")?;
    expect(browser, "the starting file", is_reset)?;

    browser.click("[data-action=undo-replace]")?;
    expect_first_line(browser, "// mine")?;

    choose("reset-file")?;
    reload(browser)?;
    expect(browser, "the starting file after a reload", is_reset)?;

    choose("restore-file")?;
    expect_first_line(browser, "// mine")?;

    prepend(browser, "// newer")?;
    browser.press(&["Ctrl+a", "1"])?;
    reload(browser)?;
    expect_first_line(browser, "1")?;
    choose("restore-file")?;
    expect_first_line(browser, "// newer")
}

fn opened_files(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    prepend(browser, "// older")?;
    let older = saved_code(browser)?;
    let expect_opened = |name: &str| {
        expect_on_page(
            browser,
            &format!("Opened {name}. Your previous code is kept"),
        )?;
        expect_first_line(browser, "// older")
    };
    let undo = || {
        browser.click("[data-action=undo-replace]")?;
        expect_first_line(browser, "// newer")
    };

    prepend(browser, "// newer")?;
    drop_file(browser, "all('.cm-content')[0]", "raft.js", &older)?;
    expect_opened("raft.js")?;
    reload(browser)?;
    expect_first_line(browser, "// older")?;
    choose_in_menu(browser, "[data-action=restore-file]")?;
    expect_first_line(browser, "// newer")?;

    choose_in_menu(browser, "[data-action=show-solution]")?;
    browser.wait_for("[data-part=solution]")?;
    drop_file(
        browser,
        "document.querySelector('.brief')",
        "RAFT.JS.txt",
        &older,
    )?;
    expect_opened("RAFT.JS.txt")?;
    undo()?;

    answer_file_dialog(browser, "<b>.js", &older)?;
    choose_in_menu(browser, "[data-action=open-file]")?;
    expect_opened("<b>.js")?;
    undo()?;

    answer_file_dialog(browser, "raft.txt", &older)?;
    super::reachability::run_command(browser, "open file")?;
    expect_opened("raft.txt")?;

    drop_file(browser, "document.body", "raft.js", &older)?;
    expect_on_page(browser, "raft.js has the same code as the editor.")
}

fn other_files(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let editor = "all('.cm-content')[0]";
    prepend(browser, "// mine")?;
    let own = saved_code(browser)?;

    drop_file(browser, editor, "big.js", &" ".repeat(1_000_001))?;
    expect_on_page(browser, "big.js cannot be opened: it is larger than 1 MB.")?;
    drop_file(browser, editor, "seven.js", "servers 7")?;
    expect_on_page(
        browser,
        "it is a scenario, not JavaScript. Your code is unchanged.",
    )?;

    drop_file(browser, editor, "seven.raft", "servers 7")?;
    expect(
        browser,
        "the scenario",
        "raftworks.state().servers.length === 7",
    )?;
    check_eq("the code", saved_code(browser)?, own)
}

fn encodings(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    prepend(browser, "// mine")?;
    let own = saved_code(browser)?;

    let latin_1 = json!(b"let a;\r\n// \xa75.2\r\n");
    drop_contents(browser, "document.body", "old.js", &latin_1)?;
    expect_on_page(browser, "old.js cannot be opened: line 2 is not UTF-8 text")?;
    let picture = json!(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR");
    drop_contents(browser, "document.body", "shot.js", &picture)?;
    expect_on_page(browser, "shot.js cannot be opened: it is not a text file")?;
    check_eq("the code", saved_code(browser)?, own)?;

    let units = "\u{feff}let a;\r\n// §5.2\r\n".encode_utf16();
    let utf16: Vec<u8> = units.flat_map(u16::to_le_bytes).collect();
    drop_contents(browser, "document.body", "wide.js", &json!(utf16))?;
    expect_on_page(browser, "Opened wide.js")?;
    check_eq(
        "the code",
        saved_code(browser)?.as_str(),
        "let a;\n// §5.2\n",
    )
}

fn pasted_file(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    prepend(browser, "// older")?;
    let older = saved_code(browser)?;
    prepend(browser, "// newer")?;

    browser.press(&["Ctrl+a"])?;
    let paste = format!(
        r"{PRELUDE}
        const clipboardData = new DataTransfer();
        clipboardData.setData('text/plain', arguments[0]);
        all('.cm-content')[0].dispatchEvent(new ClipboardEvent('paste', {{ clipboardData }}));"
    );
    browser.run_with(&paste, &json!([older]))?;
    expect_on_page(browser, "Your previous code is kept")?;
    check_eq("the code", saved_code(browser)?, older)?;

    reload(browser)?;
    choose_in_menu(browser, "[data-action=restore-file]")?;
    expect_first_line(browser, "// newer")
}

fn later_stage(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    prepend(browser, "// mine")?;
    let own = saved_code(browser)?;

    choose_in_menu(browser, "[data-stage='8']")?;
    expect(browser, "the stubs", "saved.includes('onClientRead')")?;
    reload(browser)?;
    choose_in_menu(browser, "[data-stage='1']")?;
    expect_on_page(browser, "stage 1 of 8")?;
    check_eq("the code", saved_code(browser)?, own)
}

fn two_tabs(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    prepend(browser, "// first")?;
    browser.run("window.other = open(location.href, '', 'popup,width=1280,height=800')")?;
    let result = follow_each_other(browser);
    browser.run("other.close()")?;
    result
}

fn follow_each_other(browser: &Browser<'_>) -> TestResult {
    let other_shows = |line: &str| {
        let condition = format!("text('.cm-line', other.document).startsWith('{line}')");
        expect(browser, "the other tab to follow", &condition)
    };

    other_shows("// first")?;
    browser.type_text(" again")?;
    other_shows("// first again")?;

    let paste = format!(
        r"{PRELUDE}
        const clipboardData = new DataTransfer();
        clipboardData.setData('text/plain', '// second ');
        const paste = new ClipboardEvent('paste', {{ clipboardData }});
        all('.cm-content', other.document)[0].dispatchEvent(paste);"
    );
    browser.run(&paste)?;
    expect_first_line(browser, "// second // first again")?;

    // A page receives no event for its own write, so this one is now stale.
    browser.run("localStorage.setItem('raftworks-build-file', '// newer')")?;
    browser.type_text("!")?;
    expect_first_line(browser, "// newer")?;

    browser.click("[data-action=undo-replace]")?;
    other_shows("// second // first again!")
}

fn unsaved(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let fill_storage = r"
        for (let size = 1 << 22, key = 0; size;) {
            try {
                localStorage.setItem(key++, 'x'.repeat(size));
            } catch {
                size >>= 1;
            }
        }";
    browser.run(fill_storage)?;

    prepend(browser, "// mine")?;
    expect_on_page(browser, "Your code is not saved.")?;
    let warns = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))";
    expect(browser, "a warning before the page closes", warns)?;

    browser.run("try { raftworks.panic() } catch {}")?;
    let offer = "document.querySelector('.guard a[download=\"raft.js\"]')";
    expect(browser, "the crash screen to offer the file", offer)?;
    browser.take_console_errors().map(drop)
}

fn link(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    prepend(browser, "// student")?;
    browser.press(RUN_TESTS)?;
    let has_failed = "localStorage.getItem('raftworks-build-failure')";
    expect(browser, "the failure", has_failed)?;

    browser.click("[data-command=share]")?;
    let read_link = "return document.querySelector('[data-part=link]')?.value";
    let link = browser.wait("the link", read_link)?;
    let link = link.as_str().unwrap_or_default();
    check("the link names the failing run", link.contains("&trial="))?;

    browser.reset(server)?;
    browser.navigate(&server.url(BUILD))?;
    prepend(browser, "// teacher")?;
    let own = storage(browser)?;

    browser.navigate(link)?;
    expect_on_page(browser, "Your own file is unchanged. Click Run tests")?;
    reload(browser)?;
    expect_first_line(browser, "// student")?;
    let has_run = "raftworks.state().events > 0";
    expect(browser, "nothing to run", &format!("!({has_run})"))?;

    focus_editor(browser)?;
    browser.type_text("zzz")?;
    expect(browser, "no edit", "!text('.cm-line').includes('zzz')")?;

    browser.press(RUN_TESTS)?;
    expect(browser, "the shared failure", has_run)?;
    check_eq("the storage", storage(browser)?, own)?;

    browser.click("[data-action=back-to-my-code]")?;
    expect_first_line(browser, "// teacher")?;

    // An invalid link closes the shared run, which must not take the error message with it.
    browser.load(link)?;
    expect_first_line(browser, "// student")?;
    focus_editor(browser)?;
    browser.press(RUN_TESTS)?;
    expect(browser, "the shared failure", has_run)?;
    browser.navigate(&server.url("index.html#tab=build&stage=9"))?;
    expect(browser, "the idle cluster", &format!("!({has_run})"))?;
    expect_on_page(browser, "This link cannot be opened")?;

    browser.load(link)?;
    browser.click("[data-action=replace-my-code]")?;
    browser.click("[data-action=confirm-replace]")?;
    expect(browser, "the new file", "saved.startsWith('// student')")?;
    browser.click("[data-action=undo-replace]")?;
    expect_first_line(browser, "// teacher")
}

fn hostile(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let encode = |code: &str| -> TestResult<String> {
        let fragment = browser.run_with(ENCODE, &json!([code]))?;
        Ok(fragment.as_str().unwrap_or_default().to_owned())
    };
    let open =
        |fragment: &str| browser.run_with("location.hash = arguments[0]", &json!([fragment]));

    prepend(browser, "// mine")?;
    let own = storage(browser)?;

    let markup = "</div><img id=injected src=x onerror=alert(1)>";
    let link = encode(markup)?;
    for (fragment, error) in [
        (encode(&" ".repeat(5_000_000))?, "larger than 200 kB"),
        (link[..link.len() - 4].to_owned(), "incomplete or damaged"),
        (link.replace("stage=1", "stage=<img id=injected>"), "“<img"),
    ] {
        open(&fragment)?;
        expect_on_page(browser, error)?;
        expect_first_line(browser, "// mine")?;
    }

    open(&format!("{link}&trial=<b>&faults=AAAA"))?;
    expect_first_line(browser, markup)?;
    expect_on_page(browser, "so it is skipped")?;
    let is_inert = "!document.querySelector('#injected') && !all('#injected').length";
    expect(browser, "no injected markup", is_inert)?;
    check_eq("the storage", storage(browser)?, own)
}
