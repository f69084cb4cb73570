//! The properties (invariants) that are checked during every run.
//!
//! A test keeps the book's list of properties in sync with the table in this file.

/// Generates [`Property`], its accessors and [`PROPERTIES`] from one table.
macro_rules! properties {
    ($($variant:ident {
        number: $number:literal,
        name: $name:literal,
        key: $key:literal,
        class: $class:ident,
        source: $source:literal,
        checked_at: $checked_at:literal,
        cost: $cost:literal,
        statement: $statement:literal,
    })*) => {
        /// An invariant of Raft, or of this implementation.
        ///
        /// An entry is *ghost-committed* once the checker has seen a quorum persist it, or a
        /// later entry, in the term of that entry. The *ghost log* consists of these entries.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        #[allow(clippy::doc_markdown, rustdoc::broken_intra_doc_links)]
        pub enum Property {
            $(#[doc = $statement] $variant,)*
        }

        /// All properties, ordered by number.
        pub const PROPERTIES: [Property; [$($number,)*].len()] = [$(Property::$variant,)*];

        impl Property {
            /// Returns the stable number, such as `I1`.
            pub fn number(self) -> &'static str {
                match self { $(Property::$variant => $number,)* }
            }

            /// Returns the display name, which follows the Raft paper where possible.
            pub fn name(self) -> &'static str {
                match self { $(Property::$variant => $name,)* }
            }

            /// Returns the stable key used in scenarios and JSON output.
            pub fn key(self) -> &'static str {
                match self { $(Property::$variant => $key,)* }
            }

            /// Returns whether this is a guarantee or a rule.
            pub fn class(self) -> PropertyClass {
                match self { $(Property::$variant => PropertyClass::$class,)* }
            }

            /// Returns the relevant sections of the paper or dissertation.
            pub fn source(self) -> &'static str {
                match self { $(Property::$variant => $source,)* }
            }

            /// Returns the events that trigger the check.
            pub fn checked_at(self) -> &'static str {
                match self { $(Property::$variant => $checked_at,)* }
            }

            /// Returns the time complexity of one check.
            pub fn cost(self) -> &'static str {
                match self { $(Property::$variant => $cost,)* }
            }

            /// Returns the definition of the property.
            pub fn statement(self) -> &'static str {
                match self { $(Property::$variant => $statement,)* }
            }
        }
    };
}

