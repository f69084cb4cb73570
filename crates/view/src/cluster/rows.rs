//! Lays out the cluster with one row per server, so that the logs are aligned by index as in the
//! figures of the paper, and draws what the rows share: their heading and the highlighted columns.
//!
//! Up to three servers form a triangle, with straight links. More form a column, with arcs on its
//! left. Below each log there is room for the entries that it has overwritten.

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::ServerId;

use super::cells::{CellLabel, CellStyle, VisibleColumns};
use super::layout::LabelPosition;
use super::{ClusterLayout, DrawOptions, SvgPart, Viewport};
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::mentions::Mentions;
use crate::t;

/// Viewport width below which margins shrink, and roles and the client are omitted.
const NARROW_WIDTH: f64 = 520.0;
/// Maximum distance between two rows.
const MAX_ROW_PITCH: f64 = 204.0;
/// Width of the roles between the servers and their logs.
const ROLE_WIDTH: f64 = 112.0;
/// Height that buttons take at the bottom of the viewport.
const BUTTONS_HEIGHT: f64 = 46.0;

/// The geometry of the rows, in CSS pixels.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Rows {
    pub(super) is_narrow: bool,
    /// Whether the servers form a triangle.
    pub(super) is_triangle: bool,
    pub(super) radius: f64,
    pub(super) servers: Vec<Point>,
    /// The centre of the client, if there is room for one.
    pub(super) client: Option<Point>,
    pub(super) cell: CellStyle,
    pub(super) columns: u64,
    /// Distance between two rows.
    pub(super) pitch: f64,
    /// Width that the arcs may take, on the left of a column of servers.
    arc_width: f64,
    /// Left edge of the roles, if they are between the servers and their logs.
    roles_left: Option<f64>,
    logs_left: f64,
}

impl Rows {
    /// Lays out `count` servers whose longest log has `entries` visible entries.
    pub(super) fn new(viewport: Viewport, count: usize, entries: u64, details: Details) -> Rows {
        let has = |detail| details.contains(detail);
        let is_narrow = viewport.width < NARROW_WIDTH;
        let is_triangle = count <= 3 && has(Details::NETWORK);
        let margin = if is_narrow { 10.0 } else { 28.0 };
        let top = match (has(Details::LOGS), is_triangle) {
            (false, _) => margin / 2.0,
            (true, true) => 28.0 + margin / 2.0,
            (true, false) => 20.0 + margin / 2.0,
        };
        let buttons = if viewport.has_corner_buttons {
            BUTTONS_HEIGHT
        } else {
            0.0
        };
        // A narrow column has its roles below the logs.
        let bottom = if is_narrow && !is_triangle {
            16.0
        } else {
            margin / 2.0
        };
        let height = (viewport.height - top - bottom - buttons).max(1.0);
        let pitch = (height / count.max(1) as f64).min(MAX_ROW_PITCH);
        let radius = match (is_triangle, is_narrow) {
            (true, true) => (0.27 * pitch).min(28.0),
            (true, false) => (0.27 * pitch).min(viewport.width / 17.0),
            (false, true) => (0.39 * pitch).min(25.0),
            (false, false) => (0.39 * pitch).min(37.0),
        };

        // From left to right: the client or the arcs, the servers, their roles and their logs.
        let has_client = is_triangle && (!is_narrow || count == 1);
        let gutter = match (has(Details::NETWORK), has_client, is_narrow) {
            (_, true, _) if count == 1 => 0.42 * viewport.width - margin,
            (_, true, _) => 0.15 * viewport.width,
            (true, false, _) if is_triangle => 6.0,
            (true, false, true) => 34.0,
            (true, false, false) => 0.11 * viewport.width,
            (false, ..) => 0.0,
        };
        let first = Point {
            x: margin + gutter + radius,
            y: top + (height - count.saturating_sub(1) as f64 * pitch) / 2.0,
        };
        let shift = if is_triangle && count == 3 {
            2.7 * radius
        } else {
            0.0
        };
        let server = |row: usize| first.offset((row % 2) as f64 * shift, row as f64 * pitch);
        let servers_right = first.x + shift + radius + if is_narrow { 14.0 } else { 24.0 };
        let has_roles = has(Details::ROLES) && !is_triangle && !is_narrow;
        let logs_left = match (has_roles, is_narrow) {
            (true, _) => servers_right + ROLE_WIDTH,
            (false, true) => servers_right,
            (false, false) => servers_right + 16.0,
        };
        let logs_width = (viewport.width - margin - logs_left).max(1.0);
        let (cell, columns) = cells((logs_width, pitch), entries, details);
        Rows {
            is_narrow,
            is_triangle,
            radius,
            servers: (0..count).map(server).collect(),
            client: has_client.then(|| Point {
                x: if count == 1 {
                    0.2 * viewport.width
                } else {
                    margin + 40.0
                },
                y: first.y + count.saturating_sub(1) as f64 * pitch / 2.0,
            }),
            cell,
            columns,
            pitch,
            arc_width: gutter - 6.0,
            roles_left: has_roles.then_some(servers_right),
            logs_left,
        }
    }

