//! What a reader can do, by name, and what people would type to find it.

use raftworks_sim::ServerId;

use crate::t;

/// The name of something, and what else people would call it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Named {
    /// Its name.
    pub name: &'static str,
    /// Other words for it, in small letters or as they are written.
    pub also: &'static str,
}

/// Looks up a [`Named`](crate::describe::Named) by message id.
#[macro_export]
macro_rules! command_name {
    ($id:literal) => {
        $crate::describe::Named {
            name: $crate::t!($id),
            also: $crate::t!(concat!($id, ".also")),
        }
    };
}

/// A write, on a button.
pub fn write_it(key: &str, value: &str) -> String {
    t!("command-write-it", key, value)
}

/// A read, on a button.
pub fn read_it(key: &str) -> String {
    t!("command-read-it", key)
}

/// The name of something that is done to a server, for a list in which others are, too.
pub fn to_server(name: &str, id: ServerId) -> String {
    t!("command-to-server", command = name, server = id)
}
