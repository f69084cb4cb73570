//! Tests for the replication of server addresses and for a server detecting its own removal.

use std::sync::Arc;

use raftworks_core::{
    Change, ChangeRefusal, Config, Configuration, Leave, Members, Payload, Quorums, Role, Saved,
    ServerId, Term,
};

use crate::common::cluster::Cluster;
use crate::common::{Host, accepted, append, at, request_vote, saved, voters};

const ALL: [u64; 3] = [1, 2, 3];

/// Returns a three-server cluster with server 1 as leader.
fn elected_cluster() -> Cluster {
    let mut cluster = Cluster::new(1, &[&[], &[], &[]], |_| {});
    cluster.campaign_until(1, 2, &ALL);
    cluster.heartbeat_among(1, &ALL);
    cluster
}

fn change(cluster: &mut Cluster, change: Change) -> Result<(), ChangeRefusal> {
    let leader = cluster.host(1);
    let changed = leader.server.change_configuration(leader.now, change);
    cluster.exchange_among(&ALL);
    cluster.heartbeat_among(1, &ALL);
    changed.map(drop)
}

#[test]
fn a_removed_server_learns_that_it_may_stop() {
    let mut cluster = elected_cluster();
    let removed = |cluster: &mut Cluster| ALL.map(|id| cluster.host(id).server.was_removed());
    assert_eq!(removed(&mut cluster), [false; 3]);

    change(&mut cluster, Change::Remove(ServerId(3))).expect("two are left");
    assert_eq!(removed(&mut cluster), [false, false, true]);

    cluster.restart(3);
    assert!(
        !cluster.host(3).server.was_removed(),
        "it knows of no commit"
    );

    // A server that is still waiting to join does not count as removed.
    let config = Config::new(ServerId(4));
    let new = Host::with_configuration(config, Configuration::joining(), Saved::default(), 4);
    assert!(!new.server.was_removed());
}

#[test]
fn a_server_keeps_campaigning_until_its_removal_is_committed() {
    let mut cluster = elected_cluster();
    let host = cluster.host(1);
    let set_campaigns = |host: &mut Host, campaigns| {
        let mut config = host.server.config().clone();
        config.campaigns = campaigns;
        host.server.set_config(config).unwrap();
    };

    host.server
        .change_configuration(host.now, Change::Remove(ServerId(1)))
        .unwrap();

    // Refusing a candidate with a diverging log lets a non-member run for one election. That must
    // not limit a server that may campaign anyway.
    set_campaigns(host, false);
    host.receive(2, 3, request_vote(at(1, 1)));
    set_campaigns(host, true);

    for term in [4, 5] {
        host.flush();
        host.time_out();
        assert_eq!(host.server.role(), Role::Candidate);
        assert_eq!(host.server.term(), Term(term));
    }
}

#[test]
fn addresses_are_replicated_and_removed_with_their_server() {
    let mut cluster = elected_cluster();
    let new = ServerId(4);
    let set_address = Change::SetAddress(new, "10.0.0.4:4000".into());
    let addresses = |cluster: &mut Cluster| {
        ALL.map(|id| {
            let address = cluster.host(id).server.configuration().address(new);
            address.map(ToString::to_string)
        })
    };

    change(&mut cluster, set_address.clone()).expect("a word changes no quorum");
    assert_eq!(
        change(&mut cluster, set_address),
        Err(ChangeRefusal::NoEffect)
    );
    let expected = [(); 3].map(|()| Some("10.0.0.4:4000".to_owned()));
    assert_eq!(addresses(&mut cluster), expected);

    change(&mut cluster, Change::AddLearner(new)).expect("learners are harmless");
    assert_eq!(addresses(&mut cluster), expected);

    change(&mut cluster, Change::Remove(new)).expect("it is a member");
    assert_eq!(addresses(&mut cluster), [None, None, None]);
}

#[test]
fn change_of_learners_keeps_custom_quorums() {
    for (size, election, commit) in [(5, 4, 2), (4, 3, 2), (3, 2, 3)] {
        let quorums = Quorums { election, commit };
        let members = Members::new((1..=size).map(ServerId).collect())
            .unwrap()
            .with_quorums(quorums)
            .unwrap();
        let config = Config::new(ServerId(1));
        let mut host = Host::with_configuration(config, members.into(), saved(0, &[]), 1).elected();

        for change in [Change::AddLearner(ServerId(9)), Change::Remove(ServerId(9))] {
            host.flush();
            let last = host.server.log().last().index.0;
            for follower in 2..=size {
                host.receive(follower, 1, accepted(last));
            }

            host.server.change_configuration(host.now, change).unwrap();
            let members = host.server.configuration().members().unwrap();
            assert_eq!(members.quorums(), quorums);
        }
    }
}

#[test]
fn undone_addition_is_not_a_removal() {
    let mut disk = saved(1, &[1, 1]);
    disk.entries[0].payload = Payload::Configuration(Arc::new(voters(3)));
    disk.entries[1].payload = Payload::Configuration(Arc::new(voters(4)));
    let config = Config::new(ServerId(4));
    let mut host = Host::with_configuration(config, Configuration::joining(), disk, 4);

    // A new leader overwrites the addition.
    host.receive(2, 2, append(at(1, 1), &[2], 2));
    host.flush();
    assert_eq!(host.server.configuration().voters().len(), 3);
    assert!(!host.server.was_removed());
}

#[test]
fn forced_reconfiguration_keeps_the_address_of_an_outgoing_voter() {
    let members = |ids: &[u64]| Members::new(ids.iter().copied().map(ServerId).collect()).unwrap();
    let outgoing = members(&[1, 2, 3])
        .with_address(ServerId(1), "old-one".into())
        .with_address(ServerId(2), "two".into())
        .with_address(ServerId(3), "three".into());
    let incoming = members(&[1, 4, 5]).with_address(ServerId(1), "one".into());
    let joint = Configuration::joint(outgoing, incoming, Leave::Automatic);
    let mut disk = saved(1, &[1]);
    disk.entries[0].payload = Payload::Configuration(Arc::new(joint));

    let (_, entry) = disk.force_members(&voters(3), members(&[1, 2])).unwrap();

    let forced = entry.configuration().unwrap();
    let addresses = ALL.map(|id| forced.address(ServerId(id)).map(|address| &**address));
    assert_eq!(addresses, [Some("one"), Some("two"), None]);
}

#[test]
fn forced_reconfiguration_keeps_a_new_address() {
    let at = |address: &str| {
        let members = Members::new(vec![ServerId(1)]).unwrap();
        members.with_address(ServerId(1), address.into())
    };

    let disk = saved(1, &[1]);
    let (_, entry) = disk.force_members(&at("old").into(), at("new")).unwrap();

    let address = entry.configuration().unwrap().address(ServerId(1));
    assert_eq!(address.map(|address| &**address), Some("new"));
}

#[test]
fn forced_reconfiguration_locks_out_a_server_whose_removal_may_be_uncommitted() {
    let mut disk = saved(1, &[1]);
    disk.entries[0].payload = Payload::Configuration(Arc::new(voters(2)));

    let survivor = Members::new(vec![ServerId(1)]).unwrap();
    let (_, entry) = disk.force_members(&voters(3), survivor).unwrap();

    let locked_out: Vec<ServerId> = entry.configuration().unwrap().locked_out().collect();
    assert_eq!(locked_out, [ServerId(2), ServerId(3)]);
}
