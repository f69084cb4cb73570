//! What was seen in a film, and when; and the rules that show it then and there.

use std::fmt::Write as _;

use super::super::{Point, translate};
use crate::fixed::{Fixed, tenths};

/// A way that is off by less than this is the same, in CSS pixels.
const CLOSE: f64 = 0.3;
const VISIBLE: &str = "visibility:visible";
const HIDDEN: &str = "visibility:hidden";

/// Something that looked the same for a while.
pub(super) struct Seen {
    /// Tells what looks like this from all others.
    key: String,
    /// The part of the picture that looked like this last.
    pub(super) who: String,
    /// Its markup; of a group, the tag that begins it.
    markup: String,
    /// From when to when it was seen, in milliseconds.
    shown: Vec<(f64, f64)>,
    /// Where it was when, if it moves.
    way: Vec<(f64, Place)>,
    /// What is in it, if it is a group.
    pub(super) inside: Vec<Seen>,
}

/// Where something is that moves.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Place {
    /// At a point, and how much of it can be seen.
    At(Point, f64),
    /// So much of a ring is gone.
    Ring(f64),
}

impl Seen {
    /// One with this key that is free, or a new one right after the one before.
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

    /// When it was seen last.
    pub(super) fn until(&self) -> f64 {
        self.shown.last().map_or(0.0, |(_, until)| *until)
    }

    pub(super) fn show(&mut self, (from, until): (f64, f64)) {
        match self.shown.last_mut() {
            Some((_, end)) if *end >= from => *end = until,
            _ => self.shown.push((from, until)),
        }
    }

    /// It is there now. What lies on the way between two places needs no words.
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

    /// Writes it as SVG, and its motion as a rule.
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
        // Where it is when nothing moves.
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

    /// When it is seen, and where it is then, as keyframes.
    fn frames(&self, length_ms: f64, is_seen_first: bool) -> String {
        let (mut frames, mut last) = (String::new(), -1.0);
        let mut frame = |at_ms: f64, declaration: &[&str]| {
            // No two frames are one: a jump takes a hundredth of a percent.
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
            // What moves does not appear by steps: until now it was hidden.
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

    /// As a declaration, after others.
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

/// The rules that move a film. What moves alike has one.
pub(super) struct Sheet {
    name: &'static str,
    length_ms: f64,
    /// Keyframes, and how the time between them passes.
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

    /// All of it. Where motion is unwelcome, this moment of it stands still.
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
