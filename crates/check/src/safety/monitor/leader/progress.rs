//! Records what a leader has heard from each follower, and compares its progress with that.

use std::collections::VecDeque;

use raftworks_core::{Index, Mode, Round, ServerId, Time};

use super::chunks::Transfer;
use super::mode_of;
use crate::safety::Promise;
use crate::safety::monitor::input::{Outcome, Rpc};
use crate::safety::monitor::{Monitor, Step};
use crate::safety::quorum::{ServerSet, server_bit};

/// A leader's exchange with one follower in the current term.
#[derive(Clone, Debug)]
pub(in crate::safety::monitor) struct Follower {
    pub(super) id: ServerId,
    /// The highest index that the follower has reported as stored. A regression resets it to 0.
    pub(super) acknowledged: Index,
    /// The latest round that the follower has answered, and the time at which it was first sent.
    pub(in crate::safety::monitor) round: Round,
    pub(super) round_sent_at: Option<Time>,
    /// Time of the follower's last response, or else the time at which this record was created.
    pub(super) heard_at: Time,
    /// The first round sent to the follower since `acknowledged` last advanced.
    pub(super) round_after_ack: Option<Round>,
    catch_up: CatchUp,
    has_caught_up: bool,
    /// The data in the last request that had any.
    last_data: Option<Data>,
    /// Number of responses that reported missing data. Each justifies sending that data again.
    pub(super) resends_allowed: u32,
    pub(super) in_flight: VecDeque<InFlight>,
    /// Whether the leader has concluded that the follower lost acknowledged entries.
    pub(super) regressed: bool,
    pub(super) transfer: Transfer,
}

/// The index that a follower must reach to catch up or keep up, and the time at which it was set.
#[derive(Clone, Copy, Debug)]
struct CatchUp {
    target: Index,
    since: Time,
}

/// A pipelined request that is not acknowledged yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct InFlight {
    pub(super) last: Index,
    pub(super) bytes: u64,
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
    pub(super) fn is_ready_to_vote(&self, now: Time, timeout_us: u64) -> bool {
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

impl Monitor {
    pub(in crate::safety::monitor) fn record_acknowledgment(&mut self, step: &Step<'_>) {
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
                let mode = mode_of(step.node, message.from);
                self.check(Promise::Regression, mode == Some(Mode::Regressed));
            }
            Outcome::Partial {
                received,
                known: Some(known),
            } => self.check_chunk_ack(step.node, message.from, round, known, received),
            _ => {}
        }
    }

    /// Checks that the leader replicates to every member, and records the heartbeats that it owes.
    pub(super) fn check_followers(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let tracked = self.sync_followers(step);
        self.check_match_indexes(step);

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

    /// Gives each of the node's followers a record, in the node's order, and drops the other
    /// records. Returns the leader and its followers.
    fn sync_followers(&mut self, step: &Step<'_>) -> ServerSet {
        // The first catch-up round of a new leader does not include its no-op entry.
        let target = if step.before.leads() {
            step.after.last.index
        } else {
            step.before.last.index
        };

        let followers = &mut self.leadership.followers;
        let mut tracked = server_bit(self.config.id);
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

            tracked |= server_bit(progress.id);
            count += 1;
        }

        followers.truncate(count);
        tracked
    }

    /// Checks that each match index is what the follower has acknowledged. The records must be in
    /// the node's order.
    fn check_match_indexes(&mut self, step: &Step<'_>) {
        let matches = step
            .node
            .followers()
            .zip(&self.leadership.followers)
            .all(|(progress, follower)| progress.match_index == follower.acknowledged);
        self.check(Promise::MatchIndex, matches);
    }
}
