//! The words of the language, each named once for reading and writing.

use super::{Happening, HowOften, Topic};
use crate::action::{Action, Selector};
use crate::client::ReadMode;
use crate::event::Reply;
use crate::flight::MessageKind;
use crate::settings::Limit;
use crate::workload::Spread;
use raftworks_core::Index;

/// What a step can wait for. Those with an index may be followed by one.
pub(super) const HAPPENINGS: [(&str, Happening); 26] = [
    ("election", Happening::Election),
    ("split-vote", Happening::SplitVote),
    ("vote", Happening::Vote),
    ("vote-refused", Happening::VoteRefused),
    ("leader", Happening::Leader),
    ("step-down", Happening::StepDown),
    ("append-refused", Happening::AppendRefused),
    ("truncate", Happening::Truncate),
    ("commit", Happening::Commit(Index(0))),
    ("commit-withheld", Happening::CommitWithheld),
    ("apply", Happening::Apply(Index(0))),
    ("redirect", Happening::Redirect),
    ("reply", Happening::Reply(None)),
    ("give-up", Happening::GiveUp),
    ("retry", Happening::Retry),
    ("pre-vote", Happening::PreVote),
    ("pre-vote-refused", Happening::PreVoteRefused),
    ("configuration", Happening::Configuration),
    ("fall-back", Happening::FallBack),
    ("caught-up", Happening::CaughtUp),
    ("transfer", Happening::Transfer),
    ("snapshot", Happening::Snapshot),
    ("install", Happening::Install),
    ("read-refused", Happening::ReadRefused),
    ("write-refused", Happening::WriteRefused),
    ("regressed", Happening::Regressed),
];

/// What a client can learn of its request.
pub(super) const REPLIES: [(&str, Reply); 3] = [
    ("done", Reply::Done),
    ("unequal", Reply::Unequal),
    ("value", Reply::Value),
];

/// The kinds of messages.
pub(super) const KINDS: [(&str, MessageKind); 15] = [
    ("vote-request", MessageKind::RequestVote),
    ("vote-reply", MessageKind::RequestVoteReply),
    ("append", MessageKind::AppendEntries),
    ("append-reply", MessageKind::AppendEntriesReply),
    ("pre-vote-request", MessageKind::RequestPreVote),
    ("pre-vote-reply", MessageKind::RequestPreVoteReply),
    ("snapshot-part", MessageKind::InstallSnapshot),
    ("snapshot-reply", MessageKind::InstallSnapshotReply),
    ("timeout-now", MessageKind::TimeoutNow),
    ("read-index", MessageKind::ReadIndex),
    ("read-index-reply", MessageKind::ReadIndexReply),
    ("request", MessageKind::Request),
    ("response", MessageKind::Response),
    ("key-request", MessageKind::KeyRequest),
    ("key-reply", MessageKind::KeyReply),
];

/// What an action begins with.
pub(crate) const VERBS: [&str; 53] = [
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
    "renew-keys",
];

/// The place of an action's word in that list.
pub(crate) fn verb_place(action: &Action) -> usize {
    let verb = action.verb();
    let place = VERBS.iter().position(|known| *known == verb);
    debug_assert!(place.is_some(), "every action begins with one of them");
    place.unwrap_or_default()
}

/// What a [`Fault`](crate::fault::Fault) begins with; a crash is one, too, when it
/// says what survives.
pub(super) const FAULT_VERBS: [&str; 13] = [
    "clog", "unclog", "flap", "bridge", "ring", "chain", "delay", "deliver", "slow", "backup",
    "rollback", "disk", "clock",
];

/// What can happen to a disk.
pub(super) const DISK_WORDS: [(&str, u8); 8] = [
    ("takes", 0),
    ("stuck", 1),
    ("full", 2),
    ("failing", 3),
    ("lying", 4),
    ("rotten", 5),
    ("loses", 6),
    ("well", 7),
];

/// What can happen to a clock.
pub(super) const CLOCK_WORDS: [(&str, u8); 4] =
    [("rate", 0), ("ahead", 1), ("back", 2), ("right", 3)];

/// The options of Raft.
pub(super) const OPTIONS: [&str; 18] = [
    "pre-vote",
    "check-quorum",
    "check-disk",
    "stickiness",
    "catch-up",
    "lease",
    "backoff",
    "batch",
    "window",
    "snapshots",
    "trailing",
    "chunk",
    "priority",
    "read-timeout",
    "apply",
    "load",
    "limit",
    "protection",
];

/// What one server can have for itself.
pub(super) const OWN: [&str; 9] = [
    "election-timeout",
    "heartbeat",
    "pre-vote",
    "check-quorum",
    "stickiness",
    "campaign",
    "apply",
    "load",
    "rule",
];

