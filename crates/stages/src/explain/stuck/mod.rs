//! Explains a cluster that makes no progress, or that does not keep its leader.
//!
//! No single call has failed here. Each diagnosis is a pattern in the calls, and it blames the call
//! that shows the pattern best. The headline reports the symptom.
//!
//! - `election`: no server wins an election.
//! - `heartbeats`: a leader loses its followers.
//! - `progress`: a command or read is not completed.

mod election;
mod heartbeats;
mod progress;

pub(super) use progress::endless_refusals;
use raftworks_sim::{Role, ServerId, Time};

use super::history::History;
use super::record::Record;
use super::story::{Story, story};
use super::variables::role_value;
use crate::api::Trigger;
use crate::check::{RECOVERY_LIMIT_US, Unmet};
use crate::t;

/// The number of elections in the recovery phase from which the leaders count as unstable.
const MANY_ELECTIONS: usize = 3;
/// A time that is much longer than any election timeout.
const LONG_US: u64 = RECOVERY_LIMIT_US / 3;
const RECOVERY_SECONDS: u64 = RECOVERY_LIMIT_US / 1_000_000;

/// The recovery phase of a run.
struct Recovery<'a> {
    history: &'a History<'a>,
    /// The connected majority.
    servers: &'a [ServerId],
    start: Time,
}

impl<'a> Recovery<'a> {
    /// Returns the calls of the connected majority in this phase, in order.
    fn calls(&self) -> impl DoubleEndedIterator<Item = &'a Record> + use<'a> {
        let servers = self.servers;
        let start = self.start;
        self.history
            .calls
            .iter()
            .filter(move |call| call.time >= start && servers.contains(&call.server))
    }

    /// Returns the last call of each connected server that is not a leader at the end.
    fn non_leaders(&self) -> impl Iterator<Item = &'a Record> + use<'a> {
        let history = self.history;
        self.servers
            .iter()
            .filter_map(move |&server| history.of(server).next_back())
            .filter(|call| call.after.role != Role::Leader)
    }
}

/// Explains why `servers`, the connected majority, have not reached the `unmet` part of the goal.
pub(super) fn explain(history: &History<'_>, servers: &[ServerId], unmet: Unmet) -> Story {
    // Only a plan with a recovery phase has a goal to miss, so the default is not used.
    let start = history.replay.plan.recovery_at().unwrap_or(Time(0));
    let recovery = Recovery {
        history,
        servers,
        start,
    };

    // If no leader lasts, the part of the goal that is unmet at the deadline is a matter of chance.
    if let Some(story) = short_lived_leaders(&recovery) {
        return story;
    }

    diagnose(&recovery, unmet)
        .or_else(|| election::dead_timer(&recovery))
        .unwrap_or_else(|| observation(history, servers))
        .under(symptom(&recovery, unmet))
}

/// Explains a recovery phase that has many elections, none of whose winners leads for long.
fn short_lived_leaders(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    let servers = recovery.servers;
    let elections: Vec<_> = recovery.calls().filter(|call| call.is_elected()).collect();
    let is_brief = |election: &&Record| {
        let end = heartbeats::end_of_term(history, servers, election);
        end.map_or(history.failure.time, |call| call.time) < election.time.after_us(LONG_US)
    };
    if elections.len() < MANY_ELECTIONS || !elections.iter().all(is_brief) {
        return None;
    }

    let story = elections
        .iter()
        .find_map(|election| heartbeats::challenge(history, servers, election))?;
    let count = elections.len();
    Some(story.under(t!("stuck-unstable", count, seconds = RECOVERY_SECONDS)))
}

fn diagnose(recovery: &Recovery<'_>, unmet: Unmet) -> Option<Story> {
    let history = recovery.history;
    match unmet {
        Unmet::Leader => election::diagnose(recovery),
        Unmet::Follower { leader, server } => heartbeats::not_following(history, leader, server),
        Unmet::Read { leader } => progress::read(recovery, leader),
        Unmet::Append { leader } => progress::append(recovery, leader),
        Unmet::Replicate {
            leader,
            server,
            index,
        } => progress::replicate(history, leader, server, index),
        Unmet::Commit { leader, server, .. } if server == leader => {
            progress::leader_commit(history, leader)
        }
        Unmet::Commit {
            leader,
            server,
            index,
        } => progress::follower_commit(history, leader, server, index),
        Unmet::Apply { server, .. } => progress::apply(history, server),
    }
}

fn symptom(recovery: &Recovery<'_>, unmet: Unmet) -> String {
    let seconds = RECOVERY_SECONDS;
    match unmet {
        Unmet::Leader if !recovery.history.calls.iter().any(Record::is_elected) => {
            t!("stuck-no-election", seconds)
        }
        Unmet::Leader if !recovery.calls().any(Record::is_elected) => {
            t!("stuck-no-successor", seconds)
        }
        Unmet::Leader => t!("stuck-no-recovery", seconds),
        Unmet::Follower { leader, server } => t!("stuck-follower", server, leader, seconds),
        Unmet::Read { .. } => t!("stuck-read", seconds),
        Unmet::Append { .. } if recovery.calls().any(accepts_command) => {
            t!("stuck-no-recovery", seconds)
        }
        Unmet::Append { leader } => t!("stuck-append", leader, seconds),
        Unmet::Replicate { server, .. } => t!("stuck-replicate", server, seconds),
        Unmet::Commit { server, .. } => t!("stuck-commit", server, seconds),
        Unmet::Apply { server, .. } => t!("stuck-apply", server, seconds),
    }
}

fn accepts_command(call: &Record) -> bool {
    matches!(call.trigger, Trigger::ClientRequest(_)) && call.result == true
}

/// Explains why `leader` was challenged in `call`, although there was no fault.
pub(super) fn unstable(history: &History<'_>, call: &Record, leader: ServerId, term: u64) -> Story {
    let servers: Vec<_> = (1..=history.size() as u64).map(ServerId).collect();
    let election = history
        .of(leader)
        .rfind(|record| record.is_elected() && record.after.term == term);

    election
        .and_then(|election| heartbeats::challenge(history, &servers, election))
        .unwrap_or_else(|| observation(history, &[call.server]))
        .under(t!("stuck-challenged", leader))
}

/// Reports the last call of `servers`, for a run that fits no pattern.
pub(super) fn observation(history: &History<'_>, servers: &[ServerId]) -> Story {
    // Each server's start is a call, so one is found unless `servers` is empty.
    let Some(call) = history
        .calls
        .iter()
        .rfind(|call| servers.contains(&call.server))
    else {
        return Story::default();
    };
    let role = role_value(call.after.role);
    let term = call.after.term;
    story!(call, "no-pattern", "rule-liveness", role, term).with_context()
}
