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
    /// The fork point. A root has none, and neither has a branch without an event after its fork.
    pub forked_from: Option<ForkView>,
    /// Whether this is the current branch.
    pub current: bool,
}

/// The point at which a branch left its parent.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ForkView {
    /// Display name of the parent branch.
    pub parent_name: String,
    /// Time of the first event that the branch does not share with its parent.
    pub time_us: u64,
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

fn forked_from(
    tree: &BranchTree<SavedRun>,
    branch: &Branch<SavedRun>,
    run: &Run,
) -> Option<ForkView> {
    let fork = branch.fork?;
    let first_event = run.event_index()?.summaries().get(fork.moment as usize)?;
    Some(ForkView {
        parent_name: branch_name(tree.get(fork.parent)?),
        time_us: first_event.time.0,
    })
}

/// Returns a branch's display name, or "original" if it is unnamed.
fn branch_name<R>(branch: &Branch<R>) -> String {
    if branch.name.is_empty() {
        t!("branch-original").to_owned()
    } else {
        branch.name.clone()
    }
}
