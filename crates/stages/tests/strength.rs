//! Checks that the tests catch bugs.

use raftworks_fuzz::Verdict;
use raftworks_stages::api::Call;
use raftworks_stages::trial::Origin;
use raftworks_stages::{Outcome, Report, SEEDS, Stage, Trial};

use crate::common::{outcomes, test};
use crate::variants::{bugs, resigning_leader};

fn has_failed((_, outcome): (Trial, Outcome)) -> bool {
    outcome.verdict == Verdict::Failed
}

/// A bug that needs many seeds could escape if it were written in another way.
#[test]
fn every_bug_is_caught_by_a_scenario_or_an_early_seed() {
    let mut missed = bugs();
    missed.retain(|bug| {
        let mut outcomes = outcomes(&bug.source, Trial::all(bug.stage, SEEDS / 5));
        !outcomes.any(has_failed)
    });
    let names: Vec<_> = missed.iter().map(|bug| bug.name).collect();
    assert!(names.is_empty(), "not caught: {names:?}");
}

/// A grader may run only the last stage.
#[test]
#[ignore = "takes a minute"]
fn the_last_stage_catches_bugs_from_all_stages() {
    let mut missed = bugs();
    missed.retain(|bug| {
        let source = bug.in_stage(Stage::Reads);
        source.is_some_and(|source| {
            !outcomes(&source, Trial::all(Stage::Reads, SEEDS)).any(has_failed)
        })
    });
    let names: Vec<_> = missed.iter().map(|bug| bug.name).collect();
    assert!(names.is_empty(), "not caught: {names:?}");
}

/// No run of stage 4 fails this leader, but most end before they could.
#[test]
fn a_leader_that_steps_down_for_one_silent_follower_does_not_pass_stage_4() {
    let Report::Inconclusive(totals) = test(Stage::Commit, SEEDS, &resigning_leader()) else {
        panic!("the stage is not inconclusive");
    };
    assert_eq!(
        totals.example.0.origin,
        Origin::Scenario("lagging-follower".to_owned())
    );
}

/// Runs that need the election restriction end early in stage 5. The others must still repair logs.
#[test]
fn the_seeds_of_stage_5_repair_logs() {
    let stage = Stage::Repair;
    let seeds = Trial::all(stage, 50).filter(|trial| matches!(trial.origin, Origin::Seed(_)));
    let truncates = |call: &Call| {
        let changed = call
            .after
            .as_ref()
            .unwrap()
            .log
            .first_difference(&call.before.log);
        changed.is_some_and(|index| index <= call.before.log.last_index())
    };
    let (mut passed, mut repaired) = (0, 0);
    for (_, outcome) in outcomes(stage.solution(), seeds) {
        passed += usize::from(outcome.verdict == Verdict::Passed);
        repaired += usize::from(outcome.calls.iter().any(truncates));
    }
    assert!(passed >= 33 && repaired >= 15, "{passed}, {repaired}");
}
