//! Checks that the recovery phase reaches the goal of the stage.

use std::collections::BTreeSet;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, Index, Role, ServerId, Term, Time};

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
    /// `server` lacks the entry of `leader` at `index`. That entry has a command from the recovery
    /// phase or, if no client is active, is the leader's last.
    Replicate {
        leader: ServerId,
        server: ServerId,
        index: u64,
    },
    /// The `commitIndex` of `server`, which may be `leader`, is below the `index` of the entry
    /// that the connected majority has replicated.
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
    /// The goal was not reached by this deadline.
    Stuck(Time, Problem),
    /// The latest event has challenged the leader of a steady scenario.
    Unstable(Problem),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct EntryId {
    term: u64,
    index: u64,
}

/// The client requests of the recovery phase.
#[derive(Default)]
struct Requests {
    reads: BTreeSet<u64>,
    /// Whether a server has answered one of `reads`.
    has_answered: bool,
    /// The entry of each command that was accepted.
    appended: BTreeSet<EntryId>,
    /// Whether a server has applied one of `appended`, so that the client may have stopped
    /// retrying.
    has_applied: bool,
}

impl Requests {
    fn on_call(&mut self, call: &Call) {
        match (&call.trigger, &call.after) {
            (Trigger::ClientRead(read), _) => {
                self.reads.insert(*read);
            }
            (Trigger::ClientRequest(_), Ok(after)) if call.result == true => {
                self.appended.insert(EntryId {
                    term: after.term,
                    index: after.log.last_index(),
                });
            }
            _ => {}
        }

        for effect in &call.effects {
            match (&effect.kind, &call.after) {
                (EffectKind::Answer(read), _) => self.has_answered |= self.reads.contains(read),
                (&EffectKind::Apply(index, _), Ok(after)) => {
                    let entry = after.log.term_at(index).map(|term| EntryId { term, index });
                    self.has_applied |= entry.is_some_and(|entry| self.appended.contains(&entry));
                }
                _ => {}
            }
        }
    }
}

/// Watches the recovery phase.
///
/// It first waits for the goal. In a *steady* scenario, a second period follows, in which the
/// leader that has reached the goal must keep its term.
pub(crate) struct GoalChecker {
    goal: Stage,
    is_steady: bool,
    /// See [`StageScenario::is_quiet`](crate::trial::StageScenario::is_quiet).
    is_quiet: bool,
    /// The end of the current period.
    deadline: Time,
    /// The connected majority.
    servers: Vec<ServerId>,
    requests: Requests,
    /// The leader that has reached the goal, and its term. It is set only in the second period.
    steady: Option<(ServerId, Term)>,
}

