//! Parses and evaluates the search queries that filter the playground's event list. For example,
//! `kind:vote-refused server:3` finds the refused votes that involve server 3.
//!
//! A query is a list of conditions that must all hold. A condition is either `key:value,…` or free
//! text to find in the event's caption, and a leading `-` negates it. The syntax is documented in
//! `docs/event-filter.md`.
//!
//! Matching has two stages. [`Query::may_match`] looks only at an event's summary and rules out
//! most events. Only the remaining ones need to be replayed for [`Query::matches`].
//!
//! ```
//! use raftworks_view::panels::events::query::parse_query;
//!
//! let query = parse_query("kind:commit server:1..3").unwrap();
//! assert!(!query.is_empty());
//!
//! // A misspelled key is an error.
//! assert_eq!(parse_query("sevrer:3").unwrap_err().part, "sevrer");
//! ```

mod parse;

pub use parse::{QueryError, QueryErrorKind, complete, parse_query, value_of, with_value};
use raftworks_sim::check::coverage::{all_decisions, decision_labels};
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{
    Body, Event, EventFlags, EventKind, EventSummary, EventTag, LossReason, Note, Packet,
};

use crate::i18n::fold_case;
use crate::t;

/// The attribute of an event that a condition tests.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FilterKey {
    /// The event's class, or a decision made in it.
    Kind,
    /// The server on which the event happened, or one that it affects.
    Server,
    /// The server at the other end of the message.
    Partner,
    /// A client involved in the event.
    Client,
    /// The term after the event.
    Term,
    /// The index of a log entry that the event involves.
    Index,
    /// The reason for a decision or for the loss of a message.
    Reason,
    /// The reason for a refusal.
    Refusal,
}

/// All keys, with their spelling in a query.
pub const FILTER_KEYS: [(&str, FilterKey); 8] = [
    ("kind", FilterKey::Kind),
    ("server", FilterKey::Server),
    ("partner", FilterKey::Partner),
    ("client", FilterKey::Client),
    ("term", FilterKey::Term),
    ("index", FilterKey::Index),
    ("reason", FilterKey::Reason),
    ("refusal", FilterKey::Refusal),
];

/// A class of events. An event belongs to it if it has any of the listed flags, message kinds or
/// tags.
struct EventClass {
    name: &'static str,
    flags: u16,
    /// One bit per message kind, plus one for heartbeats.
    messages: u32,
    tags: u16,
}

/// The bit that represents an `AppendEntries` request without entries.
const HEARTBEAT_BIT: u16 = 16;

const fn class(
    name: &'static str,
    flags: EventFlags,
    messages: u32,
    tags: &[EventTag],
) -> EventClass {
    let (mut set, mut index) = (0, 0);
    while index < tags.len() {
        set |= 1 << tags[index] as u16;
        index += 1;
    }
    EventClass {
        name,
        flags: flags.0,
        messages,
        tags: set,
    }
}

const NO_FLAGS: EventFlags = EventFlags(0);

/// The classes in order of precedence. An event is labeled with the first class that contains it.
const CLASSES: [EventClass; 21] = [
    class("violation", EventFlags::VIOLATION, 0, &[]),
    class("fault", EventFlags::ACTION, 0, &[]),
    class("leader", EventFlags::LEADER, 0, &[]),
    class("step-down", EventFlags::STEP_DOWN, 0, &[]),
    class("election", EventFlags::ELECTION, 0, &[]),
    class("removed", EventFlags::REMOVED, 0, &[]),
    class("commit", EventFlags::COMMIT, 0, &[]),
    class(
        "lost",
        NO_FLAGS,
        0,
        &[EventTag::Lost, EventTag::ReceiverDown],
    ),
    class("vote", EventFlags::VOTE, 0b1_0000_0011, &[]),
    class("pre-vote", NO_FLAGS, 0b11_0000, &[]),
    class("refused", EventFlags::REFUSED, 0, &[]),
    class("snapshot", NO_FLAGS, 0b1100_0000, &[]),
    class("read", NO_FLAGS, 0b110_0000_0000, &[]),
    class("key", NO_FLAGS, 0b110_0000_0000_0000, &[]),
    class("answer", EventFlags::REPLY, 0, &[]),
    class("client", NO_FLAGS, 0b1_1000_0000_0000, &[EventTag::Client]),
    class("heartbeat", NO_FLAGS, 1 << HEARTBEAT_BIT, &[]),
    class("append", NO_FLAGS, 0b1100, &[]),
    class("disk", NO_FLAGS, 0, &[EventTag::Written]),
    class("timeout", NO_FLAGS, 0, &[EventTag::Deadline]),
    class("story", EventFlags::CAPTION, 0, &[EventTag::Narrated]),
];

