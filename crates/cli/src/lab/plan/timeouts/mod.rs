//! `raftworks plan timeouts`: recommends election timeouts for a cluster, and compares them with
//! the current ones.

mod report;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use raftworks_labs::failover::cluster::{Cluster, HEARTBEAT_RANGE_US, LATENCY_RANGE_US};
use raftworks_labs::failover::etcd::{EtcdTimers, MAX_ELECTION_TIMEOUT_MS, MIN_HEARTBEATS};
use raftworks_labs::failover::leader_crash::{CRASHES, TimeoutRange};
use raftworks_labs::failover::timeout_advice::TimeoutSearch;
use raftworks_labs::form::parse::with_mistake;
use raftworks_scenario::{Directive, Mistake, Scenario, ScenarioStep, Schedule, parse_time_range};
use raftworks_sim::notation::DisplayMicros;
use raftworks_sim::{Action, DiskFault, Fault, Time};
use report::TimeoutPlan;

use crate::diagnostic::with_help;
use crate::input;
use crate::lab::experiment_output::{ReportFormat, print_report};
use crate::lab::experiment_runner::run_experiment;
use crate::output::warning;
use crate::time_argument::parse_duration;

/// The settings that apply unless a file or an option gives others.
const DEFAULT_SETTINGS: &str = "loss 0.1%\n";
/// The defaults of etcd 3.5 and later, which apply in addition if an option is in etcd's terms.
const ETCD_SETTINGS: &str = "heartbeat 100ms\nelection-timeout 1s..2s\noption pre-vote on\n\
                             option check-quorum on\noption stickiness on\n";
const DEFAULT_SERVERS: u64 = 5;
const DEFAULT_DISK_US: u64 = 2_000;
/// The default of `--round-trip-p99`, as a multiple of the median.
const DEFAULT_P99_FACTOR: u64 = 4;

