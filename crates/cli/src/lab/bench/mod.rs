//! `raftworks bench` simulates a scenario with many random seeds and reports statistics for one
//! metric. It can repeat the measurement with different settings to compare them.

mod load;
mod preset;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use raftworks_labs::experiment::charts::{Chart, ChartSize};
use raftworks_labs::experiment::labels::metric_labels;
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::no_measurement::NoMeasurement;
use raftworks_labs::experiment::variant::{
    OverrideError, ScenarioVariant, SweepParameter, sets_seed,
};
use raftworks_labs::failover::presets::FailoverPreset;
use raftworks_labs::failover::reproduction::Reproduction;
use raftworks_labs::performance::benchmark::{Benchmark, BenchmarkReport};
use raftworks_labs::performance::load_test::{LoadReport, LoadTest};
use raftworks_scenario::Scenario;
use raftworks_sim::Setting;
use serde_json::Value;

use super::experiment_output::{
    PrintableReport, RATIO_HEADING, ReportFormat, ReportVerdict, TextReport, format_ratio,
    insert_ratio, nothing_measured, print_report, rounded, sample_headings, sample_record,
    sample_row,
};
use super::experiment_runner::run_experiment;
use crate::diagnostic::{parse_error, with_help};
use crate::fuzz::seeds::{SeedRange, parse_seeds};
use crate::input::{self, io_error};
use crate::output::counted;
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
        let report = run_load_test(&load_test(file, arguments)?)?;
        return print_and_draw(&report, |size| report.chart(size), arguments);
    };

    let benchmark = Benchmark {
        metric,
        variants: variants(file, arguments)?,
        swept: arguments.swept.clone(),
        seeds: arguments.seeds.unwrap_or(DEFAULT_SEEDS).range(),
    };
    let report = benchmark.report(&run_experiment(&benchmark.series())?);
    print_and_draw(&report, |size| report.chart(size), arguments)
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
    Ok(test.report(&results))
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
        std::fs::write(path, svg).map_err(|error| io_error("write", path, &error))?;
    }
    Ok(exit_code)
}

/// Formats an error in the overrides that `option` applies to the scenario `text`.
fn override_error(option: &str, text: &str, invalid: &OverrideError) -> String {
    // The overrides are parsed as extra lines after the scenario's own.
    let overrides = &invalid.overrides;
    let mut error = *invalid.error.clone();
    error.line = error.line.saturating_sub(text.lines().count() as u32);
    if error.line == 0 {
        // The error is in one of the scenario's lines, which are valid without the overrides.
        let problem = error.message();
        return format!("{option}: \"{overrides}\" conflicts with the scenario: {problem}");
    }
    parse_error(option, &overrides.replace(';', "\n"), &error)
}

/// Rejects overrides of the seed, which would have no effect.
fn reject_seed(
    option: &str,
    overrides: impl IntoIterator<Item = impl AsRef<str>>,
) -> Result<(), String> {
    if overrides.into_iter().any(|text| sets_seed(text.as_ref())) {
        let problem = format!("{option}: setting the seed has no effect");
        return Err(with_help(&problem, "choose the seeds with --seeds"));
    }
    Ok(())
}

/// Warns about per-server settings that take precedence over the cluster-wide ones in `overrides`.
fn warn_about_shadowing(scenario: &Scenario, overrides: impl Iterator<Item = String>) {
    let lines = overrides.collect::<Vec<_>>().join(";");
    for &(id, custom) in &scenario.cluster.options.overrides {
        let setting = Setting::Override(id, custom).to_string();

        // `setting` reads `server N NAME VALUE`. An override reads `NAME VALUE`, possibly after
        // the keyword `option`.
        let name = setting.split(' ').nth(2);
        let has_name = |line: &str| line.split_whitespace().find(|word| *word != "option") == name;
        if lines.split(';').any(has_name) {
            crate::output::warning(&format!(
                "\"{setting}\" takes precedence over the values that are compared"
            ));
        }
    }
}

