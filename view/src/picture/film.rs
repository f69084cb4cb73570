//! A picture that moves by itself: a stretch of a run as one drawing, with CSS alone.
//!
//! It is filmed event by event. Whatever looks the same for a while is drawn once, and is
//! seen for that while; what moves between events gets its way as keyframes. A stretch
//! without length is a still.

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

/// Below the picture there is room for a sentence, in CSS pixels.
const CAPTION: f64 = 64.0;
/// How large its letters are at most.
const LETTERS: f64 = 22.0;
/// How large those of what follows it are, and how high its lines.
const SMALL_LETTERS: f64 = 15.0;
const SMALL_LINE: f64 = 21.0;
/// Of a longer text, in characters, a moving picture shows the first sentence.
const MOST_READ: usize = 100;
/// What only a selection makes visible.
const MARK: &str = "class=\"mark\"";
/// What drains.
const RING: &str = "class=\"patience\"";

/// What is filmed.
#[derive(Clone, Copy, Debug)]
pub struct Cut {
    /// What is drawn.
    pub subject: Subject,
    /// How large the picture is.
    pub room: Room,
    /// Where it begins.
    pub from: Time,
    /// Where it ends.
    pub until: Time,
    /// Whether what the scenario says stands in the picture.
    pub has_captions: bool,
    /// What its rules are called, so that several can stand in one document.
    pub name: &'static str,
}

impl Cut {
    /// What is read of a text: all of it, but where something moves, long ones would hold that
    /// up.
    fn read<'a>(&self, text: &'a str) -> &'a str {
        let is_long = text.chars().count() > MOST_READ;
        let is_long = is_long && self.has_captions && self.from < self.until;
        if is_long { split(text).0 } else { text }
    }
}

/// What came of it.
#[derive(Clone, PartialEq, Debug)]
pub struct Film {
    /// The picture, as the inside of an SVG element.
    pub picture: String,
    /// What moves it.
    pub motion: String,
    /// How long it is, in milliseconds.
    pub length_ms: f64,
    /// What the scenario says in it.
    pub said: Vec<String>,
    size: (f64, f64),
}

/// Films a run from where it stands.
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
        // A sentence stands as long as it takes to read it.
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

/// How many lines the words take that follow the first sentence of a text.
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

/// What follows the first sentence, line by line.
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

/// What was filmed so far.
struct Reel {
    /// So much room there is for what follows a sentence.
    lines: usize,
    scene: Scene,
    cut: Cut,
    seen: Vec<Seen>,
    said: Vec<String>,
}

impl Reel {
    /// What the scenario says at this moment.
    fn say(&mut self, world: &World) -> String {
        let text = world.caption().map(|caption| told(world, &caption.text));
        let text = text.unwrap_or_default();
        let text = self.cut.read(&text).to_owned();
        self.said.push(text.clone());
        text
    }

    /// Films what lies between two events: for so long, in milliseconds, and from when to
    /// when.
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
            // What is shown strongly, where it makes a difference; else all would be drawn anew
            // with each sentence.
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
                // One heartbeat looks like the last one.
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
        // A picture with words is understood at its end; the page goes on from the beginning.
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

/// How much of a message can be seen.
fn opacity(world: &World, part: &Part, time: Time) -> f64 {
    let Moves::Message(id) = part.moves else {
        return 1.0;
    };
    let flight = world.flight(id);
    flight.map_or(1.0, |flight| message_opacity(flight, time.0))
}

/// The elements of a drawing, one by one, out of their groups.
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

/// What is said below the picture: the first sentence, on one line or two, and smaller what
/// follows it.
fn caption(text: &str, room: Room, lines: usize) -> Vec<String> {
    let (text, more) = headline(text, room);
    // A letter is about half as wide as it is high.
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
    /// What is to be seen, for those who cannot see it.
    pub fn alt(&self) -> String {
        if self.said.is_empty() {
            t!("cluster-cluster").to_owned()
        } else {
            self.said.join(" ")
        }
    }

    /// As a file of its own, which brings the colours that it needs.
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
