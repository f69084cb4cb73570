//! Checks that the responses to clients satisfy three invariants: Exactly-Once (I21), Real-Time
//! Order (I22) and Linearizability (I23).
//!
//! Every response is first compared with the committed log. A mismatch is only a suspected
//! violation, so it triggers a search for any valid linearization of the operations on that key.
//! From then on, agreement with the log proves nothing for that key, and the search is repeated
//! after 1, 2, 4, … further responses.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{ServerId, Time};
use raftworks_sim::{ClientId, Invocation, ResponseBody};

use super::linearizability_fast_path::Guarantee;
use super::{Checker, Property, ViolationDetail};
use crate::history::{History, KeyAnalysis, KeySearch, LinearizabilityResult, Moment};
use crate::linearizability::STEP_BUDGET;

/// Maximum number of suspicions to retain.
const MAX_SUSPICIONS: usize = 20;

/// A suspected linearizability violation: a response that the log order does not explain.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Suspicion {
    /// Index of the event in which the client received the response.
    pub event: u64,
    /// Virtual time of that event.
    pub time: Time,
    /// Key that the operation accessed.
    pub key: Arc<str>,
    /// Number of the operation in the history.
    pub operation: u64,
    /// Description of the mismatch.
    pub detail: ViolationDetail,
    /// Result of searching for a linearization of the key's history up to this response.
    pub analysis: KeyAnalysis,
}

/// Search state of a key for which the log order is no longer a proof of linearizability.
#[derive(Clone, Copy, Debug)]
struct SuspectKey {
    result: LinearizabilityResult,
    responses: u64,
    /// Value of `responses` at which the next search is due.
    search_after: u64,
}

/// Suspected violations, and the keys that need a search.
#[derive(Clone, Debug, Default)]
pub(super) struct Suspicions {
    list: Vec<Suspicion>,
    suspect_keys: BTreeMap<Arc<str>, SuspectKey>,
}

/// Linearizability of a run's client history, with the evidence for it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Linearizability {
    /// Overall result across all keys.
    pub result: LinearizabilityResult,
    /// Search results for the keys that the log order does not explain. If this is empty, the log
    /// order itself proves linearizability.
    pub searched: Vec<(Arc<str>, KeyAnalysis)>,
}

impl Checker {
    pub(super) fn moment(&self) -> Moment {
        Moment {
            event: self.results.event(),
            time: self.results.time(),
        }
    }

    /// Records the invocation of an operation and returns its number in the history.
    pub(crate) fn on_invoke(&mut self, client: ClientId, invocation: &Invocation) -> u64 {
        let now = self.moment();
        self.responses.begin(client, invocation, now)
    }

    /// Records that the client sent a request for the operation to `server`.
    pub(crate) fn on_request_sent(&mut self, number: u64, server: ServerId) {
        self.responses.history.record_attempt(number, server);
    }

    /// Records that the client abandoned the operation.
    pub(crate) fn on_abandon(&mut self, number: u64) {
        let now = self.moment();
        self.responses.on_abandon(number, now);
    }

    /// Records a failure response.
    ///
    /// The operation may still appear in the log, now or later, so the log order alone no longer
    /// proves its key linearizable.
    pub(crate) fn on_failure_response(&mut self, number: u64, by: ServerId) {
        let now = self.moment();
        let mismatch = self.responses.on_failure(number, by, now);
        if let Some(record) = self.responses.history.get(number) {
            self.suspicions.mark_suspect(record.invocation.key().into());
        }

        if mismatch.is_none() {
            return;
        }
        let violation = self.search_linearization(number, mismatch);
        if let Some(detail) = violation {
            self.results
                .record_failure(Property::Linearizability, detail);
        }
    }

    /// Records a successful response and checks I21 to I23.
    pub(crate) fn on_response(&mut self, number: u64, by: ServerId, response: &ResponseBody) {
        let now = self.moment();
        let errors = self.responses.on_response(number, by, response, now);
        if errors.guarantee == Guarantee::None {
            return;
        }

        if errors.guarantee == Guarantee::Command {
            self.results.record(Property::ExactlyOnce, errors.effect);
            self.results.record(Property::RealTimeOrder, errors.order);
        }

        if errors.state.is_none() && self.suspicions.suspect_keys.is_empty() {
            self.results.record_passes(Property::Linearizability, 1);
            return;
        }
        let violation = self.search_linearization(number, errors.state);
        self.results.record(Property::Linearizability, violation);
    }