impl EventClass {
    fn contains(&self, summary: &EventSummary) -> bool {
        let message = summary.message().map_or(0, |kind| {
            let empty = kind == raftworks_sim::MessageKind::AppendEntries && summary.count() == 0;
            1 << if empty { HEARTBEAT_BIT } else { kind as u16 }
        });
        summary.flags.intersects(EventFlags(self.flags))
            || self.messages & message != 0
            || self.tags & (1 << summary.tag as u16) != 0
    }
}

/// Returns the names of all event classes.
pub fn classes() -> impl Iterator<Item = &'static str> {
    CLASSES.iter().map(|class| class.name)
}

/// Returns the name of the most significant class that contains the event.
pub fn class_of(summary: &EventSummary) -> &'static str {
    let first = CLASSES.iter().find(|class| class.contains(summary));
    first.map_or("", |class| class.name)
}

/// Returns the distinct names of all decisions.
pub fn decisions() -> impl Iterator<Item = &'static str> {
    let all = all_decisions();
    let names = all.iter().enumerate();
    names
        .filter(move |(index, it)| *index == 0 || all[*index - 1].0 != it.0)
        .map(|(_, (name, _))| *name)
}

/// Returns the sorted names of the reasons for decisions and message losses, or only those for
/// refusals.
pub fn reasons(refusals_only: bool) -> Vec<&'static str> {
    let decisions = all_decisions().iter();
    let decisions = decisions.filter(|(name, reason)| {
        !reason.is_empty()
            && (!refusals_only || name.ends_with("-refused"))
            && *name != "timer-reset"
    });
    let mut all: Vec<&str> = decisions.map(|(_, reason)| *reason).collect();
    if !refusals_only {
        all.extend(LOSS_REASONS.map(LossReason::name));
    }
    all.sort_unstable();
    all.dedup();
    all
}

const LOSS_REASONS: [LossReason; 10] = [
    LossReason::Lost,
    LossReason::Cut,
    LossReason::Dropped,
    LossReason::ReceiverDown,
    LossReason::LinkFull,
    LossReason::Corrupt,
    LossReason::Forged,
    LossReason::Replayed,
    LossReason::TooOld,
    LossReason::RateLimited,
];

/// Decisions that set a flag in the event summary, so that they can be prefiltered.
const FLAGGED_DECISIONS: [(&str, EventFlags); 12] = [
    ("vote-refused", EventFlags::REFUSED),
    ("pre-vote-refused", EventFlags::REFUSED),
    ("append-refused", EventFlags::REFUSED),
    ("read-refused", EventFlags::REFUSED),
    ("election-started", EventFlags::ELECTION),
    ("pre-election-started", EventFlags::ELECTION),
    ("leader-elected", EventFlags::LEADER),
    ("stepped-down", EventFlags::STEP_DOWN),
    ("term-adopted", EventFlags::TERM),
    ("entries-removed", EventFlags::REMOVED),
    ("vote-granted", EventFlags::VOTE),
    ("entries-appended", EventFlags::APPENDED),
];

/// One value in a condition.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum FilterValue {
    /// An index into `CLASSES`.
    Class(usize),
    /// The name of a decision or a reason.
    Word(&'static str),
    /// An inclusive range of numbers.
    Range(u64, u64),
    /// Case-folded text to find in the caption.
    Text(String),
}

/// One condition of a query. It matches if any of its values does.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct FilterCondition {
    /// The attribute to test, or `None` for free text.
    pub key: Option<FilterKey>,
    /// Whether the condition is negated.
    pub negated: bool,
    pub values: Vec<FilterValue>,
}

/// A parsed event filter.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Query {
    pub(super) conditions: Vec<FilterCondition>,
}

impl Query {
    /// Returns whether the query has no conditions, and therefore matches every event.
    pub fn is_empty(&self) -> bool {
        self.conditions.is_empty()
    }

    /// Returns whether matching requires replaying events, because their summaries are not enough.
    pub fn needs_events(&self) -> bool {
        self.conditions
            .iter()
            .any(|condition| !condition.is_summary_only())
    }

