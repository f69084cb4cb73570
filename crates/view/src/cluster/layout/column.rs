//! Stands the servers in one column, if the network is hidden.

use super::{Layout, OUTER_RADIUS, STATUS_GAP};
use crate::cluster::geometry::point;

/// The least width of the column, in ems. The button that follows the logs is above it.
const MIN_WIDTH_EMS: f64 = 5.0;
/// The font size beyond which the rows make the column wide enough for that button.
const MAX_BUTTON_FONT: f64 = 14.0;
/// The greatest width of the column, as a share of the picture's.
const MAX_WIDTH_SHARE: f64 = 0.15;
/// The radius of a server, relative to the height of its lane.
const RADIUS_PER_LANE_HEIGHT: f64 = 0.38;

/// Returns the width of the column in a picture of this `width`, whose rows are `pitch` apart.
pub(super) fn width(width: f64, pitch: f64, font: f64) -> f64 {
    (pitch + STATUS_GAP)
        .min(MAX_WIDTH_SHARE * width)
        .max(MIN_WIDTH_EMS * font.min(MAX_BUTTON_FONT))
}

impl Layout {
    pub(super) fn move_into_column(&mut self) {
        let room = self.status_left - self.margin - STATUS_GAP;
        self.radius = (RADIUS_PER_LANE_HEIGHT * self.lane_height).min(room / (2.0 * OUTER_RADIUS));

        let x = self.status_left - STATUS_GAP - OUTER_RADIUS * self.radius;
        self.seats = (0..self.seats.len())
            .map(|row| point(x, self.row_y(row)))
            .collect();
    }
}
