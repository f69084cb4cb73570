//! The `raftworks crdt` command, which runs the same workload on Raft and on CRDTs.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::PossibleValuesParser;
use raftworks_labs::crdt::comparison::{
    APPS, CrdtComparison, DisplayValue, ExampleApp, RequestCounts, SyncTraffic, SystemHistory,
    SystemReport, compare, compare_sync_protocols,
};
use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::ServerId;
use serde_json::{Value, json};

use super::table::{cells, table};
use super::{format_set, join, raw_ids};
use crate::diagnostic::with_help;
use crate::input;
use crate::output::{FAILURE, SUCCESS, error, print, print_data, warning};

/// Arguments of `raftworks crdt`.
#[derive(Args)]
pub(crate) struct CrdtArguments {
    /// Application to run [default: all]
    #[arg(value_parser = PossibleValuesParser::new(APPS.map(|app| app.0)))]
    app: Option<String>,
    /// Use the cluster, faults and clients from a scenario file
    #[arg(long, value_name = "FILE")]
    scenario: Option<PathBuf>,
    /// Use only the voters, links, disks, timeouts and options from a scenario file
    #[arg(long, value_name = "FILE", conflicts_with = "scenario")]
    cluster: Option<PathBuf>,
    /// Compare the cost of four protocols for synchronizing CRDTs
    #[arg(long)]
    compare_sync: bool,
    /// Print the application's scenario instead of running it
    #[arg(long, requires = "app", conflicts_with_all = ["compare_sync", "json"])]
    print_scenario: bool,
    /// Override the scenario's seed
    #[arg(long)]
    seed: Option<u64>,
    /// Print the results as JSON, one line per application
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &CrdtArguments) -> Result<u8, String> {
    let custom = arguments
        .scenario
        .as_deref()
        .map(load_custom_scenario)
        .transpose()?;
    let cluster = arguments
        .cluster
        .as_deref()
        .map(input::scenario)
        .transpose()?;
    if let Some(unused) = cluster
        .as_ref()
        .map(unused_settings)
        .filter(|text| !text.is_empty())
    {
        warning(&format!(
            "--cluster does not use the file's {}; use --scenario to run the file as it is",
            unused.join(", ")
        ));
    }
    if custom
        .as_ref()
        .is_some_and(|scenario| !scenario.expectations.is_empty())
    {
        warning("the scenario's expectations are not checked");
    }
    if custom.as_ref().is_some_and(has_spare_servers) {
        warning(
            "servers that are not Raft members are CRDT replicas too, and can relay updates across a partition",
        );
    }
    let seed = arguments
        .seed
        .or(cluster.as_ref().map(|scenario| scenario.seed));
    let cluster = cluster.map(|scenario| ScenarioWorld::new(Arc::new(scenario), 1));
    let mut exit_code = SUCCESS;
    let named = custom
        .as_ref()
        .and_then(|custom| custom.cluster.application);
    let named = arguments.app.as_deref().or(named);
    let apps = APPS
        .into_iter()
        .filter(|(name, _)| named.is_none_or(|wanted| wanted == *name));
    for (index, (name, app)) in apps.enumerate() {
        let mut scenario = match (&custom, &cluster) {
            (Some(custom), _) => custom.clone(),
            (_, Some(world)) => app
                .adapt_to(world)
                .ok_or("--cluster: at least three voters are needed to partition off a minority")?,
            _ => Scenario::parse(app.scenario_text()).map_err(|error| error.to_string())?,
        };
        let seed = seed.unwrap_or(scenario.seed);
        (scenario.seed, scenario.cluster.application) = (seed, Some(name));
        let run = Run::new(Arc::new(scenario), seed);
        if index > 0 && !arguments.json {
            print("\n")?;
        }
        if arguments.print_scenario {
            print_data(&run.scenario().to_string())?;
            continue;
        }
        let comparison = compare(app, run.fork());
        if arguments.compare_sync {
            compare_sync(app, &run, arguments.json)?;
        } else if arguments.json {
            print_data(&format!("{}\n", as_json(&comparison)))?;
        } else {
            print(&text(&comparison))?;
        }
        let raft = &comparison.histories[0];
        if raft.requests.is_empty() {
            error(&format!(
                "{name}: nothing was measured, because no client sent a write"
            ));
            exit_code = FAILURE;
        } else if unanswered(raft) == raft.requests.len() && !arguments.compare_sync {
            error(&format!(
                "{name}: nothing was compared, because Raft answered no request"
            ));
            exit_code = FAILURE;
        }
    }
    Ok(exit_code)
}

