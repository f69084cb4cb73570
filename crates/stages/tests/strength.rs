//! Checks that the tests catch bugs.

use std::ops::ControlFlow;

use raftworks_fuzz::Verdict;
use raftworks_harness::Pool;
use raftworks_stages::api::Call;
use raftworks_stages::javascript::{QuickJs, Script};
use raftworks_stages::trial::Origin;
use raftworks_stages::{Outcome, Report, Stage, Trial};

use crate::common::{SEED_COUNT, failure, outcomes, test, trials};
use crate::variants::{bugs, named, resigning_leader};

fn has_failed((_, outcome): (Trial, Outcome)) -> bool {
    outcome.verdict == Verdict::Failed
}

/// Ways to keep the election timeout and to replicate. The empty name stands for our solution's.
const TIMERS: [&str; 5] = ["", "deadline", "heard-flag", "counted-ticks", "pre-vote"];
const REPLICATIONS: [&str; 4] = ["", "pipelining", "empty-heartbeats", "free-running-ticker"];

/// Returns the name, stage and source of every bug in every pair of designs that it fits.
fn bugs_in_designs() -> Vec<(String, Stage, String)> {
    let mut combinations = Vec::new();
    for bug in bugs() {
        for (timer, replication) in TIMERS
            .iter()
            .flat_map(|timer| REPLICATIONS.map(|other| (*timer, other)))
        {
            let mut designs = vec![timer, replication];
            designs.retain(|name| !name.is_empty());
            let name = format!("{} in {designs:?}", bug.name);
            // The edits may all match and still not fit together.
            let compiles = |source: &String| Script::load(QuickJs::new().unwrap(), source).is_ok();
            let source = bug.in_designs(&designs).filter(compiles);
            combinations.extend(source.map(|source| (name, bug.stage, source)));
        }
    }
    combinations
}

/// Returns the combinations of a bug and two designs that pass the stage of the bug, although the
/// last stage shows that they are harmful. Of every `stride` combinations, one is tried.
fn late_failures(stride: usize) -> Vec<String> {
    let combinations = bugs_in_designs();
    assert!(combinations.len() > 1_500, "{}", combinations.len());

    let is_late = |(_, stage, source): (String, Stage, String)| {
        let fails = |stage| outcomes(&source, trials(stage, SEED_COUNT)).any(has_failed);
        !fails(stage) && stage != Stage::Reads && fails(Stage::Reads)
    };
    let mut late = Vec::new();
    let collect = |(name, ..): (String, Stage, String), is_late| {
        if is_late {
            eprintln!("{name}");
            late.push(name);
        }
        ControlFlow::Continue(())
    };

    let sample = combinations.into_iter().step_by(stride);
    Pool::default().run(sample, is_late, collect).unwrap();
    late
}

#[test]
#[ignore = "takes ten minutes"]
fn every_bug_in_every_design_fails_in_the_right_stage() {
    assert_eq!(late_failures(1), [""; 0]);
}

#[test]
fn a_former_leader_without_a_timer_fails_even_if_others_can_win() {
    let bug = named("former-leader-has-no-timer");
    let source = bug.in_designs(&["pre-vote"]).unwrap();
    assert!(outcomes(&source, trials(bug.stage, SEED_COUNT / 5)).any(has_failed));
}

/// A heartbeat timer that still runs might start elections, so only a stuck cluster shows these bugs.
#[test]
fn a_former_leader_with_only_a_heartbeat_timer_fails_in_its_stage() {
    for name in [
        "former-leader-has-no-timer",
        "former-leader-keeps-stopped-timer",
    ] {
        let bug = named(name);
        let ticker = "free-running-ticker";
        for designs in [&[ticker][..], &["pre-vote", ticker]] {
            let source = bug.in_designs(designs).unwrap();
            let is_caught = outcomes(&source, trials(bug.stage, 0)).any(has_failed);
            assert!(is_caught, "{name} in {designs:?}");
        }
    }
}

#[test]
fn figure_8_fails_and_replays_in_a_design_that_refuses_early_votes() {
    let source = named("figure-8")
        .in_designs(&["waits-after-every-start"])
        .unwrap();
    let origin = Origin::Scenario("figure-8".to_owned());
    let figure_8 = trials(Stage::Restriction, 0).find(|trial| trial.origin == origin);
    assert!(outcomes(&source, figure_8).any(has_failed));

    let replay = failure(Stage::Restriction, &source);
    assert_eq!(replay.verdict, Verdict::Failed);
}

