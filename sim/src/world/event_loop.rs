//! The event loop of the simulator: picks the earliest pending event, advances virtual time to it
//! and processes it.

use raftworks_core::Time;

use super::abort::{AbortReason, MAX_EVENTS_AT_ONE_INSTANT};
use super::action::{Action, Author};
use super::event::{Event, EventKind};
use super::{World, selector};
use crate::node::host::TimerKind;

/// The source of the next event. Simultaneous events run in the order of these variants.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum NextEvent {
    /// The scenario's next step.
    Script,
    /// The next membership change for a joining server.
    Operator,
    Host(TimerKind, usize),
    Message(u32),
    Client(usize),
}

impl World {
    /// Processes the next event and returns it. Returns `None` if the run was aborted or no event
    /// is pending.
    pub fn step(&mut self) -> Option<&Event> {
        self.step_before(None).then_some(&self.event)
    }

    /// Simulates the next event and returns it, unless it is due after `deadline`.
    #[inline]
    pub fn next_event_by(&mut self, deadline: Time) -> Option<&Event> {
        self.next_time().filter(|&time| time <= deadline)?;
        self.step()
    }

    /// Processes the next event if it happens before `limit`, and returns whether it did.
    ///
    /// Unlike [`World::next_event_by`], this never passes `limit`, so a step can still be scheduled
    /// for it.
    pub(crate) fn step_before(&mut self, limit: Option<Time>) -> bool {
        while self.abort_reason.is_none()
            && let Some((due, next)) = self.peek_next()
            && limit.is_none_or(|limit| due < limit)
        {
            self.set_now(due);
            if self.dispatch(next) {
                self.refresh_timers(next);
                self.end_event();
                return true;
            }
        }
        false
    }

    /// Performs a user action and returns the resulting event.
    ///
    /// `at` is clamped to lie between the last event and the next one. If the action fulfills the
    /// scenario's [`Invitation`], the scenario skips its default action and continues from here.
    ///
    /// [`Invitation`]: crate::Invitation
    pub fn act(&mut self, at: Time, action: Action) -> &Event {
        let latest = self.next_time().unwrap_or(at);
        self.set_now(at.min(latest).max(self.now));
        let invited = self.fulfills_invitation(&action);
        self.begin_event();
        if invited {
            self.script.take_next(self.now);
        } else if action == Action::TakeOver {
            self.script.cancel_all();
        }
        self.perform_action(action, Author::User);
        self.refresh_timers(NextEvent::Script);
        self.end_event();
        &self.event
    }

    /// Returns the time of the next event, or `None` if the run was aborted or no event is pending.
    ///
    /// This is a lower bound if the next message is about to be queued at a slow server.
    pub fn next_time(&self) -> Option<Time> {
        if self.abort_reason.is_some() {
            return None;
        }
        match self.peek_next()? {
            (_, NextEvent::Message(slot)) if self.arrives_at_paused_server(slot) => {
                self.next_time_skipping_paused()
            }
            (time, _) => Some(time),
        }
    }

    /// Returns the time of the next event, ignoring messages to paused servers. Buffering those is
    /// not an event.
    fn next_time_skipping_paused(&self) -> Option<Time> {
        let messages = self.queue.scheduled();
        let messages = messages.filter(|(slot, _)| !self.arrives_at_paused_server(*slot));
        let times = [
            self.script.next_time(),
            self.operator.next_time(),
            self.timers.first_host().map(|(time, ..)| time),
            self.timers.first_client().map(|(time, _)| time),
            messages.map(|(_, time)| time).min(),
        ];
        let next = times.into_iter().flatten().min();
        next.map(|time| time.max(self.now))
    }

