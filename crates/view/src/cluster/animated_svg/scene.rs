//! The views that can be recorded as an animated SVG: the cluster, its logs, or the sequence
//! diagram.

use std::sync::Arc;

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::Time;

use crate::cluster::{
    AnimationFrame, ClusterLayout, DrawOptions, Picture, SvgPart, Viewport, draw_cluster,
    position_of,
};
use crate::describe;
use crate::markup::svg::Point;
use crate::sequence::display_list::{LabelBackground, PAINTS, Paint, TextLabel};
use crate::sequence::viewport::ViewWindow;
use crate::sequence::{Highlight, Plot, Transcript, draw};

/// Width reserved for the lane names, in CSS pixels.
const LANE_NAMES_WIDTH: f64 = 64.0;
/// Height of the time axis and of the margin above it, in CSS pixels.
const AXIS_HEIGHT: f64 = 22.0;
const TOP_MARGIN: f64 = 12.0;
/// Time simulated past the end of the range, in microseconds, so that messages sent within it have
/// a complete arrow.
const LOOKAHEAD_US: u64 = 200_000;

/// The view to render as an image.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ImageSubject {
    /// The cluster view: the servers and the messages between them.
    #[default]
    Cluster,
    /// The servers' logs, aligned by index.
    Logs,
    /// The sequence diagram.
    Sequence,
}

/// An [`ImageSubject`] together with its precomputed layout.
pub(super) enum Scene {
    Cluster(Box<ClusterLayout>),
    Sequence(Box<Sequence>),
}

impl Scene {
    /// Lays out `subject` for the given viewport and time range.
    pub(super) fn new(
        subject: ImageSubject,
        viewport: Viewport,
        run: &Run,
        (from, until): (Time, Time),
    ) -> Scene {
        // The layout must have room for the servers and entries that appear along the way.
        let at_end = |picture: fn(&ScenarioWorld) -> Picture| {
            let mut end = run.fork();
            if from < until {
                end.seek_time(until);
            }
            let world = end.world();
            Scene::Cluster(Box::new(ClusterLayout::of(world, viewport, picture(world))))
        };
        match subject {
            ImageSubject::Cluster => at_end(Picture::of),
            ImageSubject::Logs => at_end(Picture::logs_of),
            ImageSubject::Sequence => {
                Scene::Sequence(Box::new(Sequence::new(viewport, run, (from, until))))
            }
        }
    }

    pub(super) fn parts(&self, world: &ScenarioWorld, options: &DrawOptions<'_>) -> Vec<SvgPart> {
        match self {
            Scene::Cluster(layout) => draw_cluster(world, layout, options),
            Scene::Sequence(sequence) => vec![sequence.drawing.clone(), sequence.overlay.clone()],
        }
    }

    /// Returns the translation of `part` at `time`, or `None` if it has none.
    pub(super) fn position_of(
        &self,
        world: &ScenarioWorld,
        part: &SvgPart,
        time: Time,
    ) -> Option<Point> {
        match self {
            Scene::Cluster(layout) => position_of(world, layout, part, AnimationFrame::at(time)),
            Scene::Sequence(sequence) if part.key == sequence.overlay.key => {
                Some(sequence.playhead_at(time))
            }
            Scene::Sequence(_) => Some(Point {
                x: LANE_NAMES_WIDTH,
                y: TOP_MARGIN,
            }),
        }
    }
}

/// The sequence diagram of a time range. It is drawn once, and a moving overlay dims the part after
/// the playhead.
pub(super) struct Sequence {
    window: ViewWindow,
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
        let mut replay =
            Run::replay(Arc::clone(run.scenario()), run.seed(), actions).with_event_index();
        replay.seek_time(Time(until.0 + LOOKAHEAD_US));
        let (width, height) = (
            viewport.width - LANE_NAMES_WIDTH,
            viewport.height - TOP_MARGIN,
        );
        let mut sequence = Sequence {
            window,
            width,
            drawing: SvgPart::decorative("sequence", "sequence", String::new()),
            overlay: SvgPart::decorative("later", "later", overlay_markup(width, height)),
        };
        sequence.drawing.markup = sequence.draw(&replay, height);
        sequence
    }

    fn draw(&self, run: &Run, height: f64) -> String {
        let servers = run.server_lanes();
        let Some(plot) = Plot::new(run, self.window, (self.width, height, AXIS_HEIGHT)) else {
            return String::new();
        };
        // Put the diagram's own playhead out of view; the animated overlay replaces it.
        let now = Time((self.window.from + 2.0 * self.window.span) as u64);
        let mut list = draw(&plot, &mut Transcript::default(), Highlight::default(), now);
        for (lane, y) in plot.lanes() {
            list.labels.push(TextLabel {
                x: 12.0 - LANE_NAMES_WIDTH,
                y: y + 4.0,
                text: describe::lane(lane, servers),
                paint: Paint::Ink,
                centred: false,
                background: LabelBackground::Transparent,
            });
        }
        let colour = |name: &str| match name {
            "--page" => "var(--stage)".to_owned(),
            name => format!("var({name})"),
        };
        list.to_svg_fragment(&PAINTS.map(colour))
    }

    /// Returns the position of the playhead at `time`.
    fn playhead_at(&self, time: Time) -> Point {
        let fraction = (time.0 as f64 - self.window.from) / self.window.span;
        Point {
            x: LANE_NAMES_WIDTH + fraction.clamp(0.0, 1.0) * self.width,
            y: TOP_MARGIN,
        }
    }
}

/// Renders the playhead and the overlay that dims everything to its right.
fn overlay_markup(width: f64, height: f64) -> String {
    let height = crate::markup::number::tenths(height);
    format!(
        "<rect class=\"behind\" width=\"{}\" height=\"{height}\" opacity=\".7\"/><path class=\"needle\" d=\"M0 0V{height}\" stroke=\"var(--ink)\" stroke-width=\"2\"/>",
        crate::markup::number::tenths(width)
    )
}
