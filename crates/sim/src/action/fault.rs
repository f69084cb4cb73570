//! The faults that can be injected into a simulated cluster's network, servers, disks and clocks.
//!
//! Basic faults, such as crashes and partitions, are actions in their own right. [`Fault`] defines
//! the rest, along with the operations that revert them. Raft stays safe under all of them except
//! those reported by [`Fault::is_outside_fault_model`]. The book's chapter "Fault types" lists the
//! guarantees for each.

use raftworks_core::Index;

use crate::action::Selector;
use crate::message::MessageId;
use crate::rng::DelayDistribution;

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
    /// Undoes [`Fault::Clog`], releasing all held messages. Unless the network reorders messages,
    /// they arrive in the order in which they were sent.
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
    /// Keeps the servers' state machines from applying entries, while Raft itself keeps running.
    /// Only for an external implementation that applies entries in the background.
    PauseApply(Selector),
    /// Undoes [`Fault::PauseApply`], as a restart does too.
    ResumeApply(Selector),
    /// Pauses single threads of the servers. Only for an external implementation that has several.
    Stall(Selector, Stall),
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
    /// The maximum number of writes that complete, oldest first. `u32::MAX` keeps all of them.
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
    /// The server crashes and loses its entries from this index onward, as if it had mistaken a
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

/// A request to pause threads at their scheduling points, such as before they take a lock.
///
/// The node gives each point in its code a number up to [`Stall::LAST_POINT`]. At each point in the
/// range, the next thread that arrives is paused once.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Serialize)]
pub struct Stall {
    /// The length of each pause. Zero ends all pauses, including those in progress.
    pub duration_us: u64,
    /// The lowest number of the points.
    pub first_point: u64,
    /// The highest number of the points.
    pub last_point: u64,
}

impl Stall {
    /// The highest number that a scheduling point can have.
    pub const LAST_POINT: u64 = 999;

    /// The request that ends all pauses.
    pub const OFF: Stall = Stall::everywhere(0);

    /// Returns the request for one pause at every point.
    pub const fn everywhere(duration_us: u64) -> Stall {
        Stall {
            duration_us,
            first_point: 0,
            last_point: Stall::LAST_POINT,
        }
    }
}
