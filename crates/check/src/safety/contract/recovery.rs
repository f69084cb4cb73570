//! Tears a pending write on a copy of the disk, and starts a server from what is left.

use std::collections::VecDeque;
use std::sync::Arc;

use raftworks_core::{
    Body, Config, Configuration, Index, Message, Output, Position, Saved, Server, ServerId,
    Snapshot, Term, Time, Write,
};
use raftworks_sim::host::WriteStep;
use raftworks_sim::{ClusterSettings, Command, Disk, Host};

use super::{OUTSIDER, ROUND, append_noop};
use crate::safety::Checker;

/// Maximum number of appends that a torn write keeps. They are all alike, so a few are enough.
const TORN_APPENDS: usize = 2;

/// The numbers of snapshot chunks that a server receives before and after an entry.
#[derive(Clone, Copy)]
struct Chunks {
    before: u64,
    after: u64,
}

const CHUNKS_AROUND_ENTRY: [Chunks; 3] = [
    Chunks {
        before: 0,
        after: 0,
    },
    Chunks {
        before: 0,
        after: 2,
    },
    Chunks {
        before: 1,
        after: 1,
    },
];

impl Checker {
    /// Checks that a server could recover from a crash at any step of its oldest pending write.
    pub(crate) fn check_crash_recovery(&mut self, host: &Host, settings: &ClusterSettings) {
        let steps = host.disk().write_steps();

        let non_appends = steps
            .iter()
            .filter(|&&step| step != WriteStep::Append)
            .count();
        for done in 0..=steps.len() {
            let is_whole_write = done == steps.len();
            if done > non_appends + TORN_APPENDS && !is_whole_write {
                continue;
            }

            let mut disk = host.disk().clone();
            disk.tear(&steps[..done]);
            self.check_contract(host.id(), "Saved::apply", finish_like_saved(&mut disk));
            self.check_contract(
                host.id(),
                "Server::new",
                recovers_from(&disk, settings, host.id()),
            );
        }
    }
}

/// Completes the oldest pending write. Returns whether `Saved::apply` has the same result.
fn finish_like_saved(disk: &mut Disk) -> bool {
    let mut saved = disk.saved();
    disk.finish(|pending| {
        let write = Write {
            id: pending.id,
            hard_state: pending.hard_state,
            snapshot: pending.snapshot.clone(),
            compact: pending.compact,
            log: pending.log,
        };
        saved.apply(&write, pending.entries.iter().cloned());
    });
    saved == disk.saved()
}

/// Returns whether a server that starts from `disk` has its state, deletes any stale log, and
/// can continue replicating.
fn recovers_from(disk: &Disk, settings: &ClusterSettings, id: ServerId) -> bool {
    let mut saved = disk.saved();
    let config = Config {
        max_snapshot_bytes: u64::MAX,
        ..settings.server_config(id)
    };
    let initial = settings.initial_configuration(id);
    let Ok(mut server) = Server::<Command>::new(config, initial, saved.clone(), 0, Time(0)) else {
        return false;
    };
    if !has_state_of(&server, disk, &saved) {
        return false;
    }

    // Snapshot chunks need writes of their own, which must not release the acknowledgment early.
    for chunks in CHUNKS_AROUND_ENTRY {
        if !acknowledges_after_writing(server.clone(), saved.clone(), chunks) {
            return false;
        }
    }

    // If the disk has a stale log, the server's first write must delete it.
    if let Some(Output::Write(write)) = server.poll() {
        saved.apply(&write, server.entries_of(&write).cloned());
    }
    match saved.entries.last() {
        Some(entry) => entry.position() == disk.last(),
        None => disk.last().index == disk.covered().index,
    }
}

/// Returns whether a server that has just started from `saved` has the state that is on `disk`.
fn has_state_of(server: &Server<Command>, disk: &Disk, saved: &Saved<Command>) -> bool {
    let covered = disk.covered().index;
    let last = disk.last();
    let has_log = server.log().last() == last
        && saved.last() == last
        && (covered.next().0..=last.index.0)
            .map(Index)
            .all(|index| server.log().get(index) == disk.entry(index));

    // The server may discard a partial snapshot, but must not invent one.
    let stored = saved
        .partial
        .as_ref()
        .map(|(snapshot, bytes)| (snapshot, *bytes));
    let incoming = server.incoming_snapshot();

    has_log
        && server.term() == saved.hard_state.term
        && server.voted_for() == saved.hard_state.voted_for
        && server.commit_index() == covered.max(disk.applied())
        && server.last_applied() == disk.applied()
        && (incoming.is_none() || incoming == stored)
}

/// Sends an entry to a server that has started from `saved` and has not been polled, with the given
/// numbers of snapshot chunks before and after it. Completes the writes one at a time, and returns
/// whether the server acknowledges the entry, and only once it is stored.
fn acknowledges_after_writing(
    mut server: Server<Command>,
    mut saved: Saved<Command>,
    chunks: Chunks,
) -> bool {
    let previous = server.log().last();
    let term = Term(server.term().0 + 1);
    let position = Position {
        term,
        index: previous.index.next(),
    };

    let from = OUTSIDER;
    let to = server.id();
    for body in entry_between_chunks(from, previous, term, chunks) {
        let message = Message {
            from,
            to,
            term,
            body,
        };
        if server.receive(Time(0), message).is_err() {
            return false;
        }
    }

    let mut writes = VecDeque::new();
    loop {
        match server.poll() {
            Some(Output::Write(write)) => writes.push_back(write),
            Some(Output::Send(Message {
                body: Body::AppendEntriesAccepted { .. },
                ..
            })) => return saved.hard_state.term == term && saved.last() == position,
            Some(_) => {}
            // Complete a write only when the server is idle, so that it has every chance to
            // acknowledge too early.
            None => {
                let Some(write) = writes.pop_front() else {
                    return false;
                };
                saved.apply(&write, server.entries_of(&write).cloned());
                if server.written(Time(0), write.id).is_err() {
                    return false;
                }
            }
        }
    }
}

/// Returns requests of `leader` that append an entry of `term` after `previous`, with the given
/// numbers of snapshot chunks before and after it.
fn entry_between_chunks(
    leader: ServerId,
    previous: Position,
    term: Term,
    Chunks { before, after }: Chunks,
) -> Vec<Body<Command>> {
    let position = Position {
        term,
        index: previous.index.next(),
    };
    let snapshot = Arc::new(Snapshot {
        last: position,
        configuration: Arc::new(Configuration::new(vec![leader]).expect("one voter is valid")),
        taken_by: leader,
        // The last byte is never sent, so that the snapshot is not installed.
        size_bytes: before + after + 1,
    });
    let chunk = |offset| Body::InstallSnapshot {
        snapshot: Arc::clone(&snapshot),
        offset,
        data: vec![0],
        done: false,
        round: ROUND,
    };

    let mut requests: Vec<_> = (0..before).map(chunk).collect();
    requests.push(append_noop(previous, position, Index::ZERO));
    requests.extend((before..before + after).map(chunk));
    requests
}
