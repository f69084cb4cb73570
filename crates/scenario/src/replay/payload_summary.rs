//! Reduces the payload of a message to the few numbers that an event's summary has room for.

use raftworks_core::Body;
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{CommandKind, Invocation, Packet, ResponseBody};

/// The part of a message's payload that a summary keeps.
#[derive(Default)]
pub(super) struct PayloadSummary {
    /// See [`EventSummary::index`](crate::EventSummary::index).
    pub(super) index: u64,
    /// See [`EventSummary::count`](crate::EventSummary::count).
    pub(super) count: u64,
    pub(super) is_negative: bool,
}

impl PayloadSummary {
    pub(super) fn of(packet: &Packet) -> PayloadSummary {
        let mut payload = PayloadSummary::default();
        match packet {
            Packet::Raft(message) => match &message.body {
                Body::AppendEntries {
                    previous, entries, ..
                } => {
                    payload.count = entries.len() as u64;
                    payload.index = previous.index.0 + payload.count;
                }
                Body::AppendEntriesAccepted { match_index, .. } => payload.index = match_index.0,
                Body::AppendEntriesRejected { probed, .. } => {
                    payload.index = probed.0;
                    payload.is_negative = true;
                }
                Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
                    payload.is_negative = !granted;
                }
                Body::InstallSnapshot { snapshot, .. } => payload.index = snapshot.last.index.0,
                Body::InstallSnapshotReply { last, .. } => payload.index = last.index.0,
                Body::ReadIndexReply { index, .. } => {
                    payload.index = index.map_or(0, |index| index.0);
                    payload.is_negative = index.is_none();
                }
                _ => {}
            },
            Packet::Request(request) => {
                let is_read = match &request.invocation {
                    Invocation::Command(command) => matches!(command.kind(), CommandKind::Get),
                    Invocation::Read { .. } => true,
                };
                payload.index = request.invocation.sequence();
                payload.count = u64::from(is_read);
            }
            Packet::Response(response) => {
                payload.index = response.sequence;
                payload.is_negative = !matches!(
                    response.body,
                    ResponseBody::Done { .. } | ResponseBody::Value { .. }
                );
            }
            Packet::External(message) => return PayloadSummary::of_external(&message.info),
        }
        payload
    }

    fn of_external(info: &MessageInfo) -> PayloadSummary {
        let mut payload = PayloadSummary::default();
        match *info {
            MessageInfo::AppendEntries {
                prev_log_index,
                entries,
                ..
            } => {
                payload.index = prev_log_index.saturating_add(entries);
                payload.count = entries;
            }
            MessageInfo::AppendEntriesReply {
                success,
                match_index,
                ..
            } => {
                payload.index = match_index.unwrap_or(0);
                payload.is_negative = !success;
            }
            MessageInfo::RequestVoteReply { granted, .. }
            | MessageInfo::RequestPreVoteReply { granted } => payload.is_negative = !granted,
            MessageInfo::InstallSnapshot {
                last_included_index,
                ..
            } => payload.index = last_included_index,
            MessageInfo::InstallSnapshotReply { match_index, .. } => {
                payload.index = match_index.unwrap_or(0);
            }
            _ => {}
        }
        payload
    }
}
