//! The legend of the cluster view. Each sample is drawn by the code that draws the mark itself.
//!
//! Marks that carry their own words, such as labels and the clients' cards, need no entry.

use raftworks_sim::{Role, ServerId, Term};

use super::SvgPart;
use super::annotations::wall_path;
use super::cells::{Cell, CellDetails, CellState, CellStyle, MATCH_MARK, NEXT_MARK};
use super::geometry::{ORIGIN, RoundedBox, Route, point};
use super::links::{Emphasis, Faults, LinkView};
use super::message::{Contents, MessageShape};
use super::server::{Badge, ServerView, numbered, timer};
use super::text::MIN_FONT;
use crate::describe::Tone;
use crate::markup::svg::{Drawing, Point};
use crate::t;

const TERM: Term = Term(2);
const FONT: f64 = 13.0;
const RADIUS: f64 = 19.0;
/// The ends of a line across a sample.
const ENDS: [Point; 2] = [point(-42.0, 0.0), point(42.0, 0.0)];

/// A mark and its meaning.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LegendEntry {
    /// An `<svg>` element that shows the mark.
    pub svg: String,
    /// The meaning of the mark.
    pub description: &'static str,
}

/// Returns the sections of the legend, each with its heading.
pub fn legend() -> [(&'static str, Vec<LegendEntry>); 4] {
    [
        (t!("legend-servers"), servers()),
        (t!("legend-logs"), logs()),
        (t!("legend-messages"), messages()),
        (t!("legend-network"), network()),
    ]
}

/// Makes an entry from a part that is drawn around the origin.
fn entry(part: &SvgPart, description: &'static str) -> LegendEntry {
    let svg = format!(
        "<svg class=\"sample\" aria-hidden=\"true\" translate=\"no\" width=\"88\" height=\"58\" viewBox=\"-44 -29 88 58\"><g class=\"{}\" stroke-dashoffset=\"0.3\">{}</g></svg>",
        part.class, part.markup
    );
    LegendEntry { svg, description }
}

fn sample(class: &str, draw: &dyn Fn(&mut Drawing)) -> SvgPart {
    let mut drawing = Drawing::default();
    draw(&mut drawing);
    SvgPart::decorative("", class, drawing)
}

fn server(class: &str, role: Option<Role>) -> ServerView {
    ServerView {
        id: ServerId(1),
        name: numbered(ServerId(1)),
        class: ["server t2 ", class].concat(),
        term: None,
        role,
        badges: Vec::new(),
        tag: String::new(),
        tag_room: ENDS[0].x..ENDS[1].x,
        accessible_name: String::new(),
    }
}

fn servers() -> Vec<LegendEntry> {
    let leader = server("leader", Some(Role::Leader));
    let candidate = server("candidate", Some(Role::Candidate));
    let down = server("down", None);
    let learner = server("learner", Some(Role::Follower));

    let follower = || server("follower", Some(Role::Follower));
    let joint = ServerView {
        tag: t!("drawing-tag-old").to_owned(),
        ..follower()
    };
    let faulty = ServerView {
        badges: vec![Badge::Disk, Badge::Clock],
        ..follower()
    };
    let impersonated = ServerView {
        badges: vec![Badge::Key],
        ..follower()
    };
    let mut timed = follower().draw(RADIUS);
    timed.markup += &timer(ServerId(1), ORIGIN, RADIUS, "").markup;

    vec![
        entry(&leader.draw(RADIUS), t!("legend-leader")),
        entry(&timed, t!("legend-follower")),
        entry(&candidate.draw(RADIUS), t!("legend-candidate")),
        entry(&down.draw(RADIUS), t!("legend-down")),
        entry(&learner.draw(RADIUS), t!("legend-learner")),
        entry(&joint.draw(RADIUS), t!("legend-joint")),
        entry(&faulty.draw(RADIUS), t!("legend-faults")),
        entry(&impersonated.draw(RADIUS), t!("legend-stolen-keys")),
    ]
}

fn cell_style() -> CellStyle {
    CellStyle {
        width: 40.0,
        height: 31.0,
        details: CellDetails::CommandAndTerm,
        command_ems: None,
        has_large_terms: false,
    }
}

fn cell(state: CellState) -> Cell {
    Cell {
        term: TERM,
        text: "x=1".to_owned(),
        is_noop: false,
        state,
    }
}

fn logs() -> Vec<LegendEntry> {
    let style = cell_style();
    let plain = |state| sample("log", &|drawing| style.draw(drawing, ORIGIN, &cell(state)));

    let compared = sample("log", &|drawing| {
        style.draw(drawing, ORIGIN, &cell(CellState::Open));
        style.area(ORIGIN).grown(3.0).draw(drawing, "compared");
    });

    let overwritten = sample("log", &|drawing| {
        style.area(ORIGIN).draw(drawing, "cell gap");
        style.draw_overwritten(drawing, ORIGIN, FONT, MIN_FONT, &cell(CellState::Open));
    });

    let snapshot = sample("log", &|drawing| {
        style.draw_snapshot(drawing, point(-22.0, 0.0), point(22.0, 0.0), 6);
    });
    let marked = |mark| {
        sample("log", &|drawing| {
            style.area(ORIGIN).draw(drawing, "cell gap");
            style.draw_mark(drawing, ORIGIN, mark);
        })
    };

    vec![
        entry(&plain(CellState::Committed), t!("legend-committed")),
        entry(&plain(CellState::Open), t!("legend-uncommitted")),
        entry(&plain(CellState::Unsynced), t!("legend-unsynced")),
        entry(&plain(CellState::Skipped), t!("legend-skipped")),
        entry(&compared, t!("legend-compared")),
        entry(&overwritten, t!("legend-overwritten")),
        entry(&snapshot, t!("legend-snapshot")),
        entry(&marked(MATCH_MARK), t!("legend-match-index")),
        entry(&marked(NEXT_MARK), t!("legend-next-index")),
    ]
}

fn messages() -> Vec<LegendEntry> {
    let shape = |tone, contents| MessageShape {
        contents,
        tone,
        color: TERM,
        font: FONT,
    };
    let words = |tone, text: &str| shape(tone, Contents::Words(text.to_owned()));
    let draw = |shape: &MessageShape| sample(&shape.class(), &|drawing| shape.draw(drawing));

    let request = words(Tone::Request, t!("legend-sample-request"));
    let agreement = words(Tone::Agreement, t!("legend-sample-agreement"));
    let refusal = words(Tone::Refusal, t!("legend-sample-refusal"));
    let dot = shape(Tone::Request, Contents::Dot);
    let cells = Contents::Cells {
        cells: vec![cell(CellState::Open)],
        style: cell_style(),
        more: 2,
    };
    let lost = sample(&(request.class() + " lost"), &|drawing| {
        request.draw(drawing);
        request.draw_cross(drawing);
    });

    vec![
        entry(&draw(&request), t!("legend-request")),
        entry(&draw(&agreement), t!("legend-agreement")),
        entry(&draw(&refusal), t!("legend-refusal")),
        entry(&draw(&shape(Tone::Request, cells)), t!("legend-entries")),
        entry(&draw(&dot), t!("legend-dot")),
        entry(&lost, t!("legend-lost")),
    ]
}

fn link(faults: [Faults; 2]) -> SvgPart {
    let view = LinkView {
        ends: (ServerId(1), ServerId(2)),
        faults,
        emphasis: Emphasis::Idle,
    };
    let route = Route::straight(ENDS[0], ENDS[1]);
    view.draw(route, ENDS.map(|end| RoundedBox::disc(end, 1.0)), FONT)
}

fn network() -> Vec<LegendEntry> {
    let wall = sample("partition", &|drawing| {
        drawing.path("wall", &wall_path(&ENDS, 3.0), None);
    });

    // A link looks the same for any amount of delay or loss.
    let healthy = Faults::default();
    let cut = Faults {
        is_cut: true,
        ..healthy
    };
    let slow = Faults {
        slow_us: 1,
        ..healthy
    };
    let lossy = Faults {
        loss_ppm: 1,
        ..healthy
    };
    let flapping = Faults {
        is_flapping: true,
        ..healthy
    };

    vec![
        entry(&wall, t!("legend-partition")),
        entry(&link([cut; 2]), t!("legend-cut-link")),
        entry(&link([cut, healthy]), t!("legend-one-way-link")),
        entry(&link([slow; 2]), t!("legend-slow-link")),
        entry(&link([lossy; 2]), t!("legend-lossy-link")),
        entry(&link([flapping; 2]), t!("legend-flapping-link")),
    ]
}
