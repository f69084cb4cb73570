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

use raftworks_core::{Note, ReadKind, Role};
use raftworks_sim::notation::{VERBS, kind_keyword, verb_index};
use raftworks_sim::{Effect, Event, EventKind, LossReason, MESSAGE_KINDS, MessageId};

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

/// Labels of the per-verb counters, indexed by whether the action took effect.
const ACTION_OUTCOMES: [&str; 2] = ["skipped", "done"];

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
            self.counts[DECISIONS_OFFSET + decision(note) as usize] += 1;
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
                self.counts[row + usize::from(skipped.is_none())] += 1;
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
        self.counts[NEAR_MISSES_OFFSET + usize::from(kind == ReadKind::Lease)] += 1;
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
            self.items()
                .filter(|item| item.group == "message" && item.qualifier == reason.name())
                .map(|item| item.count)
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

/// Returns the name and reason of the decision that `note` describes. The reason is empty if there
/// is only one.
pub fn decision_labels(note: &Note) -> (&'static str, &'static str) {
    DECISIONS[decision(note) as usize]
}

/// Returns the group, name and qualifier of the counter at `index`.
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

/// Generates the `Decision` enum, its labels and the mapping from notes out of one table.
macro_rules! decisions {
    ($($variant:ident: $pattern:pat => $name:literal, $why:literal;)*) => {
        /// A Raft decision, distinguished by its reason.
        #[derive(Clone, Copy)]
        enum Decision {
            $($variant,)*
        }

        const DECISIONS: &[(&str, &str)] = &[$(($name, $why),)*];

        fn decision(note: &Note) -> Decision {
            use raftworks_core::{
                AppendRefusal, CommitReason, ElectionReason, StepDownReason, TimerReason,
                TransferEnd, VoteRefusal,
            };
            match note {
                $($pattern => Decision::$variant,)*
            }
        }
    };
}

