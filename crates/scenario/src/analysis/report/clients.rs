//! Defines the part of a run's JSON report that lists the clients' operations and says whether they
//! were linearizable. The field names appear in the JSON output, so they must not change.

use std::sync::Arc;

use raftworks_check::history::{Moment, OperationStatus};
use raftworks_check::{KeyAnalysis, OperationRecord};
use raftworks_sim::{CommandKind, CommandResult, Invocation, ReadMode};
use serde::Serialize;

use crate::ScenarioWorld;

/// Step budget of the linearizability search, per key.
const MAX_SEARCH_STEPS: u64 = 5_000_000;

/// A client operation.
#[derive(Serialize, Debug)]
pub struct OperationReport {
    /// Position among all operations of the run, starting at 0.
    pub number: u64,
    /// ID of the client.
    pub client: u32,
    /// The client's sequence number for the operation, starting at 1.
    pub sequence: u64,
    /// `write`, `cas` or `read`.
    pub kind: &'static str,
    /// Read mode: `index`, `lease`, `stale` or `log`. `None` for other operations.
    pub mode: Option<&'static str>,
    /// The key that the operation accesses.
    pub key: String,
    /// The value that a compare-and-set expects.
    pub expected: Option<String>,
    /// The value to write.
    pub value: Option<String>,
    /// Event and time at which the client first sent the request.
    pub invoked: MomentReport,
    /// Servers that the request was sent to, most recent last.
    pub asked: Vec<u64>,
    /// Number of times the request was sent.
    pub attempts: u32,
    /// `open`, `answered`, `given-up` or `failed`.
    pub end: &'static str,
    /// Event and time at which the operation completed, failed or was abandoned.
    pub ended: Option<MomentReport>,
    /// The server that responded.
    pub by: Option<u64>,
    /// Result returned to the client: `done`, `unequal`, `value` or `forgotten`.
    pub outcome: Option<&'static str>,
    /// The value in the response.
    pub found: Option<String>,
    /// Log index of the command, or the highest index visible to a read.
    pub index: Option<u64>,
    /// Log index at which the command took effect, whether or not the client learned of it.
    pub effect: Option<u64>,
}

/// A point in a run.
#[derive(Serialize, Debug)]
pub struct MomentReport {
    /// Index of the event.
    pub event: u64,
    /// Simulated time, in microseconds.
    pub time_us: u64,
}

/// Result of checking the client history for linearizability.
#[derive(Serialize, Debug)]
pub struct LinearizabilityReport {
    /// `linearizable`, `not-linearizable` or `unknown`.
    pub verdict: &'static str,
    /// Search results for the keys whose responses are inconsistent with log order. If this is
    /// empty, the log order itself is a valid linearization.
    pub searched: Vec<SearchReport>,
    /// Responses that are inconsistent with log order, in order of arrival.
    pub suspicions: Vec<SuspicionReport>,
}

/// Result of searching for a linearization of the operations on one key.
#[derive(Serialize, Debug)]
pub struct SearchReport {
    /// The key that was searched.
    pub key: String,
    /// `linearizable`, `not-linearizable` or `unknown`.
    pub verdict: &'static str,
    /// Longest valid partial linearization, as operation numbers.
    pub order: Vec<u64>,
    /// The operation whose response cannot be linearized after `order`.
    pub stuck: Option<u64>,
    /// The operation that conflicts with `stuck`.
    pub conflict: Option<u64>,
    /// Number of search steps taken.
    pub steps: u64,
}

/// A response that is inconsistent with log order.
#[derive(Serialize, Debug)]
pub struct SuspicionReport {
    /// Index of the event in which the response arrived.
    pub event: u64,
    /// Time of that event, in microseconds.
    pub time_us: u64,
    /// The key that the operation accessed.
    pub key: String,
    /// Number of the operation.
    pub operation: u64,
    /// Human-readable description of the inconsistency.
    pub detail: String,
    /// Linearizability verdict for the history up to this response.
    pub verdict: &'static str,
}

impl From<Moment> for MomentReport {
    fn from(moment: Moment) -> MomentReport {
        MomentReport {
            event: moment.event,
            time_us: moment.time.0,
        }
    }
}

fn mode_name(mode: ReadMode) -> &'static str {
    match mode {
        ReadMode::Index => "index",
        ReadMode::Lease => "lease",
        ReadMode::Stale => "stale",
        ReadMode::Log => "log",
    }
}

