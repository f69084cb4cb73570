//! Tests recordings of other implementations: dropped, chosen, linked and named in the element.

use serde_json::json;

use super::code::drop_contents;
use super::element::script;
use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    test("a_dropped_recording_plays_read_only", RUN, dropped),
    test("a_recording_opens_as_windows_saves_it", RUN, windows_file),
    test("a_bad_recording_leaves_the_run_unchanged", RUN, bad_file),
    test("a_recording_shows_what_its_test_reported", RUN, reported),
    test("a_recording_example_has_a_link", "index.html", example),
    test("element_plays_a_recording", "host.html", element),
];

const RUN: &str = "index.html#v=2&scenario=leader-crash&at=224";
const RECORDING: &str = include_str!("../../../../docs/recordings/noraft-0.4.0.raftrec");
const IS_OPEN: &str = "return !!document.querySelector('[data-verdict=violated].is-bad')";
const IS_CLOSED: &str = "return !!document.querySelector('.player.explore .toolbar')";

pub(super) fn drop_file(browser: &Browser<'_>, name: &str, text: &str) -> TestResult {
    let script = r"
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([arguments[1]], arguments[0]));
        const event = new DragEvent('drop', { bubbles: true, cancelable: true });
        Object.defineProperty(event, 'dataTransfer', { value: dataTransfer });
        document.body.dispatchEvent(event);";
    browser.run_with(script, &json!([name, text])).map(drop)
}

fn dropped(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.act('crash 1')")?;
    let own = browser.digest()?;

    // Bug trackers make people rename their attachments.
    drop_file(browser, "bug.txt", RECORDING)?;
    browser.wait("the recording", IS_OPEN)?;
    let headline = browser.text("[data-part=recording] .headline")?;
    check(
        &headline,
        headline.starts_with("The new leader is missing committed entry"),
    )?;
    let verdicts = browser.text("[data-part=verdicts]")?;
    for count in [
        " violated",
        " checked, no violation",
        " could not be checked",
    ] {
        check(&verdicts, verdicts.contains(count))?;
    }

    let recorded = browser.digest()?;
    for key in ["1", "c", "a", "u", "r"] {
        browser.press(&[key])?;
    }
    browser.wait(
        "the selection",
        "return !!document.querySelector('[data-part=inspector]')",
    )?;
    let controls =
        "return document.querySelectorAll('.tool, [data-part=verbs], [data-servers]').length";
    check_eq("the controls", browser.run(controls)?, json!(0))?;
    check_eq("the recorded run", browser.digest()?, recorded)?;

    browser.click("[data-tab=steps]")?;
    // The panel scrolls to the current step after it has rendered.
    browser.wait_for_render()?;
    browser.click("[data-step]")?;
    let is_at_first_step = r"
        return (
            raftworks.state().violations.length === 0 &&
            !!document.querySelector('li:first-child > [aria-current=step]')
        );";
    browser.wait("the first step", is_at_first_step)?;

    browser.click("[data-command=close-recording]")?;
    browser.wait("Explore", IS_CLOSED)?;
    check_eq("the user's run", browser.digest()?, own.clone())?;

    drop_file(browser, "bug.raftrec", RECORDING)?;
    browser.wait(
        "the URL",
        "return location.hash === '#tab=explore&recording=file'",
    )?;

    browser.run("window.isOld = true; location.reload()")?;
    let has_notice = r"
        return (
            !window.isOld &&
            document
                .querySelector('[data-part=notice]')
                ?.innerText.includes('cannot contain a recording')
        );";
    browser.wait("the notice", has_notice)?;
    check_eq("the user's run after a reload", browser.digest()?, own)
}

fn windows_file(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let text = format!("\u{feff}{}", RECORDING.replace('\n', "\r\n"));
    let mut digests = Vec::new();
    for bytes in [
        RECORDING.as_bytes().to_vec(),
        text.as_bytes().to_vec(),
        text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
    ] {
        drop_contents(browser, "document.body", "bug.txt", &json!(bytes))?;
        browser.wait("the recording", IS_OPEN)?;
        digests.push(browser.digest()?);
        browser.click("[data-command=close-recording]")?;
        browser.wait("Explore", IS_CLOSED)?;
    }

    digests.dedup();
    check_eq("the different digests", digests.len(), 1)
}

fn bad_file(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let own = browser.digest()?;
    for (text, message) in [
        (
            RECORDING.replacen("\"start\"", "\"<b>\"", 1),
            "unknown variant `<b>`",
        ),
        (
            RECORDING.replacen("\"digest\":\"", "\"digest\":\"0", 1),
            "may be damaged",
        ),
    ] {
        drop_file(browser, "bad.raftrec", &text)?;
        let error = "document.querySelector('dialog[open] [data-part=recording-error]')";
        browser.wait(
            message,
            &format!("return {error}?.innerText.includes('{message}')"),
        )?;
    }
    check_eq("the user's run", browser.digest()?, own)
}

fn reported(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let field = r#""reported_failure":{"events":9,"headline":"<b>Oops</b>.","details":""},"seed":"#;
    drop_file(
        browser,
        "a.raftrec",
        &RECORDING.replacen("\"seed\":", field, 1),
    )?;

    let is_at_failure = r"
        return (
            document.querySelector('[data-part=recording] .headline')?.innerText ===
                'The test reported: <b>Oops</b>.' &&
            document.querySelector('[data-part=violation]')?.innerText.trim() === 'Test failed'
        );";
    browser.wait("the reported failure", is_at_failure)?;

    browser.click("[data-verdict=violated] .finding")?;
    browser.wait(
        "the violation",
        "return raftworks.state().violations.length > 0",
    )?;

    browser.click("[data-verdict=reported] .finding")?;
    browser
        .wait("the reported failure again", is_at_failure)
        .map(drop)
}

fn example(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    browser.click("[data-menu=more] summary")?;
    browser.click("[data-command='Open a recording']")?;
    browser.click("[data-recording='raft-io-0.5.0']")?;
    browser.wait("the recording", IS_OPEN)?;
    let is_focused = "return document.activeElement.matches('[data-part=recording]')";
    browser.wait("the focus to move to the recording", is_focused)?;

    let recorded = browser.digest()?;
    let link = browser.run("return raftworks.link()")?;
    check_eq(
        "the link",
        link,
        server.url("index.html#recording=raft-io-0.5.0").into(),
    )?;

    browser.click("[data-command=close-recording]")?;
    browser.wait(
        "the first tab",
        "return !!document.querySelector('.player.learn')",
    )?;

    browser.load(&server.url("index.html#recording=raft-io-0.5.0"))?;
    browser.wait("the linked recording", IS_OPEN)?;
    check_eq("the linked run", browser.digest()?, recorded)
}

fn element(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let body = r#"
        await import("./raft-playground.js");
        const [player, bad] = mount(`
            <raft-playground recording="recordings/noraft-0.4.0.raftrec"></raft-playground>
            <raft-playground recording="icon.svg" loading="eager"></raft-playground>`);

        const state = await player.state();
        same("the position", [state.playing, state.event], [false, state.events]);
        same("the violation", state.violations.at(-1).property, "Leader Completeness");
        await until(() => isShown(inside(player, "[data-verdict=unchecked] h2")));

        contains("the error", await rejection(player.act("crash 1")), "not change it");

        await player.seek(0);
        same("the violations at the start", (await player.state()).violations, []);

        await until(() => alertOf(bad).textContent.includes("not a recording"));"#;
    script(browser, body)?;
    // The element logs the error of the second player.
    browser.take_console_errors().map(drop)
}
