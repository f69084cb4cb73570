//! Checks the parts of the core's API that a run does not otherwise depend on: queries, refusals of
//! invalid calls, and recovery from torn writes. These checks need `option api-fuzzing`.
//!
//! Queries are compared with what the host knows, such as the contents of its disk. Calls that
//! could change the server are made on a copy.

use std::collections::VecDeque;
use std::sync::Arc;

use raftworks_core::{
    Body, Change, CommitStatus, Config, Configuration, Entry, Index, Message, Mode, Observer,
    Output, Payload, Position, ProposalStatus, ReadId, ReadStatus, Round, Saved, Server, ServerId,
    Snapshot, Term, Time, Write, WriteId,
};
use raftworks_sim::host::WriteStep;
use raftworks_sim::{ClusterSettings, Command, Disk, Host};

use crate::safety::Checker;

/// The name of a method, and a function that returns whether it behaves as documented on a host.
type Check = (&'static str, fn(&Host) -> bool);

const QUERIES: [Check; 10] = [
    ("Server::stable_index", stable_index_is_on_disk),
    ("Server::held", held_messages_wait_for_writes),
    ("Server::commit_status", commit_status_matches_progress),
    ("Server::proposal_status", proposal_status_matches_log),
    ("Server::read_status", waiting_reads_match_requests),
    ("Server::first_index_of_term", first_index_starts_the_term),
    ("Server::deadline", deadline_covers_every_timer),
    ("Server::was_removed", removal_is_committed),
    ("Server::next_to_apply", next_to_apply_continues),
    ("Server::snapshots_in_use", snapshots_in_use_are_complete),
];

const CALLS: [Check; 10] = [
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

const ROUND: Round = Round(1);

/// A server that is in no configuration.
const OUTSIDER: ServerId = ServerId(u64::MAX);

/// How far the check of `unload` starts before the last entry that is both applied and stable.
const UNLOAD_DISTANCE: u64 = 8;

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
    /// Checks a server's queries and, if `is_thorough`, its refusals of invalid calls.
    pub(crate) fn check_api(&mut self, host: &Host, is_thorough: bool) {
        let calls: &[Check] = if is_thorough { &CALLS } else { &[] };
        for (item, holds) in QUERIES.iter().chain(calls) {
            self.check_contract(host.id(), item, holds(host));
        }
    }

    /// Checks that a server could recover from a crash at any step of its oldest pending write.
    pub(crate) fn check_crash_recovery(&mut self, host: &Host, settings: &ClusterSettings) {
        let steps = host.disk().write_steps();

        // Appends are all alike, so the first two and the whole write are enough.
        let non_appends = steps
            .iter()
            .filter(|&&step| step != WriteStep::Append)
            .count();
        for done in 0..=steps.len() {
            if done > non_appends + 2 && done < steps.len() {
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

fn append_noop(previous: Position, position: Position, commit: Index) -> Body<Command> {
    let entry = Entry {
        index: position.index,
        term: position.term,
        payload: Payload::Noop,
    };
    Body::AppendEntries {
        previous,
        entries: vec![entry],
        commit,
        round: ROUND,
    }
}

/// Returns whether every output has been handled.
fn is_drained(host: &Host) -> bool {
    !host.has_unpolled_outputs()
}

/// Returns the oldest write that the host has not reported as durable.
fn oldest_unreported(host: &Host) -> Option<WriteId> {
    let pending = host.disk().pending().next().map(|write| write.id);
    host.unreported_write().or(pending)
}

/// Returns the indexes around which the status of an entry changes.
fn boundaries(host: &Host) -> impl Iterator<Item = Index> {
    let node = host.node().core();
    let log = node.log();
    let edges = [
        log.base().index,
        node.commit_index(),
        node.stable_index(),
        log.last().index,
    ];

    let near = |index: Index| [index.previous(), index, index.next()];
    edges
        .into_iter()
        .flat_map(near)
        .filter(|&index| index > Index::ZERO)
}

fn stable_index_is_on_disk(host: &Host) -> bool {
    let stable = host.node().stable_index();
    let log = host.node().log();
    let matches = |entry: &Entry<_>| log.term_at(stable).is_none_or(|term| term == entry.term);
    let on_disk =
        stable <= host.disk().covered().index || host.disk().entry(stable).is_some_and(matches);

    // Every completion counts, in whatever order it was reported.
    let is_idle = is_drained(host) && oldest_unreported(host).is_none();
    on_disk && (!is_idle || stable == log.last().index)
}

fn held_messages_wait_for_writes(host: &Host) -> bool {
    let mut held = host.node().core().server().held();
    match oldest_unreported(host) {
        Some(oldest) => held.all(|(write, _)| write >= oldest),
        None => !is_drained(host) || held.next().is_none(),
    }
}

fn commit_status_matches_progress(host: &Host) -> bool {
    let node = host.node().core();
    let persisted = |id| match node.follower(id) {
        Some(follower) => follower.match_index,
        None if id == host.id() => node.stable_index(),
        None => Index::ZERO,
    };

    boundaries(host).all(|index| {
        let is_pending = node.commit_index() < index && index <= node.log().last().index;
        match node.commit_status(index) {
            CommitStatus::Committed => index <= node.commit_index(),
            CommitStatus::NotInLog => index > node.log().last().index,
            CommitStatus::NotLeader { .. } => is_pending && !node.is_leader(),
            CommitStatus::NoQuorum { have, missing } => {
                is_pending
                    && have.iter().all(|&id| persisted(id) >= index)
                    && missing.iter().all(|&id| persisted(id) < index)
                    && node.configuration().quorum_index(persisted) < index
            }
            // A leader that could commit an entry of its own term must have done so.
            CommitStatus::OldTerm { term, .. } => is_pending && term < node.term(),
        }
    })
}

fn proposal_status_matches_log(host: &Host) -> bool {
    let server = host.node().core().server();
    let log = server.log();
    let commit = server.commit_index();
    let committed_term = log.term_at(commit).unwrap_or_default();

    boundaries(host).all(|index| {
        let actual = log.term_at(index);
        let near = actual.unwrap_or(committed_term).0;
        (near.saturating_sub(1)..=near + 1).map(Term).all(|term| {
            let is_in_log = actual == Some(term);
            // Terms never decrease along a log.
            let is_ruled_out = index <= commit || term < committed_term;
            match server.proposal_status(Position { term, index }) {
                ProposalStatus::Compacted => index < log.base().index,
                ProposalStatus::Committed => is_in_log && index <= commit,
                ProposalStatus::Pending => is_in_log && index > commit,
                ProposalStatus::Overwritten { .. } => {
                    !is_in_log && is_ruled_out && index >= log.base().index
                }
                ProposalStatus::Undecided => !is_in_log && !is_ruled_out,
            }
        })
    })
}

fn waiting_reads_match_requests(host: &Host) -> bool {
    let server = host.node().core().server();
    let waiting: Vec<ReadId> = server.waiting_reads().collect();
    let requested = || host.pending_reads();
    let status_fits = |read| match server.read_status(read) {
        ReadStatus::Unknown => !waiting.contains(&read),
        ReadStatus::AskedLeader { .. } => !server.is_leader(),
        ReadStatus::NeedsQuorum { .. } => server.is_leader(),
        ReadStatus::NeedsApply { index, applied } => index > applied || !is_drained(host),
    };

    waiting
        .iter()
        .all(|&read| requested().any(|other| other == read))
        && (!is_drained(host) || waiting.len() == host.pending_reads().len())
        && server.pending_reads() >= waiting.len()
        && requested().all(status_fits)
}

fn first_index_starts_the_term(host: &Host) -> bool {
    let server = host.node().core().server();
    let Some(first) = server.first_index_of_term() else {
        return !server.is_leader();
    };

    // Either entry may have been compacted.
    let log = server.log();
    log.term_at(first).is_none_or(|term| term == server.term())
        && log
            .term_at(first.previous())
            .is_none_or(|term| term < server.term())
}

fn deadline_covers_every_timer(host: &Host) -> bool {
    let server = host.node().core().server();
    let latest_timeout = host
        .node()
        .core()
        .latest_time()
        .after_us(server.election_timeout_us());
    let has_timer = server.is_leader() || server.may_campaign();

    match (server.deadline(), server.timer()) {
        (Some(deadline), Some(timer)) => {
            deadline <= timer && (server.is_leader() || timer <= latest_timeout)
        }
        (Some(_), None) => !has_timer && server.pending_reads() > 0,
        (None, _) => !has_timer && server.pending_reads() == 0,
    }
}

fn removal_is_committed(host: &Host) -> bool {
    let node = host.node().core();
    let is_committed = node.configuration_index() <= node.commit_index();
    let has_members = node.configuration().members().is_some();
    let is_removed = is_committed && has_members && !node.configuration().contains(host.id());
    !node.server().was_removed() || is_removed
}

fn next_to_apply_continues(host: &Host) -> bool {
    let node = host.node().core();
    let applied = node.last_applied();
    let ready = node.commit_index().min(node.stable_index());
    let may_wait = !is_drained(host) || host.is_applying();
    let is_restoring = node
        .snapshot()
        .is_some_and(|snapshot| snapshot.last.index > applied);

    match node.next_to_apply() {
        Some(Output::Apply { first, last }) => may_wait && first == applied.next() && last == ready,
        Some(Output::Restore(snapshot)) => may_wait && host.disk().image(&snapshot).is_some(),
        Some(_) => false,
        None => ready <= applied || is_restoring,
    }
}

fn snapshots_in_use_are_complete(host: &Host) -> bool {
    let server = host.node().core().server();
    let sent = server
        .followers()
        .iter()
        .filter_map(|progress| progress.snapshot());
    let transfers = sent
        .chain(server.incoming_snapshot())
        .map(|(snapshot, _)| snapshot);

    // A restart would load the snapshot on the disk, which can be older than the current one.
    transfers
        .chain(server.snapshot())
        .chain(host.disk().snapshot())
        .chain(host.disk().resumable_snapshot())
        .all(|snapshot| server.snapshots_in_use().any(|used| used == snapshot))
}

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

    // No follower has more entries than its leader, and a term has only one leader (§5.2).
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
