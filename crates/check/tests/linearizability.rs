//! Tests for the linearizability search: agreement with brute force, classic histories, performance
//! on long histories, and incremental execution.

use raftworks_check::linearizability::{
    LinearizabilitySearch, RegisterCall, RegisterOp, SearchVerdict,
};

/// A xorshift random number generator.
struct XorShift(u64);

impl XorShift {
    fn below(&mut self, end: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        (self.0 >> 11) % end
    }
}

fn call(invoked: u64, returned: u64, op: RegisterOp) -> RegisterCall {
    RegisterCall {
        invoked,
        returned: Some(returned),
        op,
    }
}

fn unanswered(invoked: u64, op: RegisterOp) -> RegisterCall {
    RegisterCall {
        invoked,
        returned: None,
        op,
    }
}

fn search_to_end(calls: &[RegisterCall]) -> SearchVerdict {
    let mut search = LinearizabilitySearch::new(calls);
    search.step(u64::MAX).expect("the search comes to its end")
}

fn is_linearizable(calls: &[RegisterCall]) -> bool {
    matches!(search_to_end(calls), SearchVerdict::Linearizable { .. })
}

/// Returns whether `order` respects real time and produces the recorded responses.
fn is_valid_order(calls: &[RegisterCall], order: &[usize]) -> bool {
    let mut value = 0;
    for (index, &operation) in order.iter().enumerate() {
        let call = calls[operation];
        let early = |&later: &usize| calls[later].returned.is_some_and(|at| at <= call.invoked);
        if order[index + 1..].iter().any(early) {
            return false;
        }
        match call.op.apply(value) {
            Some(next) => value = next,
            None => return false,
        }
    }
    true
}

/// Returns whether `calls` is linearizable, by trying every order of the completed operations
/// together with every subset of the unanswered ones.
fn brute_force(calls: &[RegisterCall]) -> bool {
    fn extend(calls: &[RegisterCall], order: &mut Vec<usize>) -> bool {
        let complete = calls
            .iter()
            .enumerate()
            .all(|(index, call)| call.returned.is_none() || order.contains(&index));
        if complete && is_valid_order(calls, order) {
            return true;
        }

        for index in 0..calls.len() {
            if !order.contains(&index) {
                order.push(index);
                if extend(calls, order) {
                    return true;
                }
                order.pop();
            }
        }
        false
    }

    extend(calls, &mut Vec::new())
}

/// Generates up to seven operations with random times and results. The longer histories are rarely
/// linearizable.
fn random_history(rng: &mut XorShift) -> Vec<RegisterCall> {
    let count = 1 + rng.below(7);
    (0..count).map(|_| random_call(rng)).collect()
}

fn random_call(rng: &mut XorShift) -> RegisterCall {
    let a = rng.below(3) as u32;
    let b = rng.below(3) as u32;
    let op = match rng.below(6) {
        0 | 1 => RegisterOp::Write(1 + a % 2),
        2 | 3 => RegisterOp::Read(a),
        4 => RegisterOp::CasSucceeded(a, 1 + b % 2),
        _ if a == b => RegisterOp::CasFailed(a, (b + 1) % 3),
        _ => RegisterOp::CasFailed(a, b),
    };

    let invoked = rng.below(12);
    if rng.below(5) > 0 {
        return call(invoked, invoked + 1 + rng.below(6), op);
    }

    // Without a response, the outcome of a compare-and-set is unknown.
    match op {
        RegisterOp::CasSucceeded(a, b) | RegisterOp::CasFailed(a, b) => {
            unanswered(invoked, RegisterOp::CasUnknown(a, b))
        }
        _ => unanswered(invoked, op),
    }
}

