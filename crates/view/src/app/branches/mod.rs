//! Keeps the alternative runs that arise when the user rewinds a simulation and does something
//! different. Each alternative is a *branch*, and together they form a tree.
//!
//! When the user rewinds and acts in the past, the run forks into a new branch, and the old future
//! is kept. The player owns the run of the current branch; the tree stores all the others. Runs
//! share their storage, so a stored branch is cheap.

pub mod list;
mod persistence;

use raftworks_scenario::{Run, RunAction};

use crate::app::share_link::ScenarioSource;
use crate::i18n::time;
use crate::t;

/// Maximum number of branches. Beyond it, forking evicts the oldest branch other than the new
/// branch's parent.
pub const MAX_BRANCHES: usize = 16;

/// The stored state of a branch that is not current.
#[derive(Clone, Debug)]
pub struct SavedRun {
    /// The branch's run.
    pub run: Run,
    /// The scenario that the run was created from.
    pub source: ScenarioSource,
    /// Redo stack: the undone actions, most recently undone last.
    pub undone: Vec<RunAction>,
}

impl SavedRun {
    /// Creates a saved run with an empty redo stack.
    pub fn new(run: Run, source: ScenarioSource) -> SavedRun {
        SavedRun {
            run,
            source,
            undone: Vec::new(),
        }
    }
}

/// The point at which a branch diverges from its parent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Fork {
    /// ID of the parent branch.
    pub parent: u32,
    /// Number of events shared with the parent.
    pub moment: u64,
}

/// A branch, with stored state of type `R`.
#[derive(Clone, Debug)]
pub struct Branch<R> {
    /// Unique ID, never reused within a tree.
    pub id: u32,
    /// Display name. Empty for the original branch until the user renames it.
    pub name: String,
    /// The fork point, or `None` for a root.
    pub fork: Option<Fork>,
    /// The stored state, or `None` while this is the current branch.
    pub stored: Option<R>,
}

/// A tree of branches, exactly one of which is current.
///
/// ```
/// use raftworks_view::app::branches::BranchTree;
///
/// let mut tree = BranchTree::new("original");
/// let branch = tree.fork("crash 1".to_owned(), 100, "first run");
/// assert_eq!(tree.current(), branch);
///
/// // Switching stores the current run and hands back the other one.
/// assert_eq!(tree.switch(0, "second run"), Ok("first run"));
/// ```
#[derive(Clone, Debug)]
pub struct BranchTree<R> {
    /// The branches, oldest first.
    branches: Vec<Branch<R>>,
    /// The ID of the one branch whose `stored` is `None`.
    current: u32,
    next_id: u32,
}

impl<R> BranchTree<R> {
    /// Creates a tree with a single branch, which has ID 0 and is current.
    pub fn new(name: &str) -> BranchTree<R> {
        BranchTree {
            branches: vec![Branch {
                id: 0,
                name: name.to_owned(),
                fork: None,
                stored: None,
            }],
            current: 0,
            next_id: 1,
        }
    }

    /// Returns all branches, oldest first.
    pub fn branches(&self) -> &[Branch<R>] {
        &self.branches
    }

    /// Returns the ID of the current branch.
    pub fn current(&self) -> u32 {
        self.current
    }

    /// Returns the branch with this ID, if it exists.
    pub fn get(&self, id: u32) -> Option<&Branch<R>> {
        self.branches.iter().find(|branch| branch.id == id)
    }

    fn get_mut(&mut self, id: u32) -> Option<&mut Branch<R>> {
        self.branches.iter_mut().find(|branch| branch.id == id)
    }

    /// Forks the current branch after `moment` events, makes the new branch current and returns its
    /// ID. `stored` becomes the parent's stored state.
    pub fn fork(&mut self, name: String, moment: u64, stored: R) -> u32 {
        let parent = self.current;
        self.store_current(stored);

        let id = self.next_id;
        self.next_id += 1;
        self.branches.push(Branch {
            id,
            name,
            fork: Some(Fork { parent, moment }),
            stored: None,
        });
        self.current = id;

        if self.branches.len() > MAX_BRANCHES {
            let oldest = self
                .branches
                .iter()
                .map(|branch| branch.id)
                .find(|&other| other != parent && other != id);
            if let Some(oldest) = oldest {
                self.remove(oldest);
            }
        }
        id
    }

