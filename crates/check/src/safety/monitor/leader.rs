//! Records the requests that a leader sends and the responses that it receives, and checks what it
//! concludes from them: its commit index, its lease, and whether it may stay in office.
//!
//! A leader stamps its requests with a *round* number, which the responses echo. The round thus
//! tells how recent the request behind a response is.

use std::collections::VecDeque;

use raftworks_core::{
    Body, ChangeRefusal, Command as _, Config, Entry, Index, Members, Message, Mode, Quorums,
    Round, ServerId, Time,
};
use raftworks_sim::host::{CoreNode, NodeReply};
use raftworks_sim::{AdminRefusal, Command};

use super::elections::wakes_by;
use super::input::{Input, Outcome, Rpc, locked_out};
use super::snapshots::Transfer;
use super::{Monitor, Promise, Step};
use crate::safety::quorum::{ServerSet, server_bit};

/// Number of rounds whose send times are kept. An older round counts as the oldest one kept.
const MAX_ROUNDS: usize = 128;

const MILLION: u128 = 1_000_000;

/// A leader's exchange with one follower in the current term.
#[derive(Clone, Debug)]
pub(super) struct Follower {
    pub(super) id: ServerId,
    /// The highest index that the follower has reported as stored, or 0 if it has lost data.
    acknowledged: Index,
    /// The latest round that the follower has answered, and the time at which it was first sent.
    pub(super) round: Round,
    round_sent_at: Option<Time>,
    /// Time of the follower's last response, or else the time at which this record was created.
    heard_at: Time,
    /// The first round sent to the follower since `acknowledged` last advanced.
    round_after_ack: Option<Round>,
    catch_up: CatchUp,
    has_caught_up: bool,
    /// The data in the last request that had any.
    last_data: Option<Data>,
    /// Number of responses that reported missing data. Each justifies sending that data again.
    resends_allowed: u32,
    in_flight: VecDeque<InFlight>,
    /// Whether the leader has concluded that the follower lost acknowledged entries.
    regressed: bool,
    pub(super) transfer: Transfer,
}

/// The index that a follower must store next to catch up or keep up, and since when.
#[derive(Clone, Copy, Debug)]
struct CatchUp {
    target: Index,
    since: Time,
}

/// A pipelined request that is not acknowledged yet.
#[derive(Clone, Copy, Debug)]
struct InFlight {
    last: Index,
    bytes: u64,
}

/// The start of the data in a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Data {
    Entries { previous: Index },
    Chunk { last: Index, offset: u64 },
}

impl Follower {
    /// Creates the record of a follower that must catch up to index `target`.
    fn new(id: ServerId, target: Index, now: Time) -> Follower {
        Follower {
            id,
            acknowledged: Index::ZERO,
            round: Round(0),
            round_sent_at: None,
            heard_at: now,
            round_after_ack: None,
            catch_up: CatchUp { target, since: now },
            has_caught_up: false,
            last_data: None,
            resends_allowed: 0,
            in_flight: VecDeque::new(),
            regressed: false,
            transfer: Transfer::new(now),
        }
    }

    /// Records a response to a request of `round`, which was first sent at `sent_at`.
    #[inline]
    fn on_response(&mut self, round: Round, sent_at: Option<Time>, outcome: Outcome, now: Time) {
        self.heard_at = now;
        if !matches!(outcome, Outcome::Stored(_)) {
            self.resends_allowed += 1;
        }
        if round > self.round {
            self.round = round;
            self.round_sent_at = sent_at;
        }
    }

    /// Records that the follower has stored `index`, while the leader's log ends at `last`.
    fn on_stored(&mut self, index: Index, last: Index, now: Time, timeout_us: u64) {
        // Acknowledgments can arrive out of order.
        if index > self.acknowledged {
            self.acknowledged = index;
            self.round_after_ack = None;
        }
        self.in_flight.retain(|request| request.last > index);

        // A follower has caught up once it has the whole log, or once a round takes less than an
        // election timeout (dissertation §4.2.1).
        let CatchUp { target, since } = self.catch_up;
        if !self.has_caught_up && target <= self.acknowledged {
            self.has_caught_up = self.acknowledged >= last || now < since.after_us(timeout_us);
            if !self.has_caught_up {
                self.catch_up = CatchUp {
                    target: last,
                    since: now,
                };
            }
        }
    }

