//! Parses the parts of a scenario file that configure Raft: the cluster's members
//! (`1 2 3 learners 4`), options for all servers, and options for a single server
//! (`3 campaign off`).

use raftworks_core::{Backoff, Quorums, Rule as CoreRule, ServerId};
use raftworks_sim::notation::LIMIT_KEYWORDS;
use raftworks_sim::settings::MAX_SERVERS;
use raftworks_sim::{MemberSettings, PROTECTIONS, ResourceLimit, Rule, ServerOverride, Setting};

use super::selector::{is_at_server, server};
use super::time::{positive_time_us, span, time};
use super::value::{number, percentage};
use super::{Parsed, checked};
use crate::expected_input::{Expected, InputLimit, SyntaxElement};
use crate::keywords::{BACKOFFS, BackoffKind, OPTIONS, OVERRIDES, OverrideKind};
use crate::lexer::TokenCursor;
use crate::validate::ReferenceKind;

const MAX_BATCH_ENTRIES: u64 = 10_000;
const MAX_WINDOW_MESSAGES: u64 = 1_000;
const MAX_SNAPSHOT_INTERVAL_ENTRIES: u64 = 100_000;
const MAX_CHUNK_BYTES: u64 = 65_536;
const MAX_SNAPSHOT_BYTES: u64 = 1 << 40;

/// Parses a configuration, such as `1 2 3 learners 4 quorums 2 2`.
pub(super) fn members(line: &mut TokenCursor<'_>) -> Parsed<MemberSettings> {
    let start = line.clone();
    let mut members = MemberSettings {
        voters: servers(line)?,
        ..MemberSettings::default()
    };
    if line.take_word("learners") {
        members.learners = servers(line)?;
    }
    if line.take_word("quorums") {
        members.quorums = Some(quorums(line)?);
    }

    match members.build() {
        Ok(_) => Ok(members),
        Err(error) => Err(start.expected(Expected::Members(error))),
    }
}

/// Parses one or more server IDs.
pub(super) fn servers(line: &mut TokenCursor<'_>) -> Parsed<Vec<ServerId>> {
    let mut servers = vec![server(line)?];
    let is_number = |word: &str| word.starts_with(|c: char| c.is_ascii_digit());
    while is_at_server(line) || line.peek_word().is_some_and(is_number) {
        servers.push(server(line)?);
    }
    Ok(servers)
}

pub(super) fn quorums(line: &mut TokenCursor<'_>) -> Parsed<Quorums> {
    let mut size = |expected: SyntaxElement| {
        line.require(expected, |word| {
            let is_valid = |n: &usize| (1..=MAX_SERVERS as usize).contains(n);
            word.parse().ok().filter(is_valid)
        })
    };
    Ok(Quorums {
        election: size(SyntaxElement::ElectionQuorum)?,
        commit: size(SyntaxElement::CommitQuorum)?,
    })
}

/// Parses an override for `server`, such as `campaign off`. Reports `expected` if there is none.
pub(super) fn server_override(
    server: ServerId,
    expected: SyntaxElement,
    line: &mut TokenCursor<'_>,
) -> Parsed<Setting> {
    let kind = line.require_one_of(expected, &OVERRIDES)?;
    let server_override = match kind {
        OverrideKind::ElectionTimeout => {
            let span = span(line)?;
            line.record_reference(ReferenceKind::ElectionTimeout(Some(server)));
            ServerOverride::ElectionTimeout(span)
        }
        OverrideKind::Heartbeat => {
            let us = heartbeat(line)?;
            line.record_reference(ReferenceKind::Heartbeat(Some(server)));
            ServerOverride::Heartbeat(us)
        }
        OverrideKind::PreVote => ServerOverride::PreVote(on_or_off(line)?),
        OverrideKind::CheckQuorum => ServerOverride::CheckQuorum(on_or_off(line)?),
        OverrideKind::Stickiness => ServerOverride::Stickiness(on_or_off(line)?),
        OverrideKind::Apply => ServerOverride::Apply(time(line)?.0),
        OverrideKind::Load => ServerOverride::Load(time(line)?.0),
        OverrideKind::Rule => {
            let rules: Vec<(&str, CoreRule)> = CoreRule::ALL
                .iter()
                .map(|&rule| (rule.name(), rule))
                .collect();
            let rule = line.require_one_of(SyntaxElement::Rule, &rules)?;
            ServerOverride::Rule(rule, on_or_off(line)?)
        }
        OverrideKind::Campaign => ServerOverride::Campaign(on_or_off(line)?),
    };
    Ok(Setting::Override(server, server_override))
}

/// Parses a positive heartbeat interval and returns it in microseconds.
pub(super) fn heartbeat(line: &mut TokenCursor<'_>) -> Parsed<u64> {
    checked(line, SyntaxElement::HeartbeatTime, |line| {
        Ok(Some(time(line)?.0).filter(|&us| us > 0))
    })
}

/// Parses the argument of `switch`: an option, timer, rule or per-server override to change at run
/// time.
pub(super) fn runtime_setting(line: &mut TokenCursor<'_>) -> Parsed<Setting> {
    if line.take_word("election-timeout") {
        return Ok(Setting::ElectionTimeout(span(line)?));
    }
    if line.take_word("heartbeat") {
        return Ok(Setting::Heartbeat(time(line)?.0));
    }
    if line.take_word("server") {
        return server_override(server(line)?, SyntaxElement::ServerOverride, line);
    }
    if line.take_word("rule") {
        let rule = rule(line)?;
        return Ok(Setting::Rule(rule, on_or_off(line)?));
    }
    option(line)
}

