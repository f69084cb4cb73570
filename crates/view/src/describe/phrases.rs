//! Building blocks for sentences: number words, capitalization and lists of servers.

use raftworks_sim::ServerId;

use super::participants::servers;
use crate::{server_names, t};

/// Maximum number of servers that are listed individually.
const MAX_LISTED: usize = 4;

/// Formats a number for running text. Small numbers are spelled out.
pub fn number_word(count: usize) -> String {
    t!("format-number-word", count)
}

/// Capitalizes the first character of `text` if it is an ASCII letter, and not part of a name.
pub fn capitalize(text: &str) -> String {
    if server_names::current().begin(text) {
        return text.to_owned();
    }
    let mut chars = text.chars();
    let first = chars.next().map(|letter| letter.to_ascii_uppercase());
    first.into_iter().chain(chars).collect()
}

/// Lists the servers by ID, or gives only their count if there are more than four.
pub fn servers_or_count(ids: &[ServerId]) -> String {
    if ids.len() <= MAX_LISTED {
        servers(ids)
    } else {
        t!("status-count", count = number_word(ids.len()))
    }
}

/// Formats a sentence whose subject is the servers `$ids`, in the singular or plural.
#[macro_export]
macro_rules! about_servers {
    ($ids:expr, $id:literal) => {{
        let ids: &[raftworks_sim::ServerId] = $ids;
        let servers = $crate::describe::servers_or_count(ids);
        $crate::describe::capitalize(&$crate::t!($id, count = ids.len(), servers))
    }};
}
