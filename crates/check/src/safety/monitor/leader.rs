//! Records the requests that a leader sends and the responses that it receives, and checks what it
//! concludes from them: its commit index, its lease, and whether it may stay in office.

use std::collections::VecDeque;

use raftworks_core::{
    Body, ChangeRefusal, Command as _, Config, Entry, Index, Message, Mode, Round, ServerId, Time,
};
use raftworks_sim::host::{CoreNode, NodeReply};
use raftworks_sim::{AdminRefusal, Command};

use super::elections::wakes_by;
use super::input::{Input, Outcome, Received, Rpc, locked_out};
use super::snapshots::Transfer;
use super::{Monitor, Promise, Step};
use crate::safety::quorum::{ServerSet, server_bit};

/// Number of rounds whose send times are kept. An older round counts as the oldest one kept.
const MAX_ROUNDS: usize = 128;

/// A leader's exchange with one follower in the current term.
#[derive(Clone, Debug)]
pub(super) struct Follower {
    pub(super) id: ServerId,
    acknowledged: Index,
    /// The latest round that the follower has answered, and the time at which it was first sent.
    pub(super) round: Round,
    round_sent_at: Option<Time>,
    heard_at: Time,
    /// The first round sent to the follower since `acknowledged` last advanced.
    round_after_ack: Option<Round>,
    /// Target and start of the current catch-up round, or `None` once it has caught up.
    catch_up: Option<(Index, Time)>,
    /// Last index and size of each pipelined request that is not acknowledged yet.
    in_flight: VecDeque<(Index, u64)>,
    regressed: bool,
    pub(super) transfer: Transfer,
}

/// The record of a server's latest term as leader.
#[derive(Clone, Debug, Default)]
pub(super) struct Leadership {
    pub(super) first_index: Index,
    pub(super) just_elected: bool,
    pub(super) followers: Vec<Follower>,
    /// The time at which each recent round was first sent.
    rounds: VecDeque<(Round, Time)>,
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
    /// Returns the latest round in which a request has been sent.
    pub(super) fn last_round(&self) -> Round {
        self.rounds.back().map_or(Round(0), |&(round, _)| round)
    }

    pub(super) fn follower(&mut self, id: ServerId) -> Option<&mut Follower> {
        self.followers.iter_mut().find(|follower| follower.id == id)
    }
}

/// Returns the longest lease that `config` allows (dissertation 6.4.1).
fn lease_us(config: &Config) -> u64 {
    let timeout_us = config.election_timeout_min_us * u64::from(config.lease_reads);
    let drift = 1_000_000 + u128::from(config.max_clock_drift_ppm);
    (u128::from(timeout_us) * 1_000_000 / drift) as u64
}

