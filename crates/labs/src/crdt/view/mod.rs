//! View model of the CRDT lab, which shows Raft and CRDTs side by side as they handle the same
//! requests.
//!
//! The comparison is computed once for the whole run, and [`view`] presents it as of a given time.
//! Every pair of values holds Raft first and CRDTs second.

mod drawing;
mod verdicts;

use std::collections::BTreeSet;
use std::sync::Arc;

pub use drawing::draw;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{ClientId, ServerId, Time};
use raftworks_view::describe;
use raftworks_view::describe::{capitalize, number_word};
use raftworks_view::timeline::caption_pacing::reading_ms;
pub use verdicts::conflicts;

pub use crate::crdt::comparison::{CrdtComparison, ExampleApp};
use crate::crdt::comparison::{DisplayValue, PartitionPeriod, RequestCounts, compare};
use crate::crdt::labels;
use crate::t;

/// The applications in display order, starting with one that needs Raft and one that does not.
pub const APP_ORDER: [ExampleApp; 6] = [
    ExampleApp::Bank,
    ExampleApp::Likes,
    ExampleApp::Name,
    ExampleApp::Seats,
    ExampleApp::Cart,
    ExampleApp::Configuration,
];

/// Everything that the CRDT lab displays at one point in time.
#[derive(Clone, PartialEq, Debug)]
pub struct ComparisonView {
    /// Short description of the application.
    pub app: &'static str,
    /// The caption's headline, which summarizes the run so far.
    pub headline: &'static str,
    /// The rest of the caption: an explanation, or what happens next.
    pub explanation: String,
    /// The current state: the responses on each side of the partition, and the value that the
    /// servers agree on.
    pub rows: Vec<ComparisonRow>,
    /// The final consistency and latency results.
    pub results: Vec<ComparisonRow>,
    /// Descriptions of the conflicts that the CRDT run ends with.
    pub conflicts: Vec<String>,
    /// The data for drawing each system.
    pub systems: [SystemView; 2],
    /// Whether the network is currently partitioned.
    pub is_partitioned: bool,
    /// Whether every side of the partition has had a request accepted by the CRDTs, so that nothing
    /// new happens until it heals.
    pub awaits_healing: bool,
    /// Whether the demonstration has finished.
    pub is_over: bool,
    /// The time to skip to for the final result, unless that is already shown.
    pub skip_to: Option<Time>,
    /// The application to suggest next, and the label of its button.
    pub next: (ExampleApp, &'static str),
}

/// A table row that compares the two systems.
#[derive(Clone, PartialEq, Debug)]
pub struct ComparisonRow {
    /// The row's label.
    pub name: String,
    /// The values for Raft and for CRDTs.
    pub cells: [ComparisonCell; 2],
}

/// A displayed value that can be flagged as a violation.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ComparisonCell {
    /// The text.
    pub text: String,
    /// Whether the value violates the application's invariant.
    pub is_violation: bool,
}

/// The state of one system at one point in time.
#[derive(Clone, PartialEq, Debug)]
pub struct SystemView {
    /// The name of the system.
    pub name: &'static str,
    /// Each server's value, grouped by side of the partition.
    pub sides: Vec<Vec<ComparisonCell>>,
    /// A summary of the responses on each side of the partition, or `None` if it has no requests.
    pub responses: Vec<Option<ComparisonCell>>,
}

/// The phase of the demonstration, which selects the caption.
#[derive(Clone, Copy, PartialEq, Eq)]
enum DemoStage {
    Before,
    Partitioned,
    /// Both sides of the partition have sent requests, which is where the systems diverge.
    Diverged,
    /// The partition has healed after the systems diverged.
    Merging,
    Healed,
    After,
}

/// Limits on the size of a run, because the UI is blocked while the comparison is computed.
const MAX_EVENTS: u64 = 100_000;
const MAX_REQUESTS: usize = 500;

/// The wall-clock time in which a whole scenario would play, in seconds.
const PLAYBACK_S: u64 = 14;

