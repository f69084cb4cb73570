//! Checks that the recovery phase reaches the goal of the stage.

use std::collections::BTreeSet;

use raftworks_sim::{Host, Index, Role, ServerId, Term, Time, World};

use super::Problem;
use crate::api::{Call, EffectKind, Trigger};
use crate::stage::Stage;
use crate::trial::Plan;

/// The time that the connected majority has to reach the goal.
pub const RECOVERY_LIMIT_US: u64 = 6_000_000;
/// The time for which a steady scenario continues after the goal is reached.
const STEADY_US: u64 = 1_000_000;

/// The first part of the goal that the connected majority has not reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "the variants describe their fields")]
pub enum Unmet {
    /// None of the servers is the leader of their highest term.
    Leader,
    /// `server` is not a follower that has received AppendEntries from `leader` in its term.
    Follower { leader: ServerId, server: ServerId },
    /// No read has been answered in the recovery phase.
    Read { leader: ServerId },
    /// The log of `leader` has no command that was accepted in the recovery phase.
    Append { leader: ServerId },
    /// `server` lacks the entry of `leader` at `index`, which has such a command or, without a
    /// client, is its last.
    Replicate {
        leader: ServerId,
        server: ServerId,
        index: u64,
    },
    /// The `commitIndex` of `server`, which may be `leader`, is below that `index`.
    Commit {
        leader: ServerId,
        server: ServerId,
        index: u64,
    },
    /// `server` has committed the entry at `index`, but not applied it.
    Apply { server: ServerId, index: u64 },
}

/// The progress of a recovery phase.
pub(crate) enum GoalStatus {
    Pending,
    Reached,
    /// The goal is out of reach, even for a correct server.
    Excused,
    /// The check has failed at this time.
    Failed(Time, Problem),
}

/// The client requests of the recovery phase.
#[derive(Default)]
struct Requests {
    reads: BTreeSet<u64>,
    has_answered: bool,
    /// The term and index of each command that was accepted.
    appended: BTreeSet<(u64, u64)>,
    /// Whether a server has applied one of them, so that the client may have stopped retrying.
    has_applied: bool,
}

impl Requests {
    fn on_call(&mut self, call: &Call) {
        match (&call.trigger, &call.after) {
            (Trigger::ClientRead(read), _) => {
                self.reads.insert(*read);
            }
            (Trigger::ClientRequest(_), Ok(after)) if call.result == true => {
                self.appended.insert((after.term, after.log.last_index()));
            }
            _ => {}
        }
        for effect in &call.effects {
            match (&effect.kind, &call.after) {
                (EffectKind::Answer(read), _) => self.has_answered |= self.reads.contains(read),
                (&EffectKind::Apply(index, _), Ok(after)) => {
                    let entry = after.log.term_at(index).map(|term| (term, index));
                    self.has_applied |= entry.is_some_and(|it| self.appended.contains(&it));
                }
                _ => {}
            }
        }
    }
}

/// Watches the recovery phase.
pub(crate) struct GoalChecker {
    goal: Stage,
    is_steady: bool,
    is_quiet: bool,
    deadline: Time,
    servers: Vec<ServerId>,
    requests: Requests,
    /// The leader that has reached the goal of a steady scenario, and its term.
    steady: Option<(ServerId, Term)>,
}

impl GoalChecker {
    /// Starts the check once the last step of the scenario has run.
    pub(crate) fn new(plan: &Plan, world: &World) -> GoalChecker {
        GoalChecker {
            goal: plan.goal,
            is_steady: plan.is_steady(),
            is_quiet: plan.is_quiet(),
            deadline: world.now().after_us(RECOVERY_LIMIT_US),
            servers: connected_majority(world),
            requests: Requests::default(),
            steady: None,
        }
    }

    pub(crate) fn on_call(&mut self, call: &Call) {
        self.requests.on_call(call);
    }

    /// Inspects the cluster after an event.
    pub(crate) fn status(&mut self, world: &World) -> GoalStatus {
        let is_over = world.next_time().is_none_or(|time| time > self.deadline);
        match (self.steady, self.check(world)) {
            (Some((leader, term)), _) if self.is_challenged(world, leader, term) => {
                let term = term.0;
                GoalStatus::Failed(world.now(), Problem::Unstable { leader, term })
            }
            (Some(_), _) if is_over => GoalStatus::Reached,
            (None, Ok(leader)) if self.is_steady => {
                self.steady = Some((leader.id(), leader.node().term()));
                self.deadline = world.now().after_us(STEADY_US);
                self.status(world)
            }
            (None, Ok(_)) => GoalStatus::Reached,
            (None, Err(_)) if is_over && self.is_led_from_outside(world) => GoalStatus::Excused,
            // The leader that responded to the client was replaced before it announced the commit.
            // Its successor cannot commit that entry without a new one (§5.4.2).
            (None, Err(Unmet::Append { .. })) if is_over && self.requests.has_applied => {
                GoalStatus::Excused
            }
            (None, Err(unmet)) if is_over => {
                let servers = self.servers.clone();
                GoalStatus::Failed(self.deadline, Problem::Stuck { servers, unmet })
            }
            _ => GoalStatus::Pending,
        }
    }

