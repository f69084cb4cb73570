//! Scores an event by how much it helps to explain a violation.

use raftworks_check::ViolationDetail;
use raftworks_sim::{Action, CommitReason, Effect, Event, EventKind, Index, Note, ServerId, Term};

/// An event's claim to be among the steps, from weakest to strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Relevance {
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

    pub(super) fn relevance_in_context(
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

fn removes_entries(event: &Event) -> bool {
    event
        .notes
        .iter()
        .any(|(_, note)| matches!(note, Note::EntriesRemoved { .. }))
}
