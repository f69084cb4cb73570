//! Tests that the checker accepts legal Raft behavior that a plausible but too strict invariant
//! would reject.
//!
//! Each test shows a legal run that the naive formulation would reject, and that the checker
//! accepts.

use super::*;

/// Without its condition on terms, Leader Completeness would require a new leader to have every
/// entry committed so far. But a delayed vote can legally elect a leader for an *older* term after
/// a later term has committed entries.
#[test]
fn leader_of_an_older_term_may_lack_later_commits() {
    let mut checker = checker_for(3);
    store(&mut checker, S1, 3, &[entry(1, 3)]);
    store(&mut checker, S2, 3, &[entry(1, 3)]);

    // The votes for term 2 were cast earlier, and the last one arrives only now.
    cast_vote(&mut checker, S3, S3, 2);
    let late = message(S2, S3, 2, Body::RequestVoteReply { granted: true });
    checker.record_mut(S2).hard_state = vote(2, S3);
    checker.on_sent(&late);
    checker.record_mut(S2).hard_state = vote(3, S1);
    checker.on_delivered(&late);
    checker.on_elected(S3, Term(2));

    let naive = |checker: &Checker, leader: ServerId| {
        let committed = checker.committed.log();
        committed.agrees_with(&checker.record(leader).memory, checker.committed.last())
    };
    assert!(!naive(&checker, S3), "the naive form would raise an alarm");
    assert_eq!(all_violations(&checker), []);
}

/// "If i voted for j, then the entries that i has committed are a prefix of j's log" is not an
/// invariant. After voting, i may learn of a commit from a different leader, in that term or a
/// later one.
#[test]
fn candidate_may_lack_entries_its_voter_commits_later() {
    let mut checker = checker_for(3);
    // Server 3 votes for server 1 in term 1, but server 1 never becomes leader.
    cast_vote(&mut checker, S1, S1, 1);
    cast_vote(&mut checker, S3, S1, 1);

    // Server 2 wins term 2 and commits an entry, which server 3 learns about. Server 3 voted for
    // server 2 in term 2, but its vote from term 1 is still in the history.
    win_election(&mut checker, S2, S3, 2);
    store(&mut checker, S2, 2, &[entry(1, 2)]);
    store(&mut checker, S3, 2, &[entry(1, 2)]);
    let state = ObservedState {
        commit: Index(1),
        ..observed_state(&checker, S3, 2, Role::Follower)
    };
    observe(&mut checker, S3, state);

    let naive = |checker: &Checker, voter: ServerId| {
        let record = checker.record(voter);
        (1..=9)
            .filter_map(|term| record.votes.get(Term(term)))
            .all(|candidate| {
                let theirs = &checker.record(candidate).memory;
                record.memory.agrees_with(theirs, record.observed.commit)
            })
    };
    assert!(!naive(&checker, S3), "the naive form would raise an alarm");
    assert_eq!(all_violations(&checker), []);
}

/// Counting simultaneous leaders is wrong in both directions. It misses two successive leaders of
/// one term, and it flags a deposed leader that has not seen the new term yet.
#[test]
fn simultaneous_leaders_are_legal_only_in_different_terms() {
    let leaders = |checker: &Checker| {
        checker
            .servers
            .iter()
            .filter(|record| record.observed.role == Role::Leader)
            .count()
    };
    let mut checker = checker_for(3);
    win_election(&mut checker, S1, S3, 1);
    win_election(&mut checker, S2, S3, 2);
    assert_eq!(leaders(&checker), 2, "the naive form would raise an alarm");
    assert_eq!(all_violations(&checker), []);

    let mut checker = checker_for(3);
    win_election(&mut checker, S1, S3, 1);
    let state = observed_state(&checker, S1, 1, Role::Follower);
    observe(&mut checker, S1, state);
    checker.on_elected(S2, Term(1));
    let state = observed_state(&checker, S2, 1, Role::Leader);
    observe(&mut checker, S2, state);
    assert_eq!(leaders(&checker), 1, "the naive form would see nothing");
    assert_eq!(details_of(&checker, Property::ElectionSafety).len(), 1);
}

/// The commit index is volatile (Figure 2), so it may decrease across a restart. It is monotonic
/// only while the server is running.
#[test]
fn commit_index_may_decrease_on_restart() {
    let mut checker = checker_for(1);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    checker.record_mut(S1).hard_state.term = Term(1);
    let at = |commit| ObservedState {
        term: Term(1),
        commit: Index(commit),
        last: Index(1),
        ..ObservedState::default()
    };
    observe(&mut checker, S1, at(1));
    let highest = checker.record(S1).observed.commit;

    checker.on_restart(S1, at(0), &configuration(&[1]));
    observe(&mut checker, S1, at(0));
    let now = checker.record(S1).observed.commit;
    assert!(now < highest, "the naive form would raise an alarm");
    assert_eq!(all_violations(&checker), []);
}

/// The leader of an old term commits an entry after a later leader was elected. Attributing the
/// commit to the highest existing term would exempt that later leader from Leader Completeness, so
/// it must be attributed to the entry's own term.
#[test]
fn a_commit_belongs_to_the_term_of_its_entry() {
    let mut checker = checker_for(5);
    let five = configuration(&[1, 2, 3, 4, 5]);
    assert_eq!(five.voters().len(), 5);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    store(&mut checker, S2, 1, &[entry(1, 1)]);

    // Server 2 has the entry and wins term 2 before the entry is committed.
    cast_vote(&mut checker, ServerId(4), S2, 2);
    win_election(&mut checker, S2, ServerId(5), 2);

    // Server 3 receives the entry late, from the leader of term 1.
    store(&mut checker, S3, 1, &[entry(1, 1)]);
    assert_eq!(checker.committed.last(), Index(1));
    assert_eq!(checker.committed.latest_term(), Term(1));
    assert_eq!(all_violations(&checker), []);

    // A leader of term 2 that lacked the entry would now be reported.
    let empty = std::sync::Arc::new(crate::safety::hashed_log::HashedLog::default());
    assert_eq!(
        checker.committed.first_missing(&empty, Term(2)),
        Some((Index(1), Term(1)))
    );
}

/// An acknowledgment may be sent after its leader was deposed. It must be compared with the log of
/// that term's leader, not the current leader's.
#[test]
fn a_match_index_is_compared_with_its_own_term_only() {
    let mut checker = checker_for(3);
    win_election(&mut checker, S1, S2, 1);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    store(&mut checker, S3, 1, &[entry(1, 1)]);
    checker.on_hard_state_persisted(
        S3,
        HardState {
            term: Term(1),
            voted_for: None,
        },
    );

    win_election(&mut checker, S2, S1, 2);
    let body = Body::AppendEntriesAccepted {
        match_index: Index(1),
        round: raftworks_core::Round(1),
    };
    checker.on_sent(&message(S3, S1, 1, body));

    let naive = checker.record(S2).memory.len() >= 1;
    assert!(
        !naive,
        "compared with the latest leader, it would be an alarm"
    );
    assert_eq!(details_of(&checker, Property::AckTruthful), []);
}
