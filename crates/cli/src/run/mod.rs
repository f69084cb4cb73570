//! `raftworks run`: simulates a scenario and checks the assertions in it, such as
//! `expect leader by 2s`.
//!
//! - `result`: the result and its verdict.
//! - `report`, `summary` and `json`: the result as text, as one line, and as JSON.
//! - `attempt`: a player's result in a challenge.
//! - `explain`: the report that `--explain` prints.
//! - `crdt`: the comparison with CRDTs.
//! - `event_log` and `events`: the file that `--events` writes, and its lines.
//! - `lines`: the lines that did not test what they say.
//! - `skipped_steps`: steps that were skipped or never triggered.
//! - `program`: the parts for another implementation.

mod attempt;
mod crdt;
mod event_log;
mod events;
mod explain;
mod json;
mod lines;
mod program;
mod report;
mod result;
mod skipped_steps;
mod summary;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use raftworks_check::OperationRecord;
use raftworks_check::liveness::RecoveryMonitor;
use raftworks_fuzz::external::reveal_lost_command;
use raftworks_fuzz::{AccountMonitor, Verdict};
use raftworks_harness::Harness;
use raftworks_labs::crdt::comparison::{self, ExampleApp};
use raftworks_scenario::{Challenge, ExpectationChecker, Run, Scenario};
use raftworks_sim::Time;
use raftworks_view::explain::run_history::RunHistory;
use raftworks_view::scenarios::challenges;

use crate::STANDARD_INPUT;
use crate::built_in;
use crate::output::{self, Inputs, print, print_json, status, success_if};
use crate::program::{ProgramArguments, check_supported};
use crate::run::attempt::Attempt;
use crate::run::event_log::EventLog;
use crate::run::explain::Explanation;
use crate::run::lines::LineAccount;
use crate::run::program::{ProgramMonitor, ProgramResult};
use crate::run::result::RunResult;
use crate::run::skipped_steps::SkippedStep;
use crate::saved_failure::SavedFailure;
use crate::scenario_or_link::RunSourceArguments;
use crate::time_argument::parse_duration;

#[derive(Args)]
#[command(mut_arg("link", |link| link.conflicts_with("command")))]
#[allow(clippy::struct_excessive_bools, reason = "each is a command-line flag")]
pub(crate) struct RunArguments {
    #[command(flatten)]
    played: RunSourceArguments,
    /// List the built-in scenarios
    #[arg(long, exclusive = true)]
    list: bool,
    /// Simulated time to stop at, e.g. 2.5s [default: the scenario's end]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    until: Option<Time>,
    /// Write every event to a JSON Lines file
    #[arg(long, value_name = "FILE")]
    events: Option<PathBuf>,
    /// Report outages, the longest wait, leaders and elections
    #[arg(long)]
    explain: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    /// Save a recording of the program's run even if it passes
    #[arg(long, requires = "command")]
    record: bool,
    #[command(flatten)]
    program: ProgramArguments,
}

pub(crate) fn run(arguments: &RunArguments) -> Result<u8, String> {
    if arguments.list {
        print(&built_in::list())?;
        return Ok(output::SUCCESS);
    }

    Inputs::default()
        .file(arguments.played.file())
        .program(&arguments.program.command)
        .refuse("--events", arguments.events.as_deref())?;

    let mut result = run_scenario(arguments)?;
    let verdict = result.verdict();
    if let Some(program) = &mut result.program
        && (arguments.record || verdict == Verdict::Failed)
    {
        let file = arguments.played.file().unwrap_or(Path::new(STANDARD_INPUT));
        program.save(arguments.program.output_dir()?, file)?;
    }

    if arguments.json {
        print_json(&json::report(&result))?;
        return Ok(success_if(verdict == Verdict::Passed));
    }

    let mut text = report::text(&result);
    text.extend(result.saved_failure.as_ref().map(SavedFailure::text));
    let summary = summary::summarize(&result);

    // End the program first, so that its standard error cannot follow the verdict.
    drop(result);
    print(&text)?;
    output::verdict(verdict, &summary)
}

/// Returns a run of the same scenario and seed, in which the servers run the program of `harness`.
fn with_program(run: &Run, harness: &Harness, until: Option<Time>) -> Result<Run, String> {
    let scenario = Scenario {
        implementation: Some(harness.implementation().clone()),
        seed: run.seed(),
        until: until.unwrap_or(run.scenario().until),
        ..Scenario::clone(run.scenario())
    };
    check_supported(harness, &scenario)?;
    Ok(Run::new(Arc::new(scenario), run.seed()))
}

fn run_scenario(arguments: &RunArguments) -> Result<RunResult, String> {
    let (run, link_time, text) = arguments.played.open_with_text()?;
    let Some(harness) = arguments.program.start(Some(status), None)? else {
        let mut result = play(arguments, run, link_time, None)?;
        result.saved_failure = SavedFailure::of(&text);
        return Ok(result);
    };

    let written_end = run.scenario().until;
    let run = with_program(&run, &harness, arguments.until)?;
    let result = play(arguments, run, link_time, Some((&harness, written_end)))?;

    // The scenario may end before anything shows that an acknowledged command is lost. Unless the
    // harness stops at broken rules, look even after one: the loss would show why the rule matters.
    let failure = result.program.as_ref().and_then(ProgramResult::failure);
    let has_final_failure = failure.is_some_and(|failure| harness.stops_at(&failure.kind));
    if !has_final_failure
        && arguments.until.is_none()
        && let Some(extended) = reveal_lost_command(result.run.world())
    {
        status(
            "an acknowledged command was not applied; running again with `settle all` and a write",
        );
        let run = Run::new(extended, result.run.seed());
        return play(arguments, run, link_time, Some((&harness, written_end)));
    }
    Ok(result)
}

