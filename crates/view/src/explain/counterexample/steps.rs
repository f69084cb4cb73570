//! Picks the few events that best explain how a run came to violate an invariant. Events are scored
//! by relevance, and the best ones are shown to the user as a counterexample.

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Action, Address, Event, EventKind, Host, Role, ServerId, Term, Time};

use super::lies::accepted_lies;
use super::relevance::{Relevance, ViolationFocus};
use crate::describe;
use crate::selection::lane_of;

/// Maximum number of selected events, including the decisive event and the failure.
pub(super) const MAX_STEPS: usize = 8;
/// Like [`MAX_STEPS`], for a run in which the faulty step is known, so less context is needed.
pub(super) const MAX_STEPS_WITH_CULPRIT: usize = 6;
/// Like [`MAX_STEPS`], for an external implementation. Its bug is unknown, so more context is
/// needed.
const MAX_EXTERNAL_STEPS: usize = 14;
/// How many events before the failure are considered.
pub(super) const MAX_LOOK_BACK_EVENTS: u64 = 20_000;

/// An event selected for the counterexample.
#[derive(Clone, Debug)]
pub(super) struct KeyEvent {
    pub event: Event,
    /// Description of the event. It takes a replay, so [`key_events`] fills it in last, for the
    /// events that remain selected.
    pub sentence: String,
    /// The term and role of each server after the event.
    servers: Vec<(Term, Role)>,
    /// The repairs that the event's faults still need. Each moves to `repairs` once it is made.
    pending_repairs: Vec<Repair>,
    /// The repairs that later events made, to be mentioned in this step.
    pub repairs: Vec<LaterRepair>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct LaterRepair {
    pub repair: Repair,
    /// The number of the event that made the repair.
    event: u64,
    pub time: Time,
}

/// The end of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Repair {
    Restart(ServerId),
    Heal,
}

fn needed_repairs(world: &ScenarioWorld) -> Vec<Repair> {
    let down = world.hosts().iter().filter(|host| !host.is_up());
    let is_cut = world.links().any(|link| link.cut);
    let restarts = down.map(|host| Repair::Restart(host.id()));
    restarts.chain(is_cut.then_some(Repair::Heal)).collect()
}

impl KeyEvent {
    /// Creates the key event for `event`, which led to `world`. `before` lists the repairs that
    /// were needed already.
    fn new(event: &Event, world: &ScenarioWorld, before: &[Repair]) -> KeyEvent {
        // A partition is a new fault even if links were cut before.
        let is_partition = matches!(
            event.kind,
            EventKind::Acted {
                action: Action::Partition(..),
                ..
            }
        );
        let mut pending_repairs = needed_repairs(world);
        pending_repairs
            .retain(|repair| !before.contains(repair) || (is_partition && *repair == Repair::Heal));

        let nodes = world.hosts().iter().map(Host::node);
        KeyEvent {
            event: event.clone(),
            sentence: String::new(),
            servers: nodes.map(|node| (node.term(), node.role())).collect(),
            pending_repairs,
            repairs: Vec::new(),
        }
    }

    fn complete_repairs(&mut self, event: &Event, remaining: &[Repair]) {
        let repaired = self
            .pending_repairs
            .iter()
            .filter(|repair| !remaining.contains(repair));
        self.repairs.extend(repaired.map(|&repair| LaterRepair {
            repair,
            event: event.number,
            time: event.time,
        }));
        self.pending_repairs
            .retain(|repair| remaining.contains(repair));
    }

    /// Returns the term and role of server `id` after the event.
    pub(super) fn server_state(&self, id: ServerId) -> Option<(Term, Role)> {
        self.servers.get(lane_of(id)).copied()
    }

