//! Fast-forwards a run to a distant event. The work is split into short time slices, so that the
//! page stays responsive.
//!
//! A link can point two million events into a run. The replay moves the real playhead, so
//! the user sees it advance, and cancelling leaves the run at the event it has reached.

use std::rc::Rc;

use raftworks_scenario::Run;

use super::{MAX_EVENTS, Player};
use crate::platform;

/// Number of events replayed synchronously, however slow the machine is. Most links need fewer.
const IMMEDIATE_EVENTS: u64 = 5_000;
/// Time budget of one slice, in milliseconds.
pub(crate) const SLICE_MS: f64 = 30.0;
/// Number of events between checks of the time budget.
const BATCH_EVENTS: u64 = 64;

/// The point at which a replay ends.
#[derive(Clone, Copy)]
pub(super) enum ReplayTarget {
    /// After this many events.
    Moment(u64),
    /// After the last event at or before this time, in microseconds.
    Time(u64),
}

impl ReplayTarget {
    /// Replays at most `events` events. Returns whether the target was reached.
    fn advance(self, run: &mut Run, events: u64) -> bool {
        (0..events).any(|_| {
            let is_reached = match self {
                ReplayTarget::Moment(moment) => run.moment() >= moment,
                ReplayTarget::Time(time_us) => run.next_time().is_none_or(|next| next.0 > time_us),
            };
            is_reached || run.moment() >= MAX_EVENTS || run.step_forward().is_none()
        })
    }

    fn percent(self, run: &Run) -> u64 {
        let (done, total) = match self {
            ReplayTarget::Moment(moment) => (run.moment(), moment),
            ReplayTarget::Time(time_us) => (run.world().now().0, time_us),
        };
        (done.saturating_mul(100) / total.max(1)).min(99)
    }
}

type Callback = Box<dyn FnOnce(&Player)>;

/// A replay in progress.
pub(super) struct PendingReplay {
    target: ReplayTarget,
    /// Generation and moment after the last slice. If either has changed since, the user
    /// has taken over.
    position: (u64, u64),
    /// Called when the target is reached.
    on_arrival: Callback,
    /// Called when the replay ends, also if it is cancelled.
    on_end: Vec<Callback>,
}

impl Player {
    /// Returns the progress of the current replay in percent, if there is one.
    pub fn replay_progress(&self) -> Option<u64> {
        if let Some((_, percent)) = self.0.loading.get() {
            return Some(percent);
        }
        let target = self.0.replay.borrow().as_ref()?.target;
        Some(target.percent(&self.0.run.borrow()))
    }

    /// Stops the current replay at the event that it has reached, and stops loading a recording.
    pub fn cancel_replay(&self) {
        if self.0.loading.take().is_some() {
            self.mark_changed();
        }
        self.end_replay(false);
    }

    /// Calls `then` once no replay is in progress, which is usually at once.
    pub fn after_replay(&self, then: impl FnOnce(&Player) + 'static) {
        if let Some(replay) = &mut *self.0.replay.borrow_mut() {
            return replay.on_end.push(Box::new(then));
        }
        then(self);
    }

    /// Moves the playhead forward to `target`, then calls `on_arrival`.
    pub(super) fn replay_to(
        &self,
        target: ReplayTarget,
        on_arrival: impl FnOnce(&Player) + 'static,
    ) {
        self.cancel_replay();
        let is_reached = target.advance(&mut self.0.run.borrow_mut(), IMMEDIATE_EVENTS);
        self.sync_playhead();
        if is_reached {
            return on_arrival(self);
        }
        self.0.playing.set(false);
        *self.0.replay.borrow_mut() = Some(PendingReplay {
            target,
            position: self.position(),
            on_arrival: Box::new(on_arrival),
            on_end: Vec::new(),
        });
        self.schedule_slice();
    }

    fn position(&self) -> (u64, u64) {
        (self.generation(), self.0.run.borrow().moment())
    }

    fn schedule_slice(&self) {
        let weak = Rc::downgrade(&self.0);
        self.0.replay_scheduler.schedule(0, move || {
            if let Some(inner) = weak.upgrade() {
                Player(inner).replay_slice();
            }
        });
    }

    fn replay_slice(&self) {
        let replay = self
            .0
            .replay
            .borrow()
            .as_ref()
            .map(|replay| (replay.target, replay.position));
        let Some((target, position)) = replay else {
            return;
        };
        if position != self.position() || self.0.playing.get() {
            return self.cancel_replay();
        }
        let started = platform::now_ms();
        let mut is_reached = false;
        while !is_reached && platform::now_ms() - started < SLICE_MS {
            is_reached = target.advance(&mut self.0.run.borrow_mut(), BATCH_EVENTS);
        }
        self.sync_playhead();
        if is_reached {
            return self.end_replay(true);
        }
        if let Some(replay) = &mut *self.0.replay.borrow_mut() {
            replay.position = self.position();
        }
        self.schedule_slice();
    }

    fn end_replay(&self, has_arrived: bool) {
        let Some(replay) = self.0.replay.take() else {
            return;
        };
        self.restart_reading_time();
        self.mark_changed();
        if has_arrived {
            (replay.on_arrival)(self);
        }
        for callback in replay.on_end {
            self.after_replay(callback);
        }
    }
}
