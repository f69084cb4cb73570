//! Renders part of a run as a self-contained SVG that is animated by CSS alone.
//!
//! The run is recorded event by event. Each distinct piece of markup is written once, with
//! keyframes that make it visible at the right times and move it between events. A time range of
//! zero length produces a still image.

mod scene;
mod seen;

use std::fmt::Write as _;

use raftworks_sim::{Run, Time, World};

use super::svg::{Anchor, Drawing, halves};
use super::{Look, Moves, Part, Point, Room, Topic, class_of, message_opacity, patience_left};
use crate::narration::{reading_ms, split, until_next_sentence};
use crate::pace::{DEFAULT_SPEED, reading_speed};
use crate::t;
use crate::{escape, told};
use scene::Scene;
pub use scene::Subject;
use seen::{Place, Seen, Sheet};

/// Height reserved for the caption below the drawing, in CSS pixels.
const CAPTION: f64 = 64.0;
/// Maximum font size of a caption's first sentence.
const LETTERS: f64 = 22.0;
/// Font size and line height of the rest of a caption.
const SMALL_LETTERS: f64 = 15.0;
const SMALL_LINE: f64 = 21.0;
/// Caption length, in characters, above which an animation shows only the first sentence.
const MOST_READ: usize = 100;
/// Identifies the selection outline, which recordings omit.
const MARK: &str = "class=\"mark\"";
/// Identifies the election timeout ring.
const RING: &str = "class=\"patience\"";

/// Options for [`record`].
#[derive(Clone, Copy, Debug)]
pub struct Cut {
    /// The view to draw.
    pub subject: Subject,
    /// Size of the image.
    pub room: Room,
    /// Start of the time range.
    pub from: Time,
    /// End of the time range. If it equals `from`, the result is a still image.
    pub until: Time,
    /// Whether to draw the scenario's captions.
    pub has_captions: bool,
    /// Prefix for CSS class and keyframe names, so that several animations can share a document.
    pub name: &'static str,
}

impl Cut {
    /// Returns the part of a caption to show. Animations reduce long captions to their first
    /// sentence, because waiting for them to be read would stall playback.
    fn read<'a>(&self, text: &'a str) -> &'a str {
        let is_long = text.chars().count() > MOST_READ;
        let is_long = is_long && self.has_captions && self.from < self.until;
        if is_long { split(text).0 } else { text }
    }
}

/// A recorded animation or still image.
#[derive(Clone, PartialEq, Debug)]
pub struct Film {
    /// The contents of the `<svg>` element.
    pub picture: String,
    /// The CSS rules that animate the markup. Empty for a still image.
    pub motion: String,
    /// Duration of one loop, in milliseconds.
    pub length_ms: f64,
    /// The captions that occur in the time range, in order.
    pub said: Vec<String>,
    size: (f64, f64),
}

/// Records `run` from its current position to the end of the time range in `options`.
pub fn film(mut run: Run, cut: &Cut) -> Film {
    let mut room = cut.room;
    let lines = if cut.has_captions {
        most_lines(&run, cut)
    } else {
        0
    };
    if cut.has_captions {
        room.height -= CAPTION + lines as f64 * SMALL_LINE;
    }
    let mut reel = Reel {
        lines,
        scene: Scene::new(cut.subject, room, &run, (cut.from, cut.until)),
        cut: *cut,
        seen: Vec::new(),
        said: Vec::new(),
    };
    let (mut now_ms, mut left_ms, mut speed) = (0.0, 0.0, DEFAULT_SPEED);
    let (mut last, mut next_said) = (None, None);
    loop {
        let world = run.world();
        let caption = world.caption().map(|caption| caption.number);
        if caption.is_some() && caption != last {
            last = caption;
            left_ms = reading_ms(&reel.say(world));
            let next = until_next_sentence(&run);
            next_said = next.map(|(number, _)| number);
            speed = next.map_or(DEFAULT_SPEED, |(_, us)| reading_speed(us, left_ms));
        }
        let from = world.now().max(cut.from);
        let next = run.next_time().filter(|time| *time <= cut.until);
        let until = next.unwrap_or(cut.until).max(from);
        let passes_ms = (until.0 - from.0) as f64 / 1_000.0 / speed;
        reel.take(world, (now_ms, now_ms + passes_ms), (from, until));
        now_ms += passes_ms;
        left_ms -= passes_ms;
        // Freeze the frame until there has been enough time to read the caption.
        let is_last = next.is_none() || next_said == Some(run.moment());
        if is_last && left_ms > 0.0 && cut.from < cut.until {
            reel.take(world, (now_ms, now_ms + left_ms), (until, until));
            now_ms += left_ms;
        }
        if next.is_none() || run.step_forward().is_none() {
            return reel.develop(now_ms);
        }
    }
}

