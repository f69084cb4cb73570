//! Sentences that summarize a benchmark: the measured value and the cluster's bottleneck.

use raftworks_scenario::parse_time;
use raftworks_view::i18n::decimal;

use crate::experiment::LabSummary;
use crate::experiment::critical_path::{Bottleneck, DelaySource};
use crate::experiment::labels::exact_range;
use crate::experiment::metric::Metric;
use crate::experiment::no_measurement::NoMeasurement;
use crate::t;

/// Returns the summary of an experiment that measured nothing.
pub(super) fn nothing_measured(reason: NoMeasurement) -> LabSummary {
    LabSummary {
        headline: t!("performance-nothing").to_owned(),
        details: reason.describe(),
    }
}

/// Returns the headline that reports `value`, the formatted median or mean of `metric`.
pub fn headline(metric: Metric, value: &str) -> String {
    match metric {
        Metric::Failover => t!("performance-headline-failover", value),
        Metric::Latency => t!("performance-headline-latency", value),
        Metric::Throughput => t!("performance-headline-throughput", value),
        Metric::Elections => t!("performance-headline-elections", value),
        Metric::Messages => t!("performance-headline-messages", value),
    }
}

/// Names the overrides of a variant in prose, such as "3 servers" for `servers 3`. A line that has
/// no such name is quoted as the user typed it.
pub(super) fn settings(overrides: &str) -> String {
    let lines = overrides.split(';').map(str::trim);
    let names: Vec<String> = lines.filter(|line| !line.is_empty()).map(setting).collect();
    if names.is_empty() {
        return t!("performance-baseline").to_owned();
    }
    names.join(", ")
}

fn setting(line: &str) -> String {
    let words: Vec<&str> = line.split_whitespace().collect();
    let (keyword, value) = match words[..] {
        // A log-normal distribution is not the range between its two times.
        [keyword, value] if !value.contains('~') => (keyword, setting_value(value)),
        _ => return t!("performance-setting-other", line),
    };
    match keyword {
        "disk" => t!("performance-setting-disk", value),
        "latency" => t!("performance-setting-latency", value),
        "loss" => t!("performance-setting-loss", value),
        "servers" if value == "1" => t!("performance-setting-one-server").to_owned(),
        "servers" => t!("performance-setting-servers", value),
        "election-timeout" => t!("performance-setting-timeout", value),
        "heartbeat" => t!("performance-setting-heartbeat", value),
        _ => t!("performance-setting-other", line),
    }
}

/// Spells out a time or a range of times. Any other value stays as it is.
pub(super) fn setting_value(text: &str) -> String {
    let (min, max) = text.split_once("..").unwrap_or((text, text));
    match (parse_time(min), parse_time(max)) {
        (Some(min), Some(max)) => exact_range(min.0, max.0),
        _ => text.to_owned(),
    }
}

/// Returns a sentence that names the bottleneck and its share of the time.
pub fn bottleneck(bottleneck: &Bottleneck) -> String {
    share_of_time(bottleneck.source, bottleneck.share)
}

/// Names the bottleneck, and every source of delay within a percentage point of it.
pub(super) fn main_costs(bottleneck: &Bottleneck) -> String {
    let mut costs = bottleneck.breakdown();
    costs.retain(|(_, share)| bottleneck.share - share <= 0.01);
    let sentences = costs
        .into_iter()
        .map(|(source, share)| share_of_time(source, share));
    sentences.collect::<Vec<_>>().join(" ")
}

fn share_of_time(source: DelaySource, share: f64) -> String {
    let percent = decimal(share * 100.0, 0);
    match source {
        DelaySource::Clients => t!("performance-limits-clients", percent),
        DelaySource::Network => t!("performance-limits-network", percent),
        DelaySource::Bandwidth => t!("performance-limits-bandwidth", percent),
        DelaySource::LeaderDisk => t!("performance-limits-leader-disk", percent),
        DelaySource::Disks => t!("performance-limits-disks", percent),
        DelaySource::StateMachine => t!("performance-limits-state-machine", percent),
        DelaySource::Stalls => t!("performance-limits-stalls", percent),
        DelaySource::Polling => t!("performance-limits-polling", percent),
        DelaySource::Unknown => t!("performance-limits-unknown", percent),
        DelaySource::Timer => t!("performance-limits-timer", percent),
        DelaySource::Idle => t!("performance-limits-idle", percent),
    }
}

/// Returns the name of a source of delay.
pub fn delay_source(source: DelaySource) -> &'static str {
    match source {
        DelaySource::Clients => t!("performance-source-clients"),
        DelaySource::Network => t!("performance-source-network"),
        DelaySource::Bandwidth => t!("performance-source-bandwidth"),
        DelaySource::LeaderDisk => t!("performance-source-leader-disk"),
        DelaySource::Disks => t!("performance-source-disks"),
        DelaySource::StateMachine => t!("performance-source-state-machine"),
        DelaySource::Stalls => t!("performance-source-stalls"),
        DelaySource::Polling => t!("performance-source-polling"),
        DelaySource::Unknown => t!("performance-source-unknown"),
        DelaySource::Timer => t!("performance-source-timer"),
        DelaySource::Idle => t!("performance-source-idle"),
    }
}
