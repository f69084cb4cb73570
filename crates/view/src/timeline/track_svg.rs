//! Renders the timeline of a run as SVG: a band for each term, hatching for outages, labels for notable events, and a
//! tick for each commit. The marker for the current playback position is drawn separately.

use crate::markup::svg::{Anchor, Drawing, Point};
use crate::t;
use crate::timeline::{Milestone, MilestoneKind, TimelineView, WIDTH};

/// The y coordinate of the top of the term bands.
const BAND_TOP: f64 = 22.0;
/// Height of the term bands.
const BAND_HEIGHT: f64 = 20.0;
/// Width below which the timeline omits event labels and ticks.
const MIN_WIDTH_FOR_LABELS: f64 = 420.0;
/// Upper estimate of the average character width in a label.
const CHAR_WIDTH: f64 = 6.7;
/// Upper estimate of the width of a digit in a label.
const DIGIT_WIDTH: f64 = 7.7;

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
    let px = |x: f64| x / WIDTH * width;
    let bar = |x: f64, w: f64| (Point { x, y: BAND_TOP }, (w, BAND_HEIGHT));
    let (at, size) = bar(0.0, width);
    drawing.rectangle("whole", at, size, 6.0);
    for band in &view.bands {
        let (at, size) = bar(px(band.x), px(band.width).max(1.0));
        drawing.rectangle(&["band ", &band.term_class].concat(), at, size, 0.0);
    }
    for outage in &view.downtime {
        let (at, size) = bar(px(outage.start), px(outage.end - outage.start).max(1.0));
        drawing.rectangle("band downtime", at, size, 0.0);
        drawing.rectangle("band nobody", at, size, 0.0);
        let label = t!("player-no-working-leader");
        if size.0 > label.chars().count() as f64 * CHAR_WIDTH + 8.0 {
            let middle = at.offset(size.0 / 2.0, 14.5);
            drawing.text("outage-n", middle, 12.0, Anchor::Middle, label);
        }
    }
    for band in &view.bands {
        // The label goes on the first part of the band that is not hatched.
        let covering = view.downtime.iter().find(|outage| outage.contains(&band.x));
        let from = covering.map_or(band.x, |outage| outage.end);
        let next = view.downtime.iter().find(|outage| outage.start >= from);
        let to = next
            .map_or(f64::MAX, |outage| outage.start)
            .min(band.x + band.width);
        let label = t!("drawing-term", term = band.term);
        if px(to - from) > label.chars().count() as f64 * CHAR_WIDTH + 14.0 {
            let class = ["band-n ", &band.term_class].concat();
            let (at, _) = bar(px(from), 0.0);
            drawing.text(&class, at.offset(8.0, 14.5), 12.0, Anchor::Start, label);
        }
    }
    let is_wide = width >= MIN_WIDTH_FOR_LABELS;
    if is_wide {
        let stretch = crate::markup::number::Fixed(width / WIDTH, 4);
        let transform = format!("translate(0 46) scale({stretch} 6)");
        drawing.transformed_path("ticks", &view.commits, &transform);
    }
    if is_wide && steps.is_empty() {
        for (milestone, x) in placed_labels(&view.milestones, width) {
            let is_bad = milestone.kind == MilestoneKind::Violation;
            let text = milestone_label(milestone.kind);
            draw_label(&mut drawing, (px(milestone.x), x), &[(text, is_bad)]);
        }
    } else {
        for label in step_labels(view, width, steps) {
            let parts = label.parts.iter().map(|(text, is_bad)| (&**text, *is_bad));
            let parts: Vec<_> = parts.collect();
            draw_label(&mut drawing, (label.x, label.start(width)), &parts);
        }
    }
    drawing.into_markup()
}

/// The numbers of one or more steps that are too close to be labeled separately.
struct StepLabel {
    x: f64,
    /// The numbers, grouped by whether their steps break a rule.
    parts: Vec<(String, bool)>,
}

impl StepLabel {
    fn width(&self) -> f64 {
        let chars: usize = self.parts.iter().map(|(text, _)| text.len() + 1).sum();
        11.0 + (chars - 1) as f64 * CHAR_WIDTH
    }