    /// Returns the positions of the role and the log in the row of the server at `at`. The role is
    /// before the log if there is room, above it in a triangle, and otherwise below it.
    pub(super) fn label(&self, at: Point) -> LabelPosition {
        let log = Point {
            x: self.logs_left,
            y: at.y - self.cell.height / 2.0,
        };
        let text = match self.roles_left {
            Some(x) => Point { x, y: at.y + 5.0 },
            None if self.is_triangle => log.offset(0.0, -9.0),
            None => log.offset(0.0, self.cell.height + 15.0),
        };
        LabelPosition {
            text,
            anchor: Anchor::Start,
            log,
        }
    }

    /// Returns whether the text of a row shares its place with the overwritten entries.
    pub(super) fn has_text_below_log(&self) -> bool {
        self.roles_left.is_none() && !self.is_triangle
    }

    /// Returns whether the text of a row fits. Many rows in a narrow viewport leave no room for it.
    pub(super) fn has_room_for_text(&self) -> bool {
        !self.has_text_below_log() || self.pitch >= self.cell.height + 17.0
    }

    /// Returns the height of an overwritten entry.
    pub(super) fn overwritten_height(&self) -> f64 {
        (0.68 * self.cell.height).max(15.0)
    }

    /// Returns the start, the control point and the end of the arc between two servers in a column.
    pub(super) fn arc(&self, from: Point, to: Point) -> [Point; 3] {
        let longest = (self.servers.len().max(2) - 1) as f64 * self.pitch;
        let reach = self.arc_width * (0.3 + 0.65 * (from.y - to.y).abs() / longest);
        let [from, to] = [from, to].map(|at| at.offset(-self.radius - 5.0, 0.0));
        // A quadratic curve gets halfway to its control point.
        [from, from.lerp(to, 0.5).offset(-2.0 * reach, 0.0), to]
    }

    /// Returns the vertical extent of the logs, with their heading and their overwritten entries.
    fn extent(&self) -> (f64, f64) {
        let y = |at: Option<&Point>| at.map_or(0.0, |at| at.y);
        let above = if self.is_triangle { 54.0 } else { 28.0 };
        let half = self.cell.height / 2.0;
        (
            (y(self.servers.first()) - half - above).max(3.0),
            y(self.servers.last()) + half + self.overwritten_height() + 6.0,
        )
    }
}

