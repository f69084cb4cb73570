//! The options of Raft, each with what it is good for.

use raftworks_sim::{Limit, Rule, ServerOverride, Setting};

use super::rule_text;
use crate::controls::OptionGroup;
use crate::i18n::span;
use crate::panels::members::TimerWarning;
use crate::t;

/// What an option is called.
#[derive(Clone, Copy)]
pub struct OptionText {
    pub label: &'static str,
    /// What it is good for.
    pub purpose: &'static str,
    /// What people type to find it, besides its label.
    pub also: &'static str,
}

/// Looks up a [`OptionText`] by message id.
macro_rules! option_text {
    ($id:literal) => {
        OptionText {
            label: t!($id),
            purpose: t!(concat!($id, ".purpose")),
            also: t!(concat!($id, ".also")),
        }
    };
}

/// What an option is called, and what it is good for. A rule is called by its sentence.
pub fn option_text(setting: Setting) -> OptionText {
    match setting {
        Setting::PreVote(_) => option_text!("option-pre-vote"),
        Setting::CheckQuorum(_) => option_text!("option-check-quorum"),
        Setting::CheckDisk(_) => option_text!("option-check-disk"),
        Setting::Stickiness(_) => option_text!("option-stickiness"),
        Setting::CatchUp(_) => option_text!("option-catch-up"),
        Setting::Lease(_) => option_text!("option-lease"),
        Setting::Backoff(_) => option_text!("option-backoff"),
        Setting::Batch(_) => option_text!("option-batch"),
        Setting::Window(_) => option_text!("option-window"),
        Setting::Snapshots(_) => option_text!("option-snapshots"),
        Setting::Trailing(_) => option_text!("option-trailing"),
        Setting::Chunk(_) => option_text!("option-chunk"),
        Setting::Priority(..) => option_text!("option-priority"),
        Setting::ReadTimeout(_) => option_text!("option-read-timeout"),
        Setting::Limit(limit, _) => match limit {
            Limit::UncommittedEntries => option_text!("option-limit-uncommitted-entries"),
            Limit::UncommittedBytes => option_text!("option-limit-uncommitted-bytes"),
            Limit::LogEntries => option_text!("option-limit-log-entries"),
            Limit::CommandBytes => option_text!("option-limit-command-bytes"),
            Limit::MessageBytes => option_text!("option-limit-message-bytes"),
            Limit::InFlightBytes => option_text!("option-limit-flight-bytes"),
            Limit::Reads => option_text!("option-limit-reads"),
            Limit::Snapshots => option_text!("option-limit-snapshots-sent"),
            Limit::SnapshotBytes => option_text!("option-limit-snapshot-bytes"),
            Limit::SnapshotParts => option_text!("option-limit-snapshot-parts"),
            Limit::MessagesPerSecond => option_text!("option-limit-messages-per-second"),
        },
        Setting::ElectionTimeout(_) => option_text!("option-election-timeout"),
        Setting::Heartbeat(_) => option_text!("option-heartbeat"),
        Setting::Apply(_) => option_text!("option-apply"),
        Setting::Load(_) => option_text!("option-load"),
        Setting::Protection(_) => option_text!("option-protection"),
        Setting::Override(_, own) => match own {
            ServerOverride::ElectionTimeout(_) => option_text!("option-election-timeout"),
            ServerOverride::Heartbeat(_) => option_text!("option-heartbeat"),
            ServerOverride::PreVote(_) => option_text!("option-pre-vote"),
            ServerOverride::CheckQuorum(_) => option_text!("option-check-quorum"),
            ServerOverride::Stickiness(_) => option_text!("option-stickiness"),
            ServerOverride::Campaign(_) => option_text!("option-campaign"),
            ServerOverride::Apply(_) => option_text!("option-apply"),
            ServerOverride::Load(_) => option_text!("option-load"),
            ServerOverride::Rule(which, _) => rule_option(Rule::Raft(which)),
        },
        Setting::Rule(which, _) => rule_option(which),
    }
}

fn rule_option(which: Rule) -> OptionText {
    let text = rule_text(which);
    OptionText {
        label: text.sentence,
        purpose: "",
        also: text.also,
    }
}

/// What a group of options is about.
pub fn option_group(group: OptionGroup) -> &'static str {
    match group {
        OptionGroup::Elections => t!("options-group-elections"),
        OptionGroup::Replication => t!("options-group-replication"),
        OptionGroup::SnapshotsAndReads => t!("options-group-snapshots-and-reads"),
        OptionGroup::Priorities => t!("options-group-priorities"),
        OptionGroup::Limits => t!("options-group-limits"),
    }
}

/// Timers that cannot work.
pub fn timer_warning(warning: TimerWarning) -> String {
    match warning {
        TimerWarning::Heartbeat => t!("options-few-heartbeats").to_owned(),
        TimerWarning::RoundTrip {
            round_trip_us,
            min_timeout_us: shortest_us,
        } => {
            t!(
                "options-slow-votes",
                round_trip = span(round_trip_us),
                timeout = span(shortest_us)
            )
        }
    }
}
