//! Checks that an external implementation recovers once its faults have ended.
//!
//! Another library may lack PreVote, CheckQuorum or a no-op entry, and may ignore a request without
//! a reply. The check therefore asks only for what any Raft can do. By one generous deadline, there
//! must be a leader, the pending writes must have completed, and the members must have caught up.
//!
//! The user's linearizable read must complete too, but only under a leader that has committed a
//! command of its own. Without a no-op entry, a leader cannot serve reads any earlier (§8).
//!
//! Terms and roles are only the adapter's description. A completed write proves that there is a
//! leader, even if none is reported.
//!
//! Nothing is required in three cases in which Raft itself promises nothing:
//!
//! - The healthy servers are not fully connected, or a faulty one can still send to them.
//! - Some servers are faulty, and the healthy ones are not a quorum of one agreed configuration.
//! - A removed server keeps disrupting the others (dissertation §4.2.3).
//!
//! A narrow range of timeouts causes more split votes (§5.2), and gets a later deadline. With
//! almost fixed timeouts, they can repeat indefinitely. That excuses only a slow election. The
//! servers must still campaign, and a leader must still make progress.
//!
//! The *user* is the client that sends the scenario's own requests. Requests that reach a node are
//! [numbered](World::external_requests) in order of arrival. A leader has a [`Duty`] to answer them
//! once it has committed an entry of its term, and no other action has occurred for a while.

use raftworks_core::{Config, Index, Role, ServerId, Term, Time};
use raftworks_sim::host::ExternalNode;
use raftworks_sim::{
    Client, ClientId, Host, Invocation, PendingOperation, ReadMode, SimNode, World,
};

use super::guarantee::has_healthy_disk;
use super::{
    Excuse, LivenessFailure, LivenessRequirement, LivenessVerdict, Operation, RequirementResult,
};

/// The number of maximum election timeouts that a cluster gets to elect a leader.
const ELECTION_ROUNDS: u64 = 30;

/// The largest ratio of the shortest election timeout to the width of the range that guarantees a
/// leader. A healed latency is at most 1% of that timeout, so such a range spans ten latencies.
const MAX_NARROWNESS: u64 = 10;

/// The number of maximum election timeouts without an action after which a leader must answer every
/// request. Until then, it may still be busy with a transfer or a membership change.
const QUIET_ROUNDS: u64 = 4;

/// The most entries for which the time limit allows a follower to catch up. The number of entries
/// is a node's own claim, so it must not make the check endless.
const MAX_CATCH_UP_ENTRIES: u64 = 10_000;

/// The liveness check for one stretch of a recovery phase without further actions.
#[derive(Clone, Debug)]
pub(super) struct ExternalLiveness {
    /// The start of the check. The deadline is `limit_us` later.
    since: Time,
    limit_us: u64,
    /// The servers that must make progress. See [`healthy_group`].
    healthy: Vec<ServerId>,
    /// The sequence number of each client's latest operation at the start.
    sequences: Vec<u64>,
    /// The number of operations that the user must have completed to prove that there is a leader.
    user_target: Option<u64>,
    /// The last time at which a quorum followed a leader.
    led_at: Option<Time>,
    /// The total time for which a quorum has followed a leader.
    led_us: u64,
    /// The time of the previous event.
    observed_at: Time,
    /// The sum of the healthy servers' terms, which changes with every election.
    term_sum: u64,
    /// The last time at which that sum changed.
    new_term_at: Option<Time>,
    /// Set once there is a leader, and the writes from before the start have completed.
    written: Option<Written>,
    /// The highest term in which a healthy server has been seen as a candidate.
    highest_term: Term,
    /// The last time at which a removed server started an election.
    disrupted_at: Option<Time>,
    /// The time of the last action other than a request.
    quiet_since: Time,
    duty: Option<Duty>,
    tenure: Option<Tenure>,
    verdict: Option<LivenessVerdict>,
}

/// The point at which the writes from before the start had completed.
#[derive(Clone, Copy, Debug)]
struct Written {
    time: Time,
    /// The leader's applied index then, which the other members must reach.
    index: Index,
}

