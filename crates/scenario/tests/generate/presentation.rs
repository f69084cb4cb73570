//! Generates the lines that choose the picture, and those of a challenge.

use proptest::prelude::*;
use raftworks_check::Property;
use raftworks_core::{Index, Position, Term};
use raftworks_scenario::{Challenge, Condition, Details, Goal, GoalCondition, MoveKind};

pub(super) fn details() -> impl Strategy<Value = Details> {
    let all = vec![
        Details::VALUES,
        Details::LOGS,
        Details::INDEXES,
        Details::TERMS,
        Details::TIMERS,
        Details::ROLES,
        Details::HEARTBEATS,
        Details::NETWORK,
    ];
    let union = |chosen: Vec<Details>| chosen.into_iter().fold(Details::NONE, |all, one| all | one);
    prop::sample::subsequence(all, 0..=8).prop_map(union)
}

fn goal_condition() -> impl Strategy<Value = GoalCondition> {
    let entry = || {
        (1..9_u64, 1..9_u64).prop_map(|(term, index)| Position {
            term: Term(term),
            index: Index(index),
        })
    };
    let violation = Condition::Violated {
        property: Property::LogMatching,
        also: Vec::new(),
    };
    prop_oneof![
        Just(GoalCondition::Holds(Condition::Converged)),
        Just(GoalCondition::Holds(violation)),
        (1..5_u32).prop_map(GoalCondition::Leaders),
        Just(GoalCondition::SplitVote),
        (1..20_000_000_u64).prop_map(GoalCondition::NoLeaderFor),
        Just(GoalCondition::WriteAppended),
        Just(GoalCondition::WriteRemoved),
        (entry(), 1..5_u32).prop_map(|(entry, count)| GoalCondition::Stored(entry, count)),
        entry().prop_map(GoalCondition::Replaced),
    ]
}

pub(super) fn challenge() -> impl Strategy<Value = Challenge> {
    let text = || "(?s).{0,20}";
    let goal = (text(), goal_condition()).prop_map(|(text, condition)| Goal { text, condition });
    let moves = vec![
        MoveKind::Election,
        MoveKind::Cut,
        MoveKind::Partition,
        MoveKind::Heal,
        MoveKind::Crash,
        MoveKind::Restart,
        MoveKind::Write,
        MoveKind::Read,
    ];
    (
        prop::collection::vec(goal, 0..3),
        prop::sample::subsequence(moves, 0..=8),
        prop::option::of(0..20_u32),
        (text(), text()),
    )
        .prop_map(|(goals, moves, par, (hint, explanation))| Challenge {
            goals,
            moves,
            par,
            hint,
            explanation,
        })
}
