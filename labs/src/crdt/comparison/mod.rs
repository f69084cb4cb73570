//! Two worlds: the same requests, to the same servers, over the same links. In one of them the
//! servers agree on an order first, by Raft; in the other each answers by itself, and they
//! tell each other afterwards.
//!
//! What the applications do is in `app`, how both worlds run in `simulation`, what came of it in
//! `outcome`.

mod app;
mod guided;
mod linearizability;
mod outcome;
mod replicas;
mod simulation;

pub use app::{APPS, AppRequest, AppResponse, ConfigVersion, DisplayValue, ExampleApp};
pub use outcome::{CrdtComparison, PartitionPeriod, RequestCounts, SyncTraffic, SystemReport};
use raftworks_sim::{ServerId, Time};
pub use simulation::{compare, compare_sync_protocols};

/// The requests, responses and server values recorded for one of the two systems.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct SystemHistory {
    /// The requests, in the order in which they were sent. Both systems receive the same requests.
    pub requests: Vec<RequestRecord>,
    /// Each change of a server's displayed value, in chronological order.
    pub values: Vec<(Time, ServerId, DisplayValue)>,
    /// Time at which every running server had all the updates that existed anywhere when the
    /// partition healed.
    pub caught_up_at: Option<Time>,
}

/// A client request and its result.
#[derive(Clone, PartialEq, Debug)]
pub struct RequestRecord {
    /// The request that the client sent.
    pub input: AppRequest,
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
    /// Returns the value that `server` displayed at `time`.
    pub fn value_at(&self, server: ServerId, time: Time) -> Option<&DisplayValue> {
        let mut before = self.values.iter().rev();
        let latest = before.find(|(at, id, _)| *id == server && *at <= time);
        latest.map(|(_, _, value)| value)
    }
}

#[cfg(test)]
mod tests;
