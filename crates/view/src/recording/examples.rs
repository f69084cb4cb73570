//! The recordings that ship with the playground. Each shows a bug that has since been fixed.
//!
//! The files are in `docs/recordings/`, and are downloaded on demand.

use raftworks_scenario::recording::Recording;

use crate::t;

/// A built-in recording.
#[derive(Clone, Copy, Debug)]
pub struct Example {
    /// The name in links, which is also the stem of the file name.
    pub key: &'static str,
    /// The library and its version.
    pub name: &'static str,
    /// Returns a description of the bug.
    pub summary: fn() -> &'static str,
}

/// All built-in recordings.
pub const EXAMPLES: [Example; 2] = [
    Example {
        key: "noraft-0.4.0",
        name: "noraft 0.4.0",
        summary: || t!("recording-example-noraft"),
    },
    Example {
        key: "raft-io-0.5.0",
        name: "raft-io 0.5.0",
        summary: || t!("recording-example-raft-io"),
    },
];

/// Returns the example with this key.
pub fn find(key: &str) -> Option<Example> {
    EXAMPLES.into_iter().find(|example| example.key == key)
}

impl Example {
    /// Returns the file's path, relative to the playground and to the book's sources.
    pub fn path(self) -> String {
        format!("recordings/{}.{}", self.key, Recording::EXTENSION)
    }
}