    /// Searches for a linearization if this response contradicts the log, or if its key is due for
    /// another search. Returns the violation to report, if any.
    #[cold]
    fn search_linearization(
        &mut self,
        number: u64,
        mismatch: Option<ViolationDetail>,
    ) -> Option<ViolationDetail> {
        let record = self.responses.history.get(number)?;
        let client = record.client;
        let sequence = record.invocation.sequence();
        let key: Arc<str> = record.invocation.key().into();

        let is_search_due = self.suspicions.count_response(&key);
        if mismatch.is_none() && !is_search_due {
            return None;
        }
        if self.suspicions.last_result(&key) == Some(LinearizabilityResult::NotLinearizable) {
            // Further operations cannot make a history linearizable again.
            return mismatch;
        }

        let mut search = KeySearch::new(&self.responses.history, &key);
        let analysis = search.finish(STEP_BUDGET);
        let result = analysis.result;
        self.suspicions.set_result(&key, result);
        if mismatch.is_none() && result != LinearizabilityResult::NotLinearizable {
            return None;
        }

        let detail = mismatch.unwrap_or(ViolationDetail::NotLinearizable { client, sequence });
        self.suspicions.push(Suspicion {
            event: self.results.event(),
            time: self.results.time(),
            key,
            operation: number,
            detail,
            analysis,
        });

        // An order other than the log's explains the response.
        if result == LinearizabilityResult::Linearizable {
            return None;
        }
        Some(detail)
    }

    /// Returns the history of client operations.
    pub(crate) fn history(&self) -> &History {
        &self.responses.history
    }

    /// Returns the responses that the log order does not explain.
    pub(crate) fn suspicions(&self) -> &[Suspicion] {
        &self.suspicions.list
    }

    /// Checks the history so far for linearizability, spending at most `budget` search steps on
    /// each key that the log order does not explain.
    pub(crate) fn linearizability(&self, budget: u64) -> Linearizability {
        let search = |key: &Arc<str>| {
            let mut key_search = KeySearch::new(&self.responses.history, key);
            (Arc::clone(key), key_search.finish(budget))
        };
        let searched: Vec<_> = self.suspicions.suspect_keys.keys().map(search).collect();

        let any_key_is = |result: LinearizabilityResult| {
            searched
                .iter()
                .any(|(_, analysis)| analysis.result == result)
        };
        let result = if any_key_is(LinearizabilityResult::NotLinearizable) {
            LinearizabilityResult::NotLinearizable
        } else if any_key_is(LinearizabilityResult::Unknown) {
            LinearizabilityResult::Unknown
        } else {
            LinearizabilityResult::Linearizable
        };
        Linearizability { result, searched }
    }
}

impl Suspicions {
    fn last_result(&self, key: &Arc<str>) -> Option<LinearizabilityResult> {
        self.suspect_keys.get(key).map(|suspect| suspect.result)
    }

    fn push(&mut self, suspicion: Suspicion) {
        if self.list.len() < MAX_SUSPICIONS {
            self.list.push(suspicion);
        }
    }

    fn count_response(&mut self, key: &Arc<str>) -> bool {
        let Some(suspect) = self.suspect_keys.get_mut(key) else {
            return false;
        };

        suspect.responses += 1;
        let due = suspect.responses >= suspect.search_after;
        if due {
            suspect.search_after *= 2;
        }
        due
    }

    fn set_result(&mut self, key: &Arc<str>, result: LinearizabilityResult) {
        self.mark_suspect(Arc::clone(key)).result = result;
    }

    /// Marks `key` as needing a search from now on, and returns its search state.
    fn mark_suspect(&mut self, key: Arc<str>) -> &mut SuspectKey {
        self.suspect_keys.entry(key).or_insert(SuspectKey {
            result: LinearizabilityResult::Unknown,
            responses: 0,
            search_after: 1,
        })
    }
}