/// Returns the time at which the lab opens a built-in scenario: shortly before its partition.
pub fn playback_start(scenario: &Scenario) -> Time {
    Time(scenario.until.0 / 4)
}

/// Returns the speed at which the lab plays a scenario, in simulated seconds per second.
pub fn playback_speed(scenario: &Scenario) -> f64 {
    (scenario.until.0 / PLAYBACK_S) as f64 / 1e6
}

/// Replays `run` on both systems. Returns `None` if its scenario has no application or it is too
/// large to compute without freezing the UI.
pub fn comparison(run: &Run) -> Option<CrdtComparison> {
    let (app, until) = (
        ExampleApp::from_scenario(run.scenario())?,
        run.scenario().until,
    );
    let replay = Run::replay(
        Arc::clone(run.scenario()),
        run.seed(),
        run.actions().to_vec(),
    );
    let mut dry_run = replay.fork();
    while dry_run.next_event_by(until).is_some() {
        if dry_run.moment() > MAX_EVENTS {
            return None;
        }
    }
    (dry_run.world().history().records().count() <= MAX_REQUESTS).then(|| compare(app, replay))
}

/// Builds the view of `comparison` at time `now`.
pub fn view(comparison: &CrdtComparison, now: Time) -> ComparisonView {
    let index = app_index(comparison.app);
    let (app, next) = (
        &labels::app_texts(comparison.app),
        (index + 1) % APP_ORDER.len(),
    );
    let stage = stage(comparison, now);
    let DemoCaption {
        headline,
        explanation,
        suggests_rerun,
    } = caption(comparison, stage);
    let (counts, is_partitioned) = (
        comparison.counts_at(now),
        is_partitioned_at(comparison.partition.as_ref(), now),
    );
    // A client's later requests can be of another kind, such as a deposit.
    let mut requests = comparison.histories[0].requests.iter();
    let success = app
        .success
        .filter(|_| requests.all(|request| request.input.sequence == 1));
    let response_cell = |side: usize, system: usize| {
        let counts = counts.get(side).map(|(_, counts)| counts[system]);
        ComparisonCell {
            text: summarize_responses(success, counts.unwrap_or_default(), is_partitioned),
            is_violation: has_conflict(
                comparison,
                system,
                now,
                side_of(comparison.partition.as_ref(), side),
            ),
        }
    };
    let drawn_response = |side: usize, system: usize| {
        if counts[side].1[system] == RequestCounts::default() {
            return None;
        }
        Some(response_cell(side, system))
    };
    let sides = comparison
        .partition
        .iter()
        .flat_map(|partition| &partition.sides)
        .enumerate();
    let row = |(side, servers): (usize, &Vec<ServerId>)| ComparisonRow {
        name: capitalize(&match servers.len() {
            1 => t!("crdt-side-of-one").to_owned(),
            count => t!("crdt-side", count = number_word(count)),
        }),
        cells: [response_cell(side, 0), response_cell(side, 1)],
    };
    let mut rows: Vec<ComparisonRow> = sides.map(row).collect();
    let agreed = [0, 1].map(|system| agreed_value(comparison, system, now));
    let all_agree = !is_partitioned && agreed.iter().all(Option::is_some);
    let differs = ComparisonCell {
        text: t!("crdt-differs").to_owned(),
        is_violation: false,
    };
    rows.push(ComparisonRow {
        name: t!("crdt-common-value").to_owned(),
        cells: agreed.map(|cell| cell.unwrap_or_else(|| differs.clone())),
    });
    ComparisonView {
        app: app.description,
        headline,
        explanation,
        rows,
        results: verdicts::rows(comparison),
        conflicts: conflicts(comparison),
        systems: [(0, t!("crdt-with-raft")), (1, t!("crdt-with-crdts"))].map(|(system, name)| {
            SystemView {
                name,
                sides: sides_of(comparison)
                    .iter()
                    .map(|side| servers(comparison, system, now, side))
                    .collect(),
                responses: (0..counts.len())
                    .map(|side| drawn_response(side, system))
                    .collect(),
            }
        }),
        is_partitioned,
        awaits_healing: stage == DemoStage::Diverged,
        // While clients keep sending requests, some server always lags. Wait until all agree,
        // unless they never converge.
        is_over: stage == DemoStage::After
            && now >= playback_end(comparison)
            && (all_agree || !have_converged(comparison)),
        skip_to: (stage != DemoStage::After)
            .then(|| playback_end(comparison).min(comparison.until)),
        next: if suggests_rerun {
            (comparison.app, t!("crdt-again"))
        } else {
            (APP_ORDER[next], labels::app_texts(APP_ORDER[next]).button)
        },
    }
}