/// Returns the style and the number of the cells in a log, given the width of the logs and the
/// distance between two rows.
fn cells((width, row_pitch): (f64, f64), entries: u64, details: Details) -> (CellStyle, u64) {
    let has_commands = details.contains(Details::COMMANDS);
    let (min_pitch, max_pitch, min_columns) = if has_commands {
        (40.0, 64.0, 6)
    } else {
        (20.0, 160.0, 3)
    };
    let fitting = ((width / min_pitch) as u64).max(1);
    let columns = entries.max(min_columns).min(fitting);
    let pitch = (width / columns as f64).min(max_pitch);
    let gap = if pitch > 100.0 {
        0.18 * pitch
    } else {
        (0.1 * pitch).max(2.0)
    };
    let (width, label) = (pitch - gap, CellLabel::new(details, pitch - gap));
    let has_two_lines = label == CellLabel::TermAndCommand;
    let min_height = if has_two_lines { 28.0 } else { 16.0 };
    let height = (0.47 * row_pitch).min(54.0).min(width).max(min_height);
    let font_size = if has_two_lines { 0.3 } else { 0.42 } * height;
    // The ratio of font size to width at which `term 2` or `x=8` fits.
    let fitting_ratio = if label == CellLabel::SpelledOutTerm {
        0.22
    } else {
        0.29
    };
    let style = CellStyle {
        width,
        height,
        pitch,
        font_size: font_size.min(fitting_ratio * width).clamp(11.0, 20.0),
        label,
    };
    (style, columns)
}

/// Draws what lies behind the aligned logs: a band for each index that the caption names, and the
/// heading.
pub(super) fn backdrop(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Option<SvgPart> {
    let rows = layout.rows.as_ref()?;
    let reports_logs = world.hosts().iter().any(|host| host.node().reports_log());
    if !layout.details.contains(Details::LOGS) || !reports_logs {
        return None;
    }
    let (cell, columns) = (rows.cell, VisibleColumns::new(world, layout));
    let (top, bottom) = rows.extent();
    let bottom = bottom.min(layout.viewport.height - 3.0);
    let gap = cell.pitch - cell.width;
    let column_edge = |column: u64| Point {
        x: rows.logs_left + column as f64 * cell.pitch - gap / 2.0,
        y: top,
    };
    let mut drawing = Drawing::default();
    let heading = Point {
        x: rows.logs_left,
        y: top + 18.0,
    };
    let size = if rows.is_narrow { 12.0 } else { 15.0 };
    // Without indexes, nothing else shows that earlier entries have scrolled out of view.
    if !columns.has_indexes && columns.first > 1 {
        for server in &rows.servers {
            let at = Point {
                x: rows.logs_left - 1.0,
                y: server.y + 2.0,
            };
            drawing.text("index", at, 11.0, Anchor::End, "…");
        }
    }
    if columns.has_indexes {
        let mut named = Mentions::of(world).indexes;
        named.sort_unstable();
        named.dedup();
        let first_host = world.host(ServerId(1))?;
        for column in named
            .iter()
            .filter_map(|&index| columns.column_of(first_host, index))
        {
            drawing.rectangle(
                "named",
                column_edge(column),
                (cell.pitch, bottom - top),
                8.0,
            );
        }
        cell.draw_indexes(&mut drawing, heading, columns.first, columns.count);
    } else if let Some(writes) = options.writes_before_crash {
        // The first entry of the log is a no-op, and every later one before the crash is a write.
        let column = columns.column_of(world.host(ServerId(1))?, writes + 2)?;
        let line = column_edge(column);
        drawing.line(
            "divider",
            line.offset(0.0, 4.0),
            Point { y: bottom, ..line },
        );
        let at = |dx| line.offset(dx, 18.0);
        let before = if rows.is_narrow {
            t!("drawing-before")
        } else {
            t!("drawing-before-crash")
        };
        drawing.text("index", at(-8.0), size, Anchor::End, before);
        drawing.text("index", at(8.0), size, Anchor::Start, t!("drawing-after"));
    } else {
        let text = if rows.is_narrow {
            t!("drawing-writes-short")
        } else {
            t!("drawing-writes-in-order")
        };
        drawing.text("index", heading, size, Anchor::Start, text);
    }
    Some(SvgPart::decorative(
        "log-head",
        "log",
        drawing.into_markup(),
    ))
}
