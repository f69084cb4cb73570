//! Formats the report of `raftworks bench --metric load`, which finds the highest request rate that
//! a cluster sustains.

use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::statistics::Statistic;
use raftworks_labs::performance::load_test::{LoadLevel, LoadReport, MIN_RATE, Saturation};
use serde_json::Value;

use crate::lab::experiment_output::{
    PrintableReport, TextReport, nothing_measured, sample_headings, sample_record, sample_row,
};

impl PrintableReport for LoadReport {
    fn text(&self) -> TextReport {
        let mut rows = vec![sample_headings("Load (requests/s)", Metric::Latency)];
        let levels = self.levels.iter();
        rows.extend(
            levels.map(|level| {
                sample_row(level.rate.to_string(), Metric::Latency, &level.latency_ms)
            }),
        );
        let reason = match self.saturation() {
            Some(Saturation::Latency) => {
                "above this, median latency is over three times that at the lowest rate"
            }
            Some(Saturation::Throughput) => "above this, less than 90% of the requests succeed",
            None => "higher rates were not tested",
        };
        let mut notes = self.caveats();
        let rate = self.max_sustained_rate();
        notes.extend(
            rate.map(|rate| format!("Highest sustained load: {rate} requests/s ({reason})")),
        );
        TextReport {
            title: "Latency under load".to_owned(),
            rows,
            notes,
        }
    }

    fn verdict(&self) -> Option<(bool, String)> {
        let overloaded = || {
            let summary = format!(
                "less than 90% of the requests succeed at {MIN_RATE} requests/s, the lowest rate"
            );
            self.max_sustained_rate()
                .is_none()
                .then_some((false, summary))
        };
        self.failure.map(nothing_measured).or_else(overloaded)
    }

    fn records(&self) -> Vec<Value> {
        let record = |level: &LoadLevel| {
            let mut record = sample_record(&level.latency_ms, Statistic::MEDIAN);
            record["runs"] = level.latency_ms.run_count().into();
            record["samples"] = level.latency_ms.values().len().into();
            record["requests_per_second"] = level.rate.into();
            record["sustained"] = level.is_sustained().into();
            record["max_requests_per_second"] = self.max_sustained_rate().into();
            record
        };
        self.levels.iter().map(record).collect()
    }
}
