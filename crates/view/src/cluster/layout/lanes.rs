//! Seats each server in the row of its log, on the left and on the right in turn.

use super::{Half, Layout, TWO_LINE_HEIGHT};
use crate::cluster::geometry::point;

/// The greatest height of a lane, and of a cell with padding around it, in ems.
const MAX_LANE_EMS: f64 = 6.6;
const MAX_CELL_EMS: f64 = 3.0;
/// The gap between two lanes grows linearly with their pitch, within these bounds in pixels.
const MIN_GAP: f64 = 1.5;
const MAX_GAP: f64 = 5.0;
const GAP_PER_PITCH: f64 = 0.1;
const GAP_OFFSET: f64 = 2.6;

/// The least height that a padded cell leaves for the label and the padding, in ems.
const PADDED_LABEL_EMS: f64 = 2.7;
/// The least height that a tight cell leaves besides the label, in pixels.
const TIGHT_PADDING: f64 = 3.0;
/// The least width of the logs, in heights of a padded cell.
const LOGS_WIDTH_IN_CELL_HEIGHTS: f64 = 5.2;

const SMALL_CLUSTER: usize = 3;
const MEDIUM_CLUSTER: usize = 5;

const RADIUS_PER_LANE_HEIGHT: f64 = 0.36;
/// The greatest radius of a server, as a share of the network's width.
const MAX_RADIUS_SHARE: f64 = 0.1;
const MAX_RADIUS_SHARE_IF_SMALL: f64 = 0.12;

// The room beside the center of a server, in multiples of its radius.
const LEFT_INSET_RADII: f64 = 1.3;
const RIGHT_INSET_RADII: f64 = 1.2;
const CARD_INSET_RADII: f64 = 1.5;

/// The position [`across`] the network of the right column in a small cluster.
const RIGHT_COLUMN_IF_SMALL: f64 = 0.92;
/// The position of the first and the last server in a larger cluster.
const ENDS: f64 = 0.64;
/// The exponents of the pull toward [`ENDS`]. The higher one moves the inner rows less.
const SHARP_PULL: i32 = 8;
const GENTLE_PULL: i32 = 4;

impl Layout {
    pub(super) fn seat_in_lanes(&mut self, count: usize) {
        let lane_gap = (GAP_PER_PITCH * self.pitch - GAP_OFFSET).clamp(MIN_GAP, MAX_GAP);
        self.lane_height = (self.pitch - lane_gap).min(MAX_LANE_EMS * self.font);

        // A second line in the cells is worth more than padding around them.
        let padded = (self.lane_height - PADDED_LABEL_EMS * self.font)
            .min(self.logs_width() / LOGS_WIDTH_IN_CELL_HEIGHTS);
        let tight = (self.lane_height - self.label_height() - TIGHT_PADDING).min(TWO_LINE_HEIGHT);
        self.cell_height = padded.min(MAX_CELL_EMS * self.font).max(tight);

        let network_share = if count <= SMALL_CLUSTER {
            MAX_RADIUS_SHARE_IF_SMALL
        } else {
            MAX_RADIUS_SHARE
        };
        self.radius =
            (RADIUS_PER_LANE_HEIGHT * self.lane_height).min(network_share * self.status_left);

        // The first and the last server leave their corners to the clients.
        let left = 2.0 * self.margin + LEFT_INSET_RADII * self.radius;
        let right = self.status_left - self.font - RIGHT_INSET_RADII * self.radius;
        let beside_card =
            2.0 * self.margin + self.card_box().width + CARD_INSET_RADII * self.radius;
        for row in 0..count {
            let mut x = left + (right - left) * across(row, count);
            if row == 0 || row == count - 1 {
                x = x.max(beside_card).min(right);
            }
            self.seats.push(point(x, self.row_y(row)));
        }
    }
}

/// Returns the horizontal position of a row's server, from 0 on the left to 1 beside the logs.
fn across(row: usize, count: usize) -> f64 {
    let side = match Half::of(row) {
        Half::Left => 0.0,
        Half::Right => 1.0,
    };
    if count <= SMALL_CLUSTER {
        return RIGHT_COLUMN_IF_SMALL * side;
    }

    // Pull the top and bottom rows toward `ENDS`, so that the two columns close into a ring.
    let from_middle = (2.0 * row as f64 / (count - 1) as f64 - 1.0).abs();
    let sharpness = if count <= MEDIUM_CLUSTER {
        SHARP_PULL
    } else {
        GENTLE_PULL
    };
    side + (ENDS - side) * from_middle.powi(sharpness)
}
