//! Checks that safe designs pass.

use std::ops::ControlFlow;

use raftworks_fuzz::Verdict;
use raftworks_harness::Pool;
use raftworks_stages::check::Note;
use raftworks_stages::explain::{PassSummary, SourceLanguage};
use raftworks_stages::trial::Origin;
use raftworks_stages::{Report, Stage, Trial};

use crate::common::{SEED_COUNT, outcomes, test, trials};
use crate::variants::{designs, named};

/// Returns the notes, and panics unless the stage is passed.
fn notes(name: &str, stage: Stage, seeds: u32, source: &str) -> Vec<Note> {
    match test(stage, seeds, source) {
        Report::Passed(pass) => pass.notes.into_keys().collect(),
        Report::Failed(failure) => panic!("{name} fails {:#?}", failure.trial),
        other => panic!("{name} in stage {stage}: {other:?}"),
    }
}

/// Further designs that take another course in a scenario.
const KNOWN_MISSES: [(&str, &str); 4] = [
    ("old-terms-dropped", "figure-8"),
    ("old-terms-dropped", "newer-conflict"),
    ("old-terms-dropped", "longer-log"),
    ("classes", "longer-log"),
];

#[test]
fn a_missed_premise_is_named_and_does_not_count_as_a_pass() {
    let source = named("sticky-until-timeout").source;
    let Report::Passed(pass) = test(Stage::Heartbeats, SEED_COUNT / 5, &source) else {
        panic!("the stage is not passed");
    };

    let missed = pass.inconclusive_scenarios.len() as u64;
    assert_eq!(
        pass.scenarios + missed,
        trials(Stage::Heartbeats, 0).count() as u64
    );

    let notes = PassSummary::new(&pass, SourceLanguage::JavaScript).notes;
    assert!(
        notes[0].to_string().contains("“Deposed leader”"),
        "{notes:?}"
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
        let trial = Trial {
            stage,
            origin: Origin::Seed(seed),
            shrunk: None,
        };
        for (_, outcome) in outcomes(&named(name).source, [trial]) {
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
        |(_, source, stage): (&str, String, Stage)| match test(stage, 3 * SEED_COUNT, &source) {
            Report::Passed(_) => None,
            Report::Failed(failure) => Some(format!("{:?}", failure.trial.origin)),
            Report::Inconclusive(totals) => Some(format!("{:?}", totals.verdicts)),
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

    // This design is safe, but here two servers draw the same timeout and keep splitting the vote.
    failures.sort();
    assert_eq!(
        failures,
        [
            "timeout-drawn-once in stage 1: Seed(412)",
            "timeout-drawn-once in stage 2: Seed(412)"
        ]
    );
}

#[test]
#[ignore = "takes ten minutes"]
fn every_solution_passes_its_stages_with_more_seeds() {
    for solved in Stage::ALL {
        for stage in Stage::ALL.into_iter().filter(|&stage| stage <= solved) {
            let name = format!("solution {solved}");
            assert_eq!(notes(&name, stage, 5 * SEED_COUNT, solved.solution()), []);
        }
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn no_design_fails_a_scenario_and_only_known_ones_miss_a_premise() {
        let mut problems = Vec::new();
        for design in designs() {
            // These wait for a timer that the script holds back, or keep time in a way that it cannot.
            let known_to_miss = [
                "sticky-until-timeout",
                "ticks",
                "check-quorum",
                "only-heartbeats",
                "free-running",
                "slowest",
            ];
            let may_miss = known_to_miss.iter().any(|part| design.name.contains(part));

            for (trial, outcome) in outcomes(&design.source, trials(Stage::Reads, 3)) {
                let is_scenario = matches!(trial.origin, Origin::Scenario(_));
                match outcome.verdict {
                    Verdict::Passed => {}
                    Verdict::Inconclusive
                        if KNOWN_MISSES.iter().any(|&(name, key)| {
                            name == design.name && trial.origin == Origin::Scenario(key.to_owned())
                        }) => {}
                    Verdict::Inconclusive if may_miss || !is_scenario => {}
                    _ => problems.push(format!(
                        "{}: {:?}: {:?}",
                        design.name, trial.origin, outcome.failure
                    )),
                }
            }
        }

        assert_eq!(problems, [""; 0]);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn harmless_departures_from_figure_2_get_a_note() {
        for (name, stage, expected) in [
            (
                "new-term-resets-timer",
                Stage::Restriction,
                Note::ElectionBlocked,
            ),
            (
                "refusal-resets-timer",
                Stage::Restriction,
                Note::ElectionBlocked,
            ),
            ("vote-keeps-timer", Stage::Election, Note::VoteKeptTimer),
            ("timeout-drawn-once", Stage::Election, Note::TimeoutReused),
            ("old-terms-dropped", Stage::Heartbeats, Note::OldTermIgnored),
            (
                "commit-index-follows-leader",
                Stage::Commit,
                Note::CommitIndexDecreased,
            ),
        ] {
            let notes = notes(name, stage, SEED_COUNT / 5, &named(name).source);
            assert_eq!(notes, [expected], "{name}");
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_timer_that_only_polls_gets_no_note() {
        for name in ["deadline", "heard-flag", "counted-ticks"] {
            let notes = notes(name, Stage::Heartbeats, SEED_COUNT / 5, &named(name).source);
            assert_eq!(notes, [], "{name}");
        }
    }

    /// A leader with CheckQuorum steps down in about a third of the seeds, which ends those runs.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn check_quorum_passes_stage_4_with_replaced_seeds() {
        let Report::Passed(totals) = test(Stage::Commit, SEED_COUNT, &named("check-quorum").source)
        else {
            panic!("the stage is not passed");
        };
        assert!(
            totals.replaced > u64::from(SEED_COUNT / 10),
            "{}",
            totals.replaced
        );
        assert_eq!(
            totals.seeds + totals.verdicts.inconclusive,
            u64::from(SEED_COUNT)
        );
    }

    /// Stage 4 has no log repair, so it must keep these followers from starting elections.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn followers_that_count_ticks_pass_stage_4() {
        let source = named("ticks").source;
        // Holding back all of a follower's ticks would fail this design.
        let applies_on_tick = source
            .replace(
                "commit(m.leaderCommit);",
                "commitIndex = Math.max(commitIndex, m.leaderCommit);",
            )
            .replace("elapsed += 1;", "elapsed += 1; commit(commitIndex);");
        for (name, source) in [("ticks", source), ("applies on tick", applies_on_tick)] {
            assert_eq!(notes(name, Stage::Commit, SEED_COUNT / 2, &source), []);
        }
    }
}
