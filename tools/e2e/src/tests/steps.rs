//! Tests the first screen, and walks through the course with a real pointer and keyboard.

use serde_json::{Value, json};

use super::{BrowserTest, chromium_only, journey, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    chromium_only(test(
        "next_alone_walks_through_the_whole_course",
        "index.html",
        whole_course,
    )),
    chromium_only(BrowserTest {
        device: DeviceProfile::PHONE,
        ..test(
            "next_alone_walks_through_the_whole_course_on_a_phone",
            "index.html",
            whole_course,
        )
    }),
    test(
        "the_first_screen_explains_raft_and_keeps_running",
        "index.html",
        first_screen,
    ),
    journey(test(
        "steps_of_the_course_work_by_keyboard",
        "index.html",
        keyboard,
    )),
];

/// Maximum number of controls visible on the first screen.
const MAX_CONTROLS: u64 = 16;
/// Upper bound on the presses of Next in the course, so that a dead end fails the test.
const MAX_PRESSES: usize = 800;

const START: &str = "[data-command=start-course]";
const NEXT: &str = "[data-command=next-step]";

const HAS_CHAPTER_END: &str = "return !!document.querySelector('[data-part=chapter-end]')";

fn look(browser: &Browser<'_>) -> TestResult<Value> {
    browser.run(include_str!("../scripts/step.js"))
}

fn click(browser: &Browser<'_>, selector: &str) -> TestResult<Value> {
    browser.click(selector)?;
    look(browser)
}

fn press(browser: &Browser<'_>, key: &str) -> TestResult<Value> {
    browser.press(&[key])?;
    look(browser)
}

fn first_screen(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let first = look(browser)?;
    let text = first["text"].as_str().unwrap_or_default();
    check_eq("sentences", text.matches('.').count(), 3)?;
    check("the text names consensus", text.contains("consensus"))?;
    check_eq("filled buttons", &first["filled"], &json!(1))?;

    let measure = r"
        const isShown = (element) =>
            element.checkVisibility({ visibilityProperty: true }) &&
            element.getClientRects().length;
        const { width, height } = document.querySelector('.stage').getBoundingClientRect();
        return [
            [
                ...document.querySelectorAll(
                    'button, summary, a[href], input, select, [role=slider]',
                ),
            ].filter(isShown).length,
            (width * height) / innerWidth / innerHeight,
        ];";
    let seen = browser.run(measure)?;
    let (controls, covered_fraction) = (seen[0].as_u64(), seen[1].as_f64());
    check(
        &format!("few controls, and the cluster covers half of the screen (found {seen})"),
        controls <= Some(MAX_CONTROLS) && covered_fraction >= Some(0.5),
    )?;

    // Heartbeats still flow long after the start.
    browser.run("raftworks.seekTime(20000000); window.seen = raftworks.state().event")?;
    browser.wait("another event", "return raftworks.state().event > seen")?;

    let stopped = click(browser, "[data-command=play]")?;
    check_eq("playing after Pause", &stopped["playing"], &json!(false))?;
    check_eq("the text", &stopped["text"], &first["text"])?;
    check_eq("the URL", browser.run("return location.hash")?, json!(""))?;

    browser.run("localStorage.setItem('raftworks-chapter', 'leader-election')")?;
    browser.load(&server.url("index.html"))?;
    browser.wait_ready()?;
    check_eq(
        "the button",
        &*browser.text(START)?,
        "Continue with chapter 2",
    )?;

    let chapter = click(browser, START)?;
    check_eq(
        "the chapter",
        &chapter["scenario"],
        &json!("leader-election"),
    )?;
    browser.wait("the chapter's URL", "return location.hash !== ''")?;

    browser.run("history.back()")?;
    browser.wait_for("[data-part=introduction]")
}

/// Checks that a held step is visibly paused and usable, with the layout of the `first` one.
fn check_hold(step: &Value, first: &Value) -> TestResult {
    let expected = json!({
        "playButton": "Play",
        "filled": step["filled"].as_u64().min(Some(1)),
        "unreachable": 0,
        "layout": first["layout"],
        "focus": "next-step",
    });
    for (name, value) in expected.as_object().into_iter().flatten() {
        check_eq(&format!("{name} in {step}"), &step[name], value)?;
    }

    let text = step["text"].as_str().unwrap_or_default();
    check(
        &format!("{step} has text"),
        !text.is_empty() && !text.contains("**"),
    )
}

fn whole_course(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let is_phone = browser.run("return innerWidth < 520")? == true;
    let first = click(browser, START)?;

    let mut step = first.clone();
    let mut visited = Vec::new();
    for _ in 0..MAX_PRESSES {
        if step["playing"] == false {
            check_hold(&step, &first)?;
            let is_clear = !is_phone || step["covering"] == 0;
            check(&format!("no button covers a server in {step}"), is_clear)?;
            visited.push(step["step"].as_str().unwrap_or_default().to_owned());
        }

        // A step that ended just before the click would be missed, so play slowly.
        browser.run("raftworks.speed(0.001)")?;
        let is_last = step["scenario"] == "log-compaction" && browser.run(HAS_CHAPTER_END)? == true;
        let text = step["text"].clone();
        step = click(browser, NEXT)?;

        if is_last {
            browser.wait_for("[data-part=recap]")?;
            check_course(&visited)?;
            return recap_opens_a_chapter(browser);
        }
        if step["playing"] == true && step["isCourse"] == true {
            check_eq("the text during playback", &step["text"], &text)?;
        }
    }
    Err(format!("the course does not end; the last step was {step}").into())
}

fn recap_opens_a_chapter(browser: &Browser<'_>) -> TestResult {
    browser.run("document.querySelector('.recap [data-scenario=earlier-terms]').click()")?;
    let is_open = r"
        return (
            !document.querySelector('dialog[open]') &&
            document.querySelector('.sentence').innerText.includes('Figure 8')
        );";
    browser.wait("chapter 7", is_open).map(drop)
}

/// Checks that the positions count from "1 of n" to "n of n" in each of the eleven chapters.
fn check_course(visited: &[String]) -> TestResult {
    let mut visited = visited.to_vec();
    visited.dedup();

    let counts: Vec<usize> = visited
        .iter()
        .filter_map(|label| label.strip_prefix("1 of ")?.parse().ok())
        .collect();
    let chapter = |&count: &usize| (1..=count).map(move |step| format!("{step} of {count}"));
    let expected: Vec<String> = counts.iter().flat_map(chapter).collect();

    check_eq("the steps", visited, expected)?;
    check_eq("the chapters visited", counts.len(), 11)
}

/// Walks into the second chapter, and all the way back to the first screen.
fn keyboard(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run(&format!("document.querySelector('{START}').focus()"))?;
    let first = press(browser, "Enter")?;
    browser.run("raftworks.speed(0.001)")?;

    let mut step = first.clone();
    let mut visited = Vec::new();
    for key in ["Enter", "Right", "Space"].iter().cycle().take(MAX_PRESSES) {
        if step["scenario"] != first["scenario"] {
            break;
        }
        if step["playing"] == false {
            check_hold(&step, &first)?;
            visited.push((step["step"].clone(), step["text"].clone()));
        }
        step = press(browser, key)?;
    }
    visited.dedup();
    check("the chapter has several steps", visited.len() > 3)?;

    for (position, text) in visited.iter().rev() {
        let step = press(browser, "Left")?;
        check_eq("the step", (&step["step"], &step["text"]), (position, text))?;
    }

    press(browser, "Left")?;
    browser.wait_for("[data-part=introduction]")
}
