//! Chooses the indexes that the logs show, which are the same for every server.
//!
//! The window follows the entry in question, or else the end of the longest log. Once the user
//! moves it, it stays where they have put it.

use raftworks_scenario::Details;
use raftworks_sim::{Host, Index, Payload};

use super::cells::{CELL_GAP_SHARE, TEXT_PADDING};
use super::context::Context;
use super::text::{MAX_CONDENSING, MIN_FONT};

/// The least distance between two columns whose cells show a digit, a short write such as `x=1`, or
/// any command.
const MIN_TERM_PITCH: f64 = 13.5;
const MIN_WRITE_PITCH: f64 = 25.0;
const MIN_COMMAND_PITCH: f64 = 46.0;
/// The number of columns for which the font of long writes shrinks.
const WANTED_COLUMNS: u64 = 4;
/// The fewest columns on a phone, and elsewhere. A write that needs wider ones is shortened.
const MIN_NARROW_COLUMNS: u64 = 3;
const MIN_COLUMNS: u64 = 2;

/// A request to move the window on the logs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LogScroll {
    /// Moves by this many columns, to later entries if positive.
    By(i64),
    /// Moves by this many widths of the window.
    Pages(i64),
    /// Moves to the first entry.
    Start,
    /// Lets the window follow the run again.
    Follow,
}

/// The visible part of the logs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct LogWindow {
    /// The lowest index that is shown.
    pub(super) first: u64,
    /// The value of `first` that shows the end of the longest log.
    pub(super) max_first: u64,
    pub(super) columns: u64,
    /// Whether each index has a column. If not, no-op entries are skipped.
    pub(super) has_indexes: bool,
    /// Whether the user has moved the window.
    pub(super) is_pinned: bool,
    /// The number of columns on the screen whose pinned window this one copies, or else 0.
    pub(super) copied_columns: u64,
}

impl LogWindow {
    pub(super) fn update(&mut self, cx: &Context<'_>) {
        let was_at_end = self.first == self.max_first;

        // These two come first, because `first_at_end_of` and `reveal` depend on them.
        self.has_indexes = cx.shows(Details::INDEXES);
        let copied = self.copied_columns.min(fitting(cx, MIN_WRITE_PITCH));
        self.columns = usual_column_count(cx).max(copied).min(max_column_count(cx));

        self.max_first = cx
            .world
            .hosts()
            .iter()
            .map(|host| self.first_at_end_of(host))
            .max()
            .unwrap_or(1);

        // The mark for nextIndex needs the column after the leader's last entry.
        if let Some(leader) = cx.selected_leader() {
            let next = leader.node().log().last().index.0.saturating_add(1);
            self.max_first = self.max_first.max(next.saturating_sub(self.columns - 1));
        }

        // Struck-out entries can reach beyond the end of every log. Show as many as fit.
        let overwritten = cx.world.overwritten_entries().iter();
        let indexes = overwritten.map(|removed| removed.entry.index.0);
        if let (Some(first), Some(last)) = (indexes.clone().min(), indexes.max())
            && self.has_indexes
        {
            self.max_first = self
                .max_first
                .max(last.saturating_sub(self.columns - 1).min(first));
        }

        // If the logs fit, there is nothing to scroll.
        if self.max_first <= 1 {
            self.is_pinned = false;
        }
        if !self.is_pinned {
            // While a leader repairs a log, the window looks back at earlier entries. It must not
            // jump to the end between two messages.
            if was_at_end || !cx.pacer.messages().any(|shown| shown.has_words) {
                self.first = self.max_first;
            }
            for index in indexes_in_question(cx) {
                self.reveal(index);
            }
        }
        self.first = self.first.clamp(1, self.max_first);
    }

    /// Moves the window so that it includes `index`.
    fn reveal(&mut self, index: u64) {
        let min_first = index.saturating_sub(self.columns - 1);
        self.first = self.first.max(min_first).min(index);
    }

    pub(super) fn scroll(&mut self, scroll: LogScroll) {
        let first = match scroll {
            LogScroll::By(columns) => self.first.saturating_add_signed(columns),
            LogScroll::Pages(pages) => self
                .first
                .saturating_add_signed(pages * self.columns.cast_signed()),
            LogScroll::Start => 1,
            LogScroll::Follow => self.max_first,
        };
        self.first = first.min(self.max_first).max(1);
        self.is_pinned = scroll != LogScroll::Follow;
    }

