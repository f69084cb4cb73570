//! Proptest strategies that generate expectations, the assertions that a scenario makes about its
//! run.

use proptest::prelude::*;
use raftworks_check::PROPERTIES;
use raftworks_core::{Index, ServerId, Term};
use raftworks_scenario::{Condition, CountBound, Expectation, ServerScope, TimeConstraint};

use super::{selector, time, trigger};

pub(super) fn expectation() -> impl Strategy<Value = Expectation> {
    let how_often = prop::sample::select(vec![
        CountBound::Exactly,
        CountBound::AtLeast,
        CountBound::AtMost,
    ]);
    let counted = (how_often, 0..99_u32, trigger(), time(), time());
    let property = || prop::sample::select(&PROPERTIES[..]);
    let violated = (property(), prop::collection::vec(property(), 0..3), time());

    prop_oneof![
        4 => state_expectation(),
        1 => counted.prop_map(|(how_often, times, what, a, b)| Expectation {
            line: 0,
            condition: Condition::EventCount { bound: how_often, times, trigger: what },
            timing: TimeConstraint::During { from: a.min(b), to: a.max(b) },
        }),
        1 => violated.prop_map(|(property, also, by)| Expectation {
            line: 0,
            condition: Condition::Violated { property, also },
            timing: TimeConstraint::By(by),
        }),
    ]
}

fn state_expectation() -> impl Strategy<Value = Expectation> {
    let scope = prop_oneof![
        selector().prop_map(ServerScope::Any),
        selector().prop_map(ServerScope::Every),
        (0..9_u32, selector()).prop_map(|(count, servers)| ServerScope::Exactly(count, servers)),
        Just(ServerScope::Majority),
    ];
    let terms = prop::collection::vec(1..3_u64, 0..6).prop_map(|steps| {
        let mut term = 0;
        let sum = |step: u64| {
            term += step;
            Term(term)
        };
        steps.into_iter().map(sum).collect::<Vec<_>>()
    });

    let condition = prop_oneof![
        selector().prop_map(Condition::Leader),
        (0..99_u64, scope.clone()).prop_map(|(index, at)| Condition::Committed {
            index: Index(index),
            at
        }),
        ("[a-z ]{0,9}", "[a-z ]{0,9}", scope).prop_map(|(key, value, at)| Condition::Value {
            key,
            value,
            at
        }),
        (1..9_u64, terms).prop_map(|(id, terms)| Condition::Log {
            server: ServerId(id),
            terms
        }),
        Just(Condition::Converged),
        (0..99_u64).prop_map(|term| Condition::Term(Term(term))),
        prop::collection::vec((1..9_u64).prop_map(ServerId), 1..4).prop_map(Condition::Voters),
        Just(Condition::Joint),
        ("[a-z ]{0,9}", "[a-z ]{0,9}").prop_map(|(key, value)| Condition::Response { key, value }),
    ];

    let timing = (0..4, time(), time()).prop_map(|(kind, a, b)| match kind {
        0 => TimeConstraint::By(a),
        1 => TimeConstraint::At(a),
        2 => TimeConstraint::Always {
            from: a.min(b),
            to: a.max(b),
        },
        _ => TimeConstraint::Never {
            from: a.min(b),
            to: a.max(b),
        },
    });

    (condition, timing).prop_map(|(condition, timing)| Expectation {
        line: 0,
        condition,
        timing,
    })
}