    /// Returns whether an event can match, judging by its summary alone. `servers` is the number of
    /// servers in the run.
    pub fn may_match(&self, summary: &EventSummary, servers: usize) -> bool {
        self.conditions.iter().all(|condition| {
            let any = |summary: &EventSummary| {
                let mut values = condition.values.iter();
                values.any(|value| condition.value_may_match(value, summary, servers))
            };
            match (condition.is_summary_only(), condition.negated) {
                (true, negated) => any(summary) != negated,
                (false, true) => true,
                (false, false) => any(summary),
            }
        })
    }

    /// Returns whether an event that passed [`Self::may_match`] matches the remaining conditions.
    /// `sentence` is called for the caption only if the query has free text.
    pub fn matches(
        &self,
        event: &Event,
        summary: &EventSummary,
        sentence: impl FnOnce() -> String,
    ) -> bool {
        let full = || self.conditions.iter().filter(|it| !it.is_summary_only());
        let decision_conditions =
            |negated: bool| full().filter(move |it| it.negated == negated && it.tests_decisions());
        // All positive `kind`, `reason` and `refusal` conditions must match the same decision.
        if !decisions_of(event).any(|decision| {
            decision_conditions(false).all(|it| it.matches_decision(decision, summary))
        }) || decisions_of(event).any(|decision| {
            decision_conditions(true).any(|it| it.matches_decision(decision, summary))
        }) {
            return false;
        }
        let matches_index = |condition: &FilterCondition| match condition.key {
            Some(FilterKey::Index) => condition
                .values
                .iter()
                .any(|value| involves_index(event, value)),
            _ => true,
        };
        if !full()
            .filter(|it| it.key == Some(FilterKey::Index))
            .all(|it| matches_index(it) != it.negated)
        {
            return false;
        }
        let mut texts = full().filter(|it| it.key.is_none()).peekable();
        if texts.peek().is_none() {
            return true;
        }
        let sentence = fold_case(&sentence());
        texts.all(|it| {
            let contains = |value: &FilterValue| matches!(value, FilterValue::Text(text) if sentence.contains(text.as_str()));
            it.values.iter().any(contains) != it.negated
        })
    }
}

/// The name and reason of a decision or a message loss.
type Decision = (&'static str, &'static str);

/// Returns the decisions made in an event, followed by its message loss or an empty placeholder.
/// The result is therefore never empty.
fn decisions_of(event: &Event) -> impl Iterator<Item = Decision> + '_ {
    let last = match &event.kind {
        EventKind::Lost { reason, .. } => ("lost", reason.name()),
        _ => ("", ""),
    };
    let notes = event.notes.iter();
    notes.map(|(_, note)| decision_labels(note)).chain([last])
}

impl FilterCondition {
    /// Returns whether the event summary is enough to evaluate this condition.
    fn is_summary_only(&self) -> bool {
        let has_names = self
            .values
            .iter()
            .any(|value| matches!(value, FilterValue::Word(_)));
        self.key.is_some_and(|key| key != FilterKey::Index) && !has_names
    }

    fn tests_decisions(&self) -> bool {
        matches!(
            self.key,
            Some(FilterKey::Kind | FilterKey::Reason | FilterKey::Refusal)
        )
    }

    /// Returns whether any of the values matches the decision or the event's class.
    fn matches_decision(&self, (name, reason): Decision, summary: &EventSummary) -> bool {
        self.values.iter().any(|value| match (self.key, value) {
            (_, FilterValue::Class(index)) => CLASSES[*index].contains(summary),
            (Some(FilterKey::Kind), FilterValue::Word(word)) => *word == name,
            (Some(FilterKey::Refusal), FilterValue::Word(word)) => {
                name.ends_with("-refused") && *word == reason
            }
            (_, FilterValue::Word(word)) => *word == reason,
            _ => false,
        })
    }

