//! What a player in somebody else's page shows, and what its reader may do there.

use crate::page::Panel;

/// What stands beside the words.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum View {
    /// The cluster.
    Picture,
    /// Its messages in time.
    Sequence,
    /// Its application with Raft and without: what such a scenario shows, unless told otherwise.
    Worlds,
    /// One of the panels.
    Panel(Panel),
}

/// The views that an embed can have, with the names that authors write.
pub const VIEWS: [(&str, View); 4] = [
    ("picture", View::Picture),
    ("logs", View::Panel(Panel::Logs)),
    ("sequence", View::Sequence),
    ("requests", View::Panel(Panel::Requests)),
];

/// What the reader may do.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Controls {
    /// Play, go through time, and act on the cluster.
    #[default]
    Full,
    /// Play, and go through time.
    Basic,
    /// Watch. The page around it has buttons of its own.
    None,
}

/// All of them, with the names that authors write.
pub const CONTROLS: [(&str, Controls); 3] = [
    ("full", Controls::Full),
    ("basic", Controls::Basic),
    ("none", Controls::None),
];

/// How a player is embedded.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Embedding {
    /// What it shows, from above.
    pub views: Vec<View>,
    /// What its reader may do.
    pub controls: Controls,
}

impl Default for Embedding {
    fn default() -> Embedding {
        Embedding {
            views: vec![View::Picture],
            controls: Controls::default(),
        }
    }
}

/// What this name stands for.
pub fn find<T: Copy>(all: &[(&str, T)], name: &str) -> Option<T> {
    let found = all.iter().find(|(known, _)| *known == name);
    found.map(|(_, one)| *one)
}
