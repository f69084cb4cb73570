//! MIT 6.5840 lab 3B: log replication.

use crate::lab::{command, for_each_variant};

#[test]
fn basic_agree_3b() {
    for_each_variant(3, |net| {
        for number in 1..=3 {
            assert_eq!(
                net.count_applied(&command(number)),
                0,
                "before it was proposed"
            );
            let position = net.agree_on(&command(number), 3);
            // Index 1 is the leader's no-op entry.
            assert_eq!(position.index.0, number + 1);
        }
    });
}

#[test]
fn rpc_bytes_3b() {
    for_each_variant(3, |net| {
        net.agree_on(b"first", 3);

        let before = net.bytes;
        for number in 0..10 {
            net.agree_on(&[number; 5_000], 3);
        }

        let sent = net.bytes - before;
        assert!(sent <= 3 * 10 * 5_000 + 50_000, "{sent} bytes");
    });
}

#[test]
fn follower_failure_3b() {
    for_each_variant(3, |net| {
        net.agree_on(&command(101), 3);

        let leader = net.check_one_leader();
        net.disconnect(leader % 3 + 1);
        net.agree_on(&command(102), 2);
        net.wait_ms(1_000);
        net.agree_on(&command(103), 2);

        // With the second follower disconnected too, nothing can commit.
        let leader = net.check_one_leader();
        for id in net.ids() {
            if id != leader {
                net.disconnect(id);
            }
        }

        net.propose(leader, &command(104)).expect("it still leads");
        net.wait_ms(2_000);
        assert_eq!(net.count_applied(&command(104)), 0);
    });
}

#[test]
fn leader_failure_3b() {
    for_each_variant(3, |net| {
        net.agree_on(&command(101), 3);

        let first = net.check_one_leader();
        net.disconnect(first);
        net.agree_on(&command(102), 2);
        net.wait_ms(1_000);
        net.agree_on(&command(103), 2);

        let second = net.check_one_leader();
        net.disconnect(second);

        for id in net.ids() {
            net.propose(id, &command(104));
        }
        net.wait_ms(2_000);
        assert_eq!(net.count_applied(&command(104)), 0);
    });
}

#[test]
fn fail_agree_3b() {
    for_each_variant(3, |net| {
        net.agree_on(&command(101), 3);

        let leader = net.check_one_leader();
        let disconnected = leader % 3 + 1;
        net.disconnect(disconnected);
        for number in 102..=105 {
            net.agree_on(&command(number), 2);
            net.wait_ms(500);
        }

        net.connect(disconnected);
        net.agree_on(&command(106), 3);
        net.wait_ms(1_000);
        net.agree_on(&command(107), 3);
        assert_eq!(net.count_applied(&command(102)), 3);
    });
}

#[test]
fn fail_no_agree_3b() {
    for_each_variant(5, |net| {
        net.agree_on(&command(10), 5);

        let leader = net.check_one_leader();
        let disconnected: Vec<u64> = (0..3).map(|step| (leader + step) % 5 + 1).collect();
        for &id in &disconnected {
            net.disconnect(id);
        }

        net.propose(leader, &command(20)).expect("it leads");
        net.wait_ms(2_000);
        assert_eq!(net.count_applied(&command(20)), 0);

        for id in disconnected {
            net.connect(id);
        }
        net.check_one_leader();
        net.agree_on(&command(1_000), 5);
    });
}

#[test]
fn concurrent_starts_3b() {
    for_each_variant(3, |net| {
        let leader = net.check_one_leader();
        let term = net.node(leader).server.term();

        for number in 0..5 {
            let at = net.propose(leader, &command(number)).expect("it leads");
            assert_eq!(at.term, term);
        }

        net.wait_ms(1_000);
        for number in 0..5 {
            assert_eq!(net.count_applied(&command(number)), 3);
        }
    });
}

#[test]
fn rejoin_3b() {
    for_each_variant(3, |net| {
        net.agree_on(&command(101), 3);

        let first = net.check_one_leader();
        net.disconnect(first);
        for number in 102..=104 {
            net.propose(first, &command(number))
                .expect("it believes that it leads");
        }

        net.agree_on(&command(105), 2);

        // Disconnect the new leader and reconnect the old one, whose last entries were never
        // replicated.
        let second = net.check_one_leader();
        net.disconnect(second);
        net.connect(first);
        net.agree_on(&command(106), 2);

        net.connect(second);
        net.agree_on(&command(107), 3);
        for number in 102..=104 {
            assert_eq!(net.count_applied(&command(number)), 0);
        }
    });
}

#[test]
fn backup_3b() {
    for_each_variant(5, |net| {
        net.agree_on(&command(1), 5);

        let first = net.check_one_leader();
        let companion = first % 5 + 1;
        let others: Vec<u64> = net
            .ids()
            .into_iter()
            .filter(|id| ![first, companion].contains(id))
            .collect();

        // Append 50 entries in a minority of two, where they cannot commit.
        for &id in &others {
            net.disconnect(id);
        }
        for number in 0..50 {
            net.propose(first, &command(1_000 + number));
        }
        net.wait_ms(300);

        net.disconnect(first);
        net.disconnect(companion);
        for &id in &others {
            net.connect(id);
        }
        for number in 0..50 {
            net.agree_on(&command(2_000 + number), 3);
        }

        // Append 50 more that cannot commit, in a different minority of two.
        let second = net.check_one_leader();
        let outsider = others
            .iter()
            .copied()
            .find(|&id| id != second)
            .expect("another");
        net.disconnect(outsider);
        for number in 0..50 {
            net.propose(second, &command(3_000 + number));
        }
        net.wait_ms(300);

        for id in net.ids() {
            net.disconnect(id);
        }
        for id in [first, companion, outsider] {
            net.connect(id);
        }
        for number in 0..50 {
            net.agree_on(&command(4_000 + number), 3);
        }

        for id in net.ids() {
            net.connect(id);
        }
        let before = net.requests;
        net.agree_on(&command(5), 5);
        let spent = net.requests - before;
        assert!(spent < 100, "{spent} requests to come together");
        assert_eq!(net.count_applied(&command(1_000)), 0);
    });
}

#[test]
fn count_3b() {
    for_each_variant(3, |net| {
        let leader = net.check_one_leader();
        assert!(
            (1..=30).contains(&net.requests),
            "{} to elect",
            net.requests
        );

        let before = net.requests;
        let end = net.now + 1_000_000;
        let proposed: Vec<_> = (0..10)
            .map(|number| net.propose(leader, &command(number)).expect("it leads"))
            .collect();
        for (&position, number) in proposed.iter().zip(0..) {
            while net.applied_by(position, &command(number)) < 3 {
                assert!(net.now < end, "entry {number} is not applied everywhere");
                net.wait_ms(10);
            }
        }

        let spent = net.requests - before;
        assert!(
            spent <= (10 + 1 + 3) * 3,
            "{spent} requests for ten entries"
        );

        let before = net.requests;
        net.wait_ms(1_000);
        let idle = net.requests - before;
        assert!(idle <= 3 * 20, "{idle} requests in an idle second");
    });
}