#[test]
fn search_matches_brute_force() {
    let mut rng = XorShift(0x1234_5678_9ABC_DEF1);
    let mut counts = [0_u32; 2];
    for _ in 0..4_000 {
        let calls = random_history(&mut rng);
        let expected = brute_force(&calls);
        let verdict = search_to_end(&calls);
        counts[usize::from(expected)] += 1;

        match &verdict {
            SearchVerdict::Linearizable { order } => {
                assert!(expected, "{calls:?}");
                assert!(is_valid_order(&calls, order), "{calls:?}: {order:?}");
                for (index, call) in calls.iter().enumerate() {
                    assert!(call.returned.is_none() || order.contains(&index));
                }
            }
            SearchVerdict::NotLinearizable {
                order,
                stuck,
                value,
            } => {
                assert!(!expected, "{calls:?}");
                assert!(is_valid_order(&calls, order), "{calls:?}: {order:?}");
                assert!(!order.contains(stuck));
                let before = order.iter().fold(0, |value, &index| {
                    calls[index].op.apply(value).expect("it fits")
                });
                assert_eq!(before, *value);
                assert_eq!(calls[*stuck].op.apply(*value), None, "{calls:?}");
            }
            SearchVerdict::Unknown { .. } => panic!("the search was finished: {calls:?}"),
        }
    }

    assert!(
        counts[0] > 500 && counts[1] > 500,
        "both verdicts: {counts:?}"
    );
}

#[test]
fn classic_histories_get_the_expected_verdicts() {
    use RegisterOp::{CasFailed, CasSucceeded, CasUnknown, Read, Write};
    assert!(is_linearizable(&[]));

    // Herlihy and Wing: a read that overlaps a write may return the old or the new value.
    assert!(is_linearizable(&[
        call(0, 10, Write(1)),
        call(1, 2, Read(0)),
        call(3, 4, Read(1))
    ]));

    // Once a read has returned the new value, a later read cannot return the old one.
    assert!(!is_linearizable(&[
        call(0, 10, Write(1)),
        call(1, 2, Read(1)),
        call(3, 4, Read(0))
    ]));

    // A stale read.
    assert!(!is_linearizable(&[
        call(0, 1, Write(1)),
        call(2, 3, Write(2)),
        call(4, 5, Read(1)),
    ]));

    // All readers must see two concurrent writes in the same order.
    let writes = [call(0, 9, Write(1)), call(0, 9, Write(2))];
    let reads = |a, b, c, d| {
        [
            call(10, 11, Read(a)),
            call(12, 13, Read(b)),
            call(14, 15, Read(c)),
            call(16, 17, Read(d)),
        ]
    };
    assert!(is_linearizable(&[&writes[..], &reads(1, 1, 1, 1)].concat()));
    assert!(is_linearizable(&[&writes[..], &reads(2, 2, 2, 2)].concat()));
    assert!(!is_linearizable(
        &[&writes[..], &reads(1, 2, 2, 2)].concat()
    ));

    // A lost update: two compare-and-set operations cannot both succeed on the same value.
    assert!(!is_linearizable(&[
        call(0, 1, Write(1)),
        call(2, 9, CasSucceeded(1, 2)),
        call(2, 9, CasSucceeded(1, 3)),
    ]));
    assert!(is_linearizable(&[
        call(0, 1, Write(1)),
        call(2, 9, CasSucceeded(1, 2)),
        call(2, 9, CasFailed(1, 2)),
    ]));

    // An unanswered write may take effect at any time after its invocation, or never.
    assert!(is_linearizable(&[
        unanswered(0, Write(1)),
        call(5, 6, Read(0))
    ]));
    assert!(is_linearizable(&[
        unanswered(0, Write(1)),
        call(5, 6, Read(0)),
        call(7, 8, Read(1)),
        call(9, 10, Read(1)),
    ]));
    assert!(!is_linearizable(&[
        unanswered(0, Write(1)),
        call(5, 6, Read(1)),
        call(7, 8, Read(0)),
    ]));
    assert!(!is_linearizable(&[
        call(1, 2, Read(1)),
        unanswered(3, Write(1))
    ]));

    // An unanswered compare-and-set takes effect at most once.
    assert!(!is_linearizable(&[
        call(0, 1, Write(1)),
        unanswered(2, CasUnknown(1, 2)),
        call(3, 4, Read(2)),
        call(5, 6, Write(1)),
        call(7, 8, Read(2)),
    ]));

    // An operation that returns at the instant another is invoked precedes it.
    assert!(!is_linearizable(&[
        call(0, 5, Write(1)),
        call(5, 6, Read(0))
    ]));
}

#[test]
fn verdict_identifies_the_conflicting_operation() {
    let calls = [
        call(0, 1, RegisterOp::Write(1)),
        call(2, 3, RegisterOp::Write(2)),
        call(2, 4, RegisterOp::Read(2)),
        call(5, 6, RegisterOp::Read(1)),
    ];

    let verdict = search_to_end(&calls);
    assert_eq!(
        verdict,
        SearchVerdict::NotLinearizable {
            order: vec![0, 1, 2],
            stuck: 3,
            value: 2,
        }
    );
}

