//! Decides whether a guarantee that fails after a broken rule shows harm.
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
    world
        .performed_outputs()
        .any(|(_, outputs)| !commands.add_life(outputs))
}

/// The command at each index, according to the first node that applied or skipped it.
#[derive(Default)]
struct AppliedCommands(BTreeMap<u64, Option<u64>>);

impl AppliedCommands {
    /// Adds a node's outputs from a start to the next crash. Returns whether it applied the same
    /// commands as the others, in order.
    fn add_life(&mut self, outputs: impl IntoIterator<Item = Output>) -> bool {
        /// Bounds the work for an index that the simulator has not validated yet.
        const MAX_SKIPPED: usize = 10_000;

        let mut last = 0;
        for output in outputs {
            match output {
                Output::Restore(index) => last = index,
                Output::Apply { index, command } => {
                    let is_repeated = index <= last && command.is_some();
                    let mut skipped = (last..index).skip(1).take(MAX_SKIPPED);
                    let agrees = skipped.all(|at| self.add(at, None)) && self.add(index, command);
                    if is_repeated || !agrees {
                        return false;
                    }
                    last = last.max(index);
                }
                _ => {}
            }
        }
        true
    }

    fn add(&mut self, index: u64, command: Option<u64>) -> bool {
        *self.0.entry(index).or_insert(command) == command
    }
}
