//! Serialization of the branch tree, so that it survives a page reload.
//!
//! The first line holds the ID of the current branch. Each further line holds one branch's metadata
//! and a share link to its run.

use form_urlencoded::Serializer;

use super::{Branch, Fork, MOST_BRANCHES, SavedRun, Tree};
use crate::link::{Link, decode, encode, pairs, value};

impl Tree<SavedRun> {
    /// Serializes all branches. `current_run` is the state of the current branch.
    pub fn save(&self, played: &SavedRun) -> String {
        let lines = self.branches.iter().map(|branch| {
            let mut place = Serializer::new(String::new());
            place.append_pair("branch", &branch.id.to_string());
            place.append_pair("name", &branch.name);
            if let Some(fork) = branch.fork {
                place.append_pair("of", &fork.of.to_string());
                place.append_pair("left", &fork.moment.to_string());
            }
            let SavedRun { run, source, .. } = branch.stored.as_ref().unwrap_or(played);
            let link = Link::to(run, source.clone(), run.world().now().0);
            [place.finish(), encode(&link)].join("&")
        });
        let lines: Vec<String> = lines.collect();
        format!("{}\n{}", self.current, lines.join("\n"))
    }

    /// Restores a tree written by [`save`](Self::save), replaying every branch except the current
    /// one.
    ///
    /// Returns `None` if `text` is malformed, or if the saved current branch has a different
    /// scenario or seed than `current_run`.
    pub fn read(text: &str, played: &SavedRun) -> Option<Tree<SavedRun>> {
        let (current, lines) = text.split_once('\n')?;
        let current = current.parse().ok()?;
        let mut branches: Vec<Branch<SavedRun>> = Vec::new();
        for line in lines.lines().take(MOST_BRANCHES) {
            let (pairs, link) = (pairs(line).ok()?, decode(line).ok()?);
            let number = |name| value(&pairs, name)?.parse::<u64>().ok();
            let id = u32::try_from(number("branch")?).ok()?;
            let stored = if id == current {
                let is_same = link.source == played.source && link.seed == played.run.seed();
                is_same.then_some(None)?
            } else {
                let run = link.run().ok()?;
                Some(SavedRun::new(run, link.source))
            };
            let fork = number("of").zip(number("left")).map(|(of, moment)| Fork {
                of: of as u32,
                moment,
            });
            branches.push(Branch {
                id,
                name: value(&pairs, "name")?.to_owned(),
                fork,
                stored,
            });
        }
        let played = branches.iter().filter(|branch| branch.stored.is_none());
        let next = branches.iter().map(|branch| branch.id).max()? + 1;
        (played.count() == 1).then_some(Tree {
            branches,
            current,
            next,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::Source;
    use crate::run_of;

    #[test]
    fn branches_are_the_same_when_the_page_was_loaded_anew() {
        let stored = |text: &str, until_us| {
            SavedRun::new(run_of(text, until_us), Source::Text(text.to_owned()))
        };
        let (three, five) = ("servers 3\nclient pause 20ms\n", "servers 5\n");
        let mut tree = Tree::new("");
        tree.fork("crash 1 & more".to_owned(), 100, stored(three, 900_000));
        tree.fork("other servers".to_owned(), 0, stored(three, 700_000));
        let played = stored(five, 500_000);
        let text = tree.save(&played);
        let read = Tree::read(&text, &played).unwrap();
        assert_eq!((read.current, read.next), (tree.current, tree.next));
        for (branch, before) in read.branches.iter().zip(&tree.branches) {
            assert_eq!((branch.id, &branch.name), (before.id, &before.name));
            assert_eq!(branch.fork, before.fork);
            let digest = |stored: &SavedRun| stored.run.world().digest();
            assert_eq!(
                branch.stored.as_ref().map(digest),
                before.stored.as_ref().map(digest)
            );
        }
        assert!(
            Tree::read(&text, &stored(three, 0)).is_none(),
            "another run"
        );
        for broken in [
            "",
            "2",
            "9\nbranch=1",
            &text.replace("branch=0", "branch=2"),
        ] {
            assert!(Tree::read(broken, &played).is_none(), "{broken}");
        }
    }
}
