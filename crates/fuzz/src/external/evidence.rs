//! Decides whether a guarantee that fails after a broken rule shows harm.
//!
//! A *rule* is a property of how Raft works, and a *guarantee* is one that its users rely on.
//! *Harm* is a violated guarantee for which the library is to blame.
//!
//! The simulator runs the nodes' state machines, and takes two shortcuts that rely on the rules. It
//! applies committed entries without a command on a node's behalf, and it rebuilds snapshots from
//! one gapless list of applied entries. Once a shortcut has gone wrong, so may the responses to
//! clients, through no fault of the library. Only the nodes' own outputs count from then on.

use std::collections::BTreeMap;

use raftworks_check::{Property, SnapshotFault, ViolationDetail};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::Output;

use super::failure::FailureKind;

/// Returns whether the library is to blame for the violated guarantee `kind`.
pub(super) fn shows_harm(world: &ScenarioWorld, kind: &FailureKind) -> bool {
    kind.property() == Some(Property::RunsOn)
        || !has_lost_track(world)
        || applied_different_commands(world)
}

/// Returns whether a guarantee is violated for which the library may not be to blame.
pub(super) fn has_doubtful_harm(world: &ScenarioWorld) -> bool {
    world
        .violations()
        .iter()
        .map(|violation| FailureKind::Violation(violation.property))
        .find(FailureKind::is_harm)
        .is_some_and(|kind| !shows_harm(world, &kind))
}

/// Returns whether the list of applied entries may differ from what the nodes have applied.
fn has_lost_track(world: &ScenarioWorld) -> bool {
    world.violations().iter().any(|violation| {
        matches!(
            violation.detail,
            ViolationDetail::AppliedOutOfOrder { .. }
                | ViolationDetail::AppliedUnlikeLog { .. }
                | ViolationDetail::AppliedDifferently { .. }
                | ViolationDetail::SnapshotWrong {
                    fault: SnapshotFault::State,
                    ..
                }
        )
    })
}

fn applied_different_commands(world: &ScenarioWorld) -> bool {
    let mut commands = AppliedCommands::default();
    for (_, outputs) in world.performed_outputs() {
        if commands.record_incarnation(outputs).is_err() {
            return true;
        }
    }
    false
}

/// A node has applied a command out of order, or disagrees with the record of an index.
struct Mismatch;

/// The command at each index, according to the first node that applied or skipped it. `None`
/// stands for an entry without a command, which is the only kind that a node may skip.
#[derive(Default)]
struct AppliedCommands(BTreeMap<u64, Option<u64>>);

impl AppliedCommands {
    /// Records a node's outputs from a start to the next crash.
    fn record_incarnation(
        &mut self,
        outputs: impl IntoIterator<Item = Output>,
    ) -> Result<(), Mismatch> {
        /// Bounds the work for an index that the simulator has not validated yet.
        const MAX_SKIPPED: usize = 10_000;

        let mut last = 0;
        for output in outputs {
            match output {
                Output::Restore(index) => last = index,
                Output::Apply { index, command } => {
                    if index <= last && command.is_some() {
                        return Err(Mismatch);
                    }
                    for skipped in (last..index).skip(1).take(MAX_SKIPPED) {
                        self.record(skipped, None)?;
                    }
                    self.record(index, command)?;
                    last = last.max(index);
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn record(&mut self, index: u64, command: Option<u64>) -> Result<(), Mismatch> {
        let first = *self.0.entry(index).or_insert(command);
        if first != command {
            return Err(Mismatch);
        }
        Ok(())
    }
}
