//! The list of a run's significant events, which the playground shows as its history.

use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::{Event, Tampering, Time};

use super::SignificantEvent;

/// Number of recent lines among which a repetition is recognized.
const FOLD_WINDOW: usize = 64;

/// The significant events of a run, in order.
///
/// A line never changes, except that it counts its repetitions. The list belongs to the
/// [`Run`](crate::Run) rather than to its checkpoints, so seeking does not affect it.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    lines: ChunkedVec<JournalLine>,
    repetitions: ChunkedVec<Repetition>,
}

/// A significant event, and its first occurrence.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JournalLine {
    /// The event.
    pub event: SignificantEvent,
    /// Index of the simulator's event.
    pub number: u64,
    /// Time of the simulator's event.
    pub time: Time,
    /// The attack on the message that the simulator's event handled, if any.
    pub tampering: Option<Tampering>,
    /// Number of occurrences until the next fault, repair or new leader.
    pub count: u32,
}

/// A later occurrence of a line. It is kept so that truncation can take it back.
#[derive(Clone, Copy, Debug)]
struct Repetition {
    number: u64,
    line: usize,
}

impl Journal {
    /// Returns the lines, oldest first.
    pub fn lines(&self) -> &ChunkedVec<JournalLine> {
        &self.lines
    }

    /// Returns the number of lines that begin in the first `moment` events.
    pub fn lines_before(&self, moment: u64) -> usize {
        self.lines.partition_point(|line| line.number < moment)
    }

    /// Returns the sum of the lines' counts.
    pub fn occurrences(&self) -> usize {
        self.lines.len() + self.repetitions.len()
    }

    /// Appends whatever is `significant` about the run's newest event.
    pub(crate) fn record(&mut self, newest: &Event, significant: &[SignificantEvent]) {
        let number = newest.number;
        for event in significant {
            if let Some(line) = self.line_repeated_by(event, newest.tampering)
                && let Some(first) = self.lines.get_mut(line)
            {
                first.count += 1;
                self.repetitions.push(Repetition { number, line });
            } else {
                self.lines.push(JournalLine {
                    event: event.clone(),
                    number,
                    time: newest.time,
                    tampering: newest.tampering,
                    count: 1,
                });
            }
        }
    }

    /// Forgets everything after the first `moment` events.
    pub(crate) fn truncate(&mut self, moment: u64) {
        let kept = self
            .repetitions
            .partition_point(|repetition| repetition.number < moment);
        for repetition in self.repetitions.iter_from(kept) {
            if let Some(line) = self.lines.get_mut(repetition.line) {
                line.count -= 1;
            }
        }

        self.repetitions.truncate(kept);
        self.lines.truncate(self.lines_before(moment));
    }

    fn line_repeated_by(
        &self,
        event: &SignificantEvent,
        tampering: Option<Tampering>,
    ) -> Option<usize> {
        for index in (0..self.lines.len()).rev().take(FOLD_WINDOW) {
            let earlier = self.lines.get(index)?;
            if earlier.event == *event && earlier.tampering == tampering {
                return Some(index);
            }
            // Counting a repetition across a turning point, such as a crash, would list an effect
            // before its cause.
            if earlier.event.is_turning_point() || event.is_turning_point() {
                break;
            }
        }
        None
    }
}
