//! Faults that affect a single in-flight message: drop, duplicate, hold, delay or deliver early.

use raftworks_core::Time;

use crate::net::message::{DeliveryOutcome, InFlightMessage, MessageId};
use crate::world::World;
use crate::world::action::SkipReason;
use crate::world::execute::require_change;

impl World {
    pub(crate) fn with_message(
        &mut self,
        id: MessageId,
        act: impl FnOnce(&mut World, u32) -> bool,
    ) -> Result<(), SkipReason> {
        let slot = self.queue.find(id).ok_or(SkipReason::NoSuchMessage(id))?;
        require_change(act(self, slot))
    }

    /// Returns whether the message in `slot` has arrived and is waiting in a server's backlog.
    pub(super) fn is_buffered(&self, slot: u32) -> bool {
        self.hosts.iter().any(|host| host.backlog.contains(&slot))
    }

    pub(crate) fn drop_message(&mut self, slot: u32) -> bool {
        if let (Some(significant), Some(message)) = (&mut self.significant, self.queue.get(slot)) {
            significant.on_drop(self.events, message);
        }
        for host in &mut self.hosts {
            host.backlog.retain(|&other| other != slot);
        }
        self.take_message(slot).is_some()
    }

    pub(crate) fn duplicate_message(&mut self, slot: u32) -> bool {
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        let (id, packet) = (message.id, message.packet.clone());
        self.send_duplicate(id, packet);
        true
    }

    pub(crate) fn hold_message(&mut self, slot: u32) -> bool {
        let now = self.now;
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
    pub(crate) fn release_message(&mut self, slot: u32) -> bool {
        let now = self.now;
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

    pub(super) fn delay_message(&mut self, slot: u32, us: u64) -> bool {
        let buffered = self.is_buffered(slot);
        let Some(message) = self.queue.get_mut(slot).filter(|_| !buffered) else {
            return false;
        };
        message.arrives_at = message.arrives_at.after_us(us);
        message.ends_at = message.ends_at.after_us(us);
        if message.held_at.is_none() {
            self.queue.reschedule(slot);
        }
        true
    }

    pub(super) fn deliver_message(&mut self, slot: u32) -> bool {
        let now = self.now;
        let buffered = self.is_buffered(slot);
        let Some(message) = self.queue.get_mut(slot).filter(|_| !buffered) else {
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

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::sync::Arc;

    use crate::{Scenario, Time, World};

    #[test]
    fn copy_of_a_message_from_an_earlier_term_gets_its_own_id() {
        let text = "servers 2\nlatency 1s\nelection-timeout 5s..6s\ndisk 1ms\n\
            at 1ms campaign 1\nat 10ms campaign 1\nat 20ms campaign 1\n\
            at 30ms duplicate vote-request 1 from 1 to 2 in term 1\n\
            at 40ms campaign 1\n\
            at 50ms duplicate vote-request 1 from 1 to 2 in term 1\n";
        let mut world = World::new(Arc::new(Scenario::parse(text).unwrap()), 1);
        while world.next_event_by(Time(60_000)).is_some() {}
        let ids: BTreeSet<_> = world.in_flight_messages().map(|it| it.id).collect();
        assert_eq!(ids.len(), 6, "four requests and two copies: {ids:?}");
    }
}
