//! A deterministic simulator for Raft clusters.
//!
//! A [`World`] holds the entire state of a cluster in one cloneable value: servers running the
//! unmodified `raftworks-core`, their disks, the network, the clients and all pending timers. It
//! advances in atomic steps, each described by an [`Event`], and reports their details to an
//! [`Observer`]. A [`ScenarioWorld`] adds a scenario's script and the [`Checks`]. A [`Run`] consists
//! of a scenario, a seed and a list of actions, which together determine every event on every
//! platform.
//!
//! This crate provides fault injection, client workloads, property checking and the scenario
//! language. Rendering, file I/O and threading are left to the caller. Time is virtual and measured
//! in whole microseconds. The simulator never reads the system clock, uses OS randomness or depends
//! on hash map iteration order.
//!
//! The engine is [`world`] and the modules below it, such as [`host`], [`net`] and [`client`].
//! [`external`] lets it run other Raft implementations. It knows nothing of the modules that build
//! on it: [`check`] verifies a run, [`scenario`] describes it, [`replay`] makes it seekable, and
//! [`analysis`], [`fuzz`] and `trace` use all of these. The most common types are re-exported here.
//!
//! # Features
//!
//! - `monitor`: compares each input and output of the core with its documentation (properties I25
//!   to I30). Without it, those properties are never evaluated.
//! - `report`: serializable reports of the cluster state.
//! - `json`: recordings, and checking logs.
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

pub mod action;
pub mod analysis;
pub mod check;
pub mod chunked_vec;
pub mod client;
mod context;
pub mod digest;
mod driver;
pub mod event;
pub mod external;
pub mod fuzz;
pub mod hash;
pub mod host;
pub mod kv;
pub mod message;
pub mod net;
pub mod notation;
mod observer;
#[cfg(feature = "json")]
pub mod recording;
pub mod replay;
pub mod rng;
pub mod scenario;
pub mod settings;
#[cfg(feature = "json")]
pub mod trace;
pub mod world;

pub use action::{
    Action, AdminRefusal, Attack, Author, ClockFault, DiskFault, DutyCycle, FailedPrecondition,
    Fault, Forgery, MemberChange, MessageFilter, Selector, SkipReason, SurvivingWrites, Topology,
};
pub use check::Checks;
pub use check::coverage::{Coverage, CoverageItem};
pub use check::history::{History, KeyAnalysis, LinearizabilityResult, OperationRecord};
pub use check::safety::{
    ConfigurationRule, Linearizability, PROPERTIES, Promise, Property, Requirement, Severity,
    SnapshotFault, Suspicion, Violation, ViolationDetail,
};
pub use client::{Client, PendingOperation};
pub use digest::Digest;
pub use event::{AbortReason, Effect, Event, EventKind, LossReason, ReplyKind, RequestRefusal};
pub use fuzz::swarm::SwarmProfile;
pub use host::{
    Clock, Disk, DiskState, FollowerProgress, Host, LogView, PendingWrite, SimNode,
    SnapshotProgress,
};
pub use kv::{
    ClientId, Command, CommandKind, CommandResult, Invocation, ReadMode, Request, Response,
    ResponseBody, Store,
};
pub use message::{
    Address, DeliveryOutcome, InFlightMessage, MESSAGE_KINDS, MessageId, MessageKind, Packet, Seal,
    Tampering,
};
pub use net::link::Link;
pub use net::security::{Equivocation, EquivocationProof};
pub use observer::Observer;
pub use replay::event_index::{
    CommitRecord, EventFlags, EventIndex, EventSummary, EventTag, RoleChange,
};
pub use replay::run::{MarkKind, Run, RunCursor, RunMark};
pub use rng::splitmix::SplitMix64;
pub use rng::{DelayDistribution, DistributionShape};
pub use scenario::RunAction;
pub use scenario::significant::{DataLoss, JoinStage, SignificantEvent};
pub use scenario::{Caption, Invitation, Scenario, ScenarioWorld, UpcomingStep};
pub use settings::{
    ApplyLatency, ClientSettings, ClusterSettings, InitialLog, KeyDistribution, LIMITS, LinkChange,
    LinkSettings, MemberSettings, Options, PROTECTIONS, Protection, ResourceLimit, Rule, Rules,
    ServerOverride, Setting,
};
pub use world::{HealedQuorum, UpcomingEvent, UpcomingKind, World};

pub use raftworks_core::{
    AppendRefusal, Backoff, Body, ChangeRefusal, CommitReason, ConfigError, Configuration,
    ConfigurationError, DisjointQuorums, ElectionReason, Entry, HardState, Index, Leave, Log,
    Members, Message, Mode, Note, Payload, Position, ProposeRefusal, Quorums, ReadId, ReadRefusal,
    Role, Round, RuleGroup, ServerId, Snapshot, StepDownReason, Term, Time, TimerReason,
    TransferEnd, TransferRefusal, VoteRefusal, WriteId,
};