/// The caption of one stage of the demonstration.
struct DemoCaption {
    headline: &'static str,
    explanation: String,
    /// Whether only lucky timing avoided the violation, so that another run is worth a try.
    suggests_rerun: bool,
}

impl DemoCaption {
    fn new(headline: &'static str, explanation: String) -> DemoCaption {
        DemoCaption {
            headline,
            explanation,
            suggests_rerun: false,
        }
    }
}

/// Returns the headline and explanation for `stage`. Application-specific captions are used only if
/// the run matches what they describe.
fn caption(comparison: &CrdtComparison, stage: DemoStage) -> DemoCaption {
    let (app, crdt) = (labels::app_texts(comparison.app), &comparison.reports[1]);
    let clients: Vec<u32> = comparison.histories[1]
        .requests
        .iter()
        .map(|request| request.input.client.0)
        .collect();
    let sides = sides_of(comparison);
    let clients_compete = app.success.is_some() && clients.starts_with(&[1, 2]);
    let is_standard_setup =
        sides.len() == 2 && (clients_compete || app.success.is_none() && !clients.is_empty());
    let has_healed = comparison
        .partition
        .iter()
        .any(|partition| partition.until.is_some());
    let matches_lesson = is_standard_setup
        && if clients_compete {
            clients.len() == 2 && !crdt.invariant_holds
        } else {
            crdt.invariant_holds
        };
    let (headline, explanation) = match stage {
        DemoStage::Before | DemoStage::Partitioned if is_standard_setup => {
            (app.before, t!("crdt-the-difference"))
        }
        DemoStage::Before => (t!("crdt-same-requests"), t!("crdt-the-difference")),
        DemoStage::Diverged | DemoStage::Merging if matches_lesson => {
            (app.during, t!("crdt-the-difference"))
        }
        DemoStage::Partitioned | DemoStage::Diverged => {
            (t!("crdt-partitioned"), t!("crdt-the-difference"))
        }
        DemoStage::Merging | DemoStage::Healed => (t!("crdt-healed"), t!("crdt-the-difference")),
        DemoStage::After if !crdt.converged && crdt.conflicts.is_empty() => {
            (t!("crdt-not-converged"), t!("crdt-the-difference"))
        }
        DemoStage::After if matches_lesson && supports_lesson(comparison) => {
            (app.after, app.lesson)
        }
        DemoStage::After if !crdt.invariant_holds => {
            let first = conflicts(comparison).into_iter().next();
            return DemoCaption::new(t!("crdt-invariant-violated"), first.unwrap_or_default());
        }
        DemoStage::After if is_standard_setup && clients_compete && has_healed => {
            return DemoCaption {
                headline: t!("crdt-in-time"),
                explanation: t!("crdt-no-violation").to_owned(),
                suggests_rerun: true,
            };
        }
        DemoStage::After => (t!("crdt-invariant-holds"), t!("crdt-no-violation")),
    };
    DemoCaption::new(headline, explanation.to_owned())
}

/// Returns whether the run confirms what the application's lesson says about Raft and about the
/// final state.
fn supports_lesson(comparison: &CrdtComparison) -> bool {
    let [raft, crdt] = &comparison.reports;
    let responses = comparison.histories[0].requests.iter();
    let accepted = responses.map(|request| Some(request.response_by(Time(u64::MAX))?.accepted));
    let holds_for_app = match comparison.app {
        ExampleApp::Likes => {
            let mut sides = comparison.counts().into_iter();
            sides.any(|(_, [raft, _])| raft.pending > 0)
        }
        ExampleApp::Configuration => {
            accepted.eq([Some(false), Some(true)])
                && crdt.final_value == DisplayValue::Owners(vec![ClientId(2)])
        }
        _ => true,
    };
    holds_for_app && raft.invariant_holds && crdt.converged
}

