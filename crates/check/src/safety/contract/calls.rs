//! Makes calls on a copy of a server, most of them invalid, and checks their outcomes.

use std::sync::Arc;

use raftworks_core::{
    Body, Change, Config, Index, Message, Mode, Observer, Position, Server, ServerId, Snapshot,
    Term, Time, WriteId,
};
use raftworks_sim::{Command, Host};

use super::{Check, OUTSIDER, ROUND, append_noop, is_drained};

pub(super) const CALLS: [Check; 10] = [
    ("Server::advance", early_advance_is_harmless),
    ("Server::unload", unload_visits_applied_commands),
    ("Server::written", refuses_unissued_writes),
    ("Server::snapshot_taken", refuses_invalid_snapshots),
    ("Server::set_config", refuses_invalid_settings),
    ("Server::receive", refuses_malformed_messages),
    ("Server::change_configuration", refuses_invalid_changes),
    ("Change::SetAddress", set_address_changes_nothing_else),
    ("Server::transfer_leadership", refuses_invalid_transfers),
    ("Server::readmit", readmits_only_regressed_followers),
];

/// How far the check of `unload` starts before the last entry that is both applied and stable.
const UNLOAD_DISTANCE: u64 = 8;

/// Returns a copy of the host's server, and the latest time that was passed to it.
fn copy_of(host: &Host) -> (Server<Command, impl Observer>, Time) {
    let node = host.node().core();
    (node.server().clone(), node.latest_time())
}

fn early_advance_is_harmless(host: &Host) -> bool {
    let (mut server, now) = copy_of(host);
    let Some(deadline) = server.deadline() else {
        return true;
    };
    if deadline <= now {
        return true;
    }

    let before = (server.role(), server.term(), server.pending_reads());
    server.advance(Time(deadline.0 - 1));
    // A clock can also jump back.
    server.advance(Time(0));

    before == (server.role(), server.term(), server.pending_reads())
        && server.deadline() == Some(deadline)
        && (!is_drained(host) || server.poll().is_none())
}

fn unload_visits_applied_commands(host: &Host) -> bool {
    let node = host.node().core();
    let mut server = node.server().clone();
    let last = node.last_applied().min(node.stable_index());
    let first = Index(last.0.saturating_sub(UNLOAD_DISTANCE));

    let mut visited = Vec::new();
    let next = server.unload(first, |index, command| {
        visited.push((index, command.clone()));
    });

    let first_in_log = first.max(node.log().base().index.next());
    let commands = node
        .log()
        .range(first_in_log, last)
        .filter_map(|entry| Some((entry.index, entry.command()?.clone())));
    next == first_in_log.max(last.next()) && commands.eq(visited)
}

fn refuses_unissued_writes(host: &Host) -> bool {
    let (mut server, now) = copy_of(host);
    // Without a pending write, the host does not know the next ID, so use one far ahead.
    let next = host.disk().pending().last().map(|write| write.id.next());
    let unissued = [WriteId(0), next.unwrap_or(WriteId(u64::MAX))];
    unissued
        .into_iter()
        .all(|id| server.written(now, id).is_err() && server.written_up_to(now, id).is_err())
}

fn refuses_invalid_snapshots(host: &Host) -> bool {
    let mut server = host.node().core().server().clone();
    let covered = server
        .snapshot()
        .map_or(Index::ZERO, |snapshot| snapshot.last.index);
    let invalid = [covered, server.last_applied().next()];
    invalid
        .into_iter()
        .all(|index| server.snapshot_taken(index, 1).is_err())
}

fn refuses_invalid_settings(host: &Host) -> bool {
    let mistakes: [fn(&mut Config); 7] = [
        |config| config.id.0 += 1,
        |config| config.id.0 = 0,
        |config| config.election_timeout_max_us = config.election_timeout_min_us - 1,
        |config| config.heartbeat_interval_us = 0,
        |config| config.heartbeat_interval_us = config.election_timeout_min_us,
        |config| (config.lease_reads, config.leader_stickiness) = (true, false),
        |config| config.max_entries_per_message = 0,
    ];

    let mut server = host.node().core().server().clone();
    mistakes.into_iter().all(|make_invalid| {
        let mut config = server.config().clone();
        make_invalid(&mut config);
        server.set_config(config).is_err() && server.config() == host.node().config()
    })
}

fn refuses_malformed_messages(host: &Host) -> bool {
    let (mut server, now) = copy_of(host);
    let before = (server.term(), server.log().last());
    malformed_messages(host).into_iter().all(|message| {
        server.receive(now, message).is_err() && (server.term(), server.log().last()) == before
    })
}

