//! The final results of a comparison: one sentence, and a table.

use raftworks_check::LinearizabilityResult;
use raftworks_sim::Time;
use raftworks_view::i18n;

use super::{ComparisonCell, RAFT, app_texts, server_names, summarize_responses, value_cell};
use crate::crdt::comparison::{CrdtComparison, RequestCounts, RequestRecord, SystemHistory};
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

    rows.extend(request_rows(comparison));
    let histories = comparison.histories.each_ref();
    if histories.iter().any(|history| history.unanswered() > 0) {
        rows.push(row(t!("crdt-unanswered"), histories.map(unanswered)));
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

/// Returns the reason why the picture's final counts exceed those of the sides' rows, if they do.
pub fn counts_note(comparison: &CrdtComparison) -> Option<&'static str> {
    let partition = comparison.partition.as_ref()?;
    let healed = partition.until?;
    let on_a_side = partition.sides.concat();
    let mut requests = comparison.histories[RAFT].requests.iter();
    requests
        .any(|request| request.sent_at >= healed && on_a_side.contains(&request.server))
        .then_some(t!("crdt-counts-differ"))
}

/// Returns rows that count each request exactly once, so that they explain the final value.
fn request_rows(comparison: &CrdtComparison) -> Vec<ComparisonRow> {
    let Some(partition) = &comparison.partition else {
        return Vec::from_iter(request_row(comparison, t!("crdt-requests"), &|_| true));
    };

    let mut rows = Vec::new();
    rows.extend(request_row(
        comparison,
        t!("crdt-requests-before"),
        &|request| request.sent_at < partition.from,
    ));

    for (side, counts) in comparison.counts() {
        let servers = server_names(side.iter().copied());
        let responses = counts.map(responses).map(cell);
        let latencies = counts.map(|counts| duration(counts.max_latency_us));
        rows.push(row(&t!("crdt-side-requests", servers), responses));
        rows.push(row(t!("crdt-side-latency"), latencies));
    }

    // A spare server, or one that was added later, is on no side.
    let on_a_side = partition.sides.concat();
    rows.extend(request_row(
        comparison,
        t!("crdt-requests-elsewhere"),
        &|request| partition.contains(request.sent_at) && !on_a_side.contains(&request.server),
    ));
    rows.extend(request_row(
        comparison,
        t!("crdt-requests-after"),
        &|request| partition.until.is_some_and(|end| request.sent_at >= end),
    ));
    rows
}

/// Returns the row of the selected requests, unless there are none.
fn request_row(
    comparison: &CrdtComparison,
    name: &str,
    is_selected: &dyn Fn(&RequestRecord) -> bool,
) -> Option<ComparisonRow> {
    let counts = comparison.count_requests(Time(u64::MAX), is_selected);
    if counts[RAFT] == RequestCounts::default() {
        return None;
    }
    Some(row(name, counts.map(responses).map(cell)))
}

fn unanswered(history: &SystemHistory) -> ComparisonCell {
    let count = history.unanswered();
    cell(Some(match history.accepted_unanswered() {
        0 => count.to_string(),
        applied => t!("crdt-took-effect", count, applied),
    }))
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
