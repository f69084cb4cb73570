//! View model of the event list, which shows either all events or those that match a filter.
//!
//! The list is virtualized. Only the visible rows are built, and only their events are replayed to
//! obtain captions.

pub mod filter;
mod reasons;
pub mod search;

use std::collections::BTreeMap;

use raftworks_scenario::Run;
pub use reasons::event_text;

use super::virtual_list::VirtualList;
use crate::selection::Selection;
use crate::server_names;
use crate::{describe, i18n};

/// The longest name that fits into the column of lanes.
const MAX_LANE_CHARS: usize = 6;

/// The caption cache is cleared when it grows beyond this size.
const MAX_CACHED_CAPTIONS: usize = 400;

/// Cache of the captions of recently displayed events, by event number.
#[derive(Clone, Debug, Default)]
pub struct CaptionCache {
    /// Identifies the history that the captions describe. See [`events`].
    generation: u64,
    by_event: BTreeMap<u64, String>,
}

/// One row of the event list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EventRow {
    /// The row's index in the list.
    pub row: u64,
    /// The event number.
    pub number: u64,
    /// The formatted virtual time.
    pub time: String,
    /// The name of the server or client on which the event happened. Empty if there is none.
    pub lane: String,
    /// The event's caption.
    pub text: String,
    /// Whether the event comes after the playhead.
    pub is_future: bool,
    /// Whether this is the last event before the playhead.
    pub is_current: bool,
    /// The selection to make when the user jumps to this event.
    pub selection: Selection,
}

/// The part of the event list that is scrolled into view.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ListWindow {
    /// Index of the first visible row, or `None` to center the list on the playhead.
    pub first: Option<u64>,
    /// Number of rows in view, including a last row that may be only partly visible.
    pub count: u64,
    /// Height of a row, in pixels.
    pub row_px: f64,
}

/// The visible part of the event list.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct EventsView {
    /// Total number of rows in the list.
    pub total: u64,
    /// Index of the first visible row.
    pub first: u64,
    /// Index of the last row before the playhead.
    pub current: Option<u64>,
    /// The visible rows.
    pub rows: Vec<EventRow>,
}

impl CaptionCache {
    /// Replays the run to cache any missing captions. `numbers` must be in ascending order.
    fn fill(&mut self, run: &Run, generation: u64, numbers: &[u64]) {
        if self.generation != generation || self.by_event.len() > MAX_CACHED_CAPTIONS {
            self.by_event.clear();
            self.generation = generation;
        }

        let missing: Vec<u64> = numbers
            .iter()
            .filter(|number| !self.by_event.contains_key(number))
            .copied()
            .collect();
        let Some(&first) = missing.first() else {
            return;
        };

        let mut cursor = run.cursor_at(first);
        for number in missing {
            cursor.skip_to_checkpoint(run, number);
            while cursor.moment() <= number && cursor.step(run).is_some() {}
            self.by_event.insert(number, event_text(cursor.world()));
        }
    }
}

