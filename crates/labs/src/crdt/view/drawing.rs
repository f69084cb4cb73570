//! Draws a Raft cluster next to a set of CRDT replicas, so that the user can compare them. On a
//! narrow screen, one is drawn above the other.
//!
//! Each system's servers form a ring, grouped by side of the partition, with the first side at the
//! top.

use std::f64::consts::TAU;

use raftworks_sim::ServerId;
use raftworks_view::markup::number::tenths;
use raftworks_view::markup::svg::{Anchor, Drawing, Point};

use super::{ComparisonCell, ComparisonView, SystemView, server_names};
use crate::experiment::charts::Chart;
use crate::t;

/// Target number of servers to draw. In larger clusters, each side shows only its first few.
const MAX_SERVERS: usize = 9;
/// Number of sides beyond which their responses have no room, and are only in the table.
const MAX_LABELED_SIDES: usize = 3;
/// Width and height in pixels at which one system is drawn at scale 1.
const REFERENCE_SIZE: (f64, f64) = (400.0, 520.0);
/// Radius of a server at scale 1, in pixels.
const SERVER_RADIUS: f64 = 37.0;
/// Radius in pixels that holds a name and a value in the smallest font.
const MIN_SERVER_RADIUS: f64 = 22.0;
/// Height in pixels that the title and a response take between the ring and the edge.
const TEXT_HEIGHT: f64 = 34.0;
/// Width in pixels below which the systems are stacked, if the area is taller than it is wide.
const NARROW_WIDTH: f64 = 500.0;
/// Vertical margin in pixels of the line between two systems that are side by side.
const DIVIDER_MARGIN: f64 = 32.0;
/// Horizontal margin in pixels.
const MARGIN: f64 = 24.0;
/// Limits on the scale, relative to [`REFERENCE_SIZE`].
const MIN_SCALE: f64 = 0.5;
const MAX_SCALE: f64 = 1.3;
/// Limits on the radius of the ring, as shares of its area's width and height.
const RING_WIDTH_SHARE: f64 = 0.34;
const RING_HEIGHT_SHARE: f64 = 0.28;
/// Radius in pixels below which the ring does not shrink, even if it then overlaps the text.
const MIN_RING_RADIUS: f64 = 20.0;
/// Distance from the center at which the partition's line ends, relative to the ring's radius.
const BORDER_REACH: f64 = 1.3;
/// Size in pixels of a server's name, and the smallest size of its value.
const SMALL_FONT: f64 = 11.0;

/// Draws both systems in an area of the given width and height, in pixels.
pub fn draw(view: &ComparisonView, (width, height): (f64, f64)) -> Chart {
    let mut drawing = Drawing::default();
    if width < 1.0 || height < 1.0 {
        return Chart::new(&view.headline, drawing, (width, height));
    }

    let layout = if width < NARROW_WIDTH && height > width {
        Layout::stacked(width, height)
    } else {
        Layout::side_by_side(width, height)
    };
    for (area, system) in layout.areas.iter().zip(&view.systems) {
        area.draw(system, view.is_partitioned, &mut drawing);
    }
    let [from, to] = layout.divider;
    drawing.line("between", from, to);

    Chart::new(&view.headline, drawing, (width, height))
}

struct Layout {
    areas: [Area; 2],
    divider: [Point; 2],
}

impl Layout {
    fn stacked(width: f64, height: f64) -> Layout {
        let half = height / 2.0;
        Layout {
            areas: [0.0, half].map(|y| Area {
                corner: Point { x: 0.0, y },
                width,
                height: half,
            }),
            divider: [MARGIN, width - MARGIN].map(|x| Point { x, y: half }),
        }
    }

    fn side_by_side(width: f64, height: f64) -> Layout {
        let half = width / 2.0;
        Layout {
            areas: [0.0, half].map(|x| Area {
                corner: Point { x, y: 0.0 },
                width: half,
                height,
            }),
            divider: [DIVIDER_MARGIN, height - DIVIDER_MARGIN].map(|y| Point { x: half, y }),
        }
    }
}

struct Area {
    corner: Point,
    width: f64,
    height: f64,
}

/// The circle on which a system's servers are drawn.
struct Ring {
    center: Point,
    radius: f64,
    server_radius: f64,
    /// The angle between two servers, in radians.
    step: f64,
}

impl Area {
    fn draw(&self, system: &SystemView, is_partitioned: bool, drawing: &mut Drawing) {
        let sides = shown_sides(system);
        let has_responses = sides.len() <= MAX_LABELED_SIDES;
        let extra_lines = if has_responses {
            sides.len().saturating_sub(2)
        } else {
            0
        };
        let ring = self.ring(sides.iter().map(|side| side.len()).sum(), extra_lines);

        self.draw_title(system.name, drawing);
        let borders = ring.draw_servers(&sides, drawing);
        if is_partitioned {
            drawing.path("divides", &partition_path(&borders, ring.center), None);
        }
        if has_responses {
            self.draw_responses(system, &ring, drawing);
        }
    }

    fn scale(&self) -> f64 {
        let (reference_width, reference_height) = REFERENCE_SIZE;
        (self.width / reference_width)
            .min(self.height / reference_height)
            .clamp(MIN_SCALE, MAX_SCALE)
    }

