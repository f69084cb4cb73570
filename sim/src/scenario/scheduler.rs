//! Scheduler for the steps of a scenario.
//!
//! A step is armed at the start of the run or, if it begins with `then`, when the preceding step
//! runs. A timed step then goes straight into the queue. A triggered step waits for a matching
//! event first.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{CommitReason, ElectionReason, Note, ServerId, Time};

use super::{Happening, Order, Scenario, Step, Trigger, When};
use crate::world::action::{Action, Selector};
use crate::world::event::{Denial, Effect, Event};

/// The pending steps of a scenario and the server names bound so far.
#[derive(Clone, Debug)]
pub(crate) struct Script {
    scenario: Arc<Scenario>,
    /// Time and index of each scheduled step, sorted in descending order so that the next one is
    /// last.
    due: Vec<(Time, usize)>,
    /// Indexes of the steps that are waiting for a trigger.
    armed: Vec<usize>,
    names: BTreeMap<String, Vec<ServerId>>,
}

impl Script {
    pub(crate) fn new(scenario: Arc<Scenario>) -> Script {
        let mut script = Script {
            due: Vec::new(),
            armed: Vec::new(),
            names: BTreeMap::new(),
            scenario,
        };
        let steps = script.scenario.steps.iter().enumerate();
        // A `then` on the first step has no predecessor to wait for.
        let free = steps.filter(|(place, step)| *place == 0 || !step.then);
        let free: Vec<usize> = free.map(|(place, _)| place).collect();
        for place in free {
            script.arm(place, Time(0));
        }
        script
    }

    /// Returns the time of the next scheduled step.
    #[inline]
    pub(crate) fn next_time(&self) -> Option<Time> {
        self.next().map(|(time, _)| time)
    }

    /// Returns the time and index of the next scheduled step.
    #[inline]
    pub(crate) fn next(&self) -> Option<(Time, usize)> {
        self.due.last().copied()
    }

    /// Returns the scheduled steps with their times and indexes, and the steps that are waiting for
    /// a trigger.
    pub(crate) fn upcoming(&self) -> (Vec<(Time, usize, Step)>, Vec<Step>) {
        let step = |place: usize| self.scenario.steps.get(place).cloned();
        let due = self.due.iter().rev();
        let due = due.filter_map(|&(time, place)| Some((time, place, step(place)?)));
        let armed = self.armed.iter().filter_map(|&place| step(place));
        (due.collect(), armed.collect())
    }

    /// Takes the next step's directive if it is due by `now`. Simultaneous steps run in source
    /// order.
    pub(crate) fn take_due(&mut self, now: Time) -> Option<Order> {
        let time = self.next_time()?;
        (time <= now).then(|| self.take_next(now))?
    }

    /// Takes the next scheduled step's directive, even if it is not due yet. Reschedules a
    /// repeating step and arms a following `then` step at `now`.
    pub(crate) fn take_next(&mut self, now: Time) -> Option<Order> {
        let (time, place) = self.due.pop()?;
        let scenario = Arc::clone(&self.scenario);
        if let When::Every { every_us, .. } = scenario.steps.get(place)?.when {
            let next = time.after_us(every_us);
            if next <= scenario.until {
                self.insert(next, place);
            }
        }
        let order = &scenario.steps.get(place)?.order;
        if *order == Order::Act(Action::TakeOver) {
            self.forget_before(place);
        }
        if scenario.steps.get(place + 1).is_some_and(|next| next.then) {
            self.arm(place + 1, now);
        }
        Some(order.clone())
    }

    /// Returns the action that the next scheduled step prompts the user to perform, if any.
    pub(crate) fn invited(&self) -> Option<&Action> {
        let (_, place) = self.next()?;
        match &self.scenario.steps.get(place)?.order {
            Order::Invite(action) => Some(action),
            _ => None,
        }
    }

    pub(crate) fn is_over(&self) -> bool {
        self.due.is_empty() && self.armed.is_empty()
    }

    /// Cancels all remaining steps.
    pub(crate) fn end(&mut self) {
        self.forget_before(usize::MAX);
    }

    fn forget_before(&mut self, place: usize) {
        self.due.retain(|&(_, other)| other >= place);
        self.armed.retain(|&other| other >= place);
    }

    /// Takes the next step if it is due and binds a name.
    pub(crate) fn take_name(&mut self, now: Time) -> Option<(Selector, String)> {
        let (_, place) = self.next()?;
        if !matches!(self.scenario.steps.get(place)?.order, Order::Name { .. }) {
            return None;
        }
        match self.take_due(now)? {
            Order::Name { who, name } => Some((who, name)),
            _ => None,
        }
    }

    fn arm(&mut self, place: usize, now: Time) {
        let scenario = Arc::clone(&self.scenario);
        let Some(step) = scenario.steps.get(place) else {
            return;
        };
        match step.when {
            When::At(time) => self.set_due(place, time.max(now)),
            When::Every { from, .. } => self.set_due(place, from.max(now)),
            When::Now => self.set_due(place, now),
            // The successor of a repeating step may still be armed from the previous repetition.
            When::On(_) if self.armed.contains(&place) => {}
            When::On(_) => self.armed.push(place),
        }
    }

    fn set_due(&mut self, place: usize, time: Time) {
        let delay_us = self.scenario.steps[place].delay_us;
        self.insert(time.after_us(delay_us), place);
    }

    fn insert(&mut self, time: Time, place: usize) {
        let step = (time, place);
        let before = self.due.partition_point(|other| *other > step);
        self.due.insert(before, step);
    }

