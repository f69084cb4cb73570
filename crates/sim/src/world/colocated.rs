//! Processes that run at the same site as a server, such as a CRDT replica that is being compared
//! with Raft. They can query the latencies that they would experience, which does not affect the
//! run.

use raftworks_core::{ServerId, Time};

use crate::message::Address;
use crate::net::NO_MESSAGE;
use crate::rng::Purpose;
use crate::rng::lognormal::LogNormalCache;
use crate::world::World;

impl World {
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
        self.network
            .colocated_arrival_time(&self.cx, from, to, at, bytes)
    }

    /// Returns the completion time of a colocated process's write to the server's disk, started at
    /// `at`. Returns `None` if the server is unknown.
    pub fn colocated_write_time(&self, server: ServerId, at: Time) -> Option<Time> {
        let latency = self
            .host(server)?
            .disk()
            .latency
            .unwrap_or(self.cx.settings.disk);
        let key = [server.0, NO_MESSAGE, at.0, 0];
        let cache = &mut LogNormalCache::default();
        let latency_us = self
            .cx
            .rng
            .sample_delay_us(Purpose::DiskLatency, key, latency, cache);
        Some(at.after_us(latency_us))
    }

    /// Returns the `count`-th random number in `0..end` for a process colocated with `server`.
    /// Returns 0 if `end` is 0.
    pub fn colocated_random(&self, server: ServerId, count: u64, end: u64) -> u64 {
        let key = [server.0, count, 0, 0];
        self.cx
            .rng
            .between(Purpose::Colocated, key, 0, end.max(1) - 1)
    }
}
