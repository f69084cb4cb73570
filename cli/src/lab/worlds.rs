//! `raftworks lab worlds`: does an application need Raft?

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::PossibleValuesParser;
use raftworks_labs::worlds::{
    APPS, App, Counts, Outcome, Shown, Traffic, Verdicts, play, play_each_way,
};
use raftworks_sim::{Run, Scenario, ServerId, World};
use serde_json::{Value, json};

use super::{list, numbers};
use crate::exit::{GOOD, say};
use crate::input;

/// What to run in both worlds.
#[derive(Args)]
pub(crate) struct WorldsArguments {
    /// The application; without it, all of them.
    #[arg(value_parser = PossibleValuesParser::new(APPS.map(|it| it.0)))]
    app: Option<String>,
    /// Your own cluster, faults and clients, in the place of those that belong to the
    /// application (see docs/scenarios.md).
    #[arg(long, value_name = "FILE")]
    scenario: Option<PathBuf>,
    /// Only the servers, links, disks, timeouts and options of this scenario.
    #[arg(long, value_name = "FILE", conflicts_with = "scenario")]
    cluster: Option<PathBuf>,
    /// Compare four ways to keep replicas equal, in bytes and in time.
    #[arg(long)]
    sync: bool,
    /// Print the scenario, to run, change or embed.
    #[arg(long, requires = "app", conflicts_with_all = ["sync", "json"])]
    print: bool,
    /// Another seed than the scenario's.
    #[arg(long)]
    seed: Option<u64>,
    /// Print a line of JSON for each application.
    #[arg(long)]
    json: bool,
}

/// Runs the command.
pub(super) fn run(arguments: &WorldsArguments) -> Result<u8, String> {
    let own = arguments
        .scenario
        .as_deref()
        .map(own_scenario)
        .transpose()?;
    let cluster = arguments
        .cluster
        .as_deref()
        .map(input::scenario)
        .transpose()?;
    let cluster = cluster.map(|it| World::new(Arc::new(it), 1));
    let named = own.as_ref().and_then(|own| own.cluster.application);
    let named = arguments.app.as_deref().or(named);
    let apps = APPS
        .into_iter()
        .filter(|(name, _)| named.is_none_or(|it| it == *name));
    for (place, (name, app)) in apps.enumerate() {
        let mut scenario = match (&own, &cluster) {
            (Some(own), _) => own.clone(),
            (_, Some(world)) => app.on(world).ok_or(
                "--cluster: expected three voters or more, so that a minority can be cut off",
            )?,
            _ => Scenario::parse(app.text()).map_err(|error| error.to_string())?,
        };
        let seed = arguments.seed.unwrap_or(scenario.seed);
        (scenario.seed, scenario.cluster.application) = (seed, Some(name));
        let run = Run::new(Arc::new(scenario), seed);
        let space = if place > 0 && !arguments.json {
            "\n"
        } else {
            ""
        };
        let told = if arguments.print {
            run.scenario().to_string()
        } else if arguments.sync {
            each_way(app, &run, arguments.json)
        } else if arguments.json {
            format!("{}\n", as_json(&play(app, run)))
        } else {
            text(&play(app, run))
        };
        say(&[space, &told].concat())?;
    }
    Ok(GOOD)
}

/// What each way of keeping replicas equal costs.
fn each_way(app: App, run: &Run, is_json: bool) -> String {
    let mut out = String::new();
    if !is_json {
        let _ = writeln!(
            out,
            "{:<16}messages     bytes  caught up in  most waiting",
            app.name()
        );
    }
    for (way, outcome) in play_each_way(app, run) {
        let Traffic {
            messages,
            bytes,
            most_waiting,
        } = outcome.traffic;
        let _ = if is_json {
            let mut line = as_json(&outcome);
            line["sync"] = json!({ "by": way, "messages": messages, "bytes": bytes, "most_waiting": most_waiting });
            writeln!(out, "{line}")
        } else {
            let after = milliseconds(outcome.verdicts[1].agreed_after_us);
            writeln!(
                out,
                "  {way:<14}{messages:>8}{bytes:>10}{after:>14}{most_waiting:>14}"
            )
        };
    }
    out
}

fn milliseconds(us: Option<u64>) -> String {
    us.map_or("-".to_owned(), |us| format!("{} ms", us.div_ceil(1_000)))
}

fn own_scenario(path: &Path) -> Result<Scenario, String> {
    let scenario = input::scenario(path)?;
    if scenario.cluster.clients.is_empty() {
        let path = path.display();
        return Err(format!(
            "{path}: expected clients, such as \u{201c}client near 1 pause 1s\u{201d}: nobody asks for anything"
        ));
    }
    Ok(scenario)
}

