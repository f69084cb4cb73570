//! Fuzzes the statements that Raftworks makes about a run.
//!
//! At random moments of random runs, the test checks every claim of the status, its repairs,
//! the note beside a random action, the comparison of the replicas and the downtime. The oracles
//! use only the simulator's public state and forks of the run, never its analysis.
//!
//! `CLAIM_SEEDS=A..B` selects the seeds. `cargo xtask campaign --only claims` runs 100,000.
//!
//! - `runs`: generates the scenarios.
//! - `fork`: experiments on copies of a cluster.
//! - `status`: the oracles for the status.
//! - `journal`: the oracles for the lines of the history.
//! - `requests`: the oracle for the lines about requests.
//! - `fates`: follows pressed writes through random faults, to the end of the run.
//! - `why`: the oracles for the causes of an event.
//! - `violations`: the oracles for the steps of a violation.
//! - `health_check`: the oracles for the note beside an action.
//! - `history`: the oracles for the report of `raftworks run --explain`.
//! - `words`: the oracles for the words on messages and labels, at every event.
//! - `panels`, `rows`: the oracles for Failure detection, Events and Requests, on the runs of `words`.
//! - `reports`: the oracles for everything else.

mod fates;
mod fork;
mod health_check;
mod history;
mod journal;
mod names;
mod panels;
mod reports;
mod requests;
mod rows;
mod rule_examples;
pub(crate) mod runs;
mod status;
mod violations;
mod why;
mod words;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::{Host, Time};
use raftworks_view::explain::status::{Claim, ClusterStatus, cluster_status};

/// Number of moments to check in each run.
const MOMENTS: usize = 2;

/// The results of checking some runs.
#[derive(Default)]
struct Tally {
    /// Number of checks of each kind of statement.
    checked: BTreeMap<String, u64>,
    failures: Vec<String>,
}

impl Tally {
    /// Counts `statement` by the first word of its debug format, and records it if it is false.
    fn check(&mut self, statement: &dyn std::fmt::Debug, is_true: bool) {
        let text = format!("{statement:?}");
        let kind = text
            .split(|c: char| !c.is_alphabetic())
            .find(|word| !word.is_empty())
            .unwrap_or_default();
        *self.checked.entry(kind.to_owned()).or_default() += 1;

        if !is_true {
            self.failures.push(text);
        }
    }
}

/// Returns the scenario for `seed` and the time up to which to check it. A third of them add servers.
fn generate(seed: u64, rng: &mut runs::Rng) -> (Scenario, Time) {
    let (mut scenario, until) = runs::generate(seed, rng);
    if seed.is_multiple_of(3) {
        runs::add_servers(&mut scenario, until, rng);
    }
    (scenario, until)
}

/// Checks the runs of `seeds`, after passing each status through `tamper`.
fn fuzz(seeds: impl Iterator<Item = u64>, tamper: fn(&ScenarioWorld, &mut ClusterStatus)) -> Tally {
    let mut tally = Tally::default();
    for seed in seeds {
        let rng = &mut runs::Rng::new(seed);
        let (scenario, until) = generate(seed, rng);
        let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
        let mut times: Vec<u64> = (0..MOMENTS).map(|_| rng.between(0, until.0)).collect();
        times.sort_unstable();

        let mut journal = journal::Reports::default();
        let mut waits = reports::Waits::default();
        let mut history = history::Recorder::new(run.world());
        for time in times {
            while run.next_event_by(Time(time)).is_some() {
                waits.observe(run.world());
                journal.observe(run.world());
                history.observe(run.world());
            }
            let world = run.world();
            if world.abort_reason().is_some() {
                break;
            }

            let mut status = cluster_status(world);
            tamper(world, &mut status);

            let earlier_failures = tally.failures.len();
            status::check(world, &status, &mut tally);
            reports::check(world, &waits, &mut tally);
            history.check(&run, &mut tally);
            health_check::check(world, &runs::action(rng, world), &mut tally);
            journal.check(&run, &mut runs::Rng::new(time), &mut tally);
            requests::check(world, &mut runs::Rng::new(time), &mut tally);
            why::check(&run, &mut runs::Rng::new(time), &mut tally);
            violations::check(&run, &mut tally);

            for failure in &mut tally.failures[earlier_failures..] {
                let at = world.now().0;
                let _ = write!(failure, "\n  seed {seed} at {at}us:");
                *failure = failure.replace("ServerId", "");
                let _ = write!(failure, "\n  {} {}", status.headline, status.reason);
            }
        }
    }
    tally
}

