//! Seats the servers on an ellipse, if the rows are too thin or too many for lanes.

use std::f64::consts::PI;

use super::{Half, LABEL_EMS, Layout};
use crate::cluster::geometry::{RoundedBox, point};
use crate::cluster::text::{self, MIN_FONT};
use crate::markup::svg::Point;

/// The greatest ratio between the width and the height of a ring's area, either way round.
const MAX_RING_ASPECT: f64 = 1.5;
/// The greatest font size, cell height and server radius in a ring, in pixels.
const MAX_RING_FONT: f64 = 15.0;
const MAX_RING_CELL_HEIGHT: f64 = 22.0;
const MAX_RING_SERVER_RADIUS: f64 = 26.0;

// Sizes relative to the distance between two rows.
const FONT_PER_PITCH: f64 = 0.6;
const LANE_PER_PITCH: f64 = 0.94;
const CELL_PER_PITCH: f64 = 0.78;

/// The font shrinks, down to `MIN_FONT`, to keep the picture about this many ems wide.
const MIN_WIDTH_EMS: f64 = 66.0;
/// The width between the network and the logs, with and without a column for the labels.
const LABEL_COLUMN_EMS: f64 = LABEL_EMS + 2.0;
const NARROW_COLUMN_EMS: f64 = 2.8;
/// The gap after a name, and the greatest share of the logs' width that the names take.
const NAME_GAP_EMS: f64 = 1.0;
const MAX_NAME_SHARE: f64 = 0.4;
/// The height that the cards above and below the ring get in addition to their own, in pixels.
const CARDS_PADDING: f64 = 8.0;
/// The greatest radius of a server, as a share of the width of the ring's area.
const MAX_RADIUS_SHARE: f64 = 0.085;

/// The least part of the perimeter that each server takes, and that is left over, in server radii.
const RADII_PER_SERVER: f64 = 2.7;
const SPARE_RADII: f64 = 8.0;
/// The distance from the edge of the ring's area to the centers of the servers.
const INSET_RADII: f64 = 1.2;
/// The distances from the ring at which a wall has its corners.
const WALL_OUTSIDE_RADII: f64 = 1.3;
const WALL_INSIDE_RADII: f64 = 1.5;

impl Layout {
    pub(super) fn seat_in_ring(&mut self, count: usize) {
        self.font = (FONT_PER_PITCH * self.pitch)
            .min(self.width / MIN_WIDTH_EMS)
            .clamp(MIN_FONT, MAX_RING_FONT)
            .round();
        self.lane_height = LANE_PER_PITCH * self.pitch;
        self.cell_height = (CELL_PER_PITCH * self.pitch).min(MAX_RING_CELL_HEIGHT);

        // The labels get a column of their own if that leaves enough for the logs.
        let has_column = self.logs_width() >= 2.0 * LABEL_EMS * self.font;
        let column_ems = if has_column {
            LABEL_COLUMN_EMS
        } else {
            self.name_column_ems()
        };
        self.logs_left += self.font * column_ems;

        let rows_height = self.pitch * count as f64;
        let cards_height = if self.is_short() {
            0.0
        } else {
            2.0 * self.card_box().height + CARDS_PADDING
        };

        let max_width = self.status_left - 2.0 * self.margin - self.font;
        let height = (rows_height - cards_height).min(MAX_RING_ASPECT * max_width);
        let width = max_width.min(MAX_RING_ASPECT * height);

        // Each server takes an equal share of the perimeter, with room for its timer.
        let perimeter = PI * width.midpoint(height);
        self.radius = (perimeter / (RADII_PER_SERVER * count as f64 + SPARE_RADII))
            .min(MAX_RADIUS_SHARE * width)
            .min(MAX_RING_SERVER_RADIUS);

        let center = point(self.status_left / 2.0, self.top + rows_height / 2.0);
        let ring = RoundedBox::new(center, width, height, width).grown(-INSET_RADII * self.radius);
        self.ring = Some(ring);
        self.seats = (0..count)
            .map(|row| on_ring(ring, row, count, Half::of(row)))
            .collect();
    }

    /// Returns the width of a column for the servers' names or, if those are too long, their short forms.
    fn name_column_ems(&self) -> f64 {
        let names = self
            .seating
            .order
            .iter()
            .filter_map(|&id| self.material.names.get(id));
        let widest = names.map(|name| text::width(name, 1.0)).fold(0.0, f64::max);
        let ems = (widest + NAME_GAP_EMS).max(NARROW_COLUMN_EMS);
        if ems * self.font <= MAX_NAME_SHARE * self.logs_width() {
            ems
        } else {
            NARROW_COLUMN_EMS
        }
    }

    /// Returns the corners of the wall above `row`, from left to right.
    pub(super) fn wall_through_ring(&self, ring: RoundedBox, row: usize) -> Vec<Point> {
        // Opposite each server there is a gap in the ring. The wall passes through two of them.
        let [left_outer, left_inner] = self.gap_in_ring(ring, row, Half::Left);
        let [right_outer, right_inner] = self.gap_in_ring(ring, row, Half::Right);
        let start = point(0.0, left_outer.y);
        let end = point(
            right_outer.x.max(self.status_left - self.font),
            right_outer.y,
        );
        vec![start, left_outer, left_inner, right_inner, right_outer, end]
    }

    /// Returns the points outside and inside `ring` between which the wall above `row` crosses
    /// `half`.
    fn gap_in_ring(&self, ring: RoundedBox, row: usize, half: Half) -> [Point; 2] {
        // Of the two rows beside the wall, take the one whose server sits on the other half.
        let opposite = row - usize::from(Half::of(row) == half);
        [WALL_OUTSIDE_RADII, -WALL_INSIDE_RADII].map(|radii| {
            on_ring(
                ring.grown(radii * self.radius),
                opposite,
                self.seats.len(),
                half,
            )
        })
    }
}

/// Returns the point on one half of an ellipse at the height of `row`. Taking the halves in turn
/// spaces the rows evenly around it.
fn on_ring(ring: RoundedBox, row: usize, count: usize, half: Half) -> Point {
    // Equal angles would crowd the pointed ends of the ellipse.
    let angle = PI * (row as f64 + 0.5) / count as f64;
    let stretch = (ring.height - ring.width) / (ring.height + ring.width);
    let (sin, cos) = (angle + stretch / 2.0 * (2.0 * angle).sin()).sin_cos();

    let side = match half {
        Half::Left => -0.5,
        Half::Right => 0.5,
    };
    ring.center
        .offset(side * ring.width * sin, -0.5 * ring.height * cos)
}