    /// Follows the leader's replication `mode`, and forgets what no longer holds in it.
    #[inline]
    fn on_mode_observed(&mut self, mode: Mode) {
        self.regressed = mode == Mode::Regressed;
        self.transfer.is_running = mode == Mode::Snapshot;
        if self.regressed {
            self.acknowledged = Index::ZERO;
        }
        if mode != Mode::Replicate {
            self.in_flight.clear();
        }
    }

    /// Returns whether the follower has caught up, and has kept up within `timeout_us` since.
    fn is_ready_to_vote(&self, now: Time, timeout_us: u64) -> bool {
        let CatchUp { target, since } = self.catch_up;
        let lags = self.acknowledged < target && since.after_us(timeout_us) <= now;
        let is_silent = self.heard_at.after_us(timeout_us) <= now;
        self.has_caught_up && !lags && !is_silent
    }

    /// Records that the heartbeat timer has fired, while the leader's log ends at `last`.
    fn on_heartbeat(&mut self, last: Index, now: Time, timeout_us: u64) {
        if !self.has_caught_up {
            return;
        }
        self.has_caught_up = self.is_ready_to_vote(now, timeout_us);
        if !self.has_caught_up || self.acknowledged >= self.catch_up.target {
            self.catch_up = CatchUp {
                target: last,
                since: now,
            };
        }
    }

    /// Records a request with `data`, and returns whether the leader had a reason to send it.
    /// A heartbeat or a read is no reason to repeat data.
    pub(super) fn on_data_sent(&mut self, data: Data) -> bool {
        if self.last_data.replace(data) != Some(data) {
            return true;
        }
        let is_allowed = self.resends_allowed > 0;
        self.resends_allowed = self.resends_allowed.saturating_sub(1);
        is_allowed
    }

    /// Returns whether rejecting `index` in `round` proves that the follower has lost data.
    fn has_lost(&self, index: Index, round: Round) -> bool {
        // A rejection from an earlier round may have been overtaken by the acknowledgment.
        index <= self.acknowledged && self.round_after_ack.is_some_and(|first| round > first)
    }
}

/// The record of a server's latest term as leader.
#[derive(Clone, Debug, Default)]
pub(super) struct Leadership {
    /// Index of the no-op entry that starts the term.
    pub(super) first_index: Index,
    /// Whether the server won the election in the current event. `Monitor::end_event` clears it.
    pub(super) just_elected: bool,
    pub(super) followers: Vec<Follower>,
    /// The time at which each recent round was first sent.
    rounds: VecDeque<(Round, Time)>,
    /// Size of the commands above the commit index. `check_admission` adds each accepted proposal,
    /// and `check_commit` subtracts the committed commands.
    uncommitted_bytes: u64,
    /// The followers that must be sent a request before the server is idle.
    heartbeats_due: ServerSet,
    /// The earliest start of a lease. Earlier requests were sent under a shorter lease.
    lease_from: Time,
    transfer_deadline: Time,
    /// The transfer targets that have caught up since the server was last idle.
    targets_ready: ServerSet,
    /// The servers that have been sent `TimeoutNow`.
    targets_asked: ServerSet,
    /// Whether waiting messages may have been built under other settings or members.
    pub(super) outbox_is_stale: bool,
}

impl Leadership {
    fn begin(step: &Step<'_>) -> Leadership {
        let before = &step.before;
        let uncommitted = step
            .node
            .log()
            .range(before.commit.next(), before.last.index);
        Leadership {
            first_index: before.last.index.next(),
            just_elected: true,
            uncommitted_bytes: size_bytes(uncommitted),
            ..Leadership::default()
        }
    }

    /// Returns the latest round in which a request has been sent.
    pub(super) fn last_round(&self) -> Round {
        self.rounds.back().map_or(Round(0), |&(round, _)| round)
    }

    /// Returns the time at which `round` was first sent, or else the next round that is kept.
    fn round_sent_at(&self, round: Round) -> Option<Time> {
        self.rounds
            .iter()
            .rev()
            .take_while(|&&(sent, _)| sent >= round)
            .last()
            .map(|&(_, at)| at)
    }

    /// Records that a request of `round` is being sent.
    fn record_round(&mut self, round: Round, now: Time) {
        if round <= self.last_round() {
            return;
        }
        if self.rounds.len() == MAX_ROUNDS {
            self.rounds.pop_front();
        }
        self.rounds.push_back((round, now));
    }

