//! Generates the lines that choose the picture, and those of a challenge.

use proptest::prelude::*;
use raftworks_check::Property;
use raftworks_core::{Index, Position, Term};
use raftworks_scenario::{
    Challenge, Condition, Details, Goal, GoalCondition, MoveKind, Setback, SetbackKind,
    SolutionStep,
};
use raftworks_sim::Selector;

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
    let union = |chosen: Vec<Details>| {
        chosen
            .into_iter()
            .fold(Details::empty(), |all, one| all | one)
    };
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
        super::trigger().prop_map(GoalCondition::When),
        Just(GoalCondition::Holds(Condition::Leader(Selector::All))),
    ]
}

fn setback() -> impl Strategy<Value = Setback> {
    let kinds = vec![SetbackKind::Lost, SetbackKind::Missed, SetbackKind::Stuck];
    let negated = goal_condition().prop_map(|condition| GoalCondition::Not(condition.into()));
    let parts = prop::collection::vec(prop_oneof![goal_condition(), negated], 2..4);
    (prop::sample::select(kinds), ".{0,20}", parts).prop_map(|(kind, text, parts)| Setback {
        kind,
        text,
        condition: GoalCondition::All(parts),
    })
}

pub(super) fn challenge() -> impl Strategy<Value = Challenge> {
    let text = || "(?s).{0,20}";
    let goal = (text(), goal_condition()).prop_map(|(text, condition)| Goal { text, condition });
    let action = super::action().prop_map(SolutionStep::Move).boxed();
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
        prop::collection::vec(setback().boxed(), 0..3),
        prop::collection::vec(prop_oneof![action, Just(SolutionStep::Run)], 0..3),
    )
        .prop_map(
            |(goals, moves, par, (hint, explanation), setbacks, solution)| Challenge {
                goals,
                moves,
                par,
                hint,
                explanation,
                setbacks,
                solution,
            },
        )
}
