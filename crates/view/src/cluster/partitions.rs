//! Tints the sides of a network partition.
//!
//! Each run of neighbours on the ring that are on the same side gets a rounded patch. A bridge
//! joins the patches of one side, so that `1 3 | 2 4 5` is as easy to see as `1 2 | 3 4 5`.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::ServerId;

use super::{ClusterLayout, DrawOptions, SvgPart};
use crate::markup::svg::{Drawing, Point, curve_to, polyline};

/// CSS classes of the tints. They are neutral, because hues identify terms.
const TINTS: [&str; 2] = ["side", "side shaded"];

/// Returns, for each server, the position of the first server in its connected component. Only
/// links that work in both directions count.
pub(super) fn connected_components(world: &ScenarioWorld, options: &DrawOptions<'_>) -> Vec<usize> {
    let count = world.hosts().len();
    let mut component: Vec<usize> = (0..count).collect();
    let is_connected = |a: usize, b: usize| {
        let (a, b) = (server_at(a), server_at(b));
        !options.is_cut(world, a, b) && !options.is_cut(world, b, a)
    };
    for first in 0..count {
        let mut reached = vec![first];
        reached.retain(|&position| component[position] == position);
        while let Some(from) = reached.pop() {
            for (to, side) in component.iter_mut().enumerate().skip(first + 1) {
                if *side == to && is_connected(from, to) {
                    *side = first;
                    reached.push(to);
                }
            }
        }
    }
    component
}

/// Draws the sides that the user is choosing, or else those of the current partition, if any.
pub(super) fn partition(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Option<SvgPart> {
    if options
        .what_if
        .is_some_and(|what_if| !what_if.quorums.is_empty())
    {
        return None;
    }
    if options.partition_side.is_empty() {
        return draw_sides(layout, &connected_components(world, options));
    }
    let is_chosen = |position| options.partition_side.contains(&server_at(position));
    let sides = (0..world.hosts().len()).map(|position| usize::from(is_chosen(position)));
    draw_sides(layout, &sides.collect::<Vec<_>>())
}

/// Draws the sides, given a side number for each server. Returns `None` if there is only one side.
pub(super) fn draw_sides(layout: &ClusterLayout, sides: &[usize]) -> Option<SvgPart> {
    let ring = Ring::new(layout, sides.len());
    let runs = runs(sides)?;
    let size = |side: usize| sides.iter().filter(|other| **other == side).count();
    // Draw the largest side first, so that the bridges of smaller sides cross over it.
    let mut order: Vec<usize> = (0..sides.len()).filter(|side| size(*side) > 0).collect();
    order.sort_unstable_by_key(|&side| (std::cmp::Reverse(size(side)), side));
    let mut drawing = Drawing::default();
    for (rank, side) in order.into_iter().enumerate() {
        let own: Vec<&Vec<usize>> = runs.iter().filter(|run| sides[run[0]] == side).collect();
        let patches: String = own.iter().map(|run| ring.patch(run)).collect();
        let bridges: String = own
            .windows(2)
            .map(|pair| ring.bridge(pair[0], pair[1]))
            .collect();
        // An outline is a slightly wider copy behind the shape.
        for (class, extra) in [("side-edge", 2.0), (TINTS[rank.min(1)], 0.0)] {
            drawing.path(class, &patches, Some(2.0 * ring.padding + extra));
            if !bridges.is_empty() {
                drawing.path(
                    &[class, " bridge"].concat(),
                    &bridges,
                    Some(0.6 * ring.padding + extra),
                );
            }
        }
    }
    Some(SvgPart::decorative(
        "partition",
        "partition",
        drawing.into_markup(),
    ))
}

fn server_at(position: usize) -> ServerId {
    ServerId(position as u64 + 1)
}

/// Splits the ring into runs of neighbours that are on the same side. Returns `None` if all are.
fn runs(sides: &[usize]) -> Option<Vec<Vec<usize>>> {
    let count = sides.len();
    let start =
        (0..count).find(|&position| sides[position] != sides[(position + count - 1) % count])?;
    let positions: Vec<usize> = (start..count).chain(0..start).collect();
    let runs = positions.chunk_by(|a, b| sides[*a] == sides[*b]);
    Some(runs.map(<[usize]>::to_vec).collect())
}

/// The geometry that patches and bridges need.
struct Ring {
    centre: Point,
    servers: Vec<Point>,
    /// Distance from a server's centre to the edge of its patch.
    padding: f64,
}

impl Ring {
    fn new(layout: &ClusterLayout, count: usize) -> Ring {
        let servers: Vec<Point> = (0..count)
            .map(|position| layout.server(server_at(position)).0)
            .collect();
        let gaps =
            (0..count).map(|position| servers[position].distance(servers[(position + 1) % count]));
        let padding = gaps.fold(layout.radius + 11.5 * layout.scale, |padding, gap| {
            padding.min(gap / 2.0 - 3.0)
        });
        Ring {
            centre: layout.centre,
            servers,
            padding: padding.max(1.0),
        }
    }

    /// Returns the polygon through a run's servers. If its closing edge would touch the patch of
    /// another server, the polygon is closed through the middle of the ring instead, or not at all.
    fn patch(&self, run: &[usize]) -> String {
        let mut corners: Vec<Point> = run.iter().map(|&position| self.servers[position]).collect();
        let (first, last) = (corners[0], corners[corners.len() - 1]);
        let is_clear = |a: Point, b: Point| {
            let mut others = self
                .servers
                .iter()
                .enumerate()
                .filter(|(position, _)| !run.contains(position));
            others.all(|(_, at)| at.distance_to_segment(a, b) > 2.0 * self.padding + 5.0)
        };
        if !is_clear(first, last) {
            let is_most = 2 * run.len() > self.servers.len() + 1;
            if is_most && is_clear(first, self.centre) && is_clear(self.centre, last) {
                corners.push(self.centre);
            } else {
                corners.extend(run.iter().rev().map(|&position| self.servers[position]));
            }
        }
        polyline(corners, true)
    }

    /// Returns a path from the end of one run to the start of another. It bends towards the middle
    /// of the ring if it must, to avoid the servers in between.
    fn bridge(&self, from: &[usize], to: &[usize]) -> String {
        let (from, to) = (self.servers[from[from.len() - 1]], self.servers[to[0]]);
        let is_near = |at: &&Point| at.distance_to_segment(from, to) < 1.5 * self.padding;
        if self.servers.iter().filter(is_near).count() <= 2 {
            return polyline([from, to], false);
        }
        polyline([from], false) + &curve_to(self.centre, to)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_wrap_around_the_ring() {
        assert_eq!(
            runs(&[0, 1, 1, 0, 0]),
            Some(vec![vec![1, 2], vec![3, 4, 0]])
        );
        assert_eq!(runs(&[0, 1, 0, 1]).map(|runs| runs.len()), Some(4));
        assert_eq!((runs(&[0, 0, 0]), runs(&[])), (None, None));
    }
}
