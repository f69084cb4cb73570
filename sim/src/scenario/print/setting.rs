//! Prints options and per-server overrides in scenario syntax.

use std::fmt::{self, Display, Formatter};

use raftworks_core::Backoff;

use super::{Percent, Us};
use crate::scenario::keywords::{LIMITS, word_for};
use crate::world::settings::{Own, Setting, Span};

/// Formats the option and its value, such as `pre-vote on`.
impl Display for Setting {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            Setting::PreVote(on) => write!(f, "pre-vote {}", switch(on)),
            Setting::CheckQuorum(on) => write!(f, "check-quorum {}", switch(on)),
            Setting::CheckDisk(on) => write!(f, "check-disk {}", switch(on)),
            Setting::Stickiness(on) => write!(f, "stickiness {}", switch(on)),
            Setting::CatchUp(on) => write!(f, "catch-up {}", switch(on)),
            Setting::Lease(None) => f.write_str("lease off"),
            Setting::Lease(Some(drift)) => write!(f, "lease drift {}", Percent(drift)),
            Setting::Backoff(Backoff::Redraw) => f.write_str("backoff redraw"),
            Setting::Backoff(Backoff::Exponential) => f.write_str("backoff exponential"),
            Setting::Backoff(Backoff::CandidateRange { min_us, max_us }) => {
                write!(f, "backoff candidates {}", Span::between(min_us, max_us))
            }
            Setting::Backoff(Backoff::Both { min_us, max_us }) => {
                write!(f, "backoff both {}", Span::between(min_us, max_us))
            }
            Setting::Batch(entries) => write!(f, "batch {entries}"),
            Setting::Window(messages) => write!(f, "window {messages}"),
            Setting::Snapshots(None) => f.write_str("snapshots off"),
            Setting::Snapshots(Some(every)) => write!(f, "snapshots {every}"),
            Setting::Trailing(entries) => write!(f, "trailing {entries}"),
            Setting::Chunk(bytes) => write!(f, "chunk {bytes}"),
            Setting::Priority(server, priority) => write!(f, "priority {server} {priority}"),
            Setting::ReadTimeout(us) => write!(f, "read-timeout {}", Us(us)),
            Setting::Limit(limit, most) => {
                write!(f, "limit {} {most}", word_for(&LIMITS, &limit))
            }
            Setting::Apply(us) => write!(f, "apply {}", Us(us)),
            Setting::Load(us) => write!(f, "load {}", Us(us)),
            Setting::Own(server, own) => write!(f, "server {server} {own}"),
            Setting::Rule(rule, on) => write!(f, "rule {} {}", rule.name(), switch(on)),
            Setting::ElectionTimeout(span) => write!(f, "election-timeout {span}"),
            Setting::Heartbeat(us) => write!(f, "heartbeat {}", Us(us)),
            Setting::Protection(protection) => write!(f, "protection {protection}"),
        }
    }
}

/// Formats the override without its server, such as `campaign off`.
impl Display for Own {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            Own::ElectionTimeout(span) => Setting::ElectionTimeout(span).fmt(f),
            Own::Heartbeat(us) => Setting::Heartbeat(us).fmt(f),
            Own::PreVote(on) => Setting::PreVote(on).fmt(f),
            Own::CheckQuorum(on) => Setting::CheckQuorum(on).fmt(f),
            Own::Stickiness(on) => Setting::Stickiness(on).fmt(f),
            Own::Apply(us) => Setting::Apply(us).fmt(f),
            Own::Load(us) => Setting::Load(us).fmt(f),
            Own::Rule(rule, on) => write!(f, "rule {} {}", rule.name(), switch(on)),
            Own::Campaign(on) => write!(f, "campaign {}", switch(on)),
        }
    }
}

fn switch(on: bool) -> &'static str {
    if on { "on" } else { "off" }
}
