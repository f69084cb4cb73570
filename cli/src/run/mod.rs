//! `raftworks run`: simulates a scenario and checks the assertions in it, such as
//! `expect leader by 2s`.
//!
//! - `report`: the result, as text or JSON.
//! - `explain`: the timeline that `--explain` prints.
//! - `failure_causes`: why an expectation failed.
//! - `skipped_steps`: steps that were skipped or never triggered.

mod explain;
mod failure_causes;
mod report;
mod skipped_steps;

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use raftworks_labs::crdt::comparison::{self, ExampleApp};
use raftworks_sim::analysis::action_impact::{ImpactRecorder, ImpactReport};
use raftworks_sim::check::liveness::{self, RecoveryMonitor};
use raftworks_sim::scenario::{ExpectationChecker, ExpectationResult, parse_time};
use raftworks_sim::trace::json::{caption_count, json_line};
use raftworks_sim::{Run, Time, World};

use crate::input::io_error;
use crate::output::{print, print_json, success_if, verdict};
use crate::run::explain::{RunExplainer, TimelineEntry};
use crate::run::skipped_steps::SkippedStep;
use crate::scenario_or_link::RunSourceArguments;

#[derive(Args)]
pub(crate) struct RunArguments {
    #[command(flatten)]
    played: RunSourceArguments,
    /// Simulated time to stop at, e.g. 2.5s [default: the scenario's end]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    until: Option<Time>,
    /// Write every event to a JSON Lines file
    #[arg(long, value_name = "FILE")]
    events: Option<PathBuf>,
    /// Print a timeline of the run, with the cause of each outage
    #[arg(long)]
    explain: bool,
    /// Report downtime and recovery time after each fault or action
    #[arg(long)]
    reports: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn parse_duration(text: &str) -> Result<Time, String> {
    parse_time(text)
        .ok_or_else(|| "expected a time such as 150ms or 2.5s, at most 3600s".to_owned())
}

/// The result of a finished run.
pub(crate) struct RunResult {
    /// The run, with its playhead at the end.
    pub(crate) run: Run,
    /// The time at which the run ended.
    pub(crate) until: Time,
    /// One result for each expectation.
    pub(crate) expectations: Vec<ExpectationResult>,
    /// Actions that could not be performed.
    pub(crate) skipped: Vec<SkippedStep>,
    /// The timeline for `--explain`.
    pub(crate) timeline: Option<Vec<TimelineEntry>>,
    /// The reports for `--reports`.
    pub(crate) reports: Option<Vec<(String, ImpactReport)>>,
    /// The comparison with CRDTs, if the scenario has an `application` and ran to its end.
    pub(crate) crdt: Option<comparison::CrdtComparison>,
    /// The liveness check that `settle` starts.
    pub(crate) recovery: RecoveryMonitor,
}

impl RunResult {
    /// Returns whether every check passed.
    pub(crate) fn passed(&self) -> bool {
        let world = self.run.world();
        let met = self.expectations.iter().all(|verdict| verdict.holds);
        let mut violations = world.scenario().unexpected_violations(world.violations());
        let recovered = self
            .recovery
            .verdict()
            .is_none_or(liveness::LivenessVerdict::holds);
        met && recovered && violations.next().is_none() && world.abort_reason().is_none()
    }
}

pub(crate) fn run(arguments: &RunArguments) -> Result<u8, String> {
    let result = replay(arguments)?;
    if arguments.json {
        print_json(&report::json(&result))?;
        return Ok(success_if(result.passed()));
    }
    print(&report::text(&result))?;
    verdict(result.passed(), &report::summary(&result))
}

fn replay(arguments: &RunArguments) -> Result<RunResult, String> {
    let (mut run, link_time) = arguments.played.open()?;
    let scenario = Arc::clone(run.scenario());
    let mut log = match &arguments.events {
        Some(path) => Some(EventLog::create(path, arguments.played.file())?),
        None => None,
    };
    let end = scenario.until.max(link_time.unwrap_or_default());
    let until = arguments.until.unwrap_or(end);
    let app = ExampleApp::from_scenario(&scenario).filter(|_| until >= scenario.until);
    let crdt = app.map(|app| comparison::compare(app, run.fork()));
    let mut checker = ExpectationChecker::new(Arc::clone(&scenario));
    checker.observe(run.world());
    let mut timeline = arguments.explain.then(RunExplainer::default);
    if let Some(timeline) = &mut timeline {
        timeline.observe(&run);
    }
    let mut reports = arguments.reports.then(ImpactRecorder::default);
    let mut captions = caption_count(run.world());
    let mut skipped = Vec::new();
    let mut recovery = RecoveryMonitor::default();
    while run.next_event_by(until).is_some() {
        checker.observe(run.world());
        if let Some(timeline) = &mut timeline {
            timeline.observe(&run);
        }
        if let Some(reports) = &mut reports {
            reports.observe(&run);
        }
        recovery.observe(run.world());
        let event = run.world().last_event();
        skipped.extend(event.and_then(|event| SkippedStep::from_event(event, &scenario)));
        if let Some(log) = &mut log {
            let before = std::mem::replace(&mut captions, caption_count(run.world()));
            log.write(run.world(), before != captions)?;
        }
    }
    if let Some(log) = log {
        log.finish()?;
    }
    let expectations = checker.finish(run.world());
    let timeline = timeline.map(|timeline| timeline.finish(&run, until));
    let reports = reports.map(|reports| reports.finish(&run, until));
    Ok(RunResult {
        run,
        until,
        expectations,
        skipped,
        timeline,
        reports,
        crdt,
        recovery,
    })
}

/// Returns whether both paths refer to the same existing file.
pub(crate) fn is_same_file(one: &Path, other: &Path) -> bool {
    let canonical = |path: &Path| path.canonicalize().ok();
    canonical(one).is_some() && canonical(one) == canonical(other)
}

/// The file that `--events` names.
struct EventLog<'a> {
    path: &'a Path,
    file: BufWriter<File>,
}

impl<'a> EventLog<'a> {
    /// Creates the file, refusing to overwrite the scenario.
    fn create(path: &'a Path, scenario: Option<&Path>) -> Result<EventLog<'a>, String> {
        if scenario.is_some_and(|scenario| is_same_file(path, scenario)) {
            let path = path.display();
            return Err(format!("refusing to overwrite the scenario file {path}"));
        }
        let file = File::create(path).map_err(|error| io_error("write", path, &error))?;
        let file = BufWriter::new(file);
        Ok(EventLog { path, file })
    }

    /// Appends the latest event.
    fn write(&mut self, world: &World, has_new_caption: bool) -> Result<(), String> {
        let Some(event) = world.last_event() else {
            return Ok(());
        };
        let caption = world.caption().filter(|_| has_new_caption);
        let line = json_line(event, caption.map(|caption| &*caption.text));
        let written = writeln!(self.file, "{line}");
        written.map_err(|error| io_error("write", self.path, &error))
    }

    fn finish(mut self) -> Result<(), String> {
        let written = self.file.flush();
        written.map_err(|error| io_error("write", self.path, &error))
    }
}
