//! `raftworks trace`: exports every event of a run. `docs/trace.md` describes the formats.

use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{Args, ValueEnum};
use raftworks_sim::scenario::parse_run_action;
use raftworks_sim::trace::json::{MAX_EVENTS, TraceWriter, etcd_line};
use raftworks_sim::trace::{EtcdEvent, EtcdTrace, SHIVIZ_HEADER, ShiViz};
use raftworks_sim::{EventKind, Run, RunAction, Time};
use raftworks_view::describe::skip_reason;
use raftworks_view::i18n::time;

use crate::check::counted;
use crate::diagnostic::parse_error;
use crate::input::{self, io_error};
use crate::output::{SUCCESS, stream_data, warning};
use crate::run::{is_same_file, parse_duration};

#[derive(Args)]
pub(crate) struct TraceArguments {
    /// Scenario file, or - for standard input
    file: PathBuf,
    /// Random seed [default: the scenario's seed]
    #[arg(long)]
    seed: Option<u64>,
    /// Simulated time to stop at, e.g. 2.5s [default: the scenario's end]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    until: Option<Time>,
    /// Insert an action as event N, e.g. "40 at 200ms crash 2" (repeatable)
    #[arg(long = "action", value_name = "ACTION")]
    actions: Vec<String>,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Raftworks)]
    format: Format,
    /// Write to a file instead of standard output
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// JSON Lines that check-trace can replay
    Raftworks,
    /// The format of etcd/raft's TLA+ trace validation
    EtcdTla,
    /// A log with vector clocks, for space-time diagrams
    Shiviz,
}

pub(crate) fn run(arguments: &TraceArguments) -> Result<u8, String> {
    let (scenario, text) = input::scenario_with_text(&arguments.file)?;
    let scenario = Arc::new(scenario);
    let seed = arguments.seed.unwrap_or(scenario.seed);
    let until = arguments.until.unwrap_or(scenario.until);
    let parse = |text: &String| {
        parse_run_action(text).map_err(|error| parse_error("--action", text, &error))
    };
    let actions = arguments.actions.iter().map(parse);
    let actions: Vec<RunAction> = actions.collect::<Result<_, _>>()?;
    if !actions.is_sorted_by(|a, b| a.number < b.number) {
        return Err("--action: event numbers must increase".to_owned());
    }
    let run = Run::replay(scenario, seed, actions);
    check_actions(run.fork(), &arguments.actions, until)?;
    let Some(path) = &arguments.output else {
        stream_data(|out| write(out, run, &text, until, arguments.format))?;
        return Ok(SUCCESS);
    };
    if is_same_file(path, &arguments.file) {
        let path = path.display();
        return Err(format!("refusing to overwrite the scenario file {path}"));
    }
    let written = File::create(path).and_then(|file| {
        let mut file = BufWriter::new(file);
        write(&mut file, run, &text, until, arguments.format)?;
        file.flush()
    });
    written.map_err(|error| io_error("write", Path::new(path), &error))?;
    Ok(SUCCESS)
}

/// Fails if the run ends before one of its actions, and warns if an action is moved or skipped.
/// `texts` are the actions as the user wrote them.
fn check_actions(mut run: Run, texts: &[String], until: Time) -> Result<(), String> {
    for (action, text) in run.actions().to_vec().iter().zip(texts) {
        while run.moment() <= action.number {
            if run.moment() > MAX_EVENTS || run.next_event_by(until).is_none() {
                let events = counted(run.moment() as usize, "event");
                return Err(format!(
                    "--action \"{text}\": the trace ends after {events}"
                ));
            }
        }
        let now = run.world().now();
        if now != action.time {
            let (number, time) = (action.number, time(now.0));
            warning(&format!(
                "--action \"{text}\": moved to {time}, to make it event {number}"
            ));
        }
        let kind = run.world().last_event().map(|event| &event.kind);
        if let Some(EventKind::Acted {
            skipped: Some(reason),
            ..
        }) = kind
        {
            warning(&format!(
                "--action \"{text}\" is skipped: {}",
                skip_reason(reason)
            ));
        }
    }
    Ok(())
}

fn write(out: impl Write, run: Run, text: &str, until: Time, format: Format) -> io::Result<()> {
    match format {
        Format::Raftworks => write_native(out, run, text, until),
        Format::EtcdTla => write_etcd(out, run, until),
        Format::Shiviz => write_shiviz(out, run, until),
    }
}

/// Calls `emit` after each event up to `until`. Fails if the trace would be too long to read back.
fn each_event(
    mut run: Run,
    until: Time,
    mut emit: impl FnMut(&Run) -> io::Result<()>,
) -> io::Result<()> {
    while run.next_event_by(until).is_some() {
        check_event_limit(&run)?;
        emit(&run)?;
    }
    Ok(())
}

fn check_event_limit(run: &Run) -> io::Result<()> {
    if run.moment() > MAX_EVENTS {
        let message = format!("a trace is limited to {MAX_EVENTS} events");
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, message));
    }
    Ok(())
}

fn write_native(mut out: impl Write, run: Run, text: &str, until: Time) -> io::Result<()> {
    let mut writer = TraceWriter::new(run, until);
    writeln!(out, "{}", writer.header(text))?;
    while let Some(line) = writer.next_line() {
        check_event_limit(writer.run())?;
        writeln!(out, "{line}")?;
    }
    writer
        .footer()
        .map_or(Ok(()), |line| writeln!(out, "{line}"))
}

fn write_etcd(mut out: impl Write, run: Run, until: Time) -> io::Result<()> {
    let mut emit = |time: Time, events: Vec<EtcdEvent>| -> io::Result<()> {
        for event in events {
            writeln!(out, "{}", etcd_line(time, &event))?;
        }
        Ok(())
    };
    let (mut trace, first) = EtcdTrace::new(run.world());
    emit(Time(0), first)?;
    each_event(run, until, |run| {
        emit(run.world().now(), trace.observe(run.world()))
    })?;
    Ok(())
}

fn write_shiviz(mut out: impl Write, run: Run, until: Time) -> io::Result<()> {
    write!(out, "{SHIVIZ_HEADER}")?;
    let mut trace = ShiViz::new();
    each_event(run, until, |run| {
        write!(out, "{}", trace.observe(run.world()))
    })?;
    Ok(())
}