/// The progress of a client's operation, with its index in the history.
#[derive(Clone, Copy)]
enum Stage {
    Invoked(usize),
    TookEffect(usize),
}

/// Generates a history of concurrent clients on a correct register, each with one operation at a
/// time. If `corrupt` is set, one read in the second half returns a stale value.
fn register_history(
    rng: &mut XorShift,
    clients: usize,
    operations: usize,
    corrupt: bool,
) -> Vec<RegisterCall> {
    let mut value = 0;
    let mut next_value = 0;
    let mut time = 0;
    let mut open: Vec<Option<Stage>> = vec![None; clients];
    let mut calls: Vec<RegisterCall> = Vec::new();
    let mut corrupted = !corrupt;

    while calls.len() < operations || open.iter().any(Option::is_some) {
        time += 1;
        let client = rng.below(clients as u64) as usize;
        match open[client] {
            None if calls.len() < operations => {
                next_value += 1;
                let op = match rng.below(3) {
                    0 => RegisterOp::Write(next_value),
                    1 => RegisterOp::CasSucceeded(0, next_value),
                    _ => RegisterOp::Read(0),
                };
                open[client] = Some(Stage::Invoked(calls.len()));
                calls.push(unanswered(time, op));
            }
            Some(Stage::Invoked(index)) => {
                let call = &mut calls[index];
                call.op = match call.op {
                    RegisterOp::Write(new) => {
                        value = new;
                        call.op
                    }
                    RegisterOp::CasSucceeded(_, new) if rng.below(2) == 0 => {
                        let before = std::mem::replace(&mut value, new);
                        RegisterOp::CasSucceeded(before, new)
                    }
                    RegisterOp::CasSucceeded(..) => RegisterOp::CasFailed(value + 1_000_000, value),
                    _ if !corrupted && index > operations / 2 && value > 0 => {
                        corrupted = true;
                        // The initial value was overwritten long ago.
                        RegisterOp::Read(0)
                    }
                    _ => RegisterOp::Read(value),
                };
                open[client] = Some(Stage::TookEffect(index));
            }
            Some(Stage::TookEffect(index)) => {
                calls[index].returned = Some(time);
                open[client] = None;
            }
            None => {}
        }
    }

    assert!(corrupted, "a read was spoiled");
    calls
}

#[test]
fn long_histories_are_searched_quickly() {
    let mut rng = XorShift(7);
    for clients in [2, 5, 10, 20] {
        let calls = register_history(&mut rng, clients, 2_000, false);
        let mut search = LinearizabilitySearch::new(&calls);
        let verdict = search.finish(2_000_000);
        assert!(
            matches!(verdict, SearchVerdict::Linearizable { .. }),
            "{clients}"
        );

        let calls = register_history(&mut rng, clients, 400, true);
        let mut search = LinearizabilitySearch::new(&calls);
        let verdict = search.finish(20_000_000);
        assert!(
            matches!(verdict, SearchVerdict::NotLinearizable { .. }),
            "{clients} clients: {} steps",
            search.steps()
        );
    }
}

#[test]
fn search_can_be_resumed_after_every_step() {
    let mut rng = XorShift(21);
    for corrupt in [false, true] {
        let calls = register_history(&mut rng, 6, 120, corrupt);
        let mut at_once = LinearizabilitySearch::new(&calls);
        let verdict = at_once.step(u64::MAX).expect("an end");

        let mut search = LinearizabilitySearch::new(&calls);
        let mut steps = 0;
        let result = loop {
            if let Some(result) = search.step(1) {
                break result;
            }
            steps += 1;
            // The search can prove that no linearization exists before it has found the longest
            // valid prefix.
            match search.verdict() {
                SearchVerdict::Unknown { order } => assert!(is_valid_order(&calls, &order)),
                verdict => assert!(corrupt, "{verdict:?}"),
            }
            assert_eq!(search.steps(), steps);
        };
        assert_eq!(result, verdict);
        assert!(steps > 100 || corrupt);
        assert_eq!(search.step(0), Some(result), "it stays finished");

        // With too small a step budget, the verdict is "unknown".
        let mut short = LinearizabilitySearch::new(&calls);
        let budget = if corrupt { 1 } else { steps / 2 };
        assert_eq!(short.finish(budget).name(), "unknown");
    }
}
