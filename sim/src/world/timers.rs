//! A cache of each host's and client's next wake-up time.
//!
//! Each timer is stored as a single integer, so the scheduler finds the earliest one without
//! inspecting any server. An ordinary event affects one host or client, and only that timer is
//! refreshed. An action can affect any of them, so it refreshes all.

use raftworks_core::Time;

use crate::client::Client;
use crate::node::host::{Due, Host};

/// The key of a host or client that has no timer.
const NEVER: u64 = u64::MAX;

/// The next timer of every host and client, with the earliest of each cached.
#[derive(Clone, Debug, Default)]
pub(super) struct Agenda {
    /// One key per host: twice the time, plus one for a deadline, so that writes win ties.
    hosts: Vec<u64>,
    /// The minimum key in `hosts` and its index.
    first_host: Option<(u64, usize)>,
    clients: Vec<u64>,
    first_client: Option<(u64, usize)>,
}

impl Agenda {
    /// Recomputes all timers.
    pub(crate) fn renew(&mut self, hosts: &[Host], clients: &[Client]) {
        self.hosts.clear();
        self.hosts.extend(hosts.iter().map(of_host));
        self.first_host = first(&self.hosts);
        self.clients.clear();
        self.clients.extend(clients.iter().map(of_client));
        self.first_client = first(&self.clients);
    }

    pub(super) fn renew_host(&mut self, place: usize, host: &Host) {
        self.hosts[place] = of_host(host);
        self.first_host = renewed(self.first_host, &self.hosts, place);
    }

    pub(super) fn renew_client(&mut self, place: usize, client: &Client) {
        self.clients[place] = of_client(client);
        self.first_client = renewed(self.first_client, &self.clients, place);
    }

    /// Returns the time, kind and host index of the earliest host timer. The lowest index wins a
    /// tie.
    #[inline]
    pub(super) fn first_host(&self) -> Option<(Time, Due, usize)> {
        let (number, place) = self.first_host?;
        let due = if number % 2 == 0 {
            Due::Write
        } else {
            Due::Deadline
        };
        Some((Time(number / 2), due, place))
    }

    /// Returns the time and client index of the earliest client timer.
    #[inline]
    pub(super) fn first_client(&self) -> Option<(Time, usize)> {
        self.first_client
            .map(|(number, place)| (Time(number), place))
    }
}

/// Returns the minimum key and its index, or `None` if no timer is set.
#[inline]
fn first(numbers: &[u64]) -> Option<(u64, usize)> {
    let mut best = (NEVER, 0);
    for (place, &number) in numbers.iter().enumerate() {
        if number < best.0 {
            best = (number, place);
        }
    }
    (best.0 != NEVER).then_some(best)
}

/// Updates the minimum after the key at `index` changed. Rescans only if that key was the minimum
/// or there was none.
#[inline]
fn renewed(lowest: Option<(u64, usize)>, numbers: &[u64], place: usize) -> Option<(u64, usize)> {
    let own = (numbers[place], place);
    match lowest {
        Some(other) if other.1 != place => Some(other.min(own)),
        _ => first(numbers),
    }
}

fn of_host(host: &Host) -> u64 {
    match host.next_due() {
        Some((time, due)) => time.0.saturating_mul(2).saturating_add(due as u64),
        None => NEVER,
    }
}

fn of_client(client: &Client) -> u64 {
    client.wakes_at.map_or(NEVER, |time| time.0)
}
