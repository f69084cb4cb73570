//! Executes the steps of a scenario during a simulation: performs its actions, displays its
//! narration and prompts the user to act.
//!
//! An [`Invitation`] asks the user to perform an action. If the user performs an equivalent one, it
//! replaces the scripted step. Otherwise the scenario performs the action itself.

use std::sync::Arc;

use raftworks_core::{ServerId, Time};

use crate::node::host::Host;
use crate::scenario::{Bet, CaptionTopic, Directive, QuizQuestion};
use crate::world::World;
use crate::world::action::{Action, Author, Selector};
use crate::world::event::EventKind;

/// The narration that a scenario is currently displaying.
#[derive(Clone, Debug)]
pub struct Caption {
    /// The text to display.
    pub text: Arc<str>,
    /// The topic to highlight in the cluster view, if any.
    pub about: Option<CaptionTopic>,
    /// The quiz question that this caption asks, if any.
    pub question: Option<Arc<QuizQuestion>>,
    /// The groups of servers to draw an outline around.
    pub outlines: Vec<Vec<ServerId>>,
    /// The prediction that this caption asks for, if any.
    pub bet: Option<Arc<Bet>>,
    /// The servers that the user can bet on. Empty if there is no bet.
    pub bet_choices: Vec<ServerId>,
    /// The previous caption's bet, which this caption decides.
    pub decided_bet: Option<Arc<Bet>>,
    /// The correct answers to `decided_bet`.
    pub winners: Vec<ServerId>,
    /// Whether this caption states a key takeaway.
    pub is_takeaway: bool,
    /// The caption's position among those shown so far, starting at 1.
    pub number: u32,
    /// The time at which the caption appeared.
    pub time: Time,
}

/// An action that the scenario asks the user to perform.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Invitation {
    /// The action, as written in the scenario.
    pub action: Action,
    /// The servers that the user can choose from with [`Action::with_target`]. Empty if the action
    /// has no target.
    pub servers: Vec<ServerId>,
}

impl World {
    /// Returns the current caption, if any.
    pub fn caption(&self) -> Option<&Caption> {
        self.caption.as_ref()
    }

    /// Returns whether the scenario has steps remaining.
    pub fn has_script(&self) -> bool {
        !self.script.is_finished()
    }

    /// Returns the pending invitation if it is due next and can be performed.
    ///
    /// An interactive player should pause here. Stepping further makes the scenario perform the
    /// action itself.
    pub fn invitation(&self) -> Option<Invitation> {
        let action = self.script.invited()?;
        let due = self.script.next_time()?.max(self.now);
        if self.next_time() != Some(due) {
            return None;
        }
        let servers = self.eligible_targets(action);
        let possible = match action.target() {
            Some(_) => !servers.is_empty(),
            None => self.has_effect(action),
        };
        possible.then(|| Invitation {
            action: action.clone(),
            servers,
        })
    }

    /// Returns whether `action` fulfills the pending invitation.
    ///
    /// It must be of the same kind, target one of the invited servers and have an effect. Details
    /// such as the value written may differ.
    pub fn fulfills_invitation(&self, action: &Action) -> bool {
        let Some(wanted) = self.script.invited() else {
            return false;
        };
        wanted.verb() == action.verb()
            && self.is_equivalent(wanted, action)
            && self.has_effect(action)
    }

    /// Returns the index and due time of the scenario step that `action` would replace.
    pub(crate) fn step_replaced_by(&self, action: &Action) -> Option<(usize, Time)> {
        let (due, step_index) = self.script.next()?;
        self.fulfills_invitation(action)
            .then_some((step_index, due))
    }

    fn is_equivalent(&self, wanted: &Action, action: &Action) -> bool {
        if let Some(target) = wanted.target() {
            let chosen = action.target().map_or_else(
                || vec![self.clients[0].leader_hint],
                |chosen| self.resolve(&chosen),
            );
            return matches!(chosen[..], [one] if self.resolve(&target).contains(&one));
        }
        match (wanted, action) {
            (Action::Switch(wanted), Action::Switch(setting)) => wanted == setting,
            (Action::Change { change: wanted, .. }, Action::Change { change, .. }) => {
                wanted == change
            }
            _ => {
                let groups = |action: &Action| {
                    let mut groups = self.resolve_action(action).unwrap_or_default();
                    // The order of a partition's groups is irrelevant.
                    if matches!(action, Action::Partition(_)) {
                        groups.sort_unstable();
                    }
                    groups
                };
                let wanted = groups(wanted);
                wanted.is_empty() || wanted == groups(action)
            }
        }
    }