/// The requests that an established leader must answer: those numbered `after + 1..=until`. They
/// are tracked at the node, because a client's retry would hide a missing answer.
#[derive(Clone, Copy, Debug)]
struct Duty {
    leader: ServerId,
    term: Term,
    /// The highest number of a request that was pending when the leader became established.
    after: u64,
    /// The highest number that was pending when the writes from before the start had completed.
    /// Clients keep sending requests, so the duty needs an end. While this is `None`, it is empty.
    until: Option<u64>,
}

/// A period without a change of the leader.
#[derive(Clone, Copy, Debug)]
struct Tenure {
    leadership: Leadership,
    /// The number of requests before it began. Any later command is in an entry of the leader's
    /// term.
    after: u64,
}

/// The state whose change reveals an election.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Leadership {
    Reported(ServerId, Term),
    /// No leader is reported, which leaves only the sum of the healthy servers' terms.
    Unreported {
        term_sum: u64,
    },
}

impl ExternalLiveness {
    /// Starts the check, or returns `None` if the recovery phase has not begun.
    pub(super) fn new(world: &World) -> Option<ExternalLiveness> {
        ExternalLiveness::with_target(world, user_target(world))
    }

    fn with_target(world: &World, user_target: Option<u64>) -> Option<ExternalLiveness> {
        let healthy = healthy_group(world, &world.healed_quorum()?.servers);
        let mut check = ExternalLiveness {
            since: world.now(),
            limit_us: limit_us(world),
            healthy,
            sequences: world
                .clients()
                .iter()
                .map(|client| client.sequence)
                .collect(),
            user_target,
            led_at: None,
            led_us: 0,
            observed_at: world.now(),
            term_sum: 0,
            new_term_at: None,
            written: None,
            highest_term: Term(0),
            disrupted_at: None,
            quiet_since: world.now(),
            duty: None,
            tenure: None,
            verdict: None,
        };

        // Without reported roles or a write to wait for, nothing could show that there is a leader.
        if !reports_status(world) && check.user_target.is_none() {
            check.decide_unobservable();
        } else if !check.has_quorum(world) {
            check.excuse(Excuse::NoQuorum);
        }
        Some(check)
    }

    /// Starts over after a client's request, so that the check waits for that one too.
    pub(super) fn restart(&mut self, world: &World) {
        // A read is owed only after a command, which has already proved that there is a leader.
        let proved = self.owed_read(world).map(|_| user(world).completed());
        if let Some(check) = ExternalLiveness::with_target(world, user_target(world).or(proved)) {
            *self = ExternalLiveness {
                tenure: self.tenure,
                quiet_since: self.quiet_since,
                duty: self.duty.map(|duty| Duty {
                    until: None,
                    ..duty
                }),
                ..check
            };
        }
    }

    pub(super) fn verdict(&self) -> Option<&LivenessVerdict> {
        self.verdict.as_ref()
    }

    /// Returns whether the leader has committed a command of its own, and so can serve reads (§8).
    pub(super) fn owes_reads(&self, world: &World) -> bool {
        self.tenure
            .is_some_and(|tenure| world.newest_applied_request() > tenure.after)
    }

    /// Returns the earliest time at which a new command can make the cluster owe reads.
    pub(super) fn established_at(&self, world: &World) -> Time {
        if self.leader(world).is_some() {
            return world.now();
        }

        // An election may go unseen, so wait until the last action can no longer cause one.
        let timeouts_us = self
            .hosts(world)
            .map(|host| host.node().config().election_timeout_max_us);
        let quiet_us = QUIET_ROUNDS * timeouts_us.max().unwrap_or(0);
        self.quiet_since.after_us(quiet_us).max(world.now())
    }

    /// Inspects the cluster after an event.
    pub(super) fn observe(&mut self, world: &World) {
        if self.verdict.is_some() {
            return;
        }

        let now = world.now();
        self.watch_for_disruption(world);
        // This reads `led_at` from the previous event, and updates the `term_sum` that the tenure
        // needs.
        self.watch_elections(world);

        let reported = self.leader(world);
        self.update_tenure(world, reported);
        if let Some(leader) = reported {
            self.led_at = Some(now);
            self.update_duty(leader, now);
        }

        if let Some(leader) = reported.or_else(|| self.presumed_leader(world)) {
            self.watch_writes(world, leader);
            if let Some(written) = self.written
                && self.laggards(world, leader, written.index).next().is_none()
                && self.unanswered(leader).is_none()
                && self.owed_read(world).is_none()
            {
                return self.decide(vec![
                    met(LivenessRequirement::Leader, written.time),
                    met(LivenessRequirement::Responses, written.time),
                    met(LivenessRequirement::Convergence, now),
                ]);
            }
        }

        if now > self.since.after_us(self.limit_us) {
            self.on_deadline(world);
        }
    }

