//! Keeps the alternative runs that arise when the user rewinds a simulation and does something
//! different. Each alternative is a *branch*, and together they form a tree.
//!
//! When the user rewinds and acts in the past, the run forks into a new branch, and the old future
//! is kept. The player owns the state of the current branch; the tree stores all the others.
//!
//! A branch that the user deletes is only hidden at first, so that the user can take it back.

pub mod list;

use raftworks_sim::Time;

use crate::i18n::time;
use crate::t;

/// Number of branches at which a tree [is full](BranchTree::is_full).
pub const MAX_BRANCHES: usize = 100;

/// The point at which a branch diverges from its parent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Fork {
    /// ID of the parent branch.
    pub parent: u32,
    /// Time of the first event that the branch does not share with its parent.
    pub time: Time,
}

/// A branch, with stored state of type `R`.
#[derive(Clone, Debug)]
pub struct Branch<R> {
    /// ID that is unique within the tree.
    pub id: u32,
    /// Display name, which is empty for the original branch.
    pub name: String,
    /// The fork point, or `None` for a root. The parent may have been removed.
    pub fork: Option<Fork>,
    /// The mark of a deleted branch that can be taken back. It is higher for later deletions.
    pub removal: Option<u32>,
    /// The stored state, or `None` while this is the current branch.
    pub stored: Option<R>,
}

/// A tree of branches, exactly one of which is current.
///
/// ```
/// use raftworks_sim::Time;
/// use raftworks_view::app::branches::BranchTree;
///
/// let mut tree = BranchTree::default();
/// let branch = tree.fork("crash 1".to_owned(), Time(100), "first run");
/// assert_eq!(tree.current(), branch);
///
/// // Switching stores the current run and hands back the other one.
/// assert_eq!(tree.switch(0, "second run"), Some("first run"));
/// ```
#[derive(Clone, Debug)]
pub struct BranchTree<R> {
    /// The branches, oldest first.
    branches: Vec<Branch<R>>,
    /// The ID of the one branch whose `stored` is `None`.
    current: u32,
}

impl<R> Default for BranchTree<R> {
    /// Creates a tree with a single branch, which has ID 0 and is current.
    fn default() -> BranchTree<R> {
        let original = Branch {
            id: 0,
            name: String::new(),
            fork: None,
            removal: None,
            stored: None,
        };
        BranchTree {
            branches: vec![original],
            current: 0,
        }
    }
}

impl<R> BranchTree<R> {
    /// Builds a tree from branches that all have their state, and returns it with the state of
    /// `current`. Returns `None` if they do not form a tree.
    pub fn from_branches(branches: Vec<Branch<R>>, current: u32) -> Option<(BranchTree<R>, R)> {
        let mut tree = BranchTree { branches, current };
        for (index, branch) in tree.branches.iter().enumerate() {
            // A parent is older than its children, so there is no cycle.
            let has_bad_parent = branch.fork.is_some_and(|fork| fork.parent >= branch.id);
            if has_bad_parent || tree.index_of(branch.id) != Some(index) {
                return None;
            }
        }

        let state = tree.take(current)?;
        Some((tree, state))
    }

    /// Returns the branches that have not been removed, oldest first.
    pub fn branches(&self) -> impl Iterator<Item = &Branch<R>> {
        self.branches
            .iter()
            .filter(|branch| branch.removal.is_none())
    }

    /// Returns all branches, including those that can be taken back.
    pub fn all(&self) -> &[Branch<R>] {
        &self.branches
    }

    /// Returns whether a further branch belongs in another tree.
    pub fn is_full(&self) -> bool {
        self.branches().count() >= MAX_BRANCHES
    }

    /// Returns the stored states of all branches but the current one.
    pub fn stored_mut(&mut self) -> impl Iterator<Item = &mut R> {
        let branches = self.branches.iter_mut();
        branches.filter_map(|branch| branch.stored.as_mut())
    }

    /// Returns the ID of the current branch.
    pub fn current(&self) -> u32 {
        self.current
    }

    /// Returns the branch with this ID, if it exists.
    pub fn get(&self, id: u32) -> Option<&Branch<R>> {
        self.branches.get(self.index_of(id)?)
    }

    /// Forks the current branch at `time`, makes the new branch current and returns its ID.
    /// `stored` becomes the parent's stored state.
    pub fn fork(&mut self, name: String, time: Time, stored: R) -> u32 {
        let parent = self.current;
        self.store_current(stored);

        let last_id = self.branches.iter().map(|branch| branch.id).max();
        self.current = last_id.unwrap_or_default() + 1;
        self.branches.push(Branch {
            id: self.current,
            name,
            fork: Some(Fork { parent, time }),
            removal: None,
            stored: None,
        });
        self.current
    }

    /// Makes branch `id` current and returns its state. `active` is stored in the previously
    /// current branch. Changes nothing if the branch is missing, removed or already current.
    pub fn switch(&mut self, id: u32, active: R) -> Option<R> {
        let taken = self.take(id)?;
        self.store_current(active);
        self.current = id;
        Some(taken)
    }

    /// Deletes a branch in a way that can be taken back. Does nothing for the current branch.
    pub fn delete(&mut self, id: u32) {
        let Some(index) = self.index_of(id).filter(|_| id != self.current) else {
            return;
        };
        let last = self.last_removed().and_then(|last| last.removal);
        let order = last.map_or(0, |last| last + 1);
        self.branches[index].removal = Some(order);

        // The user has been told of each deletion, and has let as many pass as the tree holds.
        let is_expired = |removal| removal + MAX_BRANCHES as u32 <= order;
        let mut branches = self.branches.iter();
        if let Some(expired) = branches.find(|branch| branch.removal.is_some_and(is_expired)) {
            self.forget(expired.id);
        }
    }