    /// Puts the numbers of `earlier` in front of these.
    fn prepend(&mut self, earlier: &StepLabel) {
        for (text, breaks_rule) in earlier.parts.iter().rev() {
            match self.parts.first_mut().filter(|part| part.1 == *breaks_rule) {
                Some((first, _)) => *first = format!("{text} {first}"),
                None => self.parts.insert(0, (text.clone(), *breaks_rule)),
            }
        }
    }

    /// Returns the left edge. A label that does not fit to the right of its line goes to the left.
    fn start(&self, timeline_width: f64) -> f64 {
        if self.x + self.width() > timeline_width {
            self.x - self.width()
        } else {
            self.x
        }
    }
}

/// Returns a label for each step, and merges those that would overlap.
fn step_labels(view: &TimelineView, width: f64, steps: &[StepMarker]) -> Vec<StepLabel> {
    let span_us = view.end_us.saturating_sub(view.start_us).max(1) as f64;
    let mut labels: Vec<StepLabel> = Vec::new();
    for (step, number) in steps.iter().zip(1_u32..) {
        let mut label = StepLabel {
            x: step.time_us.saturating_sub(view.start_us) as f64 / span_us * width,
            parts: vec![(number.to_string(), step.breaks_rule)],
        };
        while let Some(last) =
            labels.pop_if(|previous| label.start(width) < previous.start(width) + previous.width())
        {
            label.prepend(&last);
            if last.x + label.width() <= width {
                label.x = last.x;
            }
        }
        labels.push(label);
    }
    labels
}

/// Draws a line at `x` and a label at `label_x`. If the label has moved aside for another, the line
/// ends below that one. Each of the label's `parts` has a flag that makes it red.
fn draw_label(drawing: &mut Drawing, (x, label_x): (f64, f64), parts: &[(&str, bool)]) {
    let has_bad_part = parts.iter().any(|(_, is_bad)| *is_bad);
    let class = if has_bad_part { "beat is-bad" } else { "beat" };
    let top = if label_x > x { 16.0 } else { 3.0 };
    drawing.group(class, |drawing| {
        drawing.line("beat-line", Point { x, y: top }, Point { x, y: BAND_TOP });
        let mut at = Point {
            x: label_x + 7.0,
            y: 13.0,
        };
        for &(text, is_bad) in parts {
            let class = if is_bad { "beat-n is-bad" } else { "beat-n" };
            drawing.text(class, at, 12.0, Anchor::Start, text);
            // A space is about half as wide as a digit.
            let spaces = text.matches(' ').count() as f64;
            at.x += (text.len() as f64 - spaces / 2.0 + 0.7) * DIGIT_WIDTH;
        }
    });
}

/// Chooses the event labels that fit without overlapping, preferring the more important ones.
/// Returns them with their x coordinates, from left to right.
fn placed_labels(milestones: &[Milestone], width: f64) -> Vec<(Milestone, f64)> {
    let mut order: Vec<Milestone> = milestones.to_vec();
    order.sort_by_key(|milestone| std::cmp::Reverse(milestone.kind));
    let mut placed: Vec<(Milestone, f64, f64)> = Vec::new();
    for milestone in order {
        let mut from = milestone.x / WIDTH * width;
        // The label of a short partition would otherwise hide that it has ended.
        if milestone.kind == MilestoneKind::Heal
            && let Some((.., end)) = placed.iter().find(|(other, start, end)| {
                other.kind == MilestoneKind::Partition && (*start..*end).contains(&from)
            })
        {
            from = *end;
        }
        let chars = milestone_label(milestone.kind).chars().count() as f64;
        let to = from + 7.0 + chars * CHAR_WIDTH + 4.0;
        let is_free = placed.iter().all(|(_, a, b)| to <= *a || from >= *b);
        if is_free && to <= width {
            let position = placed.partition_point(|(_, start, _)| *start < from);
            placed.insert(position, (milestone, from, to));
        }
    }
    placed
        .into_iter()
        .map(|(milestone, x, _)| (milestone, x))
        .collect()
}

