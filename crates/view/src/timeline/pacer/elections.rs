//! Counts the elections since the last one that had a winner (rule 6).
//!
//! The count comes from the run's marks, so it is the same after a seek as after playing.

use raftworks_scenario::{MarkKind, Run};
use raftworks_sim::Term;

use super::WAVES;

/// The terms that have begun since a leader was last elected.
#[derive(Clone, Debug)]
pub(super) struct Elections {
    /// Number of marks before the playhead.
    marks: usize,
    /// Number of elections since a leader was last elected, including one that is still open.
    count: u32,
    /// The highest term in which an election has started or been won.
    latest: Term,
    /// The latest term that has a color.
    latest_colored: Term,
}

impl Elections {
    pub(super) fn new(run: &Run) -> Elections {
        let mut elections = Elections {
            marks: 0,
            count: 0,
            latest: Term(0),
            latest_colored: Term(0),
        };
        elections.catch_up(run);
        elections
    }

    /// Counts the elections that the playhead has passed since the last call.
    pub(super) fn catch_up(&mut self, run: &Run) {
        let marks = run.marks_from(self.marks);
        for mark in marks.take_while(|mark| mark.number < run.moment()) {
            self.marks += 1;
            match mark.kind {
                MarkKind::Leader => self.count = 0,
                // All candidates of a term take part in the same election.
                MarkKind::Election if mark.term > self.latest => self.count += 1,
                _ => continue,
            }
            self.latest = self.latest.max(mark.term);
            if self.count <= WAVES {
                self.latest_colored = self.latest;
            }
        }
    }

    pub(super) fn is_gray(&self, term: Term) -> bool {
        self.latest_colored < term && term <= self.latest
    }

    /// Returns the number of elections in a row without a winner, or 0 until [`WAVES`] have begun.
    pub(super) fn failed(&self) -> u32 {
        if self.count < WAVES {
            return 0;
        }
        // The latest election is still open.
        self.count - 1
    }
}
