//! Finds the events of a run that match the user's search query, and moves playback to the next or
//! previous match.
//!
//! The run is scanned in slices, so that the page stays responsive. A request for the next or
//! previous match stays pending until the scan has reached it, and may extend the run.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_view::panels::events::query::{QueryError, parse_query};
use raftworks_view::panels::events::search::EventSearch;

use super::Player;
use crate::platform::TaskTimer;

/// Work units per scan slice, which amount to a few milliseconds.
const SLICE_WORK: u64 = 150_000;
/// Number of new events simulated per slice while looking for the next match.
const SLICE_EVENTS: u64 = 1_500;
/// Maximum number of new events simulated to find the next match.
const MAX_LOOKAHEAD_EVENTS: u64 = 100_000;

/// A seek that waits for the scan to find its target.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum PendingSeek {
    /// To the next match: the starting position, and the number of events simulated for it so far.
    Next(u64, u64),
    /// To the last match before this position.
    Previous(u64),
}

/// State of the event search.
#[derive(Default)]
pub(super) struct SearchState {
    query: RefCell<Rc<str>>,
    error: RefCell<Option<QueryError>>,
    scan: RefCell<Option<EventSearch>>,
    /// Player generation that the scan belongs to.
    generation: Cell<u64>,
    visible: Cell<bool>,
    stopped: Cell<bool>,
    pending_seek: Cell<Option<PendingSeek>>,
    scheduler: TaskTimer,
    /// Runs one slice; set by the first search. The function pointer keeps the query evaluator out
    /// of the initial download.
    slice_fn: Cell<Option<fn(&Player)>>,
}

/// Status of the event search, for display.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SearchStatus {
    /// The query text.
    pub query: Rc<str>,
    /// The parse error, if the query is invalid.
    pub error: Option<QueryError>,
    /// Whether there is a valid, non-empty query.
    pub active: bool,
    /// Number of matches so far.
    pub match_count: usize,
    /// Percentage of the run's events that have been scanned.
    pub percent: u64,
    /// Whether the scan is unfinished and has not been stopped.
    pub is_running: bool,
}

/// Event search.
impl Player {
    /// Returns the status of the search.
    pub fn search_status(&self) -> SearchStatus {
        let search = &self.0.search;
        let scan = search.scan.borrow();
        let frontier = self.with(|run, _| run.frontier());
        let scanned = scan.as_ref().map_or(frontier, EventSearch::checked_count);
        SearchStatus {
            query: Rc::clone(&search.query.borrow()),
            error: search.error.borrow().clone(),
            active: scan.is_some(),
            match_count: scan.as_ref().map_or(0, |scan| scan.matches().len()),
            percent: (scanned * 100).checked_div(frontier).unwrap_or(100),
            is_running: scanned < frontier && !search.stopped.get(),
        }
    }

    /// Calls `f` with the indexes of the matching events, or with `None` if no search is active.
    pub fn with_matches<T>(&self, f: impl FnOnce(Option<&[u32]>) -> T) -> T {
        let scan = self.0.search.scan.borrow();
        f(scan.as_ref().map(EventSearch::matches))
    }

    /// Starts a new search. An invalid query matches nothing, and its error appears in the status.
    pub fn set_search(&self, text: &str) {
        let search = &self.0.search;
        *search.query.borrow_mut() = text.into();
        search.pending_seek.set(None);
        search.stopped.set(false);
        search.slice_fn.set(Some(Player::search_slice));
        let (scan, error) = match parse_query(text) {
            Ok(query) if query.is_empty() => (None, None),
            Ok(query) => (Some(EventSearch::new(query)), None),
            Err(error) => (None, Some(error)),
        };
        *search.scan.borrow_mut() = scan;
        *search.error.borrow_mut() = error;
        self.search_slice();
    }

    /// Sets whether the results are on screen. Hidden results are only updated for a pending seek.
    pub fn set_search_visible(&self, visible: bool) {
        self.0.search.visible.set(visible);
        self.schedule_search();
    }

    /// Stops the scan, keeping the matches found so far.
    pub fn stop_search(&self) {
        self.0.search.stopped.set(true);
        self.0.search.pending_seek.set(None);
        self.mark_changed();
    }

    /// Resumes a stopped scan.
    pub fn resume_search(&self) {
        self.0.search.stopped.set(false);
        self.search_slice();
    }

    /// Seeks to just after the next match, once the scan has found it.
    pub fn next_match(&self) {
        let moment = self.with(|run, _| run.moment());
        self.request_seek(PendingSeek::Next(moment, 0));
    }

    /// Seeks to just after the previous match, once the scan has found it.
    pub fn previous_match(&self) {
        let moment = self.with(|run, _| run.moment());
        self.request_seek(PendingSeek::Previous(moment));
    }

    fn request_seek(&self, pending: PendingSeek) {
        if self.0.search.scan.borrow().is_none() {
            return;
        }
        self.pause();
        self.0.search.stopped.set(false);
        self.0.search.pending_seek.set(Some(pending));
        self.continue_search();
    }

    fn continue_search(&self) {
        if let Some(slice) = self.0.search.slice_fn.get() {
            slice(self);
        }
    }

    /// Schedules another slice if there is work left and either the results are visible or a seek
    /// is pending.
    pub(super) fn schedule_search(&self) {
        let search = &self.0.search;
        let wanted = search.visible.get() || search.pending_seek.get().is_some();
        let behind = search.scan.borrow().as_ref().is_some_and(|scan| {
            let frontier = self.0.run.borrow().frontier();
            scan.checked_count() < frontier || search.generation.get() != self.0.generation.get()
        });
        let due = behind || search.pending_seek.get().is_some();
        if wanted && due && self.0.started.get() && !search.stopped.get() {
            let weak = Rc::downgrade(&self.0);
            search.scheduler.schedule(0, move || {
                if let Some(inner) = weak.upgrade() {
                    Player(inner).continue_search();
                }
            });
        }
    }

