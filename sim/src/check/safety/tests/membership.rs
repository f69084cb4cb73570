//! Tests of the membership properties (I18 and I19), and of how configurations affect the other
//! checks.

use super::*;
use crate::check::safety::ConfigurationRule;
use raftworks_core::Leave;
use std::sync::Arc;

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
    let own = [all.clone(), all.clone(), all.clone(), joining];
    let mut checks = Checker::new(&all, own.iter());
    elect(&mut checks, S1, S2, 1);
    store(&mut checks, S1, 1, &[entry(1, 1)]);
    store(&mut checks, S2, 1, &[entry(1, 1)]);
    checks
}

fn elect(checks: &mut Checker, leader: ServerId, voter: ServerId, term: u64) {
    cast_vote(checks, leader, leader, term);
    cast_vote(checks, voter, leader, term);
    checks.on_elected(leader, Term(term));
}

fn propose(checks: &mut Checker, leader: ServerId, term: u64, next: &Entry<Command>) {
    let first = next.index;
    checks.on_log_changed(leader, Term(term), true, first, std::slice::from_ref(next));
}

fn violated_rule(checks: &Checker) -> Option<ConfigurationRule> {
    let found = of(checks, Property::ConfigurationRules);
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
    let mut checks = cluster_with_leader();
    let bigger = change(2, 1, &configuration(&[1, 2, 3, 4]));
    propose(&mut checks, S1, 1, &bigger);
    assert_eq!(all_violations(&checks), []);
    let mut early = checks.clone();
    let next = change(3, 1, &configuration(&[1, 2, 3]));
    propose(&mut early, S1, 1, &next);
    assert_eq!(violated_rule(&early), Some(ConfigurationRule::OneAtATime));
    // A majority of the four new voters commits the change.
    checks.on_log_persisted(S1, Term(1), Index(2), std::slice::from_ref(&bigger));
    for server in [S2, S3] {
        store(&mut checks, server, 1, &[entry(1, 1), bigger.clone()]);
    }
    propose(&mut checks, S1, 1, &next);
    assert_eq!(all_violations(&checks), []);
}

#[test]
fn i18_one_voter_at_a_time() {
    let mut checks = cluster_with_leader();
    propose(&mut checks, S1, 1, &change(2, 1, &configuration(&[1])));
    assert_eq!(violated_rule(&checks), Some(ConfigurationRule::OneVoter));
}

/// The single-server change bug found in 2015: a new leader may not know about a change that its
/// predecessor began.
#[test]
fn i18_leader_must_commit_in_its_own_term_first() {
    let mut checks = cluster_with_leader();
    elect(&mut checks, S2, S3, 2);
    let next = change(3, 2, &configuration(&[1, 2, 3, 4]));
    checks.on_log_changed(S2, Term(2), true, Index(2), &[entry(2, 2)]);
    let mut early = checks.clone();
    propose(&mut early, S2, 2, &next);
    assert_eq!(violated_rule(&early), Some(ConfigurationRule::OwnTermFirst));
    checks.on_log_persisted(S2, Term(2), Index(2), &[entry(2, 2)]);
    store(&mut checks, S3, 2, &[entry(1, 1), entry(2, 2)]);
    propose(&mut checks, S2, 2, &next);
    assert_eq!(all_violations(&checks), []);
}

#[test]
fn i18_a_joint_configuration_ends_when_it_is_committed() {
    let mut checks = cluster_with_leader();
    let both = change(2, 1, &joint(&[1, 2, 3], &[2, 3, 4]));
    propose(&mut checks, S1, 1, &both);
    let after = change(3, 1, &configuration(&[2, 3, 4]));
    let mut early = checks.clone();
    propose(&mut early, S1, 1, &after);
    assert_eq!(
        violated_rule(&early),
        Some(ConfigurationRule::JointCommitted)
    );
    checks.on_log_persisted(S1, Term(1), Index(2), std::slice::from_ref(&both));
    for server in [S2, S3] {
        store(&mut checks, server, 1, &[entry(1, 1), both.clone()]);
    }
    let mut elsewhere = checks.clone();
    propose(
        &mut elsewhere,
        S1,
        1,
        &change(3, 1, &configuration(&[1, 2, 3])),
    );
    assert_eq!(violated_rule(&elsewhere), Some(ConfigurationRule::OneVoter));
    propose(&mut checks, S1, 1, &after);
    assert_eq!(all_violations(&checks), []);
}

