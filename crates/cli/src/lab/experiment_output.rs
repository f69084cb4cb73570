//! Prints the report of an experiment as text, JSON or CSV.

use raftworks_labs::experiment::csv::CsvWriter;
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::no_measurement::NoMeasurement;
use raftworks_labs::experiment::statistics::{Ratio, Sample, Statistic, percent_change};
use serde_json::{Map, Value};

use super::reproduce_hint;
use super::table::{cell, table};
use crate::output;
use crate::output::{print, print_data, success_if};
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

/// A report that [`print_report`] can print.
pub(super) trait PrintableReport {
    /// Returns the human-readable form.
    fn text(&self) -> TextReport;

    /// Returns the machine-readable form, as JSON objects. The printer adds `command` to each.
    fn records(&self) -> Vec<Value>;

    /// Returns whether a check passed and a summary, or `None` if the report checks nothing.
    fn verdict(&self) -> Option<(bool, String)> {
        None
    }
}

/// The text output of an experiment, from top to bottom.
pub(super) struct TextReport {
    pub(super) title: String,
    /// The table, with the headings first. It may be empty.
    pub(super) rows: Vec<Vec<String>>,
    pub(super) notes: Vec<String>,
}

/// The output formats of experiments.
#[derive(Clone, Copy)]
pub(super) enum ReportFormat {
    Text,
    JsonLines,
    /// The scalar fields of the records.
    Csv,
}

impl ReportFormat {
    /// Returns this format if its flag is set, and text otherwise.
    pub(super) fn or_text_unless(self, flag: bool) -> ReportFormat {
        if flag { self } else { ReportFormat::Text }
    }
}

/// Prints a report and returns the exit code. Text ends with the verdict if there is one, and
/// otherwise with the command that repeats the experiment.
pub(super) fn print_report(
    report: &impl PrintableReport,
    format: ReportFormat,
) -> Result<u8, String> {
    let verdict = report.verdict();
    // The other formats have no place for the verdict line.
    if let Some((false, summary)) = &verdict
        && !matches!(format, ReportFormat::Text)
    {
        output::status(&format!("FAILED: {summary}"));
    }
    let records = || {
        let mut records = report.records();
        for record in &mut records {
            record["command"] = this_command().into();
        }
        records
    };
    match format {
        ReportFormat::Text => {
            let TextReport { title, rows, notes } = report.text();
            let notes: String = notes.into_iter().map(|note| note + "\n").collect();
            print(&format!("{title}\n{}{notes}", table(&rows)))?;
            match &verdict {
                Some((passed, summary)) => return output::verdict(*passed, summary),
                None => print(&reproduce_hint())?,
            }
        }
        ReportFormat::JsonLines => {
            print_data(
                &records()
                    .iter()
                    .map(|note| note.to_string() + "\n")
                    .collect::<String>(),
            )?;
        }
        ReportFormat::Csv => print_data(&to_csv(&records()))?,
    }
    Ok(success_if(verdict.is_none_or(|(passed, _)| passed)))
}

fn to_csv(records: &[Value]) -> String {
    fn scalars(record: &Value) -> impl Iterator<Item = (&String, &Value)> {
        let fields = record.as_object().into_iter().flatten();
        fields.filter(|(_, value)| !value.is_array() && !value.is_object())
    }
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

/// Returns the verdict of an experiment that measured nothing.
pub(super) fn nothing_measured(reason: NoMeasurement) -> (bool, String) {
    (
        false,
        format!("nothing was measured. {}", reason.describe()),
    )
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
    let (name, (low, high)) = (
        statistic_name(statistic),
        sample.confidence_interval(statistic),
    );
    record["mean"] = rounded(sample.mean());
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
    value
        .is_finite()
        .then(|| (value * 1_000.0).round() / 1_000.0)
        .into()
}
