//! Linearizability checker for a single register with read, write and compare-and-set.
//!
//! This is Wing and Gong's backtracking search with Lowe's memoization. It tries operations in
//! order of invocation, linearizes one that is valid for the register's current value, and
//! backtracks when it reaches the response of an operation that it has not linearized yet. Each
//! combination of linearized operations and register value is explored only once. Every operation
//! accesses a single key, so keys can be checked independently.
//!
//! The search takes a step budget. It can be resumed, and reports an unknown result until it has a
//! verdict.
//!
//! ```
//! use raftworks_check::linearizability::{
//!     LinearizabilitySearch, RegisterCall, RegisterOp, SearchVerdict,
//! };
//!
//! // The read begins after the write has completed, but finds the register unset.
//! let history = [
//!     RegisterCall { invoked: 0, returned: Some(1), op: RegisterOp::Write(7) },
//!     RegisterCall { invoked: 2, returned: Some(3), op: RegisterOp::Read(0) },
//! ];
//! let verdict = LinearizabilitySearch::new(&history).finish(1_000);
//! assert!(matches!(verdict, SearchVerdict::NotLinearizable { .. }));
//! ```

mod event_list;
mod linearized;
mod search;
mod value_counts;
mod visited;

pub use search::LinearizabilitySearch;

/// The step budget for a search that must not delay a run or a frame.
pub const STEP_BUDGET: u64 = 200_000;

/// A register value, interned as an integer. Zero means that the register is unset.
pub type RegisterValue = u32;

/// The value of a register before its first write.
pub(crate) const UNSET: RegisterValue = 0;

/// An operation on a register, together with the result that its client observed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RegisterOp {
    /// A write of this value. A write without a response may or may not have taken effect.
    Write(RegisterValue),
    /// A read that returned this value.
    Read(RegisterValue),
    /// A successful compare-and-set from the first value to the second.
    CasSucceeded(RegisterValue, RegisterValue),
    /// A failed compare-and-set that expected the first value and found the second.
    CasFailed(RegisterValue, RegisterValue),
    /// A compare-and-set from the first value to the second, with no response.
    CasUnknown(RegisterValue, RegisterValue),
}

impl RegisterOp {
    /// Returns the register's value after the operation, or `None` if the observed result is
    /// impossible when the register holds `value`.
    pub fn apply(self, value: RegisterValue) -> Option<RegisterValue> {
        match self {
            RegisterOp::Write(new) => Some(new),
            RegisterOp::Read(found) => (found == value).then_some(value),
            RegisterOp::CasSucceeded(expected, new) => (expected == value).then_some(new),
            RegisterOp::CasFailed(expected, found) => {
                (found == value && expected != value).then_some(value)
            }
            RegisterOp::CasUnknown(expected, new) => {
                Some(if expected == value { new } else { value })
            }
        }
    }

    /// Returns whether the operation never changes the value.
    pub(crate) fn is_read_only(self) -> bool {
        matches!(self, RegisterOp::Read(_) | RegisterOp::CasFailed(..))
    }

    /// Returns the value that the register must hold, if only one explains the result.
    fn reads(self) -> Option<RegisterValue> {
        match self {
            RegisterOp::Read(found)
            | RegisterOp::CasFailed(_, found)
            | RegisterOp::CasSucceeded(found, _) => Some(found),
            RegisterOp::Write(_) | RegisterOp::CasUnknown(..) => None,
        }
    }

    /// Returns the value that the operation can write.
    fn writes(self) -> Option<RegisterValue> {
        match self {
            RegisterOp::Write(new)
            | RegisterOp::CasSucceeded(_, new)
            | RegisterOp::CasUnknown(_, new) => Some(new),
            RegisterOp::Read(_) | RegisterOp::CasFailed(..) => None,
        }
    }
}

/// One operation in a register's history, with its real-time interval.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RegisterCall {
    /// Logical time of the invocation.
    pub invoked: u64,
    /// Logical time of the response, or `None` if there was none. A response precedes any
    /// invocation with the same time.
    pub returned: Option<u64>,
    /// The operation and its observed result.
    pub op: RegisterOp,
}

/// Result of a search. Operations are identified by their indexes in the searched slice.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SearchVerdict {
    /// The history is linearizable.
    Linearizable {
        /// A valid linearization.
        order: Vec<usize>,
    },
    /// The history is not linearizable.
    NotLinearizable {
        /// Longest valid partial linearization found.
        order: Vec<usize>,
        /// Operation that must be linearized next, but cannot be.
        stuck: usize,
        /// Value of the register after `order`.
        value: RegisterValue,
    },
    /// The search has not reached a verdict.
    Unknown {
        /// Longest valid partial linearization found so far.
        order: Vec<usize>,
    },
}

impl SearchVerdict {
    /// Returns a stable, machine-readable name.
    pub fn name(&self) -> &'static str {
        match self {
            SearchVerdict::Linearizable { .. } => "linearizable",
            SearchVerdict::NotLinearizable { .. } => "not-linearizable",
            SearchVerdict::Unknown { .. } => "unknown",
        }
    }

    /// Returns the longest valid linearization found, which may be partial.
    pub fn order(&self) -> &[usize] {
        match self {
            SearchVerdict::Linearizable { order }
            | SearchVerdict::NotLinearizable { order, .. }
            | SearchVerdict::Unknown { order } => order,
        }
    }
}
