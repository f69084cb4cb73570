//! The filter of the event list: a text, a server and a kind of event.
//!
//! The server and the kind are checked against an event's summary, which is cheap. The text is
//! checked against its caption, for which the event has to be replayed.

use raftworks_scenario::{EventFlags, EventSummary, EventTag};
use raftworks_sim::{MessageKind, ServerId};

use crate::t;

/// The conditions that an event must meet to be listed. The default has none.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct EventFilter {
    /// Text that the caption must contain, ignoring case, the style of quotes, and spaces
    /// around symbols and before units.
    pub text: String,
    /// The server at which the event happened, or one of those that an action targeted.
    pub server: Option<ServerId>,
    /// The kind of event.
    pub category: Option<EventCategory>,
}

impl EventFilter {
    /// Returns whether the filter has no conditions, and therefore matches every event.
    pub fn is_empty(&self) -> bool {
        self.text.trim().is_empty() && self.server.is_none() && self.category.is_none()
    }

    /// Returns whether an event has the wanted server and kind. `servers` is the number of lanes
    /// that belong to servers.
    pub(super) fn matches_summary(&self, summary: &EventSummary, servers: usize) -> bool {
        if let Some(category) = self.category
            && !category.contains(summary)
        {
            return false;
        }

        let Some(server) = self.server else {
            return true;
        };
        // The filter can outlast its run. In a smaller cluster, the server's lane is a client's.
        if !(1..=servers as u64).contains(&server.0) {
            return false;
        }

        let lane = server.0 as usize - 1;
        let is_target = lane < u32::BITS as usize && summary.target_mask() & (1 << lane) != 0;
        summary.lane() == Some(lane) || is_target
    }
}

/// Returns `text` in a form that is the same however it was typed: `X = 4` and `x=4` are equal, and
/// so are `250 µs` and `250us`.
pub(super) fn searchable(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut previous = ' ';
    let mut follows_space = false;
    for c in text.chars().map(plain_char) {
        if c.is_whitespace() {
            follows_space = true;
            continue;
        }

        // A space between words stays, or else `s1` would find "has 1".
        let is_between_words = previous.is_ascii_alphanumeric() && c.is_ascii_alphanumeric();
        let is_before_unit = previous.is_ascii_digit() && c.is_ascii_alphabetic();
        if follows_space && is_between_words && !is_before_unit {
            out.push(' ');
        }
        out.push(c);
        previous = c;
        follows_space = false;
    }
    out
}

/// Returns the lowercase key that people press for `c`. Phones replace quotes with curly ones.
fn plain_char(c: char) -> char {
    match c {
        '‘' | '’' => '\'',
        '“' | '”' => '"',
        '\u{b5}' | '\u{3bc}' => 'u',
        _ => c.to_lowercase().next().unwrap_or(c),
    }
}

/// A kind of event, as offered in the filter's menu. An event can be of several kinds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventCategory {
    /// An election starts or is won, a server steps down, or a message is about votes.
    Elections,
    /// An `AppendEntries` request with entries, or any `AppendEntries` response.
    Replication,
    /// An `AppendEntries` request without entries.
    Heartbeats,
    /// A leader commits entries.
    Commits,
    /// An `InstallSnapshot` request or response.
    Snapshots,
    /// A client sends a request, or a message is a client's request or the response to one.
    Clients,
    /// A message is lost, or arrives while its receiver is down.
    Losses,
    /// A disk write completes or fails.
    Disk,
    /// The user or the scenario performs an action, such as a crash.
    Actions,
    /// A property is violated.
    Violations,
}

impl EventCategory {
    /// All kinds, in the order of the menu.
    pub const ALL: [EventCategory; 10] = [
        EventCategory::Elections,
        EventCategory::Replication,
        EventCategory::Heartbeats,
        EventCategory::Commits,
        EventCategory::Snapshots,
        EventCategory::Clients,
        EventCategory::Losses,
        EventCategory::Disk,
        EventCategory::Actions,
        EventCategory::Violations,
    ];

    /// Returns the name in the menu.
    pub fn label(self) -> &'static str {
        match self {
            EventCategory::Elections => t!("panel-kind-elections"),
            EventCategory::Replication => t!("panel-kind-replication"),
            EventCategory::Heartbeats => t!("panel-kind-heartbeats"),
            EventCategory::Commits => t!("panel-kind-commits"),
            EventCategory::Snapshots => t!("panel-kind-snapshots"),
            EventCategory::Clients => t!("panel-kind-clients"),
            EventCategory::Losses => t!("panel-kind-losses"),
            EventCategory::Disk => t!("panel-kind-disk"),
            EventCategory::Actions => t!("panel-kind-actions"),
            EventCategory::Violations => t!("panel-kind-violations"),
        }
    }

    fn contains(self, summary: &EventSummary) -> bool {
        if EventCategory::of_message(summary) == Some(self) {
            return true;
        }

        let has = |flags| summary.flags.intersects(flags);
        match self {
            EventCategory::Elections => {
                has(EventFlags::ELECTION | EventFlags::LEADER | EventFlags::STEP_DOWN)
            }
            EventCategory::Commits => has(EventFlags::COMMIT),
            EventCategory::Clients => summary.tag == EventTag::Client,
            EventCategory::Losses => matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown),
            EventCategory::Disk => summary.tag == EventTag::Written,
            EventCategory::Actions => has(EventFlags::ACTION),
            EventCategory::Violations => has(EventFlags::VIOLATION),
            EventCategory::Replication | EventCategory::Heartbeats | EventCategory::Snapshots => {
                false
            }
        }
    }

    /// Returns the kind of the message that the event delivered or lost.
    fn of_message(summary: &EventSummary) -> Option<EventCategory> {
        match summary.message()? {
            MessageKind::RequestVote
            | MessageKind::RequestVoteReply
            | MessageKind::RequestPreVote
            | MessageKind::RequestPreVoteReply
            | MessageKind::TimeoutNow => Some(EventCategory::Elections),
            MessageKind::AppendEntries if summary.count() == 0 => Some(EventCategory::Heartbeats),
            MessageKind::AppendEntries | MessageKind::AppendEntriesReply => {
                Some(EventCategory::Replication)
            }
            MessageKind::InstallSnapshot | MessageKind::InstallSnapshotReply => {
                Some(EventCategory::Snapshots)
            }
            MessageKind::Request | MessageKind::Response => Some(EventCategory::Clients),
            MessageKind::ReadIndex | MessageKind::ReadIndexReply | MessageKind::Other => None,
        }
    }
}
