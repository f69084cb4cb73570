//! Finds the triggers in each event, and plans the faults that react to them.

use std::mem::{Discriminant, discriminant};

use raftworks_core::{Note, Time};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Effect, EventKind, MessageKind, ReplyKind};

use super::{FaultInjector, Task};
use crate::swarm::faults::{FaultKind, Focus};

/// Probability that a kind of message gets `Hold` as its reaction instead of a random one, if the
/// run holds messages at all.
const HELD_KINDS_PERCENT: u64 = 30;
/// Probability that a reaction is skipped although it is due.
const SKIPPED_REACTION_PERCENT: u64 = 25;
/// Probability that a reaction keeps its usual kind of fault instead of drawing one.
const USUAL_REACTION_PERCENT: u64 = 70;
/// The gap between two occurrences of a trigger after which a reaction is certainly due, in periods
/// of the run's pace.
const REACTION_PERIODS: u64 = 8;

/// A kind of event that a fault can be aimed at.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Trigger {
    /// A server has made a Raft decision, such as granting a vote.
    Decision(Discriminant<Note>),
    /// A server has sent a message to another.
    Sent(MessageKind),
    /// An action has been performed or skipped, such as an earlier fault or repair.
    Action(Discriminant<Action>),
    /// A state machine or a client request has taken a step, such as applying an entry.
    Effect(Discriminant<Effect>),
}

/// A run's response to one trigger.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reaction {
    trigger: Trigger,
    /// The usual fault, or `None` if the run ignores this trigger.
    kind: Option<FaultKind>,
    last_seen: Time,
}

impl FaultInjector {
    /// Looks for triggers in the world's last event.
    pub(in crate::swarm) fn observe(&mut self, world: &ScenarioWorld) {
        let Some(event) = world.last_event() else {
            return;
        };
        let at = |server| Focus {
            server: Some(server),
            message: None,
        };

        for (server, note) in &event.notes {
            self.react(world, Trigger::Decision(discriminant(note)), at(*server));
            if self.probes && matches!(note, Note::LeaderElected { .. }) {
                self.plan(event.time, Task::Inject(FaultKind::Probe, at(*server)));
            }
        }

        for &id in &event.sent {
            if let Some((from, to)) = id.servers() {
                // Alternate between the sender and the receiver, without using up a random number.
                let focus = Focus {
                    server: Some(if id.number % 2 == 0 { from } else { to }),
                    message: Some(id),
                };
                self.react(world, Trigger::Sent(id.kind), focus);
                self.plan_stale_delivery(world, id);
            }
        }

        for effect in &event.effects {
            let focus = Focus::default();
            self.react(world, Trigger::Effect(discriminant(effect)), focus);
            if let Effect::Completed { reply, .. } = effect
                && self.probes
                && *reply == ReplyKind::Done
            {
                self.plan(event.time, Task::Inject(FaultKind::Probe, focus));
            }
        }

        if let EventKind::Acted { action, .. } = &event.kind {
            self.react(world, Trigger::Action(discriminant(action)), self.focus);
        }
    }

    fn react(&mut self, world: &ScenarioWorld, trigger: Trigger, focus: Focus) {
        let known = self
            .reactions
            .iter()
            .position(|known| known.trigger == trigger);
        let index = known.unwrap_or_else(|| self.add_reaction(trigger));
        let reaction = &mut self.reactions[index];
        let Some(usual) = reaction.kind else {
            return;
        };

        // React in proportion to the time since the last occurrence, so that frequent triggers do
        // not crowd out rare ones.
        let now = world.now();
        let gap_us = now.0 - reaction.last_seen.0;
        reaction.last_seen = now;
        let interval_us = REACTION_PERIODS * self.pace.period_us;
        let is_due = self.rng.between(1, interval_us) <= gap_us;
        if !is_due || self.rng.percent(SKIPPED_REACTION_PERCENT) {
            return;
        }

        let kind = self.usually(usual, USUAL_REACTION_PERCENT);
        let delay_us = match kind {
            FaultKind::Hold | FaultKind::Message if focus.message.is_some() => 0,
            _ => self.short_delay_us(world),
        };
        self.plan(now.after_us(delay_us), Task::Inject(kind, focus));
    }

    /// Decides how the run responds to a trigger that it has not seen before. Returns its index.
    fn add_reaction(&mut self, trigger: Trigger) -> usize {
        let holds = matches!(trigger, Trigger::Sent(_)) && self.kinds.contains(&FaultKind::Hold);
        let kind = if holds && self.rng.percent(HELD_KINDS_PERCENT) {
            Some(FaultKind::Hold)
        } else if self.rng.percent(self.pace.watched_percent) {
            self.rng.pick(&self.kinds)
        } else {
            None
        };

        self.reactions.push(Reaction {
            trigger,
            kind,
            last_seen: Time(0),
        });
        self.reactions.len() - 1
    }
}
