//! Describes the messages that an attacker has forged, altered, replayed or redirected.
//!
//! The receiver takes such a message for its apparent sender's, and so do its notes. These
//! sentences name that server only as the one in whose name the message came.

use raftworks_sim::{Event, EventKind, MessageId, Note, StepDownReason, Tampering};

use super::Sentence;
use super::decisions::note_sentence;
use super::events::{main_note, with_article};
use super::names::message_name;
use super::participants::address;
use super::sentence::sentence;
use crate::t;

/// Names a message that an attacker has tampered with, without an article.
pub(crate) fn tampered_message(id: MessageId, tampering: Tampering) -> String {
    let message = tampered(message_name(id.kind), tampering);
    message_in_name(&message, id)
}

/// Adds the receiver and the apparent sender of `id` to `message`.
pub(super) fn message_in_name(message: &str, id: MessageId) -> String {
    let (from, to) = (address(id.from), address(id.to));
    t!("tampered-route", message, to, from)
}

/// Describes the delivery in `event`, if an attacker has tampered with its message.
pub(super) fn tampered_delivery(event: &Event) -> Option<Sentence> {
    let tampering = event.tampering?;
    let EventKind::Delivered { message: id, .. } = &event.kind else {
        return None;
    };
    let (from, server) = id.servers()?;
    let note = main_note(event).map(|(_, note)| note);

    if let Some(Note::VoteCounted {
        granted: true,
        votes,
        needed,
        ..
    }) = note
    {
        let vote = one_tampered(t!("tampered-vote"), tampering);
        return Some(sentence!(
            "tampered-counted",
            server,
            vote,
            from,
            votes,
            needed
        ));
    }

    let message = one_tampered(message_name(id.kind), tampering);
    let mut sentence = sentence!("tampered-received", server, message, from);
    if let Some(note) = note.filter(|note| is_about_receiver(note)) {
        sentence.text.push(' ');
        sentence.text.push_str(&note_sentence(server, note).text);
    }
    Some(sentence)
}

/// Returns a phrase such as "a forged vote".
fn one_tampered(message: &str, tampering: Tampering) -> String {
    let mut phrase = with_article(&tampered(message, tampering));
    if let Some(initial) = phrase.get_mut(..1) {
        initial.make_ascii_lowercase();
    }
    phrase
}

fn tampered(message: &str, tampering: Tampering) -> String {
    match tampering {
        Tampering::Forged => t!("tampered-how.forged", message),
        Tampering::Altered => t!("tampered-how.altered", message),
        Tampering::Replayed => t!("tampered-how.replayed", message),
        Tampering::Redirected => t!("tampered-how.redirected", message),
    }
}

/// Returns whether the sentence of `note` says only what its server does, and nothing about what
/// another has sent or stored.
fn is_about_receiver(note: &Note) -> bool {
    matches!(
        note,
        Note::LeaderElected { .. }
            | Note::ElectionStarted { .. }
            | Note::VoteGranted { .. }
            | Note::SteppedDown {
                reason: StepDownReason::HigherTerm { .. },
                ..
            }
            | Note::EntriesAppended { .. }
            | Note::EntriesRemoved { .. }
            | Note::CommitAdvanced { .. }
            | Note::ConfigurationAppended { .. }
            | Note::SnapshotInstalled { .. }
    )
}
