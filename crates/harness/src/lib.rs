//! Tests a Raft implementation in the Raftworks simulator.
//!
//! Implement [`RaftNode`] for a thin wrapper around your library, called an *adapter*. Then pass it
//! to a [`Harness`]:
//!
//! ```no_run
//! # fn test<MyNode: raftworks_harness::RaftNode>() {
//! let harness = raftworks_harness::Harness::new::<MyNode>();
//! harness.conformance().assert_passed();
//! harness.fuzz().assert_passed();
//! # }
//! ```
//!
//! The chapter "Test your Raft library" of the Raftworks book explains how to write an adapter.

#![warn(clippy::missing_errors_doc)]

mod adapter;
mod conformance;
mod declared;
mod determinism;
mod files;
mod harness;
mod layout;
mod node;
mod panics;
mod pool;
mod process;
mod report;
mod shell;
mod sync;
mod tally;
mod trial;
mod watchdog;

pub use adapter::Adapter;
#[doc(hidden)]
pub use files::{NumberedFile, create_file, replace_file, write_numbered};
pub use harness::Harness;
#[doc(hidden)]
pub use layout::wrap;
pub use node::{Io, RaftNode};
pub use pool::{Pool, Workers};
pub use process::{HandlerProcess, Program, ProgramCommand, StartError};
pub use raftworks_check::{Property, PropertyClass, Requirement};
pub use raftworks_fuzz::external::{Cause, FailureKind, PanicOrigin};
pub use raftworks_fuzz::shrink::ShrinkTarget;
pub use raftworks_fuzz::{InconclusiveReason, Verdict, VerdictCounts};
pub use raftworks_scenario::Scenario;
pub use raftworks_sim::external::{
    Capabilities, Change, CommitQuorum, EntryInfo, EntryKind, Input, Membership, MembershipModel,
    MessageInfo, NodeRole, Progress, Setup, Stall, Status, Timeouts,
};
pub use report::{Failure, FailureCount, Report, Unchecked, Warning, Wording};
#[doc(hidden)]
pub use shell::shell_quote;
pub use tally::{FailingRuns, Gaps, InconclusiveRun, SeedQuota, Tally};
#[doc(hidden)]
pub use tally::{skipped_faults_text, untested_lines_text};
pub use trial::{SeedResult, Trial};
pub use watchdog::{Hang, watch};
