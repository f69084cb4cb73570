//! Checks that an external implementation recovers once its faults have ended.
//!
//! Another library may lack PreVote, CheckQuorum or a no-op entry, and may ignore a request without
//! a reply. The check therefore asks only for what any Raft can do. By one generous deadline, there
//! must be a leader, the pending writes must have completed, and the members must have caught up.
//! Only an endless loop of [refused requests](refusals) fails before that deadline.
//!
//! The user's linearizable read must complete too, but only under a leader that has committed a
//! command of its own. Without a no-op entry, a leader cannot serve reads any earlier (§8).
//!
//! Terms and roles are only the adapter's description. A completed write proves that there is a
//! leader, even if none is reported.
//!
//! Nothing is required in three cases in which Raft itself promises nothing:
//!
//! - No group of healthy servers is both fully connected and unreachable for all other servers.
//! - The largest such group is neither the whole cluster nor a quorum of one agreed configuration.
//! - A removed server keeps disrupting the others (dissertation §4.2.3).
//!
//! A narrow range of timeouts causes more split votes (§5.2), and gets a later deadline. With
//! almost fixed timeouts, they can repeat indefinitely. That excuses only a slow election. The
//! servers must still campaign, and a leader must still make progress.
//!
//! The *user* is the client that sends the scenario's own requests. Requests that reach a node are
//! [numbered](World::external_requests) in order of arrival. A leader has a [`Duty`] to answer them
//! once it has committed an entry of its term, and no other action has occurred for a while.

mod deadline;
mod healthy;
mod refusals;
mod time_limit;

use raftworks_core::{Index, Role, ServerId, Term, Time};
use raftworks_sim::host::ExternalNode;
use raftworks_sim::{Client, ClientId, Host, Invocation, PendingOperation, ReadMode, World};

use self::healthy::healthy_group;
use self::refusals::Refusals;
use self::time_limit::limit_us;
use super::{
    Excuse, LivenessFailure, LivenessRequirement, LivenessVerdict, Operation, RequirementResult,
};

/// The number of maximum election timeouts without an action after which a leader must answer every
/// request. Until then, it may still be busy with a transfer or a membership change.
const QUIET_ROUNDS: u64 = 4;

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
    refusals: Refusals,
    verdict: Option<LivenessVerdict>,
}

/// The first point at which there was a leader and the writes from before the start had completed.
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
    /// The number of requests before it began. A later command, once applied, counts as the
    /// leader's own.
    after: u64,
}

/// The state whose change reveals an election.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Leadership {
    Reported(ServerId, Term),
    /// No leader can be identified, which leaves only the sum of the healthy servers' terms.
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
            refusals: Refusals::default(),
            verdict: None,
        };

        // Without reported roles or a `user_target`, the check cannot tell that there is a leader.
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
                refusals: std::mem::take(&mut self.refusals),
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
                && self.is_settled(world, leader, written)
            {
                return self.decide(vec![
                    met(LivenessRequirement::Leader, written.time),
                    met(LivenessRequirement::Responses, written.time),
                    met(LivenessRequirement::Convergence, now),
                ]);
            }
        }

        if let Some(failure) = self.refusals.observe(world, &self.healthy) {
            self.fail(LivenessRequirement::Convergence, failure);
        } else if now > self.since.after_us(self.limit_us) {
            self.on_deadline(world);
        }
    }

    fn is_settled(&self, world: &World, leader: &Host, written: Written) -> bool {
        self.laggards(world, leader, written.index).next().is_none()
            && self.unanswered(leader).is_none()
            && self.owed_read(world).is_none()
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

    /// Returns whether a write from before the start is pending. Reads do not count, because a
    /// leader without a no-op entry cannot serve them until the next write. Clients that are
    /// colocated with a server are ignored.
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
    /// that has joined and keeps up with its terms does not list it as a voter.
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

    /// Ends the check without requiring anything.
    fn excuse(&mut self, excuse: Excuse) {
        self.verdict = Some(LivenessVerdict {
            excuse: Some(excuse),
            ..self.verdict_with(Vec::new())
        });
    }

    fn fail(&mut self, requirement: LivenessRequirement, failure: LivenessFailure) {
        self.decide(vec![RequirementResult {
            requirement,
            met_at: None,
            failure: Some(failure),
        }]);
    }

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
