//! View model of the branch menu.

use raftworks_sim::{Action, ServerId};

use super::{Branch, BranchTree};
use crate::app::history::actions_label;
use crate::{server_names, t};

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
        with_server_names(&branch.name)
    }
}

/// Returns the name to store for a branch that begins with `actions`. It has the servers' numbers,
/// because their names can change.
pub fn stored_name(actions: &[Action]) -> String {
    let _numbers = server_names::enter_numbers();
    actions_label(actions)
}

/// Returns a [`stored_name`] with the servers' names, except in the key and value of a request.
fn with_server_names(stored: &str) -> String {
    let read = t!("command-read-it", key = "");
    let is_request = stored.contains('=') || stored.contains(&read);
    let start = if is_request {
        stored.rfind(": ").unwrap_or(stored.len())
    } else {
        0
    };

    let mut name = stored[..start].to_owned();
    let is_separator = |letter: char| !letter.is_alphanumeric();
    for piece in stored[start..].split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        match word.strip_prefix('S').map(str::parse) {
            Some(Ok(id)) => name += &server_names::server_name(ServerId(id)),
            _ => name += word,
        }
        name += &piece[word.len()..];
    }
    name
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::{Scenario, parse_action};

    use super::*;

    #[test]
    fn a_branch_is_stored_with_numbers_and_shown_with_names() {
        let labels = "server 1 label \"S0\"\nserver 2 label \"S1\"\nserver 3 label \"Oslo\"";
        let _names = server_names::enter(&Scenario::parse(labels).unwrap());
        for line in [
            "crash 2",
            "cut 1 -> 3",
            "partition 1 2 | 3",
            "write S3=S2",
            "write owner=S2 to 3",
            "read S3",
        ] {
            let actions = [parse_action(line).unwrap()];
            let stored = stored_name(&actions);
            assert!(!stored.contains("Oslo"), "{stored}");
            assert_eq!(with_server_names(&stored), actions_label(&actions));
        }
    }
}