    pub(super) fn follower_mut(&mut self, id: ServerId) -> Option<&mut Follower> {
        self.followers.iter_mut().find(|follower| follower.id == id)
    }
}

/// Returns the longest lease that `config` allows (dissertation 6.4.1).
fn lease_us(config: &Config) -> u64 {
    if !config.lease_reads {
        return 0;
    }
    let drift = MILLION + u128::from(config.max_clock_drift_ppm);
    (u128::from(config.election_timeout_min_us) * MILLION / drift) as u64
}

pub(super) fn size_bytes<'a>(entries: impl Iterator<Item = &'a Entry<Command>>) -> u64 {
    entries
        .filter_map(Entry::command)
        .map(Command::size_bytes)
        .sum()
}

/// Inputs.
impl Monitor {
    /// Returns whether the server has become leader in this event.
    pub(in crate::safety) fn was_just_elected(&self) -> bool {
        self.leadership.just_elected
    }

    /// Returns whether the server has concluded that a follower lost data.
    pub(in crate::safety) fn saw_regression(&self) -> bool {
        self.leadership
            .followers
            .iter()
            .any(|follower| follower.regressed)
    }

    pub(super) fn set_config(&mut self, config: &Config) {
        // The server refuses invalid settings and keeps its old ones.
        if config.check().is_err() {
            return;
        }

        if lease_us(config) > lease_us(&self.config) {
            self.leadership.lease_from = self.now;
        }
        self.leadership.outbox_is_stale = true;
        self.config = config.clone();
    }

    fn followers_where(&self, predicate: impl Fn(&Follower) -> bool) -> ServerSet {
        self.leadership
            .followers
            .iter()
            .filter(|follower| predicate(follower))
            .fold(0, |set, follower| set | server_bit(follower.id))
    }

    pub(super) fn leader_and_followers(&self, predicate: impl Fn(&Follower) -> bool) -> ServerSet {
        server_bit(self.config.id) | self.followers_where(predicate)
    }

    /// Returns the servers that are known to have stored `index`, if the leader's own log is
    /// durable up to `stable`.
    #[inline]
    fn holders(&self, index: Index, stable: Index) -> ServerSet {
        let followers = self.followers_where(|follower| follower.acknowledged >= index);
        if stable >= index {
            followers | server_bit(self.config.id)
        } else {
            followers
        }
    }

    /// Returns whether `servers` are a quorum before or after the input.
    #[inline]
    pub(super) fn has_quorum(&self, step: &Step<'_>, servers: ServerSet) -> bool {
        self.quorums.is_commit_quorum(servers) || step.quorums_before.is_commit_quorum(servers)
    }

    pub(super) fn heard_from_quorum(&self, within_us: u64) -> bool {
        let heard =
            self.leader_and_followers(|follower| self.now < follower.heard_at.after_us(within_us));
        self.quorums.is_commit_quorum(heard)
    }

    /// Returns whether the follower `id` has responded within the maximum election timeout.
    pub(super) fn is_responsive(&self, id: ServerId) -> bool {
        let timeout_us = self.config.election_timeout_max_us;
        self.leadership
            .followers
            .iter()
            .any(|follower| follower.id == id && self.now < follower.heard_at.after_us(timeout_us))
    }

    /// Updates the record of a follower, if the input is a current response from it.
    pub(super) fn record_acknowledgment(&mut self, step: &Step<'_>) {
        // A response from another term says nothing about the follower's current log.
        if !step.led_this_term() {
            return;
        }
        let Some(message) = step.current_message() else {
            return;
        };
        let Rpc::Response(round, outcome) = message.rpc else {
            return;
        };

        // Nor does a response from before the follower was removed and added again.
        let progress = step
            .node
            .server()
            .followers()
            .iter()
            .find(|progress| progress.id() == message.from);
        if progress.is_some_and(|progress| round < progress.first_round()) {
            return;
        }

        let sent_at = self.leadership.round_sent_at(round);
        let Some(follower) = self.leadership.follower_mut(message.from) else {
            return;
        };
        let is_receiving_snapshot = step.node.outgoing_snapshot(message.from).is_some();
        follower.on_response(round, sent_at, outcome, self.now);
        if !is_receiving_snapshot || matches!(outcome, Outcome::Partial { .. }) {
            follower.transfer.heard_at = self.now;
        }

        match outcome {
            // A follower that has lost data does not count until it is readmitted.
            Outcome::Stored(index) if !follower.regressed => {
                let timeout_us = self.config.election_timeout_min_us;
                follower.on_stored(index, step.before.last.index, self.now, timeout_us);
            }
            Outcome::Lacks(index) if follower.has_lost(index, round) => {
                let mode = step
                    .node
                    .follower(message.from)
                    .map(|progress| progress.mode);
                self.check(Promise::Regression, mode == Some(Mode::Regressed));
            }
            Outcome::Partial {
                received,
                known: Some(known),
            } => self.check_chunk_ack(step.node, message.from, round, known, received),
            _ => {}
        }
    }

