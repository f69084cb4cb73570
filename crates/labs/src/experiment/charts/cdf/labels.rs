//! Places the name of each curve beside it, clear of the other names.

use raftworks_view::markup::svg::{Anchor, Drawing, Point};

use super::{CdfCurve, CdfPlot, LABEL_GAP};
use crate::experiment::charts::{LABEL_FONT, ellipsize, text_width};
use crate::experiment::statistics::Statistic;

/// The quantiles at which a curve's label may be placed.
const LABEL_QUANTILES: [f64; 6] = [0.78, 0.3, 0.6, 0.9, 0.44, 0.16];
/// The part of the right margin that a label may use, in CSS pixels.
const LABEL_OVERHANG: f64 = 4.0;
/// The distance from the middle of a label down to its baseline, in CSS pixels.
const BASELINE_OFFSET: f64 = 5.0;
/// The space above and below the middle of a label that other curves should avoid, in CSS pixels.
const CLEARANCE: f64 = 0.7 * LABEL_FONT;

impl CdfPlot<'_> {
    /// Places labels greedily. A curve for which there is no space gets no label.
    pub(super) fn draw_labels(&self, drawing: &mut Drawing, curves: &[CdfCurve<'_>]) {
        let mut placed: Vec<CurveLabel> = Vec::new();
        for (index, curve) in curves.iter().enumerate() {
            if curve.needs_label()
                && let Some(label) = self.place_label(curves, index, &placed)
            {
                let class = if index == 0 { "name is-yours" } else { "name" };
                drawing.text(class, label.at, LABEL_FONT, label.anchor, &*label.text);
                placed.push(label);
            }
        }
    }

    /// Finds a position for the label of `curves[index]`. It never overlaps a label in `placed`,
    /// and if possible is not truncated and crosses no other named curve.
    fn place_label(
        &self,
        curves: &[CdfCurve<'_>],
        index: usize,
        placed: &[CurveLabel],
    ) -> Option<CurveLabel> {
        let curve = &curves[index];

        let mut fallback = None;
        for attempt in 0..LABEL_QUANTILES.len() {
            // Consecutive curves start at different heights, which spreads their labels out.
            let quantile = LABEL_QUANTILES[(index + attempt) % LABEL_QUANTILES.len()];
            if curve.sample.withholds(Statistic::Quantile(quantile)) {
                continue;
            }

            for side in [Side::Right, Side::Left] {
                let label = self.lay_out_label(curve, quantile, side);
                if placed.iter().any(|other| label.overlaps(other)) {
                    continue;
                }

                let crosses_another = curves.iter().enumerate().any(|(other_index, other)| {
                    other_index != index && other.needs_label() && self.crosses(other, &label)
                });
                if label.text == curve.name && !crosses_another {
                    return Some(label);
                }
                fallback.get_or_insert(label);
            }
        }
        fallback
    }

    fn lay_out_label(&self, curve: &CdfCurve<'_>, quantile: f64, side: Side) -> CurveLabel {
        let on_curve = self.point(curve.sample.quantile(quantile), quantile);
        let space = match side {
            Side::Right => self.right + LABEL_OVERHANG - on_curve.x,
            Side::Left => on_curve.x - self.left,
        };
        let text = ellipsize(&curve.name, LABEL_FONT, space - LABEL_GAP);
        let width = text_width(&text, LABEL_FONT);

        let (anchor, dx, left_of_anchor) = match side {
            Side::Right => (Anchor::Start, LABEL_GAP, 0.0),
            Side::Left => (Anchor::End, -LABEL_GAP, width),
        };
        let at = on_curve.offset(dx, BASELINE_OFFSET);
        let left = at.x - left_of_anchor;

        CurveLabel {
            text,
            at,
            anchor,
            quantile,
            left,
            right: left + width,
        }
    }

    fn crosses(&self, curve: &CdfCurve<'_>, label: &CurveLabel) -> bool {
        let half_height = CLEARANCE / (self.bottom - self.top);
        let x = |fraction: f64| {
            let value = curve.sample.quantile(fraction.clamp(0.0, 1.0));
            self.point(value, 0.0).x
        };

        // A CDF never falls, so it is enough to look at the label's lower and upper edges.
        x(label.quantile - half_height) < label.right
            && label.left < x(label.quantile + half_height)
    }
}

#[derive(Clone, Copy)]
enum Side {
    Left,
    Right,
}

/// A candidate position for the name of a curve.
struct CurveLabel {
    text: String,
    at: Point,
    anchor: Anchor,
    /// The cumulative fraction at whose height the label sits.
    quantile: f64,
    /// The x coordinate at which the text begins, whatever its anchor.
    left: f64,
    right: f64,
}

impl CurveLabel {
    fn overlaps(&self, other: &CurveLabel) -> bool {
        let is_beside = self.right < other.left || other.right < self.left;
        (self.at.y - other.at.y).abs() <= LABEL_FONT && !is_beside
    }
}
