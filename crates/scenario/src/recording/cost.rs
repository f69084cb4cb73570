//! Estimates the work of playing a recording.
//!
//! A restart, a new or restored snapshot, or an entry that is applied again can make the simulator
//! process the whole log, so a small file could take hours to play.

use super::file::{RecordedOutput, RecordedTape};

/// The highest index that a state machine may reach.
const MAX_APPLIED_INDEX: u64 = 500_000;

/// The maximum number of entries and records that restarts and snapshots may process again.
const MAX_REPROCESSED: u64 = 50_000_000;

/// The number of disk records that count as one entry toward [`MAX_REPROCESSED`].
const RECORDS_PER_ENTRY: u64 = 10;

/// The most entries that one snapshot counts toward [`MAX_REPROCESSED`]. The simulator rejects a
/// far higher index, and a recording of that error must remain playable.
const MAX_SNAPSHOT_COST: u64 = MAX_REPROCESSED / 10;

pub(super) fn is_too_expensive(tapes: &[RecordedTape]) -> bool {
    let mut work = Work::default();
    for tape in tapes {
        work.add(tape);
    }

    // Check this first, so that the products below cannot overflow.
    if work.highest_applied > MAX_APPLIED_INDEX {
        return true;
    }

    // Each rewind or start may process every entry, and each start may copy every record.
    let starts = tapes.len() as u64;
    let entries = (work.rewinds + starts) * work.highest_applied;
    let records = starts * work.writes;
    let reprocessed = entries + records / RECORDS_PER_ENTRY;

    let covered: u64 = tapes.iter().map(entries_in_snapshots).sum();
    reprocessed > MAX_REPROCESSED || covered > MAX_REPROCESSED
}

/// Totals over the outputs of all tapes.
#[derive(Default)]
struct Work {
    /// The highest index that any state machine reached.
    highest_applied: u64,
    /// The number of restored snapshots, and of applied entries that did not advance the index.
    rewinds: u64,
    /// The number of disk records.
    writes: u64,
}

impl Work {
    fn add(&mut self, tape: &RecordedTape) {
        let mut applied = 0;
        for output in tape.steps.iter().flat_map(|step| &step.outputs) {
            match *output {
                RecordedOutput::Apply(index, _) if index > applied => applied = index,
                RecordedOutput::Apply(index, _) | RecordedOutput::Restore(index) => {
                    applied = index;
                    self.rewinds += 1;
                }
                RecordedOutput::Write | RecordedOutput::Save => self.writes += 1,
                _ => {}
            }
            self.highest_applied = self.highest_applied.max(applied);
        }
    }
}

/// Returns the total number of entries that the reported snapshots cover.
fn entries_in_snapshots(tape: &RecordedTape) -> u64 {
    let mut index = 0;
    let mut total = 0;
    for change in tape.steps.iter().filter_map(|step| step.status.as_ref()) {
        if change.snapshot_index.is_some() || change.snapshot_term.is_some() {
            index = change.snapshot_index.unwrap_or(index);
            total += index.min(MAX_SNAPSHOT_COST);
        }
    }
    total
}
