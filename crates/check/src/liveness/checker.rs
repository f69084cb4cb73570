//! Checks that a cluster recovers in time once its faults have ended: it elects a leader, commits
//! entries and brings its followers up to date.

use raftworks_core::{Index, Leave, ServerId, Term, Time};
use raftworks_sim::{Client, ClientId, Digest, HealedQuorum, Host, World};

use super::guarantee::Guarantee;
use super::{
    LivenessBounds, LivenessFailure, LivenessRequirement, LivenessVerdict, REQUIREMENTS,
    ReplicationLag, RequirementResult, operations,
};

/// Number of times a leaderless cluster must return to the same state to count as livelocked.
const LIVELOCK_RETURNS: u32 = 3;

/// Number of times that the election deadline starts over because a stable leader was lost for a
/// legitimate reason, such as its removal.
const MAX_RESTARTS: u32 = 3;

/// A leader that the healed quorum acknowledges.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct AcknowledgedLeader {
    leader: ServerId,
    term: Term,
    since: Time,
    /// Time since which the leader has not been transferring leadership.
    undisturbed_since: Time,
    /// Last log index of the leader at the time it was acknowledged.
    last: Index,
}

/// Checks that a cluster recovers, starting from the time its quorum is healed.
#[derive(Clone, Debug)]
pub struct LivenessChecker {
    guarantee: Guarantee,
    bounds: Option<LivenessBounds>,
    /// Time from which the election deadline counts, and the number of times it has started over.
    election_start: (Time, u32),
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
        let healed = world.healed_quorum()?;
        let guarantee = Guarantee::of(world, healed);
        let bounds = guarantee.as_ref().and_then(|it| bounds_for(world, it));
        let mut liveness = LivenessChecker {
            guarantee: guarantee.unwrap_or_else(|| Guarantee {
                healthy: healed.clone(),
                stuck_disks: Vec::new(),
                keeps_leader: false,
            }),
            bounds,
            election_start: (world.now(), 0),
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
        self.guarantee.healthy.since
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
        if let Err(failure) = self.track_leader(world, bounds) {
            self.met_at[LivenessRequirement::StableLeader as usize] = None;
            return self.fail(world, LivenessRequirement::StableLeader, failure);
        }
        let Some(tenure) = self.tenure else {
            self.record_election_state(world);
            if now > self.election_start.0.after_us(bounds.leader_us) {
                let failure = self.no_leader_failure(world, bounds.leader_us);
                self.fail(world, LivenessRequirement::Leader, failure);
            }
            return;
        };
        if now >= tenure.undisturbed_since.after_us(bounds.stable_leader_us) {
            self.mark_met(LivenessRequirement::StableLeader, now);
        }
        if self.is_unmet(LivenessRequirement::Responses) && self.clients_progressed(world) {
            self.mark_met(LivenessRequirement::Responses, now);
        }
        if self.is_unmet(LivenessRequirement::Convergence) && self.converged(world, tenure) {
            self.mark_met(LivenessRequirement::Convergence, now);
        }
        let leader = world.host(tenure.leader);
        let configuration = leader.map(|host| host.node().configuration());
        if !configuration.is_some_and(|it| it.is_joint() && it.leave() == Leave::Automatic) {
            self.mark_met(LivenessRequirement::LeavesJoint, now);
        }
        self.conclude(world, tenure, bounds);
    }

    /// Decides the verdict if every requirement is met or one is overdue.
    fn conclude(&mut self, world: &World, tenure: AcknowledgedLeader, bounds: LivenessBounds) {
        let now = world.now();
        let mut observed = REQUIREMENTS
            .into_iter()
            .filter(|&it| it != LivenessRequirement::Operations);
        if !observed.any(|requirement| self.is_unmet(requirement)) {
            return self.check_operations(world, tenure);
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
            let leader = world.host(tenure.leader).into_iter();
            let hosts = leader.flat_map(|leader| self.guarantee.followers(world, leader));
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
        } else if self.is_unmet(LivenessRequirement::StableLeader)
            && late(tenure.since, 2 * bounds.stable_leader_us)
            && let Some(target) = world
                .host(tenure.leader)
                .and_then(|it| it.node().transfer_target())
        {
            let failure = LivenessFailure::Operation(super::Operation::AbortTransfer(target));
            self.fail(world, LivenessRequirement::StableLeader, failure);
        }
    }