    /// Makes branch `id` current and returns its state. `active` is stored in the previously
    /// current branch.
    ///
    /// # Errors
    ///
    /// Returns `active` and changes nothing if the branch does not exist or is already current.
    pub fn switch(&mut self, id: u32, active: R) -> Result<R, R> {
        let Some(taken) = self.get_mut(id).and_then(|branch| branch.stored.take()) else {
            return Err(active);
        };

        self.store_current(active);
        self.current = id;
        Ok(taken)
    }

    fn store_current(&mut self, stored: R) {
        if let Some(branch) = self.get_mut(self.current) {
            branch.stored = Some(stored);
        }
    }

    /// Removes a branch and attaches its children to its parent. Does nothing for the current
    /// branch.
    pub fn remove(&mut self, id: u32) {
        if id == self.current {
            return;
        }

        let fork = self.get(id).and_then(|branch| branch.fork);
        self.branches.retain(|branch| branch.id != id);

        // A child shares with its grandparent only the events before both forks.
        for branch in &mut self.branches {
            if let Some(child) = branch.fork
                && child.parent == id
            {
                branch.fork = fork.map(|fork| Fork {
                    parent: fork.parent,
                    moment: fork.moment.min(child.moment),
                });
            }
        }
    }

    /// Returns the number of ancestors of a branch.
    pub fn depth(&self, id: u32) -> usize {
        let mut depth = 0;
        let mut ancestor = self.get(id);
        // The bound ends the loop even if a restored tree has a cycle.
        while let Some(fork) = ancestor.and_then(|branch| branch.fork)
            && depth < MAX_BRANCHES
        {
            depth += 1;
            ancestor = self.get(fork.parent);
        }
        depth
    }
}

/// Returns a label saying that a branch forked from the branch `name` at `time_us`.
pub fn fork_label(name: &str, time_us: u64) -> String {
    t!("branch-forked", name, time = time(time_us))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fork_and_switch_preserve_stored_runs() {
        let mut tree = BranchTree::new("original");
        let one = tree.fork("crash 1".to_owned(), 100, "the first run");
        assert_eq!((tree.current(), tree.branches().len()), (one, 2));
        assert_eq!(tree.get(0).unwrap().stored, Some("the first run"));

        assert_eq!(tree.switch(0, "the crashed run"), Ok("the first run"));
        let two = tree.fork("crash 2".to_owned(), 50, "the first run again");
        assert_eq!(
            tree.get(two).unwrap().fork,
            Some(Fork {
                parent: 0,
                moment: 50
            })
        );
        assert_eq!(tree.get(one).unwrap().stored, Some("the crashed run"));

        assert_eq!(tree.switch(9, "lost?"), Err("lost?"), "nothing is lost");
        assert_eq!(
            tree.switch(two, "lost?"),
            Err("lost?"),
            "the branch is already current"
        );
    }

    #[test]
    fn removing_a_branch_reparents_its_children() {
        let mut tree = BranchTree::new("original");
        let one = tree.fork("one".to_owned(), 100, ());
        let two = tree.fork("two".to_owned(), 300, ());
        let three = tree.fork("three".to_owned(), 400, ());
        assert_eq!((tree.depth(0), tree.depth(three)), (0, 3));

        tree.remove(one);
        assert_eq!(
            tree.get(two).unwrap().fork,
            Some(Fork {
                parent: 0,
                moment: 100
            })
        );

        tree.remove(three);
        assert!(tree.get(three).is_some(), "the current branch stays");

        tree.remove(0);
        assert_eq!(tree.get(two).unwrap().fork, None);
        assert_eq!(tree.depth(three), 1);
    }

    #[test]
    fn branch_count_is_bounded() {
        let mut tree = BranchTree::new("original");
        for number in 0..100 {
            tree.fork(format!("branch {number}"), number, number);
        }
        assert_eq!(tree.branches().len(), MAX_BRANCHES);
        let unstored = tree
            .branches()
            .iter()
            .filter(|branch| branch.stored.is_none());
        assert_eq!(unstored.count(), 1);
    }
}
