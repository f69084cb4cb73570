//! Defines the messages that the browser playground exchanges with its Web Workers, which run
//! simulations in the background.
//!
//! The main thread sends a [`WorkerRequest`], and the worker passes it to [`handle`]. The protocol
//! does not depend on a serialization format, but the format must preserve `u64` seeds and infinite
//! `f64` values, which rules out JSON.

use raftworks_view::app::counterexample_search;
use raftworks_view::app::counterexample_search::{CounterexampleProgress, CounterexampleQuery};
use serde::{Deserialize, Serialize};

use crate::experiment::{BatchResults, TrialBatch};

/// A message from the main thread to a worker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum WorkerRequest {
    /// Runs trials of an experiment. The worker responds once.
    RunTrials(TrialBatch),
    /// Searches for a run that fails when a rule is disabled. The worker reports progress until the
    /// search ends.
    FindCounterexample(CounterexampleQuery),
}

/// A message from a worker to the main thread.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum WorkerResponse {
    /// The response to [`WorkerRequest::RunTrials`].
    Trials(BatchResults),
    /// A response to [`WorkerRequest::FindCounterexample`].
    Counterexample(CounterexampleProgress),
    /// The worker crashed, could not load its code, or could not decode the request.
    Failed,
}

/// Runs a request to completion, calling `respond` with each response.
pub fn handle(request: &WorkerRequest, respond: &mut dyn FnMut(WorkerResponse)) {
    match request {
        WorkerRequest::RunTrials(batch) => respond(WorkerResponse::Trials(batch.run())),
        WorkerRequest::FindCounterexample(query) => {
            counterexample_search::search(query, &mut |progress| {
                respond(WorkerResponse::Counterexample(progress));
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::failover::leader_crash::ElectionTiming;
    use crate::failover::presets::FailoverPreset;

    fn round_trip<T: Serialize + for<'de> Deserialize<'de>>(message: &T) -> T {
        postcard::from_bytes(&postcard::to_allocvec(message).unwrap()).unwrap()
    }

    #[test]
    fn trials_give_the_same_results_in_a_worker() {
        let cases = FailoverPreset::ALL
            .into_iter()
            .flat_map(FailoverPreset::cases);
        // The first case is slow, and the last never elects a leader.
        let no_time = ElectionTiming {
            election_timeout: (2_000_000, 3_000_000),
            ..ElectionTiming::PAPER
        };
        for case in cases
            .skip(1)
            .chain([no_time.case_with_time_limit(50_000, 1)])
        {
            let trials = case.series(Some(&(u64::MAX - 2..u64::MAX))).unwrap();
            let batch = TrialBatch {
                series_id: 3,
                trials,
            };
            let request = round_trip(&WorkerRequest::RunTrials(batch.clone()));
            let mut responses = Vec::new();
            handle(&request, &mut |response| {
                responses.push(round_trip(&response));
            });
            assert_eq!(responses, [WorkerResponse::Trials(batch.run())]);
        }
    }
}