fn size_bytes<'a>(entries: impl Iterator<Item = &'a Entry<Command>>) -> u64 {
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
        self.leadership.followers.iter().any(|it| it.regressed)
    }

    pub(super) fn reconfigure(&mut self, config: &Config) {
        if config.check().is_ok() {
            if lease_us(config) > lease_us(&self.config) {
                self.leadership.lease_from = self.now;
            }
            self.leadership.outbox_is_stale = true;
            self.config = config.clone();
        }
    }

    /// Returns the followers that satisfy `has`, and the leader if `own` is set.
    fn servers(&self, own: bool, has: impl Fn(&Follower) -> bool) -> ServerSet {
        let own = if own { server_bit(self.config.id) } else { 0 };
        let followers = self.leadership.followers.iter().filter(|it| has(it));
        followers.fold(own, |set, follower| set | server_bit(follower.id))
    }

    /// Returns whether [`Monitor::servers`] are a quorum before or after the input.
    pub(super) fn has_quorum(
        &self,
        step: &Step<'_>,
        own: bool,
        has: impl Fn(&Follower) -> bool,
    ) -> bool {
        let servers = self.servers(own, has);
        self.quorums.is_commit_quorum(servers) || step.quorums_before.is_commit_quorum(servers)
    }

    pub(super) fn heard_from_quorum(&self, within_us: u64) -> bool {
        let heard = self.servers(true, |it| self.now < it.heard_at.after_us(within_us));
        self.quorums.is_commit_quorum(heard)
    }

    /// Returns whether the follower `id` has responded within the maximum election timeout.
    pub(super) fn is_responsive(&self, id: ServerId) -> bool {
        let timeout_us = self.config.election_timeout_max_us;
        self.servers(false, |it| {
            it.id == id && self.now < it.heard_at.after_us(timeout_us)
        }) != 0
    }

    pub(super) fn record_acknowledgement(&mut self, step: &Step<'_>) {
        let Some(&Received {
            from,
            rpc: Rpc::Response(round, outcome),
            ..
        }) = step.current_message().filter(|_| step.led_this_term())
        else {
            return;
        };
        let rounds = &self.leadership.rounds;
        let sent = rounds.iter().rev().take_while(|it| it.0 >= round).last();
        let sent_at = sent.map(|&(_, at)| at);
        let Some(follower) = self.leadership.follower(from) else {
            return;
        };
        follower.heard_at = self.now;
        if round > follower.round {
            (follower.round, follower.round_sent_at) = (round, sent_at);
        }
        let is_recent = |at: Time| self.now < at.after_us(self.config.election_timeout_min_us);
        match outcome {
            Outcome::Stored(index) if !follower.regressed => {
                if index > follower.acknowledged {
                    (follower.acknowledged, follower.round_after_ack) = (index, None);
                }
                let (stored, last) = (follower.acknowledged, step.before.last.index);
                if let Some((_, since)) = follower.catch_up.filter(|it| it.0 <= stored) {
                    follower.catch_up =
                        (stored < last && !is_recent(since)).then_some((last, self.now));
                }
                follower.in_flight.retain(|&(last, _)| last > index);
            }
            Outcome::Lacks(index)
                if index <= follower.acknowledged
                    && follower
                        .round_after_ack
                        .is_some_and(|after_ack| round > after_ack) =>
            {
                let mode = step.node.follower(from).map(|it| it.mode);
                self.check(Promise::Regression, mode == Some(Mode::Regressed));
            }
            Outcome::Partial {
                received,
                known: Some(known),
            } => self.check_chunk_ack(step.node, from, round, known, received),
            _ => {}
        }
    }

    pub(super) fn check_leadership(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        self.check_admission(step);
        if step.led_this_term() {
            self.check_step_down(step);
        } else if after.leads() {
            let uncommitted = step
                .node
                .log()
                .range(before.commit.next(), before.last.index);
            self.leadership = Leadership {
                first_index: before.last.index.next(),
                just_elected: true,
                uncommitted_bytes: size_bytes(uncommitted),
                ..Leadership::default()
            };
        } else {
            return;
        }
        self.check_own_entries(step);
        self.check_commit(step);
        if after.leads() {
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
        let (before, config) = (&step.before, &self.config);
        let entries_after = |index: Index| before.last.index.0.saturating_sub(index.0);
        let bytes = self.leadership.uncommitted_bytes;
        let allowed = before.leads()
            && before.transfer.is_none()
            && size_bytes <= config.max_command_bytes
            && entries_after(before.commit) < config.max_uncommitted_entries
            && entries_after(before.base) < config.max_log_entries
            && (bytes == 0 || bytes + size_bytes <= config.max_uncommitted_bytes);
        let accepted = *step.reply == NodeReply::Proposed(step.after.last);
        self.leadership.uncommitted_bytes += if accepted { size_bytes } else { 0 };
        self.check(Promise::Admission, accepted == allowed);
    }

    /// Returns whether CheckQuorum requires the leader to step down in this step.
    ///
    /// This uses the quorums after the step. A transfer that expires in the same step does so first,
    /// and the leader may then leave a joint configuration.
    fn has_lost_quorum(&self, step: &Step<'_>) -> bool {
        self.config.check_quorum
            && step.before.leads()
            && step.timer_fires(self.now)
            && !self.heard_from_quorum(self.config.election_timeout_max_us)
    }

    fn check_step_down(&mut self, step: &Step<'_>) {
        let (after, config) = (&step.after, &self.config);
        let lost_quorum = self.has_lost_quorum(step);
        let is_voter = step.node.configuration().is_voter(config.id);
        let removed = after.configuration <= after.commit && !is_voter;
        let holds = if after.leads() {
            !lost_quorum && (!removed || after.commit < self.leadership.first_index)
        } else {
            lost_quorum || removed
        };
        self.check(Promise::StepDown, holds);
    }

    /// Checks that a leader appends one entry for each reason to do so, and no others.
    fn check_own_entries(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let changes = matches!(step.input, Input::ChangeMembership { .. }) && step.accepted();
        // Stepping down also ends a transfer, but too late to append anything.
        let expires =
            matches!(step.input, Input::Timer) && self.leadership.transfer_deadline <= self.now;
        let leaves = before.leaves_joint
            && (before.transfer.is_none() || expires)
            && before.configuration.max(self.leadership.first_index) <= after.commit
            && after.transfer.is_none();
        let appends =
            !before.leads() || changes || leaves || matches!(step.reply, NodeReply::Proposed(_));
        if appends {
            self.storage.log_changed(before.last.index.next());
        }
        let last = before.last.index.0.saturating_add(appends.into());
        self.check(
            Promise::Log,
            (after.last.term, after.last.index.0) == (after.term, last),
        );
        if let Input::ChangeMembership { locked_out } = step.input {
            self.check_change(step, locked_out);
        }
    }

    /// Checks that the leader accepts a membership change only if it is safe, and that the reason
    /// for a refusal is true.
    fn check_change(&mut self, step: &Step<'_>, locked_out_before: ServerSet) {
        let (before, node) = (&step.before, step.node);
        let is_free = before.configuration.max(self.leadership.first_index) <= before.commit
            && before.transfer.is_none();
        let ready = self.servers(true, |it| {
            it.catch_up.is_none() || !self.config.require_catch_up
        });
        let holds = match step.reply {
            NodeReply::Accepted => {
                let added = self.quorums.voters() & !step.quorums_before.voters();
                is_free
                    && (added & !ready == 0 || !self.config.require_catch_up)
                    && !step.quorums_before.has_overlap_hazard(&self.quorums)
                    && locked_out_before == locked_out(node)
            }
            NodeReply::Refused(AdminRefusal::Change(refusal)) => match refusal {
                ChangeRefusal::NothingCommittedYet { .. }
                | ChangeRefusal::AnotherUnderWay { .. }
                | ChangeRefusal::TransferUnderWay => !is_free,
                ChangeRefusal::NotCaughtUp { server, .. } => ready & server_bit(*server) == 0,
                _ => true,
            },
            _ => true,
        };
        self.check(Promise::Membership, holds);
    }

    /// Checks that the commit index is the highest index of this term that a quorum has stored.
    fn check_commit(&mut self, step: &Step<'_>) {
        let (before, after, stable) = (&step.before, &step.after, step.node.stable_index());
        let first = self.leadership.first_index;
        if after.commit > before.commit {
            let index = after.commit;
            let stored = self.has_quorum(step, stable >= index, |it| it.acknowledged >= index);
            self.check(Promise::LeaderCommit, stored && index >= first);
            let leadership = &mut self.leadership;
            let committed = size_bytes(step.node.log().range(before.commit.next(), index));
            leadership.uncommitted_bytes = leadership.uncommitted_bytes.saturating_sub(committed);
            leadership.outbox_is_stale |= before.commit < after.configuration;
        }
        let next = after.commit.next().max(first);
        if after.leads() && next <= after.last.index {
            let stored = self.servers(stable >= next, |it| it.acknowledged >= next);
            self.check(
                Promise::LeaderCommit,
                !self.quorums.is_commit_quorum(stored),
            );
        }
    }

    fn check_lease(&mut self, step: &Step<'_>) {
        let Some(until) = step.after.lease else {
            return;
        };
        let transferred = step.after.transfer.is_some() || self.leadership.targets_asked != 0;
        self.check(Promise::LeaseTransfer, !transferred);
        if step.after.lease > step.before.lease {
            let start = Time(until.0.saturating_sub(lease_us(&self.config)));
            let granted = self.has_quorum(step, true, |it| it.round_sent_at >= Some(start));
            // A failed transfer reveals the lease from before it, which has expired by then. An
            // earlier configuration may have granted it.
            let granted = granted || (step.before.transfer.is_some() && until <= self.now);
            let in_range = (self.leadership.lease_from..=self.now).contains(&start);
            self.check(
                Promise::LeaseLength,
                self.config.lease_reads && granted && in_range,
            );
        }
    }

    /// Follows changes to the set of followers, and checks their match indexes.
    fn check_followers(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let followers = &mut self.leadership.followers;
        let (mut count, mut tracked, mut matches) = (0, server_bit(self.config.id), true);
        for progress in step.node.followers() {
            if let Some(offset) = followers[count..]
                .iter()
                .position(|it| it.id == progress.id)
            {
                // A swap copies even if both positions are equal, which they almost always are.
                if offset > 0 {
                    followers.swap(count, count + offset);
                }
            } else {
                followers.insert(
                    count,
                    Follower {
                        id: progress.id,
                        acknowledged: Index::ZERO,
                        round: Round(0),
                        round_sent_at: None,
                        heard_at: self.now,
                        round_after_ack: None,
                        catch_up: Some((
                            if before.leads() {
                                after.last.index
                            } else {
                                before.last.index
                            },
                            self.now,
                        )),
                        in_flight: VecDeque::new(),
                        regressed: false,
                        transfer: Transfer::default(),
                    },
                );
            }
            let follower = &mut followers[count];
            follower.regressed = progress.mode == Mode::Regressed;
            follower.transfer.is_running = progress.mode == Mode::Snapshot;
            if follower.regressed {
                follower.acknowledged = Index::ZERO;
            }
            if progress.mode != Mode::Replicate {
                follower.in_flight.clear();
            }
            matches &= progress.match_index == follower.acknowledged;
            tracked |= server_bit(progress.id);
            count += 1;
        }
        followers.truncate(count);
        self.check(Promise::MatchIndex, matches);

        if !before.leads() || step.timer_fires(self.now) {
            self.leadership.heartbeats_due = tracked & !server_bit(self.config.id);
        }
        self.leadership.heartbeats_due &= tracked;
        if !before.leads()
            || before.configuration != after.configuration
            || before.commit < after.configuration && after.configuration <= after.commit
        {
            let members = step.node.configuration().all();
            self.check(
                Promise::Heartbeat,
                members.into_iter().all(|id| tracked & server_bit(id) != 0),
            );
        }
    }

    fn check_transfer(&mut self, step: &Step<'_>) {
        let mut target = step.before.transfer;
        match step.input {
            Input::Transfer(new) => {
                let is_follower = self.leadership.follower(new).is_some();
                self.check(
                    Promise::Transfer,
                    step.accepted() == (is_follower && step.node.configuration().is_voter(new)),
                );
                if step.accepted() && target.replace(new) != Some(new) {
                    self.leadership.transfer_deadline =
                        self.now.after_us(self.config.election_timeout_max_us);
                }
            }
            Input::Timer if self.leadership.transfer_deadline <= self.now => target = None,
            _ => {}
        }
        let wakes_up = target.is_none() || wakes_by(step.node, self.leadership.transfer_deadline);
        self.check(Promise::Timeout, step.after.transfer == target && wakes_up);
        if let Some(target) = target {
            let last = step.after.last.index;
            self.leadership.targets_ready |=
                self.servers(false, |it| it.id == target && it.acknowledged >= last);
        }
    }
}