    /// Schedules the armed steps whose triggers match `event`. `resolve` evaluates selectors other
    /// than names.
    pub(crate) fn observe(
        &mut self,
        event: &Event,
        now: Time,
        meant_by: &dyn Fn(&Selector) -> Vec<ServerId>,
    ) {
        if self.armed.is_empty() {
            return;
        }
        let scenario = Arc::clone(&self.scenario);
        for place in std::mem::take(&mut self.armed) {
            let fires = match &scenario.steps[place].when {
                When::On(trigger) => self.matches(trigger, event, meant_by),
                When::At(_) | When::Every { .. } | When::Now => true,
            };
            if fires {
                self.set_due(place, now);
            } else {
                self.armed.push(place);
            }
        }
    }

    fn matches(
        &self,
        trigger: &Trigger,
        event: &Event,
        meant_by: &dyn Fn(&Selector) -> Vec<ServerId>,
    ) -> bool {
        let at = trigger.at.as_ref();
        let here = |server| at.is_none_or(|who| self.means(who, server, meant_by));
        happenings(trigger, event, here).next().is_some()
    }

    fn means(
        &self,
        who: &Selector,
        server: ServerId,
        meant_by: &dyn Fn(&Selector) -> Vec<ServerId>,
    ) -> bool {
        match who {
            Selector::Named(name) => self.named(name).is_some_and(|s| s.contains(&server)),
            Selector::Several(all) => all.iter().any(|who| self.means(who, server, meant_by)),
            who => meant_by(who).contains(&server),
        }
    }

    /// Returns the servers bound to `name`.
    pub(crate) fn named(&self, name: &str) -> Option<&[ServerId]> {
        self.names.get(name).map(Vec::as_slice)
    }

    pub(crate) fn set_name(&mut self, name: String, servers: Vec<ServerId>) {
        self.names.insert(name, servers);
    }
}

impl Happening {
    /// Returns whether this kind of event involves a client or its request.
    pub(super) fn concerns_clients(self) -> bool {
        matches!(
            self,
            Happening::Redirect
                | Happening::Reply(_)
                | Happening::GiveUp
                | Happening::Retry
                | Happening::ReadRefused
                | Happening::WriteRefused
        )
    }
}

/// Yields one item for each match of the trigger in `event`, at servers accepted by
/// `matches_server`.
pub(super) fn happenings<'a>(
    Trigger { what, client, .. }: &Trigger,
    event: &'a Event,
    here: impl Fn(ServerId) -> bool + Copy + 'a,
) -> impl Iterator<Item = ()> + 'a {
    let (what, client) = (*what, *client);
    let notes = event.notes.iter();
    let notes = notes.filter(move |(server, note)| happens(what, note) && here(*server));
    let effects = event.effects.iter();
    let effects = effects.filter(move |effect| client.is_none() || effect.client() == client);
    let effects = effects.filter(move |effect| match takes_effect(what, effect) {
        Some(At::Server(server)) => here(server),
        Some(At::Client) => true,
        None => false,
    });
    notes.map(|_| ()).chain(effects.map(|_| ()))
}

fn happens(what: Happening, note: &Note) -> bool {
    match (what, note) {
        (Happening::SplitVote, Note::ElectionStarted { reason, .. }) => {
            *reason == ElectionReason::NoWinner
        }
        (Happening::Commit(least), Note::CommitAdvanced { index, reason }) => {
            *index >= least && *reason == CommitReason::Majority
        }
        (Happening::Election, Note::ElectionStarted { .. })
        | (Happening::Vote, Note::VoteGranted { .. })
        | (Happening::VoteRefused, Note::VoteRefused { .. })
        | (Happening::Leader, Note::LeaderElected { .. })
        | (Happening::StepDown, Note::SteppedDown { .. })
        | (Happening::AppendRefused, Note::AppendRefused { .. })
        | (Happening::Truncate, Note::EntriesRemoved { .. })
        | (Happening::CommitWithheld, Note::CommitWithheld { .. })
        | (Happening::PreVote, Note::PreElectionStarted { .. })
        | (Happening::PreVoteRefused, Note::PreVoteRefused { .. })
        | (Happening::Configuration, Note::ConfigurationCommitted { .. })
        | (Happening::FallBack, Note::ConfigurationFellBack { .. })
        | (Happening::CaughtUp, Note::CaughtUp { .. })
        | (Happening::Transfer, Note::TransferStarted { .. })
        | (Happening::Snapshot, Note::SnapshotTaken { .. })
        | (Happening::Install, Note::SnapshotInstalled { .. })
        | (Happening::Regressed, Note::FollowerRegressed { .. }) => true,
        _ => false,
    }
}

/// The participant at which an effect occurred.
enum At {
    Server(ServerId),
    Client,
}

/// Returns the location of `effect` if it matches `kind`.
fn takes_effect(what: Happening, effect: &Effect) -> Option<At> {
    match (what, effect) {
        (Happening::Apply(least), Effect::Applied { server, last, .. }) => {
            (*last >= least).then_some(At::Server(*server))
        }
        (Happening::Redirect, Effect::Redirected { by, .. }) => Some(At::Server(*by)),
        (Happening::ReadRefused, Effect::Refused { by, why, .. }) => {
            matches!(why, Denial::Read(_)).then_some(At::Server(*by))
        }
        (Happening::WriteRefused, Effect::Refused { by, why, .. }) => {
            (!matches!(why, Denial::Read(_))).then_some(At::Server(*by))
        }
        (Happening::Reply(wanted), Effect::Completed { reply, .. }) => wanted
            .is_none_or(|wanted| wanted == *reply)
            .then_some(At::Client),
        (Happening::GiveUp, Effect::Abandoned { .. }) => Some(At::Client),
        (Happening::Retry, Effect::Retried { to, .. }) => Some(At::Server(*to)),
        _ => None,
    }
}