    /// Returns the most recently removed branch that can be taken back.
    pub fn last_removed(&self) -> Option<&Branch<R>> {
        let removed = self.branches.iter();
        removed
            .filter(|branch| branch.removal.is_some())
            .max_by_key(|branch| branch.removal)
    }

    /// Takes back the [last removal](BranchTree::last_removed).
    pub fn take_back(&mut self) {
        if let Some(index) = self.last_removed().and_then(|last| self.index_of(last.id)) {
            self.branches[index].removal = None;
        }
    }

    /// Makes all removals final.
    pub fn forget_removed(&mut self) {
        while let Some(last) = self.last_removed() {
            self.forget(last.id);
        }
    }

    /// Returns the point at which a branch left its nearest ancestor that has not been removed.
    pub fn visible_fork(&self, id: u32) -> Option<Fork> {
        let mut fork = self.get(id)?.fork?;
        loop {
            let parent = self.get(fork.parent)?;
            if parent.removal.is_none() {
                return Some(fork);
            }
            fork = fork.skipping_parent(parent.fork)?;
        }
    }

    /// Returns the number of ancestors of a branch.
    pub fn depth(&self, id: u32) -> usize {
        let forks =
            std::iter::successors(self.visible_fork(id), |fork| self.visible_fork(fork.parent));
        forks.count()
    }

    fn index_of(&self, id: u32) -> Option<usize> {
        self.branches.iter().position(|branch| branch.id == id)
    }

    fn take(&mut self, id: u32) -> Option<R> {
        let index = self.index_of(id)?;
        let branch = &mut self.branches[index];
        branch.stored.take_if(|_| branch.removal.is_none())
    }

    fn store_current(&mut self, stored: R) {
        if let Some(index) = self.index_of(self.current) {
            self.branches[index].stored = Some(stored);
        }
    }

    /// Drops a branch permanently, and attaches its children to its parent.
    fn forget(&mut self, id: u32) {
        let Some(index) = self.index_of(id) else {
            return;
        };
        let forgotten = self.branches.remove(index);
        for branch in &mut self.branches {
            if let Some(fork) = branch.fork
                && fork.parent == id
            {
                branch.fork = fork.skipping_parent(forgotten.fork);
            }
        }
    }
}

impl Fork {
    /// Returns the fork from the grandparent, with which a branch shares only the events before
    /// both forks.
    fn skipping_parent(self, parents_fork: Option<Fork>) -> Option<Fork> {
        let Fork { parent, time } = parents_fork?;
        let time = time.min(self.time);
        Some(Fork { parent, time })
    }
}

/// Returns a label saying that a branch forked from the branch `name` at `time_us`.
pub fn fork_label(name: &str, time_us: u64) -> String {
    t!("branch-forked", name, time = time(time_us))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids<R>(tree: &BranchTree<R>) -> Vec<u32> {
        tree.branches().map(|branch| branch.id).collect()
    }

    #[test]
    fn fork_and_switch_preserve_stored_runs() {
        let mut tree = BranchTree::default();
        let one = tree.fork("crash 1".to_owned(), Time(100), "the first run");
        assert_eq!((tree.current(), ids(&tree)), (one, vec![0, one]));

        assert_eq!(tree.switch(0, "the crashed run"), Some("the first run"));
        let two = tree.fork("crash 2".to_owned(), Time(50), "the first run again");
        let (parent, time) = (0, Time(50));
        assert_eq!(tree.visible_fork(two), Some(Fork { parent, time }));
        assert_eq!(tree.get(one).unwrap().stored, Some("the crashed run"));

        assert_eq!(tree.switch(9, "missing"), None);
        assert_eq!(tree.switch(two, "already current"), None);
        assert_eq!(tree.current(), two);
    }

    #[test]
    fn the_children_of_a_deleted_branch_move_up_until_it_is_taken_back() {
        let mut tree = BranchTree::default();
        let one = tree.fork("one".to_owned(), Time(100), ());
        let two = tree.fork("two".to_owned(), Time(300), ());
        let three = tree.fork("three".to_owned(), Time(400), ());
        assert_eq!((tree.depth(0), tree.depth(three)), (0, 3));
        let fork = |parent, time| Some(Fork { parent, time });

        tree.delete(one);
        assert_eq!(tree.visible_fork(two), fork(0, Time(100)));
        assert_eq!(tree.switch(one, ()), None);
        tree.take_back();
        assert_eq!(tree.visible_fork(two), fork(one, Time(300)));
        assert_eq!(ids(&tree), [0, one, two, three]);

        tree.delete(three);
        tree.delete(one);
        tree.forget_removed();
        tree.take_back();
        assert_eq!(ids(&tree), [0, two, three], "the current branch stays");
        assert_eq!(tree.visible_fork(two), fork(0, Time(100)));

        tree.delete(0);
        assert_eq!((tree.visible_fork(two), tree.depth(three)), (None, 1));
    }

    #[test]
    fn only_the_latest_deletions_can_be_taken_back() {
        let mut tree = BranchTree::default();
        for id in 0..3 * MAX_BRANCHES as u32 {
            tree.fork(String::new(), Time(0), ());
            tree.delete(id);
        }
        assert!(!tree.is_full());
        assert_eq!(tree.all().len(), MAX_BRANCHES + 1);
    }
}
