//! Checks that the cluster recovers from faults. The check starts when a `settle` action repairs
//! the faults of a quorum of servers. Those servers must then elect a leader and answer clients
//! within a time limit.

use super::{LivenessChecker, LivenessVerdict};
use crate::world::World;
use crate::world::action::Action;
use crate::world::event::EventKind;

/// Watches a run from its start, and checks liveness once a quorum is healed.
#[derive(Clone, Debug, Default)]
pub struct RecoveryMonitor(Option<LivenessChecker>);

impl RecoveryMonitor {
    /// Inspects the cluster after an event.
    pub fn observe(&mut self, world: &World) {
        let kind = world.last_event().map(|event| &event.kind);
        if let Some(EventKind::Acted {
            action,
            skipped: None,
            ..
        }) = kind
        {
            match action {
                Action::Settle => self.0 = LivenessChecker::new(world),
                Action::Write { .. }
                | Action::Read { .. }
                | Action::CompareAndSet { .. }
                | Action::SendAgain { .. }
                | Action::Abandon => {}
                // Any other action may inject a new fault, which voids the guarantee.
                _ if self.verdict().is_none() => self.0 = None,
                _ => {}
            }
        }
        if let Some(liveness) = &mut self.0 {
            liveness.observe(world);
        }
    }

    /// Returns whether a quorum has been healed and the verdict is still undecided.
    pub fn is_pending(&self) -> bool {
        self.0.is_some() && self.verdict().is_none()
    }

    /// Returns the verdict, if a quorum was healed and the run has continued for long enough.
    pub fn verdict(&self) -> Option<&LivenessVerdict> {
        self.0.as_ref().and_then(LivenessChecker::verdict)
    }
}
