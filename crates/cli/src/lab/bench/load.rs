//! Formats the report of `raftworks bench --metric load`, which has a row for each request rate.

use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::statistics::Statistic;
use raftworks_labs::performance::load_test::LoadReport;
use serde_json::Value;

use crate::lab::experiment_output::{
    PrintableReport, ReportVerdict, TextReport, nothing_measured, rounded, sample_headings,
    sample_record, sample_row,
};
use crate::lab::table::cell;

impl PrintableReport for LoadReport {
    fn text(&self) -> TextReport {
        let mut headings = sample_headings("Load (requests/s)", Metric::Latency);
        headings.push("Throughput (requests/s)".to_owned());

        let mut rows = vec![headings];
        for level in &self.levels {
            let mut row = sample_row(level.rate.to_string(), Metric::Latency, &level.latency_ms);
            row.push(cell(level.throughput));
            rows.push(row);
        }

        let mut notes = Vec::new();
        for level in &self.levels {
            if let Some(reason) = level.describe_withheld() {
                notes.push(format!("Withheld ({} requests/s): {reason}", level.rate));
            }
        }
        // A verdict takes the place of the description.
        if self.verdict().is_none() {
            notes.push(self.describe());
        }
        TextReport {
            title: "Latency under load".to_owned(),
            rows,
            notes,
        }
    }

    fn records(&self) -> Vec<Value> {
        let mut records = Vec::new();
        for level in &self.levels {
            let mut record = sample_record(&level.latency_ms, Statistic::MEDIAN);
            record["runs"] = level.latency_ms.run_count().into();
            record["samples"] = level.latency_ms.values().len().into();
            record["requests_per_second"] = level.rate.into();
            record["throughput"] = rounded(level.throughput);
            record["below_knee"] = level.is_below_knee.into();
            record["skipped"] = level.skipped.count.into();
            record["withheld"] = level.describe_withheld().into();
            records.push(record);
        }
        records
    }

    fn verdict(&self) -> Option<ReportVerdict> {
        match (self.failure, self.last_below_knee()) {
            (Some(reason), _) => Some(nothing_measured(reason)),
            (None, None) => Some(ReportVerdict::failed(self.describe())),
            (None, Some(_)) => None,
        }
    }
}
