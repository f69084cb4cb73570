//! The frame of the page: header, caption, transport, forms, dialogs.

use raftworks_sim::Rule;

use crate::t;

/// Says that this is not Raft, if it is not: how many rules are off, or ever were.
pub fn modified(off: &[Rule], ever_off: &[Rule]) -> Option<String> {
    let name = |rules: &[Rule]| match rules {
        [] => None,
        _ => Some(t!("page-rules", count = rules.len())),
    };
    let now = name(off).map(|rules| t!("page-without", rules));
    now.or_else(|| name(ever_off).map(|rules| t!("page-without-before", rules)))
}
