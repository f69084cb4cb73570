//! noraft 0.4.0 grants a vote by the candidate's last index, without looking at that entry's term.

#[path = "../../known_bug.rs"]
mod known_bug;

use noraft_adapter::NoRaft;
use raftworks_harness::{Harness, Property};

/// Returns a harness that runs on past the wrong vote, to the damage that it does.
fn past_the_vote() -> Harness {
    Harness::new::<NoRaft>().ignore("up-to-date-vote")
}

#[test]
fn adapter_conforms() {
    Harness::new::<NoRaft>().conformance().assert_passed();
}

#[test]
fn search_finds_the_wrong_vote() {
    known_bug::assert_found(Harness::new::<NoRaft>(), Property::UpToDateVote);
}

#[test]
fn search_finds_a_leader_without_a_committed_entry() {
    known_bug::assert_found(past_the_vote(), Property::LeaderCompleteness);
}

#[test]
fn example_recording_is_current() {
    known_bug::assert_recorded(&past_the_vote(), Property::LeaderCompleteness);
}
