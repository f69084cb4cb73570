//! Groups in-flight messages so that the drawing of a busy cluster stays readable.
//!
//! When there are too many messages to draw individually, all messages with the same sender and
//! receiver are drawn as one marker with a count.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Address, InFlightMessage, MessageId, Term};

use super::{ClusterLayout, Motion, SvgPart};
use crate::describe::address;
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::markup::term_colours::term_class;
use crate::selection::Selection;
use crate::selection::hover::{HoverTarget, lane_of_address};
use crate::t;

/// Maximum number of in-flight messages that are drawn individually.
pub(super) const MAX_INDIVIDUAL_MESSAGES: usize = 250;

/// A sender and a receiver, in that order.
pub(super) type Endpoints = (Address, Address);

/// All in-flight messages from one sender to one receiver.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct MessageGroup {
    pub(super) endpoints: Endpoints,
    pub(super) count: usize,
    /// Highest term among the messages.
    pub(super) term: Term,
    pub(super) hover_target: HoverTarget,
}

/// Returns whether there are too many in-flight messages to draw individually.
pub(super) fn has_too_many_messages(world: &ScenarioWorld) -> bool {
    world
        .in_flight_messages()
        .nth(MAX_INDIVIDUAL_MESSAGES)
        .is_some()
}

/// Groups the in-flight messages by sender and receiver, in lane order. Empty groups are omitted.
pub(super) fn by_direction(
    world: &ScenarioWorld,
) -> impl Iterator<Item = (Endpoints, Vec<&InFlightMessage>)> {
    let servers = world.hosts().len();
    let lanes = servers + world.clients().len();
    let lane = |end| lane_of_address(end, servers);
    let mut groups = vec![Vec::new(); lanes * lanes];
    for message in world.in_flight_messages() {
        let MessageId { from, to, .. } = message.id;
        if let Some(direction) = groups.get_mut(lane(from) * lanes + lane(to)) {
            direction.push(message);
        }
    }
    groups.into_iter().filter_map(|messages| {
        let MessageId { from, to, .. } = messages.first()?.id;
        Some(((from, to), messages))
    })
}

/// Returns one group for each direction that has messages in flight.
pub(super) fn message_groups(world: &ScenarioWorld) -> Vec<MessageGroup> {
    let group = |(endpoints, messages): (Endpoints, Vec<&InFlightMessage>)| {
        let latest = messages.iter().max_by_key(|message| message.id.term)?.id;
        Some(MessageGroup {
            endpoints,
            count: messages.len(),
            term: latest.term,
            hover_target: HoverTarget::from_selection(Selection::Message(latest))?,
        })
    };
    by_direction(world).filter_map(group).collect()
}

impl MessageGroup {
    pub(super) fn draw(&self, layout: &ClusterLayout) -> SvgPart {
        let (selection, colour) = match self.endpoints {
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
        let below = Point::default().offset(0.0, size * 0.36);
        drawing.text("sign", below, 12.0, Anchor::Middle, self.count);
        SvgPart {
            key: group_label(0, self.endpoints),
            class: ["message crowd ", &colour].concat(),
            accessible_name: group_label(self.count, self.endpoints),
            selection,
            hover_target: self.hover_target.to_string(),
            markup: drawing.into_markup(),
            motion: Motion::MessageGroup(self.endpoints),
        }
    }
}

/// Returns the accessible name of a group of `count` messages from one sender to one receiver.
fn group_label(count: usize, (from, to): (Address, Address)) -> String {
    t!(
        "cluster-crowd",
        count,
        from = address(from),
        to = address(to)
    )
}

#[cfg(test)]
mod tests {
    use raftworks_sim::ServerId;

    use super::*;
    use crate::run_of;

    #[test]
    fn messages_are_grouped_only_above_the_limit() {
        // High latency and frequent heartbeats keep many messages in flight.
        let text = "servers 25\nlatency 900ms\nheartbeat 20ms\nelection-timeout 3s..6s\n";
        let mut run = run_of(text, 1);
        let (mut few, mut many) = (0, 0);
        while run.world().now().0 < 12_000_000 && many < 50 {
            if run.step_forward().is_none() {
                break;
            }
            let world = run.world();
            if !has_too_many_messages(world) {
                few += 1;
                continue;
            }
            many += 1;
            let message_groups = message_groups(world);
            let count: usize = message_groups.iter().map(|group| group.count).sum();
            assert_eq!(count, world.in_flight_messages().count());
            assert!(message_groups.len() <= 25 * 24);
        }
        assert!(few > 10 && many == 50, "{few} and {many}");
        assert!(run.world().host(ServerId(25)).is_some());
    }
}