/// Returns messages for the host's server that no correct server would send.
fn malformed_messages(host: &Host) -> Vec<Message<Command>> {
    let node = host.node().core();
    let last = node.log().last();
    let commit = node.commit_index();
    let next_term = Term(node.term().0 + 1);

    // The current leader, so that only the contents are at fault, or else any other server.
    let from = match node.leader() {
        Some(leader) if leader != host.id() => leader,
        _ => ServerId(host.id().0 + 1),
    };
    let message = |term, body| Message {
        from,
        to: host.id(),
        term,
        body,
    };
    let append = |previous, index, term| {
        message(
            next_term,
            append_noop(previous, Position { term, index }, commit),
        )
    };

    let valid = append(last, last.index.next(), next_term);
    let [ends_early, beyond_end] = malformed_chunks(host, from, next_term);
    let mut malformed = vec![
        Message {
            to: from,
            ..valid.clone()
        },
        Message {
            from: host.id(),
            ..valid.clone()
        },
        Message {
            term: Term(0),
            ..valid
        },
        // An entry that leaves a gap, and one from a later term than its leader's.
        append(last, last.index.plus(2), next_term),
        append(last, last.index.next(), Term(next_term.0 + 1)),
        message(next_term, ends_early),
        message(next_term, beyond_end),
    ];

    // No leader overwrites a committed entry (§5.4).
    if commit > Index::ZERO
        && let Some(term) = node.log().term_at(commit.previous())
    {
        let index = commit.previous();
        malformed.push(append(Position { term, index }, commit, next_term));
    }

    // No follower acknowledges more entries than its leader has, and a term has only one leader
    // (§5.2).
    if node.is_leader() {
        let match_index = last.index.next();
        let body = Body::AppendEntriesAccepted {
            match_index,
            round: ROUND,
        };
        malformed.push(message(node.term(), body));
        malformed.push(message(node.term(), Body::TimeoutNow));
    }
    malformed
}

/// Returns two invalid chunks of a snapshot from `leader`: a final one that ends too early, and one
/// that lies beyond the end.
fn malformed_chunks(host: &Host, leader: ServerId, term: Term) -> [Body<Command>; 2] {
    let node = host.node().core();
    let size_bytes = 2;
    let snapshot = Arc::new(Snapshot {
        last: Position {
            term,
            index: node.log().last().index.next(),
        },
        configuration: Arc::new(node.configuration().clone()),
        taken_by: leader,
        size_bytes,
    });

    let chunk = |offset, done| Body::InstallSnapshot {
        snapshot: Arc::clone(&snapshot),
        offset,
        data: vec![0],
        done,
        round: ROUND,
    };
    [chunk(0, true), chunk(size_bytes, false)]
}

fn refuses_invalid_changes(host: &Host) -> bool {
    let (mut server, now) = copy_of(host);
    // A leader must refuse a change without effect, and any other server even a valid one.
    let change = if server.is_leader() {
        Change::Remove(OUTSIDER)
    } else {
        Change::AddLearner(OUTSIDER)
    };
    server.change_configuration(now, change).is_err()
}

fn set_address_changes_nothing_else(host: &Host) -> bool {
    let (mut server, now) = copy_of(host);
    let address = Arc::<str>::from("host:1");
    let change = Change::SetAddress(host.id(), Arc::clone(&address));
    let result = server.change_configuration(now, change);
    if result.is_err() {
        // A refusal, as from a follower, leaves no new configuration to compare.
        return true;
    }

    let old = host.node().configuration().members().cloned();
    let expected = old.map(|members| members.with_address(host.id(), Arc::clone(&address)));
    let new = server.configuration();
    new.members() == expected.as_ref() && new.address(host.id()) == Some(&address)
}

fn refuses_invalid_transfers(host: &Host) -> bool {
    let (mut server, now) = copy_of(host);
    let configuration = host.node().configuration();
    let mut targets = configuration.all();
    targets.retain(|&id| !configuration.is_voter(id));
    targets.extend([host.id(), OUTSIDER]);
    targets
        .into_iter()
        .all(|id| server.transfer_leadership(now, id).is_err())
}

fn readmits_only_regressed_followers(host: &Host) -> bool {
    let mut server = host.node().core().server().clone();
    host.node()
        .followers()
        .all(|follower| server.readmit(follower.id) == (follower.mode == Mode::Regressed))
}
