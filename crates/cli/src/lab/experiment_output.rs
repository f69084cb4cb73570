//! Prints the report of an experiment as text, JSON or CSV.

use raftworks_fuzz::Verdict;
use raftworks_labs::experiment::csv::CsvWriter;
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::no_measurement::NoMeasurement;
use raftworks_labs::experiment::statistics::{Ratio, Sample, Statistic, percent_change};
use serde_json::{Map, Value};

use super::reproduce_hint;
use super::table::{cell, table};
use crate::output::{self, print, print_data, success_if};
use crate::shell::this_command;

/// The heading for the cells of [`format_ratio`].
pub(super) const RATIO_HEADING: &str = "Change (95% CI)";

/// The quantiles in JSON and CSV output.
const QUANTILES: [(&str, f64); 5] = [
    ("p50", 0.5),
    ("p90", 0.9),
    ("p95", 0.95),
    ("p99", 0.99),
    ("max", 1.0),
];

pub(super) trait PrintableReport {
    /// Returns the human-readable form.
    fn text(&self) -> TextReport;

    /// Returns the machine-readable form, as JSON objects. The printer adds `command` to each.
    fn records(&self) -> Vec<Value>;

    /// Returns the verdict, if there is one. A report without a verdict counts as a success.
    fn verdict(&self) -> Option<ReportVerdict> {
        None
    }
}

pub(super) struct ReportVerdict {
    pub(super) verdict: Verdict,
    /// The text after the verdict.
    pub(super) summary: String,
}

impl ReportVerdict {
    pub(super) fn failed(summary: String) -> ReportVerdict {
        ReportVerdict {
            verdict: Verdict::Failed,
            summary,
        }
    }
}

/// The text output of an experiment, from top to bottom.
pub(super) struct TextReport {
    pub(super) title: String,
    /// The table, with the headings first. It may be empty.
    pub(super) rows: Vec<Vec<String>>,
    pub(super) notes: Vec<String>,
}

#[derive(Clone, Copy)]
pub(super) enum ReportFormat {
    Text,
    JsonLines,
    /// The scalar fields of the records.
    Csv,
}

/// Prints a report and returns the exit code. Text ends with the verdict if there is one, and
/// otherwise with the command that repeats the experiment.
pub(super) fn print_report(
    report: &impl PrintableReport,
    format: ReportFormat,
) -> Result<u8, String> {
    let verdict = report.verdict();

    // The other formats have no place for the verdict line.
    if let Some(ReportVerdict { verdict, summary }) = &verdict
        && *verdict != Verdict::Passed
        && !matches!(format, ReportFormat::Text)
    {
        output::status(&format!("{verdict}: {summary}"));
    }

    match format {
        ReportFormat::Text => {
            let TextReport { title, rows, notes } = report.text();
            let notes: String = notes.into_iter().map(|note| note + "\n").collect();
            print(&format!("{title}\n{}{notes}", table(&rows)))?;
            match &verdict {
                Some(verdict) => return output::verdict(verdict.verdict, &verdict.summary),
                None => print(&reproduce_hint())?,
            }
        }
        ReportFormat::JsonLines => print_data(&to_json_lines(&records_with_command(report)))?,
        ReportFormat::Csv => print_data(&to_csv(&records_with_command(report)))?,
    }
    Ok(success_if(
        verdict.is_none_or(|last| last.verdict == Verdict::Passed),
    ))
}

fn records_with_command(report: &impl PrintableReport) -> Vec<Value> {
    let mut records = report.records();
    for record in &mut records {
        record["command"] = this_command().into();
    }
    records
}

fn to_json_lines(records: &[Value]) -> String {
    records
        .iter()
        .map(|record| record.to_string() + "\n")
        .collect()
}

fn to_csv(records: &[Value]) -> String {
    // The first record determines the columns.
    let names = records
        .iter()
        .take(1)
        .flat_map(scalars)
        .map(|(name, _)| name);
    let mut csv = CsvWriter::with_header(names);

    for record in records {
        csv.row(scalars(record).map(|(_, value)| match value {
            Value::Null => String::new(),
            Value::String(text) => text.clone(),
            other => other.to_string(),
        }));
    }
    csv.finish()
}

