//! Tests for the read-only accessors of servers, logs and configurations, and for the application's
//! control over how many entries are applied.

use raftworks_core::{
    Config, Configuration, Index, Members, Output, Quorums, ReadKind, Round, ServerId,
    TransferRefusal,
};

use crate::common::cluster::Cluster;
use crate::common::{Host, at, saved};

#[test]
fn transfer_target_is_set_only_during_a_transfer() {
    let mut leader = Host::leader(3, 2, &[1]);
    leader.flush();
    assert_eq!(leader.server.transfer_target(), None);

    let now = leader.now;
    let mut transfer = |id| leader.server.transfer_leadership(now, ServerId(id));
    assert_eq!(transfer(9), Err(TransferRefusal::CannotLead));
    assert_eq!(transfer(2), Ok(()));
    assert_eq!(leader.server.transfer_target(), Some(ServerId(2)));

    let longest = Config::new(ServerId(1)).election_timeout_max_us;
    while leader.now < now.after_us(longest) {
        leader.time_out();
    }
    let late = leader.server.transfer_target();
    assert_eq!(late, None, "it takes no longer than an election timeout");
}

#[test]
fn the_deadline_includes_a_transfer_that_ends_between_heartbeats() {
    let mut leader = Host::leader(3, 2, &[1]);
    let start = leader.now.after_us(1);
    let result = leader.server.transfer_leadership(start, ServerId(2));
    result.expect("a transfer");

    while leader.server.transfer_target().is_some() {
        leader.time_out();
    }
    let timeout_us = leader.server.config().election_timeout_max_us;
    assert_eq!(leader.now, start.after_us(timeout_us));
}

#[test]
fn only_a_member_may_campaign() {
    assert!(Host::start(3, 3, saved(0, &[])).server.may_campaign());
    assert!(!Host::start(4, 3, saved(0, &[])).server.may_campaign());
}

#[test]
fn the_confirmed_round_advances_only_with_a_quorum() {
    let mut cluster = Cluster::new(0, &[&[], &[], &[]], |_| {});
    cluster.campaign_until(1, 1, &[1, 2]);
    cluster.heartbeat_among(1, &[1, 2]);
    let confirmed = cluster.host(1).server.confirmed_round();
    assert!(confirmed > Round(0));
    assert_eq!(cluster.host(2).server.confirmed_round(), Round(0));

    cluster.heartbeat_among(1, &[1]);
    assert_eq!(cluster.host(1).server.confirmed_round(), confirmed);
}

#[test]
fn a_log_is_empty_until_it_has_an_entry() {
    let empty = Host::start(1, 3, saved(0, &[]));
    assert!(empty.server.log().is_empty());
    assert_eq!(empty.server.log().len(), 0);

    let one = Host::start(1, 3, saved(1, &[1]));
    assert!(!one.server.log().is_empty());
    assert_eq!(one.server.log().len(), 1);
}

#[test]
fn compacted_log_keeps_the_term_of_its_base() {
    let mut leader = Host::leader(1, 2, &[1, 1]);
    leader.flush();
    leader.server.snapshot_taken(Index(2), 5).expect("applied");

    let log = leader.server.log();
    assert_eq!(log.base(), at(1, 2));
    assert!(log.contains(at(1, 2)));
    assert!(!log.contains(at(2, 2)), "another entry at that index");
    assert!(log.contains(at(7, 1)), "a snapshot covers it: committed");
}

#[test]
fn log_range_has_an_exact_size_hint() {
    let many = [1; 200];
    let server = Host::start(1, 3, saved(1, &many)).server;
    for (first, last, length) in [(1, 200, 200), (60, 70, 11), (199, 300, 2), (7, 6, 0)] {
        let range = server.log().range(Index(first), Index(last));
        assert_eq!(range.size_hint(), (length, Some(length)));
        assert_eq!(range.count(), length);
    }
}

/// Configurations with more than eight voters take a different code path from smaller ones.
#[test]
fn quorum_index_is_correct_for_large_configurations() {
    let ids: Vec<ServerId> = (1..=11).map(ServerId).collect();
    let reached = |id: ServerId| Index([4, 9, 2, 7, 7, 1, 8, 3, 7, 5, 6][id.0 as usize - 1]);
    let mut sorted: Vec<Index> = ids.iter().map(|&id| reached(id)).collect();
    sorted.sort_unstable();

    for commit in 6..=11 {
        let quorums = Quorums {
            election: 6,
            commit,
        };
        let members = Members::new(ids.clone())
            .and_then(|members| members.with_quorums(quorums))
            .expect("quorums that meet");
        let expected = sorted[11 - commit];
        assert_eq!(
            Configuration::from(members).quorum_index(reached),
            expected,
            "a quorum of {commit}"
        );
    }
}

#[test]
fn apply_up_to_limits_applied_entries_and_delays_reads() {
    let mut host = Host::start(1, 1, saved(1, &[1, 1]));
    host.server.apply_up_to(Index(1));
    let mut leader = host.elected();
    assert_eq!(leader.server.commit_index(), Index(3));
    assert_eq!(leader.server.last_applied(), Index(1));
    let first = Index(2);
    let last = Index(3);
    let next = leader.server.next_to_apply();
    assert_eq!(next, Some(Output::Apply { first, last }));

    let read = leader.server.read(leader.now, ReadKind::Index);
    leader.poll();
    assert_eq!(leader.reads, []);

    leader.server.apply_up_to(Index(9));
    leader.poll();
    assert_eq!(leader.applied.len(), 3);
    assert_eq!(leader.reads, [(read.expect("a leader reads"), Ok(last))]);
}