    pub(super) fn check_leadership(&mut self, step: &Step<'_>) {
        self.check_admission(step);

        if step.led_this_term() {
            self.check_step_down(step);
        } else if step.after.leads() {
            self.leadership = Leadership::begin(step);
        } else {
            return;
        }

        // A leader can still append and commit in the step in which it steps down.
        self.check_own_entries(step);
        self.check_commit(step);
        if step.after.leads() {
            self.check_lease(step);
            self.check_followers(step);
            self.check_transfer(step);
        }
    }

    /// Checks that a proposal is accepted if and only if the server's role and limits allow it.
    fn check_admission(&mut self, step: &Step<'_>) {
        let Input::Propose { size_bytes } = step.input else {
            return;
        };

        let before = &step.before;
        let config = &self.config;
        let entries_after = |index: Index| before.last.index.0.saturating_sub(index.0);
        let bytes = self.leadership.uncommitted_bytes;
        let allowed = before.leads()
            && before.transfer.is_none()
            && size_bytes <= config.max_command_bytes
            && entries_after(before.commit) < config.max_uncommitted_entries
            && entries_after(before.base) < config.max_log_entries
            // With no bytes pending, even a command above the limit is accepted.
            && (bytes == 0 || bytes + size_bytes <= config.max_uncommitted_bytes);

        let accepted = *step.reply == NodeReply::Proposed(step.after.last);
        if accepted {
            self.leadership.uncommitted_bytes += size_bytes;
        }
        self.check(Promise::Admission, accepted == allowed);
    }

    /// Returns whether CheckQuorum requires the leader to step down in this step.
    ///
    /// This uses the quorums after the step. A transfer that expires in the same step does so
    /// first, and the leader may then leave a joint configuration.
    fn has_lost_quorum(&self, step: &Step<'_>) -> bool {
        self.config.check_quorum
            && step.before.leads()
            && step.timer_fires(self.now)
            && !self.heard_from_quorum(self.config.election_timeout_max_us)
    }

    /// Checks that a leader steps down within its term exactly when it has a reason to.
    fn check_step_down(&mut self, step: &Step<'_>) {
        let after = &step.after;
        let lost_quorum = self.has_lost_quorum(step);
        // A removed leader steps down once the change is committed (dissertation §4.2.2).
        let is_voter = step.node.configuration().is_voter(self.config.id);
        let removed = after.configuration <= after.commit && !is_voter;

        let holds = if after.leads() {
            // A server that was elected as a non-voter may stay until its first commit.
            let has_committed = after.commit >= self.leadership.first_index;
            !(lost_quorum || (removed && has_committed))
        } else {
            lost_quorum || removed
        };
        self.check(Promise::StepDown, holds);
    }

    /// Checks that a leader appends one entry for each reason to do so, and no others.
    fn check_own_entries(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        // A new leader appends a no-op entry (§8).
        let is_new = !before.leads();
        let proposes = matches!(step.reply, NodeReply::Proposed(_));
        let changes = matches!(step.input, Input::ChangeMembership { .. }) && step.accepted();
        let appends = is_new || proposes || changes || self.must_leave_joint(step);
        if appends {
            self.storage.log_changed(before.last.index.next());
        }

        let last = before.last.index.0.saturating_add(appends.into());
        let holds = after.last.term == after.term && after.last.index.0 == last;
        self.check(Promise::Log, holds);

        if let Input::ChangeMembership { locked_out, kept } = step.input {
            self.check_change(step, locked_out);
            if let Some(quorums) = kept {
                self.check_quorums_kept(step, quorums);
            }
        }
    }

