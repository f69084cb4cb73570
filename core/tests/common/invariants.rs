//! Single-server invariants that must hold after every step, whatever the input.
//!
//! They are modeled on the local invariants that `LogCabin` checks.

use std::fmt::Debug;

use raftworks_core::{Index, Role, ServerId, Term};

use super::TestServer;

/// The part of a server's state that is compared before and after a step. Samples from either side
/// of a restart are not comparable.
#[derive(Clone, Debug)]
pub(crate) struct StateSample {
    term: Term,
    voted_for: Option<ServerId>,
    role: Role,
    commit: Index,
    applied: Index,
}

impl StateSample {
    pub(crate) fn of(server: &TestServer) -> StateSample {
        StateSample {
            term: server.term(),
            voted_for: server.voted_for(),
            role: server.role(),
            commit: server.commit_index(),
            applied: server.last_applied(),
        }
    }
}

fn ensure(holds: bool, invariant: &str, details: impl Debug) -> Result<(), String> {
    if holds {
        Ok(())
    } else {
        Err(format!("{invariant}: {details:?}"))
    }
}

/// Checks every invariant on `server`, given its state before the step. The error describes the
/// first violation.
pub(crate) fn check(before: &StateSample, server: &TestServer) -> Result<(), String> {
    check_log(server)?;
    check_configuration(server)?;
    check_progress(server)?;

    let now = StateSample::of(server);
    check_indexes(before, &now, server)?;
    check_election_state(before, &now, server)
}

fn check_indexes(
    before: &StateSample,
    now: &StateSample,
    server: &TestServer,
) -> Result<(), String> {
    let both = (before, now);
    ensure(now.term >= before.term, "terms only grow", both)?;
    ensure(now.commit >= before.commit, "commitIndex only grows", both)?;
    ensure(
        now.applied >= before.applied,
        "lastApplied only grows",
        both,
    )?;

    let last = server.log().last();
    ensure(now.commit <= last.index, "what is committed exists", now)?;
    ensure(
        now.applied <= now.commit,
        "what is applied is committed",
        now,
    )?;
    ensure(
        now.applied <= server.stable_index() || server.log().base().index >= now.applied,
        "what is applied is durable",
        now,
    )?;
    ensure(
        server.stable_index() <= last.index,
        "what is stable exists",
        now,
    )?;
    ensure(
        last.term <= now.term,
        "no entry is newer than the term",
        last,
    )
}

fn check_election_state(
    before: &StateSample,
    now: &StateSample,
    server: &TestServer,
) -> Result<(), String> {
    let both = (before, now);
    let same_term = before.term == now.term;
    ensure(
        !same_term || before.voted_for.is_none() || before.voted_for == now.voted_for,
        "one vote per term",
        both,
    )?;
    ensure(
        // The reverse is allowed: a leader steps down within its term if it loses its quorum or is
        // removed.
        !same_term || before.role != Role::Follower || now.role != Role::Leader,
        "leaders are elected in a term of their own",
        both,
    )?;

    ensure(
        matches!(now.role, Role::Follower | Role::PreCandidate)
            || now.voted_for == Some(server.id()),
        "candidates and leaders voted for themselves",
        now,
    )?;
    ensure(
        now.role != Role::Leader || server.leader() == Some(server.id()),
        "a leader knows itself",
        now,
    )
}

fn check_log(server: &TestServer) -> Result<(), String> {
    let log = server.log();
    let mut before = log.base();
    for entry in log.range(Index(1), log.last().index) {
        let follows = entry.index == before.index.next() && entry.term >= before.term;
        ensure(follows, "the log has no gaps and terms never fall", before)?;
        before = entry.position();
    }
    ensure(before == log.last(), "the last position is right", before)
}

fn check_configuration(server: &TestServer) -> Result<(), String> {
    let log = server.log();

    // Entries that the snapshot covers are represented by the snapshot's own configuration.
    let covered = server
        .snapshot()
        .map_or(Index::ZERO, |snapshot| snapshot.last.index);
    let latest = log
        .range(covered.next(), log.last().index)
        .filter_map(|entry| Some((entry.index, entry.configuration()?)))
        .last();

    let active = (server.configuration_index(), server.configuration());
    let is_latest = match latest {
        Some((index, latest)) => active == (index, &**latest),
        None => active.0 <= covered,
    };

    ensure(
        is_latest,
        "the latest configuration in the log counts",
        active,
    )
}

fn check_progress(server: &TestServer) -> Result<(), String> {
    let last = server.log().last().index;
    let window = server.config().max_messages_in_flight as usize;
    for follower in server.followers() {
        let (matched, next) = (follower.match_index(), follower.next_index());
        ensure(
            matched < next && next <= last.next(),
            "match < next <= end",
            follower,
        )?;
        ensure(
            follower.messages_in_flight() <= window,
            "the window is kept",
            follower,
        )?;
    }
    Ok(())
}