    /// Notes when the writes from before the start have completed. Later requests are no part of
    /// the leader's duty.
    fn watch_writes(&mut self, world: &World, leader: &Host) {
        if self.written.is_some() || self.has_pending_write(world) {
            return;
        }

        self.written = Some(Written {
            time: world.now(),
            index: leader.node().last_applied(),
        });
        if let Some(duty) = &mut self.duty {
            duty.until = Some(highest_pending(leader));
        }
    }

    /// Decides whether a cluster that has not recovered in time has failed.
    fn on_deadline(&mut self, world: &World) {
        if self.is_recent(self.disrupted_at) {
            return self.excuse(Excuse::RemovedServer);
        }
        // A membership change may have ended the guarantee since the check began.
        if !self.has_quorum(world) {
            return self.excuse(Excuse::NoQuorum);
        }

        // The user's write may be queued behind a read, which need not complete unless it is owed.
        let shows_no_leader =
            !reports_status(world) && self.written.is_none() && self.owed_read(world).is_none();
        if shows_no_leader && !self.has_pending_write(world) {
            return self.decide_unobservable();
        }

        let has_fixed_timeout = |host: &Host| election_rounds(host.node().config()).is_none();
        if self.hosts(world).any(has_fixed_timeout) {
            // The time that the elections took does not count against their winner.
            if self.leader(world).is_some() && self.led_us < self.limit_us {
                return;
            }
            let may_campaign = shows_no_leader || self.is_recent(self.new_term_at);
            if may_campaign && self.led_us < self.limit_us / 2 {
                return self.excuse(Excuse::SlowElection);
            }
        }

        let (requirement, failure) = self.missed_requirement(world);
        self.decide(vec![RequirementResult {
            requirement,
            met_at: None,
            failure: Some(failure),
        }]);
    }

    /// Ends the tenure at any sign of an election, and begins the next as soon as possible.
    fn update_tenure(&mut self, world: &World, reported: Option<&Host>) {
        let leadership = match reported {
            Some(leader) => Leadership::Reported(leader.id(), leader.node().term()),
            None => Leadership::Unreported {
                term_sum: self.term_sum,
            },
        };
        self.tenure
            .take_if(|tenure| tenure.leadership != leadership);

        if self.tenure.is_none() && self.established_at(world) <= world.now() {
            let after = world.external_requests();
            self.tenure = Some(Tenure { leadership, after });
        }
    }

