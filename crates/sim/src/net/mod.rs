//! The simulated network between servers and clients.
//!
//! - [`link`]: directed links and their latency, loss rate and bandwidth.
//! - `queue`: the in-flight messages, ordered by time.
//! - `delivery`: sends messages and delivers or loses them.
//! - `link_faults` and `message_faults`: partitions, and faults that affect a single message.
//! - `recovery`: heals the links of a quorum, so that liveness can be checked.
//! - `security`: attacks, and the defenses against them.
//! - `colocated`: clients and processes that share a server's side of a partition.

mod colocated;
mod delivery;
pub mod link;
mod link_faults;
mod message_faults;
pub(crate) mod queue;
mod recovery;
pub mod security;

use std::cmp::Reverse;

use raftworks_core::ServerId;

use crate::context::Context;
use crate::host::host_index;
use crate::message::Address;
use crate::net::link::Link;
use crate::net::queue::MessageQueue;
use crate::net::security::TransportSecurity;
use crate::settings::LinkSettings;

pub(crate) use colocated::NO_MESSAGE;
pub(crate) use recovery::Isolation;

/// The links between all servers and clients, and the messages on them.
#[derive(Clone, Debug)]
pub(crate) struct Network {
    servers: usize,
    /// The number of clients, including the user's.
    clients: usize,
    /// A square matrix with one row per sender. Servers come before clients.
    links: Vec<Link>,
    pub(crate) queue: MessageQueue,
    /// The queue slots of messages that arrived at a paused server, in order of arrival.
    buffered: Vec<u32>,
    /// Key material and attacker state. `None` until protection, a rate limit or an attack needs
    /// it.
    security: Option<Box<TransportSecurity>>,
}

impl Network {
    /// Creates a network without faults for the servers and clients in the settings.
    pub(crate) fn new(cx: &Context) -> Network {
        let servers = cx.settings.servers as usize;
        let clients = cx.settings.clients.len() + 1;

        let mut links = Vec::new();
        for from in 0..servers + clients {
            for to in 0..servers + clients {
                links.push(Link::new(if from.max(to) < servers {
                    cx.settings.link
                } else {
                    cx.settings.link.for_clients()
                }));
            }
        }

        let mut network = Network {
            servers,
            clients,
            links,
            queue: MessageQueue::default(),
            buffered: Vec::new(),
            security: None,
        };
        network.init_transport_security(cx);
        network
    }

    /// Returns the directed link between two servers, or `None` if they are equal or either is
    /// unknown.
    pub(crate) fn link(&self, from: ServerId, to: ServerId) -> Option<&Link> {
        let known = 1..=self.servers as u64;
        if from == to || !known.contains(&from.0) || !known.contains(&to.0) {
            return None;
        }
        Some(&self.links[self.link_index(Address::Server(from), Address::Server(to))])
    }

    pub(crate) fn links(&self) -> &[Link] {
        &self.links
    }

    /// Connects one more server. During a partition, it joins the largest side, preferring that of
    /// the `leader`, so that it does not bridge the sides. It is as far from every other server
    /// as `neighbor` is.
    pub(crate) fn add_server(
        &mut self,
        cx: &Context,
        leader: Option<ServerId>,
        neighbor: ServerId,
    ) {
        let reachable = self.largest_side(leader);
        let others = self.server_ids();

        self.insert_links(cx, self.servers);
        self.servers += 1;

        let new = ServerId(self.servers as u64);
        for other in others {
            let is_cut = !reachable.contains(&other);
            let outgoing = (new, other, self.link(neighbor, other));
            let incoming = (other, new, self.link(other, neighbor));
            let directions = [outgoing, incoming]
                .map(|(from, to, model)| (from, to, model.map_or(0, |link| link.distance_us)));

            for (from, to, distance_us) in directions {
                let [from, to] = [from, to].map(Address::Server);
                let link = self.link_mut(from, to);
                link.set_cut(is_cut);
                link.distance_us = distance_us;
                self.share_latency(cx, from, to);
            }
        }
    }

    /// Connects one more client.
    pub(crate) fn add_client(&mut self, cx: &Context) {
        self.insert_links(cx, self.servers + self.clients);
        self.clients += 1;
    }

    /// Inserts a row and a column at position `new` of the matrix of links. The caller increments
    /// `servers` or `clients` afterward, because the old counts describe the existing matrix.
    fn insert_links(&mut self, cx: &Context, new: usize) {
        let count = self.servers + self.clients + 1;
        let to_server = Link::new(self.common_link_settings().unwrap_or(cx.settings.link));
        let to_client = Link::new(cx.settings.link.for_clients());

        // The matrix is stored row by row, so the existing links keep their order.
        let mut existing = std::mem::take(&mut self.links).into_iter();
        let cells = (0..count).flat_map(|from| (0..count).map(move |to| (from, to)));
        let links = cells.filter_map(|(from, to)| {
            if from != new && to != new {
                existing.next()
            } else if from.max(to) > self.servers {
                // One end is a client. A new server is at position `self.servers` itself.
                Some(to_client.clone())
            } else {
                Some(to_server.clone())
            }
        });
        self.links = links.collect();
    }

    /// Returns the settings of the links between servers, if they are all equal.
    fn common_link_settings(&self) -> Option<LinkSettings> {
        let ids = || self.server_ids();
        let links = ids().flat_map(|from| ids().filter_map(move |to| self.link(from, to)));
        let mut settings = links.map(|link| link.settings);
        let first = settings.next()?;
        settings.all(|other| other == first).then_some(first)
    }

    /// Returns the largest side of the network partition, preferring the leader's, or all servers
    /// if there is no partition.
    fn largest_side(&self, leader: Option<ServerId>) -> Vec<ServerId> {
        let has_leader = |side: &[ServerId]| leader.is_some_and(|id| side.contains(&id));
        self.sides()
            .into_iter()
            .min_by_key(|side| Reverse((side.len(), has_leader(side))))
            .unwrap_or_default()
    }

    /// Returns the groups of servers between which all links are cut.
    pub(crate) fn sides(&self) -> Vec<Vec<ServerId>> {
        let is_open = |from, to| self.link(from, to).is_some_and(|link| !link.cut);

        // Each side is a connected component, found by breadth-first search.
        let mut rest: Vec<ServerId> = self.server_ids().collect();
        let mut sides = Vec::new();
        while let Some(first) = rest.pop() {
            let mut side = vec![first];
            let mut visited = 0;
            while let Some(&id) = side.get(visited) {
                side.extend(
                    rest.extract_if(.., |&mut peer| is_open(id, peer) || is_open(peer, id)),
                );
                visited += 1;
            }
            sides.push(side);
        }
        sides
    }

    fn server_ids(&self) -> impl Iterator<Item = ServerId> + use<> {
        (1..=self.servers as u64).map(ServerId)
    }

    fn endpoint_index(&self, address: Address) -> usize {
        match address {
            Address::Server(server) => host_index(server),
            Address::Client(client) => self.servers + client.0 as usize,
        }
    }

    #[inline]
    fn link_rng_key(&self, from: Address, to: Address) -> u64 {
        (self.endpoint_index(from) as u64) << 32 | self.endpoint_index(to) as u64
    }

    fn link_index(&self, from: Address, to: Address) -> usize {
        self.endpoint_index(from) * (self.servers + self.clients) + self.endpoint_index(to)
    }

    fn link_mut(&mut self, from: Address, to: Address) -> &mut Link {
        let index = self.link_index(from, to);
        &mut self.links[index]
    }
}
