//! The invocations and responses of the operations that are not linearized yet, in order of time.
//! Reads without a response are left out.
//!
//! The list is doubly linked. An unlinked event keeps its own links, so backtracking can put it
//! back in constant time, as in Knuth's "dancing links".

use std::num::NonZeroU32;

use super::RegisterCall;

/// Index of the node that precedes the first event. Only its `next` link has a meaning.
const HEAD: usize = 0;

/// An event's index in an [`EventList`], which is never that of the head.
#[derive(Clone, Copy, Debug)]
pub(super) struct EventId(NonZeroU32);

impl EventId {
    fn at(index: usize) -> Option<EventId> {
        NonZeroU32::new(index as u32).map(EventId)
    }

    fn index(self) -> usize {
        self.0.get() as usize
    }
}

#[derive(Clone, Copy, Debug, Default)]
struct Node {
    operation: u32,
    is_response: bool,
    /// The matching response, if this event is an invocation that has one.
    response: Option<EventId>,
    /// Index of the preceding node, which may be the head.
    previous: u32,
    next: Option<EventId>,
}

/// A list of events from which operations can be removed, and put back in the reverse order.
#[derive(Clone, Debug)]
pub(super) struct EventList {
    nodes: Vec<Node>,
}

impl EventList {
    /// An operation is identified by its index in `calls`.
    pub(super) fn new(calls: &[RegisterCall]) -> EventList {
        let events = sorted_events(calls);
        let mut nodes = Vec::with_capacity(events.len() + 1);
        nodes.push(Node::default());

        let mut invocations: Vec<Option<EventId>> = vec![None; calls.len()];
        for event in events {
            let id = EventId::at(nodes.len());
            if event.is_invocation {
                invocations[event.operation] = id;
            } else if let Some(invocation) = invocations[event.operation] {
                nodes[invocation.index()].response = id;
            }

            let previous = nodes.len() - 1;
            nodes[previous].next = id;
            nodes.push(Node {
                operation: event.operation as u32,
                is_response: !event.is_invocation,
                response: None,
                previous: previous as u32,
                next: None,
            });
        }
        EventList { nodes }
    }

    pub(super) fn first(&self) -> Option<EventId> {
        self.nodes[HEAD].next
    }

    pub(super) fn after(&self, event: EventId) -> Option<EventId> {
        self.nodes[event.index()].next
    }

    pub(super) fn operation(&self, event: EventId) -> usize {
        self.nodes[event.index()].operation as usize
    }

    pub(super) fn is_response(&self, event: EventId) -> bool {
        self.nodes[event.index()].is_response
    }

    pub(super) fn has_response(&self, invocation: EventId) -> bool {
        self.nodes[invocation.index()].response.is_some()
    }

    /// Returns the operations, linked or not, in order of invocation.
    pub(super) fn invocation_order(&self) -> impl Iterator<Item = usize> + '_ {
        self.nodes[HEAD + 1..]
            .iter()
            .filter(|node| !node.is_response)
            .map(|node| node.operation as usize)
    }

    pub(super) fn unlink(&mut self, invocation: EventId) {
        self.unlink_event(invocation);
        if let Some(response) = self.nodes[invocation.index()].response {
            self.unlink_event(response);
        }
    }

    /// Puts back the invocation that was unlinked last, and its response.
    pub(super) fn relink(&mut self, invocation: EventId) {
        if let Some(response) = self.nodes[invocation.index()].response {
            self.relink_event(response);
        }
        self.relink_event(invocation);
    }

    fn unlink_event(&mut self, event: EventId) {
        let Node { previous, next, .. } = self.nodes[event.index()];
        self.nodes[previous as usize].next = next;
        if let Some(next) = next {
            self.nodes[next.index()].previous = previous;
        }
    }

    fn relink_event(&mut self, event: EventId) {
        let Node { previous, next, .. } = self.nodes[event.index()];
        self.nodes[previous as usize].next = Some(event);
        if let Some(next) = next {
            self.nodes[next.index()].previous = event.0.get();
        }
    }
}

/// An invocation or a response. Events sort by time, and at equal times, responses come first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CallEvent {
    time: u64,
    is_invocation: bool,
    operation: usize,
}

fn sorted_events(calls: &[RegisterCall]) -> Vec<CallEvent> {
    let mut events = Vec::with_capacity(calls.len() * 2);
    for (operation, call) in calls.iter().enumerate() {
        // A read-only operation without a response constrains nothing.
        if call.returned.is_none() && call.op.is_read_only() {
            continue;
        }

        events.push(CallEvent {
            time: call.invoked,
            is_invocation: true,
            operation,
        });
        if let Some(time) = call.returned {
            events.push(CallEvent {
                time,
                is_invocation: false,
                operation,
            });
        }
    }
    events.sort_unstable();
    events
}
