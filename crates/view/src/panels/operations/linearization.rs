//! Finds the moment at which each operation took effect.

use raftworks_check::OperationRecord;
use raftworks_check::history::OperationStatus;
use raftworks_sim::{Index, Invocation};

/// The log index of a command that took effect, and the time at which it did.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Applied {
    index: Index,
    time_us: u64,
}

/// Returns the log index and time of each command that took effect, in log order.
pub(super) fn applied_commands<'a>(
    records: impl Iterator<Item = &'a OperationRecord>,
) -> Vec<Applied> {
    let mut effects: Vec<_> = records
        .filter_map(|record| record.effect.as_ref())
        .map(|effect| Applied {
            index: effect.index,
            time_us: effect.at.time.0,
        })
        .collect();
    effects.sort_unstable();
    effects
}

/// Returns the time of an operation's linearization point.
///
/// For a command, this is when its entry was first applied. For a read that bypasses the log, it is
/// the earliest time during the read at which the returned value was current.
pub(super) fn linearization_point(effects: &[Applied], record: &OperationRecord) -> Option<u64> {
    if let Some(effect) = &record.effect {
        return Some(effect.at.time.0);
    }

    let OperationStatus::Completed { at, index, .. } = &record.status else {
        return None;
    };
    if !matches!(record.invocation, Invocation::Read { .. }) {
        return None;
    }

    // Find the last command that the server had applied when it served the read.
    let before = effects.partition_point(|effect| effect.index <= *index);
    let applied_us = before
        .checked_sub(1)
        .map_or(0, |position| effects[position].time_us);
    Some(applied_us.max(record.invoked.time.0).min(at.time.0))
}
