//! Who stands beside a server, and sees of the others what it sees: clients that stay with
//! it, and whatever else runs on the same machines, over the same links.

use raftworks_core::{ServerId, Time};

use super::World;
use crate::draw::Purpose;
use crate::flight::{Address, Fate, MessageId};
use crate::link::Travel;
use crate::lognormal::KnownCurve;

/// Stands where a message of Raft has its kind: no draw for one is that for the other.
const NO_MESSAGE: u64 = u64::MAX;

/// For so long, a link treats all messages alike where an application runs.
const SPELL_US: u64 = 10_000;

/// The applications that can run on a cluster twice: with Raft, and beside it without. Delays
/// and losses are then drawn by link and time, so that both meet the same network.
pub const APPLICATIONS: [&str; 6] = ["cart", "likes", "bank", "seats", "name", "configuration"];

impl World {
    /// What the delay and the fate of a message are drawn by.
    pub(super) fn travel_key(&self, id: MessageId) -> [u64; 4] {
        match self.settings.application {
            Some(_) => self.key_by_time(id.from, id.to, self.now),
            None => self.key_of(id),
        }
    }

    /// What is drawn by, for any message that leaves on this link at this time.
    fn key_by_time(&self, from: Address, to: Address, at: Time) -> [u64; 4] {
        let ends = (self.end_place(from) as u64) << 32 | self.end_place(to) as u64;
        [ends, NO_MESSAGE, at.0 / SPELL_US, 0]
    }

    /// Whether one of the two is a client beside a server that does not reach the other.
    pub(super) fn is_out_of_reach(&self, from: Address, to: Address) -> bool {
        let (client, server, asks) = match (from, to) {
            (Address::Client(client), Address::Server(server)) => (client, server, true),
            (Address::Server(server), Address::Client(client)) => (client, server, false),
            _ => return false,
        };
        let client = self.clients.get(client.0 as usize);
        let Some(near) = client.and_then(|client| client.settings.near) else {
            return false;
        };
        let (from, to) = if asks { (near, server) } else { (server, near) };
        let link = self.link(from, to);
        link.is_some_and(|link| link.is_cut(self.now))
    }

    /// When a message of another program arrives that leaves at this time, as the links are
    /// now. `None`: it is lost. What is drawn depends on the link and on the time alone.
    pub fn arrival(&self, from: Address, to: Address, at: Time, bytes: u64) -> Option<Time> {
        let mut link = self.links.get(self.link_place(from, to))?.clone();
        let key = self.key_by_time(from, to, at);
        let Travel { takes_us, fate } = link.travel(self.draw, key, at, bytes);
        let arrives = fate == Fate::Arrives && !link.clogged && !self.is_out_of_reach(from, to);
        arrives.then(|| at.after_us(takes_us))
    }

    /// When a write of another program is on the disk that a server has, if it begins at this
    /// time.
    pub fn written(&self, server: ServerId, at: Time) -> Option<Time> {
        let takes = self
            .host(server)?
            .disk()
            .takes
            .unwrap_or(self.settings.disk);
        let key = [server.0, NO_MESSAGE, at.0, 0];
        let curve = &mut KnownCurve::default();
        let takes_us = self.draw.span(Purpose::DiskLatency, key, takes, curve);
        Some(at.after_us(takes_us))
    }

    /// A random number below `end`, for another program on this server: the `count`-th.
    pub fn pick(&self, server: ServerId, count: u64, end: u64) -> u64 {
        let key = [server.0, count, 0, 0];
        self.draw.between(Purpose::Beside, key, 0, end.max(1) - 1)
    }
}
