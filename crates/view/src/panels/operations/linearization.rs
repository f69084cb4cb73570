//! Finds the moment at which each operation took effect.
//!
//! A write takes effect when its entry is first applied, and its value is *current* until the next
//! write to that key does. A read takes effect when the value that it returns is current. If that is
//! at no time during the read, it has no linearization point.

use raftworks_check::OperationRecord;
use raftworks_check::history::{Moment, OperationStatus};
use raftworks_scenario::Run;
use raftworks_sim::{CommandKind, CommandResult, Index, Invocation};

use super::records::operations;

/// The successful writes of a run, sorted by key and then in the order of their effects.
pub(super) struct Writes<'a> {
    sorted: Vec<Write<'a>>,
    /// The keys with an acknowledged write whose effect is unknown, because logs have diverged or a
    /// forced reconfiguration has lost it. They have no single current value.
    uncertain_keys: Vec<&'a str>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Write<'a> {
    key: &'a str,
    at: Moment,
    /// The log index, which orders the writes that one event applies.
    index: Index,
    value: &'a str,
    acknowledged: Option<Moment>,
}

impl Write<'_> {
    fn of(record: &OperationRecord) -> Option<Write<'_>> {
        let Invocation::Command(command) = &record.invocation else {
            return None;
        };
        let (CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. }) =
            command.kind()
        else {
            return None;
        };

        let effect = record.effect.as_ref()?;
        if effect.outcome != CommandResult::Done {
            return None;
        }

        Some(Write {
            key: record.invocation.key(),
            at: effect.at,
            index: effect.index,
            value,
            acknowledged: acknowledgment(record),
        })
    }
}

impl<'a> Writes<'a> {
    /// Collects the writes that were invoked up to `to_us`.
    pub(super) fn new(run: &'a Run, to_us: u64) -> Writes<'a> {
        let mut sorted = Vec::new();
        let mut uncertain_keys = Vec::new();
        for record in operations(run).take_while(|record| record.invoked.time.0 <= to_us) {
            sorted.extend(Write::of(record));

            let key = record.invocation.key();
            let is_lost = record.effect.is_none() && acknowledgment(record).is_some();
            if is_lost && !uncertain_keys.contains(&key) {
                uncertain_keys.push(key);
            }
        }

        sorted.sort_unstable();
        Writes {
            sorted,
            uncertain_keys,
        }
    }

    /// Returns the time of an operation's linearization point.
    ///
    /// For a command, this is when its entry was first applied. For a read that bypasses the log, it
    /// is the earliest time during the read at which the returned value was current.
    pub(super) fn linearization_point(&self, record: &OperationRecord) -> Option<u64> {
        let Some((value, returned)) = value_read(record) else {
            return record.effect.as_ref().map(|effect| effect.at.time.0);
        };
        let writes = self.to_key(record.invocation.key())?;

        // With a rule disabled, even a read that goes through the log can return an old value.
        if let Some(effect) = &record.effect {
            let position = (effect.at, effect.index);
            let earlier = writes.partition_point(|write| (write.at, write.index) < position);
            let is_valid = effect.at <= returned && ends_with(&writes[..earlier], value);
            return is_valid.then_some(effect.at.time.0);
        }

        let earlier = writes.partition_point(|write| write.at <= record.invoked);
        if ends_with(&writes[..earlier], value) {
            return Some(record.invoked.time.0);
        }
        writes[earlier..]
            .iter()
            .take_while(|write| write.at <= returned)
            .find(|write| Some(write.value) == value)
            .map(|write| write.at.time.0)
    }

    /// Returns whether `record` is a read whose value was replaced by a write that had been
    /// acknowledged before the read was sent.
    pub(super) fn is_stale(&self, record: &OperationRecord) -> bool {
        let Some((value, returned)) = value_read(record) else {
            return false;
        };
        let writes = self.to_key(record.invocation.key()).unwrap_or_default();
        let writes = &writes[..writes.partition_point(|write| write.at <= returned)];

        // The value may have been written more than once, and only the last time counts.
        let later = match writes.iter().rposition(|write| Some(write.value) == value) {
            Some(source) => &writes[source + 1..],
            None if value.is_none() => writes,
            None => return false,
        };
        later
            .iter()
            .any(|write| write.acknowledged.is_some_and(|at| at < record.invoked))
    }

    /// Returns the writes to `key`, unless some are unknown.
    fn to_key(&self, key: &str) -> Option<&[Write<'a>]> {
        if self.uncertain_keys.contains(&key) {
            return None;
        }
        let start = self.sorted.partition_point(|write| write.key < key);
        let end = self.sorted.partition_point(|write| write.key <= key);
        Some(&self.sorted[start..end])
    }
}

/// Returns whether `value` is current after the first `writes` to a key.
fn ends_with(writes: &[Write<'_>], value: Option<&str>) -> bool {
    writes.last().map(|last| last.value) == value
}

/// Returns the value and the arrival of the response, if `record` is a completed read.
fn value_read(record: &OperationRecord) -> Option<(Option<&str>, Moment)> {
    match &record.status {
        OperationStatus::Completed {
            at,
            outcome: CommandResult::Value { value },
            ..
        } => Some((value.as_deref(), *at)),
        _ => None,
    }
}

/// Returns the arrival of the response, if `record` is a write that succeeded.
fn acknowledgment(record: &OperationRecord) -> Option<Moment> {
    match record.status {
        OperationStatus::Completed {
            at,
            outcome: CommandResult::Done,
            ..
        } => Some(at),
        _ => None,
    }
}
