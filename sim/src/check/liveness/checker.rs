//! Checks that a cluster recovers in time once its faults have ended: it elects a leader, commits
//! entries and brings its followers up to date.

use raftworks_core::{Index, ServerId, Term, Time};

use super::{
    LivenessBounds, LivenessFailure, LivenessRequirement, LivenessVerdict, REQUIREMENTS,
    ReplicationLag, RequirementResult,
};
use crate::client::{Client, ClientId};
use crate::fault::HealedQuorum;
use crate::node::host::Host;
use crate::replay::digest::Digest;
use crate::world::World;

/// Number of times a leaderless cluster must return to the same state to count as livelocked.
const LIVELOCK_RETURNS: u32 = 3;

/// A leader that the healed quorum acknowledges.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct AcknowledgedLeader {
    leader: ServerId,
    term: Term,
    since: Time,
    /// Last log index of the leader at the time it was acknowledged.
    last: Index,
}

/// Checks that a cluster recovers, starting from the time its quorum is healed.
#[derive(Clone, Debug)]
pub struct LivenessChecker {
    healed: HealedQuorum,
    bounds: Option<LivenessBounds>,
    tenure: Option<AcknowledgedLeader>,
    /// Time from which client requests count, and the number of operations each client must
    /// complete to be sure that one was sent after that time.
    client_targets: Option<(Time, Vec<u64>)>,
    met_at: [Option<Time>; REQUIREMENTS.len()],
    /// Hash of the cluster state at the start of each election, and the number of times it
    /// occurred.
    election_states: Vec<(u64, u32)>,
    latest_term: Term,
    verdict: Option<LivenessVerdict>,
}

impl LivenessChecker {
    /// Starts checking a cluster whose quorum has just been healed. Returns `None` if no quorum is
    /// healed.
    pub fn new(world: &World) -> Option<LivenessChecker> {
        let healed = world.healed_quorum()?.clone();
        let replication_lag = replication_lag(world, &healed);
        let bounds = LivenessBounds::compute(world.settings(), &healed, &replication_lag);
        let mut liveness = LivenessChecker {
            healed,
            bounds,
            tenure: None,
            client_targets: None,
            met_at: [None; REQUIREMENTS.len()],
            election_states: Vec::new(),
            latest_term: Term(0),
            verdict: None,
        };
        liveness.observe(world);
        Some(liveness)
    }

    /// Returns the time at which the quorum was healed.
    pub fn since(&self) -> Time {
        self.healed.since
    }

    /// Returns the time limits for recovery, or `None` if recovery is not guaranteed.
    pub fn bounds(&self) -> Option<LivenessBounds> {
        self.bounds
    }

    /// Returns the verdict, or `None` if it is still undecided.
    pub fn verdict(&self) -> Option<&LivenessVerdict> {
        self.verdict.as_ref()
    }

    /// Inspects the cluster after an event, and returns the verdict once it is decided.
    pub fn observe(&mut self, world: &World) -> Option<&LivenessVerdict> {
        if self.verdict.is_none() {
            self.update(world);
        }
        self.verdict.as_ref()
    }

    fn update(&mut self, world: &World) {
        let Some(bounds) = self.bounds else {
            return self.decide(None);
        };
        let now = world.now();
        self.track_leader(world);
        let Some(tenure) = self.tenure else {
            self.record_election_state(world);
            if now > self.healed.since.after_us(bounds.leader_us) {
                let failure = self.no_leader_failure(world, bounds.leader_us);
                self.fail(world, LivenessRequirement::Leader, failure);
            }
            return;
        };
        if now >= tenure.since.after_us(bounds.stable_leader_us) {
            self.mark_met(LivenessRequirement::StableLeader, now);
        }
        if self.is_unmet(LivenessRequirement::Responses) && self.clients_progressed(world) {
            self.mark_met(LivenessRequirement::Responses, now);
        }
        if self.is_unmet(LivenessRequirement::Convergence) && self.converged(world, tenure) {
            self.mark_met(LivenessRequirement::Convergence, now);
        }
        let leader = world.host(tenure.leader);
        let joint = leader.is_some_and(|host| host.node().configuration().is_joint());
        if !joint {
            self.mark_met(LivenessRequirement::LeavesJoint, now);
        }
        self.conclude(world, tenure, bounds);
    }

