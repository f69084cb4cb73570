//! Checks the parts of the core's API that a run does not otherwise depend on: queries, refusals of
//! invalid calls, and recovery from torn writes. These checks need `option api-fuzzing`.
//!
//! Queries are compared with what the host knows, such as the contents of its disk. Calls that
//! could change the server are made on a copy.

mod calls;
mod queries;
mod recovery;

use raftworks_core::{Body, Entry, Index, Payload, Position, Round, ServerId};
use raftworks_sim::{Command, Host};

use self::calls::CALLS;
use self::queries::QUERIES;
use crate::safety::Checker;

/// The name of a method, and a function that returns whether it behaves as documented on a host.
type Check = (&'static str, fn(&Host) -> bool);

const ROUND: Round = Round(1);

/// An ID that no simulated server has.
const OUTSIDER: ServerId = ServerId(u64::MAX);

impl Checker {
    /// Checks a server's queries and, if `is_thorough`, its refusals of invalid calls.
    pub(crate) fn check_api(&mut self, host: &Host, is_thorough: bool) {
        let calls: &[Check] = if is_thorough { &CALLS } else { &[] };
        for (item, holds) in QUERIES.iter().chain(calls) {
            self.check_contract(host.id(), item, holds(host));
        }
    }
}

fn append_noop(previous: Position, position: Position, commit: Index) -> Body<Command> {
    let entry = Entry {
        index: position.index,
        term: position.term,
        payload: Payload::Noop,
    };
    Body::AppendEntries {
        previous,
        entries: vec![entry],
        commit,
        round: ROUND,
    }
}

/// Returns whether every output has been handled.
fn is_drained(host: &Host) -> bool {
    !host.has_unpolled_outputs()
}
