//! Causal explanations for "why?" questions about a run, such as why an election started or why an
//! entry is not committed.
//!
//! [`explain`] answers a [`CausalQuery`] with a list of facts that lead from the effect back to its
//! causes. The facts are structured data, which the caller renders as text. The run must have its
//! event index enabled.

mod chain;
mod client;
mod quorum;

use raftworks_core::{CommitStatus, Index, Role, ServerId, Term, Time};

pub use self::client::{RequestLocation, locate_request};
pub use crate::check::availability::Obstacle;
use crate::check::availability::{Availability, QuorumAnalysis};
use crate::client::ClientId;
use crate::node::host::Host;
use crate::replay::event_index::{EventFlags, EventSummary, EventTag};
use crate::replay::run::Run;
use crate::world::event::Event;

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

/// One step of an explanation: a fact and the event that established it.
#[derive(Clone, Debug)]
pub struct ExplanationStep {
    /// Index of the related event, if there is one.
    pub event: Option<u64>,
    /// The fact that this step states.
    pub fact: CausalFact,
}

/// A statement about a run's state or history.
#[derive(Clone, Debug)]
pub enum CausalFact {
    /// An event occurred.
    Happened(Box<Event>),
    /// A server did not hear from a leader for an election timeout (§5.2).
    TimedOut {
        /// The server that timed out.
        server: ServerId,
        /// Time at which its election timer was last reset.
        since: Time,
    },
    /// The progress toward a quorum.
    Quorum {
        /// The purpose of the quorum.
        need: QuorumPurpose,
        /// Voters that already count toward it.
        have: Vec<ServerId>,
        /// Voters that do not.
        missing: Vec<ServerId>,
        /// The quorum size.
        needed: usize,
    },
    /// A server does not count toward a quorum.
    Missing {
        /// The missing server.
        server: ServerId,
        /// The reason that it does not count.
        obstacle: Obstacle,
    },
    /// A majority stores the entry, but it is from an earlier term and cannot be committed by
    /// counting replicas (§5.4.2).
    OldTerm {
        /// Index of the entry.
        index: Index,
        /// Term of the entry.
        term: Term,
        /// Index of the first entry of the leader's own term. Committing it also commits this
        /// entry.
        waits_for: Index,
    },
    /// The entry is committed.
    Committed {
        /// Index of the entry.
        index: Index,
    },
    /// The leader's log does not contain the entry.
    NoSuchEntry {
        /// Index of the entry.
        index: Index,
    },
    /// The cluster has a leader that reaches a quorum.
    Available {
        /// The leader.
        leader: ServerId,
    },
    /// There is no leader.
    NoLeader,
    /// No server could win an election.
    NoElectableServer,
    /// This server is the best placed to win, but is not allowed to start elections.
    MayNotLead(ServerId),
    /// A server that could win an election is about to time out.
    ElectionPending {
        /// The first such server to time out.
        server: ServerId,
        /// Its election deadline.
        at: Time,
    },
    /// A voter's log is more up to date than the candidate's (§5.4.1).
    LogBehind {
        /// The candidate.
        candidate: ServerId,
        /// The voter that would refuse.
        voter: ServerId,
    },
    /// A client has a pending request.
    RequestPending {
        /// The waiting client.
        client: ClientId,
        /// The server that it last sent the request to.
        server: ServerId,
        /// Time of the first attempt.
        since: Time,
        /// Number of attempts so far.
        attempts: u32,
    },
    /// The request is in a server's log.
    InLog {
        /// The server that holds the request.
        server: ServerId,
        /// Log index of the request.
        index: Index,
    },
    /// A read is waiting for a quorum to confirm the leader (dissertation §6.4).
    ReadWaits {
        /// The server that holds the read.
        server: ServerId,
    },
    /// The response is waiting for the state machine to catch up.
    WaitsToApply {
        /// The server that will respond.
        server: ServerId,
        /// The index that it must apply first.
        index: Index,
        /// Its last applied index.
        applied: Index,
    },
    /// The request or its response is in flight.
    InFlight,
    /// The client will retry when its request times out, for example because the request or the
    /// response was lost.
    WillRetry {
        /// Time of the retry.
        at: Time,
    },
    /// The state that a read observed, compared with what was committed when it completed.
    ReadObserved {
        /// Last applied index of the responding server.
        applied: Index,
        /// Highest commit index on any server.
        committed: Index,
        /// Whether the read used the `stale` mode, which skips the leadership check.
        unconfirmed: bool,
    },
    /// Repairing enough of these servers would restore the quorum.
    Remedy {
        /// Servers that are faulty or unreachable.
        servers: Vec<ServerId>,
        /// Number of them that must be repaired.
        enough: usize,
    },
}

/// The purpose for which a quorum is needed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QuorumPurpose {
    /// Electing this server.
    Elect(ServerId),
    /// Committing the entry at this index.
    Commit(Index),
    /// Letting this leader commit any entry.
    Lead(ServerId),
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

