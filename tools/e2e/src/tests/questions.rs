//! Tests the keyboard focus in a quiz question.

use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[test(
    "a_question_can_be_answered_by_keyboard",
    "index.html#v=2&scenario=leader-crash",
    by_keyboard,
)];

/// The scenario, with its line breaks escaped for a JavaScript string.
const TEXT: &str = concat!(
    r"servers 3\n",
    r"until 3s\n",
    r"when leader name leader as old\n",
    r#"then after 100ms ask "Will it lead?" wrong "For ever" right "Until it crashes" "#,
    r#"because "Leaders lead while they live."\n"#,
    r"then after 100ms crash old\n",
    r#"then after 300ms say "It crashed."\n"#,
);

/// Opens the scenario and plays until the question appears.
fn play(browser: &Browser<'_>) -> TestResult {
    browser.run(&format!(
        "raftworks.open('{TEXT}'); raftworks.speed(1); raftworks.play()"
    ))?;

    let is_asking = r"
        return (
            !!document.querySelector('[data-choice]:not(:disabled)') && !raftworks.state().playing
        );";
    browser.wait("the question", is_asking).map(drop)
}

fn by_keyboard(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    play(browser)?;
    browser.wait(
        "the first choice to get focus",
        "return document.activeElement?.dataset.choice === '0'",
    )?;

    browser.press(&["Tab", "Enter"])?;
    let is_announced = r"
        return ['verdict', 'announcer'].every((part) =>
            document.querySelector(`[data-part=${part}]`)?.textContent.includes('Correct.'),
        );";
    browser.wait("the verdict", is_announced)?;
    browser.wait(
        "Next to get focus",
        "return document.activeElement?.dataset.command === 'next-step'",
    )?;

    browser.press(&["Enter"])?;
    let has_continued = "return raftworks.state().caption === 'It crashed.'";
    browser
        .wait("playback to continue", has_continued)
        .map(drop)
}