/// Returns the index of the event whose label is at (`x`, `y`) on a timeline of the given width.
pub fn milestone_at(view: &TimelineView, width: f64, (x, y): (f64, f64)) -> Option<u64> {
    if y >= BAND_TOP || width < MIN_WIDTH_FOR_LABELS {
        return None;
    }
    let mut placed = placed_labels(&view.milestones, width).into_iter().rev();
    let found = placed.find(|(milestone, from)| {
        let chars = milestone_label(milestone.kind).chars().count() as f64;
        (from - 4.0..from + 11.0 + chars * CHAR_WIDTH).contains(&x)
    });
    found.map(|(milestone, _)| milestone.number)
}

/// Returns the label of a milestone.
fn milestone_label(kind: MilestoneKind) -> &'static str {
    match kind {
        MilestoneKind::FirstLeader => t!("player-first-leader"),
        MilestoneKind::Crash => t!("player-crash"),
        MilestoneKind::Election => t!("player-election"),
        MilestoneKind::Restart => t!("player-restart"),
        MilestoneKind::Partition => t!("player-network-cut"),
        MilestoneKind::Heal => t!("player-network-healed"),
        MilestoneKind::Violation => t!("player-violation"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;
    use crate::timeline::TimelineBuilder;

    const TEXT: &str = "servers 5\nclient pause 20ms\nat 1s crash leader\nat 2s restart down\n\
                        at 3s partition 1 2 | rest\nat 4s heal\nuntil 5s\n";

    #[test]
    fn labels_do_not_overlap_and_hit_test_finds_their_event() {
        let run = run_of(TEXT, 5_000_000);
        let view = TimelineBuilder::default().update(&run, 0);
        for width in [420.0, 816.0, 1_500.0] {
            let placed = placed_labels(&view.milestones, width);
            assert!(placed.len() >= 2, "{width}: {placed:?}");
            for pair in placed.windows(2) {
                let chars = milestone_label(pair[0].0.kind).len() as f64;
                assert!(
                    pair[0].1 + 7.0 + chars * CHAR_WIDTH + 2.0 <= pair[1].1,
                    "{placed:?}"
                );
            }
            for (milestone, x) in &placed {
                assert_eq!(
                    milestone_at(&view, width, (x + 9.0, 8.0)),
                    Some(milestone.number)
                );
            }
        }
        assert!(draw(&view, 816.0, &[]).contains(">crash<"));
        assert!(!draw(&view, 300.0, &[]).contains(">crash<"));
    }

    #[test]
    fn short_partition_keeps_both_labels() {
        let text = "servers 5\nat 3s partition 5 | rest\nat 3050ms heal\nuntil 5s\n";
        let view = TimelineBuilder::default().update(&run_of(text, 5_000_000), 0);
        let text = draw(&view, 816.0, &[]);
        assert!(text.contains(">partition<") && text.contains(">healed<"));
    }

    #[test]
    fn counterexample_steps_replace_event_labels() {
        let run = run_of(TEXT, 5_000_000);
        let view = TimelineBuilder::default().update(&run, 0);
        let steps = [1_000_000, 2_000_000].map(|time_us| StepMarker {
            time_us,
            breaks_rule: time_us > 1_000_000,
        });
        let text = draw(&view, 816.0, &steps);
        assert!(text.contains(">1<") && text.contains("is-bad") && !text.contains(">crash<"));
        assert!(draw(&view, 220.0, &steps).contains(">2<"));
        let close = [1_000_000, 1_001_000, 2_000_000].map(|time_us| StepMarker {
            time_us,
            breaks_rule: false,
        });
        let text = draw(&view, 816.0, &close);
        assert!(text.contains(">1 2<") && text.contains(">3<"));
        let failing = [1_000_000, 1_001_000, 1_002_000].map(|time_us| StepMarker {
            time_us,
            breaks_rule: time_us > 1_001_000,
        });
        let text = draw(&view, 816.0, &failing);
        let red = text.split_once("beat-n is-bad").unwrap().1;
        assert!(text.contains(">1 2<") && red.contains(">3<") && !red.contains(">1 2<"));
    }
}
