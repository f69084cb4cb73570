//! Runs the node of one host.
//!
//! A Raft node does no I/O itself. The [`Driver`] passes it inputs, and performs its outputs on the
//! host's disk and state machine and on the network.
//!
//! - `dispatch`: selects `core` or `external`, which drive the two kinds of node.
//! - `process_faults` and `disk_faults`: crashes, pauses, and failures of the disk.

mod core;
mod disk_faults;
mod dispatch;
mod external;
mod process_faults;

use raftworks_core::{Message, ServerId, Time, WriteId};

use crate::context::Context;
use crate::event::{Effect, EventKind};
use crate::host::{DiskState, ExternalCluster, Host, NodeInput, NodeReply};
use crate::kv::{ClientId, Command, Response, ResponseBody};
use crate::message::{Address, Packet};
use crate::net::Network;
use crate::observer::Observer;
use crate::rng::Purpose;
use crate::settings::Rule;

/// Runs one host for the duration of an event.
pub(crate) struct Driver<'a> {
    /// The position of the host in `hosts`. The driver changes no other host.
    pub(crate) index: usize,
    pub(crate) hosts: &'a mut [Host],
    pub(crate) cx: &'a mut Context,
    pub(crate) network: &'a mut Network,
    /// The state that external nodes share, or `None` if the hosts run the core.
    pub(crate) external: Option<&'a mut ExternalCluster>,
    /// Whether the recovery phase has started.
    pub(crate) is_recovering: bool,
    pub(crate) observer: &'a mut dyn Observer,
}

impl Driver<'_> {
    /// Handles a message from another server that runs the core.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn deliver(&mut self, message: Message<Command>) {
        self.observer.on_delivered(&message);
        // An error leaves the server unchanged. Only a faulty sender can cause one, and the
        // observer has seen what it sent.
        self.drive(NodeInput::Message(message));
    }

    /// Completes the oldest pending write, or fails it if the disk is failing.
    pub(crate) fn finish_write(&mut self) {
        if self.hosts[self.index].disk.state() == DiskState::Failing {
            self.fail_write();
        } else {
            self.complete_write();
        }
    }

    /// Handles a host's deadline: completes the state machine's work or a delayed poll if one is
    /// due, and otherwise fires the server's timer.
    pub(crate) fn on_deadline(&mut self) {
        let now = self.cx.now;
        let host = &mut self.hosts[self.index];

        if let Some((_, last)) = host.applying.take_if(|(done_at, _)| *done_at <= now) {
            self.cx.event.kind = EventKind::Applied { server: host.id };
            self.apply_up_to(last);
            return self.drain_outputs();
        }

        if host.caller.poll_at.is_some_and(|poll_at| poll_at <= now) {
            self.cx.event.kind = EventKind::Polled { server: host.id };
            return self.drain_outputs();
        }

        self.cx.event.kind = EventKind::DeadlinePassed { server: host.id };
        self.fire_timer();
    }

    /// Takes a snapshot. Returns `false` if the host is not running or has nothing new to include.
    pub(crate) fn snapshot_now(&mut self) -> bool {
        if !self.hosts[self.index].is_running() {
            return false;
        }
        self.compact()
    }

    /// Passes `input`, which starts an election, to a node that may start one. Returns whether it
    /// did.
    pub(crate) fn start_election(&mut self, input: NodeInput) -> bool {
        let host = &self.hosts[self.index];
        if !host.is_running() || host.node.is_leader() || !host.node.may_campaign() {
            return false;
        }
        self.operate(input) == NodeReply::Accepted
    }

    fn id(&self) -> ServerId {
        self.hosts[self.index].id
    }

    fn is_rule_enabled(&self, rule: Rule) -> bool {
        self.cx.settings.options.rules.is_enabled(rule)
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn send(&mut self, to: Address, packet: Packet) {
        let from = Address::Server(self.id());
        self.network
            .send_packet(self.cx, self.hosts, from, to, packet);
    }

    /// Samples the time at which write `id` completes, if it is `slowdown` times slower than usual.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn write_done_at(&mut self, id: WriteId, slowdown: u64) -> Time {
        let host = &mut self.hosts[self.index];
        let latency = host.disk.latency.unwrap_or(self.cx.settings.disk);
        let key = [host.id.0, u64::from(host.incarnation), id.0, 0];
        let cache = &mut host.disk.latency_cache;
        let usual_us = self
            .cx
            .rng
            .sample_delay_us(Purpose::DiskLatency, key, latency, cache);

        let max_us = host.disk.max_latency_us.unwrap_or(u64::MAX);
        let latency_us = usual_us.saturating_mul(slowdown).min(max_us);
        self.cx.now.after_us(latency_us)
    }

    fn respond_with_value(&mut self, client: ClientId, sequence: u64, key: &str) {
        let host = &self.hosts[self.index];
        let applied = host.node.last_applied();
        let value = host.store.get_shared(key);

        self.cx.event.effects.push(Effect::ReadAnswered {
            client,
            by: host.id,
            applied,
        });
        self.respond(client, sequence, ResponseBody::Value { value, applied });
    }

    fn respond(&mut self, client: ClientId, sequence: u64, body: ResponseBody) {
        let response = Response { sequence, body };
        self.send(Address::Client(client), Packet::Response(response));
    }
}
