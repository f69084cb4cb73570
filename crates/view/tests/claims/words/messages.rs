//! The oracles for the words on messages and in cells.

use raftworks_scenario::Details;
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{
    Body, Command, CommandKind, CommandResult, Entry, InFlightMessage, Invocation, Message,
    MessageKind, Packet, Payload, ResponseBody, ServerId, Tampering,
};
use raftworks_view::describe::{MessageWords, Tone};

use super::phrases::Phrase;
use super::{Facts, Reasons, abbreviates};

/// Returns every reason that the receiver of the delivered request had to refuse it.
pub(super) fn reasons(facts: &Facts<'_>) -> Vec<String> {
    let Some(request) = facts.delivered() else {
        return Vec::new();
    };

    let node = facts.node_before(request.to);
    let is_old = request.term < node.term();
    let mut reasons = vec![
        (is_old, "old term".to_owned()),
        (is_old, "out of date".to_owned()),
    ];
    match request.body {
        Body::RequestVote { last, .. } | Body::RequestPreVote { last, .. } => {
            let has_voted = node.voted_for().is_some_and(|id| id != request.from);
            reasons.extend([
                (
                    has_voted && request.term == node.term(),
                    "already voted".into(),
                ),
                (last < node.log().last(), "log is behind".into()),
                (
                    last.index < node.log().last().index,
                    "log is shorter".into(),
                ),
                (node.is_leader(), "I lead".into()),
                (
                    node.leader().is_some() && !node.is_leader(),
                    "have a leader".into(),
                ),
                (node.config().lease_reads, "lease may hold".into()),
            ]);
        }
        Body::AppendEntries { previous, .. } => {
            let log = facts.node(request.to).log();
            let lacks = log.last().index < previous.index;
            let differs = log
                .term_at(previous.index)
                .is_some_and(|term| term != previous.term);
            reasons.extend([
                (lacks, format!("lacks entry {}", previous.index)),
                (lacks, "lacks an entry".into()),
                (differs, format!("entry {} differs", previous.index)),
                (differs, "logs differ".into()),
            ]);
        }
        _ => return Vec::new(),
    }

    reasons
        .into_iter()
        .filter_map(|(holds, reason)| holds.then_some(reason))
        .collect()
}

pub(super) fn record_reasons(facts: &Facts<'_>, known: &mut Reasons) {
    if let Some(&Message { from, to, .. }) = facts.delivered() {
        let term = facts.node(to).term();
        known.extend(
            reasons(facts)
                .into_iter()
                .map(|reason| (to, from, term, reason)),
        );
    }
}

pub(super) fn is_true(
    facts: &Facts<'_>,
    reasons: &Reasons,
    message: &InFlightMessage,
    words: &MessageWords,
) -> bool {
    let (warning, text) = match message.tampering {
        None => ("", &*words.text),
        Some(_) => match facts.phrases.parse(&words.text).arguments[..] {
            [warning, text] => (warning, text),
            _ => words.text.split_once(": ").unwrap_or_default(),
        },
    };
    let expected = match message.tampering {
        None => "",
        Some(Tampering::Forged) => "forged",
        Some(Tampering::Altered) => "altered",
        Some(Tampering::Replayed | Tampering::Redirected) => "replayed",
    };

    let is_short_true = words.short_text == words.text
        || match facts.phrases.parse(&words.short_text).template {
            "pre-vote?" => message.id.kind == MessageKind::RequestPreVote,
            "behind" => words.text.starts_with("no: lacks"),
            "differs" => words.text.contains("differ"),
            short => !short.is_empty() && words.text.contains(short),
        };
    if warning != expected || !is_short_true || words.tone != tone(&message.packet) {
        return false;
    }

    let phrase = facts.phrases.parse(text);
    match (&message.packet, phrase.template) {
        (_, "no") => words.tone == Tone::Refusal,
        (_, "reply") => message.id.kind.is_reply(),
        (Packet::Request(_), "request") => true,
        (Packet::Request(request), _) => abbreviates(text, &request_text(&request.invocation)),
        (Packet::Response(response), _) => response_says(&response.body, &phrase),
        (Packet::Raft(reply), "no: #") => {
            let reason = phrase.arguments[0];
            facts.phrases.parse(reason);
            words.tone == Tone::Refusal
                && reasons.contains(&(reply.from, reply.to, reply.term, reason.to_owned()))
        }
        (Packet::Raft(raft), _) => {
            kind_says(message, &phrase) || core_says(facts, raft, (text, &phrase), words)
        }
        (Packet::External(external), _) => {
            words.entries.is_empty()
                && (kind_says(message, &phrase)
                    || external_says(external.info, message.packet.entry_range(), &phrase))
        }
    }
}

