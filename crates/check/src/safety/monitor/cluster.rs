//! Reports what the servers' monitors have found, and checks the promises that take more than one
//! server's inputs and outputs to verify.
//!
//! These are properties I25 to I29.

use raftworks_core::{ServerId, Time};
use raftworks_sim::Host;
use raftworks_sim::host::host_index;

use super::{MONITORED, Monitor};
use crate::safety::{Checker, Promise, ViolationDetail};

impl Checker {
    /// Starts monitoring a server that has just started, at `now` on its own clock.
    pub(crate) fn start_monitor(&mut self, host: &Host, now: Time) {
        let node = host.node().core();
        if let Some(monitor) = self.monitors.get_mut(host_index(host.id())) {
            monitor.restart(node, host.disk(), now);
        } else {
            debug_assert_eq!(
                self.monitors.len(),
                host_index(host.id()),
                "IDs are consecutive"
            );
            self.monitors.push(Monitor::new(node, host.disk(), now));
        }
    }

    #[inline]
    pub(crate) fn monitor_mut(&mut self, server: ServerId) -> &mut Monitor {
        &mut self.monitors[host_index(server)]
    }

    /// Checks the promises of a server after an input or a poll.
    ///
    /// Does nothing after the run's first violation, because the promises assume correct peers.
    pub(crate) fn check_promises(&mut self, host: &Host, hosts: &[Host]) {
        if self.faults.attacked || !self.violations().is_empty() {
            return;
        }

        let server = host.id();
        let record = self.record(server);
        let durable = record
            .memory
            .agrees_with(&record.durable, host.node().core().stable_index());
        let leases_apply = !self.faults.data_lost && !self.faults.timing_changed;
        let now = self.results.time();

        let monitor = &mut self.monitors[host_index(server)];
        monitor.check(Promise::Durable, durable);
        monitor.check(
            Promise::Regression,
            self.faults.data_lost || !monitor.saw_regression(),
        );
        if leases_apply && monitor.was_just_elected() {
            monitor.check(
                Promise::LeaseExclusive,
                !earlier_lease_is_valid(hosts, host, now),
            );
        }

        let passes = monitor.end_event();
        for (property, times) in MONITORED.into_iter().zip(passes) {
            self.results.record_passes(property, times.into());
        }
        for &promise in monitor.broken() {
            let detail = ViolationDetail::PromiseBroken { server, promise };
            self.results.record_failure(promise.property(), detail);
        }
    }
}

/// Returns whether the leader of a term before that of `elected` holds a lease that all servers'
/// settings support. All clocks must be accurate.
fn earlier_lease_is_valid(hosts: &[Host], elected: &Host, now: Time) -> bool {
    let timeout_us = |host: &Host| host.node().config().election_timeout_min_us;
    hosts.iter().any(|holder| {
        if !holder.is_leader() || holder.node().term() >= elected.node().term() {
            return false;
        }
        // A server with a shorter timeout rightly votes again before the lease has expired.
        holder.node().lease_until() > Some(now)
            && hosts
                .iter()
                .all(|host| timeout_us(host) >= timeout_us(holder))
    })
}
