//! MIT 6.5840 lab 3D: log compaction.

use crate::lab::net::{Net, NetworkMode};
use crate::lab::{command, for_each_variant};

/// The way in which a server is taken out of service during a round.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fault {
    None,
    Disconnect,
    Crash,
}

/// In each round, one server suffers `fault` while the others commit, so it may need a snapshot.
fn run_snapshot_rounds(net: &mut Net, network: NetworkMode, fault: Fault) {
    net.network = network;
    net.snapshot_every = Some(10);
    net.agree_on(&command(0), 3);

    let mut number = 1;
    for round in 0..30 {
        let leader = net.check_one_leader();
        let victim = if round % 3 == 1 {
            leader
        } else {
            leader % 3 + 1
        };
        match fault {
            Fault::None => {}
            Fault::Disconnect => net.disconnect(victim),
            Fault::Crash => net.crash(victim),
        }
        if fault != Fault::None {
            net.agree_on(&command(number), 2);
            number += 1;
        }

        let count = 5 + net.random_below(10);
        let servers = if fault == Fault::None { 3 } else { 2 };
        for _ in 0..count {
            if let Some(leader) = net.leader() {
                net.propose(leader, &command(number));
                number += 1;
            }
        }
        net.agree_on(&command(number), servers);
        number += 1;

        for node in &net.nodes {
            let entries = node.server.log().last().index.0 - node.server.log().base().index.0;
            assert!(
                !node.up || !node.connected || entries < 60,
                "{entries} entries are kept"
            );
        }

        match fault {
            Fault::None => continue,
            Fault::Disconnect => net.connect(victim),
            Fault::Crash => net.restart(victim),
        }
        net.agree_on(&command(number), 3);
        number += 1;
    }

    let all_have_snapshots = net
        .nodes
        .iter()
        .all(|node| node.server.snapshot().is_some());
    assert!(all_have_snapshots, "everybody has a snapshot");
}

#[test]
fn snapshot_basic_3d() {
    for_each_variant(3, |net| {
        run_snapshot_rounds(net, NetworkMode::Reliable, Fault::None);
    });
}

#[test]
fn snapshot_install_3d() {
    for_each_variant(3, |net| {
        run_snapshot_rounds(net, NetworkMode::Reliable, Fault::Disconnect);
    });
}

#[test]
fn snapshot_install_unreliable_3d() {
    for_each_variant(3, |net| {
        run_snapshot_rounds(net, NetworkMode::Unreliable, Fault::Disconnect);
    });
}

#[test]
fn snapshot_install_crash_3d() {
    for_each_variant(3, |net| {
        run_snapshot_rounds(net, NetworkMode::Reliable, Fault::Crash);
    });
}

#[test]
fn snapshot_install_un_crash_3d() {
    for_each_variant(3, |net| {
        run_snapshot_rounds(net, NetworkMode::Unreliable, Fault::Crash);
    });
}

#[test]
fn snapshot_all_crash_3d() {
    for_each_variant(3, |net| {
        net.snapshot_every = Some(10);
        net.agree_on(&command(0), 3);

        let mut number = 1;
        for _ in 0..5 {
            let count = 5 + net.random_below(15);
            for _ in 0..count {
                net.agree_on(&command(number), 3);
                number += 1;
            }
            let before = net.agree_on(&command(number), 3).index;
            number += 1;

            net.restart_all();
            let after = net.agree_on(&command(number), 3).index;
            number += 1;
            assert!(after > before, "indexes never decrease");
        }
    });
}

#[test]
fn snapshot_init_3d() {
    for_each_variant(3, |net| {
        net.snapshot_every = Some(10);
        for number in 0..12 {
            net.agree_on(&command(number), 3);
        }

        for round in 0..2 {
            net.restart_all();
            net.agree_on(&command(100 + round), 3);
        }

        assert_eq!(
            net.count_applied(&command(0)),
            3,
            "what only the snapshot has"
        );
    });
}
