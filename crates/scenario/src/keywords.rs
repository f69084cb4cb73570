//! Keyword tables of the scenario language, shared by the parser and the printer.
//!
//! The keywords that the simulator prints, such as the verbs of actions, are in
//! [`raftworks_sim::notation`].

use raftworks_core::Index;
use raftworks_sim::ReplyKind;
use raftworks_sim::notation::DROP_IN_FLIGHT;

use super::{CaptionTopic, CountBound, Details, MoveKind, TriggerKind};

// Lines and names.

/// Keywords that start a line.
pub(super) const STATEMENTS: [&str; 35] = [
    "title",
    "about",
    "show",
    "hide",
    "moves",
    "par",
    "hint",
    "solved",
    "servers",
    "server",
    "seed",
    "until",
    "election-timeout",
    "heartbeat",
    "latency",
    "loss",
    "duplicate",
    "reorder",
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
    "goal",
    "lost",
    "missed",
    "stuck",
    "solution",
];

/// Statements that may appear at most once.
pub(super) const UNIQUE_STATEMENTS: [&str; 20] = [
    "title",
    "about",
    "show",
    "hide",
    "moves",
    "par",
    "hint",
    "solved",
    "servers",
    "seed",
    "until",
    "election-timeout",
    "heartbeat",
    "latency",
    "loss",
    "duplicate",
    "reorder",
    "disk",
    "application",
    "members",
];

/// Keywords that cannot be used as names, in addition to the selectors.
pub(super) const RESERVED: [&str; 19] = [
    "and",
    "by",
    "at",
    "from",
    "to",
    "on",
    "as",
    "in",
    "after",
    "any",
    "every",
    "exactly",
    "of",
    "term",
    "server",
    "client",
    "with",
    "without",
    DROP_IN_FLIGHT,
];

// Cluster settings.

/// Keywords that follow `option`.
pub(super) const OPTIONS: [&str; 18] = [
    "pre-vote",
    "check-quorum",
    "stickiness",
    "catch-up",
    "lease",
    "backoff",
    "batch",
    "window",
    "snapshots",
    "trailing",
    "chunk",
    "read-timeout",
    "apply",
    "load",
    "poll-delay",
    "api-fuzzing",
    "limit",
    "protection",
];

/// A [`Backoff`](raftworks_core::Backoff) without its range of timeouts.
#[derive(Clone, Copy)]
pub(super) enum BackoffKind {
    Redraw,
    Exponential,
    CandidateRange,
    Both,
}

/// Keywords that follow `option backoff`.
pub(super) const BACKOFFS: [(&str, BackoffKind); 4] = [
    ("redraw", BackoffKind::Redraw),
    ("exponential", BackoffKind::Exponential),
    ("candidates", BackoffKind::CandidateRange),
    ("both", BackoffKind::Both),
];

/// A [`ServerOverride`](raftworks_sim::ServerOverride) without its value.
#[derive(Clone, Copy)]
pub(super) enum OverrideKind {
    ElectionTimeout,
    Heartbeat,
    PreVote,
    CheckQuorum,
    Stickiness,
    Campaign,
    Apply,
    Load,
    Rule,
}

/// Settings that can be overridden per server.
pub(super) const OVERRIDES: [(&str, OverrideKind); 9] = [
    ("election-timeout", OverrideKind::ElectionTimeout),
    ("heartbeat", OverrideKind::Heartbeat),
    ("pre-vote", OverrideKind::PreVote),
    ("check-quorum", OverrideKind::CheckQuorum),
    ("stickiness", OverrideKind::Stickiness),
    ("campaign", OverrideKind::Campaign),
    ("apply", OverrideKind::Apply),
    ("load", OverrideKind::Load),
    ("rule", OverrideKind::Rule),
];

/// The distance of a link, or a field of a [`LinkChange`](raftworks_sim::LinkChange).
#[derive(Clone, Copy)]
pub(super) enum LinkProperty {
    Distance,
    Latency,
    Loss,
    Duplicate,
    Corrupt,
    Jitter,
    Stragglers,
    Bandwidth,
    Capacity,
}

