//! Serializes the user's branches (the alternative runs created by rewinding and acting
//! differently), so that they survive a page reload.
//!
//! The first line holds the ID of the current branch. Each further line holds one branch's metadata
//! and a share link to its run. The metadata are the ID (`branch`), the `name` and, except for a
//! root, the parent's ID (`of`) and the number of events shared with the parent (`left`).

use form_urlencoded::Serializer;

use super::{Branch, BranchTree, Fork, MAX_BRANCHES, SavedRun};
use crate::app::share_link::{ShareLink, decode, encode, pairs, value};

/// Largest branch ID that is accepted on restore. Leaves room for the IDs of later branches.
const MAX_SAVED_ID: u32 = u32::MAX / 2;

impl BranchTree<SavedRun> {
    /// Serializes all branches. `current_run` is the state of the current branch.
    pub fn save(&self, current_run: &SavedRun) -> String {
        let lines: Vec<String> = self
            .branches
            .iter()
            .map(|branch| save_branch(branch, current_run))
            .collect();
        format!("{}\n{}", self.current, lines.join("\n"))
    }

    /// Restores a tree written by [`save`](Self::save), replaying every branch except the current
    /// one.
    ///
    /// Returns `None` if `text` is malformed, or if the saved current branch has a different
    /// scenario or seed than `current_run`.
    pub fn restore(text: &str, current_run: &SavedRun) -> Option<BranchTree<SavedRun>> {
        let (current, lines) = text.split_once('\n')?;
        let current = current.parse().ok()?;
        let mut branches = Vec::new();
        for line in lines.lines().take(MAX_BRANCHES) {
            branches.push(restore_branch(line, current, current_run)?);
        }

        let last_id = branches.iter().map(|branch| branch.id).max()?;
        let current_count = branches
            .iter()
            .filter(|branch| branch.stored.is_none())
            .count();
        if last_id > MAX_SAVED_ID || current_count != 1 {
            return None;
        }

        Some(BranchTree {
            branches,
            current,
            next_id: last_id + 1,
        })
    }
}

fn save_branch(branch: &Branch<SavedRun>, current_run: &SavedRun) -> String {
    let mut metadata = Serializer::new(String::new());
    metadata.append_pair("branch", &branch.id.to_string());
    metadata.append_pair("name", &branch.name);
    if let Some(fork) = branch.fork {
        metadata.append_pair("of", &fork.parent.to_string());
        metadata.append_pair("left", &fork.moment.to_string());
    }

    let SavedRun { run, source, .. } = branch.stored.as_ref().unwrap_or(current_run);
    let link = ShareLink::from_run(run, source.clone(), run.world().now().0);
    [metadata.finish(), encode(&link)].join("&")
}

fn restore_branch(line: &str, current: u32, current_run: &SavedRun) -> Option<Branch<SavedRun>> {
    let pairs = pairs(line).ok()?;
    let link = decode(line).ok()?;
    let number = |name| value(&pairs, name)?.parse::<u64>().ok();
    let id = u32::try_from(number("branch")?).ok()?;

    let stored = if id == current {
        if link.source != current_run.source || link.seed != current_run.run.seed() {
            return None;
        }
        None
    } else {
        let run = link.run().ok()?;
        Some(SavedRun::new(run, link.source))
    };

    let fork = match (number("of"), number("left")) {
        (Some(parent), Some(moment)) => Some(Fork {
            parent: parent as u32,
            moment,
        }),
        _ => None,
    };
    Some(Branch {
        id,
        name: value(&pairs, "name")?.to_owned(),
        fork,
        stored,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::share_link::ScenarioSource;
    use crate::run_of;

    #[test]
    fn branches_round_trip_through_text() {
        let stored = |text: &str, until_us| {
            SavedRun::new(
                run_of(text, until_us),
                ScenarioSource::Text(text.to_owned()),
            )
        };
        let (three, five) = ("servers 3\nclient pause 20ms\n", "servers 5\n");
        let mut tree = BranchTree::new("");
        tree.fork("crash 1 & more".to_owned(), 100, stored(three, 900_000));
        tree.fork("other servers".to_owned(), 0, stored(three, 700_000));
        let active = stored(five, 500_000);

        let text = tree.save(&active);
        let restored = BranchTree::restore(&text, &active).unwrap();
        assert_eq!(
            (restored.current, restored.next_id),
            (tree.current, tree.next_id)
        );
        for (branch, before) in restored.branches.iter().zip(&tree.branches) {
            assert_eq!((branch.id, &branch.name), (before.id, &before.name));
            assert_eq!(branch.fork, before.fork);
            let digest = |stored: &SavedRun| stored.run.world().digest();
            assert_eq!(
                branch.stored.as_ref().map(digest),
                before.stored.as_ref().map(digest)
            );
        }
        assert!(
            BranchTree::restore(&text, &stored(three, 0)).is_none(),
            "restored onto a different run"
        );

        for invalid in [
            "",
            "2",
            "9\nbranch=1",
            // Two branches claim to be the current one.
            &text.replace("branch=0", "branch=2"),
            // At `u32::MAX` and just below, later forks would run out of IDs.
            &text.replace("branch=0", "branch=4294967294"),
            &text.replace("branch=0", "branch=4294967295"),
        ] {
            assert!(BranchTree::restore(invalid, &active).is_none(), "{invalid}");
        }
    }
}
