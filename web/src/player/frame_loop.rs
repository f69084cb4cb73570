//! The animation loop that advances the simulation during playback and tells the views to redraw.
//!
//! Each frame passes the elapsed time to the current playback, notifies change listeners and calls
//! frame subscribers. Only playback or a change requests another frame.

use std::any::Any;
use std::collections::VecDeque;

use super::{Change, Player, UpdateRate};
use crate::platform::{self, FrameScheduler, Listener, VisibilityWatcher};

/// Time budget for simulating in one frame.
const SIMULATION_BUDGET_MS: f64 = 4.0;
/// The most time that one frame counts for, so that the run does not jump after a stall.
const MAX_FRAME_MS: f64 = 100.0;
const MAX_FRAME_SAMPLES: usize = 600;

#[derive(Default)]
pub(super) struct FrameLoop {
    /// The source of frames, once the player has started.
    scheduler: Option<FrameScheduler>,
    is_out_of_view: bool,
    /// The timestamp of the previous frame, if playback was running then.
    last_frame_ms: Option<f64>,
    /// The time that recent frames spent running code, oldest first.
    script_ms: VecDeque<f64>,
    /// Subscriptions that last as long as the player.
    guards: Vec<Box<dyn Any>>,
}

impl Player {
    /// Starts the frame loop, which is suspended while the page is hidden or scrolled out of view.
    pub fn start(&self) {
        let Some(document) = platform::document() else {
            return;
        };

        let on_visibility = self.weak_callback(|player, ()| player.update_visibility());
        let visibility = Listener::new(&document, "visibilitychange", move |_| on_visibility(()));

        let on_scroll = self.weak_callback(|player, is_in_view: bool| {
            player.0.frames.borrow_mut().is_out_of_view = !is_in_view;
            player.update_visibility();
        });
        let root = document.get_element_by_id("app");
        let scrolling = root.and_then(|root| VisibilityWatcher::watch(&root, on_scroll));

        let on_change = self.weak_callback(|player, ()| {
            platform::set_recovery_link(&player.link());
            player.schedule_search();
        });
        let changes = self.on_change(UpdateRate::Throttled, on_change.into());

        let mut frames = self.0.frames.borrow_mut();
        frames.scheduler = Some(FrameScheduler::new(self.weak_callback(Player::frame)));
        frames.guards = vec![Box::new(visibility), Box::new(scrolling), Box::new(changes)];
        drop(frames);
        self.mark_changed(Change::Command);
    }

    /// Requests a redraw on the next frame, even if the run has not changed.
    pub fn request_redraw(&self) {
        let frames = self.0.frames.borrow();
        if let Some(scheduler) = &frames.scheduler
            && !frames.is_out_of_view
            && !platform::is_hidden()
        {
            scheduler.request();
        }
    }

    /// Returns the script time of recent frames, including rendering, in milliseconds.
    pub fn frame_times_ms(&self) -> Vec<f64> {
        self.0.frames.borrow().script_ms.iter().copied().collect()
    }

    /// Lets `elapsed_ms` pass, if playback is running. A machine that cannot simulate that much in
    /// one frame plays more slowly.
    pub fn advance(&self, elapsed_ms: f64) {
        self.advance_within(elapsed_ms, SIMULATION_BUDGET_MS);
    }

    /// Lets all of `elapsed_ms` pass, if playback is running, however slow the machine is.
    pub fn catch_up(&self, elapsed_ms: f64) {
        self.advance_within(elapsed_ms, f64::INFINITY);
    }

    fn advance_within(&self, elapsed_ms: f64, budget_ms: f64) {
        // An action must find the playhead where it was when the worker was asked for its result.
        if !self.is_playing() || self.live().is_some_and(|live| live.is_busy()) {
            return;
        }

        let deadline_ms = platform::now_ms() + budget_ms;
        let is_over_budget = || platform::now_ms() > deadline_ms;

        let tab = self.tab();
        let mut tabs = self.0.tabs.borrow_mut();
        let is_self_paced = tabs.is_self_paced;
        let playback = tabs.current_mut();
        let moment = playback.run().moment();
        playback.advance(elapsed_ms, is_self_paced, &is_over_budget);
        playback.announce_labels(elapsed_ms, tab);

        if !playback.playhead().playing {
            self.mark_changed(Change::Command);
        } else if playback.run().moment() != moment {
            self.mark_changed(Change::Progress);
        }
    }

    /// Suspends or resumes the loop. The time in between does not count as playback time.
    fn update_visibility(&self) {
        self.0.frames.borrow_mut().last_frame_ms = None;
        if let Some(scheduler) = &self.0.frames.borrow().scheduler {
            scheduler.cancel();
        }
        self.request_redraw();
    }

    fn frame(&self, time_ms: f64) {
        let started_ms = platform::now_ms();
        let last_ms = self.0.frames.borrow_mut().last_frame_ms.take();
        let elapsed_ms = (time_ms - last_ms.unwrap_or(time_ms)).clamp(0.0, MAX_FRAME_MS);

        self.resume_replay();
        self.advance(elapsed_ms);
        self.notify_listeners(elapsed_ms);
        self.redraw_now();
        if self.is_playing() {
            self.0.frames.borrow_mut().last_frame_ms = Some(time_ms);
            self.request_redraw();
        }

        // The measurement includes the rendering that Yew does right after this callback.
        let record = self.weak_callback(Player::record_frame_time);
        platform::queue_microtask(move || record(platform::now_ms() - started_ms));
    }

    fn record_frame_time(&self, script_ms: f64) {
        let samples = &mut self.0.frames.borrow_mut().script_ms;
        if samples.len() >= MAX_FRAME_SAMPLES {
            samples.pop_front();
        }
        samples.push_back(script_ms);
    }
}
