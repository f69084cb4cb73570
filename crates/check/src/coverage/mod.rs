//! Counts how often each kind of situation occurs in a simulation run, such as a candidate becoming
//! leader.
//!
//! A run without violations proves little if little happened in it. These counters record message
//! deliveries and losses, Raft decisions, role changes, actions, events, effects and property
//! evaluations. They also count near misses: reads that reached a deposed leader and so could have
//! been stale.
//!
//! Recording an occurrence costs one increment. Each counter has a stable three-part name, so that
//! counts from many runs can be merged.
//!
//! ```
//! use raftworks_check::Coverage;
//!
//! let coverage = Coverage::default();
//! assert_eq!(coverage.get("role", "candidate", "leader"), Some(0));
//! assert_eq!(coverage.get("role", "candidate", "king"), None);
//! ```

mod decisions;

use raftworks_core::{ReadKind, Role};
use raftworks_sim::notation::{VERBS, kind_keyword, verb_index};
use raftworks_sim::{Effect, Event, EventKind, LossReason, MESSAGE_KINDS, MessageId};

pub use decisions::decision_labels;
use decisions::{DECISIONS, decision_index};

use crate::safety::PROPERTIES;

/// Labels of the per-message counters. A duplicated message counts as sent once per copy.
const DELIVERY_OUTCOMES: [&str; 11] = [
    "sent",
    "delivered",
    "lost",
    "cut-off",
    "dropped",
    "receiver-down",
    "link-full",
    "corrupt",
    "forged",
    "replayed",
    "too-many",
];

/// Positions in [`DELIVERY_OUTCOMES`]. The losses are in the order of [`loss_index`].
const SENT: usize = 0;
const DELIVERED: usize = 1;
const FIRST_LOSS: usize = 2;

const ROLES: [Role; 4] = [
    Role::Follower,
    Role::PreCandidate,
    Role::Candidate,
    Role::Leader,
];

/// Labels of the per-verb counters.
const ACTION_OUTCOMES: [&str; 2] = ["skipped", "done"];

/// Positions in [`ACTION_OUTCOMES`].
const SKIPPED: usize = 0;
const DONE: usize = 1;

const EVENTS: [&str; 10] = [
    "delivered",
    "lost",
    "deadline",
    "written",
    "client",
    "narrated",
    "acted",
    "write-failed",
    "applied-late",
    "polled",
];

const EFFECTS: [&str; 10] = [
    "restored",
    "read-answered",
    "applied",
    "redirected",
    "completed",
    "retried",
    "abandoned",
    "sent-again",
    "asked",
    "refused",
];

/// Labels of the near-miss counters, for reads that reached an already deposed leader.
const NEAR_MISSES: [&str; 2] = ["index", "lease"];

/// Positions in [`NEAR_MISSES`].
const INDEX_READ: usize = 0;
const LEASE_READ: usize = 1;

// All counters are in one array, in which each group starts where the previous one ends.
const MESSAGES_OFFSET: usize = 0;
const DECISIONS_OFFSET: usize = MESSAGES_OFFSET + MESSAGE_KINDS.len() * DELIVERY_OUTCOMES.len();
const ROLES_OFFSET: usize = DECISIONS_OFFSET + DECISIONS.len();
const ACTIONS_OFFSET: usize = ROLES_OFFSET + ROLES.len() * ROLES.len();
const EVENTS_OFFSET: usize = ACTIONS_OFFSET + VERBS.len() * ACTION_OUTCOMES.len();
const EFFECTS_OFFSET: usize = EVENTS_OFFSET + EVENTS.len();
const PROPERTIES_OFFSET: usize = EFFECTS_OFFSET + EFFECTS.len();
const NEAR_MISSES_OFFSET: usize = PROPERTIES_OFFSET + PROPERTIES.len();
const COUNTERS: usize = NEAR_MISSES_OFFSET + NEAR_MISSES.len();

/// One coverage counter and its value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CoverageItem {
    /// Category: `message`, `decision`, `role`, `action`, `event`, `effect`, `property` or
    /// `danger`.
    pub group: &'static str,
    /// Item within the category, such as a message kind, decision, role, action verb or property
    /// number.
    pub name: &'static str,
    /// Qualifier, such as a delivery outcome, the reason for a decision, or the new role. Empty if
    /// there is none.
    pub qualifier: &'static str,
    /// Number of occurrences.
    pub count: u64,
}

/// Coverage counters for one or more runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Coverage {
    counts: [u64; COUNTERS],
}

