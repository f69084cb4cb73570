//! Aggregation of in-flight messages in the cluster view.
//!
//! When there are too many messages to draw individually, all messages with the same sender and
//! receiver are drawn as one marker with a count.

use raftworks_sim::{Address, Flight, MessageId, Term, World};

use super::svg::{Anchor, Drawing};
use super::{Layout, Moves, Part, Point};
use crate::pointed::{Pointed, lane_of_end};
use crate::{Selection, term_class, words};

/// Maximum number of in-flight messages that are drawn individually.
pub(super) const MOST_MESSAGES: usize = 250;

/// A sender and a receiver, in that order.
pub(super) type Ends = (Address, Address);

/// All in-flight messages from one sender to one receiver.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct CrowdView {
    ends: Ends,
    count: usize,
    /// Highest term among the messages.
    term: Term,
    of: Pointed,
}

/// Returns whether there are too many in-flight messages to draw individually.
pub(super) fn is_crowded(world: &World) -> bool {
    world.flights().nth(MOST_MESSAGES).is_some()
}

/// Groups the in-flight messages by sender and receiver, in lane order. Empty groups are omitted.
pub(super) fn by_direction(world: &World) -> impl Iterator<Item = (Ends, Vec<&Flight>)> {
    let servers = world.hosts().len();
    let lanes = servers + world.clients().len();
    let lane = |end| lane_of_end(end, servers);
    let mut all = vec![Vec::new(); lanes * lanes];
    for flight in world.flights() {
        let MessageId { from, to, .. } = flight.id;
        if let Some(direction) = all.get_mut(lane(from) * lanes + lane(to)) {
            direction.push(flight);
        }
    }
    all.into_iter().filter_map(|flights| {
        let MessageId { from, to, .. } = flights.first()?.id;
        Some(((from, to), flights))
    })
}

/// Returns one group for each direction that has messages in flight.
pub(super) fn crowds(world: &World) -> Vec<CrowdView> {
    let crowd = |(ends, flights): (Ends, Vec<&Flight>)| {
        let latest = flights.iter().max_by_key(|flight| flight.id.term)?.id;
        Some(CrowdView {
            ends,
            count: flights.len(),
            term: latest.term,
            of: Pointed::selection(Selection::Message(latest), world.hosts().len())?,
        })
    };
    by_direction(world).filter_map(crowd).collect()
}

impl CrowdView {
    pub(super) fn draw(&self, layout: &Layout) -> Part {
        let (selection, colour) = match self.ends {
            (Address::Server(a), Address::Server(b)) => {
                (Selection::Link(a.min(b), a.max(b)), term_class(self.term))
            }
            (Address::Client(id), _) | (_, Address::Client(id)) => {
                (Selection::Client(id.0), "of-client".to_owned())
            }
        };
        let mut drawing = Drawing::default();
        let size = 13.0 * layout.scale.max(0.85);
        drawing.circle("body", Point::default(), size, None);
        let below = Point::default().plus(0.0, size * 0.36);
        drawing.text("sign", below, 12.0, Anchor::Middle, self.count);
        Part {
            key: words::crowd(0, self.ends),
            class: ["message crowd ", &colour].concat(),
            name: words::crowd(self.count, self.ends),
            selection,
            of: self.of.to_string(),
            inside: drawing.into_text(),
            moves: Moves::Crowd(self.ends),
        }
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::ServerId;

    use super::*;
    use crate::run_of;

    #[test]
    fn messages_are_drawn_one_by_one_as_long_as_they_can_be_told_apart() {
        // High latency and frequent heartbeats keep many messages in flight.
        let text = "servers 25\nlatency 900ms\nheartbeat 20ms\nelection-timeout 3s..6s\n";
        let mut run = run_of(text, 1);
        let (mut few, mut many) = (0, 0);
        while run.world().now().0 < 12_000_000 && many < 50 {
            if run.step_forward().is_none() {
                break;
            }
            let world = run.world();
            if !is_crowded(world) {
                few += 1;
                continue;
            }
            many += 1;
            let crowds = crowds(world);
            let count: usize = crowds.iter().map(|crowd| crowd.count).sum();
            assert_eq!(count, world.flights().count());
            assert!(crowds.len() <= 25 * 24);
        }
        assert!(few > 10 && many == 50, "{few} and {many}");
        assert!(run.world().host(ServerId(25)).is_some());
    }
}