fn tone(packet: &Packet) -> Tone {
    let is_refusal = match packet {
        Packet::Response(response) => match &response.body {
            ResponseBody::Done { outcome, .. } => matches!(outcome, CommandResult::Mismatch { .. }),
            body => !matches!(body, ResponseBody::Value { .. }),
        },
        Packet::Raft(message) => matches!(
            message.body,
            Body::RequestVoteReply { granted: false }
                | Body::RequestPreVoteReply { granted: false, .. }
                | Body::AppendEntriesRejected { .. }
                | Body::ReadIndexReply { index: None, .. }
        ),
        Packet::External(message) => matches!(
            message.info,
            MessageInfo::RequestVoteReply { granted: false, .. }
                | MessageInfo::RequestPreVoteReply { granted: false }
                | MessageInfo::AppendEntriesReply { success: false, .. }
        ),
        Packet::Request(_) => false,
    };
    match (is_refusal, packet.kind().is_reply()) {
        (true, _) => Tone::Refusal,
        (_, true) => Tone::Agreement,
        _ => Tone::Request,
    }
}

/// Checks the phrases that depend only on the kind of a message, and on whether it is a refusal.
fn kind_says(message: &InFlightMessage, phrase: &Phrase<'_>) -> bool {
    let phrases: &[&str] = match message.id.kind {
        _ if tone(&message.packet) == Tone::Refusal => &[],
        MessageKind::RequestVote => &["vote?"],
        MessageKind::RequestPreVote => &["would you vote?"],
        MessageKind::RequestPreVoteReply => &["I would"],
        MessageKind::RequestVoteReply | MessageKind::ReadIndexReply => &["yes"],
        MessageKind::AppendEntries if message.packet.entry_range().is_some() => {
            &["I lead", "entries"]
        }
        MessageKind::AppendEntries => &["I lead", "heartbeat"],
        MessageKind::AppendEntriesReply => &["ok", "accepted"],
        MessageKind::InstallSnapshot => &["snapshot"],
        MessageKind::TimeoutNow => &["take over"],
        MessageKind::ReadIndex => &["may I read?"],
        MessageKind::Other => &["message"],
        _ => &[],
    };
    phrases.contains(&phrase.template)
}