/// Outputs.
impl Monitor {
    pub(super) fn check_leader_request(&mut self, node: &CoreNode, message: &Message<Command>) {
        if message.term != self.state.term || !self.state.leads() {
            return;
        }
        let (leadership, to) = (&mut self.leadership, server_bit(message.to));
        let (Body::AppendEntries { round, .. } | Body::InstallSnapshot { round, .. }) =
            message.body
        else {
            leadership.targets_asked |= to;
            let ready = leadership.targets_ready & to != 0;
            self.check(Promise::Transfer, ready);
            return self.check(Promise::LeaseTransfer, self.state.lease.is_none());
        };
        leadership.heartbeats_due &= !to;
        // A snapshot chunk may have been held back since an earlier round.
        if !leadership.outbox_is_stale
            && matches!(message.body, Body::AppendEntries { .. })
            && let Some(follower) = leadership.follower(message.to)
        {
            follower.round_after_ack.get_or_insert(round);
        }
        if round > leadership.last_round() {
            if leadership.rounds.len() == MAX_ROUNDS {
                leadership.rounds.pop_front();
            }
            leadership.rounds.push_back((round, self.now));
        }
        if let Body::InstallSnapshot {
            snapshot, offset, ..
        } = &message.body
        {
            self.check_chunk_sent(node, message.to, snapshot, *offset, round);
        }
        if let Body::AppendEntries {
            previous,
            entries,
            commit,
            ..
        } = &message.body
        {
            // A follower that needs compacted entries gets heartbeats that match any log.
            if previous.index < self.state.base
                && !self.leadership.outbox_is_stale
                && node
                    .follower(message.to)
                    .is_some_and(|it| it.mode == Mode::Probe)
            {
                self.check_snapshot_wait(node, message.to);
            }
            self.check(Promise::LeaderCommit, *commit <= self.state.commit);
            if let Some(last) = entries.last().filter(|_| !self.leadership.outbox_is_stale) {
                self.check_flow_control(node, message.to, entries, last.index);
            }
        }
    }

