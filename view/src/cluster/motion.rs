//! Animates the moving parts of the cluster diagram, and finds what is under the pointer in a given
//! frame.
//!
//! Between two events, only the in-flight messages and the election timeout rings change. This
//! module computes their state at a given time, without redrawing anything.

use raftworks_sim::{DeliveryOutcome, Host, InFlightMessage, Time, World};

use super::layout::ClusterLayout;
use super::links::links;
use super::message_groups::{Endpoints, by_direction, has_too_many_messages};
use super::{DrawOptions, Motion, SvgPart};
use crate::markup::svg::Point;
use crate::selection::Selection;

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
pub fn poses(world: &World, layout: &ClusterLayout, frame: AnimationFrame) -> Vec<(Motion, Pose)> {
    let mut poses = Vec::new();
    if has_too_many_messages(world) {
        for (endpoints, messages) in by_direction(world) {
            let at = group_position(layout, endpoints, &messages, frame);
            poses.push((Motion::MessageGroup(endpoints), Pose::At(at, 1.0)));
        }
    } else {
        for message in world.in_flight_messages() {
            let at = message_position(layout, message, frame);
            let opacity = message_opacity(message, frame.now_us);
            poses.push((Motion::Message(message.id), Pose::At(at, opacity)));
        }
    }
    for host in world.hosts() {
        let left = election_timeout_left(world, host, frame.now_us);
        poses.push((Motion::ElectionTimer(host.id()), Pose::Ring(left)));
    }
    poses
}

/// Returns the position of a message or message group, or `None` for any other part.
pub fn position_of(
    world: &World,
    layout: &ClusterLayout,
    part: &SvgPart,
    frame: AnimationFrame,
) -> Option<Point> {
    match part.motion {
        Motion::Message(id) => Some(message_position(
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
    let [from, to] = message_path(layout, endpoints);
    from.lerp(to, sum / messages.len().max(1) as f64)
}

/// Returns the position of a message in this frame.
pub fn message_position(
    layout: &ClusterLayout,
    message: &InFlightMessage,
    frame: AnimationFrame,
) -> Point {
    let [from, to] = message_path(layout, (message.id.from, message.id.to));
    from.lerp(to, progress(message, frame))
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
    let offset = 4.0 * layout.scale / length;
    let (dx, dy) = (-(to.y - from.y) * offset, (to.x - from.x) * offset);
    let near = (gap / length).min(0.45);
    let far = 1.0 - (other_gap / length).min(0.45);
    [near, far].map(|fraction| from.lerp(to, fraction).offset(dx, dy))
}

/// Returns the opacity of a message. Messages that will be lost fade from 1 to 0.1; all others stay
/// at 1.
pub fn message_opacity(message: &InFlightMessage, now_us: u64) -> f64 {
    if message.outcome == DeliveryOutcome::Arrives {
        return 1.0;
    }
    let total_us = message.ends_at.0.saturating_sub(message.sent_at.0).max(1) as f64;
    let elapsed_us = now_us.saturating_sub(message.sent_at.0) as f64;
    (1.0 - ((elapsed_us / total_us) - 0.4) / 0.6).clamp(0.1, 1.0)
}

/// Returns the time left until a server's election timeout, as a fraction from 0 to 1.
///
/// The fraction is relative to the longest election timeout in the cluster, so that all rings have
/// the same scale. It is 0 for a leader and for a server that is down.
pub fn election_timeout_left(world: &World, host: &Host, now_us: u64) -> f64 {
    let node = host.node();
    if !host.is_up() || node.is_leader() {
        return 0.0;
    }
    let Some(deadline) = node.deadline() else {
        return 0.0;
    };
    // The deadline is on the server's local clock, so convert the time to that clock too.
    let now = host.clock().local_time(Time(now_us));
    let left = deadline.0.saturating_sub(now.0) as f64;
    let hosts = world.hosts().iter();
    let longest = hosts.map(|host| host.node().config().election_timeout_max_us);
    let longest = longest.max().unwrap_or(0).max(1);
    (left / longest as f64).clamp(0.0, 1.0)
}

/// Returns the server, client or message nearest to `at` within `reach` pixels, or failing that,
/// the nearest link within `reach`.
pub fn nearest(
    world: &World,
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
        .filter(|_| is_ungrouped)
        .map(|message| {
            let distance =
                at.distance(message_position(layout, message, frame)) - 9.0 * layout.scale;
            (distance, Selection::Message(message.id))
        });
    let elements = servers.chain(clients).chain(messages);
    let links = links(world, layout, &DrawOptions::default()).into_iter();
    let links = links.map(|link| {
        let (a, b) = link.ends;
        let (from, to) = (layout.server(a).0, layout.server(b).0);
        (distance_to_segment(at, from, to), Selection::Link(a, b))
    });
    closest_within(elements, reach).or_else(|| closest_within(links, reach))
}

fn closest_within(all: impl Iterator<Item = (f64, Selection)>, reach: f64) -> Option<Selection> {
    let near = all.filter(|(distance, _)| *distance <= reach);
    let nearest = near.min_by(|a, b| a.0.total_cmp(&b.0));
    nearest.map(|(_, selection)| selection)
}

fn distance_to_segment(at: Point, a: Point, b: Point) -> f64 {
    let (dx, dy) = (b.x - a.x, b.y - a.y);
    let along = (at.x - a.x) * dx + (at.y - a.y) * dy;
    let fraction = (along / (dx * dx + dy * dy).max(1.0)).clamp(0.0, 1.0);
    at.distance(a.lerp(b, fraction))
}
