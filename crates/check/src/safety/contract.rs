//! Checks the parts of the core's API that a run does not otherwise depend on: queries, refusals of
//! invalid calls, and recovery from torn writes. These checks need `option api-fuzzing`.
//!
//! Queries are compared with what the host knows, such as the contents of its disk. Calls that
//! could change the server are made on a copy.

use std::sync::Arc;

use raftworks_core::{
    Body, Change, CommitStatus, Config, Configuration, Entry, Index, Message, Mode, Output,
    Payload, Position, ProposalStatus, ReadId, ReadStatus, Round, Saved, Server, ServerId,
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
    ("Server::reconfigure", refuses_invalid_settings),
    ("Server::receive", refuses_malformed_messages),
    ("Server::change_configuration", refuses_invalid_changes),
    ("Change::SetAddress", set_address_changes_nothing_else),
    ("Server::transfer_leadership", refuses_invalid_transfers),
    ("Server::readmit", readmits_only_regressed_followers),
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
        let others = steps
            .iter()
            .filter(|&&step| step != WriteStep::Append)
            .count();
        for done in (0..=steps.len()).filter(|&done| done <= others + 2 || done == steps.len()) {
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
    let (covered, last) = (disk.covered().index, disk.last());
    let mut uncovered = (covered.next().0..=last.index.0).map(Index);
    let stored = saved.partial.as_ref().map(|(it, bytes)| (it, *bytes));
    let recovered = server.term() == saved.hard_state.term
        && server.voted_for() == saved.hard_state.voted_for
        && server.log().last() == last
        && saved.last() == last
        && uncovered.all(|index| server.log().get(index) == disk.entry(index))
        && server.commit_index() == covered.max(disk.applied())
        && server.last_applied() == disk.applied()
        && server
            .incoming_snapshot()
            .is_none_or(|it| Some(it) == stored);
    let mut batches = [(0, 0), (0, 2), (1, 1)].into_iter();
    let resumes =
        batches.all(|chunks| acknowledges_after_writing(server.clone(), saved.clone(), chunks));
    if let Some(Output::Write(write)) = server.poll() {
        saved.apply(&write, server.entries_of(&write).cloned());
    }
    let end = saved.entries.last().map(Entry::position);
    recovered && resumes && end.map_or(last.index == covered, |end| end == last)
}

/// Sends an entry to a server that has started from `saved` and has not been polled, with the given
/// numbers of snapshot chunks before and after it. Completes the writes one at a time, and returns
/// whether the server acknowledges the entry, and only once it is stored.
fn acknowledges_after_writing(
    mut server: Server<Command>,
    mut saved: Saved<Command>,
    (before, after): (u64, u64),
) -> bool {
    let (previous, term) = (server.log().last(), Term(server.term().0 + 1));
    let entry = Entry {
        index: previous.index.next(),
        term,
        payload: Payload::Noop,
    };
    let position = entry.position();
    let (from, to, round) = (ServerId(u64::MAX), server.id(), Round(1));
    let snapshot = Arc::new(Snapshot {
        last: position,
        configuration: Arc::new(Configuration::new(vec![from]).expect("one voter is valid")),
        taken_by: from,
        size_bytes: before + after + 1,
    });
    let chunk = |offset| Body::InstallSnapshot {
        snapshot: Arc::clone(&snapshot),
        offset,
        data: vec![0],
        done: false,
        round,
    };
    let append = Body::AppendEntries {
        previous,
        entries: vec![entry],
        commit: Index::ZERO,
        round,
    };
    let later = (before..before + after).map(chunk);
    let mut batch = (0..before).map(chunk).chain([append]).chain(later);
    let mut is_running = batch.all(|body| {
        server
            .receive(
                Time(0),
                Message {
                    from,
                    to,
                    term,
                    body,
                },
            )
            .is_ok()
    });
    let mut writes = Vec::new();
    while is_running {
        match server.poll() {
            Some(Output::Write(write)) => writes.push(write),
            Some(Output::Send(Message {
                body: Body::AppendEntriesAccepted { .. },
                ..
            })) => {
                return saved.hard_state.term == term && saved.last() == position;
            }
            Some(_) => {}
            None if writes.is_empty() => break,
            None => {
                let write = writes.remove(0);
                saved.apply(&write, server.entries_of(&write).cloned());
                is_running = server.written(Time(0), write.id).is_ok();
            }
        }
    }
    false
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
    let (node, log) = (host.node().core(), host.node().log());
    let edges = [
        log.base().index,
        node.commit_index(),
        node.stable_index(),
        log.last().index,
    ];
    let near = |index: Index| [index.previous(), index, index.next()];
    edges.into_iter().flat_map(near).filter(|it| it.0 > 0)
}

fn stable_index_is_on_disk(host: &Host) -> bool {
    let (stable, log) = (host.node().stable_index(), host.node().log());
    let matches = |entry: &Entry<_>| log.term_at(stable).is_none_or(|term| term == entry.term);
    let on_disk =
        stable <= host.disk().covered().index || host.disk().entry(stable).is_some_and(matches);
    // Every completion counts, in whatever order it was reported.
    let is_idle = is_drained(host) && host.disk().pending().next().is_none();
    let is_idle = is_idle && host.unreported_write().is_none();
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
    let (log, commit) = (host.node().log(), host.node().commit_index());
    let committed_term = log.term_at(commit).unwrap_or_default();
    boundaries(host).all(|index| {
        let actual = log.term_at(index);
        let near = actual.unwrap_or(committed_term).0;
        (near.saturating_sub(1)..=near + 1).map(Term).all(|term| {
            let is_in_log = actual == Some(term);
            // Terms never decrease along a log.
            let is_ruled_out = index <= commit || term < committed_term;
            match host
                .node()
                .core()
                .server()
                .proposal_status(Position { term, index })
            {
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
    waiting.iter().all(|&read| requested().any(|it| it == read))
        && (!is_drained(host) || waiting.len() == host.pending_reads().len())
        && server.pending_reads() >= waiting.len()
        && requested().all(status_fits)
}

fn first_index_starts_the_term(host: &Host) -> bool {
    let (server, log) = (host.node().core().server(), host.node().log());
    server
        .first_index_of_term()
        .map_or(!server.is_leader(), |first| {
            let before = log.term_at(first.previous());
            log.term_at(first).is_none_or(|term| term == server.term())
                && before.is_none_or(|term| term < server.term())
        })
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
    let (applied, ready) = (
        node.last_applied(),
        node.commit_index().min(node.stable_index()),
    );
    let may_wait = !is_drained(host) || host.is_applying();
    let is_restoring = node.snapshot().is_some_and(|it| it.last.index > applied);
    match node.next_to_apply() {
        Some(Output::Apply { first, last }) => may_wait && first == applied.next() && last == ready,
        Some(Output::Restore(snapshot)) => may_wait && host.disk().image(&snapshot).is_some(),
        Some(_) => false,
        None => ready <= applied || is_restoring,
    }
}

fn snapshots_in_use_are_complete(host: &Host) -> bool {
    let server = host.node().core().server();
    let sent = server.followers().iter().filter_map(|it| it.snapshot());
    let transfers = sent.chain(server.incoming_snapshot()).map(|(it, _)| it);
    let mut needed = transfers.chain(server.snapshot());
    needed.all(|snapshot| server.snapshots_in_use().any(|it| it == snapshot))
}

fn early_advance_is_harmless(host: &Host) -> bool {
    let mut server = host.node().core().server().clone();
    let Some(deadline) = server
        .deadline()
        .filter(|&it| it > host.node().core().latest_time())
    else {
        return true;
    };
    let before = (server.role(), server.term(), server.pending_reads());
    server.advance(Time(deadline.0 - 1));
    server.advance(Time(0));
    before == (server.role(), server.term(), server.pending_reads())
        && server.deadline() == Some(deadline)
        && (!is_drained(host) || server.poll().is_none())
}

fn unload_visits_applied_commands(host: &Host) -> bool {
    let (node, mut server) = (host.node().core(), host.node().core().server().clone());
    let last = node.last_applied().min(node.stable_index());
    let first = Index(last.0.saturating_sub(8));
    let mut visited = Vec::new();
    let next = server.unload(first, |index, command| {
        visited.push((index, command.clone()));
    });
    let first = first.max(node.log().base().index.next());
    let entries = node.log().range(first, last);
    let commands = entries.filter_map(|entry| Some((entry.index, entry.command()?.clone())));
    next == first.max(last.next()) && commands.eq(visited)
}

fn refuses_unissued_writes(host: &Host) -> bool {
    let (mut server, now) = (
        host.node().core().server().clone(),
        host.node().core().latest_time(),
    );
    let next = host.disk().pending().last().map(|write| write.id.next());
    let mut unissued = [WriteId(0), next.unwrap_or(WriteId(u64::MAX))].into_iter();
    unissued.all(|id| server.written(now, id).is_err() && server.written_up_to(now, id).is_err())
}

fn refuses_invalid_snapshots(host: &Host) -> bool {
    let mut server = host.node().core().server().clone();
    let covered = server.snapshot().map_or(Index::ZERO, |it| it.last.index);
    let mut invalid = [covered, server.last_applied().next()].into_iter();
    invalid.all(|index| server.snapshot_taken(index, 1).is_err())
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
        server.reconfigure(config).is_err() && server.config() == host.node().config()
    })
}

fn refuses_malformed_messages(host: &Host) -> bool {
    let (node, mut server) = (host.node().core(), host.node().core().server().clone());
    let (last, commit) = (node.log().last(), node.commit_index());
    let (next_term, round) = (Term(node.term().0 + 1), Round(1));
    let message = |term, body| Message {
        // The current leader, so that only the contents are at fault, or else any other server.
        from: node
            .leader()
            .filter(|&id| id != host.id())
            .unwrap_or(ServerId(host.id().0 + 1)),
        to: host.id(),
        term,
        body,
    };
    let append = |previous, index, term| {
        let entries = vec![Entry {
            index,
            term,
            payload: Payload::Noop,
        }];
        message(
            next_term,
            Body::AppendEntries {
                previous,
                entries,
                commit,
                round,
            },
        )
    };
    let valid = append(last, last.index.next(), next_term);
    let snapshot = Arc::new(Snapshot {
        last: Position {
            term: next_term,
            index: last.index.next(),
        },
        configuration: Arc::new(node.configuration().clone()),
        taken_by: valid.from,
        size_bytes: 2,
    });
    let chunk = |offset, done| {
        let (snapshot, data) = (Arc::clone(&snapshot), vec![0]);
        message(
            next_term,
            Body::InstallSnapshot {
                snapshot,
                offset,
                data,
                done,
                round,
            },
        )
    };
    let mut malformed = vec![
        Message {
            to: valid.from,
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
        append(last, last.index.plus(2), next_term),
        append(last, last.index.next(), Term(next_term.0 + 1)),
        chunk(0, true),
        chunk(2, false),
    ];
    if let Some(term) = node
        .log()
        .term_at(commit.previous())
        .filter(|_| commit.0 > 0)
    {
        let index = commit.previous();
        malformed.push(append(Position { term, index }, commit, next_term));
    }
    if node.is_leader() {
        let match_index = last.index.next();
        let body = Body::AppendEntriesAccepted { match_index, round };
        malformed.push(message(node.term(), body));
        malformed.push(message(node.term(), Body::TimeoutNow));
    }
    malformed.into_iter().all(|message| {
        server.receive(node.latest_time(), message).is_err()
            && (server.term(), server.log().last()) == (node.term(), last)
    })
}

fn refuses_invalid_changes(host: &Host) -> bool {
    let (mut server, outsider) = (host.node().core().server().clone(), ServerId(u64::MAX));
    let change = if server.is_leader() {
        Change::Remove(outsider)
    } else {
        Change::AddLearner(outsider)
    };
    server
        .change_configuration(host.node().core().latest_time(), change)
        .is_err()
}

fn set_address_changes_nothing_else(host: &Host) -> bool {
    let (mut server, address) = (
        host.node().core().server().clone(),
        Arc::<str>::from("host:1"),
    );
    let change = Change::SetAddress(host.id(), Arc::clone(&address));
    let accepted = server
        .change_configuration(host.node().core().latest_time(), change)
        .is_ok();
    let (old, new) = (host.node().configuration(), server.configuration());
    let expected = old
        .members()
        .map(|it| it.clone().with_address(host.id(), Arc::clone(&address)));
    !accepted || (new.members() == expected.as_ref() && new.address(host.id()) == Some(&address))
}

fn refuses_invalid_transfers(host: &Host) -> bool {
    let (mut server, configuration) = (
        host.node().core().server().clone(),
        host.node().configuration(),
    );
    let mut targets = configuration.all();
    targets.retain(|&id| !configuration.is_voter(id));
    targets.extend([host.id(), ServerId(u64::MAX)]);
    let mut targets = targets.into_iter();
    targets.all(|id| {
        server
            .transfer_leadership(host.node().core().latest_time(), id)
            .is_err()
    })
}

fn readmits_only_regressed_followers(host: &Host) -> bool {
    let mut server = host.node().core().server().clone();
    let mut followers = host.node().followers();
    followers.all(|it| server.readmit(it.id) == (it.mode == Mode::Regressed))
}