fn has_spare_servers(scenario: &Scenario) -> bool {
    let members = scenario.cluster.members.as_ref();
    members.is_some_and(|members| {
        ((members.voters.len() + members.learners.len()) as u64) < scenario.cluster.servers
    })
}

/// Names the parts of a `--cluster` file that the built-in workload replaces or leaves out.
fn unused_settings(scenario: &Scenario) -> Vec<&'static str> {
    let (cluster, options) = (&scenario.cluster, &scenario.cluster.options);
    let members = cluster.members.as_ref();
    let parts = [
        (
            members.is_some_and(|members| (members.voters.len() as u64) < cluster.servers),
            "non-voting servers",
        ),
        (
            members.is_some_and(|members| members.quorums.is_some()),
            "quorum sizes",
        ),
        (!options.overrides.is_empty(), "per-server settings"),
        (!options.rules.disabled().is_empty(), "disabled rules"),
        (!cluster.logs.is_empty(), "initial logs"),
        (!cluster.clients.is_empty(), "clients"),
        (cluster.application.is_some(), "application"),
        (
            Scenario::parse("").is_ok_and(|empty| empty.until != scenario.until),
            "duration",
        ),
        (!scenario.steps.is_empty(), "steps"),
        (!scenario.expectations.is_empty(), "expectations"),
    ];
    let present = parts.into_iter().filter(|(is_present, _)| *is_present);
    present.map(|(_, name)| name).collect()
}

fn unanswered(history: &SystemHistory) -> usize {
    let requests = history.requests.iter();
    requests
        .filter(|request| request.responded_at.is_none())
        .count()
}

/// Prints the cost of each synchronization protocol.
fn compare_sync(app: ExampleApp, run: &Run, json: bool) -> Result<(), String> {
    let mut rows = vec![cells([
        "Protocol",
        "Messages",
        "Bytes",
        "Catch-up (ms)",
        "Max buffered",
    ])];
    for (protocol, comparison) in compare_sync_protocols(app, run) {
        let SyncTraffic {
            messages,
            bytes,
            max_buffered,
        } = comparison.traffic;
        if json {
            let mut line = as_json(&comparison);
            line["sync"] = json!({ "protocol": protocol, "messages": messages, "bytes": bytes, "max_buffered": max_buffered });
            print_data(&format!("{line}\n"))?;
        } else {
            rows.push(vec![
                protocol.to_owned(),
                messages.to_string(),
                bytes.to_string(),
                milliseconds(comparison.reports[1].catch_up_us),
                max_buffered.to_string(),
            ]);
        }
    }
    if json {
        return Ok(());
    }
    print(&format!("Application: {}\n{}", app.name(), table(&rows)))
}

fn milliseconds(us: Option<u64>) -> String {
    us.map_or("-".to_owned(), |us| us.div_ceil(1_000).to_string())
}

fn load_custom_scenario(path: &Path) -> Result<Scenario, String> {
    let scenario = input::scenario(path)?;
    if scenario.cluster.clients.is_empty() {
        return Err(with_help(
            &format!("{} has no clients", input::name(path)),
            "add a client, such as \"client near 1 pause 1s\"",
        ));
    }
    Ok(scenario)
}

fn final_value(value: &DisplayValue) -> String {
    match value {
        DisplayValue::Number(number) => number.to_string(),
        DisplayValue::Money(money) => money.to_string(),
        DisplayValue::Owners(clients) if clients.is_empty() => "none".to_owned(),
        DisplayValue::Owners(clients) => {
            let clients = clients.iter().map(|client| format!("client {}", client.0));
            join(&clients.collect::<Vec<_>>(), ", ")
        }
    }
}

fn requests(counts: RequestCounts) -> String {
    let all = [
        (counts.accepted, "accepted"),
        (counts.rejected, "rejected"),
        (counts.pending, "pending"),
    ];
    let nonzero = all.into_iter().filter(|(count, _)| *count > 0);
    let parts: Vec<String> = nonzero
        .map(|(count, state)| format!("{count} {state}"))
        .collect();
    join(&parts, ", ")
}

