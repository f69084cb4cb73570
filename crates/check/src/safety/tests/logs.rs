//! Tests of the log and commitment properties (I7 to I12).

use super::*;

#[test]
fn i7_a_follower_may_truncate_and_a_leader_may_not() {
    let mut checker = checker_for(3);
    let old = [entry(1, 1), entry(2, 1)];
    checker.on_log_changed(S1, Term(1), false, Index(1), &old);
    checker.on_log_changed(S1, Term(2), false, Index(2), &[entry(2, 2)]);
    checker.on_log_changed(S1, Term(3), true, Index(3), &[entry(3, 3)]);
    // Rewriting identical entries is not a change.
    let same = [entry(2, 2), entry(3, 3), entry(4, 3)];
    checker.on_log_changed(S1, Term(3), true, Index(2), &same);
    assert_eq!(all_violations(&checker), []);

    checker.on_log_changed(S1, Term(3), true, Index(3), &[entry_with(3, 3, "b")]);
    let detail = ViolationDetail::LeaderRemoved {
        leader: S1,
        term: Term(3),
        index: Index(3),
    };
    assert_eq!(
        all_violations(&checker)[0],
        (Property::LeaderAppendOnly, detail)
    );
}

#[test]
fn i8_equal_entries_need_equal_prefixes() {
    let mut checker = checker_for(3);
    checker.on_log_changed(S1, Term(3), false, Index(1), &[entry(1, 1), entry(2, 3)]);
    checker.on_log_changed(S2, Term(2), false, Index(1), &[entry(1, 2), entry(2, 2)]);
    assert_eq!(all_violations(&checker), [], "different terms may differ");

    checker.on_log_changed(S3, Term(3), false, Index(1), &[entry(1, 2), entry(2, 3)]);
    let detail = ViolationDetail::LogsDiffer {
        server: S3,
        index: Index(2),
        term: Term(3),
    };
    assert_eq!(all_violations(&checker), [(Property::LogMatching, detail)]);
}

fn observe_commit(checker: &mut Checker, server: ServerId, term: u64, commit: u64) {
    let state = ObservedState {
        commit: Index(commit),
        ..observed_state(checker, server, term, Role::Follower)
    };
    observe(checker, server, state);
}

#[test]
fn i9_commit_requires_a_quorum_in_the_term_of_the_entry() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    store(&mut checker, S2, 1, &[entry(1, 1)]);
    observe_commit(&mut checker, S1, 1, 1);
    assert_eq!(all_violations(&checker), []);

    store(&mut checker, S1, 1, &[entry(2, 1)]);
    observe_commit(&mut checker, S1, 1, 2);
    let detail = ViolationDetail::CommitUnjustified {
        server: S1,
        commit: Index(2),
        committed: Index(1),
    };
    assert_eq!(
        all_violations(&checker),
        [(Property::CommitJustified, detail)]
    );
}

/// Figure 8: a majority stores the entry from term 1, but the leader of term 3 must not commit it
/// by counting replicas. The check fails at the commit, before any entry is lost.
#[test]
fn i9_flags_figure_8_at_the_commit() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    store(&mut checker, S2, 3, &[entry(1, 1)]);
    assert_eq!(all_violations(&checker), []);
    observe_commit(&mut checker, S1, 3, 1);
    assert_eq!(details_of(&checker, Property::CommitJustified).len(), 1);
}

/// A commit index is unjustified if the server holds a different entry at that index.
#[test]
fn i9_compares_the_log_and_not_only_its_length() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 2, &[entry(1, 2)]);
    store(&mut checker, S2, 2, &[entry(1, 2)]);
    store(&mut checker, S3, 1, &[entry(1, 1)]);
    assert_eq!(all_violations(&checker), []);
    observe_commit(&mut checker, S3, 1, 1);
    assert_eq!(details_of(&checker, Property::CommitJustified).len(), 1);
}

#[test]
fn i10_two_quorums_cannot_commit_different_entries() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    store(&mut checker, S2, 1, &[entry(1, 1)]);
    store(&mut checker, S3, 2, &[entry(1, 2)]);
    assert_eq!(all_violations(&checker), []);

    store(&mut checker, S2, 2, &[entry(1, 2)]);
    let detail = ViolationDetail::CommittedTwice {
        index: Index(1),
        term: Term(2),
    };
    assert_eq!(details_of(&checker, Property::CommitConsistent), [detail]);
}

#[test]
fn i11_later_leader_must_have_committed_entries() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    win_election(&mut checker, S3, S2, 2);
    assert_eq!(all_violations(&checker), [], "one server is no majority");

    let mut checker = checker_for(3);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    store(&mut checker, S2, 1, &[entry(1, 1)]);
    win_election(&mut checker, S2, S3, 2);
    assert_eq!(all_violations(&checker), [], "it has the entry");

    win_election(&mut checker, S3, S2, 3);
    let detail = ViolationDetail::LeaderLacks {
        leader: S3,
        term: Term(3),
        index: Index(1),
        committed_in: Term(1),
    };
    assert_eq!(
        all_violations(&checker),
        [(Property::LeaderCompleteness, detail)]
    );
}

