//! Formats the report of `raftworks bench --preset`, which shows simulated election times
//! next to those of a published experiment.

use raftworks_labs::experiment::statistics::Statistic;
use raftworks_labs::failover::leader_crash::{Agreement, FailoverResults};
use raftworks_labs::failover::reproduction::ReproductionReport;
use serde_json::Value;

use crate::lab::experiment_output::{
    PrintableReport, ReportVerdict, TextReport, sample_record, statistic_name,
};

impl PrintableReport for ReproductionReport {
    fn text(&self) -> TextReport {
        // There is one column for each statistic that was published for any case.
        let mut statistics = Vec::new();
        for published in self
            .results
            .iter()
            .flat_map(|result| &result.case.published)
        {
            if !statistics.contains(&published.statistic) {
                statistics.push(published.statistic);
            }
        }

        let mut headings = vec!["Setting".to_owned()];
        for &statistic in &statistics {
            headings.push(format!("{} (ms)", statistic_name(statistic)));
        }
        headings.push("Result".to_owned());

        let mut rows = vec![headings];
        rows.extend(self.results.iter().map(|results| row(results, &statistics)));
        TextReport {
            title: "Election time as the publication measured it, with its values in parentheses"
                .to_owned(),
            rows,
            notes: Vec::new(),
        }
    }

    fn records(&self) -> Vec<Value> {
        self.results.iter().map(record).collect()
    }

    /// Passes if no result differs and at least one was compared.
    fn verdict(&self) -> Option<ReportVerdict> {
        let matched = self.count(Agreement::Matches);
        let close = self.count(Agreement::WithinSamplingError);
        let differed = self.count(Agreement::Differs);
        let skipped = self.results.len() - matched - close - differed;

        let summary = format!(
            "{matched} matched, {close} within sampling error, {differed} differed, \
             {skipped} not compared"
        );
        Some(ReportVerdict {
            verdict: (differed == 0 && matched + close > 0).into(),
            summary,
        })
    }
}

fn row(results: &FailoverResults, statistics: &[Statistic]) -> Vec<String> {
    let mut row = vec![results.case.name.clone()];
    row.extend(
        statistics
            .iter()
            .map(|statistic| results.comparison(*statistic)),
    );
    row.push(agreement_name(results.agreement()).to_owned());
    row
}

fn record(results: &FailoverResults) -> Value {
    let published = results
        .case
        .published
        .iter()
        .map(|value| (statistic_name(value.statistic), value.ms.into()));

    let mut record = sample_record(&results.times_ms, Statistic::MEDIAN);
    record["settings"] = results.case.name.as_str().into();
    record["runs"] = results.times_ms.run_count().into();
    record["published"] = Value::Object(published.collect());
    record["verdict"] = agreement_name(results.agreement()).into();
    record
}

fn agreement_name(agreement: Agreement) -> &'static str {
    match agreement {
        Agreement::Matches => "matches",
        Agreement::WithinSamplingError => "within sampling error",
        Agreement::Differs => "differs",
        Agreement::TooFewRuns => "too few runs",
        Agreement::NotPublished => "not published",
    }
}
