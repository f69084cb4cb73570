//! Labels and legend of the sequence diagram.

use raftworks_scenario::{EventFlags, EventSummary};
use raftworks_sim::{Event, MessageKind};

use super::EventCategory;
use crate::describe::{event_sentence, message_name};
use crate::i18n::time;
use crate::t;

/// Returns the legend: each symbol with its meaning.
pub fn legend() -> [(&'static str, &'static str); 14] {
    [
        ("━", t!("sequence-legend-leads")),
        ("┅", t!("sequence-legend-down")),
        ("◇", t!("sequence-legend-election")),
        ("⬢", t!("sequence-legend-elected")),
        ("●", t!("sequence-legend-vote")),
        ("▽", t!("sequence-legend-steps-down")),
        ("▼", t!("sequence-legend-commits")),
        ("‾", t!("sequence-legend-refused")),
        ("□", t!("sequence-legend-removed")),
        ("▪", t!("sequence-legend-written")),
        ("✕", t!("sequence-legend-crash")),
        ("▶", t!("sequence-legend-restart")),
        ("○", t!("sequence-legend-request")),
        ("✓7", t!("sequence-legend-acknowledged")),
    ]
}

/// Returns the label of a leader's bar, such as "leads term 3".
pub fn leader_label(term: u64) -> String {
    t!("sequence-leads", term)
}

/// Returns a tick label for the compact axis, which counts events.
pub fn event_number(number: u64) -> String {
    format!("#{number}")
}

/// Returns the label of folded heartbeats, such as "12 heartbeats".
pub(super) fn fold_label(count: usize) -> String {
    t!("sequence-folded", count)
}

/// Returns the label of a message's arrow, such as "`AppendEntries` 4–6".
pub(super) fn arrow_label(summary: &EventSummary) -> String {
    let Some(kind) = summary.message() else {
        return String::new();
    };
    let (name, index) = (message_name(kind), summary.index());
    let refused = summary.flags.intersects(EventFlags::NEGATIVE);
    let label = match kind {
        // The index does not record the contents of a message that the user dropped.
        _ if summary.flags.intersects(EventFlags::ACTION) => name,
        MessageKind::AppendEntries if summary.count() == 0 => t!("sequence-heartbeat"),
        MessageKind::AppendEntries => return format!("{name} {}", short_arrow_label(summary)),
        MessageKind::InstallSnapshot => return format!("{name} {index}"),
        MessageKind::AppendEntriesReply if refused => t!("sequence-rejected"),
        MessageKind::AppendEntriesReply if index > 0 => return t!("sequence-acknowledged", index),
        MessageKind::RequestVoteReply if refused => t!("sequence-vote-refused"),
        MessageKind::RequestVoteReply => t!("sequence-vote-granted"),
        MessageKind::RequestVote
        | MessageKind::RequestPreVote
        | MessageKind::InstallSnapshotReply => name,
        _ => return short_arrow_label(summary),
    };
    label.to_owned()
}

/// Returns the label for an arrow that has no room for [`arrow_label`], such as "4–6". It is empty
/// for a heartbeat.
pub(super) fn short_arrow_label(summary: &EventSummary) -> String {
    let (index, count) = (summary.index(), u64::from(summary.count()));
    let refused = summary.flags.intersects(EventFlags::NEGATIVE);
    let Some(kind) = summary
        .message()
        .filter(|_| !summary.flags.intersects(EventFlags::ACTION))
    else {
        return String::new();
    };
    let label = match kind {
        MessageKind::AppendEntries if count == 0 => "",
        MessageKind::AppendEntries if count == 1 => return index.to_string(),
        MessageKind::AppendEntries => return format!("{}–{index}", index + 1 - count),
        // An index of 0 means that the reply names none.
        MessageKind::AppendEntriesReply if index == 0 && refused => "−",
        MessageKind::AppendEntriesReply if index == 0 => "✓",
        MessageKind::ReadIndexReply if index == 0 => "",
        MessageKind::AppendEntriesReply if refused => return format!("−{index}"),
        MessageKind::AppendEntriesReply => return format!("✓{index}"),
        MessageKind::RequestVote => t!("sequence-vote"),
        MessageKind::RequestPreVote => t!("sequence-pre-vote"),
        MessageKind::RequestVoteReply
        | MessageKind::RequestPreVoteReply
        | MessageKind::Response
            if refused =>
        {
            t!("sequence-no")
        }
        MessageKind::RequestVoteReply | MessageKind::RequestPreVoteReply => t!("sequence-yes"),
        MessageKind::InstallSnapshot => return format!("S{index}"),
        MessageKind::InstallSnapshotReply if index == 0 => "S",
        MessageKind::InstallSnapshotReply => "S✓",
        MessageKind::TimeoutNow => t!("sequence-timeout-now"),
        MessageKind::ReadIndex => t!("sequence-read-index"),
        MessageKind::ReadIndexReply => return t!("sequence-read-index-reply", index),
        MessageKind::Request if count > 0 => t!("sequence-read"),
        MessageKind::Request => t!("sequence-write"),
        MessageKind::Response => t!("sequence-done"),
        MessageKind::Other => t!("label-other-message"),
    };
    label.to_owned()
}

/// Returns the label of the line that marks where links were cut or restored.
pub fn partition_label(cut: bool) -> &'static str {
    if cut {
        t!("sequence-cut")
    } else {
        t!("sequence-healed")
    }
}

/// Returns the name of an event category in the filter.
pub fn category_label(category: EventCategory) -> &'static str {
    match category {
        EventCategory::Votes => t!("sequence-votes"),
        EventCategory::Entries => t!("sequence-entries"),
        EventCategory::Heartbeats => t!("sequence-heartbeats"),
        EventCategory::Snapshots => t!("sequence-snapshots"),
        EventCategory::Reads => t!("sequence-reads"),
        EventCategory::Clients => t!("sequence-clients"),
        EventCategory::Disks => t!("sequence-disks"),
    }
}

/// Returns the diagram's accessible name, for screen readers.
pub fn aria_label(lanes: usize, events: u64) -> String {
    t!("sequence-spoken", events, lanes)
}

/// Describes an event with its number and time.
pub fn event_label(event: &Event) -> String {
    let sentence = event_sentence(event);
    format!(
        "#{} · {} · {}",
        event.number,
        time(event.time.0),
        sentence.text
    )
}