    /// Scans one slice, and completes the pending seek if its target is now known.
    fn search_slice(&self) {
        let search = &self.0.search;
        let mut scan = search.scan.borrow_mut();
        let Some(active) = scan.as_mut() else {
            search.pending_seek.set(None);
            drop(scan);
            return self.mark_changed();
        };
        if search.generation.replace(self.0.generation.get()) != self.0.generation.get() {
            active.restart();
        }
        let complete = active.advance(&self.0.run.borrow(), SLICE_WORK);
        let target = search.pending_seek.get().and_then(|pending| match pending {
            PendingSeek::Previous(moment) if active.checked_count() >= moment => {
                Some(active.previous_match(moment.saturating_sub(1)))
            }
            PendingSeek::Next(moment, _) => {
                let found = active.next_match(moment);
                // The scan runs in order, so no nearer match can turn up later.
                found.map(Some)
            }
            PendingSeek::Previous(_) => None,
        });
        drop(scan);
        match (target, search.pending_seek.get()) {
            (Some(found), _) => {
                search.pending_seek.set(None);
                if let Some(number) = found {
                    self.seek(number + 1);
                }
            }
            (None, Some(PendingSeek::Next(moment, simulated))) if complete => {
                self.extend_run_for_search(moment, simulated);
            }
            _ => {}
        }
        self.mark_changed();
        self.schedule_search();
    }

    /// Extends the run to look for more matches. Seeks back to `moment` if the run ends or the
    /// limit is reached.
    fn extend_run_for_search(&self, moment: u64, simulated: u64) {
        let search = &self.0.search;
        let mut run = self.0.run.borrow_mut();
        let frontier = run.frontier();
        run.seek(frontier + SLICE_EVENTS);
        let more = run.frontier() - frontier;
        if more == 0 || simulated > MAX_LOOKAHEAD_EVENTS {
            search.pending_seek.set(None);
            run.seek(moment);
        } else {
            search
                .pending_seek
                .set(Some(PendingSeek::Next(moment, simulated + more)));
        }
        drop(run);
        self.sync_playhead();
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::scenario::parse_action;

    use super::*;

    fn player() -> Player {
        let player = Player::new();
        player
            .open_text("servers 3\nclient pause 10ms\nat 600ms crash leader\n")
            .unwrap();
        player.seek_time(2_000_000);
        player
    }

    /// Runs slices until the scan is complete and no seek is pending.
    fn finish(player: &Player) {
        for _ in 0..10_000 {
            let search = player.search_status();
            if !search.is_running && player.0.search.pending_seek.get().is_none() {
                return;
            }
            player.search_slice();
        }
        panic!("a search ends");
    }

    fn kind(player: &Player) -> &'static str {
        player.with(|run, _| {
            let summary = run
                .event_index()
                .unwrap()
                .summaries()
                .get(run.moment() as usize - 1);
            raftworks_view::panels::events::query::class_of(summary.unwrap())
        })
    }

    #[test]
    fn seeks_to_matches_in_both_directions_and_extends_the_run() {
        let player = player();
        player.set_search("kind:leader");
        finish(&player);
        assert_eq!(player.search_status().match_count, 2);
        player.seek_first();
        player.next_match();
        finish(&player);
        let first = player.with(|run, _| run.moment());
        assert_eq!(kind(&player), "leader");
        player.next_match();
        finish(&player);
        assert!(player.with(|run, _| run.moment()) > first && kind(&player) == "leader");
        player.previous_match();
        finish(&player);
        assert_eq!(player.with(|run, _| run.moment()), first);
        player.previous_match();
        finish(&player);
        assert_eq!(
            player.with(|run, _| run.moment()),
            first,
            "there should be no earlier match"
        );
        // A match that has not been simulated yet.
        let end = player.with(|run, _| run.frontier());
        player.set_search("kind:commit");
        player.seek_latest();
        player.next_match();
        finish(&player);
        assert!(player.with(|run, _| run.moment()) > end && kind(&player) == "commit");
        // A match that never occurs.
        let here = player.with(|run, _| run.moment());
        player.set_search("kind:snapshot-taken");
        player.next_match();
        finish(&player);
        assert_eq!(
            player.with(|run, _| run.moment()),
            here,
            "the playhead should be restored"
        );
    }

    #[test]
    fn rescans_after_history_changes_and_invalid_query_matches_nothing() {
        let player = player();
        player.set_search("kind:fault");
        finish(&player);
        assert_eq!(player.search_status().match_count, 1);
        player.seek_time(1_000_000);
        player.act(parse_action("restart down").unwrap());
        finish(&player);
        player.search_slice();
        finish(&player);
        assert_eq!(player.search_status().match_count, 2);
        player.set_search("kind:nonsense");
        let view = player.search_status();
        assert!(view.error.is_some() && !view.active && view.match_count == 0);
        player.set_search("");
        assert_eq!(player.search_status().error, None);
        player.with_matches(|matches| assert_eq!(matches, None));
    }

    #[test]
    fn a_search_can_be_stopped_and_resumed() {
        let player = player();
        player.seek_time(60_000_000);
        player.set_search("reason:majority");
        let partial = player.search_status();
        assert!(partial.is_running && partial.percent < 100, "{partial:?}");
        player.stop_search();
        assert!(!player.search_status().is_running);
        player.resume_search();
        finish(&player);
        assert!(
            player.search_status().percent == 100
                && player.search_status().match_count > partial.match_count
        );
    }
}
