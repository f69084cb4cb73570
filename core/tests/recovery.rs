//! Crash recovery tests for taking, receiving and installing snapshots.
//!
//! A server is restarted from every disk state that a crash could leave. It must honor the messages
//! it has sent, keep the committed entries, and catch up with the leader.

use std::sync::Arc;

use raftworks_core::{
    Body, Config, Index, Position, Role, Round, Saved, ServerId, Snapshot, SnapshotError,
    SnapshotWrite, Term,
};

use crate::common::{Bytes, DiskWrite, Host, TestMessage, append, at, saved, voters};

/// The entry terms of the log that is eventually committed.
const HISTORY: [u64; 9] = [2, 2, 2, 3, 5, 5, 5, 5, 5];

fn term_at(index: Index) -> Term {
    let slot = (index.0 as usize).checked_sub(1);
    Term(slot.map_or(0, |slot| HISTORY[slot]))
}

fn part(last: Position, size: u64, offset: u64, bytes: u64) -> Body<Bytes> {
    Body::InstallSnapshot {
        snapshot: Arc::new(Snapshot {
            last,
            configuration: Arc::new(voters(3)),
            taken_by: ServerId(3),
            size_bytes: size,
        }),
        offset,
        data: vec![7; bytes as usize],
        done: offset + bytes == size,
        round: Round(0),
    }
}

enum Input {
    Receive(u64, u64, Body<Bytes>),
    TakeSnapshot(u64),
}

/// Returns the inputs to server 2: entries, a local snapshot, a received snapshot that replaces its
/// log, and one that its log already covers.
fn inputs() -> Vec<Input> {
    use Input::{Receive, TakeSnapshot};
    let (first, second) = (at(5, 6), at(5, 8));
    vec![
        Receive(1, 2, append(at(0, 0), &[2, 2, 2], 0)),
        Receive(1, 2, append(at(2, 3), &[], 3)),
        TakeSnapshot(3),
        // These entries conflict with the committed history.
        Receive(1, 4, append(at(2, 3), &[4, 4, 4], 3)),
        Receive(3, 5, part(first, 12, 0, 4)),
        Receive(3, 5, part(first, 12, 4, 4)),
        Receive(3, 5, part(first, 12, 4, 4)),
        Receive(3, 5, part(first, 12, 8, 4)),
        Receive(3, 5, append(first, &[5, 5], 7)),
        Receive(3, 5, part(second, 8, 0, 4)),
        Receive(3, 5, part(second, 8, 4, 4)),
        Receive(3, 5, append(second, &[5], 9)),
        TakeSnapshot(9),
    ]
}

/// Returns every partial form of `write`. Its parts take effect in order: the hard state, the
/// snapshot, the compaction, and then the entries one by one.
fn torn_writes(write: &DiskWrite) -> Vec<DiskWrite> {
    let mut parts = Vec::new();
    let mut part = DiskWrite {
        id: write.id,
        hard_state: write.hard_state,
        snapshot: None,
        compact: None,
        log: None,
    };
    parts.push(part.clone());

    // Installing the snapshot and discarding the log are separate steps.
    part.snapshot = match write.snapshot.as_deref() {
        Some(SnapshotWrite::Part {
            snapshot,
            installs: Some(_),
            ..
        }) => Some(Box::new(SnapshotWrite::Taken(Arc::clone(snapshot)))),
        _ => write.snapshot.clone(),
    };
    parts.push(part.clone());

    part.snapshot.clone_from(&write.snapshot);
    parts.push(part.clone());

    part.compact = write.compact;
    parts.push(part.clone());

    if let Some((first, entries)) = &write.log {
        for count in 0..=entries.len() {
            part.log = Some((*first, entries[..count].to_vec()));
            parts.push(part.clone());
        }
    }
    parts
}

fn crash_states(host: &Host) -> Vec<Saved<Bytes>> {
    let mut disk = host.disk.clone();
    let mut all = vec![disk.clone()];
    for write in &host.pending_writes {
        for part in torn_writes(write) {
            let mut after = disk.clone();
            part.apply(&mut after);
            all.push(after);
        }
        write.apply(&mut disk);
    }
    all
}