/// Formats the results for Raft and for CRDTs side by side.
pub(crate) fn text(comparison: &CrdtComparison) -> String {
    let title = format!("Application: {}", comparison.app.name());
    let mut rows = vec![cells([title.as_str(), "Raft", "CRDT"])];
    for (side, counts) in comparison.counts() {
        let [raft, crdt] = counts.map(requests);
        let label = format!("Requests in partition {}", format_set(&raw_ids(side)));
        rows.push(vec![label, raft, crdt]);
    }
    let unanswered = comparison.histories.each_ref().map(unanswered);
    if unanswered != [0, 0] {
        let [raft, crdt] = unanswered.map(|count| count.to_string());
        rows.push(vec!["Never answered".to_owned(), raft, crdt]);
    }
    let [raft, crdt] = &comparison.reports;
    let mut row = |label: &str, cell: fn(&SystemReport) -> String| {
        rows.push(vec![label.to_owned(), cell(raft), cell(crdt)]);
    };
    if comparison
        .partition
        .as_ref()
        .is_some_and(|partition| partition.until.is_some())
    {
        row("Catch-up after healing (ms)", |run| {
            milliseconds(run.catch_up_us)
        });
    }
    row("Maximum latency (ms)", |run| {
        milliseconds(run.max_latency_us)
    });
    row("Final value", |run| final_value(&run.final_value));
    row("Conflicting requests", |run| {
        run.conflicts.len().to_string()
    });
    row("Application invariant", |run| {
        if run.invariant_holds {
            "holds"
        } else {
            "violated"
        }
        .to_owned()
    });
    row("Replicas converged", |run| yes_or_no(Some(run.converged)));
    row("Linearizable", |run| yes_or_no(run.is_linearizable));
    row("Digest", |run| run.digest.to_string());
    let mut out = table(&rows);
    for conflict in raftworks_labs::crdt::view::conflicts(comparison) {
        let _ = writeln!(out, "{conflict}");
    }
    out
}

fn yes_or_no(value: Option<bool>) -> String {
    match value {
        Some(true) => "yes",
        Some(false) => "no",
        None => "unknown",
    }
    .to_owned()
}

/// Returns the results for Raft and for CRDTs as a JSON object.
pub(crate) fn as_json(comparison: &CrdtComparison) -> Value {
    let system = |index: usize| {
        let (history, report) = (&comparison.histories[index], &comparison.reports[index]);
        let conflict = |request: &usize| {
            let request = &history.requests[*request];
            json!({
                "client": request.input.client.0,
                "request": request.input.sequence,
                "server": request.server.0,
                "time_us": request.sent_at.0,
            })
        };
        let conflicts: Vec<Value> = report.conflicts.iter().map(conflict).collect();
        json!({
            "linearizable": report.is_linearizable,
            "unanswered": unanswered(history),
            "converged": report.converged,
            "catch_up_us": report.catch_up_us,
            "invariant_holds": report.invariant_holds,
            "conflicts": conflicts,
            "undone": report.undone.iter().map(conflict).collect::<Vec<_>>(),
            "max_latency_us": report.max_latency_us,
            "digest": report.digest.to_string(),
            "final_value": match &report.final_value {
                DisplayValue::Number(number) => json!(number),
                DisplayValue::Money(money) => json!(money),
                DisplayValue::Owners(clients) => clients.iter().map(|client| client.0).collect(),
            },
        })
    };
    let count = |counts: RequestCounts| {
        json!({
            "accepted": counts.accepted,
            "rejected": counts.rejected,
            "pending": counts.pending,
            "rejected_later": counts.rejected_later,
        })
    };
    let side = |(servers, [raft, crdt]): (&[ServerId], [RequestCounts; 2])| json!({ "servers": raw_ids(servers), "raft": count(raft), "crdt": count(crdt) });
    json!({
        "application": comparison.app.name(),
        "requests": comparison.histories[0].requests.len(),
        "partition_us": comparison.partition.as_ref().map(|partition| [Some(partition.from.0), partition.until.map(|at| at.0)]),
        "sides": comparison.counts().into_iter().map(side).collect::<Vec<_>>(),
        "raft": system(0),
        "crdt": system(1),
    })
}
