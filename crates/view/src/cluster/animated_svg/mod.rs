//! Renders part of a run as a self-contained SVG that is animated by CSS alone.
//!
//! The run is recorded event by event. Each distinct piece of markup is written once, with
//! keyframes that make it visible at the right times and move it between events. A time range of
//! zero length produces a still image.

mod scene;
mod sprite;
mod steps;

use std::fmt::Write as _;

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::Time;
pub use scene::ImageSubject;
use scene::Scene;
use sprite::{AnimationSheet, Keyframe, Sprite};
pub use steps::{AnimationStep, record_steps};

use super::{
    CaptionTopic, DrawOptions, ElectionTimers, Motion, SvgPart, Viewport, message_opacity,
    topic_class,
};
use crate::markup::svg::{Anchor, Drawing, Point, split_in_half};
use crate::markup::{emphasis, escape};
use crate::t;
use crate::timeline::caption_pacing::{reading_ms, split_first_sentence, until_next_caption};
use crate::timeline::playback_rate::{DEFAULT_SPEED, reading_speed};

/// Height reserved for the caption below the drawing, in CSS pixels.
const CAPTION_HEIGHT: f64 = 64.0;
/// Maximum font size of a caption's first sentence.
const MAX_FONT_SIZE: f64 = 22.0;
/// Font size and line height of the rest of a caption.
const SMALL_FONT_SIZE: f64 = 15.0;
const SMALL_LINE_HEIGHT: f64 = 21.0;
/// Caption length, in characters, above which an animation shows only the first sentence.
const MAX_CAPTION_CHARS: usize = 100;
/// Number of straight segments that approximate the motion between two events.
const KEYFRAMES_PER_INTERVAL: u32 = 4;
/// Identifies the selection outline, which exported images omit.
const SELECTION_CLASS: &str = "class=\"mark\"";
/// Identifies the election timeout ring.
const TIMEOUT_RING_CLASS: &str = "class=\"election-timer\"";

/// Options for [`record`].
#[derive(Clone, Copy, Debug)]
pub struct RecordOptions {
    /// The view to draw.
    pub subject: ImageSubject,
    /// Size of the image.
    pub viewport: Viewport,
    /// Start of the time range.
    pub from: Time,
    /// End of the time range. If it equals `from`, the result is a still image.
    pub until: Time,
    /// Whether to draw the scenario's captions.
    pub has_captions: bool,
    /// Prefix for CSS class and keyframe names, so that several animations can share a document.
    pub css_prefix: &'static str,
}

impl RecordOptions {
    /// Returns the part of a caption to show. Animations reduce long captions to their first
    /// sentence, because waiting for them to be read would stall playback.
    fn shown_text<'a>(&self, text: &'a str) -> &'a str {
        let is_long = text.chars().count() > MAX_CAPTION_CHARS;
        let is_long = is_long && self.has_captions && self.from < self.until;
        if is_long {
            split_first_sentence(text).0
        } else {
            text
        }
    }
}

/// A recorded animation or still image.
#[derive(Clone, PartialEq, Debug)]
pub struct Animation {
    /// The contents of the `<svg>` element.
    pub markup: String,
    /// The CSS rules that animate the markup. Empty for a still image.
    pub css: String,
    /// Duration of one loop, in milliseconds.
    pub duration_ms: f64,
    /// The captions that occur in the time range, in order.
    pub captions: Vec<String>,
    size: (f64, f64),
    is_animated: bool,
}

