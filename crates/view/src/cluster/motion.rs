//! Animates the moving parts of the cluster diagram, and finds what is under the pointer in a given
//! frame.
//!
//! Between two events, only the in-flight messages and the election timeout rings change. This
//! module computes their state at a given time, without redrawing anything.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Address, DeliveryOutcome, InFlightMessage, Time};

use super::layout::ClusterLayout;
use super::links::{links, on_arc};
use super::message::is_drawn;
use super::message_groups::{Endpoints, by_direction, has_too_many_messages};
use super::{DrawOptions, ElectionTimers, Motion, SvgPart};
use crate::markup::svg::Point;
use crate::selection::Selection;

/// Opacity of a message just before it is lost.
const MIN_OPACITY: f64 = 0.55;

/// The time and motion style of an animation frame.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AnimationFrame {
    /// Simulated time, in microseconds.
    pub now_us: u64,
    /// Whether messages jump between two fixed positions instead of moving smoothly.
    pub reduced_motion: bool,
}

impl AnimationFrame {
    /// Creates a frame at `time` with smooth motion.
    pub fn at(time: Time) -> AnimationFrame {
        AnimationFrame {
            now_us: time.0,
            reduced_motion: false,
        }
    }
}

/// The state of an animated part in one frame.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Pose {
    /// Position, and opacity from 0 to 1.
    At(Point, f64),
    /// Remaining fraction of the election timeout ring, from 0 to 1.
    Ring(f64),
}

/// Returns the pose of every animated part, in the order in which the parts are drawn.
pub fn poses(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    frame: AnimationFrame,
) -> Vec<(Motion, Pose)> {
    let mut poses = Vec::new();
    if has_too_many_messages(world) {
        for (endpoints, messages) in by_direction(world) {
            let at = group_position(layout, endpoints, &messages, frame);
            poses.push((Motion::MessageGroup(endpoints), Pose::At(at, 1.0)));
        }
    } else {
        for message in world.in_flight_messages() {
            let at = message_position(world, layout, message, frame);
            let opacity = message_opacity(message, frame.now_us);
            poses.push((Motion::Message(message.id), Pose::At(at, opacity)));
        }
    }
    let timers = ElectionTimers::new(world);
    for host in world.hosts() {
        let left = timers.left(host, frame.now_us);
        poses.push((Motion::ElectionTimer(host.id()), Pose::Ring(left)));
    }
    poses
}

/// Returns the position of a message or message group, or `None` for any other part.
pub fn position_of(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    part: &SvgPart,
    frame: AnimationFrame,
) -> Option<Point> {
    match part.motion {
        Motion::Message(id) => Some(message_position(
            world,
            layout,
            world.in_flight_message(id)?,
            frame,
        )),
        Motion::MessageGroup(endpoints) => {
            let (_, messages) = by_direction(world).find(|(other, _)| *other == endpoints)?;
            Some(group_position(layout, endpoints, &messages, frame))
        }
        Motion::Static | Motion::ElectionTimer(_) => None,
    }
}

/// Returns the mean position of a group of messages.
fn group_position(
    layout: &ClusterLayout,
    endpoints: Endpoints,
    messages: &[&InFlightMessage],
    frame: AnimationFrame,
) -> Point {
    let sum: f64 = messages
        .iter()
        .map(|message| progress(message, frame))
        .sum();
    along_path(layout, endpoints, sum / messages.len().max(1) as f64)
}

/// Returns the point at `fraction` of the way between two endpoints.
fn along_path(layout: &ClusterLayout, endpoints: Endpoints, fraction: f64) -> Point {
    if let Some(arc) = message_arc(layout, endpoints) {
        // The ends of an arc are too close to the servers for a message.
        return on_arc(arc, 0.08 + 0.84 * fraction);
    }
    let [from, to] = message_path(layout, endpoints);
    from.lerp(to, fraction)
}

/// Returns the arc on which the messages between two endpoints travel, unless they go straight.
pub(super) fn message_arc(layout: &ClusterLayout, endpoints: Endpoints) -> Option<[Point; 3]> {
    let (Address::Server(from), Address::Server(to)) = endpoints else {
        return None;
    };
    layout.arc(from, to)
}

