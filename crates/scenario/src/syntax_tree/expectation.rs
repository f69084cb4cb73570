//! The syntax tree of an `expect` line: a condition, and when it must hold.

use raftworks_check::Property;
use raftworks_core::{Index, ServerId, Term, Time};
use raftworks_sim::Selector;

use super::Trigger;

/// An assertion about a run, such as `expect leader by 1s`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Expectation {
    /// Source line number, starting at 1, or 0 for a generated expectation.
    pub line: u32,
    /// The condition to check.
    pub condition: Condition,
    /// The time or interval at which the condition is checked.
    pub timing: TimeConstraint,
}

impl Expectation {
    /// Returns whether the condition is `leader`, without a selector.
    pub fn is_for_any_leader(&self) -> bool {
        self.condition == Condition::Leader(Selector::All)
    }
}

/// The time constraint of an expectation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimeConstraint {
    /// The condition must hold at some point up to this time.
    By(Time),
    /// The condition must hold at this time.
    At(Time),
    /// The condition must hold throughout an interval.
    Always {
        /// Start of the interval, inclusive.
        from: Time,
        /// End of the interval, inclusive.
        to: Time,
    },
    /// The condition must not hold at any point in an interval.
    Never {
        /// Start of the interval, inclusive.
        from: Time,
        /// End of the interval, inclusive.
        to: Time,
    },
    /// Events are counted over an interval. Used with [`Condition::EventCount`].
    During {
        /// Start of the interval, inclusive.
        from: Time,
        /// End of the interval, inclusive.
        to: Time,
    },
}

impl TimeConstraint {
    /// Returns the deadline, or the end of the interval.
    pub fn end(self) -> Time {
        let (TimeConstraint::By(end)
        | TimeConstraint::At(end)
        | TimeConstraint::Always { to: end, .. }
        | TimeConstraint::Never { to: end, .. }
        | TimeConstraint::During { to: end, .. }) = self;
        end
    }
}

/// The comparison between an actual and an expected event count.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CountBound {
    /// The counts must be equal.
    Exactly,
    /// The expected count is a minimum.
    AtLeast,
    /// The expected count is a maximum.
    AtMost,
}

/// A predicate on the cluster's state or history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Condition {
    /// One of the selected servers is a running leader.
    Leader(Selector),
    /// The commit index is at least `index` on the given servers.
    Committed {
        /// The minimum commit index.
        index: Index,
        /// The servers to check.
        at: ServerScope,
    },
    /// `key` has `value` in the state machines of the given servers.
    Value {
        /// The key to look up.
        key: String,
        /// The expected value.
        value: String,
        /// The servers to check.
        at: ServerScope,
    },
    /// A server's log consists of entries with exactly these terms.
    Log {
        /// The server to check.
        server: ServerId,
        /// The term of each entry, starting at index 1.
        terms: Vec<Term>,
    },
    /// All running members have the same log and have applied all of it.
    Converged,
    /// Some server's term is at least this.
    Term(Term),
    /// The leader's configuration is committed, not joint, and has exactly these voters.
    Voters(Vec<ServerId>),
    /// The leader's configuration is joint.
    Joint,
    /// The user's last completed request was a read of `key` that returned `value`.
    Response {
        /// The key that was read.
        key: String,
        /// The expected value.
        value: String,
    },
    /// A property has been violated. An expected violation does not fail the run, and neither do
    /// its listed consequences.
    Violated {
        /// The property that must be violated.
        property: Property,
        /// Other properties that may be violated as a consequence.
        also: Vec<Property>,
    },
    /// Any property has been violated.
    ViolatedAny,
    /// An event occurs a given number of times. Always paired with [`TimeConstraint::During`].
    EventCount {
        /// The comparison with `times`.
        bound: CountBound,
        /// The expected number of occurrences.
        times: u32,
        /// The events to count.
        trigger: Trigger,
    },
}

/// The servers on which a condition must hold. A server that is down satisfies no condition.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ServerScope {
    /// At least one of the selected servers.
    Any(Selector),
    /// All of the selected servers, of which there must be at least one.
    Every(Selector),
    /// Exactly this many of the selected servers.
    Exactly(u32, Selector),
    /// A majority of all servers.
    Majority,
}