impl Default for Coverage {
    fn default() -> Coverage {
        Coverage {
            counts: [0; COUNTERS],
        }
    }
}

impl Coverage {
    pub(crate) fn record_event(&mut self, event: &Event) {
        for &message in &event.sent {
            self.record_message(message, SENT);
        }
        for (_, note) in &event.notes {
            self.counts[DECISIONS_OFFSET + decision_index(note)] += 1;
        }
        for effect in &event.effects {
            self.counts[EFFECTS_OFFSET + effect_index(effect)] += 1;
        }

        self.counts[EVENTS_OFFSET + event_index(&event.kind)] += 1;
        match &event.kind {
            EventKind::Delivered { message, .. } => self.record_message(*message, DELIVERED),
            EventKind::Lost {
                message, reason, ..
            } => {
                self.record_message(*message, FIRST_LOSS + loss_index(*reason));
            }
            EventKind::Acted {
                action, skipped, ..
            } => {
                let row = ACTIONS_OFFSET + verb_index(action) * ACTION_OUTCOMES.len();
                let outcome = if skipped.is_some() { SKIPPED } else { DONE };
                self.counts[row + outcome] += 1;
            }
            _ => {}
        }
    }

    fn record_message(&mut self, message: MessageId, outcome_index: usize) {
        debug_assert!(outcome_index < DELIVERY_OUTCOMES.len());
        let row = MESSAGES_OFFSET + message.kind as usize * DELIVERY_OUTCOMES.len();
        self.counts[row + outcome_index] += 1;
    }

    pub(crate) fn record_role_change(&mut self, from: Role, to: Role) {
        self.counts[ROLES_OFFSET + role_index(from) * ROLES.len() + role_index(to)] += 1;
    }

    /// Sets the evaluation count of each property, in the order of `PROPERTIES`.
    pub(crate) fn set_evaluations(&mut self, evaluations: impl Iterator<Item = u64>) {
        for (count, times) in self.counts[PROPERTIES_OFFSET..].iter_mut().zip(evaluations) {
            *count = times;
        }
    }

    /// Counts a read that would have been stale if the deposed leader had served it locally.
    pub(crate) fn record_near_miss(&mut self, kind: ReadKind) {
        let position = if kind == ReadKind::Lease {
            LEASE_READ
        } else {
            INDEX_READ
        };
        self.counts[NEAR_MISSES_OFFSET + position] += 1;
    }

    /// Adds the counts from `other` to this one.
    pub fn merge(&mut self, other: &Coverage) {
        for (count, added) in self.counts.iter_mut().zip(&other.counts) {
            *count = count.saturating_add(*added);
        }
    }

    /// Returns all counters in a fixed order, including those that are zero.
    pub fn items(&self) -> impl Iterator<Item = CoverageItem> + '_ {
        self.counts.iter().enumerate().map(|(index, &count)| {
            let (group, name, qualifier) = counter_name(index);
            CoverageItem {
                group,
                name,
                qualifier,
                count,
            }
        })
    }

    /// Returns the name and value of each nonzero counter. The parts of the name are joined by
    /// spaces.
    pub fn counts(&self) -> impl Iterator<Item = (String, u64)> + '_ {
        self.items().filter(|item| item.count > 0).map(|item| {
            let name = format!("{} {} {}", item.group, item.name, item.qualifier);
            (name.trim_end().to_owned(), item.count)
        })
    }

    /// Returns the number of messages between servers that were rejected, by reason:
    /// `[forged, replayed, rate-limited]`.
    pub fn rejected_message_counts(&self) -> [u64; 3] {
        let reasons = [
            LossReason::Forged,
            LossReason::Replayed,
            LossReason::RateLimited,
        ];
        reasons.map(|reason| {
            self.counts[MESSAGES_OFFSET..DECISIONS_OFFSET]
                .as_chunks::<{ DELIVERY_OUTCOMES.len() }>()
                .0
                .iter()
                .map(|outcomes| outcomes[FIRST_LOSS + loss_index(reason)])
                .sum()
        })
    }

    /// Returns the value of a counter, or `None` if no counter has that name.
    pub fn get(&self, group: &str, name: &str, qualifier: &str) -> Option<u64> {
        self.items()
            .find(|item| (item.group, item.name, item.qualifier) == (group, name, qualifier))
            .map(|item| item.count)
    }
}