/// Returns whether the restarted `server` still honors a message that it sent before the crash.
fn honors(server: &crate::common::TestServer, message: &TestMessage) -> bool {
    if server.term() != message.term {
        return server.term() > message.term;
    }

    let snapshot = server
        .snapshot()
        .map_or(Index(0), |snapshot| snapshot.last.index);
    match &message.body {
        Body::AppendEntriesAccepted { match_index, .. } => {
            server.log().last().index >= *match_index
        }
        Body::InstallSnapshotReply {
            last,
            received,
            installed: false,
            ..
        } => {
            let partial = server.incoming_snapshot();
            let has = partial.is_some_and(|(meta, bytes)| meta.last == *last && bytes >= *received);
            *received == 0
                || has
                || snapshot >= last.index
                || partial.is_some_and(|(meta, _)| meta.last > *last)
        }
        // Having the entries that the snapshot covers is as good as having the snapshot.
        Body::InstallSnapshotReply { last, .. } => {
            snapshot >= last.index || server.log().term_at(last.index) == Some(last.term)
        }
        _ => true,
    }
}

/// Completes writes and delivers messages between two hosts until neither sends any more.
fn exchange(one: &mut Host, other: &mut Host) {
    for _ in 0..200 {
        one.flush();
        other.flush();
        let messages: Vec<TestMessage> = one.sent.drain(..).chain(other.sent.drain(..)).collect();
        if messages.is_empty() {
            return;
        }

        for message in messages {
            let to = message.to;
            for host in [&mut *one, &mut *other] {
                if host.server.id() == to {
                    let result = host.server.receive(host.now, message.clone());
                    result.expect("a fair message");
                }
            }
        }
    }
    panic!("they never fall silent");
}

/// Asserts that a server restarted from `disk` catches up with a leader that has the full history.
fn assert_catches_up(disk: &Saved<Bytes>) {
    let mut server = Host::start(2, 3, disk.clone());
    let mut leader = Host::start(3, 3, saved(9, &HISTORY));

    leader.server.campaign(leader.now);
    exchange(&mut leader, &mut server);
    for _ in 0..2 {
        leader.time_out();
        exchange(&mut leader, &mut server);
    }

    assert_eq!(leader.server.role(), Role::Leader, "{disk:?}");
    let (theirs, ours) = (leader.server.log(), server.server.log());
    assert_eq!(ours.last(), theirs.last(), "{disk:?}");
    assert_eq!(
        server.server.last_applied(),
        theirs.last().index,
        "{disk:?}"
    );

    // The writes since the restart, on top of the torn state, must survive a second restart.
    let again = Host::start(2, 3, server.disk.clone()).server;
    assert_eq!(again.log().last(), theirs.last(), "{disk:?}");
}

/// Asserts that a server restarted from `disk` honors the messages that it `sent`, and that any
/// snapshot it has fits its log and the committed history.
fn assert_restarts_soundly(disk: &Saved<Bytes>, sent: &[TestMessage]) {
    let server = Host::start(2, 3, disk.clone()).server;
    if let Some(covered) = server.snapshot().map(|snapshot| snapshot.last) {
        let log = server.log();
        let fits = log.base().index <= covered.index && log.last() >= covered;
        assert!(fits, "{disk:?}");
        assert_eq!(covered.term, term_at(covered.index), "{disk:?}");
        assert!(server.commit_index() >= covered.index);
    }

    for message in sent {
        assert!(honors(&server, message), "{message:?} and {disk:?}");
    }
}

#[test]
fn server_recovers_from_any_crash_during_a_snapshot() {
    let mut promises = 0;
    let mut disks = 0;
    for disk_lag in 0..6 {
        let mut config = Config::new(ServerId(2));
        config.trailing_entries = disk_lag as u64 % 2;
        let mut host = Host::new(config, 3, Saved::default(), 2);

        for step in inputs() {
            match step {
                Input::Receive(from, term, body) => host.receive(from, term, body),
                Input::TakeSnapshot(index) => {
                    host.flush();
                    let taken = host.server.snapshot_taken(Index(index), 4);
                    taken.expect("that so much was applied");
                    host.poll();
                }
            }
            while host.pending_writes.len() > disk_lag {
                host.complete_write();
            }

            for disk in crash_states(&host) {
                assert_restarts_soundly(&disk, &host.sent);
                assert_catches_up(&disk);
                disks += 1;
            }
        }

        promises += host.sent.len();
    }
    assert!(promises > 40 && disks > 150, "{promises} and {disks}");
}

/// A joining server does not know the initial configuration. Any server restored from its snapshot
/// would have no members.
#[test]
fn server_without_a_configuration_refuses_to_snapshot() {
    let joining = raftworks_core::Configuration::joining();
    let mut host = Host::with_configuration(Config::new(ServerId(2)), joining, Saved::default(), 5);
    host.receive(1, 1, append(at(0, 0), &[1, 1], 2));
    host.flush();

    let refused = host.server.snapshot_taken(Index(2), 4);
    assert_eq!(refused.err(), Some(SnapshotError::NoConfiguration));
}
