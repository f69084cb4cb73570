//! View model of the CRDT lab and of its embed, which show Raft and CRDTs side by side as they
//! handle the same requests.
//!
//! The comparison is computed once for the whole run, and [`view`] presents it as of a given time.
//! Every pair of values holds Raft first and CRDTs second.

mod drawing;
mod export;
mod timeline;
mod verdicts;

use std::collections::BTreeSet;
use std::sync::Arc;

pub use drawing::draw;
pub use export::lab_chart;
use raftworks_scenario::Run;
use raftworks_sim::{ServerId, Time};
pub use timeline::{SliderMarks, time_of_difference};
pub use verdicts::{ComparisonRow, answer, counts_note, rows};

use crate::crdt::comparison::{CrdtComparison, ExampleApp, RequestCounts, compare};
use crate::t;

/// Limits on the size of a run, because the UI is blocked while the comparison is computed.
const MAX_EVENTS: u64 = 100_000;
const MAX_REQUESTS: usize = 500;

/// The index of each system in a pair of values.
const RAFT: usize = 0;
const CRDTS: usize = 1;

/// Both systems at one point in time.
#[derive(Clone, PartialEq, Debug)]
pub struct ComparisonView {
    /// A sentence about the run so far.
    pub headline: String,
    /// The difference between the systems or, once the run is over, the application's lesson.
    pub explanation: &'static str,
    /// The data for drawing each system.
    pub systems: [SystemView; 2],
    /// Whether the network is currently partitioned.
    pub is_partitioned: bool,
    /// Whether the scenario has ended.
    pub is_over: bool,
}

/// The state of one system at one point in time.
#[derive(Clone, PartialEq, Debug)]
pub struct SystemView {
    /// The name of the system.
    pub name: &'static str,
    /// Each server's ID and value, grouped by side of the partition.
    pub sides: Vec<Vec<(ServerId, ComparisonCell)>>,
    /// A summary of each side's requests since the partition began, or `None` if it has none.
    pub responses: Vec<Option<ComparisonCell>>,
}

/// A displayed value that can be flagged as a violation.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ComparisonCell {
    /// The text.
    pub text: String,
    /// Whether the value violates the application's invariant.
    pub is_violation: bool,
}

/// The labels and sentences of one application.
#[derive(Clone, Copy, Debug)]
pub struct AppTexts {
    /// Its name, such as "Bank account".
    pub name: &'static str,
    /// The requests of its built-in scenario.
    pub workload: &'static str,
    /// The name of its value, such as "Final balance".
    pub value: &'static str,
    /// The name of a server's value with its unit, such as "Balance (EUR)".
    pub column: &'static str,
    /// The name of its invariant, such as "Never overdrawn".
    pub invariant: &'static str,
    /// The answer if both systems kept the invariant.
    pub held: &'static str,
    /// The reason why it does or does not need consensus.
    pub lesson: &'static str,
}

/// Returns the texts of `app`.
pub fn app_texts(app: ExampleApp) -> AppTexts {
    macro_rules! app_texts {
        ($id:literal) => {
            AppTexts {
                name: t!($id),
                workload: t!(concat!($id, ".workload")),
                value: t!(concat!($id, ".value")),
                column: t!(concat!($id, ".column")),
                invariant: t!(concat!($id, ".invariant")),
                held: t!(concat!($id, ".held")),
                lesson: t!(concat!($id, ".lesson")),
            }
        };
    }
    match app {
        ExampleApp::Bank => app_texts!("crdt-app-bank"),
        ExampleApp::Likes => app_texts!("crdt-app-likes"),
        ExampleApp::Seats => app_texts!("crdt-app-seats"),
    }
}

/// Replays `run` on both systems. Returns `None` if its scenario has no application or it is too
/// large to compute without freezing the UI.
pub fn comparison(run: &Run) -> Option<CrdtComparison> {
    let scenario = run.scenario();
    let app = ExampleApp::from_scenario(scenario)?;
    let replay = Run::replay(Arc::clone(scenario), run.seed(), run.actions().to_vec());

    let mut dry_run = replay.fork();
    while dry_run.next_event_by(scenario.until).is_some() {
        if dry_run.moment() > MAX_EVENTS {
            return None;
        }
    }
    if dry_run.world().history().records().count() > MAX_REQUESTS {
        return None;
    }

    Some(compare(app, replay))
}

