//! Helps playback slow down so that the user can read each caption (a line of the scenario's
//! narration). This module estimates the reading time, and simulates ahead to find out when the
//! next caption appears.

use raftworks_scenario::{Run, ScenarioWorld};

/// Splits `text` into its first sentence and the remainder.
pub fn split_first_sentence(text: &str) -> (&str, &str) {
    let ends = text
        .char_indices()
        .filter(|(_, c)| matches!(c, '.' | '?' | '!' | ':'));
    for (offset, c) in ends {
        let after = offset + c.len_utf8();
        let rest = &text[after..];
        let next = rest.strip_prefix(' ').and_then(|rest| rest.chars().next());
        if c != ':' && next.is_some_and(|c| !c.is_lowercase()) {
            return (&text[..after], rest.trim_start());
        }
    }
    (text, "")
}

/// Estimates the reading time of `text` in milliseconds: one second, plus 250 ms per word.
pub fn reading_ms(text: &str) -> f64 {
    1_000.0 + 250.0 * text.split_whitespace().count() as f64
}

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splits_after_the_first_sentence() {
        let table = [
            ("One. Two.", ("One.", "Two.")),
            ("Is it 1.5 s? Yes.", ("Is it 1.5 s?", "Yes.")),
            ("Section 5.3 says so", ("Section 5.3 says so", "")),
            (
                "E.g. this is one. „Und zwei.“",
                ("E.g. this is one.", "„Und zwei.“"),
            ),
            ("x = 9. 7 follow.", ("x = 9.", "7 follow.")),
        ];
        for (text, parts) in table {
            assert_eq!(split_first_sentence(text), parts);
        }
    }
}