    fn check_flow_control(
        &mut self,
        node: &CoreNode,
        to: ServerId,
        entries: &[Entry<Command>],
        last: Index,
    ) {
        let (config, bytes) = (&self.config, size_bytes(entries.iter()));
        let mut allowed = entries.len() as u64 <= config.max_entries_per_message
            && (bytes <= config.max_bytes_per_message || entries.len() == 1);
        if node
            .follower(to)
            .is_some_and(|it| it.mode == Mode::Replicate)
            && let Some(Follower { in_flight, .. }) = self.leadership.follower(to)
        {
            allowed &= in_flight.len() < config.max_messages_in_flight as usize
                && in_flight.iter().map(|it| it.1).sum::<u64>() < config.max_bytes_in_flight;
            in_flight.push_back((last, bytes));
        }
        self.check(Promise::FlowControl, allowed);
    }

    /// Checks that an idle leader has sent its heartbeats and any `TimeoutNow` that is due.
    pub(super) fn check_all_sent(&mut self) {
        let leadership = &mut self.leadership;
        leadership.outbox_is_stale = false;
        let unasked = std::mem::take(&mut leadership.targets_ready) & !leadership.targets_asked;
        if self.state.leads() {
            self.check(Promise::Heartbeat, self.leadership.heartbeats_due == 0);
            self.check(Promise::Transfer, unasked == 0);
        }
    }
}
