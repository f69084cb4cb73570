//! Defines the faults that can be injected into a simulated cluster, and applies them to its
//! network, servers, disks and clocks.
//!
//! Basic faults, such as crashes and partitions, are actions in their own right. [`Fault`] defines
//! the rest, along with the operations that revert them. Raft stays safe under all of them except
//! those reported by [`Fault::is_outside_fault_model`]. The book's chapter "Fault types" lists the
//! guarantees for each.
//!
//! The submodules implement the effects of both kinds:
//!
//! - `link`: partitions, clogging, flapping and capacity limits.
//! - `message`: dropping, duplicating, holding or delaying one message.
//! - `process`: crashes, restarts, pauses and slow servers.
//! - `disk`: failed and torn writes, corruption, lost data and backups.
//! - `clock`: drift and jumps.
//! - `recovery_phase`: permanently heals a quorum so that liveness can be checked.

mod clock;
mod disk;
pub(crate) mod link;
mod message;
mod process;
mod recovery_phase;

use raftworks_core::{Index, ServerId};

use crate::net::message::MessageId;
use crate::world::World;
use crate::world::action::{Selector, SkipReason};
use crate::world::execute::require_change;
use crate::world::settings::DelayDistribution;

pub use recovery_phase::HealedQuorum;

/// A fault to inject, or an operation that reverts one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Fault {
    /// Stalls the links from `from` to `to`, in that direction only. Both in-flight and newly sent
    /// messages are held.
    Clog {
        /// The sending servers.
        from: Selector,
        /// The receiving servers.
        to: Selector,
    },
    /// Undoes [`Fault::Clog`], releasing all held messages in the order in which they were sent.
    Unclog {
        /// The sending servers.
        from: Selector,
        /// The receiving servers.
        to: Selector,
    },
    /// Periodically cuts and restores the links from `from` to `to`, in that direction only.
    /// Restoring the links stops the flapping.
    Flap {
        /// The sending servers.
        from: Selector,
        /// The receiving servers.
        to: Selector,
        /// The period and the fraction of it during which the links are up.
        duty_cycle: DutyCycle,
    },
    /// Cuts and restores the links between servers to form the given topology.
    Shape(Topology),
    /// Delays an in-flight message by this many microseconds.
    Delay(MessageId, u64),
    /// Delivers an in-flight message immediately, even if the link would have lost it.
    Deliver(MessageId),
    /// Crashes servers, but lets some of their pending disk writes survive.
    Crash {
        /// The servers to crash.
        target: Selector,
        /// The pending writes that survive.
        surviving: SurvivingWrites,
    },
    /// Adds a processing delay to every input of the servers. Messages that arrive in the meantime
    /// are queued.
    Slow {
        /// The servers to slow down.
        target: Selector,
        /// The delay per input, in microseconds. Zero reverts the fault.
        us: u64,
    },
    /// Backs up the servers' disks.
    Backup(Selector),
    /// Crashes the servers and restores their disks from backup. This is outside Raft's fault
    /// model.
    RollBack(Selector),
    /// Injects or clears a disk fault.
    Disk {
        /// The affected servers.
        target: Selector,
        /// The fault to inject.
        fault: DiskFault,
    },
    /// Injects or clears a clock fault.
    Clock {
        /// The affected servers.
        target: Selector,
        /// The fault to inject.
        fault: ClockFault,
    },
}

/// The duty cycle of a flapping link. The link is up at the start of each period.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DutyCycle {
    /// The period, in microseconds.
    pub period_us: u64,
    /// The fraction of each period during which the link is up, in parts per million.
    pub up_ppm: u32,
}

/// A partial partition, in which the servers do not form disjoint groups.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Topology {
    /// Two halves that cannot reach each other, and a bridge server that reaches both.
    Bridge(Selector),
    /// A ring in which each server reaches a different majority.
    Ring,
    /// A line in which each server reaches only its immediate neighbors.
    Chain,
}

/// The pending disk writes that survive a crash.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SurvivingWrites {
    /// The maximum number of writes that complete, oldest first.
    pub writes: u32,
    /// Whether the next write after those is torn. Its incomplete record fails the checksum and is
    /// discarded.
    pub torn: bool,
}

