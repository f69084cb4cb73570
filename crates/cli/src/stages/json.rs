//! The output of `raftworks test --json`, which `docs/json.md` describes. Graders depend on it, so
//! every field is always present, and fields are only ever added.

use raftworks_fuzz::Verdict;
use raftworks_stages::explain::{CallPanel, Notice, PassSummary, StateValue, Text, scenario_title};
use raftworks_stages::javascript::LoadError;
use raftworks_stages::trial::Origin;
use raftworks_stages::{ScenarioResult, Stage, Totals, Trial};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::code::Subject;
use super::{FailedRun, Outcome};

/// The result of one stage. A field that does not apply to its `status` is `null`.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct TestReport {
    pub(super) stage: u8,
    name: String,
    pub(super) ok: bool,
    status: Status,
    pub(super) headline: String,
    details: String,
    /// The text that the explanation quotes, such as an error message.
    message: Option<String>,
    /// The line at fault in the learner's file, or else the first line of the handler.
    line: Option<u32>,
    digest: Option<String>,
    run: Value,
    totals: Value,
    failure: Value,
    pub(super) scenarios: Vec<ScenarioReport>,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Status {
    Passed,
    #[default]
    Failed,
    Inconclusive,
    NotLoaded,
    NotRepeatable,
    Aborted,
    TimedOut,
}

#[derive(Serialize, Deserialize)]
pub(super) struct ScenarioReport {
    name: String,
    pub(super) title: String,
    pub(super) status: ScenarioStatus,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ScenarioStatus {
    Passed,
    Failed,
    Inconclusive,
    NotRun,
}

impl TestReport {
    pub(super) fn verdict(&self) -> Verdict {
        match self.status {
            Status::Passed => Verdict::Passed,
            Status::Inconclusive | Status::TimedOut => Verdict::Inconclusive,
            Status::Failed | Status::NotLoaded | Status::NotRepeatable | Status::Aborted => {
                Verdict::Failed
            }
        }
    }
}

pub(super) fn report(
    stage: Stage,
    subject: &Subject,
    outcome: &Outcome,
    scenarios: &[ScenarioResult],
) -> TestReport {
    let report = match outcome {
        Outcome::Passed(pass) => passed(pass, subject),
        Outcome::Inconclusive(totals) => TestReport {
            digest: Some(format!("{:016x}", totals.digest)),
            run: run_name(&totals.example.0),
            totals: counts(totals, &[]),
            ..notice(Status::Inconclusive, Notice::inconclusive(totals))
        },
        Outcome::Failed(run) => failed(run),
        Outcome::NotLoaded(error) => TestReport {
            line: match *error {
                LoadError::Syntax { line, .. }
                | LoadError::Async { line }
                | LoadError::TypeScript { line } => Some(line),
                LoadError::TooLarge => None,
            },
            ..notice(Status::NotLoaded, Notice::load_error(error))
        },
        Outcome::NotRepeatable(trial) => TestReport {
            run: run_name(trial),
            ..notice(Status::NotRepeatable, Notice::not_repeatable(trial))
        },
        Outcome::Aborted(error) => notice(Status::Aborted, Notice::program_error(error)),
        Outcome::TimedOut(limit) => {
            notice(Status::TimedOut, Notice::timed_out(&format!("{limit:?}")))
        }
        Outcome::AbortedRun(run) => TestReport {
            status: Status::Aborted,
            ..failed(run)
        },
    };

    TestReport {
        stage: stage.number(),
        name: subject.name.clone(),
        scenarios: scenarios.iter().map(scenario).collect(),
        ..report
    }
}

fn scenario(result: &ScenarioResult) -> ScenarioReport {
    ScenarioReport {
        name: result.key.to_owned(),
        title: scenario_title(result.key).to_owned(),
        status: match result.verdict {
            Some(Verdict::Passed) => ScenarioStatus::Passed,
            Some(Verdict::Failed) => ScenarioStatus::Failed,
            Some(Verdict::Inconclusive) => ScenarioStatus::Inconclusive,
            None => ScenarioStatus::NotRun,
        },
    }
}

fn passed(pass: &Totals, subject: &Subject) -> TestReport {
    let summary = PassSummary::new(pass, subject.language);
    TestReport {
        ok: true,
        status: Status::Passed,
        headline: summary.headline,
        details: summary.details.to_string(),
        digest: Some(format!("{:016x}", pass.digest)),
        totals: counts(pass, &summary.notes),
        ..TestReport::default()
    }
}

fn counts(totals: &Totals, notes: &[Text]) -> Value {
    json!({
        "scenarios": totals.scenarios,
        "seeds": totals.seeds,
        "inconclusive": totals.verdicts.inconclusive,
        "replaced": totals.replaced,
        "calls": totals.calls,
        "notes": notes.iter().map(ToString::to_string).collect::<Value>(),
    })
}

fn failed(run: &FailedRun) -> TestReport {
    let explanation = &run.explanation;
    let hint = &explanation.hint;
    let steps = explanation
        .steps
        .iter()
        .map(|step| json!({ "time_us": step.time.0, "text": step.text.to_string() }));
    let mark = explanation.mark.as_ref();
    let panel = explanation.call_panel(&run.replay, explanation.moment());

    TestReport {
        status: Status::Failed,
        headline: explanation.headline.to_string(),
        details: explanation.details.to_string(),
        message: explanation.quote.clone(),
        line: mark.and_then(|mark| {
            mark.line
                .or(mark.handler_lines.as_ref().map(|lines| *lines.start()))
        }),
        digest: run.digest.map(|digest| format!("{digest:016x}")),
        run: run_name(&run.replay.trial),
        failure: json!({
            "property": explanation.property.map(raftworks_check::Property::name),
            "steps": steps.collect::<Value>(),
            "call": panel.as_ref().map(call),
            "hint": hint.question.to_string(),
            "rule": hint.rule.to_string(),
            "recording": run.recording.as_ref().map(|path| path.to_string_lossy()),
        }),
        ..TestReport::default()
    }
}

fn call(panel: &CallPanel) -> Value {
    let text = |value: Option<&StateValue>| value.map(ToString::to_string);
    let state = panel.state.iter().map(|row| {
        json!({
            "name": row.name,
            "before": text(row.before.as_ref()),
            "after": text(row.after.as_ref()),
        })
    });
    let values = panel
        .rows
        .iter()
        .map(|row| json!({ "label": row.label, "text": row.to_string() }));

    json!({
        "server": panel.server.0,
        "handler": panel.handler,
        "values": values.collect::<Value>(),
        "state": state.collect::<Value>(),
        "console": panel.console.iter().map(|line| line.text.as_str()).collect::<Value>(),
    })
}

fn run_name(trial: &Trial) -> Value {
    match &trial.origin {
        Origin::Scenario(key) => json!({ "scenario": key, "seed": null }),
        Origin::Seed(seed) => json!({ "scenario": null, "seed": seed }),
    }
}

fn notice(status: Status, notice: Notice) -> TestReport {
    TestReport {
        status,
        headline: notice.headline.to_string(),
        details: notice.details.to_string(),
        message: notice.quote,
        ..TestReport::default()
    }
}
