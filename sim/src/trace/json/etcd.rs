//! Reads and writes the JSON lines of etcd/raft's TLA+ trace logger. On import, each event is
//! converted to a record of one server's state for the trace checker.

use std::sync::Arc;

use raftworks_core::Time;
use serde_json::{Value, json};

use super::error::TraceErrorKind;
use super::observation::{members, members_to_json, name, number};
use crate::trace::{EtcdEvent, Observation, ObservedRole, ObservedVoters, ServerName};

/// Returns the JSON line for `event`.
///
/// The event goes in the `event` field, where the TLA+ specification expects it. A `members` field
/// is added if the actual voters differ from those that etcd/raft would report.
pub fn etcd_line(time: Time, event: &EtcdEvent) -> Value {
    let mut line = json!({ "tag": "trace", "time_us": time.0, "event": event });
    if members_in(&line["event"]).as_deref() != Some(&*event.members) {
        line["members"] = members_to_json(&event.members);
    }
    line
}

/// Returns the etcd event in `line`, which may be bare or wrapped in a logger's `event` field.
fn event_of(line: &Value) -> Option<&Value> {
    let is_event = |value: &Value| value.get("nid").is_some() && value.get("state").is_some();
    match line.get("event") {
        Some(event) if is_event(event) => Some(event),
        _ => Some(line).filter(|line| is_event(line)),
    }
}

/// Converts `line` to an observation. Returns `None` for log lines that are not events.
pub(super) fn observation(line: &Value) -> Result<Option<Observation>, TraceErrorKind> {
    let Some(event) = event_of(line) else {
        return Ok(None);
    };
    let kind = event["name"]
        .as_str()
        .ok_or(TraceErrorKind::MissingField("name"))?;
    let state = &event["state"];
    let server = name(&event["nid"]).ok_or(TraceErrorKind::MissingField("nid"))?;
    let term = number(&state["term"]).ok_or(TraceErrorKind::MissingField("state.term"))?;
    let role = event["role"]
        .as_str()
        .ok_or(TraceErrorKind::MissingField("role"))?;
    Ok(Some(Observation {
        has: entries_of(kind, event, &server),
        server,
        time_us: line.get("time_us").and_then(number),
        members: line
            .get("members")
            .map_or_else(|| members_in(event), members),
        started: kind == "InitState",
        role: Some(role_of(role)?),
        term: Some(term),
        voted_for: state.get("vote").and_then(name).map(nonzero_vote),
        commit_index: state.get("commit").and_then(number),
        last_index: event.get("log").and_then(number),
        ..Observation::default()
    }))
}

/// Summarizes the event and its message, as in `ReceiveRequestVoteRequest MsgVote 1 → 2`.
pub(super) fn describe(line: &Value) -> Option<String> {
    let event = event_of(line)?;
    let short = |value: &Value| {
        let text = value
            .as_str()
            .map_or_else(|| value.to_string(), str::to_owned);
        text.chars().take(40).collect::<String>()
    };
    let kind = short(&event["name"]);
    let message = event.get("msg").filter(|message| message.is_object());
    Some(message.map_or_else(
        || kind.clone(),
        |message| {
            let (message_type, from, to) = (&message["type"], &message["from"], &message["to"]);
            let (message_type, from, to) = (short(message_type), short(from), short(to));
            format!("{kind} {message_type} {from} \u{2192} {to}")
        },
    ))
}

/// Returns the voters and the outgoing voters, or `None` if the server has no configuration yet.
fn members_in(event: &Value) -> Option<Arc<[ObservedVoters]>> {
    let groups = event.get("conf")?.as_array()?.iter().take(2);
    let names = groups.map(|group| group.as_array()?.iter().map(name).collect());
    let names = names.collect::<Option<Vec<Vec<ServerName>>>>()?;
    let groups = names.into_iter().filter(|names| !names.is_empty());
    let members: Arc<[ObservedVoters]> = groups.map(ObservedVoters::majority).collect();
    (!members.is_empty()).then_some(members)
}

/// Maps etcd's server ID 0, which means no vote, to `None`.
fn nonzero_vote(vote: ServerName) -> Option<ServerName> {
    Some(vote).filter(|vote| **vote != *"0")
}

fn role_of(role: &str) -> Result<ObservedRole, TraceErrorKind> {
    match role.strip_prefix("State").unwrap_or(role) {
        "Follower" => Ok(ObservedRole::Follower),
        "PreCandidate" => Ok(ObservedRole::PreCandidate),
        "Candidate" => Ok(ObservedRole::Candidate),
        "Leader" => Ok(ObservedRole::Leader),
        _ => Err(TraceErrorKind::UnknownRole(role.chars().take(40).collect())),
    }
}

/// Returns the `(index, term)` of the entry that a sent message proves to be in the sender's log:
/// the entry preceding a `MsgApp`, or the last entry for a `MsgVote`.
fn entries_of(kind: &str, event: &Value, server: &ServerName) -> Vec<(u64, u64)> {
    let message = &event["msg"];
    let sends = match kind {
        "SendAppendEntriesRequest" => message["type"] == "MsgApp",
        "SendRequestVoteRequest" => message["type"] == "MsgVote",
        _ => false,
    };
    let is_sender = name(&message["from"]).is_some_and(|from| from == *server);
    let entry = number(&message["index"]).zip(number(&message["logTerm"]));
    let known = entry.filter(|&(index, term)| index > 0 && term > 0);
    known.filter(|_| sends && is_sender).into_iter().collect()
}
