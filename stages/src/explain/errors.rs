//! Explains calls without a valid result, and runs that exceed their limits.

use std::collections::BTreeMap;

use raftworks_sim::Role;
use raftworks_view::i18n::duration;

use super::history::{History, Record};
use super::reports::grouped;
use super::story::{Cause, Story, cause, story};
use super::stuck;
use super::text::escape;
use crate::api::{CallError, Crash, Expected, Invalid, Limit, Source, Trigger};
use crate::javascript::{MAX_MEMORY_BYTES, MAX_STEPS};
use crate::t;

pub(super) fn explain(history: &History<'_>, call: &Record, error: &CallError) -> Story {
    let story = describe(call, error);
    let CallError::Crash(Crash::Exception { name, message, .. }) = error else {
        return story;
    };
    let symptoms = ["undefined", "null", "None", "nil ", "out of range"];
    if name.as_deref() == Some("KeyError") || symptoms.iter().any(|it| message.contains(it)) {
        missing_value(history, call, story)
    } else {
        story
    }
}

/// Describes `error` without looking for its cause in earlier calls.
pub(super) fn describe(call: &Record, error: &CallError) -> Story {
    match error {
        CallError::Invalid(it) => invalid(call, it),
        CallError::Crash(Crash::Exception {
            name,
            message,
            line,
        }) => exception(call, name.as_deref(), message, *line),
        CallError::Crash(Crash::MissingHandler) => story!(call, "missing-handler", "rule-handlers"),
        CallError::Crash(Crash::Aborted) => story!(call, "aborted", "rule-return"),
        CallError::Crash(Crash::Unavailable { name, .. }) => {
            story!(
                call,
                "unavailable",
                "rule-virtual-time",
                name = escape(name)
            )
        }
        CallError::Crash(Crash::Limit { limit, .. }) => match limit {
            Limit::Steps => story!(
                call,
                "endless-loop",
                "rule-return",
                millions = MAX_STEPS / 1_000_000
            ),
            Limit::Memory => story!(
                call,
                "out-of-memory",
                "rule-return",
                limit = MAX_MEMORY_BYTES >> 20
            ),
            Limit::Stack => story!(call, "stack-overflow", "rule-return"),
            Limit::Output => story!(call, "too-much-output", "rule-return"),
        },
    }
}

fn exception(call: &Record, name: Option<&str>, message: &str, line: Option<u32>) -> Story {
    // Only a plausible type name may become part of the headline.
    let is_type = |it: &&str| {
        it.len() <= 40
            && it.starts_with(|c: char| c.is_ascii_uppercase())
            && it.chars().all(|c| c.is_ascii_alphanumeric())
    };
    let exception = match name.filter(is_type) {
        Some(name) => {
            let is_vowel = name.starts_with(['A', 'E', 'I', 'O', 'U']);
            t!("phrase-named-exception", name, is_vowel)
        }
        None => t!("phrase-exception").to_owned(),
    };
    let (has_line, line) = (line.is_some(), line.unwrap_or_default());
    let mut story = story!(
        call,
        "exception",
        "rule-any-input",
        exception,
        has_line,
        line
    );
    story.quote = Some(message.to_owned()).filter(|it| !it.is_empty());
    story
}

/// Adds the unusual circumstance of a call that has accessed a missing value, if there is one.
fn missing_value(history: &History<'_>, call: &Record, story: Story) -> Story {
    let (server, last) = (call.server, call.before.log.last_index());
    if let Some((_, request)) = call.append_request() {
        let (index, commit) = (request.prev_log_index, request.leader_commit);
        let end = last.max(request.last_index());
        return if index > last {
            let story = story.because(cause!("cause-beyond-log", index, server, last));
            story.with_rule(t!("rule-consistency")).with_context()
        } else if commit > end {
            let story = story.because(cause!("cause-commit-beyond-log", commit, last = end));
            story.with_rule(t!("rule-follower-commit")).with_context()
        } else if let Some(index) = call.conflict() {
            let story = story.because(cause!("cause-conflict", index));
            story.with_rule(t!("rule-truncate")).with_context()
        } else {
            story
        };
    }
    if call.trigger == Trigger::Start && call.before.saved.is_none() {
        return story.because(cause!("cause-nothing-saved"));
    }
    let (calls, term) = (history.in_term(call), call.before.term);
    let votes = history.quorum(calls.iter().copied().filter(|it| it.receives_vote(term)));
    if call.before.role == Role::Candidate && votes.is_some() {
        let story = story.because(cause!("cause-new-leader"));
        return story.with_rule(t!("rule-leader-state"));
    }
    if let Some((_, old, _)) = call.append_reply().filter(|it| it.1.term < term) {
        let story = story.because(cause!("cause-match-old-term", term = old.term));
        return story.with_rule(t!("rule-back-off")).with_context();
    }
    match (outdated_refusal(&calls), call.append_reply()) {
        (Some((cause, steps)), _) => story.because(cause).after(steps).with_context(),
        (None, Some((peer, request, false))) => story.because(cause!(
            "cause-refusal",
            peer,
            index = request.prev_log_index,
            last
        )),
        _ => return story,
    }
    .with_rule(t!("rule-back-off"))
}

