//! Sprites of an animated SVG, and the CSS keyframes that show, hide and move them.

use std::fmt::Write as _;

use super::super::{Point, translate};
use crate::fixed::{Fixed, tenths};

/// Tolerance for dropping a keyframe that interpolation would reproduce, in CSS pixels.
const CLOSE: f64 = 0.3;
const VISIBLE: &str = "visibility:visible";
const HIDDEN: &str = "visibility:hidden";

/// A piece of markup with its visibility intervals and its motion.
pub(super) struct Seen {
    /// Identifies the appearance. Parts with the same key can reuse this sprite.
    key: String,
    /// Key of the part that last used this sprite.
    pub(super) who: String,
    /// The element's markup, or the opening tags for a group.
    markup: String,
    /// Intervals during which the sprite is visible, in milliseconds.
    shown: Vec<(f64, f64)>,
    /// Keyframes with their times in milliseconds. Empty if the sprite has no position of its own.
    way: Vec<(f64, Place)>,
    /// Child sprites, if this is a group.
    pub(super) inside: Vec<Seen>,
}

/// The animated properties of a sprite at one keyframe.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Place {
    /// Position and opacity.
    At(Point, f64),
    /// Elapsed fraction of the election timeout ring.
    Ring(f64),
}

impl Seen {
    /// Returns a free sprite with this key, or inserts a new one at `cursor`. Moves `cursor` past
    /// the result, so that new sprites keep their drawing order.
    pub(super) fn among<'a>(
        all: &'a mut Vec<Seen>,
        place: &mut usize,
        key: &str,
        markup: &str,
        is_free: impl Fn(&Seen) -> bool,
    ) -> &'a mut Seen {
        let found = all.iter().position(|one| one.key == key && is_free(one));
        let at = found.unwrap_or_else(|| {
            let new = Seen {
                key: key.to_owned(),
                who: String::new(),
                markup: markup.to_owned(),
                shown: Vec::new(),
                way: Vec::new(),
                inside: Vec::new(),
            };
            all.insert(*place, new);
            *place
        });
        *place = at + 1;
        &mut all[at]
    }

    /// Returns the end of the last visible interval, in milliseconds.
    pub(super) fn until(&self) -> f64 {
        self.shown.last().map_or(0.0, |(_, until)| *until)
    }

    pub(super) fn show(&mut self, (from, until): (f64, f64)) {
        match self.shown.last_mut() {
            Some((_, end)) if *end >= from => *end = until,
            _ => self.shown.push((from, until)),
        }
    }

    /// Adds a keyframe, and drops the previous one if linear interpolation reproduces it.
    pub(super) fn go(&mut self, at_ms: f64, place: Place) {
        let begun = self.shown.last().map_or(0.0, |(from, _)| *from);
        if let [.., (before_ms, before), (last_ms, last)] = self.way.as_slice()
            && *before_ms >= begun
            && last_ms > before_ms
        {
            let part = (last_ms - before_ms) / (at_ms - before_ms);
            if before.towards(place, part).is_close_to(*last) {
                self.way.pop();
            }
        }
        if self.way.last() != Some(&(at_ms, place)) {
            self.way.push((at_ms, place));
        }
    }

    /// Appends the sprite's SVG to `to` and its animation to `sheet`. A stationary sprite needs no
    /// animation if it is visible exactly when its parent is.
    pub(super) fn write(&self, around: &[(f64, f64)], sheet: &mut Sheet, to: &mut String) {
        let (tag, rest) = self.markup.split_once(' ').unwrap_or((&self.markup, ""));
        to.push_str(tag);
        let is_seen_first = self.shown.first().is_some_and(|it| it.0 == 0.0);
        let is_moving = self.way.iter().any(|(_, place)| *place != self.way[0].1);
        let rest = if is_moving || self.shown != around {
            if !is_seen_first {
                to.push_str(" visibility=\"hidden\"");
            }
            let rule = sheet.rule(
                self.frames(sheet.length_ms, is_seen_first),
                !self.way.is_empty(),
            );
            rest.replacen("class=\"", &format!("class=\"{}{rule} ", sheet.name), 1)
        } else {
            rest.to_owned()
        };
        // Static attributes for renderers that do not animate, and for still images.
        match self.way.first() {
            Some((_, Place::At(at, _))) => {
                let _ = write!(to, " transform=\"{}\"", translate(*at));
            }
            Some((_, Place::Ring(gone))) => {
                let gone = Fixed(*gone, 3);
                let _ = write!(
                    to,
                    " pathLength=\"1\" stroke-dasharray=\"1\" stroke-dashoffset=\"{gone}\""
                );
            }
            None => {}
        }
        let _ = write!(to, " {rest}");
        for inner in &self.inside {
            inner.write(&self.shown, sheet, to);
        }
        for _ in self.markup.matches("<g ") {
            to.push_str("</g>");
        }
    }

    /// Returns the body of the `@keyframes` rule for the sprite's visibility and motion.
    fn frames(&self, length_ms: f64, is_seen_first: bool) -> String {
        let (mut frames, mut last) = (String::new(), -1.0);
        let mut frame = |at_ms: f64, declaration: &[&str]| {
            // Keyframe offsets must be distinct, so a jump takes 0.01% of the animation.
            last = (at_ms / length_ms * 100.0).max(last + 0.01).min(100.0);
            let _ = write!(frames, "{}%{{{}}}", Fixed(last, 2), declaration.join(";"));
        };
        for &(from, until) in &self.shown {
            let then = if until < length_ms { HIDDEN } else { VISIBLE };
            let way = self.way.iter();
            let way = way.filter(|(at_ms, _)| (from..=until).contains(at_ms));
            let way: Vec<(f64, String)> =
                way.map(|(at_ms, at)| (*at_ms, at.declaration())).collect();
            let [(_, first), between @ .., (_, end)] = way.as_slice() else {
                frame(from, &[VISIBLE]);
                frame(until, &[then]);
                continue;
            };
            // Moving sprites use linear timing, so an explicit keyframe must keep them hidden until
            // now.
            if from > 0.0 {
                frame(from, &[HIDDEN]);
            }
            frame(from, &[VISIBLE, first]);
            for (at_ms, place) in between {
                frame(*at_ms, &[place]);
            }
            frame(until, &[then, end]);
        }
        if is_seen_first && self.until() < length_ms {
            frame(length_ms, &[HIDDEN]);
        }
        frames
    }
}

