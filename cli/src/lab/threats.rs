//! `raftworks lab threats`: who can harm a cluster, and what protects it?

use std::fmt::Write as _;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::PossibleValuesParser;
use raftworks_sim::{PROTECTIONS, Property, Protection, Run, Scenario, Time};
use raftworks_view::threats::{
    Attacker, Evidence, Score, THREATS, Threat, Trial, claim, follow, missing, protect, score,
    try_out_from, view,
};
use raftworks_view::words;
use serde_json::{Value, json};

use crate::exit::{GOOD, NOT_SO, complain, say};
use crate::{input, moment};

/// More than any evidence has.
const MOST_BYTES: u64 = 1 << 20;

/// What to try.
#[derive(Args)]
pub(crate) struct ThreatsArguments {
    /// The attack; without it, all of them.
    #[arg(value_parser = PossibleValuesParser::new(THREATS.iter().map(|it| it.name())))]
    attack: Option<String>,
    /// How messages are protected; without it, in all ways.
    #[arg(long, value_name = "HOW", value_parser = input::protection())]
    protection: Option<Protection>,
    /// Another seed than the scenario's.
    #[arg(long)]
    seed: Option<u64>,
    /// Print a line of JSON for each attack and protection.
    #[arg(long, conflicts_with_all = ["print", "evidence"])]
    json: bool,
    /// Print the scenario of the attack, to run, share or change it.
    #[arg(long, requires = "attack", conflicts_with = "evidence")]
    print: bool,
    /// An attack of your own (see docs/threats.md), in the place of those that are known.
    #[arg(long, value_name = "FILE", conflicts_with = "attack")]
    scenario: Option<PathBuf>,
    /// Attack the cluster of this scenario, with its servers and members.
    #[arg(long, value_name = "FILE", conflicts_with = "scenario")]
    cluster: Option<PathBuf>,
    /// When; without it, at the scenario's end.
    #[arg(long, value_name = "TIME", requires = "cluster")]
    at: Option<String>,
    /// Say what notices attacks, and how often it is wrong, over so many seeds of each.
    #[arg(long, value_name = "SEEDS", conflicts_with_all = ["attack", "protection", "seed", "scenario", "cluster", "print", "evidence"],
        value_parser = clap::value_parser!(u64).range(1..=10_000))]
    alarms: Option<u64>,
    /// Save the two signed messages that convict a server, for everybody to check.
    #[arg(long, value_name = "FILE")]
    evidence: Option<PathBuf>,
    /// Check evidence from this file: exit code 1 if it convicts nobody.
    #[arg(long, value_name = "FILE", exclusive = true)]
    check: Option<PathBuf>,
}

/// An attack against each protection, and what came of it.
struct Row {
    /// None for the reader's own.
    threat: Option<Threat>,
    scenarios: Vec<Arc<Scenario>>,
    trials: Vec<Trial>,
}

/// Runs the command.
pub(super) fn run(arguments: &ThreatsArguments) -> Result<u8, String> {
    if let Some(path) = &arguments.check {
        return check(path);
    }
    if let Some(seeds) = arguments.alarms {
        let (runs, scores) = score(seeds);
        say(&alarms(runs, &scores, arguments.json))?;
        return Ok(GOOD);
    }
    let ways = PROTECTIONS.into_iter();
    let ways = ways.filter(|way| arguments.protection.is_none_or(|wanted| wanted == *way));
    let ways: Vec<Protection> = ways.collect();
    let cluster = cluster(arguments)?;
    let scenarios = match &cluster {
        Some((run, begins)) => on_cluster(arguments, run, *begins)?,
        None => scenarios(arguments)?,
    };
    if let [(_, scenarios)] = &scenarios[..] {
        // Without protection, nothing is signed.
        let [weakest, strongest] = [ways.first(), ways.last()].map(|way| {
            let place = way.copied().unwrap_or_default() as usize;
            &scenarios[place]
        });
        if let Some(path) = &arguments.evidence {
            return evidence(strongest, path);
        }
        if arguments.print {
            say(&weakest.to_string())?;
            return Ok(GOOD);
        }
    } else if arguments.evidence.is_some() {
        return Err("expected an attack, or --scenario FILE: evidence is about one".to_owned());
    }
    let begins = cluster.map_or(Time(0), |(_, begins)| begins);
    let try_out = |it: &Arc<Scenario>| try_out_from(it, it.seed, begins);
    let rows = scenarios.into_iter().map(|(threat, scenarios)| Row {
        threat,
        trials: scenarios.iter().map(try_out).collect(),
        scenarios,
    });
    let rows: Vec<Row> = rows.collect();
    if arguments.json {
        for row in &rows {
            for way in &ways {
                say(&format!("{}\n", as_json(row, *way)))?;
            }
        }
        return Ok(GOOD);
    }
    match &rows[..] {
        [row] => say(&one(row, &ways))?,
        _ => say(&table(&rows, &ways))?,
    }
    Ok(GOOD)
}

