//! Tests playback: the first screen, caption pacing, stepping and scrubbing, undo, idling and
//! reduced motion.

use serde_json::json;

use super::{Test, once, test};
use crate::browser::{Browser, Look, Step, check, equal};
use crate::server::{SUB_FOLDER, Server};

pub(super) const TESTS: &[Test] = &[
    test(
        "the_first_screen_autoplays_and_has_few_controls",
        "index.html",
        first,
    ),
    test("captions_stay_long_enough_to_be_read", "index.html", read),
    test(
        "stepping_and_scrubbing_move_the_playhead",
        "index.html#v=2&scenario=leader-crash&at=224",
        moves,
    ),
    once(test(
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
        folder,
    ),
    Test {
        look: Look {
            calm: true,
            ..Look::DESKTOP
        },
        ..test(
            "reduced_motion_disables_autoplay_and_animation",
            "index.html",
            calm,
        )
    },
];

/// Maximum number of controls visible on the first screen.
const MOST_CONTROLS: u64 = 16;

fn first(browser: &Browser<'_>, _: &Server) -> Step {
    browser.wait("playback to start", "return raftworks.state().playing")?;
    browser.wait(
        "a caption",
        "return document.querySelector('.say').innerText.length > 10",
    )?;
    let seen = "const seen = it => it.checkVisibility({ visibilityProperty: true }) && it.getClientRects().length; const { width, height } = document.querySelector('.picture').getBoundingClientRect(); return [[...document.querySelectorAll('button, summary, a[href], input, select, [role=slider]')].filter(seen).length, width * height / innerWidth / innerHeight]";
    let seen = browser.run(seen)?;
    let (controls, part) = (seen[0].as_u64(), seen[1].as_f64());
    check(
        &format!("at most {MOST_CONTROLS} controls are visible (found {controls:?})"),
        controls <= Some(MOST_CONTROLS),
    )?;
    check(
        &format!("the cluster view covers at least half of the screen (found {part:?})"),
        part >= Some(0.5),
    )
}

/// Script that plays from the start until playback pauses for user input, and returns how long each
/// caption was shown.
const STOOD: &str = "
const stood = []; let [said, since] = ['', 0];
raftworks.seek(0); raftworks.play();
return new Promise(done => { const look = () => {
  const { caption, playing } = raftworks.state(), now = performance.now();
  if (caption !== said) { if (said) stood.push([said, now - since]); [said, since] = [caption, now]; }
  if (!playing) return done(stood);
  requestAnimationFrame(look);
}; look(); })";

fn read(browser: &Browser<'_>, _: &Server) -> Step {
    let stood = browser.run(STOOD)?;
    let stood = stood.as_array().cloned().unwrap_or_default();
    check("captions were shown", !stood.is_empty())?;
    for sentence in &stood {
        let text = sentence[0].as_str().unwrap_or_default();
        let words = text.split_whitespace().count();
        let needs_ms = 1_000.0 + 250.0 * words as f64;
        let stood_ms = sentence[1].as_f64().unwrap_or_default();
        check(
            &format!("“{text}” is shown for {needs_ms:.0} ms (found {stood_ms:.0} ms)"),
            stood_ms > 0.95 * needs_ms,
        )?;
    }
    Ok(())
}

fn moves(browser: &Browser<'_>, _: &Server) -> Step {
    let event = browser.state()?["event"].as_u64().unwrap_or_default();
    let is_at = |event: u64| format!("return raftworks.state().event === {event}");
    let digest = browser.run("return raftworks.digest()")?;
    let said = browser.text(".say")?;
    browser.click("[data-does=forward]")?;
    browser.wait("the next event", &is_at(event + 1))?;
    browser.settle()?;
    check("the caption changes", browser.text(".say")? != said)?;
    browser.click("[data-does=back]")?;
    browser.wait("the previous event", &is_at(event))?;
    equal("digest", browser.run("return raftworks.digest()")?, digest)?;
    // Dragging on the timeline seeks.
    let (x, y) = browser.middle("[data-part=bar]")?;
    let place = browser.run("const bar = document.querySelector('[data-part=bar]'); return [bar.getBoundingClientRect().width, Number(bar.getAttribute('aria-valuemax'))]")?;
    let number = |n: usize| place[n].as_f64().unwrap_or_default();
    browser.drag(&[(x, y), (x - number(0) * 0.1, y), (x - number(0) * 0.4, y)])?;
    let near = format!(
        "return Math.abs(raftworks.state().time_us / 1000 - {}) < {}",
        number(1) * 0.1,
        number(1) * 0.02
    );
    browser.wait("the playhead to reach 10% of the timeline", &near)?;
    // Clicking a label on the timeline seeks to its event.
    let named = "const b = [...document.querySelectorAll('.bar .beat-n')].find(b => b.textContent === 'crash'); const r = b.getBoundingClientRect(); return [r.left + r.width / 2, r.top + r.height / 2]";
    let named = browser.wait("the crash marker on the timeline", named)?;
    let at = |n: usize| named[n].as_f64().unwrap_or_default();
    browser.drag(&[(at(0), at(1))])?;
    browser
        .wait(
            "the crash",
            "return document.querySelector('.say').innerText.startsWith('Crash')",
        )
        .map(drop)
}

fn undo(browser: &Browser<'_>, _: &Server) -> Step {
    let crashed = |so: bool| format!("return raftworks.state().servers[1].up === {}", !so);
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
    browser.settle()?;
    browser.press(&["Shift+U"])?;
    browser
        .wait("the crash to be redone", &crashed(true))
        .map(drop)
}

fn idle(browser: &Browser<'_>, _: &Server) -> Step {
    browser.run("raftworks.pause()")?;
    browser.settle()?;
    browser.settle()?;
    let asked = "let n = 0; const ask = requestAnimationFrame; window.requestAnimationFrame = f => { n++; return ask(f); }; return new Promise(done => setTimeout(() => { window.requestAnimationFrame = ask; done(n); }, 300))";
    equal("frames while paused", browser.run(asked)?, json!(0))
}

fn folder(browser: &Browser<'_>, _: &Server) -> Step {
    let link = browser.run("return raftworks.link()")?;
    check(
        "links include the subdirectory",
        link.as_str().is_some_and(|link| link.contains(SUB_FOLDER)),
    )
}

/// With reduced motion, playback does not start automatically and messages in flight are not
/// animated.
fn calm(browser: &Browser<'_>, _: &Server) -> Step {
    equal("playing", &browser.state()?["playing"], &json!(false))?;
    browser.click("[data-room=explore]")?;
    browser
        .run("raftworks.seek(0); while (!raftworks.state().messages.length) raftworks.step(1)")?;
    browser.settle()?;
    let place = "return document.querySelector('.message').getAttribute('transform')";
    let start = browser.run(place)?;
    browser.run("raftworks.seekTime(raftworks.state().time_us + 500)")?;
    browser.settle()?;
    equal(
        "the message's position after a short seek",
        browser.run(place)?,
        start,
    )
}