    /// Checks the last requirement, if the cluster is sure to keep its leader in the meantime.
    fn check_operations(&mut self, world: &World, tenure: AcknowledgedLeader) {
        let leader = world
            .host(tenure.leader)
            .filter(|it| self.must_stay_leader(it));
        // The followers' lag may have changed since the check began.
        if let Some((leader, bounds)) = leader.zip(bounds_for(world, &self.guarantee)) {
            let limit_us = bounds.convergence_us + bounds.stable_leader_us;
            if let Err(failure) = operations::check(world, &self.guarantee, leader, limit_us) {
                return self.fail(world, LivenessRequirement::Operations, failure);
            }
            self.mark_met(LivenessRequirement::Operations, world.now());
        }
        self.decide(None);
    }

    /// Returns whether an established leader has no legitimate reason to step down.
    fn must_stay_leader(&self, leader: &Host) -> bool {
        let members = leader.node().configuration().members();
        let id = leader.id();
        self.guarantee.keeps_leader && members.is_some_and(|it| it.voters().contains(&id))
    }

    /// Tracks the leader that the healthy servers acknowledge. Until it is established, a leader may
    /// be lost again, as long as a new one emerges before the deadline.
    fn track_leader(
        &mut self,
        world: &World,
        bounds: LivenessBounds,
    ) -> Result<(), LivenessFailure> {
        let now = world.now();
        let mut hosts = world.hosts().iter();
        let current = hosts.find(|host| self.guarantee.acknowledges(world, host));
        if let Some(tenure) = &mut self.tenure {
            let continues =
                |it: &&Host| (it.id(), it.node().term()) == (tenure.leader, tenure.term);
            if let Some(leader) = current.filter(continues) {
                if leader.node().transfer_target().is_some() {
                    tenure.undisturbed_since = now;
                }
                return Ok(());
            }
            let (id, since) = (tenure.leader, tenure.undisturbed_since);
            let is_established = now >= since.after_us(bounds.established_us);
            if is_established && world.host(id).is_some_and(|it| self.must_stay_leader(it)) {
                return Err(LivenessFailure::Disrupted(id));
            }
            let restarts = self.election_start.1;
            if !self.is_unmet(LivenessRequirement::StableLeader) && restarts < MAX_RESTARTS {
                self.election_start = (now, restarts + 1);
            }
            self.tenure = None;
            self.met_at = [None; REQUIREMENTS.len()];
            self.client_targets = None;
        }
        if let Some(leader) = current {
            self.tenure = Some(AcknowledgedLeader {
                leader: leader.id(),
                term: leader.node().term(),
                since: now,
                undisturbed_since: now,
                last: leader.node().log().last().index,
            });
            self.mark_met(LivenessRequirement::Leader, now);
            let target = |client: &Client| {
                let in_flight = client.in_flight().len() as u64;
                client.completed() + in_flight + 1
            };
            self.client_targets = Some((now, world.clients().iter().map(target).collect()));
        }
        Ok(())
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
        let leader = world.host(tenure.leader).into_iter();
        let members = leader.flat_map(|leader| self.guarantee.followers(world, leader));
        let hosts: Vec<&Host> = members.collect();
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
        if has_disruptive_server(world, &self.guarantee) {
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
            since: self.guarantee.healthy.since,
            quorum: self.guarantee.healthy.servers.clone(),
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
        let hosts = self
            .guarantee
            .healthy
            .servers
            .iter()
            .filter_map(|&id| world.host(id));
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

/// Computes the time limits for the cluster's current state.
fn bounds_for(world: &World, guarantee: &Guarantee) -> Option<LivenessBounds> {
    let lag = replication_lag(world, &guarantee.healthy);
    LivenessBounds::compute(world.settings(), &guarantee.healthy, &lag)
}

/// Returns whether a removed server keeps starting elections, with neither pre-vote nor leader
/// stickiness to protect the others (dissertation 4.2.3).
fn has_disruptive_server(world: &World, guarantee: &Guarantee) -> bool {
    let ids = guarantee
        .healthy
        .servers
        .iter()
        .chain(&guarantee.stuck_disks);
    let hosts = || ids.clone().filter_map(|&id| world.host(id));
    let latest = hosts().max_by_key(|host| host.node().commit_index());
    let removed = |host: &Host| {
        let excluded =
            latest.is_some_and(|excluded| !excluded.node().configuration().contains(host.id()));
        excluded && host.node().may_campaign() && !host.node().config().pre_vote
    };
    let is_disruptable = |host: &Host| !host.node().config().leader_stickiness;
    hosts().any(removed) && hosts().any(is_disruptable)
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
