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
        let mut report = OperationReport {
            number: record.number,
            client: record.client.0,
            sequence: record.invocation.sequence(),
            kind: "read",
            mode: None,
            key: record.invocation.key().to_owned(),
            expected: None,
            value: None,
            invoked: record.invoked.into(),
            asked: record.contacted.servers().map(|id| id.0).collect(),
            attempts: record.contacted.count(),
            end: "open",
            ended: None,
            by: None,
            outcome: None,
            found: None,
            index: None,
            effect: record.effect.as_ref().map(|effect| effect.index.0),
        };

        report.describe_request(&record.invocation);
        report.describe_end(&record.status);
        report
    }
}

impl OperationReport {
    /// Fills in the mode of a read, or else the kind and the arguments of the command.
    fn describe_request(&mut self, invocation: &Invocation) {
        match invocation {
            Invocation::Read { mode, .. } => self.mode = Some(mode_name(*mode)),
            Invocation::Command(command) => match command.kind() {
                CommandKind::Get => self.mode = Some(mode_name(ReadMode::Log)),
                CommandKind::Set { value } => {
                    self.kind = "write";
                    self.value = Some(owned(value));
                }
                CommandKind::CompareAndSet { expected, value } => {
                    self.kind = "cas";
                    self.expected = expected.as_ref().map(owned);
                    self.value = Some(owned(value));
                }
            },
        }
    }

    /// Fills in how the operation has ended, unless it is pending.
    fn describe_end(&mut self, status: &OperationStatus) {
        match status {
            OperationStatus::Pending => {}
            OperationStatus::Completed {
                at,
                by,
                outcome,
                index,
            } => {
                let (name, found) = match outcome {
                    CommandResult::Done => ("done", None),
                    CommandResult::Mismatch { current } => ("unequal", current.as_ref()),
                    CommandResult::Value { value } => ("value", value.as_ref()),
                    CommandResult::Expired => ("forgotten", None),
                };

                self.end = "answered";
                self.ended = Some(MomentReport::from(*at));
                self.by = Some(by.0);
                self.outcome = Some(name);
                self.found = found.map(owned);
                self.index = Some(index.0);
            }
            OperationStatus::Abandoned { at } => {
                self.end = "given-up";
                self.ended = Some(MomentReport::from(*at));
            }
            OperationStatus::Failed { at, by, .. } => {
                self.end = "failed";
                self.ended = Some(MomentReport::from(*at));
                self.by = Some(by.0);
            }
        }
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
