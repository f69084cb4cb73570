//! Records the requests that a leader sends and the responses that it receives, and checks what it
//! concludes from them: its commit index, its lease, and whether it may stay in office.
//!
//! A leader stamps its requests with a *round* number, which the responses echo. The round thus
//! tells how recent the request behind a response is.
//!
//! - `progress`: the record of each follower, and the responses that change it.
//! - `requests`: the requests that the leader sends.
//! - `chunks`: its snapshot transfers.
//! - `membership`: its changes of the configuration.

mod chunks;
mod membership;
mod progress;
mod requests;

use std::collections::VecDeque;

use raftworks_core::{Command as _, Config, Entry, Index, Mode, Round, ServerId, Time};
use raftworks_sim::Command;
use raftworks_sim::host::{CoreNode, NodeReply};

use self::progress::Follower;
use super::elections::wakes_by;
use super::input::Input;
use super::{Monitor, Promise, Step};
use crate::safety::quorum::{ServerSet, server_bit};

/// Number of rounds whose send times are kept. An older round counts as the oldest one kept.
const MAX_ROUNDS: usize = 128;

const MILLION: u128 = 1_000_000;

/// The record of a server's latest term as leader.
#[derive(Clone, Debug, Default)]
pub(super) struct Leadership {
    /// Index of the no-op entry that starts the term.
    pub(super) first_index: Index,
    /// Whether the server has won the election since the last `Monitor::end_event`.
    pub(super) just_elected: bool,
    followers: Vec<Follower>,
    /// The time at which each recent round was first sent.
    rounds: VecDeque<(Round, Time)>,
    /// Size of the commands above the commit index. `check_admission` adds each accepted proposal,
    /// and `record_commit` subtracts the committed commands.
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
    outbox_is_stale: bool,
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

    fn record_commit(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        if after.commit <= before.commit {
            return;
        }

        let committed = size_bytes(step.node.log().range(before.commit.next(), after.commit));
        self.uncommitted_bytes = self.uncommitted_bytes.saturating_sub(committed);
        self.outbox_is_stale |= before.commit < after.configuration;
    }

    fn follower_mut(&mut self, id: ServerId) -> Option<&mut Follower> {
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

fn mode_of(node: &CoreNode, follower: ServerId) -> Option<Mode> {
    node.follower(follower).map(|progress| progress.mode)
}

pub(super) fn size_bytes<'a>(entries: impl Iterator<Item = &'a Entry<Command>>) -> u64 {
    entries
        .filter_map(Entry::command)
        .map(Command::size_bytes)
        .sum()
}

impl Monitor {
    /// Returns whether the server has become leader since the last `end_event`.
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
    fn is_responsive(&self, id: ServerId) -> bool {
        let timeout_us = self.config.election_timeout_max_us;
        self.leadership
            .followers
            .iter()
            .any(|follower| follower.id == id && self.now < follower.heard_at.after_us(timeout_us))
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
        self.leadership.record_commit(step);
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
        let has_entry_room = entries_after(before.commit) < config.max_uncommitted_entries
            && entries_after(before.base) < config.max_log_entries;

        let pending = self.leadership.uncommitted_bytes;
        let has_byte_room = size_bytes <= config.max_command_bytes
            && (pending == 0 || pending.saturating_add(size_bytes) <= config.max_uncommitted_bytes);

        let takes_proposals = before.leads() && before.transfer.is_none();
        let allowed = takes_proposals && has_entry_room && has_byte_room;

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
