//! Tests the first screen, and moving through narrated scenarios with Back, Next and Replay.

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
    test(
        "steps_resume_a_chapter_after_an_experiment",
        "index.html",
        experiment,
    ),
    test(
        "a_bet_offers_possible_answers_and_explains_a_wrong_one",
        "index.html",
        lost_bet,
    ),
    test(
        "a_stale_read_is_not_reported_as_safe",
        "index.html",
        stale_read,
    ),
    test("steps_hold_and_replay_in_explore", "index.html", lesson),
    test(
        "steps_hold_and_replay_in_an_embed",
        "embed.html?scenario=welcome&autoplay=0",
        lesson,
    ),
];

/// Maximum number of controls visible on the first screen.
const MAX_CONTROLS: u64 = 16;
/// Upper bound on the presses of Next in the course, so that a dead end fails the test.
const MAX_PRESSES: usize = 800;

const START: &str = "[data-command=start-course]";
const NEXT: &str = "[data-command=next-step]";
const BACK: &str = "[data-command=previous-step]";
const REPLAY: &str = "[data-command=replay-step]";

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

fn wait_for(browser: &Browser<'_>, selector: &str) -> TestResult {
    let script = format!("return !!document.querySelector('{selector}')");
    browser.wait(selector, &script).map(drop)
}

fn wait_for_hold(browser: &Browser<'_>) -> TestResult<Value> {
    browser.wait("playback to pause", "return !raftworks.state().playing")?;
    look(browser)
}

fn first_screen(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    let first = look(browser)?;
    let text = first["text"].as_str().unwrap_or_default();
    check_eq("sentences", text.matches('.').count(), 3)?;
    check("the text names consensus", text.contains("consensus"))?;
    check_eq("filled buttons", &first["filled"], &json!(1))?;
    let seen = "const seen = element => element.checkVisibility({ visibilityProperty: true }) && element.getClientRects().length; const { width, height } = document.querySelector('.stage').getBoundingClientRect(); return [[...document.querySelectorAll('button, summary, a[href], input, select, [role=slider]')].filter(seen).length, width * height / innerWidth / innerHeight]";
    let seen = browser.run(seen)?;
    check(
        &format!("few controls, and the cluster covers half of the screen (found {seen})"),
        seen[0].as_u64() <= Some(MAX_CONTROLS) && seen[1].as_f64() >= Some(0.5),
    )?;
    // Heartbeats still flow long after the start.
    browser.run("raftworks.seekTime(20000000); window.seen = raftworks.state().event")?;
    browser.wait("another event", "return raftworks.state().event > seen")?;
    let stopped = click(browser, "[data-command=play]")?;
    check_eq("playing after Pause", &stopped["playing"], &json!(false))?;
    check_eq("the text", &stopped["text"], &first["text"])?;
    check_eq("the URL", browser.run("return location.hash")?, json!(""))?;

    browser.run("localStorage.setItem('raftworks-chapter', 'leader-election')")?;
    browser.navigate("about:blank")?;
    browser.navigate(&server.url("index.html"))?;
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
    wait_for(browser, "[data-part=introduction]")
}

