//! The event loop of the simulator: picks the earliest pending event, advances virtual time to it
//! and processes it.

use raftworks_core::Time;

use crate::action::{Action, Author};
use crate::event::{AbortReason, Event, EventKind, MAX_EVENTS_AT_ONE_INSTANT};
use crate::hash::{add_delivery, add_event};
use crate::host::{TimerKind, host_index};
use crate::message::{Address, MessageId, Packet};
use crate::observer::Observer;
use crate::world::World;

/// The source of the next event. Simultaneous events run in the order of these variants.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum NextEvent {
    /// The next membership change for a joining server.
    Operator,
    /// A timer of the host at this index.
    Host(TimerKind, usize),
    /// The delivery or loss of the message in this queue slot.
    Message(u32),
    /// The timer of the client at this index.
    Client(usize),
}

impl World {
    /// Processes the next event and returns it. Returns `None` if the run was aborted or no event
    /// is pending.
    pub fn step(&mut self, observer: &mut dyn Observer) -> Option<&Event> {
        let has_stepped = self.step_before(None, observer);
        has_stepped.then_some(&self.cx.event)
    }

    /// Processes the next event and returns it, unless it is due after `deadline`.
    #[inline]
    pub fn next_event_by(&mut self, deadline: Time, observer: &mut dyn Observer) -> Option<&Event> {
        if self.next_time()? > deadline {
            return None;
        }
        self.step(observer)
    }

    /// Processes the next event if it happens before `limit`, and returns whether it did.
    ///
    /// Unlike [`World::next_event_by`], this never passes `limit`, so an action can still be
    /// performed at that time.
    pub fn step_before(&mut self, limit: Option<Time>, observer: &mut dyn Observer) -> bool {
        while self.cx.abort_reason.is_none()
            && let Some((due, next)) = self.peek_next()
            && limit.is_none_or(|limit| due < limit)
        {
            self.set_now(due);

            // Buffering a message is not an event.
            if let NextEvent::Message(slot) = next {
                let was_postponed = self
                    .network
                    .postpone_delivery(&self.cx, &mut self.hosts, slot);
                if was_postponed {
                    continue;
                }
            }

            self.begin_event(observer);
            self.dispatch(next, observer);
            self.end_event(observer);
            return true;
        }
        false
    }

    /// Advances virtual time to `time`, but not beyond the next event.
    pub fn wait_until(&mut self, time: Time) {
        let latest = self.next_time().unwrap_or(time);
        self.set_now(time.min(latest).max(self.cx.now));
    }

    /// Performs an action now, and returns the resulting event. An action that cannot be performed
    /// is recorded as skipped and has no effect.
    pub fn act(&mut self, action: Action, author: Author, observer: &mut dyn Observer) -> &Event {
        self.begin_event(observer);
        self.perform_action(action, author, observer);
        self.timers.refresh_all(&self.hosts, &self.clients);
        self.end_event(observer);
        &self.cx.event
    }

    /// Records an [`EventKind::Narrated`] event now, which changes nothing in the cluster.
    pub fn narrate(&mut self, observer: &mut dyn Observer) {
        self.begin_event(observer);
        self.cx.event.kind = EventKind::Narrated;
        self.end_event(observer);
    }

    /// Returns the time of the next event, or `None` if the run was aborted or no event is pending.
    ///
    /// This is a lower bound if the next message is about to be queued at a slow server.
    pub fn next_time(&self) -> Option<Time> {
        if self.cx.abort_reason.is_some() {
            return None;
        }
        match self.peek_next()? {
            (_, NextEvent::Message(slot)) if self.arrives_at_paused_server(slot) => {
                self.next_time_skipping_paused()
            }
            (time, _) => Some(time),
        }
    }

    fn arrives_at_paused_server(&self, slot: u32) -> bool {
        self.network.arrives_at_paused_server(&self.hosts, slot)
    }

    /// Returns the time of the next event, ignoring messages to paused servers. Buffering those is
    /// not an event.
    fn next_time_skipping_paused(&self) -> Option<Time> {
        let first_message = self
            .network
            .queue
            .scheduled()
            .filter(|(slot, _)| !self.arrives_at_paused_server(*slot))
            .map(|(_, time)| time)
            .min();
        let times = [
            self.operator.next_time(),
            self.timers.first_host().map(|(time, ..)| time),
            self.timers.first_client().map(|(time, _)| time),
            first_message,
        ];
        let next = times.into_iter().flatten().min()?;
        Some(next.max(self.cx.now))
    }

    /// Returns the time and source of the earliest pending event.
    #[inline]
    fn peek_next(&self) -> Option<(Time, NextEvent)> {
        let mut next: Option<(Time, NextEvent)> = None;
        // The first candidate wins a tie, so they are considered in priority order.
        let mut consider = |time: Time, source: NextEvent| {
            if next.is_none_or(|(best, _)| time < best) {
                next = Some((time, source));
            }
        };

        if let Some(time) = self.operator.next_time() {
            consider(time, NextEvent::Operator);
        }
        if let Some((time, kind, index)) = self.timers.first_host() {
            consider(time, NextEvent::Host(kind, index));
        }
        if let Some((time, slot)) = self.network.queue.peek() {
            consider(time, NextEvent::Message(slot));
        }
        if let Some((time, index)) = self.timers.first_client() {
            consider(time, NextEvent::Client(index));
        }

        // Work that a pause left overdue runs now, not in the past.
        next.map(|(time, source)| (time.max(self.cx.now), source))
    }

