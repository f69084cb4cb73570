//! Applies the user's actions, such as crashing a server, to the current run.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, EventKind, SkipReason, Time};
use raftworks_view::app::commands::confine_user;
use raftworks_view::t;

use super::Player;

/// Returns whether the actions derail the scenario's script, by disturbing the cluster in a way
/// that it did not invite.
fn takes_over(world: &ScenarioWorld, actions: &[Action]) -> bool {
    let disturbs = |action: &Action| {
        let is_harmless =
            action.is_request() || matches!(action, Action::Switch(_) | Action::TakeOver);
        !is_harmless && !world.fulfills_invitation(action)
    };
    world.has_script() && actions.iter().any(disturbs)
}

impl Player {
    /// Performs an action at the playhead. Any later events are kept in a separate branch.
    pub fn act(&self, action: Action) {
        self.act_all(vec![action]);
    }

    /// Performs several actions at the playhead, and shows a notice if all of them are skipped.
    ///
    /// An uninvited action that disturbs the cluster stops the scenario's script.
    pub fn act_all(&self, actions: Vec<Action>) {
        match self.live() {
            Some(live) => live.act(actions),
            None => self.perform(actions),
        }
    }

    /// Like [`Player::act_all`], but never waits for a live cluster.
    pub fn perform(&self, actions: Vec<Action>) {
        let Some(first) = actions.first().filter(|_| !self.is_read_only()) else {
            return;
        };
        let is_permitted = |action| self.with(|run, _| run.scenario().challenge.permits(action));
        if !actions.iter().all(is_permitted) {
            return self.notify(t!("challenge-not-permitted").to_owned());
        }
        // A notice about an earlier action would seem to concern this one.
        self.dismiss_notice();
        self.enter_challenge();
        self.fork_if_in_past(first.to_string());
        self.clear_redo();
        let before = self.with(|run, _| run.moment());
        if self.with(|run, _| takes_over(run.world(), &actions)) {
            self.apply_action(Action::TakeOver);
        }
        let mut skip_reason = None;
        let count = actions.len();
        let mut done = 0;
        for action in actions {
            self.apply_action(action);
            match self.last_skip_reason() {
                Some(reason) => skip_reason = Some(reason),
                None => done += 1,
            }
        }
        if let Some(action) = self.with(|run, _| confine_user(run.world())) {
            self.apply_action(action);
        }
        self.group_actions_since(before);
        if let Some(reason) = skip_reason.filter(|_| count > 0 && done == 0) {
            self.notify(reason.to_string());
        }
        // A user who acts has finished reading the caption.
        self.0.pacer.start_watching();
    }

    /// Returns the reason why the last event was skipped, if it was an action.
    fn last_skip_reason(&self) -> Option<SkipReason> {
        self.with(|run, _| match run.world().last_event().map(|e| &e.kind) {
            Some(EventKind::Acted { skipped, .. }) => skipped.clone(),
            _ => None,
        })
    }

    /// Applies an action to the current run, without forking a branch or stopping the script.
    pub(crate) fn apply_action(&self, action: Action) {
        let at = Time(self.0.time_us.get() as u64);
        self.0.run.borrow_mut().act(at, action);
        let now = self.0.run.borrow().world().now().0 as f64;
        self.0.time_us.set(self.0.time_us.get().max(now));
        self.mark_changed();
    }
}