    /// Returns the user's pending read outside the log, if the cluster must complete it.
    fn owed_read<'a>(&self, world: &'a World) -> Option<&'a PendingOperation> {
        // A read that its client does not retry may have been lost or ignored before.
        let operation = user(world).blocking_operation()?;
        if operation.is_single_attempt || !self.owes_reads(world) {
            return None;
        }
        match operation.invocation {
            Invocation::Read {
                mode: ReadMode::Index,
                ..
            } => Some(operation),
            _ => None,
        }
    }

    /// Begins the duty of `leader` once it is established, and ends that of any other.
    fn update_duty(&mut self, leader: &Host, now: Time) {
        let node = leader.node();
        self.duty
            .take_if(|duty| (duty.leader, duty.term) != (leader.id(), node.term()));

        let quiet_us = QUIET_ROUNDS * node.config().election_timeout_max_us;
        // A leader cannot serve reads before it has committed an entry of its term (§8).
        let has_committed = node
            .log()
            .get(node.commit_index())
            .is_some_and(|entry| entry.term == node.term());
        if self.duty.is_none() && has_committed && now >= self.quiet_since.after_us(quiet_us) {
            self.duty = Some(Duty {
                leader: leader.id(),
                term: node.term(),
                after: highest_pending(leader),
                until: None,
            });
        }
    }

    /// Returns the kind of a request that `leader` must still answer, if there is one.
    fn unanswered(&self, leader: &Host) -> Option<Operation> {
        let duty = self.duty.filter(|duty| duty.leader == leader.id())?;
        let node = leader.node().external()?;
        let numbers = duty.after + 1..=duty.until?;

        if node
            .unanswered_proposals()
            .any(|number| numbers.contains(&number))
        {
            return Some(Operation::Write(duty.leader));
        }
        if node
            .unanswered_reads()
            .any(|number| numbers.contains(&number))
        {
            return Some(Operation::Read(duty.leader));
        }
        None
    }

    fn hosts<'a>(&'a self, world: &'a World) -> impl Iterator<Item = &'a Host> {
        self.healthy.iter().filter_map(|&id| world.host(id))
    }

    /// Returns whether the healthy servers suffice for progress.
    fn has_quorum(&self, world: &World) -> bool {
        self.healthy.len() == world.hosts().len() || self.is_agreed_quorum(world)
    }

    /// Returns whether the healthy servers all use one configuration, and are a quorum of it.
    fn is_agreed_quorum(&self, world: &World) -> bool {
        // A server that is still joining has no configuration to disagree with.
        let mut joined = self
            .hosts(world)
            .map(|host| host.node().configuration())
            .filter(|configuration| configuration.members().is_some());
        let Some(first) = joined.next() else {
            return false;
        };

        // With a declared `commit_quorum`, either kind of quorum can be the larger one.
        let is_healthy = |id| self.healthy.contains(&id);
        let is_quorum = first.missing(is_healthy).is_empty() && first.is_quorum(is_healthy);
        is_quorum && joined.all(|other| other == first)
    }

    /// Returns the only healthy leader of a term that a quorum of healthy servers shares.
    fn leader<'a>(&self, world: &'a World) -> Option<&'a Host> {
        let leaders = self
            .healthy
            .iter()
            .filter_map(|&id| world.host(id))
            .filter(|host| host.is_leader());
        let leader = leaders.clone().max_by_key(|host| host.node().term())?;

        let claimants = leaders.filter(|host| host.node().term() == leader.node().term());
        let follows = |id| {
            self.hosts(world)
                .any(|host| host.id() == id && host.node().term() == leader.node().term())
        };
        if claimants.count() > 1 || !leader.node().configuration().missing(follows).is_empty() {
            return None;
        }
        Some(leader)
    }

    /// Returns the server that has applied the most, once the user's write has completed.
    fn presumed_leader<'a>(&self, world: &'a World) -> Option<&'a Host> {
        if user(world).completed() < self.user_target? {
            return None;
        }
        self.healthy
            .iter()
            .filter_map(|&id| world.host(id))
            .max_by_key(|host| host.node().last_applied())
    }

    /// Returns whether a write from before the start is pending. Reads do not count, because a
    /// leader without a no-op entry cannot serve them until the next write.
    fn has_pending_write(&self, world: &World) -> bool {
        let is_waiting = |(client, &latest): (&Client, &u64)| {
            let is_old_write = |operation: &PendingOperation| {
                matches!(operation.invocation, Invocation::Command(_))
                    && operation.invocation.sequence() <= latest
            };
            client.settings().colocated_with.is_none()
                && client.in_flight().iter().any(is_old_write)
        };
        world.clients().iter().zip(&self.sequences).any(is_waiting)
    }

    /// Returns the healthy members of the leader's configuration that have not applied `index`.
    fn laggards<'a>(
        &'a self,
        world: &'a World,
        leader: &'a Host,
        index: Index,
    ) -> impl Iterator<Item = &'a Host> {
        self.hosts(world).filter(move |host| {
            leader.node().configuration().contains(host.id()) && host.node().last_applied() < index
        })
    }

    /// Adds up the time with a leader, and notes the start of a new term.
    fn watch_elections(&mut self, world: &World) {
        let now = world.now();
        if self.led_at == Some(self.observed_at) {
            self.led_us += now.0 - self.observed_at.0;
        }
        self.observed_at = now;

        let term_sum = self
            .hosts(world)
            .map(|host| host.node().term().0)
            .fold(0, u64::wrapping_add);
        if term_sum != self.term_sum {
            self.term_sum = term_sum;
            self.new_term_at = Some(now);
        }
    }

    /// Notes when a removed server starts an election. A candidate counts as removed if a server
    /// that keeps up with its terms does not list it as a voter.
    fn watch_for_disruption(&mut self, world: &World) {
        let is_new_candidate = |host: &&Host| {
            host.node().role() == Role::Candidate && host.node().term() > self.highest_term
        };
        let Some(candidate) = self.hosts(world).find(is_new_candidate) else {
            return;
        };
        let id = candidate.id();
        let term = candidate.node().term();

        // A server that is more than one term behind has not been adopting the candidate's terms.
        let is_disrupted = self.hosts(world).map(Host::node).any(|other| {
            let configuration = other.configuration();
            other.term().0 + 1 >= term.0
                && configuration.members().is_some()
                && !configuration.is_voter(id)
        });
        self.highest_term = term;
        if is_disrupted {
            self.disrupted_at = Some(world.now());
        }
    }

    /// Returns whether `time` is in the second half of the time limit.
    fn is_recent(&self, time: Option<Time>) -> bool {
        time > Some(self.since.after_us(self.limit_us / 2))
    }

    /// Returns a server that has left its configuration, and one that is behind and still counts
    /// it as a voter. If the first does not campaign, neither may be able to win (dissertation
    /// §4.2.2).
    fn removed_voter(&self, world: &World) -> Option<(ServerId, ServerId)> {
        let reports_log = world.capabilities()?.reports_log;
        let commit = |host: &Host| host.node().commit_index();
        let is_older = |host: &Host, other: &Host| {
            if reports_log {
                return host.node().log().last() < other.node().log().last();
            }
            let last = |host: &Host| host.node().external().map(|node| node.status.last_index);
            (commit(host), last(host)) < (commit(other), last(other))
        };

        let pairs = self
            .hosts(world)
            .filter(|host| !host.node().configuration().is_voter(host.id()))
            .filter_map(|removed| {
                let behind = self.hosts(world).filter(|other| {
                    other.node().configuration().is_voter(removed.id()) && is_older(other, removed)
                });
                Some((removed, behind.max_by_key(|host| commit(host))?))
            });

        // Servers that were removed long ago also qualify, so prefer the best informed.
        let (removed, behind) = pairs.max_by_key(|(removed, _)| commit(removed))?;
        Some((removed.id(), behind.id()))
    }

    /// Returns the earliest stage of recovery that has failed, because the later ones depend on it.
    fn missed_requirement(&self, world: &World) -> (LivenessRequirement, LivenessFailure) {
        let owed_read = self.owed_read(world);
        if reports_status(world) && !self.is_recent(self.led_at) && owed_read.is_none() {
            let role = |host: &Host| (host.id(), host.node().role(), host.node().term());
            let failure = LivenessFailure::Leader {
                within_us: world.now().0 - self.led_at.unwrap_or(self.since).0,
                returns: None,
                roles: self.hosts(world).map(role).collect(),
                removed_voter: self.removed_voter(world),
            };
            return (LivenessRequirement::Leader, failure);
        }

        if let Some(read) = owed_read
            && !self.has_pending_write(world)
        {
            let server = self.leader(world).map_or(read.target, Host::id);
            let failure = LivenessFailure::Operation(Operation::Read(server));
            return (LivenessRequirement::Responses, failure);
        }

        let Some(Written { index: last, .. }) = self.written else {
            let failure = LivenessFailure::Responses {
                since: self.since,
                within_us: self.limit_us,
            };
            return (LivenessRequirement::Responses, failure);
        };

        if let Some(leader) = self.leader(world)
            && self.laggards(world, leader, last).next().is_none()
            && let Some(operation) = self.unanswered(leader)
        {
            return (
                LivenessRequirement::Responses,
                LivenessFailure::Operation(operation),
            );
        }

        let applied = self
            .hosts(world)
            .map(|host| (host.id(), host.node().last_applied()))
            .collect();
        let failure = LivenessFailure::Convergence { last, applied };
        (LivenessRequirement::Convergence, failure)
    }

    /// Ends the check without requiring anything.
    fn excuse(&mut self, excuse: Excuse) {
        self.verdict = Some(LivenessVerdict {
            excuse: Some(excuse),
            ..self.verdict_with(Vec::new())
        });
    }

    /// Ends the check because the run cannot show whether there is a leader.
    fn decide_unobservable(&mut self) {
        self.decide(Vec::new());
    }

    fn decide(&mut self, results: Vec<RequirementResult>) {
        self.verdict = Some(self.verdict_with(results));
    }

    fn verdict_with(&self, results: Vec<RequirementResult>) -> LivenessVerdict {
        LivenessVerdict {
            since: self.since,
            quorum: self.healthy.clone(),
            guaranteed: !results.is_empty(),
            excuse: None,
            results,
        }
    }
}

