//! Moves the playhead to another event or time at once.

use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::app::document::Motion;
use raftworks_view::timeline::{Announcer, Position};

use super::{Playback, Wait};

/// Number of events between checks of a time budget.
pub(super) const BATCH_EVENTS: u64 = 64;

impl Playback {
    /// Seeks to `target`, or to the nearest position within the clip.
    pub fn seek(&mut self, target: Position) {
        self.seek_within(target, &|_| false);
    }

    /// Pauses after the first `moment` events.
    pub fn pause_at(&mut self, moment: u64) {
        self.pause();
        self.seek(Position::after(moment));
    }

    /// Pauses and steps forward by `events`, or back if that is negative.
    pub fn step_by(&mut self, events: i64) {
        let before = self.run.moment();
        self.pause_at(before.saturating_add_signed(events));
        self.announce_requests_since(before);
    }

    /// Seeks toward `target`, until `is_over_budget` objects to the number of new events or the run
    /// has to wait for its worker. In those cases, `target` becomes the [`Playback::seek_target`].
    pub fn seek_within(&mut self, mut target: Position, is_over_budget: &dyn Fn(u64) -> bool) {
        let clip = self.clip();
        if target.moment.is_none() {
            // Time 0 is left out: in a run without a clip, seeking there includes the events at
            // that time, whereas `seek_start` stops before them.
            if target.time > Time(0) && target.time <= clip.start.time {
                return self.seek_start();
            }
            if let Some(end) = clip.end
                && end.time <= target.time
            {
                target = end;
            }
        }

        let has_arrived = approach(&mut self.run, target, is_over_budget);
        let time = match target.exact_time() {
            Some(time) if has_arrived => time,
            _ => self.run.world().now(),
        };

        // An event count can be checked against the clip only now that its time is known.
        if clip.starts_after(self.run.moment(), time) {
            return self.seek_start();
        }
        if let Some(end) = clip.end
            && target != end
            && !end.includes(self.run.moment(), time)
        {
            return self.seek(end);
        }

        self.jump_to(time.0);
        if !has_arrived {
            let then_plays = self.wait.is_none();
            self.wait = Some(Wait::Seek { target, then_plays });
        }
    }

    /// Returns the target of the last seek, if it has not been reached.
    pub fn seek_target(&self) -> Option<Position> {
        match self.wait {
            Some(Wait::Seek { target, .. }) => Some(target),
            Some(Wait::Restore) => Some(self.restore_target()),
            _ => None,
        }
    }

    /// Continues toward the [`Playback::seek_target`], if there is one.
    pub(in crate::player) fn continue_seek(&mut self, is_over_budget: &dyn Fn(u64) -> bool) {
        match self.wait {
            Some(Wait::Seek { target, .. }) => self.seek_within(target, is_over_budget),
            Some(Wait::Restore) => self.continue_restoring(is_over_budget),
            _ => {}
        }
    }

    /// Gives up the seek target, if any, and leaves the playhead where it is.
    pub fn end_seek(&mut self) {
        if matches!(self.wait, Some(Wait::Seek { .. } | Wait::Restore)) {
            self.wait = match self.motion() {
                Motion::Playing => None,
                Motion::Paused => Some(Wait::User),
                Motion::Idle => Some(Wait::Idle),
            };
        }
    }

    /// Moves the playhead just past the last event. Exactly on it, the caption would describe that
    /// event instead of the cluster.
    pub(in crate::player) fn leave_last_event(&mut self) {
        self.jump_to(self.run.world().now().0 + 1);
    }

    /// Sets the playhead after the run has moved, as close to `time_us` as the neighboring events
    /// allow. Whatever playback was doing at the old position ends.
    pub(in crate::player) fn jump_to(&mut self, time_us: u64) {
        let next = self.run.next_time().unwrap_or(Time(u64::MAX));
        let time = Time(time_us).min(next).max(self.run.world().now());
        self.run.show_captions_at(time);
        self.pacer.reset(&self.run, time);

        self.announcer = Announcer::after(self.run.moment());
        self.start_reading();
        self.end_seek();
        self.cancel_destination();
        self.notice.take_if(|notice| notice.expiry_ms.is_some());
        self.prompts.is_skipping = false;
        self.prompts.forget_after(self.run.world().caption_count());
    }
}

/// Moves `run` toward `target`. Returns `false` if it can get closer later.
pub(super) fn approach(
    run: &mut Run,
    target: Position,
    is_over_budget: &dyn Fn(u64) -> bool,
) -> bool {
    // Checkpoints make seeking quick up to the frontier, the last event simulated so far. Only new
    // events need a budget.
    let frontier = run.frontier();
    match target.moment {
        Some(moment) => run.seek(moment.min(frontier)),
        None => run.seek_time(target.time.min(run.frontier_time())),
    }

    while target.is_ahead_of(run) {
        if run.step_forward().is_none() {
            return !run.is_waiting();
        }
        if run.moment().is_multiple_of(BATCH_EVENTS) && is_over_budget(run.frontier() - frontier) {
            return false;
        }
    }
    true
}
