//! Reports what the servers' monitors have found, and checks the promises that take more than one
//! server's inputs and outputs to verify.
//!
//! These are properties I25 to I29.

use super::monitor::{MONITORED, Promise};
use super::{Checker, ViolationDetail};
use crate::node::host::Host;

/// The faults that have occurred in a run and that void some promises.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Faults {
    /// Whether a disk has lost durable data, or a configuration was forced.
    pub(super) data_lost: bool,
    /// Whether a clock has been faulty, or the settings have changed.
    timing_changed: bool,
    /// Whether the cluster has been attacked.
    attacked: bool,
}

impl Checker {
    /// Records a clock fault or a change of settings, after which leases may overlap.
    pub(crate) fn on_timing_changed(&mut self) {
        self.faults.timing_changed = true;
    }

    /// Records an attack. The library promises nothing once messages can be forged.
    pub(crate) fn on_attack(&mut self) {
        self.faults.attacked = true;
    }

    /// Checks the promises of a server after an input or a poll.
    ///
    /// Does nothing after the run's first violation, because the promises assume correct peers.
    pub(crate) fn check_promises(&mut self, hosts: &mut [Host], host_index: usize) {
        if self.faults.attacked || !self.violations().is_empty() {
            return;
        }
        let host = &hosts[host_index];
        let (server, record) = (host.id, self.record(host.id));
        let durable = record
            .memory
            .agrees_with(&record.durable, host.node.core().stable_index());
        let leases_apply = !self.faults.data_lost && !self.faults.timing_changed;
        let elected = leases_apply && host.monitor.was_just_elected();
        let exclusive = elected.then(|| !earlier_lease_is_valid(hosts, host, self));

        let monitor = &mut hosts[host_index].monitor;
        monitor.check(Promise::Durable, durable);
        monitor.check(
            Promise::Regression,
            self.faults.data_lost || !monitor.saw_regression(),
        );
        if let Some(exclusive) = exclusive {
            monitor.check(Promise::LeaseExclusive, exclusive);
        }
        for (property, times) in MONITORED.into_iter().zip(monitor.end_event()) {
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
fn earlier_lease_is_valid(hosts: &[Host], elected: &Host, checker: &Checker) -> bool {
    let timeout_us = |host: &Host| host.node.config().election_timeout_min_us;
    hosts.iter().any(|holder| {
        holder.is_leader()
            && holder.node.term() < elected.node.term()
            && holder.node.lease_until() > Some(checker.results.time())
            && hosts
                .iter()
                .all(|host| timeout_us(host) >= timeout_us(holder))
    })
}
