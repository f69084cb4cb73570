//! Tests the keyboard focus in a quiz question.

use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[test(
    "a_question_can_be_answered_by_keyboard",
    "index.html#v=2&scenario=leader-crash",
    by_keyboard,
)];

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
