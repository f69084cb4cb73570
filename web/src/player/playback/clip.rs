//! Limits playback to part of a run. A recording ends with its last event. In an embed, the `start`
//! and `end` settings select the time range, and `loop` repeats it.

use std::sync::Arc;

use raftworks_scenario::{Run, RunAction, RunCaption};
use raftworks_sim::Time;
use raftworks_view::app::branches::BranchTree;
use raftworks_view::app::sandbox::NewRun;
use raftworks_view::app::share_link::{EmbedSettings, ScenarioSource};
use raftworks_view::timeline::Clip;

use super::{Origin, Playback, Position};

/// The length of the timeline of a finished run whose events all happen at once.
const MIN_LENGTH_US: u64 = 1_000;

/// A clip and the state that playback returns to when it starts over.
#[derive(Default)]
pub(super) struct ClipState {
    pub(super) range: Clip,
    /// The position of a share link, if playback begins there.
    link_position: Option<Position>,
    /// The actions that came with the embed, as opposed to those of the user.
    actions: Vec<RunAction>,
    /// The captions that came with the embed, unless they are those of the scenario's text.
    captions: Option<Vec<RunCaption>>,
}

impl Playback {
    /// Returns the range to which playback is limited.
    pub fn clip(&self) -> Clip {
        let mut clip = self.clip.range;
        // The user's actions renumber the later events, so only the time of the end still applies.
        if let Some(end) = &mut clip.end
            && self.run.actions() != self.clip.actions
        {
            end.moment = None;
        }
        clip
    }

    /// Replaces the run with a finished one that ends at `end_us`, and pauses.
    pub fn load_finished(&mut self, run: Run, end_us: u64) {
        self.pause();
        self.load(NewRun::new(run, ScenarioSource::Text(String::new())));
        self.origin = Origin::Finished;
        self.clip.range.end = Some(Position::at(Time(end_us.max(MIN_LENGTH_US))));
    }

    /// Returns whether playback has stopped at the end of a clip that does not loop.
    pub fn has_ended(&self) -> bool {
        self.is_at_end() && !self.playhead().playing && !self.clip().looping
    }

    /// Discards the user's actions and answers, and returns to the initial position.
    pub fn start_over(&mut self) {
        if self.run.actions() != self.clip.actions {
            let scenario = Arc::clone(self.run.scenario());
            let actions = self.clip.actions.clone();
            let run = Run::replay(scenario, self.run.seed(), actions).with_event_index();
            self.run = run.with_captions(self.clip.captions.as_deref());
            self.work.tree = BranchTree::default();
            self.next_generation();
        }
        self.prompts.reset();

        match self.clip.link_position {
            Some(position) => {
                position.seek(&mut self.run);
                self.jump_to(position.time.0);
            }
            None => self.seek_start(),
        }
    }

    /// Limits the run to the embed's range, once it has been replayed to the start. If the user
    /// canceled that replay, the range starts where it stopped.
    pub(in crate::player) fn clip_run(&mut self, embed: &EmbedSettings) {
        let position = Position {
            time: self.pacer.now(),
            moment: Some(self.run.moment()),
        };
        let mut range = embed.clip;
        let starts_at_link = embed.link.is_some() && range.start.time == Time(0);
        if position.time < range.start.time {
            range.start = Position::at(position.time);
        }

        self.clip = ClipState {
            range,
            link_position: starts_at_link.then_some(position),
            actions: self.run.actions().to_vec(),
            captions: self.run.changed_captions(),
        };

        self.steps.take();
        self.start_over();
    }

    /// Limits a recording to the range that an embed names.
    pub(in crate::player) fn clip_recording(&mut self, embed: &EmbedSettings) {
        let length = Time(self.clip().end_us().unwrap_or(MIN_LENGTH_US));
        let end = embed.clip.end.map_or(length, |end| end.time.min(length));
        self.clip.range = Clip {
            start: Position::at(embed.clip.start.time.min(end)),
            end: Some(Position::at(end)),
            looping: embed.clip.looping,
        };

        // Seeking to the current moment moves the playhead into the new range.
        self.seek(Position::after(self.run.moment()));
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.clip().end.is_some_and(|end| {
            self.pacer.now() >= end.time && self.run.moment() >= end.moment.unwrap_or(0)
        })
    }

    /// Stops or loops at the end of the clip.
    pub(super) fn finish_clip(&mut self) {
        if self.clip().looping {
            self.start_over();
        }
        if !self.clip().looping || self.awaits_answer() {
            self.pause();
        }
    }

    /// Moves to the start of the clip. An invited action that is due at exactly this time stays
    /// pending, because the caption at the start asks the user to perform it.
    pub(super) fn seek_start(&mut self) {
        let start = self.clip.range.start;
        let start_us = start.time.0;
        let run = &mut self.run;
        if let Some(moment) = start.moment {
            run.seek(moment);
        } else if start_us == 0 {
            run.seek(0);
        } else {
            run.seek_time(Time(start_us - 1));
            while run.world().invitation().is_none() {
                if run.next_event_by(start.time).is_none() {
                    break;
                }
            }
        }

        self.jump_to(start_us);
        self.enter_challenge();
    }
}
