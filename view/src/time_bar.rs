//! Renders the timeline as SVG, in CSS pixels: a band for each term, labels for notable events, and
//! a tick for each commit.

use crate::picture::Point;
use crate::picture::svg::{Anchor, Drawing};
use crate::t;
use crate::timeline::{Beat, BeatKind, TimelineView, WIDTH};
use crate::words;

/// The y coordinate of the top of the term bands.
const TOP: f64 = 22.0;
/// Height of the term bands.
const HIGH: f64 = 20.0;
/// Width below which the timeline omits labels and ticks.
const NARROW: f64 = 420.0;
/// Upper estimate of the average character width in a label.
const LETTER: f64 = 6.7;

/// A step of a counterexample, shown as a numbered marker on the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct Step {
    /// Time of the step, in microseconds.
    pub time_us: u64,
    /// Whether a disabled rule would have prevented this step.
    pub guilty: bool,
}

/// Renders the timeline at the given width, without the playhead. If there are any `steps`, their
/// numbers replace the event labels.
pub fn draw(view: &TimelineView, width: f64, steps: &[Step]) -> String {
    let mut drawing = Drawing::default();
    let px = |x: f64| x / WIDTH * width;
    let bar = |x: f64, wide: f64| (Point { x, y: TOP }, (wide, HIGH));
    let (at, size) = bar(0.0, width);
    drawing.rectangle("whole", at, size, 6.0);
    for band in &view.bands {
        let (at, size) = bar(px(band.x), px(band.width).max(1.0));
        let class = if band.led {
            ["band ", &band.term_class].concat()
        } else {
            "band nobody".to_owned()
        };
        drawing.rectangle(&class, at, size, 0.0);
        let name = t!("picture-term", term = band.term);
        if band.led && size.0 > name.chars().count() as f64 * LETTER + 14.0 {
            let class = ["band-n ", &band.term_class].concat();
            drawing.text(&class, at.plus(8.0, 14.5), 12.0, Anchor::Start, name);
        }
    }
    if width < NARROW {
        return drawing.into_text();
    }
    let stretch = crate::fixed::Fixed(width / WIDTH, 4);
    let down = format!("translate(0 46) scale({stretch} 6)");
    drawing.stretched("ticks", &view.commits, &down);
    if steps.is_empty() {
        for (beat, x) in placed(&view.beats, width) {
            let class = if beat.kind == BeatKind::Violation {
                "beat is-bad"
            } else {
                "beat"
            };
            name(&mut drawing, class, x, words::beat(beat.kind));
        }
    } else {
        let whole = view.whole_us.max(1) as f64;
        // Merge numbers that would overlap into one label.
        let mut marks: Vec<(f64, bool, String)> = Vec::new();
        for (place, step) in steps.iter().enumerate() {
            let (x, number) = (step.time_us as f64 / whole * width, (place + 1).to_string());
            match marks.last_mut() {
                Some((at, guilty, text)) if x < *at + 11.0 + text.len() as f64 * LETTER => {
                    *guilty |= step.guilty;
                    text.push(' ');
                    text.push_str(&number);
                }
                _ => marks.push((x, step.guilty, number)),
            }
        }
        for (x, guilty, text) in marks {
            let class = if guilty { "beat is-bad" } else { "beat" };
            name(&mut drawing, class, x, &text);
        }
    }
    drawing.into_text()
}

fn name(drawing: &mut Drawing, class: &str, x: f64, name: &str) {
    drawing.group(class, |drawing| {
        drawing.line("beat-line", Point { x, y: 3.0 }, Point { x, y: TOP });
        let beside = Point {
            x: x + 7.0,
            y: 13.0,
        };
        drawing.text("beat-n", beside, 12.0, Anchor::Start, name);
    });
}

/// Chooses the event labels that fit without overlapping, preferring the more important ones.
/// Returns them with their x coordinates, from left to right.
pub fn placed(beats: &[Beat], width: f64) -> Vec<(Beat, f64)> {
    let mut order: Vec<Beat> = beats.to_vec();
    order.sort_by_key(|beat| std::cmp::Reverse(beat.kind));
    let mut placed: Vec<(Beat, f64, f64)> = Vec::new();
    for beat in order {
        let from = beat.x / WIDTH * width;
        let letters = words::beat(beat.kind).chars().count() as f64;
        let to = from + 7.0 + letters * LETTER + 4.0;
        let is_free = placed.iter().all(|(_, a, b)| to <= *a || from >= *b);
        if is_free && to <= width {
            placed.push((beat, from, to));
        }
    }
    // Non-negative floats sort in the same order as their bit patterns.
    placed.sort_by_key(|(_, x, _)| x.to_bits());
    placed.into_iter().map(|(beat, x, _)| (beat, x)).collect()
}

/// Returns the index of the event whose label is at (`x`, `y`) on a timeline of the given width.
pub fn beat_at(view: &TimelineView, width: f64, (x, y): (f64, f64)) -> Option<u64> {
    if y >= TOP || width < NARROW {
        return None;
    }
    let mut placed = placed(&view.beats, width).into_iter().rev();
    let found = placed.find(|(beat, from)| {
        let letters = words::beat(beat.kind).chars().count() as f64;
        (from - 4.0..from + 11.0 + letters * LETTER).contains(&x)
    });
    found.map(|(beat, _)| beat.number)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;
    use crate::timeline::Chart;

    const TEXT: &str = "servers 5\nclient pause 20ms\nat 1s crash leader\nat 2s restart down\n\
                        at 3s partition 1 2 | rest\nat 4s heal\nuntil 5s\n";

    #[test]
    fn names_never_touch_and_a_click_on_one_finds_its_event() {
        let run = run_of(TEXT, 5_000_000);
        let view = Chart::default().follow(&run, 0);
        for width in [420.0, 816.0, 1_500.0] {
            let placed = placed(&view.beats, width);
            assert!(placed.len() >= 2, "{width}: {placed:?}");
            for pair in placed.windows(2) {
                let letters = words::beat(pair[0].0.kind).len() as f64;
                assert!(
                    pair[0].1 + 7.0 + letters * LETTER + 2.0 <= pair[1].1,
                    "{placed:?}"
                );
            }
            for (beat, x) in &placed {
                assert_eq!(beat_at(&view, width, (x + 9.0, 8.0)), Some(beat.number));
            }
        }
        assert!(draw(&view, 816.0, &[]).contains(">crash<"));
        assert!(!draw(&view, 300.0, &[]).contains(">crash<"));
    }

    #[test]
    fn steps_to_a_violation_take_the_place_of_names() {
        let run = run_of(TEXT, 5_000_000);
        let view = Chart::default().follow(&run, 0);
        let steps = [1_000_000, 2_000_000].map(|time_us| Step {
            time_us,
            guilty: time_us > 1_000_000,
        });
        let text = draw(&view, 816.0, &steps);
        assert!(text.contains(">1<") && text.contains("is-bad") && !text.contains(">crash<"));
        let close = [1_000_000, 1_001_000, 2_000_000].map(|time_us| Step {
            time_us,
            guilty: false,
        });
        let text = draw(&view, 816.0, &close);
        assert!(text.contains(">1 2<") && text.contains(">3<"));
    }
}
