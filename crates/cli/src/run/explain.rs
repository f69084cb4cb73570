//! `raftworks run --explain`: prints the incident report of a run, the state at its end, and the
//! steps of any violation.

use std::fmt;
use std::sync::Arc;

use raftworks_diagnose::incident::{Report, diagnose};
use raftworks_diagnose::simulation::RunReader;
use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::explain::counterexample::{CounterexampleStep, find_counterexample};
use raftworks_view::explain::status::{Claim, cluster_status};
use raftworks_view::i18n;
use serde::Serialize;

/// Everything that `--explain` prints.
#[derive(Serialize)]
pub(crate) struct Explanation {
    report: Report,
    /// The playground's status line at the end of the run.
    status: String,
    /// The assumptions of Raft that the run broke before a violation.
    assumptions: Vec<String>,
    /// The steps that led to a violation.
    steps: Vec<Step>,
}

#[derive(Serialize)]
struct Step {
    time_us: u64,
    text: String,
    /// The rule that the step broke.
    why: Option<String>,
}

impl Explanation {
    /// Explains a run that has ended at `end`, and whose events `reader` has observed.
    pub(crate) fn new(reader: RunReader, run: &Run, end: Time) -> Explanation {
        let claims = cluster_status(run.world()).claims;
        let mut explanation = Explanation {
            report: diagnose(reader.finish(end)),
            status: i18n::join(claims.iter().map(Claim::text), " "),
            assumptions: Vec::new(),
            steps: Vec::new(),
        };
        if !run.world().violations().is_empty() {
            explanation.add_counterexample(run);
        }
        explanation
    }

    fn add_counterexample(&mut self, run: &Run) {
        let scenario = Arc::clone(run.scenario());
        let replay = Run::replay(scenario, run.seed(), run.actions().to_vec());
        let mut replay = replay.with_event_index();
        replay.seek(run.moment());
        let Some(counterexample) = find_counterexample(&replay) else {
            return;
        };
        for assumption in &counterexample.assumptions {
            self.assumptions.push(assumption.text());
        }
        let step = |step: CounterexampleStep| Step {
            time_us: step.time_us,
            text: step.sentence,
            why: step.objection,
        };
        self.steps = counterexample.steps.into_iter().map(step).collect();
    }
}

impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\nAt the end\n  {}\n", self.report, self.status)?;
        if self.steps.is_empty() && self.assumptions.is_empty() {
            return Ok(());
        }
        writeln!(f, "Steps of the violation")?;
        for assumption in &self.assumptions {
            writeln!(f, "  {assumption}")?;
        }
        for step in &self.steps {
            writeln!(f, "  {}  {}", i18n::time(step.time_us), step.text)?;
            if let Some(why) = &step.why {
                writeln!(f, "{:11}{why}", "")?;
            }
        }
        writeln!(f)
    }
}
