//! Formats the advice on election timeouts as text or JSON.

use raftworks_labs::experiment::statistics::Statistic;
use raftworks_labs::failover::cluster::Cluster;
use raftworks_labs::failover::etcd::EtcdTimers;
use raftworks_labs::failover::timeout_advice::{
    TimeoutAdvice, TimeoutAssessment, TimeoutReport, TimeoutSearch,
};
use raftworks_sim::DelayDistribution;
use serde_json::{Value, json};

use super::etcd_timers;
use crate::lab::experiment_output::{PrintableReport, ReportVerdict, TextReport, sample_record};
use crate::lab::table::{cell, cells};
use crate::output::counted;

const LIBRARY_NOTE: &str =
    "These numbers measure the Raftworks library. Other implementations differ.";
const PAUSE_WARNING: &str =
    "Process pauses and disk stalls are not simulated. Keep the timeout above the longest one.";

pub(super) struct TimeoutPlan {
    /// The cluster as the file describes it, without the options. If there is no file, this is
    /// `search.cluster`.
    pub(super) from_file: Cluster,
    pub(super) search: TimeoutSearch,
    pub(super) report: TimeoutReport,
}

impl TimeoutPlan {
    fn etcd_timers(&self, assessment: &TimeoutAssessment) -> Option<EtcdTimers> {
        if !self.search.for_etcd {
            return None;
        }
        etcd_timers(&assessment.cluster)
    }

    /// Returns the range to switch to or to keep, with a verb that says which.
    fn chosen(&self) -> Option<(&'static str, &TimeoutAssessment)> {
        let report = &self.report;
        match report.advice {
            TimeoutAdvice::Keep => Some(("Keep", report.current.as_ref()?)),
            // `recommended` returns `None` if there is no advice.
            _ => Some(("Recommended", report.recommended()?)),
        }
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for (label, assessment) in self.report.assessments() {
            let mut range = range_of(&assessment.cluster).to_string();
            if let Some(timers) = self.etcd_timers(assessment) {
                range = format!("{} ({range})", timers.election_timeout_ms());
            }
            let [p50, p90, p99] =
                [0.5, 0.9, 0.99].map(|fraction| cell(assessment.failover_ms.quantile(fraction)));
            let spurious = assessment.spurious_text();
            rows.push(cells([label, &range, &p50, &p90, &p99, &spurious]));
        }

        if !rows.is_empty() {
            let spurious = "Spurious timeouts per year (network only)";
            let headings = [
                "Setting", "Timeout", "p50 (ms)", "p90 (ms)", "p99 (ms)", spurious,
            ];
            rows.insert(0, cells(headings));
        }
        rows
    }

    fn notes(&self) -> Vec<String> {
        let Some((verb, chosen)) = self.chosen() else {
            return Vec::new();
        };
        let setting = match self.etcd_timers(chosen) {
            Some(timers) => timers.to_string(),
            None => format!("election-timeout {}", range_of(&chosen.cluster)),
        };

        let mut notes = vec![format!("{verb}: {setting}")];
        notes.extend(self.report.describe_overrides(&self.from_file));
        notes.push(self.report.advice.reason().to_owned());
        notes.push(LIBRARY_NOTE.to_owned());
        notes.push(PAUSE_WARNING.to_owned());
        notes
    }

    fn record(&self, assessment: &TimeoutAssessment) -> Value {
        let mut record = json!({
            "election_timeout_us": assessment.cluster.election_timeout(),
            "spurious_timeouts_per_year": assessment.spurious_per_year,
            "failover_ms": sample_record(&assessment.failover_ms, Statistic::MEDIAN),
        });
        if let Some(timers) = self.etcd_timers(assessment) {
            record["etcd"] = json!({
                "heartbeat_interval": timers.heartbeat_interval_ms(),
                "election_timeout": timers.election_timeout_ms(),
            });
        }
        record
    }
}

impl PrintableReport for TimeoutPlan {
    fn text(&self) -> TextReport {
        let cluster = self
            .chosen()
            .map_or(&self.search.cluster, |(_, chosen)| &chosen.cluster);
        let (min_us, max_us) = cluster.heartbeat_range_us();
        TextReport {
            title: format!(
                "Failover time with {} and a heartbeat every {}",
                counted(cluster.voters().len(), "voter"),
                DelayDistribution::between(min_us, max_us)
            ),
            rows: self.rows(),
            notes: self.notes(),
        }
    }

    fn records(&self) -> Vec<Value> {
        let report = &self.report;
        let advice = match report.advice {
            TimeoutAdvice::Use => "use",
            TimeoutAdvice::FewerSpuriousTimeouts => "fewer-spurious-timeouts",
            TimeoutAdvice::FasterFailover => "faster-failover",
            TimeoutAdvice::Keep => "keep",
            TimeoutAdvice::NoQuorumAfterCrash
            | TimeoutAdvice::Unreliable
            | TimeoutAdvice::NoFailover => "none",
        };

        let obsolete = report.obsolete_overrides(&self.from_file);
        vec![json!({
            "advice": advice,
            "remove": obsolete.iter().map(ToString::to_string).collect::<Vec<_>>(),
            "reason": report.advice.reason(),
            "recommended": report.recommended().map(|recommended| self.record(recommended)),
            "current": report.current.as_ref().map(|current| self.record(current)),
        })]
    }

    fn verdict(&self) -> Option<ReportVerdict> {
        if self.chosen().is_some() {
            return None;
        }
        let reason = self.report.advice.reason();
        let summary = format!("no election timeout can be recommended. {reason}");
        Some(ReportVerdict::failed(summary))
    }
}

fn range_of(cluster: &Cluster) -> DelayDistribution {
    let (min_us, max_us) = cluster.election_timeout();
    DelayDistribution::between(min_us, max_us)
}
