//! The `raftworks plan quorum` command, which reports the fault tolerance and availability of a
//! configuration.

mod membership_change;
mod overlap;

use clap::Args;
use raftworks_labs::experiment::labels;
use raftworks_labs::experiment::statistics::SECONDS_PER_YEAR;
use raftworks_labs::quorum::overlap::{
    DisjointPair, disjoint_excluding_unreachable, disjoint_for_sizes,
};
use raftworks_labs::quorum::tolerance::QuorumSystem;
use raftworks_sim::{Configuration, Leave, Members, Quorums, ServerId};
use serde::Serialize;

use crate::lab::{conclude, format_set, join, parse_probability, raw_ids};
use crate::output::counted;

/// The number of sets that the text output lists on one line.
const MAX_LISTED_SETS: usize = 20;

/// Arguments of `raftworks plan quorum`.
#[derive(Args)]
pub(crate) struct QuorumArguments {
    /// IDs of the voting servers, e.g. 1,2,3 or 1..3
    #[arg(long, value_name = "SERVERS", value_parser = voters)]
    voters: ServerList,
    /// Voters of the old configuration, during joint consensus
    #[arg(long, value_name = "SERVERS", value_parser = voters)]
    outgoing: Option<ServerList>,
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
    #[arg(long, value_name = "FRACTION", default_value_t = 0.01, value_parser = parse_probability)]
    failure_probability: f64,
    /// Servers that fail together and their downtime fraction, e.g. 1,2:0.001 (repeatable)
    #[arg(long = "site", value_name = "SERVERS:FRACTION", value_parser = site)]
    sites: Vec<Site>,
    /// Count majorities among the running servers only (shows why this is unsafe)
    #[arg(long, requires = "down", conflicts_with_all = ["outgoing", "quorums", "failure_probability", "sites", "weights", "to"])]
    exclude_down: bool,
    /// Vote weights, e.g. 1=3,2=2; other servers have weight 1
    #[arg(long, value_name = "SERVER=WEIGHT", value_delimiter = ',', num_args = 1, value_parser = weight, conflicts_with_all = ["outgoing", "quorums", "to"])]
    weights: Vec<(ServerId, u32)>,
    /// Plan a membership change to these voters
    #[arg(long, value_name = "SERVERS", value_parser = voters, conflicts_with = "sites")]
    to: Option<ServerList>,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
}

/// A list of servers from the command line.
#[derive(Clone)]
struct ServerList(Vec<ServerId>);

fn servers(text: &str) -> Result<ServerList, String> {
    let id = |text: &str| text.trim().parse::<u64>().ok();
    let part = |part: &str| match part.split_once("..") {
        Some((first, last)) => {
            let (first, last) = (id(first)?, id(last)?);
            (first <= last && last - first < 64).then(|| (first..=last).collect())
        }
        None => id(part).map(|id| vec![id]),
    };
    let parts: Option<Vec<Vec<u64>>> = text.split(',').map(part).collect();
    let parts = parts.ok_or_else(|| "expected servers, such as 1,2,3 or 1..3".to_owned())?;
    Ok(ServerList(
        parts.into_iter().flatten().map(ServerId).collect(),
    ))
}

/// Parses a set of voters. A lone number other than 1 is rejected, because it reads as a count.
fn voters(text: &str) -> Result<ServerList, String> {
    match text.trim().parse::<u64>() {
        Ok(count @ 2..) => Err(format!(
            "expected server IDs, not a count: write 1..{count} for {count} servers, or \
             {count}..{count} for only server {count}"
        )),
        _ => servers(text),
    }
}

#[derive(Clone)]
struct Site(Vec<ServerId>, f64);

fn site(text: &str) -> Result<Site, String> {
    let expected =
        || format!("expected servers and a number from 0 to 1, such as 1,2:0.001, not {text}");
    let (servers, fraction) = text.split_once(':').ok_or_else(expected)?;
    let ServerList(ids) = self::servers(servers).map_err(|_| expected())?;
    Ok(Site(
        ids,
        parse_probability(fraction).map_err(|_| expected())?,
    ))
}

fn weight(text: &str) -> Result<(ServerId, u32), String> {
    let parts = text.split_once('=');
    let parsed =
        parts.and_then(|(id, weight)| Some((ServerId(id.parse().ok()?), weight.parse().ok()?)));
    parsed.ok_or_else(|| "expected a server and its weight, such as 1=3".to_owned())
}

/// Analysis of a configuration whose quorums overlap.
#[derive(Serialize)]
struct QuorumReport {
    fault_tolerance: usize,
    best_case_fault_tolerance: usize,
    minimal_quorums: Vec<Vec<u64>>,
    minimal_blocking_sets: Vec<Vec<u64>>,
    availability: f64,
    /// The assumed fraction of the time that each server is down.
    #[serde(skip)]
    down: f64,
    /// The fault tolerance that is left with `--down`; `Some(None)` if there is no quorum.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[expect(
        clippy::option_option,
        reason = "an absent key and null differ in the JSON"
    )]
    remaining_fault_tolerance: Option<Option<usize>>,
    /// For each `--site`, whether a quorum remains without it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    survives_site_failure: Vec<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    availability_with_extra_voter: Option<f64>,
    /// With `--weights`, the number of quorums in which each voter is decisive.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    voting_power: Vec<usize>,
}

