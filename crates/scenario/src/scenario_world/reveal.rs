//! Reveals hidden log entries once a decision depends on them.
//!
//! A scenario hides the parts that its own story does not need, but the user can leave that story.
//! For example, two logs that differ only in a hidden no-op look equal, and yet one server refuses
//! the other because its "log is behind".

use raftworks_sim::{AppendRefusal, Host, Index, Note, Payload, ServerId, VoteRefusal};

use super::ScenarioWorld;
use crate::Details;

impl ScenarioWorld {
    /// Returns whether `note` is the refusal of a follower that lacks only a hidden no-op. That is
    /// a step in replicating the no-op, and is hidden like the other steps.
    pub fn lacks_hidden_noop(&self, note: Note) -> bool {
        let Note::AppendRefused {
            leader,
            reason: AppendRefusal::TooShort { probed, last },
        } = note
        else {
            return false;
        };
        !self.details().contains(Details::INDEXES)
            && probed == last.index.next()
            && is_noop(self, leader, probed)
    }
}

/// Returns the parts that are drawn already, and those that the latest event depends on.
pub(super) fn needed_details(world: &ScenarioWorld) -> Details {
    let mut details = world.details();
    let mut needs_noops =
        !world.overwritten_entries().is_empty() || world.hosts().iter().any(has_inherited_write);

    for &(server, note) in &world.event().notes {
        if world.lacks_hidden_noop(note) {
            continue;
        }
        if let Some(compared) = compared_entries(note) {
            details |= Details::LOGS;
            needs_noops |= is_noop(world, compared.peer, compared.peer_index)
                || is_noop(world, server, compared.own_index);
        } else if let Note::CommitWithheld { .. } = note {
            details |= Details::LOGS;
            needs_noops = true;
        }
    }

    if needs_noops && details.contains(Details::LOGS) {
        details |= Details::INDEXES;
    }
    details
}

/// The two entries on which a server has based a refusal.
struct ComparedEntries {
    /// The candidate or leader that was refused.
    peer: ServerId,
    peer_index: Index,
    own_index: Index,
}

fn compared_entries(note: Note) -> Option<ComparedEntries> {
    match note {
        Note::VoteRefused {
            candidate: peer,
            reason: VoteRefusal::LogBehind { candidate, voter },
            ..
        }
        | Note::PreVoteRefused {
            candidate: peer,
            reason: VoteRefusal::LogBehind { candidate, voter },
            ..
        } => Some(ComparedEntries {
            peer,
            peer_index: candidate.index,
            own_index: voter.index,
        }),
        Note::AppendRefused {
            leader: peer,
            reason,
        } => {
            let index = match reason {
                AppendRefusal::TooShort { probed, .. } => probed,
                AppendRefusal::TermMismatch { leader, .. } => leader.index,
                AppendRefusal::StaleTerm { .. } => return None,
            };
            Some(ComparedEntries {
                peer,
                peer_index: index,
                own_index: index,
            })
        }
        _ => None,
    }
}

/// Returns whether `host` leads and has yet to commit a visible entry of an earlier term. With its
/// no-op hidden, the leader would seem to commit that entry by counting replicas, which Figure 8
/// forbids (§5.4.2).
fn has_inherited_write(host: &Host) -> bool {
    if !host.is_leader() {
        return false;
    }

    let log = host.node().log();
    log.range(host.committed().next(), log.last().index)
        .find(|entry| !matches!(entry.payload, Payload::Noop))
        .is_some_and(|entry| entry.term < host.node().term())
}

fn is_noop(world: &ScenarioWorld, server: ServerId, index: Index) -> bool {
    world
        .host(server)
        .and_then(|host| host.node().log().get(index))
        .is_some_and(|entry| matches!(entry.payload, Payload::Noop))
}
