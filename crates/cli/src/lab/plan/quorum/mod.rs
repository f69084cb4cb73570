//! The `raftworks plan quorum` command, which reports the fault tolerance and availability of a
//! configuration.

mod membership_change;
mod overlap;

use clap::Args;
use raftworks_labs::form::parse;
use raftworks_labs::quorum::labels::{format_availability, format_downtime};
use raftworks_labs::quorum::overlap::disjoint_for_sizes;
use raftworks_labs::quorum::tolerance::{Failures, QuorumSystem};
use raftworks_sim::{Members, Quorums, ServerId};
use serde::Serialize;

use crate::lab::{conclude, format_set, raw_ids};
use crate::output::counted;

/// Arguments of `raftworks plan quorum`.
#[derive(Args)]
pub(crate) struct QuorumArguments {
    /// IDs of the voting servers, e.g. 1,2,3
    #[arg(long, value_name = "SERVERS", value_parser = voters)]
    voters: ServerList,
    /// IDs of the servers that are already down
    #[arg(long, value_name = "SERVERS", value_parser = servers)]
    down: Option<ServerList>,
    /// Election and commit quorum sizes, e.g. 4,2 [default: majorities]
    #[arg(
        long = "quorum-sizes",
        value_name = "ELECTION,COMMIT",
        value_delimiter = ',',
        num_args = 1
    )]
    quorums: Vec<usize>,
    /// Fraction of the time that each server is down
    #[arg(long, value_name = "FRACTION", default_value = "1%", value_parser = parse::fraction)]
    failure_probability: f64,
    /// Servers that fail together and their downtime fraction, e.g. 1,2:0.1% (repeatable)
    #[arg(long = "site", value_name = "SERVERS:FRACTION", value_parser = site)]
    sites: Vec<Site>,
    /// Plan a membership change to these voters
    #[arg(long, value_name = "SERVERS", value_parser = voters)]
    to: Option<ServerList>,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

/// A newtype, because clap would take a plain `Vec` for a repeatable option.
#[derive(Clone)]
struct ServerList(Vec<ServerId>);

fn servers(text: &str) -> Result<ServerList, String> {
    parse::servers(text).map(ServerList)
}

fn voters(text: &str) -> Result<ServerList, String> {
    parse::voters(text).map(ServerList)
}

/// A group of servers that fail together.
#[derive(Clone)]
struct Site {
    servers: Vec<ServerId>,
    /// The fraction of the time that the site is down.
    downtime: f64,
}

fn site(text: &str) -> Result<Site, String> {
    let expected = || format!("expected servers and their downtime, such as 1,2:0.1%, not {text}");
    let (servers, fraction) = text.split_once(':').ok_or_else(expected)?;
    Ok(Site {
        servers: parse::servers(servers).map_err(|_| expected())?,
        downtime: parse::fraction(fraction).map_err(|_| expected())?,
    })
}

/// Analysis of a configuration whose quorums overlap.
#[derive(Serialize)]
struct QuorumReport {
    fault_tolerance: usize,
    availability: f64,
    /// The assumed fraction of the time that each server is down.
    #[serde(skip)]
    server_downtime: f64,
    /// Present only with `--down`.
    #[serde(skip_serializing_if = "Option::is_none")]
    remaining_fault_tolerance: Option<RemainingTolerance>,
    /// For each `--site`, whether a quorum remains without it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    survives_site_failure: Vec<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    availability_with_extra_voter: Option<f64>,
}

/// The number of further failures that the cluster tolerates. In JSON, it is a number or `null`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(untagged)]
enum RemainingTolerance {
    Servers(usize),
    QuorumLost,
}

impl QuorumArguments {
    fn down(&self) -> &[ServerId] {
        self.down.as_ref().map_or(&[], |down| &down.0)
    }

    fn failures(&self) -> Failures {
        Failures {
            down: self.down().to_vec(),
            server_downtime: self.failure_probability,
            sites: self
                .sites
                .iter()
                .map(|site| (site.servers.clone(), site.downtime))
                .collect(),
        }
    }
}

pub(crate) fn run(arguments: &QuorumArguments) -> Result<u8, String> {
    check_servers(arguments)?;

    let mut members =
        Members::new(arguments.voters.0.clone()).map_err(|error| format!("--voters: {error}"))?;
    if let Some(sizes) = sizes(arguments)? {
        if let Some(disjoint) = disjoint_for_sizes(members.voters(), sizes) {
            return overlap::run(&disjoint, arguments.json);
        }
        members = members
            .with_quorums(sizes)
            .map_err(|error| format!("--quorum-sizes: {error}"))?;
    }

    if let Some(ServerList(to)) = &arguments.to {
        return membership_change::run(&members, to, arguments);
    }

    let report = analyze(members, arguments)?;
    let has_quorum = report.remaining_fault_tolerance != Some(RemainingTolerance::QuorumLost);
    let summary = if has_quorum {
        "every election quorum overlaps every other quorum"
    } else {
        "the running servers do not form a quorum"
    };
    let text = text(&report, arguments.down());
    conclude(arguments.json, &report, &text, has_quorum, summary)
}

