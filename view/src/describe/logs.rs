//! The logs, and the journey of an entry.

use crate::panels::entry_replication::EntryStatus;
use crate::t;

/// No value.
pub const NO_VALUE: &str = "–";

/// An entry by its place and what it carries.
pub fn entry_title(index: u64, term: u64, what: &str) -> String {
    t!("log-entry-title", index, term, payload = what)
}

/// What a server has of an entry, when it is not known since when.
pub fn stand(stand: EntryStatus) -> String {
    match stand {
        EntryStatus::Durable => t!("log-from-the-beginning").to_owned(),
        EntryStatus::InMemory => t!("log-in-memory").to_owned(),
        EntryStatus::Conflicting(term) => t!("log-of-term", term),
        EntryStatus::Absent => NO_VALUE.to_owned(),
    }
}

/// How far a log is, and how far the leader believes it to be.
pub fn log_reached([commit, applied, last]: [u64; 3], known: Option<[u64; 2]>) -> String {
    let own = t!("log-progress", commit, applied, last);
    match known {
        Some([matches, next]) => t!(
            "log-at-the-leader",
            progress = own,
            match_index = matches,
            next_index = next
        ),
        None => own,
    }
}
