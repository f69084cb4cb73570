//! MIT 6.5840 lab 3A: leader election.

use crate::lab::for_each_variant;

#[test]
fn initial_election_3a() {
    for_each_variant(3, |net| {
        let leader = net.check_one_leader();
        let term = net.node(leader).server.term();
        assert!(term.0 >= 1);

        net.wait_ms(2_000);
        assert_eq!(net.check_one_leader(), leader);
        assert_eq!(net.node(leader).server.term(), term);
    });
}

#[test]
fn re_election_3a() {
    for_each_variant(3, |net| {
        let first = net.check_one_leader();

        net.disconnect(first);
        let second = net.check_one_leader();
        assert_ne!(first, second);

        // When the old leader rejoins, the cluster settles on one leader again.
        net.connect(first);
        let leader = net.check_one_leader();

        // Without a connected majority, no connected server becomes leader.
        let other = leader % 3 + 1;
        net.disconnect(leader);
        net.disconnect(other);
        net.wait_ms(2_000);
        assert_eq!(net.leader(), None);

        net.connect(other);
        net.check_one_leader();

        net.connect(leader);
        net.check_one_leader();
    });
}

#[test]
fn many_elections_3a() {
    for_each_variant(7, |net| {
        net.check_one_leader();
        for _ in 0..9 {
            let mut disconnected = Vec::new();
            while disconnected.len() < 3 {
                let id = net.random_below(7) + 1;
                if !disconnected.contains(&id) {
                    disconnected.push(id);
                    net.disconnect(id);
                }
            }
            net.check_one_leader();

            for id in disconnected {
                net.connect(id);
            }
        }
        net.check_one_leader();
    });
}
