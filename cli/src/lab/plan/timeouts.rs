//! `raftworks plan timeouts`: recommends or evaluates election timeouts for a network.

use clap::Args;
use raftworks_labs::failover::leader_crash::TimeoutRange;
use raftworks_labs::failover::timeout_advice::{
    DISK_RANGE_US, HEARTBEAT_RANGE_US, NetworkConditions, ROUND_TRIP_RANGE_US, SERVER_RANGE,
    TimeoutAssessment, TimeoutSearch,
};
use raftworks_sim::Time;
use raftworks_sim::scenario::{DisplayMicros, parse_time};
use serde_json::{Value, json};

use crate::lab::experiment_output::{PrintableReport, ReportFormat, TextReport, print_report};
use crate::lab::experiment_runner::{CacheArgument, run_experiment};
use crate::lab::table::cell;
use crate::run::parse_duration;

/// Arguments of `raftworks plan timeouts`.
#[derive(Args)]
pub(crate) struct TimeoutArguments {
    /// Mean round-trip time between servers, e.g. 12ms
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    round_trip: Time,
    /// 99th percentile of the round-trip time [default: 4 times the mean]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    round_trip_p99: Option<Time>,
    /// Median latency of a disk write, including fsync
    #[arg(long, value_name = "TIME", value_parser = parse_duration, default_value = "2ms")]
    disk: Time,
    /// Heartbeat interval
    #[arg(long, value_name = "TIME", value_parser = parse_duration, default_value = "50ms")]
    heartbeat: Time,
    /// Fraction of messages that are lost
    #[arg(long, value_name = "FRACTION", default_value_t = 0.001, value_parser = crate::lab::parse_probability)]
    loss: f64,
    /// Evaluate this range instead of recommending one, e.g. 150ms..300ms
    #[arg(long, value_name = "MIN..MAX", value_parser = parse_timeout_range)]
    election_timeout: Option<TimeoutRange>,
    /// Cluster size, used to estimate spurious elections
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u64).range(SERVER_RANGE))]
    servers: u64,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

fn parse_timeout_range(text: &str) -> Result<TimeoutRange, String> {
    let range = text.split_once("..");
    let range = range.and_then(|(min, max)| Some((parse_time(min)?.0, parse_time(max)?.0)));
    range
        .filter(|(min_us, max_us)| 0 < *min_us && min_us <= max_us)
        .ok_or_else(|| "expected a range of durations, such as 150ms..300ms".to_owned())
}

pub(crate) fn run(arguments: &TimeoutArguments) -> Result<u8, String> {
    let conditions = conditions(arguments)?;
    let (label, candidates) = match arguments.election_timeout {
        Some((min_us, _)) if min_us <= conditions.heartbeat_us => {
            return Err("--election-timeout must be longer than --heartbeat".to_owned());
        }
        Some(range) => ("Evaluated", vec![range]),
        None => ("Recommended", conditions.candidates()),
    };
    if candidates.is_empty() {
        return Err("the message loss is so high that no timeout is long enough".to_owned());
    }
    let search = TimeoutSearch {
        conditions,
        candidates,
        current: None,
    };
    let assessment = run_experiment(&search, &CacheArgument::default())?.best;
    if assessment.failover_ms.quantile(0.5).is_infinite() {
        return Err("most simulated failovers did not complete with these settings".to_owned());
    }
    let format = ReportFormat::JsonLines.or_text_unless(arguments.json);
    print_report(&LabeledAssessment { label, assessment }, format)
}

/// Validates the options that describe the network.
fn conditions(arguments: &TimeoutArguments) -> Result<NetworkConditions, String> {
    for (name, Time(us), range) in [
        ("round-trip", arguments.round_trip, ROUND_TRIP_RANGE_US),
        ("disk", arguments.disk, DISK_RANGE_US),
        ("heartbeat", arguments.heartbeat, HEARTBEAT_RANGE_US),
    ] {
        if !range.contains(&us) {
            let (min, max) = (DisplayMicros(*range.start()), DisplayMicros(*range.end()));
            return Err(format!("--{name}: expected a duration from {min} to {max}"));
        }
    }
    let round_trip_us = arguments.round_trip.0;
    let round_trip_p99_us = arguments
        .round_trip_p99
        .map_or(4 * round_trip_us, |it| it.0);
    if round_trip_p99_us < round_trip_us {
        return Err("--round-trip-p99 must not be less than --round-trip".to_owned());
    }
    Ok(NetworkConditions {
        round_trip_us,
        round_trip_p99_us,
        disk_us: arguments.disk.0,
        heartbeat_us: arguments.heartbeat.0,
        loss: arguments.loss,
        servers: arguments.servers,
    })
}

/// An assessment, with a label that says whether its range was given or recommended.
struct LabeledAssessment {
    label: &'static str,
    assessment: TimeoutAssessment,
}

impl PrintableReport for LabeledAssessment {
    fn text(&self) -> TextReport {
        let TimeoutAssessment {
            election_timeout,
            spurious_per_year,
            failover_ms,
        } = &self.assessment;
        let [min_ms, max_ms] =
            [election_timeout.0, election_timeout.1].map(|us| us.div_ceil(1_000));
        let [p50, p99] = [0.5, 0.99].map(|fraction| cell(failover_ms.quantile(fraction)));
        TextReport {
            title: format!("{}: election-timeout {min_ms}ms..{max_ms}ms", self.label),
            rows: Vec::new(),
            notes: vec![
                format!("Failover time: p50 {p50} ms, p99 {p99} ms"),
                format!("Spurious elections: at most {spurious_per_year:.1} per year"),
            ],
        }
    }

    fn records(&self) -> Vec<Value> {
        let assessment = &self.assessment;
        let [p50, p90, p99] = [0.5, 0.9, 0.99].map(|it| assessment.failover_ms.quantile(it));
        vec![json!({
            "election_timeout_us": assessment.election_timeout,
            "spurious_elections_per_year": assessment.spurious_per_year,
            "failover_ms": { "p50": p50, "p90": p90, "p99": p99 },
        })]
    }
}