    /// Returns the index that each column shows in the log of `host`.
    pub(super) fn indexes(self, host: &Host) -> impl Iterator<Item = u64> {
        (self.first..u64::MAX)
            .filter(move |&index| self.has_column(host, index))
            .take(self.columns as usize)
    }

    /// Returns the value of `first` that shows the end of the log of `host`.
    fn first_at_end_of(self, host: &Host) -> u64 {
        (1..=host.node().log().last().index.0)
            .rev()
            .filter(|&index| self.has_column(host, index))
            .nth(self.columns as usize)
            .map_or(1, |hidden| hidden + 1)
    }

    pub(super) fn has_column(self, host: &Host, index: u64) -> bool {
        let entry = host.node().log().get(Index(index));
        self.has_indexes || !entry.is_some_and(|entry| matches!(entry.payload, Payload::Noop))
    }
}

/// Returns the number of columns that fit if they are `pitch` apart.
fn fitting(cx: &Context<'_>, pitch: f64) -> u64 {
    ((cx.layout.logs_width() / pitch) as u64).max(1)
}

/// Returns the most columns whose cells show the scenario's writes whole.
fn max_column_count(cx: &Context<'_>) -> u64 {
    let Some(ems) = cx.layout.material.long_write_ems else {
        return u64::MAX;
    };
    let with_font = |size: f64| fitting(cx, (ems * size + TEXT_PADDING) / (1.0 - CELL_GAP_SHARE));
    let least = if cx.layout.is_narrow() {
        MIN_NARROW_COLUMNS
    } else {
        MIN_COLUMNS
    };
    with_font(cx.layout.small_font())
        .max(with_font(MIN_FONT).min(WANTED_COLUMNS))
        .max(with_font(MIN_FONT / MAX_CONDENSING).min(MIN_NARROW_COLUMNS))
        .max(least)
}

/// Returns the number of columns. Cells get narrower once, when the logs outgrow the window.
fn usual_column_count(cx: &Context<'_>) -> u64 {
    let fitting = |pitch: f64| fitting(cx, pitch);
    if cx.layout.ring.is_some() {
        return fitting(1.2 * MIN_WRITE_PITCH);
    }

    let hosts = cx.world.hosts();
    let has_high_terms = hosts.iter().any(|host| host.node().log().last().term.0 > 9);
    let digits = if has_high_terms { 2.0 } else { 1.0 };

    // Logs that a scenario starts with are there to be compared, along with the next leader's
    // entry.
    let initial_logs = &cx.world.settings().logs;
    let for_initial_logs = initial_logs
        .iter()
        .map(|log| log.terms.len() as u64 + 1)
        .max()
        .unwrap_or(0)
        .min(fitting(MIN_TERM_PITCH * digits));
    let roomy = fitting(3.8 * cx.layout.font).max(4);
    let columns = roomy.max(for_initial_logs);

    let all_logs_fit = hosts
        .iter()
        .all(|host| host.node().log().last().index.0 <= columns);
    if all_logs_fit {
        return columns;
    }
    columns.max(fitting(MIN_COMMAND_PITCH.max(2.9 * cx.layout.font)))
}

/// Returns the indexes that should be visible. Later ones take precedence.
fn indexes_in_question(cx: &Context<'_>) -> Vec<u64> {
    let mut indexes = cx.mentions.indexes.clone();
    for shown in cx.pacer.messages() {
        if shown.has_words && shown.loss.is_none() {
            indexes.extend(shown.words.entries.last().map(|entry| entry.index.0));
        }
    }
    for shown in cx.pacer.labels().filter(|shown| shown.is_prominent) {
        indexes.extend(shown.label.outlined.iter().map(|(_, index)| index.0));
    }

    // While nothing moves, the user reads the caption, so its indexes override those above.
    if !cx.viewport.is_playing {
        indexes.extend(&cx.mentions.indexes);
    }
    indexes.extend(cx.disputed_index());
    indexes
}
