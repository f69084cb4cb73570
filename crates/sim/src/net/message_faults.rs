//! Faults that affect messages in flight: drop, duplicate, hold, delay or deliver early.
//!
//! Most take the queue slot of one message, and return whether they had any effect on it.

use raftworks_core::{ServerId, Time};

use crate::context::Context;
use crate::host::Host;
use crate::message::{DeliveryOutcome, InFlightMessage};
use crate::net::Network;
use crate::net::colocated::site_of;

impl Network {
    /// Returns whether the message in `slot` has arrived and is waiting for a paused server.
    pub(super) fn is_buffered(&self, slot: u32) -> bool {
        self.buffered.contains(&slot)
    }

    /// Removes a message within the current event. The loss gets no event of its own.
    pub(crate) fn drop_message(&mut self, cx: &mut Context, slot: u32) -> bool {
        self.buffered.retain(|&other| other != slot);
        let Some((_, packet)) = self.take_message(cx, slot) else {
            return false;
        };
        cx.event.dropped = Some(Box::new(packet));
        true
    }

    /// Loses the messages that are traveling between sites for which `is_cut` returns true. Returns
    /// whether there were any.
    ///
    /// Each loss is an event of its own, like that of a message sent on a cut link.
    pub(crate) fn drop_in_flight(
        &mut self,
        cx: &Context,
        is_cut: impl Fn(ServerId, ServerId) -> bool,
    ) -> bool {
        let mut dropped = false;
        for slot in self.queue.slots() {
            let is_buffered = self.is_buffered(slot);
            let Some(message) = self.queue.get_mut(slot) else {
                continue;
            };

            let crosses_cut = match (site_of(cx, message.id.from), site_of(cx, message.id.to)) {
                (Some(from), Some(to)) => from != to && is_cut(from, to),
                _ => false,
            };
            let has_arrived = is_buffered || message.was_queued;
            // The outcome of a held message is decided when it is released.
            let is_traveling = !has_arrived && message.held_at.is_none();

            if crosses_cut && is_traveling && message.outcome == DeliveryOutcome::Arrives {
                message.outcome = DeliveryOutcome::Cut;
                message.ends_at = halfway_time(message).max(cx.now);
                self.queue.reschedule(slot);
                dropped = true;
            }
        }
        dropped
    }

    /// Sends a copy of a message, which gets its own ID, latency and outcome.
    pub(crate) fn duplicate_message(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        slot: u32,
    ) -> bool {
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        let id = message.id;
        let packet = message.packet.clone();
        self.send_duplicate(cx, hosts, id, packet);
        true
    }

    pub(crate) fn hold_message(&mut self, cx: &Context, slot: u32) -> bool {
        let is_buffered = self.is_buffered(slot);
        let Some(message) = self.queue.get_mut(slot) else {
            return false;
        };
        if message.held_at.is_some() || is_buffered {
            return false;
        }

        message.held_at = Some(cx.now);
        self.queue.suspend(slot);
        true
    }

    /// Releases a held message, which continues from where it stopped. Its outcome is updated,
    /// because the link may have been cut or restored in the meantime.
    pub(crate) fn release_message(&mut self, cx: &Context, slot: u32) -> bool {
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        if message.held_at.is_none() {
            return false;
        }

        let link_index = self.link_index(message.id.from, message.id.to);
        let is_cut = self.links[link_index].is_cut(cx.now);
        if let Some(message) = self.queue.get_mut(slot) {
            message.release(cx.now);
            if is_cut {
                message.outcome = DeliveryOutcome::Cut;
                message.ends_at = message.ends_at.min(halfway_time(message)).max(cx.now);
            } else if message.outcome == DeliveryOutcome::Cut {
                message.outcome = DeliveryOutcome::Arrives;
                message.ends_at = message.arrives_at;
            }
            self.queue.reschedule(slot);
        }
        true
    }

    pub(crate) fn delay_message(&mut self, slot: u32, us: u64) -> bool {
        if self.is_buffered(slot) {
            return false;
        }
        let Some(message) = self.queue.get_mut(slot) else {
            return false;
        };

        message.arrives_at = message.arrives_at.after_us(us);
        message.ends_at = message.ends_at.after_us(us);
        if message.held_at.is_none() {
            self.queue.reschedule(slot);
        }
        true
    }

    /// Schedules a message to arrive now, even if it is held or would have been lost. A paused or
    /// slow receiver can still keep it waiting.
    pub(crate) fn deliver_message(&mut self, cx: &Context, slot: u32) -> bool {
        if self.is_buffered(slot) {
            return false;
        }
        let Some(message) = self.queue.get_mut(slot) else {
            return false;
        };

        message.outcome = DeliveryOutcome::Arrives;
        message.held_at = None;
        message.clogged = false;
        message.arrives_at = cx.now;
        message.ends_at = cx.now;
        self.queue.reschedule(slot);
        true
    }
}

fn halfway_time(message: &InFlightMessage) -> Time {
    Time(message.sent_at.0 + (message.arrives_at.0 - message.sent_at.0) / 2)
}