properties! {
    ElectionSafety {
        number: "I1",
        name: "Election Safety",
        key: "election-safety",
        class: Rule,
        source: "§5.2",
        checked_at: "Election win",
        cost: "O(1)",
        statement: "At most one server is ever elected leader in a given term.",
    }
    OneVotePerTerm {
        number: "I2",
        name: "One Vote per Term",
        key: "one-vote-per-term",
        class: Rule,
        source: "§5.2",
        checked_at: "Vote sent",
        cost: "O(1)",
        statement: "A server votes for at most one candidate per term, counting its vote for \
                    itself, even across restarts.",
    }
    VoteDurable {
        number: "I3",
        name: "Vote Durable",
        key: "vote-durable",
        class: Rule,
        source: "§5.2, Figure 2",
        checked_at: "Message sent",
        cost: "O(1)",
        statement: "A server's term and vote are on disk before it grants a vote or requests \
                    votes.",
    }
    UpToDateVote {
        number: "I4",
        name: "Up-to-Date Vote",
        key: "up-to-date-vote",
        class: Rule,
        source: "§5.4.1",
        checked_at: "Vote granted",
        cost: "O(1)",
        statement: "A server grants its vote only if the last term and index in the request are \
                    at least as up to date as its own log.",
    }
    LeadershipQuorum {
        number: "I5",
        name: "Quorum for Leadership",
        key: "quorum-for-leadership",
        class: Rule,
        source: "§5.2, dissertation 4.3",
        checked_at: "Election win",
        cost: "O(configurations)",
        statement: "A new leader has received votes in its term from a quorum of distinct \
                    voters. During joint consensus, it needs a quorum of both configurations.",
    }
    TermMonotonicity {
        number: "I6",
        name: "Term Monotonicity",
        key: "term-monotonicity",
        class: Rule,
        source: "§5.1, Figure 2",
        checked_at: "Term change, message sent",
        cost: "O(1)",
        statement: "A server's term never decreases while it is running, and equals the \
                    persisted term after a restart. A server persists a term before it sends \
                    messages in that term.",
    }
    LeaderAppendOnly {
        number: "I7",
        name: "Leader Append-Only",
        key: "leader-append-only",
        class: Rule,
        source: "§5.3",
        checked_at: "Log change",
        cost: "O(1)",
        statement: "A leader never overwrites or deletes entries in its own log.",
    }
    LogMatching {
        number: "I8",
        name: "Log Matching",
        key: "log-matching",
        class: Rule,
        source: "§5.3",
        checked_at: "Entry appended",
        cost: "O(1)",
        statement: "If two logs contain an entry with the same index and term, they are \
                    identical up to and including that entry.",
    }
    CommitJustified {
        number: "I9",
        name: "Commit Justified",
        key: "commit-justified",
        class: Rule,
        source: "§5.3, §5.4.2",
        checked_at: "Commit index change",
        cost: "O(1)",
        statement: "When a server advances its commit index, its log up to that index is a \
                    prefix of the ghost log.",
    }
    CommitConsistent {
        number: "I10",
        name: "Ghost Commit Consistent",
        key: "ghost-commit-consistent",
        class: Rule,
        source: "§5.4",
        checked_at: "Entry persisted",
        cost: "O(1)",
        statement: "Two different entries are never ghost-committed at the same index.",
    }
    LeaderCompleteness {
        number: "I11",
        name: "Leader Completeness",
        key: "leader-completeness",
        class: Rule,
        source: "§5.4",
        checked_at: "Election win, late commit",
        cost: "O(1); O(later elections) for a late commit",
        statement: "A leader's log contains every entry that was committed in an earlier term, \
                    including entries that a deposed leader commits after the election. \
                    A server that leads a term twice must also have that term's commits.",
    }
    NoCommittedTruncation {
        number: "I12",
        name: "No Truncation of Committed Data",
        key: "no-truncation-of-committed-data",
        class: Rule,
        source: "§5.3, §5.4",
        checked_at: "Log truncation",
        cost: "O(1) per deleted entry",
        statement: "A server never deletes an entry at or below its commit index, or an entry \
                    that was ghost-committed in its current term or earlier.",
    }
    StateMachineSafety {
        number: "I13",
        name: "State Machine Safety",
        key: "state-machine-safety",
        class: Guarantee,
        source: "§5.4.3",
        checked_at: "Entry applied",
        cost: "O(1)",
        statement: "All servers apply the same entry at a given index and reach the same state, \
                    including client sessions and the configuration.",
    }
    IndexOrder {
        number: "I14",
        name: "Order of Indices",
        key: "order-of-indices",
        class: Rule,
        source: "§5.3, Figure 2",
        checked_at: "End of event",
        cost: "O(1)",
        statement: "lastApplied ≤ commitIndex ≤ last log index. The log's entries are applied in \
                    order, and neither lastApplied nor commitIndex decreases while the server is \
                    running.",
    }
    AckTruthful {
        number: "I15",
        name: "Ack Durable and Truthful",
        key: "ack-durable-and-truthful",
        class: Rule,
        source: "§5.3, dissertation 10.2.1",
        checked_at: "Message sent",
        cost: "O(1)",
        statement: "When a follower acknowledges an index, the log on its disk matches the log \
                    of that term's leader up to that index.",
    }
    MatchTruthful {
        number: "I16",
        name: "Match Index Truthful",
        key: "match-index-truthful",
        class: Rule,
        source: "§5.3, Figure 2",
        checked_at: "Leader state change",
        cost: "O(1) per follower",
        statement: "A leader's matchIndex for a follower never decreases and never exceeds what \
                    the follower acknowledged in that term. In addition, matchIndex < nextIndex \
                    ≤ last log index + 1.",
    }
    AppendsFromLeaders {
        number: "I17",
        name: "Appends Come from Leaders",
        key: "appends-come-from-leaders",
        class: Rule,
        source: "§5.3",
        checked_at: "Message sent",
        cost: "O(entries)",
        statement: "Only the elected leader of a term sends AppendEntries in that term, and the \
                    entries come from its own log.",
    }
    ConfigurationRules {
        number: "I18",
        name: "Configuration Preconditions",
        key: "configuration-preconditions",
        class: Rule,
        source: "§6, dissertation chapter 4",
        checked_at: "Configuration change",
        cost: "O(1)",
        statement: "A leader changes the configuration only after the previous change and an \
                    entry from its own term are committed. Without joint consensus, a change \
                    adds or removes at most one voter. Every server uses the latest \
                    configuration in its log, including after a truncation, restart or snapshot.",
    }
    OverlapHazard {
        number: "I19",
        name: "Overlap Hazard",
        key: "overlap-hazard",
        class: Rule,
        source: "§6, dissertation 4.1",
        checked_at: "Configuration appended",
        cost: "O(1) per pair",
        statement: "Any two configurations in use at the same time have overlapping quorums. \
                    This is only a warning.",
    }
    SnapshotConsistency {
        number: "I20",
        name: "Snapshot Consistency",
        key: "snapshot-consistency",
        class: Rule,
        source: "§7, dissertation chapter 5",
        checked_at: "Snapshot taken or installed",
        cost: "O(1)",
        statement: "A snapshot matches the committed log at its last index: same term, \
                    configuration and state. Installing it never lowers lastApplied or \
                    commitIndex, and any entries kept after it belong to the same history.",
    }
    ExactlyOnce {
        number: "I21",
        name: "Exactly-Once",
        key: "exactly-once",
        class: Guarantee,
        source: "§8, dissertation 6.3",
        checked_at: "Entry applied",
        cost: "O(1)",
        statement: "Each client command changes the state at most once, and a retry returns the \
                    original response.",
    }
    RealTimeOrder {
        number: "I22",
        name: "Real-Time Order of Writes",
        key: "real-time-order-of-writes",
        class: Rule,
        source: "§8",
        checked_at: "Client response",
        cost: "O(1)",
        statement: "If one write completes before another begins, the first write has the lower \
                    log index.",
    }
    Linearizability {
        number: "I23",
        name: "Linearizability",
        key: "linearizability",
        class: Guarantee,
        source: "§8, dissertation chapter 6",
        checked_at: "Client response",
        cost: "O(1) amortized, plus a search if a response disagrees with the log",
        statement: "Every client operation appears to take effect atomically at some point \
                    between its request and its response.",
    }
    RunsOn {
        number: "I24",
        name: "No Panic, No Storm, No Zeno",
        key: "no-panic-no-storm-no-zeno",
        class: Guarantee,
        source: "-",
        checked_at: "End of event",
        cost: "O(1)",
        statement: "No server panics, no link exceeds its message limit, and virtual time keeps \
                    advancing.",
    }
    ElectionRules {
        number: "I25",
        name: "Election Rules",
        key: "election-rules",
        class: Rule,
        source: "§5.1, §5.2, dissertation 3.10, 4.2.3, 9.6",
        checked_at: "Server input or output",
        cost: "O(servers)",
        statement: "A server changes its term, vote and role, and grants votes and pre-votes, \
                    exactly when its inputs and settings call for it.",
    }
    ReplicationRules {
        number: "I26",
        name: "Replication Rules",
        key: "replication-rules",
        class: Rule,
        source: "§5.3, §6, §7",
        checked_at: "Server input or output",
        cost: "O(servers)",
        statement: "A follower stores, commits and acknowledges exactly what a request verified. \
                    A leader commits exactly what a quorum acknowledged, and observes the rules \
                    for new members.",
    }
    ReadRules {
        number: "I27",
        name: "Read and Lease Rules",
        key: "read-and-lease-rules",
        class: Rule,
        source: "§8, dissertation 6.4",
        checked_at: "Server input or output",
        cost: "O(servers)",
        statement: "A read is served only under a valid lease, or after a quorum has answered \
                    requests sent after the read arrived. No later leader is elected while a \
                    lease is valid.",
    }
    StorageRules {
        number: "I28",
        name: "Storage Rules",
        key: "storage-rules",
        class: Rule,
        source: "Figure 2, dissertation 10.2.1",
        checked_at: "Server input or output",
        cost: "O(servers)",
        statement: "A server writes every change to its persistent state, treats only completed \
                    writes as durable, and restarts with the state on its disk.",
    }
    TimersAndLimits {
        number: "I29",
        name: "Timers and Limits",
        key: "timers-and-limits",
        class: Rule,
        source: "§5.2, dissertation 6.2",
        checked_at: "Server input or output",
        cost: "O(servers)",
        statement: "On a server's own clock, its timers expire neither early nor late. It stays \
                    within its configured limits, and refuses no proposal that they allow.",
    }
    ApiContract {
        number: "I30",
        name: "API Contract",
        key: "api-contract",
        class: Rule,
        source: "-",
        checked_at: "Read finished; with API fuzzing, also write completion and end of event",
        cost: "O(1); O(log length) for a trial recovery",
        statement: "The library's queries agree with the server's state and disk, invalid calls \
                    are refused, and a server can recover from a crash at any step of a write.",
    }
}