    /// Returns whether the leader must append the configuration that ends joint consensus (§6).
    fn must_leave_joint(&self, step: &Step<'_>) -> bool {
        let (before, after) = (&step.before, &step.after);
        if !before.leaves_joint || after.transfer.is_some() {
            return false;
        }

        // Stepping down also ends a transfer, but too late to append anything.
        let expires =
            matches!(step.input, Input::Timer) && self.leadership.transfer_deadline <= self.now;
        if before.transfer.is_some() && !expires {
            return false;
        }

        before.configuration.max(self.leadership.first_index) <= after.commit
    }

    /// Checks that the leader accepts a membership change only if it is safe, and that the reason
    /// for a refusal is true.
    fn check_change(&mut self, step: &Step<'_>, locked_out_before: ServerSet) {
        let before = &step.before;
        // Changes happen one at a time (dissertation §4.1). Until the leader has committed an entry
        // of its own term, it may be unaware of a change that an earlier leader started.
        let is_free = before.configuration.max(self.leadership.first_index) <= before.commit
            && before.transfer.is_none();
        let ready = self.leader_and_followers(|follower| {
            let timeout_us = self.config.election_timeout_max_us;
            follower.is_ready_to_vote(self.now, timeout_us) || !self.config.require_catch_up
        });

        let holds = match step.reply {
            NodeReply::Accepted => {
                let added = self.quorums.voters() & !step.quorums_before.voters();
                is_free
                    && (added & !ready == 0 || !self.config.require_catch_up)
                    && !step.quorums_before.has_overlap_hazard(&self.quorums)
                    && locked_out_before == locked_out(step.node)
            }
            NodeReply::Refused(AdminRefusal::Change(refusal)) => match refusal {
                ChangeRefusal::NothingCommittedYet { .. }
                | ChangeRefusal::AnotherUnderWay { .. }
                | ChangeRefusal::TransferUnderWay => !is_free,
                ChangeRefusal::NotCaughtUp { server, .. } => ready & server_bit(*server) == 0,
                // The monitor does not verify the other reasons for a refusal here.
                _ => true,
            },
            _ => true,
        };
        self.check(Promise::Membership, holds);
    }

    /// Checks that a change of learners neither alters `quorums` nor is refused for their sake.
    fn check_quorums_kept(&mut self, step: &Step<'_>, quorums: Quorums) {
        let members = step.node.configuration().members();
        let is_refused = matches!(
            step.reply,
            NodeReply::Refused(AdminRefusal::Change(ChangeRefusal::Disjoint(_)))
        );
        let holds = !is_refused && members.map(Members::quorums) == Some(quorums);
        self.check(Promise::Membership, holds);
    }

    /// Checks that the commit index is the highest index of this term that a quorum has stored.
    fn check_commit(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let stable = step.node.stable_index();
        let first = self.leadership.first_index;

        // The commit index must not be too high. Replicas are counted only for entries of the
        // current term (§5.4.2), and the leader's own copy only once it is durable.
        if after.commit > before.commit {
            let index = after.commit;
            let stored = self.has_quorum(step, self.holders(index, stable));
            self.check(Promise::LeaderCommit, stored && index >= first);

            let leadership = &mut self.leadership;
            let committed = size_bytes(step.node.log().range(before.commit.next(), index));
            leadership.uncommitted_bytes = leadership.uncommitted_bytes.saturating_sub(committed);
            leadership.outbox_is_stale |= before.commit < after.configuration;
        }

        // Nor must it be too low: the next entry that could be committed must lack a quorum.
        let next = after.commit.next().max(first);
        if after.leads() && next <= after.last.index {
            let stored = self.holders(next, stable);
            self.check(
                Promise::LeaderCommit,
                !self.quorums.is_commit_quorum(stored),
            );
        }
    }

    /// Checks that a lease rests on a quorum's responses, and is not held during a transfer.
    fn check_lease(&mut self, step: &Step<'_>) {
        let Some(until) = step.after.lease else {
            return;
        };

        // A transfer's vote requests bypass leader stickiness, and a `TimeoutNow` that was sent can
        // arrive at any later time in this term.
        let transferred = step.after.transfer.is_some() || self.leadership.targets_asked != 0;
        self.check(Promise::LeaseTransfer, !transferred);
        if step.after.lease <= step.before.lease {
            return;
        }

        // A lease counts from the sending of the requests that a quorum has answered, not from the
        // arrival of the responses (dissertation §6.4.1).
        let start = Time(until.0.saturating_sub(lease_us(&self.config)));
        let answered = self.leader_and_followers(|follower| follower.round_sent_at >= Some(start));
        let granted = self.has_quorum(step, answered);
        // A failed transfer reveals the lease from before it, which has expired by then. An earlier
        // configuration may have granted it.
        let is_leftover = step.before.transfer.is_some() && until <= self.now;
        let in_range = (self.leadership.lease_from..=self.now).contains(&start);
        let holds = self.config.lease_reads && (granted || is_leftover) && in_range;
        self.check(Promise::LeaseLength, holds);
    }