/// Returns the variants to measure, in output order.
fn variants(file: &Path, arguments: &BenchArguments) -> Result<Vec<ScenarioVariant>, String> {
    let (scenario, text) = input::scenario_with_text(file)?;
    reject_seed("--compare", &arguments.compared)?;
    reject_seed(
        "--sweep",
        arguments.swept.iter().flat_map(SweepParameter::lines),
    )?;
    let swept = arguments.swept.iter().flat_map(SweepParameter::lines);
    warn_about_shadowing(&scenario, swept.chain(arguments.compared.iter().cloned()));

    if let Some(parameter) = &arguments.swept {
        return parameter
            .variants(&text)
            .map_err(|error| override_error("--sweep", &text, &error));
    }

    let mut variants = vec![ScenarioVariant {
        name: "baseline".to_owned(),
        scenario: Arc::new(scenario),
    }];
    for overrides in &arguments.compared {
        let variant = ScenarioVariant::new(&text, overrides)
            .map_err(|error| override_error("--compare", &text, &error))?;
        variants.push(variant);
    }
    Ok(variants)
}

impl PrintableReport for BenchmarkReport {
    fn text(&self) -> TextReport {
        let Benchmark {
            metric,
            variants,
            seeds,
            ..
        } = &self.benchmark;
        let mut headings = sample_headings("Setting", *metric);
        if self.benchmark.is_comparison() {
            headings.push(RATIO_HEADING.to_owned());
        }

        let mut rows = vec![headings];
        for (index, (variant, sample)) in variants.iter().zip(&self.samples).enumerate() {
            let mut row = sample_row(variant.name.clone(), *metric, sample);
            row.extend(self.ratio_to_baseline(index).as_ref().map(format_ratio));
            rows.push(row);
        }

        let (name, _) = metric_labels(*metric);
        let runs = counted((seeds.end - seeds.start) as usize, "run");
        TextReport {
            title: format!("{name}, {runs}"),
            rows,
            notes: notes(self),
        }
    }

    fn verdict(&self) -> Option<ReportVerdict> {
        if let [Some(reason)] = self.failures[..] {
            return Some(nothing_measured(reason));
        }
        if self.measured_nothing() {
            let summary = "nothing was measured with any setting".to_owned();
            return Some(ReportVerdict::failed(summary));
        }
        None
    }

    fn records(&self) -> Vec<Value> {
        let results = self.benchmark.variants.iter().zip(&self.samples);
        let mut records = Vec::new();
        for (index, (variant, sample)) in results.enumerate() {
            let mut record = sample_record(sample, self.benchmark.metric.statistic());
            record["runs"] = sample.run_count().into();
            record["samples"] = sample.values().len().into();
            record["settings"] = variant.name.as_str().into();

            if let Some(parameter) = &self.benchmark.swept {
                record[parameter.name()] = parameter.values[index].as_str().into();
            }
            if self.failures.iter().any(Option::is_some) {
                record["not_measured"] = self.failures[index].map(NoMeasurement::describe).into();
            }
            for speedup in &self.speedups {
                record[format!("halved_{}", speedup.cost.name())] = rounded(speedup.after);
            }
            if self.benchmark.is_comparison() {
                insert_ratio(&mut record, self.ratio_to_baseline(index));
            }
            records.push(record);
        }
        records
    }
}

fn notes(report: &BenchmarkReport) -> Vec<String> {
    let Benchmark {
        metric, variants, ..
    } = &report.benchmark;
    let mut notes: Vec<String> = report
        .speedups
        .iter()
        .map(|speedup| speedup.describe(*metric))
        .collect();

    for (index, variant) in variants.iter().enumerate() {
        let labeled = |label: &str, note: &str| match variants.len() {
            1 => format!("{label}: {note}"),
            _ => format!("{label} ({}): {note}", variant.name),
        };
        if let Some(coverage) = report.describe_coverage(index) {
            notes.push(labeled("Note", &coverage));
        }
        // With a single variant, the verdict gives the reason.
        if let Some(reason) = report.failures[index]
            && variants.len() > 1
        {
            notes.push(labeled("Not measured", &reason.describe()));
        }
    }
    notes
}
