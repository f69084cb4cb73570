//! Lays out the labels above the timeline's bands: the names of notable events, or the numbers of a
//! counterexample's steps.
//!
//! Where two names would overlap, the less important one is usually left out. Numbers are merged
//! into one label instead.

use std::borrow::Cow;

use raftworks_sim::sort_by_rank;

use super::{BAND_TOP, CHAR_WIDTH, FONT_SIZE, MIN_WIDTH_FOR_LABELS, StepMarker, text_width, to_px};
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::t;
use crate::timeline::{Milestone, MilestoneKind, TimelineView};

/// Space before and after the text of an event label, and their sum.
const LABEL_INDENT: f64 = 7.0;
const LABEL_MARGIN: f64 = 4.0;
const LABEL_PADDING: f64 = LABEL_INDENT + LABEL_MARGIN;
const LABEL_BASELINE: f64 = 13.0;
/// The y coordinate of the top of an event's line, and of a line that ends below another label.
const LINE_TOP: f64 = 3.0;
const SHORT_LINE_TOP: f64 = 16.0;
/// Upper estimate of the width of a digit in a label.
const DIGIT_WIDTH: f64 = 7.7;
/// Gap between the parts of a label, in digit widths.
const PART_GAP_DIGITS: f64 = 0.7;

pub(super) fn label_milestones(drawing: &mut Drawing, view: &TimelineView, width: f64) {
    for label in placed_labels(&view.milestones, width) {
        let Milestone { x, kind, .. } = label.milestone;
        let part = LabelPart {
            text: milestone_label(kind).into(),
            is_bad: kind == MilestoneKind::Violation,
        };
        draw_label(drawing, to_px(x, width), label.left, &[part]);
    }
}

pub(super) fn label_steps(
    drawing: &mut Drawing,
    view: &TimelineView,
    width: f64,
    steps: &[StepMarker],
) {
    for label in step_labels(view, width, steps) {
        draw_label(drawing, label.x, label.start(width), &label.parts);
    }
}

/// A piece of a label that has one color.
#[derive(Clone)]
struct LabelPart {
    text: Cow<'static, str>,
    /// Whether the text is red.
    is_bad: bool,
}

/// The label of a milestone, and its horizontal extent in pixels.
#[derive(Clone, Copy, Debug)]
struct PlacedLabel {
    milestone: Milestone,
    left: f64,
    right: f64,
}

/// The numbers of one or more steps that are too close to be labeled separately.
struct StepLabel {
    x: f64,
    /// The numbers, grouped by whether their steps break a rule.
    parts: Vec<LabelPart>,
}

impl StepLabel {
    fn width(&self) -> f64 {
        let chars: usize = self.parts.iter().map(|part| part.text.len()).sum();
        let gaps = self.parts.len() - 1;
        LABEL_PADDING + (chars + gaps) as f64 * CHAR_WIDTH
    }

    /// Puts the numbers of `earlier` in front of these.
    fn prepend(&mut self, earlier: &StepLabel) {
        for part in earlier.parts.iter().rev() {
            match self.parts.first_mut() {
                Some(first) if first.is_bad == part.is_bad => {
                    first.text = format!("{} {}", part.text, first.text).into();
                }
                _ => self.parts.insert(0, part.clone()),
            }
        }
    }

