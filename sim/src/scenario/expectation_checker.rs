//! Checks a scenario's `expect` lines against a run.
//!
//! The cluster changes only at events, so inspecting it after each one covers the whole run. The
//! checker decides each expectation as early as possible and records the actual state when one
//! fails. An expectation also fails if the run stops before its result is known.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_sim::scenario::Judge;
//! use raftworks_sim::{Scenario, World};
//!
//! let scenario = Arc::new(Scenario::parse("until 2s\nexpect leader by 2s").unwrap());
//! let mut world = World::new(Arc::clone(&scenario), 1);
//! let mut checker = Judge::new(Arc::clone(&scenario));
//! checker.observe(&world);
//! while world.next_time().is_some_and(|time| time <= scenario.until) {
//!     world.step();
//!     checker.observe(&world);
//! }
//! assert!(checker.finish(&world)[0].holds);
//! ```

use std::cmp::Ordering;
use std::sync::Arc;

use raftworks_core::{Index, ServerId, Term, Time};

use super::expectation_failure::{Instead, Seen, Stage, State};
use super::keywords::NOTHING;
use super::scheduler::happenings;
use super::{Condition, Expectation, HowOften, Scenario, Timing, Where};
use crate::check::safety::Violation;
use crate::client::{Answer, Client};
use crate::node::host::Host;
use crate::world::World;

/// The result of one expectation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Verdict {
    /// Line number of the expectation in the scenario.
    pub line: u32,
    /// The expectation in scenario syntax.
    pub text: String,
    /// Whether the expectation passed.
    pub holds: bool,
    /// Time at which the result became certain, or `None` if it was undecided until the run ended.
    pub decided_at: Option<Time>,
    /// Details of the failure, or `None` if the expectation passed.
    pub seen: Option<Seen>,
}

impl Verdict {
    /// Returns an English description of the failure, or an empty string if the expectation passed.
    pub fn detail(&self) -> String {
        self.seen.as_ref().map_or(String::new(), Seen::to_string)
    }
}

/// Evaluates a scenario's expectations incrementally as a run progresses.
#[derive(Clone, Debug)]
pub struct Judge {
    scenario: Arc<Scenario>,
    /// The result of each expectation, or `None` while it is undecided.
    decisions: Vec<Option<Decision>>,
    /// Occurrences so far of the event that each expectation counts.
    counts: Vec<u32>,
    open: usize,
}

/// The final result of an expectation.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Decision {
    at: Time,
    holds: bool,
    /// Details of the failure, if it failed.
    seen: Option<Seen>,
}

impl Judge {
    /// Creates a checker for `scenario`. Call [`observe`](Self::observe) once before the first
    /// event and again after every event.
    pub fn new(scenario: Arc<Scenario>) -> Judge {
        let open = scenario.expectations.len();
        Judge {
            decisions: vec![None; open],
            counts: vec![0; open],
            open,
            scenario,
        }
    }

    /// Evaluates the undecided expectations against the state of `world`, which lasts until the
    /// next event.
    pub fn observe(&mut self, world: &World) {
        if self.open == 0 {
            return;
        }
        let from = world.now();
        let until = world.next_time();
        let scenario = Arc::clone(&self.scenario);
        let states = self.decisions.iter_mut().zip(&mut self.counts);
        for (expectation, (decision, count)) in scenario.expectations.iter().zip(states) {
            if decision.is_none() {
                *count += times(expectation, world);
                *decision = decide(expectation, world, *count, from, until);
                self.open -= usize::from(decision.is_some());
            }
        }
    }

    /// Returns the result of each expectation, given the final state of the run.
    pub fn finish(self, world: &World) -> Vec<Verdict> {
        let expectations = self.scenario.expectations.iter();
        let all = expectations.zip(self.decisions.into_iter().zip(self.counts));
        all.map(|(expectation, (decision, count))| {
            let decided_at = decision.as_ref().map(|decision| decision.at);
            let decision = decision.unwrap_or_else(|| at_the_end(expectation, world, count));
            Verdict {
                line: expectation.line,
                text: expectation.to_string(),
                holds: decision.holds,
                decided_at,
                seen: decision.seen,
            }
        })
        .collect()
    }
}

