//! The limits of what the safety checks say about a run.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Invocation, ReadMode};

/// Returns whether the user's latest response was to a read that bypassed Raft. The checks exclude
/// such reads, so passing them says nothing about the value that the user saw.
pub fn has_unchecked_read(world: &ScenarioWorld) -> bool {
    let last = world
        .clients()
        .first()
        .and_then(|user| user.last_completed());
    matches!(
        last,
        Some((
            Invocation::Read {
                mode: ReadMode::Stale,
                ..
            },
            _
        ))
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_latest_response_to_a_stale_read_is_unchecked() {
        let text = "at 1s read x stale\nat 2s read x index\n";
        let at = |time_us| has_unchecked_read(crate::run_of(text, time_us).world());
        assert_eq!(
            [900_000, 1_900_000, 2_900_000].map(at),
            [false, true, false]
        );
    }
}
