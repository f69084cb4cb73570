//! `raftworks bench`: runs a scenario with many seeds and reports a metric, optionally for
//! several settings.

mod published;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::PossibleValuesParser;
use raftworks_labs::experiment::charts::{Chart, measured};
use raftworks_labs::experiment::critical_path::Limit;
use raftworks_labs::experiment::metric::{Dial, Measure, Setting, Wrong, sweep};
use raftworks_labs::experiment::statistics::Sample;
use raftworks_labs::failover::presets::PRESETS;
use raftworks_labs::{experiment, performance};
use raftworks_sim::{Action, Scenario};
use serde_json::Value;

use super::runs::{CacheArgument, MetricArgument, Runs};
use super::table::{
    CHANGE, add_change, cells, columns, compared, csv, lines, numbers, rounded, row, table,
};
use super::{count, reproduce};
use crate::diagnostic::{parse_error, with_help};
use crate::exit::{SUCCESS, print, print_data};
use crate::fuzz::seeds::{Seeds, parse_seeds};
use crate::input::{self, cannot};
use crate::render::svg;
use crate::shell::this_command;

/// The width and height of a chart, in pixels.
const SIZE: (f64, f64) = (800.0, 500.0);

const DEFAULT_SEEDS: Seeds = Seeds { from: 0, to: 1_000 };

/// Arguments of `raftworks bench`.
#[derive(Args)]
pub(crate) struct BenchArguments {
    /// Scenario file
    #[arg(conflicts_with = "preset", required_unless_present = "preset")]
    file: Option<PathBuf>,
    /// Reproduce a published experiment, and fail if the results differ
    #[arg(long, value_parser = PossibleValuesParser::new(PRESETS.map(|it| it.0)), conflicts_with_all = ["metric", "cache", "others", "dials"])]
    preset: Option<String>,
    #[command(flatten)]
    what: MetricArgument,
    /// Seed range, end exclusive; each seed is one run [default: 0..1000, or set by the preset]
    #[arg(long, value_name = "A..B", value_parser = parse_seeds)]
    seeds: Option<Seeds>,
    #[command(flatten)]
    cache: CacheArgument,
    /// Compare with other settings, given as scenario lines separated by semicolons (repeatable)
    #[arg(long = "compare", value_name = "SETTINGS", requires = "file")]
    others: Vec<String>,
    /// Measure each value of a setting, e.g. "latency 1ms,5ms,20ms" (use twice for a grid)
    #[arg(long = "sweep", value_name = "SETTING", value_parser = dial, requires = "file", conflicts_with = "others")]
    dials: Vec<Dial>,
    /// Write a chart of the results to an SVG file
    #[arg(short, long, value_name = "FILE.svg", value_parser = svg)]
    output: Option<PathBuf>,
    /// Print the results as JSON, one line per setting
    #[arg(long)]
    json: bool,
    /// Print the results as CSV
    #[arg(long, conflicts_with = "json")]
    csv: bool,
}

/// Parses a setting with a list of values.
pub(super) fn dial(text: &str) -> Result<Dial, String> {
    let expected =
        "expected a setting with one comma-separated list of values, such as \"latency 1ms,5ms\"";
    Dial::parse(text).ok_or_else(|| expected.to_owned())
}

/// Runs the command.
pub(crate) fn run(arguments: &BenchArguments) -> Result<u8, String> {
    let known = |name: &String| PRESETS.into_iter().find(|it| it.0 == *name);
    if let Some((_, preset)) = arguments.preset.as_ref().and_then(known) {
        return published::run(preset, arguments);
    }
    let Some(file) = &arguments.file else {
        return Err("expected a scenario file or --preset".to_owned());
    };
    let settings = settings(file, arguments)?;
    let scenarios: Vec<Arc<Scenario>> =
        settings.iter().map(|it| Arc::clone(&it.scenario)).collect();
    let seeds = arguments.seeds.unwrap_or(DEFAULT_SEEDS);
    let mut runs = Runs::new(arguments.what.metric, seeds, &arguments.cache)?;
    let samples = runs.of(&scenarios)?;
    let limits: Vec<Option<Limit>> = scenarios.iter().map(|it| runs.limit(it)).collect();
    report(arguments, runs.seeds.count(), &settings, &samples, &limits)?;
    if let Some(path) = &arguments.output {
        let names: Vec<&str> = settings.iter().map(|it| it.name.as_str()).collect();
        let chart = measured(
            arguments.what.metric,
            &arguments.dials,
            &names,
            &samples,
            SIZE,
        );
        draw(path, &chart)?;
    }
    Ok(SUCCESS)
}

