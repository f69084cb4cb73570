//! Finds departures from Figure 2 that are safe. They do not fail a stage, but its result names
//! them.

use std::collections::BTreeSet;

use raftworks_sim::{Role, ServerId};
use serde::{Deserialize, Serialize};

use super::{Failure, Mistake, Problem};
use crate::api::{Call, Timer, Trigger};
use crate::trial::Plan;

/// The number of elections with equal timeouts that cannot be a coincidence.
const EQUAL_TIMEOUTS: usize = 6;

/// A harmless departure from Figure 2.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Note {
    /// A vote did not restart the election timer.
    VoteKeptTimer,
    /// A candidate that could not win kept the others from starting an election.
    ElectionBlocked,
    /// A server used the same election timeout for all of its elections.
    TimeoutReused,
    /// A request from an older term got no reply.
    OldTermIgnored,
    /// `commitIndex` decreased.
    CommitIndexDecreased,
}

impl Note {
    /// Returns the notes on a run that has passed, possibly with a `tolerated` failure.
    pub(crate) fn find(plan: &Plan, calls: &[Call], tolerated: Option<&Failure>) -> BTreeSet<Note> {
        let mut notes: BTreeSet<Note> = calls.iter().filter_map(Note::of_call).collect();
        if let Some(failure) = tolerated {
            notes.insert(match failure.problem {
                Problem::Mistake(Mistake::VoteKeptTimer(_)) => Note::VoteKeptTimer,
                // The one other tolerated problem is a missed goal in an advisory scenario.
                _ => Note::ElectionBlocked,
            });
        }

        let cluster = &plan.faults.cluster;
        let min_us = cluster.election_timeout.min_us;
        if (1..=cluster.servers).any(|id| reuses_timeout(calls, ServerId(id), min_us)) {
            notes.insert(Note::TimeoutReused);
        }
        notes
    }

    /// Returns whether the note's run ends with a failure that can be explained step by step.
    pub(crate) fn has_steps(self) -> bool {
        matches!(self, Note::VoteKeptTimer | Note::ElectionBlocked)
    }

    fn of_call(call: &Call) -> Option<Note> {
        let after = call.after.as_ref().ok()?;
        if after.commit_index < call.before.commit_index {
            return Some(Note::CommitIndexDecreased);
        }

        // The decoder accepts no other missing reply to an RPC of Figure 2.
        if let Trigger::Request { request, .. } = &call.trigger
            && request.rpc.term().is_some()
            && call.reply.is_none()
        {
            return Some(Note::OldTermIgnored);
        }
        None
    }
}

fn reuses_timeout(calls: &[Call], server: ServerId, min_us: u64) -> bool {
    let mut delays_us = BTreeSet::new();
    let mut elections = 0;
    for call in calls.iter().filter(|call| call.server == server) {
        delays_us.extend(call.timer_delay_us(Timer::Election));
        if matches!(call.trigger, Trigger::ElectionTimeout { .. })
            && call.before.role != Role::Leader
        {
            // This timer only wakes the server up, so its delay is not the election timeout.
            if call.sent().next().is_none() {
                return false;
            }
            elections += 1;
        }
    }

    elections >= EQUAL_TIMEOUTS && delays_us.len() == 1 && delays_us.first() >= Some(&min_us)
}