impl GoalChecker {
    /// Starts the check once the last step of the scenario has run.
    pub(crate) fn new(plan: &Plan, world: &ScenarioWorld) -> GoalChecker {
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

    pub(crate) fn on_event(&mut self, world: &ScenarioWorld) -> GoalStatus {
        if let Some((leader, term)) = self.steady {
            return self.steady_status(world, leader, term);
        }

        match self.check(world) {
            Ok(leader) if self.is_steady => {
                let term = leader.node().term();
                self.steady = Some((leader.id(), term));
                self.deadline = world.now().after_us(STEADY_US);
                self.steady_status(world, leader.id(), term)
            }
            Ok(_) => GoalStatus::Reached,
            Err(unmet) if self.is_period_over(world) => self.status_at_deadline(world, unmet),
            Err(_) => GoalStatus::Pending,
        }
    }

    fn is_period_over(&self, world: &ScenarioWorld) -> bool {
        world.next_time().is_none_or(|time| time > self.deadline)
    }

    fn steady_status(&self, world: &ScenarioWorld, leader: ServerId, term: Term) -> GoalStatus {
        if self.is_challenged(world, leader, term) {
            GoalStatus::Unstable(Problem::Unstable {
                leader,
                term: term.0,
            })
        } else if self.is_period_over(world) {
            GoalStatus::Reached
        } else {
            GoalStatus::Pending
        }
    }

    fn status_at_deadline(&self, world: &ScenarioWorld, unmet: Unmet) -> GoalStatus {
        if self.is_led_from_outside(world) {
            return GoalStatus::Excused;
        }

        // The leader that responded to the client was replaced before it announced the commit.
        // Its successor cannot commit that entry without a new one (§5.4.2).
        if matches!(unmet, Unmet::Append { .. }) && self.requests.has_applied {
            return GoalStatus::Excused;
        }

        let servers = self.servers.clone();
        GoalStatus::Stuck(self.deadline, Problem::Stuck { servers, unmet })
    }

    /// Returns whether half of the time is over, and there is no leader.
    pub(crate) fn is_election_overdue(&self, world: &ScenarioWorld) -> bool {
        world.now().after_us(RECOVERY_LIMIT_US / 2) > self.deadline
            && matches!(self.check(world), Err(Unmet::Leader))
    }

    /// Returns whether a leader that hears nothing still reaches the majority, and has not been
    /// replaced. Only CheckQuorum would end its term, which no stage requires.
    fn is_led_from_outside(&self, world: &ScenarioWorld) -> bool {
        world
            .hosts()
            .iter()
            .filter(|host| host.is_leader())
            .any(|leader| {
                let follows = |host: &Host| {
                    let link = world.link(leader.id(), host.id());
                    host.node().term() == leader.node().term() && link.is_some_and(|link| !link.cut)
                };
                !self.servers.contains(&leader.id()) && self.hosts(world).all(follows)
            })
    }

    fn hosts<'a>(&self, world: &'a ScenarioWorld) -> impl Iterator<Item = &'a Host> {
        self.servers.iter().filter_map(|&id| world.host(id))
    }

    fn is_challenged(&self, world: &ScenarioWorld, leader: ServerId, term: Term) -> bool {
        self.hosts(world)
            .any(|host| host.node().term() != term || host.is_leader() != (host.id() == leader))
    }

    /// Returns the leader if the goal is reached.
    fn check<'a>(&self, world: &'a ScenarioWorld) -> Result<&'a Host, Unmet> {
        // A leader of an earlier term is about to be deposed.
        let term = self.hosts(world).map(|host| host.node().term()).max();
        let is_current = |host: &&Host| host.is_leader() && Some(host.node().term()) == term;
        let leader = self.hosts(world).find(is_current).ok_or(Unmet::Leader)?;

        if self.goal >= Stage::Heartbeats {
            self.check_followers(world, leader)?;
        }
        if self.goal >= Stage::Reads && !self.requests.has_answered {
            return Err(Unmet::Read {
                leader: leader.id(),
            });
        }
        if self.goal >= Stage::Replication {
            self.check_command(world, leader)?;
        }
        Ok(leader)
    }

    fn check_followers(&self, world: &ScenarioWorld, leader: &Host) -> Result<(), Unmet> {
        for host in self.hosts(world).filter(|host| host.id() != leader.id()) {
            let node = host.node();
            let follows = node.role() == Role::Follower
                && node.term() == leader.node().term()
                && node.leader() == Some(leader.id());
            if !follows {
                return Err(Unmet::Follower {
                    leader: leader.id(),
                    server: host.id(),
                });
            }
        }
        Ok(())
    }

    /// Checks that the connected majority has the awaited entry and, if the goal includes commits,
    /// has applied it.
    fn check_command(&self, world: &ScenarioWorld, leader_host: &Host) -> Result<(), Unmet> {
        let leader = leader_host.id();
        let Some(entry @ EntryId { index, .. }) = self.awaited_entry(leader_host) else {
            return Err(Unmet::Append { leader });
        };
        // The leader comes first, because its followers cannot get ahead of it.
        let hosts = || std::iter::once(leader_host).chain(self.hosts(world));

        if let Some(host) = hosts().find(|host| !has_entry(host, entry)) {
            let server = host.id();
            return Err(Unmet::Replicate {
                leader,
                server,
                index,
            });
        }

        if self.goal < Stage::Commit {
            return Ok(());
        }
        let Some(host) = hosts().find(|host| host.node().last_applied() < Index(index)) else {
            return Ok(());
        };
        let server = host.id();
        if host.node().commit_index() < Index(index) {
            return Err(Unmet::Commit {
                leader,
                server,
                index,
            });
        }
        Err(Unmet::Apply { server, index })
    }

    /// Returns the entry of `leader` that must reach the connected majority, if it has one yet.
    fn awaited_entry(&self, leader: &Host) -> Option<EntryId> {
        let node = leader.node();
        let appended = &self.requests.appended;

        // Without faults, a command must not wait for the client's retry to push it through.
        if self.is_steady
            && let Some(&newest) = appended.last()
            && has_entry(leader, newest)
        {
            return Some(newest);
        }

        let stored = || {
            appended
                .iter()
                .copied()
                .filter(|&entry| has_entry(leader, entry))
        };
        if let Some(committed) = stored().find(|entry| Index(entry.index) <= node.commit_index()) {
            return Some(committed);
        }

        // An entry from an earlier term may never be committed (§5.4.2). The client retries until
        // it gets a response, so this leader appends the command again.
        if let Some(current) = stored().find(|entry| Term(entry.term) == node.term()) {
            return Some(current);
        }

        // No client writes in a quiet scenario, so the existing log must spread.
        if self.is_quiet {
            let last = node.log().last();
            return Some(EntryId {
                term: last.term.0,
                index: last.index.0,
            });
        }
        None
    }
}

fn has_entry(host: &Host, EntryId { term, index }: EntryId) -> bool {
    host.node().log().term_at(Index(index)) == Some(Term(term))
}

/// Returns the largest group of servers that can exchange messages with one of them.
fn connected_majority(world: &ScenarioWorld) -> Vec<ServerId> {
    let ids = || world.hosts().iter().map(Host::id);
    let is_open = |from, to| world.link(from, to).is_none_or(|link| !link.cut);
    let group = |id| {
        ids()
            .filter(|&peer| is_open(id, peer) && is_open(peer, id))
            .collect()
    };
    ids().map(group).max_by_key(Vec::len).unwrap_or_default()
}
