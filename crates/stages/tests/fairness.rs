//! Checks that safe designs pass.

use std::ops::ControlFlow;

use raftworks_fuzz::Verdict;
use raftworks_harness::Pool;
use raftworks_stages::trial::Origin;
use raftworks_stages::{Report, SEEDS, Stage, Trial};

use crate::common::{outcomes, test};
use crate::variants::{designs, named};

/// Returns the scenarios with a note, and panics unless the stage is passed.
fn notes(name: &str, stage: Stage, seeds: u32, source: &str) -> Vec<Origin> {
    match test(stage, seeds, source) {
        Report::Passed(pass) => pass.notes.into_iter().map(|trial| trial.origin).collect(),
        Report::Failed(failure) => panic!("{name} fails {:#?}", failure.trial),
        other => panic!("{name} in stage {stage}: {other:?}"),
    }
}

#[test]
fn every_design_passes_the_scenarios_and_only_timer_resets_get_a_note() {
    for design in designs() {
        let expected = match design.name {
            "new-term-resets-timer" | "refusal-resets-timer" | "ticks" => {
                Some("disruptive-candidate")
            }
            "vote-keeps-timer" => Some("silent-candidate"),
            _ => None,
        };
        let expected = Vec::from_iter(expected.map(|key| Origin::Scenario(key.to_owned())));
        let notes = notes(design.name, Stage::Reads, 1, &design.source);
        assert_eq!(notes, expected, "{}", design.name);
    }
}

/// A leader with CheckQuorum steps down in about a third of the seeds, which ends those runs.
#[test]
fn check_quorum_passes_stage_4_with_replaced_seeds() {
    let Report::Passed(totals) = test(Stage::Commit, SEEDS, &named("check-quorum").source) else {
        panic!("the stage is not passed");
    };
    assert!(
        totals.replaced > u64::from(SEEDS / 10),
        "{}",
        totals.replaced
    );
    assert_eq!(
        totals.seeds + totals.verdicts.inconclusive,
        u64::from(SEEDS)
    );
}

/// Each of these seeds takes its design through a situation that a check has to allow for.
#[test]
fn designs_pass_their_hardest_seeds() {
    for (name, stage, seed) in [
        ("eager-catch-up", Stage::Commit, 49),
        ("sticky-until-timeout", Stage::Reads, 47),
        ("empty-heartbeats", Stage::Repair, 523),
    ] {
        let (origin, shrunk) = (Origin::Seed(seed), None);
        for (_, outcome) in outcomes(
            &named(name).source,
            [Trial {
                stage,
                origin,
                shrunk,
            }],
        ) {
            assert_eq!(outcome.failure, None, "{name}");
        }
    }
}

/// Each of these runs would fail the design if it did not end early.
#[test]
fn a_run_that_is_unfair_to_a_design_is_inconclusive() {
    let scenario = |key: &str| (Origin::Scenario(key.to_owned()), None);
    let steps = |text: &str| {
        (
            Origin::Seed(1),
            Some(format!("servers 3\nlatency 10ms\n{text}")),
        )
    };
    for (name, stage, (origin, shrunk)) in [
        (
            "sticky-until-timeout",
            Stage::Heartbeats,
            scenario("deposed-leader"),
        ),
        (
            "sticky-check-quorum",
            Stage::Commit,
            steps("at 400ms partition 1 | rest\nat 1500ms settle all"),
        ),
        (
            "lease-reads",
            Stage::Reads,
            steps(
                "at 10ms timeout 1\nat 40ms write x=1 to 1\nat 75ms cut 1 -> 3\n\
                 at 215ms partition 1 | rest\nat 215ms timeout 2\nat 230ms write x=2 to 2\n\
                 at 275ms read x to 1\nat 400ms settle all",
            ),
        ),
    ] {
        let trial = Trial {
            stage,
            origin,
            shrunk,
        };
        for (_, outcome) in outcomes(&named(name).source, [trial]) {
            assert_eq!(outcome.verdict, Verdict::Inconclusive, "{name}");
        }
    }
}

#[test]
#[ignore = "takes an hour of CPU time"]
fn every_design_passes_every_stage_with_more_seeds() {
    let designs = designs();
    let jobs = designs
        .iter()
        .flat_map(|design| Stage::ALL.map(|stage| (design.name, design.source.clone(), stage)));
    let find_failure =
        |(_, source, stage): (&str, String, Stage)| match test(stage, 3 * SEEDS, &source) {
            Report::Passed(_) => None,
            Report::Failed(failure) => Some(format!("{:?}", failure.trial.origin)),
            other => Some(format!("{other:?}")),
        };
    let mut failures = Vec::new();
    let collect = |(name, _, stage), origin| {
        if let Some(origin) = origin {
            let failure = format!("{name} in stage {stage}: {origin}");
            eprintln!("{failure}");
            failures.push(failure);
        }
        ControlFlow::Continue(())
    };
    Pool::default().run(jobs, find_failure, collect).unwrap();
    assert_eq!(failures, [""; 0]);
}

#[test]
#[ignore = "takes ten minutes"]
fn every_solution_passes_its_stages_with_more_seeds() {
    for solved in Stage::ALL {
        for stage in Stage::ALL.into_iter().filter(|&stage| stage <= solved) {
            let name = format!("solution {solved}");
            assert_eq!(notes(&name, stage, 5 * SEEDS, solved.solution()), []);
        }
    }
}
