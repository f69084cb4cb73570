//! Diagnoses a cluster: whether writes will complete, what stalls them if not, and what would help.
//!
//! A static model of the cluster cannot foresee everything that stalls it, so the diagnosis runs
//! experiments. It submits a write to a fork of the cluster to see whether it completes, and it
//! repairs problems in other forks to see which of them matter. A single experiment depends on
//! chance, so an outcome counts as certain only if the cluster's state also rules chance out.
//!
//! - `problem`: the faults and settings that can stall a cluster, and how to repair each.
//! - `forecast`: the experiment.
//! - `stability`: whether a leader's success depends on chance.
//! - `remedy`: the repairs that are safe to suggest.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_sim::analysis::diagnosis::{Diagnosis, Outlook, Problem, ServerFault};
//! use raftworks_sim::{Run, Scenario, ServerId, Time};
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash 1 2").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1);
//! run.seek_time(Time(2_000_000));
//!
//! let diagnosis = Diagnosis::new(run.world());
//! assert_eq!(diagnosis.outlook, Outlook::Blocked);
//! let down = Problem::Servers(ServerFault::Down, vec![ServerId(1), ServerId(2)]);
//! assert_eq!(diagnosis.causes, [down]);
//! assert!(diagnosis.remedies[0].restores_writes);
//! ```

mod forecast;
mod problem;
mod remedy;
mod stability;

pub use forecast::Forecast;
pub use problem::{LinkFault, Problem, ServerFault, problems};
use raftworks_core::{Index, Role, ServerId, Term, Time};
pub use remedy::Remedy;
use remedy::Stall;
pub use stability::{disruptors, is_stable, is_uniform};

use crate::check::availability::{Availability, QuorumAnalysis};
use crate::check::downtime::Downtime;
use crate::node::host::Host;
use crate::replay::digest::Digest;
use crate::world::World;
use crate::world::action::Action;

/// Number of election timeouts after which an outage counts as a stall. A normal failover takes one
/// timeout, or two after a split vote.
const STALL_TIMEOUTS: u64 = 3;

/// The prospects of a new write if no further action is taken.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outlook {
    /// This leader will complete the write.
    Serving(ServerId),
    /// This server leads and has a quorum, but whether it completes the write depends on chance.
    Unsteady(ServerId),
    /// No leader is completing writes, but the cluster can recover by itself.
    Recovering,
    /// The write did not complete in a [`Forecast`], or the current outage is unusually long.
    Stalled,
    /// The write cannot commit, because no server can gather a quorum.
    Blocked,
}

/// The state of a cluster's service at one moment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Diagnosis {
    /// The prospects of a new write.
    pub outlook: Outlook,
    /// The experiment on which the outlook is based.
    pub forecast: Forecast,
    /// All problems of the cluster, whether or not they matter.
    pub problems: Vec<Problem>,
    /// The problems whose joint repair ends the stall. Empty if there is no stall, or if its cause
    /// is unknown.
    pub causes: Vec<Problem>,
    /// Repairs that cannot violate safety, best first.
    pub remedies: Vec<Remedy>,
}

impl Diagnosis {
    /// Diagnoses `world`. This simulates several forks, so use a [`Diagnoser`] to follow a run.
    pub fn new(world: &World) -> Diagnosis {
        Diagnosis::from_situation(world, &Situation::new(world))
    }

    fn from_situation(world: &World, situation: &Situation) -> Diagnosis {
        let forecast = Forecast::new(world, &[]);
        let has_all_rules = world.settings().options.rules.never_disabled();
        let completes = forecast.completed_us.is_some();
        let prompt_us = STALL_TIMEOUTS * world.settings().election_timeout.max_us;
        let is_prompt = forecast.completed_us.is_some_and(|us| us <= prompt_us);
        let uncertain = match situation.leader {
            Some(leader) if situation.outage_timeouts == 0 => Outlook::Unsteady(leader),
            _ => Outlook::Recovering,
        };
        let mut outlook = match situation.availability {
            Availability::Available(leader)
                if situation.is_stable && is_prompt && !forecast.elects =>
            {
                Outlook::Serving(leader)
            }
            Availability::Unavailable
                if has_all_rules
                    && !forecast.commits
                    && !forecast.elects
                    && !may_become_electable(world) =>
            {
                Outlook::Blocked
            }
            _ if !completes || situation.outage_timeouts == STALL_TIMEOUTS => Outlook::Stalled,
            _ => uncertain,
        };
        let problems = situation.problems.clone();
        let mut stall = Stall::None;
        if matches!(outlook, Outlook::Stalled | Outlook::Blocked) {
            match find_causes(world, &problems, forecast) {
                Some((causes, repaired)) if !causes.is_empty() => {
                    stall = Stall::CausedBy(causes, repaired);
                }
                // The cause of the long outage is gone.
                _ if completes => outlook = uncertain,
                _ => stall = Stall::Unexplained,
            }
        }
        Diagnosis {
            outlook,
            forecast,
            remedies: remedy::remedies(world, &problems, &stall),
            causes: match stall {
                Stall::CausedBy(causes, _) => causes,
                Stall::None | Stall::Unexplained => Vec::new(),
            },
            problems,
        }
    }
}

/// Returns whether a leader still replicates to a server that needs only its entries to be elected.
fn may_become_electable(world: &World) -> bool {
    let analysis = QuorumAnalysis::new(world);
    let hosts = world.hosts().iter();
    let mut leaders = hosts.filter(|host| host.is_leader() && host.is_running());
    leaders.any(|leader| {
        let mut followers = leader.node().followers().map(|it| it.id);
        followers.any(|id| analysis.can_reach(leader.id(), id) && analysis.lacks_entries(id))
    })
}

