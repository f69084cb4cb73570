//! Final results of the CRDT lab: the comparison table and the list of conflicts in the CRDT run.

use crate::crdt::comparison::{Outcome, Verdicts};

use super::{Fact, Row, person};
use crate::crdt::words;
use crate::t;
use raftworks_view::i18n;

/// Maximum number of conflicts that are listed individually.
const MOST_CONFLICTS: usize = 5;

/// Returns the rows of the table of final results.
pub(super) fn rows(outcome: &Outcome) -> Vec<Row> {
    let row = |name: &str, say: fn(&Verdicts) -> String| Row {
        name: name.to_owned(),
        cells: outcome.verdicts.each_ref().map(|it| Fact {
            text: say(it),
            is_bad: false,
        }),
    };
    let mut rule = row(words::app_words(outcome.app).rule, |it| {
        answer(Some(it.rule_held))
    });
    for (cell, verdicts) in rule.cells.iter_mut().zip(&outcome.verdicts) {
        cell.is_bad = !verdicts.rule_held;
    }
    vec![
        rule,
        row(t!("crdt-linearizable"), |it| answer(it.is_linearizable)),
        row(t!("crdt-converged"), |it| answer(Some(it.converged))),
        row(t!("crdt-caught-up"), |it| span(it.agreed_after_us)),
        row(t!("crdt-slowest"), |it| span(it.slowest_us)),
    ]
}

fn answer(so: Option<bool>) -> String {
    so.map_or(t!("crdt-unknown"), |so| {
        if so { t!("crdt-yes") } else { t!("crdt-no") }
    })
    .to_owned()
}

fn span(us: Option<u64>) -> String {
    us.map_or_else(|| t!("crdt-nobody").to_owned(), i18n::span)
}

/// Describes the conflicting and undone requests of the CRDT run, each with its time, server and
/// client.
///
/// Only the first few are listed, followed by a count of the rest.
pub fn conflicts(outcome: &Outcome) -> Vec<String> {
    let without = &outcome.verdicts[1];
    let tell = |request: &usize| {
        let request = &outcome.courses[1].requests[*request];
        let what = words::app_words(outcome.app).conflict?(&person(request.wish.client));
        Some(t!(
            "crdt-conflict-at",
            time = i18n::time(request.at.0),
            server = request.near,
            conflict = what
        ))
    };
    let mut all = without.conflicts.iter().chain(&without.undone);
    let mut told: Vec<String> = all.by_ref().take(MOST_CONFLICTS).filter_map(tell).collect();
    if let more @ 1.. = all.count() {
        told.push(t!("crdt-more-conflicts", count = more));
    }
    told
}
