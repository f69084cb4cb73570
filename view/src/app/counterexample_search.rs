//! Searches for a run in which the user's own cluster fails because a rule is disabled.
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
const MOST_EVENTS: u64 = 20_000_000;
/// Maximum length of a run to shrink, in events. Shrinking replays the run many times.
const MOST_TO_SHRINK: u64 = 60_000;
/// Maximum number of runs that the shrinker may try.
const MOST_RUNS: u64 = 3_000;
/// Number of events that one search step simulates.
const AT_ONCE: u64 = 2_000;
/// Duration of each fork, in simulated microseconds.
const SPAN_US: u64 = 10_000_000;
/// Size of the range of fork numbers that is reserved for each worker.
const SHARE: u64 = 1 << 32;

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
struct Job {
    run: Run,
    property: Property,
    futures: ForkSearch,
    shrinker: Option<Shrinker>,
}

impl Job {
    /// Starts a search. Returns `None` if the query is invalid or the rule protects no property.
    fn new(order: &CounterexampleQuery) -> Option<Job> {
        let rule = Rule::find(&order.rule)?;
        let property = property_violated_without(rule)?;
        let link = share_link::decode(&order.link).ok()?;
        let mut run = link.run().ok()?;
        run.act(
            Time(link.time_us),
            Action::Switch(Setting::Rule(rule, false)),
        );
        let at = run.world().now();
        let futures = ForkSearch::new(
            &run,
            at,
            SPAN_US,
            FaultCategory::ALL.to_vec(),
            Some(property),
        );
        let first = u64::from(order.worker) * SHARE + u64::from(order.attempt) * (SHARE >> 16);
        Some(Job {
            run,
            property,
            futures: futures.skip_forks(first),
            shrinker: None,
        })
    }

    /// Performs one step of fuzzing or shrinking and returns the progress.
    fn go_on(&mut self) -> CounterexampleProgress {
        if let Some(shrinker) = &mut self.shrinker {
            if shrinker.step(1) || shrinker.runs() >= MOST_RUNS {
                return CounterexampleProgress::Found(shrinker.as_test().to_string());
            }
        } else if self.futures.events() >= MOST_EVENTS {
            return CounterexampleProgress::NotFound;
        } else if let Some(found) = self.futures.advance(AT_ONCE) {
            self.shrinker = self.begin_to_shrink(&found);
        }
        CounterexampleProgress::Running(self.futures.completed_forks())
    }

    /// Creates a shrinker for a failing fork. Returns `None` if the fork is too long or cannot be
    /// shrunk, in which case the search continues.
    fn begin_to_shrink(&self, found: &FailingFork) -> Option<Shrinker> {
        if found.violation.event > MOST_TO_SHRINK {
            return None;
        }
        let run = found.replay(&self.run);
        let mut scenario = export::with_actions(&run);
        scenario.until = found.violation.time;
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
    let Some(mut job) = Job::new(query) else {
        return report(CounterexampleProgress::NotFound);
    };
    for slice in 0_u64.. {
        match job.go_on() {
            CounterexampleProgress::Running(_) if !slice.is_multiple_of(32) => {}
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

    fn order(rule: &str, worker: u32) -> CounterexampleQuery {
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

    fn done(order: &CounterexampleQuery) -> CounterexampleProgress {
        let mut last = None;
        search(order, &mut |progress| last = Some(progress));
        last.unwrap()
    }

    #[test]
    fn the_reader_s_own_cluster_does_the_harm_that_the_rule_prevents() {
        let CounterexampleProgress::Found(text) = done(&order("one-vote", 0)) else {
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
            done(&order("one-vote", 1)),
            CounterexampleProgress::Found(_)
        ));
    }

    #[test]
    fn what_cannot_be_done_is_said_at_once() {
        assert_eq!(done(&order("noop", 0)), CounterexampleProgress::NotFound);
        assert_eq!(
            done(&order("no-such-rule", 0)),
            CounterexampleProgress::NotFound
        );
        let link = "v=9".to_owned();
        assert_eq!(
            done(&CounterexampleQuery {
                link,
                ..order("one-vote", 0)
            }),
            CounterexampleProgress::NotFound
        );
    }
}