/// A disk fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiskFault {
    /// Writes have the given latency.
    Latency(DelayDistribution),
    /// No write completes.
    Stuck,
    /// The disk is full. Writes of log entries or snapshot data stall, as do all writes queued
    /// behind them. Client commands are refused.
    Full,
    /// The next write fails, which stops the server.
    Failing,
    /// The disk acknowledges writes but loses them in a crash. This is outside Raft's fault model.
    Lying,
    /// The disk is unreadable, so the server cannot restart from it.
    Corrupt,
    /// The server crashes and loses its entries from this index onwards, as if it had mistaken a
    /// corrupt entry for the end of its log. This is outside Raft's fault model.
    Truncate(Index),
    /// Clears all disk faults.
    Healthy,
}

/// A clock fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClockFault {
    /// Sets the clock's rate in parts per thousand: 1,000 is normal and 0 stops the clock.
    Rate(u32),
    /// Moves the clock forward by this many microseconds.
    Ahead(u64),
    /// Moves the clock back by this many microseconds. The server's monotonic time stalls until the
    /// clock catches up.
    Back(u64),
    /// Restores the normal rate, continuing from the highest time that the clock has reached. A
    /// constant offset is harmless.
    Reset,
}

impl Fault {
    /// Returns whether the fault breaks Raft's assumptions, so that safety is no longer guaranteed.
    pub fn is_outside_fault_model(&self) -> bool {
        matches!(
            self,
            Fault::RollBack(_)
                | Fault::Disk {
                    fault: DiskFault::Lying | DiskFault::Truncate(_),
                    ..
                }
        )
    }
}

impl World {
    /// Resolves a fault's selectors to server IDs.
    pub(crate) fn resolve_fault(&self, fault: &Fault) -> Result<Vec<Vec<ServerId>>, SkipReason> {
        match fault {
            Fault::Clog { from, to }
            | Fault::Unclog { from, to }
            | Fault::Flap { from, to, .. } => Ok(vec![
                self.resolve_nonempty(from)?,
                self.resolve_nonempty(to)?,
            ]),
            Fault::Shape(Topology::Bridge(target))
            | Fault::Crash { target, .. }
            | Fault::Slow { target, .. }
            | Fault::Backup(target)
            | Fault::RollBack(target)
            | Fault::Disk { target, .. }
            | Fault::Clock { target, .. } => Ok(vec![self.resolve_nonempty(target)?]),
            Fault::Shape(Topology::Ring | Topology::Chain) => {
                Ok(vec![self.resolve(&Selector::All)])
            }
            Fault::Delay(..) | Fault::Deliver(_) => Ok(Vec::new()),
        }
    }

    /// Injects a fault into the resolved `groups` of servers.
    pub(crate) fn inject(
        &mut self,
        fault: &Fault,
        groups: &[Vec<ServerId>],
    ) -> Result<(), SkipReason> {
        let first = groups.first().map_or(&[][..], Vec::as_slice);
        match *fault {
            Fault::Clog { .. } => require_change(self.clog(groups)),
            Fault::Unclog { .. } => require_change(self.unclog(groups)),
            Fault::Flap { duty_cycle, .. } => require_change(self.flap(groups, duty_cycle)),
            Fault::Shape(ref shape) => require_change(self.shape_links(shape, first)),
            Fault::Delay(id, us) => {
                self.with_message(id, |world, slot| world.delay_message(slot, us))
            }
            Fault::Deliver(id) => self.with_message(id, World::deliver_message),
            Fault::Crash { surviving, .. } => self.for_each_host(first, |world, host_index| {
                world.crash_with_surviving_writes(host_index, surviving)
            }),
            Fault::Slow { us, .. } => self.for_each_host(first, |world, host_index| {
                std::mem::replace(&mut world.hosts[host_index].slow_us, us) != us
            }),
            Fault::Backup(_) => self.for_each_host(first, World::back_up),
            Fault::RollBack(_) => self.for_each_host(first, World::roll_back),
            Fault::Disk { fault, .. } => self.for_each_host(first, |world, host_index| {
                world.disk_fault(host_index, fault)
            }),
            Fault::Clock { fault, .. } => self.for_each_host(first, |world, host_index| {
                world.clock_fault(host_index, fault)
            }),
        }
    }
}
