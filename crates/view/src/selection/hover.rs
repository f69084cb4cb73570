//! Decides what to highlight when the user hovers over a server or a message.
//!
//! Each hoverable element is described by a [`HoverTarget`]: the servers and clients that it
//! involves, and a range of log indexes. Hovering over one element highlights the related ones in
//! all views. A server highlights its messages, and a message highlights its endpoints.

use std::fmt;
use std::str::FromStr;

use raftworks_scenario::{EventFlags, EventSummary};
use raftworks_sim::{Address, InFlightMessage, MessageKind};

use super::{Selection, lane_of};

/// Returns the lane of a server or client. Servers come first, then clients.
pub fn lane_of_address(address: Address, servers: usize) -> usize {
    match address {
        Address::Server(id) => lane_of(id),
        Address::Client(id) => servers + id.0 as usize,
    }
}

/// The bit of the first client in a [`HoverTarget`]. It is fixed, because views disagree on the
/// number of servers after a rewind to before a server was added.
const FIRST_CLIENT_BIT: usize = 64;

/// The servers, clients and log entries that a UI element represents.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct HoverTarget {
    /// Bit set of the first 64 servers, then the clients.
    lanes: u128,
    /// Inclusive range of log indexes, if the element shows entries.
    entries: Option<(u64, u64)>,
}

impl HoverTarget {
    /// Creates a target for the server with a zero-based lane. Lanes from 64 up yield an empty
    /// target.
    pub fn server(lane: usize) -> HoverTarget {
        HoverTarget::bit(Some(lane).filter(|&lane| lane < FIRST_CLIENT_BIT))
    }

    /// Creates a target for a client.
    pub fn client(id: usize) -> HoverTarget {
        HoverTarget::bit(id.checked_add(FIRST_CLIENT_BIT))
    }

    /// Creates a target for a lane of a view in which the first `servers` lanes belong to servers.
    pub fn lane(lane: usize, servers: usize) -> HoverTarget {
        match lane.checked_sub(servers) {
            None => HoverTarget::server(lane),
            Some(client) => HoverTarget::client(client),
        }
    }

    fn bit(bit: Option<usize>) -> HoverTarget {
        let lanes = bit.and_then(|bit| 1_u128.checked_shl(u32::try_from(bit).ok()?));
        HoverTarget {
            lanes: lanes.unwrap_or(0),
            entries: None,
        }
    }

    /// Creates a target for the link between the servers with two zero-based lanes.
    pub fn between(a: usize, b: usize) -> HoverTarget {
        HoverTarget::server(a).and(HoverTarget::server(b))
    }

    fn and(mut self, other: HoverTarget) -> HoverTarget {
        self.lanes |= other.lanes;
        self
    }

    /// Returns this target with the entries `first..=last`, or with none if that range is empty.
    fn with_entries(self, first: u64, last: u64) -> HoverTarget {
        HoverTarget {
            entries: (first <= last).then_some((first, last)),
            ..self
        }
    }

    /// Creates a target for `selection`, or returns `None` if nothing or the whole cluster is
    /// selected.
    pub fn from_selection(selection: Selection) -> Option<HoverTarget> {
        let end = |address| match address {
            Address::Server(id) => HoverTarget::server(lane_of(id)),
            Address::Client(id) => HoverTarget::client(id.0 as usize),
        };
        match selection {
            Selection::Server(id) => Some(HoverTarget::server(lane_of(id))),
            Selection::Client(id) => Some(HoverTarget::client(id as usize)),
            Selection::Link(a, b) => Some(HoverTarget::between(lane_of(a), lane_of(b))),
            Selection::Message(id) => Some(end(id.from).and(end(id.to))),
            Selection::Cluster | Selection::Nothing => None,
        }
    }

    /// Creates a target for an in-flight message and the entries that it carries.
    pub fn from_message(in_flight: &InFlightMessage) -> HoverTarget {
        let message = Selection::Message(in_flight.id);
        let ends = HoverTarget::from_selection(message).unwrap_or_default();
        match in_flight.packet.entry_range() {
            Some((first, last)) => ends.with_entries(first, last),
            None => ends,
        }
    }

