//! Places the labels of the sequence diagram so that none overlaps another.

use super::Plot;
use super::display_list::{DisplayList, LabelBackground, Paint, TextLabel};

/// Distance that an arrow's label keeps from the lanes and their markers, in pixels.
const LANE_CLEARANCE: f64 = 15.0;
/// Vertical distance between the positions that are tried along an arrow, in pixels.
const STEP: f64 = 7.0;
/// Minimum gap between two labels, in pixels.
const GAP: f64 = 2.0;

/// The rectangles that labels occupy so far.
pub(super) struct LabelPlacer {
    taken: Vec<[f64; 4]>,
}

impl LabelPlacer {
    /// Starts with the labels that are already in `list`.
    pub(super) fn new(list: &DisplayList) -> LabelPlacer {
        LabelPlacer {
            taken: list
                .labels
                .iter()
                .filter_map(TextLabel::plate_rect)
                .collect(),
        }
    }

    /// Centres `text` on the first of `positions` that is free, and returns whether there was one.
    pub(super) fn place(
        &mut self,
        list: &mut DisplayList,
        text: &str,
        paint: Paint,
        positions: &[(f64, f64)],
    ) -> bool {
        let mut label = TextLabel {
            x: 0.0,
            y: 0.0,
            text: text.to_owned(),
            paint,
            centred: true,
            background: LabelBackground::Plate,
        };
        let Some([left, top, width, height]) = label.plate_rect().filter(|_| !text.is_empty())
        else {
            return false;
        };
        let in_view = 0.0..=list.width;
        for &(x, y) in positions.iter().filter(|(x, _)| in_view.contains(x)) {
            (label.x, label.y) = (x.min(list.width - width / 2.0).max(width / 2.0), y + 4.0);
            let rect = [label.x + left, label.y + top, width, height];
            if !self.taken.iter().any(|other| overlap(rect, *other)) {
                self.taken.push(rect);
                list.labels.push(label);
                return true;
            }
        }
        false
    }
}

/// Returns whether two rectangles, each given as `[left, top, width, height]`, are too close.
pub(super) fn overlap([x, y, width, height]: [f64; 4], other: [f64; 4]) -> bool {
    x < other[0] + other[2] + GAP
        && other[0] < x + width + GAP
        && y < other[1] + other[3] + GAP
        && other[1] < y + height + GAP
}

/// Returns the points of an arrow that can take a label, from `near` to `far`.
pub(super) fn along_arrow(plot: &Plot<'_>, near: (f64, f64), far: (f64, f64)) -> Vec<(f64, f64)> {
    let (row, rise) = (plot.row_height(), (far.1 - near.1).abs());
    let clearance = LANE_CLEARANCE.min(row / 2.0 - STEP / 2.0);
    let is_between_lanes = |y: f64| ((y - plot.top) % row - row / 2.0).abs() >= clearance;
    let fractions = (1..(rise / STEP) as u32).map(|step| f64::from(step) * STEP / rise);
    let points = fractions.map(|fraction| {
        (
            near.0 + (far.0 - near.0) * fraction,
            near.1 + (far.1 - near.1) * fraction,
        )
    });
    points.filter(|(_, y)| is_between_lanes(*y)).collect()
}