/// An attack, if it is a known one, against all protections.
type Protected = (Option<Threat>, Vec<Arc<Scenario>>);

/// The cluster that is to be attacked, if it is somebody's own, and when.
fn cluster(arguments: &ThreatsArguments) -> Result<Option<(Run, Time)>, String> {
    let Some(path) = &arguments.cluster else {
        return Ok(None);
    };
    let scenario = Arc::new(input::scenario(path)?);
    let seed = arguments.seed.unwrap_or(scenario.seed);
    let mut run = Run::new(Arc::clone(&scenario), seed);
    let begins = match &arguments.at {
        Some(words) => moment::within(&mut run, scenario.until, "at", words)?,
        None => scenario.until,
    };
    run.seek_time(begins);
    Ok(Some((run, begins)))
}

/// The attacks that were asked for, on this cluster. Of several, those are left out that need
/// another one.
fn on_cluster(
    arguments: &ThreatsArguments,
    run: &Run,
    begins: Time,
) -> Result<Vec<Protected>, String> {
    let mut all = Vec::new();
    for threat in wanted(arguments) {
        let protected = PROTECTIONS.map(|way| threat.here(run, begins, way).map(Arc::new));
        match protected.into_iter().collect() {
            Ok(protected) => all.push((Some(threat), protected)),
            Err(it) if arguments.attack.is_some() => return Err(missing(it)),
            Err(it) => complain(&format!("{}: {}", threat.name(), missing(it))),
        }
    }
    Ok(all)
}

fn wanted(arguments: &ThreatsArguments) -> impl Iterator<Item = Threat> {
    let named = arguments.attack.as_deref();
    let all = THREATS.iter().copied();
    all.filter(move |threat| named.is_none_or(|name| name == threat.name()))
}

/// The attacks that were asked for, each against all protections.
fn scenarios(arguments: &ThreatsArguments) -> Result<Vec<Protected>, String> {
    let against_all = |mut scenario: Scenario| {
        scenario.seed = arguments.seed.unwrap_or(scenario.seed);
        let protected = PROTECTIONS.map(|way| protect(&scenario, way));
        protected.to_vec()
    };
    if let Some(path) = &arguments.scenario {
        return Ok(vec![(None, against_all(input::scenario(path)?))]);
    }
    let each = wanted(arguments).map(|threat| {
        let scenario = threat.scenario(Protection::Nothing);
        let scenario = scenario.map_err(|error| error.to_string())?;
        Ok((Some(threat), against_all((*scenario).clone())))
    });
    each.collect()
}

/// All attacks against all protections.
fn table(rows: &[Row], ways: &[Protection]) -> String {
    let words = words::threats();
    let line = |name: &str, cells: Vec<&str>| {
        let cells = cells.into_iter().map(|cell| format!("{cell:<11}"));
        let cells: Vec<String> = cells.collect();
        let line = format!("{name:<36}{}", cells.concat());
        line.trim_end().to_owned()
    };
    let heads = ways.iter().map(|way| words.protections.of(*way));
    let mut lines = vec![line("", heads.collect())];
    let mut last = None;
    for row in rows {
        let Some(threat) = row.threat else { continue };
        let attacker = threat.attacker();
        if last.replace(attacker) != Some(attacker) {
            let who = match attacker {
                Attacker::Stranger => words.stranger,
                Attacker::Insider => words.insider,
            };
            lines.push(format!("\n{who}"));
        }
        let outcome = |way: &Protection| words.outcomes.of(row.trials[*way as usize].outcome);
        let name = format!("  {}", words.names.of(threat));
        lines.push(line(&name, ways.iter().map(outcome).collect()));
    }
    lines.join("\n") + "\n\n" + words.lesson + "\n"
}

