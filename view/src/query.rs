//! The event filter language, as in `kind:vote-refused reason:log-behind server:3`.
//!
//! A query is a list of conditions that must all hold. A condition is either `key:value,…` or free
//! text to find in the event's caption, and a leading `-` negates it. The syntax is documented in
//! `docs/event-filter.md`.
//!
//! Matching has two stages. [`Query::may_match`] looks only at an event's summary and rules out
//! most events. Only the remaining ones need to be replayed for [`Query::matches`].
//!
//! ```
//! use raftworks_view::query::read;
//!
//! let query = read("kind:commit server:1..3").unwrap();
//! assert!(!query.is_empty());
//!
//! // There is no such key.
//! assert_eq!(read("sevrer:3").unwrap_err().part, "sevrer");
//! ```

mod read;

use raftworks_sim::check::coverage::{all_decisions, decision_words};
use raftworks_sim::{Body, Brief, Event, EventKind, LossReason, Marks, Note, Packet, What};

use crate::i18n::fold_case;

pub use read::{Problem, QueryError, complete, read, value_of, with_value};

/// The attribute of an event that a condition tests.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Key {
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
pub const KEYS: [(&str, Key); 8] = [
    ("kind", Key::Kind),
    ("server", Key::Server),
    ("partner", Key::Partner),
    ("client", Key::Client),
    ("term", Key::Term),
    ("index", Key::Index),
    ("reason", Key::Reason),
    ("refusal", Key::Refusal),
];

/// A class of events. An event belongs to it if it has any of the listed marks, message kinds or
/// tags.
struct Class {
    name: &'static str,
    marks: u16,
    /// One bit per message kind, plus one for heartbeats.
    messages: u16,
    whats: u16,
}

/// The bit that represents an `AppendEntries` request without entries.
const HEARTBEAT: u16 = 15;

const fn class(name: &'static str, marks: Marks, messages: u16, whats: &[What]) -> Class {
    let (mut set, mut place) = (0, 0);
    while place < whats.len() {
        set |= 1 << whats[place] as u16;
        place += 1;
    }
    Class {
        name,
        marks: marks.0,
        messages,
        whats: set,
    }
}

const NO: Marks = Marks(0);

/// The classes in order of precedence. An event is labeled with the first class that contains it.
const CLASSES: [Class; 21] = [
    class("violation", Marks::VIOLATION, 0, &[]),
    class("fault", Marks::ACTION, 0, &[]),
    class("leader", Marks::LEADER, 0, &[]),
    class("step-down", Marks::STEP_DOWN, 0, &[]),
    class("election", Marks::ELECTION, 0, &[]),
    class("removed", Marks::REMOVED, 0, &[]),
    class("commit", Marks::COMMIT, 0, &[]),
    class("lost", NO, 0, &[What::Lost, What::Missed]),
    class("vote", Marks::VOTE, 0b1_0000_0011, &[]),
    class("pre-vote", NO, 0b11_0000, &[]),
    class("refused", Marks::REFUSED, 0, &[]),
    class("snapshot", NO, 0b1100_0000, &[]),
    class("read", NO, 0b110_0000_0000, &[]),
    class("key", NO, 0b110_0000_0000_0000, &[]),
    class("answer", Marks::REPLY, 0, &[]),
    class("client", NO, 0b1_1000_0000_0000, &[What::Client]),
    class("heartbeat", NO, 1 << HEARTBEAT, &[]),
    class("append", NO, 0b1100, &[]),
    class("disk", NO, 0, &[What::Written]),
    class("timeout", NO, 0, &[What::Deadline]),
    class("story", Marks::SAID, 0, &[What::Narrated]),
];

impl Class {
    fn has(&self, brief: &Brief) -> bool {
        let message = brief.message().map_or(0, |kind| {
            let empty = kind == raftworks_sim::MessageKind::AppendEntries && brief.count() == 0;
            1 << if empty { HEARTBEAT } else { kind as u16 }
        });
        brief.marks.has(Marks(self.marks))
            || self.messages & message != 0
            || self.whats & (1 << brief.what as u16) != 0
    }
}

/// Returns the names of all event classes.
pub fn classes() -> impl Iterator<Item = &'static str> {
    CLASSES.iter().map(|class| class.name)
}

