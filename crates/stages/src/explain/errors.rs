//! Explains calls without a valid result, and runs that exceed their limits.

use std::collections::BTreeMap;

use raftworks_sim::{Role, ServerId};
use raftworks_view::i18n::duration;

use super::history::{History, Record};
use super::reports::grouped;
use super::story::{Cause, Story, Target, cause, story};
use super::text::escape;
use super::{SourceLanguage, stuck};
use crate::api::{AppendEntries, CallError, Crash, Expected, Invalid, Limit, Rpc, Source, Trigger};
use crate::javascript::{MAX_MEMORY_BYTES, MAX_STEPS};
use crate::t;

/// The length of the longest name from the program that an explanation repeats.
const MAX_NAME_BYTES: usize = 40;

/// The message for a write to an object that the JavaScript runtime has frozen.
const FROZEN_MESSAGE: &str = "object is not extensible";
/// Parts of the messages with which JavaScript, Python and Go report the use of a missing value.
const MISSING_VALUE_SYMPTOMS: &[&str] = &["undefined", "null", "None", "nil ", "out of range"];
/// Parts of messages that suggest that the missing value is a log entry.
const MISSING_ENTRY_SYMPTOMS: &[&str] = &["'term'", "out of range"];

pub(super) fn explain(history: &History<'_>, call: &Record, error: &CallError) -> Story {
    let story = describe(call, error);
    match (error, &call.trigger) {
        (CallError::Crash(Crash::Exception { name, message, .. }), _) => {
            // The message of Python's `KeyError` is just the key, so its type is the symptom.
            let has_any = |symptoms: &[&str]| {
                name.as_deref() == Some("KeyError")
                    || symptoms.iter().any(|symptom| message.contains(symptom))
            };
            if message == FROZEN_MESSAGE {
                story.because(cause!("cause-frozen"))
            } else if has_any(MISSING_VALUE_SYMPTOMS) {
                let is_entry = has_any(MISSING_ENTRY_SYMPTOMS);
                missing_value(history, call, story, is_entry)
            } else {
                story
            }
        }
        (CallError::Crash(Crash::MissingHandler), Trigger::Request { from, request })
            if request.rpc == Rpc::Custom =>
        {
            story
                .because(cause!("cause-custom-rpc", from, rpc = request.name))
                .after(history.sender(call))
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
        name.len() <= MAX_NAME_BYTES
            && name.starts_with(|first: char| first.is_ascii_uppercase())
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric())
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

    if !message.is_empty() {
        story.quote = Some(message.to_owned());
    }
    story
}

/// Adds the unusual circumstance of a call that has accessed a missing value, if there is one.
/// `is_entry` tells whether that value seems to be a log entry.
fn missing_value(history: &History<'_>, call: &Record, story: Story, is_entry: bool) -> Story {
    if let Some((_, request)) = call.append_request() {
        return unusual_append(call, request, story);
    }

    if call.trigger == Trigger::Start && call.before.saved.is_none() {
        return story.because(cause!("cause-nothing-saved"));
    }
    if let Some(start) = history
        .up_to(call)
        .find(|record| record.trigger == Trigger::Start)
        && start.after.role == Role::Leader
    {
        return story
            .because(cause!("cause-restarted-as-leader"))
            .with_rule(t!("rule-restore"))
            .after_outcome(start, t!("outcome-leads"));
    }

    let calls = history.in_term(call);
    let term = call.before.term;
    let votes = calls
        .iter()
        .copied()
        .filter(|reply| reply.receives_vote(term));
    let has_won = history.quorum(votes).is_some();
    if call.before.role == Role::Candidate && call.receives_vote(term) && has_won {
        return story
            .because(cause!("cause-new-leader"))
            .with_rule(t!("rule-leader-state"));
    }
    if let Some((_, old)) = call.append_reply()
        && old.term < term
    {
        return story
            .because(cause!("cause-match-old-term", old = old.term, term))
            .with_rule(t!("rule-back-off"))
            .with_context();
    }

    // The remaining causes concern the handlers that do a leader's work.
    let is_client = matches!(
        call.trigger,
        Trigger::ClientRequest(_) | Trigger::ClientRead(_)
    );
    if !is_client && !call.is_tick() && call.append_reply().is_none() {
        story
    } else if call.before.role != Role::Leader {
        story.because(cause!("cause-not-the-leader", server = call.server))
    } else if let Some(higher) = call.message_term().filter(|&seen| seen > term) {
        story
            .because(cause!("cause-higher-term", higher))
            .with_rule(t!("rule-terms"))
            .with_context()
    } else if is_entry {
        wrong_next_index(history, &calls, call, story)
    } else {
        story
    }
}

/// Adds the way in which `request` does not fit the follower's log, if there is one.
fn unusual_append(call: &Record, request: &AppendEntries, story: Story) -> Story {
    let server = call.server;
    let last = call.before.log.last_index();
    let index = request.prev_log_index;
    let commit = request.leader_commit;
    let end = last.max(request.last_index());

    let (cause, rule) = if index > last {
        (
            cause!("cause-beyond-log", index, server, last),
            t!("rule-consistency"),
        )
    } else if commit > end {
        (
            cause!("cause-commit-beyond-log", commit, last = end),
            t!("rule-follower-commit"),
        )
    } else if let Some(index) = call.conflict() {
        (cause!("cause-conflict", index), t!("rule-truncate"))
    } else {
        return story;
    };
    story.because(cause).with_rule(rule).with_context()
}

/// Adds the reply that may have moved `nextIndex` out of the log. `calls` are those of the leader's
/// term, up to the failing `call`.
fn wrong_next_index(
    history: &History<'_>,
    calls: &[&Record],
    call: &Record,
    story: Story,
) -> Story {
    let wrong_refusal = calls
        .iter()
        .rev()
        .filter_map(|reply| history.sender(reply))
        .find(|responder| responder.refuses_match());
    if let Some(refusal) = wrong_refusal {
        return story
            .because(cause!("cause-wrong-refusal", peer = refusal.server))
            .with_rule(t!("rule-consistency"))
            .after_outcome(refusal, t!("outcome-refuses"));
    }

    if let Some((cause, steps)) = outdated_refusal(calls) {
        return story
            .because(cause)
            .with_rule(t!("rule-back-off"))
            .after(steps)
            .with_context();
    }
    if let Some((cause, steps)) = overlapping_acks(calls) {
        return story
            .because(cause)
            .with_rule(t!("rule-progress"))
            .after(steps);
    }

    if let Some((peer, request)) = call.append_refusal() {
        let index = request.prev_log_index;
        let last = call.before.log.last_index();
        let cause = match large_hint(history, call) {
            Some(hint) => cause!("cause-large-hint", peer, hint, last),
            None => cause!("cause-refusal", peer, index, last),
        };
        return story
            .because(cause)
            .with_rule(t!("rule-back-off"))
            .after(history.sender(call));
    }

    if call.append_reply().is_none()
        && let Some((reply, peer)) = pending_reply(calls)
    {
        return story
            .because(cause!("cause-last-reply", peer))
            .with_rule(t!("rule-progress"))
            .after([reply]);
    }
    story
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
        let is_name = name.len() <= MAX_NAME_BYTES
            && name
                .bytes()
                .all(|byte| byte.is_ascii_alphabetic() || byte == b'_');
        let is_index = is_name && !name.to_lowercase().contains("term");
        if is_index && value.as_u64().is_some_and(|index| beyond.contains(&index)) {
            return Some(format!("{name}: {value}"));
        }
    }
    None
}

