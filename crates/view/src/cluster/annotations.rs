//! Draws what belongs to no single server: the walls of a partition, the outlines of a caption, the
//! messages that led to a violation, and the clock.

use super::context::Context;
use super::geometry::{ORIGIN, RoundedBox, Route, point};
use super::layout::Layout;
use super::links::free_place;
use super::text::{self, TextBox};
use super::{SvgPart, classes};
use crate::markup::svg::{Anchor, Drawing, Point, polyline};
use crate::markup::term_colors::term_class;
use crate::{i18n, t};

/// Distance between two corners of a wall, and of each corner from its middle.
const TOOTH_LENGTH: f64 = 8.0;
const TOOTH_HEIGHT: f64 = 3.0;
/// A caption's two outlines. The margins differ, so that both are visible around a shared server.
const OUTLINES: [OutlineStyle; 2] = [
    OutlineStyle {
        key: "outline-1",
        class: "group-outline",
        margin: 0.0,
    },
    OutlineStyle {
        key: "outline-2",
        class: "group-outline is-dashed",
        margin: 3.0,
    },
];

struct OutlineStyle {
    key: &'static str,
    class: &'static str,
    margin: f64,
}

/// Draws one wall for each boundary between two sides, through the network and the logs.
pub(super) fn walls(layout: &Layout) -> SvgPart {
    let mut drawing = Drawing::default();
    let swing = TOOTH_HEIGHT.min(0.06 * layout.pitch).max(1.5);
    for &row in layout.seating.walls() {
        let y = layout.row_y(row) - layout.pitch / 2.0;
        let end = point(layout.width, y);
        let path = match layout.ring {
            Some(_) => {
                wall_path(&layout.wall(row), swing)
                    + &wall_path(&[point(layout.status_left - 4.0, y), end], swing)
            }
            None => wall_path(&[point(0.0, y), end], swing),
        };
        drawing.path("wall", &path, None);
    }
    SvgPart::decorative("partition", "partition", drawing)
}

/// Returns a zigzag through `corners`, whose teeth reach `swing` pixels to either side.
pub(super) fn wall_path(corners: &[Point], swing: f64) -> String {
    let teeth = corners
        .windows(2)
        .flat_map(|ends| Route::straight(ends[0], ends[1]).zigzag(TOOTH_LENGTH, swing));
    polyline(teeth, false)
}

/// Outlines the rows of the caption's groups of servers: the first solid, and the second dashed.
pub(super) fn caption_outlines(cx: &Context<'_>) -> Vec<SvgPart> {
    let groups = cx
        .world
        .caption()
        .into_iter()
        .flat_map(|caption| &caption.outlines);

    let mut parts = Vec::new();
    for (group, style) in groups.zip(OUTLINES) {
        if group.is_empty() {
            continue;
        }

        // Servers in adjacent rows share one box.
        let mut drawing = Drawing::default();
        let runs = cx.layout.seating.order.split(|id| !group.contains(id));
        for run in runs.filter(|run| !run.is_empty()) {
            let first = cx.layout.seating.row(run[0]);
            let mut left = cx.layout.status_left - 0.5 * cx.layout.font;
            // Without the logs, the servers are what there is to compare.
            for &id in run.iter().filter(|_| !cx.shows_logs()) {
                let server = cx.layout.server(id);
                if cx.layout.ring.is_some() {
                    server.grown(style.margin).draw(&mut drawing, "edge");
                } else {
                    let lane = cx.layout.lane(id);
                    left = left.min(lane.center.x - lane.width / 2.0 + 1.0);
                }
            }
            rows_box(cx.layout, left, first, first + run.len() - 1)
                .grown(style.margin)
                .draw(&mut drawing, "edge");
        }
        parts.push(SvgPart::decorative(style.key, style.class, drawing));
    }
    parts
}

/// Returns the box around the rows from `first` to `last`, which starts at `left`.
fn rows_box(layout: &Layout, left: f64, first: usize, last: usize) -> RoundedBox {
    let right = layout.width - layout.margin - 1.0;
    let top = layout.row_y(first);
    let bottom = layout.row_y(last);
    RoundedBox::new(
        point(left.midpoint(right), top.midpoint(bottom)),
        right - left,
        bottom - top + layout.lane_height,
        8.0,
    )
}

