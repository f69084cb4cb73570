//! Applies the servers' defenses to the messages between them.
//!
//! With protection on, a Raft message is sealed before it passes any tap on its link, where the
//! attacker can capture or alter it. On arrival, the receiver checks the seal and its rate limit.
//! Cryptography is modeled rather than computed: a [`Seal`] records what a real MAC would prove.
//!
//! [`Seal`]: crate::message::Seal

use raftworks_core::Note;

use crate::context::Context;
use crate::event::LossReason;
use crate::message::{MessageId, Packet};
use crate::net::Network;
use crate::net::security::channels::ReceiverPolicy;
use crate::settings::{Protection, ResourceLimit};

impl Network {
    /// Creates the security state if the settings enable protection or a rate limit.
    pub(crate) fn init_transport_security(&mut self, cx: &Context) {
        let is_limited = cx
            .settings
            .limit_override(ResourceLimit::MessagesPerSecond)
            .is_some();
        if is_limited || cx.settings.options.protection != Protection::Off {
            self.security.get_or_insert_default();
        }
    }

    /// Rotates the keys if the current event committed a new configuration, so that removed servers
    /// are left with outdated keys.
    #[inline]
    pub(crate) fn rotate_keys_on_membership_change(&mut self, cx: &Context) {
        let Some(security) = &mut self.security else {
            return;
        };

        let committed = cx.event.notes.iter().filter_map(|(_, note)| match note {
            Note::ConfigurationCommitted { index } => Some(*index),
            _ => None,
        });
        if let Some(index) = committed.max()
            && index > security.rotated_at_index
        {
            security.rotated_at_index = index;
            security.channels.rotate_keys(cx.now);
        }
    }

    /// Seals a newly sent message, and exposes it to the attacker.
    pub(crate) fn seal_message(&mut self, cx: &Context, slot: u32, copy_of: Option<MessageId>) {
        let protection = cx.settings.options.protection;
        let original = copy_of.and_then(|id| self.queue.get(self.queue.find(id)?));
        let inherited = original.map(|in_flight| (in_flight.seal.clone(), in_flight.tampering));
        let (Some(security), Some(in_flight)) = (&mut self.security, self.queue.get_mut(slot))
        else {
            return;
        };
        let (Some(ends), Packet::Raft(_)) = (in_flight.id.servers(), &in_flight.packet) else {
            return;
        };

        // The network made the duplicate, not the sender, so it gets no seal of its own.
        if let Some((seal, tampering)) = inherited {
            in_flight.seal = seal;
            in_flight.tampering = tampering;
            return;
        }

        if protection != Protection::Off {
            in_flight.seal = Some(Box::new(security.channels.seal(protection, ends)));
        }
        security.intercept(in_flight, ends, protection);
    }

    /// Passes an arriving message through the receiver's defenses. Returns the reason for rejecting
    /// it, or `None` if it is accepted.
    ///
    /// Accepting a message uses up its sequence number and a share of the rate limit. Rejecting one
    /// uses up neither, so a rejected message can be verified again.
    #[inline]
    pub(crate) fn verify_arrival(&mut self, cx: &Context, slot: u32) -> Option<LossReason> {
        // Most runs have no defenses, so only this check is inlined.
        self.security.as_ref()?;
        self.verify_message(cx, slot)
    }

    fn verify_message(&mut self, cx: &Context, slot: u32) -> Option<LossReason> {
        let protection = cx.settings.options.protection;
        let policy = ReceiverPolicy {
            protection,
            rate_limit: cx.settings.limit_override(ResourceLimit::MessagesPerSecond),
        };

        // A message queued at a slow server was already verified on arrival.
        let in_flight = self
            .queue
            .get(slot)
            .filter(|in_flight| !in_flight.was_queued)?;
        let ends = in_flight.id.servers()?;

        let security = self.security.as_mut()?;
        let seal = in_flight.seal.as_deref();
        security.channels.verify(&policy, seal, ends, cx.now)
    }
}
