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

/// After so many events the cluster does not fail easily.
const MOST_EVENTS: u64 = 20_000_000;
/// A run that is longer takes too long to be repeated many times.
const MOST_TO_SHRINK: u64 = 60_000;
/// After so many runs it is small enough.
const MOST_RUNS: u64 = 3_000;
/// How many events happen in a slice.
const AT_ONCE: u64 = 2_000;
/// How long the cluster has to fail, in virtual microseconds.
const SPAN_US: u64 = 10_000_000;
/// Each worker has so many futures of its own.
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

/// A job under way.
struct Job {
    run: Run,
    property: Property,
    futures: ForkSearch,
    shrinker: Option<Shrinker>,
}

impl Job {
    /// Begins; `None` when the order cannot be read, or the rule prevents no harm.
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

    /// Does a little of it, and says how it stands.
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

    /// Nothing for what cannot be made small: another one is looked for then.
    fn begin_to_shrink(&self, found: &FailingFork) -> Option<Shrinker> {
        if found.violation.event > MOST_TO_SHRINK {
            return None;
        }
        let run = found.replay(&self.run);
        let mut scenario = export::with_actions(&run);
        scenario.until = found.violation.time;
        // What the scenario tells and expects is not what happens in it any more.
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
        // Another worker finds another one, or the same by another way.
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