/// Returns the queries that apply to the whole cluster, most relevant first: unavailability, the
/// user's pending request, the first uncommitted entry, the latest event, and then other clients.
pub fn cluster_queries(run: &Run) -> Vec<CausalQuery> {
    let world = run.world();
    let last = run.moment().checked_sub(1).map(CausalQuery::Event);
    let leader = world.leader().and_then(|id| world.host(id));
    let uncommitted = leader.and_then(|host| first_uncommitted(run, host));
    let waiting = world.clients().iter();
    let waiting = waiting.filter(|client| client.current().is_some());
    let waiting = waiting.map(|client| CausalQuery::Waiting(client.id()));
    // Workload clients almost always have a pending request, so their queries come late.
    let (user, others): (Vec<CausalQuery>, Vec<CausalQuery>) =
        waiting.partition(|query| *query == CausalQuery::Waiting(ClientId::USER));
    let no_progress = Some(CausalQuery::NoProgress);
    let (urgent, fallback) = if is_available(run) {
        (None, no_progress)
    } else {
        (no_progress, None)
    };
    let queries = urgent.into_iter().chain(user);
    let queries = queries
        .chain(uncommitted.map(CausalQuery::Entry))
        .chain(last);
    queries.chain(others).chain(fallback).collect()
}

/// Returns whether the cluster can commit writes.
fn is_available(run: &Run) -> bool {
    matches!(
        QuorumAnalysis::new(run.world()).availability(),
        Availability::Available(_)
    )
}

/// Returns the highest index committed up to the playhead.
///
/// The commit index is volatile (Figure 2) and is lost on restart, so this also consults the commit
/// history.
fn committed(run: &Run) -> Index {
    let hosts = run.world().hosts().iter();
    let current = hosts.map(|host| host.node().commit_index()).max();
    let commits = run
        .event_index()
        .map(|event_index| event_index.metrics().commits());
    let latest = commits.and_then(|commits| {
        let before = commits.partition_point(|commit| commit.number < run.moment());
        commits.get(before.checked_sub(1)?)
    });
    current
        .max(latest.map(|commit| commit.index))
        .unwrap_or_default()
}

/// Returns the index of the first uncommitted entry in the log of `host`.
fn first_uncommitted(run: &Run, host: &Host) -> Option<Index> {
    let next = committed(run).next();
    (next <= host.node().log().last().index).then_some(next)
}

/// Returns the queries that apply to server `id`, most relevant first: its current state, then the
/// events since its last restart, newest first.
pub fn server_queries(run: &Run, id: ServerId) -> Vec<CausalQuery> {
    let Some(host) = run.world().host(id) else {
        return Vec::new();
    };
    let uncommitted = first_uncommitted(run, host).map(CausalQuery::Entry);
    if !host.is_up() {
        let down = CausalQuery::Down(id);
        return [Some(down), uncommitted].into_iter().flatten().collect();
    }
    let candidate = matches!(host.node().role(), Role::Candidate | Role::PreCandidate);
    let candidate = candidate.then_some(CausalQuery::NotElected(id));
    let no_progress = (!is_available(run)).then_some(CausalQuery::NoProgress);
    let current = candidate.into_iter().chain(no_progress);
    let (early, late) = if host.is_leader() {
        (uncommitted, None)
    } else {
        (None, uncommitted)
    };
    let flagged = [
        (EventFlags::ELECTION, CausalQuery::Election(id)),
        (EventFlags::STEP_DOWN, CausalQuery::SteppedDown(id)),
        (EventFlags::REFUSED, CausalQuery::Refusal(id)),
        (EventFlags::REMOVED, CausalQuery::Overwritten(id)),
    ];
    let with_event = |(flags, query)| Some((last_flagged(run, id, flags)?, query));
    let mut past: Vec<(u64, CausalQuery)> = flagged.into_iter().filter_map(with_event).collect();
    // For a leader, the election that it won comes first.
    let is_won_election =
        |query: &CausalQuery| host.is_leader() && matches!(query, CausalQuery::Election(_));
    past.sort_by_key(|(number, query)| (!is_won_election(query), std::cmp::Reverse(*number)));
    let past = past.into_iter().map(|(_, query)| query);
    current.chain(early).chain(past).chain(late).collect()
}

/// Returns the queries that apply to client `id`.
pub fn client_queries(run: &Run, id: ClientId) -> Vec<CausalQuery> {
    let Some(client) = run.world().clients().get(id.0 as usize) else {
        return Vec::new();
    };
    let mut queries = Vec::new();
    if client.current().is_some() {
        queries.push(CausalQuery::Waiting(id));
    }
    if client::last_completed_read(client) {
        queries.push(CausalQuery::Stale(id));
    }
    queries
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
    run.world().hosts().len() + client.0 as usize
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