/// A configuration takes effect when it is appended, and is reverted when it is truncated.
#[test]
fn i18_server_uses_the_latest_configuration_in_its_log() {
    let (three, four) = (configuration(&[1, 2, 3]), configuration(&[1, 2, 3, 4]));
    let mut checks = cluster_with_leader();
    let observe_rule = |checks: &mut Checker, own: &Configuration| {
        let view = observed_state(checks, S3, 1, Role::Follower);
        checks.observe(S3, view, own, std::iter::empty());
        violated_rule(checks)
    };
    assert_eq!(observe_rule(&mut checks, &three), None);
    let entries = [entry(1, 1), change(2, 1, &four)];
    checks.on_log_changed(S3, Term(1), false, Index(1), &entries);
    let mut late = checks.clone();
    let counts = Some(ConfigurationRule::EffectiveOnAppend);
    assert_eq!(observe_rule(&mut late, &three), counts);
    assert_eq!(observe_rule(&mut checks, &four), None);
    checks.on_log_changed(S3, Term(2), false, Index(2), &[entry(2, 2)]);
    let mut late = checks.clone();
    assert_eq!(observe_rule(&mut late, &four), counts);
    assert_eq!(observe_rule(&mut checks, &three), None);
    // A restart reverts to the log on disk, which is empty.
    let mut late = checks.clone();
    late.on_restart(S3, ObservedState::default(), &four);
    assert_eq!(violated_rule(&late), counts);
}

/// A leader needs a quorum in both halves of a joint configuration.
#[test]
fn i5_both_halves_must_vote() {
    let mut checks = cluster_with_leader();
    let both = change(2, 1, &joint(&[1, 2, 3], &[3, 4]));
    for server in [S1, S3] {
        let first = checks.last_log_position(server).index.next();
        let entries = [entry(1, 1), both.clone()];
        let entries = &entries[first.0 as usize - 1..];
        checks.on_log_changed(server, Term(1), false, first, entries);
    }
    elect(&mut checks, S3, S2, 2);
    assert_eq!(of(&checks, Property::LeadershipQuorum).len(), 1);
    cast_vote(&mut checks, ServerId(4), S3, 3);
    elect(&mut checks, S3, S2, 3);
    assert_eq!(of(&checks, Property::LeadershipQuorum).len(), 1);
}

/// Appending a smaller configuration can immediately commit earlier entries.
#[test]
fn i9_smaller_configuration_commits_earlier_entries() {
    let all = configuration(&[1, 2, 3, 4]);
    let own = vec![all.clone(); 4];
    let mut checks = Checker::new(&all, own.iter());
    cast_vote(&mut checks, S3, S1, 1);
    elect(&mut checks, S1, S2, 1);
    let view = observed_state(&checks, S1, 1, Role::Leader);
    checks.observe(S1, view, &all, std::iter::empty());
    for server in [S1, S2, S3] {
        store(&mut checks, server, 1, &[entry(1, 1)]);
    }
    for server in [S1, S2] {
        store(&mut checks, server, 1, &[entry(2, 1)]);
    }
    assert_eq!(checks.committed.last(), Index(1), "two of four");
    propose(
        &mut checks,
        S1,
        1,
        &change(3, 1, &configuration(&[1, 2, 3])),
    );
    assert_eq!(checks.committed.last(), Index(2), "two of three");
    assert_eq!(all_violations(&checks), []);
}

/// The two changes from the 2015 bug: each differs from the committed configuration by one voter,
/// but they differ from each other by two.
#[test]
fn i19_warns_of_configurations_with_disjoint_quorums() {
    let four = configuration(&[1, 2, 3, 4]);
    let own = [
        four.clone(),
        four.clone(),
        four.clone(),
        four.clone(),
        Configuration::joining(),
    ];
    let mut checks = Checker::new(&four, own.iter());
    let warnings = |checks: &Checker| of(checks, Property::OverlapHazard);
    cast_vote(&mut checks, S3, S1, 1);
    elect(&mut checks, S1, S2, 1);
    propose(
        &mut checks,
        S1,
        1,
        &change(1, 1, &configuration(&[1, 2, 3, 4, 5])),
    );
    assert_eq!(warnings(&checks), [], "one server more always meets");
    cast_vote(&mut checks, ServerId(4), S2, 2);
    elect(&mut checks, S2, S3, 2);
    propose(
        &mut checks,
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
    assert_eq!(warnings(&checks), [detail]);
    assert!(
        checks
            .violations()
            .iter()
            .all(|v| v.property != Property::OverlapHazard),
        "a hazard is no violation"
    );
}

/// Compares the disjoint-quorum formula with a brute-force enumeration.
#[test]
fn i19_agrees_with_brute_force() {
    let sets = |ids: u32| -> Vec<u64> { (1..=6).filter(|id| ids >> id & 1 == 1).collect() };
    for first in (2..128_u32).step_by(2) {
        for second in (2..128_u32).step_by(2) {
            let one =
                crate::check::safety::QuorumConfig::new(Index(1), &configuration(&sets(first)));
            let two =
                crate::check::safety::QuorumConfig::new(Index(2), &configuration(&sets(second)));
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
