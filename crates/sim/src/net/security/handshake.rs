//! The key exchange that precedes encrypted traffic between two servers.
//!
//! A handshake is one request and one reply, both subject to the link's latency and loss. Raft
//! messages are held at the sender until it completes. A restart of either server or a key rotation
//! requires a new handshake.

use std::collections::BTreeMap;

use raftworks_core::{ServerId, Time};

use crate::context::Context;
use crate::host::{Host, host_index};
use crate::message::{Address, DeliveryOutcome, MessageId, Packet};
use crate::net::Network;
use crate::settings::Protection;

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

impl Network {
    /// Holds a newly sent Raft message if its endpoints share no key, and starts a handshake unless
    /// one is in progress.
    pub(super) fn wait_for_key(&mut self, cx: &mut Context, hosts: &[Host], slot: u32) {
        if cx.settings.options.protection < Protection::Encryption {
            return;
        }
        let Some(message) = self.queue.get(slot) else {
            return;
        };
        // The handshake's own messages must not wait for it.
        if !matches!(message.packet, Packet::Raft(_)) {
            return;
        }
        let id = message.id;
        let Some(ends) = id.servers() else {
            return;
        };
        let pair = pair(ends);
        let incarnations = [pair.0, pair.1].map(|id| hosts[host_index(id)].incarnation);
        let now = cx.now;
        let Some(security) = &mut self.security else {
            return;
        };
        let epoch = (security.channels.generation, incarnations);
        // A handshake from before a restart or a key rotation is void.
        let existing = security.handshakes.0.get(&pair);
        let in_progress = match existing.filter(|handshake| handshake.epoch == epoch) {
            Some(handshake) if handshake.is_done => return,
            Some(handshake) => now.0 < handshake.started_at.0 + HANDSHAKE_TIMEOUT_US,
            None => false,
        };
        if !in_progress {
            let fresh = Handshake {
                epoch,
                started_at: now,
                is_done: false,
                waiting: Vec::new(),
            };
            let previous = security.handshakes.0.insert(pair, fresh);
            for id in previous.into_iter().flat_map(|previous| previous.waiting) {
                self.drop_held_message(cx, id);
            }
            let (from, to) = (Address::Server(ends.0), Address::Server(ends.1));
            self.send_packet(cx, hosts, from, to, Packet::Key { is_reply: false });
        }
        let security = self.security.as_mut();
        if let Some(handshake) = security.and_then(|security| security.handshakes.0.get_mut(&pair))
        {
            handshake.waiting.push(id);
        }
        self.hold_message(cx, slot);
    }

    /// Handles a handshake message: answers a request, or completes the handshake and releases the
    /// held messages.
    pub(crate) fn on_handshake_message(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        message: MessageId,
        is_reply: bool,
    ) {
        if !is_reply {
            return self.send_packet(
                cx,
                hosts,
                message.to,
                message.from,
                Packet::Key { is_reply: true },
            );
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
            self.release_message(cx, slot);
            let link_index = self.link_index(id.from, id.to);
            if self.links[link_index].clogged {
                self.hold_on_clogged_link(cx, slot);
            }
        }
    }

    /// Drops a message that was held for a handshake that has timed out or become obsolete.
    fn drop_held_message(&mut self, cx: &Context, id: MessageId) {
        let now = cx.now;
        let slot = self.queue.find(id);
        let message = slot.and_then(|slot| self.queue.get_mut(slot));
        if let (Some(slot), Some(message)) = (slot, message)
            && message.held_at.take().is_some()
        {
            message.outcome = DeliveryOutcome::Lost;
            message.ends_at = now;
            self.queue.reschedule(slot);
        }
    }
}
