//! Models clients and other processes that run at the same site as a server, and so are on that
//! server's side of any network partition.
//!
//! A colocated process, such as a CRDT replica that is being compared with Raft, can also query the
//! network and disk latencies that it would experience. These queries do not affect the run.

use raftworks_core::{ServerId, Time};

use crate::net::link::Transit;
use crate::net::message::{Address, DeliveryOutcome, MessageId};
use crate::rng::Purpose;
use crate::rng::lognormal::LogNormalCache;
use crate::world::World;

/// Stands in for the message kind in RNG keys, so that they never collide with the keys of regular
/// messages.
const NO_MESSAGE: u64 = u64::MAX;

/// Width of the time buckets in time-based RNG keys. Messages sent on one link within a bucket
/// share their random choices.
const KEY_WINDOW_US: u64 = 10_000;

/// The applications that can run both with Raft and, for comparison, without it.
///
/// While one is selected, latency and loss are keyed by link and time instead of by message, so
/// that both versions see the same network conditions.
pub const APPLICATIONS: [&str; 6] = ["cart", "likes", "bank", "seats", "name", "configuration"];

impl World {
    /// Returns the RNG key for a message's latency and outcome.
    pub(super) fn transit_rng_key(&self, id: MessageId) -> [u64; 4] {
        match self.settings.application {
            Some(_) => self.time_rng_key(id.from, id.to, self.now),
            None => self.message_rng_key(id),
        }
    }

    /// Returns the RNG key shared by all messages sent on this link in the time window of `at`.
    fn time_rng_key(&self, from: Address, to: Address, at: Time) -> [u64; 4] {
        let endpoints = (self.endpoint_index(from) as u64) << 32 | self.endpoint_index(to) as u64;
        [endpoints, NO_MESSAGE, at.0 / KEY_WINDOW_US, 0]
    }

    /// Returns whether one endpoint is a colocated client whose server's link to or from the other
    /// endpoint is cut.
    pub(super) fn is_client_partitioned(&self, from: Address, to: Address) -> bool {
        let (client, server, is_request) = match (from, to) {
            (Address::Client(client), Address::Server(server)) => (client, server, true),
            (Address::Server(server), Address::Client(client)) => (client, server, false),
            _ => return false,
        };
        let client = self.clients.get(client.0 as usize);
        let Some(home) = client.and_then(|client| client.settings.colocated_with) else {
            return false;
        };
        let (from, to) = if is_request {
            (home, server)
        } else {
            (server, home)
        };
        let link = self.link(from, to);
        link.is_some_and(|link| link.is_cut(self.now))
    }

    /// Returns the arrival time of a colocated process's message sent at `at`, or `None` if it
    /// would not be delivered.
    ///
    /// Uses the current state of the links. The random choices depend only on the link and the
    /// time.
    pub fn colocated_arrival_time(
        &self,
        from: Address,
        to: Address,
        at: Time,
        bytes: u64,
    ) -> Option<Time> {
        let mut link = self.links.get(self.link_index(from, to))?.clone();
        let key = self.time_rng_key(from, to, at);
        let Transit {
            latency_us,
            outcome,
        } = link.sample_transit(self.rng, key, at, bytes);
        let arrives = outcome == DeliveryOutcome::Arrives
            && !link.clogged
            && !self.is_client_partitioned(from, to);
        arrives.then(|| at.after_us(latency_us))
    }

    /// Returns the completion time of a colocated process's write to the server's disk, started at
    /// `at`. Returns `None` if the server is unknown.
    pub fn colocated_write_time(&self, server: ServerId, at: Time) -> Option<Time> {
        let latency = self
            .host(server)?
            .disk()
            .latency
            .unwrap_or(self.settings.disk);
        let key = [server.0, NO_MESSAGE, at.0, 0];
        let cache = &mut LogNormalCache::default();
        let latency_us = self
            .rng
            .sample_delay_us(Purpose::DiskLatency, key, latency, cache);
        Some(at.after_us(latency_us))
    }

    /// Returns the `count`-th random number in `0..end` for a process colocated with `server`.
    /// Returns 0 if `end` is 0.
    pub fn colocated_random(&self, server: ServerId, count: u64, end: u64) -> u64 {
        let key = [server.0, count, 0, 0];
        self.rng.between(Purpose::Colocated, key, 0, end.max(1) - 1)
    }
}
