//! Starts and pauses playback, and lets the pacer advance the run in between.

use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::app::document::Motion;
use raftworks_view::app::state::Tab;
use raftworks_view::explain::journal::user_requests_since;
use raftworks_view::markup::emphasis;
use raftworks_view::timeline::{Announcer, Plan, Progress, Stop, reading_ms};

use super::seek::BATCH_EVENTS;
use super::{Destination, Origin, Playback, Position, Wait};

impl Playback {
    /// Starts playback. At the end of a clip, starts over. An aborted run and a challenge stay
    /// paused.
    pub fn play(&mut self) {
        if self.is_restoring() {
            self.restores_to.motion = Motion::Playing;
            return;
        }
        if self.wait.is_some() && self.is_at_end() {
            self.start_over();
        }
        if self.can_continue() && !self.run.scenario().is_challenge() {
            self.wait = None;
        }
    }

    /// Rewinds and plays, with the user's actions and captions. A challenge stops where it had got to.
    pub fn replay(&mut self) {
        let end = Stop::Event {
            moment: self.run.frontier(),
            time: self.run.frontier_time().max(self.pacer.now()),
        };
        self.prompts.reset();
        self.seek_start();

        if self.run.scenario().is_challenge() {
            self.play_to(end);
        } else {
            self.play();
        }
    }

    /// Pauses playback. A seek in progress continues.
    pub fn pause(&mut self) {
        match &mut self.wait {
            Some(Wait::Seek { then_plays, .. }) => *then_plays = false,
            Some(Wait::Restore) => self.restores_to.motion = Motion::Paused,
            wait => *wait = Some(Wait::User),
        }
    }

    /// Pauses playback although the user has not asked for it, so that an action can resume it.
    pub fn idle(&mut self) {
        self.pause();
        if self.wait == Some(Wait::User) {
            self.wait = Some(Wait::Idle);
        }
    }

    /// Makes a pause deliberate, because the user has moved the playhead.
    pub fn stay_paused(&mut self) {
        if !self.playhead().playing && self.wait != Some(Wait::Dialog) {
            self.pause();
        }
    }

    /// Continues playback after an action, unless the user has paused, stepped or sought. With
    /// `reduced_motion`, it pauses again at the action's outcome.
    pub fn resume_after_action(&mut self, reduced_motion: bool) {
        if !matches!(self.wait, Some(Wait::Idle | Wait::Selection)) || self.awaits_answer() {
            return;
        }

        self.play();
        if reduced_motion {
            // Exactly on an event, the caption would describe that event instead of the cluster.
            let outcome = self.run.outcome_time(self.pacer.now()).after_us(1);
            self.destination = Some(Destination::Outcome(outcome));
        }
    }

    /// Presses the Play button. If the scenario is waiting for the user to perform an action, it
    /// performs the action itself.
    pub fn toggle(&mut self) {
        if self.run.scenario().is_challenge() {
            self.run_to_next_change();
        } else if self.playhead().playing {
            self.pause();
        } else if self.is_invited() && !self.is_within_step() && !self.is_at_end() {
            self.skip_prompt();
        } else {
            // The user now asks for motion, and not only for an outcome.
            self.destination
                .take_if(|next| matches!(next, Destination::Outcome(_)));
            self.pacer.skip_reading();
            self.play();
        }
    }

    /// Pauses playback until [`Playback::resume`], while a dialog covers the run.
    pub fn interrupt(&mut self) {
        self.wait.get_or_insert(Wait::Dialog);
    }

    /// Continues playback if it was interrupted.
    pub fn resume(&mut self) {
        if self.wait == Some(Wait::Dialog) {
            self.wait = None;
        }
    }

    /// Pauses playback, and remembers whether the selection is the only reason.
    pub fn pause_for_selection(&mut self) {
        match self.wait {
            None | Some(Wait::Selection) => self.wait = Some(Wait::Selection),
            Some(Wait::Idle) => {}
            Some(_) => self.pause(),
        }
    }

    /// Continues playback if it was the selection that paused it.
    pub fn resume_after_selection(&mut self) {
        if self.wait == Some(Wait::Selection) {
            self.play();
        }
    }

    /// Plays up to `stop`, and pauses there.
    pub fn play_to(&mut self, stop: Stop) {
        self.head_for(Destination::Stop(stop));
    }

    /// Returns whether playback has yet to reach the stop given to [`Playback::play_to`].
    pub fn has_stop(&self) -> bool {
        matches!(self.destination, Some(Destination::Stop(_)))
    }

    /// Plays until a role, a log or a commit index changes, which is the only way in which time
    /// passes in a challenge. If playback is already heading for a stop, skips to it.
    pub fn run_to_next_change(&mut self) {
        if self.has_stop() && self.playhead().playing {
            return self.skip();
        }

        let change = self.run.next_change(self.pacer.now());
        if self.shows_solution() {
            return self.step_through_solution(change);
        }
        let end = Time(self.clip().end_us().unwrap_or(u64::MAX));
        self.play_to(Stop::Time(change.min(end)));
    }

