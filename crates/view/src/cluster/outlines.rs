//! Draws the outlines with which a caption points out groups of servers, such as two quorums.

use std::f64::consts::TAU;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::ServerId;

use super::{ClusterLayout, SvgPart};
use crate::markup::svg::{Drawing, Point, polyline};

/// Key, CSS class and unscaled distance from the servers of the first and second outline. The
/// distances differ, so that both outlines are visible around a shared server.
const STYLES: [(&str, &str, f64); 2] = [
    ("outline-1", "group-outline", 12.0),
    ("outline-2", "group-outline is-dashed", 17.0),
];

/// Number of points that approximate an outline.
const POINTS: u32 = 60;

/// Draws the outlines of the current caption.
pub(super) fn caption_outlines(world: &ScenarioWorld, layout: &ClusterLayout) -> Vec<SvgPart> {
    world
        .caption()
        .map_or(Vec::new(), |caption| outlines(&caption.outlines, layout))
}

/// Draws a solid outline around the first group, and a dashed one around the second.
pub(super) fn outlines(groups: &[Vec<ServerId>], layout: &ClusterLayout) -> Vec<SvgPart> {
    let draw = |(group, (key, class, margin)): (&Vec<ServerId>, (&str, &str, f64))| {
        let mut group = group.clone();
        group.sort_unstable();
        // In a column, one outline would also enclose the servers between its members.
        let in_rows = layout.rows.is_some();
        let margin = if in_rows { margin - 7.0 } else { margin };
        let mut drawing = Drawing::default();
        for members in group.chunk_by(|a, b| !in_rows || a.0 + 1 == b.0) {
            let centres: Vec<Point> = members.iter().map(|id| layout.server(*id).0).collect();
            let points = hull(&centres, layout.radius + margin * layout.scale);
            drawing.path("edge", &polyline(points, true), None);
        }
        SvgPart::decorative(key, class, drawing.into_markup())
    };
    let styled = groups
        .iter()
        .zip(STYLES)
        .filter(|(group, _)| !group.is_empty());
    styled.map(draw).collect()
}

/// Returns the convex hull of the circles around `centres`: in each direction, the outermost point
/// of the outermost circle.
fn hull(centres: &[Point], radius: f64) -> impl Iterator<Item = Point> {
    (0..POINTS).filter_map(move |step| {
        let (dy, dx) = (TAU * f64::from(step) / f64::from(POINTS)).sin_cos();
        let reach = |at: &Point| at.x * dx + at.y * dy;
        let outermost = centres
            .iter()
            .max_by(|a, b| reach(a).total_cmp(&reach(b)))?;
        Some(outermost.offset(radius * dx, radius * dy))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hull_keeps_its_distance_from_every_centre() {
        let centres = [(0.0, 0.0), (100.0, 0.0), (30.0, 80.0)].map(|(x, y)| Point { x, y });
        let points: Vec<Point> = hull(&centres, 10.0).collect();
        for centre in centres {
            let distances = points.iter().map(|point| point.distance(centre));
            assert!((distances.fold(f64::MAX, f64::min) - 10.0).abs() < 1e-9);
        }
    }
}