/// One attack, and why it ends as it does.
fn one(row: &Row, ways: &[Protection]) -> String {
    let words = words::threats();
    let mut out = String::new();
    for (place, way) in ways.iter().enumerate() {
        let trial = &row.trials[*way as usize];
        let view = row
            .threat
            .and_then(|threat| view(threat, *way, &row.trials));
        if place == 0 {
            let scenario = &row.scenarios[0];
            let texts = [&scenario.title, &scenario.about].into_iter();
            for text in texts.filter(|text| !text.is_empty()) {
                let _ = writeln!(out, "{text}");
            }
            out.push('\n');
        }
        let why = match (&view, trial.violated) {
            (Some(view), _) => view.why.to_owned(),
            (None, Some(property)) => format!("violates {}", property.name()),
            (None, None) => match trial.refused.iter().sum::<u64>() {
                0 => String::new(),
                refused => format!("{refused} messages refused"),
            },
        };
        let (way, outcome) = (words.protections.of(*way), words.outcomes.of(trial.outcome));
        let line = format!("{way:<11}{outcome:<11}{why}");
        let _ = writeln!(out, "{}", line.trim_end());
    }
    out
}

fn as_json(row: &Row, protection: Protection) -> Value {
    let trial = &row.trials[protection as usize];
    let [forged, repeated, too_old, too_many] = trial.refused;
    let convicted = trial.proofs.iter().map(|proof| proof.culprit.0);
    json!({
        "attack": row.threat.map(Threat::name),
        "protection": protection.name(),
        "outcome": trial.outcome.name(),
        "expected": row.threat.map(|threat| threat.expected()[protection as usize].name()),
        "violated": trial.violated.map(Property::key),
        "refused": { "forged": forged, "repeated": repeated, "too_old": too_old, "too_many": too_many },
        "commands_read": trial.commands_read,
        "convicted": convicted.collect::<Vec<_>>(),
        "digest": trial.digest.to_string(),
    })
}

/// How many attacks each alarm notices, and how many of its alarms are about one.
fn alarms(runs: u64, scores: &[Score], as_json: bool) -> String {
    if as_json {
        let lines = scores.iter().map(|score| {
            let line = json!({
                "alarm": score.alarm.name(),
                "runs": runs,
                "noticed": score.noticed,
                "false_alarms": score.false_alarms,
                "median_us": score.median_us,
            });
            format!("{line}\n")
        });
        return lines.collect();
    }
    let words = words::threats();
    let line = |[alarm, notices, right, after]: [&str; 4]| {
        let line = format!("{alarm:<32}{notices:<11}{right:<11}{after}");
        format!("{}\n", line.trim_end())
    };
    let percent = |part: u64, whole: u64| match whole {
        0 => String::new(),
        _ => format!("{} %", (100 * part + whole / 2) / whole),
    };
    let mut out = format!(
        "{}\n\n{}",
        words.alarmed.with([&runs]),
        line([words.alarm, words.recall, words.precision, words.delay])
    );
    for score in scores {
        let (noticed, all) = (score.noticed, score.noticed + score.false_alarms);
        let after = score.median_us.map(words::span).unwrap_or_default();
        let name = words.alarms.of(score.alarm);
        out += &line([
            name,
            &percent(noticed, runs),
            &percent(noticed, all),
            &after,
        ]);
    }
    out
}

fn evidence(scenario: &Arc<Scenario>, path: &Path) -> Result<u8, String> {
    let (world, wire) = follow(scenario, scenario.seed);
    let proof = world.proofs().first();
    let Some(evidence) = proof.and_then(|proof| wire.evidence(proof)) else {
        return Err("nobody signed two messages that contradict each other".to_owned());
    };
    let shown = path.display();
    std::fs::write(path, evidence.to_json()).map_err(|error| format!("{shown}: {error}"))?;
    say(&format!("{shown} convicts server {}\n", evidence.server))?;
    Ok(GOOD)
}

fn check(path: &Path) -> Result<u8, String> {
    let shown = path.display();
    let mut text = String::new();
    let read = File::open(path).and_then(|file| file.take(MOST_BYTES).read_to_string(&mut text));
    read.map_err(|error| format!("{shown}: {error}"))?;
    let evidence: Evidence =
        serde_json::from_str(&text).map_err(|error| format!("{shown}: {error}"))?;
    match evidence.check() {
        Ok([first, second]) => {
            let (server, key) = (evidence.server, evidence.public_key);
            let [first, second] = [claim(&first), claim(&second)];
            say(&format!(
                "The owner of the key {key} (server {server}, it says) signed both:\n  {first}\n  {second}\n"
            ))?;
            Ok(GOOD)
        }
        Err(error) => {
            say(&format!("{shown} convicts nobody: {error}\n"))?;
            Ok(NOT_SO)
        }
    }
}