/// Checks that a held step is visibly paused and usable, with the layout of the `first` one.
fn check_hold(step: &Value, first: &Value) -> TestResult {
    let expected = json!({
        "playButton": "Play", "filled": step["filled"].as_u64().min(Some(1)), "unreachable": 0,
        "layout": first["layout"], "focus": "next-step",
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
    let (mut step, mut visited) = (first.clone(), Vec::new());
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
        step = click(browser, NEXT)?;
        if is_last {
            wait_for(browser, "[data-part=recap]")?;
            check_course(&visited)?;
            return recap_opens_a_chapter(browser);
        }
        if step["playing"] == true && step["isCourse"] == true {
            check_eq("the text during playback", &step["text"], &json!(""))?;
        }
    }
    Err(format!("the course does not end; the last step was {step}").into())
}

fn recap_opens_a_chapter(browser: &Browser<'_>) -> TestResult {
    browser.run("document.querySelector('.recap [data-scenario=earlier-terms]').click()")?;
    let is_open = "return !document.querySelector('dialog[open]') && document.querySelector('.sentence').innerText.includes('Figure 8')";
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
    let (mut step, mut visited) = (first.clone(), Vec::new());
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
    for expected in visited.iter().rev() {
        let step = press(browser, "Left")?;
        check_eq(
            "the step",
            (&step["step"], &step["text"]),
            (&expected.0, &expected.1),
        )?;
    }
    press(browser, "Left")?;
    wait_for(browser, "[data-part=introduction]")
}

fn experiment(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let first = click(browser, START)?;
    browser.run("raftworks.act('isolate 1'); raftworks.step(20); raftworks.act('pause 2')")?;
    wait_for(browser, "[data-part=experiment]")?;
    let resumed = click(browser, NEXT)?;
    for name in ["text", "step", "time_us"] {
        check_eq(name, &resumed[name], &first[name])?;
    }
    check_eq(
        "the last action",
        &browser.state()?["last_action"],
        &Value::Null,
    )
}

/// Opens a chapter from the table of contents.
fn open_chapter(browser: &Browser<'_>, key: &str) -> TestResult {
    super::reachability::run_command(browser, "contents")?;
    let selector = format!("[data-scenario={key}]");
    wait_for(browser, &selector)?;
    browser.run(&format!("document.querySelector('{selector}').click()"))?;
    wait_for(browser, NEXT)
}

/// Presses Next until the caption contains `text`.
fn step_to(browser: &Browser<'_>, text: &str) -> TestResult {
    browser.run("raftworks.speed(0.001)")?;
    for _ in 0..MAX_PRESSES {
        let step = click(browser, NEXT)?;
        if step["text"]
            .as_str()
            .is_some_and(|caption| caption.contains(text))
        {
            return Ok(());
        }
    }
    Err(format!("no caption contains {text}").into())
}

fn lost_bet(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_chapter(browser, "committing-entries")?;
    step_to(browser, "still lack entry 3")?;
    wait_for(browser, "[data-part=bet]")?;
    let choices =
        "return [...document.querySelectorAll('[data-part=bet]')].map(bet => bet.dataset.at)";
    check_eq(
        "the choices",
        browser.run(choices)?,
        json!(["2", "3", "4", "5"]),
    )?;
    browser.run("raftworks.speed(1)")?;
    browser.click("[data-key=server-2] .body")?;
    wait_for(browser, "[data-part=outcome]")?;
    let outcome = browser.text("[data-part=outcome]")?;
    let expected = "You bet on S2. The answers are S4 and S5. S4 and S5 are behind the slow links";
    check(
        &format!("{outcome} explains the answer"),
        outcome.starts_with(expected),
    )?;
    wait_for(browser, ".group-outline")
}

fn stale_read(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let chip = |text: &str| {
        let script = format!(
            "return (document.querySelector('.chip[data-command=properties]')?.textContent ?? '') === '{text}'"
        );
        browser.wait(text, &script).map(drop)
    };
    open_chapter(browser, "linearizable-reads")?;
    chip("")?;
    step_to(browser, "a stale read")?;
    chip("Last read may be stale")?;
    step_to(browser, "the correct answer")?;
    chip("")
}

const LESSON: &str = "servers 3\nuntil 3s\nat 400ms say \"One **<i>term</i>**.\"\nat 420ms say \"Two.\"\nat 900ms say \"Three.\"\n";

/// Script that records each text that the caption's live region announces.
const RECORD_ANNOUNCEMENTS: &str = "window.said = []; const region = document.querySelector('.sentence[aria-live]'); new MutationObserver(() => region.textContent && said.push(region.textContent)).observe(region, { childList: true, subtree: true, characterData: true })";

fn lesson(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let open = "raftworks.open(arguments[0]); raftworks.pause(); raftworks.seekTime(400000)";
    browser.run_with(open, &json!([LESSON]))?;
    browser.wait(
        "the first step",
        "return document.querySelector('[data-part=step]')?.innerText === '1 of 3'",
    )?;
    check_eq(
        "the term",
        &*browser.text(".sentence strong")?,
        "<i>term</i>",
    )?;
    browser.run(RECORD_ANNOUNCEMENTS)?;
    browser.run("raftworks.speed(0.01)")?;
    let summary = |step: &Value| json!([step["text"], step["step"], step["playButton"]]);
    let playing = click(browser, NEXT)?;
    check_eq(
        "on the way",
        summary(&playing),
        json!(["", "2 of 3", "Pause"]),
    )?;
    let held = wait_for_hold(browser)?;
    check_eq("held", summary(&held), json!(["Two.", "2 of 3", "Play"]))?;
    check_eq("the time", &held["time_us"], &json!(420_000))?;

    let replaying = click(browser, REPLAY)?;
    check_eq(
        "replaying",
        summary(&replaying),
        json!(["Two.", "2 of 3", "Pause"]),
    )?;
    check(
        "the run was rewound",
        replaying["time_us"].as_u64() < Some(420_000),
    )?;
    check_eq(
        "the time",
        &wait_for_hold(browser)?["time_us"],
        &json!(420_000),
    )?;

    click(browser, NEXT)?;
    let skipped = press(browser, "Right")?;
    check_eq(
        "skipped",
        summary(&skipped),
        json!(["Three.", "3 of 3", "Play"]),
    )?;
    check_eq(
        "announcements",
        browser.run("return said")?,
        json!(["Two.", "Three."]),
    )?;
    check_eq("back", &click(browser, BACK)?["text"], &json!("Two."))
}
