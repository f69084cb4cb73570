//! Property tests for the CRDT merge laws, and tests of the synchronization protocols.

use std::fmt::Debug;

use proptest::prelude::*;
use raftworks_sim::{ServerId, Time};

use super::sync::{Deltas, Merkle, Operations, Protocol};
use super::*;

/// One step of a test with three replicas: a local update, or a merge from another replica.
#[derive(Clone, Copy, Debug)]
enum Move {
    Change(usize, u8),
    Hear(usize, usize),
}

fn moves() -> impl Strategy<Value = Vec<Move>> {
    let one = prop_oneof![
        (0..3_usize, any::<u8>()).prop_map(|(replica, what)| Move::Change(replica, what)),
        (0..3_usize, 0..3_usize).prop_map(|(replica, other)| Move::Hear(replica, other)),
    ];
    prop::collection::vec(one, 0..40)
}

/// Runs the steps once with full-state merges and once with deltas, and asserts that the results
/// are equal and obey the merge laws.
fn hold<S: Merge + Default + Debug>(moves: &[Move], change: impl Fn(&mut S, ServerId, u8) -> S) {
    let mut states: [S; 3] = Default::default();
    let mut replicas: [(S, Deltas<S>); 3] = Default::default();
    for &next in moves {
        match next {
            Move::Change(who, what) => {
                let before = states[who].clone();
                let delta = change(&mut states[who], id(who), what);
                assert!(states[who].knows(&before), "a change only adds");
                let mut same = before;
                same.merge(&delta);
                assert_eq!(same, states[who], "the delta is the change");
                let delta = change(&mut replicas[who].0, id(who), what);
                replicas[who].1.changed(id(who), delta);
            }
            Move::Hear(who, from) => {
                let other = states[from].clone();
                states[who].merge(&other);
                talk(&mut replicas, from, who);
            }
        }
        for (state, replica) in states.iter().zip(&replicas) {
            assert_eq!(*state, replica.0, "deltas bring about the same");
        }
    }
    laws(&states);
    for state in &states {
        let mut again = S::default();
        state.parts().iter().for_each(|part| again.merge(part));
        assert_eq!(again, *state, "its parts make it up");
    }
}

fn id(replica: usize) -> ServerId {
    ServerId(replica as u64 + 1)
}

/// Runs one gossip exchange to completion and returns the number of messages sent.
fn talk<S, P: Protocol<S>>(replicas: &mut [(S, P)], mut from: usize, mut to: usize) -> usize {
    let (state, protocol) = &replicas[from];
    let (mut next, mut count) = (protocol.gossip(state, id(to)), 0);
    while let Some(message) = next {
        let (state, protocol) = &mut replicas[to];
        next = protocol.receive(state, id(from), message);
        (from, to, count) = (to, from, count + 1);
    }
    count
}

fn count_one<P: Protocol<GCounter>>(replicas: &mut [(GCounter, P)], who: usize) {
    let (state, protocol) = &mut replicas[who];
    protocol.changed(id(who), state.add(id(who), 1));
}

fn laws<S: Merge + Debug>([a, b, c]: &[S; 3]) {
    let join = |one: &S, other: &S| {
        let mut both = one.clone();
        both.merge(other);
        both
    };
    assert_eq!(join(a, b), join(b, a), "commutative");
    assert_eq!(join(&join(a, b), c), join(a, &join(b, c)), "associative");
    assert_eq!(join(a, a), *a, "idempotent");
    assert!(join(a, b).knows(a) && join(a, b).knows(b), "inflationary");
}

proptest! {
    #[test]
    fn counters(moves in moves()) {
        hold(&moves, |it: &mut GCounter, who, what| it.add(who, what.into()));
        hold(&moves, |it: &mut PnCounter, who, what| it.add(who, i64::from(what) - 100));
    }

    #[test]
    fn a_number_with_a_bound(moves in moves()) {
        hold(&moves, |it: &mut BoundedCounter, who, what| {
            let count = what.into();
            let next = ServerId(who.0 % 3 + 1);
            let changed = match what % 3 {
                0 => Some(it.add(who, count)),
                1 => it.take(who, count),
                _ => it.pass_on(who, next),
            };
            let all = (1..=3).map(|id| it.share(ServerId(id))).sum::<u64>();
            assert!(it.share(who) <= it.value() && it.value() <= all, "{it:?}");
            changed.unwrap_or_default()
        });
    }

    #[test]
    fn registers(moves in moves()) {
        hold(&moves, |it: &mut LwwRegister<u8>, who, what| it.write(who, Time(what.into()), what));
    }

    #[test]
    fn sets_and_maps(moves in moves()) {
        hold(&moves, |it: &mut AddWinsSet<u8>, who, what| match what % 2 {
            0 => it.set(who, what % 8, ()),
            _ => it.remove(what % 8 - 1),
        });
        hold(&moves, |it: &mut Keyed<u8, u8>, who, what| it.set(who, what % 4, what));
    }
}

#[test]
fn adding_wins_over_removing_and_leaves_no_trace() {
    let [a, b] = [ServerId(1), ServerId(2)];
    let mut one = AddWinsSet::default();
    one.set(a, "milk", ());
    let mut other = one.clone();
    one.remove("milk");
    other.set(b, "milk", ());
    one.merge(&other);
    assert!(one.keys().eq([&"milk"]), "whoever removed it did not know");
    for _ in 0..1_000 {
        one.remove("milk");
        one.set(a, "milk", ());
    }
    one.remove("milk");
    assert_eq!((one.keys().count(), one.room()), (0, 2));
}

#[test]
fn whoever_was_away_for_long_gets_the_whole_value() {
    let mut both: [(GCounter, Deltas<GCounter>); 2] = Default::default();
    (0..2_000).for_each(|_| count_one(&mut both, 0));
    talk(&mut both, 0, 1);
    assert_eq!(both[1].0.value(), 2_000);
    assert_eq!(talk(&mut both, 0, 1), 0, "it was acknowledged");
    assert_eq!(talk(&mut both, 1, 0), 0, "nothing is sent back");
    both[0].1.restart();
    assert_eq!(talk(&mut both, 0, 1), 2, "it forgot what they have");
}

#[test]
fn an_operation_waits_for_what_its_author_had_seen() {
    let mut all: [(GCounter, Operations<GCounter>); 3] = Default::default();
    count_one(&mut all, 0);
    talk(&mut all, 0, 1);
    count_one(&mut all, 1);
    talk(&mut all, 1, 2);
    assert_eq!((all[2].0.value(), all[2].1.waiting()), (0, 1));
    talk(&mut all, 0, 2);
    assert_eq!((all[2].0.value(), all[2].1.waiting()), (2, 0));
}

#[test]
fn hashes_find_two_differences_among_a_thousand_in_few_messages() {
    let mut set = AddWinsSet::default();
    for key in 0..1_000 {
        set.set(id(0), key, ());
    }
    let mut both = [(set.clone(), Merkle), (set, Merkle)];
    assert_eq!(talk(&mut both, 0, 1), 1);
    both[0].0.remove(7);
    both[1].0.set(id(1), 1_000, ());
    assert!(talk(&mut both, 0, 1) <= 9);
    assert_eq!((&both[0].0, both[0].0.keys().count()), (&both[1].0, 1_000));
}