/// Returns the rows in `window`. The list is empty if the run has no event index.
///
/// `matches` holds the event numbers to list, or `None` to list every event. `generation` must
/// change whenever the run's events change, to invalidate `captions`.
pub fn events(
    run: &Run,
    matches: Option<&[u32]>,
    window: ListWindow,
    captions: &mut CaptionCache,
    generation: u64,
) -> EventsView {
    let Some(index) = run.event_index() else {
        return EventsView::default();
    };

    let total = matches.map_or(run.frontier(), |matches| matches.len() as u64);
    let rows_before_playhead = match matches {
        None => run.moment(),
        Some(all) => all.partition_point(|&number| u64::from(number) < run.moment()) as u64,
    };
    let current = rows_before_playhead.checked_sub(1);

    let list = VirtualList {
        total,
        visible: window.count,
        row_px: window.row_px,
    };
    let first = window
        .first
        .unwrap_or_else(|| list.center_on(current.unwrap_or(0)))
        .min(list.max_first_row());
    let row_range = first..(first + window.count).min(total);

    let number_of = |row: u64| match matches {
        None => row,
        Some(all) => u64::from(all[row as usize]),
    };
    let numbers: Vec<u64> = row_range.clone().map(number_of).collect();
    captions.fill(run, generation, &numbers);

    let servers = run.server_lanes();
    let rows = row_range.zip(numbers).filter_map(|(row, number)| {
        let summary = index.summaries().get(number as usize)?;
        let lane = summary.lane().map(|lane| describe::lane(run, lane));
        let fits = |name: &str| name.chars().count() <= MAX_LANE_CHARS;
        let lane = lane.map(|name| server_names::current().fit(&name, &fits));
        Some(EventRow {
            row,
            number,
            time: i18n::time(summary.time.0),
            lane: lane.unwrap_or_default(),
            text: captions.by_event.get(&number).cloned().unwrap_or_default(),
            is_future: number >= run.moment(),
            is_current: number + 1 == run.moment(),
            selection: summary.lane().map_or(Selection::Nothing, |lane| {
                Selection::from_lane(lane, servers)
            }),
        })
    });
    EventsView {
        total,
        first,
        current,
        rows: rows.collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::filter::{EventCategory, EventFilter};
    use super::search::EventSearch;
    use super::*;
    use crate::run_of;

    fn window(first: Option<u64>, count: u64) -> ListWindow {
        ListWindow {
            first,
            count,
            row_px: 28.0,
        }
    }

    #[test]
    fn list_follows_the_playhead_and_matches_event_captions() {
        let mut run = run_of("servers 3\nclient pause 5ms\n", 3_000_000);
        let mut captions = CaptionCache::default();
        for moment in [0, 1, 2_500, 2_501, run.frontier()] {
            run.seek(moment);
            let view = events(&run, None, window(None, 12), &mut captions, 0);
            assert_eq!(view.total, run.frontier());
            // At the end of the list, one row fewer may be shown so that the last is fully visible.
            assert!((11..=12).contains(&view.rows.len()));
            let now: Vec<&EventRow> = view.rows.iter().filter(|row| row.is_current).collect();
            assert_eq!(now.len(), usize::from(moment > 0));
            for row in now {
                assert_eq!(row.text, event_text(run.world()));
                assert_eq!((row.number + 1, Some(row.row)), (moment, view.current));
            }
            for row in &view.rows {
                assert_eq!(row.is_future, row.number >= moment);
                assert_eq!(row.text, event_text(&run.world_at(row.number + 1)));
            }
        }
    }

    #[test]
    fn lists_only_matches_and_new_generation_clears_the_cache() {
        let mut run = run_of("servers 3\nclient pause 5ms\n", 3_000_000);
        let mut search = EventSearch::new(EventFilter {
            category: Some(EventCategory::Commits),
            ..EventFilter::default()
        });
        while !search.advance(&run, u64::MAX) {}
        let mut captions = CaptionCache::default();
        let list = |run: &Run, captions: &mut CaptionCache, generation| {
            events(
                run,
                Some(search.matches()),
                window(Some(3), 5),
                captions,
                generation,
            )
        };
        let view = list(&run, &mut captions, 0);
        assert_eq!(view.total, search.matches().len() as u64);
        let numbers: Vec<u64> = view.rows.iter().map(|row| row.number).collect();
        let expected: Vec<u64> = search.matches()[3..8]
            .iter()
            .map(|&number| number.into())
            .collect();
        assert_eq!(numbers, expected);
        assert!(view.rows.iter().all(|row| row.text.contains("ommit")));

        // With another seed, the same numbers refer to different events.
        run = Run::new(std::sync::Arc::clone(run.scenario()), 99).with_event_index();
        run.seek(3_000);
        let other = list(&run, &mut captions, 1);
        for row in &other.rows {
            assert_eq!(row.text, event_text(&run.world_at(row.number + 1)));
        }
    }

    /// The cost of one screenful is independent of the length of the run.
    #[test]
    fn long_run_builds_only_the_visible_rows() {
        let mut run = run_of("servers 5\nclient pause 0ms\n", 0);
        run.seek(100_000);
        assert!(run.frontier() >= 100_000);
        let mut captions = CaptionCache::default();
        for first in [0, 40_000, 99_000] {
            let view = events(&run, None, window(Some(first), 20), &mut captions, 0);
            assert_eq!(view.rows.len(), 20);
            assert_eq!(view.rows[0].number, first);
            assert!(view.rows.iter().all(|row| !row.text.is_empty()));
        }
        assert!(
            captions.by_event.len() <= 3 * 20,
            "only the visible rows have captions"
        );
    }
}