/// Returns the name of the most significant class that contains the event.
pub fn class_of(brief: &Brief) -> &'static str {
    let first = CLASSES.iter().find(|class| class.has(brief));
    first.map_or("", |class| class.name)
}

/// Returns the distinct names of all decisions.
pub fn decisions() -> impl Iterator<Item = &'static str> {
    let all = all_decisions();
    let names = all.iter().enumerate();
    names
        .filter(move |(place, it)| *place == 0 || all[*place - 1].0 != it.0)
        .map(|(_, (name, _))| *name)
}

/// Returns the sorted names of the reasons for decisions and message losses, or only those for
/// refusals.
pub fn reasons(refusals: bool) -> Vec<&'static str> {
    let decisions = all_decisions().iter();
    let decisions = decisions.filter(|(name, why)| {
        !why.is_empty() && (!refusals || name.ends_with("-refused")) && *name != "timer-reset"
    });
    let mut all: Vec<&str> = decisions.map(|(_, why)| *why).collect();
    if !refusals {
        all.extend(LOSSES.map(LossReason::word));
    }
    all.sort_unstable();
    all.dedup();
    all
}

const LOSSES: [LossReason; 10] = [
    LossReason::Lost,
    LossReason::Cut,
    LossReason::Dropped,
    LossReason::ReceiverDown,
    LossReason::LinkFull,
    LossReason::Corrupt,
    LossReason::Forged,
    LossReason::Repeated,
    LossReason::TooOld,
    LossReason::TooMany,
];

/// Decisions that set a mark in the event summary, so that they can be prefiltered.
const MARKED: [(&str, Marks); 12] = [
    ("vote-refused", Marks::REFUSED),
    ("pre-vote-refused", Marks::REFUSED),
    ("append-refused", Marks::REFUSED),
    ("read-refused", Marks::REFUSED),
    ("election-started", Marks::ELECTION),
    ("pre-election-started", Marks::ELECTION),
    ("leader-elected", Marks::LEADER),
    ("stepped-down", Marks::STEP_DOWN),
    ("term-adopted", Marks::TERM),
    ("entries-removed", Marks::REMOVED),
    ("vote-granted", Marks::VOTE),
    ("entries-appended", Marks::APPENDED),
];

/// One value in a condition.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Value {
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
pub(super) struct Condition {
    /// The attribute to test, or `None` for free text.
    pub key: Option<Key>,
    /// Whether the condition is negated.
    pub not: bool,
    pub values: Vec<Value>,
}

/// A parsed event filter.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Query {
    pub(super) conditions: Vec<Condition>,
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
            .any(|condition| !condition.is_plain())
    }

    /// Returns whether an event can match, judging by its summary alone. `servers` is the number of
    /// servers in the run.
    pub fn may_be(&self, brief: &Brief, servers: usize) -> bool {
        self.conditions.iter().all(|condition| {
            let any = |brief: &Brief| {
                let mut values = condition.values.iter();
                values.any(|value| condition.may(value, brief, servers))
            };
            match (condition.is_plain(), condition.not) {
                (true, not) => any(brief) != not,
                (false, true) => true,
                (false, false) => any(brief),
            }
        })
    }

    /// Returns whether an event that passed [`Self::may_match`] matches the remaining conditions.
    /// `sentence` is called for the caption only if the query has free text.
    pub fn is(&self, event: &Event, brief: &Brief, sentence: impl FnOnce() -> String) -> bool {
        let full = || self.conditions.iter().filter(|it| !it.is_plain());
        let facts = |not: bool| full().filter(move |it| it.not == not && it.is_of_facts());
        // All positive `kind`, `reason` and `refusal` conditions must match the same decision.
        if !facts_of(event).any(|fact| facts(false).all(|it| it.holds(fact, brief)))
            || facts_of(event).any(|fact| facts(true).any(|it| it.holds(fact, brief)))
        {
            return false;
        }
        let about = |condition: &Condition| match condition.key {
            Some(Key::Index) => condition.values.iter().any(|value| is_about(event, value)),
            _ => true,
        };
        if !full()
            .filter(|it| it.key == Some(Key::Index))
            .all(|it| about(it) != it.not)
        {
            return false;
        }
        let mut texts = full().filter(|it| it.key.is_none()).peekable();
        if texts.peek().is_none() {
            return true;
        }
        let sentence = fold_case(&sentence());
        texts.all(|it| {
            let says = |value: &Value| matches!(value, Value::Text(text) if sentence.contains(text.as_str()));
            it.values.iter().any(says) != it.not
        })
    }
}