    /// Plays to the next change, however quiet the run is until then. During playback, skips to it.
    pub fn present_next_change(&mut self) {
        if matches!(self.destination, Some(Destination::Stop(Stop::Time(_))))
            && self.playhead().playing
        {
            return self.skip();
        }
        // A lesson stays at its last caption unless there is more to see.
        let (time, has_changed) = self.run.next_presented_change(self.pacer.now());
        if has_changed || self.step_position().number == 0 {
            self.play_to(Stop::Time(time));
        }
    }

    /// Pauses at the last change before the playhead.
    pub fn return_to_previous_change(&mut self) {
        let change = self.run.previous_change(self.pacer.now());
        self.pause();
        self.seek(Position::at(change));
    }

    /// Jumps to where playback is going to pause, if that is known.
    pub fn skip(&mut self) {
        if self.destination.is_some() {
            // Playing without a time limit leaves the same picture as watching would.
            self.wait = None;
            let is_self_paced = false;
            self.advance(f64::INFINITY, is_self_paced, &|| false);
            self.announcer = Announcer::after(self.run.moment());
        }
    }

    /// Lets `wall_ms` pass, unless playback stops or runs over its budget first. If `is_self_paced`
    /// is set, it pauses at each caption. Otherwise each caption gets its reading time.
    ///
    /// The events of the run do not depend on where the frame boundaries fall.
    pub(in crate::player) fn advance(
        &mut self,
        mut wall_ms: f64,
        is_self_paced: bool,
        is_over_budget: &dyn Fn() -> bool,
    ) {
        if is_self_paced && self.destination.is_none() {
            self.destination = self.next_hold().map(Destination::Step);
            // The user has read the caption before going on.
            if self.run.world().caption().is_some() {
                self.pacer.start_reading(0.0);
            }
        }

        self.drop_expired_notice();

        let first_event = self.run.moment();
        while self.wait.is_none() {
            // A figure may rewind to repeat its heartbeats. That ends the frame, which a short loop
            // at a high speed would otherwise fill.
            let moment = self.run.moment();
            self.steer_figure();
            if self.wait.is_some() || self.run.moment() < moment {
                break;
            }

            let plan = self.plan();
            match self.pacer.advance(&mut self.run, &mut wall_ms, plan) {
                Progress::Event
                    if self.run.moment().is_multiple_of(BATCH_EVENTS) && is_over_budget() =>
                {
                    break;
                }
                Progress::Moved | Progress::Changed | Progress::Event => {}
                Progress::Caption => self.on_caption(is_self_paced),
                Progress::Stopped if self.destination.is_none() => {
                    self.finish_clip();
                    break;
                }
                Progress::Stopped if self.figure.is_some() => {
                    self.wait_at_step();
                    break;
                }
                Progress::Stopped | Progress::Invitation => self.arrive(),
                Progress::OutOfTime | Progress::Blocked => break,
            }

            if !self.can_continue() {
                self.arrive();
            }
        }
        self.announce_requests_since(first_event);
    }

    /// Announces what has become of the user's requests from event `moment` up to the playhead.
    /// Unlike labels, these are never dropped.
    pub(super) fn announce_requests_since(&mut self, moment: u64) {
        self.announcements
            .extend(user_requests_since(&self.run, moment));
    }

    /// Announces the decisive labels of a frame of `wall_ms`.
    pub(in crate::player) fn announce_labels(&mut self, wall_ms: f64, tab: Tab) {
        // A looping clip would keep a screen reader talking over the page that embeds it. An
        // application is normally shown in the Raft vs. CRDTs view, which draws no labels.
        if self.clip().looping || self.run.scenario().cluster.application.is_some() {
            return;
        }

        let is_narrated = self.is_within_step() || self.run.world().caption().is_some();
        let has_status = matches!(tab, Tab::Learn | Tab::Explore) && !is_narrated;
        let labels = self.announcer.update(&self.pacer, wall_ms, has_status);
        self.announcements.extend(labels);
        if self.wait.is_some() {
            self.announcements.extend(self.announcer.flush());
        }
    }

    pub(super) fn head_for(&mut self, destination: Destination) {
        self.cancel_restoring();
        self.destination = Some(destination);
        self.wait = None;
        self.pacer.skip_reading();
    }

    /// Starts the reading time of the current caption.
    pub(super) fn start_reading(&mut self) {
        if let Some(caption) = self.run.world().caption() {
            let text = emphasis::plain_caption(caption);
            self.pacer.start_reading(reading_ms(&text));
        }
    }

    fn drop_expired_notice(&mut self) {
        let now_ms = self.pacer.screen_ms();
        self.notice.take_if(|notice| {
            notice
                .expiry_ms
                .is_some_and(|expiry_ms| expiry_ms <= now_ms)
        });
    }

