//! Carries messages between servers and clients over the simulated network, which can delay,
//! duplicate or lose them.
//!
//! A message's latency and outcome are sampled when it is sent. It then waits in the message queue
//! until it is delivered or lost.
//!
//! Messages are large and each call that takes one by value copies it, so those functions are
//! force-inlined. WebAssembly builds are the exception, because download size matters more there.

use raftworks_core::Message;

use crate::net::link::{self, Transit};
use crate::net::message::{Address, DeliveryOutcome, InFlightMessage, MessageId, Packet};
use crate::node::command::Command;
use crate::node::raft::NodeInput;
use crate::rng::Purpose;
use crate::world::World;
use crate::world::abort::AbortReason;
use crate::world::event::{EventKind, LossReason};

impl World {
    pub(crate) fn send_message(&mut self, message: Message<Command>) {
        self.checker.on_sent(&message);
        let from = Address::Server(message.from);
        let to = Address::Server(message.to);
        self.send_packet(from, to, Packet::Raft(message));
    }

    /// Assigns an ID to a packet and sends it. The link may duplicate it.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn send_packet(&mut self, from: Address, to: Address, packet: Packet) {
        let (kind, term) = (packet.kind(), packet.term());
        let link_index = self.link_index(from, to);
        let number = self.links[link_index].next_number(kind, term);
        let id = MessageId {
            from,
            to,
            kind,
            term,
            number,
        };
        let duplicate_ppm = self.links[link_index].settings.duplicate_ppm;
        let duplicate = duplicate_ppm > 0
            && self.rng.chance(
                Purpose::Duplication,
                self.message_rng_key(id),
                duplicate_ppm,
            );
        let copy = duplicate.then(|| packet.clone());
        let slot = self.enqueue_packet(link_index, id, packet, None);
        if self.security.is_some() {
            self.apply_transport_security(slot, None);
        }
        if let Some(packet) = copy {
            self.send_duplicate(id, packet);
        }
    }

    /// Sends a duplicate of `original` under a new sequence number.
    pub(crate) fn send_duplicate(&mut self, original: MessageId, packet: Packet) {
        let link_index = self.link_index(original.from, original.to);
        let id = loop {
            let link = &mut self.links[link_index];
            let number = link.next_number(original.kind, original.term);
            let id = MessageId { number, ..original };
            // Numbers restart in each term, so one from an earlier term may still be in use.
            if original.term >= link.term || self.queue.find(id).is_none() {
                break id;
            }
        };
        let slot = self.enqueue_packet(link_index, id, packet, Some(original.number));
        if self.security.is_some() {
            self.apply_transport_security(slot, Some(original));
        }
    }

    /// Samples the latency and outcome of a message and queues it under `id`. Returns its slot.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn enqueue_packet(
        &mut self,
        link_index: usize,
        id: MessageId,
        packet: Packet,
        copy_of: Option<u32>,
    ) -> u32 {
        let key = self.transit_rng_key(id);
        let link = &mut self.links[link_index];
        let bytes = if link.fast_path {
            0
        } else {
            packet.size_bytes()
        };
        let Transit {
            latency_us,
            outcome: mut delivery,
        } = link.sample_transit(self.rng, key, self.now, bytes);
        if self.is_client_partitioned(id.from, id.to) {
            delivery = DeliveryOutcome::Cut;
        }
        let link = &mut self.links[link_index];
        let ends_after_us = match delivery {
            DeliveryOutcome::Arrives | DeliveryOutcome::Corrupt => latency_us,
            _ => latency_us / 2,
        };
        link.in_flight += 1;
        let (messages, fast_path) = (link.in_flight, link.fast_path);
        // A backlog caused by a fault is bounded by evicting messages, like any real queue. A
        // backlog without a fault is a message storm, which aborts the run.
        let faulty = !fast_path || (messages > link::DEFAULT_CAPACITY && self.is_paused(id.to));
        if messages > link::STORM_THRESHOLD && !faulty {
            self.abort_reason = Some(AbortReason::LinkFlooded {
                from: id.from,
                to: id.to,
                messages,
            });
        }
        self.event.sent.push(id);
        let slot = self.queue.insert(InFlightMessage {
            id,
            packet,
            sent_in: self.events,
            sent_at: self.now,
            arrives_at: self.now.after_us(latency_us),
            ends_at: self.now.after_us(ends_after_us),
            outcome: delivery,
            held_at: None,
            clogged: false,
            was_queued: false,
            copy_of,
            seal: None,
            tampering: None,
            ticket: 0,
        });
        if faulty {
            self.apply_link_faults(link_index, slot);
        }
        slot
    }

    /// Returns the RNG key for random decisions about a message.
    pub(crate) fn message_rng_key(&self, id: MessageId) -> [u64; 4] {
        let endpoints =
            (self.endpoint_index(id.from) as u64) << 32 | self.endpoint_index(id.to) as u64;
        [endpoints, id.kind as u64, id.term.0, u64::from(id.number)]
    }

    /// Buffers an arriving message if its receiver is paused or slow. Returns whether it did, in
    /// which case no event occurs.
    pub(crate) fn buffer_if_paused_or_slow(&mut self, slot: u32) -> bool {
        if self.queue_if_slow(slot) {
            return true;
        }
        let buffered = self.arrives_at_paused_server(slot);
        if buffered && let Some(message) = self.queue.get(slot) {
            let host_index = self.endpoint_index(message.id.to);
            self.hosts[host_index].backlog.push(slot);
            self.queue.suspend(slot);
        }
        buffered
    }

    pub(crate) fn arrives_at_paused_server(&self, slot: u32) -> bool {
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        message.outcome == DeliveryOutcome::Arrives && self.is_paused(message.id.to)
    }

    fn is_paused(&self, address: Address) -> bool {
        match address {
            Address::Server(id) => self.hosts[World::host_index(id)].paused,
            Address::Client(_) => false,
        }
    }

    /// Delivers or drops a message that is due, according to its outcome and the receiver's state.
    pub(crate) fn deliver_or_drop(&mut self, slot: u32) {
        let Some(message) = self.queue.get(slot) else {
            return;
        };
        let receiver_down = match message.id.to {
            Address::Server(id) => !self.hosts[id.0 as usize - 1].up,
            Address::Client(_) => false,
        };
        match message.outcome {
            DeliveryOutcome::Arrives if receiver_down => {
                self.record_loss(slot, LossReason::ReceiverDown);
            }
            DeliveryOutcome::Arrives => match self.rejection_reason(slot) {
                Some(reason) => self.record_loss(slot, reason),
                None => self.deliver(slot),
            },
            outcome => self.record_loss(slot, outcome.into()),
        }
    }

    /// Removes a message from its link and records the loss as the current event.
    pub(super) fn record_loss(&mut self, slot: u32, reason: LossReason) {
        if let Some((message, packet)) = self.take_message(slot) {
            self.event.kind = EventKind::Lost {
                message,
                packet,
                reason,
            };
        }
    }

    /// Removes a message from its link and records its sending as the cause of the current event.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn take_message(&mut self, slot: u32) -> Option<(MessageId, Packet)> {
        let InFlightMessage {
            id,
            packet,
            sent_in,
            ..
        } = self.queue.remove(slot)?;
        self.event.cause = Some(sent_in);
        self.link_mut(id.from, id.to).in_flight -= 1;
        Some((id, packet))
    }

    fn deliver(&mut self, slot: u32) {
        let Some((message, packet)) = self.take_message(slot) else {
            return;
        };
        self.hash_delivery(message, &packet);
        // Separate branches avoid copying a packet-sized value when the packet is omitted.
        if self.records_packets {
            let packet = Some(packet.clone());
            self.event.kind = EventKind::Delivered { message, packet };
        } else {
            let packet = None;
            self.event.kind = EventKind::Delivered { message, packet };
        }
        match (message.to, packet) {
            (Address::Server(to), Packet::Raft(message)) => {
                let host_index = to.0 as usize - 1;
                self.checker.on_delivered(&message);
                // An error leaves the server unchanged. Only a faulty sender can cause one, and the
                // property checker reports that.
                self.drive(host_index, NodeInput::Message(message));
            }
            (Address::Server(to), Packet::External(sent)) => {
                if let Address::Server(from) = message.from
                    && let Some(driver) = self.external_driver()
                {
                    (driver.deliver)(self, from, to, &sent);
                }
            }
            (Address::Server(to), Packet::Request(request)) => self.serve(to, &request),
            (Address::Client(client), Packet::Response(response)) => {
                if let Address::Server(by) = message.from {
                    self.on_response(by, client, &response);
                }
            }
            (_, Packet::Key { is_reply }) => self.on_handshake_message(message, is_reply),
            (_, packet) => debug_assert!(false, "{packet:?} went to the wrong kind of end"),
        }
    }
}
