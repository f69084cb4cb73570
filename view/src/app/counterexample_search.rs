//! Shows why a Raft rule is needed, such as saving votes to disk. It disables the rule in the
//! cluster that the user is simulating, and searches for a run that fails as a result.
//!
//! The search forks the run at the playhead and fuzzes each fork until it violates the property
//! that the rule protects. It then shrinks that run. It is slow, so it runs in Web Workers.

use raftworks_sim::fuzz::fork_search::{FailingFork, FaultCategory, ForkSearch};
use raftworks_sim::fuzz::shrink::{ShrinkTarget, Shrinker};
use raftworks_sim::replay::export;
use raftworks_sim::{Action, Property, Rule, Run, Setting, Time};
use serde::{Deserialize, Serialize};

use crate::app::share_link;
use crate::explain::counterexample::property_violated_without;

/// Number of simulated events after which the search gives up.
const MAX_EVENTS: u64 = 20_000_000;
/// Maximum length of a run to shrink, in events. Shrinking replays the run many times.
const MAX_SHRINK_EVENTS: u64 = 60_000;
/// Maximum number of runs that the shrinker may try.
const MAX_SHRINK_RUNS: u64 = 3_000;
/// Number of events that one search step simulates.
const EVENTS_PER_STEP: u64 = 2_000;
/// Duration of each fork, in simulated microseconds.
const FORK_DURATION_US: u64 = 10_000_000;
/// Size of the range of fork numbers that is reserved for each worker.
const FORKS_PER_WORKER: u64 = 1 << 32;

/// The input of a [`search`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CounterexampleQuery {
    /// The name of the rule to disable.
    pub rule: String,
    /// The index of the worker, which gives each worker its own forks.
    pub worker: u32,
    /// The number of earlier searches, which gives each search its own forks.
    pub attempt: u32,
    /// The share link to the point from which the rule is disabled.
    pub link: String,
}

/// The state of a [`search`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum CounterexampleProgress {
    /// The search is running, and has finished this many forks.
    Running(u64),
    /// The search has ended without a result.
    NotFound,
    /// The search has ended with the text of a failing scenario.
    Found(String),
}

/// A search in progress. It fuzzes forks until one fails, then shrinks that one.
struct SearchJob {
    run: Run,
    property: Property,
    forks: ForkSearch,
    shrinker: Option<Shrinker>,
}

impl SearchJob {
    /// Starts a search. Returns `None` if the query is invalid or the rule protects no property.
    fn new(query: &CounterexampleQuery) -> Option<SearchJob> {
        let rule = Rule::find(&query.rule)?;
        let property = property_violated_without(rule)?;
        let link = share_link::decode(&query.link).ok()?;
        let mut run = link.run().ok()?;
        run.act(
            Time(link.time_us),
            Action::Switch(Setting::Rule(rule, false)),
        );
        let at = run.world().now();
        let forks = ForkSearch::new(
            &run,
            at,
            FORK_DURATION_US,
            FaultCategory::ALL.to_vec(),
            Some(property),
        );
        let first = u64::from(query.worker) * FORKS_PER_WORKER
            + u64::from(query.attempt) * (FORKS_PER_WORKER >> 16);
        Some(SearchJob {
            run,
            property,
            forks: forks.skip_forks(first),
            shrinker: None,
        })
    }

    /// Performs one step of fuzzing or shrinking and returns the progress.
    fn step(&mut self) -> CounterexampleProgress {
        if let Some(shrinker) = &mut self.shrinker {
            if shrinker.step(1) || shrinker.runs() >= MAX_SHRINK_RUNS {
                return CounterexampleProgress::Found(shrinker.as_test().to_string());
            }
        } else if self.forks.events() >= MAX_EVENTS {
            return CounterexampleProgress::NotFound;
        } else if let Some(fork) = self.forks.advance(EVENTS_PER_STEP) {
            self.shrinker = self.shrinker_for(&fork);
        }
        CounterexampleProgress::Running(self.forks.completed_forks())
    }

    /// Creates a shrinker for a failing fork. Returns `None` if the fork is too long or cannot be
    /// shrunk, in which case the search continues.
    fn shrinker_for(&self, fork: &FailingFork) -> Option<Shrinker> {
        if fork.violation.event > MAX_SHRINK_EVENTS {
            return None;
        }
        let run = fork.replay(&self.run);
        let mut scenario = export::with_actions(&run);
        scenario.until = fork.violation.time;
        // The original scenario's text and expectations do not apply to the fork.
        scenario.expectations.clear();
        scenario.translations.clear();
        scenario.title.clear();
        scenario.description.clear();
        Shrinker::new(&scenario, run.seed(), ShrinkTarget::Violates(self.property))
    }
}

/// Runs a search to its end. Calls `report` periodically, and with the final state.
pub fn search(query: &CounterexampleQuery, report: &mut dyn FnMut(CounterexampleProgress)) {
    let Some(mut job) = SearchJob::new(query) else {
        return report(CounterexampleProgress::NotFound);
    };
    for step in 0_u64.. {
        match job.step() {
            CounterexampleProgress::Running(_) if !step.is_multiple_of(32) => {}
            running @ CounterexampleProgress::Running(_) => report(running),
            finished => return report(finished),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raftworks_sim::Scenario;

    use super::*;
    use crate::app::share_link::{ScenarioSource, ShareLink};

    fn query(rule: &str, worker: u32) -> CounterexampleQuery {
        let text = "servers 3\nclient pause 20ms\n".to_owned();
        let link = ShareLink {
            source: ScenarioSource::Text(text),
            seed: 1,
            moment: 200,
            time_us: 0,
            actions: Vec::new(),
            provenance: None,
        };
        CounterexampleQuery {
            rule: rule.to_owned(),
            worker,
            attempt: 0,
            link: share_link::encode(&link),
        }
    }

    fn run_search(query: &CounterexampleQuery) -> CounterexampleProgress {
        let mut last = None;
        search(query, &mut |progress| last = Some(progress));
        last.unwrap()
    }

    #[test]
    fn finds_and_shrinks_a_violation_of_the_protected_property() {
        let CounterexampleProgress::Found(text) = run_search(&query("one-vote", 0)) else {
            panic!("two leaders are found");
        };
        let scenario = Arc::new(Scenario::parse(&text).unwrap());
        let (seed, until) = (scenario.seed, scenario.until);
        let mut run = Run::new(scenario, seed).with_event_index();
        run.seek_time(until);
        let mut all = run.world().violations().iter();
        assert!(all.any(|violation| violation.property == Property::ElectionSafety));
        assert!(run.scenario().steps.len() < 7, "{text}");
        // A worker with a different range of forks also finds a counterexample.
        assert!(matches!(
            run_search(&query("one-vote", 1)),
            CounterexampleProgress::Found(_)
        ));
    }

    #[test]
    fn invalid_query_or_harmless_rule_finds_nothing() {
        assert_eq!(
            run_search(&query("noop", 0)),
            CounterexampleProgress::NotFound
        );
        assert_eq!(
            run_search(&query("no-such-rule", 0)),
            CounterexampleProgress::NotFound
        );
        let link = "v=9".to_owned();
        assert_eq!(
            run_search(&CounterexampleQuery {
                link,
                ..query("one-vote", 0)
            }),
            CounterexampleProgress::NotFound
        );
    }
}
