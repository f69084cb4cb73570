//! Explains calls without a valid result, and runs that exceed their limits.

use std::collections::BTreeMap;

use raftworks_sim::{Role, ServerId};
use raftworks_view::i18n::duration;

use super::history::{History, Record};
use super::reports::grouped;
use super::story::{Cause, Story, Target, cause, story};
use super::text::escape;
use super::{SourceLanguage, stuck};
use crate::api::{CallError, Crash, Expected, Invalid, Limit, Rpc, Source, Trigger};
use crate::javascript::{MAX_MEMORY_BYTES, MAX_STEPS};
use crate::t;

pub(super) fn explain(history: &History<'_>, call: &Record, error: &CallError) -> Story {
    let story = describe(call, error);
    match (error, &call.trigger) {
        (CallError::Crash(Crash::Exception { name, message, .. }), _) => {
            let has_any = |symptoms: &[&str]| {
                name.as_deref() == Some("KeyError")
                    || symptoms.iter().any(|symptom| message.contains(symptom))
            };
            if message == "object is not extensible" {
                story.because(cause!("cause-frozen"))
            } else if has_any(&["undefined", "null", "None", "nil ", "out of range"]) {
                missing_value(history, call, story, has_any(&["'term'", "out of range"]))
            } else {
                story
            }
        }
        (CallError::Crash(Crash::MissingHandler), Trigger::Request { from, request })
            if request.rpc == Rpc::Custom =>
        {
            let story = story.because(cause!("cause-custom-rpc", from, rpc = request.name));
            story.after(history.sender(call))
        }
        (CallError::Invalid(invalid), Trigger::Start)
            if invalid.source == Source::Variable
                && invalid.found.is_none()
                && history.language == SourceLanguage::JavaScript =>
        {
            story.because(cause!("cause-not-top-level"))
        }
        _ => story,
    }
}

/// Describes `error` without looking for its cause in earlier calls.
pub(super) fn describe(call: &Record, error: &CallError) -> Story {
    match error {
        CallError::Invalid(value) => invalid(call, value),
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
            Limit::Output => {
                story!(call, "too-much-output", "rule-return").marking(Target::Handler)
            }
        },
    }
}

fn exception(call: &Record, name: Option<&str>, message: &str, line: Option<u32>) -> Story {
    // Only a plausible type name may become part of the headline.
    let is_type = |name: &&str| {
        name.len() <= 40
            && name.starts_with(|c: char| c.is_ascii_uppercase())
            && name.chars().all(|c| c.is_ascii_alphanumeric())
    };
    let exception = match name.filter(is_type) {
        Some(name) => {
            let is_vowel = name.starts_with(['A', 'E', 'I', 'O', 'U']);
            t!("phrase-named-exception", name, is_vowel)
        }
        None => t!("phrase-exception").to_owned(),
    };
    let has_line = line.is_some();
    let line = line.unwrap_or_default();
    let mut story = story!(
        call,
        "exception",
        "rule-any-input",
        exception,
        has_line,
        line
    );
    if name == Some("ReferenceError") {
        t!("question-undeclared").clone_into(&mut story.question);
        story.rule = t!("rule-declarations");
    }
    story.quote = Some(message.to_owned()).filter(|quote| !quote.is_empty());
    story
}

