//! The invariant checker. It checks 30 properties during a simulation run, such as "each term has
//! at most one leader". A `Property` is checked whenever an event could violate it.
//!
//! The checker shares no logic with the Raft implementation. It observes servers from the outside
//! (messages, log changes, completed disk writes, elections, applied entries and public getters)
//! and keeps its own records, including a *ghost log* of the entries that are really committed.
//!
//! Each rule is one function, in the file for its subject. The core reaches it through the `on_…`
//! methods of that file, and an external node through `external`.
//!
//! Checking is incremental. Each entry is examined once when it is appended, persisted, sent or
//! applied, so the cost of an event does not grow with the length of the run.
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_scenario::{Run, Scenario};
//! use raftworks_sim::Time;
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash leader\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 7);
//! run.seek_time(Time(2_000_000));
//! assert!(run.world().violations().is_empty());
//! ```

mod clients;
#[cfg(feature = "monitor")]
mod contract;
mod election_history;
mod elections;
mod exactly_once;
mod external;
mod forced_reconfiguration;
mod ghost_log;
mod hashed_log;
mod leader_record;
mod linearizability_fast_path;
mod logs;
mod membership;
mod messages;
#[cfg(feature = "monitor")]
mod monitor;
mod promise;
mod property;
mod quorum;
mod reads;
mod requirement;
mod results;
mod server_record;
mod server_state;
mod state_machines;
mod violation;
mod write_once_map;

use clients::Suspicions;
pub use clients::{Linearizability, Suspicion};
use election_history::ElectionHistory;
pub(crate) use exactly_once::ApplySummary;
use exactly_once::SessionChecker;
use external::AcknowledgedCommands;
use forced_reconfiguration::ForcedEntries;
use ghost_log::GhostLog;
use hashed_log::GhostEntries;
pub(crate) use leader_record::ObservedProgress;
use linearizability_fast_path::ResponseChecker;
#[cfg(feature = "monitor")]
use monitor::Monitor;
pub use promise::Promise;
pub use property::{PROPERTIES, Property, PropertyClass, Severity};
use quorum::QuorumConfig;
use raftworks_core::{Configuration, Index, ServerId, Term, Time};
use raftworks_sim::AbortReason;
use raftworks_sim::chunked_vec::ChunkedVec;
use raftworks_sim::external::Capabilities;
use reads::ReadRecords;
pub use reads::{Stamp, VectorClock};
pub use requirement::Requirement;
use results::CheckResults;
pub(crate) use server_record::ObservedState;
use server_record::ServerRecord;
use state_machines::AppliedEntry;
pub use violation::{CommitFault, ConfigurationRule, SnapshotFault, Violation, ViolationDetail};

/// The checker's records of the cluster, and the violations found so far.
#[derive(Clone, Debug)]
pub(crate) struct Checker {
    servers: Vec<ServerRecord>,
    ghost_entries: GhostEntries,
    /// The committed entries. They follow from the core's disks, or from an external node's
    /// reports.
    committed: GhostLog,
    elections: ElectionHistory,
    forced: ForcedEntries,
    /// Result of the first application of each log index.
    applied: ChunkedVec<AppliedEntry>,
    sessions: SessionChecker,
    responses: ResponseChecker,
    suspicions: Suspicions,
    faults: Faults,
    /// Indexed like `servers`.
    #[cfg(feature = "monitor")]
    monitors: Vec<Monitor>,
    results: CheckResults,
    /// The nodes' capabilities, if they are external.
    external: Option<Capabilities>,
    /// Present if the nodes are external, and a quorum must confirm their reads.
    reads: Option<ReadRecords>,
    pub(crate) acknowledged: AcknowledgedCommands,
    causes: Vec<Cause>,
}

/// The explanation of an external node's unjustified commit.
#[derive(Clone, Debug)]
struct Cause {
    /// Position of the violation in [`Checker::violations`].
    violation: usize,
    fault: CommitFault,
    explanation: String,
}

/// The faults that have occurred in a run and that void some promises.
#[cfg_attr(
    not(feature = "monitor"),
    allow(dead_code, reason = "only the monitor reads these")
)]
#[derive(Clone, Copy, Debug, Default)]
struct Faults {
    /// Whether a disk has lost durable data, or a configuration was forced.
    data_lost: bool,
    /// Whether a clock has been faulty, or the settings have changed.
    timing_changed: bool,
    /// Whether the cluster has been attacked.
    attacked: bool,
}