    /// Checks that the leader replicates to every member, and records the heartbeats that it owes.
    fn check_followers(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let tracked = self.check_progress(step);

        // Heartbeats are due upon election and whenever the timer fires (§5.2).
        if !before.leads() || step.timer_fires(self.now) {
            self.leadership.heartbeats_due = tracked & !server_bit(self.config.id);
        }
        self.leadership.heartbeats_due &= tracked;

        if before.leads() && step.timer_fires(self.now) {
            let timeout_us = self.config.election_timeout_max_us;
            for follower in &mut self.leadership.followers {
                follower.on_heartbeat(after.last.index, self.now, timeout_us);
            }
        }

        // The followers change only when a configuration is appended or committed.
        let commits = |index| before.commit < index && index <= after.commit;
        let commits_configuration = commits(before.configuration) || commits(after.configuration);
        if !before.leads() || before.configuration != after.configuration || commits_configuration {
            let members = step.node.configuration().all();
            let tracks_all = members.into_iter().all(|id| tracked & server_bit(id) != 0);
            self.check(Promise::Heartbeat, tracks_all);
        }
    }

    /// Follows changes to the set of followers, and checks their match indexes. Returns the leader
    /// and its followers.
    fn check_progress(&mut self, step: &Step<'_>) -> ServerSet {
        // The first catch-up round of a new leader does not include its no-op entry.
        let target = if step.before.leads() {
            step.after.last.index
        } else {
            step.before.last.index
        };

        let followers = &mut self.leadership.followers;
        let mut tracked = server_bit(self.config.id);
        let mut matches = true;
        // The first `count` records are in the node's order. Any left over belong to servers that
        // it no longer tracks.
        let mut count = 0;
        for progress in step.node.followers() {
            match followers[count..]
                .iter()
                .position(|follower| follower.id == progress.id)
            {
                // This is the usual case, and a swap would copy even with equal positions.
                Some(0) => {}
                Some(offset) => followers.swap(count, count + offset),
                None => followers.insert(count, Follower::new(progress.id, target, self.now)),
            }
            let follower = &mut followers[count];
            debug_assert_eq!(follower.id, progress.id);
            follower.on_mode_observed(progress.mode);

            matches &= progress.match_index == follower.acknowledged;
            tracked |= server_bit(progress.id);
            count += 1;
        }

        followers.truncate(count);
        self.check(Promise::MatchIndex, matches);
        tracked
    }

    /// Checks the start and the timeout of a leadership transfer (dissertation §3.10).
    fn check_transfer(&mut self, step: &Step<'_>) {
        let mut target = step.before.transfer;
        match step.input {
            Input::Transfer(new) => {
                let is_follower = self.leadership.follower_mut(new).is_some();
                let can_lead = is_follower && step.node.configuration().is_voter(new);
                self.check(Promise::Transfer, step.accepted() == can_lead);
                // Repeating the request does not extend the deadline.
                if step.accepted() && target != Some(new) {
                    target = Some(new);
                    self.leadership.transfer_deadline =
                        self.now.after_us(self.config.election_timeout_max_us);
                }
            }
            Input::Timer if self.leadership.transfer_deadline <= self.now => target = None,
            _ => {}
        }

        let wakes_up = target.is_none() || wakes_by(step.node, self.leadership.transfer_deadline);
        self.check(Promise::Timeout, step.after.transfer == target && wakes_up);

        // The target is sure to be up to date (§5.4.1) only if it has the whole log.
        if let Some(target) = target
            && let Some(follower) = self.leadership.follower_mut(target)
            && follower.acknowledged >= step.after.last.index
        {
            self.leadership.targets_ready |= server_bit(target);
        }
    }
}