pub(super) fn rule(line: &mut TokenCursor<'_>) -> Parsed<Rule> {
    let rules: Vec<(&str, Rule)> = Rule::all()
        .iter()
        .map(|&rule| (rule.name(), rule))
        .collect();
    line.require_one_of(SyntaxElement::Rule, &rules)
}

pub(super) fn option(line: &mut TokenCursor<'_>) -> Parsed<Setting> {
    let name = &*line.peek_keyword();
    if !OPTIONS.contains(&name) {
        return Err(line.expected_one_of(SyntaxElement::Option, &OPTIONS));
    }

    line.skip();
    Ok(match name {
        "pre-vote" => Setting::PreVote(on_or_off(line)?),
        "check-quorum" => Setting::CheckQuorum(on_or_off(line)?),
        "stickiness" => Setting::Stickiness(on_or_off(line)?),
        "catch-up" => Setting::CatchUp(on_or_off(line)?),
        "lease" => lease(line)?,
        "backoff" => Setting::Backoff(backoff(line)?),
        "batch" => Setting::Batch(count(line, InputLimit::Batch, MAX_BATCH_ENTRIES)?),
        "window" => {
            let messages = count(line, InputLimit::Window, MAX_WINDOW_MESSAGES)?;
            Setting::Window(messages as u32)
        }
        "snapshots" => Setting::Snapshots(snapshot_interval(line)?),
        "trailing" => Setting::Trailing(number(line, SyntaxElement::EntryCount)?),
        "chunk" => Setting::Chunk(count(line, InputLimit::Chunk, MAX_CHUNK_BYTES)?),
        "read-timeout" => Setting::ReadTimeout(positive_time_us(line)?),
        "apply" => Setting::Apply(time(line)?.0),
        "load" => Setting::Load(time(line)?.0),
        "poll-delay" => Setting::PollDelay(time(line)?.0),
        "api-fuzzing" => Setting::ApiFuzzing(on_or_off(line)?),
        "limit" => resource_limit(line)?,
        "protection" => {
            let words = PROTECTIONS.map(|protection| (protection.name(), protection));
            Setting::Protection(line.require_one_of(SyntaxElement::Protection, &words)?)
        }
        _ => unreachable!("every word in `OPTIONS` has an arm"),
    })
}

fn snapshot_interval(line: &mut TokenCursor<'_>) -> Parsed<Option<u64>> {
    if line.take_word("off") {
        return Ok(None);
    }
    count(line, InputLimit::Snapshots, MAX_SNAPSHOT_INTERVAL_ENTRIES).map(Some)
}

pub(super) fn on_or_off(line: &mut TokenCursor<'_>) -> Parsed<bool> {
    line.require_one_of(SyntaxElement::OnOrOff, &[("on", true), ("off", false)])
}

fn count(line: &mut TokenCursor<'_>, limit: InputLimit, max: u64) -> Parsed<u64> {
    let is_valid = |n: &u64| (1..=max).contains(n);
    line.require((limit, max), |word| word.parse().ok().filter(is_valid))
}

fn resource_limit(line: &mut TokenCursor<'_>) -> Parsed<Setting> {
    let limit = line.require_one_of(SyntaxElement::LimitName, &LIMIT_KEYWORDS)?;
    let largest = match limit {
        ResourceLimit::SnapshotBytes => MAX_SNAPSHOT_BYTES,
        _ => u32::MAX.into(),
    };

    let is_valid = |n: &u64| (1..=largest).contains(n);
    let max = line.require(SyntaxElement::Maximum, |word| {
        word.parse().ok().filter(is_valid)
    })?;
    Ok(Setting::Limit(limit, max))
}

fn lease(line: &mut TokenCursor<'_>) -> Parsed<Setting> {
    let words = [("drift", true), ("off", false)];
    if line.require_one_of(SyntaxElement::Lease, &words)? {
        return Ok(Setting::Lease(Some(percentage(line)?)));
    }
    Ok(Setting::Lease(None))
}

fn backoff(line: &mut TokenCursor<'_>) -> Parsed<Backoff> {
    let kind = line.require_one_of(SyntaxElement::Backoff, &BACKOFFS)?;
    Ok(match kind {
        BackoffKind::Redraw => Backoff::Redraw,
        BackoffKind::Exponential => Backoff::Exponential,
        BackoffKind::CandidateRange => {
            let (min_us, max_us) = positive_range_us(line)?;
            Backoff::CandidateRange { min_us, max_us }
        }
        BackoffKind::Both => {
            let (min_us, max_us) = positive_range_us(line)?;
            Backoff::Both { min_us, max_us }
        }
    })
}

fn positive_range_us(line: &mut TokenCursor<'_>) -> Parsed<(u64, u64)> {
    let range = checked(line, SyntaxElement::PositiveTimeRange, |line| {
        Ok(Some(span(line)?).filter(|range| range.min_us > 0))
    })?;
    Ok((range.min_us, range.max_us))
}
