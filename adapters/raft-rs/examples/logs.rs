//! Writes the log output of raft-rs for a simulated run with crashes and partitions.
//!
//! `cargo run --example logs -- FOLDER [SEED]` writes two files per server: `text/N.log` in the
//! format of slog-term, and `json/N.log` in that of slog-json. It prints each elected leader, for
//! comparison with what `raftworks diagnose` finds in the files.

use std::error::Error;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use raft_rs_adapter::RaftRs;
use raftworks_harness::Adapter;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::external::External;
use slog::{Drain, Duplicate, FnValue, Level, Logger, Record, o};

const SCENARIO: &str = "
servers 3
until 12s
option pre-vote on
option check-quorum on
option snapshots 10
client pause 50ms..100ms
at 1s crash leader
at 3s restart down
at 4s isolate leader
at 6s heal
at 7s crash all
at 7500ms restart down
at 9s isolate leader
at 10s heal
";

/// The simulated time, which the log lines show as the time since noon on 1 January 2025.
static NOW_US: AtomicU64 = AtomicU64::new(0);

fn main() -> Result<(), Box<dyn Error>> {
    let mut args = std::env::args().skip(1);
    let folder = PathBuf::from(args.next().ok_or("usage: logs FOLDER [SEED]")?);
    let seed = args.next().map_or(Ok(1), |seed| seed.parse())?;

    let mut scenario = Scenario::parse(SCENARIO).expect("the scenario is valid");
    let loggers = (1..=scenario.cluster.servers).map(|id| logger(&folder, id));
    let loggers = loggers.collect::<io::Result<Vec<_>>>()?;
    scenario.implementation = Some(External::new(Adapter::with_start(
        move |setup, disk, io| {
            RaftRs::with_logger(setup, disk, io, &loggers[setup.id as usize - 1])
        },
    )));
    run(ScenarioWorld::new(Arc::new(scenario), seed))
}

fn run(mut world: ScenarioWorld) -> Result<(), Box<dyn Error>> {
    let mut last_term = 0;
    while let Some(time) = world
        .next_time()
        .filter(|&time| time < world.scenario().until)
    {
        NOW_US.store(time.0, Ordering::Relaxed);
        world.step();
        for host in world.hosts().iter().filter(|host| host.is_leader()) {
            let term = host.node().term().0;
            if term > last_term {
                println!("term {term}: server {}", host.id());
                last_term = term;
            }
        }
    }
    match world.violations().first() {
        Some(violation) => Err(format!("the run failed: {violation:?}").into()),
        None => Ok(()),
    }
}

/// Returns a logger with each format's default layout, except that the time is simulated.
fn logger(folder: &Path, id: u64) -> io::Result<Logger> {
    let create = |format: &str| {
        fs::create_dir_all(folder.join(format))?;
        File::create(folder.join(format).join(format!("{id}.log")))
    };
    let text = slog_term::FullFormat::new(slog_term::PlainDecorator::new(create("text")?))
        .use_custom_timestamp(|out: &mut dyn Write| write!(out, "Jan 01 {}", &time_of_day()[..12]))
        .build();
    let json = slog_json::Json::new(create("json")?)
        .add_key_value(o!(
            "ts" => FnValue(|_: &Record<'_>| format!("2025-01-01T{}Z", time_of_day())),
            "level" => FnValue(|record: &Record<'_>| record.level().as_short_str()),
            "msg" => FnValue(|record: &Record<'_>| record.msg().to_string()),
        ))
        .build();
    let both = Duplicate::new(text.fuse(), json.fuse()).fuse();
    Ok(Logger::root(
        Mutex::new(both).filter_level(Level::Info).fuse(),
        o!(),
    ))
}

fn time_of_day() -> String {
    let now_us = NOW_US.load(Ordering::Relaxed);
    let (seconds, micros) = (now_us / 1_000_000, now_us % 1_000_000);
    format!("12:{:02}:{:02}.{micros:06}", seconds / 60, seconds % 60)
}