impl Checker {
    /// Creates a checker for a cluster whose initial configuration is `cluster`.
    ///
    /// `initial` yields each server's initial configuration, which is empty for a server that is
    /// waiting to join.
    pub(crate) fn new<'a>(
        cluster: &Configuration,
        initial: impl ExactSizeIterator<Item = &'a Configuration>,
    ) -> Checker {
        let count = initial.len();
        let servers = initial
            .map(|initial| ServerRecord::new(count, QuorumConfig::new(Index::ZERO, initial)))
            .collect();
        Checker {
            servers,
            ghost_entries: GhostEntries::default(),
            committed: GhostLog::new(QuorumConfig::new(Index::ZERO, cluster)),
            elections: ElectionHistory::default(),
            forced: ForcedEntries::default(),
            applied: ChunkedVec::default(),
            sessions: SessionChecker::default(),
            responses: ResponseChecker::default(),
            suspicions: Suspicions::default(),
            faults: Faults::default(),
            #[cfg(feature = "monitor")]
            monitors: Vec::new(),
            results: CheckResults::new(),
            external: None,
            reads: None,
            acknowledged: AcknowledgedCommands::default(),
            causes: Vec::new(),
        }
    }

    /// Starts to track one more server, whose initial configuration is `initial`.
    pub(crate) fn add_server(&mut self, initial: &Configuration) {
        for record in &mut self.servers {
            record.leadership.add_follower();
        }

        let initial = QuorumConfig::new(Index::ZERO, initial);
        let record = ServerRecord::new(self.servers.len() + 1, initial);
        self.servers.push(record);
    }

    /// Returns the violations found so far.
    pub(crate) fn violations(&self) -> &[Violation] {
        self.results.violations()
    }

    /// Returns the explanation of the violation at `position`, if it has one.
    pub(crate) fn cause(&self, position: usize) -> Option<(CommitFault, &str)> {
        let cause = self
            .causes
            .iter()
            .find(|cause| cause.violation == position)?;
        Some((cause.fault, cause.explanation.as_str()))
    }

    /// Returns the warnings found so far: hazards that could lead to a violation.
    pub(crate) fn warnings(&self) -> &[Violation] {
        self.results.warnings()
    }

    /// Returns the number of times `property` was evaluated.
    pub(crate) fn evaluations(&self, property: Property) -> u64 {
        // For external nodes, these two properties also pass on a leader's own vote and on messages
        // that the adapter does not describe. That proves nothing, so it does not count.
        let needs_votes = matches!(
            property,
            Property::OneVotePerTerm | Property::LeadershipQuorum
        );
        if needs_votes && self.external.is_some() && !self.has_seen_granted_vote() {
            return 0;
        }
        self.results.evaluations(property)
    }

    /// Starts an event. Subsequent violations are attributed to it.
    pub(crate) fn begin_event(&mut self, number: u64, time: Time) {
        self.results.begin_event(number, time);
        self.responses.history.begin_event();
    }

    /// Ends the current event, reporting a violation of I24 if it aborted the run.
    pub(crate) fn end_event(&mut self, abort_reason: Option<&AbortReason>) {
        let violation = abort_reason
            .filter(|reason| reason.is_violation())
            .map(|&reason| ViolationDetail::Aborted(reason));
        self.results.record(Property::RunsOn, violation);
    }

    /// Records a clock fault or a change of settings, after which leases may overlap.
    pub(crate) fn on_timing_changed(&mut self) {
        self.faults.timing_changed = true;
    }

    /// Records an attack. The library promises nothing once messages can be forged.
    pub(crate) fn on_attack(&mut self) {
        self.faults.attacked = true;
    }

    /// Records whether `item`, a part of the core's API, behaved as documented.
    #[cfg(feature = "monitor")]
    pub(crate) fn check_contract(&mut self, server: ServerId, item: &'static str, holds: bool) {
        self.results.check(Property::ApiContract, holds, || {
            ViolationDetail::ContractBroken { server, item }
        });
    }

    fn record(&self, server: ServerId) -> &ServerRecord {
        &self.servers[server_slot(server)]
    }

    fn record_mut(&mut self, server: ServerId) -> &mut ServerRecord {
        &mut self.servers[server_slot(server)]
    }

    /// Returns whether a server's in-memory log reaches `index` and is committed up to it.
    #[inline]
    fn is_committed_up_to(&self, server: ServerId, index: Index) -> bool {
        self.committed
            .log()
            .agrees_with(&self.record(server).memory, index)
    }

    /// Returns the lowest persisted term, ignoring servers that are still in term 0.
    fn oldest_term(&self) -> Term {
        self.servers
            .iter()
            .map(|record| record.hard_state.term)
            .filter(|&term| term > Term(0))
            .min()
            .unwrap_or_default()
    }
}

fn server_slot(server: ServerId) -> usize {
    server.0 as usize - 1
}

#[cfg(test)]
mod tests;
