//! Makes the steps of a scenario happen: which are armed, which are due.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{CommitReason, ElectionReason, Note, ServerId, Time};

use super::{Happening, Order, Scenario, Step, Trigger, When};
use crate::action::{Action, Selector};
use crate::event::{Denial, Effect, Event};

/// How far a scenario has come in a run.
#[derive(Clone, Debug)]
pub(crate) struct Script {
    scenario: Arc<Scenario>,
    /// Steps whose time is known, the first one last.
    due: Vec<(Time, usize)>,
    /// Steps that wait for something to happen, in the order of their lines.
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
        // A first line that says "then" has nothing to wait for.
        let free = steps.filter(|(place, step)| *place == 0 || !step.then);
        let free: Vec<usize> = free.map(|(place, _)| place).collect();
        for place in free {
            script.arm(place, Time(0));
        }
        script
    }

    /// When the next order is due.
    #[inline]
    pub(crate) fn next_time(&self) -> Option<Time> {
        self.next().map(|(time, _)| time)
    }

    /// The same, and the place of its step.
    #[inline]
    pub(crate) fn next(&self) -> Option<(Time, usize)> {
        self.due.last().copied()
    }

    /// The steps whose time is known, with it and their places, and those that wait
    /// for something to happen.
    pub(crate) fn upcoming(&self) -> (Vec<(Time, usize, Step)>, Vec<Step>) {
        let step = |place: usize| self.scenario.steps.get(place).cloned();
        let due = self.due.iter().rev();
        let due = due.filter_map(|&(time, place)| Some((time, place, step(place)?)));
        let armed = self.armed.iter().filter_map(|&place| step(place));
        (due.collect(), armed.collect())
    }

    /// The next order that is due, in the order of times and lines.
    pub(crate) fn take_due(&mut self, now: Time) -> Option<Order> {
        let time = self.next_time()?;
        (time <= now).then(|| self.take_next(now))?
    }

    /// The next order whose time is known. What waits for it goes on from now.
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

    /// What the reader is asked to do, if that is the next order whose time is known.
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

    /// Nothing happens any more.
    pub(crate) fn end(&mut self) {
        self.forget_before(usize::MAX);
    }

    fn forget_before(&mut self, place: usize) {
        self.due.retain(|&(_, other)| other >= place);
        self.armed.retain(|&other| other >= place);
    }

    /// The next order that is due, if it gives servers a name.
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
            // One that follows a step that repeats may still wait since the last time.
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

    /// Something happened; `meant_by` says whom a selector means, names aside.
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

    /// The servers with this name.
    pub(crate) fn named(&self, name: &str) -> Option<&[ServerId]> {
        self.names.get(name).map(Vec::as_slice)
    }

    pub(crate) fn set_name(&mut self, name: String, servers: Vec<ServerId>) {
        self.names.insert(name, servers);
    }
}

impl Happening {
    /// Whether it happens to a client, or to what one asked for.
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

/// Each time that this happens in an event, at servers that are meant.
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

/// Where an effect took place.
enum At {
    Server(ServerId),
    Client,
}

/// Where the effect took place, if it is what is waited for.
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
