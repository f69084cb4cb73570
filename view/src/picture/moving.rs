//! Per-frame animation and hit testing for the cluster view.
//!
//! Between two events, only the in-flight messages and the election timeout rings change. This
//! module computes their state at a given time, without redrawing anything.

use raftworks_sim::{Fate, Flight, Host, Time, World};

use super::crowds::{Ends, by_direction, is_crowded};
use super::layout::Layout;
use super::links::links;
use super::svg::Point;
use super::{Look, Moves, Part};
use crate::Selection;

/// The time and motion style of an animation frame.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Drawn {
    /// Simulated time, in microseconds.
    pub now_us: u64,
    /// Whether messages jump between two fixed positions instead of moving smoothly.
    pub steps: bool,
}

impl Drawn {
    /// Creates a frame at `time` with smooth motion.
    pub fn at(time: Time) -> Drawn {
        Drawn {
            now_us: time.0,
            steps: false,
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
pub fn poses(world: &World, layout: &Layout, drawn: Drawn) -> Vec<(Moves, Pose)> {
    let mut poses = Vec::new();
    if is_crowded(world) {
        for (ends, flights) in by_direction(world) {
            let at = crowd_at(layout, ends, &flights, drawn);
            poses.push((Moves::Crowd(ends), Pose::At(at, 1.0)));
        }
    } else {
        for flight in world.flights() {
            let at = message_at(layout, flight, drawn);
            let opacity = message_opacity(flight, drawn.now_us);
            poses.push((Moves::Message(flight.id), Pose::At(at, opacity)));
        }
    }
    for host in world.hosts() {
        let left = patience_left(world, host, drawn.now_us);
        poses.push((Moves::Patience(host.id()), Pose::Ring(left)));
    }
    poses
}

/// Returns the position of a message or message group, or `None` for any other part.
pub fn place_of(world: &World, layout: &Layout, part: &Part, drawn: Drawn) -> Option<Point> {
    match part.moves {
        Moves::Message(id) => Some(message_at(layout, world.flight(id)?, drawn)),
        Moves::Crowd(ends) => {
            let (_, flights) = by_direction(world).find(|(other, _)| *other == ends)?;
            Some(crowd_at(layout, ends, &flights, drawn))
        }
        Moves::Never | Moves::Patience(_) => None,
    }
}

/// Returns the mean position of a group of messages.
fn crowd_at(layout: &Layout, ends: Ends, flights: &[&Flight], drawn: Drawn) -> Point {
    let sum: f64 = flights.iter().map(|flight| travelled(flight, drawn)).sum();
    let [from, to] = way(layout, ends);
    from.towards(to, sum / flights.len().max(1) as f64)
}

/// Returns the position of a message in this frame.
pub fn message_at(layout: &Layout, flight: &Flight, drawn: Drawn) -> Point {
    let [from, to] = way(layout, (flight.id.from, flight.id.to));
    from.towards(to, travelled(flight, drawn))
}

/// Returns the fraction of its path that a message has covered, from 0 to 1. With reduced motion,
/// the message is first near the sender and then near the receiver.
fn travelled(flight: &Flight, drawn: Drawn) -> f64 {
    let now = flight.held_at.map_or(drawn.now_us, |at| at.0);
    let whole = flight.arrives_at.0.saturating_sub(flight.sent_at.0).max(1) as f64;
    let gone = now.saturating_sub(flight.sent_at.0) as f64;
    match (gone / whole).clamp(0.0, 1.0) {
        part if !drawn.steps => part,
        ..0.5 => 0.3,
        _ => 0.7,
    }
}

/// Returns the start and end of a message's path. The path is offset to the right of the link, so
/// that requests and replies do not collide.
pub(super) fn way(layout: &Layout, (from, to): Ends) -> [Point; 2] {
    let ((from, gap), (to, other_gap)) = (layout.end(from), layout.end(to));
    let length = from.distance(to).max(1.0);
    let aside = 4.0 * layout.scale / length;
    let (dx, dy) = (-(to.y - from.y) * aside, (to.x - from.x) * aside);
    let near = (gap / length).min(0.45);
    let far = 1.0 - (other_gap / length).min(0.45);
    [near, far].map(|part| from.towards(to, part).plus(dx, dy))
}

/// Returns the opacity of a message. Messages that will be lost fade from 1 to 0.1; all others stay
/// at 1.
pub fn message_opacity(flight: &Flight, now_us: u64) -> f64 {
    if flight.fate == Fate::Arrives {
        return 1.0;
    }
    let whole = flight.ends_at.0.saturating_sub(flight.sent_at.0).max(1) as f64;
    let gone = now_us.saturating_sub(flight.sent_at.0) as f64;
    (1.0 - ((gone / whole) - 0.4) / 0.6).clamp(0.1, 1.0)
}

/// Returns the time left until a server's election timeout, as a fraction from 0 to 1.
///
/// The fraction is relative to the longest election timeout in the cluster, so that all rings have
/// the same scale. It is 0 for a leader and for a server that is down.
pub fn patience_left(world: &World, host: &Host, now_us: u64) -> f64 {
    let server = host.node();
    if !host.is_up() || server.is_leader() {
        return 0.0;
    }
    let Some(deadline) = server.deadline() else {
        return 0.0;
    };
    // The deadline is on the server's local clock, so convert the time to that clock too.
    let now = host.clock().shows(Time(now_us));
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
    layout: &Layout,
    drawn: Drawn,
    at: Point,
    reach: f64,
) -> Option<Selection> {
    let servers = world.hosts().iter().map(|host| {
        let far = at.distance(layout.server(host.id()).0) - layout.radius;
        (far, Selection::Server(host.id()))
    });
    let clients = layout.clients().map(|id| {
        let far = at.distance(layout.client(id)) - layout.client_size();
        (far, Selection::Client(id))
    });
    let few = !is_crowded(world);
    let messages = world.flights().filter(|_| few).map(|flight| {
        let far = at.distance(message_at(layout, flight, drawn)) - 9.0 * layout.scale;
        (far, Selection::Message(flight.id))
    });
    let things = servers.chain(clients).chain(messages);
    let links = links(world, layout, &Look::default()).into_iter();
    let links = links.map(|link| {
        let (a, b) = link.ends;
        let (from, to) = (layout.server(a).0, layout.server(b).0);
        (from_line(at, from, to), Selection::Link(a, b))
    });
    least(things, reach).or_else(|| least(links, reach))
}

fn least(all: impl Iterator<Item = (f64, Selection)>, reach: f64) -> Option<Selection> {
    let near = all.filter(|(far, _)| *far <= reach);
    let nearest = near.min_by(|a, b| a.0.total_cmp(&b.0));
    nearest.map(|(_, selection)| selection)
}

fn from_line(at: Point, a: Point, b: Point) -> f64 {
    let (dx, dy) = (b.x - a.x, b.y - a.y);
    let along = (at.x - a.x) * dx + (at.y - a.y) * dy;
    let part = (along / (dx * dx + dy * dy).max(1.0)).clamp(0.0, 1.0);
    at.distance(a.towards(b, part))
}
