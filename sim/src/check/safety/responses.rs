//! Fast path of the linearizability check: compares each client response with the committed log.
//!
//! The committed log orders all operations, so it is a candidate linearization. A response passes
//! if it matches the state at its log index, and if that index respects every response that any
//! client received before the operation began. If all responses pass, the history is linearizable
//! and no search is needed. A response that fails is only a suspected violation, because a
//! different order may still explain it.
//!
//! The checker computes the expected values itself. It never consults a server's state machine.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{Index, ServerId};

use super::Detail;
use crate::check::history::{End, History, Moment, TookEffect};
use crate::client::{Answer, ClientId, Invocation};
use crate::node::command::{Change, Command, Outcome};
use crate::replay::chunked_vec::Chunked;

/// Client history, plus a reference key-value store to compare responses with.
#[derive(Clone, Debug, Default)]
pub(super) struct Answers {
    pub(super) history: History,
    keys: BTreeMap<Arc<str>, Key>,
    /// Lowest sequence number that each client still awaits a response to, according to the
    /// commands applied so far.
    unanswered: Vec<u64>,
    /// Highest log index of any command whose client has received a response.
    answered: Index,
    /// Commands that were applied before their clients sent them, which indicates a serious bug.
    early: Vec<(ClientId, u64, TookEffect)>,
}

/// Maximum number of prematurely applied commands to retain.
const MAX_EARLY: usize = 64;

/// Version history of one key.
#[derive(Clone, Debug, Default)]
struct Key {
    /// Index and resulting value of each entry that wrote the key, in log order.
    versions: Chunked<(Index, Arc<str>)>,
    /// Index of the latest version that any client has observed.
    seen: Index,
}

impl Key {
    fn current(&self) -> Option<&Arc<str>> {
        self.versions.last().map(|(_, value)| value)
    }

    /// Returns the latest version at or before `index`.
    fn version(&self, index: Index) -> Option<&(Index, Arc<str>)> {
        let (mut low, mut high) = (0, self.versions.len());
        // Binary search, starting at the last version because that is the usual result.
        let mut middle = high.saturating_sub(1);
        while low < high {
            if self
                .versions
                .get(middle)
                .is_some_and(|(at, _)| *at <= index)
            {
                low = middle + 1;
            } else {
                high = middle;
            }
            middle = low + (high - low) / 2;
        }
        self.versions.get(low.checked_sub(1)?)
    }

    fn version_index(&self, index: Index) -> Index {
        self.version(index).map_or(Index::ZERO, |(at, _)| *at)
    }
}

/// Guarantee that a response must satisfy.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum Promise {
    /// No guarantee, as for a stale read.
    #[default]
    None,
    /// The read returns an up-to-date value.
    Read,
    /// The command took effect exactly once and in real-time order, and the response reports its
    /// result.
    Command,
}

/// Errors found in one response.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Faults {
    pub(super) promise: Promise,
    /// The command never took effect, or had a different result (I21).
    pub(super) effect: Option<Detail>,
    /// The command took effect before another that completed before it began (I22).
    pub(super) order: Option<Detail>,
    /// The response contradicts the log order, which is a suspected violation of I23.
    pub(super) state: Option<Detail>,
}

/// A response received by a client, with the real-time constraints on its operation.
struct Arrival<'a> {
    client: ClientId,
    sequence: u64,
    index: Index,
    outcome: &'a Outcome,
    must_see: Index,
    must_follow: Index,
}

impl Answers {
    /// Records the invocation of an operation and returns its number in the history.
    pub(super) fn begin(&mut self, client: ClientId, invocation: &Invocation, now: Moment) -> u64 {
        let seen = self.keys.get(invocation.key()).map(|key| key.seen);
        let must_see = seen.unwrap_or(Index::ZERO);
        let number = self
            .history
            .begin(client, invocation, now, must_see, self.answered);
        if let (Some(effect), Invocation::Command(command)) =
            (self.early(client, invocation.sequence()), invocation)
        {
            self.history.took_effect(command, effect);
        }
        number
    }

    fn early(&self, client: ClientId, sequence: u64) -> Option<TookEffect> {
        let mut early = self.early.iter();
        let found = early.find(|(of, n, _)| (*of, *n) == (client, sequence))?;
        Some(found.2.clone())
    }

    /// Applies a command to the reference store. Called the first time any server applies the
    /// entry.
    pub(super) fn apply(&mut self, index: Index, command: &Command, at: Moment) {
        if self.is_repetition(command) {
            return;
        }
        let key = match self.keys.get_mut(command.key()) {
            Some(key) => key,
            None => self
                .keys
                .entry(Arc::clone(command.shared_key()))
                .or_default(),
        };
        let outcome = match command.change() {
            Change::Set { value } => {
                key.versions.push((index, Arc::clone(value)));
                Outcome::Done
            }
            Change::CompareAndSet { expected, value } if key.current() == expected.as_ref() => {
                key.versions.push((index, Arc::clone(value)));
                Outcome::Done
            }
            Change::CompareAndSet { .. } => Outcome::Unequal {
                current: key.current().cloned(),
            },
            Change::Get => Outcome::Value {
                value: key.current().cloned(),
            },
        };
        let effect = TookEffect { index, outcome, at };
        if self.history.took_effect(command, effect.clone()) {
            return;
        }
        let (client, sequence) = (command.client(), command.sequence());
        if sequence > 0 && self.early.len() < MAX_EARLY {
            self.early.push((client, sequence, effect));
        }
    }