/// The name and reason of a decision or a message loss.
type Fact = (&'static str, &'static str);

/// Returns the decisions made in an event, followed by its message loss or an empty placeholder.
/// The result is therefore never empty.
fn facts_of(event: &Event) -> impl Iterator<Item = Fact> + '_ {
    let last = match &event.kind {
        EventKind::Lost { reason, .. } => ("lost", reason.word()),
        _ => ("", ""),
    };
    let notes = event.notes.iter();
    notes.map(|(_, note)| decision_words(note)).chain([last])
}

impl Condition {
    /// Returns whether the event summary is enough to evaluate this condition.
    fn is_plain(&self) -> bool {
        let words = self
            .values
            .iter()
            .any(|value| matches!(value, Value::Word(_)));
        self.key.is_some_and(|key| key != Key::Index) && !words
    }

    fn is_of_facts(&self) -> bool {
        matches!(self.key, Some(Key::Kind | Key::Reason | Key::Refusal))
    }

    /// Returns whether any of the values matches the decision or the event's class.
    fn holds(&self, (name, why): Fact, brief: &Brief) -> bool {
        self.values.iter().any(|value| match (self.key, value) {
            (_, Value::Class(place)) => CLASSES[*place].has(brief),
            (Some(Key::Kind), Value::Word(word)) => *word == name,
            (Some(Key::Refusal), Value::Word(word)) => name.ends_with("-refused") && *word == why,
            (_, Value::Word(word)) => *word == why,
            _ => false,
        })
    }

    fn may(&self, value: &Value, brief: &Brief, servers: usize) -> bool {
        let within = |number: Option<u64>, value: &Value| match value {
            Value::Range(from, to) => number.is_some_and(|it| (*from..=*to).contains(&it)),
            _ => false,
        };
        let lane = |lane: Option<usize>| lane.map(|lane| lane as u64);
        let server = |place| {
            lane(place)
                .filter(|&it| it < servers as u64)
                .map(|it| it + 1)
        };
        let client = |place| lane(place).and_then(|it| it.checked_sub(servers as u64));
        match (self.key, value) {
            (Some(Key::Kind), Value::Class(place)) => CLASSES[*place].has(brief),
            (Some(Key::Kind), Value::Word(word)) => {
                let marked = MARKED.iter().find(|(name, _)| name == word);
                marked.is_none_or(|(_, marks)| brief.marks.has(*marks))
            }
            (Some(Key::Refusal), _) => brief.marks.has(Marks::REFUSED),
            (Some(Key::Server), Value::Range(..)) => {
                let concerned = |id: u64| brief.concerned() & (1 << (id - 1)) != 0;
                within(server(brief.lane()), value)
                    || (1..=32).any(|id| concerned(id) && within(Some(id), value))
            }
            (Some(Key::Partner), Value::Range(..)) => within(server(brief.other()), value),
            (Some(Key::Client), Value::Range(..)) => {
                within(client(brief.lane()), value) || within(client(brief.other()), value)
            }
            (Some(Key::Term), Value::Range(..)) => within(Some(brief.term().0), value),
            _ => true,
        }
    }
}

/// Returns whether the event involves a log entry whose index is in the range `value`.
fn is_about(event: &Event, value: &Value) -> bool {
    let &Value::Range(from, to) = value else {
        return false;
    };
    let meets = |first: u64, last: u64| first <= to && from <= last;
    let packet = match &event.kind {
        EventKind::Delivered { packet, .. } => packet.as_ref(),
        EventKind::Lost { packet, .. } => Some(packet),
        _ => None,
    };
    let carried = packet.and_then(|packet| match packet {
        Packet::Raft(message) => match &message.body {
            Body::AppendEntries {
                previous, entries, ..
            } if !entries.is_empty() => {
                let last = previous.index.0 + entries.len() as u64;
                Some((previous.index.0 + 1, last))
            }
            Body::AppendEntriesAccepted { match_index, .. } => Some((match_index.0, match_index.0)),
            Body::AppendEntriesRejected { probed, .. } => Some((probed.0, probed.0)),
            _ => None,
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
        .any(|(first, last)| meets(first, last))
}

#[cfg(test)]
mod tests;
