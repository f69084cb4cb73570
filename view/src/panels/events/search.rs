//! Finds the events of a simulation run that match the user's search query.
//!
//! Most events can be accepted or rejected from their summary in the event index. The rest are
//! replayed to recover the full event. The search runs in slices with a work budget, so that it
//! does not block the UI.

use raftworks_sim::{Run, RunCursor};

use super::query::Query;
use crate::{describe, t};

/// Cost of replaying one event, relative to checking one summary.
const REPLAY_COST: u64 = 60;

/// A search in progress, with the matches found so far.
#[derive(Clone, Debug)]
pub struct EventSearch {
    query: Query,
    cursor: Option<RunCursor>,
    /// Index of the next event to check.
    next_event: u64,
    matches: Vec<u32>,
}

impl EventSearch {
    /// Creates a search that starts at the first event.
    pub fn new(query: Query) -> EventSearch {
        EventSearch {
            query,
            cursor: None,
            next_event: 0,
            matches: Vec::new(),
        }
    }

    /// Returns the query.
    pub fn query(&self) -> &Query {
        &self.query
    }

    /// Returns the indexes of the matching events found so far, in ascending order.
    pub fn matches(&self) -> &[u32] {
        &self.matches
    }

    /// Returns the number of events checked so far.
    pub fn checked_count(&self) -> u64 {
        self.next_event
    }

    /// Discards all progress. Call this when the run's history changes.
    pub fn restart(&mut self) {
        *self = EventSearch::new(std::mem::take(&mut self.query));
    }

    /// Continues the search until `budget` is spent, and returns whether all simulated events have
    /// been checked.
    ///
    /// Checking a summary costs one unit; replaying an event costs considerably more. The playhead
    /// of `run` does not move.
    pub fn advance(&mut self, run: &Run, mut budget: u64) -> bool {
        let Some(index) = run.event_index() else {
            return true;
        };
        let servers = run.server_lanes();
        while self.next_event < run.frontier() {
            if budget == 0 {
                return false;
            }
            budget -= 1;
            let Some(summary) = index.summaries().get(self.next_event as usize) else {
                break;
            };
            let mut is_match = self.query.may_match(summary, servers);
            if is_match && self.query.needs_events() {
                let cursor = self.cursor.get_or_insert_with(|| run.cursor_at(0));
                cursor.skip_to_checkpoint(run, self.next_event);
                let before = cursor.moment();
                while cursor.moment() < self.next_event && cursor.step(run).is_some() {}
                let event = cursor.step(run).and_then(|world| world.last_event());
                is_match = event.is_some_and(|event| {
                    let sentence = || describe::event_sentence(event).text;
                    self.query.matches(event, summary, sentence)
                });
                budget = budget.saturating_sub((self.next_event + 1 - before) * REPLAY_COST);
            }
            if is_match {
                self.matches.push(self.next_event as u32);
            }
            self.next_event += 1;
        }
        true
    }

    /// Returns the last match found so far that precedes event `number`.
    pub fn previous_match(&self, number: u64) -> Option<u64> {
        let index = self.matches.partition_point(|&it| u64::from(it) < number);
        let found = self.matches.get(index.checked_sub(1)?);
        found.map(|&number| number.into())
    }

    /// Returns the first match found so far at or after event `number`.
    pub fn next_match(&self, number: u64) -> Option<u64> {
        let index = self.matches.partition_point(|&it| u64::from(it) < number);
        self.matches.get(index).map(|&number| number.into())
    }
}

/// Returns the suggested searches, each as a query and its description.
pub fn suggested_searches() -> [(&'static str, &'static str); 8] {
    [
        (
            "kind:vote-refused refusal:log-behind",
            t!("panel-example-longer-log"),
        ),
        ("kind:leader", t!("panel-example-elected")),
        ("kind:commit", t!("panel-example-committed")),
        ("kind:removed", t!("panel-example-removed")),
        (
            "kind:append-refused refusal:too-short",
            t!("panel-example-too-short"),
        ),
        ("reason:cut-off", t!("panel-example-link-cut")),
        (
            "kind:stepped-down reason:higher-term",
            t!("panel-example-higher-term"),
        ),
        ("kind:fault", t!("panel-example-interventions")),
    ]
}

/// Returns the number of matches as text, with the search's progress if `percent` is below 100.
pub fn match_count_text(count: usize, percent: u64) -> String {
    let text = t!("panel-found", count);
    if percent < 100 {
        t!("panel-searched", result = text, percent)
    } else {
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::panels::events::query::parse_query;
    use crate::run_of;

    #[test]
    fn search_is_incremental_and_follows_the_run() {
        let mut run = run_of("servers 3\nclient pause 5ms\n", 0);
        // Long enough to span several checkpoints.
        run.seek(6_000);
        let query = || parse_query("kind:commit-advanced reason:majority index:>10").unwrap();
        let mut whole = EventSearch::new(query());
        while !whole.advance(&run, u64::MAX) {}
        let mut sliced = EventSearch::new(query());
        let mut slices = 0;
        while !sliced.advance(&run, 20_000) {
            slices += 1;
            assert!(sliced.checked_count() < run.frontier());
        }
        assert!(slices > 5, "{slices}");
        assert_eq!(sliced.matches(), whole.matches());
        assert!(sliced.matches().len() > 50);
        // Matches can be navigated in both directions.
        let first = u64::from(sliced.matches()[0]);
        assert_eq!(sliced.next_match(0), Some(first));
        assert_eq!(sliced.previous_match(first), None);
        assert_eq!(sliced.previous_match(first + 1), Some(first));
        assert_eq!(sliced.next_match(run.frontier()), None);
        // The search continues as the run grows.
        let before = sliced.matches().len();
        run.seek(run.frontier() + 500);
        assert!(sliced.advance(&run, u64::MAX) && sliced.matches().len() > before);
        // Searching does not move the playhead.
        run.seek(10);
        sliced.restart();
        assert!(sliced.matches().is_empty());
        while !sliced.advance(&run, 20_000) {}
        assert!(sliced.matches().len() > before && run.moment() == 10);
    }

    #[test]
    fn events_rejected_by_summary_are_not_replayed() {
        let run = run_of("servers 3\nclient pause 1ms\nclient pause 1ms\n", 5_000_000);
        let mut search = EventSearch::new(parse_query("kind:vote-refused").unwrap());
        assert!(
            search.advance(&run, run.frontier() + 2_000 * REPLAY_COST),
            "one glance each"
        );
    }
}
