//! Draws what the logs share: the heading with its scroll bar, and the bands behind columns.
//!
//! Lengths are in CSS pixels. Those in ems are multiples of the small font size.

use super::Columns;
use crate::cluster::context::Context;
use crate::cluster::geometry::{RoundedBox, point};
use crate::cluster::layout::Layout;
use crate::cluster::text::{self, TextBox};
use crate::cluster::window::LogWindow;
use crate::cluster::{Control, SvgPart};
use crate::markup::svg::{Anchor, Drawing};
use crate::t;

/// The distance by which a column's band reaches above the middle of the heading.
const BAND_OVERHANG_EMS: f64 = 0.75;
const BAND_CORNER: f64 = 7.0;
/// The least room between two indexes, and after the word that precedes them.
const INDEX_GAP: f64 = 3.0;

/// The least height of a pointer target, in CSS pixels.
const MIN_TARGET: f64 = 24.0;
/// The distance from the middle of the heading down to that of the slider.
const SLIDER_DROP: f64 = 1.0;
const SLIDER_CORNER: f64 = 6.0;
/// The distance from the first lane up to the middle of the scroll bar's track.
const TRACK_RISE: f64 = 2.5;
const TRACK_HEIGHT: f64 = 2.0;
/// The least width of the scroll bar's thumb, relative to its track.
const MIN_THUMB_SHARE: f64 = 0.15;

const BUTTON_PADDING_EMS: f64 = 1.4;
const BUTTON_HEIGHT_EMS: f64 = 1.55;
const BUTTON_TEXT_INSET: f64 = 4.0;
/// The distance from the follow button to the logs.
const BUTTON_GAP: f64 = 4.0;

/// The distance from the words beside the divider to it, and to the right edge of the picture.
const DIVIDER_GAP: f64 = 7.0;
const EDGE_MARGIN: f64 = 2.0;
/// The distance that the divider reaches from the middle of the heading, and beyond a cell.
const DIVIDER_REACH_EMS: f64 = 0.6;
const DIVIDER_OVERHANG: f64 = 3.0;

/// Draws a band behind each index that the caption names, and a red one where the logs disagree.
pub(in crate::cluster) fn marked_columns(cx: &Context<'_>, window: LogWindow) -> SvgPart {
    let columns = Columns::new(cx, window);
    let top = cx.layout.heading_y() - BAND_OVERHANG_EMS * cx.layout.small_font();
    let bottom = cx.layout.lanes_extent().1;
    let has_text = cx.world.scripted_caption().is_some() || cx.world.scenario().is_challenge();

    let mut drawing = Drawing::default();
    for (column, index) in heading_indexes(cx, window).enumerate() {
        let band = RoundedBox::new(
            columns.center(column, top.midpoint(bottom)),
            columns.pitch,
            bottom - top,
            BAND_CORNER,
        );
        if cx.disputed_index() == Some(index) {
            band.draw(&mut drawing, "disputed");
        } else if has_text && window.has_indexes && cx.mentions.indexes.contains(&index) {
            band.draw(&mut drawing, "named");
        }
    }
    SvgPart::decorative("columns", "marked-columns", drawing)
}

/// Returns the index of each column, as it is in the first server's log.
fn heading_indexes(cx: &Context<'_>, window: LogWindow) -> impl Iterator<Item = u64> {
    cx.world
        .hosts()
        .iter()
        .take(1)
        .flat_map(move |host| window.indexes(host))
}

/// Draws the heading of the logs. It is a slider if they do not fit.
pub(in crate::cluster) fn heading(cx: &Context<'_>, window: LogWindow) -> SvgPart {
    let layout = cx.layout;
    let mut drawing = Drawing::default();
    if window.has_indexes {
        draw_indexes(&mut drawing, cx, window);
    } else {
        draw_writes_heading(&mut drawing, cx, window);
    }

    let logs_fit = window.max_first == 1;
    if logs_fit {
        return SvgPart::decorative("log-head", "log-head", drawing);
    }

    draw_scroll_bar(&mut drawing, layout, window);
    if has_follow_button(cx, window) {
        let button = follow_button(layout);
        button.draw(&mut drawing, "plate");
        let line = TextBox::centered(
            button.center,
            layout.small_font(),
            button.width - 2.0 * BUTTON_TEXT_INSET,
        );
        line.draw(&mut drawing, "words", t!("drawing-follow"));
    }

    SvgPart {
        accessible_name: t!("cluster-log-slider").to_owned(),
        control: Some(Control::LogSlider {
            first: window.first,
            max: window.max_first,
        }),
        ..SvgPart::decorative("log-head", "log-head", drawing)
    }
}

/// Returns whether the user has moved the window, and can press a button to undo that.
fn has_follow_button(cx: &Context<'_>, window: LogWindow) -> bool {
    window.is_pinned && !cx.options.is_figure
}