/// Returns each caption's start time in microseconds, and the time needed to read its headline in
/// milliseconds. Explanations need no time of their own: the first stays until the result is known,
/// and the second stays after playback has stopped.
pub fn cues(comparison: &CrdtComparison) -> Vec<(u64, f64)> {
    let partition = comparison.partition.iter();
    let partition = partition.flat_map(|partition| [Some(partition.from), partition.until]);
    let response_times = comparison.histories[1]
        .requests
        .iter()
        .map(|request| request.responded_at);
    let mut times: BTreeSet<Time> = partition.chain(response_times).flatten().collect();
    times.extend([Time(0), decided_at(comparison)]);
    let mut cues = Vec::new();
    let mut previous = "";
    for time in times {
        let headline = caption(comparison, stage(comparison, time)).headline;
        if headline != previous {
            cues.push((time.0, reading_ms(headline)));
            previous = headline;
        }
    }
    cues
}

/// Returns the servers on each side of the partition, or one group of all servers if there is no
/// partition.
fn sides_of(comparison: &CrdtComparison) -> Vec<Vec<ServerId>> {
    let last = comparison.histories[1]
        .values
        .iter()
        .map(|sample| sample.1.0)
        .max();
    let all = || vec![(1..=last.unwrap_or(0)).map(ServerId).collect()];
    comparison
        .partition
        .as_ref()
        .map_or_else(all, |partition| partition.sides.clone())
}

fn have_converged(comparison: &CrdtComparison) -> bool {
    comparison.reports.iter().all(|report| report.converged)
}

fn app_index(app: ExampleApp) -> usize {
    APP_ORDER
        .iter()
        .position(|other| *other == app)
        .unwrap_or(0)
}

/// Returns the earliest time at which the final result is known.
fn decided_at(comparison: &CrdtComparison) -> Time {
    let [raft, crdt] = &comparison.histories;
    let caught_up = raft.caught_up_at.zip(crdt.caught_up_at);
    // If requests can conflict, the result is not known until the last response.
    let may_conflict = labels::app_texts(comparison.app).success.is_some();
    let response_times = crdt
        .requests
        .iter()
        .filter_map(|request| request.responded_at.filter(|_| may_conflict));
    response_times.fold(
        caught_up.map_or(comparison.until, |(a, b)| a.max(b)),
        Time::max,
    )
}

/// Returns the time at which playback stops, shortly after the result is known.
fn playback_end(comparison: &CrdtComparison) -> Time {
    decided_at(comparison).after_us(comparison.until.0 / 8)
}

fn is_partitioned_at(partition: Option<&PartitionPeriod>, now: Time) -> bool {
    let until = |partition: &PartitionPeriod| partition.until.unwrap_or(Time(u64::MAX));
    partition.is_some_and(|partition| (partition.from..until(partition)).contains(&now))
}

fn stage(comparison: &CrdtComparison, now: Time) -> DemoStage {
    if now >= decided_at(comparison) {
        return DemoStage::After;
    }
    if comparison
        .partition
        .as_ref()
        .is_none_or(|partition| now < partition.from)
    {
        return DemoStage::Before;
    }
    let counts = comparison.counts_at(now);
    let all_sides_accepted = counts.iter().all(|(_, [_, crdt])| crdt.accepted > 0);
    match (
        is_partitioned_at(comparison.partition.as_ref(), now),
        all_sides_accepted,
    ) {
        (true, false) => DemoStage::Partitioned,
        (true, true) => DemoStage::Diverged,
        (false, true) => DemoStage::Merging,
        (false, false) => DemoStage::Healed,
    }
}

