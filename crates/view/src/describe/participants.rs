//! Names servers and clients within a sentence.

use raftworks_sim::{Address, ClientId, ServerId};

use crate::t;

/// Names a server or client at the start of a sentence.
pub(super) fn subject(address: Address) -> String {
    match address {
        Address::Server(id) => t!("event-server", server = id),
        Address::Client(id) => client_name(id.0),
    }
}

/// Names a server or client in the middle of a sentence.
pub fn address(address: Address) -> String {
    match address {
        Address::Server(id) => t!("event-one-server", server = id),
        Address::Client(ClientId::USER) => t!("event-user-client").to_owned(),
        Address::Client(id) => t!("event-one-client", client = id.0),
    }
}

/// Names a client at the start of a sentence. Client 0 is the user's.
pub fn client_name(client: u32) -> String {
    if ClientId(client) == ClientId::USER {
        t!("event-your-client").to_owned()
    } else {
        t!("event-client", client)
    }
}

/// Formats a list of servers, as in "S1, S2 and S3".
pub fn servers(ids: &[ServerId]) -> String {
    match ids {
        [] => t!("event-no-server").to_owned(),
        [one] => t!("event-one-server", server = one),
        [others @ .., last] => {
            let name = |server: &ServerId| t!("event-one-server", server);
            let others: Vec<String> = others.iter().map(name).collect();
            t!("event-many-servers", others = others.join(", "), last)
        }
    }
}
