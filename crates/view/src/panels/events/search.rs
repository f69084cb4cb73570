//! Finds the events of a run that match an [`EventFilter`].
//!
//! A filter with a text has to replay events to obtain their captions. The search therefore runs in
//! slices with a work budget, so that it does not block the UI.

use raftworks_scenario::{Run, RunCursor};

use super::event_text;
use super::filter::{EventFilter, searchable};
use crate::t;

/// Cost of replaying one event, relative to checking one summary.
const REPLAY_COST: u64 = 60;

/// A search in progress, with the matches found so far.
#[derive(Clone, Debug)]
pub struct EventSearch {
    filter: EventFilter,
    /// The filter's text, in its [`searchable`] form.
    needle: String,
    /// The replay that yields captions, created on first use. It is never past `next_event`.
    cursor: Option<RunCursor>,
    /// Index of the next event to check.
    next_event: u64,
    matches: Vec<u32>,
}

impl EventSearch {
    /// Creates a search that starts at the first event.
    pub fn new(filter: EventFilter) -> EventSearch {
        EventSearch {
            needle: searchable(&filter.text),
            filter,
            cursor: None,
            next_event: 0,
            matches: Vec::new(),
        }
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
        *self = EventSearch::new(std::mem::take(&mut self.filter));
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
        while let Some(summary) = index.summaries().get(self.next_event as usize) {
            if budget == 0 {
                return false;
            }
            budget -= 1;

            let mut is_match = self.filter.matches_summary(summary, servers);
            if is_match && !self.needle.is_empty() {
                let (caption, replayed) = self.replay_next(run);
                is_match = searchable(&caption).contains(&self.needle);
                budget = budget.saturating_sub(replayed * REPLAY_COST);
            }

            if is_match {
                self.matches.push(self.next_event as u32);
            }
            self.next_event += 1;
        }
        true
    }

    /// Replays the next event to check. Returns its caption and the number of events replayed.
    fn replay_next(&mut self, run: &Run) -> (String, u64) {
        let cursor = self.cursor.get_or_insert_with(|| run.cursor_at(0));
        cursor.skip_to_checkpoint(run, self.next_event);
        let replayed = self.next_event + 1 - cursor.moment();
        while cursor.moment() < self.next_event && cursor.step(run).is_some() {}

        let caption = cursor.step(run).map(event_text);
        (caption.unwrap_or_default(), replayed)
    }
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
    use raftworks_sim::{Event, EventKind, Note, ServerId};

    use super::*;
    use crate::panels::events::filter::EventCategory;
    use crate::{describe, run_of};

    const SCENARIO: &str = "servers 3\nclient pause 20ms\nloss 3%\nat 600ms crash 1 2\n\
                            at 700ms restart 1\nat 800ms restart 2\n";

    fn with_text(text: &str) -> EventFilter {
        EventFilter {
            text: text.to_owned(),
            ..EventFilter::default()
        }
    }

    fn of_kind(category: EventCategory) -> EventFilter {
        EventFilter {
            category: Some(category),
            ..EventFilter::default()
        }
    }

    fn find(run: &Run, filter: EventFilter) -> Vec<u32> {
        let mut search = EventSearch::new(filter);
        while !search.advance(run, 10_000) {}
        search.matches().to_vec()
    }

    /// Returns the numbers of the events that satisfy `is_wanted`, of which there must be some.
    fn replay_and_find(run: &Run, is_wanted: impl Fn(&Event) -> bool) -> Vec<u32> {
        let mut cursor = run.cursor_at(0);
        let mut numbers = Vec::new();
        while cursor.moment() < run.frontier() {
            let event = cursor.step(run).unwrap().last_event().unwrap();
            if is_wanted(event) {
                numbers.push(event.number as u32);
            }
        }
        assert!(!numbers.is_empty());
        numbers
    }

    #[test]
    fn text_matches_the_caption_in_any_case() {
        let run = run_of(SCENARIO, 2_000_000);
        let expected = replay_and_find(&run, |event| {
            let caption = describe::event_sentence(event).text;
            caption.contains("becomes leader")
        });
        assert_eq!(find(&run, with_text(" Becomes LEADER ")), expected);
        assert!(find(&run, with_text("nothing says this")).is_empty());
        assert!(with_text("  ").is_empty());
    }

