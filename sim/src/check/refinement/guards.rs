//! Checks whether the Raft specification allows a change to a server's state. Each condition is
//! called a guard. For example, a candidate may become leader only if it has votes from a quorum.

use raftworks_core::{Body, Configuration, Entry, Index, Members, Message, Role, ServerId, Term};

use super::{AbstractState, UnjustifiedChange};
use crate::net::message::Packet;
use crate::node::command::Command;
use crate::node::host::Host;
use crate::world::event::{Event, EventKind};

fn message_of(event: &Event) -> Option<&Message<Command>> {
    match &event.kind {
        EventKind::Delivered {
            packet: Some(Packet::Raft(message)),
            ..
        } => Some(message),
        _ => None,
    }
}

/// Returns the votes that the server has received in its current term, including any in this event.
pub(super) fn votes(old: &AbstractState, new: &AbstractState, event: &Event) -> Vec<ServerId> {
    let mut votes = if new.term() == old.term() && new.incarnation == old.incarnation {
        old.votes.clone()
    } else {
        Vec::new()
    };
    if let Some(message) = message_of(event)
        && matches!(message.body, Body::RequestVoteReply { granted: true })
        && message.term == new.term()
    {
        votes.push(message.from);
    }
    votes
}

/// Returns the first state change that the event does not justify, if any.
pub(super) fn find_unjustified_change(
    old: &AbstractState,
    new: &AbstractState,
    host: &Host,
    event: &Event,
) -> Option<UnjustifiedChange> {
    if (old.up, old.incarnation) != (new.up, new.incarnation) || !new.up {
        return (!restart_allowed(new, host)).then_some(UnjustifiedChange::Restart);
    }
    let message = message_of(event);
    // `UpdateTerm`, unless the server ignored the message because it has a live leader.
    let raised = message.map(|message| message.term);
    let raised = raised.filter(|&term| term > old.term() && new.term() >= term);
    let term = raised.unwrap_or(old.term());
    let timed_out = new.term() == Term(term.0 + 1);
    let guards = [
        (
            UnjustifiedChange::Term,
            new.term() == term || (timed_out && may_time_out(old, new, host, event)),
        ),
        (
            UnjustifiedChange::Vote,
            vote_allowed(old, new, timed_out, message),
        ),
        (
            UnjustifiedChange::Role,
            role_allowed(old, new, timed_out, host, event),
        ),
        (UnjustifiedChange::Log, log_allowed(old, new, message)),
        (
            UnjustifiedChange::Commit,
            commit_allowed(old, new, host, message),
        ),
        (
            UnjustifiedChange::Applied,
            old.applied <= new.applied && new.applied <= new.commit,
        ),
    ];
    let violated = guards.into_iter().find(|(_, holds)| !holds);
    violated.map(|(change, _)| change)
}

/// `Restart`: only persisted state survives.
fn restart_allowed(new: &AbstractState, host: &Host) -> bool {
    let disk = host.disk();
    let covered = disk.snapshot().map_or(Index::ZERO, |s| s.last.index);
    new.hard_state == disk.hard_state()
        && new.role == Role::Follower
        && new.commit == covered.max(disk.applied())
        && new.applied <= new.commit
        && new.log.len() as u64 >= covered.0
}

/// Returns whether a timer fired, or an action may have forced a timeout.
fn timer_fired(event: &Event) -> bool {
    match &event.kind {
        EventKind::DeadlinePassed { .. } => true,
        EventKind::Acted { skipped, .. } => skipped.is_none(),
        _ => false,
    }
}

/// `Timeout`: a non-leader starts an election and votes for itself, triggered by a timer,
/// `TimeoutNow` or a pre-vote.
fn may_time_out(old: &AbstractState, new: &AbstractState, host: &Host, event: &Event) -> bool {
    let triggered_by_message = message_of(event).is_some_and(|message| {
        matches!(
            message.body,
            Body::TimeoutNow | Body::RequestPreVoteReply { granted: true, .. }
        )
    });
    let reason = triggered_by_message || timer_fired(event);
    let was_leader = old.role == Role::Leader && new.term() == Term(old.term().0 + 1);
    reason
        && !was_leader
        && new.hard_state.voted_for == Some(host.id())
        && matches!(new.role, Role::Candidate | Role::Leader)
}

/// `HandleRequestVoteRequest`: a server votes once per term, for a requesting candidate whose log
/// is at least as up to date.
fn vote_allowed(
    old: &AbstractState,
    new: &AbstractState,
    timed_out: bool,
    message: Option<&Message<Command>>,
) -> bool {
    let before = old
        .hard_state
        .voted_for
        .filter(|_| old.term() == new.term());
    if timed_out || new.hard_state.voted_for == before {
        return true;
    }
    let Some(message) = message else { return false };
    let Body::RequestVote { last, .. } = &message.body else {
        return false;
    };
    let own_last = (
        old.log.last().copied().unwrap_or_default(),
        old.log.len() as u64,
    );
    before.is_none()
        && message.term == new.term()
        && new.hard_state.voted_for == Some(message.from)
        && (last.term, last.index.0) >= own_last
}