/// Tries to decide an expectation from the state that lasts from `from` to `until`.
fn decide(
    expectation: &Expectation,
    world: &World,
    count: u32,
    from: Time,
    until: Option<Time>,
) -> Option<Decision> {
    let condition = &expectation.condition;
    let so = || is_so(condition, world);
    let decided = |at: Time, holds: bool| Decision {
        at,
        holds,
        seen: (!holds).then(|| Seen::At(at, instead(condition, world, count))),
    };
    // The cluster stays as it is until the next event.
    let lasts_beyond = |time: Time| until.is_none_or(|until| until > time);
    match expectation.timing {
        Timing::By(time) if from > time => Some(decided(time, false)),
        Timing::By(_) => so().then(|| decided(from, true)),
        Timing::At(time) if from >= time || lasts_beyond(time) => {
            Some(decided(time.max(from), so()))
        }
        Timing::At(_) => None,
        Timing::Always { from: start, to } | Timing::Never { from: start, to } => {
            let wanted = matches!(expectation.timing, Timing::Always { .. });
            if from > to {
                return Some(decided(to, true));
            }
            let looks = from >= start || lasts_beyond(start);
            (looks && so() != wanted).then(|| decided(from.max(start), false))
        }
        Timing::During { to, .. } => match fits(condition, count) {
            Ordering::Greater => Some(decided(from, false)),
            order if from > to => Some(decided(to, order.is_eq())),
            _ => None,
        },
    }
}

/// Returns how many times the trigger counted by `expectation` fired in the latest event.
fn times(expectation: &Expectation, world: &World) -> u32 {
    let Expectation {
        condition: Condition::Happens { what, .. },
        timing: Timing::During { from, to },
        ..
    } = expectation
    else {
        return 0;
    };
    let latest = world.last_event();
    latest.map_or(0, |event| {
        if !(*from..=*to).contains(&event.time) {
            return 0;
        }
        let here = |server: ServerId| {
            let at = what.at.as_ref();
            at.is_none_or(|who| world.resolve(who).contains(&server))
        };
        happenings(what, event, &here).count() as u32
    })
}

/// Returns whether `count` is below, within or above the range that `condition` allows.
fn fits(condition: &Condition, count: u32) -> Ordering {
    let Condition::Happens {
        how_often, times, ..
    } = condition
    else {
        return Ordering::Equal;
    };
    let order = count.cmp(times);
    match (how_often, order) {
        (HowOften::AtLeast, Ordering::Greater) | (HowOften::AtMost, Ordering::Less) => {
            Ordering::Equal
        }
        _ => order,
    }
}

/// Decides an expectation that was still undecided when the run ended.
fn at_the_end(expectation: &Expectation, world: &World, count: u32) -> Decision {
    let at = world.now();
    let decided = |seen: Option<Seen>| Decision {
        at,
        holds: seen.is_none(),
        seen,
    };
    let end = expectation.timing.end();
    // The run stopped before the deadline, so the expectation cannot be confirmed.
    if world.next_time().is_some_and(|next| next <= end) || world.finding().is_some() {
        return decided(Some(Seen::TooShort(at)));
    }
    let condition = &expectation.condition;
    let holds = match expectation.timing {
        Timing::By(_) | Timing::At(_) => false,
        Timing::Always { .. } | Timing::Never { .. } => true,
        Timing::During { .. } => fits(condition, count).is_eq(),
    };
    decided((!holds).then(|| Seen::ToTheEnd(instead(condition, world, count))))
}

/// Returns whether `condition` holds in the current state. Always false for event counts.
fn is_so(condition: &Condition, world: &World) -> bool {
    match condition {
        Condition::Leader(who) => {
            let leads = |id: &ServerId| world.host(*id).is_some_and(Host::leads);
            world.resolve(who).iter().any(leads)
        }
        Condition::Committed { index, at } => {
            holds_at(at, world, |host| host.node().commit_index() >= *index)
        }
        Condition::Value { key, value, at } => {
            holds_at(at, world, |host| host.store().get(key) == Some(value))
        }
        Condition::Log { server, terms } => world
            .host(*server)
            .is_some_and(|host| log_terms(host).eq(terms.iter().copied())),
        Condition::Converged => converged(world),
        Condition::Term(term) => world.hosts().iter().any(|h| h.node().term() >= *term),
        Condition::Voters(voters) => leading(world).is_some_and(|host| {
            let server = host.node();
            let configuration = server.configuration();
            let mut voters = voters.clone();
            voters.sort_unstable();
            server.configuration_index() <= server.commit_index()
                && !configuration.is_joint()
                && configuration.voters() == voters
        }),
        Condition::Joint => leading(world).is_some_and(|h| h.node().configuration().is_joint()),
        Condition::Answer { key, value } => {
            let last = world.clients().first().and_then(Client::last_completed);
            last.is_some_and(|(ask, answer)| match answer {
                Answer::Value { value: told, .. } => {
                    ask.key() == key && told.as_deref() == Some(value)
                }
                _ => false,
            })
        }
        Condition::Violated { property, .. } => {
            let mut found = world.violations().iter().chain(world.warnings());
            found.any(|violation| violation.property == *property)
        }
        Condition::ViolatedAny => !world.violations().is_empty(),
        Condition::Happens { .. } => false,
    }
}

