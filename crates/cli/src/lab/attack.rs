//! The `raftworks attack` command, which simulates network attacks on a cluster and reports their
//! outcome at each level of transport security.

use std::fmt::Write as _;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::PossibleValuesParser;
use raftworks_check::Property;
use raftworks_labs::security;
use raftworks_labs::security::view::{
    AlertScore, AttackOutcome, AttackResult, Attacker, Evidence, THREATS, Threat, describe_claim,
    describe_not_applicable, run_attack, run_with_crypto, score_alerts, view, with_protection,
};
use raftworks_scenario::{Directive, Scenario};
use raftworks_sim::notation::DisplayMicros;
use raftworks_sim::{Action, PROTECTIONS, Protection, Setting};
use raftworks_view::describe;
use serde_json::{Value, json};

use super::table::{cell, cells, table};
use crate::diagnostic::with_help;
use crate::input;
use crate::output::{FAILURE, SUCCESS, counted, error, print, print_data, verdict, warning};

/// Maximum number of bytes read from an evidence file.
const MAX_EVIDENCE_BYTES: u64 = 1 << 20;

/// Arguments of `raftworks attack`.
#[derive(Args)]
pub(crate) struct AttackArguments {
    /// Attack to run [default: all]
    #[arg(value_parser = PossibleValuesParser::new(THREATS.iter().map(|threat| threat.name())))]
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
    /// Measure the recall and precision of intrusion alerts, with N seeds per attack
    #[arg(long, value_name = "N", conflicts_with_all = ["attack", "protection", "seed", "scenario", "print_scenario", "evidence"],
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
    let is_single = arguments.attack.is_some() || arguments.scenario.is_some();
    if arguments.evidence.is_some() && !is_single {
        return Err(with_help(
            "--evidence needs a single attack",
            "name an attack, or use --scenario FILE",
        ));
    }
    let levels = arguments
        .protection
        .map_or(PROTECTIONS.to_vec(), |level| vec![level]);
    let rows = run_scenarios(arguments)?;
    if arguments.print_scenario || arguments.evidence.is_some() {
        return export(arguments, &rows[0]);
    }
    if arguments.json {
        for row in &rows {
            for level in &levels {
                print(&format!("{}\n", as_json(row, *level)))?;
            }
        }
    } else if is_single {
        print(&format_details(&rows[0], &levels))?;
    } else {
        let lesson = raftworks_labs::t!("security-lesson");
        print(&format!("{}\n{lesson}\n", format_matrix(&rows, &levels)))?;
    }
    let applies = |row: &AttackRow| {
        levels
            .iter()
            .any(|level| skip_reason(row, *level).is_none())
    };
    if rows.iter().any(applies) {
        return Ok(SUCCESS);
    }
    error("nothing was measured, because no attack was applicable");
    Ok(FAILURE)
}

/// Prints the attack's scenario or saves its evidence.
fn export(arguments: &AttackArguments, row: &AttackRow) -> Result<u8, String> {
    let level = arguments.protection.unwrap_or(match arguments.evidence {
        Some(_) => Protection::Signatures,
        None => Protection::Off,
    });
    let scenario = &row.scenarios[level as usize];
    match &arguments.evidence {
        Some(path) => evidence(scenario, path),
        None => print_data(&scenario.to_string()).map(|()| SUCCESS),
    }
}

fn warn_about_protection(protection: Protection) {
    if protection != Protection::Off {
        let name = protection.name();
        warning(&format!(
            "\"protection {name}\" is replaced by each level in turn; \
             use --protection {name} to report only that level"
        ));
    }
}

fn selected_threats(arguments: &AttackArguments) -> impl Iterator<Item = Threat> {
    let named = arguments.attack.as_deref();
    let all = THREATS.iter().copied();
    all.filter(move |threat| named.is_none_or(|name| name == threat.name()))
}

