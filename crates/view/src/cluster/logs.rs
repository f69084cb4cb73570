//! Draws the servers' logs as an SVG table with one row per server, aligned by index.

use raftworks_scenario::ScenarioWorld;

use super::cells::CellStyle;
use super::{SvgPart, Viewport};
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::panels::logs::{
    LogRow, NUMBER_HEADINGS, columns_needed, number_label, row, shown_leader,
};
use crate::selection::Selection;

/// Width reserved for the server names, in CSS pixels.
const NAMES_WIDTH: f64 = 128.0;
/// Maximum cell size and the gap between cells, in CSS pixels.
const MAX_CELL_SIZE: f64 = 44.0;
const GAP: f64 = 3.0;
/// The smallest cell that still has room for a two-digit term.
const MIN_CELL_SIZE: f64 = 17.0;
/// The smallest cell that has room for a command.
const MIN_COMMAND_CELL_SIZE: f64 = 32.0;
/// Width of a column of numbers, and the smallest viewport that shows them, in CSS pixels.
const NUMBER_WIDTH: f64 = 44.0;
const MIN_WIDTH_FOR_NUMBERS: f64 = 560.0;
/// Height of the header row of indexes, and the outer margin, in CSS pixels.
const HEADER_HEIGHT: f64 = 26.0;
const MARGIN: f64 = 20.0;

/// Geometry of the table. It stays fixed during an animation, so that cells do not move.
pub(super) struct LogTable {
    first: u64,
    columns: u64,
    cell: CellStyle,
    /// Number of columns after the log, which hold `commitIndex`, `matchIndex` and `nextIndex`.
    numbers: usize,
    top: f64,
    left: f64,
}

impl LogTable {
    /// Lays out the table so that the end of the longest log in `world` is visible.
    pub(super) fn new(viewport: Viewport, world: &ScenarioWorld) -> LogTable {
        let rows = world.hosts().len().max(1) as f64;
        let max_height = (viewport.height - HEADER_HEIGHT - 2.0 * MARGIN) / rows - GAP;
        let has_numbers = viewport.width >= MIN_WIDTH_FOR_NUMBERS;
        let numbers = if has_numbers {
            NUMBER_HEADINGS.len()
        } else {
            0
        };
        let fixed_width = NAMES_WIDTH + numbers as f64 * NUMBER_WIDTH;
        let width = viewport.width - fixed_width - 2.0 * MARGIN;
        let longest = columns_needed(world) - 1;
        let shows_commands = world.scenario().show_commands && max_height >= MIN_COMMAND_CELL_SIZE;
        let min_cell = if shows_commands {
            MIN_COMMAND_CELL_SIZE
        } else {
            MIN_CELL_SIZE
        };
        // Shrink the cells before hiding entries.
        let wide = (width / (longest + 1) as f64).floor() - GAP;
        let cell = max_height
            .min(wide.max(min_cell))
            .clamp(10.0, MAX_CELL_SIZE);
        let fit = (width / (cell + GAP)).floor().max(1.0) as u64;
        // Leave one empty column for the next entry.
        let columns = fit.min(longest + 1).max(1);
        let wide = columns as f64 * (cell + GAP) + fixed_width;
        LogTable {
            first: (longest + 2).saturating_sub(columns).max(1),
            columns,
            cell: CellStyle {
                width: cell,
                height: cell,
                pitch: cell + GAP,
                font_size: (cell * 0.32).max(11.0),
                shows_commands,
            },
            numbers,
            top: (viewport.height - HEADER_HEIGHT - rows * (cell + GAP)) / 2.0 + HEADER_HEIGHT,
            left: (viewport.width - wide) / 2.0 + NAMES_WIDTH,
        }
    }

    /// Draws the header and one row per server.
    pub(super) fn parts(&self, world: &ScenarioWorld) -> Vec<SvgPart> {
        let leader = shown_leader(world, Selection::Nothing);
        let rows = world.hosts().iter().enumerate().map(|(position, host)| {
            let row = row(host, leader, self.first, self.columns);
            let markup = self.draw_row(position, &row);
            SvgPart {
                accessible_name: row.title,
                selection: Selection::Server(row.id),
                ..SvgPart::decorative(&format!("log-{}", row.id), "log", markup)
            }
        });
        let header = SvgPart::decorative("log-head", "log-head", self.draw_header());
        [header].into_iter().chain(rows).collect()
    }

    /// Returns the top left corner of a row's log.
    fn corner(&self, row: usize) -> Point {
        Point {
            x: self.left,
            y: self.top + row as f64 * self.cell.pitch,
        }
    }

    /// Returns the distance from the start of a log to the middle of a column of numbers.
    fn number_offset(&self, column: usize) -> f64 {
        self.columns as f64 * self.cell.pitch + (column as f64 + 0.5) * NUMBER_WIDTH
    }

    fn draw_header(&self) -> String {
        let (mut drawing, from) = (Drawing::default(), self.corner(0).offset(0.0, -9.0));
        self.cell
            .draw_indexes(&mut drawing, from, self.first, self.columns);
        for (column, lines) in NUMBER_HEADINGS.iter().enumerate().take(self.numbers) {
            for (line, dy) in lines.iter().zip([-12.0, 0.0]) {
                let at = from.offset(self.number_offset(column), dy);
                drawing.text("role", at, 11.0, Anchor::Middle, line);
            }
        }
        drawing.into_markup()
    }

    fn draw_row(&self, position: usize, row: &LogRow) -> String {
        let (mut drawing, corner) = (Drawing::default(), self.corner(position));
        let at = |dx| corner.offset(dx, self.cell.height / 2.0 + 5.0);
        drawing.text(
            "value",
            at(-NAMES_WIDTH),
            15.0,
            Anchor::Start,
            format!("S{}", row.id),
        );
        drawing.text(
            "role",
            at(32.0 - NAMES_WIDTH),
            14.0,
            Anchor::Start,
            row.role,
        );
        self.cell.draw_log(&mut drawing, corner, &row.log);
        for (column, number) in row.numbers.iter().enumerate().take(self.numbers) {
            let at = at(self.number_offset(column));
            drawing.text("role", at, 14.0, Anchor::Middle, number_label(*number));
        }
        drawing.into_markup()
    }
}
