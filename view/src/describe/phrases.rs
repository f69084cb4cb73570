//! Building blocks for sentences: number words, capitalization and lists of servers.

use raftworks_sim::ServerId;

use super::events::servers;
use crate::t;

/// More servers than these are counted, and not named.
const MOST_NAMED: usize = 4;

/// A number within a sentence.
pub fn number(number: usize) -> String {
    t!("format-number-word", count = number)
}

/// A text as the beginning of a sentence.
pub fn capital(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().map(|letter| letter.to_ascii_uppercase());
    first.into_iter().chain(letters).collect()
}

/// Servers by their names, or only their number.
pub fn who(ids: &[ServerId]) -> String {
    if ids.len() <= MOST_NAMED {
        servers(ids)
    } else {
        t!("status-count", count = number(ids.len()))
    }
}

/// Formats a sentence whose subject is the servers `$ids`, in the singular or plural.
#[macro_export]
macro_rules! about_servers {
    ($ids:expr, $id:literal) => {{
        let ids: &[raftworks_sim::ServerId] = $ids;
        let servers = $crate::describe::who(ids);
        $crate::describe::capital(&$crate::t!($id, count = ids.len(), servers))
    }};
}