decisions! {
    ElectionTimedOut: Note::ElectionStarted { reason: ElectionReason::TimedOut, .. } => "election-started", "timed-out";
    ElectionNoWinner: Note::ElectionStarted { reason: ElectionReason::NoWinner, .. } => "election-started", "no-winner";
    ElectionAsked: Note::ElectionStarted { reason: ElectionReason::Asked, .. } => "election-started", "asked";
    ElectionTransfer: Note::ElectionStarted { reason: ElectionReason::Transfer { .. }, .. } => "election-started", "transfer";
    ElectionPreVoteWon: Note::ElectionStarted { reason: ElectionReason::PreVoteWon, .. } => "election-started", "pre-vote-won";
    PreElection: Note::PreElectionStarted { .. } => "pre-election-started", "";
    PreVoteGranted: Note::PreVoteGranted { .. } => "pre-vote-granted", "";
    PreVoteStale: Note::PreVoteRefused { reason: VoteRefusal::StaleTerm { .. }, .. } => "pre-vote-refused", "stale-term";
    PreVoteGiven: Note::PreVoteRefused { reason: VoteRefusal::AlreadyVoted { .. }, .. } => "pre-vote-refused", "already-voted";
    PreVoteBehind: Note::PreVoteRefused { reason: VoteRefusal::LogBehind { .. }, .. } => "pre-vote-refused", "log-behind";
    PreVoteLeading: Note::PreVoteRefused { reason: VoteRefusal::Leading, .. } => "pre-vote-refused", "leading";
    PreVoteAlive: Note::PreVoteRefused { reason: VoteRefusal::LeaderAlive { .. }, .. } => "pre-vote-refused", "leader-alive";
    PreVotePromised: Note::PreVoteRefused { reason: VoteRefusal::LeasePromised { .. }, .. } => "pre-vote-refused", "lease-promised";
    PreVoteCounted: Note::PreVoteCounted { .. } => "pre-vote-counted", "";
    VoteGranted: Note::VoteGranted { .. } => "vote-granted", "";
    VoteStale: Note::VoteRefused { reason: VoteRefusal::StaleTerm { .. }, .. } => "vote-refused", "stale-term";
    VoteGiven: Note::VoteRefused { reason: VoteRefusal::AlreadyVoted { .. }, .. } => "vote-refused", "already-voted";
    VoteBehind: Note::VoteRefused { reason: VoteRefusal::LogBehind { .. }, .. } => "vote-refused", "log-behind";
    VoteLeading: Note::VoteRefused { reason: VoteRefusal::Leading, .. } => "vote-refused", "leading";
    VoteAlive: Note::VoteRefused { reason: VoteRefusal::LeaderAlive { .. }, .. } => "vote-refused", "leader-alive";
    VotePromised: Note::VoteRefused { reason: VoteRefusal::LeasePromised { .. }, .. } => "vote-refused", "lease-promised";
    VoteCounted: Note::VoteCounted { .. } => "vote-counted", "";
    LeaderElected: Note::LeaderElected { .. } => "leader-elected", "";
    LeaderRecognized: Note::LeaderRecognized { .. } => "leader-recognized", "";
    TermAdopted: Note::TermAdopted { .. } => "term-adopted", "";
    DownHigherTerm: Note::SteppedDown { reason: StepDownReason::HigherTerm { .. }, .. } => "stepped-down", "higher-term";
    DownLeaderExists: Note::SteppedDown { reason: StepDownReason::LeaderExists { .. }, .. } => "stepped-down", "leader-exists";
    DownNoQuorum: Note::SteppedDown { reason: StepDownReason::NoQuorum, .. } => "stepped-down", "no-quorum";
    DownRemoved: Note::SteppedDown { reason: StepDownReason::Removed { .. }, .. } => "stepped-down", "removed";
    DownOthersCanLead: Note::SteppedDown { reason: StepDownReason::OthersCanLead, .. } => "stepped-down", "others-can-lead";
    DownNotMember: Note::SteppedDown { reason: StepDownReason::NotMember, .. } => "stepped-down", "not-member";
    EntriesAppended: Note::EntriesAppended { .. } => "entries-appended", "";
    EntriesRemoved: Note::EntriesRemoved { .. } => "entries-removed", "";
    AppendStale: Note::AppendRefused { reason: AppendRefusal::StaleTerm { .. }, .. } => "append-refused", "stale-term";
    AppendTooShort: Note::AppendRefused { reason: AppendRefusal::TooShort { .. }, .. } => "append-refused", "too-short";
    AppendMismatch: Note::AppendRefused { reason: AppendRefusal::TermMismatch { .. }, .. } => "append-refused", "term-mismatch";
    MatchAdvanced: Note::MatchAdvanced { .. } => "match-advanced", "";
    NextMovedBack: Note::NextMovedBack { .. } => "next-moved-back", "";
    CommitMajority: Note::CommitAdvanced { reason: CommitReason::Majority, .. } => "commit-advanced", "majority";
    CommitLeaderSaid: Note::CommitAdvanced { reason: CommitReason::LeaderSaid { .. }, .. } => "commit-advanced", "leader-said";
    CommitWithheld: Note::CommitWithheld { .. } => "commit-withheld", "";
    FollowerRegressed: Note::FollowerRegressed { .. } => "follower-regressed", "";
    ConfigurationAppended: Note::ConfigurationAppended { .. } => "configuration-appended", "";
    ConfigurationFellBack: Note::ConfigurationFellBack { .. } => "configuration-fell-back", "";
    ConfigurationCommitted: Note::ConfigurationCommitted { .. } => "configuration-committed", "";
    CaughtUp: Note::CaughtUp { .. } => "caught-up", "";
    TransferStarted: Note::TransferStarted { .. } => "transfer-started", "";
    TransferAsked: Note::TransferAsked { .. } => "transfer-asked", "";
    TransferTimedOut: Note::TransferEnded { end: TransferEnd::TimedOut, .. } => "transfer-ended", "timed-out";
    TransferReplaced: Note::TransferEnded { end: TransferEnd::Replaced, .. } => "transfer-ended", "replaced";
    SnapshotTaken: Note::SnapshotTaken { .. } => "snapshot-taken", "";
    SnapshotStarted: Note::SnapshotStarted { .. } => "snapshot-started", "";
    SnapshotSent: Note::SnapshotSent { .. } => "snapshot-sent", "";
    SnapshotKept: Note::SnapshotInstalled { kept_log: true, .. } => "snapshot-installed", "log-kept";
    SnapshotReplaced: Note::SnapshotInstalled { kept_log: false, .. } => "snapshot-installed", "log-replaced";
    ReadWaits: Note::ReadWaits { .. } => "read-waits", "";
    ReadConfirmed: Note::ReadConfirmed { .. } => "read-confirmed", "";
    ReadRefused: Note::ReadRefused { .. } => "read-refused", "";
    TimerStarted: Note::TimerReset { reason: TimerReason::Started, .. } => "timer-reset", "started";
    TimerElection: Note::TimerReset { reason: TimerReason::ElectionStarted, .. } => "timer-reset", "election-started";
    TimerVote: Note::TimerReset { reason: TimerReason::VoteGranted, .. } => "timer-reset", "vote-granted";
    TimerLeader: Note::TimerReset { reason: TimerReason::HeardFromLeader, .. } => "timer-reset", "heard-from-leader";
    TimerVoteRefused: Note::TimerReset { reason: TimerReason::VoteRefused, .. } => "timer-reset", "vote-refused";
    TimerDown: Note::TimerReset { reason: TimerReason::SteppedDown, .. } => "timer-reset", "stepped-down";
    TimerCounted: Note::TimerReset { reason: TimerReason::CountedAsVoter, .. } => "timer-reset", "counted-as-voter";
    TimerGaveWay: Note::TimerReset { reason: TimerReason::GaveWay, .. } => "timer-reset", "gave-way";
    TimerSlowVote: Note::TimerReset { reason: TimerReason::SlowVote, .. } => "timer-reset", "slow-vote";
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
