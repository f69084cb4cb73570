//! Prints the comparison of Raft with CRDTs, for a scenario that has an `application`.

use raftworks_check::LinearizabilityResult;
use raftworks_labs::crdt::comparison::{
    CrdtComparison, RequestCounts, RequestRecord, SystemHistory, SystemReport,
};
use raftworks_labs::crdt::view;
use raftworks_sim::ServerId;
use serde_json::{Value, json};

use crate::lab::table::{cells, table};

/// Formats the results for Raft and for CRDTs side by side.
pub(super) fn text(comparison: &CrdtComparison) -> String {
    let title = format!("Application: {}", comparison.app.name());
    let mut rows = vec![cells([title.as_str(), "Raft", "CRDT"])];
    for row in view::rows(comparison) {
        let [raft, crdt] = row.cells.map(|cell| cell.text);
        rows.push(vec![row.name, raft, crdt]);
    }

    // The playground's no-break spaces would defeat `grep`.
    format!("{}{}\n", table(&rows), view::answer(comparison)).replace('\u{a0}', " ")
}

pub(super) fn as_json(comparison: &CrdtComparison) -> Value {
    let [raft_history, crdt_history] = &comparison.histories;
    let [raft_report, crdt_report] = &comparison.reports;
    let partition_us = comparison
        .partition
        .as_ref()
        .map(|period| [Some(period.from.0), period.until.map(|at| at.0)]);
    json!({
        "application": comparison.app.name(),
        "requests": raft_history.requests.len(),
        "partition_us": partition_us,
        "sides": comparison.counts().into_iter().map(side).collect::<Value>(),
        "raft": system(raft_history, raft_report),
        "crdt": system(crdt_history, crdt_report),
    })
}

fn side((servers, [raft, crdt]): (&[ServerId], [RequestCounts; 2])) -> Value {
    let servers: Vec<u64> = servers.iter().map(|id| id.0).collect();
    json!({ "servers": servers, "raft": counts(raft), "crdt": counts(crdt) })
}

fn counts(counts: RequestCounts) -> Value {
    json!({
        "accepted": counts.accepted,
        "rejected": counts.rejected,
        "pending": counts.pending,
        "max_latency_us": counts.max_latency_us,
    })
}

fn system(history: &SystemHistory, report: &SystemReport) -> Value {
    let conflicts: Value = report
        .conflicts
        .iter()
        .map(|&index| request(&history.requests[index]))
        .collect();
    let linearizable = match report.linearizability {
        LinearizabilityResult::Linearizable => Value::Bool(true),
        LinearizabilityResult::NotLinearizable => Value::Bool(false),
        LinearizabilityResult::Unknown => Value::Null,
    };

    json!({
        "linearizable": linearizable,
        "unanswered": history.unanswered(),
        "converged": report.converged,
        "catch_up_us": report.catch_up_us,
        "invariant_holds": report.invariant_holds,
        "conflicts": conflicts,
        "max_latency_us": report.max_latency_us,
        "digest": report.digest.to_string(),
        "final_value": report.final_value,
    })
}

fn request(request: &RequestRecord) -> Value {
    json!({
        "client": request.client.0,
        "request": request.sequence,
        "server": request.server.0,
        "time_us": request.sent_at.0,
    })
}
