//! Adds each simulation event to the run's digest, a running hash that is used to verify
//! determinism.
//!
//! The digest covers every part of an event that could differ between two runs, so matching digests
//! confirm that the runs were identical.

use raftworks_core::{Body, Configuration, Payload, ServerId, Time};

use crate::digest::Digest;
use crate::event::{Event, EventKind};
use crate::host::Host;
use crate::kv::{Command, CommandResult, Invocation, ResponseBody};
use crate::message::{Address, MessageId, Packet};

/// The word that identifies each [`EventKind`] in the digest. Changing one changes the digest of
/// every run with such an event.
#[derive(Clone, Copy)]
enum Tag {
    Delivered = 1,
    Lost = 2,
    DeadlinePassed = 3,
    Written = 4,
    ClientActed = 5,
    Acted = 6,
    Narrated = 7,
    WriteFailed = 8,
    Applied = 9,
    Polled = 10,
}

// Words that tell apart values that could otherwise hash alike, such as the two replies that share
// the kind `AppendEntriesReply`. Like the tags, they are part of recorded digests.
const ACCEPTED_WORD: u64 = 1;
const REJECTED_WORD: u64 = 2;
const FAILED_WORD: u64 = u64::MAX;
const EXPIRED_WORD: u64 = 2;
const NOOP_WORD: u64 = 1;

/// Distinguishes a client from the server with the same number.
const CLIENT_BIT: u64 = 1 << 32;

/// Hashes a delivered message. Called before the receiver takes ownership of the payload.
pub(crate) fn add_delivery(digest: &mut Digest, now: Time, message: MessageId, packet: &Packet) {
    digest.add_all(&[now.0, Tag::Delivered as u64]);
    add_message(digest, message);
    add_packet(digest, packet);
}

/// Hashes a completed event: its kind and time, the messages sent, and the resulting state of
/// the affected server.
pub(crate) fn add_event(digest: &mut Digest, event: &Event, hosts: &[Host]) {
    let time = event.time.0;
    let affected = match &event.kind {
        // `add_delivery` has already hashed the message.
        EventKind::Delivered { message, .. } => server_of(message.to),
        EventKind::Lost {
            message, reason, ..
        } => {
            digest.add_all(&[time, Tag::Lost as u64, *reason as u64]);
            add_message(digest, *message);
            None
        }
        EventKind::DeadlinePassed { server } => {
            digest.add_all(&[time, Tag::DeadlinePassed as u64]);
            Some(*server)
        }
        EventKind::Written { server, write } => {
            digest.add_all(&[time, Tag::Written as u64, write.0]);
            Some(*server)
        }
        EventKind::WriteFailed { server, write } => {
            digest.add_all(&[time, Tag::WriteFailed as u64, write.0]);
            Some(*server)
        }
        EventKind::Polled { server } => {
            digest.add_all(&[time, Tag::Polled as u64]);
            Some(*server)
        }
        EventKind::Applied { server } => {
            digest.add_all(&[time, Tag::Applied as u64]);
            Some(*server)
        }
        EventKind::ClientActed { client } => {
            digest.add_all(&[time, Tag::ClientActed as u64, u64::from(client.0)]);
            None
        }
        EventKind::Narrated => {
            digest.add_all(&[time, Tag::Narrated as u64]);
            None
        }
        EventKind::Acted {
            action,
            groups,
            skipped,
            ..
        } => {
            digest.add_all(&[time, Tag::Acted as u64, u64::from(skipped.is_some())]);
            // The text covers every argument, and actions are rare enough to afford printing.
            digest.add_text(&action.to_string());
            for group in groups {
                add_servers(digest, group);
            }
            None
        }
    };

    for message in &event.sent {
        add_message(digest, *message);
    }
    if let Some(host) = affected.and_then(|id| hosts.get(id.0 as usize - 1)) {
        add_server_state(digest, host);
    }
}

#[inline]
fn add_server_state(digest: &mut Digest, host: &Host) {
    let server = &host.node;
    digest.add_all(&[
        host.id.0,
        server.role() as u64,
        server.term().0,
        server.voted_for().map_or(0, |id| id.0),
        server.log().last().term.0,
        server.log().last().index.0,
        server.commit_index().0,
        server.last_applied().0,
        server.stable_index().0,
    ]);
}

/// Hashes a list of servers. Its length comes first, which separates it from the next list.
fn add_servers(digest: &mut Digest, servers: &[ServerId]) {
    digest.add(servers.len() as u64);
    for server in servers {
        digest.add(server.0);
    }
}

fn server_of(address: Address) -> Option<ServerId> {
    match address {
        Address::Server(server) => Some(server),
        Address::Client(_) => None,
    }
}

