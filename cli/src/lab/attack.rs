//! The `raftworks attack` command, which simulates network attacks on a cluster and reports their
//! outcome at each level of transport security.

use std::fmt::Write as _;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::PossibleValuesParser;
use raftworks_labs::security;
use raftworks_labs::security::view::{
    AlertScore, AttackResult, Attacker, Evidence, THREATS, Threat, describe_claim,
    describe_precondition, run_attack_from, run_with_crypto, score_alerts, view, with_protection,
};
use raftworks_sim::{PROTECTIONS, Property, Protection, Run, Scenario, Time};
use raftworks_view::describe;
use serde_json::{Value, json};

use super::table::{cell, cells, table};
use crate::check::counted;
use crate::diagnostic::with_help;
use crate::output::{SUCCESS, print, print_data, verdict, warning};
use crate::{input, time_argument};

/// Maximum number of bytes read from an evidence file.
const MAX_EVIDENCE_BYTES: u64 = 1 << 20;

/// Arguments of `raftworks attack`.
#[derive(Args)]
pub(crate) struct AttackArguments {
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
struct AttackRow {
    /// `None` for a custom attack.
    threat: Option<Threat>,
    scenarios: Vec<Arc<Scenario>>,
    results: Vec<AttackResult>,
}

pub(crate) fn run(arguments: &AttackArguments) -> Result<u8, String> {
    if let Some(path) = &arguments.verify {
        return verify(path);
    }
    if let Some(seeds) = arguments.alerts {
        let (runs, scores) = score_alerts(seeds);
        print(&alerts(runs, &scores, arguments.json))?;
        return Ok(SUCCESS);
    }
    let levels = PROTECTIONS.into_iter();
    let levels = levels.filter(|level| {
        arguments
            .protection
            .is_none_or(|selected| selected == *level)
    });
    let levels: Vec<Protection> = levels.collect();
    let cluster = cluster(arguments)?;
    let scenarios = match &cluster {
        Some((run, start)) => adapt_to_cluster(arguments, run, *start)?,
        None => scenarios(arguments)?,
    };
    if let [(_, scenarios)] = &scenarios[..] {
        // Evidence needs signatures, so it comes from the strongest level.
        let [weakest, strongest] = [levels.first(), levels.last()].map(|level| {
            let index = level.copied().unwrap_or_default() as usize;
            &scenarios[index]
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
    let start = cluster.map_or(Time(0), |(_, start)| start);
    let run_attack = |it: &Arc<Scenario>| run_attack_from(it, it.seed, start);
    let rows = scenarios.into_iter().map(|(threat, scenarios)| AttackRow {
        threat,
        results: scenarios.iter().map(run_attack).collect(),
        scenarios,
    });
    let rows: Vec<AttackRow> = rows.collect();
    if arguments.json {
        for row in &rows {
            for level in &levels {
                print(&format!("{}\n", as_json(row, *level)))?;
            }
        }
        return Ok(SUCCESS);
    }
    match &rows[..] {
        [row] => print(&format_details(row, &levels))?,
        _ => print(&format_matrix(&rows, &levels))?,
    }
    Ok(SUCCESS)
}

/// An attack (`None` if it is custom) and its scenario for each protection level.
type AttackScenarios = (Option<Threat>, Vec<Arc<Scenario>>);

/// Runs the `--cluster` scenario, if there is one, up to the start of the attack.
fn cluster(arguments: &AttackArguments) -> Result<Option<(Run, Time)>, String> {
    let Some(path) = &arguments.cluster else {
        return Ok(None);
    };
    let scenario = Arc::new(input::scenario(path)?);
    let seed = arguments.seed.unwrap_or(scenario.seed);
    let mut run = Run::new(Arc::clone(&scenario), seed);
    let start = match &arguments.at {
        Some(at) => time_argument::resolve_time_option(&mut run, scenario.until, "at", at)?,
        None => scenario.until,
    };
    run.seek_time(start);
    Ok(Some((run, start)))
}

/// Adapts the selected attacks to a cluster. When all attacks are selected, those that do not
/// apply are skipped with a warning.
fn adapt_to_cluster(
    arguments: &AttackArguments,
    run: &Run,
    start: Time,
) -> Result<Vec<AttackScenarios>, String> {
    let mut all = Vec::new();
    for threat in selected_threats(arguments) {
        let protected = PROTECTIONS.map(|level| threat.adapt_to(run, start, level).map(Arc::new));
        match protected.into_iter().collect() {
            Ok(protected) => all.push((Some(threat), protected)),
            Err(it) if arguments.attack.is_some() => return Err(describe_precondition(it)),
            Err(it) => warning(&format!(
                "skipping {}: {}",
                threat.name(),
                describe_precondition(it)
            )),
        }
    }
    Ok(all)
}

fn selected_threats(arguments: &AttackArguments) -> impl Iterator<Item = Threat> {
    let named = arguments.attack.as_deref();
    let all = THREATS.iter().copied();
    all.filter(move |threat| named.is_none_or(|name| name == threat.name()))
}

/// Returns the scenarios of the selected attacks.
fn scenarios(arguments: &AttackArguments) -> Result<Vec<AttackScenarios>, String> {
    let at_each_level = |mut scenario: Scenario| {
        scenario.seed = arguments.seed.unwrap_or(scenario.seed);
        let protected = PROTECTIONS.map(|level| with_protection(&scenario, level));
        protected.to_vec()
    };
    if let Some(path) = &arguments.scenario {
        return Ok(vec![(None, at_each_level(input::scenario(path)?))]);
    }
    let each = selected_threats(arguments).map(|threat| {
        let scenario = threat.scenario(Protection::Off);
        let scenario = scenario.map_err(|error| error.to_string())?;
        Ok((Some(threat), at_each_level((*scenario).clone())))
    });
    each.collect()
}

/// Formats the outcome of every attack at every protection level.
fn format_matrix(rows: &[AttackRow], levels: &[Protection]) -> String {
    let mut lines = Vec::new();
    let mut previous = None;
    for row in rows {
        let Some(threat) = row.threat else { continue };
        let attacker = threat.attacker();
        if previous != Some(attacker) {
            let name = match attacker {
                Attacker::Network => raftworks_labs::t!("security-stranger"),
                Attacker::Insider => raftworks_labs::t!("security-insider"),
            };
            let headings = levels
                .iter()
                .map(|level| security::labels::protection_name(*level));
            lines.extend(previous.map(|_| Vec::new()));
            lines.push(cells([name].into_iter().chain(headings)));
            previous = Some(attacker);
        }
        let outcome = |level: &Protection| {
            security::labels::outcome_name(row.results[*level as usize].outcome)
        };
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
fn format_details(row: &AttackRow, levels: &[Protection]) -> String {
    let mut out = String::new();
    let scenario = &row.scenarios[0];
    let texts = [&scenario.title, &scenario.description].into_iter();
    for text in texts.filter(|text| !text.is_empty()) {
        let _ = writeln!(out, "{text}");
    }
    let mut lines = vec![cells(["Protection", "Outcome", "Reason"])];
    for level in levels {
        let result = &row.results[*level as usize];
        let view = row
            .threat
            .and_then(|threat| view(threat, *level, &row.results));
        let reason = match (&view, result.violated) {
            (Some(view), _) => view.reason.to_owned(),
            (None, Some(property)) => format!("{} is violated.", property.name()),
            (None, None) => match result.rejected.iter().sum::<u64>() {
                0 => String::new(),
                rejected => format!("{} rejected.", counted(rejected as usize, "message")),
            },
        };
        let (level, outcome) = (
            security::labels::protection_name(*level),
            security::labels::outcome_name(result.outcome),
        );
        lines.push(cells([level, outcome, reason.as_str()]));
    }
    format!("{out}\n{}", table(&lines))
}

fn as_json(row: &AttackRow, protection: Protection) -> Value {
    let result = &row.results[protection as usize];
    let [forged, replayed, expired, rate_limited] = result.rejected;
    let equivocators = result.proofs.iter().map(|proof| proof.culprit.0);
    json!({
        "attack": row.threat.map(Threat::name),
        "protection": protection.name(),
        "outcome": result.outcome.name(),
        "expected": row.threat.map(|threat| threat.expected()[protection as usize].name()),
        "violated": result.violated.map(Property::key),
        "rejected": { "forged": forged, "replayed": replayed, "expired": expired, "rate_limited": rate_limited },
        "commands_read": result.commands_read,
        "equivocators": equivocators.collect::<Vec<_>>(),
        "digest": result.digest.to_string(),
    })
}

/// Formats the recall and precision of each alert.
fn alerts(runs: u64, scores: &[AlertScore], as_json: bool) -> String {
    if as_json {
        let lines = scores.iter().map(|score| {
            let line = json!({
                "alert": score.alert.name(),
                "runs": runs,
                "true_positives": score.true_positives,
                "false_positives": score.false_positives,
                "median_delay_us": score.median_delay_us,
            });
            format!("{line}\n")
        });
        return lines.collect();
    }
    let percent = |part: u64, whole: u64| match whole {
        0 => describe::NO_VALUE.to_owned(),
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
            security::labels::alert_name(score.alert).to_owned(),
            percent(score.true_positives, runs),
            percent(
                score.true_positives,
                score.true_positives + score.false_positives,
            ),
            cell(
                score
                    .median_delay_us
                    .map_or(f64::NAN, |us| us as f64 / 1_000.0),
            ),
        ]
    }));
    format!(
        "{}\n\n{}",
        raftworks_labs::t!("security-alarmed", runs),
        table(&rows)
    )
}

fn evidence(scenario: &Arc<Scenario>, path: &Path) -> Result<u8, String> {
    let (world, crypto) = run_with_crypto(scenario, scenario.seed);
    let proof = world.proofs().first();
    let Some(evidence) = proof.and_then(|proof| crypto.evidence(proof)) else {
        return Err("no evidence to save: no server signed two conflicting messages".to_owned());
    };
    let written = std::fs::write(path, evidence.to_json());
    written.map_err(|error| input::io_error("write", path, &error))?;
    let (server, file) = (evidence.server, path.display());
    print(&format!(
        "Saved evidence against server {server} to {file}\n"
    ))?;
    Ok(SUCCESS)
}

fn verify(path: &Path) -> Result<u8, String> {
    let mut text = String::new();
    let read =
        File::open(path).and_then(|file| file.take(MAX_EVIDENCE_BYTES).read_to_string(&mut text));
    read.map_err(|error| input::io_error("read", path, &error))?;
    let evidence: Evidence = serde_json::from_str(&text)
        .map_err(|error| format!("{} is not an evidence file: {error}", path.display()))?;
    match evidence.verify() {
        Ok(claims) => {
            let (server, key) = (evidence.server, &evidence.public_key);
            let [first, second] = claims.each_ref().map(describe_claim);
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