    /// Returns the server on which the event happened.
    pub(super) fn server(&self) -> Option<ServerId> {
        if let Some(&(server, _)) = self.event.notes.first() {
            return Some(server);
        }

        match &self.event.kind {
            EventKind::Delivered { message, .. } => match (message.to, message.from) {
                (Address::Server(server), _) | (_, Address::Server(server)) => Some(server),
                _ => None,
            },
            EventKind::DeadlinePassed { server }
            | EventKind::Written { server, .. }
            | EventKind::Applied { server }
            | EventKind::Polled { server }
            | EventKind::WriteFailed { server, .. } => Some(*server),
            EventKind::Acted { groups, .. } => groups.iter().flatten().next().copied(),
            _ => None,
        }
    }
}

/// Returns the most relevant events, in order. The decisive event and the failure are always
/// included. `max_steps` limits their number unless the run is of an external implementation.
pub(super) fn key_events(
    run: &Run,
    focus: &ViolationFocus,
    decisive_event: u64,
    failure: u64,
    max_steps: usize,
) -> Vec<KeyEvent> {
    let from = decisive_event.min(failure.saturating_sub(MAX_LOOK_BACK_EVENTS));
    let mut cursor = run.cursor_at(from);
    let mut chosen: Vec<(Relevance, KeyEvent)> = Vec::new();
    let mut needed_before = needed_repairs(&run.world_at(from));

    while cursor.moment() <= failure
        && let Some(world) = cursor.step(run)
    {
        let Some(event) = world.last_event() else {
            break;
        };
        let needed_after = needed_repairs(world);

        let relevance = if event.number == decisive_event || event.number == failure {
            Relevance::Required
        } else {
            let starts_cut =
                needed_after.contains(&Repair::Heal) && !needed_before.contains(&Repair::Heal);
            let previous = chosen.last().map(|(_, key_event)| &key_event.event);
            focus.relevance_in_context(event, previous, starts_cut)
        };

        for (_, key_event) in &mut chosen {
            key_event.complete_repairs(event, &needed_after);
        }
        if relevance != Relevance::Irrelevant {
            chosen.push((relevance, KeyEvent::new(event, world, &needed_before)));
        }
        needed_before = needed_after;

        let limit = if event.is_external {
            MAX_EXTERNAL_STEPS
        } else {
            max_steps
        };
        if chosen.len() > limit {
            drop_least_relevant(&mut chosen);
        }
    }

    let mut events: Vec<KeyEvent> = chosen.into_iter().map(|(_, key_event)| key_event).collect();
    drop_shown_repairs(&mut events, decisive_event);
    for key_event in &mut events {
        key_event.sentence = replay_and_describe(run, &key_event.event);
    }
    events
}

/// Forgets the repairs that are steps of their own, so that earlier steps do not announce them.
fn drop_shown_repairs(events: &mut [KeyEvent], decisive_event: u64) {
    let mut shown: Vec<u64> = events
        .iter()
        .map(|key_event| key_event.event.number)
        .collect();
    // The decisive step describes the broken rule, so it does not mention a repair.
    shown.retain(|number| *number != decisive_event);

    for key_event in events {
        key_event
            .repairs
            .retain(|repair| !shown.contains(&repair.event));
    }
}

/// Describes `event`, which is replayed to find the terms of its entries.
fn replay_and_describe(run: &Run, event: &Event) -> String {
    if event.is_external {
        return describe::event_sentence(event).text;
    }
    let mut cursor = run.cursor_at(event.number);
    let before = cursor.world().clone();
    cursor.step(run);
    describe::event_with_terms(&before, cursor.world())
}

/// Returns the attacker's last action whose message a server has accepted by event `failure`, if
/// it is recent enough to be a step.
pub(super) fn last_lie(run: &Run, failure: u64) -> Option<u64> {
    let lies = accepted_lies(run, failure);
    let last = lies.iter().map(|lie| lie.action).max()?;
    (last + MAX_LOOK_BACK_EVENTS >= failure).then_some(last)
}

fn drop_least_relevant(chosen: &mut Vec<(Relevance, KeyEvent)>) {
    let least = chosen
        .iter()
        .enumerate()
        .min_by_key(|(position, (relevance, _))| (*relevance, *position));
    if let Some((position, _)) = least {
        chosen.remove(position);
    }
}
