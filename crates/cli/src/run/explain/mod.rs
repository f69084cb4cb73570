//! `raftworks run --explain`: reports the outages of a run with the faults that were active then,
//! its longest wait likewise, its leaders, elections and snapshot transfers, the state at its
//! end, and its violations.
//!
//! The types here are the JSON form, which `docs/json.md` documents. `text` prints them.

mod text;

use std::sync::Arc;

use raftworks_check::downtime::{Downtime, Outage};
use raftworks_scenario::analysis::action_impact::{
    ImpactReport, ReportStart, RequestSummary, Wait,
};
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::Time;
use raftworks_view::explain::action_report::replicas_text;
use raftworks_view::explain::counterexample::find_counterexample;
use raftworks_view::explain::run_history::{
    Conditions, ElectionSeries, InstalledSnapshot, RunHistory, Tenure,
};
use raftworks_view::explain::status::{Claim, cluster_status, observed_status};
use raftworks_view::i18n;
use serde::Serialize;

/// Everything that `--explain` prints.
#[derive(Serialize)]
pub(crate) struct Explanation {
    headline: String,
    /// The time without a working leader. `None` if a program does not report who leads.
    downtime_us: Option<u64>,
    outages: Vec<PeriodReport>,
    leaders: Vec<LeaderReport>,
    elections: Vec<ElectionsReport>,
    snapshots: Vec<SnapshotReport>,
    /// The playground's status line at the end of the run.
    status: String,
    /// The comparison of the logs. `None` if a program does not report them.
    replicas: Option<String>,
    requests: Requests,
    /// The assumptions of Raft that the run broke before a violation.
    assumptions: Vec<String>,
    /// The violations and the steps that led to them, in order.
    steps: Vec<Step>,
}

/// An outage or a wait, with the faults of that time.
#[derive(Serialize)]
struct PeriodReport {
    start_us: u64,
    /// `None` if the period lasted until the end of the run.
    end_us: Option<u64>,
    duration_us: u64,
    conditions: Vec<ConditionsReport>,
}

#[derive(Serialize)]
struct ConditionsReport {
    time_us: u64,
    faults: Vec<String>,
    obstacles: Vec<String>,
}

#[derive(Serialize)]
struct LeaderReport {
    server: u64,
    term: u64,
    start_us: u64,
    end_us: Option<u64>,
    text: String,
}

#[derive(Serialize)]
struct ElectionsReport {
    first_us: u64,
    last_us: u64,
    servers: Vec<u64>,
    elections: usize,
    pre_votes: usize,
    /// Number of leaders that were elected before these elections.
    #[serde(skip)]
    earlier_leaders: usize,
    text: String,
}

#[derive(Serialize)]
struct SnapshotReport {
    time_us: u64,
    server: u64,
    last_index: u64,
}

#[derive(Serialize)]
struct Requests {
    answered: usize,
    abandoned: usize,
    pending: usize,
    /// Number of older requests that the other fields do not cover.
    evicted: u64,
    longest_wait_us: Option<u64>,
    longest_wait: Option<WaitReport>,
}

#[derive(Serialize)]
struct WaitReport {
    client: u32,
    #[serde(flatten)]
    period: PeriodReport,
}

#[derive(Serialize)]
struct Step {
    event: u64,
    time_us: u64,
    text: String,
    /// The rule that the step broke.
    why: Option<String>,
}

impl Explanation {
    /// Explains a run that has ended at `end`, and whose events `history` has observed.
    pub(crate) fn new(history: &RunHistory, run: &Run, end: Time) -> Explanation {
        let world = run.world();
        // Nothing is known about the time after an abort.
        let end = if world.abort_reason().is_some() {
            world.now()
        } else {
            end
        };
        let impact = ImpactReport::measure(world, ReportStart::default(), end);
        let has_logs = world
            .capabilities()
            .is_none_or(|program| program.reports_log);

        let (downtime_us, outages, mut headline) = if Downtime::is_measurable(world) {
            let outages: Vec<PeriodReport> = impact
                .outages
                .iter()
                .map(|&outage| PeriodReport::new(history, outage, impact.until))
                .collect();
            let headline = text::headline(&outages);
            (Some(impact.downtime_us()), outages, headline)
        } else {
            (None, Vec::new(), text::NOT_MEASURED.to_owned())
        };
        let summary = history.requests(world, end);
        let requests = Requests::new(history, summary, end);
        if let Some(wait) = summary.longest_wait {
            headline.push(' ');
            headline.push_str(&text::requests_headline(&requests, wait));
        }

        // The sort is stable, so a violation follows the other steps of its event.
        let Causes {
            assumptions,
            mut steps,
        } = causes_of_first_violation(run).unwrap_or_default();
        steps.extend(violation_steps(world));
        steps.sort_by_key(|step| step.event);

        Explanation {
            headline,
            downtime_us,
            outages,
            leaders: history.tenures.iter().map(LeaderReport::from).collect(),
            elections: history
                .elections
                .iter()
                .map(ElectionsReport::from)
                .collect(),
            snapshots: history.snapshots.iter().map(SnapshotReport::from).collect(),
            status: status(world),
            replicas: has_logs.then(|| replicas_text(&impact.replicas)),
            requests,
            assumptions,
            steps,
        }
    }
}

