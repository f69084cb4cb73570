//! The server, client, message or link that the user has selected, shared by all views.
//!
//! - `hover`: linked highlighting of the element under the pointer.

pub mod hover;

use raftworks_sim::{MessageId, ServerId};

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
