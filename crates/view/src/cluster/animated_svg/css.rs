//! Writes the `@keyframes` rules and the style sheet of an animated SVG.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::markup::number::Fixed;

/// The time that a jump takes, as a percentage of the animation. Keyframe offsets must be distinct.
const MIN_STEP_PERCENT: f64 = 0.01;

const VISIBLE: &str = "visibility:visible";
pub(super) const HIDDEN: &str = "visibility:hidden";

/// A builder for the body of one `@keyframes` rule.
pub(super) struct FrameWriter {
    pub(super) text: String,
    duration_ms: f64,
    /// The offset of the last frame, in percent. Negative before the first.
    last_percent: f64,
}

impl FrameWriter {
    pub(super) fn new(duration_ms: f64) -> FrameWriter {
        FrameWriter {
            text: String::new(),
            duration_ms,
            last_percent: -1.0,
        }
    }

    pub(super) fn push(&mut self, at_ms: f64, declarations: &[&str]) {
        let percent = (at_ms / self.duration_ms * 100.0)
            .max(self.last_percent + MIN_STEP_PERCENT)
            .min(100.0);
        let _ = write!(
            self.text,
            "{}%{{{}}}",
            Fixed(percent, 2),
            declarations.join(";")
        );
        self.last_percent = percent;
    }

    /// Adds the frames for one visible interval. `motion` has the time and the declarations of each
    /// keyframe in it.
    pub(super) fn push_interval(&mut self, from_ms: f64, until_ms: f64, motion: &[(f64, String)]) {
        let final_visibility = if until_ms < self.duration_ms {
            HIDDEN
        } else {
            VISIBLE
        };
        let [(_, first), between @ .., (_, last)] = motion else {
            self.push(from_ms, &[VISIBLE]);
            self.push(until_ms, &[final_visibility]);
            return;
        };

        // Moving sprites use linear timing, so an explicit keyframe must keep them hidden until
        // now.
        if from_ms > 0.0 {
            self.push(from_ms, &[HIDDEN]);
        }

        self.push(from_ms, &[VISIBLE, first]);
        for (at_ms, declarations) in between {
            self.push(*at_ms, &[declarations]);
        }
        self.push(until_ms, &[final_visibility, last]);
    }
}

/// The CSS animation rules of a recording. Sprites with identical keyframes share a rule.
pub(super) struct AnimationSheet {
    pub(super) name: &'static str,
    pub(super) duration_ms: f64,
    /// The time of the frame for reduced motion, and for renderers that do not animate.
    pub(super) still_ms: f64,
    /// The keyframes and timing-function declaration of each rule.
    rules: Vec<(String, &'static str)>,
    /// The position in `rules` of the rule with these keyframes.
    positions: BTreeMap<String, usize>,
}

impl AnimationSheet {
    pub(super) fn new(name: &'static str, duration_ms: f64, still_ms: f64) -> AnimationSheet {
        AnimationSheet {
            name,
            duration_ms,
            still_ms,
            rules: Vec::new(),
            positions: BTreeMap::new(),
        }
    }

    pub(super) fn find_or_add_rule(&mut self, frames: String, is_interpolated: bool) -> usize {
        let timing = if is_interpolated {
            ";animation-timing-function:linear"
        } else {
            ""
        };
        *self.positions.entry(frames).or_insert_with_key(|frames| {
            self.rules.push((frames.clone(), timing));
            self.rules.len() - 1
        })
    }

    /// Renders the style sheet. Under `prefers-reduced-motion`, the animation is paused at
    /// the still frame.
    pub(super) fn into_css(self) -> String {
        if self.rules.is_empty() {
            return String::new();
        }

        let name = self.name;
        let seconds = Fixed(self.duration_ms / 1_000.0, 2);
        let mut text = format!(":where(.animation *){{animation:{seconds}s step-end infinite}}\n");
        for (rule, (frames, timing)) in self.rules.iter().enumerate() {
            let _ = writeln!(
                text,
                "@keyframes {name}{rule}{{{frames}}}.{name}{rule}{{animation-name:{name}{rule}{timing}}}"
            );
        }

        let _ = writeln!(
            text,
            "@media (prefers-reduced-motion:reduce){{.animation *{{animation-play-state:paused;animation-delay:-{}s}}}}",
            Fixed(self.still_ms / 1_000.0, 2)
        );
        text
    }
}