/// The bounds that an option can move.
pub(super) const LIMITS: [(&str, Limit); 11] = [
    ("command-bytes", Limit::CommandBytes),
    ("message-bytes", Limit::MessageBytes),
    ("flight-bytes", Limit::FlightBytes),
    ("uncommitted-entries", Limit::UncommittedEntries),
    ("uncommitted-bytes", Limit::UncommittedBytes),
    ("log-entries", Limit::LogEntries),
    ("reads", Limit::Reads),
    ("snapshots", Limit::Snapshots),
    ("snapshot-bytes", Limit::SnapshotBytes),
    ("snapshot-parts", Limit::SnapshotParts),
    ("messages-per-second", Limit::MessagesPerSecond),
];

/// What makes the answer to a read current.
pub(super) const READ_MODES: [(&str, ReadMode); 4] = [
    ("index", ReadMode::Index),
    ("lease", ReadMode::Lease),
    ("stale", ReadMode::Stale),
    ("log", ReadMode::Log),
];

/// What of a link can be different, in the order in which it is written.
pub(super) const LINK_WORDS: [(&str, u8); 8] = [
    ("latency", 0),
    ("loss", 1),
    ("duplicate", 2),
    ("corrupt", 3),
    ("jitter", 4),
    ("stragglers", 5),
    ("bandwidth", 6),
    ("capacity", 7),
];

/// How a client chooses among keys.
pub(super) const SPREADS: [(&str, Spread); 3] = [
    ("uniform", Spread::Uniform),
    ("zipf", Spread::Zipf),
    ("hot", Spread::Hot),
];

/// What is said of a client, in the order in which it is written.
pub(super) const CLIENT_WORDS: [&str; 11] = [
    "pause",
    "every",
    "outstanding",
    "timeout",
    "near",
    "keys",
    "reads",
    "cas",
    "retry",
    "duplicate",
    "abandon",
];

/// In the place of a value: that there is none.
pub(super) const NOTHING: &str = "nothing";

/// What an order begins with, actions aside.
pub(super) const ORDERS: [&str; 5] = ["say", "ask", "remember", "invite", "name"];

/// What a text can be about.
pub(super) const TOPICS: [(&str, Topic); 9] = [
    ("writes", Topic::Writes),
    ("messages", Topic::Messages),
    ("patience", Topic::Patience),
    ("votes", Topic::Votes),
    ("terms", Topic::Terms),
    ("logs", Topic::Logs),
    ("values", Topic::Values),
    ("links", Topic::Links),
    ("members", Topic::Members),
];

/// What a line begins with.
pub(super) const STATEMENTS: [&str; 24] = [
    "title",
    "about",
    "servers",
    "server",
    "seed",
    "until",
    "election-timeout",
    "heartbeat",
    "latency",
    "loss",
    "duplicate",
    "disk",
    "application",
    "client",
    "log",
    "link",
    "members",
    "option",
    "rule",
    "at",
    "when",
    "then",
    "expect",
    "in",
];

/// Lines that a scenario has at most once.
pub(super) const SINGLE: [&str; 13] = [
    "title",
    "about",
    "servers",
    "seed",
    "until",
    "election-timeout",
    "heartbeat",
    "latency",
    "loss",
    "duplicate",
    "disk",
    "application",
    "members",
];

/// What a condition begins with, values of keys aside.
pub(super) const CONDITIONS: [&str; 8] = [
    "leader",
    "commit",
    "log",
    "term",
    "converged",
    "voters",
    "joint",
    "answer",
];

/// Words that mean servers and therefore cannot be names.
pub(super) static SELECTORS: [(&str, Selector); 16] = [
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
    ("witnesses", Selector::Witnesses),
    ("majority", Selector::Majority),
    ("minority", Selector::Minority),
    ("newest", Selector::Newest),
    ("oldest", Selector::Oldest),
];

/// Words that stand where a name could, and therefore cannot be names.
pub(super) const RESERVED: [&str; 17] = [
    "by", "at", "from", "to", "on", "as", "in", "after", "any", "every", "exactly", "of", "term",
    "server", "client", "with", "without",
];

/// How often something happens.
pub(super) const COUNTS: [(&str, HowOften); 3] = [
    ("exactly", HowOften::Exactly),
    ("at-least", HowOften::AtLeast),
    ("at-most", HowOften::AtMost),
];

/// The word for a kind of message.
pub(crate) fn kind_word(kind: MessageKind) -> &'static str {
    word_for(&KINDS, &kind)
}

/// The word for a value.
pub(super) fn word_for<T: PartialEq>(words: &[(&'static str, T)], value: &T) -> &'static str {
    let known = words.iter().find(|(_, other)| other == value);
    known.map_or("?", |(word, _)| word)
}
