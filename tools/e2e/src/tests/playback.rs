//! Tests playback: stepping and scrubbing, undo, idling and
//! reduced motion.

use serde_json::json;

use super::{BrowserTest, chromium_only, test};
use crate::browser::{Browser, DeviceProfile, TestResult, check, check_eq};
use crate::server::{SUB_FOLDER, TestServer};

pub(super) const TESTS: &[BrowserTest] = &[
    test(
        "stepping_and_scrubbing_move_the_playhead",
        "index.html#v=2&scenario=leader-crash&at=224",
        stepping_and_scrubbing,
    ),
    chromium_only(test(
        "an_action_can_be_undone_and_redone",
        "index.html#v=2&scenario=leader-crash&at=224",
        undo,
    )),
    test(
        "a_paused_player_requests_no_animation_frames",
        "index.html",
        idle,
    ),
    test(
        "the_playground_works_from_a_subdirectory",
        "some/folder/index.html",
        subdirectory,
    ),
    BrowserTest {
        device: DeviceProfile {
            reduced_motion: true,
            ..DeviceProfile::DESKTOP
        },
        ..test(
            "reduced_motion_disables_autoplay_and_animation",
            "index.html",
            reduced_motion,
        )
    },
];

fn stepping_and_scrubbing(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let event = browser.state()?["event"].as_u64().unwrap_or_default();
    let is_at = |event: u64| format!("return raftworks.state().event === {event}");
    let digest = browser.run("return raftworks.digest()")?;
    let caption = browser.text(".headline")?;
    browser.click("[data-command=forward]")?;
    browser.wait("the next event", &is_at(event + 1))?;
    browser.wait_for_render()?;
    check("the caption changes", browser.text(".headline")? != caption)?;
    browser.click("[data-command=back]")?;
    browser.wait("the previous event", &is_at(event))?;
    check_eq("digest", browser.run("return raftworks.digest()")?, digest)?;
    // Dragging on the timeline seeks.
    let (x, y) = browser.center_of("[data-part=bar]")?;
    let bar = browser.run("const bar = document.querySelector('[data-part=bar]'); return [bar.getBoundingClientRect().width, Number(bar.getAttribute('aria-valuemax'))]")?;
    let number = |n: usize| bar[n].as_f64().unwrap_or_default();
    browser.drag(&[(x, y), (x - number(0) * 0.1, y), (x - number(0) * 0.4, y)])?;
    let near = format!(
        "return Math.abs(raftworks.state().time_us / 1000 - {}) < {}",
        number(1) * 0.1,
        number(1) * 0.02
    );
    browser.wait("the playhead to reach 10% of the timeline", &near)?;
    // Clicking a label on the timeline seeks to its event.
    let label = "const b = [...document.querySelectorAll('.bar .beat-n')].find(b => b.textContent === 'crash'); const r = b.getBoundingClientRect(); return [r.left + r.width / 2, r.top + r.height / 2]";
    let label = browser.wait("the crash marker on the timeline", label)?;
    let at = |n: usize| label[n].as_f64().unwrap_or_default();
    browser.drag(&[(at(0), at(1))])?;
    browser
        .wait(
            "the crash",
            "return document.querySelector('.headline').innerText.startsWith('Crash')",
        )
        .map(drop)
}

fn undo(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let crashed =
        |is_crashed: bool| format!("return raftworks.state().servers[1].up === {}", !is_crashed);
    browser.press(&["2"])?;
    browser.press(&["c"])?;
    browser.wait("the crash", &crashed(true))?;
    browser.run("raftworks.seekTime(1200000)")?;
    browser.press(&["u"])?;
    browser.wait("the crash to be undone", &crashed(false))?;
    browser.run("raftworks.seekTime(1200000)")?;
    browser.wait("the server to stay up after seeking", &crashed(false))?;
    browser.wait(
        "the URL to update",
        "return location.hash.includes('time=1200000') && !location.hash.includes('crash+2')",
    )?;
    browser.run("window.isOld = true; location.reload()")?;
    browser.wait("the page to reload", "return !window.isOld")?;
    browser.wait_ready()?;
    browser.wait_for_render()?;
    browser.press(&["Shift+U"])?;
    browser
        .wait("the crash to be redone", &crashed(true))
        .map(drop)
}

fn idle(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("raftworks.pause()")?;
    browser.wait_until_idle()
}

fn subdirectory(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let link = browser.run("return raftworks.link()")?;
    check(
        "links include the subdirectory",
        link.as_str().is_some_and(|link| link.contains(SUB_FOLDER)),
    )
}

/// With reduced motion, playback does not start automatically and messages in flight are not
/// animated.
fn reduced_motion(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    check_eq("playing", &browser.state()?["playing"], &json!(false))?;
    browser.click("[data-nav=explore]")?;
    browser
        .run("raftworks.seek(0); while (!raftworks.state().messages.length) raftworks.step(1)")?;
    browser.wait_for_render()?;
    let position = "return document.querySelector('.message').getAttribute('transform')";
    let start = browser.run(position)?;
    browser.run("raftworks.seekTime(raftworks.state().time_us + 500)")?;
    browser.wait_for_render()?;
    check_eq(
        "the message's position after a short seek",
        browser.run(position)?,
        start,
    )
}