/// Looks for a refusal that told the leader nothing new, and after which it has not sent that
/// follower another request. `calls` are those of the leader's term.
fn outdated_refusal<'r>(calls: &[&'r Record]) -> Option<(Cause, Vec<&'r Record>)> {
    for (position, call) in calls.iter().enumerate().rev() {
        let Some((peer, request, false)) = call.append_reply() else {
            continue;
        };
        let index = request.prev_log_index;
        let covers = |it: &&&Record| match it.append_reply() {
            Some((from, other, _)) if from != peer || other.term != request.term => false,
            Some((_, other, true)) => other.last_index() >= index,
            Some((_, other, false)) => other.prev_log_index <= index,
            None => false,
        };
        let (earlier, later) = calls.split_at(position);
        let covering: Vec<_> = earlier.iter().rev().filter(covers).take(2).collect();
        let is_pending = later.iter().all(|it| it.append_to(peer).is_none());
        if request.term == call.before.term && !covering.is_empty() && is_pending {
            let steps = covering.into_iter().copied().chain([*call]).collect();
            return Some((cause!("cause-outdated-refusal", peer, index), steps));
        }
    }
    None
}

fn invalid(call: &Record, invalid: &Invalid) -> Story {
    let (path, expected) = (&invalid.path, expectation(invalid.expected));
    let problem = match &invalid.found {
        Some(found) => t!("invalid-value", path, found = escape(found), expected),
        // Here `null` is valid, so the value is missing.
        None if invalid.expected == Expected::Vote => t!("invalid-undefined", path, expected),
        None => t!("invalid-nothing", path, expected),
    };
    let story = match &invalid.source {
        Source::Variable => story!(call, "invalid-variable", "rule-variables", path, problem),
        Source::Argument(function) => {
            let story = story!(
                call,
                "invalid-argument",
                "rule-send",
                function,
                path,
                problem
            );
            story.with_rule(match *function {
                "setTimer" => t!("rule-timers"),
                "save" => t!("rule-save"),
                "apply" => t!("rule-apply"),
                "answer" => t!("rule-accept-read"),
                _ => t!("rule-send"),
            })
        }
        Source::Request(rpc) => {
            let story = story!(
                call,
                "invalid-request",
                "rule-append-fields",
                rpc,
                path,
                problem
            );
            match rpc.as_str() {
                "RequestVote" => story.with_rule(t!("rule-vote-fields")),
                _ => story,
            }
        }
        Source::Reply if path == "reply" && invalid.found.is_none() => {
            story!(call, "missing-reply", "rule-replies")
        }
        Source::Reply => story!(call, "invalid-reply", "rule-replies", path, problem),
    };
    match (invalid.expected, invalid.found.as_deref()) {
        (Expected::LogIndex(_), Some("0")) => story.because(cause!("cause-placeholder")),
        _ if path.contains('[') && invalid.expected != Expected::Placeholder => {
            story.because(cause!("cause-not-an-entry"))
        }
        _ => story,
    }
}

fn expectation(expected: Expected) -> String {
    let text = match expected {
        Expected::WholeNumber => t!("expected.number"),
        Expected::Boolean => t!("expected.boolean"),
        Expected::Object => t!("expected.object"),
        Expected::Array => t!("expected.array"),
        Expected::Role => t!("expected.role"),
        Expected::Vote => t!("expected.vote"),
        Expected::Peer => t!("expected.peer"),
        Expected::Entry => t!("expected.entry"),
        Expected::Placeholder => t!("expected.placeholder"),
        Expected::RpcName => t!("expected.rpc"),
        Expected::TimerName => t!("expected.timer"),
        Expected::Delay => t!("expected.delay"),
        Expected::Read => t!("expected.read"),
        Expected::LogIndex(last) => return t!("expected.index", count = last),
    };
    text.to_owned()
}

/// Blames the handler that has run and sent the most. Answering a request is no fault.
pub(super) fn flood(history: &History<'_>) -> Story {
    let mut totals = BTreeMap::new();
    for call in &history.calls {
        let (calls, sent, last) = totals
            .entry((call.server, call.handler()))
            .or_insert((0, 0, call));
        *calls += 1;
        *sent += call.sent().count() as u64;
        *last = call;
    }
    let weight = |&(calls, sent, call): &(u64, u64, &Record)| {
        let is_answer = matches!(call.trigger, Trigger::Request { .. });
        sent + if is_answer { 0 } else { calls }
    };
    let Some((calls, sent, call)) = totals.into_values().max_by_key(weight) else {
        return Story::default();
    };
    let (calls, sent, time) = (grouped(calls), grouped(sent), duration(call.time.0));
    let story = story!(call, "flood", "rule-flood", calls, sent, time);
    let refusals = match call.append_reply() {
        Some((peer, _, false)) => stuck::endless_refusals(history, call.server, peer),
        _ => None,
    };
    match refusals {
        Some(cause) => cause.under(story.headline),
        None => story,
    }
}
