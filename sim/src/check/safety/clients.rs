//! Checks on client responses: Exactly-Once (I21), Real-Time Order (I22) and Linearizability (I23).
//!
//! Every response is first compared with the committed log. A mismatch is only a suspected
//! violation, so it triggers a search for any valid linearization of the operations on that key.
//! From then on, agreement with the log proves nothing for that key, and the search is repeated
//! after 1, 2, 4, … further responses.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{ServerId, Time};

use super::responses::Promise;
use super::{Checks, Detail, Property};
use crate::check::history::{Explanation, History, Investigation, Moment, Told};
use crate::client::{Answer, ClientId, Invocation};

/// Step budget for a search during the run. A search that exceeds it has an unknown result.
const SEARCH_STEPS: u64 = 200_000;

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
    pub detail: Detail,
    /// Result of searching for a linearization of the key's history up to this response.
    pub explanation: Explanation,
}

/// Search state of a key for which the log order is no longer a proof of linearizability.
#[derive(Clone, Copy, Debug)]
struct Doubt {
    told: Told,
    answers: u64,
    search_after: u64,
}

/// Suspected violations, and the keys that need a search.
#[derive(Clone, Debug, Default)]
pub(super) struct Suspicions {
    list: Vec<Suspicion>,
    doubts: BTreeMap<Arc<str>, Doubt>,
}

/// Linearizability of a run's client history, with the evidence for it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Linearizability {
    /// Overall result across all keys.
    pub told: Told,
    /// Search results for the keys that the log order does not explain. If this is empty, the log
    /// order itself proves linearizability.
    pub searched: Vec<(Arc<str>, Explanation)>,
}

impl Checks {
    pub(super) fn moment(&self) -> Moment {
        Moment {
            event: self.found.event(),
            time: self.found.time(),
        }
    }

    /// Records the invocation of an operation and returns its number in the history.
    pub(crate) fn invoked(&mut self, client: ClientId, invocation: &Invocation) -> u64 {
        let now = self.moment();
        self.answers.begin(client, invocation, now)
    }

    /// Records that the client sent a request for the operation to `server`.
    pub(crate) fn asks(&mut self, number: u64, server: ServerId) {
        self.answers.history.asks(number, server);
    }

    /// Records that the client abandoned the operation.
    pub(crate) fn given_up(&mut self, number: u64) {
        let now = self.moment();
        self.answers.given_up(number, now);
    }

    /// Records a failure response.
    ///
    /// The operation may still appear in the log, now or later, so the log order alone no longer
    /// proves its key linearizable.
    pub(crate) fn failed(&mut self, number: u64, by: ServerId) {
        let now = self.moment();
        let fault = self.answers.failed(number, by, now);
        if let Some(record) = self.answers.history.get(number) {
            self.suspicions.begin(record.invocation.key().into());
        }
        if let Some(detail) = fault.and_then(|_| self.search_for(number, fault)) {
            self.found.fails(Property::Linearizability, detail);
        }
    }

    /// Records a successful response and checks I21 to I23.
    pub(crate) fn answered(&mut self, number: u64, by: ServerId, answer: &Answer) {
        let now = self.moment();
        let faults = self.answers.answered(number, by, answer, now);
        if faults.promise == Promise::None {
            return;
        }
        if faults.promise == Promise::Command {
            let mut check = |property, fault: Option<Detail>| match fault {
                None => self.found.passes(property, 1),
                Some(detail) => self.found.fails(property, detail),
            };
            check(Property::ExactlyOnce, faults.effect);
            check(Property::RealTimeOrder, faults.order);
        }
        if faults.state.is_none() && self.suspicions.doubts.is_empty() {
            self.found.passes(Property::Linearizability, 1);
            return;
        }
        match self.search_for(number, faults.state) {
            None => self.found.passes(Property::Linearizability, 1),
            Some(detail) => self.found.fails(Property::Linearizability, detail),
        }
    }

    /// Searches for a linearization if this response contradicts the log, or if its key is due for
    /// another search. Returns the violation to report, if any.
    #[cold]
    fn search_for(&mut self, number: u64, fault: Option<Detail>) -> Option<Detail> {
        let record = self.answers.history.get(number)?;
        let (client, sequence) = (record.client, record.invocation.sequence());
        let key: Arc<str> = record.invocation.key().into();
        let due = self.suspicions.is_due(&key);
        if fault.is_none() && !due {
            return None;
        }
        if self.suspicions.told(&key) == Some(Told::NotLinearizable) {
            // Further operations cannot make a history linearizable again.
            return fault;
        }
        let mut search = Investigation::new(&self.answers.history, &key);
        let explanation = search.finish(SEARCH_STEPS);
        let detail = fault.unwrap_or(Detail::NoOrder { client, sequence });
        let told = explanation.told;
        self.suspicions.doubt(&key, told);
        if fault.is_none() && told != Told::NotLinearizable {
            return None;
        }
        self.suspicions.push(Suspicion {
            event: self.found.event(),
            time: self.found.time(),
            key,
            operation: number,
            detail,
            explanation,
        });
        (told != Told::Linearizable).then_some(detail)
    }

    /// Returns the history of client operations.
    pub(crate) fn history(&self) -> &History {
        &self.answers.history
    }

    /// Returns the responses that the log order does not explain.
    pub(crate) fn suspicions(&self) -> &[Suspicion] {
        &self.suspicions.list
    }

    /// Checks the history so far for linearizability, spending at most `budget` search steps on
    /// each key that the log order does not explain.
    pub(crate) fn linearizability(&self, budget: u64) -> Linearizability {
        let search = |key: &Arc<str>| {
            let mut investigation = Investigation::new(&self.answers.history, key);
            (Arc::clone(key), investigation.finish(budget))
        };
        let searched: Vec<_> = self.suspicions.doubts.keys().map(search).collect();
        let any = |told: Told| searched.iter().any(|(_, found)| found.told == told);
        Linearizability {
            told: if any(Told::NotLinearizable) {
                Told::NotLinearizable
            } else if any(Told::Unknown) {
                Told::Unknown
            } else {
                Told::Linearizable
            },
            searched,
        }
    }
}

impl Suspicions {
    fn told(&self, key: &Arc<str>) -> Option<Told> {
        self.doubts.get(key).map(|doubt| doubt.told)
    }

    fn push(&mut self, suspicion: Suspicion) {
        if self.list.len() < MAX_SUSPICIONS {
            self.list.push(suspicion);
        }
    }

    /// Counts a response on `key` and returns whether another search is due.
    fn is_due(&mut self, key: &Arc<str>) -> bool {
        let Some(doubt) = self.doubts.get_mut(key) else {
            return false;
        };
        doubt.answers += 1;
        let due = doubt.answers >= doubt.search_after;
        if due {
            doubt.search_after *= 2;
        }
        due
    }

    fn doubt(&mut self, key: &Arc<str>, told: Told) {
        self.begin(Arc::clone(key)).told = told;
    }

    /// Marks `key` as needing a search from now on, and returns its search state.
    fn begin(&mut self, key: Arc<str>) -> &mut Doubt {
        self.doubts.entry(key).or_insert(Doubt {
            told: Told::Unknown,
            answers: 0,
            search_after: 1,
        })
    }
}
