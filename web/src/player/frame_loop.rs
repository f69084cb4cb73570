//! The animation loop that advances the simulation during playback and tells the views to redraw.
//!
//! Each frame converts the elapsed wall-clock time to simulated time, runs the events that are due,
//! notifies change listeners and calls frame subscribers. Another frame is requested only if there
//! is more to do.

use std::rc::Rc;

use raftworks_view::timeline::playback_rate;
use yew::Callback;

use super::{FrameSink, MAX_EVENTS, Player, UpdateRate};
use crate::platform;

/// Time budget for simulating in one frame, in milliseconds.
const SIMULATION_BUDGET_MS: f64 = 4.0;
/// Number of frame time samples kept.
const MAX_FRAME_SAMPLES: usize = 600;
/// Minimum interval between notifications of throttled listeners during playback, in milliseconds.
const THROTTLE_INTERVAL_MS: f64 = 100.0;
/// Number of throttled listeners notified per frame during playback.
const THROTTLED_PER_FRAME: usize = 2;

impl Player {
    /// Notifies the listeners and draws immediately, instead of on the next frame.
    pub(super) fn refresh_now(&self) {
        self.0.changed.set(true);
        self.notify_listeners(0.0);
        self.redraw_now();
    }

    /// Records a discrete change and requests a frame to notify the listeners.
    pub(super) fn mark_changed(&self) {
        self.0.changed.set(true);
        self.request_redraw();
    }

    /// Requests a redraw on the next frame, even if the run has not changed.
    pub fn request_redraw(&self) {
        if !self.0.visible.get() {
            return;
        }
        if let Some(frames) = &*self.0.frames.borrow() {
            frames.request();
        }
    }

    pub(super) fn update_visibility(&self) {
        let visible = self.0.in_view.get() && !platform::is_hidden();
        self.0.visible.set(visible);
        self.0.last_frame_ms.set(None);
        if visible {
            self.request_redraw();
        } else if let Some(frames) = &*self.0.frames.borrow() {
            frames.cancel();
        }
    }

    pub(super) fn frame(&self, time_ms: f64) {
        let started = platform::now_ms();
        let last = self.0.last_frame_ms.replace(Some(time_ms));
        let live = self.live();
        if self.0.playing.get() && !live.as_ref().is_some_and(|live| live.is_busy()) {
            let wall_ms = last.map_or(0.0, |last| time_ms - last);
            if self.holds_at_captions() {
                self.begin_step();
            }
            // Running external nodes ahead would make the next action replay them.
            if live.is_none() {
                self.0.pacer.look_ahead(&self.0.run.borrow());
            }
            let speed = self.speed();
            self.0.pacer.tick(wall_ms);
            let now_us = self.0.time_us.get();
            let change_us = self.pending_change().map(|change| change.time_us);
            let limit = [self.clip().end_us, change_us].into_iter().flatten().min();
            let max_us = limit.map_or(f64::MAX, |us| (us as f64 - now_us).max(0.0));
            self.advance(
                playback_rate::advance_us(wall_ms, speed).min(max_us),
                started,
            );
        }
        self.pause_at_change();
        if self.0.playing.get() {
            self.finish_clip();
        }
        self.notify_listeners(time_ms);
        self.redraw_now();
        let waiting = self.0.throttled_due.get() || !self.0.throttled_queue.borrow().is_empty();
        if self.0.playing.get() || self.0.changed.get() || waiting {
            self.request_redraw();
        } else {
            self.0.last_frame_ms.set(None);
        }
        self.record_frame_time(started);
    }

