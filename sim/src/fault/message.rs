//! Faults of a single in-flight message: dropping, duplicating, holding, delaying and delivering
//! it early.

use raftworks_core::Time;

use crate::net::message::{Fate, Flight, MessageId};
use crate::world::World;
use crate::world::action::Skipped;
use crate::world::execute::something;

impl World {
    pub(crate) fn on_message(
        &mut self,
        id: MessageId,
        act: impl FnOnce(&mut World, u32) -> bool,
    ) -> Result<(), Skipped> {
        let slot = self.queue.find(id).ok_or(Skipped::NoSuchMessage(id))?;
        something(act(self, slot))
    }

    pub(crate) fn drop_message(&mut self, slot: u32) -> bool {
        for host in &mut self.hosts {
            host.backlog.retain(|&other| other != slot);
        }
        self.take_flight(slot).is_some()
    }

    pub(crate) fn duplicate_message(&mut self, slot: u32) -> bool {
        let Some(flight) = self.queue.get(slot) else {
            return false;
        };
        let (id, packet) = (flight.id, flight.packet.clone());
        self.launch_copy(id, packet);
        true
    }

    pub(crate) fn hold_message(&mut self, slot: u32) -> bool {
        let now = self.now;
        let waits = self.hosts.iter().any(|host| host.backlog.contains(&slot));
        match self.queue.get_mut(slot) {
            Some(flight) if flight.held_at.is_none() && !waits => {
                flight.held_at = Some(now);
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
        let Some(flight) = self.queue.get(slot) else {
            return false;
        };
        let Some(held_at) = flight.held_at else {
            return false;
        };
        let cut = self.link_place(flight.id.from, flight.id.to);
        let cut = self.links[cut].is_cut(now);
        if let Some(flight) = self.queue.get_mut(slot) {
            let delay_us = now.0 - held_at.0;
            flight.held_at = None;
            flight.clogged = false;
            flight.sent_at = flight.sent_at.after_us(delay_us);
            flight.arrives_at = flight.arrives_at.after_us(delay_us);
            flight.ends_at = flight.ends_at.after_us(delay_us);
            match (cut, flight.fate) {
                (true, _) => {
                    flight.fate = Fate::Cut;
                    flight.ends_at = flight.ends_at.min(midway(flight)).max(now);
                }
                (false, Fate::Cut) => {
                    flight.fate = Fate::Arrives;
                    flight.ends_at = flight.arrives_at;
                }
                (false, _) => {}
            }
            self.queue.reschedule(slot);
        }
        true
    }

    pub(super) fn delay_message(&mut self, slot: u32, us: u64) -> bool {
        let waits = self.hosts.iter().any(|host| host.backlog.contains(&slot));
        let Some(flight) = self.queue.get_mut(slot).filter(|_| !waits) else {
            return false;
        };
        flight.arrives_at = flight.arrives_at.after_us(us);
        flight.ends_at = flight.ends_at.after_us(us);
        if flight.held_at.is_none() {
            self.queue.reschedule(slot);
        }
        true
    }

    pub(super) fn deliver_message(&mut self, slot: u32) -> bool {
        let now = self.now;
        let waits = self.hosts.iter().any(|host| host.backlog.contains(&slot));
        let Some(flight) = self.queue.get_mut(slot).filter(|_| !waits) else {
            return false;
        };
        flight.fate = Fate::Arrives;
        flight.held_at = None;
        flight.clogged = false;
        flight.arrives_at = now;
        flight.ends_at = now;
        self.queue.reschedule(slot);
        true
    }
}

fn midway(flight: &Flight) -> Time {
    Time(flight.sent_at.0 + (flight.arrives_at.0 - flight.sent_at.0) / 2)
}
