//! Localized description of a cluster's fault tolerance.

use raftworks_sim::ServerId;
use raftworks_view::describe::{capital, number, servers};

use crate::t;

/// Describes the fault tolerance of a cluster in which `down` of the `voters` have failed and
/// `remaining` more failures are tolerated. If no more are, it names the `critical` servers.
pub fn may_fail(voters: usize, off: usize, more: usize, needed: &[ServerId]) -> String {
    let is_off = match off {
        0 => String::new(),
        1 => t!("quorum-one-is-off").to_owned(),
        _ => capital(&t!("quorum-are-off", off = number(off))),
    };
    let then = match (more, off) {
        (1, 0) => t!("quorum-any-one-may-fail", voters = number(voters)),
        (1.., 0) => t!(
            "quorum-any-may-fail",
            more = number(more),
            voters = number(voters)
        ),
        (1, _) => t!("quorum-one-more").to_owned(),
        (1.., _) => t!("quorum-more", more = number(more)),
        (0, 0) if needed.len() == voters => t!("quorum-all-are-needed").to_owned(),
        _ if needed.len() == voters - off => t!("quorum-each-is-needed").to_owned(),
        _ if needed.len() == 1 => t!("quorum-is-needed", servers = servers(needed)),
        _ => t!("quorum-are-needed", servers = servers(needed)),
    };
    [is_off, then].join(" ").trim().to_owned()
}
