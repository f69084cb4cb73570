//! The views that can be recorded as an animated SVG: the cluster, its logs, or the sequence
//! diagram.

use std::sync::Arc;

use raftworks_sim::{Run, Time, World};

use super::super::logs::Table;
use super::super::{Drawn, Layout, Look, Part, Point, Room, clients_of, picture, place_of};
use crate::diagram::picture::{Around, Label, PAINTS, Paint};
use crate::diagram::window::Window;
use crate::diagram::{Choice, Chosen, Now, Plot, draw};
use crate::words;

/// Width reserved for the lane names, in CSS pixels.
const NAMES: f64 = 64.0;
/// Height of the time axis and of the margin above it, in CSS pixels.
const AXIS: f64 = 22.0;
const ABOVE: f64 = 12.0;
/// Time simulated past the end of the range, in microseconds, so that messages sent within it have
/// a complete arrow.
const LANDING_US: u64 = 200_000;

/// The view to render as an image.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Subject {
    /// The cluster view: servers in a ring, and the messages between them.
    #[default]
    Cluster,
    /// The servers' logs, aligned by index.
    Logs,
    /// The sequence diagram.
    Sequence,
}

/// An [`ImageSubject`] together with its precomputed layout.
pub(super) enum Scene {
    Cluster(Layout),
    Logs(Table),
    Sequence(Box<Sequence>),
}

impl Scene {
    /// Lays out `subject` for the given viewport and time range.
    pub(super) fn new(
        subject: Subject,
        room: Room,
        run: &Run,
        (from, until): (Time, Time),
    ) -> Scene {
        let world = run.world();
        let servers = world.hosts().len();
        match subject {
            Subject::Cluster => {
                Scene::Cluster(Layout::new(room, servers, clients_of(world, false)))
            }
            Subject::Logs => {
                let mut end = run.fork();
                end.seek_time(until);
                Scene::Logs(Table::new(room, end.world()))
            }
            Subject::Sequence => Scene::Sequence(Box::new(Sequence::new(room, run, (from, until)))),
        }
    }

    pub(super) fn parts(&self, world: &World, look: &Look<'_>) -> Vec<Part> {
        match self {
            Scene::Cluster(layout) => picture(world, layout, look),
            Scene::Logs(table) => table.parts(world),
            Scene::Sequence(sequence) => vec![sequence.drawing.clone(), sequence.later.clone()],
        }
    }

    /// Returns the translation of `part` at `time`, or `None` if it has none.
    pub(super) fn place_of(&self, world: &World, part: &Part, time: Time) -> Option<Point> {
        match self {
            Scene::Cluster(layout) => place_of(world, layout, part, Drawn::at(time)),
            Scene::Sequence(sequence) if part.key == sequence.later.key => Some(sequence.at(time)),
            Scene::Sequence(_) => Some(Point { x: NAMES, y: ABOVE }),
            Scene::Logs(_) => None,
        }
    }
}

/// The sequence diagram of a time range. It is drawn once, and a moving overlay dims the part after
/// the playhead.
pub(super) struct Sequence {
    window: Window,
    width: f64,
    drawing: Part,
    later: Part,
}

impl Sequence {
    fn new(room: Room, run: &Run, (from, until): (Time, Time)) -> Sequence {
        let mut window = Window::default();
        if from < until {
            window.from = from.0 as f64;
            window.span = (until.0 - from.0) as f64;
        } else {
            window.reveal(until.0 as f64);
        }
        let actions = run.actions().to_vec();
        let mut whole = Run::replay(Arc::clone(run.scenario()), run.seed(), actions).with_outline();
        whole.seek_time(Time(until.0 + LANDING_US));
        let (width, height) = (room.width - NAMES, room.height - ABOVE);
        let mut sequence = Sequence {
            window,
            width,
            drawing: Part::drawn("sequence", "sequence", String::new()),
            later: Part::drawn("later", "later", veil(width, height)),
        };
        sequence.drawing.inside = sequence.draw(&whole, height);
        sequence
    }

    fn draw(&self, run: &Run, height: f64) -> String {
        let world = run.world();
        let servers = world.hosts().len();
        let lanes = servers + world.clients().len();
        let Some(outline) = run.outline() else {
            return String::new();
        };
        let choice = Choice::default();
        let plot = Plot::new(
            outline,
            self.window,
            &choice,
            lanes,
            (self.width, height, AXIS),
        );
        // Put the diagram's own playhead out of view; the animated overlay replaces it.
        let now = Now {
            moment: run.moment(),
            time_us: u64::MAX,
        };
        let mut picture = draw(&plot, Chosen::default(), now, &[]);
        for (lane, y) in plot.lanes() {
            picture.labels.push(Label {
                x: 12.0 - NAMES,
                y: y + 4.0,
                text: words::lane(lane, servers),
                paint: Paint::Ink,
                centred: false,
                around: Around::Nothing,
            });
        }
        let colour = |name: &str| match name {
            "--page" => "var(--stage)".to_owned(),
            name => format!("var({name})"),
        };
        picture.inside(&PAINTS.map(colour))
    }

    /// Returns the position of the playhead at `time`.
    fn at(&self, time: Time) -> Point {
        let part = (time.0 as f64 - self.window.from) / self.window.span;
        Point {
            x: NAMES + part.clamp(0.0, 1.0) * self.width,
            y: ABOVE,
        }
    }
}

/// Renders the playhead and the overlay that dims everything to its right.
fn veil(width: f64, height: f64) -> String {
    let height = crate::fixed::tenths(height);
    format!(
        "<rect class=\"behind\" width=\"{}\" height=\"{height}\" opacity=\".7\"/><path class=\"needle\" d=\"M0 0V{height}\" stroke=\"var(--ink)\" stroke-width=\"2\"/>",
        crate::fixed::tenths(width)
    )
}