impl Place {
    fn towards(self, there: Place, part: f64) -> Place {
        let between = |a: f64, b: f64| a + (b - a) * part;
        match (self, there) {
            (Place::At(from, seen), Place::At(to, then)) => {
                Place::At(from.towards(to, part), between(seen, then))
            }
            (Place::Ring(from), Place::Ring(to)) => Place::Ring(between(from, to)),
            _ => there,
        }
    }

    fn is_close_to(self, other: Place) -> bool {
        match (self, other) {
            (Place::At(a, seen), Place::At(b, then)) => {
                a.distance(b) < CLOSE && (seen - then).abs() < 0.02
            }
            (Place::Ring(a), Place::Ring(b)) => (a - b).abs() < 0.002,
            _ => false,
        }
    }

    /// Formats the keyframe as CSS declarations.
    fn declaration(self) -> String {
        match self {
            Place::At(at, seen) => {
                let mut declaration =
                    format!("transform:translate({}px,{}px)", tenths(at.x), tenths(at.y));
                if seen < 1.0 {
                    let _ = write!(declaration, ";opacity:{}", Fixed(seen, 2));
                }
                declaration
            }
            Place::Ring(gone) => format!("stroke-dashoffset:{}", Fixed(gone, 3)),
        }
    }
}

/// The CSS animation rules of a recording. Sprites with identical keyframes share a rule.
pub(super) struct Sheet {
    name: &'static str,
    length_ms: f64,
    /// The keyframes and timing-function declaration of each rule.
    rules: Vec<(String, &'static str)>,
}

impl Sheet {
    pub(super) fn new(name: &'static str, length_ms: f64) -> Sheet {
        Sheet {
            name,
            length_ms,
            rules: Vec::new(),
        }
    }

    fn rule(&mut self, frames: String, slides: bool) -> usize {
        let timing = if slides {
            ";animation-timing-function:linear"
        } else {
            ""
        };
        let known = self.rules.iter().position(|(it, _)| *it == frames);
        known.unwrap_or_else(|| {
            self.rules.push((frames, timing));
            self.rules.len() - 1
        })
    }

    /// Renders the style sheet. Under `prefers-reduced-motion`, the animation is paused at
    /// `still_frame_ms`.
    pub(super) fn into_text(self, rest_ms: f64) -> String {
        if self.rules.is_empty() {
            return String::new();
        }
        let (name, seconds) = (self.name, Fixed(self.length_ms / 1_000.0, 2));
        let mut text = format!(":where(.film *){{animation:{seconds}s step-end infinite}}\n");
        for (rule, (frames, timing)) in self.rules.iter().enumerate() {
            let _ = writeln!(
                text,
                "@keyframes {name}{rule}{{{frames}}}.{name}{rule}{{animation-name:{name}{rule}{timing}}}"
            );
        }
        let _ = writeln!(
            text,
            "@media (prefers-reduced-motion:reduce){{.film *{{animation-play-state:paused;animation-delay:-{}s}}}}",
            Fixed(rest_ms / 1_000.0, 2)
        );
        text
    }
}
