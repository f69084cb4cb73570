//! Finds the operations of a whole run, including those that its latest history has evicted.
//!
//! The run's checkpoints still have them.

use raftworks_check::{History, OperationRecord};
use raftworks_scenario::Run;

/// Returns the latest record of operation `number`, if it has been invoked.
pub fn operation(run: &Run, number: u64) -> Option<&OperationRecord> {
    run.histories()
        .rev()
        .find_map(|history| history.get(number))
}

/// Returns all operations up to the frontier, in order of invocation.
pub(super) fn operations(run: &Run) -> impl Iterator<Item = &OperationRecord> {
    let latest = run.latest().history();

    // Each history contributes the records that the next one has evicted.
    let ends = run.histories().skip(1).map(History::evicted);
    let evicted = run
        .histories()
        .zip(ends)
        .flat_map(|(history, end)| history.records().take((end - history.evicted()) as usize));

    // An operation can end, or be resent, after its eviction.
    let update = move |record| match OperationRecord::ended(record) {
        Some(_) => latest.get(record.number).unwrap_or(record),
        None => operation(run, record.number).unwrap_or(record),
    };
    evicted.map(update).chain(latest.records())
}
