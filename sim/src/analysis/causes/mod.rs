//! Causal explanations for "why?" questions about a run, such as why an election started or why an
//! entry is not committed.
//!
//! [`explain`] answers a [`CausalQuery`] with a list of facts that lead from the effect back to its
//! causes. The facts are structured data, which the caller renders as text. The run must have its
//! event index enabled.
//!
//! - `facts`: the parts of an answer.
//! - `suggested_queries`: the questions that apply to the current state.
//! - `chain`: traces an event back to its causes.
//! - `client`: waiting clients and stale reads.
//! - `quorum`: missing quorums.

mod chain;
mod client;
mod facts;
mod quorum;
mod suggested_queries;

pub use facts::{CausalFact, ExplanationStep, QuorumPurpose};
use raftworks_core::{CommitStatus, Index, ServerId};
use suggested_queries::committed;
pub use suggested_queries::{client_queries, cluster_queries, server_queries};

pub use self::client::{RequestLocation, locate_request};
pub use crate::check::availability::Obstacle;
use crate::client::ClientId;
use crate::replay::event_index::{EventFlags, EventSummary, EventTag};
use crate::replay::run::Run;

/// Maximum number of steps in an explanation.
pub const MAX_STEPS: usize = 16;

/// A "why?" question about a run at its playhead.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CausalQuery {
    /// Why did the event with this index happen?
    Event(u64),
    /// Why did this server start an election?
    Election(ServerId),
    /// Why did this server make its most recent refusal?
    Refusal(ServerId),
    /// Why did this candidate not win?
    NotElected(ServerId),
    /// Why did this server step down?
    SteppedDown(ServerId),
    /// Why were entries in this server's log overwritten?
    Overwritten(ServerId),
    /// Why is this server down?
    Down(ServerId),
    /// Why is the entry at this index committed, or not committed?
    Entry(Index),
    /// Why is this client still waiting?
    Waiting(ClientId),
    /// Why was this client's last read stale?
    Stale(ClientId),
    /// Why is the cluster not making progress?
    NoProgress,
}

/// Answers `query` at the run's playhead, starting with the effect and continuing with its causes.
///
/// Returns an empty list if there is nothing to explain. `run` must have its event index enabled.
pub fn explain(run: &Run, query: CausalQuery) -> Vec<ExplanationStep> {
    let mut steps = match query {
        CausalQuery::Event(number) => chain::explain_event(run, number),
        CausalQuery::Election(server) => explain_last(run, server, EventFlags::ELECTION),
        CausalQuery::Refusal(server) => explain_last(run, server, EventFlags::REFUSED),
        CausalQuery::SteppedDown(server) => explain_last(run, server, EventFlags::STEP_DOWN),
        CausalQuery::Overwritten(server) => explain_last(run, server, EventFlags::REMOVED),
        CausalQuery::Down(server) => {
            let crash = last_downtime(run, run.moment(), server);
            crash.map_or_else(Vec::new, |crash| chain::explain_event(run, crash.down))
        }
        CausalQuery::NotElected(server) => quorum::explain_not_elected(run, server),
        CausalQuery::Entry(index) => quorum::explain_entry(run, index),
        CausalQuery::NoProgress => quorum::explain_no_progress(run),
        CausalQuery::Waiting(client) => client::explain_waiting(run, client),
        CausalQuery::Stale(client) => client::explain_stale_read(run, client),
    };
    steps.truncate(MAX_STEPS);
    steps
}

fn explain_last(run: &Run, server: ServerId, flags: EventFlags) -> Vec<ExplanationStep> {
    let last = last_flagged(run, server, flags);
    last.map_or_else(Vec::new, |number| chain::explain_event(run, number))
}

/// Returns the last event before the playhead at `server` that has any of `flags`. Ignores events
/// before the server's last crash.
fn last_flagged(run: &Run, server: ServerId, flags: EventFlags) -> Option<u64> {
    let last = last_before(run, run.moment(), |summary| {
        summary.flags.intersects(flags) && summary.lane() == Some(lane_of(server))
    });
    let downtime = last_downtime(run, run.moment(), server);
    last.filter(|&last| downtime.is_none_or(|downtime| last > downtime.down))
}

/// A server's crash and subsequent restart.
#[derive(Clone, Copy)]
struct Downtime {
    /// Index of the event in which the server went down.
    down: u64,
    /// Index of the event in which it restarted. Equal to `down` if it is still down.
    up: u64,
}

/// Returns the most recent downtime of `server` that began before event `before`.
fn last_downtime(run: &Run, before: u64, server: ServerId) -> Option<Downtime> {
    let role_changes = run.event_index()?.role_changes();
    let mut up = None;
    let changes = role_changes
        .iter()
        .rev()
        .filter(|change| change.server == server);
    for change in changes.skip_while(|change| change.number >= before) {
        let (number, is_up) = (change.number, change.role.is_some());
        if !is_up {
            let up = up.unwrap_or(number);
            return Some(Downtime { down: number, up });
        }
        up = Some(number);
    }
    None
}

/// Returns the last event before `before` that satisfies `predicate`.
fn last_before(run: &Run, before: u64, predicate: impl Fn(&EventSummary) -> bool) -> Option<u64> {
    let summaries = run.event_index()?.summaries();
    let mut earlier = (0..before).rev();
    earlier.find(|&number| summaries.get(number as usize).is_some_and(&predicate))
}

/// Returns the last action tagged `tag` before event `before` that targeted `server`, or any target
/// if `server` is `None`.
fn last_action(run: &Run, before: u64, tag: EventTag, server: Option<ServerId>) -> Option<u64> {
    last_before(run, before, |summary| {
        let lane = server.map(lane_of);
        let is_target = lane.is_none_or(|lane| {
            summary.lane() == Some(lane) || (lane < 32 && summary.target_mask() & (1 << lane) != 0)
        });
        summary.tag == tag && is_target
    })
}

fn lane_of(server: ServerId) -> usize {
    (server.0 as usize).saturating_sub(1)
}

/// Returns the lane of a client. Client lanes follow those of the servers.
fn client_lane(run: &Run, client: ClientId) -> usize {
    run.server_lanes() + client.0 as usize
}

fn step(event: Option<u64>, fact: CausalFact) -> ExplanationStep {
    ExplanationStep { event, fact }
}

fn event_step(run: &Run, number: u64) -> Option<ExplanationStep> {
    let event = run.event_at(number)?;
    Some(step(Some(number), CausalFact::Happened(Box::new(event))))
}

/// Returns the commit status of the entry at `index` on `leader`.
fn commit_status(run: &Run, leader: ServerId, index: Index) -> Option<CommitStatus> {
    Some(run.world().host(leader)?.node().commit_status(index))
}