fn check_servers(arguments: &QuorumArguments) -> Result<(), String> {
    let lists = [Some(&arguments.voters), arguments.to.as_ref()];
    let check = |option: &str, ids: &[ServerId]| {
        for id in ids {
            if !lists.iter().flatten().any(|list| list.0.contains(id)) {
                return Err(format!("{option}: server {id} is not a voter"));
            }
        }
        Ok(())
    };

    for site in &arguments.sites {
        check("--site", &site.servers)?;
    }
    check("--down", arguments.down())
}

/// Returns the election and commit quorum sizes, if they were given.
fn sizes(arguments: &QuorumArguments) -> Result<Option<Quorums>, String> {
    match arguments.quorums[..] {
        [] => Ok(None),
        [election, commit] => Ok(Some(Quorums { election, commit })),
        _ => Err("--quorum-sizes: expected two sizes, such as 4,2".to_owned()),
    }
}

fn analyze(members: Members, arguments: &QuorumArguments) -> Result<QuorumReport, String> {
    let quorums = QuorumSystem::of(&members.into()).map_err(|error| error.to_string())?;

    let mut survives_site_failure = Vec::new();
    for site in &arguments.sites {
        let down = [site.servers.as_slice(), arguments.down()].concat();
        survives_site_failure.push(quorums.remaining_fault_tolerance(&down).is_some());
    }

    let remaining_fault_tolerance = arguments.down.as_ref().map(|down| {
        quorums
            .remaining_fault_tolerance(&down.0)
            .map_or(RemainingTolerance::QuorumLost, RemainingTolerance::Servers)
    });

    Ok(QuorumReport {
        fault_tolerance: quorums.fault_tolerance(),
        availability: quorums.availability(&arguments.failures()),
        server_downtime: arguments.failure_probability,
        remaining_fault_tolerance,
        survives_site_failure,
        availability_with_extra_voter: availability_with_extra_voter(arguments),
    })
}

/// Returns the availability with one more voter, unless its site or the quorum sizes are unknown.
fn availability_with_extra_voter(arguments: &QuorumArguments) -> Option<f64> {
    if !arguments.sites.is_empty() || !arguments.quorums.is_empty() {
        return None;
    }

    let mut voters = arguments.voters.0.clone();
    voters.push(ServerId(voters.iter().max()?.0.checked_add(1)?));
    let quorums = QuorumSystem::of(&Members::new(voters).ok()?.into()).ok()?;
    Some(quorums.availability(&arguments.failures()))
}

fn text(report: &QuorumReport, down: &[ServerId]) -> String {
    let down_set = format_set(&raw_ids(down));

    let mut lines = vec![format!(
        "Fault tolerance: {}",
        counted(report.fault_tolerance, "server"),
    )];
    if let Some(remaining) = report.remaining_fault_tolerance {
        let tolerance = match remaining {
            RemainingTolerance::Servers(servers) => counted(servers, "server"),
            RemainingTolerance::QuorumLost => "none, the quorum is lost".to_owned(),
        };
        lines.push(format!(
            "Remaining fault tolerance with {down_set} down: {tolerance}"
        ));
    }

    let sites = &report.survives_site_failure;
    if !sites.is_empty() {
        let critical = sites.iter().filter(|survives| !**survives).count();
        lines.push(format!(
            "Sites that are a single point of failure: {critical} of {}",
            sites.len()
        ));
    }

    let condition = if down.is_empty() {
        "if each server".to_owned()
    } else {
        format!("with {down_set} down, if each other server")
    };
    lines.push(format!(
        "Availability: {} {condition} is down {}% of the time",
        format_availability(report.availability),
        // A percentage rounded to ten decimals, because 0.07 * 100.0 is 7.000000000000001.
        (report.server_downtime * 1e12).round() / 1e10
    ));

    let with_extra_voter = report
        .availability_with_extra_voter
        .map(|availability| format!(" ({} with one more voter)", format_downtime(availability)));
    lines.push(format!(
        "Downtime per year: {}{}",
        format_downtime(report.availability),
        with_extra_voter.unwrap_or_default()
    ));
    lines.join("\n") + "\n"
}
