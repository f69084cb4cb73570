//! Places the labels that name the faults of links.

use super::LinkView;
use crate::cluster::SvgPart;
use crate::cluster::context::Context;
use crate::cluster::geometry::{ORIGIN, RoundedBox, Route};
use crate::cluster::text::{self, TextBox};
use crate::markup::svg::Drawing;

/// Maximum number of faulty links that are labeled.
const MAX_LABELS: usize = 4;
/// The positions on a route that a label tries, in order.
const LABEL_POSITIONS: [f64; 7] = [0.5, 0.56, 0.62, 0.7, 0.42, 0.34, 0.26];
/// The radius around the bars of a cut that labels keep clear of, in ems.
const CUT_RADIUS_EMS: f64 = 0.6;

/// The width that a plate adds to its words, and its height, in multiples of their font size.
const PLATE_PADDING_EMS: f64 = 0.8;
const PLATE_HEIGHT_EMS: f64 = 1.4;
const PLATE_CORNER: f64 = 3.0;
/// The least distance from the words to the sides of their plate, in pixels.
const TEXT_INSET: f64 = 2.0;
/// The least distance from a plate to the left edge of the picture, in pixels.
const EDGE_MARGIN: f64 = 2.0;

/// Names the most serious fault of each faulty link, if they are few and there is room.
pub(in crate::cluster) fn fault_labels(cx: &Context<'_>, links: &[LinkView]) -> Option<SvgPart> {
    let layout = cx.layout;

    // A one-way cut gets no label here. Naming it is left to the sender's status line.
    let faulty: Vec<&LinkView> = links
        .iter()
        .filter(|link| link.shows_fault() && !link.is_one_way())
        .collect();
    if !(1..=MAX_LABELS).contains(&faulty.len()) || !cx.options.arrows.is_empty() {
        return None;
    }

    // The bars of the cuts must stay visible.
    let mut taken: Vec<RoundedBox> = layout.obstacles().collect();
    for link in faulty.iter().filter(|link| link.is_cut_both_ways()) {
        let middle = link.route(layout).at(0.5);
        taken.push(RoundedBox::disc(middle, CUT_RADIUS_EMS * layout.font));
    }

    let mut drawing = Drawing::default();
    let size = layout.small_font();
    for link in faulty {
        // Two bars explain themselves, and a narrow picture needs its room for the messages.
        if layout.is_narrow() && link.is_cut_both_ways() {
            continue;
        }

        let Some(words) = link.worst_fault_text() else {
            continue;
        };
        let place = |words: &str| {
            let width = text::width(words, size) + PLATE_PADDING_EMS * size;
            let plate = RoundedBox::new(ORIGIN, width, PLATE_HEIGHT_EMS * size, PLATE_CORNER);
            free_place(plate, link.route(layout), &taken, layout.status_left)
                .filter(|plate| plate.width < layout.status_left)
        };
        let words = layout
            .material
            .names
            .fit(&words, &|words| place(words).is_some());
        if let Some(plate) = place(&words) {
            plate.draw(&mut drawing, "behind");
            let line = TextBox::centered(plate.center, size, plate.width - 2.0 * TEXT_INSET);
            line.draw(&mut drawing, "note", &words);
            taken.push(plate);
        }
    }
    Some(SvgPart::decorative("faults", "link-faults", drawing))
}

/// Moves `plate` to a place near the middle of `route` that is not `taken`, and is left of `right`.
pub(in crate::cluster) fn free_place(
    plate: RoundedBox,
    route: Route,
    taken: &[RoundedBox],
    right: f64,
) -> Option<RoundedBox> {
    let half = plate.width / 2.0;
    let places = LABEL_POSITIONS.map(|position| {
        let mut at = route.at(position);
        at.x = at.x.min(right - half).max(half + EDGE_MARGIN);
        plate.at(at)
    });
    places
        .into_iter()
        .find(|place| taken.iter().all(|other| place.gap(*other) >= 0.0))
}