    /// Returns the left edge. A label that does not fit to the right of its line goes to the left,
    /// but not past the start of the timeline.
    fn start(&self, timeline_width: f64) -> f64 {
        if self.x + self.width() > timeline_width {
            (self.x - self.width()).max(0.0)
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
            parts: vec![LabelPart {
                text: number.to_string().into(),
                is_bad: step.breaks_rule,
            }],
        };

        // Merging widens the label, which can make it overlap the one before as well.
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
/// ends below that one.
fn draw_label(drawing: &mut Drawing, x: f64, label_x: f64, parts: &[LabelPart]) {
    let has_bad_part = parts.iter().any(|part| part.is_bad);
    let class = if has_bad_part { "beat is-bad" } else { "beat" };
    drawing.group(class, |drawing| {
        let top = if label_x > x {
            SHORT_LINE_TOP
        } else {
            LINE_TOP
        };
        drawing.line("beat-line", Point { x, y: top }, Point { x, y: BAND_TOP });

        let mut at = Point {
            x: label_x + LABEL_INDENT,
            y: LABEL_BASELINE,
        };
        for part in parts {
            let text: &str = &part.text;
            let class = if part.is_bad {
                "beat-n is-bad"
            } else {
                "beat-n"
            };
            drawing.text(class, at, FONT_SIZE, Anchor::Start, text);

            // A space is about half as wide as a digit.
            let spaces = text.matches(' ').count() as f64;
            at.x += (text.len() as f64 - spaces / 2.0 + PART_GAP_DIGITS) * DIGIT_WIDTH;
        }
    });
}

/// Chooses the event labels that fit without overlapping, preferring the more important ones.
/// Returns them from left to right.
fn placed_labels(milestones: &[Milestone], width: f64) -> Vec<PlacedLabel> {
    let mut by_importance = milestones.to_vec();
    sort_by_rank(&mut by_importance, |milestone| {
        (u64::MAX - milestone.kind as u64, 0)
    });

    let mut placed: Vec<PlacedLabel> = Vec::new();
    for milestone in by_importance {
        let left = label_left(milestone, &placed, width);
        let text = milestone_label(milestone.kind);
        let right = left + LABEL_INDENT + text_width(text) + LABEL_MARGIN;
        let is_free = placed
            .iter()
            .all(|other| right <= other.left || left >= other.right);
        if is_free && right <= width {
            let index = placed.partition_point(|other| other.left < left);
            placed.insert(
                index,
                PlacedLabel {
                    milestone,
                    left,
                    right,
                },
            );
        }
    }
    placed
}

/// Returns the left edge of a milestone's label, in pixels.
fn label_left(milestone: Milestone, placed: &[PlacedLabel], width: f64) -> f64 {
    let x = to_px(milestone.x, width);
    if milestone.kind != MilestoneKind::Heal {
        return x;
    }

    // The label of a short partition would otherwise hide that it has ended.
    let covering_partition = placed.iter().find(|other| {
        other.milestone.kind == MilestoneKind::Partition && (other.left..other.right).contains(&x)
    });
    covering_partition.map_or(x, |partition| partition.right)
}

/// Returns the index of the event whose label is at (`x`, `y`) on a timeline of the given width.
pub fn milestone_at(view: &TimelineView, width: f64, (x, y): (f64, f64)) -> Option<u64> {
    if y >= BAND_TOP || width < MIN_WIDTH_FOR_LABELS {
        return None;
    }

    let is_hit = |label: &PlacedLabel| {
        let text = milestone_label(label.milestone.kind);
        let right = label.left + LABEL_PADDING + text_width(text);
        (label.left - LABEL_MARGIN..right).contains(&x)
    };
    placed_labels(&view.milestones, width)
        .into_iter()
        .rfind(is_hit)
        .map(|label| label.milestone.number)
}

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
    use crate::timeline::track_svg::draw;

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
                let chars = milestone_label(pair[0].milestone.kind).len() as f64;
                assert!(
                    pair[0].left + LABEL_INDENT + chars * CHAR_WIDTH + 2.0 <= pair[1].left,
                    "{placed:?}"
                );
            }
            for label in &placed {
                assert_eq!(
                    milestone_at(&view, width, (label.left + 9.0, 8.0)),
                    Some(label.milestone.number)
                );
            }
        }
        assert!(draw(&view, 816.0, &[]).contains(">crash<"));
        assert!(!draw(&view, 300.0, &[]).contains(">crash<"));
    }

    #[test]
    fn step_labels_start_within_a_narrow_timeline() {
        let view = TimelineBuilder::default().update(&run_of(TEXT, 5_000_000), 0);
        let steps: Vec<StepMarker> = (1..=9)
            .map(|number| StepMarker {
                time_us: 1_000_000 + number * 100_000,
                breaks_rule: number == 8,
            })
            .collect();

        for width in [60.0, 95.0, 150.0] {
            for label in step_labels(&view, width, &steps) {
                assert!(label.start(width) >= 0.0, "{width}");
            }
        }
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
