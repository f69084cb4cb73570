//! Scroll arithmetic for a virtualized list, which renders only its visible rows.
//!
//! Browsers limit the height of an element. For lists that would exceed the limit, the scrollable
//! height is capped and scroll offsets map proportionally to rows.

/// Maximum scrollable height, safely below the limits of browsers.
const MAX_HEIGHT_PX: f64 = 4_000_000.0;

/// The dimensions of a virtualized list with rows of equal height.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct VirtualList {
    /// Total number of rows.
    pub total: u64,
    /// Number of rows in the viewport, including a last row that may be only partly visible.
    pub visible: u64,
    /// Height of a row, in pixels.
    pub row_px: f64,
}

impl VirtualList {
    /// Returns the scrollable height, in pixels.
    pub fn height_px(self) -> f64 {
        (self.total as f64 * self.row_px).min(MAX_HEIGHT_PX)
    }

    /// Returns whether the list is short enough to scroll without scaling.
    fn is_exact(self) -> bool {
        self.total as f64 * self.row_px <= MAX_HEIGHT_PX
    }

    fn max_scaled_offset_px(self) -> f64 {
        MAX_HEIGHT_PX - self.visible.saturating_sub(1) as f64 * self.row_px
    }

    /// Returns the first visible row when the list is scrolled to the end.
    pub fn max_first_row(self) -> u64 {
        (self.total + 1).saturating_sub(self.visible)
    }

    /// Returns the first visible row at the scroll offset `top_px`.
    pub fn first_row_at(self, top_px: f64) -> u64 {
        let rows = if self.is_exact() {
            top_px / self.row_px
        } else {
            top_px / self.max_scaled_offset_px() * self.max_first_row() as f64
        };
        (rows.round().max(0.0) as u64).min(self.max_first_row())
    }

    /// Returns the scroll offset, in pixels, at which `first` is the first visible row.
    pub fn scroll_offset_px(self, first: u64) -> f64 {
        if self.is_exact() {
            return first as f64 * self.row_px;
        }
        first as f64 / self.max_first_row().max(1) as f64 * self.max_scaled_offset_px()
    }

    /// Returns the first visible row that centers `row` in the viewport.
    pub fn center_on(self, row: u64) -> u64 {
        // Of the visible rows, one is `row` itself and the last may be cut off.
        let above = self.visible.saturating_sub(2) / 2;
        row.saturating_sub(above).min(self.max_first_row())
    }

    /// Returns the first visible row after scrolling from `first` just far enough to show all of
    /// `row`.
    pub fn reveal(self, first: u64, row: u64) -> u64 {
        let fully_visible = self.visible.saturating_sub(1).max(1);
        first.clamp((row + 1).saturating_sub(fully_visible), row)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scroll_offset_round_trips_at_any_length() {
        for total in [0, 5, 20, 1_000, 100_000, 5_000_000] {
            let rows = VirtualList {
                total,
                visible: 17,
                row_px: 28.0,
            };
            assert!(rows.height_px() <= MAX_HEIGHT_PX);
            for first in [0, 1, total / 3, total / 2, rows.max_first_row()] {
                let first = first.min(rows.max_first_row());
                assert_eq!(
                    rows.first_row_at(rows.scroll_offset_px(first)),
                    first,
                    "{total}"
                );
            }
            assert_eq!(rows.first_row_at(rows.height_px()), rows.max_first_row());
        }
    }

    #[test]
    fn centering_and_revealing_keep_the_row_visible() {
        let rows = VirtualList {
            total: 1_000,
            visible: 10,
            row_px: 28.0,
        };
        assert_eq!((rows.center_on(2), rows.center_on(500)), (0, 496));
        assert_eq!(rows.center_on(999), 991);
        assert_eq!((rows.reveal(10, 12), rows.reveal(10, 5)), (10, 5));
        assert_eq!(rows.reveal(10, 30), 22);
    }
}
