//! Writes the text that tells the user how many servers are down and how many more can
//! fail.

use raftworks_sim::ServerId;
use raftworks_view::describe::{capitalize, number_word, servers};

use crate::t;

/// Says how many servers are down, or returns `None` if all are running.
pub fn servers_down(count: usize) -> Option<String> {
    match count {
        0 => None,
        1 => Some(t!("quorum-one-down").to_owned()),
        _ => Some(capitalize(&t!(
            "quorum-many-down",
            off = number_word(count)
        ))),
    }
}

/// Describes the fault tolerance of a cluster in which `down` of the `voters` have failed and
/// `remaining` more failures are tolerated. If no more are, it names the `critical` servers.
pub fn fault_tolerance(
    voters: usize,
    down: usize,
    remaining: usize,
    critical: &[ServerId],
) -> String {
    match (remaining, down) {
        (1, 0) => t!("quorum-tolerates-one", voters = number_word(voters)),
        (1.., 0) => t!(
            "quorum-tolerates-many",
            more = number_word(remaining),
            voters = number_word(voters)
        ),
        (1, _) => t!("quorum-one-more").to_owned(),
        (1.., _) => t!("quorum-more", more = number_word(remaining)),
        (0, 0) if critical.len() == voters => t!("quorum-all-are-needed").to_owned(),
        _ if critical.len() == voters - down => t!("quorum-each-is-needed").to_owned(),
        _ if critical.len() == 1 => t!("quorum-is-needed", servers = servers(critical)),
        _ => t!("quorum-are-needed", servers = servers(critical)),
    }
}
