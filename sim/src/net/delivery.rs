//! Sending and delivery of messages.
//!
//! A message's latency and outcome are sampled when it is sent. It then waits in the message queue
//! until it is delivered or lost.
//!
//! Messages are large and each call that takes one by value copies it, so those functions are
//! force-inlined. WebAssembly builds are the exception, because download size matters more there.

use raftworks_core::Message;

use crate::net::link::{self, Travel};
use crate::net::message::{Address, Fate, Flight, MessageId, Packet};
use crate::node::command::Command;
use crate::node::raft::NodeInput;
use crate::rng::Purpose;
use crate::world::World;
use crate::world::abort::Finding;
use crate::world::event::{EventKind, LossReason};

impl World {
    pub(crate) fn send_message(&mut self, message: Message<Command>) {
        self.checks.sent(&message);
        let from = Address::Server(message.from);
        let to = Address::Server(message.to);
        self.launch(from, to, Packet::Raft(message));
    }

    /// Assigns an ID to a packet and sends it. The link may duplicate it.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn launch(&mut self, from: Address, to: Address, packet: Packet) {
        let (kind, term) = (packet.kind(), packet.term());
        let place = self.link_place(from, to);
        let number = self.links[place].next_number(kind, term);
        let id = MessageId {
            from,
            to,
            kind,
            term,
            number,
        };
        let duplicate_ppm = self.links[place].settings.duplicate_ppm;
        let twice = duplicate_ppm > 0
            && self
                .draw
                .chance(Purpose::Duplication, self.key_of(id), duplicate_ppm);
        let copy = twice.then(|| packet.clone());
        let slot = self.launch_as(place, id, packet, None);
        if self.wire.is_some() {
            self.pass_wire(slot, None);
        }
        if let Some(packet) = copy {
            self.launch_copy(id, packet);
        }
    }

    /// Sends a duplicate of `original` under a new sequence number.
    pub(crate) fn launch_copy(&mut self, original: MessageId, packet: Packet) {
        let place = self.link_place(original.from, original.to);
        let number = self.links[place].next_number(original.kind, original.term);
        let id = MessageId { number, ..original };
        let slot = self.launch_as(place, id, packet, Some(original.number));
        if self.wire.is_some() {
            self.pass_wire(slot, Some(original));
        }
    }

    /// Samples the latency and outcome of a message and queues it under `id`. Returns its slot.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn launch_as(
        &mut self,
        place: usize,
        id: MessageId,
        packet: Packet,
        copy_of: Option<u32>,
    ) -> u32 {
        let key = self.travel_key(id);
        let link = &mut self.links[place];
        let bytes = if link.plain { 0 } else { packet.size_bytes() };
        let Travel { takes_us, mut fate } = link.travel(self.draw, key, self.now, bytes);
        if self.is_out_of_reach(id.from, id.to) {
            fate = Fate::Cut;
        }
        let link = &mut self.links[place];
        let travels_us = match fate {
            Fate::Arrives | Fate::Corrupt => takes_us,
            _ => takes_us / 2,
        };
        link.in_flight += 1;
        let (messages, plain) = (link.in_flight, link.plain);
        // A backlog caused by a fault is bounded by evicting messages, like any real queue. A
        // backlog without a fault is a message storm, which aborts the run.
        let special = !plain || (messages > link::CAPACITY && self.is_paused(id.to));
        if messages > link::STORM && !special {
            self.finding = Some(Finding::LinkFlooded {
                from: id.from,
                to: id.to,
                messages,
            });
        }
        self.event.sent.push(id);
        let slot = self.queue.launch(Flight {
            id,
            packet,
            sent_in: self.events,
            sent_at: self.now,
            arrives_at: self.now.after_us(takes_us),
            ends_at: self.now.after_us(travels_us),
            fate,
            held_at: None,
            clogged: false,
            waited: false,
            copy_of,
            seal: None,
            trick: None,
            ticket: 0,
        });
        if special {
            self.look_after_special_link(place, slot);
        }
        slot
    }

    /// Returns the RNG key for random decisions about a message.
    pub(crate) fn key_of(&self, id: MessageId) -> [u64; 4] {
        let ends = (self.end_place(id.from) as u64) << 32 | self.end_place(id.to) as u64;
        [ends, id.kind as u64, id.term.0, u64::from(id.number)]
    }

    /// Buffers an arriving message if its receiver is paused or slow. Returns whether it did, in
    /// which case no event occurs.
    pub(crate) fn waits_at_a_door(&mut self, slot: u32) -> bool {
        if self.waits_for_its_turn(slot) {
            return true;
        }
        let waits = self.comes_to_a_paused_server(slot);
        if waits && let Some(flight) = self.queue.get(slot) {
            let place = self.end_place(flight.id.to);
            self.hosts[place].backlog.push(slot);
            self.queue.suspend(slot);
        }
        waits
    }

    pub(crate) fn comes_to_a_paused_server(&self, slot: u32) -> bool {
        let Some(flight) = self.queue.get(slot) else {
            return false;
        };
        flight.fate == Fate::Arrives && self.is_paused(flight.id.to)
    }

    fn is_paused(&self, end: Address) -> bool {
        match end {
            Address::Server(id) => self.hosts[World::place_of(id)].paused,
            Address::Client(_) => false,
        }
    }

    /// Delivers or drops a message that is due, according to its outcome and the receiver's state.
    pub(crate) fn end_flight(&mut self, slot: u32) {
        let Some(flight) = self.queue.get(slot) else {
            return;
        };
        let receiver_down = match flight.id.to {
            Address::Server(id) => !self.hosts[id.0 as usize - 1].up,
            Address::Client(_) => false,
        };
        match flight.fate {
            Fate::Arrives if receiver_down => self.lose(slot, LossReason::ReceiverDown),
            Fate::Arrives => match self.refuses(slot) {
                Some(reason) => self.lose(slot, reason),
                None => self.deliver(slot),
            },
            fate => self.lose(slot, fate.into()),
        }
    }

    /// Removes a message from its link and records the loss as the current event.
    pub(super) fn lose(&mut self, slot: u32, reason: LossReason) {
        if let Some((message, packet)) = self.take_flight(slot) {
            self.event.kind = EventKind::Lost {
                message,
                packet,
                reason,
            };
        }
    }

    /// Removes a message from its link and records its sending as the cause of the current event.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn take_flight(&mut self, slot: u32) -> Option<(MessageId, Packet)> {
        let Flight {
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
        let Some((message, packet)) = self.take_flight(slot) else {
            return;
        };
        self.add_arrival(message, &packet);
        // Separate branches avoid copying a packet-sized value when the packet is omitted.
        if self.tells_packets || self.refines() {
            let packet = Some(packet.clone());
            self.event.kind = EventKind::Delivered { message, packet };
        } else {
            let packet = None;
            self.event.kind = EventKind::Delivered { message, packet };
        }
        match (message.to, packet) {
            (Address::Server(to), Packet::Raft(message)) => {
                let place = to.0 as usize - 1;
                self.checks.delivered(&message);
                // An error leaves the server unchanged. Only a faulty sender can cause one, and the
                // property checker reports that.
                self.drive(place, NodeInput::Message(message));
            }
            (Address::Server(to), Packet::Request(request)) => self.serve(to, &request),
            (Address::Client(client), Packet::Response(response)) => {
                if let Address::Server(by) = message.from {
                    self.answered(by, client, &response);
                }
            }
            (_, Packet::Key { is_reply }) => self.exchange_key(message, is_reply),
            (_, packet) => debug_assert!(false, "{packet:?} went to the wrong kind of end"),
        }
    }
}