/// Returns the position of a message in this frame.
///
/// Messages that would cover each other on a link line up instead, in the order of their progress.
pub fn message_position(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    message: &InFlightMessage,
    frame: AnimationFrame,
) -> Point {
    let endpoints = (message.id.from, message.id.to);
    let [from, to] = message_path(layout, endpoints);
    let own = progress(message, frame);
    let (mut ahead, mut behind, mut is_older) = (Vec::<f64>::new(), 0.0, true);
    for other in world
        .in_flight_messages()
        .filter(|message| (message.id.from, message.id.to) == endpoints)
    {
        let fraction = progress(other, frame);
        if std::ptr::eq(other, message) {
            is_older = false;
        } else if fraction > own || (is_older && fraction >= own) {
            ahead.insert(ahead.partition_point(|&other| other < fraction), fraction);
        } else {
            behind += 1.0;
        }
    }
    let width = if layout.shows_commands() { 36.0 } else { 23.0 } * layout.scale.max(0.75);
    let spacing =
        (width / from.distance(to).max(1.0)).min(1.0 / (ahead.len() as f64 + behind).max(1.0));
    let limits = ahead
        .iter()
        .zip(1..)
        .map(|(fraction, rank)| fraction - f64::from(rank) * spacing);
    let fraction = limits.fold(own, f64::min);
    along_path(layout, endpoints, fraction.max(behind * spacing))
}

/// Returns the fraction of its path that a message has covered, from 0 to 1. With reduced motion,
/// the message is first near the sender and then near the receiver.
fn progress(message: &InFlightMessage, frame: AnimationFrame) -> f64 {
    let now = message.held_at.map_or(frame.now_us, |at| at.0);
    let total_us = message
        .arrives_at
        .0
        .saturating_sub(message.sent_at.0)
        .max(1) as f64;
    let elapsed_us = now.saturating_sub(message.sent_at.0) as f64;
    match (elapsed_us / total_us).clamp(0.0, 1.0) {
        fraction if !frame.reduced_motion => fraction,
        ..0.5 => 0.3,
        _ => 0.7,
    }
}

/// Returns the start and end of a message's path. The path is offset to the right of the link, so
/// that requests and replies do not collide.
pub(super) fn message_path(layout: &ClusterLayout, (from, to): Endpoints) -> [Point; 2] {
    let ((from, gap), (to, other_gap)) = (layout.endpoint(from), layout.endpoint(to));
    let length = from.distance(to).max(1.0);
    let offset = 7.0 * layout.scale / length;
    let (dx, dy) = (-(to.y - from.y) * offset, (to.x - from.x) * offset);
    let near = (gap / length).min(0.45);
    let far = 1.0 - (other_gap / length).min(0.45);
    [near, far].map(|fraction| from.lerp(to, fraction).offset(dx, dy))
}

/// Returns the opacity of a message. Messages that will be lost fade; all others stay at 1.
pub fn message_opacity(message: &InFlightMessage, now_us: u64) -> f64 {
    if message.outcome == DeliveryOutcome::Arrives {
        return 1.0;
    }
    let total_us = message.ends_at.0.saturating_sub(message.sent_at.0).max(1) as f64;
    let elapsed_us = now_us.saturating_sub(message.sent_at.0) as f64;
    1.0 - (1.0 - MIN_OPACITY) * (elapsed_us / total_us).min(1.0)
}

/// Returns the server, client or message nearest to `at` within `reach` pixels, or failing that,
/// the nearest link within `reach`.
pub fn nearest(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    frame: AnimationFrame,
    at: Point,
    reach: f64,
) -> Option<Selection> {
    let servers = world.hosts().iter().map(|host| {
        let distance = at.distance(layout.server(host.id()).0) - layout.radius;
        (distance, Selection::Server(host.id()))
    });
    let clients = layout.clients().map(|id| {
        let distance = at.distance(layout.client(id)) - layout.client_half_size();
        (distance, Selection::Client(id))
    });
    let is_ungrouped = !has_too_many_messages(world);
    let messages = world
        .in_flight_messages()
        .filter(|message| is_ungrouped && is_drawn(world, layout, message))
        .map(|message| {
            let distance =
                at.distance(message_position(world, layout, message, frame)) - 9.0 * layout.scale;
            (distance, Selection::Message(message.id))
        });
    let elements = servers.chain(clients).chain(messages);
    let links = links(world, layout, &DrawOptions::default()).into_iter();
    let links = links.map(|link| {
        let (a, b) = link.ends;
        let distance = match layout.arc(a, b) {
            Some(arc) => at.distance(on_arc(arc, 0.5)),
            None => at.distance_to_segment(layout.server(a).0, layout.server(b).0),
        };
        (distance, Selection::Link(a, b))
    });
    closest_within(elements, reach).or_else(|| closest_within(links, reach))
}

fn closest_within(all: impl Iterator<Item = (f64, Selection)>, reach: f64) -> Option<Selection> {
    let near = all.filter(|(distance, _)| *distance <= reach);
    let nearest = near.min_by(|a, b| a.0.total_cmp(&b.0));
    nearest.map(|(_, selection)| selection)
}