/// Runs the `--scenario` file, or else the built-in scenarios of the selected attacks.
fn run_scenarios(arguments: &AttackArguments) -> Result<Vec<AttackRow>, String> {
    let row = |threat, mut scenario: Scenario| {
        scenario.seed = arguments.seed.unwrap_or(scenario.seed);
        let scenarios = PROTECTIONS.map(|level| with_protection(&scenario, level));
        AttackRow {
            threat,
            results: scenarios
                .iter()
                .map(|scenario| run_attack(scenario, scenario.seed))
                .collect(),
            scenarios: scenarios.into(),
        }
    };
    if let Some(path) = &arguments.scenario {
        let scenario = input::scenario(path)?;
        warn_about_protection(scenario.cluster.options.protection);
        let mut directives = scenario.steps.iter().map(|step| &step.directive);
        if directives.any(|directive| {
            matches!(
                directive,
                Directive::Act(Action::Switch(Setting::Protection(_)))
            )
        }) {
            warning("\"switch protection\" overrides the reported level from that step on");
        }
        if !scenario.expectations.is_empty() {
            warning("the scenario's expectations are not checked");
        }
        return Ok(vec![row(None, scenario)]);
    }
    let each = selected_threats(arguments).map(|threat| {
        let scenario = Scenario::parse(threat.text()).map_err(|error| error.to_string())?;
        Ok(row(Some(threat), scenario))
    });
    each.collect()
}

/// Returns the reason why an attack is not applicable at `level`, if it is not.
fn skip_reason(row: &AttackRow, level: Protection) -> Option<String> {
    match row.results[level as usize].outcome {
        AttackOutcome::NotApplicable(reason) => Some(describe_not_applicable(reason)),
        _ => None,
    }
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
                Attacker::Network => raftworks_labs::t!("security-network-attacker"),
                Attacker::Insider => raftworks_labs::t!("security-byzantine-server"),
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
    table(&lines)
}

/// Formats one attack, with the reason for its outcome at each protection level.
fn format_details(row: &AttackRow, levels: &[Protection]) -> String {
    let mut out = String::new();
    let scenario = &row.scenarios[0];
    let texts = [&scenario.title, &scenario.description];
    for text in texts.into_iter().filter(|text| !text.is_empty()) {
        let _ = writeln!(out, "{text}");
    }
    let mut lines = vec![cells(["Protection", "Outcome", "Reason"])];
    for level in levels {
        let result = &row.results[*level as usize];
        let view = row
            .threat
            .and_then(|threat| view(threat, *level, &row.results));
        let reason = view.map_or_else(|| describe_evidence(result), |view| view.reason);
        let (level, outcome) = (
            security::labels::protection_name(*level),
            security::labels::outcome_name(result.outcome),
        );
        lines.push(cells([level, outcome, reason.as_str()]));
    }
    format!("{out}\n{}", table(&lines))
}

/// Describes the observation behind the outcome of a custom attack.
fn describe_evidence(result: &AttackResult) -> String {
    let limit = DisplayMicros(security::LEADERLESS_LIMIT_US);
    let rejected = result.rejected.iter().sum::<u64>() as usize;
    match (result.outcome, result.violated) {
        (AttackOutcome::NotApplicable(reason), _) => describe_not_applicable(reason),
        (_, Some(property)) => format!("{} is violated.", property.name()),
        (AttackOutcome::NoLeader, _) => format!("No leader could commit for {limit}."),
        (AttackOutcome::Read, _) => {
            format!(
                "The attacker read {}.",
                counted(result.commands_read as usize, "command")
            )
        }
        _ if rejected > 0 => format!("{} rejected.", counted(rejected, "message")),
        (AttackOutcome::Stopped, _) => {
            "The commands were encrypted, or a membership change was refused.".to_owned()
        }
        _ => format!("No property was violated, and no outage lasted {limit}."),
    }
}

fn as_json(row: &AttackRow, protection: Protection) -> Value {
    let result = &row.results[protection as usize];
    let [forged, replayed, expired, rate_limited] = result.rejected;
    let equivocators = result.proofs.iter().map(|proof| proof.culprit.0);
    json!({
        "attack": row.threat.map(Threat::name),
        "protection": protection.name(),
        "outcome": result.outcome.name(),
        "reason": skip_reason(row, protection),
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
        return verdict(false, "no server signed two conflicting messages");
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
