//! The views that can be recorded as an animated SVG: the cluster or the sequence diagram.

use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::Time;

use crate::cluster::{DisplayOptions, Painter, Pose, SvgPart, Viewport};
use crate::markup::number::tenths;
use crate::markup::svg::Point;
use crate::sequence::image::{TOP_MARGIN, lane_names_width};
use crate::sequence::viewport::ViewWindow;
use crate::sequence::{self, Plot};
use crate::timeline::Pacer;

/// Time simulated past the end of the range, in microseconds, so that messages sent within it have
/// a complete arrow.
const LOOKAHEAD_US: u64 = 200_000;

/// The view to render as an image.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ImageSubject {
    /// The cluster view: the servers, their logs and the messages between them.
    #[default]
    Cluster,
    /// The sequence diagram.
    Sequence,
}

/// An [`ImageSubject`] together with its precomputed layout.
pub(super) enum Scene {
    Cluster(Box<Painter>, Viewport),
    Sequence(Box<Sequence>),
    /// Nothing is drawn, because only the length of the animation is needed.
    Blank,
}

impl Scene {
    /// Lays out `subject` for the given viewport and time range.
    pub(super) fn new(
        subject: ImageSubject,
        viewport: Viewport,
        run: &Run,
        (from, until): (Time, Time),
    ) -> Scene {
        match subject {
            ImageSubject::Cluster => Scene::Cluster(Box::default(), viewport),
            ImageSubject::Sequence => {
                Scene::Sequence(Box::new(Sequence::new(viewport, run, (from, until))))
            }
        }
    }

    /// Returns whether the last parts are still right.
    pub(super) fn is_current(&self, world: &ScenarioWorld, pacer: &Pacer) -> bool {
        match self {
            Scene::Cluster(painter, viewport) => painter.is_current(world, pacer, *viewport),
            Scene::Sequence(_) | Scene::Blank => true,
        }
    }

    /// Draws the scene, and returns its parts from back to front.
    pub(super) fn parts(
        &mut self,
        world: &ScenarioWorld,
        pacer: &Pacer,
        mut marks: DisplayOptions,
    ) -> Vec<Rc<SvgPart>> {
        marks.is_figure = true;
        match self {
            Scene::Cluster(painter, viewport) => painter.paint(world, pacer, *viewport, &marks),
            Scene::Sequence(sequence) => vec![
                Rc::new(sequence.drawing.clone()),
                Rc::new(sequence.overlay.clone()),
            ],
            Scene::Blank => Vec::new(),
        }
    }

    /// Returns the pose of each of the last parts.
    pub(super) fn poses(&self, world: &ScenarioWorld, pacer: &Pacer) -> Vec<Pose> {
        match self {
            Scene::Cluster(painter, _) => painter.poses(world, pacer),
            Scene::Sequence(sequence) => {
                let corner = Point {
                    x: sequence.left,
                    y: TOP_MARGIN,
                };
                vec![
                    Pose::At(corner, 1.0),
                    Pose::At(sequence.playhead_at(pacer.now()), 1.0),
                ]
            }
            Scene::Blank => Vec::new(),
        }
    }
}

/// The sequence diagram of a time range. It is drawn once, and a moving overlay dims the part after
/// the playhead.
pub(super) struct Sequence {
    window: ViewWindow,
    left: f64,
    width: f64,
    drawing: SvgPart,
    overlay: SvgPart,
}

impl Sequence {
    fn new(viewport: Viewport, run: &Run, (from, until): (Time, Time)) -> Sequence {
        let mut window = ViewWindow::default();
        if from < until {
            window.from = from.0 as f64;
            window.span = (until.0 - from.0) as f64;
        } else {
            window.reveal(until.0 as f64);
        }

        let actions = run.actions().to_vec();
        let mut replay = Run::replay(Arc::clone(run.scenario()), run.seed(), actions)
            .with_event_index()
            .with_sparse_checkpoints();
        replay.seek_time(Time(until.0 + LOOKAHEAD_US));

        let left = lane_names_width(&replay);
        let width = viewport.width - left;
        let height = viewport.height - TOP_MARGIN;
        Sequence {
            window,
            left,
            width,
            drawing: part("sequence", Sequence::draw(&replay, window, (width, height))),
            overlay: part("later", overlay_markup(width, height)),
        }
    }

    fn draw(run: &Run, window: ViewWindow, size: (f64, f64)) -> String {
        let Some(plot) = Plot::new(run, window, size) else {
            return String::new();
        };

        // Put the diagram's own playhead out of view; the animated overlay replaces it.
        let now = Time((window.from + 2.0 * window.span) as u64);
        sequence::image::markup(&plot, now)
    }

    /// Returns the position of the playhead at `time`.
    fn playhead_at(&self, time: Time) -> Point {
        let fraction = (time.0 as f64 - self.window.from) / self.window.span;
        Point {
            x: self.left + fraction.clamp(0.0, 1.0) * self.width,
            y: TOP_MARGIN,
        }
    }
}

fn part(name: &str, markup: String) -> SvgPart {
    SvgPart {
        key: name.to_owned(),
        class: name.to_owned(),
        markup,
        ..SvgPart::default()
    }
}

/// Renders the playhead and the overlay that dims everything to its right.
fn overlay_markup(width: f64, height: f64) -> String {
    let height = tenths(height);
    format!(
        "<rect class=\"behind\" width=\"{}\" height=\"{height}\" opacity=\".7\"/><path class=\"needle\" d=\"M0 0V{height}\" stroke=\"var(--ink)\" stroke-width=\"2\"/>",
        tenths(width)
    )
}