fn seeds(default: Range<u64>) -> Range<u64> {
    let Ok(text) = std::env::var("CLAIM_SEEDS") else {
        return default;
    };
    let (first, end) = text.split_once("..").expect("a range such as 0..1000");
    first.parse().unwrap()..end.parse().unwrap()
}

fn assert_statements_are_true(seeds: Range<u64>) -> Tally {
    let tally = fuzz(seeds.clone(), |_, _| {});

    let statements: u64 = tally.checked.values().sum();
    println!(
        "seeds {seeds:?}: {statements} statements: {:?}",
        tally.checked
    );

    if seeds.end - seeds.start == 1 {
        println!(
            "{}",
            generate(seeds.start, &mut runs::Rng::new(seeds.start)).0
        );
    }
    assert!(tally.failures.is_empty(), "{}", tally.failures.join("\n"));
    tally
}

#[test]
fn every_statement_about_a_random_run_is_true() {
    let tally = assert_statements_are_true(seeds(0..20));
    assert!(!tally.checked.is_empty());
}

/// Asserts that the fuzzer rejects a statement that starts with `kind` once `tamper` adds it.
fn assert_detects(kind: &str, tamper: fn(&ScenarioWorld, &mut ClusterStatus)) {
    let is_detected = |seed| {
        let failures = fuzz(seed..=seed, tamper).failures;
        failures.iter().any(|failure| failure.starts_with(kind))
    };
    assert!((0..300).any(is_detected));
}

#[test]
fn detects_a_count_that_ignores_the_links() {
    assert_detects("Available", |world, status| {
        for claim in &mut status.claims {
            if let Claim::Available { available, .. } = claim {
                *available = world
                    .hosts()
                    .iter()
                    .filter(|host| host.is_running())
                    .count();
            }
        }
    });
}

#[test]
fn detects_a_cut_link_that_is_called_isolation() {
    assert_detects("Isolated", |world, status| {
        let is_cut = |leader, id| world.link(leader, id).is_some_and(|link| link.cut);
        let found = world
            .hosts()
            .iter()
            .map(Host::id)
            .find(|&id| world.leader().is_some_and(|leader| is_cut(leader, id)));
        status
            .claims
            .extend(found.map(|id| Claim::Isolated(vec![id])));
    });
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_kind_of_statement_occurs_and_is_true() {
        let tally = assert_statements_are_true(0..200);
        for kind in [
            "Available",
            "Running",
            "LeadsWithoutQuorum",
            "Outage",
            "Working",
            "Wait",
            "Undoes",
            "LeavesNo",
            "NoNote",
            "CannotStoreWrites",
            "Completed",
            "Refused",
            "During",
            "Tenure",
            "ElectionSeries",
            "Elected",
            "SteppedDown",
            "Overwritten",
            "SnapshotSent",
            "Acted",
            "Crashed",
            "Restarted",
            "Campaigned",
            "NoMajority",
            "LogBehind",
            "SnapshotTaken",
            "Waiting",
            "NoQuorum",
            "Retried",
            "Joining",
            "Trigger",
            "TimerReset",
            "WhyStep",
        ] {
            assert!(tally.checked.contains_key(kind), "{kind} was never checked");
        }
    }
}