    /// Advances the simulation by `by_us` microseconds, stopping early at a caption or when the
    /// frame budget is spent.
    ///
    /// The events of the run do not depend on where the frame boundaries fall.
    pub(super) fn advance(&self, by_us: f64, started: f64) {
        let mut target = self.0.time_us.get() + by_us;
        if by_us > 0.0 {
            // The clock keeps running between events.
            self.0.throttled_due.set(true);
        }
        let mut run = self.0.run.borrow_mut();
        let (holds, replay_end) = (self.holds_at_captions(), self.replay_end());
        let mut steps = 0_u32;
        while run.next_time().is_some_and(|time| time.0 as f64 <= target) {
            // Do not replace a caption before its reading time has elapsed.
            if !holds && self.0.pacer.blocks_next_event(&run) {
                let next = run.next_time().map_or(target, |time| time.0 as f64);
                self.0.time_us.set(next.min(target));
                return;
            }
            if replay_end.is_none() && self.0.prompts.pauses_for_invitation(run.world()) {
                self.0.pacer.set_step(None);
                let next = run.next_time().map_or(target, |time| time.0 as f64);
                self.0.time_us.set(next.min(target));
                self.0.playing.set(false);
                self.0.changed.set(true);
                return;
            }
            let previous_caption = run.world().caption().map(|caption| caption.number);
            if run.step_forward().is_none() {
                // The clock must not pass an event that the run is waiting for.
                target = run
                    .next_time()
                    .map_or(target, |next| target.min(next.0 as f64));
                break;
            }
            self.0.changed.set(true);
            let caption = run.world().caption().map(|caption| caption.number);
            if caption != previous_caption && replay_end.is_none_or(|end| run.moment() >= end) {
                self.0.pacer.start_caption(&run);
                let prompts = &self.0.prompts;
                let asks = prompts.pauses_for_question(run.world(), previous_caption);
                if asks || (holds && caption.is_some()) {
                    self.0.playing.set(false);
                }
                self.0.time_us.set(run.world().now().0 as f64);
                return;
            }
            steps += 1;
            let is_over_budget =
                steps.is_multiple_of(64) && platform::now_ms() - started > SIMULATION_BUDGET_MS;
            if is_over_budget {
                self.0.time_us.set(run.world().now().0 as f64);
                return;
            }
        }
        self.0.time_us.set(target);
        // A recording stops or loops at the end of its clip.
        let is_aborted = run.world().abort_reason().is_some() && !self.is_read_only();
        if is_aborted || run.moment() >= MAX_EVENTS {
            self.0.playing.set(false);
            self.0.changed.set(true);
        }
    }

    /// Notifies change listeners. During playback, throttled listeners are spread over several
    /// frames, so that no frame has to re-render all views.
    fn notify_listeners(&self, time_ms: f64) {
        let changed = self.0.changed.take();
        let playing = self.0.playing.get();
        let elapsed = time_ms - self.0.last_throttled_ms.get();
        let throttled_due = self.0.throttled_due.get() || changed;
        // Finish the current round first, so that no listener starves.
        let is_round_over = self.0.throttled_queue.borrow().is_empty();
        let starts_round =
            throttled_due && (!playing || (elapsed >= THROTTLE_INTERVAL_MS && is_round_over));
        self.0.throttled_due.set(throttled_due && !starts_round);
        if starts_round {
            self.0.last_throttled_ms.set(time_ms);
            if self.0.started.get() {
                platform::set_recovery_link(&self.link());
            }
            let listeners = self.0.listeners.borrow();
            let ids = listeners
                .iter()
                .filter(|l| l.rate == UpdateRate::Throttled)
                .map(|l| l.id);
            *self.0.throttled_queue.borrow_mut() = ids.collect();
            drop(listeners);
            self.schedule_search();
        }
        let batch_size = if playing {
            THROTTLED_PER_FRAME
        } else {
            usize::MAX
        };
        let batch: Vec<u64> = {
            let mut queue = self.0.throttled_queue.borrow_mut();
            let count = queue.len().min(batch_size);
            queue.drain(..count).collect()
        };
        if !changed && batch.is_empty() {
            return;
        }
        let revision = self.0.revision.get() + 1;
        self.0.revision.set(revision);
        let listeners = self.0.listeners.borrow();
        let wanted = listeners.iter().filter(|listener| match listener.rate {
            UpdateRate::EveryFrame => changed,
            UpdateRate::Throttled => batch.contains(&listener.id),
        });
        let callbacks: Vec<Callback<u64>> = wanted.map(|l| l.callback.clone()).collect();
        drop(listeners);
        for callback in callbacks {
            callback.emit(revision);
        }
    }

    /// Calls all frame subscribers immediately, for example to position newly mounted elements.
    pub fn redraw_now(&self) {
        let sinks: Vec<FrameSink> = {
            let sinks = self.0.sinks.borrow();
            sinks.iter().map(|(_, sink)| Rc::clone(sink)).collect()
        };
        let run = self.0.run.borrow();
        for sink in sinks {
            sink(&run, self.0.time_us.get() as u64);
        }
    }

    /// Records this frame's script time. The measurement is deferred to include the rendering that
    /// Yew does right after the frame callback.
    fn record_frame_time(&self, started: f64) {
        let weak = Rc::downgrade(&self.0);
        platform::queue_microtask(move || {
            if let Some(inner) = weak.upgrade() {
                let mut script_ms = inner.script_ms.borrow_mut();
                if script_ms.len() >= MAX_FRAME_SAMPLES {
                    script_ms.pop_front();
                }
                script_ms.push_back(platform::now_ms() - started);
            }
        });
    }
}
