//! Draws the servers' logs as an SVG table with one row per server, aligned by index.
//!
//! Each cell shows its entry's term. It is filled if the server knows that the entry is committed,
//! and hollow otherwise.

use raftworks_sim::World;

use super::{SvgPart, Viewport};
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::panels::logs::{LogCell, LogRow, logs, rows};
use crate::selection::Selection;

/// Width reserved for the server names, in CSS pixels.
const NAMES_WIDTH: f64 = 128.0;
/// Maximum cell size and the gap between cells, in CSS pixels.
const MAX_CELL_SIZE: f64 = 44.0;
const GAP: f64 = 3.0;
/// The smallest cell that still has room for a two-digit term.
const MIN_CELL_SIZE: f64 = 17.0;
/// Height of the header row of indexes, and the outer margin, in CSS pixels.
const HEADER_HEIGHT: f64 = 26.0;
const MARGIN: f64 = 20.0;

/// Geometry of the table. It stays fixed during an animation, so that cells do not move.
pub(super) struct LogTable {
    first: u64,
    columns: u64,
    cell: f64,
    top: f64,
    left: f64,
}

impl LogTable {
    /// Lays out the table so that the end of the longest log in `world` is visible.
    pub(super) fn new(viewport: Viewport, world: &World) -> LogTable {
        let rows = world.hosts().len().max(1) as f64;
        let max_height = (viewport.height - HEADER_HEIGHT - 2.0 * MARGIN) / rows - GAP;
        let width = viewport.width - NAMES_WIDTH - 2.0 * MARGIN;
        let longest = logs(world, None, 1, &(0..0)).longest;
        // Shrink the cells before hiding entries.
        let wide = (width / (longest + 1) as f64).floor() - GAP;
        let cell = max_height
            .min(wide.max(MIN_CELL_SIZE))
            .clamp(10.0, MAX_CELL_SIZE);
        let fit = (width / (cell + GAP)).floor().max(1.0) as u64;
        // Leave one empty column for the next entry.
        let columns = fit.min(longest + 1).max(1);
        let wide = columns as f64 * (cell + GAP) + NAMES_WIDTH;
        LogTable {
            first: (longest + 2).saturating_sub(columns).max(1),
            columns,
            cell,
            top: (viewport.height - HEADER_HEIGHT - rows * (cell + GAP)) / 2.0 + HEADER_HEIGHT,
            left: (viewport.width - wide) / 2.0 + NAMES_WIDTH,
        }
    }

    /// Draws the header and one row per server.
    pub(super) fn parts(&self, world: &World) -> Vec<SvgPart> {
        let all = 0..world.hosts().len();
        let rows = rows(world, self.first, self.columns, &all);
        let mut header = Drawing::default();
        for index in self.first..self.first + self.columns {
            let at = self.corner(0, index).offset(self.cell / 2.0, -9.0);
            header.text("role", at, 13.0, Anchor::Middle, index);
        }
        let header = SvgPart::decorative("log-head", "log-head", header.into_markup());
        let rows = rows.iter().enumerate().map(|(row_index, row)| SvgPart {
            accessible_name: row.title.clone(),
            selection: Selection::Server(row.id),
            ..SvgPart::decorative(&format!("log-{}", row.id), "log", self.row(row_index, row))
        });
        [header].into_iter().chain(rows).collect()
    }

    fn corner(&self, row: usize, index: u64) -> Point {
        let step = self.cell + GAP;
        Point {
            x: self.left + (index - self.first) as f64 * step,
            y: self.top + row as f64 * step,
        }
    }

    fn row(&self, row_index: usize, row: &LogRow) -> String {
        let mut drawing = Drawing::default();
        let line = self
            .corner(row_index, self.first)
            .offset(-NAMES_WIDTH, self.cell / 2.0 + 5.0);
        drawing.text("value", line, 15.0, Anchor::Start, format!("S{}", row.id));
        drawing.text(
            "role",
            line.offset(28.0, 0.0),
            14.0,
            Anchor::Start,
            row.role,
        );
        for cell in &row.cells {
            self.draw(&mut drawing, self.corner(row_index, cell.index), cell);
        }
        drawing.into_markup()
    }

    fn draw(&self, drawing: &mut Drawing, at: Point, cell: &LogCell) {
        let (size, corner_radius) = (self.cell, self.cell / 6.0);
        let Some(entry) = &cell.entry else {
            let class = if cell.in_snapshot {
                "cell packed"
            } else {
                "cell gap"
            };
            return drawing.rectangle(class, at, (size, size), corner_radius);
        };
        let open = if entry.committed { "" } else { " open" };
        let term = &entry.term_class;
        // Inset hollow cells, because an SVG stroke is centred on the outline.
        let (inset, size) = if entry.committed {
            (0.0, size)
        } else {
            (1.0, size - 2.0)
        };
        let corner = at.offset(inset, inset);
        drawing.rectangle(
            &format!("cell{open} {term}"),
            corner,
            (size, size),
            corner_radius,
        );
        let font_size = (self.cell * 0.4).max(11.0);
        let middle = at.offset(self.cell / 2.0, self.cell / 2.0 + font_size * 0.36);
        drawing.text(
            &format!("cell-n{open} {term}"),
            middle,
            font_size,
            Anchor::Middle,
            entry.term,
        );
    }
}