/// Counting replicas does not commit an entry from an older term. Committing an entry from the
/// leader's own term does.
#[test]
fn i11_an_entry_of_an_older_term_is_committed_by_a_newer_one() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    // The leader of term 3 replicates the old entry, which does not commit it.
    store(&mut checker, S2, 3, &[entry(1, 1)]);
    win_election(&mut checker, S3, S1, 4);
    assert_eq!(all_violations(&checker), []);

    // Replicating an entry from the current term commits both.
    store(&mut checker, S1, 5, &[entry(2, 5)]);
    store(&mut checker, S2, 5, &[entry(2, 5)]);
    win_election(&mut checker, S3, S2, 6);
    let detail = ViolationDetail::LeaderLacks {
        leader: S3,
        term: Term(6),
        index: Index(1),
        committed_in: Term(5),
    };
    assert_eq!(
        all_violations(&checker),
        [(Property::LeaderCompleteness, detail)]
    );
}

/// The leader of an old term commits an entry after a later leader was elected without it. The
/// violation is found even though the election came first.
#[test]
fn i11_late_commit_is_checked_against_earlier_elections() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    win_election(&mut checker, S3, S1, 2);
    assert_eq!(all_violations(&checker), []);

    store(&mut checker, S2, 1, &[entry(1, 1)]);
    let detail = ViolationDetail::LeaderLacks {
        leader: S3,
        term: Term(2),
        index: Index(1),
        committed_in: Term(1),
    };
    assert_eq!(
        all_violations(&checker),
        [(Property::LeaderCompleteness, detail)]
    );
}

#[test]
fn i12_committed_entries_are_not_removed() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 1, &[entry(1, 1), entry(2, 1)]);
    store(&mut checker, S2, 1, &[entry(1, 1)]);
    // Entry 2 is on only one server.
    store(&mut checker, S1, 2, &[entry(2, 2)]);
    assert_eq!(all_violations(&checker), []);

    // Entry 1 is committed, whether or not this server knows it.
    checker.on_log_changed(S2, Term(2), false, Index(1), &[entry(1, 2)]);
    let detail = ViolationDetail::CommittedRemoved {
        server: S2,
        index: Index(1),
        commit: Index(0),
        committed: Index(1),
    };
    assert_eq!(
        all_violations(&checker),
        [(Property::NoCommittedTruncation, detail)]
    );
}

/// A naive check of whether the entry is committed by now would be a false positive here. A message
/// from the leader of term 2 makes a paused server remove an entry that the leader of term 3 has
/// since committed on other servers.
#[test]
fn i12_stale_leader_may_overwrite_entries_committed_in_later_terms() {
    let mut checker = checker_for(5);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    store(&mut checker, S3, 1, &[entry(1, 1)]);
    win_election(&mut checker, S1, S2, 3);
    for server in [S1, S2, ServerId(4)] {
        store(&mut checker, server, 3, &[entry(1, 1), entry(2, 3)]);
    }
    checker.on_log_changed(S3, Term(2), false, Index(1), &[entry(1, 2)]);
    assert_eq!(details_of(&checker, Property::NoCommittedTruncation), []);
}

/// A server must keep the entries up to its own commit index, even if that index is wrong.
#[test]
fn i12_server_keeps_entries_up_to_its_commit_index() {
    let mut checker = checker_for(3);
    store(&mut checker, S3, 1, &[entry(1, 1), entry(2, 1)]);
    observe_commit(&mut checker, S3, 1, 1);
    checker.on_log_changed(S3, Term(2), false, Index(2), &[entry(2, 2)]);
    assert_eq!(details_of(&checker, Property::NoCommittedTruncation), []);

    checker.on_log_changed(S3, Term(2), false, Index(1), &[]);
    let detail = ViolationDetail::CommittedRemoved {
        server: S3,
        index: Index(1),
        commit: Index(1),
        committed: Index(0),
    };
    assert_eq!(
        details_of(&checker, Property::NoCommittedTruncation),
        [detail]
    );
}

#[test]
fn write_lost_in_a_crash_does_not_count_toward_commit() {
    let mut checker = checker_for(3);
    checker.on_log_changed(S1, Term(1), false, Index(1), &[entry(1, 1)]);
    let state = ObservedState::default();
    checker.on_restart(S1, state, &configuration(&[1, 2, 3]));
    store(&mut checker, S2, 1, &[entry(1, 1)]);
    win_election(&mut checker, S3, S1, 2);
    assert_eq!(all_violations(&checker), []);
}