fn holds_at(at: &Where, world: &World, so: impl Fn(&Host) -> bool) -> bool {
    let so = |host: &Host| host.is_up() && so(host);
    let at_server = |id: &ServerId| world.host(*id).is_some_and(&so);
    match at {
        Where::Any(who) => world.resolve(who).iter().any(at_server),
        Where::Every(who) => {
            let servers = world.resolve(who);
            !servers.is_empty() && servers.iter().all(at_server)
        }
        Where::Exactly(count, who) => {
            let so = world.resolve(who).into_iter().filter(at_server).count();
            so == *count as usize
        }
        Where::Majority => {
            let count = world.hosts().iter().filter(|host| so(host)).count();
            count * 2 > world.hosts().len()
        }
    }
}

fn leading(world: &World) -> Option<&Host> {
    world.leader().and_then(|id| world.host(id))
}

fn converged(world: &World) -> bool {
    // Servers outside the leader's configuration do not receive the log.
    let takes_part = |host: &&Host| {
        leading(world).is_none_or(|leader| leader.node().configuration().contains(host.id()))
    };
    let mut up = world
        .hosts()
        .iter()
        .filter(|host| host.is_up())
        .filter(takes_part);
    let Some(first) = up.next() else {
        return false;
    };
    let last = first.node().log().last();
    let mut all = std::iter::once(first).chain(up);
    all.all(|host| {
        let server = host.node();
        server.log().last() == last && server.last_applied() == last.index
    })
}

/// Returns the terms of the entries in the log of `host`.
fn log_terms(host: &Host) -> impl Iterator<Item = Term> + '_ {
    let log = host.node().log();
    let entries = log.range(Index(1), log.last().index);
    entries.map(|entry| entry.term)
}

/// Captures the part of the cluster state that is relevant to a failed `condition`.
fn instead(condition: &Condition, world: &World, count: u32) -> Instead {
    let states = |of: &dyn Fn(&Host) -> State| -> Vec<(ServerId, Option<State>)> {
        let hosts = world.hosts().iter();
        let states = hosts.map(|host| (host.id(), host.is_up().then(|| of(host))));
        states.collect()
    };
    let each = |of: &dyn Fn(&Host) -> State| Instead::Servers(states(of));
    match condition {
        Condition::Leader(_) => Instead::Leader(world.leader()),
        Condition::Committed { .. } => each(&|host| State::Committed(host.node().commit_index())),
        Condition::Value { key, .. } => each(&|host| {
            let value = host.store().get(key).unwrap_or(NOTHING);
            State::Value(format!("{key}={value}"))
        }),
        Condition::Log { server, .. } => {
            let terms = |host: &Host| State::Terms(log_terms(host).collect());
            let host = world.host(*server).filter(|host| host.is_up());
            Instead::Servers(vec![(*server, host.map(terms))])
        }
        Condition::Converged => each(&|host| {
            let server = host.node();
            State::Log(server.log().last(), server.last_applied())
        }),
        Condition::Term(_) => each(&|host| State::Term(host.node().term())),
        Condition::Voters(_) | Condition::Joint if leading(world).is_none() => {
            Instead::Leaderless(states(&voters_of))
        }
        Condition::Voters(_) | Condition::Joint => each(&voters_of),
        Condition::Answer { .. } => {
            let last = world.clients().first().and_then(Client::last_completed);
            match last {
                None => Instead::Answer(None),
                Some((ask, Answer::Value { value, .. })) => {
                    let value = value.as_deref().unwrap_or(NOTHING);
                    Instead::Answer(Some(format!("{ask} {value}")))
                }
                Some((ask, _)) => Instead::Wrote(ask.to_string()),
            }
        }
        Condition::Violated { .. } | Condition::ViolatedAny => {
            Instead::Violations(first_of_each(world.violations()))
        }
        Condition::Happens { .. } => Instead::Happened(count),
    }
}

fn voters_of(host: &Host) -> State {
    let server = host.node();
    let configuration = server.configuration();
    let stage = if configuration.is_joint() {
        Stage::Joint
    } else if server.configuration_index() <= server.commit_index() {
        Stage::Committed
    } else {
        Stage::Uncommitted
    };
    State::Voters(configuration.voters().to_vec(), stage)
}

/// Returns the first violation of each property, in order of occurrence.
fn first_of_each(violations: &[Violation]) -> Vec<Violation> {
    let mut firsts: Vec<Violation> = Vec::new();
    for violation in violations {
        if firsts
            .iter()
            .all(|first| first.property != violation.property)
        {
            firsts.push(violation.clone());
        }
    }
    firsts
}