    fn value_may_match(&self, value: &FilterValue, summary: &EventSummary, servers: usize) -> bool {
        let within = |number: Option<u64>, value: &FilterValue| match value {
            FilterValue::Range(from, to) => number.is_some_and(|it| (*from..=*to).contains(&it)),
            _ => false,
        };
        let lane = |lane: Option<usize>| lane.map(|lane| lane as u64);
        let server = |index| {
            lane(index)
                .filter(|&it| it < servers as u64)
                .map(|it| it + 1)
        };
        let client = |index| lane(index).and_then(|it| it.checked_sub(servers as u64));
        match (self.key, value) {
            (Some(FilterKey::Kind), FilterValue::Class(index)) => CLASSES[*index].contains(summary),
            (Some(FilterKey::Kind), FilterValue::Word(word)) => {
                let flagged = FLAGGED_DECISIONS.iter().find(|(name, _)| name == word);
                flagged.is_none_or(|(_, flags)| summary.flags.intersects(*flags))
            }
            (Some(FilterKey::Refusal), _) => summary.flags.intersects(EventFlags::REFUSED),
            (Some(FilterKey::Server), FilterValue::Range(..)) => {
                let is_target = |id: u64| summary.target_mask() & (1 << (id - 1)) != 0;
                within(server(summary.lane()), value)
                    || (1..=32).any(|id| is_target(id) && within(Some(id), value))
            }
            (Some(FilterKey::Partner), FilterValue::Range(..)) => {
                within(server(summary.sender_lane()), value)
            }
            (Some(FilterKey::Client), FilterValue::Range(..)) => {
                within(client(summary.lane()), value)
                    || within(client(summary.sender_lane()), value)
            }
            (Some(FilterKey::Term), FilterValue::Range(..)) => {
                within(Some(summary.term().0), value)
            }
            _ => true,
        }
    }
}

/// Returns whether the event involves a log entry whose index is in the range `value`.
fn involves_index(event: &Event, value: &FilterValue) -> bool {
    let &FilterValue::Range(from, to) = value else {
        return false;
    };
    let overlaps = |first: u64, last: u64| first <= to && from <= last;
    let packet = match &event.kind {
        EventKind::Delivered { packet, .. } => packet.as_ref(),
        EventKind::Lost { packet, .. } => Some(packet),
        _ => None,
    };
    let carried = packet.and_then(|packet| match packet {
        Packet::Raft(message) => match &message.body {
            Body::AppendEntriesAccepted { match_index, .. } => Some((match_index.0, match_index.0)),
            Body::AppendEntriesRejected { probed, .. } => Some((probed.0, probed.0)),
            _ => packet.entry_range(),
        },
        Packet::External(message) => match message.info {
            MessageInfo::AppendEntriesReply { match_index, .. } => match_index.zip(match_index),
            _ => packet.entry_range(),
        },
        _ => None,
    });
    let noted = event.notes.iter().filter_map(|(_, note)| match note {
        Note::EntriesAppended { first, last } | Note::EntriesRemoved { first, last } => {
            Some((first.0, last.0))
        }
        Note::CommitAdvanced { index, .. }
        | Note::CommitWithheld { index, .. }
        | Note::ConfigurationAppended { index }
        | Note::ConfigurationCommitted { index }
        | Note::MatchAdvanced {
            match_index: index, ..
        } => Some((index.0, index.0)),
        _ => None,
    });
    carried
        .into_iter()
        .chain(noted)
        .any(|(first, last)| overlaps(first, last))
}

/// Returns the label of a key in the filter form.
pub fn key_label(key: FilterKey) -> &'static str {
    match key {
        FilterKey::Kind => t!("panel-query-key-kind"),
        FilterKey::Server => t!("panel-query-key-server"),
        FilterKey::Partner => t!("panel-query-key-partner"),
        FilterKey::Client => t!("panel-query-key-client"),
        FilterKey::Term => t!("panel-query-key-term"),
        FilterKey::Index => t!("panel-query-key-index"),
        FilterKey::Reason => t!("panel-query-key-reason"),
        FilterKey::Refusal => t!("panel-query-key-refusal"),
    }
}

/// Returns the message for a syntax error, including its one-based column.
pub fn query_error(error: &QueryError) -> String {
    let (at, part) = (error.from + 1, &error.part);
    let expected = match error.kind {
        QueryErrorKind::UnknownKey => {
            let keys = FILTER_KEYS.map(|(name, _)| name).join(", ");
            return t!("panel-no-such-key", column = at, input = part, keys);
        }
        QueryErrorKind::UnknownValue(key) => {
            return t!("panel-no-such-value", column = at, input = part, key);
        }
        QueryErrorKind::ExpectedNumber => t!("panel-a-number"),
        QueryErrorKind::MissingValue => t!("panel-a-value"),
        QueryErrorKind::UnclosedQuote => t!("panel-a-quotation-mark"),
        QueryErrorKind::TooLong => t!("panel-a-shorter-line"),
    };
    t!("panel-expected", column = at, expected)
}

#[cfg(test)]
mod tests;
