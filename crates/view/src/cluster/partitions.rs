//! Draws a network partition as a zigzag line.
//!
//! The line runs from inside the ring outward, between each two neighbours that are on
//! different sides. Among aligned logs, it runs between their rows.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::ServerId;

use super::{ClusterLayout, DrawOptions, SvgPart};
use crate::markup::svg::{Drawing, Point, polyline};

/// Distance between two corners of the zigzag along the line, at scale 1.
const TOOTH_LENGTH: f64 = 9.0;
/// Distance of each corner from the middle of the line, at scale 1.
const TOOTH_HEIGHT: f64 = 4.5;
/// Width of the band behind the zigzag, at scale 1.
const BAND_WIDTH: f64 = 26.0;

/// Returns whether the link from `from` to `to` is cut.
pub(super) fn is_cut(world: &ScenarioWorld, from: ServerId, to: ServerId) -> bool {
    world.link(from, to).is_some_and(|link| link.cut)
}

/// Returns, for each server, the position of the first server on its side of the network. A link
/// that works in one direction keeps its ends on the same side.
pub(super) fn sides(world: &ScenarioWorld) -> Vec<usize> {
    let count = world.hosts().len();
    let mut sides: Vec<usize> = (0..count).collect();
    let is_connected = |a: usize, b: usize| {
        let (a, b) = (server_at(a), server_at(b));
        !is_cut(world, a, b) || !is_cut(world, b, a)
    };
    for first in 0..count {
        let mut reached = vec![first];
        reached.retain(|&position| sides[position] == position);
        while let Some(from) = reached.pop() {
            for (to, side) in sides.iter_mut().enumerate().skip(first + 1) {
                if *side == to && is_connected(from, to) {
                    *side = first;
                    reached.push(to);
                }
            }
        }
    }
    sides
}