fn counter_name(index: usize) -> (&'static str, &'static str, &'static str) {
    if index < DECISIONS_OFFSET {
        let kind = MESSAGE_KINDS[index / DELIVERY_OUTCOMES.len()];
        let outcome = DELIVERY_OUTCOMES[index % DELIVERY_OUTCOMES.len()];
        ("message", kind_keyword(kind), outcome)
    } else if index < ROLES_OFFSET {
        let (name, reason) = DECISIONS[index - DECISIONS_OFFSET];
        ("decision", name, reason)
    } else if index < ACTIONS_OFFSET {
        let index = index - ROLES_OFFSET;
        let from = ROLES[index / ROLES.len()];
        let to = ROLES[index % ROLES.len()];
        ("role", role_name(from), role_name(to))
    } else if index < EVENTS_OFFSET {
        let index = index - ACTIONS_OFFSET;
        let verb = VERBS[index / ACTION_OUTCOMES.len()];
        let outcome = ACTION_OUTCOMES[index % ACTION_OUTCOMES.len()];
        ("action", verb, outcome)
    } else if index < EFFECTS_OFFSET {
        ("event", EVENTS[index - EVENTS_OFFSET], "")
    } else if index < PROPERTIES_OFFSET {
        ("effect", EFFECTS[index - EFFECTS_OFFSET], "")
    } else if index < NEAR_MISSES_OFFSET {
        let property = PROPERTIES[index - PROPERTIES_OFFSET];
        ("property", property.number(), "")
    } else {
        let kind = NEAR_MISSES[index - NEAR_MISSES_OFFSET];
        ("danger", "stale-read", kind)
    }
}

fn role_name(role: Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::PreCandidate => "pre-candidate",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
    }
}

/// Returns the position of `role` in [`ROLES`].
fn role_index(role: Role) -> usize {
    match role {
        Role::Follower => 0,
        Role::PreCandidate => 1,
        Role::Candidate => 2,
        Role::Leader => 3,
    }
}

/// Returns the position of `reason` in [`DELIVERY_OUTCOMES`], counted from [`FIRST_LOSS`].
fn loss_index(reason: LossReason) -> usize {
    match reason {
        LossReason::Lost => 0,
        LossReason::Cut => 1,
        LossReason::Dropped => 2,
        LossReason::ReceiverDown => 3,
        LossReason::LinkFull => 4,
        LossReason::Corrupt => 5,
        LossReason::Forged => 6,
        LossReason::Replayed => 7,
        LossReason::RateLimited => 8,
    }
}

/// Returns the position of the event's label in [`EVENTS`].
fn event_index(kind: &EventKind) -> usize {
    match kind {
        EventKind::Delivered { .. } => 0,
        EventKind::Lost { .. } => 1,
        EventKind::DeadlinePassed { .. } => 2,
        EventKind::Written { .. } => 3,
        EventKind::ClientActed { .. } => 4,
        EventKind::Narrated => 5,
        EventKind::Acted { .. } => 6,
        EventKind::WriteFailed { .. } => 7,
        EventKind::Applied { .. } => 8,
        EventKind::Polled { .. } => 9,
    }
}

/// Returns the position of the effect's label in [`EFFECTS`].
fn effect_index(effect: &Effect) -> usize {
    match effect {
        Effect::Restored { .. } => 0,
        Effect::ReadAnswered { .. } => 1,
        Effect::Applied { .. } => 2,
        Effect::Redirected { .. } => 3,
        Effect::Completed { .. } => 4,
        Effect::Retried { .. } => 5,
        Effect::Abandoned { .. } => 6,
        Effect::Resent { .. } => 7,
        Effect::Invoked { .. } => 8,
        Effect::Refused { .. } => 9,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn counter_names_are_unique() {
        let coverage = Coverage::default();
        let names: BTreeSet<_> = coverage
            .items()
            .map(|item| (item.group, item.name, item.qualifier))
            .collect();
        assert_eq!(names.len(), COUNTERS);
        assert!(names.iter().all(|(_, name, _)| *name != "?"));
    }

    #[test]
    fn merge_adds_counts() {
        let mut first = Coverage::default();
        first.record_role_change(Role::Follower, Role::Leader);
        let mut second = first.clone();
        second.record_role_change(Role::Leader, Role::Follower);

        first.merge(&second);
        assert_eq!(first.get("role", "follower", "leader"), Some(2));
        assert_eq!(first.get("role", "leader", "follower"), Some(1));
        assert_eq!(first.get("role", "leader", "king"), None);
    }
}
