//! In-memory model of an imported trace (a recorded execution of a Raft cluster), which the trace
//! viewer lets the user step through.
//!
//! A trace is a sequence of observations, each of which reveals part of one server's state. To seek
//! quickly, the model keeps periodic checkpoints of the accumulated state and replays observations
//! from the nearest one.
//!
//! The viewer is for traces from other Raft implementations. A Raftworks trace is replayed as a run
//! instead, and needs the viewer only if the replay diverges.
//!
//! - `reader`: reads a trace file incrementally.
//! - `viewer`: view models of the trace viewer.
//! - `labels`: text for observations, check results and errors.

pub mod labels;
pub mod reader;
pub mod viewer;

use raftworks_sim::trace::json::{ImportedObservation, TraceFormat};
use raftworks_sim::trace::{
    Invariant, InvariantResult, InvariantStatus, ObservedServer, ServerName, ViolationEvidence,
};

/// Maximum number of observations that the viewer holds.
pub const MAX_OBSERVATIONS: usize = 200_000;
/// Maximum number of checkpoints.
const MAX_CHECKPOINTS: usize = 64;

/// The known state of each server, in order of first appearance.
type ServerStates = Vec<ObservedServer>;

/// An imported trace and the results of checking it.
#[derive(Debug)]
pub struct Trace {
    /// The trace's format.
    pub format: TraceFormat,
    /// The check result for each invariant.
    pub results: Vec<InvariantResult>,
    /// Number of trailing observations that were dropped because of the size limit.
    pub omitted: u64,
    observations: Vec<ImportedObservation>,
    names: Vec<ServerName>,
    /// Indexes into `names`, in display order.
    order: Vec<usize>,
    /// Sorted indexes of the observations at which an invariant is violated.
    violations: Vec<usize>,
    checkpoints: Checkpoints,
}

/// Compares by identity, because comparing contents would be expensive.
impl PartialEq for Trace {
    fn eq(&self, other: &Trace) -> bool {
        std::ptr::eq(self, other)
    }
}

/// The state of all servers after every `interval` observations, starting with the empty state.
#[derive(Debug)]
struct Checkpoints {
    interval: usize,
    states: Vec<ServerStates>,
}

/// Accumulates observations into a [`Trace`].
#[derive(Debug)]
pub struct TraceBuilder {
    observations: Vec<ImportedObservation>,
    names: Vec<ServerName>,
    current: ServerStates,
    checkpoints: Checkpoints,
}

impl Default for TraceBuilder {
    fn default() -> TraceBuilder {
        TraceBuilder {
            observations: Vec::new(),
            names: Vec::new(),
            current: Vec::new(),
            checkpoints: Checkpoints {
                interval: 64,
                states: vec![Vec::new()],
            },
        }
    }
}

impl TraceBuilder {
    /// Appends an observation, and takes a checkpoint if one is due.
    fn add(&mut self, observation: ImportedObservation) {
        let name = &observation.observation.server;
        let index = self.names.iter().position(|state| state == name);
        let index = index.unwrap_or_else(|| {
            self.names.push(name.clone());
            self.current.push(ObservedServer::default());
            self.names.len() - 1
        });
        if let Some(state) = self.current.get_mut(index) {
            state.update(&observation.observation);
        }
        self.observations.push(observation);
        if self
            .observations
            .len()
            .is_multiple_of(self.checkpoints.interval)
        {
            self.checkpoints.push(self.current.clone());
        }
    }

    /// Builds the trace. `total` counts all observations in the file, including dropped ones.
    fn finish(self, format: TraceFormat, total: u64, results: Vec<InvariantResult>) -> Trace {
        let mut order: Vec<usize> = (0..self.names.len()).collect();
        // Sort numeric names by value, followed by the other names alphabetically.
        let key = |index: &usize| {
            let name = self.names.get(*index).cloned().unwrap_or_default();
            (name.parse::<u64>().unwrap_or(u64::MAX), name)
        };
        order.sort_unstable_by_key(key);
        let lines = results.iter().flat_map(|result| match &result.verdict {
            InvariantStatus::Violated { violations } => violations.as_slice(),
            _ => &[],
        });
        let index_of_line = |line: u64| {
            self.observations
                .partition_point(|observation| observation.line < line)
        };
        let indexes = lines.map(|violation| index_of_line(violation.line));
        let mut violations: Vec<usize> = indexes
            .filter(|&index| index < self.observations.len())
            .collect();
        violations.sort_unstable();
        violations.dedup();
        Trace {
            format,
            results,
            omitted: total.saturating_sub(self.observations.len() as u64),
            observations: self.observations,
            names: self.names,
            order,
            violations,
            checkpoints: self.checkpoints,
        }
    }
}

impl Checkpoints {
    /// Appends a checkpoint. If there are too many, drops every second one and doubles the
    /// interval.
    fn push(&mut self, servers: ServerStates) {
        self.states.push(servers);
        if self.states.len() > MAX_CHECKPOINTS {
            let mut index = 0;
            self.states.retain(|_| {
                index += 1;
                index % 2 == 1
            });
            self.interval *= 2;
        }
    }
}

impl Trace {
    /// Returns the number of observations, which is at least one.
    pub fn total(&self) -> usize {
        self.observations.len()
    }

    /// Returns the known state of each server after the observation at `index`.
    fn state_after(&self, index: usize) -> ServerStates {
        let count = (index + 1).min(self.observations.len());
        let checkpoint = (count / self.checkpoints.interval)
            .min(self.checkpoints.states.len().saturating_sub(1));
        let mut servers = self
            .checkpoints
            .states
            .get(checkpoint)
            .cloned()
            .unwrap_or_default();
        servers.resize_with(self.names.len(), ObservedServer::default);
        let since = self
            .observations
            .get(checkpoint * self.checkpoints.interval..count);
        for observation in since.into_iter().flatten() {
            let server = self
                .names
                .iter()
                .position(|name| *name == observation.observation.server);
            if let Some(state) = server.and_then(|server| servers.get_mut(server)) {
                state.update(&observation.observation);
            }
        }
        servers
    }

    /// Returns the index of the first observation on or after file line `line`, or of the last
    /// observation if there is none.
    pub fn index_of_line(&self, line: u64) -> usize {
        let index = self
            .observations
            .partition_point(|observation| observation.line < line);
        index.min(self.observations.len().saturating_sub(1))
    }

    /// Returns the index of the first violation after observation `index`.
    pub fn next_violation(&self, index: usize) -> Option<usize> {
        self.violations
            .iter()
            .copied()
            .find(|&violation| violation > index)
    }

    /// Returns the index of the last violation before observation `index`.
    pub fn previous_violation(&self, index: usize) -> Option<usize> {
        let mut before = self.violations.iter().copied();
        before.rfind(|&violation| violation < index)
    }

    /// Returns the invariants violated on file line `line`, with their evidence.
    fn evidence(&self, line: u64) -> Vec<(Invariant, ViolationEvidence)> {
        let mut all = Vec::new();
        for result in &self.results {
            if let InvariantStatus::Violated { violations } = &result.verdict {
                let here = violations.iter().filter(|violation| violation.line == line);
                all.extend(here.map(|violation| (result.invariant, violation.detail.clone())));
            }
        }
        all
    }
}