impl From<&OperationRecord> for OperationReport {
    fn from(record: &OperationRecord) -> OperationReport {
        let request = RequestFields::new(&record.invocation);

        let (end, ended, by) = match record.status {
            OperationStatus::Pending => ("open", None, None),
            OperationStatus::Completed { at, by, .. } => ("answered", Some(at), Some(by)),
            OperationStatus::Abandoned { at } => ("given-up", Some(at), None),
            OperationStatus::Failed { at, by, .. } => ("failed", Some(at), Some(by)),
        };
        let (outcome, index) = match &record.status {
            OperationStatus::Completed { outcome, index, .. } => (Some(outcome), Some(index.0)),
            OperationStatus::Pending
            | OperationStatus::Abandoned { .. }
            | OperationStatus::Failed { .. } => (None, None),
        };

        OperationReport {
            number: record.number,
            client: record.client.0,
            sequence: record.invocation.sequence(),
            kind: request.kind,
            mode: request.mode.map(mode_name),
            key: record.invocation.key().to_owned(),
            expected: request.expected,
            value: request.value,
            invoked: record.invoked.into(),
            asked: record.contacted.servers().map(|id| id.0).collect(),
            attempts: record.contacted.count(),
            end,
            ended: ended.map(MomentReport::from),
            by: by.map(|id| id.0),
            outcome: outcome.map(outcome_name),
            found: outcome.and_then(found_value),
            index,
            effect: record.effect.as_ref().map(|effect| effect.index.0),
        }
    }
}

/// The fields of an [`OperationReport`] that depend on the kind of request.
struct RequestFields {
    kind: &'static str,
    mode: Option<ReadMode>,
    expected: Option<String>,
    value: Option<String>,
}

impl RequestFields {
    fn new(invocation: &Invocation) -> RequestFields {
        match invocation {
            Invocation::Read { mode, .. } => RequestFields::read(*mode),
            Invocation::Command(command) => match command.kind() {
                CommandKind::Get => RequestFields::read(ReadMode::Log),
                CommandKind::Set { value } => RequestFields {
                    kind: "write",
                    mode: None,
                    expected: None,
                    value: Some(owned(value)),
                },
                CommandKind::CompareAndSet { expected, value } => RequestFields {
                    kind: "cas",
                    mode: None,
                    expected: expected.as_ref().map(owned),
                    value: Some(owned(value)),
                },
            },
        }
    }

    fn read(mode: ReadMode) -> RequestFields {
        RequestFields {
            kind: "read",
            mode: Some(mode),
            expected: None,
            value: None,
        }
    }
}

fn outcome_name(outcome: &CommandResult) -> &'static str {
    match outcome {
        CommandResult::Done => "done",
        CommandResult::Mismatch { .. } => "unequal",
        CommandResult::Value { .. } => "value",
        CommandResult::Expired => "forgotten",
    }
}

fn found_value(outcome: &CommandResult) -> Option<String> {
    match outcome {
        CommandResult::Mismatch { current } => current.as_ref().map(owned),
        CommandResult::Value { value } => value.as_ref().map(owned),
        CommandResult::Done | CommandResult::Expired => None,
    }
}

fn owned(text: &Arc<str>) -> String {
    text.as_ref().to_owned()
}

impl SearchReport {
    fn new(key: &str, analysis: &KeyAnalysis) -> SearchReport {
        SearchReport {
            key: key.to_owned(),
            verdict: analysis.result.name(),
            order: analysis.order.clone(),
            stuck: analysis.stuck,
            conflict: analysis.conflict,
            steps: analysis.steps,
        }
    }
}

impl LinearizabilityReport {
    /// Checks the client history of `world` up to its latest event.
    pub fn new(world: &ScenarioWorld) -> LinearizabilityReport {
        let linearizability = world.linearizability(MAX_SEARCH_STEPS);
        LinearizabilityReport {
            verdict: linearizability.result.name(),
            searched: linearizability
                .searched
                .iter()
                .map(|(key, analysis)| SearchReport::new(key, analysis))
                .collect(),
            suspicions: world
                .suspicions()
                .iter()
                .map(|suspicion| SuspicionReport {
                    event: suspicion.event,
                    time_us: suspicion.time.0,
                    key: suspicion.key.as_ref().to_owned(),
                    operation: suspicion.operation,
                    detail: suspicion.detail.to_string(),
                    verdict: suspicion.analysis.result.name(),
                })
                .collect(),
        }
    }
}