/// Returns the servers on the given side of the partition.
fn side_of(partition: Option<&PartitionPeriod>, side: usize) -> &[ServerId] {
    let side = partition.and_then(|partition| partition.sides.get(side));
    side.map_or(&[], Vec::as_slice)
}

/// Returns whether one of `servers` has executed a conflicting request by `now`.
fn has_conflict(
    comparison: &CrdtComparison,
    system: usize,
    now: Time,
    servers: &[ServerId],
) -> bool {
    let history = &comparison.histories[system];
    let mut conflicts = comparison.reports[system].conflicts.iter();
    conflicts.any(|request| {
        let request = &history.requests[*request];
        let is_executed = request
            .execution
            .as_ref()
            .is_some_and(|effect| effect.at <= now);
        is_executed && servers.contains(&request.server)
    })
}

/// Summarizes the responses on one side of the partition as text.
fn summarize_responses(
    success: Option<&str>,
    counts: RequestCounts,
    is_partitioned: bool,
) -> String {
    match (counts.pending, counts.accepted, counts.rejected) {
        (0, 0, 0) => t!("crdt-no-value").to_owned(),
        (0, 0, _) => t!("crdt-refused").to_owned(),
        (0, 1, _) if success.is_some() => success.unwrap_or_default().to_owned(),
        (0, accepted, _) => t!("crdt-accepted", count = accepted),
        (1, ..) if is_partitioned => t!("crdt-waits").to_owned(),
        (pending, ..) if is_partitioned => t!("crdt-wait", count = pending),
        (1, ..) if counts.rejected_later > 0 => t!("crdt-waited-refused").to_owned(),
        (1, ..) => t!("crdt-waited").to_owned(),
        (pending, ..) if counts.rejected_later > 0 => t!(
            "crdt-have-waited-refused",
            count = pending,
            refused = counts.rejected_later
        ),
        (pending, ..) => t!("crdt-have-waited", count = pending),
    }
}

fn servers(
    comparison: &CrdtComparison,
    system: usize,
    now: Time,
    ids: &[ServerId],
) -> Vec<ComparisonCell> {
    let history = &comparison.histories[system];
    let (has_ended, sides) = (now >= decided_at(comparison), sides_of(comparison));
    let cell = |id: ServerId| {
        let mut relevant = sides.iter().filter(|side| side.contains(&id) || has_ended);
        ComparisonCell {
            text: history
                .value_at(id, now)
                .map(format_value)
                .unwrap_or_default(),
            is_violation: relevant.any(|side| has_conflict(comparison, system, now, side)),
        }
    };
    ids.iter().copied().map(cell).collect()
}

/// Returns the value that all servers display, or `None` if they differ.
fn agreed_value(comparison: &CrdtComparison, system: usize, now: Time) -> Option<ComparisonCell> {
    let servers = servers(comparison, system, now, &comparison.reports[system].servers);
    let first = servers.first().cloned().unwrap_or_default();
    let is_same = servers.iter().all(|server| server.text == first.text);
    is_same.then_some(first)
}

fn client_label(client: ClientId) -> String {
    // Client 0 is the user, so the named people start at client 1.
    let index = (client.0 as usize).checked_sub(1);
    let people = [t!("crdt-person-first"), t!("crdt-person-second")];
    let person = index.and_then(|index| people.get(index));
    person.map_or_else(
        || describe::client_name(client.0),
        |name| (*name).to_owned(),
    )
}

fn format_value(value: &DisplayValue) -> String {
    match value {
        DisplayValue::Number(number) => number.to_string(),
        DisplayValue::Money(money) => {
            let sign = if *money < 0 { "\u{2212}" } else { "" };
            t!(
                "crdt-money",
                amount = format!("{sign}{}", money.unsigned_abs())
            )
        }
        DisplayValue::Owners(clients) => match &clients[..] {
            [] => t!("crdt-no-value").to_owned(),
            [one] => client_label(*one),
            [_, _] => t!("crdt-both").to_owned(),
            _ => t!("crdt-several", count = clients.len()),
        },
    }
}

#[cfg(test)]
mod tests;
