//! What a scenario does, says and asks for when its time comes, and what counts as doing
//! what it asks for.

use std::sync::Arc;

use raftworks_core::{ServerId, Time};

use super::World;
use crate::action::{Action, Author, Selector};
use crate::event::EventKind;
use crate::host::Host;
use crate::scenario::{Order, Question, Topic};

/// What the scenario says at this moment.
#[derive(Clone, Debug)]
pub struct Caption {
    /// The words.
    pub text: Arc<str>,
    /// What a picture shows strongly meanwhile.
    pub about: Option<Topic>,
    /// The question that these words are, if they are one.
    pub question: Option<Arc<Question>>,
    /// That the reader is to pick a server: right is whoever is meant when the next
    /// text comes.
    pub bet: Option<Selector>,
    /// Where the text before asked for a server: those that were right.
    pub winners: Vec<ServerId>,
    /// Whether this is the sentence to take away.
    pub remember: bool,
    /// Counts what the scenario said, from 1.
    pub number: u32,
    /// When.
    pub time: Time,
}

/// Something that the reader is asked to do.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Invitation {
    /// What, as the line of the scenario has it.
    pub action: Action,
    /// The servers of which the reader chooses one ([`Action::aimed_at`]); none where there
    /// is nothing to choose.
    pub servers: Vec<ServerId>,
}

impl World {
    /// What the scenario says at this moment.
    pub fn caption(&self) -> Option<&Caption> {
        self.caption.as_ref()
    }

    /// Whether the scenario will do or say something more.
    pub fn has_script(&self) -> bool {
        !self.script.is_over()
    }

    /// What the reader is asked to do, when nothing else comes before that: whoever shows
    /// the run stops here. The next step is the scenario's own way of doing it.
    pub fn invitation(&self) -> Option<Invitation> {
        let action = self.script.invited()?;
        let due = self.script.next_time()?.max(self.now);
        if self.next_time() != Some(due) {
            return None;
        }
        let servers = self.choices(action);
        let possible = match action.target() {
            Some(_) => !servers.is_empty(),
            None => self.can_do(action),
        };
        possible.then(|| Invitation {
            action: action.clone(),
            servers,
        })
    }

    /// Whether the reader is asked to do something, and this is that: it is of the same
    /// kind, and for one of the servers that are meant. Another value is as good.
    pub fn invites(&self, action: &Action) -> bool {
        let Some(wanted) = self.script.invited() else {
            return false;
        };
        wanted.verb() == action.verb() && self.is_as_good(wanted, action) && self.can_do(action)
    }

    /// The place of the scenario's step that this takes the place of, and when that would
    /// have been due.
    pub(crate) fn line_left_out_for(&self, action: &Action) -> Option<(usize, Time)> {
        let (due, place) = self.script.next()?;
        self.invites(action).then_some((place, due))
    }

    fn is_as_good(&self, wanted: &Action, action: &Action) -> bool {
        if let Some(who) = wanted.target() {
            let chosen = action.target().map_or_else(
                || vec![self.clients[0].leader_hint],
                |chosen| self.resolve(&chosen),
            );
            return matches!(chosen[..], [one] if self.resolve(&who).contains(&one));
        }
        match (wanted, action) {
            (Action::Switch(wanted), Action::Switch(setting)) => wanted == setting,
            (Action::Change { change: wanted, .. }, Action::Change { change, .. }) => {
                wanted == change
            }
            _ => {
                let groups = |action: &Action| {
                    let mut groups = self.resolve_action(action).unwrap_or_default();
                    // The sides of a partition have no order.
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

    /// What the scenario does when the reader does not: to the first server, where there
    /// is a choice.
    pub(super) fn own_choice(&self, action: Action) -> Action {
        match self.choices(&action)[..] {
            [first, _, ..] => action.aimed_at(first),
            _ => action,
        }
    }

    /// The servers that are meant and to which it can be done.
    fn choices(&self, action: &Action) -> Vec<ServerId> {
        let mut servers = action.target().map_or(Vec::new(), |who| self.resolve(&who));
        servers.retain(|&server| self.can_do(&action.clone().aimed_at(server)));
        servers
    }

    /// Whether it would change anything. It is tried, so that nobody has to keep a list.
    fn can_do(&self, action: &Action) -> bool {
        let mut tried = self.clone();
        tried.perform_action(action.clone(), Author::Reader);
        matches!(tried.event.kind, EventKind::Acted { skipped: None, .. })
    }

    /// The scenario's own time has come: it does one thing, or says one.
    pub(super) fn go_on_with_script(&mut self) {
        self.give_names();
        self.event.kind = EventKind::Narrated;
        match self.script.take_due(self.now) {
            Some(Order::Act(action)) => self.perform_action(action, Author::Scenario),
            Some(Order::Invite(action)) => {
                let action = self.own_choice(action);
                self.perform_action(action, Author::Scenario);
            }
            Some(Order::Say { text, about, bet }) => {
                self.tell(text, |caption| (caption.about, caption.bet) = (about, bet));
            }
            Some(Order::Ask(question)) => self.tell(Arc::clone(&question.text), |caption| {
                caption.about = question.about;
                caption.question = Some(question);
            }),
            Some(Order::Remember(text)) => self.tell(text, |caption| caption.remember = true),
            Some(Order::Name { .. }) | None => {}
        }
    }

    /// Gives the names that are due. Who is meant was decided by the event before, so
    /// that it takes no event of its own.
    pub(super) fn give_names(&mut self) {
        while let Some((who, name)) = self.script.take_name(self.now) {
            let servers = self.resolve(&who);
            self.script.set_name(name, servers);
        }
    }

    fn tell(&mut self, text: Arc<str>, with: impl FnOnce(&mut Caption)) {
        let bet = self.caption.take().and_then(|caption| caption.bet);
        // Nobody could bet on a server that is down.
        let is_up = |id: &ServerId| self.host(*id).is_some_and(Host::is_up);
        let mut winners = bet.map_or(Vec::new(), |who| self.resolve(&who));
        winners.retain(is_up);
        self.captions += 1;
        let mut caption = Caption {
            text,
            about: None,
            question: None,
            bet: None,
            winners,
            remember: false,
            number: self.captions,
            time: self.now,
        };
        with(&mut caption);
        self.caption = Some(caption);
    }
}