/// Adds the unusual circumstance of a call that has accessed a missing value, if there is one.
/// `is_entry` tells whether that value seems to be a log entry.
fn missing_value(history: &History<'_>, call: &Record, story: Story, is_entry: bool) -> Story {
    let server = call.server;
    let last = call.before.log.last_index();
    if let Some((_, request)) = call.append_request() {
        let index = request.prev_log_index;
        let commit = request.leader_commit;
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
    let start = history
        .up_to(call)
        .find(|record| record.trigger == Trigger::Start);
    if let Some(start) = start.filter(|start| start.after.role == Role::Leader) {
        let story = story.because(cause!("cause-restarted-as-leader"));
        let story = story.with_rule(t!("rule-restore"));
        return story.after_outcome(start, t!("outcome-leads"));
    }
    let calls = history.in_term(call);
    let term = call.before.term;
    let votes = history.quorum(
        calls
            .iter()
            .copied()
            .filter(|reply| reply.receives_vote(term)),
    );
    if call.before.role == Role::Candidate && call.receives_vote(term) && votes.is_some() {
        let story = story.because(cause!("cause-new-leader"));
        return story.with_rule(t!("rule-leader-state"));
    }
    if let Some((_, old, _)) = call.append_reply().filter(|reply| reply.1.term < term) {
        let story = story.because(cause!("cause-match-old-term", old = old.term, term));
        return story.with_rule(t!("rule-back-off")).with_context();
    }
    let is_client = matches!(
        call.trigger,
        Trigger::ClientRequest(_) | Trigger::ClientRead(_)
    );
    if !is_client && !call.is_tick() && call.append_reply().is_none() {
        story
    } else if call.before.role != Role::Leader {
        story.because(cause!("cause-not-the-leader", server))
    } else if let Some(higher) = call.message_term().filter(|&seen| seen > term) {
        let story = story.because(cause!("cause-higher-term", higher));
        story.with_rule(t!("rule-terms")).with_context()
    } else if is_entry {
        wrong_next_index(history, &calls, call, story)
    } else {
        story
    }
}

/// Adds the reply that may have moved `nextIndex` out of the log. `calls` are those of the leader's
/// term, up to the failing `call`.
fn wrong_next_index(
    history: &History<'_>,
    calls: &[&Record],
    call: &Record,
    story: Story,
) -> Story {
    let mut answers = calls.iter().rev().filter_map(|reply| history.sender(reply));
    if let Some(refusal) = answers.find(|answer| answer.refuses_match()) {
        return story
            .because(cause!("cause-wrong-refusal", peer = refusal.server))
            .with_rule(t!("rule-consistency"))
            .after_outcome(refusal, t!("outcome-refuses"));
    }
    if let Some((cause, steps)) = outdated_refusal(calls) {
        let story = story.because(cause).with_rule(t!("rule-back-off"));
        return story.after(steps).with_context();
    }
    if let Some((cause, steps)) = overlapping_acks(calls) {
        let story = story.because(cause).with_rule(t!("rule-progress"));
        return story.after(steps);
    }
    match (call.append_reply(), pending_reply(calls)) {
        (Some((peer, request, false)), _) => {
            let index = request.prev_log_index;
            let last = call.before.log.last_index();
            let cause = match large_hint(history, call) {
                Some(hint) => cause!("cause-large-hint", peer, hint, last),
                None => cause!("cause-refusal", peer, index, last),
            };
            story
                .because(cause)
                .with_rule(t!("rule-back-off"))
                .after(history.sender(call))
        }
        (None, Some((reply, peer))) => story
            .because(cause!("cause-last-reply", peer))
            .with_rule(t!("rule-progress"))
            .after([reply]),
        _ => story,
    }
}

/// Returns an extra field of the reply that `call` handles, if it could be a `nextIndex` in the
/// follower's log, but not in the leader's.
fn large_hint(history: &History<'_>, call: &Record) -> Option<String> {
    let end = |call: &Record| call.before.log.last_index() + 1;
    let beyond = end(call) + 1..=end(history.sender(call)?);
    let Trigger::Reply { reply, .. } = &call.trigger else {
        return None;
    };
    for (name, value) in reply.json.as_object()? {
        let is_name = name.len() <= 40 && name.chars().all(|c| c.is_ascii_alphabetic() || c == '_');
        let is_index = is_name && !name.to_lowercase().contains("term");
        if is_index && value.as_u64().is_some_and(|index| beyond.contains(&index)) {
            return Some(format!("{name}: {value}"));
        }
    }
    None
}

/// Returns the last reply from the first follower that has not been sent a request since then.
fn pending_reply<'r>(calls: &[&'r Record]) -> Option<(&'r Record, ServerId)> {
    let mut pending = BTreeMap::new();
    for &call in calls {
        pending.extend(call.append_reply().map(|(peer, ..)| (peer, call)));
        pending.retain(|&peer, _| call.append_to(peer).is_none());
    }
    pending.pop_first().map(|(peer, call)| (call, peer))
}

