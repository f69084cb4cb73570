//! Describes what the scenario parser expected to find where it reported an error, such as a
//! keyword or a number within a limit.

use std::fmt;

use raftworks_core::{ConfigurationError, Time};
use raftworks_sim::notation::DisplayMicros;

use super::impossible_log::ImpossibleLog;

/// The input that the parser expected at the position of an error.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Expected {
    /// A specific keyword or symbol.
    Word(&'static str),
    /// These words before the keyword that was found, such as `option` before `pre-vote`.
    Before(&'static str),
    /// At most one line that starts with this keyword.
    Once(&'static str),
    /// A syntactic element of the given kind.
    Element(SyntaxElement),
    /// A value within the given bound.
    Within(InputLimit, u64),
    /// A time no later than the given end of the scenario.
    NotAfter(Time),
    /// A valid configuration. The error explains why the given one is invalid.
    Members(ConfigurationError),
    /// An initial log that Raft can produce. The error explains why it cannot produce this one.
    PossibleLog(ImpossibleLog),
}

/// Defines [`SyntaxElement`] from its variants and their descriptions.
macro_rules! syntax_elements {
    ($($variant:ident: $description:literal,)*) => {
        /// A kind of syntactic element that the parser can expect.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum SyntaxElement { $(#[doc = $description] $variant,)* }

        impl SyntaxElement {
            fn description(self) -> &'static str {
                match self { $(SyntaxElement::$variant => $description,)* }
            }
        }
    };
}

syntax_elements! {
    // Line structure.
    EndOfLine: "the end of the line",
    ClosingQuote: "a closing quotation mark",
    Escape: "\\\", \\\\, \\n or \\r",
    Statement: "a setting, a step or an expectation",
    // Servers and clients.
    Servers: "servers: a number, or a word such as leader or majority",
    NamedServers: "servers: a number, a word such as leader or majority, or one that a \u{201c}name\u{201d} step defines",
    NumberForLabel: "a server's number",
    UnambiguousNumber: "a server's number alone",
    UnambiguousServer: "a server's number, because this scenario also defines the word as a name",
    NewName: "a new name: lowercase letters, digits and hyphens, and not a keyword",
    AnotherGroup: "\u{201c}|\u{201d} and another group",
    Direction: "\u{201c}->\u{201d} or \u{201c}<->\u{201d}",
    ServerWithoutLog: "a server whose log is not already defined",
    ClientNumber: "a client number",
    ServerCount: "the number of servers",
    ElectionQuorum: "the election quorum size",
    CommitQuorum: "the commit quorum size",
    MemberKind: "voter or learner",
    // Times and percentages.
    PositiveTime: "a time greater than zero",
    HeartbeatTime: "a time greater than zero, such as 50ms",
    ShortHeartbeat: "a time shorter than the election timeout, such as 50ms",
    LongTimeout: "a range of timeouts longer than the heartbeat interval, such as 150ms..300ms",
    Time: "a time such as 150ms, at most 3600s",
    TimeRange: "a time such as 10ms, or a range such as 8ms..12ms",
    PositiveTimeRange: "a range of times greater than zero, such as 23ms..46ms",
    LaterTime: "a time later than the start time",
    Percentage: "a percentage such as 2% or 0.5%",
    Rate: "a rate such as 120% or 99.5%, at most 1000%",
    // Numbers.
    Number: "a number",
    EventNumber: "an event number",
    TermNumber: "a term",
    Index: "an index",
    EntryIndex: "the index of an entry",
    FirstLostEntry: "the index of the first lost entry",
    EntryCount: "a number of entries",
    Maximum: "a maximum of at least 1",
    OccurrenceCount: "a number of occurrences",
    MessageNumber: "a message number, starting at 1",
    SurvivingWrites: "the number of writes that survive, or all",
    SchedulingPoint: "a number up to 999, the lower one first",
    Bandwidth: "bytes per second, at least 1, or off",
    Capacity: "the maximum number of messages in flight (at least 1), or off",
    // Keywords.
    Rule: "a rule, such as one-vote",
    Option: "an option",
    ServerOverride: "a per-server setting, such as campaign off",
    LabelOrOverride: "\u{201c}label\u{201d} or a per-server setting, such as campaign off",
    OnOrOff: "on or off",
    WriteOrRead: "write or read",
    Lease: "drift and a percentage, or off",
    Backoff: "redraw, exponential, candidates or both",
    LimitName: "the name of a limit",
    Application: "bank, likes or seats",
    Protection: "off, mac, anti-replay or encryption",
    LinkChange: "a link property: latency, loss, duplicate, \u{2026}",
    MessageKind: "a message type",
    ForgedKind: "a message that can be forged: append, append-reply, vote-request, vote-reply, \
         pre-vote-request, pre-vote-reply or timeout-now, or a membership change",
    DiskFault: "a disk fault",
    ClockFault: "a clock fault",
    ClientSetting: "a client setting (each at most once, and not both pause and every)",
    EveryBeforeOutstanding: "\u{201c}every\u{201d} before \u{201c}outstanding\u{201d}",
    ReadsAndCas: "\u{201c}reads\u{201d} and \u{201c}cas\u{201d} percentages that add up to at most 100%",
    // Steps and expectations.
    Schedule: "a time before this word, such as \u{201c}at 1s\u{201d}, \u{201c}when leader\u{201d} or \u{201c}then\u{201d}",
    Unscheduled: "this word at the start of a line",
    EndlessRepetition: "a repeating step without an end",
    Action: "an action",
    Directive: "an action or a caption",
    Trigger: "an event, such as leader or commit 3",
    Condition: "a condition, such as leader, commit 3 or x=7",
    ByOrAt: "\u{201c}by\u{201d} or \u{201c}at\u{201d} and a time (\u{201c}from\u{201d} goes with always and never)",
    Property: "a property, such as log-matching",
    CountBound: "a count",
    RightOrWrong: "right or wrong",
    WrongChoice: "\u{201c}wrong\u{201d} followed by a choice",
    RightChoice: "a correct choice",
    Explanation: "\u{201c}because\u{201d} and the reason, or another wrong choice",
    Topic: "a topic, such as logs",
    Detail: "a part of the picture, such as values, terms or timers",
    Move: "a move: election, cut, partition, heal, crash, restart, write or read",
}

/// Defines [`InputLimit`] from its variants and the text before and after the bound.
macro_rules! limits {
    ($($variant:ident: $before:literal, $after:literal,)*) => {
        /// A bounded quantity in a scenario.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum InputLimit { $(#[doc = concat!($before, "…", $after)] $variant,)* }

        impl InputLimit {
            fn description(self) -> (&'static str, &'static str) {
                match self { $(InputLimit::$variant => ($before, $after),)* }
            }
        }
    };
}

limits! {
    TextBytes: "at most ", " bytes",
    Steps: "at most ", " steps",
    Expectations: "at most ", " expectations",
    Goals: "at most ", " goals",
    Setbacks: "at most ", " explanations of failed attempts",
    Conditions: "at most ", " conditions",
    Clients: "at most ", " clients",
    LogEntries: "at most ", " entries",
    TextChars: "quoted text of at most ", " characters",
    Key: "a key of at most ", " bytes",
    Value: "a value of at most ", " bytes",
    ExpectedValue: "\u{201c}nothing\u{201d} or a value of at most ", " bytes",
    Servers: "a number from 1 to ", "",
    Server: "a server from 1 to ", "",
    Client: "a client from 0 (your own) to ", "",
    Index: "an index of at least ", "",
    Term: "a term of at least ", "",
    AttackInterval: "at least ", " ms, or fewer servers: that many messages would exhaust memory",
    Operations: "a number of concurrent operations from 1 to ", "",
    Keys: "a number of keys from 1 to ", "",
    Batch: "a number of entries from 1 to ", "",
    Window: "a number of messages from 1 to ", "",
    Snapshots: "a number of entries from 1 to ", ", or off",
    Chunk: "a number of bytes from 1 to ", "",
}

impl From<SyntaxElement> for Expected {
    fn from(element: SyntaxElement) -> Expected {
        Expected::Element(element)
    }
}

impl From<(InputLimit, u64)> for Expected {
    fn from((limit, number): (InputLimit, u64)) -> Expected {
        Expected::Within(limit, number)
    }
}

impl fmt::Display for Expected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Expected::Word(word) => write!(f, "\u{201c}{word}\u{201d}"),
            Expected::Before(words) => write!(f, "\u{201c}{words}\u{201d} before this word"),
            Expected::Once(word) => write!(f, "only one \u{201c}{word}\u{201d} line"),
            Expected::Element(element) => f.write_str(element.description()),
            Expected::Within(limit, number) => {
                let (before, after) = limit.description();
                write!(f, "{before}{number}{after}")
            }
            Expected::NotAfter(end) => {
                let end = DisplayMicros(end.0);
                write!(f, "a time before the scenario ends, {end} at the latest")
            }
            Expected::Members(error) => write!(f, "a valid configuration: {error}"),
            Expected::PossibleLog(error) => write!(f, "a log that Raft can produce: {error}"),
        }
    }
}
