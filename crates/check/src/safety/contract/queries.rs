//! Compares the answers to a server's queries with each other and with what its host knows.

use raftworks_core::{
    CommitStatus, Entry, Index, Output, Position, ProposalStatus, ReadId, ReadStatus, Term, WriteId,
};
use raftworks_sim::Host;

use super::{Check, is_drained};

pub(super) const QUERIES: [Check; 10] = [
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

    let were_all_requested = waiting
        .iter()
        .all(|&read| requested().any(|other| other == read));
    // The host still counts a read whose outcome it has not polled.
    let is_none_missing = !is_drained(host) || waiting.len() == requested().len();

    were_all_requested
        && is_none_missing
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