    /// Undoes the effects of all entries after `kept`. Responses that clients have already received
    /// stay in the history.
    pub(super) fn give_up_after(&mut self, kept: Index) {
        for key in self.keys.values_mut() {
            let stay = key.versions.partition_point(|(at, _)| *at <= kept);
            key.versions.truncate(stay);
        }
        self.answered = self.answered.min(kept);
        self.early.retain(|(_, _, effect)| effect.index <= kept);
        self.history.give_up_after(kept);
    }

    /// Returns whether the command has already taken effect, or its client no longer awaits a
    /// response to it.
    fn is_repetition(&mut self, command: &Command) -> bool {
        let (client, sequence) = (command.client(), command.sequence());
        if sequence == 0 {
            return false;
        }
        let place = client.0 as usize;
        if self.unanswered.len() <= place {
            self.unanswered.resize(place + 1, 0);
        }
        let unanswered = &mut self.unanswered[place];
        *unanswered = command.unanswered().max(*unanswered);
        if sequence < *unanswered {
            return true;
        }
        match self.history.of_client(client, sequence) {
            Some(record) => record.effect.is_some(),
            None => self.early(client, sequence).is_some(),
        }
    }

    /// Records a response and checks it against the log.
    pub(super) fn answered(
        &mut self,
        number: u64,
        by: ServerId,
        answer: &Answer,
        at: Moment,
    ) -> Faults {
        let (index, outcome) = match answer {
            Answer::Done { index, outcome } => (*index, outcome.clone()),
            Answer::Value { value, applied } => {
                let value = value.clone();
                (*applied, Outcome::Value { value })
            }
            _ => return Faults::default(),
        };
        let end = End::Answered {
            at,
            by,
            outcome: outcome.clone(),
            index,
        };
        self.history.end(number, end);
        let Some(record) = self.history.get(number) else {
            return Faults::default();
        };
        if record.is_stale_read() {
            return Faults::default();
        }
        let key = match self.keys.get_mut(record.invocation.key()) {
            Some(key) => key,
            None => self.keys.entry(record.invocation.key().into()).or_default(),
        };
        let arrival = Arrival {
            client: record.client,
            sequence: record.invocation.sequence(),
            index,
            outcome: &outcome,
            must_see: record.must_see,
            must_follow: record.must_follow,
        };
        let (seen, faults) = match (&record.invocation, &record.effect) {
            (Invocation::Read { .. }, _) => (index, arrival.of_read(key)),
            (Invocation::Command(_), None) => (Index::ZERO, arrival.without_effect()),
            (Invocation::Command(_), Some(effect)) => {
                self.answered = self.answered.max(effect.index);
                (effect.index, arrival.of_command(key, effect))
            }
        };
        key.seen = key.seen.max(key.version_index(seen));
        faults
    }

    /// Records a failure response. Returns a violation if the operation has in fact taken effect.
    pub(super) fn failed(&mut self, number: u64, by: ServerId, at: Moment) -> Option<Detail> {
        self.history.end(number, End::Failed { at, by });
        let record = self.history.get(number)?;
        let effect = record.effect.as_ref()?;
        Some(Detail::WrongAnswer {
            client: record.client,
            sequence: record.invocation.sequence(),
            index: effect.index,
        })
    }

    /// Records that the client abandoned the operation.
    pub(super) fn given_up(&mut self, number: u64, at: Moment) {
        self.history.end(number, End::GivenUp { at });
    }
}

impl Arrival<'_> {
    fn stale(&self, applied: Index) -> Detail {
        Detail::StaleRead {
            client: self.client,
            missed: self.must_see,
            applied,
        }
    }

    fn wrong(&self, index: Index) -> Detail {
        Detail::WrongAnswer {
            client: self.client,
            sequence: self.sequence,
            index,
        }
    }

    /// Checks that a read that bypassed the log returned the value at a sufficiently recent index.
    fn of_read(&self, key: &Key) -> Faults {
        let version = key.version(self.index);
        let value = version.map(|(_, value)| value);
        let late = version.map_or(Index::ZERO, |(at, _)| *at) >= self.must_see;
        let same = matches!(self.outcome, Outcome::Value { value: told } if told.as_ref() == value);
        let state = match (late, same) {
            (true, true) => None,
            (true, false) => Some(self.wrong(self.index)),
            (false, _) => Some(self.stale(self.index)),
        };
        Faults {
            promise: Promise::Read,
            state,
            ..Faults::default()
        }
    }

    fn without_effect(&self) -> Faults {
        let detail = Detail::AnsweredWithoutEffect {
            client: self.client,
            sequence: self.sequence,
        };
        Faults {
            promise: Promise::Command,
            effect: Some(detail),
            state: Some(detail),
            order: None,
        }
    }

    /// Checks that the response carries the result of the command's first application, and that the
    /// command follows every operation that completed before it began.
    fn of_command(&self, key: &Key, effect: &TookEffect) -> Faults {
        let (index, same) = (effect.index, effect.outcome == *self.outcome);
        let version = key.version_index(index);
        let changed = version == index;
        let late = version > self.must_see || (version == self.must_see && !changed);
        let in_order = index > self.must_follow;
        let out_of_order = Detail::WriteOutOfOrder {
            client: self.client,
            sequence: self.sequence,
            index,
            after: self.must_follow.max(self.must_see),
        };
        let wrong = (!same).then(|| self.wrong(index));
        Faults {
            promise: Promise::Command,
            effect: wrong,
            order: (!in_order).then_some(out_of_order),
            state: wrong.or_else(|| (!late).then_some(out_of_order)),
        }
    }
}