    /// Creates a target for the lanes that an event involves and the entries that its message
    /// carried. `servers` is the number of server lanes in the event index.
    pub fn from_event(summary: &EventSummary, servers: usize) -> HoverTarget {
        let mut target = HoverTarget {
            lanes: u128::from(summary.target_mask()),
            entries: None,
        };
        for lane in [summary.lane(), summary.sender_lane()]
            .into_iter()
            .flatten()
        {
            target = target.and(HoverTarget::lane(lane, servers));
        }
        let carried = u64::from(summary.count());
        if summary.message() == Some(MessageKind::AppendEntries)
            && carried > 0
            && !summary.flags.intersects(EventFlags::ACTION)
        {
            target = target.with_entries(
                summary.index() + 1 - carried.min(summary.index()),
                summary.index(),
            );
        }
        target
    }

    /// Returns whether hovering over `self` highlights `other`.
    ///
    /// An element highlights the elements that contain it and those that it contains.
    pub fn highlights(self, other: HoverTarget) -> bool {
        let both = self.lanes & other.lanes;
        if both == 0 || (both != self.lanes && both != other.lanes) {
            return false;
        }
        // The entries tell the messages on one link apart.
        match (self.entries, other.entries) {
            (Some(ours), Some(theirs)) => ours.0 <= theirs.1 && theirs.0 <= ours.1,
            (None, None) => true,
            _ => both.is_power_of_two(),
        }
    }
}

/// Formats the target as a DOM attribute value: the lane bit set, then the first and last index, if
/// any.
impl fmt::Display for HoverTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.lanes.fmt(f)?;
        match self.entries {
            Some((first, last)) => write!(f, " {first} {last}"),
            None => Ok(()),
        }
    }
}

/// Parses the attribute value that `Display` writes.
impl FromStr for HoverTarget {
    type Err = ();

    fn from_str(text: &str) -> Result<HoverTarget, ()> {
        let mut words = text.split(' ');
        let lanes = words.next().ok_or(())?.parse().map_err(drop)?;
        let mut numbers = words.map(|word| word.parse().map_err(drop));
        let first = numbers.next().transpose()?;
        let last = numbers.next().transpose()?;
        Ok(HoverTarget {
            lanes,
            entries: first.zip(last),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn highlighted(target: HoverTarget, others: &[HoverTarget]) -> Vec<bool> {
        others
            .iter()
            .map(|&other| target.highlights(other))
            .collect()
    }

    #[test]
    fn server_highlights_itself_and_its_messages() {
        let server = HoverTarget::server(2);
        let message = HoverTarget::between(0, 2);
        let others = [server, message, message.with_entries(6, 8)];
        assert_eq!(highlighted(server, &others), [true; 3]);
        let unrelated = [HoverTarget::server(0), HoverTarget::between(0, 1)];
        assert_eq!(highlighted(server, &unrelated), [false; 2]);
    }

    #[test]
    fn message_highlights_its_endpoints() {
        let message = HoverTarget::between(0, 2).with_entries(6, 8);
        let related = [HoverTarget::server(0), HoverTarget::server(2)];
        assert_eq!(highlighted(message, &related), [true; 2]);
        let unrelated = [
            HoverTarget::server(1),
            HoverTarget::between(0, 2),
            HoverTarget::between(0, 1).with_entries(6, 8),
        ];
        assert_eq!(highlighted(message, &unrelated), [false; 3]);
    }

    #[test]
    fn client_has_the_same_target_for_any_number_of_servers() {
        let client = HoverTarget::client(0);
        assert_eq!(HoverTarget::lane(5, 5), client);
        assert_eq!(HoverTarget::lane(6, 6), client);
        assert!(!client.highlights(HoverTarget::lane(5, 6)));
    }

    #[test]
    fn attribute_round_trips() {
        for target in [
            HoverTarget::server(4),
            HoverTarget::between(0, 33).with_entries(6, 8),
            HoverTarget::client(31),
        ] {
            assert_eq!(target.to_string().parse(), Ok(target));
        }
        for text in ["", "x", "1 2 x", "-1"] {
            assert_eq!(text.parse::<HoverTarget>(), Err(()), "{text}");
        }
    }
}
