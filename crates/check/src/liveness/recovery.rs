//! Checks that the cluster recovers from faults. The check starts when a `settle` action repairs
//! the faults of a quorum of servers. Those servers must then elect a leader and answer clients
//! within a time limit.
//!
//! After `settle all`, a scenario can inject lasting faults. The check then starts over with each
//! action, and applies if the options guarantee progress despite those faults.

use raftworks_core::Time;
use raftworks_sim::{Action, DiskFault, EventKind, Fault, World};

use super::external::ExternalLiveness;
use super::{LivenessChecker, LivenessVerdict};

/// Watches a run from its start, and checks liveness once a quorum is healed.
#[derive(Clone, Debug, Default)]
pub struct RecoveryMonitor {
    checker: Option<Check>,
    /// Whether the whole cluster was healed, and the check understands every fault since.
    allows_faults: bool,
}

/// The liveness check that suits the cluster's implementation.
#[derive(Clone, Debug)]
enum Check {
    Core(Box<LivenessChecker>),
    External(Box<ExternalLiveness>),
}

impl Check {
    fn start(world: &World) -> Option<Check> {
        Some(match world.capabilities() {
            None => Check::Core(Box::new(LivenessChecker::new(world)?)),
            Some(_) => Check::External(Box::new(ExternalLiveness::new(world)?)),
        })
    }
}

impl RecoveryMonitor {
    /// Inspects the cluster after an event.
    #[inline]
    pub fn observe(&mut self, world: &World) {
        // A failed verdict is final, so later actions must not restart the check.
        let kind = world.last_event().map(|event| &event.kind);
        if let Some(EventKind::Acted {
            action,
            skipped: None,
            ..
        }) = kind
            && self.verdict().is_none_or(LivenessVerdict::holds)
        {
            self.on_action(world, action);
        }

        match &mut self.checker {
            None => {}
            Some(Check::Core(checker)) => {
                checker.observe(world);
            }
            Some(Check::External(checker)) => checker.observe(world),
        }
    }

    fn on_action(&mut self, world: &World, action: &Action) {
        if action.is_request() {
            // The check of an external implementation waits for the writes pending at its start.
            if let Some(Check::External(checker)) = &mut self.checker {
                checker.restart(world);
            }
            return;
        }

        if *action == Action::SettleAll {
            self.allows_faults = true;
        } else if !is_understood(action) {
            self.allows_faults = false;
        }

        if self.allows_faults || *action == Action::Settle {
            self.checker = Check::start(world);
        } else if self.verdict().is_none() || world.capabilities().is_some() {
            // The action may inject a new fault, which voids the guarantee. A verdict on the core
            // stands. An external one is dropped, because the next request would restart its check.
            self.checker = None;
        }
    }

    /// Returns whether an external implementation must now complete a read outside its log.
    pub fn owes_reads(&self, world: &World) -> bool {
        matches!(&self.checker, Some(Check::External(checker)) if checker.owes_reads(world))
    }

    /// Returns the earliest time at which a new command can make an external implementation
    /// [owe reads](Self::owes_reads).
    pub fn established_at(&self, world: &World) -> Time {
        match &self.checker {
            Some(Check::External(checker)) => checker.established_at(world),
            _ => world.now(),
        }
    }

    /// Returns whether a quorum has been healed and the verdict is still undecided.
    pub fn is_pending(&self) -> bool {
        self.checker.is_some() && self.verdict().is_none()
    }

    /// Returns the verdict, if a quorum was healed and the run has continued for long enough.
    pub fn verdict(&self) -> Option<&LivenessVerdict> {
        match self.checker.as_ref()? {
            Check::Core(checker) => checker.verdict(),
            Check::External(checker) => checker.verdict(),
        }
    }
}

/// Returns whether the check takes the effect of `action` into account.
fn is_understood(action: &Action) -> bool {
    matches!(
        action,
        Action::Crash(_)
            | Action::Restart(_)
            | Action::Pause(_)
            | Action::Resume(_)
            | Action::TimeOut(_)
            | Action::Campaign(_)
            | Action::Cut { .. }
            | Action::Restore { .. }
            | Action::Partition(..)
            | Action::Heal
            | Action::Transfer { .. }
            | Action::Change { .. }
            | Action::Snapshot(_)
            | Action::Fault(
                Fault::Shape(_)
                    | Fault::Disk {
                        fault: DiskFault::Stuck | DiskFault::Full | DiskFault::Latency(_),
                        ..
                    }
            )
    )
}