/// Draws the partition that the user is choosing, or else the current one, if any.
pub(super) fn partition(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Option<SvgPart> {
    if options.partition_side.is_empty() {
        return draw_boundaries(layout, &sides(world));
    }
    let is_chosen = |position| options.partition_side.contains(&server_at(position));
    let sides = (0..world.hosts().len()).map(|position| usize::from(is_chosen(position)));
    draw_boundaries(layout, &sides.collect::<Vec<_>>())
}

/// Draws the boundaries between the sides, given a side number for each server. Returns `None` if
/// there is only one side.
pub(super) fn draw_boundaries(layout: &ClusterLayout, sides: &[usize]) -> Option<SvgPart> {
    let mut bands = String::new();
    let mut zigzags = String::new();
    let start = boundary_start(layout, sides);
    for position in 0..sides.len() {
        let next = (position + 1) % sides.len();
        if sides[position] == sides[next] {
            continue;
        }
        let (server, neighbour) = (server_at(position), server_at(next));
        if layout.rows.is_none() {
            let end = boundary_end(layout, start, server, neighbour);
            bands += &polyline([start, end], false);
            zigzags += &zigzag(start, end, layout.scale);
        } else if next > 0 {
            // Most of the space between two rows belongs to the upper one's overwritten entries.
            let y = layout
                .server(server)
                .0
                .lerp(layout.server(neighbour).0, 0.64)
                .y;
            let [from, to] = [layout.label(server).log.x, layout.viewport.width];
            zigzags += &zigzag(Point { x: from, y }, Point { x: to, y }, 0.7);
        }
    }
    if zigzags.is_empty() {
        return None;
    }
    let mut drawing = Drawing::default();
    drawing.path("boundary-band", &bands, Some(BAND_WIDTH * layout.scale));
    drawing.path("boundary", &zigzags, None);
    Some(SvgPart::decorative(
        "partition",
        "partition",
        drawing.into_markup(),
    ))
}

fn server_at(position: usize) -> ServerId {
    ServerId(position as u64 + 1)
}

/// Returns the point at which the boundaries meet. This is the centre of the ring, unless a small
/// group of neighbours is cut off: the link that passes by that group must not cross the boundary.
fn boundary_start(layout: &ClusterLayout, sides: &[usize]) -> Point {
    let count = sides.len();
    let at = |position: usize| layout.server(server_at(position % count)).0;
    let is_last_of_group = |position: &usize| sides[*position] != sides[(position + 1) % count];
    let [one, other] = (0..count).filter(is_last_of_group).collect::<Vec<_>>()[..] else {
        return layout.centre;
    };
    let (before, last) = if 2 * (other - one) < count {
        (one, other)
    } else {
        (other, one + count)
    };
    if 2 * (last + 1 - before) > count {
        return layout.centre;
    }
    let on_link = at(before).lerp(at(last + 1), 0.5);
    let start = on_link.lerp(at(before + 1).lerp(at(last), 0.5), 0.25);
    // In a large ring, there is no room between the link and a single server.
    if (0..count).any(|position| start.distance(at(position)) < 1.5 * layout.radius) {
        return layout.centre;
    }
    start
}

/// Returns the outer end of the boundary between a server and its clockwise neighbour. The boundary
/// leaves `start`, passes between the two, and then continues until it would touch a label or leave the picture.
fn boundary_end(
    layout: &ClusterLayout,
    start: Point,
    server: ServerId,
    neighbour: ServerId,
) -> Point {
    let (one, other) = (layout.server(server).0, layout.server(neighbour).0);
    let between = one.lerp(other, 0.5);
    // In a ring of two, the centre lies between the servers and gives no direction.
    let outward = if between.distance(start) < 1.0 {
        between.offset(other.y - one.y, one.x - other.x)
    } else {
        between
    };
    let fraction = TOOTH_LENGTH * layout.scale / start.distance(outward).max(1.0);
    let dx = (outward.x - start.x) * fraction;
    let dy = (outward.y - start.y) * fraction;
    let max_steps =
        (layout.viewport.width + layout.viewport.height) / (TOOTH_LENGTH * layout.scale);
    let clearance = BAND_WIDTH * layout.scale / 2.0;
    let mut end = between;
    for _ in 0..max_steps as u32 {
        let next = end.offset(dx, dy);
        if !layout.contains(end) || layout.is_near_label(next, (clearance, clearance)) {
            break;
        }
        end = next;
    }
    end
}

fn zigzag(from: Point, to: Point, scale: f64) -> String {
    let length = from.distance(to).max(1.0);
    let teeth = (length / (TOOTH_LENGTH * scale)).round().max(2.0);
    let swing = TOOTH_HEIGHT * scale / length;
    let (dx, dy) = ((from.y - to.y) * swing, (to.x - from.x) * swing);
    let corners = (1..=teeth as u32).map(|tooth| {
        let sign = if tooth % 2 == 0 { 1.0 } else { -1.0 };
        let on_line = from.lerp(to, f64::from(tooth) / teeth);
        on_line.offset(sign * dx, sign * dy)
    });
    polyline(std::iter::once(from).chain(corners), false)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::Viewport;

    #[test]
    fn boundary_of_an_isolated_server_avoids_the_working_links() {
        let viewport = Viewport {
            width: 816.0,
            height: 656.0,
            ..Viewport::default()
        };
        for count in 3..=7 {
            let layout = ClusterLayout::new(viewport, count, 0..1);
            let at = |position: usize| layout.server(server_at(position % count)).0;
            for isolated in 0..count {
                let sides: Vec<usize> = (0..count)
                    .map(|other| usize::from(other == isolated))
                    .collect();
                let (from, to) = (at(isolated + 1), at(isolated + count - 1));
                let is_left_of_link = |point: Point| {
                    (to.x - from.x) * (point.y - from.y) > (to.y - from.y) * (point.x - from.x)
                };
                assert_eq!(
                    is_left_of_link(boundary_start(&layout, &sides)),
                    is_left_of_link(at(isolated)),
                    "{isolated} of {count}"
                );
            }
        }
    }

    #[test]
    fn boundary_passes_between_its_two_servers() {
        for (width, height) in [(816.0, 656.0), (736.0, 400.0), (328.0, 330.0)] {
            let viewport = Viewport {
                width,
                height,
                ..Viewport::default()
            };
            for count in 2..=25 {
                let layout = ClusterLayout::new(viewport, count, 0..1);
                let at = |position: usize| layout.server(server_at(position % count)).0;
                for position in 0..count {
                    let next = server_at((position + 1) % count);
                    let end = boundary_end(&layout, layout.centre, server_at(position), next);
                    let distance = |point: Point| point.distance_to_segment(layout.centre, end);
                    assert!(distance(at(position).lerp(at(position + 1), 0.5)) < 1.0);
                    assert!(end.distance(layout.centre) > layout.radius / 2.0);
                    for server in 0..count {
                        assert!(
                            distance(at(server)) > layout.radius,
                            "{position} in {layout:?}"
                        );
                    }
                }
            }
        }
    }
}
