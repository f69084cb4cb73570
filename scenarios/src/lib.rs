//! The built-in scenario files of Raftworks, embedded as text.
//!
//! This is an internal crate. Its API is not stable.
//!
//! ```
//! let text = raftworks_builtin_scenarios::EXAMPLES.get("leader-crash").unwrap();
//! assert!(text.starts_with("title \"A leader crashes"));
//! ```

#![no_std]

mod tables {
    include!(concat!(env!("OUT_DIR"), "/tables.rs"));
}

/// The scenario files in one folder.
#[derive(Clone, Copy, Debug)]
pub struct Folder(&'static [(&'static str, &'static str)]);

/// Example scenarios, shown in the playground and the book.
pub const EXAMPLES: Folder = Folder(tables::EXAMPLES);
/// The chapters of the course.
pub const CHAPTERS: Folder = Folder(tables::CHAPTERS);
/// Puzzles with a goal and a par.
pub const CHALLENGES: Folder = Folder(tables::CHALLENGES);
/// For each Raft rule, a scenario that fails when the rule is disabled.
pub const RULES: Folder = Folder(tables::RULES);
/// Network and Byzantine attacks.
pub const ATTACKS: Folder = Folder(tables::ATTACKS);
/// Workloads that compare Raft with CRDTs.
pub const CRDT: Folder = Folder(tables::CRDT);

impl Folder {
    /// Returns the text of the file `NAME.raft`.
    pub fn get(self, name: &str) -> Option<&'static str> {
        let (_, text) = self.0.iter().find(|(other, _)| *other == name)?;
        Some(text)
    }

    /// Returns the file names, sorted and without the `.raft` extension.
    pub fn names(self) -> impl ExactSizeIterator<Item = &'static str> {
        self.0.iter().map(|(name, _)| *name)
    }
}