/// Finds the followers that have not been sent a request since their last reply, and returns that
/// reply of the one with the lowest ID.
fn pending_reply<'r>(calls: &[&'r Record]) -> Option<(&'r Record, ServerId)> {
    let mut pending = BTreeMap::new();
    for &call in calls {
        pending.extend(call.append_reply().map(|(peer, _)| (peer, call)));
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
    let (peer, request) = latest.append_success()?;
    let (index, _) = request.indexed_entries().next()?;

    let acknowledges = |call: &&Record| match call.append_success() {
        Some((from, other)) if from == peer && call.position < latest.position => {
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
        let Some((peer, request)) = call.append_refusal() else {
            continue;
        };
        let (earlier, later) = calls.split_at(position);
        let is_pending = later.iter().all(|record| record.append_to(peer).is_none());
        if request.term != call.before.term || !is_pending {
            continue;
        }

        let mut steps: Vec<&Record> = earlier
            .iter()
            .copied()
            .rev()
            .filter(|reply| supersedes(reply, peer, request))
            .take(2)
            .collect();
        if !steps.is_empty() {
            steps.push(*call);
            let cause = cause!(
                "cause-outdated-refusal",
                peer,
                index = request.prev_log_index
            );
            return Some((cause, steps));
        }
    }
    None
}

/// Returns whether `reply` has already told the leader whether the log of `peer` matches at the
/// `prevLogIndex` of `refused`.
fn supersedes(reply: &Record, peer: ServerId, refused: &AppendEntries) -> bool {
    let Some((from, request)) = reply.append_reply() else {
        return false;
    };
    if from != peer || request.term != refused.term {
        return false;
    }

    if reply.receives_agreement() {
        request.last_index() >= refused.prev_log_index
    } else {
        request.prev_log_index <= refused.prev_log_index
    }
}

fn invalid(call: &Record, invalid: &Invalid) -> Story {
    let mut story = invalid_source(call, invalid);
    if matches!(
        invalid.source,
        Source::Argument("send") | Source::Request(_)
    ) {
        story = story.marking(Target::Sent(invalid.path.clone()));
    }

    match (invalid.expected, invalid.found.as_deref()) {
        // `found` is JSON, so a string ends with a quotation mark.
        (Expected::RpcName, Some(name)) if name.ends_with("Reply\"") => story
            .because(cause!("cause-reply-sent"))
            .with_rule(t!("rule-replies")),
        (Expected::LogIndex(_), Some("0")) => story.because(cause!("cause-placeholder")),
        (Expected::Entry, _) => story.because(cause!("cause-not-an-entry")),
        _ => story,
    }
}

fn invalid_source(call: &Record, invalid: &Invalid) -> Story {
    let path = &invalid.path;
    let expected = expectation(invalid.expected);
    let problem = match &invalid.found {
        Some(found) => t!("invalid-value", path, found = escape(found), expected),
        // Here `null` is valid, so the value is missing.
        None if invalid.expected == Expected::Vote => t!("invalid-undefined", path, expected),
        None => t!("invalid-nothing", path, expected),
    };

    match &invalid.source {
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
            match *function {
                "setTimer" => story.with_rule(t!("rule-timers")),
                "save" => story.with_rule(t!("rule-save")),
                "apply" => story.with_rule(t!("rule-apply")),
                "answer" => story.with_rule(t!("rule-accept-read")),
                // `send` is the only other function whose arguments are validated.
                _ => story,
            }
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
                // This is AppendEntries, because the fields of a custom RPC are not validated.
                _ => story,
            }
        }
        Source::Reply if path == "reply" && invalid.found.is_none() => {
            story!(call, "missing-reply", "rule-replies")
        }
        Source::Reply => story!(call, "invalid-reply", "rule-replies", path, problem),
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

struct Activity<'r> {
    calls: u64,
    sent: u64,
    last_call: &'r Record,
}

impl Activity<'_> {
    /// Returns the handler's share of the blame for a flood. Answering a request is no fault.
    fn weight(&self) -> u64 {
        match self.last_call.trigger {
            Trigger::Request { .. } => self.sent,
            _ => self.sent + self.calls,
        }
    }
}

/// Blames the handler that has run and sent the most.
pub(super) fn flood(history: &History<'_>) -> Story {
    let mut activities = BTreeMap::new();
    for call in &history.calls {
        let activity = activities
            .entry((call.server, call.handler()))
            .or_insert(Activity {
                calls: 0,
                sent: 0,
                last_call: call,
            });
        activity.calls += 1;
        activity.sent += call.sent().count() as u64;
        activity.last_call = call;
    }
    // Each server's start is a call, so there is always an activity.
    let Some(busiest) = activities.into_values().max_by_key(Activity::weight) else {
        return Story::default();
    };

    let call = busiest.last_call;
    let calls = grouped(busiest.calls);
    let sent = grouped(busiest.sent);
    let time = duration(history.failure.time.0);
    let story = story!(call, "flood", "rule-flood", calls, sent, time);

    if let Some((peer, _)) = call.append_refusal()
        && let Some(diagnosis) = stuck::endless_refusals(history, call.server, peer)
    {
        return diagnosis.under(story.headline);
    }
    story
}
