//! Words the rows of Events, with a server's reason wherever the state shows that it holds.
//!
//! A server's own account is no evidence. With a rule disabled, it removes entries that conflict
//! with nothing, and a forged acknowledgment makes it count a replica that does not exist. Such an
//! event keeps its plain [sentence](describe::event_sentence), which says only what was done.

use raftworks_core::Rules;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Body, Command, CommitReason, EventKind, Host, Index, Message, Note, Packet, Position, Role,
    ServerId, SimNode, StepDownReason,
};

use crate::{describe, t};

/// Returns the text of the row for the latest event of `world`.
pub fn event_text(world: &ScenarioWorld) -> String {
    let Some(event) = world.last_event() else {
        return describe::initial_sentence().text;
    };

    let with_reason = match describe::main_note(event) {
        _ if event.is_external || event.tampering.is_some() => None,
        Some((server, note)) => decision_with_reason(world, *server, note),
        None => delivered(world).and_then(|message| delivery_with_reason(world, message)),
    };
    with_reason.unwrap_or_else(|| describe::event_sentence(event).text)
}

fn decision_with_reason(world: &ScenarioWorld, server: ServerId, note: &Note) -> Option<String> {
    let host = world.host(server)?;
    let text = match *note {
        Note::EntriesRemoved { first, last } => {
            let conflict = conflict(world, host)?;
            let entries = describe::entry_range(first.0, last.0);
            t!("reason-removed", server, entries, conflict)
        }
        Note::ConfigurationFellBack { index } => {
            let conflict = conflict(world, host)?;
            t!("reason-fell-back", server, index, conflict)
        }
        Note::CommitAdvanced { index, reason } if is_commit_justified(world, host) => {
            match reason {
                CommitReason::Majority => t!("reason-committed", server, index),
                CommitReason::LeaderSaid { leader } => {
                    t!("reason-learned-commit", server, leader, index)
                }
            }
        }
        Note::ConfigurationCommitted { index } if is_commit_justified(world, host) => {
            t!("reason-configuration-committed", server, index)
        }
        Note::MatchAdvanced {
            follower,
            match_index,
        } if shares_entry(host, node(world, follower)?, match_index) => {
            t!("reason-match-advanced", server, follower, match_index)
        }
        Note::VoteCounted {
            voter,
            votes,
            needed,
            ..
        } if voter == server && has_persisted_own_vote(host) => {
            t!("reason-own-vote", server, votes, needed)
        }
        Note::SteppedDown {
            was,
            reason: StepDownReason::HigherTerm { term, from },
        } if node(world, from)?.term() == term => {
            let role = describe::role_name(was);
            t!("reason-higher-term", server, role, sender = from, term)
        }
        _ => return None,
    };
    Some(text)
}

/// Says why a message has led to no decision.
fn delivery_with_reason(world: &ScenarioWorld, message: &Message<Command>) -> Option<String> {
    let (from, server) = (message.from, message.to);
    let receiver = node(world, server)?;

    if let Body::AppendEntries { entries, .. } = &message.body {
        let log = receiver.log();
        let has_all = entries
            .iter()
            .all(|entry| log.get(entry.index) == Some(entry));
        if entries.is_empty() || !has_all {
            return None;
        }
        return Some(t!("reason-has-entries", follower = server, leader = from));
    }

    let event = world.event();
    if !event.notes.is_empty() || !event.sent.is_empty() {
        return None;
    }
    match message.body {
        Body::RequestVoteReply { .. } | Body::AppendEntriesRejected { .. }
            if message.term < receiver.term() =>
        {
            Some(t!("reason-old-reply", from, server))
        }
        // A server that has voted for itself was a candidate in this term.
        Body::RequestVoteReply { .. }
            if receiver.role() != Role::Candidate && receiver.voted_for() == Some(server) =>
        {
            Some(t!("reason-late-vote", from, server))
        }
        _ => None,
    }
}

/// Names the conflict for which `host` has just removed entries, if there was one (§5.3).
fn conflict(world: &ScenarioWorld, host: &Host) -> Option<&'static str> {
    let first = world.event().notes.iter().find_map(|note| match note {
        (_, Note::EntriesRemoved { first, .. }) => Some(*first),
        _ => None,
    })?;
    let message = delivered(world)?;
    let Body::AppendEntries { entries, .. } = &message.body else {
        return None;
    };
    let received = entries.iter().find(|entry| entry.index == first)?;

    let mut overwritten = world.overwritten_entries().iter();
    let removed = overwritten.find(|old| old.server == host.id() && old.entry.index == first);
    let is_conflict = match removed {
        Some(removed) => removed.entry.term != received.term,
        // Only the last few entries are remembered. A correct server removes none without a conflict.
        None => host.node().config().disabled_rules == Rules::NONE,
    };
    if !is_conflict {
        return None;
    }

    // The message may come from a server that has been deposed since.
    let is_leaders_entry = node(world, message.from).is_some_and(|sender| {
        sender.is_leader()
            && sender.term() == host.node().term()
            && sender.log().get(first) == Some(received)
    });
    if is_leaders_entry {
        return Some(t!("reason-conflict"));
    }
    Some(t!("reason-conflict-with-message"))
}

/// Returns whether the commit index of `host` has just advanced for the reason that it gives.
fn is_commit_justified(world: &ScenarioWorld, host: &Host) -> bool {
    world.event().notes.iter().any(|(_, note)| match *note {
        Note::CommitAdvanced { index, reason } => match reason {
            CommitReason::Majority => has_enough_replicas(world, host, index),
            // A leader that commits without a quorum misleads its followers too.
            CommitReason::LeaderSaid { leader } => world.host(leader).is_some_and(|leader| {
                leader.node().commit_index() >= index
                    && shares_entry(host, leader.node(), index)
                    && world.violations().is_empty()
            }),
        },
        _ => false,
    })
}

/// Returns whether the entry at `index` is from the term of `leader`, and a quorum of the servers
/// that it counts has persisted that entry (§5.4.2).
fn has_enough_replicas(world: &ScenarioWorld, leader: &Host, index: Index) -> bool {
    let node = leader.node();
    let replicated = |id| {
        let is_counted = node
            .follower(id)
            .is_none_or(|follower| follower.match_index >= index);
        let is_stored = world.host(id).is_some_and(|host| {
            host.node().stable_index() >= index && shares_entry(leader, host.node(), index)
        });
        if is_counted && is_stored {
            index
        } else {
            Index::ZERO
        }
    };
    node.log().term_at(index) == Some(node.term())
        && node.configuration().quorum_index(replicated) >= index
}

/// Returns whether `other` has the entry that `host` has at `index`, in its log or its snapshot.
fn shares_entry(host: &Host, other: &SimNode, index: Index) -> bool {
    let log = host.node().log();
    if let (Some(own), Some(others)) = (log.get(index), other.log().get(index)) {
        return own == others;
    }
    log.term_at(index)
        .is_some_and(|term| other.log().contains(Position { term, index }))
}

fn has_persisted_own_vote(host: &Host) -> bool {
    let stored = host.disk().hard_state();
    stored.term == host.node().term() && stored.voted_for == Some(host.id())
}

fn node(world: &ScenarioWorld, id: ServerId) -> Option<&SimNode> {
    world.host(id).map(Host::node)
}

fn delivered(world: &ScenarioWorld) -> Option<&Message<Command>> {
    match &world.event().kind {
        EventKind::Delivered {
            packet: Some(Packet::Raft(message)),
            ..
        } => Some(message),
        _ => None,
    }
}
