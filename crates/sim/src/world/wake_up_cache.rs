//! Caches the next wake-up time of each simulated server and client, so that the event loop can
//! quickly find the earliest.
//!
//! Each timer is stored as a single integer, so the scheduler finds the earliest one without
//! inspecting any server. An ordinary event affects one host or client, and only that timer is
//! refreshed. An action can affect any of them, so it refreshes all.

use raftworks_core::Time;

use crate::client::Client;
use crate::host::{Host, TimerKind};

/// The key of a host or client that has no timer.
const NEVER: u64 = u64::MAX;

/// The next timer of every host and client, with the earliest of each cached.
#[derive(Clone, Debug, Default)]
pub(super) struct Timers {
    /// One key per host: twice the time, plus one for a deadline, so that writes win ties.
    hosts: Vec<u64>,
    /// The minimum key in `hosts` and its index.
    first_host: Option<(u64, usize)>,
    /// One key per client: the time at which it wakes.
    clients: Vec<u64>,
    /// The minimum key in `clients` and its index.
    first_client: Option<(u64, usize)>,
}

impl Timers {
    pub(crate) fn refresh_all(&mut self, hosts: &[Host], clients: &[Client]) {
        self.hosts.clear();
        self.hosts.extend(hosts.iter().map(host_key));
        self.first_host = find_min(&self.hosts);

        self.clients.clear();
        self.clients.extend(clients.iter().map(client_key));
        self.first_client = find_min(&self.clients);
    }

    pub(super) fn refresh_host(&mut self, index: usize, host: &Host) {
        self.hosts[index] = host_key(host);
        self.first_host = update_min(self.first_host, &self.hosts, index);
    }

    pub(super) fn refresh_client(&mut self, index: usize, client: &Client) {
        self.clients[index] = client_key(client);
        self.first_client = update_min(self.first_client, &self.clients, index);
    }

    /// Returns the time, kind and host index of the earliest host timer. The lowest index wins a
    /// tie.
    #[inline]
    pub(super) fn first_host(&self) -> Option<(Time, TimerKind, usize)> {
        let (key, index) = self.first_host?;
        let kind = if key % 2 == TimerKind::Write as u64 {
            TimerKind::Write
        } else {
            TimerKind::Deadline
        };
        Some((Time(key / 2), kind, index))
    }

    /// Returns the time and client index of the earliest client timer.
    #[inline]
    pub(super) fn first_client(&self) -> Option<(Time, usize)> {
        self.first_client.map(|(key, index)| (Time(key), index))
    }
}

/// Returns the minimum key and its index, or `None` if no timer is set.
#[inline]
fn find_min(keys: &[u64]) -> Option<(u64, usize)> {
    let mut best = (NEVER, 0);
    for (index, &key) in keys.iter().enumerate() {
        if key < best.0 {
            best = (key, index);
        }
    }
    (best.0 != NEVER).then_some(best)
}

/// Updates the minimum after the key at `index` changed. Rescans only if that key was the minimum
/// or there was none.
#[inline]
fn update_min(lowest: Option<(u64, usize)>, keys: &[u64], index: usize) -> Option<(u64, usize)> {
    let updated = (keys[index], index);
    match lowest {
        Some(other) if other.1 != index => Some(other.min(updated)),
        _ => find_min(keys),
    }
}

/// Packs a host's next timer as `2 * time + kind`, which [`Timers::first_host`] unpacks.
fn host_key(host: &Host) -> u64 {
    match host.next_timer() {
        Some((time, kind)) => time.0.saturating_mul(2).saturating_add(kind as u64),
        None => NEVER,
    }
}

fn client_key(client: &Client) -> u64 {
    client.wakes_at.map_or(NEVER, |time| time.0)
}