    fn plan(&self) -> Plan {
        let stop = match &self.destination {
            Some(Destination::Step(hold) | Destination::Replay(hold, _)) => Some(Stop::Event {
                moment: hold.moment,
                time: Time(hold.time_us),
            }),
            Some(Destination::Stop(stop)) => Some(*stop),
            Some(Destination::Outcome(time)) => Some(Stop::Time(*time)),
            None => self.clip().end.map(Stop::End),
        };

        let is_replay = matches!(self.destination, Some(Destination::Replay(..)));
        Plan {
            speed: self.speed,
            stop,
            stops_at_invitation: self.prompts.waits_at_invitations() && !is_replay,
        }
    }

    fn on_caption(&mut self, is_self_paced: bool) {
        self.prompts.is_skipping = false;

        // A step ends at its own caption, and a replay may pass others on the way.
        if self.is_within_step() || self.run.world().caption().is_none() {
            return;
        }

        if is_self_paced || self.awaits_answer() {
            self.arrive();
        } else if self.destination.is_none() {
            self.start_reading();
        }
    }

    /// Pauses where playback is. The pacer keeps its labels, so they stay readable.
    pub(super) fn arrive(&mut self) {
        self.wait = match self.destination.take() {
            // "Run to next change" is a step that the user has asked for.
            Some(Destination::Stop(_)) => Some(Wait::User),
            _ => Some(Wait::Idle),
        };
    }

    /// Forgets where playback was going to pause. If it was playing only to show an outcome, it
    /// pauses now.
    pub(super) fn cancel_destination(&mut self) {
        let canceled = self.destination.take();
        if matches!(canceled, Some(Destination::Outcome(_))) && self.wait != Some(Wait::User) {
            self.wait = Some(Wait::Idle);
        }
    }

    fn can_continue(&self) -> bool {
        // A finished run ends with an abort, but plays on to the end of its clip.
        if self.origin == Origin::Finished {
            return self.run.frontier() > 0;
        }
        self.run.world().abort_reason().is_none() && self.run.moment() < Run::MAX_EVENTS
    }
}

#[cfg(test)]
mod tests {
    use raftworks_view::scenarios::{LIST, RANDOM_FAULTS};
    use raftworks_view::timeline::Speed;

    use super::*;
    use crate::player::Player;

    const FRAME_MS: f64 = 50.0;

    /// Plays a scenario, and returns each caption with its display time in milliseconds.
    fn display_times(text: &str, speed: Speed) -> Vec<(String, f64)> {
        let player = Player::new();
        player.open_text(text).unwrap();
        player.update(|playback| playback.speed = speed);

        let mut times: Vec<(String, f64)> = Vec::new();
        while player.with(|run, at| at.time_us < run.scenario().until.0) {
            // A question pauses playback.
            player.play();
            player.advance(FRAME_MS);
            let Some(caption) = player.with(|run, _| run.world().caption().cloned()) else {
                continue;
            };
            match times.last_mut() {
                Some((last, ms)) if **last == *caption.text => *ms += FRAME_MS,
                _ if caption.question.is_some() => {}
                _ => times.push((caption.text.to_string(), FRAME_MS)),
            }
        }
        times
    }

    #[test]
    fn a_caption_does_not_stay_much_longer_than_its_reading_time() {
        let text = "servers 3\nuntil 1s\nwhen election say \"One asks the others for votes.\"\n\
                    then when leader say \"It leads.\"\nthen after 2ms say \"Now it writes.\"\n";
        for speed in [Speed::Normal, Speed::REAL_TIME, Speed::Fixed(50.0)] {
            let captions = display_times(text, speed);
            assert_eq!(captions.len(), 3, "{speed:?}: {captions:?}");
            for (text, ms) in &captions[..2] {
                assert!(*ms < 2.0 * reading_ms(text), "{text} stood {ms} ms");
            }
        }
    }

    #[test]
    fn closing_a_dialog_resumes_only_what_it_interrupted() {
        let mut playback = Playback::default();
        for was_playing in [false, true] {
            playback.interrupt();
            assert!(!playback.playhead().playing);
            playback.resume();
            assert_eq!(playback.playhead().playing, was_playing);
            playback.play();
        }
    }

    mod slow {
        use super::*;

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn built_in_scenarios_show_every_caption_long_enough() {
            // Random faults has no captions, and plays for an hour.
            for file in LIST.iter().filter(|file| file.key != RANDOM_FAULTS) {
                for speed in [Speed::Normal, Speed::Fixed(50.0)] {
                    let mut captions = display_times(file.text(), speed);
                    assert!(captions.pop().is_some(), "{} says nothing", file.key);
                    for (text, ms) in captions {
                        let is_read = ms + FRAME_MS >= reading_ms(&text);
                        assert!(is_read, "{speed:?}: {text} stood {ms} ms");
                    }
                }
            }
        }
    }
}
