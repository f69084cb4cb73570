//! `raftworks plan timeouts`: recommends or evaluates election timeouts for a network.

use clap::Args;
use raftworks_labs::failover::advice::{Conditions, DISKS, HEARTBEATS, ROUND_TRIPS, SERVERS};
use raftworks_sim::Time;
use raftworks_sim::scenario::{Us, parse_time};
use serde_json::json;

use super::reproduce;
use super::table::cell;
use crate::exit::{SUCCESS, print};
use crate::run::parse_until;
use crate::shell::this_command;

/// Arguments of `raftworks plan timeouts`.
#[derive(Args)]
pub(crate) struct TimeoutArguments {
    /// Mean round-trip time between servers, e.g. 12ms
    #[arg(long, value_name = "TIME", value_parser = parse_until)]
    round_trip: Time,
    /// 99th percentile of the round-trip time [default: 4 times the mean]
    #[arg(long, value_name = "TIME", value_parser = parse_until)]
    round_trip_p99: Option<Time>,
    /// Median latency of a disk write, including fsync
    #[arg(long, value_name = "TIME", value_parser = parse_until, default_value = "2ms")]
    disk: Time,
    /// Heartbeat interval
    #[arg(long, value_name = "TIME", value_parser = parse_until, default_value = "50ms")]
    heartbeat: Time,
    /// Fraction of messages that are lost
    #[arg(long, value_name = "FRACTION", default_value_t = 0.001, value_parser = super::probability)]
    loss: f64,
    /// Evaluate this range instead of recommending one, e.g. 150ms..300ms
    #[arg(long, value_name = "MIN..MAX", value_parser = timeouts)]
    election_timeout: Option<(u64, u64)>,
    /// Cluster size, used to estimate spurious elections
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u64).range(SERVERS))]
    servers: u64,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

/// Parses an election timeout range into microseconds.
fn timeouts(text: &str) -> Result<(u64, u64), String> {
    let ends = text.split_once("..");
    let ends = ends.and_then(|(from, to)| Some((parse_time(from)?.0, parse_time(to)?.0)));
    ends.filter(|(from, to)| 0 < *from && from <= to)
        .ok_or_else(|| "expected a range of durations, such as 150ms..300ms".to_owned())
}

/// Runs the command.
pub(crate) fn run(arguments: &TimeoutArguments) -> Result<u8, String> {
    let round_trip = arguments.round_trip.0;
    for (name, Time(us), bounds) in [
        ("round-trip", arguments.round_trip, ROUND_TRIPS),
        ("disk", arguments.disk, DISKS),
        ("heartbeat", arguments.heartbeat, HEARTBEATS),
    ] {
        if !bounds.contains(&us) {
            let (least, most) = (Us(*bounds.start()), Us(*bounds.end()));
            return Err(format!(
                "--{name}: expected a duration from {least} to {most}"
            ));
        }
    }
    let slow = arguments.round_trip_p99.map_or(4 * round_trip, |it| it.0);
    if slow < round_trip {
        return Err("--round-trip-p99 must not be less than --round-trip".to_owned());
    }
    let conditions = Conditions {
        round_trip,
        slow_round_trip: slow,
        disk: arguments.disk.0,
        heartbeat: arguments.heartbeat.0,
        loss: arguments.loss,
        servers: arguments.servers,
    };
    let advice = match arguments.election_timeout {
        Some((from, _)) if from <= conditions.heartbeat => {
            return Err("--election-timeout must be longer than --heartbeat".to_owned());
        }
        Some(own) => conditions.judge(own),
        None => conditions.advice(),
    };
    let advice = advice.ok_or("the message loss is so high that no timeout is long enough")?;
    let (from, to) = advice.election_timeout;
    let part = |part| advice.without_leader.took.quantile(part);
    if part(0.5).is_infinite() {
        return Err("most simulated failovers did not complete with these settings".to_owned());
    }
    print(&if arguments.json {
        let report = json!({
            "election_timeout_us": [from, to],
            "command": this_command(),
            "spurious_elections_per_year": advice.needless_a_year,
            "failover_ms": { "p50": part(0.5), "p90": part(0.9), "p99": part(0.99) },
        });
        format!("{report}\n")
    } else {
        let label = match arguments.election_timeout {
            Some(_) => "Evaluated",
            None => "Recommended",
        };
        let ms = |us: u64| us.div_ceil(1_000);
        format!(
            "{label}: election-timeout {}ms..{}ms\n\
             Failover time: p50 {} ms, p99 {} ms\n\
             Spurious elections: at most {:.1} per year\n{}",
            ms(from),
            ms(to),
            cell(part(0.5)),
            cell(part(0.99)),
            advice.needless_a_year,
            reproduce()
        )
    })?;
    Ok(SUCCESS)
}
