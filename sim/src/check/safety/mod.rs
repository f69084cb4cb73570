//! Invariant checker: evaluates 24 [`Property`] checks during a run, each at the event where it
//! could first fail.
//!
//! The checker shares no logic with the Raft implementation. It observes servers from the outside
//! (messages, log changes, completed disk writes, elections, applied entries and public getters)
//! and keeps its own records, including a *ghost log* of the entries that are really committed.
//!
//! Checking is incremental. Each entry is examined once when it is appended, persisted, sent or
//! applied, so the cost of an event does not grow with the length of the run.
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_sim::{Run, Scenario, Time};
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash leader\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 7);
//! run.seek_time(Time(2_000_000));
//! assert!(run.world().violations().is_empty());
//! ```

mod clients;
mod elections;
mod forced_reconfiguration;
mod ghost_log;
mod hashed_log;
mod logs;
mod membership;
mod messages;
mod property;
mod quorum;
mod responses;
mod results;
mod server_record;
mod sessions;
mod state;
mod state_machines;
mod violation;
mod write_once_map;

use raftworks_core::{Configuration, Index, ServerId, Term, Time};

use crate::replay::chunked_vec::Chunked;
use crate::world::abort::Finding;
use clients::Suspicions;
pub use clients::{Linearizability, Suspicion};
use elections::Elections;
use ghost_log::Committed;
use hashed_log::Ghosts;
pub use property::{PROPERTIES, Property, Severity};
use quorum::Deciding;
use responses::Answers;
use results::Found;
use server_record::ServerRecord;
pub(crate) use server_record::{Followed, Seen};
pub(crate) use sessions::Effected;
use sessions::Sessions;
use state_machines::AppliedEntry;
pub use violation::{ConfigurationRule, Detail, SnapshotFault, Violation};

/// The checker's records of the cluster, and the violations found so far.
#[derive(Clone, Debug)]
pub(crate) struct Checks {
    servers: Vec<ServerRecord>,
    ghosts: Ghosts,
    committed: Committed,
    elections: Elections,
    /// Result of the first application of each log index.
    applied: Chunked<AppliedEntry>,
    sessions: Sessions,
    answers: Answers,
    suspicions: Suspicions,
    found: Found,
}

impl Checks {
    /// Creates a checker for a cluster whose initial configuration is `cluster`.
    ///
    /// `own` yields each server's initial configuration, which is empty for a server that is
    /// waiting to join.
    pub(crate) fn new<'a>(
        cluster: &Configuration,
        own: impl ExactSizeIterator<Item = &'a Configuration>,
    ) -> Checks {
        let servers = own.len();
        let own = own.map(|own| ServerRecord::new(servers, Deciding::of(Index::ZERO, own)));
        Checks {
            servers: own.collect(),
            ghosts: Ghosts::default(),
            committed: Committed::new(Deciding::of(Index::ZERO, cluster)),
            elections: Elections::default(),
            applied: Chunked::default(),
            sessions: Sessions::default(),
            answers: Answers::default(),
            suspicions: Suspicions::default(),
            found: Found::new(),
        }
    }

    /// Returns the violations found so far.
    pub(crate) fn violations(&self) -> &[Violation] {
        self.found.violations()
    }

    /// Returns the warnings found so far: hazards that could lead to a violation.
    pub(crate) fn warnings(&self) -> &[Violation] {
        self.found.warnings()
    }

    /// Returns the number of times `property` was evaluated.
    pub(crate) fn evaluations(&self, property: Property) -> u64 {
        self.found.evaluations(property)
    }

    /// Starts an event. Subsequent violations are attributed to it.
    pub(crate) fn begin_event(&mut self, number: u64, time: Time) {
        self.found.begin_event(number, time);
    }

    /// Ends the current event, reporting a violation of I24 if it aborted the run.
    pub(crate) fn end_event(&mut self, finding: Option<&Finding>) {
        self.found.check(Property::RunsOn, finding.is_none(), || {
            Detail::Stopped(*finding.expect("it is not none"))
        });
    }

    fn record(&self, server: ServerId) -> &ServerRecord {
        &self.servers[place(server)]
    }

    fn record_mut(&mut self, server: ServerId) -> &mut ServerRecord {
        &mut self.servers[place(server)]
    }

    /// Returns the lowest persisted term, ignoring servers that are still in term 0.
    fn oldest_term(&self) -> Term {
        let terms = self.servers.iter().map(|record| record.hard_state.term);
        let known = terms.filter(|&term| term > Term(0));
        known.min().unwrap_or_default()
    }
}

fn place(server: ServerId) -> usize {
    server.0 as usize - 1
}

#[cfg(test)]
mod tests;
