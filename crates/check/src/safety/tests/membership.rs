//! Tests of the membership properties (I18 and I19), and of how configurations affect the other
//! checks.

use std::sync::Arc;

use raftworks_core::Leave;

use super::*;
use crate::safety::ConfigurationRule;

fn change(index: u64, term: u64, next: &Configuration) -> Entry<Command> {
    Entry {
        index: Index(index),
        term: Term(term),
        payload: Payload::Configuration(Arc::new(next.clone())),
    }
}

fn joint(before: &[u64], after: &[u64]) -> Configuration {
    let members = |ids: &[u64]| configuration(ids).members().expect("members").clone();
    Configuration::joint(members(before), members(after), Leave::Automatic)
}

/// Returns a checker for three voters and one joining server. Server 1 leads term 1 and has
/// committed its first entry.
fn cluster_with_leader() -> Checker {
    let all = configuration(&[1, 2, 3]);
    let joining = Configuration::joining();
    let initial = [all.clone(), all.clone(), all.clone(), joining];
    let mut checker = Checker::new(&all, initial.iter());
    elect(&mut checker, S1, S2, 1);
    store(&mut checker, S1, 1, &[entry(1, 1)]);
    store(&mut checker, S2, 1, &[entry(1, 1)]);
    checker
}

fn propose(checker: &mut Checker, leader: ServerId, term: u64, next: &Entry<Command>) {
    let first = next.index;
    checker.on_log_changed(leader, Term(term), true, first, std::slice::from_ref(next));
}

fn violated_rule(checker: &Checker) -> Option<ConfigurationRule> {
    let found = details_of(checker, Property::ConfigurationRules);
    found.first().map(|detail| match detail {
        ViolationDetail::ConfigurationBreaksRule {
            rule: violated_rule,
            ..
        } => *violated_rule,
        other => panic!("{other}"),
    })
}

#[test]
fn i18_one_change_at_a_time() {
    let mut checker = cluster_with_leader();
    let bigger = change(2, 1, &configuration(&[1, 2, 3, 4]));
    propose(&mut checker, S1, 1, &bigger);
    assert_eq!(all_violations(&checker), []);

    let mut early = checker.clone();
    let next = change(3, 1, &configuration(&[1, 2, 3]));
    propose(&mut early, S1, 1, &next);
    assert_eq!(violated_rule(&early), Some(ConfigurationRule::OneAtATime));

    // A majority of the four new voters commits the change.
    checker.on_log_persisted(S1, Term(1), Index(2), std::slice::from_ref(&bigger));
    for server in [S2, S3] {
        store(&mut checker, server, 1, &[entry(1, 1), bigger.clone()]);
    }
    propose(&mut checker, S1, 1, &next);
    assert_eq!(all_violations(&checker), []);
}

#[test]
fn i18_one_voter_at_a_time() {
    let mut checker = cluster_with_leader();
    propose(&mut checker, S1, 1, &change(2, 1, &configuration(&[1])));
    assert_eq!(violated_rule(&checker), Some(ConfigurationRule::OneVoter));
}

/// The single-server change bug found in 2015: a new leader may not know about a change that its
/// predecessor began.
#[test]
fn i18_leader_must_commit_in_its_own_term_first() {
    let mut checker = cluster_with_leader();
    elect(&mut checker, S2, S3, 2);
    let next = change(3, 2, &configuration(&[1, 2, 3, 4]));
    checker.on_log_changed(S2, Term(2), true, Index(2), &[entry(2, 2)]);
    let mut early = checker.clone();
    propose(&mut early, S2, 2, &next);
    assert_eq!(violated_rule(&early), Some(ConfigurationRule::OwnTermFirst));

    checker.on_log_persisted(S2, Term(2), Index(2), &[entry(2, 2)]);
    store(&mut checker, S3, 2, &[entry(1, 1), entry(2, 2)]);
    propose(&mut checker, S2, 2, &next);
    assert_eq!(all_violations(&checker), []);
}

#[test]
fn i18_joint_configuration_must_commit_before_leaving() {
    let mut checker = cluster_with_leader();
    let both = change(2, 1, &joint(&[1, 2, 3], &[2, 3, 4]));
    propose(&mut checker, S1, 1, &both);

    let after = change(3, 1, &configuration(&[2, 3, 4]));
    let mut early = checker.clone();
    propose(&mut early, S1, 1, &after);
    assert_eq!(
        violated_rule(&early),
        Some(ConfigurationRule::JointCommitted)
    );

    checker.on_log_persisted(S1, Term(1), Index(2), std::slice::from_ref(&both));
    for server in [S2, S3] {
        store(&mut checker, server, 1, &[entry(1, 1), both.clone()]);
    }
    let mut elsewhere = checker.clone();
    propose(
        &mut elsewhere,
        S1,
        1,
        &change(3, 1, &configuration(&[1, 2, 3])),
    );
    assert_eq!(violated_rule(&elsewhere), Some(ConfigurationRule::OneVoter));

    propose(&mut checker, S1, 1, &after);
    assert_eq!(all_violations(&checker), []);
}

