//! `raftworks bench` simulates a scenario with many random seeds and reports statistics for one
//! metric. It can repeat the measurement with different settings to compare them.

mod account;
mod load;
mod overrides;
mod preset;
mod report;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use raftworks_fuzz::Account;
use raftworks_labs::experiment::charts::{Chart, ChartSize};
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::variant::SweepParameter;
use raftworks_labs::failover::presets::FailoverPreset;
use raftworks_labs::failover::reproduction::Reproduction;
use raftworks_labs::performance::benchmark::Benchmark;
use raftworks_labs::performance::load_test::{LoadReport, LoadTest};

use self::account::{AccountedReport, account_of};
use super::experiment_output::{PrintableReport, ReportFormat, print_report};
use super::experiment_runner::{check_complete, run_experiment};
use crate::diagnostic::with_help;
use crate::fuzz::seeds::{SeedRange, parse_seeds};
use crate::input;
use crate::output::{Inputs, write_file};
use crate::render::parse_svg_path;
use crate::shell::this_command;

const CHART_SIZE: ChartSize = (800.0, 500.0);

const DEFAULT_SEEDS: SeedRange = SeedRange { from: 0, to: 1_000 };
/// The default for `--metric load`, whose runs take much longer.
const DEFAULT_LOAD_SEEDS: SeedRange = SeedRange { from: 0, to: 3 };

/// Arguments of `raftworks bench`.
#[derive(Args)]
pub(crate) struct BenchArguments {
    /// Scenario file or built-in name
    #[arg(conflicts_with = "preset", required_unless_present = "preset")]
    file: Option<PathBuf>,
    /// Reproduce a published experiment, and fail if the results differ
    #[arg(long, value_parser = preset_parser(), conflicts_with_all = ["metric", "compared", "swept"])]
    preset: Option<FailoverPreset>,
    /// Metric to measure; "load" is latency at a fixed series of request rates
    #[arg(long, value_parser = metric_parser(), default_value = "failover")]
    metric: Measurement,
    /// Seed range, end exclusive; each seed is one run [default: 0..1000, 0..3 for load, or set by the preset]
    #[arg(long, value_name = "A..B", value_parser = parse_seeds)]
    seeds: Option<SeedRange>,
    /// Compare with other settings, given as scenario lines separated by semicolons (repeatable)
    #[arg(long = "compare", value_name = "SETTINGS", requires = "file")]
    compared: Vec<String>,
    /// Measure each value of a setting, e.g. "latency 1ms,5ms,20ms"
    #[arg(long = "sweep", value_name = "SETTING", value_parser = parse_sweep, requires = "file", conflicts_with = "compared")]
    swept: Option<SweepParameter>,
    /// Write a chart of the results to an SVG file
    #[arg(short, long, value_name = "FILE.svg", value_parser = parse_svg_path)]
    output: Option<PathBuf>,
    /// Print the results as JSON, one line per setting or request rate
    #[arg(long)]
    json: bool,
    /// Print the results as CSV
    #[arg(long, conflicts_with = "json")]
    csv: bool,
}

/// The value of `--metric`.
#[derive(Clone, Copy)]
enum Measurement {
    Metric(Metric),
    /// Latency at a fixed series of request rates.
    Load,
}

fn metric_parser() -> impl TypedValueParser<Value = Measurement> {
    let names = Metric::ALL.map(Metric::name).into_iter().chain(["load"]);
    PossibleValuesParser::new(names).map(|name| {
        if name == "load" {
            return Measurement::Load;
        }
        let metric = Metric::ALL.into_iter().find(|metric| metric.name() == name);
        Measurement::Metric(metric.expect("clap accepts only the listed names"))
    })
}

fn preset_parser() -> impl TypedValueParser<Value = FailoverPreset> {
    PossibleValuesParser::new(FailoverPreset::ALL.map(FailoverPreset::name)).map(|name| {
        FailoverPreset::ALL
            .into_iter()
            .find(|preset| preset.name() == name)
            .expect("clap accepts only the listed names")
    })
}