impl QuorumArguments {
    fn down(&self) -> &[ServerId] {
        self.down.as_ref().map_or(&[], |down| &down.0)
    }

    /// Returns the fraction of the time that a server is down.
    fn down_probability(&self, id: ServerId) -> f64 {
        if self.down().contains(&id) {
            1.0
        } else {
            self.failure_probability
        }
    }
}

pub(crate) fn run(arguments: &QuorumArguments) -> Result<u8, String> {
    check_servers(arguments)?;
    if let Some(disjoint) = find_disjoint_quorums(arguments)? {
        return overlap::run(&disjoint, arguments.json);
    }
    if let Some(ServerList(to)) = &arguments.to {
        return membership_change::run(&configuration(arguments)?, to, arguments);
    }
    let report = analyze(arguments)?;
    let has_quorum = report.remaining_fault_tolerance != Some(None);
    let summary = if has_quorum {
        "every election quorum overlaps every other quorum"
    } else {
        "the running servers do not form a quorum"
    };
    let text = text(&report, arguments.down());
    conclude(arguments.json, &report, &text, has_quorum, summary)
}

/// Checks that the voters are valid, and that the other options name only voters.
fn check_servers(arguments: &QuorumArguments) -> Result<(), String> {
    Members::new(arguments.voters.0.clone()).map_err(|error| format!("--voters: {error}"))?;
    let lists = [
        Some(&arguments.voters),
        arguments.outgoing.as_ref(),
        arguments.to.as_ref(),
    ];
    let is_voter = |id| lists.iter().flatten().any(|list| list.0.contains(id));
    let sites = arguments.sites.iter().flat_map(|site| &site.0);
    let mut named =
        (sites.map(|id| ("--site", id))).chain(arguments.down().iter().map(|id| ("--down", id)));
    match named.find(|(_, id)| !is_voter(*id)) {
        Some((option, id)) => Err(format!("{option}: server {id} is not a voter")),
        None => Ok(()),
    }
}

/// Returns two disjoint quorums, if `--exclude-down` or `--quorum-sizes` allows any.
fn find_disjoint_quorums(arguments: &QuorumArguments) -> Result<Option<DisjointPair>, String> {
    let voters = &arguments.voters.0;
    if arguments.exclude_down {
        let down = arguments.down();
        let (unreachable, reachable): (Vec<ServerId>, Vec<ServerId>) =
            voters.iter().partition(|id| down.contains(id));
        return Ok(disjoint_excluding_unreachable(&reachable, &unreachable));
    }
    Ok(sizes(arguments)?.and_then(|sizes| disjoint_for_sizes(voters, sizes)))
}

/// Returns the election and commit quorum sizes, if they were given.
fn sizes(arguments: &QuorumArguments) -> Result<Option<Quorums>, String> {
    match arguments.quorums[..] {
        [] => Ok(None),
        [election, commit] => Ok(Some(Quorums { election, commit })),
        _ => Err("--quorum-sizes: expected two sizes, such as 4,2".to_owned()),
    }
}

fn analyze(arguments: &QuorumArguments) -> Result<QuorumReport, String> {
    let configuration = configuration(arguments)?;
    let quorums = if arguments.weights.is_empty() {
        QuorumSystem::of(&configuration)
    } else {
        QuorumSystem::weighted(&weights(arguments)?)
    };
    let quorums = quorums.map_err(|error| error.to_string())?;
    let down = arguments.down.as_ref().map(|down| &down.0[..]);
    let sites = arguments.sites.iter().map(|site| (site.0.clone(), site.1));
    let sites: Vec<(Vec<ServerId>, f64)> = sites.collect();
    let numbers = |sets: Vec<Vec<ServerId>>| sets.iter().map(|set| raw_ids(set)).collect();
    Ok(QuorumReport {
        fault_tolerance: quorums.fault_tolerance(),
        best_case_fault_tolerance: quorums.best_case_fault_tolerance(),
        minimal_quorums: numbers(quorums.minimal_quorums()),
        minimal_blocking_sets: numbers(quorums.minimal_blocking_sets()),
        availability: quorums.availability(|id| arguments.down_probability(id), &sites),
        down: arguments.failure_probability,
        remaining_fault_tolerance: down.map(|down| quorums.remaining_fault_tolerance(down)),
        survives_site_failure: sites
            .iter()
            .map(|(site, _)| [site, arguments.down()].concat())
            .map(|down| quorums.remaining_fault_tolerance(&down).is_some())
            .collect(),
        availability_with_extra_voter: availability_with_extra_voter(arguments, &sites),
        voting_power: if arguments.weights.is_empty() {
            Vec::new()
        } else {
            quorums.banzhaf_scores()
        },
    })
}

