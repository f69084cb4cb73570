//! Inspector fields of an in-flight message, named as in the Raft paper.

use raftworks_sim::{Body, Command, InFlightMessage, Invocation, Packet};

use super::{InspectorField, InspectorView, field};
use crate::i18n;
use crate::t;
use crate::describe;

pub(super) fn message(flight: &InFlightMessage, now_us: u64) -> InspectorView {
    let id = flight.id;
    let mut fields = vec![
        field(t!("inspector-from"), &describe::address(id.from)),
        field(t!("inspector-to"), &describe::address(id.to)),
    ];
    match &flight.packet {
        Packet::Raft(message) => {
            fields.push(field(t!("inspector-term"), &message.term));
            body_fields(&message.body, &mut fields);
        }
        Packet::Request(request) => {
            fields.push(match &request.invocation {
                Invocation::Command(command) => {
                    field(t!("inspector-command"), &describe::command(command))
                }
                Invocation::Read { key, mode, .. } => field(
                    t!("inspector-read"),
                    &format!("{key}, {}", describe::read_mode(*mode)),
                ),
            });
            fields.push(field(
                t!("inspector-sequence"),
                &request.invocation.sequence(),
            ));
        }
        Packet::Response(response) => {
            fields.push(field(t!("inspector-sequence"), &response.sequence));
            fields.push(field(
                t!("inspector-answer"),
                &describe::answer_name(&response.body),
            ));
        }
        Packet::Key { .. } => {}
    }
    let transit_us = flight.arrives_at.0.saturating_sub(flight.sent_at.0);
    let elapsed_us = now_us.min(flight.held_at.map_or(now_us, |at| at.0));
    let elapsed_us = elapsed_us.saturating_sub(flight.sent_at.0).min(transit_us);
    fields.push(field(
        t!("inspector-sent-at"),
        &i18n::time(flight.sent_at.0),
    ));
    let part = elapsed_us * 10 / transit_us.max(1) * 10;
    fields.push(field(
        t!("inspector-travels"),
        &t!(
            "inspector-percent-done",
            duration = i18n::span(transit_us),
            percent = part
        ),
    ));
    fields.push(field(
        t!("inspector-fate"),
        &describe::fate_name(flight.outcome),
    ));
    if let Some(original) = flight.copy_of {
        fields.push(field(
            t!("inspector-copy-of"),
            &t!("inspector-number", number = original),
        ));
    }
    let held = flight.held_at.is_some();
    let name = describe::message_name(id.kind);
    InspectorView::Message {
        title: format!(
            "{name} {}{}",
            id.number,
            if held { t!("inspector-held") } else { "" }
        ),
        fields,
    }
}

fn body_fields(body: &Body<Command>, fields: &mut Vec<InspectorField>) {
    match body {
        Body::RequestVote {
            last,
            priority,
            transfer,
        } => {
            fields.push(field("lastLogIndex", &last.index));
            fields.push(field("lastLogTerm", &last.term));
            if *priority > 0 {
                fields.push(field(t!("inspector-priority"), &priority));
            }
            if *transfer {
                fields.push(field(t!("inspector-transfer"), &t!("inspector-yes")));
            }
        }
        Body::RequestVoteReply { granted } => {
            fields.push(field("voteGranted", &describe::yes_or_no(*granted)));
        }
        Body::AppendEntries {
            previous,
            entries,
            commit,
            round,
        } => {
            fields.push(field("prevLogIndex", &previous.index));
            fields.push(field("prevLogTerm", &previous.term));
            let list: Vec<String> = entries
                .iter()
                .take(4)
                .map(|entry| describe::payload(&entry.payload))
                .collect();
            let more = if entries.len() > 4 { ", …" } else { "" };
            let description = match entries.len() {
                0 => t!("inspector-no-entries").to_owned(),
                n => format!("{n}: {}{more}", list.join(", ")),
            };
            fields.push(field(t!("inspector-entries"), &description));
            fields.push(field("leaderCommit", &commit));
            fields.push(field(t!("inspector-round"), &round.0));
        }
        Body::AppendEntriesAccepted {
            match_index,
            round,
            lacks_commands,
        } => {
            fields.push(field(t!("inspector-success"), &t!("inspector-yes")));
            fields.push(field("matchIndex", &match_index));
            fields.push(field(t!("inspector-round"), &round.0));
            if *lacks_commands {
                fields.push(field(t!("inspector-lacks-commands"), &t!("inspector-yes")));
            }
        }
        Body::AppendEntriesRejected {
            probed,
            hint,
            round,
        } => {
            fields.push(field(t!("inspector-round"), &round.0));
            fields.push(field(t!("inspector-success"), &t!("inspector-no")));
            fields.push(field(t!("inspector-probed"), &probed));
            let position = t!("inspector-of-term", index = hint.index, term = hint.term);
            fields.push(field(t!("inspector-hint"), &position));
        }
        other => extension_fields(other, fields),
    }
}

/// Appends the fields of pre-vote, snapshot and read-index messages.
fn extension_fields(body: &Body<Command>, fields: &mut Vec<InspectorField>) {
    match body {
        Body::RequestPreVote { term, last, .. } => {
            fields.push(field("nextTerm", &term));
            fields.push(field("lastLogIndex", &last.index));
            fields.push(field("lastLogTerm", &last.term));
        }
        Body::RequestPreVoteReply { term, granted } => {
            fields.push(field("nextTerm", &term));
            fields.push(field("voteGranted", &describe::yes_or_no(*granted)));
        }
        Body::InstallSnapshot {
            snapshot,
            offset,
            data,
            done,
            ..
        } => {
            fields.push(field("lastIncludedIndex", &snapshot.last.index));
            fields.push(field("lastIncludedTerm", &snapshot.last.term));
            fields.push(field(t!("inspector-offset"), &offset));
            let part = t!(
                "inspector-bytes-of",
                received = data.len(),
                size = snapshot.size_bytes
            );
            fields.push(field(t!("inspector-data"), &part));
            fields.push(field(t!("inspector-done"), &describe::yes_or_no(*done)));
        }
        Body::InstallSnapshotReply {
            received,
            installed,
            ..
        } => {
            fields.push(field(
                t!("inspector-received"),
                &t!("inspector-bytes", count = received),
            ));
            fields.push(field(
                t!("inspector-installed"),
                &describe::yes_or_no(*installed),
            ));
        }
        Body::ReadIndexReply { index, .. } => {
            let index = index.map_or(t!("inspector-refused").to_owned(), |index| {
                index.to_string()
            });
            fields.push(field("readIndex", &index));
        }
        _ => {}
    }
}