/// What the violation of a property says about an implementation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PropertyClass {
    /// The property holds for every correct design, so a violation is harm.
    Guarantee,
    /// The property describes how the paper, or our core, achieves the guarantees. Another design
    /// may depart from it safely.
    Rule,
}

/// The severity of a failed check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Severity {
    /// Nothing has gone wrong yet, but conflicting decisions have become possible.
    Warning,
    /// An invariant has been violated.
    Violation,
}

impl Property {
    /// Returns the severity of a failure of this property.
    pub fn severity(self) -> Severity {
        match self {
            Property::OverlapHazard => Severity::Warning,
            _ => Severity::Violation,
        }
    }

    /// Returns whether this is one of the paper's theorems (Figure 3 and §8), as opposed
    /// to a supporting invariant.
    pub fn is_theorem(self) -> bool {
        matches!(
            self,
            Property::ElectionSafety
                | Property::LeaderAppendOnly
                | Property::LogMatching
                | Property::LeaderCompleteness
                | Property::StateMachineSafety
                | Property::Linearizability
        )
    }

    /// Looks up a property by number, name or key, ignoring case.
    pub fn from_name(text: &str) -> Option<Property> {
        let text = text.trim().to_ascii_lowercase();
        let key = text.replace(',', "").replace(' ', "-");
        let matches = |property: &Property| {
            property.key() == key || property.number().eq_ignore_ascii_case(&text)
        };
        PROPERTIES.into_iter().find(matches)
    }

    /// Returns the index of this property in [`PROPERTIES`].
    pub(crate) fn ordinal(self) -> usize {
        self as usize
    }
}
