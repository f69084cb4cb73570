//! Describes the events of an [external](raftworks_sim::external) implementation.
//!
//! The sentences for the core give reasons, as in "times out waiting for a leader". Another
//! implementation gives no reasons and may have bugs, so these sentences report only what was
//! observed.

use raftworks_sim::external::MessageInfo;
use raftworks_sim::{
    Effect, Event, EventKind, MessageId, MessageKind, Note, Packet, ServerId, StepDownReason,
};

use super::Sentence;
use super::decisions::{entry_range, note_sentence};
use super::events::with_article;
use super::names::{message_name, role_name};
use super::participants::address;
use super::sentence::sentence;
use crate::t;

/// Describes a change to a server's state, without its presumed reason.
pub(super) fn observed_note(server: ServerId, note: &Note) -> Sentence {
    let usual = note_sentence(server, note);
    let text = match note {
        Note::ElectionStarted { term, .. } => t!("external-election", server, term),
        Note::PreElectionStarted { term, .. } => t!("external-pre-election", server, term),
        Note::LeaderElected { term, .. } => t!("external-elected", server, term),
        Note::SteppedDown {
            reason: StepDownReason::HigherTerm { term, .. },
            was,
        } => t!("external-deposed", server, role = role_name(*was), term),
        Note::SteppedDown { was, .. } => {
            t!("external-stepped-down", server, role = role_name(*was))
        }
        Note::EntriesRemoved { first, last } => {
            let entries = entry_range(first.0, last.0);
            t!("external-removed", server, entries)
        }
        Note::CommitAdvanced { index, .. } => t!("external-commits", server, index),
        Note::ConfigurationAppended { index } => t!("external-configuration", server, index),
        Note::SnapshotInstalled { last, .. } => {
            t!("external-installed", server, index = last.index)
        }
        _ => return usual,
    };

    // The paper's terms would bring the presumed reason back.
    Sentence {
        text,
        paper: "",
        ..usual
    }
}

/// Describes an event without notes, or returns `None` if the core's sentence is true of it.
pub(super) fn observed_event(event: &Event) -> Option<Sentence> {
    let restored = event.effects.iter().find_map(|effect| match effect {
        Effect::Restored { server, last } => Some((server, last)),
        _ => None,
    });

    let text = match (&event.kind, restored) {
        (EventKind::Acted { .. }, _) => return None,
        (_, Some((server, index))) => t!("external-restored", server, index),
        (EventKind::DeadlinePassed { server }, _) => timer_text(*server, event),
        (EventKind::Written { server, .. }, _) => t!("external-written", server),
        _ => return None,
    };
    Some(plain(&text))
}

fn timer_text(server: ServerId, event: &Event) -> String {
    match event.sent.len() {
        0 => t!("external-timer", server),
        count => t!("external-timer-sends", server, count),
    }
}

/// Describes the arrival of a message that has not visibly changed its receiver.
pub(super) fn observed_delivery(id: MessageId, packet: &Packet, info: MessageInfo) -> Sentence {
    let message = match (info, packet.entry_range()) {
        (_, Some((first, last))) => t!("external-with-entries", entries = entry_range(first, last)),
        (MessageInfo::AppendEntries { .. } | MessageInfo::Heartbeat { .. }, _) => {
            t!("external-heartbeat").to_owned()
        }
        (MessageInfo::RequestVoteReply { granted: true, .. }, _) => t!("external-vote").to_owned(),
        (MessageInfo::RequestPreVoteReply { granted: true }, _) => {
            t!("external-pre-vote").to_owned()
        }
        (
            MessageInfo::RequestVoteReply { .. }
            | MessageInfo::RequestPreVoteReply { .. }
            | MessageInfo::AppendEntriesReply { success: false, .. },
            _,
        ) => t!(
            "external-refusal",
            request = message_name(request_of(id.kind))
        ),
        (
            MessageInfo::AppendEntriesReply {
                match_index: Some(match_index),
                ..
            },
            _,
        ) => return acknowledgment(id, match_index),
        _ => with_article(message_name(id.kind)),
    };

    plain(&t!(
        "external-reaches",
        message,
        from = address(id.from),
        to = address(id.to)
    ))
}

fn acknowledgment(id: MessageId, match_index: u64) -> Sentence {
    // External packets travel only between servers, so the placeholder is never shown.
    let (follower, leader) = id.servers().unwrap_or((ServerId(0), ServerId(0)));
    sentence!("event-acknowledges", follower, leader, match_index)
}

/// Returns the request that a refusal answers. `reply` must be the kind of a reply to
/// `RequestVote`, `RequestPreVote` or `AppendEntries`.
fn request_of(reply: MessageKind) -> MessageKind {
    match reply {
        MessageKind::RequestVoteReply => MessageKind::RequestVote,
        MessageKind::RequestPreVoteReply => MessageKind::RequestPreVote,
        _ => MessageKind::AppendEntries,
    }
}

/// Returns a sentence that cites no passage of the paper.
fn plain(text: &str) -> Sentence {
    Sentence {
        text: super::capitalize(text),
        paper: "",
        section: "",
    }
}
