//! Formats the measurements of one metric, with a row for each variant of the scenario.

use raftworks_labs::experiment::labels::metric_labels;
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::no_measurement::NoMeasurement;
use raftworks_labs::experiment::statistics::Sample;
use raftworks_labs::performance::benchmark::{Benchmark, BenchmarkReport};
use serde_json::Value;

use crate::lab::experiment_output::{
    PrintableReport, RATIO_HEADING, ReportVerdict, TextReport, format_ratio, insert_ratio,
    nothing_measured, rounded, sample_headings, sample_record, sample_row,
};
use crate::lab::table::cell;
use crate::output::counted;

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
        if !self.measured_nothing() {
            return None;
        }
        let summary = match self.samples.len() {
            1 => "nothing was measured, because too many requests were skipped",
            _ => "nothing was measured with any setting",
        };
        Some(ReportVerdict::failed(summary.to_owned()))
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
            if self.benchmark.metric.needs_requests() {
                record["skipped"] = self.skipped[index].count.into();
                record["withheld"] = self.describe_withheld(index).into();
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
        if let Some(reason) = report.describe_withheld(index) {
            notes.push(labeled("Withheld", &reason));
        } else if *metric == Metric::Latency
            && let Some(tail) = hidden_tail(&report.samples[index])
        {
            notes.push(labeled("Note", &tail));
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

/// Describes the requests that took over ten times as long as p99. An outage in a long run can
/// affect less than 1% of them, and so change no percentile in the table.
fn hidden_tail(latencies_ms: &Sample) -> Option<String> {
    let limit_ms = 10.0 * latencies_ms.p99()?;
    let values = latencies_ms.values().iter().copied();
    let slow: Vec<f64> = values
        .filter(|&ms| ms.is_finite() && ms > limit_ms)
        .collect();

    let slowest_ms = slow.iter().copied().reduce(f64::max)?;
    Some(format!(
        "{} took over ten times as long as p99, up to {} ms.",
        counted(slow.len(), "request"),
        cell(slowest_ms)
    ))
}
