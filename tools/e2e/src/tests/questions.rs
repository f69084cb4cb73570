//! Tests quiz questions, which pause playback until the user answers and then reveal the correct
//! choice.

use serde_json::json;

use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "a_question_pauses_playback_and_reveals_the_answer",
        "index.html#v=2&scenario=leader-crash",
        by_mouse,
    ),
    test(
        "a_question_can_be_answered_by_keyboard",
        "index.html#v=2&scenario=leader-crash",
        by_keyboard,
    ),
    test(
        "a_question_can_be_answered_in_an_embed",
        "embed.html?scenario=welcome&autoplay=0",
        embed,
    ),
    test(
        "next_reveals_the_answer_to_an_open_question",
        "embed.html?scenario=welcome&autoplay=0",
        reveal,
    ),
    test(
        "next_continues_after_a_question_in_an_autoplaying_embed",
        "embed.html?scenario=welcome",
        reveal,
    ),
];

const TEXT: &str = "servers 3\\nuntil 3s\\nwhen leader name leader as old\\nthen after 100ms ask \"Will it lead?\" wrong \"For ever\" right \"Until it crashes\" because \"Leaders lead while they live.\"\\nthen after 100ms crash old\\nthen after 300ms say \"It crashed.\"\\n";

/// Opens the scenario and plays until the question appears.
fn play(browser: &Browser<'_>) -> TestResult {
    browser.run(&format!(
        "raftworks.open('{TEXT}'); raftworks.speed(1); raftworks.play()"
    ))?;
    browser
        .wait(
            "the question",
            "return !!document.querySelector('[data-choice]:not(:disabled)') && !raftworks.state().playing",
        )
        .map(drop)
}

fn by_mouse(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    play(browser)?;
    check_eq(
        "the question",
        browser.text(".headline")?,
        "Will it lead?".to_owned(),
    )?;
    let event = browser.state()?["event"].clone();
    browser.click("[data-choice='0']")?;
    browser.wait("the verdict", "return document.querySelector('[data-part=verdict]')?.innerText === 'Not quite. Leaders lead while they live.'")?;
    let choices = browser.run("return [...document.querySelectorAll('[data-choice]')].map(c => c.innerText.replace(/\\s+/g, ' ').trim())")?;
    check_eq(
        "the choices",
        choices,
        json!([
            "\u{2717} For ever your answer",
            "\u{2713} Until it crashes correct answer"
        ]),
    )?;
    check_eq(
        "the current event after answering",
        &browser.state()?["event"],
        &event,
    )?;
    browser.click("[data-command=next-step]")?;
    browser.wait("playback to continue", "return raftworks.state().caption === 'It crashed.' && !document.querySelector('[data-part=question]')")?;
    // Answering does not affect the simulation.
    browser.run("raftworks.pause(); raftworks.seekTime(3000000)")?;
    let digest = browser.run("return raftworks.digest()")?;
    browser.run(&format!(
        "raftworks.open('{TEXT}'); raftworks.seekTime(3000000)"
    ))?;
    check_eq("digest", browser.run("return raftworks.digest()")?, digest)
}

fn by_keyboard(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    play(browser)?;
    browser.wait(
        "the first choice to get focus",
        "return document.activeElement?.dataset.choice === '0'",
    )?;
    browser.press(&["Tab", "Enter"])?;
    browser.wait("the verdict", "const v = document.querySelector('[data-part=verdict]'); return v?.innerText.startsWith('Correct.') && v.parentElement.getAttribute('role') === 'status'")?;
    browser.wait(
        "Next to get focus",
        "return document.activeElement?.dataset.command === 'next-step'",
    )?;
    browser.press(&["Enter"])?;
    browser
        .wait(
            "playback to continue",
            "return raftworks.state().caption === 'It crashed.'",
        )
        .map(drop)
}

fn embed(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    play(browser)?;
    browser.click("[data-choice='1']")?;
    let verdict = browser.wait(
        "the verdict",
        "return document.querySelector('[data-part=verdict]')?.innerText",
    )?;
    check(
        "the answer is marked correct",
        verdict
            .as_str()
            .is_some_and(|verdict| verdict.starts_with("Correct.")),
    )
}

fn reveal(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    play(browser)?;
    browser.click("[data-command=next-step]")?;
    browser.wait_for_render()?;
    let verdict = browser.text("[data-part=verdict]")?;
    check_eq(
        "the explanation",
        &*verdict,
        "Leaders lead while they live.",
    )?;
    let choice = browser.text(".choice.right .mine")?;
    check_eq("the note on the choice", &*choice, "correct answer")?;
    browser.click("[data-command=next-step]")?;
    let continues = "return raftworks.state().caption === 'It crashed.'";
    browser.wait("playback to continue", continues).map(drop)
}