fn shown(shown: &Shown) -> String {
    match shown {
        Shown::Number(number) => number.to_string(),
        Shown::Money(money) => money.to_string(),
        Shown::Of(clients) if clients.is_empty() => "nobody's".to_owned(),
        Shown::Of(clients) => {
            let clients: Vec<u32> = clients.iter().map(|client| client.0).collect();
            format!("client {}'s", list(&clients, " and "))
        }
    }
}

/// What is true of both worlds, line by line.
pub(crate) fn text(outcome: &Outcome) -> String {
    let name = outcome.app.name();
    let mut out = format!("{name:<32}{:<20}without\n", "with Raft");
    let mut line = |what: &str, [raft, crdt]: [String; 2]| {
        let _ = writeln!(out, "  {what:<30}{raft:<18}  {crdt}");
    };
    for (side, counts) in outcome.counts() {
        let told = |it: Counts| {
            let mut parts = Vec::new();
            for (count, what) in [
                (it.accepted, "done"),
                (it.refused, "refused"),
                (it.waiting, "waiting"),
            ] {
                if count > 0 {
                    parts.push(format!("{count} {what}"));
                }
            }
            list(&parts, ", ")
        };
        let side = format!("while cut off, at {}", list(&numbers(side), " "));
        line(&side, counts.map(told));
    }
    let verdicts = &outcome.verdicts;
    let each = |say: fn(&Verdicts) -> String| [say(&verdicts[0]), say(&verdicts[1])];
    if outcome.cut.as_ref().is_some_and(|cut| cut.until.is_some()) {
        line(
            "caught up after the cut in",
            each(|it| milliseconds(it.agreed_after_us)),
        );
    }
    line("slowest answer", each(|it| milliseconds(it.slowest_us)));
    line("in the end", each(|it| shown(&it.shows)));
    line("to be put right", each(|it| it.conflicts.len().to_string()));
    line(
        "the application's rule",
        each(|it| if it.rule_held { "held" } else { "broken" }.to_owned()),
    );
    line(
        "all servers equal",
        each(|it| yes_or_no(Some(it.converged))),
    );
    line("linearizable", each(|it| yes_or_no(it.is_linearizable)));
    line("digest", each(|it| it.digest.to_string()));
    for conflict in raftworks_view::worlds::conflicts(outcome) {
        let _ = writeln!(out, "  {conflict}");
    }
    out
}

fn yes_or_no(answer: Option<bool>) -> String {
    match answer {
        Some(true) => "yes",
        Some(false) => "no",
        None => "unknown",
    }
    .to_owned()
}

pub(crate) fn as_json(outcome: &Outcome) -> Value {
    let world = |place: usize| {
        let (course, verdicts) = (&outcome.courses[place], &outcome.verdicts[place]);
        let conflict = |request: &usize| {
            let request = &course.requests[*request];
            json!({
                "client": request.wish.client.0,
                "request": request.wish.number,
                "server": request.near.0,
                "asked_us": request.at.0,
            })
        };
        let conflicts: Vec<Value> = verdicts.conflicts.iter().map(conflict).collect();
        json!({
            "linearizable": verdicts.is_linearizable,
            "converged": verdicts.converged,
            "agreed_after_us": verdicts.agreed_after_us,
            "rule_held": verdicts.rule_held,
            "conflicts": conflicts,
            "undone": verdicts.undone.iter().map(conflict).collect::<Vec<_>>(),
            "slowest_us": verdicts.slowest_us,
            "digest": verdicts.digest.to_string(),
            "shows": match &verdicts.shows {
                Shown::Number(number) => json!(number),
                Shown::Money(money) => json!(money),
                Shown::Of(clients) => clients.iter().map(|client| client.0).collect(),
            },
        })
    };
    let count = |it: Counts| json!({ "accepted": it.accepted, "refused": it.refused, "waiting": it.waiting, "refused_late": it.refused_late });
    let side = |(servers, [raft, crdt]): (&[ServerId], [Counts; 2])| json!({ "servers": numbers(servers), "raft": count(raft), "crdt": count(crdt) });
    json!({
        "application": outcome.app.name(),
        "requests": outcome.courses[0].requests.len(),
        "cut_us": outcome.cut.as_ref().map(|cut| [Some(cut.from.0), cut.until.map(|at| at.0)]),
        "sides": outcome.counts().into_iter().map(side).collect::<Vec<_>>(),
        "raft": world(0),
        "crdt": world(1),
    })
}
