//! The `raftworks attack` command, which runs each attack against each level of message protection.

use std::fmt::Write as _;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::PossibleValuesParser;
use raftworks_labs::security;
use raftworks_labs::security::view::{
    Attacker, Evidence, Score, THREATS, Threat, Trial, claim, follow, missing, protect, score,
    try_out_from, view,
};
use raftworks_sim::{PROTECTIONS, Property, Protection, Run, Scenario, Time};
use raftworks_view::words;
use serde_json::{Value, json};

use super::count;
use super::table::{cell, cells, table};
use crate::diagnostic::with_help;
use crate::exit::{SUCCESS, print, print_data, verdict, warning};
use crate::{input, moment};

/// Maximum number of bytes read from an evidence file.
const MOST_BYTES: u64 = 1 << 20;

/// Arguments of `raftworks attack`.
#[derive(Args)]
pub(crate) struct ThreatsArguments {
    /// Attack to run [default: all]
    #[arg(value_parser = PossibleValuesParser::new(THREATS.iter().map(|it| it.name())))]
    attack: Option<String>,
    /// Report only this level of message protection
    #[arg(long, value_name = "LEVEL", value_parser = input::protection())]
    protection: Option<Protection>,
    /// Override the scenario's seed
    #[arg(long)]
    seed: Option<u64>,
    /// Print the results as JSON, one line per attack and protection level
    #[arg(long, conflicts_with_all = ["print_scenario", "evidence"])]
    json: bool,
    /// Print the attack's scenario instead of running it
    #[arg(long, requires = "attack", conflicts_with = "evidence")]
    print_scenario: bool,
    /// Run a custom attack from a scenario file
    #[arg(long, value_name = "FILE", conflicts_with = "attack")]
    scenario: Option<PathBuf>,
    /// Attack the cluster described in a scenario file
    #[arg(long, value_name = "FILE", conflicts_with = "scenario")]
    cluster: Option<PathBuf>,
    /// Time at which the attack starts [default: the end of the scenario]
    #[arg(long, value_name = "TIME", requires = "cluster")]
    at: Option<String>,
    /// Measure the recall and precision of intrusion alerts, with N seeds per attack
    #[arg(long, value_name = "N", conflicts_with_all = ["attack", "protection", "seed", "scenario", "cluster", "print_scenario", "evidence"],
        value_parser = clap::value_parser!(u64).range(1..=10_000))]
    alerts: Option<u64>,
    /// Save two signed messages that prove a server equivocated
    #[arg(long, value_name = "FILE")]
    evidence: Option<PathBuf>,
    /// Verify an evidence file, and fail if it does not prove equivocation
    #[arg(long, value_name = "FILE", exclusive = true)]
    verify: Option<PathBuf>,
}

/// One attack's scenarios and results, indexed by protection level.
struct Row {
    /// `None` for a custom attack.
    threat: Option<Threat>,
    scenarios: Vec<Arc<Scenario>>,
    trials: Vec<Trial>,
}

/// Runs the command.
pub(crate) fn run(arguments: &ThreatsArguments) -> Result<u8, String> {
    if let Some(path) = &arguments.verify {
        return verify(path);
    }
    if let Some(seeds) = arguments.alerts {
        let (runs, scores) = score(seeds);
        print(&alerts(runs, &scores, arguments.json))?;
        return Ok(SUCCESS);
    }
    let levels = PROTECTIONS.into_iter();
    let levels = levels.filter(|level| arguments.protection.is_none_or(|wanted| wanted == *level));
    let levels: Vec<Protection> = levels.collect();
    let cluster = cluster(arguments)?;
    let scenarios = match &cluster {
        Some((run, begins)) => on_cluster(arguments, run, *begins)?,
        None => scenarios(arguments)?,
    };
    if let [(_, scenarios)] = &scenarios[..] {
        // Evidence needs signatures, so it comes from the strongest level.
        let [weakest, strongest] = [levels.first(), levels.last()].map(|level| {
            let place = level.copied().unwrap_or_default() as usize;
            &scenarios[place]
        });
        if let Some(path) = &arguments.evidence {
            return evidence(strongest, path);
        }
        if arguments.print_scenario {
            print_data(&weakest.to_string())?;
            return Ok(SUCCESS);
        }
    } else if arguments.evidence.is_some() {
        return Err(with_help(
            "--evidence needs a single attack",
            "name an attack, or use --scenario FILE",
        ));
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
            for level in &levels {
                print(&format!("{}\n", as_json(row, *level)))?;
            }
        }
        return Ok(SUCCESS);
    }
    match &rows[..] {
        [row] => print(&details(row, &levels))?,
        _ => print(&matrix(&rows, &levels))?,
    }
    Ok(SUCCESS)
}