/// A configuration takes effect when it is appended, and is reverted when it is truncated.
#[test]
fn i18_server_uses_the_latest_configuration_in_its_log() {
    let three = configuration(&[1, 2, 3]);
    let four = configuration(&[1, 2, 3, 4]);
    let mut checker = cluster_with_leader();
    let observe_rule = |checker: &mut Checker, config: &Configuration| {
        let state = observed_state(checker, S3, 1, Role::Follower);
        checker.observe(S3, state, config, std::iter::empty());
        violated_rule(checker)
    };
    assert_eq!(observe_rule(&mut checker, &three), None);

    let entries = [entry(1, 1), change(2, 1, &four)];
    checker.on_log_changed(S3, Term(1), false, Index(1), &entries);
    let mut late = checker.clone();
    let violated = Some(ConfigurationRule::EffectiveOnAppend);
    assert_eq!(observe_rule(&mut late, &three), violated);
    assert_eq!(observe_rule(&mut checker, &four), None);

    checker.on_log_changed(S3, Term(2), false, Index(2), &[entry(2, 2)]);
    let mut late = checker.clone();
    assert_eq!(observe_rule(&mut late, &four), violated);
    assert_eq!(observe_rule(&mut checker, &three), None);

    // A restart reverts to the log on disk, which is empty.
    let mut late = checker.clone();
    late.on_restart(S3, ObservedState::default(), &four);
    assert_eq!(violated_rule(&late), violated);
}

/// A leader needs a quorum in both halves of a joint configuration.
#[test]
fn i5_both_halves_must_vote() {
    let mut checker = cluster_with_leader();
    let both = change(2, 1, &joint(&[1, 2, 3], &[3, 4]));
    for server in [S1, S3] {
        let first = checker.last_log_position(server).index.next();
        let entries = [entry(1, 1), both.clone()];
        let entries = &entries[first.0 as usize - 1..];
        checker.on_log_changed(server, Term(1), false, first, entries);
    }

    elect(&mut checker, S3, S2, 2);
    assert_eq!(details_of(&checker, Property::LeadershipQuorum).len(), 1);

    cast_vote(&mut checker, ServerId(4), S3, 3);
    elect(&mut checker, S3, S2, 3);
    assert_eq!(details_of(&checker, Property::LeadershipQuorum).len(), 1);
}

/// Appending a smaller configuration can immediately commit earlier entries.
#[test]
fn i9_smaller_configuration_commits_earlier_entries() {
    let all = configuration(&[1, 2, 3, 4]);
    let initial = vec![all.clone(); 4];
    let mut checker = Checker::new(&all, initial.iter());
    cast_vote(&mut checker, S3, S1, 1);
    elect(&mut checker, S1, S2, 1);
    let state = observed_state(&checker, S1, 1, Role::Leader);
    checker.observe(S1, state, &all, std::iter::empty());

    for server in [S1, S2, S3] {
        store(&mut checker, server, 1, &[entry(1, 1)]);
    }
    for server in [S1, S2] {
        store(&mut checker, server, 1, &[entry(2, 1)]);
    }
    assert_eq!(checker.committed.last(), Index(1), "two of four");

    propose(
        &mut checker,
        S1,
        1,
        &change(3, 1, &configuration(&[1, 2, 3])),
    );
    assert_eq!(checker.committed.last(), Index(2), "two of three");
    assert_eq!(all_violations(&checker), []);
}

/// The two changes from the 2015 bug: each differs from the committed configuration by one voter,
/// but they differ from each other by two.
#[test]
fn i19_warns_of_configurations_with_disjoint_quorums() {
    let four = configuration(&[1, 2, 3, 4]);
    let initial = [
        four.clone(),
        four.clone(),
        four.clone(),
        four.clone(),
        Configuration::joining(),
    ];
    let mut checker = Checker::new(&four, initial.iter());
    let warnings = |checker: &Checker| details_of(checker, Property::OverlapHazard);

    cast_vote(&mut checker, S3, S1, 1);
    elect(&mut checker, S1, S2, 1);
    propose(
        &mut checker,
        S1,
        1,
        &change(1, 1, &configuration(&[1, 2, 3, 4, 5])),
    );
    assert_eq!(warnings(&checker), [], "one server more always meets");

    cast_vote(&mut checker, ServerId(4), S2, 2);
    elect(&mut checker, S2, S3, 2);
    propose(
        &mut checker,
        S2,
        2,
        &change(1, 2, &configuration(&[2, 3, 4])),
    );
    let detail = ViolationDetail::DisjointQuorums {
        server: S2,
        index: Index(1),
        other: S1,
        other_index: Index(1),
    };
    assert_eq!(warnings(&checker), [detail]);
    assert!(
        checker
            .violations()
            .iter()
            .all(|violation| violation.property != Property::OverlapHazard),
        "a hazard is no violation"
    );
}

/// Compares the disjoint-quorum formula with a brute-force enumeration.
#[test]
fn i19_agrees_with_brute_force() {
    let sets = |ids: u32| -> Vec<u64> { (1..=6).filter(|id| ids >> id & 1 == 1).collect() };
    for first in (2..128_u32).step_by(2) {
        for second in (2..128_u32).step_by(2) {
            let one = crate::safety::QuorumConfig::new(Index(1), &configuration(&sets(first)));
            let two = crate::safety::QuorumConfig::new(Index(2), &configuration(&sets(second)));
            let quorums = |all: u32| {
                let subsets = (0..128_u32).filter(move |set| set & !all == 0);
                subsets.filter(move |set| set.count_ones() > all.count_ones() / 2)
            };
            let disjoint = quorums(first).any(|a| quorums(second).any(|b| a & b == 0));
            assert_eq!(
                one.has_overlap_hazard(&two),
                disjoint,
                "{first:b} {second:b}"
            );
        }
    }
}
