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

/// The scheduling order: time, event category, and two tie-breakers within the category.
type SortKey = (u64, u8, u64, u64);

/// The components of a `SortKey`, with an optional time, followed by the event.
type PendingEvent = (Option<Time>, u8, u64, u64, UpcomingKind);

impl World {
    /// Returns the pending events in scheduling order, with blocked events last.
    ///
    /// This is only a forecast: processing the first event can add, move or cancel later ones.
    pub fn upcoming(&self) -> Vec<UpcomingEvent> {
        let mut events: Vec<PendingEvent> = Vec::new();
        if let Some(action) = self.operator.next_action() {
            let kind = UpcomingKind::Operator(Box::new(action));
            events.push((self.operator.next_time(), 0, 0, 0, kind));
        }
        for (index, host) in self.hosts.iter().enumerate().filter(|(_, host)| host.up) {
            push_host_events(index as u64, host, &mut events);
        }
        for message in self.network.queue.messages() {
            let time = self.expected_end_time(message);
            let kind = UpcomingKind::Message(message.id);
            events.push((time, 2, ordering_key(message.id), message.ticket, kind));
        }
        for (index, client) in self.clients.iter().enumerate() {
            if let Some(time) = client.wakes_at {
                let kind = UpcomingKind::Client(client.id);
                events.push((Some(time), 3, index as u64, 0, kind));
            }
        }
        let order = |time: Option<Time>, category, first, second| -> SortKey {
            (
                time.map_or(u64::MAX, |time| time.0),
                category,
                first,
                second,
            )
        };
        events.sort_by_key(|&(time, category, first, second, _)| {
            order(time, category, first, second)
        });
        let events = events.into_iter();
        events
            .map(|(time, .., kind)| UpcomingEvent {
                at: time.map(|time| time.max(self.cx.now)),
                kind,
            })
            .collect()
    }

    /// Returns the time at which a message is delivered or lost, including any wait at a slow
    /// receiver. Returns `None` while it is held or its receiver is paused.
    fn expected_end_time(&self, message: &InFlightMessage) -> Option<Time> {
        let receiver = match message.id.to {
            Address::Server(id) => self.host(id),
            Address::Client(_) => None,
        };
        let receiver =
            receiver.filter(|host| host.up && message.outcome == DeliveryOutcome::Arrives);
        if message.held_at.is_some() || message.clogged {
            return None;
        }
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
fn push_host_events(index: u64, host: &Host, events: &mut Vec<PendingEvent>) {
    let running = !host.paused;
    let mut earliest = host.next_write_at().filter(|_| running);
    for write in host.disk.pending() {
        earliest = earliest.map(|time| time.max(write.done_at));
        let time = earliest.map(|time| time.after_us(host.slow_us));
        events.push((time, 1, 0, index, UpcomingKind::Write(host.id, write.id)));
    }
    if let Some((done_at, _)) = host.applying {
        let time = Some(done_at).filter(|_| running);
        events.push((time, 1, 1, index, UpcomingKind::Applied(host.id)));
    }
    if let Some(poll_at) = host.caller.poll_at {
        let time = Some(poll_at).filter(|_| running);
        events.push((time, 1, 1, index, UpcomingKind::Poll(host.id)));
    }
    let deadline = host.deadline();
    if deadline.is_some() || !running {
        let time = deadline.filter(|_| running);
        events.push((time, 1, 1, index, UpcomingKind::Deadline(host.id)));
    }
}