/// Formats an error in the settings that `option` adds to the scenario `text`.
pub(super) fn invalid(option: &str, text: &str, wrong: &Wrong) -> String {
    // The settings are parsed as extra lines after the scenario's own.
    let mut error = *wrong.error.clone();
    error.line = error.line.saturating_sub(text.lines().count() as u32);
    if error.line == 0 {
        let (settings, problem) = (&wrong.settings, error.problem());
        return format!("{option}: \"{settings}\" conflicts with the scenario: {problem}");
    }
    parse_error(option, &wrong.settings.replace(';', "\n"), &error)
}

/// Reads a scenario, and checks that it sends requests if the metric needs them.
pub(super) fn measurable(file: &Path, measure: Measure) -> Result<(Scenario, String), String> {
    let (scenario, text) = input::scenario_with_text(file)?;
    let mut actions = scenario.steps.iter().filter_map(|step| step.order.action());
    let asks = !scenario.cluster.clients.is_empty() || actions.any(Action::is_request);
    if matches!(measure, Measure::Latency | Measure::Throughput) && !asks {
        return Err(with_help(
            &format!("{} sends no requests to measure", input::name(file)),
            "add a client, such as \"client pause 20ms\"",
        ));
    }
    Ok((scenario, text))
}

/// Returns the settings to measure, in output order.
fn settings(file: &Path, arguments: &BenchArguments) -> Result<Vec<Setting>, String> {
    let (scenario, text) = measurable(file, arguments.what.metric)?;
    match &arguments.dials[..] {
        [] => {
            let first = Setting {
                name: "baseline".to_owned(),
                values: Vec::new(),
                scenario: Arc::new(scenario),
            };
            let others = arguments.others.iter().map(|it| Setting::of(&text, it));
            let all = std::iter::once(Ok(first)).chain(others);
            all.collect::<Result<_, _>>()
                .map_err(|wrong| invalid("--compare", &text, &wrong))
        }
        dials @ ([_] | [_, _]) => {
            sweep(&text, dials).map_err(|wrong| invalid("--sweep", &text, &wrong))
        }
        _ => Err("--sweep can be used at most twice".to_owned()),
    }
}

/// Prints the results as a table, JSON or CSV.
fn report(
    arguments: &BenchArguments,
    runs: u64,
    settings: &[Setting],
    samples: &[Sample],
    limits: &[Option<Limit>],
) -> Result<(), String> {
    let measure = arguments.what.metric;
    let is_compared = !arguments.others.is_empty();
    let all = settings.iter().zip(samples).enumerate();
    let changes = samples.iter().enumerate().map(|(index, sample)| {
        let first = samples.first().filter(|_| is_compared && index > 0)?;
        Some(sample.compare(first, measure.middle()))
    });
    let changes: Vec<_> = changes.collect();
    if arguments.json || arguments.csv {
        let record = |(index, (setting, sample)): (usize, (&Setting, &Sample))| {
            let mut record = numbers(sample, measure.middle());
            record["runs"] = runs.into();
            record["samples"] = sample.values().len().into();
            record["settings"] = setting.name.as_str().into();
            record["command"] = this_command().into();
            for (dial, value) in &setting.values {
                record[dial.as_str()] = value.as_str().into();
            }
            if limits.iter().any(Option::is_some) {
                let limit = limits[index];
                record["bottleneck"] = limit.map(|limit| limit.part.name()).into();
                record["bottleneck_share"] = limit.and_then(|it| rounded(it.share).as_f64()).into();
            }
            if is_compared {
                add_change(&mut record, changes[index].as_ref());
            }
            record
        };
        let records: Vec<Value> = all.map(record).collect();
        return print_data(&if arguments.csv {
            csv(&records)
        } else {
            lines(&records)
        });
    }
    let (name, _) = experiment::words::measured(measure);
    let headings = ["Setting"].into_iter().chain(columns(measure));
    let mut rows = vec![cells(headings.chain(is_compared.then_some(CHANGE)))];
    rows.extend(all.map(|(index, (setting, sample))| {
        let mut line = vec![setting.name.clone()];
        line.extend(row(measure, sample));
        line.extend(changes[index].as_ref().map(compared));
        line
    }));
    // The text output names the bottleneck of the first setting only.
    let limit = limits.first().copied().flatten();
    let bottleneck =
        limit.map(|limit| format!("Bottleneck: {}\n", performance::words::limit(&limit)));
    print(&format!(
        "{name}, {}\n{}{}{}",
        count(runs, "run"),
        table(&rows),
        bottleneck.unwrap_or_default(),
        reproduce()
    ))
}

fn draw(path: &Path, chart: &Chart) -> Result<(), String> {
    let svg = chart.to_svg(&this_command());
    std::fs::write(path, svg).map_err(|error| cannot("write", path, &error))
}
