//! Fast-forwards a run to a distant event. The work is split into short time slices, so that the
//! page stays responsive.
//!
//! A link can point two million events into a run. The replay moves the real playhead, so
//! the user sees it advance, and canceling leaves the run at the event it has reached.

use super::playback::IMMEDIATE_EVENTS;
use super::{Change, Playback, Player, Position};
use crate::platform::{self, TaskTimer};

/// Time budget of one slice, in milliseconds.
pub(crate) const SLICE_MS: f64 = 30.0;

type Continuation = Box<dyn FnOnce(&Player)>;

/// The slow work that the status bar reports, and that the user can cancel.
#[derive(Default)]
pub(super) struct Loader {
    task: Option<Task>,
    timer: TaskTimer,
    /// The ID of the latest recording to begin loading. Any earlier one has been canceled.
    last_recording_id: u64,
}

enum Task {
    /// A recording is being read and verified.
    Recording { percent: u64 },
    /// The current playback is heading for its [seek target](Playback::seek_target).
    Replay {
        /// Called when the replay ends, also if it is canceled.
        on_end: Vec<Continuation>,
    },
}

impl Player {
    /// Returns the progress of the current replay in percent, if there is one.
    pub fn replay_progress(&self) -> Option<u64> {
        let (done, total) = match self.0.loader.borrow().task.as_ref()? {
            Task::Recording { percent } => (*percent, 100),
            Task::Replay { .. } => {
                let target = self.read(Playback::seek_target)?;
                match target.moment {
                    Some(moment) => (self.with(|run, _| run.moment()), moment),
                    None => (self.playhead().time_us, target.time.0),
                }
            }
        };

        // Work that is still in progress never shows as complete.
        Some((done.saturating_mul(100) / total.max(1)).min(99))
    }

    /// Stops the current replay at the event that it has reached, and stops loading a recording.
    pub fn cancel_replay(&self) {
        let is_replay = matches!(self.0.loader.borrow().task, Some(Task::Replay { .. }));
        if is_replay {
            self.update(Playback::cancel_restoring);
        }
        self.suspend_replay();
    }

    /// Starts to restore the current run, if it is waiting for that.
    pub fn resume_replay(&self) {
        if self.0.loader.borrow().task.is_none() && self.read(Playback::is_restoring) {
            self.start_replay();
        }
    }

    /// Calls `then` once no replay is in progress, which is usually at once.
    pub fn after_replay(&self, then: impl FnOnce(&Player) + 'static) {
        if let Some(Task::Replay { on_end, .. }) = &mut self.0.loader.borrow_mut().task {
            return on_end.push(Box::new(then));
        }
        then(self);
    }

    /// Shows the progress of a recording, and cancels any earlier work. Returns the ID for
    /// [`Player::continue_loading`].
    pub fn begin_loading(&self) -> u64 {
        self.suspend_replay();
        let mut loader = self.0.loader.borrow_mut();
        loader.task = Some(Task::Recording { percent: 0 });
        loader.last_recording_id += 1;
        loader.last_recording_id
    }

    /// Updates the progress. Returns `false` if the loading with this ID has been canceled.
    pub fn continue_loading(&self, id: u64, percent: u64) -> bool {
        let mut loader = self.0.loader.borrow_mut();
        if loader.last_recording_id != id || !matches!(loader.task, Some(Task::Recording { .. })) {
            return false;
        }
        loader.task = Some(Task::Recording { percent });
        self.mark_changed(Change::Progress);
        true
    }

    /// Pauses and moves the playhead to `target`.
    pub(super) fn replay_to(&self, target: Position) {
        self.suspend_replay();
        self.pause();
        self.update(|playback| playback.seek_within(target, &|_| true));
        self.start_replay();
    }

    fn start_replay(&self) {
        let on_end = Vec::new();
        self.0.loader.borrow_mut().task = Some(Task::Replay { on_end });
        self.replay_slice(&|events| events >= IMMEDIATE_EVENTS);
    }

    fn replay_slice(&self, is_over_budget: &dyn Fn(u64) -> bool) {
        // The target is also gone if the user has moved the playhead or acted.
        self.update(|playback| playback.continue_seek(is_over_budget));
        if self.read(Playback::seek_target).is_none() {
            return self.suspend_replay();
        }

        // Native tests have no timers, and no page to keep responsive.
        if platform::window().is_none() {
            return self.replay_slice(&|_| false);
        }
        let next = self.weak_callback(|player, ()| {
            let deadline_ms = platform::now_ms() + SLICE_MS;
            player.replay_slice(&|_| platform::now_ms() > deadline_ms);
        });
        self.0.loader.borrow().timer.schedule(0, move || next(()));
    }

    /// Ends the current work. A run that was being restored continues when it is shown again.
    pub(super) fn suspend_replay(&self) {
        if !self.read(Playback::is_restoring) {
            self.update(Playback::end_seek);
        }
        self.0.loader.borrow().timer.cancel();
        let task = self.0.loader.borrow_mut().task.take();
        let Some(Task::Replay { on_end }) = task else {
            return;
        };

        // A continuation may start another replay, for which the remaining ones then wait.
        for continuation in on_end {
            self.after_replay(continuation);
        }
    }
}
