//! Draws the sequence diagram for an exported image, which must also name the lanes.

use raftworks_scenario::Run;
use raftworks_sim::Time;

use super::display_list::{DisplayList, Layer, PAINTS, Paint, Rect, ShapeStyle};
use super::placement::badge_width;
use super::{Highlight, Plot, Transcript, draw};
use crate::describe;

/// The least width reserved for the lane names, in CSS pixels.
const MIN_NAMES_WIDTH: f64 = 64.0;
/// The distance from the left edge to the names, in CSS pixels.
const NAMES_INDENT: f64 = 12.0;
/// Height of the margin above the time axis, in CSS pixels.
pub const TOP_MARGIN: f64 = 12.0;

/// Returns the width reserved for the lane names of `run`, in CSS pixels.
pub fn lane_names_width(run: &Run) -> f64 {
    (0..run.server_lanes())
        .map(|lane| NAMES_INDENT + badge_width(&describe::lane(run, lane)))
        .fold(MIN_NAMES_WIDTH, f64::max)
        .round()
}

/// Renders `plot` as SVG elements, with the playhead at `now`. The names are left of the origin.
pub fn markup(plot: &Plot<'_>, now: Time) -> String {
    let diagram = draw(plot, &mut Transcript::default(), Highlight::default(), now);

    // A canvas cuts off a message that was sent before the range. Here, the names cover it.
    let width = lane_names_width(plot.run);
    let mut names = DisplayList::new(width, plot.height);
    let column = Rect {
        left: -width,
        top: 0.0,
        width: width - 1.0,
        height: plot.height,
    };
    names.rect(ShapeStyle::fill(Layer::Background, Paint::Surface), column);
    for (lane, y) in plot.lanes() {
        let name = describe::lane(plot.run, lane);
        names.label(Paint::Ink, NAMES_INDENT - width, y + 4.0, name);
    }

    let colors = PAINTS.map(|name| match name {
        "--page" => "var(--stage)".to_owned(),
        name => format!("var({name})"),
    });
    diagram.to_svg_fragment(&colors) + &names.to_svg_fragment(&colors)
}
