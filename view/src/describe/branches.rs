//! Branches, and the comparison of two.

use crate::i18n::time;
use crate::t;

/// The end of a log.
pub fn position(index: u64, term: u64) -> String {
    t!("branch-position", index, term)
}

/// The branch that is played, and how many there are.
pub fn branch_count(name: &str, count: usize) -> String {
    if count > 1 {
        t!("branch-count", name, count)
    } else {
        t!("branch-only", name)
    }
}

/// Where a branch left another.
pub fn branch_left(name: &str, time_us: u64) -> String {
    t!("branch-left", name, time = time(time_us))
}

/// The side that is played.
pub fn here(name: &str) -> String {
    t!("branch-here").to_owned() + name
}
