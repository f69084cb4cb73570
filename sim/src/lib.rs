//! A deterministic simulator for Raft clusters.
//!
//! A [`World`] holds the entire state of a cluster in one cloneable value: servers running the
//! unmodified `raftworks-core`, their disks, the network, the clients and all pending timers. It
//! advances in atomic steps, each described by an [`Event`]. A [`Run`] consists of a scenario, a
//! seed and a list of actions, which together determine every event on every platform.
//!
//! This crate provides fault injection, client workloads, property checking and the scenario
//! language. Rendering, file I/O and threading are left to the caller. Time is virtual and measured
//! in whole microseconds. The simulator never reads the system clock, uses OS randomness or depends
//! on hash map iteration order.
//!
//! The simulation is in [`world`], [`node`], [`net`], [`client`], [`fault`] and [`security`].
//! [`external`] runs other Raft implementations in it.
//! [`scenario`] describes a run, [`check`] verifies it, and [`replay`] makes it seekable. These
//! modules may import each other. [`analysis`], [`fuzz`] and `trace` build on them and are never
//! imported by them. The most common types are re-exported here.
//!
//! # Examples
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_sim::{Scenario, Run, Time};
//!
//! let scenario = Arc::new(Scenario::parse("servers 3\nat 1s crash leader\n").unwrap());
//! let mut run = Run::new(scenario, 42);
//! run.seek_time(Time(2_000_000));
//! assert!(run.world().leader().is_some(), "a new leader was elected");
//! assert!(run.world().violations().is_empty());
//! ```

pub mod analysis;
pub mod check;
pub mod client;
pub mod external;
pub mod fault;
pub mod fuzz;
pub mod net;
pub mod node;
pub mod replay;
mod rng;
pub mod scenario;
pub mod security;
#[cfg(feature = "json")]
pub mod trace;
pub mod world;

pub use check::coverage::{Coverage, CoverageItem};
pub use check::history::{History, KeyAnalysis, LinearizabilityResult, OperationRecord};
pub use check::safety::{
    ConfigurationRule, Linearizability, PROPERTIES, Promise, Property, Severity, SnapshotFault,
    Suspicion, Violation, ViolationDetail,
};
pub use client::workload::{ClientSettings, KeyDistribution};
pub use client::{
    Client, ClientId, Invocation, PendingOperation, ReadMode, Request, Response, ResponseBody,
};
pub use fault::{ClockFault, DiskFault, DutyCycle, Fault, HealedQuorum, SurvivingWrites, Topology};
pub use fuzz::swarm::SwarmProfile;
pub use net::link::{Link, LinkChange, LinkSettings};
pub use net::message::{
    Address, DeliveryOutcome, InFlightMessage, MESSAGE_KINDS, MessageId, MessageKind, Packet,
};
pub use node::clock::Clock;
pub use node::command::{Command, CommandKind, CommandResult};
pub use node::disk::{Disk, DiskState, PendingWrite};
pub use node::host::Host;
pub use node::kv_store::Store;
pub use node::state::{FollowerProgress, LogView, SimNode, SnapshotProgress};
pub use replay::digest::Digest;
pub use rng::splitmix::SplitMix64;
pub use replay::event_index::{
    CommitRecord, EventFlags, EventIndex, EventSummary, EventTag, RoleChange,
};
pub use replay::run::{MarkKind, Run, RunAction, RunCursor, RunMark};
pub use replay::significant::{DataLoss, JoinStage, SignificantEvent};
pub use scenario::{Caption, Invitation, Scenario};
pub use security::attack::{Attack, Forgery, MessageFilter, Tampering};
pub use security::equivocation::{Equivocation, EquivocationProof};
pub use security::protection::{PROTECTIONS, Protection, Seal};
pub use world::abort::AbortReason;
pub use world::action::{
    Action, AdminRefusal, Author, FailedPrecondition, MemberChange, Selector, SkipReason,
};
pub use world::event::{Effect, Event, EventKind, LossReason, ReplyKind, RequestRefusal};
pub use world::rule::{Rule, Rules};
pub use world::settings::{
    ApplyLatency, ClusterSettings, DelayDistribution, DistributionShape, InitialLog, LIMITS,
    MemberSettings, Options, ResourceLimit, ServerOverride, Setting,
};
pub use world::{UpcomingEvent, UpcomingKind, World};

pub use raftworks_core::{
    AppendRefusal, Backoff, Body, ChangeRefusal, CommitReason, ConfigError, Configuration,
    ConfigurationError, DisjointQuorums, ElectionReason, Entry, HardState, Index, Leave, Log,
    Members, Message, Mode, Note, Payload, Position, ProposeRefusal, Quorums, ReadId, ReadRefusal,
    Role, Round, RuleGroup, ServerId, Snapshot, StepDownReason, Term, Time, TimerReason,
    TransferEnd, TransferRefusal, VoteRefusal, WriteId,
};