    /// Returns whether half of the time is over, and there is no leader.
    pub(crate) fn is_election_overdue(&self, world: &World) -> bool {
        world.now().after_us(RECOVERY_LIMIT_US / 2) > self.deadline
            && matches!(self.check(world), Err(Unmet::Leader))
    }

    /// Returns whether a leader that hears nothing still reaches the majority, and has not been
    /// replaced. Only CheckQuorum would end its term, which no stage requires.
    fn is_led_from_outside(&self, world: &World) -> bool {
        let mut leaders = world.hosts().iter().filter(|it| it.is_leader());
        leaders.any(|leader| {
            let follows = |it: &Host| {
                let link = world.link(leader.id(), it.id());
                it.node().term() == leader.node().term() && link.is_some_and(|link| !link.cut)
            };
            !self.servers.contains(&leader.id()) && self.hosts(world).all(follows)
        })
    }

    fn hosts<'a>(&self, world: &'a World) -> impl Iterator<Item = &'a Host> {
        self.servers.iter().filter_map(|&id| world.host(id))
    }

    fn is_challenged(&self, world: &World, leader: ServerId, term: Term) -> bool {
        let mut hosts = self.hosts(world);
        hosts.any(|it| it.node().term() != term || it.is_leader() != (it.id() == leader))
    }

    /// Returns the leader if the goal is reached.
    fn check<'a>(&self, world: &'a World) -> Result<&'a Host, Unmet> {
        let term = self.hosts(world).map(|it| it.node().term()).max();
        let is_current = |it: &&Host| it.is_leader() && Some(it.node().term()) == term;
        let host = self.hosts(world).find(is_current).ok_or(Unmet::Leader)?;
        let leader = host.id();
        let follows = |it: &&Host| {
            let node = it.node();
            (node.role(), Some(node.term()), node.leader()) == (Role::Follower, term, Some(leader))
        };
        let mut others = self.hosts(world).filter(|it| it.id() != leader);
        if self.goal >= Stage::Heartbeats
            && let Some(server) = others.find(|it| !follows(it)).map(Host::id)
        {
            return Err(Unmet::Follower { leader, server });
        }
        if self.goal >= Stage::Reads && !self.requests.has_answered {
            return Err(Unmet::Read { leader });
        }
        if self.goal >= Stage::Replication {
            self.check_command(world, host)?;
        }
        Ok(host)
    }

    fn check_command(&self, world: &World, host: &Host) -> Result<(), Unmet> {
        let has = |host: &Host, (term, index)| {
            host.node().log().term_at(Index(index)) == Some(Term(term))
        };
        let (leader, appended) = (host.id(), &self.requests.appended);
        // The client retries until it gets a response, so a later leader appends the command again.
        let is_current = |it: &&(u64, u64)| it.0 == host.node().term().0 && has(host, **it);
        let is_committed =
            |it: &&(u64, u64)| has(host, **it) && Index(it.1) <= host.node().commit_index();
        let current = appended.iter().find(is_current);
        let entry = appended.iter().find(is_committed).or(current).copied();
        // Without faults, a command must not wait for the client's retry to push it through.
        let newest = appended.last().copied().filter(|_| self.is_steady);
        let entry = newest.filter(|&it| has(host, it)).or(entry);
        let last = host.node().log().last();
        let entry = entry.or(self.is_quiet.then_some((last.term.0, last.index.0)));
        let entry @ (_, index) = entry.ok_or(Unmet::Append { leader })?;
        let find = |is_behind: &dyn Fn(&Host) -> bool| {
            let mut hosts = std::iter::once(host).chain(self.hosts(world));
            hosts.find(|it| is_behind(it)).map(Host::id)
        };
        if let Some(server) = find(&|it| !has(it, entry)) {
            return Err(Unmet::Replicate {
                leader,
                server,
                index,
            });
        }
        match find(&|it| it.node().last_applied() < Index(index)) {
            Some(_) if self.goal < Stage::Commit => Ok(()),
            Some(server)
                if world
                    .host(server)
                    .is_some_and(|it| it.node().commit_index().0 >= index) =>
            {
                Err(Unmet::Apply { server, index })
            }
            Some(server) => Err(Unmet::Commit {
                leader,
                server,
                index,
            }),
            None => Ok(()),
        }
    }
}

/// Returns the largest group of servers that can exchange messages with one of them.
fn connected_majority(world: &World) -> Vec<ServerId> {
    let ids = || world.hosts().iter().map(Host::id);
    let is_open = |from, to| world.link(from, to).is_none_or(|link| !link.cut);
    let group = |id| {
        ids()
            .filter(|&it| is_open(id, it) && is_open(it, id))
            .collect()
    };
    ids().map(group).max_by_key(Vec::len).unwrap_or_default()
}
