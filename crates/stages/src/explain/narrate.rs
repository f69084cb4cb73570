//! Describes single calls and faults in the present tense.

use raftworks_sim::{Role, ServerId};
use raftworks_view::describe::{capitalize, servers};
use raftworks_view::i18n::duration;

use super::faults::{Fault, FaultKind};
use super::history::History;
use super::record::Record;
use crate::api::{Rpc, Trigger};
use crate::t;

/// The names of a request or reply.
pub(super) struct MessageName {
    /// With an indefinite article, as the object of a sentence.
    pub(super) any: String,
    /// As the object of a sentence, after a step has said that the network delays it.
    pub(super) old: &'static str,
    /// For an arrow in the cluster view.
    pub(super) label: &'static str,
}

/// Names the message that `call` handles.
pub(super) fn message(call: &Record) -> Option<MessageName> {
    macro_rules! name {
        ($id:literal $(, $($arguments:tt)+)?) => {
            MessageName {
                any: t!($id $(, $($arguments)+)?).into(),
                old: t!(concat!($id, ".old")),
                label: t!(concat!($id, ".label")),
            }
        };
    }

    Some(match &call.trigger {
        Trigger::Request { request, .. } => match &request.rpc {
            Rpc::RequestVote(_) => name!("message-vote-request"),
            Rpc::AppendEntries(append) if append.entries.is_empty() => name!("message-heartbeat"),
            Rpc::AppendEntries(append) => {
                let entries = entries(append.prev_log_index + 1, append.last_index());
                name!("message-entries", entries)
            }
            Rpc::Custom => name!("message-request", rpc = request.name),
        },
        Trigger::Reply { request, reply, .. } => match (&request.rpc, reply.is_positive) {
            (Rpc::RequestVote(_), true) => name!("message-vote"),
            (Rpc::AppendEntries(append), true) if append.last_index() == 0 => {
                name!("message-success")
            }
            (Rpc::AppendEntries(append), true) => name!("message-ack", index = append.last_index()),
            (Rpc::Custom, _) => name!("message-reply", rpc = request.name),
            (_, false) => name!("message-refusal"),
        },
        _ => return None,
    })
}

/// Names a range of entries.
pub(super) fn entries(first: u64, last: u64) -> String {
    if first == last {
        t!("phrase-entry", index = first)
    } else {
        t!("phrase-entries", first, last, is_pair = first + 1 == last)
    }
}

/// Describes the trigger of `call`. The server is the subject, so that "It" may follow.
pub(super) fn trigger(history: &History<'_>, call: &Record) -> String {
    let server = call.server;
    let from = match call.trigger {
        Trigger::Request { from, .. } | Trigger::Reply { from, .. } => from,
        Trigger::Start if history.up_to(call).nth(1).is_none() => return t!("step-starts", server),
        Trigger::Start => return t!("step-restarts", server),
        Trigger::ElectionTimeout { .. } => return t!("step-times-out", server),
        Trigger::HeartbeatTimeout => return t!("step-heartbeat-due", server),
        Trigger::ClientRequest(_) => return t!("step-command", server),
        Trigger::ClientRead(_) => return t!("step-read", server),
    };

    let message = message(call).expect("a request or reply has a name").any;
    if history.is_duplicate(call) {
        return t!("step-receives-again", server, message, from);
    }

    let is_notable = |term: &u64| *term != call.before.term || call.vote_request().is_some();
    match call.message_term().filter(is_notable) {
        Some(term) => t!("step-receives-term", server, message, from, term),
        None => t!("step-receives", server, message, from),
    }
}

/// Describes a call that is not at fault.
pub(super) fn call(history: &History<'_>, call: &Record) -> String {
    let server = call.server;
    let term = call.after.term;
    let index = call.after.log.last_index();
    match (&call.trigger, call.vote_request()) {
        _ if call.is_elected() => t!("step-elected", server, term),
        _ if call.is_campaign() => t!("step-campaigns", server, term),
        (_, Some((candidate, request))) if call.agrees() => {
            t!("step-votes", server, candidate, term = request.term)
        }
        (Trigger::ClientRequest(_), _) if index > call.before.log.last_index() => {
            t!("step-writes", server, index, term)
        }
        _ => match outcome(call) {
            Some(outcome) => format!("{} {outcome}", trigger(history, call)),
            None => trigger(history, call),
        },
    }
}

/// Describes the most important result of a call, as a sentence that starts with "It".
fn outcome(call: &Record) -> Option<String> {
    let before = &call.before;
    let after = &call.after;
    let last = after.log.last_index();
    let retry = call
        .append_refusal()
        .and_then(|(peer, _)| call.append_to(peer));

    Some(match (after.log.first_difference(&before.log), retry) {
        _ if call.trigger == Trigger::Start => return None,
        (Some(index), _) if index > before.log.last_index() => {
            t!("outcome-appends", entries = entries(index, last))
        }
        (Some(index), _) => t!("outcome-truncates", index),
        (_, Some(request)) => t!("outcome-retries", index = request.prev_log_index),
        _ if after.role == Role::Follower && before.role == Role::Leader => {
            t!("outcome-steps-down").to_owned()
        }
        _ if after.commit_index > before.commit_index => {
            t!("outcome-commits", index = after.commit_index)
        }
        _ if after.term > before.term => t!("outcome-adopts", term = after.term),
        _ if call.reply.is_some() && call.message_term().is_some() && !call.agrees() => {
            t!("outcome-refuses").to_owned()
        }
        _ => return None,
    })
}

/// Describes a fault, and its duration if it has ended.
pub(super) fn fault(fault: &Fault) -> String {
    let names = |ids: &[ServerId]| capitalize(&servers(ids));
    let duration_us = fault.end.map_or(0, |end| end.0 - fault.time.0);
    let is_over = duration_us > 0;
    let time = duration(duration_us);

    match &fault.kind {
        FaultKind::Crash(ids) => t!(
            "fault-crash",
            servers = names(ids),
            count = ids.len(),
            is_over,
            time
        ),
        FaultKind::Partition(ids) => {
            t!(
                "fault-partition",
                servers = names(ids),
                count = ids.len(),
                is_over,
                time
            )
        }
        FaultKind::Cut(from, to) => t!(
            "fault-cut",
            from = servers(from),
            to = servers(to),
            count = from.len() * to.len(),
            is_over,
            time
        ),
    }
}
