//! Who takes part, and how that changes.

use super::servers;
use crate::panels::members::MembersView;
use crate::t;

/// What governs now, in a sentence.
pub fn governs(view: &MembersView) -> String {
    let leader = match view.leader {
        Some(leader) => t!("members-leader-is-asked", leader),
        None => t!("members-nobody-is-asked").to_owned(),
    };
    if view.outgoing.is_empty() {
        let quorums = view.quorums;
        return t!(
            "members-quorums",
            election = quorums.election,
            commit = quorums.commit,
            leader
        );
    }
    t!("members-joint", servers = servers(&view.outgoing), leader)
}