/// Returns a minimal set of problems whose repair ends a stall, and the forecast after that repair.
/// Returns `None` if even repairing all of them does not help.
fn find_causes(
    world: &World,
    problems: &[Problem],
    unrepaired: Forecast,
) -> Option<(Vec<Problem>, Forecast)> {
    let repair = |problems: &[Problem]| {
        let mut fork = world.clone();
        fork.act(world.now(), Action::TakeOver);
        for action in problem::repairs(world, problems) {
            fork.act(world.now(), action);
        }
        fork
    };
    let mut causes = problems.to_vec();
    let mut forecast = Forecast::new(&repair(&causes), &[]);
    forecast.completed_us?;
    // The least likely causes come last, and are ruled out first.
    for index in (0..causes.len()).rev() {
        let mut fewer = causes.clone();
        let left = fewer.remove(index);
        let fork = repair(&fewer);
        if QuorumAnalysis::new(&fork).availability() == Availability::Unavailable {
            continue;
        }
        let result = match fewer[..] {
            [] => unrepaired,
            _ => Forecast::new(&fork, &[]),
        };
        // A write that completes may have been lucky, which proves nothing.
        let is_follower = |id: &ServerId| {
            let host = world.host(*id);
            host.is_some_and(|host| host.node().role() == Role::Follower)
        };
        let is_conclusive = match left {
            Problem::Servers(ServerFault::DiskFailed, _) => false,
            // A follower with a stuck disk cannot store its own vote, so it never wins.
            Problem::Servers(ServerFault::DiskStuck, ids) if ids.iter().all(is_follower) => {
                result.ends_stable
            }
            Problem::Servers(
                ServerFault::DiskFull
                | ServerFault::DiskStuck
                | ServerFault::DiskSlow
                | ServerFault::Slow
                | ServerFault::Clock,
                _,
            ) => result.ends_stable && !result.elects,
            // On faulty links, election timers may be about to fire when the repair comes.
            Problem::TimeoutTooShort { .. } | Problem::TimeoutNotRandom => {
                let has_link_fault = fewer.iter().any(|it| matches!(it, Problem::Links(..)));
                result.ends_stable && !result.elects && !has_link_fault
            }
            _ => result.ends_stable,
        };
        if result.completed_us.is_some() && is_conclusive {
            (causes, forecast) = (fewer, result);
        }
    }
    // One action can repair several faults of a link, and any of them may have mattered.
    let remaining = problem::problems(&repair(&causes));
    let is_cause = |it: &&Problem| {
        causes.contains(it) || (matches!(it, Problem::Links(..)) && !remaining.contains(it))
    };
    Some((
        problems.iter().filter(is_cause).cloned().collect(),
        forecast,
    ))
}

/// The cheaply computed state that a diagnosis depends on.
#[derive(PartialEq, Debug)]
struct Situation {
    seed: u64,
    /// Changes with every action other than a client request.
    interventions: Option<Digest>,
    problems: Vec<Problem>,
    availability: Availability,
    /// The leader that accepts writes and has a quorum.
    leader: Option<ServerId>,
    /// The term and configuration of each server that considers itself leader.
    leaders: Vec<(ServerId, Term, Index)>,
    is_stable: bool,
    /// The length of the current outage in whole election timeouts, up to [`STALL_TIMEOUTS`].
    outage_timeouts: u64,
    violations: usize,
}

impl Situation {
    fn new(world: &World) -> Situation {
        let analysis = QuorumAnalysis::new(world);
        let availability = analysis.availability();
        let leader = match availability {
            Availability::Available(id) => world.host(id).filter(|host| host.accepts_writes()),
            _ => None,
        };
        let leaders = world.hosts().iter().filter(|host| host.is_leader());
        let since = world.downtime().and_then(Downtime::unavailable_since);
        let outage_us = since.map_or(0, |since| world.now().0 - since.0);
        let timeout_us = world.settings().election_timeout.max_us.max(1);
        Situation {
            seed: world.seed(),
            interventions: world.downtime().map(Downtime::interventions),
            problems: problems(world),
            availability,
            leader: leader.map(Host::id),
            leaders: leaders
                .map(|it| (it.id(), it.node().term(), it.node().configuration_index()))
                .collect(),
            is_stable: leader.is_some_and(|leader| is_stable(world, leader)),
            outage_timeouts: (outage_us / timeout_us).min(STALL_TIMEOUTS),
            violations: world.violations().len(),
        }
    }
}

/// Diagnoses successive states of a [`Run`](crate::Run). It repeats the experiments only when the
/// situation changes or an election timeout has passed.
#[derive(Default, Debug)]
pub struct Diagnoser(Option<(Time, Situation, Diagnosis)>);

impl Diagnoser {
    /// Returns the diagnosis of `world`.
    pub fn diagnose(&mut self, world: &World) -> &Diagnosis {
        let (now, situation) = (world.now(), Situation::new(world));
        let lifetime_us = world.settings().election_timeout.max_us;
        self.0.take_if(|(at, before, _)| {
            *before != situation || !(*at..at.after_us(lifetime_us)).contains(&now)
        });
        let (.., diagnosis) = self.0.get_or_insert_with(|| {
            let diagnosis = Diagnosis::from_situation(world, &situation);
            (now, situation, diagnosis)
        });
        diagnosis
    }
}
