//! Scroll arithmetic for a virtualized list, which renders only its visible rows.
//!
//! Browsers limit the height of an element. For lists that would exceed the limit, the scrollable
//! height is capped and scroll offsets map proportionally to rows.

/// Maximum scrollable height, safely below the limits of browsers.
const MOST_PX: f64 = 4_000_000.0;

/// The dimensions of a virtualized list with rows of equal height.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Rows {
    /// Total number of rows.
    pub total: u64,
    /// Number of rows in the viewport, including a last row that may be only partly visible.
    pub count: u64,
    /// Height of a row, in pixels.
    pub row_px: f64,
}

impl Rows {
    /// Returns the scrollable height, in pixels.
    pub fn height_px(self) -> f64 {
        (self.total as f64 * self.row_px).min(MOST_PX)
    }

    /// Returns whether the list is short enough to scroll without scaling.
    fn is_exact(self) -> bool {
        self.total as f64 * self.row_px <= MOST_PX
    }

    /// Returns the first visible row when the list is scrolled to the end.
    pub fn last_first(self) -> u64 {
        (self.total + 1).saturating_sub(self.count)
    }

    /// Returns the first visible row at the scroll offset `top_px`.
    pub fn first_at(self, top_px: f64) -> u64 {
        let rows = if self.is_exact() {
            top_px / self.row_px
        } else {
            let most = MOST_PX - (self.count.saturating_sub(1)) as f64 * self.row_px;
            top_px / most * self.last_first() as f64
        };
        (rows.round().max(0.0) as u64).min(self.last_first())
    }

    /// Returns the scroll offset, in pixels, at which `first` is the first visible row.
    pub fn top_of(self, first: u64) -> f64 {
        if self.is_exact() {
            return first as f64 * self.row_px;
        }
        let most = MOST_PX - (self.count.saturating_sub(1)) as f64 * self.row_px;
        first as f64 / self.last_first().max(1) as f64 * most
    }

    /// Returns the first visible row that centres `row` in the viewport.
    pub fn around(self, row: u64) -> u64 {
        let above = self.count.saturating_sub(2) / 2;
        row.saturating_sub(above).min(self.last_first())
    }

    /// Returns the first visible row after scrolling from `first` just far enough to show all of
    /// `row`.
    pub fn reveal(self, first: u64, row: u64) -> u64 {
        let whole = self.count.saturating_sub(1).max(1);
        first.clamp((row + 1).saturating_sub(whole), row)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scroll_bar_and_the_rows_agree_at_any_length() {
        for total in [0, 5, 20, 1_000, 100_000, 5_000_000] {
            let rows = Rows {
                total,
                count: 17,
                row_px: 28.0,
            };
            assert!(rows.height_px() <= MOST_PX);
            for first in [0, 1, total / 3, total / 2, rows.last_first()] {
                let first = first.min(rows.last_first());
                assert_eq!(rows.first_at(rows.top_of(first)), first, "{total}");
            }
            assert_eq!(rows.first_at(rows.height_px()), rows.last_first());
        }
    }

    #[test]
    fn a_row_is_kept_in_sight() {
        let rows = Rows {
            total: 1_000,
            count: 10,
            row_px: 28.0,
        };
        assert_eq!((rows.around(2), rows.around(500)), (0, 496));
        assert_eq!(rows.around(999), 991);
        assert_eq!((rows.reveal(10, 12), rows.reveal(10, 5)), (10, 5));
        assert_eq!(rows.reveal(10, 30), 22);
    }
}
