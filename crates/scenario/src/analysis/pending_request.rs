//! Locates a client's pending request.

use crate::ScenarioWorld;
use raftworks_core::{Entry, Index, ServerId};
use raftworks_sim::{Address, Client, Host, MessageKind};

/// The location of a client's pending request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RequestLocation {
    /// The request is in a server's log.
    InLog {
        /// The server that holds the request.
        server: ServerId,
        /// Log index of the request.
        index: Index,
    },
    /// The request is a read that a server cannot serve yet.
    Read {
        /// The server that holds the read.
        server: ServerId,
    },
    /// The request or its response is in flight.
    InFlight,
    /// No server has the request. It or its response was lost, or the server that received it has
    /// crashed.
    Lost,
}

/// Locates the client's oldest pending request. Returns `None` if it has none.
pub fn locate_request(world: &ScenarioWorld, client: &Client) -> Option<RequestLocation> {
    let id = client.id();
    let sequence = client.current()?.invocation.sequence();
    // If several servers hold the request, the one with the highest term is most likely to complete
    // it.
    let mut hosts: Vec<&Host> = world.hosts().iter().filter(|host| host.is_up()).collect();
    hosts.sort_by_key(|host| std::cmp::Reverse(host.node().term()));
    for host in &hosts {
        // The client is told that its entry was overwritten only when that index is applied.
        let is_overwritten = |index: Index| {
            let log = host.node().log();
            let command = log.get(index).and_then(Entry::command);
            index > log.base().index
                && command
                    .is_none_or(|command| (command.client(), command.sequence()) != (id, sequence))
        };
        let mut indexes = host.pending_indexes(id, sequence);
        if let Some(index) = indexes.find(|index| !is_overwritten(*index)) {
            let server = host.id();
            return Some(RequestLocation::InLog { server, index });
        }
    }
    if let Some(host) = hosts.iter().find(|host| host.holds_read(id, sequence)) {
        return Some(RequestLocation::Read { server: host.id() });
    }
    let address = Address::Client(id);
    let is_in_flight = world.in_flight_messages().any(|message| {
        let is_client_message = matches!(
            message.id.kind,
            MessageKind::Request | MessageKind::Response
        );
        is_client_message && (message.id.from == address || message.id.to == address)
    });
    if is_in_flight {
        return Some(RequestLocation::InFlight);
    }
    Some(RequestLocation::Lost)
}