fn reports_status(world: &World) -> bool {
    world
        .capabilities()
        .is_some_and(|declared| declared.reports_status)
}

fn user(world: &World) -> &Client {
    &world.clients()[ClientId::USER.0 as usize]
}

/// Counts the user's completed and pending operations, if the last pending one is a command.
fn user_target(world: &World) -> Option<u64> {
    let user = user(world);
    let pending = user.current().into_iter().chain(user.queued());
    let (target, last) = (user.completed() + 1..).zip(pending).last()?;
    matches!(last.invocation, Invocation::Command(_)).then_some(target)
}

/// Returns the highest number of a request that `host` has not answered, or 0.
fn highest_pending(host: &Host) -> u64 {
    let pending = |node: &ExternalNode| {
        node.unanswered_proposals()
            .chain(node.unanswered_reads())
            .max()
    };
    host.node().external().and_then(pending).unwrap_or(0)
}

fn met(requirement: LivenessRequirement, time: Time) -> RequirementResult {
    RequirementResult {
        requirement,
        met_at: Some(time),
        failure: None,
    }
}

/// Returns the largest group of `healed` servers that have no fault, are fully connected
/// and receive from no other server. It is empty if there is no such group.
fn healthy_group(world: &World, healed: &[ServerId]) -> Vec<ServerId> {
    let running = || world.hosts().iter().filter(|host| host.is_running());
    let senders_to = |to: ServerId| -> Vec<ServerId> {
        let can_send = |&from: &ServerId| world.link(from, to).is_none_or(|link| !link.cut);
        running().map(Host::id).filter(can_send).collect()
    };
    let has_no_fault = |host: &Host| has_healthy_disk(host) && !host.is_apply_paused();
    let is_healthy = |id| healed.contains(&id) && world.host(id).is_some_and(has_no_fault);

    // If every member hears from exactly the group, it is both fully connected and closed.
    let qualifies = |group: &Vec<ServerId>| {
        group
            .iter()
            .all(|&id| is_healthy(id) && senders_to(id) == *group)
    };
    running()
        .map(|host| senders_to(host.id()))
        .filter(qualifies)
        .max_by_key(Vec::len)
        .unwrap_or_default()
}