/// Looks for a follower that has acknowledged an entry twice, and has not been sent a request since.
/// `calls` are those of the leader's term.
fn overlapping_acks<'r>(calls: &[&'r Record]) -> Option<(Cause, [&'r Record; 2])> {
    let latest = match calls.last() {
        Some(call) if call.append_reply().is_some() => call,
        _ => pending_reply(calls)?.0,
    };
    let (peer, request, true) = latest.append_reply()? else {
        return None;
    };
    let index = request.indexed_entries().next()?.0;
    let acknowledges = |call: &&Record| match call.append_reply() {
        Some((from, other, true)) if from == peer && call.position < latest.position => {
            other.indexed_entries().any(|(sent, _)| sent == index)
        }
        _ => false,
    };
    let earlier = calls.iter().copied().rfind(acknowledges)?;
    Some((
        cause!("cause-overlapping-acks", peer, index),
        [earlier, latest],
    ))
}

/// Looks for a refusal that told the leader nothing new, and after which it has not sent that
/// follower another request. `calls` are those of the leader's term.
fn outdated_refusal<'r>(calls: &[&'r Record]) -> Option<(Cause, Vec<&'r Record>)> {
    for (position, call) in calls.iter().enumerate().rev() {
        let Some((peer, request, false)) = call.append_reply() else {
            continue;
        };
        let index = request.prev_log_index;
        let covers = |reply: &&&Record| match reply.append_reply() {
            Some((from, other, _)) if from != peer || other.term != request.term => false,
            Some((_, other, true)) => other.last_index() >= index,
            Some((_, other, false)) => other.prev_log_index <= index,
            None => false,
        };
        let (earlier, later) = calls.split_at(position);
        let covering: Vec<_> = earlier.iter().rev().filter(covers).take(2).collect();
        let is_pending = later.iter().all(|record| record.append_to(peer).is_none());
        if request.term == call.before.term && !covering.is_empty() && is_pending {
            let steps = covering.into_iter().copied().chain([*call]).collect();
            return Some((cause!("cause-outdated-refusal", peer, index), steps));
        }
    }
    None
}

fn invalid(call: &Record, invalid: &Invalid) -> Story {
    let path = &invalid.path;
    let expected = expectation(invalid.expected);
    let problem = match &invalid.found {
        Some(found) => t!("invalid-value", path, found = escape(found), expected),
        // Here `null` is valid, so the value is missing.
        None if invalid.expected == Expected::Vote => t!("invalid-undefined", path, expected),
        None => t!("invalid-nothing", path, expected),
    };
    let story = match &invalid.source {
        Source::Variable => {
            let is_start = call.trigger == Trigger::Start;
            story!(
                call,
                "invalid-variable",
                "rule-variables",
                path,
                problem,
                is_start
            )
        }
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
    let story = match invalid.source {
        Source::Argument("send") | Source::Request(_) => story.marking(Target::Sent(path.clone())),
        _ => story,
    };
    match (invalid.expected, invalid.found.as_deref()) {
        (Expected::RpcName, Some(name)) if name.ends_with("Reply\"") => story
            .because(cause!("cause-reply-sent"))
            .with_rule(t!("rule-replies")),
        (Expected::LogIndex(_), Some("0")) => story.because(cause!("cause-placeholder")),
        (Expected::Entry, _) => story.because(cause!("cause-not-an-entry")),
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
    let calls = grouped(calls);
    let sent = grouped(sent);
    let time = duration(history.failure.time.0);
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
