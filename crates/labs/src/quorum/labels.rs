//! Writes the text that tells the user how many servers are down and how many more can
//! fail.

use raftworks_sim::ServerId;
use raftworks_view::describe::{capitalize, number_word, servers};

use crate::t;

/// Describes the fault tolerance of a cluster in which `down` of the `voters` have failed and
/// `remaining` more failures are tolerated. If no more are, it names the `critical` servers.
pub fn fault_tolerance(
    voters: usize,
    down: usize,
    remaining: usize,
    critical: &[ServerId],
) -> String {
    let down_text = match down {
        0 => String::new(),
        1 => t!("quorum-one-down").to_owned(),
        _ => capitalize(&t!("quorum-many-down", off = number_word(down))),
    };
    let tolerance_text = match (remaining, down) {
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
    };
    [down_text, tolerance_text].join(" ").trim().to_owned()
}
