//! Work that takes longer than a frame: it is done in slices, wherever there is time for it.
//! What is to be done, and how it stands, are texts, so that another program can do it, such
//! as a worker of the browser.
//!
//! The work is to look for a way in which the reader's own cluster fails without a rule: from
//! one moment on other things happen, again and again, until the harm is done that the rule
//! prevents. That run is made small, and does the same harm.

use std::fmt;

use raftworks_sim::shrink::{Shrinker, Target};
use raftworks_sim::swarm::{Found, Futures, Trouble};
use raftworks_sim::{Action, Property, Rule, Run, Setting, Time, save};

use crate::broken::failure_without;
use crate::link;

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

/// What is to be done.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Order {
    /// The rule that is missing.
    pub rule: Rule,
    /// Who does it: no two workers try the same.
    pub worker: u32,
    /// Counts the ways that were looked for before.
    pub turn: u32,
    /// The link to the moment from which on it is missing.
    pub link: String,
}

impl fmt::Display for Order {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (rule, link) = (self.rule.name(), &self.link);
        write!(out, "{rule} {} {} {link}", self.worker, self.turn)
    }
}

impl Order {
    /// Reads what `to_string` wrote.
    pub fn read(text: &str) -> Option<Order> {
        let mut parts = text.splitn(4, ' ');
        Some(Order {
            rule: Rule::find(parts.next()?)?,
            worker: parts.next()?.parse().ok()?,
            turn: parts.next()?.parse().ok()?,
            link: parts.next()?.to_owned(),
        })
    }
}

/// How a job stands.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum News {
    /// It goes on; so many futures came to their end.
    Tried(u64),
    /// It is over, and nothing was found.
    Nothing,
    /// The text of a scenario that does the harm.
    Found(String),
}

impl fmt::Display for News {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            News::Tried(tried) => write!(out, "tried {tried}"),
            News::Nothing => out.write_str("nothing"),
            News::Found(text) => write!(out, "found {text}"),
        }
    }
}

impl News {
    /// Reads what `to_string` wrote.
    pub fn read(text: &str) -> Option<News> {
        match text.split_once(' ') {
            Some(("tried", tried)) => tried.parse().ok().map(News::Tried),
            Some(("found", text)) => Some(News::Found(text.to_owned())),
            _ => (text == "nothing").then_some(News::Nothing),
        }
    }
}

/// A job under way.
pub struct Job {
    run: Run,
    property: Property,
    futures: Futures,
    shrinker: Option<Shrinker>,
}

impl Job {
    /// Begins; `None` when the order cannot be read, or the rule prevents no harm.
    pub fn new(order: &str) -> Option<Job> {
        let order = Order::read(order)?;
        let property = failure_without(order.rule)?;
        let link = link::decode(&order.link).ok()?;
        let mut run = link.run().ok()?;
        run.act(
            Time(link.time_us),
            Action::Switch(Setting::Rule(order.rule, false)),
        );
        let at = run.world().now();
        let futures = Futures::new(&run, at, SPAN_US, Trouble::ALL.to_vec(), Some(property));
        let first = u64::from(order.worker) * SHARE + u64::from(order.turn) * (SHARE >> 16);
        Some(Job {
            run,
            property,
            futures: futures.after(first),
            shrinker: None,
        })
    }

    /// Does a little of it, and says how it stands.
    pub fn go_on(&mut self) -> News {
        if let Some(shrinker) = &mut self.shrinker {
            if shrinker.step(1) || shrinker.runs() >= MOST_RUNS {
                return News::Found(shrinker.as_test().to_string());
            }
        } else if self.futures.events() >= MOST_EVENTS {
            return News::Nothing;
        } else if let Some(found) = self.futures.go_on(AT_ONCE) {
            self.shrinker = self.begin_to_shrink(&found);
        }
        News::Tried(self.futures.tried())
    }

    /// Nothing for what cannot be made small: another one is looked for then.
    fn begin_to_shrink(&self, found: &Found) -> Option<Shrinker> {
        if found.violation.event > MOST_TO_SHRINK {
            return None;
        }
        let run = found.replay(&self.run);
        let mut scenario = save::with_actions(&run);
        scenario.until = found.violation.time;
        // What the scenario tells and expects is not what happens in it any more.
        scenario.expectations.clear();
        scenario.translations.clear();
        scenario.title.clear();
        scenario.about.clear();
        Shrinker::new(&scenario, run.seed(), Target::Violates(self.property))
    }
}

/// Does a job to its end, and tells how it stands from time to time.
pub fn work(order: &str, tell: &dyn Fn(&str)) {
    let mut job = Job::new(order);
    for slice in 0_u64.. {
        let news = job.as_mut().map_or(News::Nothing, Job::go_on);
        let is_over = !matches!(news, News::Tried(_));
        if is_over || slice.is_multiple_of(32) {
            tell(&news.to_string());
        }
        if is_over {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::sync::Arc;

    use super::*;
    use crate::link::{Link, Source};
    use raftworks_sim::Scenario;

    fn order(rule: &str, worker: u32) -> Order {
        let text = "servers 3\nclient pause 20ms\n".to_owned();
        let link = Link {
            source: Source::Text(text),
            seed: 1,
            moment: 200,
            time_us: 0,
            actions: Vec::new(),
            made: None,
        };
        Order {
            rule: Rule::find(rule).unwrap(),
            worker,
            turn: 0,
            link: link::encode(&link),
        }
    }

    fn done(order: &Order) -> News {
        let told = RefCell::new(Vec::new());
        work(&order.to_string(), &|news| {
            told.borrow_mut().push(News::read(news).unwrap());
        });
        told.into_inner().pop().unwrap()
    }

    #[test]
    fn the_reader_s_own_cluster_does_the_harm_that_the_rule_prevents() {
        let News::Found(text) = done(&order("one-vote", 0)) else {
            panic!("two leaders are found");
        };
        let scenario = Arc::new(Scenario::parse(&text).unwrap());
        let (seed, until) = (scenario.seed, scenario.until);
        let mut run = Run::new(scenario, seed).with_outline();
        run.seek_time(until);
        let mut all = run.world().violations().iter();
        assert!(all.any(|violation| violation.property == Property::ElectionSafety));
        assert!(run.scenario().steps.len() < 7, "{text}");
        // Another worker finds another one, or the same by another way.
        assert!(matches!(done(&order("one-vote", 1)), News::Found(_)));
    }

    #[test]
    fn what_cannot_be_done_is_said_at_once() {
        assert_eq!(done(&order("noop", 0)), News::Nothing);
        let said = RefCell::new(String::new());
        work("no-such-rule 0 0 v=1", &|news| {
            news.clone_into(&mut said.borrow_mut());
        });
        assert_eq!(*said.borrow(), "nothing");
    }
}
