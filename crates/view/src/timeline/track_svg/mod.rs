//! Renders the timeline of a run as SVG: bands for the terms that had a leader, hatching for
//! outages, labels for notable events, and ticks for commits. The playhead is drawn separately.

mod labels;

pub use self::labels::milestone_at;
use self::labels::{label_milestones, label_steps};
use crate::markup::number::Fixed;
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::t;
use crate::timeline::{TimelineView, WIDTH};

/// The y coordinate of the top of the term bands.
const BAND_TOP: f64 = 22.0;
/// Height of the term bands.
const BAND_HEIGHT: f64 = 20.0;
const CORNER_RADIUS: f64 = 6.0;
/// Distance from the top of a band to the baseline of its label.
const BAND_BASELINE: f64 = 14.5;
/// Offset of a term's label from the start of its band's first unhatched part.
const TERM_INDENT: f64 = 8.0;
/// Space that a term band, and an outage, needs beside its label.
const TERM_PADDING: f64 = 14.0;
const OUTAGE_PADDING: f64 = 8.0;

/// The y coordinate of the top of the commit ticks, and their height.
const TICK_TOP: u8 = 46;
const TICK_HEIGHT: u8 = 6;

/// Width below which the timeline omits event labels and ticks.
const MIN_WIDTH_FOR_LABELS: f64 = 420.0;

const FONT_SIZE: f64 = 12.0;
/// Upper estimate of the average character width in a label.
const CHAR_WIDTH: f64 = 6.7;

/// A step of a counterexample, shown as a numbered marker on the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct StepMarker {
    /// Time of the step, in microseconds.
    pub time_us: u64,
    /// Whether this step breaks a disabled rule.
    pub breaks_rule: bool,
}

/// Renders the timeline at the given width, without the playhead. If there are any `steps`, their
/// numbers replace the event labels.
pub fn draw(view: &TimelineView, width: f64, steps: &[StepMarker]) -> String {
    let mut drawing = Drawing::default();
    let corner = Point {
        x: 0.0,
        y: BAND_TOP,
    };
    drawing.rectangle("whole", corner, (width, BAND_HEIGHT), CORNER_RADIUS);
    draw_terms(&mut drawing, view, width);
    draw_outages(&mut drawing, view, width);
    let has_term = label_terms(&mut drawing, view, width);
    label_outages(&mut drawing, view, width, has_term);

    let is_wide = width >= MIN_WIDTH_FOR_LABELS;
    if is_wide {
        draw_commits(&mut drawing, view, width);
    }

    if is_wide && steps.is_empty() {
        label_milestones(&mut drawing, view, width);
    } else {
        label_steps(&mut drawing, view, width, steps);
    }
    drawing.into_markup()
}

fn to_px(units: f64, width: f64) -> f64 {
    units / WIDTH * width
}

fn band_corner(x: f64, width: f64) -> Point {
    Point {
        x: to_px(x, width),
        y: BAND_TOP,
    }
}

fn text_width(text: &str) -> f64 {
    text.chars().count() as f64 * CHAR_WIDTH
}

fn draw_terms(drawing: &mut Drawing, view: &TimelineView, width: f64) {
    for band in &view.bands {
        let class = ["band ", &band.term_class].concat();
        let size = (to_px(band.width, width).max(1.0), BAND_HEIGHT);
        drawing.rectangle(&class, band_corner(band.x, width), size, 0.0);
    }
}

fn draw_outages(drawing: &mut Drawing, view: &TimelineView, width: f64) {
    for outage in &view.downtime {
        let corner = band_corner(outage.start, width);
        let length = to_px(outage.end - outage.start, width).max(1.0);
        drawing.rectangle("band downtime", corner, (length, BAND_HEIGHT), 0.0);
        drawing.rectangle("band nobody", corner, (length, BAND_HEIGHT), 0.0);
    }
}

/// Labels the outages that have room. Unless the bar `has_term`, the label of a term, it must not
/// read only "no working leader" beside a leader that works or that lacks a quorum.
fn label_outages(drawing: &mut Drawing, view: &TimelineView, width: f64, has_term: bool) {
    let Some(last) = view.downtime.last() else {
        return;
    };
    if !has_term && last.end < view.frontier {
        return;
    }

    for outage in &view.downtime {
        let label = match view.term_without_quorum {
            Some(term) if !has_term && outage == last => t!("player-term-without-quorum", term),
            _ => t!("player-no-working-leader").to_owned(),
        };
        let length = to_px(outage.end - outage.start, width);
        if length > text_width(&label) + OUTAGE_PADDING {
            let middle = band_corner(outage.start, width).offset(length / 2.0, BAND_BASELINE);
            drawing.text("outage-n", middle, FONT_SIZE, Anchor::Middle, &label);
        }
    }
}

/// Labels each term on the first part of its band that is not hatched, if there is room. Returns
/// whether any had room.
fn label_terms(drawing: &mut Drawing, view: &TimelineView, width: f64) -> bool {
    let mut has_label = false;
    for band in &view.bands {
        let covering_outage = view.downtime.iter().find(|outage| outage.contains(&band.x));
        let from = covering_outage.map_or(band.x, |outage| outage.end);
        let next_outage = view.downtime.iter().find(|outage| outage.start >= from);
        let to = next_outage
            .map_or(f64::MAX, |outage| outage.start)
            .min(band.x + band.width);

        let label = t!("drawing-term", term = band.term);
        if to_px(to - from, width) > text_width(&label) + TERM_PADDING {
            let class = ["band-n ", &band.term_class].concat();
            let at = band_corner(from, width).offset(TERM_INDENT, BAND_BASELINE);
            drawing.text(&class, at, FONT_SIZE, Anchor::Start, label);
            has_label = true;
        }
    }
    has_label
}

fn draw_commits(drawing: &mut Drawing, view: &TimelineView, width: f64) {
    // The ticks are in timeline units and of height 1. Move them below the bands, and stretch them.
    let stretch = Fixed(width / WIDTH, 4);
    let transform = format!("translate(0 {TICK_TOP}) scale({stretch} {TICK_HEIGHT})");
    drawing.transformed_path("ticks", &view.commits, &transform);
}