fn add_message(digest: &mut Digest, id: MessageId) {
    let endpoint = |address: Address| match address {
        Address::Server(server) => server.0,
        Address::Client(client) => u64::from(client.0) | CLIENT_BIT,
    };
    digest.add_all(&[endpoint(id.from), endpoint(id.to), id.kind as u64]);
    digest.add_all(&[id.term.0, u64::from(id.number)]);
}

fn add_packet(digest: &mut Digest, packet: &Packet) {
    match packet {
        Packet::Raft(message) => add_body(digest, &message.body),
        Packet::Request(request) => match &request.invocation {
            Invocation::Command(command) => digest.add(command.hash()),
            Invocation::Read {
                sequence,
                key,
                mode,
            } => {
                digest.add_all(&[*sequence, *mode as u64]);
                digest.add_text(key);
            }
        },
        Packet::Response(response) => {
            digest.add(response.sequence);
            match &response.body {
                ResponseBody::Value { value, applied } => {
                    digest.add(applied.0);
                    digest.add_text(value.as_deref().unwrap_or_default());
                }
                ResponseBody::Done { outcome, .. } => add_outcome(digest, outcome),
                ResponseBody::Failed => digest.add(FAILED_WORD),
                ResponseBody::NotLeader { .. } | ResponseBody::Overwritten | ResponseBody::Busy => {
                }
            }
        }
        // Only the message kind, which is already hashed, is known. An external message shows in
        // the state of its receiver.
        Packet::External(_) => {}
    }
}

/// Hashes a command's result. `Done`, the result of every plain write, adds nothing.
fn add_outcome(digest: &mut Digest, outcome: &CommandResult) {
    match outcome {
        CommandResult::Done => {}
        CommandResult::Mismatch { current: value } | CommandResult::Value { value } => {
            digest.add(u64::from(value.is_some()));
            digest.add_text(value.as_deref().unwrap_or_default());
        }
        CommandResult::Expired => digest.add(EXPIRED_WORD),
    }
}

fn add_body(digest: &mut Digest, body: &Body<Command>) {
    match body {
        Body::RequestVote { last, transfer } => {
            digest.add_all(&[last.term.0, last.index.0, u64::from(*transfer)]);
        }
        Body::AppendEntries {
            previous,
            entries,
            commit,
            round,
        } => {
            digest.add_all(&[previous.term.0, previous.index.0, commit.0, round.0]);
            for entry in entries {
                digest.add_all(&[entry.term.0, payload_hash(&entry.payload)]);
            }
        }
        Body::AppendEntriesAccepted { match_index, round } => {
            digest.add_all(&[ACCEPTED_WORD, match_index.0, round.0]);
        }
        Body::AppendEntriesRejected {
            probed,
            hint,
            round,
        } => {
            digest.add_all(&[REJECTED_WORD, probed.0, hint.term.0, hint.index.0, round.0]);
        }
        Body::RequestPreVote { term, last } => digest.add_all(&[term.0, last.term.0, last.index.0]),
        Body::RequestPreVoteReply { term, granted } => {
            digest.add_all(&[term.0, u64::from(*granted)]);
        }
        Body::InstallSnapshot {
            snapshot,
            offset,
            data,
            done,
            round,
        } => {
            let last = snapshot.last;
            digest.add_all(&[last.term.0, last.index.0, snapshot.size_bytes, round.0]);
            digest.add_all(&[*offset, data.len() as u64, u64::from(*done)]);
        }
        Body::InstallSnapshotReply {
            last,
            received,
            installed,
            round,
        } => {
            digest.add_all(&[last.term.0, last.index.0, *received, round.0]);
            digest.add(u64::from(*installed));
        }
        Body::ReadIndex { read } => digest.add(read.0),
        Body::ReadIndexReply { read, index } => {
            digest.add_all(&[read.0, index.map_or(u64::MAX, |index| index.0)]);
        }
        Body::RequestVoteReply { granted } => digest.add(u64::from(*granted)),
        Body::TimeoutNow => {}
    }
}

/// Returns a hash of a log entry's payload.
pub fn payload_hash(payload: &Payload<Command>) -> u64 {
    match payload {
        Payload::Noop => NOOP_WORD,
        Payload::Command(command) => command.hash(),
        Payload::Configuration(configuration) => configuration_hash(configuration),
    }
}

/// Returns a hash of a configuration's members and quorum sizes, covering both halves of a joint
/// configuration.
pub fn configuration_hash(configuration: &Configuration) -> u64 {
    let mut digest = Digest::new();
    for members in configuration
        .members()
        .iter()
        .chain(&configuration.outgoing())
    {
        add_servers(&mut digest, members.voters());
        add_servers(&mut digest, members.learners());

        let quorums = members.quorums();
        digest.add_all(&[quorums.election as u64, quorums.commit as u64]);
        for id in members.locked_out() {
            digest.add(id.0);
        }
    }
    digest.value()
}
