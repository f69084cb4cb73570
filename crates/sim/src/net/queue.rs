//! Priority queue of in-flight messages, ordered by the time of their delivery or loss.
//!
//! Messages live in a slab, and a binary heap refers to them by slot. Rescheduling, suspending or
//! removing a message does not search the heap. It invalidates the message's ticket instead, and
//! stale entries are discarded when they reach the top. The top entry is therefore always valid.
//!
//! Timers are not queued here: servers and clients are few enough to scan.

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;

use raftworks_core::Time;

use crate::message::{Address, InFlightMessage, MESSAGE_KINDS, MessageId};

/// A heap entry for one in-flight message. Ties in time are broken by message ID rather than by
/// insertion order.
#[derive(Clone, Copy, Debug)]
struct HeapEntry {
    time: Time,
    /// The message's [`ordering_key`].
    key: u64,
    /// The unique ticket in the high bits and the slot in the low `SLOT_BITS` bits.
    ticket_and_slot: u64,
}

/// The number of bits for the slot. This allows 268 million messages in flight and 68 billion
/// tickets per run, far more than is feasible to simulate.
const SLOT_BITS: u32 = 28;

impl HeapEntry {
    #[inline]
    fn new(slot: u32, message: &InFlightMessage) -> HeapEntry {
        debug_assert!(slot >> SLOT_BITS == 0, "more messages than there are slots");
        HeapEntry {
            time: message.ends_at,
            key: ordering_key(message.id),
            ticket_and_slot: message.ticket << SLOT_BITS | u64::from(slot),
        }
    }

    #[inline]
    fn slot(&self) -> u32 {
        self.ticket_and_slot as u32 & ((1 << SLOT_BITS) - 1)
    }

    #[inline]
    fn ticket(&self) -> u64 {
        self.ticket_and_slot >> SLOT_BITS
    }

    #[inline]
    fn order(&self) -> (Time, u64, u64) {
        (self.time, self.key, self.ticket_and_slot)
    }
}

impl PartialEq for HeapEntry {
    fn eq(&self, other: &HeapEntry) -> bool {
        self.ticket_and_slot == other.ticket_and_slot
    }
}

impl Eq for HeapEntry {}

impl PartialOrd for HeapEntry {
    fn partial_cmp(&self, other: &HeapEntry) -> Option<Ordering> {
        Some(self.cmp(other))
    }

    // The heap compares with `le`, and the times almost always differ.
    #[inline]
    fn le(&self, other: &HeapEntry) -> bool {
        if self.time != other.time {
            return self.time < other.time;
        }
        self.order() <= other.order()
    }
}

impl Ord for HeapEntry {
    fn cmp(&self, other: &HeapEntry) -> Ordering {
        self.order().cmp(&other.order())
    }
}

/// The in-flight messages, ordered by their `ends_at` time.
#[derive(Clone, Debug, Default)]
pub(crate) struct MessageQueue {
    heap: BinaryHeap<Reverse<HeapEntry>>,
    slots: Vec<Option<InFlightMessage>>,
    /// The empty slots, which are reused before the slab grows.
    free: Vec<u32>,
    /// The last ticket issued. Tickets start at 1, and a suspended message has ticket 0.
    tickets: u64,
}

/// Packs a message ID into the key that orders simultaneous messages.
///
/// From the highest bits down, it holds the receiver (12 bits), the sender (12), the kind (4) and
/// the sequence number (36). The highest bit of an endpoint marks a client.
pub(crate) fn ordering_key(id: MessageId) -> u64 {
    const { assert!(MESSAGE_KINDS.len() <= 16, "the kind has four bits") };
    let endpoint = |address| match address {
        Address::Server(server) => server.0 & 0xFFF,
        Address::Client(client) => u64::from(client.0 & 0x7FF) | 0x800,
    };
    (endpoint(id.to) << 52)
        | (endpoint(id.from) << 40)
        | ((id.kind as u64) << 36)
        | u64::from(id.number)
}

impl MessageQueue {
    /// Schedules a message for its `ends_at` time and returns its slot.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn insert(&mut self, mut message: InFlightMessage) -> u32 {
        self.tickets += 1;
        message.ticket = self.tickets;
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(None);
            self.slots.len() as u32 - 1
        });
        self.push(slot, &message);
        self.slots[slot as usize] = Some(message);
        slot
    }

    /// Reschedules a message after its `ends_at` changed, invalidating its old heap entry.
    pub(crate) fn reschedule(&mut self, slot: u32) {
        self.tickets += 1;
        let ticket = self.tickets;
        if let Some(message) = &mut self.slots[slot as usize] {
            message.ticket = ticket;
            let message = message.clone();
            self.push(slot, &message);
        }
        self.discard_stale();
    }

    /// Unschedules a message until the next `reschedule`. It keeps its slot.
    pub(crate) fn suspend(&mut self, slot: u32) {
        if let Some(message) = &mut self.slots[slot as usize] {
            message.ticket = 0;
        }
        self.discard_stale();
    }

    /// Removes a message and frees its slot.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn remove(&mut self, slot: u32) -> Option<InFlightMessage> {
        let message = self.slots[slot as usize].take();
        if message.is_some() {
            self.free.push(slot);
        }
        self.discard_stale();
        message
    }

    /// Returns the time and slot of the earliest scheduled message.
    pub(crate) fn peek(&self) -> Option<(Time, u32)> {
        self.heap
            .peek()
            .map(|Reverse(entry)| (entry.time, entry.slot()))
    }

    /// Returns the slot and time of every message that is not suspended, in arbitrary order.
    pub(crate) fn scheduled(&self) -> impl Iterator<Item = (u32, Time)> {
        self.heap
            .iter()
            .filter(|Reverse(entry)| self.is_current(entry))
            .map(|Reverse(entry)| (entry.slot(), entry.time))
    }

    pub(crate) fn get(&self, slot: u32) -> Option<&InFlightMessage> {
        self.slots.get(slot as usize)?.as_ref()
    }

    /// Returns a message for editing. A new `ends_at` takes effect at the next `reschedule`.
    pub(crate) fn get_mut(&mut self, slot: u32) -> Option<&mut InFlightMessage> {
        self.slots.get_mut(slot as usize)?.as_mut()
    }

    /// Returns the slot of the message with this ID. Takes linear time.
    pub(crate) fn find(&self, id: MessageId) -> Option<u32> {
        self.slots
            .iter()
            .position(|slot| slot.as_ref().is_some_and(|message| message.id == id))
            .map(|slot| slot as u32)
    }

    /// Returns all messages in slot order.
    pub(crate) fn messages(&self) -> impl Iterator<Item = &InFlightMessage> {
        self.slots.iter().flatten()
    }

    pub(crate) fn slots(&self) -> Vec<u32> {
        self.slots
            .iter()
            .zip(0_u32..)
            .filter(|(message, _)| message.is_some())
            .map(|(_, slot)| slot)
            .collect()
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn push(&mut self, slot: u32, message: &InFlightMessage) {
        self.heap.push(Reverse(HeapEntry::new(slot, message)));
    }

    #[inline]
    fn is_current(&self, entry: &HeapEntry) -> bool {
        self.slots[entry.slot() as usize]
            .as_ref()
            .is_some_and(|message| message.ticket == entry.ticket())
    }

    /// Pops stale entries until the top of the heap is valid.
    fn discard_stale(&mut self) {
        while let Some(Reverse(entry)) = self.heap.peek() {
            if self.is_current(entry) {
                return;
            }
            self.heap.pop();
        }
    }
}
