//! The final results of a comparison: one sentence, and a table.

use raftworks_check::LinearizabilityResult;
use raftworks_view::i18n;

use super::{ComparisonCell, RAFT, app_texts, summarize_responses, value_cell};
use crate::crdt::comparison::{CrdtComparison, RequestCounts, SystemHistory};
use crate::t;

/// A table row that compares the two systems.
#[derive(Clone, PartialEq, Debug)]
pub struct ComparisonRow {
    /// The row's label.
    pub name: String,
    /// The values for Raft and for CRDTs.
    pub cells: [ComparisonCell; 2],
}

/// Says whether the application's invariant held.
pub fn answer(comparison: &CrdtComparison) -> String {
    let [raft, crdt] = &comparison.reports;
    if comparison.histories[RAFT].requests.is_empty() {
        return t!("crdt-no-requests").to_owned();
    }
    // Of the applications, only the bank account can have a negative value.
    if crdt.final_value < 0 {
        return t!("crdt-overdrawn", amount = crdt.final_value.unsigned_abs());
    }
    // Raft can lose writes if a scenario disables a rule or wipes disks.
    if !raft.invariant_holds || !crdt.invariant_holds {
        return t!("crdt-invariant-violated").to_owned();
    }
    app_texts(comparison.app).held.to_owned()
}

/// Returns the rows of the table of results.
pub fn rows(comparison: &CrdtComparison) -> Vec<ComparisonRow> {
    let texts = app_texts(comparison.app);
    let reports = comparison.reports.each_ref();

    let invariant = reports.map(|report| ComparisonCell {
        is_violation: !report.invariant_holds,
        ..yes_or_no(report.invariant_holds)
    });
    let values = reports.map(|report| value_cell(comparison.app, report.final_value));
    let mut rows = vec![row(texts.invariant, invariant), row(texts.value, values)];

    for (side, counts) in comparison.counts() {
        let names: Vec<String> = side.iter().map(|id| format!("S{id}")).collect();
        let servers = names.join(", ");
        let responses = counts.map(responses).map(cell);
        let latencies = counts.map(|counts| duration(counts.max_latency_us));
        rows.push(row(&t!("crdt-side-requests", servers), responses));
        rows.push(row(t!("crdt-side-latency"), latencies));
    }

    let unanswered = comparison
        .histories
        .each_ref()
        .map(SystemHistory::unanswered);
    if unanswered != [0, 0] {
        let counts = unanswered.map(|count| cell(Some(count.to_string())));
        rows.push(row(t!("crdt-unanswered"), counts));
    }

    let catch_up = reports.map(|report| match report.catch_up_us {
        Some(0) => cell(Some(t!("crdt-none-missed").to_owned())),
        us => duration(us),
    });
    let converged = reports.map(|report| yes_or_no(report.converged));
    let linearizable = reports.map(|report| match report.linearizability {
        LinearizabilityResult::Linearizable => yes_or_no(true),
        LinearizabilityResult::NotLinearizable => yes_or_no(false),
        LinearizabilityResult::Unknown => cell(Some(t!("crdt-unknown").to_owned())),
    });
    rows.push(row(t!("crdt-caught-up"), catch_up));
    rows.push(row(t!("crdt-converged"), converged));
    rows.push(row(t!("crdt-linearizable"), linearizable));
    rows
}

fn responses(counts: RequestCounts) -> Option<String> {
    // The heading of the row says what is counted.
    let summary = summarize_responses(counts, |count| count.to_string())?;
    Some(match counts.after_healing {
        0 => summary,
        count => t!("crdt-after-healing", summary, count),
    })
}

fn row(name: &str, cells: [ComparisonCell; 2]) -> ComparisonRow {
    ComparisonRow {
        name: name.to_owned(),
        cells,
    }
}

fn cell(text: Option<String>) -> ComparisonCell {
    ComparisonCell {
        text: text.unwrap_or_else(|| t!("crdt-no-value").to_owned()),
        is_violation: false,
    }
}

fn yes_or_no(value: bool) -> ComparisonCell {
    let text = if value { t!("crdt-yes") } else { t!("crdt-no") };
    cell(Some(text.to_owned()))
}

fn duration(us: Option<u64>) -> ComparisonCell {
    cell(us.map(i18n::duration))
}