/// Returns the area of the heading.
pub(in crate::cluster) fn slider(layout: &Layout) -> RoundedBox {
    let center = point(
        layout.logs_left.midpoint(layout.logs_right()),
        layout.heading_y() + SLIDER_DROP,
    );
    RoundedBox::new(center, layout.logs_width(), MIN_TARGET, SLIDER_CORNER)
}

/// Returns the area of the button that lets the window follow the run again.
pub(in crate::cluster) fn follow_button(layout: &Layout) -> RoundedBox {
    let size = layout.small_font();
    let width = text::width(t!("drawing-follow"), size) + BUTTON_PADDING_EMS * size;
    RoundedBox::new(
        point(
            layout.logs_left - width / 2.0 - BUTTON_GAP,
            layout.heading_y(),
        ),
        width,
        BUTTON_HEIGHT_EMS * size,
        size,
    )
}

fn draw_indexes(drawing: &mut Drawing, cx: &Context<'_>, window: LogWindow) {
    let columns = Columns::new(cx, window);
    let y = cx.layout.heading_y();
    let size = cx.layout.small_font();

    // The follow button takes the place of this word.
    if !has_follow_button(cx, window) {
        let line = TextBox::new(
            Anchor::End,
            point(columns.left - INDEX_GAP, y),
            size,
            f64::MAX,
        );
        line.draw(drawing, "note", t!("drawing-index"));
    }

    // If the numbers are too long to stand side by side, only every second or third is drawn.
    let size = cx.layout.index_font();
    let end = window.first.saturating_add(window.columns);
    let widest = text::width(&end.to_string(), size) + INDEX_GAP;
    let step = (widest / columns.pitch).ceil();
    for (column, index) in heading_indexes(cx, window).enumerate() {
        if index.is_multiple_of(step as u64) {
            let line = TextBox::centered(columns.center(column, y), size, step * columns.pitch);
            line.draw(drawing, "index", &index.to_string());
        }
    }
}

/// Says what logs without indexes are, or divides them at the time of a crash.
fn draw_writes_heading(drawing: &mut Drawing, cx: &Context<'_>, window: LogWindow) {
    let layout = cx.layout;
    let columns = Columns::new(cx, window);
    let line = |anchor, x, width| {
        TextBox::new(
            anchor,
            point(x, layout.heading_y()),
            layout.small_font(),
            width,
        )
    };

    // The first entry of the log is a no-op, and every later one before the crash is a write.
    let first_after = cx.options.writes_before_crash.map(|writes| writes + 2);
    let Some(column) = heading_indexes(cx, window).position(|index| Some(index) == first_after)
    else {
        let heading = line(Anchor::Start, columns.left, layout.logs_width());
        heading.draw(drawing, "index", t!("drawing-writes"));
        return;
    };

    let x = columns.center(column, 0.0).x - columns.pitch / 2.0;
    let before = line(Anchor::End, x - DIVIDER_GAP, x);
    let after = line(
        Anchor::Start,
        x + DIVIDER_GAP,
        layout.width - x - (DIVIDER_GAP + EDGE_MARGIN),
    );
    before.draw(drawing, "index", t!("drawing-before-crash"));
    after.draw(drawing, "index", t!("drawing-after"));
    draw_divider(drawing, cx, x);
}

/// The line is interrupted, so that it does not cross the status lines above the logs.
fn draw_divider(drawing: &mut Drawing, cx: &Context<'_>, x: f64) {
    let layout = cx.layout;
    let (_, cells_y) = layout.row_lines();
    let mut stroke =
        |y: f64, reach: f64| drawing.line("divider", point(x, y - reach), point(x, y + reach));

    stroke(layout.heading_y(), DIVIDER_REACH_EMS * layout.small_font());
    for row in 0..cx.world.hosts().len() {
        stroke(
            layout.row_y(row) + cells_y,
            layout.cell_height / 2.0 + DIVIDER_OVERHANG,
        );
    }
}

fn draw_scroll_bar(drawing: &mut Drawing, layout: &Layout, window: LogWindow) {
    let area = slider(layout);
    area.draw(drawing, "mark");

    let track = RoundedBox::new(
        point(area.center.x, layout.lanes_extent().0 - TRACK_RISE),
        area.width,
        TRACK_HEIGHT,
        TRACK_HEIGHT / 2.0,
    );
    track.draw(drawing, "scroll-track");

    let hidden = (window.max_first - 1) as f64;
    let visible_share = window.columns as f64 / (hidden + window.columns as f64);
    let width = track.width * visible_share.max(MIN_THUMB_SHARE);
    let shift = (track.width - width) * ((window.first - 1) as f64 / hidden - 0.5);
    let thumb = RoundedBox {
        width,
        ..track.at(track.center.offset(shift, 0.0))
    };
    thumb.draw(drawing, "scroll-thumb");
}