/// Returns the fields of `record` that fit in a CSV cell.
fn scalars(record: &Value) -> impl Iterator<Item = (&String, &Value)> {
    record
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(_, value)| !value.is_array() && !value.is_object())
}

pub(super) fn nothing_measured(reason: NoMeasurement) -> ReportVerdict {
    ReportVerdict::failed(format!("nothing was measured. {}", reason.describe()))
}

/// Returns the headings for the cells of [`sample_row`].
pub(super) fn sample_headings(label: &str, metric: Metric) -> Vec<String> {
    let statistics = if metric.is_duration() {
        ["p50 (ms)", "95% CI (ms)", "p90 (ms)", "p99 (ms)"]
    } else {
        ["Mean", "95% CI", "Min", "Max"]
    };
    [label]
        .into_iter()
        .chain(statistics)
        .map(str::to_owned)
        .collect()
}

/// Summarizes a sample as a table row.
pub(super) fn sample_row(label: String, metric: Metric, sample: &Sample) -> Vec<String> {
    // NaN stands for a value that the sample cannot provide. `cell` prints a placeholder for it.
    let (low, high) = sample.confidence_interval(metric.statistic());
    let interval = if low.is_nan() {
        cell(low)
    } else {
        format!("{} to {}", cell(low), cell(high))
    };
    let tails = if metric.is_duration() {
        [sample.quantile(0.9), sample.p99().unwrap_or(f64::NAN)]
    } else {
        [sample.quantile(0.0), sample.quantile(1.0)]
    };

    let mut row = vec![label, cell(sample.get(metric.statistic())), interval];
    row.extend(tails.map(cell));
    row
}

/// Summarizes a sample as a JSON object, with a confidence interval for `statistic`.
pub(super) fn sample_record(sample: &Sample, statistic: Statistic) -> Value {
    let quantiles =
        QUANTILES.map(|(name, fraction)| (name.to_owned(), rounded(sample.quantile(fraction))));
    let mut record = Value::Object(Map::from_iter(quantiles));
    record["mean"] = rounded(sample.mean());

    let name = statistic_name(statistic);
    let (low, high) = sample.confidence_interval(statistic);
    record[format!("{name}_low")] = rounded(low);
    record[format!("{name}_high")] = rounded(high);
    record
}

/// Returns a name such as `mean` or `p99.9`.
pub(super) fn statistic_name(statistic: Statistic) -> String {
    match statistic {
        Statistic::Mean => "mean".to_owned(),
        Statistic::Quantile(fraction) => format!("p{}", (fraction * 1_000.0).round() / 10.0),
    }
}

/// Describes a relative change, such as `46% lower (40% to 51%)`.
pub(super) fn format_ratio(ratio: &Ratio) -> String {
    if ratio.value.is_nan() {
        return "not comparable".to_owned();
    }
    if ratio.interval.0.is_nan() {
        return "too few runs".to_owned();
    }
    if !ratio.is_significant() {
        return "not significant".to_owned();
    }

    let direction = if ratio.value < 1.0 { "lower" } else { "higher" };
    let (low, high) = ratio.interval;
    if !high.is_finite() || !ratio.has_percentage() {
        return direction.to_owned();
    }

    let [change, low, high] = [ratio.value, low, high].map(|factor| percent_change(factor).round());
    format!(
        "{change}% {direction} ({}% to {}%)",
        low.min(high),
        low.max(high)
    )
}

/// Adds a ratio and its confidence interval to a JSON object, or nulls if there is none.
pub(super) fn insert_ratio(record: &mut Value, ratio: Option<Ratio>) {
    let values = ratio.map_or([f64::NAN; 3], |ratio| {
        [ratio.value, ratio.interval.0, ratio.interval.1]
    });
    for (name, value) in ["ratio", "ratio_low", "ratio_high"].into_iter().zip(values) {
        record[name] = rounded(value);
    }
}

/// Rounds to three decimal places. A value that is not finite becomes `null`.
pub(super) fn rounded(value: f64) -> Value {
    if !value.is_finite() {
        return Value::Null;
    }
    Value::from((value * 1_000.0).round() / 1_000.0)
}