/// Plays `run`. A `program` comes with the `until` of the scenario's text.
fn play(
    arguments: &RunArguments,
    run: Run,
    link_time: Option<Time>,
    program: Option<(&Harness, Time)>,
) -> Result<RunResult, String> {
    let (harness, written_end) = program.unzip();
    let mut run = run.without_checkpoints();

    // The monitor borrows this filter, so it cannot create the filter itself.
    let past_rules = harness.map(|harness| harness.filter().past_rules());
    let monitor = harness
        .zip(past_rules.as_ref())
        .map(|(harness, filter)| ProgramMonitor::new(harness, filter, run.world()));
    let mut observers = Observers::new(arguments, &run, monitor)?;
    if let Some(end) = written_end {
        observers.lines.set_written_end(end);
    }

    let scenario = Arc::clone(run.scenario());
    let end = scenario.until.max(link_time.unwrap_or_default());
    let is_attempt = harness.is_none() && Attempt::is_in(&scenario, link_time.is_some());
    let until = match arguments.until {
        Some(until) => until,
        None if is_attempt => Attempt::end(&run, end),
        None => end,
    };
    let crdt = match ExampleApp::from_scenario(&scenario) {
        Some(app) if until >= scenario.until && harness.is_none() => {
            Some(comparison::compare(app, run.fork()))
        }
        _ => None,
    };

    // As in fuzzing, a program's run continues past the scenario's end until its liveness check is
    // decided, unless `--until` fixes the end.
    let awaits_recovery = harness.is_some() && arguments.until.is_none();
    let deadline = |recovery: &RecoveryMonitor| {
        if awaits_recovery && recovery.is_pending() {
            Time(u64::MAX)
        } else {
            until
        }
    };
    while run.next_event_by(deadline(&observers.recovery)).is_some() {
        observers.observe(&run)?;
        crate::progress::update_time(run.world().now(), until);
    }
    observers.finish(run, until, crdt, is_attempt)
}

/// Everything that follows a run event by event.
struct Observers<'a> {
    program: Option<ProgramMonitor<'a>>,
    checker: ExpectationChecker,
    /// Present only with `--explain`.
    history: Option<RunHistory>,
    recovery: RecoveryMonitor,
    skipped: Vec<SkippedStep>,
    lines: AccountMonitor,
    /// The operations that the run's history has evicted. Present only with `--json`.
    evicted_operations: Option<Vec<OperationRecord>>,
    log: Option<EventLog<'a>>,
}

impl<'a> Observers<'a> {
    /// Starts to observe `run`, which is at its beginning.
    fn new(
        arguments: &'a RunArguments,
        run: &Run,
        program: Option<ProgramMonitor<'a>>,
    ) -> Result<Observers<'a>, String> {
        let log = match &arguments.events {
            Some(path) => Some(EventLog::create(path, run.world())?),
            None => None,
        };

        let mut checker = ExpectationChecker::new(Arc::clone(run.scenario()));
        checker.observe(run.world());
        let mut history = arguments.explain.then(RunHistory::default);
        if let Some(history) = &mut history {
            history.observe(run.world());
        }

        Ok(Observers {
            program,
            checker,
            history,
            recovery: RecoveryMonitor::default(),
            skipped: Vec::new(),
            lines: AccountMonitor::new(run.world()),
            evicted_operations: arguments.json.then(Vec::new),
            log,
        })
    }

    fn observe(&mut self, run: &Run) -> Result<(), String> {
        let world = run.world();
        if let Some(program) = &mut self.program {
            program.observe(world);
        }
        self.checker.observe(world);
        if let Some(operations) = &mut self.evicted_operations {
            operations.extend(world.history().just_forgotten().cloned());
        }
        if let Some(history) = &mut self.history {
            history.observe(world);
        }
        self.recovery.observe(world);

        self.skipped.extend(SkippedStep::from_last_event(world));
        self.lines.observe(world);
        if let Some(log) = &mut self.log {
            log.write(run)?;
        }
        Ok(())
    }

    fn finish(
        self,
        run: Run,
        until: Time,
        crdt: Option<comparison::CrdtComparison>,
        is_attempt: bool,
    ) -> Result<RunResult, String> {
        if let Some(log) = self.log {
            log.finish()?;
        }
        crate::run_length::check(&run)?;

        let until = until.max(run.world().now());
        let expectations = self.checker.finish(run.world());
        let lines = LineAccount::new(&self.lines, run.world(), &expectations);
        let is_recovering = self.recovery.is_pending();
        let program = self
            .program
            .map(|monitor| monitor.finish(run.world(), &expectations, is_recovering))
            .transpose()?;
        let explanation = self
            .history
            .map(|history| Explanation::new(&history, &run, until));
        let attempt = Attempt::of(run.world()).filter(|_| is_attempt);
        let has_challenge = run.scenario().challenge != Challenge::default();
        let solution = if has_challenge && program.is_none() && !is_attempt {
            challenges::check_solution(&run)
        } else {
            Ok(None)
        };

        Ok(RunResult {
            run,
            until,
            expectations,
            skipped: self.skipped,
            lines,
            evicted_operations: self.evicted_operations.unwrap_or_default(),
            explanation,
            crdt,
            recovery: self.recovery,
            program,
            solution,
            attempt,
            saved_failure: None,
        })
    }
}
