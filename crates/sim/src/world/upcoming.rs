//! Lists the simulator's pending events, such as message deliveries and timeouts, in the order in
//! which they are scheduled. A user who steps through a run can then see what comes next.

use raftworks_core::{ServerId, Time, WriteId};

use super::World;
use crate::action::Action;
use crate::host::Host;
use crate::kv::ClientId;
use crate::message::{Address, DeliveryOutcome, InFlightMessage, MessageId};
use crate::net::queue::ordering_key;

/// The kind of a pending event.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum UpcomingKind {
    /// The operator requests a membership change for a joining server.
    Operator(Box<Action>),
    /// A disk write completes.
    Write(ServerId, WriteId),
    /// A state machine finishes applying an entry or loading a snapshot.
    Applied(ServerId),
    /// A server is polled for the outputs of a batch of inputs.
    Poll(ServerId),
    /// A server's election or heartbeat timer fires.
    Deadline(ServerId),
    /// A message is delivered or lost.
    Message(MessageId),
    /// A client starts an operation or times out.
    Client(ClientId),
}

/// A pending event and its scheduled time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UpcomingEvent {
    /// The scheduled time, or `None` if the event is blocked, for example by a pause or a held
    /// message.
    pub at: Option<Time>,
    /// The kind of event.
    pub kind: UpcomingKind,
}

/// The order of simultaneous events, which mirrors that of the event loop.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Operator,
    Write {
        host: usize,
    },
    /// A host's deadline, its next poll, or its state machine's work.
    Timer {
        host: usize,
    },
    Message {
        key: u64,
        ticket: u64,
    },
    Client {
        index: usize,
    },
}

struct PendingEvent {
    /// The scheduled time, which may be overdue, or `None` if the event is blocked.
    time: Option<Time>,
    rank: Rank,
    kind: UpcomingKind,
}

impl World {
    /// Returns the pending events in scheduling order, with blocked events last.
    ///
    /// This is only a forecast: processing the first event can add, move or cancel later ones.
    pub fn upcoming(&self) -> Vec<UpcomingEvent> {
        let mut events = Vec::new();
        if let Some(action) = self.operator.next_action() {
            events.push(PendingEvent {
                time: self.operator.next_time(),
                rank: Rank::Operator,
                kind: UpcomingKind::Operator(Box::new(action)),
            });
        }
        for (index, host) in self.hosts.iter().enumerate().filter(|(_, host)| host.up) {
            push_host_events(index, host, &mut events);
        }
        for message in self.network.queue.messages() {
            events.push(PendingEvent {
                time: self.expected_end_time(message),
                rank: Rank::Message {
                    key: ordering_key(message.id),
                    ticket: message.ticket,
                },
                kind: UpcomingKind::Message(message.id),
            });
        }
        for (index, client) in self.clients.iter().enumerate() {
            if let Some(time) = client.wakes_at {
                events.push(PendingEvent {
                    time: Some(time),
                    rank: Rank::Client { index },
                    kind: UpcomingKind::Client(client.id),
                });
            }
        }

        // The sort must be stable, because the writes of one host share a rank.
        events.sort_by_key(|event| (event.time.map_or(u64::MAX, |time| time.0), event.rank));
        events
            .into_iter()
            .map(|event| UpcomingEvent {
                at: event.time.map(|time| time.max(self.cx.now)),
                kind: event.kind,
            })
            .collect()
    }

    /// Returns the time at which a message is delivered or lost, including any wait at a slow
    /// receiver. Returns `None` while it is held or its receiver is paused.
    fn expected_end_time(&self, message: &InFlightMessage) -> Option<Time> {
        if message.held_at.is_some() || message.clogged {
            return None;
        }

        let receiver = match message.id.to {
            Address::Server(id) if message.outcome == DeliveryOutcome::Arrives => {
                self.host(id).filter(|host| host.up)
            }
            _ => None,
        };
        match receiver {
            Some(host) if host.paused => None,
            Some(host) if host.slow_us > 0 && !message.was_queued => {
                Some(host.busy_until.max(message.ends_at).after_us(host.slow_us))
            }
            _ => Some(message.ends_at),
        }
    }
}

/// Appends a host's pending writes and deadlines to `events`. Writes complete in order and win ties
/// with deadlines.
fn push_host_events(index: usize, host: &Host, events: &mut Vec<PendingEvent>) {
    // All events of a paused host are blocked.
    let mut push = |time: Option<Time>, rank: Rank, kind: UpcomingKind| {
        let time = if host.paused { None } else { time };
        events.push(PendingEvent { time, rank, kind });
    };

    let mut earliest = host.next_write_at();
    for write in host.disk.pending() {
        earliest = earliest.map(|time| time.max(write.done_at));
        let time = earliest.map(|time| time.after_us(host.slow_us));
        let rank = Rank::Write { host: index };
        push(time, rank, UpcomingKind::Write(host.id, write.id));
    }

    let rank = Rank::Timer { host: index };
    if let Some((done_at, _)) = host.applying {
        push(Some(done_at), rank, UpcomingKind::Applied(host.id));
    }
    if let Some(poll_at) = host.caller.poll_at {
        push(Some(poll_at), rank, UpcomingKind::Poll(host.id));
    }
    let deadline = host.deadline();
    if deadline.is_some() || host.paused {
        push(deadline, rank, UpcomingKind::Deadline(host.id));
    }
}
