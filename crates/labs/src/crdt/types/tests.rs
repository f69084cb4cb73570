//! Property tests for the CRDT merge laws, and tests of the synchronization protocols.

use std::fmt::Debug;

use proptest::prelude::*;
use raftworks_sim::{ServerId, Time};

use super::sync::{DeltaSync, MerkleSync, OperationSync, SyncProtocol};
use super::*;

/// One step of a test with three replicas: a local update, or a merge from another replica.
#[derive(Clone, Copy, Debug)]
enum TestStep {
    Update(usize, u8),
    MergeFrom(usize, usize),
}

fn moves() -> impl Strategy<Value = Vec<TestStep>> {
    let one = prop_oneof![
        (0..3_usize, any::<u8>()).prop_map(|(replica, input)| TestStep::Update(replica, input)),
        (0..3_usize, 0..3_usize).prop_map(|(replica, other)| TestStep::MergeFrom(replica, other)),
    ];
    prop::collection::vec(one, 0..40)
}

/// Runs the steps once with full-state merges and once with deltas, and asserts that the results
/// are equal and obey the merge laws.
fn check_crdt<S: Merge + Default + Debug>(
    steps: &[TestStep],
    update: impl Fn(&mut S, ServerId, u8) -> S,
) {
    let mut states: [S; 3] = Default::default();
    let mut replicas: [(S, DeltaSync<S>); 3] = Default::default();
    for &step in steps {
        match step {
            TestStep::Update(index, input) => {
                let before = states[index].clone();
                let delta = update(&mut states[index], id(index), input);
                assert!(states[index].knows(&before), "a change only adds");
                let mut merged = before;
                merged.merge(&delta);
                assert_eq!(merged, states[index], "the delta is the change");
                let delta = update(&mut replicas[index].0, id(index), input);
                replicas[index].1.on_update(id(index), delta);
            }
            TestStep::MergeFrom(index, from) => {
                let other = states[from].clone();
                states[index].merge(&other);
                exchange(&mut replicas, from, index);
            }
        }
        for (state, replica) in states.iter().zip(&replicas) {
            assert_eq!(*state, replica.0, "deltas bring about the same");
        }
    }
    assert_merge_laws(&states);
    for state in &states {
        let mut rebuilt = S::default();
        state.parts().iter().for_each(|part| rebuilt.merge(part));
        assert_eq!(rebuilt, *state, "its parts make it up");
    }
}

fn id(replica: usize) -> ServerId {
    ServerId(replica as u64 + 1)
}

/// Runs one gossip exchange to completion and returns the number of messages sent.
fn exchange<S, P: SyncProtocol<S>>(
    replicas: &mut [(S, P)],
    mut from: usize,
    mut to: usize,
) -> usize {
    let (state, protocol) = &replicas[from];
    let (mut next, mut count) = (protocol.gossip(state, id(to)), 0);
    while let Some(message) = next {
        let (state, protocol) = &mut replicas[to];
        next = protocol.receive(state, id(from), message);
        (from, to, count) = (to, from, count + 1);
    }
    count
}

fn increment<P: SyncProtocol<GCounter>>(replicas: &mut [(GCounter, P)], replica: usize) {
    let (state, protocol) = &mut replicas[replica];
    protocol.on_update(id(replica), state.add(id(replica), 1));
}

fn assert_merge_laws<S: Merge + Debug>([a, b, c]: &[S; 3]) {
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
    fn counters_obey_the_merge_laws(moves in moves()) {
        check_crdt(&moves, |counter: &mut GCounter, replica, input| {
            counter.add(replica, input.into())
        });
        check_crdt(&moves, |counter: &mut PnCounter, replica, input| {
            counter.add(replica, i64::from(input) - 100)
        });
    }

    #[test]
    fn bounded_counter_obeys_the_merge_laws(moves in moves()) {
        check_crdt(&moves, |counter: &mut BoundedCounter, replica, input| {
            let count = input.into();
            let next = ServerId(replica.0 % 3 + 1);
            let changed = match input % 3 {
                0 => Some(counter.add(replica, count)),
                1 => counter.take(replica, count),
                _ => counter.rebalance(replica, next),
            };
            let all = (1..=3).map(|id| counter.share(ServerId(id))).sum::<u64>();
            assert!(counter.share(replica) <= counter.value(), "{counter:?}");
            assert!(counter.value() <= all, "{counter:?}");
            changed.unwrap_or_default()
        });
    }

    #[test]
    fn lww_register_obeys_the_merge_laws(moves in moves()) {
        check_crdt(&moves, |register: &mut LwwRegister<u8>, replica, input| {
            register.write(replica, Time(input.into()), input)
        });
    }

    #[test]
    fn sets_and_maps_obey_the_merge_laws(moves in moves()) {
        check_crdt(&moves, |set: &mut AddWinsSet<u8>, replica, input| match input % 2 {
            0 => set.set(replica, input % 8, ()),
            _ => set.remove(input % 8 - 1),
        });
        check_crdt(&moves, |map: &mut AddWinsMap<u8, u8>, replica, input| {
            map.set(replica, input % 4, input)
        });
    }
}

#[test]
fn add_wins_and_removal_leaves_no_tombstones() {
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
    assert_eq!((one.keys().count(), one.metadata_len()), (0, 2));
}

#[test]
fn lagging_peer_receives_the_full_state() {
    let mut both: [(GCounter, DeltaSync<GCounter>); 2] = Default::default();
    (0..2_000).for_each(|_| increment(&mut both, 0));
    exchange(&mut both, 0, 1);
    assert_eq!(both[1].0.value(), 2_000);
    assert_eq!(exchange(&mut both, 0, 1), 0, "it was acknowledged");
    assert_eq!(exchange(&mut both, 1, 0), 0, "nothing is sent back");
    both[0].1.restart();
    assert_eq!(exchange(&mut both, 0, 1), 2, "it forgot input they have");
}

#[test]
fn operation_waits_for_its_causal_dependencies() {
    let mut all: [(GCounter, OperationSync<GCounter>); 3] = Default::default();
    increment(&mut all, 0);
    exchange(&mut all, 0, 1);
    increment(&mut all, 1);
    exchange(&mut all, 1, 2);
    assert_eq!((all[2].0.value(), all[2].1.buffered()), (0, 1));
    exchange(&mut all, 0, 2);
    assert_eq!((all[2].0.value(), all[2].1.buffered()), (2, 0));
}

#[test]
fn merkle_sync_reconciles_large_sets_in_few_messages() {
    let mut set = AddWinsSet::default();
    for key in 0..1_000 {
        set.set(id(0), key, ());
    }
    let mut both = [(set.clone(), MerkleSync), (set, MerkleSync)];
    assert_eq!(exchange(&mut both, 0, 1), 1);
    both[0].0.remove(7);
    both[1].0.set(id(1), 1_000, ());
    assert!(exchange(&mut both, 0, 1) <= 9);
    assert_eq!((&both[0].0, both[0].0.keys().count()), (&both[1].0, 1_000));
}
