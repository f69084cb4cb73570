//! Draws the line that states the number of voters and the size of a quorum.

use raftworks_sim::{Configuration, Members};

use super::SvgPart;
use super::geometry::point;
use super::layout::Layout;
use super::text::TextBox;
use crate::markup::svg::{Anchor, Drawing};
use crate::t;

/// The distance from the sides of the picture to the line, in pixels.
const INSET: f64 = 14.0;

/// Draws the quorums of `configuration` above the picture, in the longest wording that fits.
pub(super) fn draw(layout: &Layout, configuration: &Configuration) -> Option<SvgPart> {
    let members = configuration.members()?;
    let [long, short] = [false, true].map(|is_short| match configuration.outgoing() {
        Some(outgoing) => t!(
            "drawing-joint-quorums",
            old = words(outgoing, is_short),
            new = words(members, is_short)
        ),
        None => words(members, is_short),
    });

    let at = point(INSET, 0.6 * layout.quorum_height);
    let line = TextBox::new(Anchor::Start, at, layout.font, layout.width - 2.0 * INSET);
    let shown = if line.fits(&long) { &long } else { &short };
    let mut drawing = Drawing::default();
    line.shrunk_to_fit(shown).draw(&mut drawing, "value", shown);

    Some(SvgPart {
        accessible_name: long,
        ..SvgPart::decorative("quorum", "quorum", drawing)
    })
}

fn words(members: &Members, is_short: bool) -> String {
    let (election, commit) = (members.quorums().election, members.quorums().commit);
    let sizes = if election == commit {
        t!("drawing-quorum-size", size = commit)
    } else if is_short {
        t!("drawing-quorum-sizes.short", election, commit)
    } else {
        t!("drawing-quorum-sizes", election, commit)
    };
    t!("drawing-quorum", count = members.voters().len(), sizes)
}