/// Arguments of `raftworks plan timeouts`.
#[derive(Args)]
pub(crate) struct TimeoutArguments {
    /// Scenario file or built-in name; options override its settings
    #[arg(required_unless_present = "round_trip")]
    file: Option<PathBuf>,
    /// Median round-trip time between servers, e.g. 12ms
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    round_trip: Option<Time>,
    /// 99th percentile of the round-trip time [default: 4 times the median]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    round_trip_p99: Option<Time>,
    /// Median latency of a disk write, including fsync [default: 2ms]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    disk: Option<Time>,
    /// Heartbeat interval [default: 50ms, or 100ms for etcd]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    heartbeat: Option<Time>,
    /// Heartbeat interval as etcd's flag, in ms; the advice is then in etcd's terms too
    #[arg(long, value_name = "MS", conflicts_with = "heartbeat", value_parser = clap::value_parser!(u64).range(1..=MAX_ELECTION_TIMEOUT_MS / MIN_HEARTBEATS))]
    heartbeat_interval: Option<u64>,
    /// Current election timeout: a range such as 150ms..300ms, or etcd's flag in ms
    #[arg(long, value_name = "MIN..MAX|MS", value_parser = parse_timeout)]
    election_timeout: Option<CurrentTimeout>,
    /// Share of messages that are lost, e.g. 1% or 0.01 [default: 0.1%]
    #[arg(long, value_name = "FRACTION", value_parser = raftworks_labs::form::parse::fraction)]
    loss: Option<f64>,
    /// Number of voters [default: 5]
    #[arg(long, value_name = "N", conflicts_with = "file", value_parser = clap::value_parser!(u64).range(1..=25))]
    servers: Option<u64>,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

/// The value of `--election-timeout`.
#[derive(Clone, Copy)]
enum CurrentTimeout {
    Range(TimeoutRange),
    /// The value of etcd's `--election-timeout` flag.
    EtcdMs(u64),
}

fn parse_timeout(text: &str) -> Result<CurrentTimeout, String> {
    if let Ok(ms) = text.parse() {
        return Ok(CurrentTimeout::EtcdMs(ms));
    }
    if let Some((Time(min_us), Time(max_us))) = parse_time_range(text)
        && min_us > 0
    {
        return Ok(CurrentTimeout::Range((min_us, max_us)));
    }

    let expected = "expected a range of durations, such as 150ms..300ms, or etcd's number of \
                    milliseconds, such as 1000";
    Err(with_mistake(expected, Mistake::in_time(text)))
}

pub(crate) fn run(arguments: &TimeoutArguments) -> Result<u8, String> {
    let for_etcd = arguments.heartbeat_interval.is_some()
        || matches!(arguments.election_timeout, Some(CurrentTimeout::EtcdMs(_)));
    let from_file = arguments.file.as_deref().map(read_cluster).transpose()?;
    let mut cluster = build_cluster(arguments, from_file.as_ref(), for_etcd)?;
    if for_etcd && !cluster.heartbeat_us().is_multiple_of(1_000) {
        return Err("etcd's heartbeat interval is a whole number of milliseconds".to_owned());
    }

    let given = given_timeout(arguments, &cluster)?;
    if let Some(range) = given {
        cluster = cluster.with_election_timeout(range);
    }

    // An option such as `--heartbeat` can make the file's election timeout invalid.
    let is_timeout_valid =
        cluster.has_valid_timers() && (!for_etcd || etcd_timers(&cluster).is_some());
    if arguments.file.is_some() && !is_timeout_valid {
        warning(
            "the file's election timeout is not compared, because it conflicts with the options",
        );
    }

    let search = TimeoutSearch {
        has_current: is_timeout_valid && (given.is_some() || arguments.file.is_some()),
        cluster,
        for_etcd,
        crashes: CRASHES,
    };
    let report = search.report(run_experiment)?;

    let format = if arguments.json {
        ReportFormat::JsonLines
    } else {
        ReportFormat::Text
    };
    let plan = TimeoutPlan {
        from_file: from_file.unwrap_or_else(|| search.cluster.clone()),
        search,
        report,
    };
    print_report(&plan, format)
}

/// Builds the cluster from the file or the defaults, and applies the options.
fn build_cluster(
    arguments: &TimeoutArguments,
    from_file: Option<&Cluster>,
    for_etcd: bool,
) -> Result<Cluster, String> {
    check_ranges(arguments)?;
    let mut cluster = match from_file {
        Some(cluster) => cluster.clone(),
        None => default_cluster(arguments.servers.unwrap_or(DEFAULT_SERVERS), for_etcd)?,
    };

    if arguments.round_trip.is_some() || arguments.round_trip_p99.is_some() {
        let median_us = arguments
            .round_trip
            .map_or(cluster.round_trip_us(), |time| time.0);
        let p99_us = arguments
            .round_trip_p99
            .map_or(DEFAULT_P99_FACTOR * median_us, |time| time.0);
        if p99_us < median_us {
            return Err("--round-trip-p99 must not be less than the median round trip".to_owned());
        }
        cluster.set_round_trip(median_us, Some(p99_us));
    }

    if let Some(Time(disk_us)) = arguments.disk {
        cluster.set_disk(disk_us);
    } else if from_file.is_none() {
        cluster.set_disk(DEFAULT_DISK_US);
    }

    if let Some(loss) = arguments.loss {
        let loss_ppm = (loss * 1e6).round() as u32;
        cluster.set_loss(loss_ppm);
    }

    if let Some(Time(heartbeat_us)) = arguments.heartbeat {
        cluster.set_heartbeat(heartbeat_us);
    } else if let Some(heartbeat_ms) = arguments.heartbeat_interval {
        cluster.set_heartbeat(heartbeat_ms * 1_000);
    }
    Ok(cluster)
}

fn check_ranges(arguments: &TimeoutArguments) -> Result<(), String> {
    for (name, time, range) in [
        ("round-trip", arguments.round_trip, LATENCY_RANGE_US),
        ("disk", arguments.disk, LATENCY_RANGE_US),
        ("heartbeat", arguments.heartbeat, HEARTBEAT_RANGE_US),
    ] {
        if time.is_some_and(|time| !range.contains(&time.0)) {
            let (min, max) = (DisplayMicros(*range.start()), DisplayMicros(*range.end()));
            return Err(format!("--{name}: expected a duration from {min} to {max}"));
        }
    }
    Ok(())
}

fn default_cluster(servers: u64, for_etcd: bool) -> Result<Cluster, String> {
    let etcd = if for_etcd { ETCD_SETTINGS } else { "" };
    let text = format!("servers {servers}\n{DEFAULT_SETTINGS}{etcd}");
    let scenario = Scenario::parse(&text).map_err(|error| error.message())?;
    Ok(Cluster::at_start(Arc::new(scenario)))
}

/// Reads the cluster of a scenario, and warns about the parts that are not simulated.
fn read_cluster(file: &Path) -> Result<Cluster, String> {
    let scenario = Arc::new(input::scenario(file)?);
    let cluster = Cluster::at_start(Arc::clone(&scenario));

    let omits_steps = !scenario.steps.iter().all(is_simulated);
    if omits_steps || !scenario.cluster.clients.is_empty() || !scenario.cluster.logs.is_empty() {
        warning(&with_help(
            "the scenario's clients, initial logs and faults are not simulated",
            "to compare timeouts with them, use \"raftworks bench --compare\"",
        ));
    }
    Ok(cluster)
}

fn is_simulated(step: &ScenarioStep) -> bool {
    let Directive::Act(action) = &step.directive else {
        return false;
    };
    let is_setting = matches!(
        action,
        Action::Switch(_)
            | Action::Fault(Fault::Disk {
                fault: DiskFault::Latency(_),
                ..
            })
    );
    is_setting && matches!(step.when, Schedule::At(Time(0)))
}

/// Validates `--election-timeout` and converts it to a range.
fn given_timeout(
    arguments: &TimeoutArguments,
    cluster: &Cluster,
) -> Result<Option<TimeoutRange>, String> {
    let heartbeat_us = cluster.heartbeat_us();
    let longest_us = cluster.longest_heartbeat_us();
    match arguments.election_timeout {
        None => Ok(None),
        Some(CurrentTimeout::Range(_)) if arguments.heartbeat_interval.is_some() => Err(with_help(
            "--heartbeat-interval is etcd's flag, but --election-timeout is a range",
            "give etcd's number of milliseconds, such as 1000, or use --heartbeat",
        )),
        Some(CurrentTimeout::Range((min_us, _))) if min_us <= heartbeat_us => {
            Err("--election-timeout must be longer than --heartbeat".to_owned())
        }
        Some(CurrentTimeout::Range((min_us, _))) if min_us <= longest_us => Err(format!(
            "--election-timeout must be longer than every server's heartbeat interval ({})",
            DisplayMicros(longest_us)
        )),
        Some(CurrentTimeout::Range(range)) => Ok(Some(range)),
        Some(CurrentTimeout::EtcdMs(ms)) => match EtcdTimers::new(heartbeat_us / 1_000, ms) {
            Some(timers) => Ok(Some(timers.range())),
            None => Err(format!(
                "--election-timeout: etcd requires at least {MIN_HEARTBEATS} heartbeat intervals \
                 ({} ms) and at most {MAX_ELECTION_TIMEOUT_MS} ms",
                MIN_HEARTBEATS * heartbeat_us / 1_000
            )),
        },
    }
}

fn etcd_timers(cluster: &Cluster) -> Option<EtcdTimers> {
    EtcdTimers::matching(cluster.heartbeat_us(), cluster.election_timeout())
}
