//! Picks the few events that best explain how a run came to violate an invariant. Events are scored
//! by relevance, and the best ones are shown to the user as a counterexample.

use raftworks_check::ViolationDetail;
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{
    Action, Address, CommitReason, Effect, Event, EventKind, Host, Index, Note, Role, ServerId,
    Term, Time,
};

use crate::describe;
use crate::selection::lane_of;

/// Maximum number of selected events, including the decisive event and the failure.
pub(super) const MAX_STEPS: usize = 8;
/// Like [`MAX_STEPS`], for a run in which the faulty step is known, so less context is needed.
pub(super) const MAX_STEPS_WITH_CULPRIT: usize = 6;
/// Like [`MAX_STEPS`], for an external implementation. Its bug is unknown, so more context is needed.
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
    /// The repairs that later events made, except for those that are steps of their own.
    pub repairs: Vec<LaterRepair>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct LaterRepair {
    pub repair: Repair,
    /// The number of the event that made the repair.
    event: u64,
    pub time: Time,
}

/// An event's claim to be among the steps, from weakest to strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Relevance {
    /// The event is never shown.
    Irrelevant,
    /// The event repeats the step before it.
    Repetitive,
    /// The network heals.
    Marginal,
    /// One of two rival leaders starts its election, or a server appends the entry in question.
    Low,
    /// Background, such as a restart, a partition or a membership change.
    Medium,
    /// A turning point, such as a crash or the election of a leader.
    High,
    /// The event is a vote, a commit, a removal or a response that the violation may rest on.
    Evidence,
    /// The event is an action that may have caused the failure.
    Suspect,
    /// The event is the decisive one or the failure.
    Required,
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

    /// Credits `event` with each pending repair that is not among those `remaining` after it.
    fn note_repairs(&mut self, event: &Event, remaining: &[Repair]) {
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
            key_event.note_repairs(event, &needed_after);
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
        key_event.sentence = sentence(run, &key_event.event);
    }
    events
}

/// Forgets the repairs that are steps of their own, so that each is mentioned once.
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

fn removes_entries(event: &Event) -> bool {
    event
        .notes
        .iter()
        .any(|(_, note)| matches!(note, Note::EntriesRemoved { .. }))
}

/// Describes `event`, which is replayed to find the terms of its entries.
fn sentence(run: &Run, event: &Event) -> String {
    if event.is_external {
        return describe::event_sentence(event).text;
    }
    let mut cursor = run.cursor_at(event.number);
    let before = cursor.world().clone();
    cursor.step(run);
    describe::event_with_terms(&before, cursor.world())
}

/// Returns the last event, up to and including `failure`, in which an attacker sent a false
/// message.
pub(super) fn last_lie(run: &Run, failure: u64) -> Option<u64> {
    if !run.latest().is_attacked() {
        return None;
    }

    let mut cursor = run.cursor_at(failure.saturating_sub(MAX_LOOK_BACK_EVENTS));
    let mut last = None;
    while cursor.moment() <= failure
        && let Some(world) = cursor.step(run)
    {
        let event = world.last_event()?;
        if let EventKind::Acted {
            action: Action::Attack(attack),
            skipped: None,
            ..
        } = &event.kind
            && attack.is_tampering()
        {
            last = Some(event.number);
        }
    }
    last
}

/// Removes the earliest of the least relevant events.
fn drop_least_relevant(chosen: &mut Vec<(Relevance, KeyEvent)>) {
    let least = chosen
        .iter()
        .enumerate()
        .min_by_key(|(position, (relevance, _))| (*relevance, *position));
    if let Some((position, _)) = least {
        chosen.remove(position);
    }
}

/// The term, servers and log entry that a violation involves. Used to score events.
#[derive(Default)]
pub(super) struct ViolationFocus {
    /// The term that has two leaders.
    term: Option<Term>,
    /// The servers involved in the violation.
    servers: Vec<ServerId>,
    /// Index of the entry that was lost or that differs between servers.
    index: Option<Index>,
    /// Whether the violation concerns a response to a client.
    concerns_client: bool,
}