    /// Decides the verdict if every requirement is met or one is overdue.
    fn conclude(&mut self, world: &World, tenure: AcknowledgedLeader, bounds: LivenessBounds) {
        let now = world.now();
        if self.met_at.iter().all(Option::is_some) {
            return self.decide(None);
        }
        let late = |from: Time, us: u64| now > from.after_us(us);
        let asked = self
            .client_targets
            .as_ref()
            .map_or(tenure.since, |(since, _)| *since);
        let clients = world.settings().clients.iter();
        let think_time_us = clients
            .map(|client| client.think_time.max_us)
            .max()
            .unwrap_or(0);
        if self.is_unmet(LivenessRequirement::Responses)
            && late(asked, bounds.response_us * 2 + think_time_us)
        {
            let within_us = bounds.response_us;
            self.fail(
                world,
                LivenessRequirement::Responses,
                LivenessFailure::Responses {
                    since: asked,
                    within_us,
                },
            );
        } else if self.is_unmet(LivenessRequirement::Convergence)
            && late(tenure.since, bounds.convergence_us)
        {
            let hosts = self.healed.servers.iter().filter_map(|&id| world.host(id));
            let applied = hosts.map(|host| (host.id(), host.node().last_applied()));
            let failure = LivenessFailure::Convergence {
                last: tenure.last,
                applied: applied.collect(),
            };
            self.fail(world, LivenessRequirement::Convergence, failure);
        } else if self.is_unmet(LivenessRequirement::LeavesJoint)
            && late(tenure.since, bounds.convergence_us + bounds.response_us)
        {
            let failure = LivenessFailure::LeavesJoint(tenure.leader);
            self.fail(world, LivenessRequirement::LeavesJoint, failure);
        }
    }

    /// Tracks the leader that the healed quorum acknowledges. A leader may be lost again, as long
    /// as a new one emerges before the deadline.
    fn track_leader(&mut self, world: &World) {
        let now = world.now();
        match self.tenure {
            Some(tenure) if leads_term(world, tenure.leader, tenure.term) => {}
            Some(_) if self.is_unmet(LivenessRequirement::StableLeader) => {
                self.tenure = None;
                self.met_at = [None; REQUIREMENTS.len()];
                self.client_targets = None;
            }
            // The leader was stable for long enough, so its successor takes over the remaining
            // requirements.
            Some(tenure) => {
                if let Some(leader) = acknowledged_leader(world, &self.healed.servers) {
                    self.tenure = Some(AcknowledgedLeader {
                        leader: leader.0,
                        term: leader.1,
                        ..tenure
                    });
                }
            }
            None => {}
        }
        if self.tenure.is_none()
            && let Some((leader, term)) = acknowledged_leader(world, &self.healed.servers)
        {
            let host = world.host(leader);
            self.tenure = Some(AcknowledgedLeader {
                leader,
                term,
                since: now,
                last: host.map_or(Index::ZERO, |host| host.node().log().last().index),
            });
            self.mark_met(LivenessRequirement::Leader, now);
            let target = |client: &Client| {
                let in_flight = client.in_flight().len() as u64;
                client.completed() + in_flight + 1
            };
            self.client_targets = Some((now, world.clients().iter().map(target).collect()));
        }
    }

    /// Returns whether every automatic client has completed an operation that it sent after the
    /// leader was acknowledged.
    fn clients_progressed(&self, world: &World) -> bool {
        let Some((_, target)) = &self.client_targets else {
            return false;
        };
        let mut pairs = world.clients().iter().zip(target);
        pairs.all(|(client, &target)| client.id() == ClientId::USER || client.completed() >= target)
    }

    fn converged(&self, world: &World, tenure: AcknowledgedLeader) -> bool {
        let members = members(world, &self.healed.servers, tenure.leader);
        let hosts: Vec<&Host> = members.filter(|host| has_state_machine(host)).collect();
        let states = hosts.iter().map(|host| {
            let mut digest = Digest::new();
            for byte in host.store().image(true) {
                digest.add(u64::from(byte));
            }
            (host.node().last_applied(), digest.value())
        });
        let reached = hosts
            .iter()
            .all(|host| host.node().last_applied() >= tenure.last);
        if !reached {
            return false;
        }
        let states: Vec<(Index, u64)> = states.collect();
        let differ = |a: &(Index, u64), b: &(Index, u64)| a.0 == b.0 && a.1 != b.1;
        !states.iter().any(|a| states.iter().any(|b| differ(a, b)))
    }

    fn is_unmet(&self, requirement: LivenessRequirement) -> bool {
        self.met_at[requirement as usize].is_none()
    }

    fn mark_met(&mut self, requirement: LivenessRequirement, now: Time) {
        self.met_at[requirement as usize].get_or_insert(now);
    }

    /// Fails an overdue requirement, unless a removed server is disrupting the cluster and no
    /// option protects against that.
    fn fail(&mut self, world: &World, requirement: LivenessRequirement, failure: LivenessFailure) {
        if has_disruptive_server(world, &self.healed.servers) {
            self.bounds = None;
            return self.decide(None);
        }
        self.decide(Some((requirement, failure)));
    }

    fn decide(&mut self, mut failure: Option<(LivenessRequirement, LivenessFailure)>) {
        let guaranteed = self.bounds.is_some();
        let checked = REQUIREMENTS.iter().zip(self.met_at).filter(|_| guaranteed);
        let mut results: Vec<RequirementResult> = Vec::new();
        for (&requirement, met_at) in checked {
            let late = failure.take_if(|(late, _)| *late == requirement);
            if met_at.is_some() || late.is_some() {
                results.push(RequirementResult {
                    requirement,
                    met_at,
                    failure: late.map(|(_, failure)| failure),
                });
            }
        }
        self.verdict = Some(LivenessVerdict {
            since: self.healed.since,
            quorum: self.healed.servers.clone(),
            results,
            guaranteed,
        });
    }

