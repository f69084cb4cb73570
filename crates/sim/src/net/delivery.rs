//! Carries messages between servers and clients over the simulated network, which can delay,
//! duplicate or lose them.
//!
//! A message's latency and outcome are sampled when it is sent. It then waits in the message queue
//! until it is delivered or lost.
//!
//! Messages are large and each call that takes one by value copies it, so those functions are
//! force-inlined. WebAssembly builds are the exception, because download size matters more there.

use raftworks_core::{ServerId, Time};

use crate::context::Context;
use crate::event::{AbortReason, EventKind, LossReason};
use crate::host::{Host, host_index};
use crate::message::{Address, DeliveryOutcome, InFlightMessage, MessageId, MessageKind, Packet};
use crate::net::Network;
use crate::net::link::{self, Transit};
use crate::rng::Purpose;

/// Stands for [`MessageKind::Other`] in RNG keys. It is fixed, so that the seeds of known failures
/// in other implementations do not depend on the number of message kinds.
const OTHER_KIND_RNG_KEY: u64 = 15;

impl Network {
    /// Assigns an ID to a packet and sends it. The link may duplicate it.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn send_packet(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        from: Address,
        to: Address,
        packet: Packet,
    ) {
        let kind = packet.kind();
        let term = packet.term();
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
            && ordered_sequence(&packet).is_none()
            && cx.rng.chance(
                Purpose::Duplication,
                self.message_rng_key(id),
                duplicate_ppm,
            );
        let copy = duplicate.then(|| packet.clone());

        let slot = self.enqueue_packet(cx, hosts, link_index, id, packet, None);
        if self.security.is_some() {
            self.seal_message(cx, slot, None);
        }
        if let Some(packet) = copy {
            self.send_duplicate(cx, hosts, id, packet);
        }
    }

    /// Sends a duplicate of `original` under a new sequence number.
    pub(crate) fn send_duplicate(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        original: MessageId,
        packet: Packet,
    ) {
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

        let slot = self.enqueue_packet(cx, hosts, link_index, id, packet, Some(original.number));
        if self.security.is_some() {
            self.seal_message(cx, slot, Some(original));
        }
    }

    /// Samples the latency and outcome of a message and queues it under `id`. Returns its slot.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn enqueue_packet(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        link_index: usize,
        id: MessageId,
        packet: Packet,
        copy_of: Option<u32>,
    ) -> u32 {
        let Transit {
            mut latency_us,
            straggler_us,
            outcome,
        } = self.choose_transit(cx, link_index, id, &packet);

        let link = &mut self.links[link_index];
        if !cx.settings.reorder && outcome == DeliveryOutcome::Arrives {
            // Later messages do not wait for the extra latency of a straggler.
            let due = cx.now.after_us(latency_us - straggler_us);
            latency_us += link.keep_in_order(id, due);
        }
        let ends_after_us = match outcome {
            DeliveryOutcome::Arrives | DeliveryOutcome::Corrupt => latency_us,
            // The message disappears halfway along the link.
            DeliveryOutcome::Lost | DeliveryOutcome::Cut | DeliveryOutcome::Evicted => {
                latency_us / 2
            }
        };

        // A backlog caused by a fault is bounded by evicting messages, like any real queue. A
        // backlog without a fault is a message storm, which aborts the run.
        link.in_flight += 1;
        let messages = link.in_flight;

        // A paused receiver counts as a fault, but only once its backlog needs to be bounded.
        let faulty =
            !link.fast_path || (messages > link::DEFAULT_CAPACITY && is_paused(hosts, id.to));
        if messages > link::STORM_THRESHOLD && !faulty {
            cx.abort_reason = Some(AbortReason::LinkFlooded {
                from: id.from,
                to: id.to,
                messages,
            });
        }

        cx.event.sent.push(id);
        let slot = self.queue.insert(InFlightMessage {
            id,
            packet,
            sent_in: cx.events,
            sent_at: cx.now,
            arrives_at: cx.now.after_us(latency_us),
            ends_at: cx.now.after_us(ends_after_us),
            outcome,
            held_at: None,
            clogged: false,
            was_queued: false,
            copy_of,
            seal: None,
            tampering: None,
            ticket: 0,
        });
        if faulty {
            self.apply_link_faults(cx, link_index, slot);
        }
        slot
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn choose_transit(
        &mut self,
        cx: &Context,
        link_index: usize,
        id: MessageId,
        packet: &Packet,
    ) -> Transit {
        let key = self.transit_rng_key(cx, id);
        let link = &mut self.links[link_index];
        // The size matters only with limited bandwidth, which rules out the fast path.
        let bytes = if link.fast_path {
            0
        } else {
            packet.size_bytes()
        };
        let mut transit = link.sample_transit(cx.rng, key, cx.now, bytes);

        // An ordered connection retransmits a lost or corrupt message.
        if matches!(
            transit.outcome,
            DeliveryOutcome::Lost | DeliveryOutcome::Corrupt
        ) && ordered_sequence(packet).is_some()
        {
            transit.outcome = DeliveryOutcome::Arrives;
        }
        if self.is_client_partitioned(cx, id.from, id.to) {
            transit.outcome = DeliveryOutcome::Cut;
        }
        transit
    }

    pub(crate) fn message_rng_key(&self, id: MessageId) -> [u64; 4] {
        let endpoints = self.link_rng_key(id.from, id.to);
        let kind = match id.kind {
            MessageKind::Other => OTHER_KIND_RNG_KEY,
            kind => kind as u64,
        };
        [endpoints, kind, id.term.0, u64::from(id.number)]
    }

    /// Postpones an arriving message that must wait for a paused or slow receiver, or for its turn
    /// on an ordered connection. Returns whether it did, in which case no event occurs.
    #[inline]
    pub(crate) fn postpone_delivery(
        &mut self,
        cx: &Context,
        hosts: &mut [Host],
        slot: u32,
    ) -> bool {
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        let Address::Server(to) = message.id.to else {
            return false;
        };
        let host = &mut hosts[host_index(to)];
        if message.outcome != DeliveryOutcome::Arrives || !host.up {
            return false;
        }

        if ordered_sequence(&message.packet).is_some()
            && let Some(time) = self.time_in_order(cx, slot)
        {
            if let Some(message) = self.queue.get_mut(slot) {
                message.arrives_at = time;
                message.ends_at = time;
            }
            self.queue.reschedule(slot);
            return true;
        }

        if host.paused {
            self.buffered.push(slot);
            self.queue.suspend(slot);
            return true;
        }

        if host.slow_us == 0 || message.was_queued {
            return false;
        }
        self.queue_at_slow_server(cx, host, slot)
    }

    /// Returns whether the message was queued, which it is unless the server rejects it.
    fn queue_at_slow_server(&mut self, cx: &Context, host: &mut Host, slot: u32) -> bool {
        // A slow server verifies a message before queuing it, and so spends no time on one that it
        // rejects. `receive` then verifies that message again, and records its loss.
        let rejection = self.verify_arrival(cx, slot);
        if rejection.is_some() {
            return false;
        }

        // The message waits until it and all earlier ones have been processed.
        host.busy_until = host.busy_until.max(cx.now).after_us(host.slow_us);
        if let Some(message) = self.queue.get_mut(slot) {
            message.was_queued = true;
            message.ends_at = host.busy_until;
        }
        self.queue.reschedule(slot);
        true
    }

    /// Returns a time after the earlier messages on an ordered connection that are scheduled to
    /// arrive, if there are any.
    #[cold]
    fn time_in_order(&self, cx: &Context, slot: u32) -> Option<Time> {
        let message = self.queue.get(slot)?;
        let sequence = ordered_sequence(&message.packet)?;

        let mut latest = cx.now;
        let mut count = 0;
        for (other_slot, due) in self.queue.scheduled() {
            if let Some(other) = self.queue.get(other_slot)
                && (other.id.from, other.id.to) == (message.id.from, message.id.to)
                && other.outcome == DeliveryOutcome::Arrives
                && ordered_sequence(&other.packet).is_some_and(|number| number < sequence)
            {
                latest = latest.max(due);
                count += 1;
            }
        }

        // Simultaneous messages do not arrive in the order of sending, so each gets a microsecond.
        (count > 0).then(|| latest.after_us(count))
    }

    /// Schedules the messages that were buffered while `server` was paused, all for this instant.
    pub(crate) fn release_buffered(&mut self, cx: &Context, server: ServerId) {
        for slot in std::mem::take(&mut self.buffered) {
            let message = self
                .queue
                .get_mut(slot)
                .expect("a buffered message is in flight");
            if message.id.to == Address::Server(server) {
                message.ends_at = cx.now;
                self.queue.reschedule(slot);
            } else {
                self.buffered.push(slot);
            }
        }
    }

    pub(crate) fn arrives_at_paused_server(&self, hosts: &[Host], slot: u32) -> bool {
        let Some(message) = self.queue.get(slot) else {
            return false;
        };
        message.outcome == DeliveryOutcome::Arrives && is_paused(hosts, message.id.to)
    }

    /// Removes a message that is due, and returns it if it reaches its receiver. Otherwise, records
    /// the loss as the current event.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn receive(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        slot: u32,
    ) -> Option<(MessageId, Packet)> {
        let message = self.queue.get(slot)?;
        let is_receiver_down = match message.id.to {
            Address::Server(id) => !hosts[host_index(id)].up,
            Address::Client(_) => false,
        };
        let loss = match message.outcome {
            DeliveryOutcome::Arrives if is_receiver_down => Some(LossReason::ReceiverDown),
            DeliveryOutcome::Arrives => self.verify_arrival(cx, slot),
            outcome => Some(outcome.into()),
        };

        let Some(reason) = loss else {
            return self.take_message(cx, slot);
        };
        let (message, packet) = self.take_message(cx, slot)?;
        cx.event.kind = EventKind::Lost {
            message,
            packet,
            reason,
        };
        None
    }

    /// Removes a message from its link and records its sending as the cause of the current event.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn take_message(
        &mut self,
        cx: &mut Context,
        slot: u32,
    ) -> Option<(MessageId, Packet)> {
        let InFlightMessage {
            id,
            packet,
            sent_in,
            tampering,
            ..
        } = self.queue.remove(slot)?;
        cx.event.cause = Some(sent_in);
        cx.event.tampering = tampering;
        self.link_mut(id.from, id.to).in_flight -= 1;
        Some((id, packet))
    }
}

/// Returns the sequence number of a packet that travels over an ordered connection.
#[inline]
fn ordered_sequence(packet: &Packet) -> Option<u64> {
    match packet {
        Packet::External(message) if message.is_ordered => Some(message.sequence),
        _ => None,
    }
}

fn is_paused(hosts: &[Host], address: Address) -> bool {
    match address {
        Address::Server(id) => hosts[host_index(id)].paused,
        Address::Client(_) => false,
    }
}
