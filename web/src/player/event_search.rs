//! Finds the events of a run that match the filter of the event list.
//!
//! The run is scanned in slices, so that the page stays responsive. The filter is kept here, so
//! that it lasts while another panel is open.

use raftworks_view::panels::events::filter::EventFilter;
use raftworks_view::panels::events::search::{EventSearch, match_count_text};

use super::{Change, Player};
use crate::platform::TaskTimer;

/// Work units per scan slice, which amount to a few milliseconds.
const SLICE_WORK: u64 = 150_000;

#[derive(Default)]
pub(super) struct SearchState {
    filter: EventFilter,
    /// The scan, or `None` if the filter is empty.
    scan: Option<EventSearch>,
    /// Player generation that the scan belongs to.
    generation: u64,
    /// Whether the number of matches has been spoken. It grows with the run, but is spoken only once.
    is_announced: bool,
    /// Whether the results are on screen. No slice is scheduled otherwise.
    visible: bool,
    scheduler: TaskTimer,
    /// [`Player::search_slice`], which is set whenever `scan` is. The frame loop schedules slices
    /// through this pointer, because a direct call would pull the search into the initial download.
    slice_fn: Option<fn(&Player, ())>,
}

/// Status of the event search, for display.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SearchStatus {
    /// The current filter.
    pub filter: EventFilter,
    /// Number of matches so far.
    pub match_count: usize,
    /// Percentage of the run's events that have been scanned.
    pub percent: u64,
}

/// Event search.
impl Player {
    /// Returns the status of the search.
    pub fn search_status(&self) -> SearchStatus {
        let search = self.0.search.borrow();
        let scan = &search.scan;
        let frontier = self.with(|run, _| run.frontier());
        let scanned = scan.as_ref().map_or(frontier, EventSearch::checked_count);
        SearchStatus {
            filter: search.filter.clone(),
            match_count: scan.as_ref().map_or(0, |scan| scan.matches().len()),
            // A run without events has nothing left to scan.
            percent: (scanned * 100).checked_div(frontier).unwrap_or(100),
        }
    }

    /// Calls `f` with the indexes of the matching events, or with `None` if the filter is empty.
    pub fn with_matches<T>(&self, f: impl FnOnce(Option<&[u32]>) -> T) -> T {
        let search = self.0.search.borrow();
        f(search.scan.as_ref().map(EventSearch::matches))
    }

    /// Changes the filter and starts the search again.
    pub fn edit_filter(&self, edit: impl FnOnce(&mut EventFilter)) {
        let mut search = self.0.search.borrow_mut();
        edit(&mut search.filter);
        let filter = search.filter.clone();
        search.scan = if filter.is_empty() {
            None
        } else {
            Some(EventSearch::new(filter))
        };
        search.is_announced = false;
        search.slice_fn = Some(|player, ()| player.search_slice());
        drop(search);

        self.search_slice();
    }

    /// Sets whether the results are on screen. Hidden results are not updated.
    pub fn set_search_visible(&self, visible: bool) {
        self.0.search.borrow_mut().visible = visible;
        self.schedule_search();
    }

    /// Schedules another slice if the results are visible and there is work left.
    pub(super) fn schedule_search(&self) {
        let search = self.0.search.borrow();
        let (Some(slice), Some(scan)) = (search.slice_fn, &search.scan) else {
            return;
        };

        let frontier = self.with(|run, _| run.frontier());
        let is_behind = scan.checked_count() < frontier || search.generation != self.generation();
        if is_behind && search.visible {
            let slice = self.weak_callback(slice);
            search.scheduler.schedule(0, move || slice(()));
        }
    }

    fn search_slice(&self) {
        let mut search = self.0.search.borrow_mut();
        let is_outdated = search.generation != self.generation();
        search.generation = self.generation();
        if let Some(scan) = &mut search.scan {
            // The matches are event numbers, which mean other events in a new history.
            if is_outdated {
                scan.restart();
            }
            self.with(|run, _| scan.advance(run, SLICE_WORK));
        }

        let frontier = self.with(|run, _| run.frontier());
        if let Some(scan) = &search.scan
            && scan.checked_count() >= frontier
            && !search.is_announced
        {
            self.announce(match_count_text(scan.matches().len(), 100));
            search.is_announced = true;
        }
        drop(search);

        self.mark_changed(Change::Progress);
        self.schedule_search();
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::panels::events::filter::EventCategory;

    use super::*;

    fn player() -> Player {
        let player = Player::new();
        player
            .open_text("servers 3\nclient pause 10ms\nat 600ms crash leader\n")
            .unwrap();
        player.seek_time(2_000_000);
        player
    }

    /// Runs slices until the scan is complete.
    fn finish(player: &Player) {
        const MAX_SLICES: usize = 10_000;
        for _ in 0..MAX_SLICES {
            player.search_slice();
            if player.search_status().percent == 100 {
                return;
            }
        }
        panic!("the search did not end within {MAX_SLICES} slices");
    }

    #[test]
    fn rescans_after_history_changes() {
        let player = player();
        player.edit_filter(|filter| filter.category = Some(EventCategory::Actions));
        finish(&player);
        assert_eq!(player.search_status().match_count, 1);

        player.seek_time(1_000_000);
        player.act(parse_action("restart down").unwrap());
        finish(&player);
        assert_eq!(player.search_status().match_count, 2);

        player.edit_filter(|filter| filter.category = None);
        player.with_matches(|matches| assert_eq!(matches, None));
    }

    #[test]
    fn a_long_run_is_scanned_in_slices() {
        let player = player();
        player.seek_time(60_000_000);
        player.edit_filter(|filter| "commit".clone_into(&mut filter.text));
        let partial = player.search_status();
        assert!(partial.percent < 100, "{partial:?}");
        finish(&player);
        assert!(player.search_status().match_count > partial.match_count);
    }
}