/// Clauses of a `link` line, in canonical order. A `set` action takes all but the first.
pub(super) const LINK_CLAUSES: [(&str, LinkProperty); 9] = [
    ("distance", LinkProperty::Distance),
    ("latency", LinkProperty::Latency),
    ("loss", LinkProperty::Loss),
    ("duplicate", LinkProperty::Duplicate),
    ("corrupt", LinkProperty::Corrupt),
    ("jitter", LinkProperty::Jitter),
    ("stragglers", LinkProperty::Stragglers),
    ("bandwidth", LinkProperty::Bandwidth),
    ("capacity", LinkProperty::Capacity),
];

/// Clauses of a `client` line, in canonical order.
pub const CLIENT_CLAUSES: [&str; 12] = [
    "pause",
    "every",
    "outstanding",
    "start",
    "timeout",
    "near",
    "keys",
    "reads",
    "cas",
    "retry",
    "duplicate",
    "abandon",
];

// Steps: triggers, actions and other directives.

/// Trigger keywords. `commit` and `apply` may be followed by a log index.
pub(super) const TRIGGERS: [(&str, TriggerKind); 26] = [
    ("election", TriggerKind::Election),
    ("split-vote", TriggerKind::SplitVote),
    ("vote", TriggerKind::Vote),
    ("vote-refused", TriggerKind::VoteRefused),
    ("leader", TriggerKind::Leader),
    ("step-down", TriggerKind::StepDown),
    ("append-refused", TriggerKind::AppendRefused),
    ("truncate", TriggerKind::Truncate),
    ("commit", TriggerKind::Commit(Index(0))),
    ("commit-withheld", TriggerKind::CommitWithheld),
    ("apply", TriggerKind::Apply(Index(0))),
    ("redirect", TriggerKind::Redirect),
    ("reply", TriggerKind::Reply(None)),
    ("abandon", TriggerKind::GiveUp),
    ("retry", TriggerKind::Retry),
    ("pre-vote", TriggerKind::PreVote),
    ("pre-vote-refused", TriggerKind::PreVoteRefused),
    ("configuration", TriggerKind::Configuration),
    ("fall-back", TriggerKind::FallBack),
    ("caught-up", TriggerKind::CaughtUp),
    ("transfer", TriggerKind::Transfer),
    ("snapshot", TriggerKind::Snapshot),
    ("install", TriggerKind::Install),
    ("read-refused", TriggerKind::ReadRefused),
    ("write-refused", TriggerKind::WriteRefused),
    ("regressed", TriggerKind::Regressed),
];

/// Kinds of reply that may follow the `reply` trigger.
pub(super) const REPLIES: [(&str, ReplyKind); 3] = [
    ("ok", ReplyKind::Done),
    ("mismatch", ReplyKind::Mismatch),
    ("value", ReplyKind::Value),
];

/// Keywords that start a [`Fault`](raftworks_sim::Fault). `crash` is not among them, because it is
/// a `Fault` only if it specifies which writes survive.
pub(super) const FAULT_VERBS: [&str; 16] = [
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
    "pause-apply",
    "resume-apply",
    "stall",
];

/// A [`DiskFault`](raftworks_sim::DiskFault) without its argument.
#[derive(Clone, Copy)]
pub(super) enum DiskFaultKind {
    Latency,
    Stuck,
    Full,
    Failing,
    Lying,
    Corrupt,
    Truncate,
    Healthy,
}

/// Keywords that follow the servers of a `disk` action.
pub(super) const DISK_FAULTS: [(&str, DiskFaultKind); 8] = [
    ("latency", DiskFaultKind::Latency),
    ("stuck", DiskFaultKind::Stuck),
    ("full", DiskFaultKind::Full),
    ("failing", DiskFaultKind::Failing),
    ("lying", DiskFaultKind::Lying),
    ("corrupt", DiskFaultKind::Corrupt),
    ("truncate", DiskFaultKind::Truncate),
    ("ok", DiskFaultKind::Healthy),
];

/// A [`ClockFault`](raftworks_sim::ClockFault) without its argument.
#[derive(Clone, Copy)]
pub(super) enum ClockFaultKind {
    Rate,
    Ahead,
    Back,
    Reset,
}

/// Keywords that follow the servers of a `clock` action.
pub(super) const CLOCK_FAULTS: [(&str, ClockFaultKind); 4] = [
    ("rate", ClockFaultKind::Rate),
    ("ahead", ClockFaultKind::Ahead),
    ("back", ClockFaultKind::Back),
    ("reset", ClockFaultKind::Reset),
];

