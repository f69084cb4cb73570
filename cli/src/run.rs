//! `raftworks run`: runs a scenario and checks its expectations.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use raftworks_labs::crdt::comparison::{self, App};
use raftworks_sim::liveness::{self, Recovery};
use raftworks_sim::recovery_report::{Report, Reports};
use raftworks_sim::scenario::{Judge, Verdict, parse_time};
use raftworks_sim::trace::json::{json_line, said_so_far};
use raftworks_sim::{Run, Time, World};

use crate::exit::{print, print_json, success_if, verdict};
use crate::explain::{Narrator, Told};
use crate::input::cannot;
use crate::played::Played;
use crate::report;
use crate::steps::SkippedStep;

#[derive(Args)]
pub(crate) struct RunArguments {
    #[command(flatten)]
    played: Played,
    /// Simulated time to stop at, e.g. 2.5s [default: the scenario's end]
    #[arg(long, value_name = "TIME", value_parser = parse_until)]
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

pub(crate) fn parse_until(text: &str) -> Result<Time, String> {
    parse_time(text)
        .ok_or_else(|| "expected a time such as 150ms or 2.5s, at most 3600s".to_owned())
}

/// The result of a finished run.
pub(crate) struct Outcome {
    /// The run, with its playhead at the end.
    pub(crate) run: Run,
    /// The time at which the run ended.
    pub(crate) until: Time,
    /// One verdict for each expectation.
    pub(crate) verdicts: Vec<Verdict>,
    /// Actions that could not be performed.
    pub(crate) skipped: Vec<SkippedStep>,
    /// The timeline for `--explain`.
    pub(crate) story: Option<Vec<Told>>,
    /// The reports for `--reports`.
    pub(crate) reports: Option<Vec<Report>>,
    /// The comparison with CRDTs, if the scenario has an `application` and ran to its end.
    pub(crate) worlds: Option<comparison::Outcome>,
    /// The liveness check that `settle` starts.
    pub(crate) recovery: Recovery,
}

impl Outcome {
    /// Returns whether every check passed.
    pub(crate) fn is_good(&self) -> bool {
        let world = self.run.world();
        let met = self.verdicts.iter().all(|verdict| verdict.holds);
        let mut faults = world.scenario().unexpected(world.violations());
        let recovered = self.recovery.verdict().is_none_or(liveness::Verdict::holds);
        met && recovered && faults.next().is_none() && world.finding().is_none()
    }
}

pub(crate) fn run(arguments: &RunArguments) -> Result<u8, String> {
    let outcome = replay(arguments)?;
    if arguments.json {
        print_json(&report::json(&outcome))?;
        return Ok(success_if(outcome.is_good()));
    }
    print(&report::text(&outcome))?;
    verdict(outcome.is_good(), &report::summary(&outcome))
}

fn replay(arguments: &RunArguments) -> Result<Outcome, String> {
    let (mut run, moment) = arguments.played.open()?;
    let scenario = Arc::clone(run.scenario());
    let mut log = match &arguments.events {
        Some(path) => Some(EventLog::create(path, arguments.played.file())?),
        None => None,
    };
    let end = scenario.until.max(moment.unwrap_or_default());
    let until = arguments.until.unwrap_or(end);
    let app = App::of(&scenario).filter(|_| until >= scenario.until);
    let worlds = app.map(|app| comparison::play(app, run.fork()));
    let mut judge = Judge::new(Arc::clone(&scenario));
    judge.observe(run.world());
    let mut story = arguments.explain.then(Narrator::default);
    if let Some(story) = &mut story {
        story.observe(&run);
    }
    let mut reports = arguments.reports.then(Reports::default);
    let mut said = said_so_far(run.world());
    let mut skipped = Vec::new();
    let mut recovery = Recovery::default();
    while run.next_time().is_some_and(|time| time <= until) && run.step_forward().is_some() {
        judge.observe(run.world());
        if let Some(story) = &mut story {
            story.observe(&run);
        }
        if let Some(reports) = &mut reports {
            reports.observe(run.world());
        }
        recovery.observe(run.world());
        let event = run.world().last_event();
        skipped.extend(event.and_then(|event| SkippedStep::of(event, &scenario)));
        if let Some(log) = &mut log {
            let before = std::mem::replace(&mut said, said_so_far(run.world()));
            log.write(run.world(), before != said)?;
        }
    }
    if let Some(log) = log {
        log.finish()?;
    }
    let verdicts = judge.finish(run.world());
    let story = story.map(|story| story.tell(&run, until));
    let reports = reports.map(|reports| reports.finish(run.world(), until));
    Ok(Outcome {
        run,
        until,
        verdicts,
        skipped,
        story,
        reports,
        worlds,
        recovery,
    })
}

/// Returns whether both paths refer to the same existing file.
pub(crate) fn same_place(one: &Path, other: &Path) -> bool {
    let place = |path: &Path| path.canonicalize().ok();
    place(one).is_some() && place(one) == place(other)
}

/// The file that `--events` names.
struct EventLog<'a> {
    path: &'a Path,
    file: BufWriter<File>,
}

impl<'a> EventLog<'a> {
    /// Creates the file, refusing to overwrite the scenario.
    fn create(path: &'a Path, scenario: Option<&Path>) -> Result<EventLog<'a>, String> {
        if scenario.is_some_and(|scenario| same_place(path, scenario)) {
            let path = path.display();
            return Err(format!("refusing to overwrite the scenario file {path}"));
        }
        let file = File::create(path).map_err(|error| cannot("write", path, &error))?;
        let file = BufWriter::new(file);
        Ok(EventLog { path, file })
    }

    /// Appends the latest event.
    fn write(&mut self, world: &World, says: bool) -> Result<(), String> {
        let Some(event) = world.last_event() else {
            return Ok(());
        };
        let caption = world.caption().filter(|_| says);
        let line = json_line(event, caption.map(|caption| &*caption.text));
        let written = writeln!(self.file, "{line}");
        written.map_err(|error| cannot("write", self.path, &error))
    }

    fn finish(mut self) -> Result<(), String> {
        let written = self.file.flush();
        written.map_err(|error| cannot("write", self.path, &error))
    }
}
