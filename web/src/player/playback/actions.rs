//! Applies the user's actions, such as crashing a server, to the current run.

use raftworks_sim::{Action, EventKind, SkipReason};
use raftworks_view::app::branches::list::stored_name;
use raftworks_view::app::commands::confine_user;
use raftworks_view::controls::refusal_sentence;
use raftworks_view::t;

use super::{Notice, Origin, Playback};

/// Screen time for which the reason for skipping an action is shown.
const SKIP_NOTICE_MS: f64 = 6_000.0;

impl Playback {
    /// Performs the actions of one command at the playhead, and shows a notice if all of them are
    /// skipped. Any later events are kept in a separate branch.
    ///
    /// An action that takes over stops the scenario's script.
    pub fn act(&mut self, actions: Vec<Action>) {
        if actions.is_empty() || self.origin == Origin::Finished {
            return;
        }

        if self.is_figure_button(&actions) {
            return self.press_figure();
        }
        self.cancel_restoring();
        self.leave_figure_script();

        let challenge = &self.run.scenario().challenge;
        if !actions.iter().all(|action| challenge.permits(action)) {
            return self.notify(t!("challenge-not-permitted").to_owned());
        }
        if self.shows_solution() {
            return self.notify(t!("challenge-only-watching").to_owned());
        }

        self.enter_challenge();
        // A script that is left over means that the challenge's preparation did not finish. The
        // challenge's own text reports that, so no notice is needed.
        if self.run.scenario().is_challenge() && self.run.world().has_script() {
            return;
        }

        // A notice about an earlier action would seem to concern this one.
        self.notice = None;
        let before = self.run.moment();
        if self.is_in_past() {
            self.fork(&stored_name(&actions), (self.pacer.now(), before));
        }
        self.clear_redo();

        let mut has_effect = false;
        for action in actions {
            if self.takes_over(&action) {
                self.apply_action(Action::TakeOver);
            }
            self.apply_action(action);
            has_effect |= self.last_skip_reason().is_none();
        }

        if let Some(reason) = self.last_skip_reason()
            && !has_effect
        {
            self.notice = Some(Notice {
                text: refusal_sentence(&reason),
                expiry_ms: Some(self.pacer.screen_ms() + SKIP_NOTICE_MS),
            });
        }

        // During a partition, the user's pending request must not be retried on the other side.
        if let Some(action) = confine_user(self.run.world()) {
            self.apply_action(action);
        }
        self.group_actions_since(before);
        self.announce_requests_since(before);
    }

    /// Applies an action to the run, without forking a branch or stopping the script.
    pub fn apply_action(&mut self, action: Action) {
        // A user who acts has finished reading.
        self.pacer.skip_reading();
        self.run.act(self.pacer.now(), action);
        self.caption_history
            .keep_actions(self.run.actions().len() - 1);
        self.played = 0;
        self.pacer.observe(&self.run);
        self.mark_visited();

        // The future has changed, and with it every position that playback was heading for.
        self.end_seek();
        self.cancel_destination();
        self.steps.take();
    }

    /// Returns the reason why the last event was skipped, if it was an action.
    fn last_skip_reason(&self) -> Option<SkipReason> {
        match &self.run.world().last_event()?.kind {
            EventKind::Acted { skipped, .. } => skipped.clone(),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;
    use crate::player::Player;

    #[test]
    fn the_notice_of_a_skipped_action_goes_when_the_run_moves_on() {
        let player = Player::new();
        player.act(parse_action("restart 1").unwrap());
        player.play();
        player.advance(SKIP_NOTICE_MS / 2.0);
        assert!(player.notice().is_some());
        player.advance(SKIP_NOTICE_MS);
        player.advance(0.0);
        assert_eq!(player.notice(), None);

        player.act(parse_action("restart 1").unwrap());
        player.seek(0);
        assert_eq!(player.notice(), None);
    }
}
