//! View model of the branch menu.

use raftworks_scenario::Run;

use super::{Branch, BranchTree, SavedRun};
use crate::t;

/// An entry in the list of branches.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BranchView {
    /// Unique ID of the branch.
    pub id: u32,
    /// Display name.
    pub name: String,
    /// Number of ancestors in the branch tree.
    pub depth: usize,
    /// Name of the parent branch and time of the fork, in microseconds.
    pub forked_from: Option<(String, u64)>,
    /// Whether this is the current branch.
    pub current: bool,
}

/// Lists all branches, oldest first. `run` is the run of the current branch.
pub fn branches(tree: &BranchTree<SavedRun>, run: &Run) -> Vec<BranchView> {
    tree.branches()
        .iter()
        .map(|branch| {
            let run = branch.stored.as_ref().map_or(run, |stored| &stored.run);
            BranchView {
                id: branch.id,
                name: branch_name(branch),
                depth: tree.depth(branch.id),
                forked_from: forked_from(tree, branch, run),
                current: branch.id == tree.current(),
            }
        })
        .collect()
}

/// Returns the name of the parent of `branch`, and the time of the fork in the branch's own `run`.
fn forked_from(
    tree: &BranchTree<SavedRun>,
    branch: &Branch<SavedRun>,
    run: &Run,
) -> Option<(String, u64)> {
    let fork = branch.fork?;
    let first_event = run.event_index()?.summaries().get(fork.moment as usize)?;
    Some((branch_name(tree.get(fork.parent)?), first_event.time.0))
}

/// Returns a branch's display name, or "original" if it is unnamed.
fn branch_name<R>(branch: &Branch<R>) -> String {
    if branch.name.is_empty() {
        t!("branch-original").to_owned()
    } else {
        branch.name.clone()
    }
}
