//! The key exchange that precedes encrypted traffic between two servers.
//!
//! A handshake is one request and one reply, both subject to the link's latency and loss. Raft
//! messages are held at the sender until it completes. A restart of either server or a key rotation
//! requires a new handshake.

use std::collections::BTreeMap;

use raftworks_core::{ServerId, Time};

use crate::net::message::{Address, DeliveryOutcome, MessageId, Packet};
use crate::security::protection::Protection;
use crate::world::World;

/// The time after which an unanswered handshake is retried. The retry is triggered by the next
/// outgoing message.
const HANDSHAKE_TIMEOUT_US: u64 = 100_000;

/// The handshake state of each pair of servers, keyed with the lower ID first.
#[derive(Clone, Debug, Default)]
pub(super) struct Handshakes(BTreeMap<(ServerId, ServerId), Handshake>);

#[derive(Clone, Debug)]
struct Handshake {
    /// The key generation and the two servers' incarnations for which the handshake is valid.
    epoch: (u32, [u32; 2]),
    started_at: Time,
    is_done: bool,
    waiting: Vec<MessageId>,
}

fn pair((one, other): (ServerId, ServerId)) -> (ServerId, ServerId) {
    (one.min(other), one.max(other))
}

impl World {
    /// Holds a newly sent Raft message if its endpoints share no key, and starts a handshake unless
    /// one is in progress.
    pub(super) fn wait_for_key(&mut self, slot: u32) {
        if self.settings.options.protection < Protection::Encryption {
            return;
        }
        let message = self.queue.get(slot);
        let message = message.filter(|message| matches!(message.packet, Packet::Raft(_)));
        let Some((id, ends)) = message.and_then(|it| Some((it.id, it.id.servers()?))) else {
            return;
        };
        let pair = pair(ends);
        let incarnations =
            [pair.0, pair.1].map(|id| self.host(id).map_or(0, |host| host.incarnation));
        let now = self.now;
        let Some(security) = &mut self.security else {
            return;
        };
        let epoch = (security.channels.generation, incarnations);
        let existing = security
            .handshakes
            .0
            .get(&pair)
            .filter(|it| it.epoch == epoch);
        if existing.is_some_and(|it| it.is_done) {
            return;
        }
        let in_progress = existing.is_some_and(|it| now.0 < it.started_at.0 + HANDSHAKE_TIMEOUT_US);
        if !in_progress {
            let fresh = Handshake {
                epoch,
                started_at: now,
                is_done: false,
                waiting: Vec::new(),
            };
            let previous = security.handshakes.0.insert(pair, fresh);
            for id in previous.into_iter().flat_map(|it| it.waiting) {
                self.drop_held_message(id);
            }
            let (from, to) = (Address::Server(ends.0), Address::Server(ends.1));
            self.send_packet(from, to, Packet::Key { is_reply: false });
        }
        let security = self.security.as_mut();
        if let Some(handshake) = security.and_then(|security| security.handshakes.0.get_mut(&pair))
        {
            handshake.waiting.push(id);
        }
        self.hold_message(slot);
    }

    /// Handles a handshake message: answers a request, or completes the handshake and releases the
    /// held messages.
    pub(crate) fn on_handshake_message(&mut self, message: MessageId, is_reply: bool) {
        if !is_reply {
            return self.send_packet(message.to, message.from, Packet::Key { is_reply: true });
        }
        let (Some(ends), Some(security)) = (message.servers(), &mut self.security) else {
            return;
        };
        let Some(handshake) = security.handshakes.0.get_mut(&pair(ends)) else {
            return;
        };
        handshake.is_done = true;
        for id in std::mem::take(&mut handshake.waiting) {
            let Some(slot) = self.queue.find(id) else {
                continue;
            };
            self.release_message(slot);
            let link_index = self.link_index(id.from, id.to);
            if self.links[link_index].clogged {
                self.hold_on_clogged_link(slot);
            }
        }
    }

    /// Drops a message that was held for a handshake that has timed out or become obsolete.
    fn drop_held_message(&mut self, id: MessageId) {
        let now = self.now;
        let slot = self.queue.find(id);
        let message = slot.and_then(|slot| self.queue.get_mut(slot));
        if let (Some(slot), Some(message)) = (slot, message)
            && message.held_at.take().is_some()
        {
            (message.outcome, message.ends_at) = (DeliveryOutcome::Lost, now);
            self.queue.reschedule(slot);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::net::message::MessageKind;
    use crate::scenario::Scenario;
    use crate::world::event::EventKind;

    /// Runs a scenario and returns the kinds of the messages delivered between each pair of servers
    /// from `from_us` onwards.
    fn arrivals(text: &str, from_us: u64) -> BTreeMap<(ServerId, ServerId), Vec<MessageKind>> {
        let scenario = Scenario::parse(text).unwrap();
        let until = scenario.until;
        let mut world = World::new(Arc::new(scenario), 3);
        let mut arrivals = BTreeMap::<_, Vec<MessageKind>>::new();
        while let Some(event) = world.next_event_by(until) {
            if let EventKind::Delivered { message, .. } = &event.kind
                && event.time.0 >= from_us
                && let Some(ends) = message.servers()
            {
                let arrived = arrivals.entry(pair(ends)).or_default();
                // Collapse consecutive duplicates.
                if arrived.last() != Some(&message.kind) {
                    arrived.push(message.kind);
                }
            }
        }
        arrivals
    }

    const HANDSHAKE: [MessageKind; 2] = [MessageKind::KeyRequest, MessageKind::KeyReply];

    #[test]
    fn handshake_precedes_all_other_messages() {
        let text = "servers 5\nuntil 3s\noption protection encryption\nduplicate 50%\n\n\
                    at 1s crash 1\nat 1.1s restart 1\nat 2s rotate-keys\n";
        let initial = arrivals(text, 0);
        assert!(initial.len() >= 4);
        assert!(
            initial.values().all(|it| it.starts_with(&HANDSHAKE)),
            "{initial:?}"
        );
        let after_restart = arrivals(text, 1_100_000);
        let mut after_restart = after_restart.iter().filter(|((one, _), _)| one.0 == 1);
        assert!(after_restart.all(|(_, it)| it.starts_with(&HANDSHAKE)));
        // Messages sent before the rotation may arrive before the new handshake does.
        let after_rotation = arrivals(text, 2_000_000);
        assert!(
            after_rotation
                .values()
                .all(|it| it.contains(&MessageKind::KeyReply)),
            "{after_rotation:?}"
        );
    }

    #[test]
    fn clogged_links_hold_protected_messages() {
        for protection in ["mac", "encryption"] {
            let text = format!(
                "servers 3\nuntil 2s\noption protection {protection}\nat 1s clog all -> all\n"
            );
            assert_eq!(arrivals(&text, 1_000_001), BTreeMap::new(), "{protection}");
        }
    }

    #[test]
    fn unanswered_handshake_is_retried() {
        let text = "servers 3\nuntil 3s\noption protection signatures\n\nat 0s cut all -> all\nat 1s heal\n";
        let arrivals = arrivals(text, 0);
        assert!(
            arrivals.len() >= 2 && arrivals.values().all(|it| it.starts_with(&HANDSHAKE)),
            "{arrivals:?}"
        );
    }
}
