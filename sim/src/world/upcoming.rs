//! A preview of the pending events in scheduling order, for single-stepping through a run.

use raftworks_core::{ServerId, Time, WriteId};

use super::World;
use crate::client::ClientId;
use crate::net::message::{Address, Fate, Flight, MessageId};
use crate::net::queue::key_of;
use crate::node::host::Host;
use crate::scenario::Step;

/// The kind of a pending event.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Coming {
    /// A scenario step runs.
    Step(Box<Step>),
    /// A disk write completes.
    Write(ServerId, WriteId),
    /// A state machine finishes applying an entry or loading a snapshot.
    Applied(ServerId),
    /// A server's election or heartbeat timer fires.
    Deadline(ServerId),
    /// A message is delivered or lost.
    Message(MessageId),
    /// A client starts an operation or times out.
    Client(ClientId),
}

/// A pending event and its scheduled time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Upcoming {
    /// The scheduled time, or `None` if the event is blocked, for example by a pause or a held
    /// message.
    pub at: Option<Time>,
    /// The kind of event.
    pub what: Coming,
}

/// The scheduling order: time, event category, and two tie-breakers within the category.
type Order = (u64, u8, u64, u64);

/// The components of a `SortKey`, with an optional time, followed by the event.
type Entry = (Option<Time>, u8, u64, u64, Coming);

impl World {
    /// Returns the pending events in scheduling order, with blocked events last.
    ///
    /// This is only a forecast: processing the first event can add, move or cancel later ones.
    pub fn upcoming(&self) -> Vec<Upcoming> {
        let mut all: Vec<Entry> = Vec::new();
        let (due, armed) = self.script.upcoming();
        for (time, place, step) in due {
            // A scenario step that is due runs before any work that a pause left overdue.
            let time = if time > self.now { time } else { Time(0) };
            all.push((Some(time), 0, place as u64, 0, Coming::Step(Box::new(step))));
        }
        for step in armed {
            all.push((None, 0, 0, 0, Coming::Step(Box::new(step))));
        }
        for (place, host) in self.hosts.iter().enumerate().filter(|(_, host)| host.up) {
            at_host(place as u64, host, &mut all);
        }
        for flight in self.queue.flights() {
            let time = self.end_of(flight);
            let what = Coming::Message(flight.id);
            all.push((time, 2, key_of(flight.id), flight.ticket, what));
        }
        for (place, client) in self.clients.iter().enumerate() {
            if let Some(time) = client.wakes_at {
                let what = Coming::Client(client.id);
                all.push((Some(time), 3, place as u64, 0, what));
            }
        }
        let order = |time: Option<Time>, sort, first, second| -> Order {
            (time.map_or(u64::MAX, |time| time.0), sort, first, second)
        };
        all.sort_by_key(|&(time, sort, first, second, _)| order(time, sort, first, second));
        let all = all.into_iter();
        all.map(|(time, .., what)| Upcoming {
            at: time.map(|time| time.max(self.now)),
            what,
        })
        .collect()
    }

    /// Returns the time at which a message is delivered or lost, including any wait at a slow
    /// receiver. Returns `None` while it is held or its receiver is paused.
    fn end_of(&self, flight: &Flight) -> Option<Time> {
        let receiver = match flight.id.to {
            Address::Server(id) => self.host(id),
            Address::Client(_) => None,
        };
        let receiver = receiver.filter(|host| host.up && flight.fate == Fate::Arrives);
        if flight.held_at.is_some() || flight.clogged {
            return None;
        }
        match receiver {
            Some(host) if host.paused => None,
            Some(host) if host.slow_us > 0 && !flight.waited => {
                Some(host.busy_until.max(flight.ends_at).after_us(host.slow_us))
            }
            _ => Some(flight.ends_at),
        }
    }
}

/// Appends a host's pending writes and deadlines to `all`. Writes complete in order and win ties
/// with deadlines.
fn at_host(place: u64, host: &Host, all: &mut Vec<Entry>) {
    let runs = !host.paused;
    let mut earliest = host.disk.next_done_at().filter(|_| runs);
    for write in host.disk.pending() {
        earliest = earliest.map(|time| time.max(write.done_at));
        let time = earliest.map(|time| time.after_us(host.slow_us));
        all.push((time, 1, 0, place, Coming::Write(host.id, write.id)));
    }
    if let Some((done_at, _)) = host.applying {
        let time = Some(done_at).filter(|_| runs);
        all.push((time, 1, 1, place, Coming::Applied(host.id)));
    }
    let deadline = host.deadline();
    if deadline.is_some() || !runs {
        let time = deadline.filter(|_| runs);
        all.push((time, 1, 1, place, Coming::Deadline(host.id)));
    }
}