/// A grader may run only the last stage.
#[test]
#[ignore = "takes a minute"]
fn the_last_stage_catches_bugs_from_all_stages() {
    let mut missed = bugs();
    missed.retain(|bug| {
        let source = bug.in_stage(Stage::Reads);
        source.is_some_and(|source| {
            !outcomes(&source, trials(Stage::Reads, SEED_COUNT)).any(has_failed)
        })
    });
    let names: Vec<_> = missed.iter().map(|bug| bug.name).collect();
    assert!(names.is_empty(), "not caught: {names:?}");
}

/// Runs that need the election restriction end early in stage 5. The others must still repair logs.
#[test]
fn the_seeds_of_stage_5_repair_logs() {
    let stage = Stage::Repair;
    let seeds = trials(stage, 50).filter(|trial| matches!(trial.origin, Origin::Seed(_)));
    let truncates = |call: &Call| {
        let changed = call
            .after
            .as_ref()
            .unwrap()
            .log
            .first_difference(&call.before.log);
        changed.is_some_and(|index| index <= call.before.log.last_index())
    };

    let mut passed = 0;
    let mut repaired = 0;
    for (_, outcome) in outcomes(stage.solution(), seeds) {
        passed += usize::from(outcome.verdict == Verdict::Passed);
        repaired += usize::from(outcome.calls.iter().any(truncates));
    }
    assert!(passed >= 33 && repaired >= 15, "{passed}, {repaired}");
}

mod slow {
    use super::*;

    /// A bug that needs many seeds could escape if it were written in another way.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_bug_is_caught_by_a_scenario_or_an_early_seed() {
        let mut missed = bugs();
        missed.retain(|bug| {
            !outcomes(&bug.source, trials(bug.stage, SEED_COUNT / 5)).any(has_failed)
        });
        let names: Vec<_> = missed.iter().map(|bug| bug.name).collect();
        assert!(names.is_empty(), "not caught: {names:?}");
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_sample_of_bugs_in_other_designs_fails_in_the_right_stage() {
        assert_eq!(late_failures(37), [""; 0]);
    }

    /// These bugs are harmful in every design. They must not depend on a scenario, which a student could
    /// recognize.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_seeds_alone_find_unconfirmed_reads_and_forgotten_votes() {
        let mut missed = Vec::new();
        for name in [
            "read-unconfirmed",
            "first-reply-confirms",
            "late-replies-confirm",
            "candidate-forgets-vote",
        ] {
            let bug = named(name);
            for timer in &TIMERS[1..] {
                let source = bug.in_designs(&[timer]).unwrap();
                let seeds = trials(bug.stage, SEED_COUNT)
                    .filter(|trial| matches!(trial.origin, Origin::Seed(_)));
                if !outcomes(&source, seeds).any(has_failed) {
                    missed.push((name, timer));
                }
            }
        }

        assert_eq!(missed, []);
    }

    /// No run of stage 4 fails this leader, but most end before they could.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_leader_that_steps_down_for_one_silent_follower_does_not_pass_stage_4() {
        let Report::Inconclusive(totals) = test(Stage::Commit, SEED_COUNT, &resigning_leader())
        else {
            panic!("the stage is not inconclusive");
        };
        assert_eq!(
            totals.example.0.origin,
            Origin::Scenario("lagging-follower".to_owned())
        );
    }

    /// Scenarios that depend on the moment at which a leader sends would miss these combinations.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn state_from_an_earlier_term_is_found_if_only_heartbeats_replicate() {
        let mut missed = Vec::new();
        for name in [
            "match-index-not-reset",
            "next-index-not-reset",
            "reads-outlive-the-term",
        ] {
            let bug = named(name);
            for design in ["only-heartbeats-replicate", "free-running-ticker"] {
                let source = bug.in_designs(&[design]).unwrap();
                for interval_ms in [30, 40, 50, 75, 100] {
                    let source = source.replace("timing.heartbeat", &interval_ms.to_string());
                    if !outcomes(&source, trials(bug.stage, 0)).any(has_failed) {
                        missed.push((name, design, interval_ms));
                    }
                }
            }
        }

        assert_eq!(missed, []);
    }
}