impl ViolationFocus {
    pub(super) fn new(detail: &ViolationDetail) -> ViolationFocus {
        let entry = |index, server| ViolationFocus {
            index: Some(index),
            servers: vec![server],
            ..ViolationFocus::default()
        };

        match *detail {
            ViolationDetail::TwoLeaders {
                term,
                first,
                second,
            } => ViolationFocus {
                term: Some(term),
                servers: vec![first, second],
                ..ViolationFocus::default()
            },
            ViolationDetail::LeaderLacks { leader, index, .. } => entry(index, leader),
            ViolationDetail::AppliedDifferently { server, index }
            | ViolationDetail::StatesDiffer { server, index }
            | ViolationDetail::CommittedRemoved { server, index, .. }
            | ViolationDetail::LostByForcedReconfiguration {
                server,
                first: index,
                ..
            }
            | ViolationDetail::LogsDiffer { server, index, .. } => entry(index, server),
            ViolationDetail::CommitUnjustified { server, commit, .. } => entry(commit, server),
            ViolationDetail::StaleRead { .. }
            | ViolationDetail::WrongResponse { .. }
            | ViolationDetail::NotLinearizable { .. }
            | ViolationDetail::AppliedTwice { .. }
            | ViolationDetail::ResponsesDiffer { .. } => ViolationFocus {
                concerns_client: true,
                ..ViolationFocus::default()
            },
            _ => ViolationFocus::default(),
        }
    }

    /// Returns the relevance of `event`, given the `previous` step and whether the event cuts a
    /// network that was whole.
    fn relevance_in_context(
        &self,
        event: &Event,
        previous: Option<&Event>,
        starts_cut: bool,
    ) -> Relevance {
        let mut relevance = self.relevance(event);

        // A wrong response is hard to follow without the cut that left its server behind.
        if self.concerns_client && starts_cut {
            relevance = relevance.max(Relevance::High);
        }

        // Several followers that remove the same entry would crowd out the reason for it.
        if previous.is_some_and(removes_entries) && removes_entries(event) && !event.is_external {
            relevance = relevance.min(Relevance::Repetitive);
        }
        relevance
    }

    fn relevance(&self, event: &Event) -> Relevance {
        let notes = event
            .notes
            .iter()
            .map(|(server, note)| self.note_relevance(*server, note));
        let effects = event
            .effects
            .iter()
            .map(|effect| self.effect_relevance(effect));
        let action = match &event.kind {
            EventKind::Acted {
                action,
                skipped: None,
                ..
            } => {
                if event.is_external {
                    external_action_relevance(action)
                } else {
                    action_relevance(action)
                }
            }
            _ => Relevance::Irrelevant,
        };
        notes.chain(effects).fold(action, Relevance::max)
    }

    fn note_relevance(&self, server: ServerId, note: &Note) -> Relevance {
        let covers = |first: Index, last: Index| {
            self.index
                .is_some_and(|index| first <= index && index <= last)
        };
        let is_rival = |candidate: ServerId, term: Term| {
            Some(term) == self.term && self.servers.contains(&candidate)
        };

        match *note {
            Note::VoteGranted { candidate, term } if is_rival(candidate, term) => {
                Relevance::Evidence
            }
            Note::ElectionStarted { term, .. } if is_rival(server, term) => Relevance::Low,
            Note::LeaderElected { .. } => Relevance::High,
            Note::EntriesRemoved { first, last } if covers(first, last) => Relevance::Evidence,
            Note::EntriesAppended { first, last } if covers(first, last) => Relevance::Low,
            Note::CommitAdvanced {
                index,
                reason: CommitReason::Majority,
            } if Some(index) == self.index => Relevance::Evidence,
            Note::SnapshotInstalled { .. } if self.term.is_none() => Relevance::Medium,
            _ => Relevance::Irrelevant,
        }
    }

    fn effect_relevance(&self, effect: &Effect) -> Relevance {
        match effect {
            Effect::Completed { .. } if self.concerns_client => Relevance::Evidence,
            _ => Relevance::Irrelevant,
        }
    }
}

fn action_relevance(action: &Action) -> Relevance {
    match action {
        Action::Wipe(_) | Action::ForceMembers { .. } => Relevance::Suspect,
        Action::Fault(fault) if fault.is_outside_fault_model() => Relevance::Suspect,
        Action::Crash(_) => Relevance::High,
        Action::Restart(_)
        | Action::Partition(..)
        | Action::Transfer { .. }
        | Action::Change { .. } => Relevance::Medium,
        Action::Heal => Relevance::Marginal,
        _ => Relevance::Irrelevant,
    }
}

fn external_action_relevance(action: &Action) -> Relevance {
    // The scenario of a recorded failure is usually shrunk to the actions that the failure needs.
    match action {
        Action::Abandon(_) => Relevance::Irrelevant,
        _ if action.is_request() => Relevance::High,
        _ => Relevance::Suspect,
    }
}
