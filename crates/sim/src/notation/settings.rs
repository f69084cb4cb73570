//! Prints the settings of servers, links and clients.

use std::fmt::{self, Display, Formatter};

use raftworks_core::{Backoff, ServerId};

use crate::notation::{
    DisplayMicros, KEY_DISTRIBUTIONS, LIMIT_KEYWORDS, OrOff, Percent, READ_MODES, keyword_for,
};
use crate::rng::DelayDistribution;
use crate::settings::{ClientSettings, LinkChange, MemberSettings, ServerOverride, Setting};

impl Display for MemberSettings {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let list = |ids: &[ServerId]| {
            let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
            ids.join(" ")
        };
        f.write_str(&list(&self.voters))?;
        if !self.learners.is_empty() {
            write!(f, " learners {}", list(&self.learners))?;
        }
        match self.quorums {
            Some(quorums) => write!(f, " quorums {} {}", quorums.election, quorums.commit),
            None => Ok(()),
        }
    }
}

/// Formats the option and its value, such as `pre-vote on`.
impl Display for Setting {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            Setting::PreVote(on) => write!(f, "pre-vote {}", on_off_keyword(on)),
            Setting::CheckQuorum(on) => write!(f, "check-quorum {}", on_off_keyword(on)),
            Setting::Stickiness(on) => write!(f, "stickiness {}", on_off_keyword(on)),
            Setting::CatchUp(on) => write!(f, "catch-up {}", on_off_keyword(on)),
            Setting::Lease(None) => f.write_str("lease off"),
            Setting::Lease(Some(drift)) => write!(f, "lease drift {}", Percent(drift)),
            Setting::Backoff(Backoff::Redraw) => f.write_str("backoff redraw"),
            Setting::Backoff(Backoff::Exponential) => f.write_str("backoff exponential"),
            Setting::Backoff(Backoff::CandidateRange { min_us, max_us }) => {
                write!(
                    f,
                    "backoff candidates {}",
                    DelayDistribution::between(min_us, max_us)
                )
            }
            Setting::Backoff(Backoff::Both { min_us, max_us }) => {
                write!(
                    f,
                    "backoff both {}",
                    DelayDistribution::between(min_us, max_us)
                )
            }
            Setting::Batch(entries) => write!(f, "batch {entries}"),
            Setting::Window(messages) => write!(f, "window {messages}"),
            Setting::Snapshots(None) => f.write_str("snapshots off"),
            Setting::Snapshots(Some(every)) => write!(f, "snapshots {every}"),
            Setting::Trailing(entries) => write!(f, "trailing {entries}"),
            Setting::Chunk(bytes) => write!(f, "chunk {bytes}"),
            Setting::ReadTimeout(us) => write!(f, "read-timeout {}", DisplayMicros(us)),
            Setting::Limit(limit, max) => {
                write!(f, "limit {} {max}", keyword_for(&LIMIT_KEYWORDS, &limit))
            }
            Setting::Apply(us) => write!(f, "apply {}", DisplayMicros(us)),
            Setting::Load(us) => write!(f, "load {}", DisplayMicros(us)),
            Setting::PollDelay(us) => write!(f, "poll-delay {}", DisplayMicros(us)),
            Setting::ApiFuzzing(on) => write!(f, "api-fuzzing {}", on_off_keyword(on)),
            Setting::Override(server, server_override) => {
                write!(f, "server {server} {server_override}")
            }
            Setting::Rule(rule, on) => write!(f, "rule {} {}", rule.name(), on_off_keyword(on)),
            Setting::ElectionTimeout(span) => write!(f, "election-timeout {span}"),
            Setting::Heartbeat(us) => write!(f, "heartbeat {}", DisplayMicros(us)),
            Setting::Protection(protection) => write!(f, "protection {protection}"),
        }
    }
}

/// Formats the override without its server, such as `campaign off`.
impl Display for ServerOverride {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            ServerOverride::ElectionTimeout(span) => Setting::ElectionTimeout(span).fmt(f),
            ServerOverride::Heartbeat(us) => Setting::Heartbeat(us).fmt(f),
            ServerOverride::PreVote(on) => Setting::PreVote(on).fmt(f),
            ServerOverride::CheckQuorum(on) => Setting::CheckQuorum(on).fmt(f),
            ServerOverride::Stickiness(on) => Setting::Stickiness(on).fmt(f),
            ServerOverride::Apply(us) => Setting::Apply(us).fmt(f),
            ServerOverride::Load(us) => Setting::Load(us).fmt(f),
            ServerOverride::Rule(rule, on) => {
                write!(f, "rule {} {}", rule.name(), on_off_keyword(on))
            }
            ServerOverride::Campaign(on) => write!(f, "campaign {}", on_off_keyword(on)),
        }
    }
}

fn on_off_keyword(on: bool) -> &'static str {
    if on { "on" } else { "off" }
}

impl Display for LinkChange {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mut parts = Vec::new();
        if let Some(latency) = self.latency {
            parts.push(format!("latency {latency}"));
        }
        if let Some(ppm) = self.loss_ppm {
            parts.push(format!("loss {}", Percent(ppm)));
        }
        if let Some(ppm) = self.duplicate_ppm {
            parts.push(format!("duplicate {}", Percent(ppm)));
        }
        if let Some(ppm) = self.corrupt_ppm {
            parts.push(format!("corrupt {}", Percent(ppm)));
        }
        if let Some(us) = self.jitter_us {
            parts.push(format!("jitter {}", DisplayMicros(us)));
        }
        if let Some((ppm, extra_latency)) = self.stragglers {
            parts.push(format!("stragglers {} {extra_latency}", Percent(ppm)));
        }
        if let Some(bytes) = self.bandwidth {
            parts.push(format!("bandwidth {}", OrOff(bytes)));
        }
        if let Some(max) = self.capacity {
            parts.push(format!("capacity {}", OrOff(u64::from(max))));
        }

        f.write_str(&parts.join(" "))
    }
}

/// Formats the think time and the timeout, and any other setting that differs from its default.
impl Display for ClientSettings {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self.open_loop_limit {
            None => write!(f, "pause {}", self.think_time)?,
            Some(max) => write!(f, "every {} outstanding {max}", self.think_time)?,
        }
        if self.start_us > 0 {
            write!(f, " start {}", DisplayMicros(self.start_us))?;
        }
        write!(f, " timeout {}", DisplayMicros(self.timeout_us))?;
        if let Some(server) = self.colocated_with {
            write!(f, " near {server}")?;
        }

        let defaults = ClientSettings::default();
        if (self.keys, self.key_distribution) != (defaults.keys, defaults.key_distribution) {
            let distribution = keyword_for(&KEY_DISTRIBUTIONS, &self.key_distribution);
            write!(f, " keys {} {distribution}", self.keys)?;
        }
        if self.reads_ppm > 0 || self.read_mode != defaults.read_mode {
            let mode = keyword_for(&READ_MODES, &self.read_mode);
            write!(f, " reads {} {mode}", Percent(self.reads_ppm))?;
        }
        if self.cas_ppm > 0 {
            write!(f, " cas {}", Percent(self.cas_ppm))?;
        }

        if !self.retry {
            f.write_str(" retry off")?;
        }
        if self.duplicate_ppm > 0 {
            write!(f, " duplicate {}", Percent(self.duplicate_ppm))?;
        }
        if self.abandon_ppm > 0 {
            write!(f, " abandon {}", Percent(self.abandon_ppm))?;
        }
        Ok(())
    }
}
