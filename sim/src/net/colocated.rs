//! Clients and processes colocated with a server. They share its side of any partition.
//!
//! A colocated process, such as a CRDT replica that is being compared with Raft, can also query the
//! network and disk latencies that it would experience. These queries do not affect the run.

use raftworks_core::{ServerId, Time};

use crate::net::link::Travel;
use crate::net::message::{Address, Fate, MessageId};
use crate::rng::Purpose;
use crate::rng::lognormal::KnownCurve;
use crate::world::World;

/// Replaces the message kind in RNG keys, so that they never collide with the keys of regular
/// messages.
const NO_MESSAGE: u64 = u64::MAX;

/// The time window within which a link treats all messages alike while an application runs.
const SPELL_US: u64 = 10_000;

/// The applications that can run both with Raft and, for comparison, without it.
///
/// While one is selected, latency and loss are keyed by link and time instead of by message, so
/// that both versions see the same network conditions.
pub const APPLICATIONS: [&str; 6] = ["cart", "likes", "bank", "seats", "name", "configuration"];

impl World {
    /// Returns the RNG key for a message's latency and outcome.
    pub(super) fn travel_key(&self, id: MessageId) -> [u64; 4] {
        match self.settings.application {
            Some(_) => self.key_by_time(id.from, id.to, self.now),
            None => self.key_of(id),
        }
    }

    /// Returns the RNG key shared by all messages sent on this link in the time window of `at`.
    fn key_by_time(&self, from: Address, to: Address, at: Time) -> [u64; 4] {
        let ends = (self.end_place(from) as u64) << 32 | self.end_place(to) as u64;
        [ends, NO_MESSAGE, at.0 / SPELL_US, 0]
    }

    /// Returns whether one endpoint is a colocated client whose server's link to or from the other
    /// endpoint is cut.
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

    /// Returns the arrival time of a colocated process's message sent at `at`, or `None` if it
    /// would not be delivered.
    ///
    /// Uses the current state of the links. The random choices depend only on the link and the
    /// time.
    pub fn arrival(&self, from: Address, to: Address, at: Time, bytes: u64) -> Option<Time> {
        let mut link = self.links.get(self.link_place(from, to))?.clone();
        let key = self.key_by_time(from, to, at);
        let Travel { takes_us, fate } = link.travel(self.draw, key, at, bytes);
        let arrives = fate == Fate::Arrives && !link.clogged && !self.is_out_of_reach(from, to);
        arrives.then(|| at.after_us(takes_us))
    }

    /// Returns the completion time of a colocated process's write to the server's disk, started at
    /// `at`. Returns `None` if the server is unknown.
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

    /// Returns the `count`-th random number in `0..end` for a process colocated with `server`.
    /// Returns 0 if `end` is 0.
    pub fn pick(&self, server: ServerId, count: u64, end: u64) -> u64 {
        let key = [server.0, count, 0, 0];
        self.draw.between(Purpose::Beside, key, 0, end.max(1) - 1)
    }
}
