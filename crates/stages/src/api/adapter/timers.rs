//! Maps a server's election and heartbeat timers onto the simulator's one timer.
//!
//! A forced timeout first calls `onElectionTimeout`. Some designs ignore that call, because they
//! clear a flag, count ticks or compare the time with a deadline. The adapter then moves that
//! server's clock from one timer to the next, until the server starts an election.

use raftworks_sim::Role;
use raftworks_sim::external::Output;

use super::HandlerNode;
use crate::api::{Call, State, Timer, Trigger};

/// The time that one forced timeout may skip.
const MAX_SKIPPED_US: u64 = 1_500_000;
/// The number of timers that one forced timeout may fire early.
const MAX_SKIPPED_CALLS: u32 = 200;
/// The time by which an election timer is postponed while it is held back.
const POSTPONE_US: u64 = 150_000;
/// The extra delay per server ID, so that released timers do not cause a split vote.
const STAGGER_US: u64 = 27_000;
/// The number of heartbeat intervals without a request after which a leader counts as silent.
const SILENT_HEARTBEATS: u64 = 2;

/// A forced timeout that has not started an election yet.
#[derive(Clone, Copy, Default)]
pub(super) struct FastForward {
    skipped_us: u64,
    calls: u32,
}

impl HandlerNode {
    /// Continues a forced timeout by firing the earlier timer at once.
    pub(super) fn skip_to_next_timer(&mut self, now_us: u64) -> Option<Trigger> {
        let mut progress = self.fast_forward.take()?;
        let skip_us = self.next_deadline_us()?.saturating_sub(now_us);
        progress.skipped_us += skip_us;
        progress.calls += 1;
        if progress.skipped_us > MAX_SKIPPED_US || progress.calls > MAX_SKIPPED_CALLS {
            return None;
        }
        self.fast_forward = Some(progress);

        // Deadlines are in the simulator's time, so they come closer as the server's clock jumps.
        self.clock_offset_us += skip_us;
        let deadlines = [&mut self.election_at_us, &mut self.heartbeat_at_us];
        for at_us in deadlines.into_iter().flatten() {
            *at_us -= skip_us;
        }

        if self.heartbeat_at_us.is_some_and(|at_us| at_us <= now_us) {
            self.heartbeat_at_us = None;
            return Some(Trigger::HeartbeatTimeout);
        }
        self.election_at_us = None;
        Some(Trigger::ElectionTimeout { is_forced: true })
    }

    pub(super) fn expire_timer(&mut self, now_us: u64, is_barred: bool) -> Option<Trigger> {
        let is_due = |at_us: &mut u64| *at_us <= now_us;
        if self.heartbeat_at_us.take_if(is_due).is_some() {
            if is_barred && self.is_ticking_toward_election(now_us) {
                self.heartbeat_at_us = Some(now_us + self.setup.heartbeat_us);
                return None;
            }
            return Some(Trigger::HeartbeatTimeout);
        }

        self.election_at_us.take_if(is_due)?;
        if is_barred || self.shared.postponed.borrow().contains(&self.id()) {
            self.election_at_us = Some(now_us + POSTPONE_US + STAGGER_US * self.setup.id);
            return None;
        }
        Some(Trigger::ElectionTimeout { is_forced: false })
    }

    /// Returns whether the heartbeat timer may be about to start an election, in a stage that has
    /// only one leader. Some designs never set the election timer, and count these ticks instead.
    ///
    /// A follower that hears from its leader gets its ticks, which it may need to apply entries.
    fn is_ticking_toward_election(&self, now_us: u64) -> bool {
        self.shared.stage.has_one_leader()
            && self.state.role == Role::Follower
            && self.election_at_us.is_none()
            && now_us > self.last_request_us + SILENT_HEARTBEATS * self.setup.heartbeat_us
    }

    pub(super) fn update_timers(&mut self, now_us: u64, call: &Call, after: &State) {
        // A leader has no election to start, even if this call has made it step down.
        let has_campaigned = after.term > call.before.term || call.sent().next().is_some();
        if has_campaigned || call.before.role == Role::Leader {
            self.fast_forward = None;
        }

        // A timer that the call has not set keeps its deadline.
        if let Some(delay_us) = call.timer_delay_us(Timer::Election) {
            self.election_at_us = Some(now_us + delay_us);
        }
        if let Some(delay_us) = call.timer_delay_us(Timer::Heartbeat) {
            self.heartbeat_at_us = Some(now_us + delay_us);
        }
    }

    fn next_deadline_us(&self) -> Option<u64> {
        self.election_at_us
            .into_iter()
            .chain(self.heartbeat_at_us)
            .min()
    }

    pub(super) fn schedule_wake_up(&mut self, now_us: u64) -> Option<Output> {
        let Some(deadline_us) = self.next_deadline_us() else {
            self.fast_forward = None;
            return None;
        };
        match self.fast_forward {
            Some(_) => Some(Output::WakeAt(now_us)),
            None => Some(Output::WakeAt(deadline_us)),
        }
    }
}