/// Builds the view of `comparison` at time `now`.
pub fn view(comparison: &CrdtComparison, now: Time) -> ComparisonView {
    // The last requests complete after the scenario has ended. The final picture includes them, as
    // the table of results does.
    let is_over = now >= comparison.until;
    let now = if is_over { Time(u64::MAX) } else { now };

    let partition = comparison
        .partition
        .as_ref()
        .filter(|period| period.from <= now);
    let is_partitioned = partition.is_some_and(|period| period.contains(now));
    let has_overpaid = comparison.app == ExampleApp::Bank
        && !conflicting_servers(comparison, CRDTS, now).is_empty();

    let headline = if is_over {
        answer(comparison)
    } else if has_overpaid {
        t!("crdt-overpaid").to_owned()
    } else if is_partitioned {
        t!("crdt-partitioned").to_owned()
    } else if partition.is_some() {
        t!("crdt-healed").to_owned()
    } else {
        t!("crdt-same-requests").to_owned()
    };
    let explanation = if is_over {
        app_texts(comparison.app).lesson
    } else {
        t!("crdt-the-difference")
    };

    ComparisonView {
        headline,
        explanation,
        systems: [RAFT, CRDTS].map(|system| system_view(comparison, system, now)),
        is_partitioned,
        is_over,
    }
}

fn system_view(comparison: &CrdtComparison, system: usize, now: Time) -> SystemView {
    let history = &comparison.histories[system];
    let mut sides = Vec::new();
    for side in sides_of(comparison) {
        let servers = side.into_iter().map(|id| {
            // A server that was added during the run is blank until it first has a value.
            let cell = history
                .value_at(id, now)
                .map(|value| value_cell(comparison.app, value));
            (id, cell.unwrap_or_default())
        });
        sides.push(servers.collect());
    }

    SystemView {
        name: [t!("crdt-with-raft"), t!("crdt-with-crdts")][system],
        sides,
        responses: side_responses(comparison, system, now),
    }
}

fn side_responses(
    comparison: &CrdtComparison,
    system: usize,
    now: Time,
) -> Vec<Option<ComparisonCell>> {
    let Some(partition) = &comparison.partition else {
        return Vec::new();
    };

    let conflicting = conflicting_servers(comparison, system, now);
    let mut responses = Vec::new();
    for side in &partition.sides {
        // The count continues after healing, as the values of the servers do.
        let counts = comparison.count_requests(now, &|request| {
            side.contains(&request.server) && request.sent_at >= partition.from
        });
        let summary =
            summarize_responses(counts[system], |count| request_count(comparison.app, count));

        let is_violation = side.iter().any(|id| conflicting.contains(id));
        responses.push(summary.map(|text| ComparisonCell { text, is_violation }));
    }
    responses
}

/// Lists servers by name, such as "S1, S2".
fn server_names(servers: impl Iterator<Item = ServerId>) -> String {
    let names: Vec<String> = servers.map(|id| format!("S{id}")).collect();
    names.join(", ")
}

/// Returns the servers on each side of the partition, or one group of all servers if there is no
/// partition.
fn sides_of(comparison: &CrdtComparison) -> Vec<Vec<ServerId>> {
    if let Some(partition) = &comparison.partition {
        return partition.sides.clone();
    }
    let servers: BTreeSet<ServerId> = comparison.histories[CRDTS]
        .values
        .iter()
        .map(|change| change.server)
        .collect();
    vec![servers.into_iter().collect()]
}

/// Returns the servers that have accepted a conflicting request by `now`.
fn conflicting_servers(comparison: &CrdtComparison, system: usize, now: Time) -> Vec<ServerId> {
    comparison.reports[system]
        .conflicts
        .iter()
        .map(|&index| &comparison.histories[system].requests[index])
        .filter(|request| request.response_by(now).is_some())
        .map(|request| request.server)
        .collect()
}

/// Accounts for every request in `counts`. Returns `None` if there are none.
///
/// `first_count` words the first number, so that it can say what is counted.
fn summarize_responses(
    counts: RequestCounts,
    first_count: impl Fn(usize) -> String,
) -> Option<String> {
    let outcomes = [
        (counts.accepted, t!("crdt-accepted")),
        (counts.rejected, t!("crdt-refused")),
        (counts.pending, t!("crdt-waiting")),
    ];

    let mut parts = Vec::new();
    for (count, outcome) in outcomes {
        if count == 0 {
            continue;
        }
        let number = if parts.is_empty() {
            first_count(count)
        } else {
            count.to_string()
        };
        parts.push(format!("{number} {outcome}"));
    }
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Returns a number of requests to `app` in words, such as "1 withdrawal".
fn request_count(app: ExampleApp, count: usize) -> String {
    match app {
        ExampleApp::Bank => t!("crdt-withdrawals", count),
        ExampleApp::Likes => t!("crdt-likes", count),
        ExampleApp::Seats => t!("crdt-orders", count),
    }
}

fn value_cell(app: ExampleApp, value: i64) -> ComparisonCell {
    let amount = value.to_string().replace('-', "\u{2212}");
    let text = match app {
        ExampleApp::Bank => t!("crdt-money", amount),
        ExampleApp::Likes | ExampleApp::Seats => amount,
    };
    ComparisonCell {
        text,
        is_violation: value < 0,
    }
}

#[cfg(test)]
mod tests;