    /// Returns the time and source of the earliest pending event.
    fn peek_next(&self) -> Option<(Time, NextEvent)> {
        let script = self.script.next_time();
        // A scenario step that is due runs before any work that a pause left overdue.
        if script.is_some_and(|time| time <= self.now) {
            return Some((self.now, NextEvent::Script));
        }
        let mut next: Option<(Time, NextEvent)> = None;
        // The first candidate wins a tie, so they are considered in priority order.
        let mut consider = |time: Time, source: NextEvent| {
            if next.is_none_or(|(best, _)| time < best) {
                next = Some((time, source));
            }
        };
        if let Some(time) = script {
            consider(time, NextEvent::Script);
        }
        if let Some(time) = self.operator.next_time() {
            consider(time, NextEvent::Operator);
        }
        if let Some((time, kind, index)) = self.timers.first_host() {
            consider(time, NextEvent::Host(kind, index));
        }
        if let Some((time, slot)) = self.queue.peek() {
            consider(time, NextEvent::Message(slot));
        }
        if let Some((time, index)) = self.timers.first_client() {
            consider(time, NextEvent::Client(index));
        }
        // Work that a pause left overdue runs now, not in the past.
        next.map(|(time, source)| (time.max(self.now), source))
    }

    /// Processes `next`. Returns `false` if it only buffered a message, which is not an event.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn dispatch(&mut self, next: NextEvent) -> bool {
        if let NextEvent::Message(slot) = next
            && self.buffer_if_paused_or_slow(slot)
        {
            return false;
        }
        self.begin_event();
        match next {
            NextEvent::Script => self.run_script_step(),
            NextEvent::Operator => self.run_operator_step(),
            NextEvent::Host(TimerKind::Write, index) => self.finish_write(index),
            NextEvent::Host(TimerKind::Deadline, index) => self.on_deadline(index),
            NextEvent::Message(slot) => self.deliver_or_drop(slot),
            NextEvent::Client(index) => self.wake_client(index),
        }
        true
    }

    /// Refreshes the cached timers that the last event may have changed.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn refresh_timers(&mut self, source: NextEvent) {
        let endpoint = match source {
            NextEvent::Script | NextEvent::Operator => {
                return self.timers.refresh_all(&self.hosts, &self.clients);
            }
            NextEvent::Host(_, index) => index,
            NextEvent::Client(index) => self.hosts.len() + index,
            NextEvent::Message(_) => match &self.event.kind {
                EventKind::Delivered { message, .. } => self.endpoint_index(message.to),
                _ => return,
            },
        };
        match endpoint.checked_sub(self.hosts.len()) {
            None => self.timers.refresh_host(endpoint, &self.hosts[endpoint]),
            Some(index) => self.timers.refresh_client(index, &self.clients[index]),
        }
    }

    fn set_now(&mut self, time: Time) {
        debug_assert!(time >= self.now, "time never runs backwards");
        if time > self.now {
            self.now = time;
            self.events_at_this_instant = 0;
        }
    }

    fn begin_event(&mut self) {
        let event = &mut self.event;
        event.number = self.events;
        event.cause = None;
        event.time = self.now;
        event.notes.clear();
        event.sent.clear();
        event.effects.clear();
        self.checker.begin_event(self.events, self.now);
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn end_event(&mut self) {
        self.events += 1;
        self.events_at_this_instant += 1;
        self.hash_event();
        if self.events_at_this_instant > MAX_EVENTS_AT_ONE_INSTANT {
            self.abort_reason = Some(AbortReason::TimeStalled {
                time: self.now,
                events: self.events_at_this_instant,
            });
        }
        self.checker.end_event(self.abort_reason.as_ref());
        self.coverage.record_event(&self.event);
        if let Some(mut downtime) = self.downtime.take() {
            downtime.observe(self);
            self.downtime = Some(downtime);
        }
        if let Some(mut significant) = self.significant.take() {
            significant.observe(self);
            self.significant = Some(significant);
        }
        if self.external.is_some() {
            self.end_external_event();
        }
        if !self.operator.is_idle() {
            self.plan_operator_step();
        }
        if self.security.is_some() {
            self.rotate_keys_on_membership_change();
        }
        let hosts = &self.hosts;
        self.script.observe(&self.event, self.now, &|selector| {
            selector::matching_servers(hosts, selector)
        });
        if self.script.next_time().is_some_and(|time| time <= self.now) {
            self.bind_names();
        }
    }
}
