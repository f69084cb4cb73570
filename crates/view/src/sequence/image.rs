//! Draws the sequence diagram for an exported image, which must also name the lanes.

use raftworks_sim::Time;

use super::display_list::{DisplayList, Layer, PAINTS, Paint, Rect, ShapeStyle};
use super::{Highlight, Plot, Transcript, draw};
use crate::describe;

/// Width reserved for the lane names, in CSS pixels.
pub const LANE_NAMES_WIDTH: f64 = 64.0;
/// Height of the margin above the time axis, in CSS pixels.
pub const TOP_MARGIN: f64 = 12.0;

/// Renders `plot` as SVG elements, with the playhead at `now`. The names are left of the origin.
pub fn markup(plot: &Plot<'_>, now: Time) -> String {
    let diagram = draw(plot, &mut Transcript::default(), Highlight::default(), now);

    // A canvas cuts off a message that was sent before the range. Here, the names cover it.
    let mut names = DisplayList::new(LANE_NAMES_WIDTH, plot.height);
    let column = Rect {
        left: -LANE_NAMES_WIDTH,
        top: 0.0,
        width: LANE_NAMES_WIDTH - 1.0,
        height: plot.height,
    };
    names.rect(ShapeStyle::fill(Layer::Background, Paint::Surface), column);
    for (lane, y) in plot.lanes() {
        let name = describe::lane(plot.run, lane);
        names.label(Paint::Ink, 12.0 - LANE_NAMES_WIDTH, y + 4.0, name);
    }

    let colors = PAINTS.map(|name| match name {
        "--page" => "var(--stage)".to_owned(),
        name => format!("var({name})"),
    });
    diagram.to_svg_fragment(&colors) + &names.to_svg_fragment(&colors)
}
