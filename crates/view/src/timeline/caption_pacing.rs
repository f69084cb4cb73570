//! Helps playback slow down so that the user can read each caption (a line of the scenario's
//! narration). This module estimates the reading time, and simulates ahead to find out when the
//! next caption appears.

use raftworks_scenario::{Run, ScenarioWorld};

pub use super::{reading_ms, split_first_sentence};

/// Maximum number of events to simulate ahead in search of the next caption.
const MAX_LOOK_AHEAD_EVENTS: u32 = 20_000;

/// The look-ahead limit once the script has ended and only a violation can change the caption.
const UNSCRIPTED_LOOK_AHEAD_EVENTS: u32 = 500;

/// Returns the event number of the scenario's next caption and the virtual time until then, in
/// microseconds. Returns `None` if there is none within the look-ahead limit.
pub fn until_next_caption(run: &Run) -> Option<(u64, u64)> {
    let has_script = run.world().has_script();
    let key = |world: &ScenarioWorld| world.caption().map(|caption| caption.number);
    has_script.then(|| until_change(run, MAX_LOOK_AHEAD_EVENTS, key))?
}

/// Like [`until_next_caption`], but also stops at the first violation, whose explanation replaces
/// the caption.
pub fn until_next_caption_or_violation(run: &Run) -> Option<(u64, u64)> {
    let key = |world: &ScenarioWorld| {
        let number = world.caption().map(|caption| caption.number);
        (number, world.violations().is_empty())
    };
    let has_script = run.world().has_script();
    until_change(
        run,
        if has_script {
            MAX_LOOK_AHEAD_EVENTS
        } else {
            UNSCRIPTED_LOOK_AHEAD_EVENTS
        },
        key,
    )
}

fn until_change<T: PartialEq>(
    run: &Run,
    max_events: u32,
    key: impl Fn(&ScenarioWorld) -> T,
) -> Option<(u64, u64)> {
    let (mut ahead, from, initial) = (run.fork(), run.world().now().0, key(run.world()));
    for _ in 0..max_events {
        let number = ahead.step_forward()?.number;
        if key(ahead.world()) != initial {
            return Some((number, ahead.world().now().0.saturating_sub(from)));
        }
    }
    None
}