fn core_says(
    facts: &Facts<'_>,
    message: &Message<Command>,
    (text, phrase): (&str, &Phrase<'_>),
    words: &MessageWords,
) -> bool {
    let sender = facts.world.host(message.from).unwrap();
    match (&message.body, phrase.template) {
        (Body::AppendEntries { .. }, "still leader?") => sender.node().pending_reads() > 0,
        (Body::AppendEntries { entries, .. }, _) => {
            let shown: Vec<_> = entries
                .iter()
                .filter(|entry| is_shown(facts, entry))
                .collect();
            let has_true_cells = words.entries.iter().all(|cell| {
                shown.iter().any(|entry| {
                    (entry.index, entry.term) == (cell.index, cell.term)
                        && cell_says(facts, entry, &cell.text)
                })
            });
            has_true_cells
                && words.entry_count == shown.len() as u64
                && names_entries(facts, text, &shown)
        }
        (Body::AppendEntriesAccepted { match_index, .. }, "stored") => {
            // After a violation, a log can contradict the server's own snapshot. `last` then omits
            // entries that are on the disk, because a restart would discard them.
            let disk = sender.disk();
            let has_violation = !facts.world.violations().is_empty();
            disk.last().index >= *match_index
                || (has_violation && disk.entry(*match_index).is_some())
        }
        (Body::AppendEntriesAccepted { .. }, "yes") => facts.node(message.to).pending_reads() > 0,
        (Body::InstallSnapshot { data, .. }, "have it all?") => data.is_empty(),
        (Body::InstallSnapshot { data, .. }, _) if data.is_empty() => false,
        (Body::InstallSnapshot { offset, done, .. }, "part of a snapshot") => *offset > 0 || !done,
        (Body::InstallSnapshotReply { installed, .. }, "have it all") => *installed,
        (Body::InstallSnapshotReply { installed, .. }, "not complete") => !installed,
        _ => false,
    }
}

fn external_says(info: MessageInfo, entries: Option<(u64, u64)>, phrase: &Phrase<'_>) -> bool {
    match (info, phrase.template) {
        (_, "entry #") => entries == Some((phrase.number(0), phrase.number(0))),
        (_, "entries #–#") => entries == Some((phrase.number(0), phrase.number(1))),
        (MessageInfo::InstallSnapshotReply { match_index, .. }, "have it all") => {
            match_index.is_some()
        }
        _ => false,
    }
}

fn response_says(body: &ResponseBody, phrase: &Phrase<'_>) -> bool {
    match (body, phrase.template) {
        (ResponseBody::Done { outcome, .. }, template) => matches!(
            (outcome, template),
            (CommandResult::Done, "done")
                | (CommandResult::Expired, "a duplicate")
                | (CommandResult::Mismatch { .. }, "no: value differs")
        ),
        (
            ResponseBody::Value {
                value: Some(value), ..
            },
            "it is #",
        ) => abbreviates(phrase.arguments[0], value),
        (ResponseBody::NotLeader { leader }, "ask S#") => *leader == Some(phrase.server()),
        (ResponseBody::Value { value: None, .. }, "not set")
        | (ResponseBody::NotLeader { .. }, "not leader")
        | (ResponseBody::Overwritten, "lost my copy")
        | (ResponseBody::Busy, "try later")
        | (ResponseBody::Failed, "failed") => true,
        _ => false,
    }
}

pub(super) fn request_text(invocation: &Invocation) -> String {
    let key = invocation.key();
    match invocation {
        Invocation::Command(command) => match command.kind() {
            CommandKind::Set { value } => format!("{key}={value}"),
            CommandKind::CompareAndSet { value, .. } => format!("{key}?={value}"),
            CommandKind::Get => format!("read {key}"),
        },
        Invocation::Read { .. } => format!("read {key}"),
    }
}

pub(super) fn is_shown(facts: &Facts<'_>, entry: &Entry<Command>) -> bool {
    entry.payload != Payload::Noop
        || facts
            .world
            .details()
            .contains(Details::LOGS | Details::INDEXES)
}

/// Returns whether `text` describes exactly these entries.
pub(super) fn names_entries(facts: &Facts<'_>, text: &str, entries: &[&Entry<Command>]) -> bool {
    let phrase = facts.phrases.parse(text);
    match phrase.template {
        "heartbeat" => entries.is_empty(),
        "1 entry" => entries.len() == 1,
        "# entries" => entries.len() as u64 == phrase.number(0),
        "entry #" => entries.len() == 1 && entries[0].index == phrase.index(),
        _ => {
            let names: Vec<&str> = text.split(", ").collect();
            names.len() == entries.len()
                && names
                    .iter()
                    .zip(entries)
                    .all(|(name, entry)| cell_says(facts, entry, name))
        }
    }
}

pub(super) fn cell_says(facts: &Facts<'_>, entry: &Entry<Command>, text: &str) -> bool {
    let configuration = match &entry.payload {
        Payload::Noop => return text == "no-op",
        Payload::Command(command) if text.is_empty() => {
            return command.sequence() == 0 || !facts.world.is_manual_client(command.client());
        }
        Payload::Command(command) => {
            return abbreviates(text, &request_text(&Invocation::Command(command.clone())));
        }
        Payload::Configuration(configuration) => configuration,
    };

    let Some((sign, server)) = text.split_once('S') else {
        let expected = if configuration.is_joint() {
            "joint"
        } else {
            "config"
        };
        return text == expected;
    };
    let server = ServerId(server.parse().unwrap());
    matches!(
        (
            sign,
            configuration.contains(server),
            configuration.is_voter(server)
        ),
        ("+", true, _) | ("−", false, _) | ("↑", _, true) | ("↓", true, false)
    )
}