/// Returns the number of rounds that elect a leader, or `None` if the timeouts are almost fixed.
fn election_rounds(config: &Config) -> Option<u64> {
    let min_us = config.election_timeout_min_us;
    let width_us = config.election_timeout_max_us - min_us;
    // A range of at least half the shortest timeout is normal. A narrower one gets more rounds.
    if 2 * width_us >= min_us {
        return Some(ELECTION_ROUNDS);
    }
    if MAX_NARROWNESS * width_us < min_us {
        return None;
    }
    Some(ELECTION_ROUNDS * min_us / width_us)
}

/// Returns the time limit. It allows for many split votes, a client that tries every server twice,
/// and a leader that probes and then sends only one entry per heartbeat.
fn limit_us(world: &World) -> u64 {
    let nodes = || world.hosts().iter().map(Host::node);
    let configs = || nodes().map(SimNode::config);

    let timeout_us = configs().map(|config| config.election_timeout_max_us).max();
    let rounds = configs().filter_map(election_rounds).max();
    let elections_us = rounds.unwrap_or(ELECTION_ROUNDS) * timeout_us.unwrap_or(0);

    let retry_us = world
        .clients()
        .iter()
        .map(|client| client.settings().timeout_us)
        .max();
    let retries_us = 2 * world.hosts().len() as u64 * retry_us.unwrap_or(0);

    let entries = nodes()
        .filter_map(SimNode::external)
        .map(|node| node.status.last_index.max(node.commit.max(node.applied).0))
        .max();
    let heartbeat_us = configs().map(|config| config.heartbeat_interval_us).max();
    let catch_up_us =
        2 * entries.unwrap_or(0).min(MAX_CATCH_UP_ENTRIES) * heartbeat_us.unwrap_or(0);

    elections_us + retries_us + catch_up_us
}
