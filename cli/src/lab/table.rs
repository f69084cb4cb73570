//! Formats measurements as text tables, CSV and JSON.

use raftworks_labs::experiment::metric::Measure;
use raftworks_labs::experiment::statistics::{Change, Sample};
use raftworks_view::escape;
use raftworks_view::words;
use serde_json::{Value, json};

/// The quantiles in JSON and CSV output.
const QUANTILES: [(&str, f64); 5] = [
    ("p50", 0.5),
    ("p90", 0.9),
    ("p95", 0.95),
    ("p99", 0.99),
    ("max", 1.0),
];

/// Returns the headings for the cells of [`row`].
pub(super) fn columns(measure: Measure) -> [&'static str; 4] {
    if measure.is_time() {
        ["p50 (ms)", "95% CI (ms)", "p90 (ms)", "p99 (ms)"]
    } else {
        ["Mean", "95% CI", "Min", "Max"]
    }
}

/// Summarizes a sample as table cells.
pub(super) fn row(measure: Measure, sample: &Sample) -> Vec<String> {
    let statistic = measure.middle();
    let (low, high) = sample.interval(statistic);
    let quantiles = if measure.is_time() {
        [0.9, 0.99]
    } else {
        [0.0, 1.0]
    };
    let [third, fourth] = quantiles.map(|quantile| cell(sample.quantile(quantile)));
    let interval = format!("{} to {}", cell(low), cell(high));
    vec![cell(sample.value(statistic)), interval, third, fourth]
}

/// Formats a measurement. NaN stands for an empty sample, and infinity for a failover that did
/// not complete.
pub(super) fn cell(value: f64) -> String {
    match value {
        _ if value.is_nan() => words::NO_VALUE.to_owned(),
        _ if value.is_infinite() => "\u{221e}".to_owned(),
        _ if value > 0.0 && value < 1.0 => format!("{value:.3}"),
        _ if value < 100.0 => format!("{value:.1}"),
        _ => format!("{value:.0}"),
    }
}

/// The heading for the cells of [`compared`].
pub(super) const CHANGE: &str = "Change (95% CI)";

/// Describes a relative change, such as `46% lower (40% to 51%)`.
pub(super) fn compared(change: &Change) -> String {
    if change.times.is_nan() {
        return "not comparable".to_owned();
    }
    if !change.is_clear() {
        return "not significant".to_owned();
    }
    let direction = if change.times < 1.0 {
        "lower"
    } else {
        "higher"
    };
    let (low, high) = change.between;
    if !high.is_finite() || !change.times.is_finite() {
        return direction.to_owned();
    }
    let percent = |ratio: f64| ((ratio - 1.0).abs() * 100.0).round();
    let (low, high) = (percent(low), percent(high));
    let (least, most) = (low.min(high), low.max(high));
    format!(
        "{}% {direction} ({least}% to {most}%)",
        percent(change.times)
    )
}

/// Builds a table row from fixed text.
pub(super) fn cells<'a>(texts: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    texts.into_iter().map(str::to_owned).collect()
}

/// Lays out rows in left-aligned columns.
pub(super) fn table(lines: &[Vec<String>]) -> String {
    let letters = |text: &String| text.chars().count();
    let width = |column: usize| {
        let cells = lines.iter().filter_map(|line| line.get(column));
        cells.map(letters).max().unwrap_or(0)
    };
    let line = |line: &Vec<String>| {
        let cells = line.iter().enumerate();
        let cells = cells.map(|(column, cell)| format!("{cell:0$}  ", width(column)));
        cells.collect::<String>().trim_end().to_owned() + "\n"
    };
    lines.iter().map(line).collect()
}

/// Rounds to three decimal places. A value that is not finite becomes `null`.
pub(super) fn rounded(value: f64) -> Value {
    value
        .is_finite()
        .then(|| (value * 1_000.0).round() / 1_000.0)
        .into()
}

/// Summarizes a sample as a JSON object, with a confidence interval for the median if `middle`
/// is set and for the mean otherwise.
pub(super) fn numbers(sample: &Sample, middle: Option<f64>) -> Value {
    let parts = QUANTILES.map(|(name, part)| (name.to_owned(), rounded(sample.quantile(part))));
    let mut all = Value::Object(parts.into_iter().collect());
    let name = middle.map_or("mean", |_| "p50");
    let (low, high) = sample.interval(middle);
    all["mean"] = rounded(sample.mean());
    all[format!("{name}_low")] = rounded(low);
    all[format!("{name}_high")] = rounded(high);
    all
}

/// Adds the ratio to the baseline, and its confidence interval, to a JSON object.
pub(super) fn add_change(record: &mut Value, change: Option<&Change>) {
    let (low, high) = change.map_or((f64::NAN, f64::NAN), |it| it.between);
    let times = change.map_or(f64::NAN, |it| it.times);
    let both =
        json!({ "ratio": rounded(times), "ratio_low": rounded(low), "ratio_high": rounded(high) });
    if let (Value::Object(all), Value::Object(more)) = (record, both) {
        all.extend(more);
    }
}

/// Formats objects as JSON Lines.
pub(super) fn lines(records: &[Value]) -> String {
    let lines: Vec<String> = records.iter().map(Value::to_string).collect();
    lines.join("\n") + "\n"
}

/// Formats the scalar fields of objects as CSV with a header row.
pub(super) fn csv(records: &[Value]) -> String {
    let fields = |record: &Value| {
        let fields = record.as_object().into_iter().flatten();
        let plain = fields.filter(|(_, value)| !value.is_array() && !value.is_object());
        plain
            .map(|(name, value)| {
                (
                    escape::csv(name).into_owned(),
                    match value {
                        Value::Null => String::new(),
                        Value::String(text) => escape::csv(text).into_owned(),
                        number => number.to_string(),
                    },
                )
            })
            .unzip()
    };
    let mut text = String::new();
    for (place, record) in records.iter().enumerate() {
        let (names, values): (Vec<String>, Vec<String>) = fields(record);
        if place == 0 {
            text += &(names.join(",") + "\n");
        }
        text += &(values.join(",") + "\n");
    }
    text
}