/// Outputs.
impl Monitor {
    pub(super) fn check_leader_request(&mut self, node: &CoreNode, message: &Message<Command>) {
        // The request may have been queued before the server stepped down.
        if message.term != self.state.term || !self.state.leads() {
            return;
        }

        let to = message.to;
        match &message.body {
            Body::AppendEntries {
                previous,
                entries,
                commit,
                round,
            } => {
                self.record_request(to, *round);
                self.check_append_sent(node, to, previous.index, entries, *commit, *round);
            }
            Body::InstallSnapshot {
                snapshot,
                offset,
                round,
                ..
            } => {
                self.record_request(to, *round);
                self.check_chunk_sent(node, to, snapshot, *offset, *round);
            }
            body => {
                debug_assert!(matches!(body, Body::TimeoutNow), "not a leader's request");
                self.leadership.targets_asked |= server_bit(to);
                let is_ready = self.leadership.targets_ready & server_bit(to) != 0;
                self.check(Promise::Transfer, is_ready);
                self.check(Promise::LeaseTransfer, self.state.lease.is_none());
            }
        }
    }

    /// Records a request that serves as the heartbeat of `round`.
    fn record_request(&mut self, to: ServerId, round: Round) {
        self.leadership.heartbeats_due &= !server_bit(to);
        self.leadership.record_round(round, self.now);
    }

    fn check_append_sent(
        &mut self,
        node: &CoreNode,
        to: ServerId,
        previous: Index,
        entries: &[Entry<Command>],
        commit: Index,
        round: Round,
    ) {
        // A stale request cannot be compared with the current settings and followers.
        let is_current = !self.leadership.outbox_is_stale;
        // Only AppendEntries counts here. A snapshot chunk may have been held back since an earlier
        // round.
        if is_current && let Some(follower) = self.leadership.follower_mut(to) {
            follower.round_after_ack.get_or_insert(round);
        }

        // A follower that needs compacted entries gets heartbeats that match any log.
        if is_current
            && previous < self.state.base
            && node
                .follower(to)
                .is_some_and(|progress| progress.mode == Mode::Probe)
        {
            self.check_snapshot_wait(node, to);
        }

        self.check(Promise::LeaderCommit, commit <= self.state.commit);

        let Some(last) = entries.last() else {
            return;
        };
        let has_reason = match self.leadership.follower_mut(to) {
            Some(follower) => follower.on_data_sent(Data::Entries { previous }),
            // The leader no longer tracks the receiver, so no earlier request is on record.
            None => true,
        };
        if is_current {
            self.check(Promise::Retransmission, has_reason);
            self.check_flow_control(node, to, entries, last.index);
        }
    }

    /// Checks the size of a request with `entries`, and of the requests in flight before it.
    fn check_flow_control(
        &mut self,
        node: &CoreNode,
        to: ServerId,
        entries: &[Entry<Command>],
        last: Index,
    ) {
        let config = &self.config;
        let bytes = size_bytes(entries.iter());
        // A single entry may exceed the size limit, or it could never be sent.
        let mut allowed = entries.len() as u64 <= config.max_entries_per_message
            && (bytes <= config.max_bytes_per_message || entries.len() == 1);

        // Requests are pipelined only once the follower's log is known to match.
        if node
            .follower(to)
            .is_some_and(|progress| progress.mode == Mode::Replicate)
            && let Some(Follower { in_flight, .. }) = self.leadership.follower_mut(to)
        {
            let bytes_in_flight: u64 = in_flight.iter().map(|request| request.bytes).sum();
            allowed &= in_flight.len() < config.max_messages_in_flight as usize
                && bytes_in_flight < config.max_bytes_in_flight;
            in_flight.push_back(InFlight { last, bytes });
        }
        self.check(Promise::FlowControl, allowed);
    }

    /// Checks that an idle leader has sent its heartbeats and any `TimeoutNow` that is due.
    pub(super) fn check_all_sent(&mut self) {
        let leadership = &mut self.leadership;
        leadership.outbox_is_stale = false;
        for follower in &mut leadership.followers {
            follower.resends_allowed = follower.resends_allowed.min(1);
        }

        let unasked = leadership.targets_ready & !leadership.targets_asked;
        leadership.targets_ready = 0;
        if self.state.leads() {
            self.check(Promise::Heartbeat, self.leadership.heartbeats_due == 0);
            self.check(Promise::Transfer, unasked == 0);
        }
    }
}
