//! Draws a Raft cluster next to a set of CRDT replicas, so that the user can compare them. On a
//! narrow screen, one is drawn above the other.
//!
//! Each system's servers form a ring, grouped by side of the partition, with the first side at the
//! top.

use std::f64::consts::TAU;

use raftworks_view::markup::number::tenths;
use raftworks_view::markup::svg::{Anchor, Drawing, Point};

use super::{ComparisonCell, ComparisonView, SystemView};
use crate::experiment::charts::Chart;

/// Target number of servers to draw. In larger clusters, each side shows only its first few.
const MAX_SERVERS: usize = 9;
/// Width and height in pixels at which one system is drawn at scale 1.
const REFERENCE_SIZE: (f64, f64) = (400.0, 520.0);

/// Draws both systems in an area of the given width and height, in pixels.
pub fn draw(view: &ComparisonView, (width, height): (f64, f64)) -> Chart {
    let mut drawing = Drawing::default();
    if width < 1.0 || height < 1.0 {
        return Chart::new(view.headline, drawing, (width, height));
    }
    let is_tall = width < 500.0 && height > width;
    let (area_width, down) = if is_tall {
        (width, height / 2.0)
    } else {
        (width / 2.0, height)
    };
    for (index, system) in view.systems.iter().enumerate() {
        let index = index as f64;
        let corner = if is_tall {
            Point {
                x: 0.0,
                y: index * down,
            }
        } else {
            Point {
                x: index * area_width,
                y: 0.0,
            }
        };
        let area = Area {
            corner,
            width: area_width,
            height: down,
        };
        area.draw(system, view.is_partitioned, &mut drawing);
    }
    let (from, to) = if is_tall {
        ((24.0, down), (width - 24.0, down))
    } else {
        ((area_width, 32.0), (area_width, height - 32.0))
    };
    let at = |(x, y): (f64, f64)| Point { x, y };
    drawing.line("between", at(from), at(to));
    Chart::new(view.headline, drawing, (width, height))
}

/// The rectangle in which one system is drawn.
struct Area {
    corner: Point,
    width: f64,
    height: f64,
}

impl Area {
    fn draw(&self, system: &SystemView, is_partitioned: bool, drawing: &mut Drawing) {
        let scale = (self.width / REFERENCE_SIZE.0).min(self.height / REFERENCE_SIZE.1);
        let scale = scale.clamp(0.5, 1.3);
        // Leave space above the ring for the title and one side's responses, and below it for the
        // other side's.
        let free = self.height / 2.0 - 34.0 - 37.0 * scale;
        let radius = (self.width * 0.34)
            .min(self.height * 0.28)
            .min(free)
            .max(20.0);
        let center = self
            .corner
            .offset(self.width / 2.0, self.height / 2.0 + 10.0);
        let title_at = self
            .corner
            .offset(24.0 * scale.min(1.0), 8.0 + 28.0 * scale.min(1.0));
        drawing.text(
            "world",
            title_at,
            19.0 * scale.max(0.8),
            Anchor::Start,
            system.name,
        );
        let total: usize = system.sides.iter().map(Vec::len).sum();
        let shown = |side: &Vec<ComparisonCell>| {
            (side.len() * MAX_SERVERS / total.max(1))
                .max(1)
                .min(side.len())
        };
        let counts: Vec<usize> = system.sides.iter().map(shown).collect();
        let step = TAU / counts.iter().sum::<usize>().max(2) as f64;
        let size = (37.0 * scale).min(radius * (step / 2.0).sin() * 0.95);
        let on_ring = |angle: f64, distance: f64| {
            center.offset(distance * angle.sin(), -distance * angle.cos())
        };
        // Angles run clockwise from the top.
        let mut angle = -step * counts.first().copied().unwrap_or(0) as f64 / 2.0;
        let mut borders = Vec::new();
        for (side, count) in system.sides.iter().zip(counts) {
            borders.push(on_ring(angle, radius * 1.3));
            for server in &side[..count] {
                draw_server(server, on_ring(angle + step / 2.0, radius), size, drawing);
                angle += step;
            }
        }
        if is_partitioned {
            drawing.path("divides", &partition_path(&borders, center), None);
        }
        if borders.len() != 2 {
            return;
        }
        let offsets = [
            -radius - size - 10.0 * scale,
            radius + size + 10.0 + 14.0 * scale,
        ];
        for (response, down) in system.responses.iter().zip(offsets) {
            let Some(response) = response else { continue };
            let at = center.offset(0.0, down);
            drawing.text(
                class("response", response),
                at,
                (15.0 * scale).max(13.0),
                Anchor::Middle,
                &response.text,
            );
        }
    }
}

/// Draws a server as a circle that contains its value.
fn draw_server(server: &ComparisonCell, at: Point, radius: f64, drawing: &mut Drawing) {
    drawing.circle(class("balance", server), at, radius, None);
    // Use a smaller font for long text, so that it fits in the circle.
    let font_ratio = if server.text.chars().count() > 5 {
        0.4
    } else {
        0.49
    };
    let size = (radius * font_ratio).max(11.0);
    drawing.text(
        class("holds", server),
        at.offset(0.0, size / 3.0),
        size,
        Anchor::Middle,
        &server.text,
    );
}

/// Returns the SVG path of the partition: one curve for two sides, and otherwise a line from the
/// center to each border.
fn partition_path(borders: &[Point], center: Point) -> String {
    let at = |point: &Point| format!("{} {}", tenths(point.x), tenths(point.y));
    if let [left, right] = borders {
        return format!("M{}Q{} {}", at(left), at(&center), at(right));
    }
    let spokes = borders
        .iter()
        .map(|end| ["M", &at(&center), "L", &at(end)].concat());
    spokes.collect()
}

fn class(name: &'static str, cell: &ComparisonCell) -> &'static str {
    match (name, cell.is_violation) {
        ("balance", true) => "balance is-bad",
        ("holds", true) => "holds is-bad",
        ("response", true) => "response is-bad",
        (name, _) => name,
    }
}