    fn response_font(&self) -> f64 {
        (15.0 * self.scale()).max(13.0)
    }

    fn line_height(&self) -> f64 {
        1.25 * self.response_font()
    }

    /// Returns the largest ring of `servers` that leaves space for the text above and below it,
    /// and for `extra_lines` further responses below.
    fn ring(&self, servers: usize, extra_lines: usize) -> Ring {
        let middle = (self.height - extra_lines as f64 * self.line_height()) / 2.0;
        let server_radius = (SERVER_RADIUS * self.scale()).max(MIN_SERVER_RADIUS);
        let free = middle - TEXT_HEIGHT - server_radius;
        let radius = (self.width * RING_WIDTH_SHARE)
            .min(self.height * RING_HEIGHT_SHARE)
            .min(free)
            .max(MIN_RING_RADIUS);

        // On a crowded ring, servers shrink so that neighbors do not touch.
        let step = TAU / servers.max(2) as f64;
        let touching_radius = radius * (step / 2.0).sin();

        Ring {
            center: self.corner.offset(self.width / 2.0, middle + 10.0),
            radius,
            server_radius: server_radius.min(touching_radius * 0.95),
            step,
        }
    }

    fn draw_title(&self, title: &str, drawing: &mut Drawing) {
        let inset = self.scale().min(1.0);
        let at = self.corner.offset(MARGIN * inset, 8.0 + 28.0 * inset);
        let font_size = 19.0 * self.scale().max(0.8);
        drawing.text("world", at, font_size, Anchor::Start, title);
    }

    /// Draws the first side's response above the ring, and those of the other sides below it.
    fn draw_responses(&self, system: &SystemView, ring: &Ring, drawing: &mut Drawing) {
        let scale = self.scale();
        let edge = ring.radius + ring.server_radius;
        let below = edge + 10.0 + 14.0 * scale;
        let baselines: [f64; MAX_LABELED_SIDES] =
            [-edge - 10.0 * scale, below, below + self.line_height()];

        for (index, response) in system.responses.iter().enumerate() {
            let Some(response) = response else { continue };

            // If several sides share the space below the ring, their lines name them.
            let text = if index > 0 && system.sides.len() > 2 {
                let servers = server_names(system.sides[index].iter().map(|(id, _)| *id));
                t!("crdt-side-responses", servers, summary = response.text)
            } else {
                response.text.clone()
            };
            let class = if response.is_violation {
                "response is-bad"
            } else {
                "response"
            };
            let at = ring.center.offset(0.0, baselines[index]);
            drawing.text(class, at, self.response_font(), Anchor::Middle, text);
        }
    }
}

impl Ring {
    /// Draws the servers, and returns the point at which the border before each side ends.
    fn draw_servers(
        &self,
        sides: &[&[(ServerId, ComparisonCell)]],
        drawing: &mut Drawing,
    ) -> Vec<Point> {
        // Center the first side at the top.
        let mut angle = -self.step * sides.first().map_or(0, |side| side.len()) as f64 / 2.0;

        let mut borders = Vec::new();
        for &side in sides {
            borders.push(self.point(angle, self.radius * BORDER_REACH));
            for (id, server) in side {
                let at = self.point(angle + self.step / 2.0, self.radius);
                draw_server(*id, server, at, self.server_radius, drawing);
                angle += self.step;
            }
        }
        borders
    }

    /// Returns the point at `distance` from the center. Angles run clockwise from the top.
    fn point(&self, angle: f64, distance: f64) -> Point {
        self.center
            .offset(distance * angle.sin(), -distance * angle.cos())
    }
}

/// Returns the servers to draw on each side: its share of [`MAX_SERVERS`], and at least one.
fn shown_sides(system: &SystemView) -> Vec<&[(ServerId, ComparisonCell)]> {
    let total: usize = system.sides.iter().map(Vec::len).sum();
    system
        .sides
        .iter()
        .map(|side| {
            let share = side.len() * MAX_SERVERS / total.max(1);
            &side[..share.max(1).min(side.len())]
        })
        .collect()
}

/// Draws a server as a circle that contains its name and its value.
fn draw_server(
    id: ServerId,
    server: &ComparisonCell,
    at: Point,
    radius: f64,
    drawing: &mut Drawing,
) {
    let (circle_class, text_class) = if server.is_violation {
        ("balance is-bad", "holds is-bad")
    } else {
        ("balance", "holds")
    };
    drawing.circle(circle_class, at, radius, None);

    let name_at = at.offset(0.0, -0.25 * radius);
    drawing.text(
        "response",
        name_at,
        SMALL_FONT,
        Anchor::Middle,
        format!("S{id}"),
    );

    // Use a smaller font for long text, so that it fits in the circle.
    let font_ratio = if server.text.chars().count() > 5 {
        0.4
    } else {
        0.49
    };
    let size = (radius * font_ratio).max(SMALL_FONT);
    drawing.text(
        text_class,
        at.offset(0.0, 0.75 * size),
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
    borders
        .iter()
        .map(|end| ["M", &at(&center), "L", &at(end)].concat())
        .collect()
}