/// The first word of a [`MemberChange`](raftworks_sim::MemberChange).
#[derive(Clone, Copy)]
pub(super) enum ChangeVerb {
    Add,
    Remove,
    Reconfigure,
    Leave,
    Quorums,
}

/// Keywords that start a membership change.
pub(super) const CHANGE_VERBS: [(&str, ChangeVerb); 5] = [
    ("add", ChangeVerb::Add),
    ("remove", ChangeVerb::Remove),
    ("reconfigure", ChangeVerb::Reconfigure),
    ("leave", ChangeVerb::Leave),
    ("quorums", ChangeVerb::Quorums),
];

/// Keywords that start a directive other than an action.
pub(super) const DIRECTIVES: [&str; 5] = ["say", "ask", "takeaway", "invite", "name"];

// Expectations.

#[derive(Clone, Copy)]
pub(super) enum ConditionKeyword {
    Leader,
    Commit,
    Log,
    Term,
    Converged,
    Voters,
    Joint,
    Response,
}

/// Keywords that start a condition on the cluster's state, other than `key=value`.
pub(super) const CONDITIONS: [(&str, ConditionKeyword); 8] = [
    ("leader", ConditionKeyword::Leader),
    ("commit", ConditionKeyword::Commit),
    ("log", ConditionKeyword::Log),
    ("term", ConditionKeyword::Term),
    ("converged", ConditionKeyword::Converged),
    ("voters", ConditionKeyword::Voters),
    ("joint", ConditionKeyword::Joint),
    ("response", ConditionKeyword::Response),
];

/// Comparisons for event counts.
pub(super) const COUNTS: [(&str, CountBound); 3] = [
    ("exactly", CountBound::Exactly),
    ("at-least", CountBound::AtLeast),
    ("at-most", CountBound::AtMost),
];

// Captions, the picture and challenges.

pub(super) const TOPICS: [(&str, CaptionTopic); 10] = [
    ("writes", CaptionTopic::Writes),
    ("messages", CaptionTopic::Messages),
    ("timers", CaptionTopic::ElectionTimer),
    ("votes", CaptionTopic::Votes),
    ("terms", CaptionTopic::Terms),
    ("logs", CaptionTopic::Logs),
    ("values", CaptionTopic::Values),
    ("links", CaptionTopic::Links),
    ("members", CaptionTopic::Members),
    ("progress", CaptionTopic::Progress),
];

/// The parts of the picture that `show` and `hide` name.
pub(super) const DETAILS: [(&str, Details); 9] = [
    ("values", Details::VALUES),
    ("logs", Details::LOGS),
    ("indexes", Details::INDEXES),
    ("terms", Details::TERMS),
    ("timers", Details::TIMERS),
    ("roles", Details::ROLES),
    ("heartbeats", Details::HEARTBEATS),
    ("network", Details::NETWORK),
    ("quorum", Details::QUORUM),
];

/// The moves that a challenge can permit.
pub(super) const MOVES: [(&str, MoveKind); 8] = [
    ("election", MoveKind::Election),
    ("cut", MoveKind::Cut),
    ("partition", MoveKind::Partition),
    ("heal", MoveKind::Heal),
    ("crash", MoveKind::Crash),
    ("restart", MoveKind::Restart),
    ("write", MoveKind::Write),
    ("read", MoveKind::Read),
];

/// The first word of a [`GoalCondition`](crate::GoalCondition).
#[derive(Clone, Copy)]
pub(super) enum GoalKeyword {
    When,
    Leaders,
    SplitVote,
    NoLeader,
    WriteAppended,
    WriteRemoved,
    Stored,
    Replaced,
    Violates,
}

/// Keywords that start a condition of a goal or setback, in addition to `CONDITIONS`.
pub(super) const GOAL_CONDITIONS: [(&str, GoalKeyword); 9] = [
    ("when", GoalKeyword::When),
    ("leaders", GoalKeyword::Leaders),
    ("split-vote", GoalKeyword::SplitVote),
    ("no-leader", GoalKeyword::NoLeader),
    ("write-appended", GoalKeyword::WriteAppended),
    ("write-removed", GoalKeyword::WriteRemoved),
    ("stored", GoalKeyword::Stored),
    ("replaced", GoalKeyword::Replaced),
    ("violates", GoalKeyword::Violates),
];
