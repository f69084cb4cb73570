//! Building blocks for sentences: number words, capitalization and lists of servers.

use raftworks_sim::ServerId;

use super::events::servers;
use crate::t;

/// Maximum number of servers that are listed individually.
const MOST_NAMED: usize = 4;

/// Formats a number for running text. Small numbers are spelled out.
pub fn number(number: usize) -> String {
    t!("format-number-word", count = number)
}

/// Capitalizes the first character of `text` if it is an ASCII letter.
pub fn capital(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().map(|letter| letter.to_ascii_uppercase());
    first.into_iter().chain(letters).collect()
}

/// Lists the servers by ID, or gives only their count if there are more than four.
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