/// Records `run` from its current position to the end of the time range in `options`.
pub fn record(mut run: Run, options: &RecordOptions) -> Animation {
    let lines = if options.has_captions {
        max_small_lines(&run, options)
    } else {
        0
    };
    let mut recorder = Recorder::new(&run, options, lines);
    let (mut now_ms, mut reading_left_ms, mut speed) = (0.0, 0.0, DEFAULT_SPEED);
    let (mut last, mut next_caption) = (None, None);
    loop {
        let world = run.world();
        let caption = world.caption().map(|caption| caption.number);
        if caption.is_some() && caption != last {
            last = caption;
            reading_left_ms = reading_ms(&recorder.record_caption(world));
            let next = until_next_caption(&run);
            next_caption = next.map(|(number, _)| number);
            speed = next.map_or(DEFAULT_SPEED, |(_, us)| reading_speed(us, reading_left_ms));
        }
        let from = world.now().max(options.from);
        let next = run.next_time().filter(|time| *time <= options.until);
        let until = next.unwrap_or(options.until).max(from);
        let interval_ms = (until.0 - from.0) as f64 / 1_000.0 / speed;
        let topic = DrawOptions {
            topic: world.caption().and_then(|caption| caption.about),
            ..DrawOptions::default()
        };
        recorder.record_interval(world, topic, (now_ms, now_ms + interval_ms), (from, until));
        now_ms += interval_ms;
        reading_left_ms -= interval_ms;
        // Freeze the frame until there has been enough time to read the caption.
        let is_last = next.is_none() || next_caption == Some(run.moment());
        if is_last && reading_left_ms > 0.0 && options.from < options.until {
            recorder.record_interval(
                world,
                topic,
                (now_ms, now_ms + reading_left_ms),
                (until, until),
            );
            now_ms += reading_left_ms;
        }
        if next.is_none() || run.step_forward().is_none() {
            return recorder.finish(now_ms);
        }
    }
}

/// Returns the maximum number of small-print lines that any caption in the time range needs.
fn max_small_lines(run: &Run, options: &RecordOptions) -> usize {
    let (mut ahead, mut max_lines) = (run.fork(), 0);
    loop {
        let world = ahead.world();
        if let Some(caption) = world.caption() {
            let text = emphasis::plain(&caption.text);
            max_lines = max_lines.max(
                wrap_small_print(
                    split_headline(options.shown_text(&text), options.viewport).1,
                    options.viewport,
                )
                .len(),
            );
        }
        if ahead.next_event_by(options.until).is_none() {
            return max_lines;
        }
    }
}

/// Splits a caption into its first sentence and the rest. A first sentence that would need a
/// tiny font to fit on two lines is wrapped with the rest instead.
fn split_headline(text: &str, viewport: Viewport) -> (&str, &str) {
    let (first, rest) = split_first_sentence(text);
    let per_line = ((viewport.width - 32.0) / 0.54 / SMALL_FONT_SIZE) as usize;
    if first.chars().count() / 2 + 4 > per_line {
        return ("", text);
    }
    (first, rest)
}