    /// Processes `next`, and refreshes the cached timers that it may have changed.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn dispatch(&mut self, next: NextEvent, observer: &mut dyn Observer) {
        match next {
            NextEvent::Operator => {
                self.run_operator_step(observer);
                self.timers.refresh_all(&self.hosts, &self.clients);
            }
            NextEvent::Host(kind, index) => {
                let mut driver = self.driver(self.hosts[index].id, observer);
                match kind {
                    TimerKind::Write => driver.finish_write(),
                    TimerKind::Deadline => driver.on_deadline(),
                }
                self.timers.refresh_host(index, &self.hosts[index]);
            }
            NextEvent::Message(slot) => {
                if let Some((id, packet)) = self.network.receive(&mut self.cx, &self.hosts, slot) {
                    self.deliver(id, packet, observer);
                    self.refresh_timer_of(id.to);
                }
            }
            NextEvent::Client(index) => {
                self.client_driver(self.clients[index].id, observer).wake();
                self.timers.refresh_client(index, &self.clients[index]);
            }
        }
    }

    /// Hands a message that has arrived to its receiver.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn deliver(&mut self, message: MessageId, packet: Packet, observer: &mut dyn Observer) {
        add_delivery(&mut self.digest, self.cx.now, message, &packet);

        // Separate branches avoid copying a packet-sized value when the packet is omitted.
        if self.records_packets {
            let packet = Some(packet.clone());
            self.cx.event.kind = EventKind::Delivered { message, packet };
        } else {
            let packet = None;
            self.cx.event.kind = EventKind::Delivered { message, packet };
        }

        match (message.from, message.to, packet) {
            (_, Address::Server(to), Packet::Raft(message)) => {
                self.driver(to, observer).deliver(message);
            }
            (Address::Server(from), Address::Server(to), Packet::External(sent)) => {
                self.driver(to, observer).deliver_external(from, &sent);
            }
            (_, Address::Server(to), Packet::Request(request)) => {
                self.driver(to, observer).serve(&request);
            }
            (Address::Server(from), Address::Client(to), Packet::Response(response)) => {
                self.client_driver(to, observer)
                    .on_response(from, &response);
            }
            (_, _, packet) => debug_assert!(false, "{packet:?} has the wrong kind of endpoint"),
        }
    }

    #[inline]
    fn refresh_timer_of(&mut self, endpoint: Address) {
        match endpoint {
            Address::Server(id) => {
                let index = host_index(id);
                self.timers.refresh_host(index, &self.hosts[index]);
            }
            Address::Client(id) => {
                let index = id.0 as usize;
                self.timers.refresh_client(index, &self.clients[index]);
            }
        }
    }

    fn set_now(&mut self, time: Time) {
        debug_assert!(time >= self.cx.now, "time never runs backward");
        if time > self.cx.now {
            self.cx.now = time;
            self.events_at_this_instant = 0;
        }
    }

    /// Resets the current event. It is reused, so that its vectors keep their capacity.
    ///
    /// Its `kind` remains that of the previous event until the handler of the new one sets it.
    #[inline]
    fn begin_event(&mut self, observer: &mut dyn Observer) {
        let event = &mut self.cx.event;
        event.number = self.cx.events;
        event.cause = None;
        event.tampering = None;
        event.time = self.cx.now;
        event.notes.clear();
        event.sent.clear();
        event.effects.clear();
        event.dropped = None;
        event.failed_restarts.clear();
        self.cx.appended = None;

        observer.on_event_started(self.cx.events, self.cx.now);
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn end_event(&mut self, observer: &mut dyn Observer) {
        self.cx.events += 1;
        self.events_at_this_instant += 1;
        add_event(&mut self.digest, &self.cx.event, &self.hosts);

        if self.events_at_this_instant > MAX_EVENTS_AT_ONE_INSTANT {
            self.cx.abort_reason = Some(AbortReason::TimeStalled {
                time: self.cx.now,
                events: self.events_at_this_instant,
            });
        }

        observer.on_event_finished(&self.cx.event, self.cx.abort_reason.as_ref());
        self.update_external_cluster();

        if !self.operator.is_idle() {
            self.plan_operator_step();
        }
        if self.needs_routing {
            self.plan_routed_attempts();
        }
        self.network.rotate_keys_on_membership_change(&self.cx);
    }

    /// Lets the clients react to any change of leader or partition. Clears `needs_routing` once no
    /// client needs that anymore.
    #[cold]
    fn plan_routed_attempts(&mut self) {
        let sides = self.network.sides();
        self.needs_routing = false;
        for (index, client) in self.clients.iter_mut().enumerate() {
            if client.needs_routing() {
                self.needs_routing = true;
                client.plan_routed_attempts(&sides, &self.hosts, &self.network, &self.cx);
                self.timers.refresh_client(index, client);
            }
        }
    }

    #[inline]
    pub(super) fn update_external_cluster(&mut self) {
        let Some(cluster) = &mut self.external else {
            return;
        };

        cluster.events = self.cx.events;
        if cluster
            .recorded_events
            .is_some_and(|events| self.cx.events >= events)
        {
            self.cx
                .abort_reason
                .get_or_insert(AbortReason::EndOfRecording);
        }
    }
}