fn role_allowed(
    old: &AbstractState,
    new: &AbstractState,
    timed_out: bool,
    host: &Host,
    event: &Event,
) -> bool {
    let same_term = old.term() == new.term();
    if same_term && old.role == new.role {
        return true;
    }
    let message = message_of(event).map(|message| (message.term, &message.body));
    let from_leader = message.is_some_and(|(term, body)| {
        let leads = matches!(
            body,
            Body::AppendEntries { .. } | Body::InstallSnapshot { .. }
        );
        leads && term == new.term()
    });
    match new.role {
        Role::Leader => may_become_leader(old, new, timed_out, host),
        Role::Candidate => timed_out,
        Role::PreCandidate => same_term && timer_fired(event),
        Role::Follower if !same_term || from_leader => true,
        // A leader may step down when it has lost its quorum or is no longer a voter.
        Role::Follower if old.role == Role::Leader => {
            let deadline = matches!(event.kind, EventKind::DeadlinePassed { .. });
            deadline || !host.node().configuration().is_voter(host.id())
        }
        Role::Follower => false,
    }
}

/// `BecomeLeader`: a candidate has votes from a quorum. Its own vote counts only once persisted.
fn may_become_leader(
    old: &AbstractState,
    new: &AbstractState,
    timed_out: bool,
    host: &Host,
) -> bool {
    let me = host.id();
    let self_voted = host.disk().hard_state() == new.hard_state;
    let voted = |id: ServerId| (id == me && self_voted) || new.votes.contains(&id);
    let candidate = old.role == Role::Candidate && old.term() == new.term();
    (candidate || timed_out) && has_quorum(host.node().configuration(), &voted, true)
}

fn has_quorum(
    configuration: &Configuration,
    has: &impl Fn(ServerId) -> bool,
    election: bool,
) -> bool {
    let quorum = |members: &Members| {
        let count = members.voters().iter().filter(|&&id| has(id)).count();
        let quorums = members.quorums();
        let needed = if election {
            quorums.election
        } else {
            quorums.commit
        };
        count >= needed
    };
    let sets = configuration.members().into_iter();
    let mut sets = sets.chain(configuration.outgoing());
    configuration.members().is_some() && sets.all(quorum)
}

/// Returns whether `ClientRequest`, `HandleAppendEntriesRequest` or a snapshot justifies the new
/// log.
fn log_allowed(
    old: &AbstractState,
    new: &AbstractState,
    message: Option<&Message<Command>>,
) -> bool {
    let current = message.filter(|message| message.term == new.term());
    match current.map(|message| &message.body) {
        Some(Body::AppendEntries {
            previous, entries, ..
        }) => {
            let covered = previous.index < old.base;
            let matches = covered || old.term_at(previous.index) == Some(previous.term);
            new.log
                == if matches {
                    log_after_append(old, entries)
                } else {
                    old.log.clone()
                }
        }
        Some(Body::InstallSnapshot { snapshot, .. }) if new.log != old.log => {
            let last = snapshot.last;
            let replaced = new.log.len() as u64 == last.index.0;
            replaced && new.term_at(last.index) == Some(last.term)
        }
        _ if new.role == Role::Leader => {
            let grown = new.log.get(old.log.len()..);
            grown.is_some_and(|appended| appended.iter().all(|&term| term == new.term()))
                && new.log.starts_with(&old.log)
        }
        // A leader may append entries and step down in the same event.
        _ if old.role == Role::Leader && old.term() == new.term() => new.log.starts_with(&old.log),
        _ => new.log == old.log,
    }
}

/// Returns the log after appending `entries` as in Figure 2: matching entries stay, and the log is
/// replaced from the first conflict onwards.
fn log_after_append(old: &AbstractState, entries: &[Entry<Command>]) -> Vec<Term> {
    let mut log = old.log.clone();
    for entry in entries.iter().filter(|entry| entry.index > old.base) {
        let offset = entry.index.0 as usize - 1;
        if log.get(offset) != Some(&entry.term) {
            log.truncate(offset);
            log.push(entry.term);
        }
    }
    log
}

/// Returns whether `AdvanceCommitIndex`, a message from the leader or a snapshot justifies the new
/// commit index.
fn commit_allowed(
    old: &AbstractState,
    new: &AbstractState,
    host: &Host,
    message: Option<&Message<Command>>,
) -> bool {
    if new.commit == old.commit {
        return true;
    }
    let grows = new.commit > old.commit && new.commit.0 <= new.log.len() as u64;
    let current = message.filter(|message| message.term == new.term());
    let reason = match current.map(|message| &message.body) {
        Some(Body::AppendEntries {
            previous,
            entries,
            commit,
            ..
        }) => {
            let verified = Index(previous.index.0 + entries.len() as u64);
            new.commit == verified.min(*commit)
        }
        Some(Body::InstallSnapshot { snapshot, .. }) => new.commit == snapshot.last.index,
        _ => {
            new.role != Role::Leader && old.role == Role::Leader || quorum_committed(old, new, host)
        }
    };
    grows && reason
}

/// Returns whether the leader's new commit index is an entry of its own term that a quorum has
/// stored (§5.4.2).
fn quorum_committed(old: &AbstractState, new: &AbstractState, host: &Host) -> bool {
    let node = host.node();
    let stores = |id: ServerId| {
        let follower = node.follower(id);
        let own = id == host.id() && node.stable_index() >= new.commit;
        own || follower.is_some_and(|follower| follower.match_index >= new.commit)
    };
    let configuration = node.configuration();
    // The commit may have used a joint configuration that the leader left in this same event.
    let joint = old.joint && !new.joint && node.configuration_index() > new.commit;
    let own_term = new.term_at(new.commit) == Some(new.term());
    own_term && new.role == Role::Leader && (joint || has_quorum(configuration, &stores, false))
}