/// Word-wraps the small print that follows a caption's first sentence.
fn wrap_small_print(text: &str, viewport: Viewport) -> Vec<String> {
    let chars = ((viewport.width - 48.0) / 0.5 / SMALL_FONT_SIZE) as usize;
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + word.chars().count() <= chars => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// An animation in progress.
struct Recorder {
    /// Number of lines reserved for the small print of captions.
    lines: usize,
    scene: Scene,
    options: RecordOptions,
    sprites: Vec<Sprite>,
    captions: Vec<String>,
}

impl Recorder {
    /// Lays out the image, with room for `lines` lines of small print.
    fn new(run: &Run, options: &RecordOptions, lines: usize) -> Recorder {
        let mut viewport = options.viewport;
        if options.has_captions {
            viewport.height -= CAPTION_HEIGHT + lines as f64 * SMALL_LINE_HEIGHT;
        }
        let range = (options.from, options.until);
        Recorder {
            lines,
            scene: Scene::new(options.subject, viewport, run, range),
            options: *options,
            sprites: Vec::new(),
            captions: Vec::new(),
        }
    }

    /// Records the current caption and returns its text.
    fn record_caption(&mut self, world: &ScenarioWorld) -> String {
        let text = world
            .caption()
            .map(|caption| emphasis::plain(&caption.text));
        let text = text.unwrap_or_default();
        let text = self.options.shown_text(&text).to_owned();
        self.captions.push(text.clone());
        text
    }

    /// Records the interval between two events. `shown` is the interval in animation milliseconds;
    /// `from` and `until` are its bounds in simulated time.
    fn record_interval(
        &mut self,
        world: &ScenarioWorld,
        draw_options: DrawOptions<'_>,
        shown: (f64, f64),
        (from, until): (Time, Time),
    ) {
        let is_still = self.options.from == self.options.until;
        if shown.0 >= shown.1 && !is_still {
            return;
        }
        let topic = draw_options.topic;
        let timers = ElectionTimers::new(world);
        let ends = [(shown.0, from), (shown.1, until)];
        let mut cursor = 0;
        for part in self.scene.parts(world, &draw_options) {
            // Add the topic's class only to parts whose appearance depends on it. Otherwise every
            // caption would duplicate every part.
            let depends_on_topic = match part.motion {
                Motion::Message(_) | Motion::MessageGroup(_) => true,
                Motion::ElectionTimer(_) => topic == Some(CaptionTopic::ElectionTimer),
                Motion::Static => false,
            };
            let topic = topic.filter(|_| depends_on_topic).map_or("", topic_class);
            let mut markup = format!("<g class=\"{}\">", part.class);
            if !topic.is_empty() {
                markup = format!("<g class=\"{topic}\">{markup}");
            }
            if is_still && !part.accessible_name.is_empty() {
                markup.push_str("<title>");
                markup.push_str(&escape::xml(&part.accessible_name));
                markup.push_str("</title>");
            }
            let key = match part.motion {
                // Key messages by appearance, so that successive heartbeats reuse one element.
                Motion::Message(_) => [markup.as_str(), &part.markup].concat(),
                _ => [part.key.as_str(), &markup].concat(),
            };
            let is_free =
                |sprite: &Sprite| sprite.owner == part.key || sprite.visible_until_ms() < shown.0;
            let sprite =
                Sprite::find_or_insert(&mut self.sprites, &mut cursor, &key, &markup, is_free);
            sprite.owner.clone_from(&part.key);
            sprite.show(shown);
            // A message on an arc needs keyframes along the way. Those on a line are dropped again.
            for step in 0..=KEYFRAMES_PER_INTERVAL {
                let fraction = f64::from(step) / f64::from(KEYFRAMES_PER_INTERVAL);
                let at_ms = shown.0 * (1.0 - fraction) + shown.1 * fraction;
                let time = Time(from.0 + ((until.0 - from.0) as f64 * fraction) as u64);
                if let Some(at) = self.scene.position_of(world, &part, time) {
                    sprite.add_keyframe(at_ms, Keyframe::At(at, opacity(world, &part, time)));
                }
            }
            let mut cursor = 0;
            let leaves = elements(&part.markup).filter(|markup| !markup.contains(SELECTION_CLASS));
            for markup in leaves {
                let leaf = Sprite::find_or_insert(
                    &mut sprite.children,
                    &mut cursor,
                    markup,
                    markup,
                    |_| true,
                );
                leaf.show(shown);
                let Motion::ElectionTimer(id) = part.motion else {
                    continue;
                };
                let host = world.host(id);
                for (at_ms, time) in ends {
                    if let Some(host) = host.filter(|_| markup.contains(TIMEOUT_RING_CLASS)) {
                        let left = timers.left(host, time.0);
                        leaf.add_keyframe(at_ms, Keyframe::Ring(1.0 - left));
                    }
                }
            }
        }
        let current_caption = self
            .captions
            .last()
            .filter(|caption| self.options.has_captions && !caption.is_empty());
        for markup in current_caption.map_or_else(Vec::new, |text| {
            caption(text, self.options.viewport, self.lines)
        }) {
            Sprite::find_or_insert(&mut self.sprites, &mut cursor, &markup, &markup, |_| true)
                .show(shown);
        }
    }

    fn finish(self, duration_ms: f64) -> Animation {
        let mut sheet = AnimationSheet::new(self.options.css_prefix, duration_ms);
        let (mut svg, whole) = (String::new(), [(0.0, duration_ms)]);
        for sprite in &self.sprites {
            sprite.write(&whole, &mut sheet, &mut svg);
        }
        // Choose the frame to show under `prefers-reduced-motion`. With captions, the last frame is
        // the most informative. Without them, use the first, where the playground takes over.
        let still_frame_ms = if self.options.has_captions {
            (duration_ms - 10.0).max(0.0)
        } else {
            0.0
        };
        Animation {
            markup: svg,
            css: sheet.into_css(still_frame_ms),
            duration_ms,
            captions: self.captions,
            is_animated: self.options.from < self.options.until,
            size: (self.options.viewport.width, self.options.viewport.height),
        }
    }
}

/// Returns the opacity of a part at `time`. Only messages fade.
fn opacity(world: &ScenarioWorld, part: &SvgPart, time: Time) -> f64 {
    let Motion::Message(id) = part.motion else {
        return 1.0;
    };
    let message = world.in_flight_message(id);
    message.map_or(1.0, |message| message_opacity(message, time.0))
}

/// Iterates over the leaf elements of SVG markup, flattening groups.
fn elements(markup: &str) -> impl Iterator<Item = &str> {
    let mut rest = markup;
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
fn caption(text: &str, viewport: Viewport, lines: usize) -> Vec<String> {
    let (text, rest) = split_headline(text, viewport);
    // A character is about half as wide as the font size.
    let fits = |chars: usize| (viewport.width - 32.0) / 0.54 / chars.max(1) as f64;
    let chars = text.chars().count();
    let (large, size) = match split_in_half(text).filter(|_| fits(chars) < MAX_FONT_SIZE) {
        Some((one, other)) => (vec![one, other], fits(chars / 2 + 4)),
        None => (vec![text], fits(chars)),
    };
    let size = size.clamp(SMALL_FONT_SIZE, MAX_FONT_SIZE);
    let bottom = viewport.height - 24.0 - lines as f64 * SMALL_LINE_HEIGHT;
    let first = bottom - (large.len() - 1) as f64 * size * 1.25;
    let at = |y| Point {
        x: viewport.width / 2.0,
        y,
    };
    let draw = |class, y, size, line: &str| {
        let mut drawing = Drawing::default();
        drawing.text(class, at(y), size, Anchor::Middle, line);
        drawing.into_markup()
    };
    let large = large.into_iter().enumerate();
    let large =
        large.map(|(index, line)| draw("caption", first + index as f64 * size * 1.25, size, line));
    let small = wrap_small_print(rest, viewport).into_iter().enumerate();
    let small = small.map(|(index, line)| {
        let y = bottom + 4.0 + (index + 1) as f64 * SMALL_LINE_HEIGHT;
        draw("caption more", y, SMALL_FONT_SIZE, &line)
    });
    large.chain(small).collect()
}

impl Animation {
    /// Returns whether this is an animation rather than a still image.
    pub fn is_animated(&self) -> bool {
        self.is_animated
    }

    /// Returns the alternative text: the captions, or a generic description if there are none.
    pub fn alt_text(&self) -> String {
        if self.captions.is_empty() {
            t!("cluster-cluster").to_owned()
        } else {
            self.captions.join(" ")
        }
    }

    /// Renders a standalone SVG document with an embedded style sheet. `theme` sets its
    /// `data-theme` attribute.
    pub fn to_svg(&self, theme: Option<&str>) -> String {
        let ((width, height), mut text) = (self.size, String::new());
        let theme = theme.map_or(String::new(), |theme| {
            format!(" data-theme=\"{}\"", escape::xml(theme))
        });
        let _ = write!(
            text,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" class=\"cluster animation\" role=\"img\"{theme}><title>"
        );
        text.push_str(&escape::xml(&self.alt_text()));
        let _ = writeln!(
            text,
            "</title><style>{}{}</style><rect class=\"behind\" width=\"{width}\" height=\"{height}\" rx=\"20\"/>{}</svg>",
            super::export_style::cluster_css(),
            self.css,
            self.markup
        );
        text
    }
}