fn parse_sweep(text: &str) -> Result<SweepParameter, String> {
    let expected =
        "expected a setting with one comma-separated list of values, such as \"latency 1ms,5ms\"";
    SweepParameter::parse(text).ok_or_else(|| expected.to_owned())
}

pub(crate) fn run(arguments: &BenchArguments) -> Result<u8, String> {
    Inputs::default()
        .file(arguments.file.as_deref())
        .refuse("--output", arguments.output.as_deref())?;

    if let Some(preset) = arguments.preset {
        let seeds = arguments.seeds.map(SeedRange::range);
        let reproduction = Reproduction { preset, seeds };
        let report = reproduction.report(&run_experiment(&reproduction.series())?);
        return print_and_draw(&report, |size| report.chart(size), arguments);
    }

    let Some(file) = &arguments.file else {
        return Err("expected a scenario file or --preset".to_owned());
    };

    let Measurement::Metric(metric) = arguments.metric else {
        let test = load_test(file, arguments)?;
        let report = run_load_test(&test)?;
        let accounted = AccountedReport {
            report: &report,
            accounts: vec![(String::new(), account_of(&test.series()[0])?)],
        };
        return print_and_draw(&accounted, |size| report.chart(None, size), arguments);
    };

    let benchmark = Benchmark {
        metric,
        variants: overrides::read_variants(file, arguments)?,
        swept: arguments.swept.clone(),
        seeds: arguments.seeds.unwrap_or(DEFAULT_SEEDS).range(),
    };
    let series = benchmark.series();
    let results = run_experiment(&series)?;
    for trials in &results {
        check_complete(trials)?;
    }

    let report = &benchmark.report(&results);
    let mut accounts = Vec::new();
    for (index, variant) in benchmark.variants.iter().enumerate() {
        // A setting that measured nothing says so, and has no figure that could mislead.
        let account = match report.failures[index] {
            Some(_) => Account::default(),
            None => account_of(&series[index])?,
        };
        accounts.push((variant.name.clone(), account));
    }
    print_and_draw(
        &AccountedReport { report, accounts },
        |size| report.chart(size),
        arguments,
    )
}

fn load_test(file: &Path, arguments: &BenchArguments) -> Result<LoadTest, String> {
    if !arguments.compared.is_empty() || arguments.swept.is_some() {
        return Err(with_help(
            "--metric load cannot be used with --compare or --sweep",
            "change the setting in the scenario file, and run the command again",
        ));
    }

    let scenario = input::scenario(file)?;
    if scenario.cluster.clients.len() > 1 {
        crate::output::warning("the first client generates the load, and the others are left out");
    }
    Ok(LoadTest {
        scenario: Arc::new(scenario),
        seeds: arguments.seeds.unwrap_or(DEFAULT_LOAD_SEEDS).range(),
    })
}

fn run_load_test(test: &LoadTest) -> Result<LoadReport, String> {
    let series = test.series();
    let mut results = run_experiment(&series[..1])?;

    // If even the lowest rate fails, the others would spend minutes on retries.
    if test.report(&results).last_below_knee().is_some() {
        results.extend(run_experiment(&series[1..])?);
    }

    // Retries can exhaust the events of an overloaded run, whose rest could not undo the overload.
    let report = test.report(&results);
    for (level, trials) in report.levels.iter().zip(&results) {
        if level.is_below_knee {
            check_complete(trials)?;
        }
    }
    Ok(report)
}

fn print_and_draw(
    report: &impl PrintableReport,
    chart: impl FnOnce(ChartSize) -> Chart,
    arguments: &BenchArguments,
) -> Result<u8, String> {
    let format = if arguments.csv {
        ReportFormat::Csv
    } else if arguments.json {
        ReportFormat::JsonLines
    } else {
        ReportFormat::Text
    };
    let exit_code = print_report(report, format)?;

    if let Some(path) = &arguments.output {
        let svg = chart(CHART_SIZE).to_svg(&this_command());
        write_file(path, svg)?;
    }
    Ok(exit_code)
}
