//! The server, client, message or link that the user has selected, shared by all views.

use raftworks_sim::{Address, MessageId, ServerId, World};

/// The element that the user has selected. All views share one selection.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Selection {
    /// Nothing is selected.
    #[default]
    Nothing,
    /// A server.
    Server(ServerId),
    /// An in-flight message.
    Message(MessageId),
    /// The link between two servers, with the lower ID first.
    Link(ServerId, ServerId),
    /// A client.
    Client(u32),
    /// The whole cluster.
    Cluster,
}

impl Selection {
    /// Returns whether the element exists in `world`. Since it was selected, a message may have
    /// arrived, or the run may have been rewound to before a server was added.
    pub fn exists_in(self, world: &World) -> bool {
        match self {
            Selection::Nothing => false,
            Selection::Server(id) => world.host(id).is_some(),
            Selection::Message(id) => world.in_flight_message(id).is_some(),
            Selection::Link(a, b) => world.link(a, b).is_some(),
            Selection::Client(id) => (id as usize) < world.clients().len(),
            Selection::Cluster => true,
        }
    }

    /// Returns the server or client that owns `lane`. The first `servers` lanes belong to servers.
    pub fn from_lane(lane: usize, servers: usize) -> Selection {
        match lane.checked_sub(servers) {
            None => Selection::Server(ServerId(lane as u64 + 1)),
            Some(client) => Selection::Client(client as u32),
        }
    }
}

/// Returns the zero-based lane index of a server.
pub fn lane_of(server: ServerId) -> usize {
    (server.0 as usize).saturating_sub(1)
}

/// Returns the lane of a server or client. Servers come first, then clients.
pub(crate) fn lane_of_address(address: Address, servers: usize) -> usize {
    match address {
        Address::Server(id) => lane_of(id),
        Address::Client(id) => servers + id.0 as usize,
    }
}
