//! Formats the final results of the CRDT lab. A table compares Raft with CRDTs on correctness,
//! convergence and latency, and a list describes the conflicting requests that the CRDT replicas
//! accepted.

use raftworks_view::i18n;

use super::{ComparisonCell, ComparisonRow, client_label};
use crate::crdt::comparison::{CrdtComparison, SystemReport};
use crate::crdt::labels;
use crate::t;

/// Maximum number of conflicts that are listed individually.
const MAX_LISTED_CONFLICTS: usize = 5;

/// Returns the rows of the table of final results.
pub(super) fn rows(comparison: &CrdtComparison) -> Vec<ComparisonRow> {
    let row = |name: &str, format_cell: fn(&SystemReport) -> String| ComparisonRow {
        name: name.to_owned(),
        cells: comparison.reports.each_ref().map(|report| ComparisonCell {
            text: format_cell(report),
            is_violation: false,
        }),
    };
    let mut invariant = row(labels::app_texts(comparison.app).invariant, |report| {
        yes_or_no(Some(report.invariant_holds))
    });
    for (cell, report) in invariant.cells.iter_mut().zip(&comparison.reports) {
        cell.is_violation = !report.invariant_holds;
    }
    vec![
        invariant,
        row(t!("crdt-linearizable"), |report| {
            yes_or_no(report.is_linearizable)
        }),
        row(t!("crdt-converged"), |report| {
            yes_or_no(Some(report.converged))
        }),
        row(t!("crdt-caught-up"), |report| {
            format_optional_duration(report.catch_up_us)
        }),
        row(t!("crdt-slowest"), |report| {
            format_optional_duration(report.max_latency_us)
        }),
    ]
}

fn yes_or_no(value: Option<bool>) -> String {
    value
        .map_or(t!("crdt-unknown"), |value| {
            if value { t!("crdt-yes") } else { t!("crdt-no") }
        })
        .to_owned()
}

fn format_optional_duration(us: Option<u64>) -> String {
    us.map_or_else(|| t!("crdt-no-value").to_owned(), i18n::duration)
}

/// Describes the conflicting and undone requests of the CRDT run, each with its time, server and
/// client.
///
/// Only the first few are listed, followed by a count of the rest.
pub fn conflicts(comparison: &CrdtComparison) -> Vec<String> {
    let crdt = &comparison.reports[1];
    let describe = |request: &usize| {
        let request = &comparison.histories[1].requests[*request];
        let description =
            labels::app_texts(comparison.app).conflict?(&client_label(request.input.client));
        Some(t!(
            "crdt-conflict-at",
            time = i18n::time(request.sent_at.0),
            server = request.server,
            conflict = description
        ))
    };
    let mut all = crdt.conflicts.iter().chain(&crdt.undone);
    let mut lines: Vec<String> = all
        .by_ref()
        .take(MAX_LISTED_CONFLICTS)
        .filter_map(describe)
        .collect();
    if let more @ 1.. = all.count() {
        lines.push(t!("crdt-more-conflicts", count = more));
    }
    lines
}
