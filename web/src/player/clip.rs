//! Limits playback to part of a run when the playground is embedded in another page. The page's
//! `start` and `end` settings select the time range, and `loop` repeats it.

use std::sync::Arc;

use raftworks_scenario::{Run, RunAction};
use raftworks_sim::Time;
use raftworks_view::app::branches::BranchTree;
use raftworks_view::app::share_link::EmbedSettings;
use raftworks_view::timeline::Clip;

use super::Player;

/// A clip and the state that playback returns to when it starts over.
#[derive(Default)]
pub(super) struct ClipState {
    clip: Clip,
    /// The event count at the start, if `start` is a caption. Captions can share a time.
    start_moment: Option<u64>,
    /// The event count and time of a share link, if playback begins there.
    link_position: Option<(u64, u64)>,
    /// The actions that came with the embed, as opposed to those of the user.
    actions: Vec<RunAction>,
}

impl Player {
    /// Returns the range to which playback is limited.
    pub fn clip(&self) -> Clip {
        self.0.clipping.borrow().clip
    }

    /// Limits playback of a run that has no actions.
    pub(super) fn limit_to(&self, clip: Clip) {
        self.0.clipping.borrow_mut().clip = clip;
    }

    /// Returns the event count at which the clip starts, if that is a caption, or else 0.
    pub(super) fn first_moment(&self) -> u64 {
        self.0.clipping.borrow().start_moment.unwrap_or(0)
    }

    /// Limits the current run to the embed's range, once it has been replayed to the start.
    /// If the user cancelled that replay, the range starts where it stopped.
    pub(super) fn set_clip(&self, embed: &EmbedSettings) {
        let time_us = self.playhead().time_us;
        let has_arrived = time_us >= embed.start.0;
        let starts_at_link = embed.link.is_some() && embed.start == Time(0);
        *self.0.clipping.borrow_mut() = self.with(|run, _| ClipState {
            clip: Clip {
                start_us: embed.start.0.min(time_us),
                ..embed.clip()
            },
            start_moment: embed.start_moment.filter(|_| has_arrived),
            link_position: starts_at_link.then_some((run.moment(), time_us)),
            actions: run.actions().to_vec(),
        });
        self.start_over();
    }

    /// Returns whether playback has stopped at the end of a clip that does not loop.
    pub fn has_ended(&self) -> bool {
        self.is_at_end() && !self.0.playing.get() && !self.clip().looping
    }

    pub(super) fn is_at_end(&self) -> bool {
        let end_us = self.clip().end_us;
        end_us.is_some_and(|end_us| self.playhead().time_us >= end_us)
    }

    /// Stops or loops at the end of the clip, once the last caption has had its reading time.
    pub(super) fn finish_clip(&self) {
        if !self.is_at_end() || self.is_waiting_for_reading() {
            return;
        }
        let looping = self.clip().looping;
        if looping {
            self.start_over();
        }
        self.set_playing(looping && !self.awaits_answer());
    }

    /// Discards the user's actions and answers, and returns to the initial position.
    pub fn start_over(&self) {
        let clipping = self.0.clipping.borrow();
        let mut run = self.0.run.borrow_mut();
        if run.actions() != clipping.actions {
            let scenario = Arc::clone(run.scenario());
            *run = Run::replay(scenario, run.seed(), clipping.actions.clone()).with_event_index();
            *self.0.tree.borrow_mut() = BranchTree::new("");
            self.next_generation();
        }
        drop(run);
        self.0.prompts.reset();
        match clipping.link_position {
            Some((moment, time_us)) => {
                self.0.run.borrow_mut().seek(moment);
                self.0.time_us.set(time_us as f64);
                self.restart_reading_time();
                self.mark_changed();
            }
            None => self.seek_start(),
        }
    }

    /// Moves the playhead back into the clip if a seek has taken it outside.
    pub(super) fn clamp_to_clip(&self) {
        let (clip, time_us) = (self.clip(), self.playhead().time_us);
        if time_us < clip.start_us {
            self.seek_start();
        } else if let Some(end_us) = clip.end_us.filter(|end_us| time_us > *end_us) {
            self.seek_time(end_us);
        }
    }

    /// Moves to the start of the clip. An invited action that is due at exactly this time stays
    /// pending, because the caption at the start asks the user to perform it.
    pub(super) fn seek_start(&self) {
        let start_us = self.clip().start_us;
        let mut run = self.0.run.borrow_mut();
        if let Some(moment) = self.0.clipping.borrow().start_moment {
            run.seek(moment);
        } else if start_us == 0 {
            run.seek(0);
        } else {
            run.seek_time(Time(start_us - 1));
            while run.next_time() == Some(Time(start_us))
                && run.world().invitation().is_none()
                && run.step_forward().is_some()
            {}
        }
        drop(run);
        self.0.time_us.set(start_us as f64);
        self.enter_challenge();
        self.restart_reading_time();
        self.mark_changed();
    }
}
