//! Tests stepping and scrubbing with a real mouse, and a site in a subdirectory.

use super::{BrowserTest, test};
use crate::browser::{Browser, TestResult, check, check_eq, number_pair};
use crate::server::{SUB_FOLDER, TestServer};

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "stepping_and_scrubbing_move_the_playhead",
        "index.html#v=2&scenario=leader-crash&at=224",
        stepping_and_scrubbing,
    ),
    test(
        "the_playground_works_from_a_subdirectory",
        "some/folder/index.html",
        subdirectory,
    ),
];

fn stepping_and_scrubbing(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let event = browser.state()?["event"].as_u64().unwrap_or_default();
    let is_at = |event: u64| format!("return raftworks.state().event === {event}");
    let digest = browser.digest()?;
    let caption = browser.text(".headline")?;

    browser.click("[data-command=forward]")?;
    browser.wait("the next event", &is_at(event + 1))?;
    browser.wait_for_render()?;
    check("the caption changes", browser.text(".headline")? != caption)?;

    browser.click("[data-command=back]")?;
    browser.wait("the previous event", &is_at(event))?;
    check_eq("digest", browser.digest()?, digest)?;

    // Dragging on the timeline seeks.
    let (x, y) = browser.center_of("[data-part=bar]")?;
    let measure_bar = r"
        const bar = document.querySelector('[data-part=bar]');
        return [bar.getBoundingClientRect().width, Number(bar.getAttribute('aria-valuemax'))];";
    let (width, end_ms) = number_pair(&browser.run(measure_bar)?);
    browser.drag(&[(x, y), (x - width * 0.1, y), (x - width * 0.4, y)])?;
    let target_ms = end_ms * 0.1;
    let tolerance_ms = end_ms * 0.02;
    let is_near =
        format!("return Math.abs(raftworks.state().time_us / 1000 - {target_ms}) < {tolerance_ms}");
    browser.wait("the playhead to reach 10% of the timeline", &is_near)?;

    // Clicking a label on the timeline seeks to its event.
    let find_label = r"
        const labels = [...document.querySelectorAll('.bar .beat-n')];
        const box = labels.find((label) => label.textContent === 'crash').getBoundingClientRect();
        return [box.left + box.width / 2, box.top + box.height / 2];";
    let label = browser.wait("the crash marker on the timeline", find_label)?;
    browser.drag(&[number_pair(&label)])?;
    let has_crashed = "return document.querySelector('.headline').innerText.includes('crashes')";
    browser.wait("the crash", has_crashed).map(drop)
}

fn subdirectory(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let link = browser.run("return raftworks.link()")?;
    check(
        "links include the subdirectory",
        link.as_str().is_some_and(|link| link.contains(SUB_FOLDER)),
    )
}
