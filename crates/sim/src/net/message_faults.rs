//! Faults that affect messages in flight: drop, duplicate, hold, delay or deliver early.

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

    pub(crate) fn duplicate_message(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        slot: u32,
    ) -> bool {
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        let (id, packet) = (message.id, message.packet.clone());
        self.send_duplicate(cx, hosts, id, packet);
        true
    }

    pub(crate) fn hold_message(&mut self, cx: &Context, slot: u32) -> bool {
        let now = cx.now;
        let buffered = self.is_buffered(slot);
        match self.queue.get_mut(slot) {
            Some(message) if message.held_at.is_none() && !buffered => {
                message.held_at = Some(now);
                self.queue.suspend(slot);
                true
            }
            _ => false,
        }
    }

    /// Releases a held message, which continues from where it stopped. Its outcome is updated,
    /// because the link may have been cut or restored in the meantime.
    pub(crate) fn release_message(&mut self, cx: &Context, slot: u32) -> bool {
        let now = cx.now;
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        let Some(held_at) = message.held_at else {
            return false;
        };
        let cut = self.link_index(message.id.from, message.id.to);
        let cut = self.links[cut].is_cut(now);
        if let Some(message) = self.queue.get_mut(slot) {
            let delay_us = now.0 - held_at.0;
            message.held_at = None;
            message.clogged = false;
            message.sent_at = message.sent_at.after_us(delay_us);
            message.arrives_at = message.arrives_at.after_us(delay_us);
            message.ends_at = message.ends_at.after_us(delay_us);
            match (cut, message.outcome) {
                (true, _) => {
                    message.outcome = DeliveryOutcome::Cut;
                    message.ends_at = message.ends_at.min(halfway_time(message)).max(now);
                }
                (false, DeliveryOutcome::Cut) => {
                    message.outcome = DeliveryOutcome::Arrives;
                    message.ends_at = message.arrives_at;
                }
                (false, _) => {}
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

    pub(crate) fn deliver_message(&mut self, cx: &Context, slot: u32) -> bool {
        let now = cx.now;
        if self.is_buffered(slot) {
            return false;
        }
        let Some(message) = self.queue.get_mut(slot) else {
            return false;
        };
        message.outcome = DeliveryOutcome::Arrives;
        message.held_at = None;
        message.clogged = false;
        message.arrives_at = now;
        message.ends_at = now;
        self.queue.reschedule(slot);
        true
    }
}

fn halfway_time(message: &InFlightMessage) -> Time {
    Time(message.sent_at.0 + (message.arrives_at.0 - message.sent_at.0) / 2)
}