    /// Returns the action that the scenario performs if the user does not. If there is a choice of
    /// servers, it targets the first.
    pub(super) fn default_action(&self, action: Action) -> Action {
        match self.eligible_targets(&action)[..] {
            [first, _, ..] => action.with_target(first),
            _ => action,
        }
    }

    /// Returns the selected servers on which the action would have an effect.
    fn eligible_targets(&self, action: &Action) -> Vec<ServerId> {
        let mut servers = action
            .target()
            .map_or(Vec::new(), |target| self.resolve(&target));
        servers.retain(|&server| self.has_effect(&action.clone().with_target(server)));
        servers
    }

    /// Returns whether the action would have an effect. Tries it on a clone of the world, to avoid
    /// duplicating each action's preconditions.
    fn has_effect(&self, action: &Action) -> bool {
        let mut trial = self.clone();
        trial.perform_action(action.clone(), Author::User);
        matches!(trial.event.kind, EventKind::Acted { skipped: None, .. })
    }

    /// Runs the scenario's next due step, which is one action or one caption.
    pub(crate) fn run_script_step(&mut self) {
        self.bind_names();
        self.event.kind = EventKind::Narrated;
        match self.script.take_due(self.now) {
            Some(Directive::Act(action)) => self.perform_action(action, Author::Scenario),
            Some(Directive::Invite(action)) => {
                let action = self.default_action(action);
                self.perform_action(action, Author::Scenario);
            }
            Some(Directive::Say {
                text,
                about,
                outlines,
                bet,
            }) => {
                let outlines = outlines.iter().map(|group| self.resolve(group)).collect();
                let choices = bet.as_ref().map_or(Vec::new(), |bet| self.bet_choices(bet));
                self.show_caption(text, |caption| {
                    caption.about = about;
                    caption.outlines = outlines;
                    // Playback would wait forever for a bet that offers no choice.
                    caption.bet = bet.filter(|_| !choices.is_empty());
                    caption.bet_choices = choices;
                });
            }
            Some(Directive::Ask(question)) => {
                self.show_caption(Arc::clone(&question.text), |caption| {
                    caption.about = question.topic;
                    caption.question = Some(question);
                });
            }
            Some(Directive::Takeaway(text)) => {
                self.show_caption(text, |caption| caption.is_takeaway = true);
            }
            Some(Directive::Name { .. }) | None => {}
        }
    }

    /// Binds the server names that are due. They are resolved against the state after the previous
    /// event, so binding needs no event of its own.
    pub(crate) fn bind_names(&mut self) {
        while let Some((target, name)) = self.script.take_name(self.now) {
            let servers = self.resolve(&target);
            self.script.set_name(name, servers);
        }
    }

    /// Returns the servers on offer. The user cannot pick a server that is down.
    fn bet_choices(&self, bet: &Bet) -> Vec<ServerId> {
        let mut choices = self.resolve(bet.among.as_ref().unwrap_or(&Selector::All));
        choices.retain(|&id| self.host(id).is_some_and(Host::is_up));
        choices
    }

    fn show_caption(&mut self, text: Arc<str>, customize: impl FnOnce(&mut Caption)) {
        let previous = self.caption.take();
        let (decided_bet, choices) =
            previous.map_or((None, Vec::new()), |it| (it.bet, it.bet_choices));
        let mut winners = decided_bet
            .as_ref()
            .map_or(Vec::new(), |bet| self.resolve(&bet.winners));
        winners.retain(|id| choices.contains(id));
        self.caption_count += 1;
        let mut caption = Caption {
            text,
            about: None,
            question: None,
            outlines: Vec::new(),
            bet: None,
            bet_choices: Vec::new(),
            decided_bet,
            winners,
            is_takeaway: false,
            number: self.caption_count,
            time: self.now,
        };
        customize(&mut caption);
        self.caption = Some(caption);
    }
}