/// Returns the maximum number of small-print lines that any caption in the time range needs.
fn most_lines(run: &Run, cut: &Cut) -> usize {
    let (mut ahead, mut most) = (run.fork(), 0);
    loop {
        let world = ahead.world();
        if let Some(caption) = world.caption() {
            let text = told(world, &caption.text);
            most = most.max(small_lines(headline(cut.read(&text), cut.room).1, cut.room).len());
        }
        if ahead.next_event_by(cut.until).is_none() {
            return most;
        }
    }
}

/// Splits a caption into its first sentence and the rest. A first sentence that would need a
/// tiny font to fit on two lines is wrapped with the rest instead.
fn headline(text: &str, room: Room) -> (&str, &str) {
    let (first, rest) = split(text);
    let per_line = ((room.width - 32.0) / 0.54 / SMALL_LETTERS) as usize;
    if first.chars().count() / 2 + 4 > per_line {
        return ("", text);
    }
    (first, rest)
}

/// Word-wraps the small print that follows a caption's first sentence.
fn small_lines(text: &str, room: Room) -> Vec<String> {
    let letters = ((room.width - 48.0) / 0.5 / SMALL_LETTERS) as usize;
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + word.chars().count() <= letters => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// A recording in progress.
struct Reel {
    /// Number of lines reserved for the small print of captions.
    lines: usize,
    scene: Scene,
    cut: Cut,
    seen: Vec<Seen>,
    said: Vec<String>,
}

impl Reel {
    /// Records the current caption and returns its localized text.
    fn say(&mut self, world: &World) -> String {
        let text = world.caption().map(|caption| told(world, &caption.text));
        let text = text.unwrap_or_default();
        let text = self.cut.read(&text).to_owned();
        self.said.push(text.clone());
        text
    }

    /// Records the interval between two events. `shown` is the interval in animation milliseconds;
    /// `from` and `until` are its bounds in simulated time.
    fn take(&mut self, world: &World, shown: (f64, f64), (from, until): (Time, Time)) {
        let is_still = self.cut.from == self.cut.until;
        if shown.0 >= shown.1 && !is_still {
            return;
        }
        let about = world.caption().and_then(|caption| caption.about);
        let look = Look {
            about,
            ..Look::default()
        };
        let ends = [(shown.0, from), (shown.1, until)];
        let mut place = 0;
        for part in self.scene.parts(world, &look) {
            // Add the topic's class only to parts whose appearance depends on it. Otherwise every
            // caption would duplicate every part.
            let differs = match part.moves {
                Moves::Message(_) | Moves::Crowd(_) => true,
                Moves::Patience(_) => about == Some(Topic::Patience),
                Moves::Never => false,
            };
            let about = about.filter(|_| differs).map_or("", class_of);
            let mut markup = format!("<g class=\"{}\">", part.class);
            if !about.is_empty() {
                markup = format!("<g class=\"{about}\">{markup}");
            }
            if is_still && !part.name.is_empty() {
                markup.push_str("<title>");
                markup.push_str(&escape::xml(&part.name));
                markup.push_str("</title>");
            }
            let key = match part.moves {
                // Key messages by appearance, so that successive heartbeats reuse one element.
                Moves::Message(_) => [markup.as_str(), &part.inside].concat(),
                _ => [part.key.as_str(), &markup].concat(),
            };
            let is_free = |it: &Seen| it.who == part.key || it.until() < shown.0;
            let seen = Seen::among(&mut self.seen, &mut place, &key, &markup, is_free);
            seen.who.clone_from(&part.key);
            seen.show(shown);
            for (at_ms, time) in ends {
                if let Some(at) = self.scene.place_of(world, &part, time) {
                    seen.go(at_ms, Place::At(at, opacity(world, &part, time)));
                }
            }
            let mut place = 0;
            let drawn = elements(&part.inside).filter(|markup| !markup.contains(MARK));
            for markup in drawn {
                let leaf = Seen::among(&mut seen.inside, &mut place, markup, markup, |_| true);
                leaf.show(shown);
                let Moves::Patience(id) = part.moves else {
                    continue;
                };
                let host = world.host(id);
                for (at_ms, time) in ends {
                    if let Some(host) = host.filter(|_| markup.contains(RING)) {
                        let left = patience_left(world, host, time.0);
                        leaf.go(at_ms, Place::Ring(1.0 - left));
                    }
                }
            }
        }
        let said = self.said.last().filter(|_| self.cut.has_captions);
        for markup in said.map_or_else(Vec::new, |text| caption(text, self.cut.room, self.lines)) {
            Seen::among(&mut self.seen, &mut place, &markup, &markup, |_| true).show(shown);
        }
    }

    fn develop(self, length_ms: f64) -> Film {
        let mut sheet = Sheet::new(self.cut.name, length_ms);
        let (mut picture, whole) = (String::new(), [(0.0, length_ms)]);
        for seen in &self.seen {
            seen.write(&whole, &mut sheet, &mut picture);
        }
        // Choose the frame to show under `prefers-reduced-motion`. With captions, the last frame is
        // the most informative. Without them, use the first, where the playground takes over.
        let rest_ms = if self.cut.has_captions {
            (length_ms - 10.0).max(0.0)
        } else {
            0.0
        };
        Film {
            picture,
            motion: sheet.into_text(rest_ms),
            length_ms,
            said: self.said,
            size: (self.cut.room.width, self.cut.room.height),
        }
    }
}

/// Returns the opacity of a part at `time`. Only messages fade.
fn opacity(world: &World, part: &Part, time: Time) -> f64 {
    let Moves::Message(id) = part.moves else {
        return 1.0;
    };
    let flight = world.flight(id);
    flight.map_or(1.0, |flight| message_opacity(flight, time.0))
}

/// Iterates over the leaf elements of SVG markup, flattening groups.
fn elements(inside: &str) -> impl Iterator<Item = &str> {
    let mut rest = inside;
    std::iter::from_fn(move || {
        while let Some(group) = rest.strip_prefix("<g ").or(rest.strip_prefix("</g")) {
            rest = group.split_once('>').map_or("", |(_, after)| after);
        }
        rest = rest.trim_start();
        let end = if rest.starts_with("<text") {
            "</text>"
        } else {
            "/>"
        };
        let (element, after) = rest.split_at(rest.find(end)? + end.len());
        rest = after;
        Some(element)
    })
}

/// Renders a caption as SVG text elements: the first sentence on one or two lines, and the rest in
/// small print.
fn caption(text: &str, room: Room, lines: usize) -> Vec<String> {
    let (text, more) = headline(text, room);
    // A character is about half as wide as the font size.
    let fits = |letters: usize| (room.width - 32.0) / 0.54 / letters.max(1) as f64;
    let letters = text.chars().count();
    let (large, size) = match halves(text).filter(|_| fits(letters) < LETTERS) {
        Some((one, other)) => (vec![one, other], fits(letters / 2 + 4)),
        None => (vec![text], fits(letters)),
    };
    let size = size.clamp(SMALL_LETTERS, LETTERS);
    let bottom = room.height - 24.0 - lines as f64 * SMALL_LINE;
    let first = bottom - (large.len() - 1) as f64 * size * 1.25;
    let at = |y| Point {
        x: room.width / 2.0,
        y,
    };
    let draw = |class, y, size, line: &str| {
        let mut drawing = Drawing::default();
        drawing.text(class, at(y), size, Anchor::Middle, line);
        drawing.into_text()
    };
    let large = large.into_iter().enumerate();
    let large =
        large.map(|(place, line)| draw("caption", first + place as f64 * size * 1.25, size, line));
    let small = small_lines(more, room).into_iter().enumerate();
    let small = small.map(|(place, line)| {
        let y = bottom + 4.0 + (place + 1) as f64 * SMALL_LINE;
        draw("caption more", y, SMALL_LETTERS, &line)
    });
    large.chain(small).collect()
}

impl Film {
    /// Returns the alternative text: the captions, or a generic description if there are none.
    pub fn alt(&self) -> String {
        if self.said.is_empty() {
            t!("cluster-cluster").to_owned()
        } else {
            self.said.join(" ")
        }
    }

    /// Renders a standalone SVG document with an embedded style sheet. `theme` sets its
    /// `data-theme` attribute and is not escaped.
    pub fn to_svg(&self, theme: Option<&str>) -> String {
        let ((width, height), mut text) = (self.size, String::new());
        let theme = theme.map_or(String::new(), |theme| format!(" data-theme=\"{theme}\""));
        let _ = write!(
            text,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" class=\"cluster film\" role=\"img\"{theme}><title>"
        );
        text.push_str(&escape::xml(&self.alt()));
        let _ = writeln!(
            text,
            "</title><style>{}{}</style><rect class=\"behind\" width=\"{width}\" height=\"{height}\" rx=\"20\"/>{}</svg>",
            super::style::of_clusters(),
            self.motion,
            self.picture
        );
        text
    }
}
