//! Finds out why a handler has used a missing value, such as an entry beyond the end of its log.

use std::collections::BTreeMap;

use raftworks_sim::{Role, ServerId};

use super::MAX_NAME_BYTES;
use crate::api::{AppendEntries, Trigger};
use crate::explain::history::History;
use crate::explain::record::Record;
use crate::explain::story::{Cause, Story, cause};
use crate::t;

/// Adds the unusual circumstance of a call that has accessed a missing value, if there is one.
/// `is_entry` tells whether that value seems to be a log entry.
pub(super) fn add_cause(
    history: &History<'_>,
    call: &Record,
    story: Story,
    is_entry: bool,
) -> Story {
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

    if !is_leader_handler(call) {
        return story;
    }
    if call.before.role != Role::Leader {
        return story.because(cause!("cause-not-the-leader", server = call.server));
    }
    if let Some(higher) = call.message_term().filter(|&seen| seen > term) {
        return story
            .because(cause!("cause-higher-term", higher))
            .with_rule(t!("rule-terms"))
            .with_context();
    }
    if is_entry {
        return wrong_next_index(history, &calls, call, story);
    }
    story
}

fn is_leader_handler(call: &Record) -> bool {
    let is_client = matches!(
        call.trigger,
        Trigger::ClientRequest(_) | Trigger::ClientRead(_)
    );
    is_client || call.is_tick() || call.append_reply().is_some()
}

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
    let leader_next = call.before.log.last_index() + 1;
    let follower_next = history.sender(call)?.before.log.last_index() + 1;
    let beyond = leader_next + 1..=follower_next;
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

/// Looks for two acknowledgments of one entry by the same follower, the second of which may have
/// moved `nextIndex` too far. `calls` are those of the leader's term.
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