/// Draws an arrow for each message that led to a violation. A faulty one is red.
pub(super) fn violation_arrows(cx: &Context<'_>) -> Vec<SvgPart> {
    let layout = cx.layout;
    let mut taken: Vec<RoundedBox> = layout.obstacles().collect();
    let mut parts = Vec::new();
    for (index, arrow) in cx.options.arrows.iter().enumerate() {
        let ends = [arrow.from, arrow.to].map(|id| layout.server(id).grown(4.0));
        let route = layout.link(arrow.from, arrow.to).between(ends);
        let path = route.path() + &route.arrowhead(0.7 * layout.font);

        let mut drawing = Drawing::default();
        drawing.path("vote", &path, None);
        if !arrow.label.is_empty() {
            draw_arrow_label(&mut drawing, layout, route, &arrow.label, &mut taken);
        }

        // A sender that does not exist at this time gets the neutral color of term 0.
        let term = cx
            .world
            .host(arrow.from)
            .map_or_default(|host| host.node().term());
        let class = classes(
            &["cause-arrow agreement", &term_class(term)],
            &[(arrow.is_faulty, "decisive")],
        );
        parts.push(SvgPart::decorative(
            format!("arrow-{index}"),
            class,
            drawing,
        ));
    }
    parts
}

fn draw_arrow_label(
    drawing: &mut Drawing,
    layout: &Layout,
    route: Route,
    label: &str,
    taken: &mut Vec<RoundedBox>,
) {
    let width = text::width(label, layout.font) + layout.font;
    let plate = RoundedBox::new(ORIGIN, width, layout.label_height(), 3.0);
    let Some(plate) = free_place(plate, route, taken, layout.status_left) else {
        return;
    };

    plate.draw(drawing, "plate");
    TextBox::centered(plate.center, layout.font, plate.width - 6.0).draw(drawing, "words", label);
    taken.push(plate);
}

/// Returns the line of the clock: at the bottom, or beside the indexes if height is short.
fn clock_line(layout: &Layout) -> TextBox {
    let size = layout.small_font();
    let (y, right) = if layout.is_short() {
        (layout.quorum_height + size, layout.logs_left - 3.4 * size)
    } else {
        (layout.height - 1.1 * size, layout.width - 14.0)
    };
    TextBox::new(Anchor::Start, point(14.0, y), size, right - 14.0)
}

/// Draws the virtual time.
pub(super) fn clock(layout: &Layout, time_us: u64) -> SvgPart {
    let line = TextBox {
        max_width: f64::MAX,
        ..clock_line(layout)
    };
    let mut drawing = Drawing::default();
    line.draw(&mut drawing, "value", &i18n::time(time_us));
    SvgPart::decorative("clock", "virtual-time", drawing)
}

/// Says beside the clock what the picture does not show: a pause, a wait, repeated elections, or a
/// label that has no room in its row.
pub(super) fn omissions(cx: &Context<'_>) -> SvgPart {
    // A digit is 0.7 em wide in the widest common font. The point and the space are narrower, which
    // leaves a gap after the clock.
    let mut line = clock_line(cx.layout);
    let clock_width = 0.7 * line.size * i18n::time(cx.pacer.now().0).len() as f64;
    line.at.x += clock_width;
    line.max_width -= clock_width;

    let mut drawing = Drawing::default();
    if let Some(note) = cx.options.pause_note
        && !cx.viewport.is_playing
    {
        line.draw(&mut drawing, "value", note);
        let width = text::width(note, line.size) + line.size;
        line.at.x += width;
        line.max_width -= width;
    }

    let count = cx.pacer.failed_elections();
    let choices = match cx.pacer.labels().last() {
        Some(shown) if !cx.layout.has_row_text() => {
            let sentence = shown.label.sentence();
            let short = cx.layout.material.names.abbreviate(&sentence);
            vec![sentence, short]
        }
        _ if count > 0 => vec![
            t!("drawing-failed-elections", count),
            t!("drawing-failed-elections-short", count),
        ],
        _ => Vec::new(),
    };

    if let Some(words) = choices.iter().find(|words| line.fits(words)) {
        let width = text::width(words, line.size).min(line.max_width);
        let end = line.at.offset(line.max_width, 0.0);
        TextBox::new(Anchor::End, end, line.size, width).draw(&mut drawing, "value", words);
        line.max_width -= width + line.size;
    }

    if cx.pacer.is_skipping() && cx.viewport.is_playing {
        line.draw_first(&mut drawing, "note", &[t!("drawing-skipping"), "▸▸"]);
    }
    SvgPart::decorative("omissions", "omissions", drawing)
}
