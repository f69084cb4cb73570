//! Formats inputs and messages, under the program's own names where it has given any.

use std::fmt::Display;

use raftworks_sim::external::{Input, MessageInfo, TapeStep};

use crate::process::message_name;

pub(super) fn input_text(input: &Input<MessageInfo>, step: &TapeStep) -> String {
    if let Input::Message { message: info, .. } = input
        && let Some(Input::Message { from, message }) = &step.input
        && let Some(name) = message_name(message)
    {
        return format!("{} from S{from}", message_text(name, info));
    }

    match input {
        Input::Message {
            from,
            message: MessageInfo::Other,
        } => format!("a message from S{from}"),
        Input::Message { from, message } => format!("{message:?} from S{from}"),
        Input::Stall(stall) if stall.duration_us == 0 => "the end of all pauses".to_owned(),
        _ => format!("{input:?}"),
    }
}

pub(super) fn message_text(name: String, info: &MessageInfo) -> String {
    let fields: Vec<String> = known_fields(info).into_iter().flatten().collect();
    if fields.is_empty() {
        return name;
    }
    format!("{name} {{ {} }}", fields.join(", "))
}

/// Formats each field of `info`, or gives `None` if the program's own message may lack it.
///
/// The Go lab's driver gives 0 for a field that it cannot read. It also computes `match_index`
/// itself, so that field is never listed.
fn known_fields(info: &MessageInfo) -> Vec<Option<String>> {
    let always = |name: &str, value: &dyn Display| Some(format!("{name}: {value}"));
    let nonzero = |name: &str, value: u64| (value != 0).then(|| format!("{name}: {value}"));

    match *info {
        MessageInfo::RequestVote {
            term,
            last_log_index,
            last_log_term,
        } => vec![
            nonzero("term", term),
            nonzero("last_log_index", last_log_index),
            nonzero("last_log_term", last_log_term),
        ],
        MessageInfo::RequestVoteReply { term, granted } => {
            vec![nonzero("term", term), always("granted", &granted)]
        }
        MessageInfo::RequestPreVoteReply { granted } => vec![always("granted", &granted)],
        MessageInfo::AppendEntries {
            term,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit,
        } => vec![
            nonzero("term", term),
            always("prev_log_index", &prev_log_index),
            always("prev_log_term", &prev_log_term),
            always("entries", &entries),
            nonzero("leader_commit", leader_commit),
        ],
        MessageInfo::AppendEntriesReply { term, success, .. } => {
            vec![nonzero("term", term), always("success", &success)]
        }
        MessageInfo::InstallSnapshot {
            term,
            last_included_index,
            last_included_term,
        } => vec![
            nonzero("term", term),
            nonzero("last_included_index", last_included_index),
            nonzero("last_included_term", last_included_term),
        ],
        MessageInfo::Heartbeat { term } | MessageInfo::InstallSnapshotReply { term, .. } => {
            vec![nonzero("term", term)]
        }
        MessageInfo::RequestPreVote
        | MessageInfo::HeartbeatReply
        | MessageInfo::TimeoutNow
        | MessageInfo::ReadIndex
        | MessageInfo::ReadIndexReply
        | MessageInfo::Other => Vec::new(),
    }
}