#[derive(Default)]
struct Causes {
    assumptions: Vec<String>,
    steps: Vec<Step>,
}

fn causes_of_first_violation(run: &Run) -> Option<Causes> {
    let violations = run.world().violations();
    if violations.is_empty() {
        return None;
    }

    let scenario = Arc::clone(run.scenario());
    let mut replay = Run::replay(scenario, run.seed(), run.actions().to_vec())
        .with_event_index()
        .with_sparse_checkpoints();
    replay.seek(run.moment());
    let counterexample = find_counterexample(&replay)?;

    let mut assumptions = Vec::new();
    for assumption in &counterexample.assumptions {
        assumptions.push(assumption.text());
    }

    let mut steps = Vec::new();
    for step in counterexample.steps {
        // Each violation gets a line of its own.
        if violations.iter().any(|violation| step.restates(violation)) {
            continue;
        }
        steps.push(Step {
            event: step.event,
            time_us: step.time_us,
            text: step.sentence,
            why: step.objection,
        });
    }
    Some(Causes { assumptions, steps })
}

fn violation_steps(world: &ScenarioWorld) -> Vec<Step> {
    let mut steps = Vec::new();
    for violation in world.violations() {
        let is_expected = world.scenario().expects_violation(violation.property);
        let kind = if is_expected {
            "Expected violation"
        } else {
            "Violation"
        };
        steps.push(Step {
            event: violation.event,
            time_us: violation.time.0,
            text: format!("{kind} after event {}: {violation}", violation.event),
            why: None,
        });
    }
    steps
}

/// Returns the status at the end, without the violation, which has a section of its own.
fn status(world: &ScenarioWorld) -> String {
    if world.capabilities().is_some() {
        let (headline, details) = observed_status(world);
        return format!("{headline} {details}").trim_end().to_owned();
    }

    let mut claims = cluster_status(world).claims;
    claims.retain(|claim| !matches!(claim, Claim::Violated(..)));
    i18n::join(claims.iter().map(Claim::text), " ")
}

impl PeriodReport {
    fn new(history: &RunHistory, outage: Outage, now: Time) -> PeriodReport {
        let conditions = history.conditions_during(outage);
        PeriodReport {
            start_us: outage.start.0,
            end_us: outage.end.map(|end| end.0),
            duration_us: outage.length_us(now),
            conditions: conditions.iter().map(ConditionsReport::from).collect(),
        }
    }
}

impl From<&Conditions> for ConditionsReport {
    fn from(conditions: &Conditions) -> ConditionsReport {
        ConditionsReport {
            time_us: conditions.time.0,
            faults: conditions.faults.iter().map(Claim::text).collect(),
            obstacles: conditions.obstacles.iter().map(Claim::text).collect(),
        }
    }
}

impl Requests {
    fn new(history: &RunHistory, requests: RequestSummary, now: Time) -> Requests {
        let wait = requests.longest_wait;
        Requests {
            answered: requests.answered,
            abandoned: requests.abandoned,
            pending: requests.pending,
            evicted: requests.evicted,
            longest_wait_us: wait.map(|wait| wait.length_us),
            longest_wait: wait.map(|wait| WaitReport::new(history, wait, now)),
        }
    }
}

impl WaitReport {
    fn new(history: &RunHistory, wait: Wait, now: Time) -> WaitReport {
        let period = Outage {
            start: wait.start,
            end: (!wait.is_lower_bound).then(|| wait.start.after_us(wait.length_us)),
            is_failover: false,
        };
        WaitReport {
            client: wait.client.0,
            period: PeriodReport::new(history, period, now),
        }
    }
}

impl From<&InstalledSnapshot> for SnapshotReport {
    fn from(snapshot: &InstalledSnapshot) -> SnapshotReport {
        SnapshotReport {
            time_us: snapshot.time.0,
            server: snapshot.server.0,
            last_index: snapshot.last_index.0,
        }
    }
}

impl From<&Tenure> for LeaderReport {
    fn from(tenure: &Tenure) -> LeaderReport {
        LeaderReport {
            server: tenure.server.0,
            term: tenure.term.0,
            start_us: tenure.start.0,
            end_us: tenure.end.map(|(time, _)| time.0),
            text: text::tenure(tenure),
        }
    }
}

impl From<&ElectionSeries> for ElectionsReport {
    fn from(series: &ElectionSeries) -> ElectionsReport {
        ElectionsReport {
            first_us: series.first.0,
            last_us: series.last.0,
            servers: series.servers.iter().map(|server| server.0).collect(),
            elections: series.elections,
            pre_votes: series.pre_votes,
            earlier_leaders: series.earlier_tenures,
            text: text::elections(series),
        }
    }
}
