//! View model of the branch menu.

use super::{Branch, BranchTree};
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
    /// The fork point. A root has none.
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

/// Lists all branches, oldest first.
pub fn branches<R>(tree: &BranchTree<R>) -> Vec<BranchView> {
    tree.branches()
        .map(|branch| BranchView {
            id: branch.id,
            name: branch_name(branch),
            depth: tree.depth(branch.id),
            forked_from: forked_from(tree, branch.id),
            current: branch.id == tree.current(),
        })
        .collect()
}

/// Returns the sentence that names the last removed branch, if that can be taken back.
pub fn removal_notice<R>(tree: &BranchTree<R>) -> Option<String> {
    let name = branch_name(tree.last_removed()?);
    Some(t!("branch-deleted", name))
}

fn forked_from<R>(tree: &BranchTree<R>, id: u32) -> Option<ForkView> {
    let fork = tree.visible_fork(id)?;
    Some(ForkView {
        parent_name: branch_name(tree.get(fork.parent)?),
        time_us: fork.time.0,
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
