//! Shrinks a failing scenario to a minimal one that fails in the same way.
//!
//! The shrinker greedily removes steps, servers and clients, resets settings to their defaults and
//! rounds times, until a full round of passes makes no progress. The result is 1-minimal: removing
//! any single step, client or server loses the failure.
//!
//! Every candidate is printed, parsed and run before it is accepted, so the resulting text
//! reproduces the failure. The search needs only the scenario and runs incrementally through
//! [`Shrinker::step`], so it also works in a web worker.

mod explicit;
mod passes;
mod servers;
mod settings;
mod steps;
mod target;
mod times;

use std::sync::Arc;

use crate::client::ReadMode;
use crate::client::workload::ClientSettings;
use crate::scenario::{Condition, Expectation, Scenario, Timing};

use self::passes::{Next, PASSES};
pub use self::target::{Found, Target};

/// Event budget of a candidate, as a multiple of the events that the best scenario needs to fail.
const MOST_TIMES_EVENTS: u64 = 2;
/// Added to the event budget, so that short runs have some slack.
const MORE_EVENTS: u64 = 2_000;

/// An incremental search for a smaller scenario with the same failure.
#[derive(Clone, Debug)]
pub struct Shrinker {
    target: Target,
    best: Arc<Scenario>,
    found: Found,
    /// Index of the current pass. `cursor` is the position within that pass.
    pass: usize,
    cursor: usize,
    /// Whether this round has accepted a candidate, in which case another round follows.
    changed: bool,
    done: bool,
    runs: u64,
    kept: u64,
}

impl Shrinker {
    /// Starts shrinking `scenario` with `seed`. Returns `None` if that run does not reproduce
    /// `target`.
    pub fn new(scenario: &Scenario, seed: u64, target: Target) -> Option<Shrinker> {
        let mut first = scenario.clone();
        first.seed = seed;
        let best = Arc::new(Scenario::parse(&first.to_string()).ok()?);
        let found = target.find_in(&best, u64::MAX)?;
        Some(Shrinker {
            target,
            best,
            found,
            pass: 0,
            cursor: 0,
            changed: false,
            done: false,
            runs: 1,
            kept: 0,
        })
    }

    /// Tries up to `candidates` candidates, and returns whether shrinking has finished.
    pub fn step(&mut self, candidates: u32) -> bool {
        for _ in 0..candidates {
            if self.done {
                break;
            }
            self.try_next();
        }
        self.done
    }

    /// Returns whether shrinking has finished.
    pub fn is_done(&self) -> bool {
        self.done
    }

    /// Returns the smallest failing scenario so far. It reproduces the failure with its own seed
    /// and end time.
    pub fn best(&self) -> &Arc<Scenario> {
        &self.best
    }

    /// Returns the smallest scenario so far as a regression test. If the target is a property
    /// violation, the scenario gains an expectation for it.
    pub fn as_test(&self) -> Scenario {
        let mut scenario = Scenario::clone(&self.best);
        if let Target::Violates(property) = self.target {
            let also = self.target.others_in(&self.best);
            scenario.expectations.push(Expectation {
                line: 0,
                condition: Condition::Violated { property, also },
                timing: Timing::By(scenario.until),
            });
        }
        scenario
    }

    /// Returns where the failure occurs in the smallest scenario so far.
    pub fn found(&self) -> &Found {
        &self.found
    }

    /// Returns the failure that is being preserved.
    pub fn target(&self) -> Target {
        self.target
    }

    /// Returns the number of simulation runs so far.
    pub fn runs(&self) -> u64 {
        self.runs
    }

    /// Returns the number of candidates accepted so far.
    pub fn kept(&self) -> u64 {
        self.kept
    }

    fn try_next(&mut self) {
        let Some(pass) = PASSES.get(self.pass) else {
            self.end_round();
            return;
        };
        match pass(&self.best, &self.found, self.cursor) {
            Next::Over => {
                self.pass += 1;
                self.cursor = 0;
            }
            Next::Nothing => self.cursor += 1,
            Next::Try(candidate) => {
                if !self.keep(&candidate) {
                    self.cursor += 1;
                }
                // On success the cursor stays, because it now refers to a different candidate.
            }
        }
    }

    /// Starts another round, or finishes if this one accepted no candidate.
    fn end_round(&mut self) {
        self.done = !self.changed;
        self.changed = false;
        self.pass = 0;
        self.cursor = 0;
    }

    /// Accepts `candidate` if it still fails in the same way after being printed and parsed.
    /// Returns whether it was accepted.
    fn keep(&mut self, candidate: &Scenario) -> bool {
        let Ok(candidate) = Scenario::parse(&candidate.to_string()) else {
            return false;
        };
        if self.found.missed.is_some() && reads_in_vain(&candidate) && !reads_in_vain(&self.best) {
            return false;
        }
        self.runs += 1;
        let most = self.found.event.saturating_mul(MOST_TIMES_EVENTS) + MORE_EVENTS;
        let candidate = Arc::new(candidate);
        let found = self.target.find_in(&candidate, most);
        let Some(found) = found.filter(|found| found.missed == self.found.missed) else {
            return false;
        };
        self.best = candidate;
        self.found = found;
        self.changed = true;
        self.kept += 1;
        true
    }
}

/// Returns whether a client uses lease reads although leases are disabled. Such reads never
/// succeed, which would mask the original liveness failure.
fn reads_in_vain(scenario: &Scenario) -> bool {
    let cluster = &scenario.cluster;
    let by_lease = |client: &ClientSettings| client.read_mode == ReadMode::Lease;
    cluster.options.lease_drift_ppm.is_none() && cluster.clients.iter().any(by_lease)
}