    /// Records the cluster state when a new term begins, to detect livelock. Current terms are
    /// stored relative to the highest, so that states can repeat.
    fn record_election_state(&mut self, world: &World) {
        let hosts = || world.hosts().iter().filter(|host| host.is_up());
        let highest = hosts().map(|host| host.node().term()).max();
        let highest = highest.unwrap_or_default();
        if highest <= self.latest_term {
            return;
        }
        self.latest_term = highest;
        let mut state = Digest::new();
        for host in hosts() {
            let node = host.node();
            state.add_all(&[
                host.id().0,
                node.role() as u64,
                highest.0 - node.term().0,
                node.log().last().index.0,
                node.log().last().term.0,
                node.leader().map_or(0, |id| id.0),
            ]);
        }
        let state = state.value();
        match self
            .election_states
            .iter_mut()
            .find(|(other, _)| *other == state)
        {
            Some((_, times)) => *times += 1,
            None => self.election_states.push((state, 1)),
        }
    }

    fn no_leader_failure(&self, world: &World, within_us: u64) -> LivenessFailure {
        let returns = self.election_states.iter().map(|(_, times)| *times).max();
        let hosts = self.healed.servers.iter().filter_map(|&id| world.host(id));
        let roles = hosts.map(|host| (host.id(), host.node().role(), host.node().term()));
        LivenessFailure::Leader {
            within_us,
            returns: returns
                .filter(|times| *times > LIVELOCK_RETURNS)
                .map(|times| times - 1),
            roles: roles.collect(),
        }
    }
}

fn leads_term(world: &World, leader: ServerId, term: Term) -> bool {
    let host = world.host(leader);
    host.is_some_and(|host| host.is_leader() && host.node().term() == term)
}

/// Returns the healed servers that are in the leader's configuration.
fn members<'a>(
    world: &'a World,
    quorum: &'a [ServerId],
    leader: ServerId,
) -> impl Iterator<Item = &'a Host> {
    let is_member = move |id: &ServerId| {
        let host = world.host(leader);
        host.is_some_and(|host| host.node().configuration().contains(*id))
    };
    let ids = quorum.iter().copied().filter(is_member);
    ids.filter_map(|id| world.host(id))
}

/// Returns the healed leader with the highest term, if all healed members of its configuration
/// follow it.
fn acknowledged_leader(world: &World, quorum: &[ServerId]) -> Option<(ServerId, Term)> {
    let leaders = quorum
        .iter()
        .filter(|id| world.host(**id).is_some_and(Host::is_leader));
    let &leader = leaders.max_by_key(|id| world.host(**id).map(|host| host.node().term()))?;
    let term = world.host(leader)?.node().term();
    let follows = |host: &Host| {
        let node = host.node();
        node.term() == term && node.leader() == Some(leader)
    };
    let all = members(world, quorum, leader).all(|host| host.id() == leader || follows(host));
    all.then_some((leader, term))
}

/// Returns whether a removed server keeps starting elections, with neither pre-vote nor leader
/// stickiness to protect the others (dissertation 4.2.3).
fn has_disruptive_server(world: &World, quorum: &[ServerId]) -> bool {
    let hosts = || quorum.iter().filter_map(|&id| world.host(id));
    let latest = hosts().max_by_key(|host| host.node().commit_index());
    let removed = |host: &Host| {
        let excluded =
            latest.is_some_and(|excluded| !excluded.node().configuration().contains(host.id()));
        excluded && host.node().may_campaign() && !host.node().config().pre_vote
    };
    let is_disruptable = |host: &Host| !host.node().config().leader_stickiness;
    hosts().any(removed) && hosts().any(is_disruptable)
}

/// Returns whether the host has a complete state machine, which current and former witnesses do
/// not.
fn has_state_machine(host: &Host) -> bool {
    host.node().has_commands()
}

fn replication_lag(world: &World, healed: &HealedQuorum) -> ReplicationLag {
    let hosts = || world.hosts().iter();
    let last = hosts().map(|host| host.node().log().last().index.0).max();
    let quorum = || healed.servers.iter().filter_map(|&id| world.host(id));
    let min_applied = quorum().map(|host| host.node().last_applied().0).min();
    let image = hosts()
        .map(|host| host.store().image(true).len() as u64)
        .max();
    let candidates = || quorum().filter(|host| host.node().may_campaign());
    let requests_vote_from =
        |host: &Host, other: &Host| host.node().configuration().is_voter(other.id());
    let asymmetric_candidates = candidates().any(|host| {
        let mut others = candidates().filter(|other| other.id() != host.id());
        others.any(|other| !requests_vote_from(host, other))
    });
    ReplicationLag {
        asymmetric_candidates,
        entries: last.unwrap_or(0).saturating_sub(min_applied.unwrap_or(0)),
        snapshot_chunks: image.unwrap_or(0) / world.settings().options.chunk_bytes.max(1) + 1,
    }
}
