//! Runs one application on both a Raft cluster and a set of CRDT replicas, and compares the
//! results.
//!
//! Both systems receive the same requests, at the same servers and over the same links. Raft agrees
//! on an order before it responds, so it preserves the application's invariant but blocks on the
//! minority side of a partition. A CRDT replica responds immediately and gossips the update later,
//! so it stays available but can accept conflicting requests.
//!
//! The entry point is [`compare`].

mod example_apps;
mod linearizability;
mod outcome;
mod raft;
mod replicas;
mod simulation;

pub use example_apps::{APPS, AppResponse, ExampleApp};
pub use outcome::{CrdtComparison, PartitionPeriod, RequestCounts, SystemReport};
use raftworks_sim::{ClientId, ServerId, Time};
pub use simulation::compare;

/// The requests, responses and server values recorded for one of the two systems.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct SystemHistory {
    /// The requests, in the order in which they were sent. Both systems receive the same requests.
    pub requests: Vec<RequestRecord>,
    /// Each change of a server's displayed value, in chronological order.
    pub values: Vec<ValueChange>,
    /// Time at which every running server had all the updates that existed anywhere when the
    /// partition healed.
    pub caught_up_at: Option<Time>,
}

/// A change of the value that a server displays, which holds until that server's next change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ValueChange {
    /// Time of the change. The servers that exist from the start get their first value at zero.
    pub at: Time,
    /// The server, whose value may differ from those of the others.
    pub server: ServerId,
    /// The balance, the number of likes or the number of unsold seats.
    pub value: i64,
}

/// A client request and its result.
#[derive(Clone, PartialEq, Debug)]
pub struct RequestRecord {
    /// The client that sent the request.
    pub client: ClientId,
    /// The client's sequence number for the request, starting at 1.
    pub sequence: u64,
    /// The server that the client is colocated with.
    pub server: ServerId,
    /// Time at which the client sent the request.
    pub sent_at: Time,
    /// The execution of the request, or `None` if it was never executed.
    pub execution: Option<Execution>,
    /// Time at which the client received the response, if it did.
    pub responded_at: Option<Time>,
}

/// The execution of a request by the application.
#[derive(Clone, PartialEq, Debug)]
pub struct Execution {
    /// Sort key that gives the order in which this system executed its requests.
    pub order: u64,
    /// Time of execution.
    pub at: Time,
    /// The application's response.
    pub response: AppResponse,
}

impl RequestRecord {
    /// Returns the response, if the client had received it by `time`.
    pub fn response_by(&self, time: Time) -> Option<&AppResponse> {
        let execution = self.execution.as_ref()?;
        let has_responded = self.responded_at.is_some_and(|at| at <= time);
        has_responded.then_some(&execution.response)
    }
}

impl SystemHistory {
    /// Returns the number of requests that never received a response.
    pub fn unanswered(&self) -> usize {
        self.requests
            .iter()
            .filter(|request| request.responded_at.is_none())
            .count()
    }

    /// Returns the number of requests that changed the value, but never received a response.
    pub(super) fn accepted_unanswered(&self) -> usize {
        self.requests
            .iter()
            .filter(|request| request.responded_at.is_none())
            .filter_map(|request| request.execution.as_ref())
            .filter(|execution| execution.response.accepted)
            .count()
    }

    /// Returns the value that `server` displayed at `time`.
    pub fn value_at(&self, server: ServerId, time: Time) -> Option<i64> {
        self.values
            .iter()
            .rev()
            .find(|change| change.server == server && change.at <= time)
            .map(|change| change.value)
    }

    fn record_value(&mut self, server: ServerId, at: Time, value: i64) {
        if self.value_at(server, at) != Some(value) {
            self.values.push(ValueChange { at, server, value });
        }
    }
}

#[cfg(test)]
mod tests;