/// Returns the availability with one more voter, for plain majority configurations only.
fn availability_with_extra_voter(
    arguments: &QuorumArguments,
    sites: &[(Vec<ServerId>, f64)],
) -> Option<f64> {
    let is_plain = arguments.outgoing.is_none()
        && arguments.sites.is_empty()
        && arguments.quorums.is_empty()
        && arguments.weights.is_empty();
    let mut voters = arguments.voters.0.clone();
    let newest = voters.iter().max().filter(|_| is_plain)?;
    voters.push(ServerId(newest.0.checked_add(1)?));
    let quorums = QuorumSystem::of(&Members::new(voters).ok()?.into()).ok()?;
    Some(quorums.availability(|id| arguments.down_probability(id), sites))
}

/// Returns every voter's weight.
fn weights(arguments: &QuorumArguments) -> Result<Vec<(ServerId, u32)>, String> {
    let mut all: Vec<(ServerId, u32)> = arguments.voters.0.iter().map(|id| (*id, 1)).collect();
    for (index, (id, weight)) in arguments.weights.iter().enumerate() {
        if arguments.weights[..index]
            .iter()
            .any(|(other, _)| other == id)
        {
            return Err(format!("--weights: server {id} is listed twice"));
        }
        let entry = all.iter_mut().find(|(other, _)| other == id);
        let entry = entry.ok_or_else(|| format!("--weights: server {id} is not a voter"))?;
        entry.1 = *weight;
    }
    if all.iter().all(|(_, weight)| *weight == 0) {
        return Err("--weights: at least one weight must be positive".to_owned());
    }
    Ok(all)
}

fn configuration(arguments: &QuorumArguments) -> Result<Configuration, String> {
    let option_error = |option: &'static str| {
        move |error: raftworks_sim::ConfigurationError| format!("{option}: {error}")
    };
    let mut members = Members::new(arguments.voters.0.clone()).map_err(option_error("--voters"))?;
    if let Some(sizes) = sizes(arguments)? {
        members = members
            .with_quorums(sizes)
            .map_err(option_error("--quorum-sizes"))?;
    }
    let Some(ServerList(outgoing)) = arguments.outgoing.clone() else {
        return Ok(members.into());
    };
    let outgoing = Members::new(outgoing).map_err(option_error("--outgoing"))?;
    Ok(Configuration::joint(outgoing, members, Leave::Automatic))
}

/// Formats an availability as a percentage, with enough digits to tell it from 100%.
fn format_availability(availability: f64) -> String {
    let percent = availability * 100.0;
    let is_enough = |digits: &i32| 100.0 - percent >= 0.1_f64.powi(*digits);
    match (4..=10).find(is_enough) {
        Some(digits) => format!("{percent:.*}%", digits as usize),
        None => ">99.9999999999%".to_owned(),
    }
}

fn text(report: &QuorumReport, down: &[ServerId]) -> String {
    let is_any_down = !down.is_empty();
    let down = format_set(&raw_ids(down));
    let condition = if is_any_down {
        format!("with {down} down, if each other server")
    } else {
        "if each server".to_owned()
    };
    let sets = |sets: &[Vec<u64>]| {
        let listed = sets.iter().take(MAX_LISTED_SETS).map(|set| format_set(set));
        let listed = listed.collect::<Vec<_>>().join(" ");
        match sets.len().saturating_sub(MAX_LISTED_SETS) {
            0 => listed,
            more => format!("{listed} and {more} more (--json lists all)"),
        }
    };
    let downtime =
        |availability: f64| labels::format_duration((1.0 - availability) * SECONDS_PER_YEAR);
    let mut lines = vec![format!(
        "Fault tolerance: {} (best case: {})",
        counted(report.fault_tolerance, "server"),
        report.best_case_fault_tolerance
    )];
    lines.extend(
        report
            .remaining_fault_tolerance
            .map(|remaining| match remaining {
                Some(more) => format!(
                    "Remaining fault tolerance with {down} down: {}",
                    counted(more, "server")
                ),
                None => {
                    format!("Remaining fault tolerance with {down} down: none, the quorum is lost")
                }
            }),
    );
    let sites = &report.survives_site_failure;
    if !sites.is_empty() {
        let critical = sites.iter().filter(|survives| !**survives).count();
        lines.push(format!(
            "Sites that are a single point of failure: {critical} of {}",
            sites.len()
        ));
    }
    lines.push(format!(
        "Availability: {} {condition} is down {}% of the time",
        format_availability(report.availability),
        // Rounded, because 0.07 * 100.0 is 7.000000000000001.
        (report.down * 1e12).round() / 1e10
    ));
    let larger = report.availability_with_extra_voter;
    let larger = larger.map(|larger| format!(" ({} with one more voter)", downtime(larger)));
    lines.push(format!(
        "Downtime per year: {}{}",
        downtime(report.availability),
        larger.unwrap_or_default()
    ));
    lines.push(format!(
        "Minimal quorums: {}",
        sets(&report.minimal_quorums)
    ));
    lines.push(format!(
        "Minimal blocking sets: {}",
        sets(&report.minimal_blocking_sets)
    ));
    if !report.voting_power.is_empty() {
        let power = join(&report.voting_power, ", ");
        lines.push(format!("Voting power by server (Banzhaf score): {power}"));
    }
    lines.join("\n") + "\n"
}
