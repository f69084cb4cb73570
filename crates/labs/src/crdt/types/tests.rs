//! Property tests for the CRDT merge laws.

use std::fmt::Debug;

use proptest::prelude::*;
use raftworks_sim::ServerId;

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

/// Runs the steps, and asserts that the resulting states obey the merge laws.
fn check_crdt<S: Merge + Default + Debug>(
    steps: &[TestStep],
    update: impl Fn(&mut S, ServerId, u8),
) {
    let mut states: [S; 3] = Default::default();
    for &step in steps {
        match step {
            TestStep::Update(index, input) => {
                let before = states[index].clone();
                update(&mut states[index], id(index), input);
                assert!(states[index].knows(&before), "a change only adds");
            }
            TestStep::MergeFrom(index, from) => {
                let other = states[from].clone();
                states[index].merge(&other);
            }
        }
    }
    assert_merge_laws(&states);
}

fn id(replica: usize) -> ServerId {
    ServerId(replica as u64 + 1)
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
    fn counter_obeys_the_merge_laws(moves in moves()) {
        check_crdt(&moves, |counter: &mut GCounter, replica, input| {
            counter.add(replica, input.into());
        });
    }

    #[test]
    fn bounded_counter_obeys_the_merge_laws(moves in moves()) {
        check_crdt(&moves, |counter: &mut BoundedCounter, replica, input| {
            let count = input.into();
            let next = ServerId(replica.0 % 3 + 1);
            // The input is both the amount and the choice among the three operations.
            match input % 3 {
                0 => counter.add(replica, count),
                1 => _ = counter.take(replica, count),
                _ => counter.rebalance(replica, next),
            }
            let all = (1..=3).map(|id| counter.share(ServerId(id))).sum::<u64>();
            assert!(counter.share(replica) <= counter.value(), "{counter:?}");
            assert!(counter.value() <= all, "{counter:?}");
        });
    }
}