    #[test]
    fn text_matches_however_it_is_spaced_and_quoted() {
        let scenario = "servers 3\nat 1s write x=4\nat 1500ms write x=5\nat 1600ms set all -> all latency 250us\n";
        let run = run_of(scenario, 2_000_000);
        for (shown, typed) in [
            ("x = 4", &["x=4", "X =4", "x\u{a0}=\u{a0}4"][..]),
            (
                "becomes leader",
                &["becomes  leader", "becomes\u{a0}leader"],
            ),
            ("250", &["250us", "250 µs", "250\u{3bc}s"]),
        ] {
            let mut cursor = run.cursor_at(0);
            let expected: Vec<u32> = (0..run.frontier() as u32)
                .filter(|_| event_text(cursor.step(&run).unwrap()).contains(shown))
                .collect();
            assert!(!expected.is_empty(), "{shown}");
            for text in typed {
                assert_eq!(find(&run, with_text(text)), expected, "{text}");
            }
        }

        assert_eq!(searchable("S1’s “x”"), searchable("s1's \"x\""));

        // Words are not joined.
        assert!(!find(&run, with_text("term 1")).is_empty());
        assert!(find(&run, with_text("m1")).is_empty());
    }

    #[test]
    fn kinds_match_their_events() {
        let run = run_of(SCENARIO, 2_000_000);
        let lost = replay_and_find(&run, |event| matches!(event.kind, EventKind::Lost { .. }));
        assert_eq!(find(&run, of_kind(EventCategory::Losses)), lost);

        let written = replay_and_find(&run, |event| {
            matches!(event.kind, EventKind::Written { .. })
        });
        assert_eq!(find(&run, of_kind(EventCategory::Disk)), written);

        let elected = replay_and_find(&run, |event| {
            event
                .notes
                .iter()
                .any(|(_, note)| matches!(note, Note::LeaderElected { .. }))
        });
        let elections = find(&run, of_kind(EventCategory::Elections));
        assert!(elected.iter().all(|number| elections.contains(number)));

        let replication = find(&run, of_kind(EventCategory::Replication));
        let heartbeats = find(&run, of_kind(EventCategory::Heartbeats));
        assert!(!replication.is_empty() && !heartbeats.is_empty());
        assert!(
            heartbeats
                .iter()
                .all(|number| !replication.contains(number))
        );
        assert!(find(&run, of_kind(EventCategory::Violations)).is_empty());
    }

    #[test]
    fn server_kind_and_text_must_all_match() {
        let run = run_of(SCENARIO, 2_000_000);
        let count_actions = |id, text: &str| {
            let filter = EventFilter {
                text: text.to_owned(),
                server: Some(ServerId(id)),
                category: Some(EventCategory::Actions),
            };
            find(&run, filter).len()
        };
        // The crash targets two servers, and each restart targets one.
        assert_eq!([1, 2, 3].map(|id| count_actions(id, "")), [2, 2, 0]);
        assert_eq!(count_actions(1, "nothing says this"), 0);
    }

    #[test]
    fn a_server_that_the_run_lacks_does_not_match_a_client() {
        let run = run_of(SCENARIO, 2_000_000);
        let filter = EventFilter {
            server: Some(ServerId(5)),
            ..EventFilter::default()
        };
        assert!(find(&run, filter).is_empty());
    }

    #[test]
    fn search_is_incremental_and_follows_the_run() {
        let mut run = run_of("servers 3\nclient pause 5ms\n", 0);
        // Long enough to span several checkpoints.
        run.seek(6_000);
        let mut whole = EventSearch::new(with_text("commit"));
        assert!(whole.advance(&run, u64::MAX));

        let mut sliced = EventSearch::new(with_text("commit"));
        let mut slices = 0;
        while !sliced.advance(&run, 20_000) {
            slices += 1;
            assert!(sliced.checked_count() < run.frontier());
        }
        assert!(slices > 5, "{slices}");
        assert_eq!(sliced.matches(), whole.matches());
        assert!(sliced.matches().len() > 50);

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
    fn a_filter_without_text_replays_nothing() {
        let run = run_of("servers 3\nclient pause 1ms\n", 5_000_000);
        let mut search = EventSearch::new(of_kind(EventCategory::Commits));
        assert!(search.advance(&run, run.frontier()));
        assert!(search.cursor.is_none() && !search.matches().is_empty());
    }
}
