//! Fault injection.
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
use crate::world::action::{Selector, Skipped};
use crate::world::execute::something;
use crate::world::settings::Span;

pub use recovery_phase::Calm;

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
        rhythm: Rhythm,
    },
    /// Cuts and restores the links between servers to form the given topology.
    Shape(Shape),
    /// Delays an in-flight message by this many microseconds.
    Delay(MessageId, u64),
    /// Delivers an in-flight message immediately, even if the link would have lost it.
    Deliver(MessageId),
    /// Crashes servers, but lets some of their pending disk writes survive.
    Crash {
        /// The servers to crash.
        who: Selector,
        /// The pending writes that survive.
        keeps: Keeps,
    },
    /// Adds a processing delay to every input of the servers. Messages that arrive in the meantime
    /// are queued.
    Slow {
        /// The servers to slow down.
        who: Selector,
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
        who: Selector,
        /// The fault to inject.
        fault: DiskFault,
    },
    /// Injects or clears a clock fault.
    Clock {
        /// The affected servers.
        who: Selector,
        /// The fault to inject.
        fault: ClockFault,
    },
}

/// The duty cycle of a flapping link. The link is up at the start of each period.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Rhythm {
    /// The period, in microseconds.
    pub period_us: u64,
    /// The fraction of each period during which the link is up, in parts per million.
    pub up_ppm: u32,
}

/// A partial partition, in which the servers do not form disjoint groups.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Shape {
    /// Two halves that cannot reach each other, and a bridge server that reaches both.
    Bridge(Selector),
    /// A ring in which each server reaches a different majority.
    Ring,
    /// A line in which each server reaches only its immediate neighbors.
    Chain,
}

/// The pending disk writes that survive a crash.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Keeps {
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
    Takes(Span),
    /// No write completes.
    Stuck,
    /// A write of log entries or snapshot data blocks, along with all writes behind it. Client
    /// commands are refused.
    Full,
    /// The next write fails, which stops the server.
    Failing,
    /// The disk acknowledges writes but loses them in a crash. This is outside Raft's fault model.
    Lying,
    /// The disk is unreadable, so the server cannot restart from it.
    Rotten,
    /// The server crashes and loses its entries from this index onwards, as if it had mistaken a
    /// corrupt entry for the end of its log. This is outside Raft's fault model.
    Loses(Index),
    /// Clears all disk faults.
    Well,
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
    Right,
}

impl Fault {
    /// Returns whether the fault breaks Raft's assumptions, so that safety is no longer guaranteed.
    pub fn is_outside_the_contract(&self) -> bool {
        matches!(
            self,
            Fault::RollBack(_)
                | Fault::Disk {
                    fault: DiskFault::Lying | DiskFault::Loses(_),
                    ..
                }
        )
    }
}

impl World {
    /// Resolves a fault's selectors to server IDs.
    pub(crate) fn resolve_fault(&self, fault: &Fault) -> Result<Vec<Vec<ServerId>>, Skipped> {
        match fault {
            Fault::Clog { from, to }
            | Fault::Unclog { from, to }
            | Fault::Flap { from, to, .. } => Ok(vec![self.somebody(from)?, self.somebody(to)?]),
            Fault::Shape(Shape::Bridge(who))
            | Fault::Crash { who, .. }
            | Fault::Slow { who, .. }
            | Fault::Backup(who)
            | Fault::RollBack(who)
            | Fault::Disk { who, .. }
            | Fault::Clock { who, .. } => Ok(vec![self.somebody(who)?]),
            Fault::Shape(Shape::Ring | Shape::Chain) => Ok(vec![self.resolve(&Selector::All)]),
            Fault::Delay(..) | Fault::Deliver(_) => Ok(Vec::new()),
        }
    }

    /// Injects a fault into the resolved `groups` of servers.
    pub(crate) fn inject(
        &mut self,
        fault: &Fault,
        groups: &[Vec<ServerId>],
    ) -> Result<(), Skipped> {
        let first = groups.first().map_or(&[][..], Vec::as_slice);
        match *fault {
            Fault::Clog { .. } => something(self.clog(groups)),
            Fault::Unclog { .. } => something(self.unclog(groups)),
            Fault::Flap { rhythm, .. } => something(self.flap(groups, rhythm)),
            Fault::Shape(ref shape) => something(self.shape_links(shape, first)),
            Fault::Delay(id, us) => {
                self.on_message(id, |world, slot| world.delay_message(slot, us))
            }
            Fault::Deliver(id) => self.on_message(id, World::deliver_message),
            Fault::Crash { keeps, .. } => {
                self.each(first, |world, place| world.crash_keeping(place, keeps))
            }
            Fault::Slow { us, .. } => self.each(first, |world, place| {
                std::mem::replace(&mut world.hosts[place].slow_us, us) != us
            }),
            Fault::Backup(_) => self.each(first, World::back_up),
            Fault::RollBack(_) => self.each(first, World::roll_back),
            Fault::Disk { fault, .. } => {
                self.each(first, |world, place| world.disk_fault(place, fault))
            }
            Fault::Clock { fault, .. } => {
                self.each(first, |world, place| world.clock_fault(place, fault))
            }
        }
    }
}
