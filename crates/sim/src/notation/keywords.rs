//! The keyword of each action, message kind, selector and setting.

use crate::action::{Action, Selector};
use crate::kv::ReadMode;
use crate::message::MessageKind;
use crate::settings::{KeyDistribution, ResourceLimit};

/// Message kinds.
pub const MESSAGE_KEYWORDS: [(&str, MessageKind); 14] = [
    ("vote-request", MessageKind::RequestVote),
    ("vote-reply", MessageKind::RequestVoteReply),
    ("append", MessageKind::AppendEntries),
    ("append-reply", MessageKind::AppendEntriesReply),
    ("pre-vote-request", MessageKind::RequestPreVote),
    ("pre-vote-reply", MessageKind::RequestPreVoteReply),
    ("snapshot-chunk", MessageKind::InstallSnapshot),
    ("snapshot-reply", MessageKind::InstallSnapshotReply),
    ("timeout-now", MessageKind::TimeoutNow),
    ("read-index", MessageKind::ReadIndex),
    ("read-index-reply", MessageKind::ReadIndexReply),
    ("request", MessageKind::Request),
    ("response", MessageKind::Response),
    ("other", MessageKind::Other),
];

/// The suffix of `cut`, `isolate` and `partition` that also drops the messages in flight.
pub const DROP_IN_FLIGHT: &str = "drop-in-flight";

/// Keywords that start an action.
pub const VERBS: [&str; 59] = [
    "crash",
    "restart",
    "pause",
    "resume",
    "timeout",
    "cut",
    "restore",
    "set",
    "partition",
    "isolate",
    "heal",
    "write",
    "drop",
    "duplicate",
    "hold",
    "release",
    "read",
    "cas",
    "abandon",
    "transfer",
    "add",
    "remove",
    "reconfigure",
    "leave",
    "quorums",
    "snapshot",
    "wipe",
    "readmit",
    "switch",
    "settle",
    "clog",
    "unclog",
    "flap",
    "bridge",
    "ring",
    "chain",
    "delay",
    "deliver",
    "slow",
    "backup",
    "rollback",
    "disk",
    "clock",
    "take-over",
    "campaign",
    "force",
    "tap",
    "replay",
    "redirect",
    "alter",
    "forge",
    "steal-keys",
    "rotate-keys",
    "pause-apply",
    "resume-apply",
    "stall",
    "stop-retrying",
    "load",
    "submit",
];

/// Returns the index of the action's keyword in [`VERBS`].
pub fn verb_index(action: &Action) -> usize {
    let verb = action.verb();
    let index = VERBS.iter().position(|known| *known == verb);
    debug_assert!(index.is_some(), "every action begins with one of them");
    index.unwrap_or_default()
}

/// Resource limits that `option limit` can set.
pub const LIMIT_KEYWORDS: [(&str, ResourceLimit); 12] = [
    ("command-bytes", ResourceLimit::CommandBytes),
    ("message-bytes", ResourceLimit::MessageBytes),
    ("in-flight-bytes", ResourceLimit::InFlightBytes),
    ("uncommitted-entries", ResourceLimit::UncommittedEntries),
    ("uncommitted-bytes", ResourceLimit::UncommittedBytes),
    ("log-entries", ResourceLimit::LogEntries),
    ("trailing-bytes", ResourceLimit::TrailingBytes),
    ("reads", ResourceLimit::Reads),
    ("snapshots", ResourceLimit::Snapshots),
    ("snapshot-bytes", ResourceLimit::SnapshotBytes),
    ("snapshot-chunks", ResourceLimit::SnapshotParts),
    ("messages-per-second", ResourceLimit::MessagesPerSecond),
];

/// Read modes.
pub const READ_MODES: [(&str, ReadMode); 4] = [
    ("index", ReadMode::Index),
    ("lease", ReadMode::Lease),
    ("stale", ReadMode::Stale),
    ("log", ReadMode::Log),
];

/// Key distributions of a client workload.
pub const KEY_DISTRIBUTIONS: [(&str, KeyDistribution); 3] = [
    ("uniform", KeyDistribution::Uniform),
    ("zipf", KeyDistribution::Zipf),
    ("hot", KeyDistribution::Hot),
];

/// Keyword for an absent value.
pub const NOTHING: &str = "nothing";

/// Selector keywords. These cannot be used as names.
pub static SELECTORS: [(&str, Selector); 15] = [
    ("leader", Selector::Leader),
    ("follower", Selector::Follower),
    ("followers", Selector::Followers),
    ("candidates", Selector::Candidates),
    ("up", Selector::Up),
    ("down", Selector::Down),
    ("paused", Selector::Paused),
    ("all", Selector::All),
    ("rest", Selector::Rest),
    ("voters", Selector::Voters),
    ("learners", Selector::Learners),
    ("majority", Selector::Majority),
    ("minority", Selector::Minority),
    ("newest", Selector::Newest),
    ("oldest", Selector::Oldest),
];

/// Returns the keyword for a message kind.
pub fn kind_keyword(kind: MessageKind) -> &'static str {
    keyword_for(&MESSAGE_KEYWORDS, &kind)
}

/// Returns the keyword for `value` in the table `words`, or `?` if it has none.
pub fn keyword_for<T: PartialEq>(words: &[(&'static str, T)], value: &T) -> &'static str {
    let entry = words.iter().find(|(_, other)| other == value);
    entry.map_or("?", |(word, _)| word)
}