/// An attack (`None` if it is custom) and its scenario for each protection level.
type Protected = (Option<Threat>, Vec<Arc<Scenario>>);

/// Runs the `--cluster` scenario, if there is one, up to the start of the attack.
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

/// Adapts the selected attacks to a cluster. When all attacks are selected, those that do not
/// apply are skipped with a warning.
fn on_cluster(
    arguments: &ThreatsArguments,
    run: &Run,
    begins: Time,
) -> Result<Vec<Protected>, String> {
    let mut all = Vec::new();
    for threat in wanted(arguments) {
        let protected = PROTECTIONS.map(|level| threat.here(run, begins, level).map(Arc::new));
        match protected.into_iter().collect() {
            Ok(protected) => all.push((Some(threat), protected)),
            Err(it) if arguments.attack.is_some() => return Err(missing(it)),
            Err(it) => warning(&format!("skipping {}: {}", threat.name(), missing(it))),
        }
    }
    Ok(all)
}

fn wanted(arguments: &ThreatsArguments) -> impl Iterator<Item = Threat> {
    let named = arguments.attack.as_deref();
    let all = THREATS.iter().copied();
    all.filter(move |threat| named.is_none_or(|name| name == threat.name()))
}

/// Returns the scenarios of the selected attacks.
fn scenarios(arguments: &ThreatsArguments) -> Result<Vec<Protected>, String> {
    let against_all = |mut scenario: Scenario| {
        scenario.seed = arguments.seed.unwrap_or(scenario.seed);
        let protected = PROTECTIONS.map(|level| protect(&scenario, level));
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

/// Formats the outcome of every attack at every protection level.
fn matrix(rows: &[Row], levels: &[Protection]) -> String {
    let mut lines = Vec::new();
    let mut previous = None;
    for row in rows {
        let Some(threat) = row.threat else { continue };
        let attacker = threat.attacker();
        if previous != Some(attacker) {
            let name = match attacker {
                Attacker::Stranger => raftworks_labs::t!("security-stranger"),
                Attacker::Insider => raftworks_labs::t!("security-insider"),
            };
            let headings = levels
                .iter()
                .map(|level| security::words::protection_name(*level));
            lines.extend(previous.map(|_| Vec::new()));
            lines.push(cells([name].into_iter().chain(headings)));
            previous = Some(attacker);
        }
        let outcome =
            |level: &Protection| security::words::outcome_name(row.trials[*level as usize].outcome);
        let name = format!("  {}", threat.name());
        lines.push(cells(
            [name.as_str()]
                .into_iter()
                .chain(levels.iter().map(outcome)),
        ));
    }
    format!(
        "{}\n{}\n",
        table(&lines),
        raftworks_labs::t!("security-lesson")
    )
}

/// Formats one attack, with the reason for its outcome at each protection level.
fn details(row: &Row, levels: &[Protection]) -> String {
    let mut out = String::new();
    let scenario = &row.scenarios[0];
    let texts = [&scenario.title, &scenario.about].into_iter();
    for text in texts.filter(|text| !text.is_empty()) {
        let _ = writeln!(out, "{text}");
    }
    let mut lines = vec![cells(["Protection", "Outcome", "Reason"])];
    for level in levels {
        let trial = &row.trials[*level as usize];
        let view = row
            .threat
            .and_then(|threat| view(threat, *level, &row.trials));
        let reason = match (&view, trial.violated) {
            (Some(view), _) => view.why.to_owned(),
            (None, Some(property)) => format!("{} is violated.", property.name()),
            (None, None) => match trial.refused.iter().sum::<u64>() {
                0 => String::new(),
                rejected => format!("{} rejected.", count(rejected, "message")),
            },
        };
        let (level, outcome) = (
            security::words::protection_name(*level),
            security::words::outcome_name(trial.outcome),
        );
        lines.push(cells([level, outcome, reason.as_str()]));
    }
    format!("{out}\n{}", table(&lines))
}

fn as_json(row: &Row, protection: Protection) -> Value {
    let trial = &row.trials[protection as usize];
    let [forged, replayed, expired, rate_limited] = trial.refused;
    let equivocators = trial.proofs.iter().map(|proof| proof.culprit.0);
    json!({
        "attack": row.threat.map(Threat::name),
        "protection": protection.name(),
        "outcome": trial.outcome.name(),
        "expected": row.threat.map(|threat| threat.expected()[protection as usize].name()),
        "violated": trial.violated.map(Property::key),
        "rejected": { "forged": forged, "replayed": replayed, "expired": expired, "rate_limited": rate_limited },
        "commands_read": trial.commands_read,
        "equivocators": equivocators.collect::<Vec<_>>(),
        "digest": trial.digest.to_string(),
    })
}

/// Formats the recall and precision of each alert.
fn alerts(runs: u64, scores: &[Score], as_json: bool) -> String {
    if as_json {
        let lines = scores.iter().map(|score| {
            let line = json!({
                "alert": score.alarm.name(),
                "runs": runs,
                "true_positives": score.noticed,
                "false_positives": score.false_alarms,
                "median_delay_us": score.median_us,
            });
            format!("{line}\n")
        });
        return lines.collect();
    }
    let percent = |part: u64, whole: u64| match whole {
        0 => words::NO_VALUE.to_owned(),
        _ => format!("{}%", (100 * part + whole / 2) / whole),
    };
    let delay = format!("{} (ms)", raftworks_labs::t!("security-delay"));
    let mut rows = vec![cells([
        raftworks_labs::t!("security-alarm"),
        raftworks_labs::t!("security-recall"),
        raftworks_labs::t!("security-precision"),
        delay.as_str(),
    ])];
    rows.extend(scores.iter().map(|score| {
        vec![
            security::words::alarm_name(score.alarm).to_owned(),
            percent(score.noticed, runs),
            percent(score.noticed, score.noticed + score.false_alarms),
            cell(score.median_us.map_or(f64::NAN, |us| us as f64 / 1_000.0)),
        ]
    }));
    format!(
        "{}\n\n{}",
        raftworks_labs::t!("security-alarmed", runs),
        table(&rows)
    )
}

fn evidence(scenario: &Arc<Scenario>, path: &Path) -> Result<u8, String> {
    let (world, wire) = follow(scenario, scenario.seed);
    let proof = world.proofs().first();
    let Some(evidence) = proof.and_then(|proof| wire.evidence(proof)) else {
        return Err("no evidence to save: no server signed two conflicting messages".to_owned());
    };
    let written = std::fs::write(path, evidence.to_json());
    written.map_err(|error| input::cannot("write", path, &error))?;
    let (server, file) = (evidence.server, path.display());
    print(&format!(
        "Saved evidence against server {server} to {file}\n"
    ))?;
    Ok(SUCCESS)
}

fn verify(path: &Path) -> Result<u8, String> {
    let mut text = String::new();
    let read = File::open(path).and_then(|file| file.take(MOST_BYTES).read_to_string(&mut text));
    read.map_err(|error| input::cannot("read", path, &error))?;
    let evidence: Evidence = serde_json::from_str(&text)
        .map_err(|error| format!("{} is not an evidence file: {error}", path.display()))?;
    match evidence.check() {
        Ok(claims) => {
            let (server, key) = (evidence.server, &evidence.public_key);
            let [first, second] = claims.each_ref().map(claim);
            print(&format!(
                "Public key: {key}\nSigned as server {server}:\n  {first}\n  {second}\n"
            ))?;
            verdict(
                true,
                "the owner of this key signed two conflicting messages",
            )
        }
        Err(error) => verdict(false, &format!("the evidence is invalid: {error}")),
    }
}
