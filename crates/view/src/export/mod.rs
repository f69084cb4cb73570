//! The pictures and animations that the Share dialog saves.
//!
//! A [`Snapshot`] holds the run as the user sees it. Its pictures come from the renderer of
//! `raftworks render`, in the proportions of a slide.
//!
//! - `starts`: the positions at which an animation can start.
//! - `animation`: fits a range into a time limit, and records it.
//! - `alt_text`: describes a picture.

mod alt_text;
mod animation;
mod starts;

#[cfg(test)]
mod tests;

pub use animation::{Cut, GIF_MAX_MS, SPEEDS, SVG_MAX_MS};
use raftworks_scenario::Run;
pub use starts::{Start, Starts};

use crate::cluster::animated_svg::{Document, FinalFrame, draw_caption, record_still};
use crate::cluster::{Arrangement, DisplayOptions, Viewport, translate};
use crate::explain::counterexample::Counterexample;
use crate::markup::svg::Point;
use crate::markup::{emphasis, shorten};
use crate::selection::Selection;
use crate::sequence::image::{self, TOP_MARGIN, lane_names_width};
use crate::sequence::{Framing, Plot};
use crate::timeline::{Pacer, Position, join_sentences};

/// The least width of a picture, in CSS pixels. A slide scales it up, so that a small width makes
/// the text large.
const MIN_WIDTH: f64 = 880.0;
/// The height that the cluster needs for each server.
const HEIGHT_PER_SERVER: f64 = 44.0;
/// The height that a drawing needs for its header and a caption.
const HEIGHT_AROUND_LANES: f64 = 200.0;
/// The number of servers beyond which the picture grows no further. They form a ring.
const MAX_SERVERS_IN_LANES: usize = 9;
/// The height that the sequence diagram needs for each lane.
const HEIGHT_PER_LANE: f64 = 36.0;
/// Maximum length of the caption of a failure. A panic message can be much longer.
const MAX_FAILURE_CHARS: usize = 260;

/// An SVG file and its description.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Picture {
    /// The document.
    pub svg: String,
    /// The alternative text.
    pub alt_text: String,
}

/// A run, and everything that is on screen at its playhead.
pub struct Snapshot {
    run: Run,
    pacer: Pacer,
    frame: FinalFrame,
    is_external: bool,
    theme: &'static str,
}

/// The state of the playground from which a [`Snapshot`] is taken.
#[derive(Clone, Copy)]
pub struct Screen<'a> {
    /// The run, at the playhead.
    pub run: &'a Run,
    /// The messages and labels at the playhead.
    pub pacer: &'a Pacer,
    /// The selected element.
    pub selection: Selection,
    /// The order of the lanes and the scroll position of the logs.
    pub arrangement: &'a Arrangement,
    /// The explanation of the run's failure, if it is shown.
    pub counterexample: Option<&'a Counterexample>,
    /// Whether the servers run another implementation, as in a recording. The scenario's captions
    /// were then written for another run.
    pub is_external: bool,
    /// `light` or `dark`.
    pub theme: &'static str,
}

impl Snapshot {
    /// Copies the state of `screen`.
    pub fn new(screen: Screen<'_>) -> Snapshot {
        let run = screen.run;
        let mut frame = FinalFrame {
            arrangement: screen.arrangement.clone(),
            ..FinalFrame::default()
        };
        if !screen.is_external {
            frame.caption = run.world().caption().map(emphasis::plain_caption);
        }
        if let Some(counterexample) = screen.counterexample {
            add_failure(&mut frame, counterexample, run);
        }
        frame.marks.selection = screen.selection;

        Snapshot {
            run: run.fork(),
            pacer: screen.pacer.clone(),
            frame,
            is_external: screen.is_external,
            theme: screen.theme,
        }
    }

    /// Draws the cluster at the playhead.
    pub fn cluster(&self) -> Picture {
        let viewport = self.viewport();
        let still = record_still(&self.run, &self.pacer, &self.frame, viewport);
        let size = (viewport.width, viewport.height);
        self.picture(size, &still.markup, "", alt_text::cluster(self))
    }

    /// Draws the visible range of the sequence diagram. Returns `None` if the run has no index of
    /// its events.
    pub fn sequence(&self, framing: Framing) -> Option<Picture> {
        // A narrower picture would have room for fewer words than the screen.
        let lanes = self.run.server_lanes() + self.run.world().clients().len();
        let names_width = lane_names_width(&self.run);
        let (width, height) = slide_size(
            framing.width + names_width,
            lanes as f64 * HEIGHT_PER_LANE + HEIGHT_AROUND_LANES,
        );

        let viewport = Viewport {
            width,
            height,
            ..Viewport::default()
        };
        let (caption, bottom) = match self.frame.caption.as_deref() {
            None | Some("") => (String::new(), height),
            Some(caption) => draw_caption(caption, viewport),
        };

        let area = (width - names_width, bottom - TOP_MARGIN);
        let mut plot = Plot::new(&self.run, framing.window, area)?;
        plot.unfolds_heartbeats = framing.unfolds_heartbeats;
        let corner = translate(Point {
            x: names_width,
            y: TOP_MARGIN,
        });
        let diagram = image::markup(&plot, self.pacer.now());
        let markup = format!("<g transform=\"{corner}\">{diagram}</g>{caption}");

        let alt_text = alt_text::sequence(self, framing.window);
        Some(self.picture((width, height), &markup, "", alt_text))
    }

    fn playhead(&self) -> Position {
        Position {
            time: self.pacer.now(),
            moment: Some(self.run.moment()),
        }
    }

    fn viewport(&self) -> Viewport {
        let servers = self.run.world().hosts().len().min(MAX_SERVERS_IN_LANES);
        let min_height = HEIGHT_AROUND_LANES + servers as f64 * HEIGHT_PER_SERVER;
        let (width, height) = slide_size(0.0, min_height);
        Viewport {
            width,
            height,
            ..Viewport::default()
        }
    }

    fn document<'a>(&self, size: (f64, f64), title: &'a str) -> Document<'a> {
        Document {
            size,
            title,
            theme: Some(self.theme),
            corner_radius: 0.0,
        }
    }

    fn picture(&self, size: (f64, f64), markup: &str, css: &str, alt_text: String) -> Picture {
        Picture {
            svg: self.document(size, &alt_text).portable(markup, css),
            alt_text,
        }
    }
}

/// Adds the marks and the sentence of the counterexample's step at the playhead, if there is one.
fn add_failure(frame: &mut FinalFrame, counterexample: &Counterexample, run: &Run) {
    let moment = run.moment();
    if let Some(highlights) = counterexample.highlights_at(moment) {
        frame.marks = DisplayOptions {
            violation_labels: highlights.servers.clone(),
            arrows: highlights.arrows.clone(),
            ..DisplayOptions::default()
        };
    }

    let Some(index) = counterexample.step_at(moment) else {
        return;
    };
    let step = &counterexample.steps[index];
    let text = if step.event == counterexample.failed_at() {
        join_sentences(&[&counterexample.headline, &counterexample.details])
    } else {
        join_sentences(&[&step.sentence, step.objection.as_deref().unwrap_or("")])
    };
    frame.caption = Some(shorten(&text, MAX_FAILURE_CHARS));
}

/// Returns the smallest size in whole pixels that is 16 to 9, and at least as large as given.
fn slide_size(min_width: f64, min_height: f64) -> (f64, f64) {
    let unit = (min_width.max(MIN_WIDTH) / 16.0)
        .max(min_height / 9.0)
        .ceil();
    (16.0 * unit, 9.0 * unit)
}
