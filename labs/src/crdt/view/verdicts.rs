//! How it ends in both worlds, and the ledger of what has to be put right without Raft.

use crate::crdt::comparison::{Outcome, Verdicts};

use super::{Fact, Row, person};
use crate::crdt::words;
use raftworks_view::i18n;

/// The most conflicts that are told one by one.
const MOST_CONFLICTS: usize = 5;

/// The verdicts, side by side.
pub(super) fn rows(outcome: &Outcome) -> Vec<Row> {
    let words = words::worlds();
    let row = |name: &str, say: fn(&Verdicts) -> String| Row {
        name: name.to_owned(),
        cells: outcome.verdicts.each_ref().map(|it| Fact {
            text: say(it),
            is_bad: false,
        }),
    };
    let mut rule = row(words.apps.of(outcome.app).rule, |it| {
        answer(Some(it.rule_held))
    });
    for (cell, verdicts) in rule.cells.iter_mut().zip(&outcome.verdicts) {
        cell.is_bad = !verdicts.rule_held;
    }
    vec![
        rule,
        row(words.linearizable, |it| answer(it.is_linearizable)),
        row(words.converged, |it| answer(Some(it.converged))),
        row(words.caught_up, |it| span(it.agreed_after_us)),
        row(words.slowest, |it| span(it.slowest_us)),
    ]
}

fn answer(so: Option<bool>) -> String {
    let words = words::worlds();
    so.map_or(words.unknown, |so| if so { words.yes } else { words.no })
        .to_owned()
}

fn span(us: Option<u64>) -> String {
    us.map_or_else(|| words::worlds().nobody.to_owned(), i18n::span)
}

/// What was overdrawn, overwritten or undone: when, where, and by whom.
pub fn conflicts(outcome: &Outcome) -> Vec<String> {
    let (words, without) = (words::worlds(), &outcome.verdicts[1]);
    let tell = |request: &usize| {
        let request = &outcome.courses[1].requests[*request];
        let what = words
            .apps
            .of(outcome.app)
            .conflict?
            .with([&person(request.wish.client)]);
        Some(
            words
                .conflict_at
                .with([&i18n::time(request.at.0), &request.near, &what]),
        )
    };
    let mut all = without.conflicts.iter().chain(&without.undone);
    let mut told: Vec<String> = all.by_ref().take(MOST_CONFLICTS).filter_map(tell).collect();
    if let more @ 1.. = all.count() {
        told.push(words.more_conflicts.with([&more]));
    }
    told
}
