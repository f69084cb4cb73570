//! Suggests questions that the user can ask the simulator about the cluster, a server or a client,
//! such as "Why is this entry not committed?" or "Why is this client waiting?"

use raftworks_core::{Index, Role, ServerId};

use super::{CausalQuery, client, last_flagged};
use crate::client::ClientId;
use crate::node::host::Host;
use crate::replay::event_index::EventFlags;
use crate::replay::run::Run;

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

/// Returns whether a leader is completing writes.
fn is_available(run: &Run) -> bool {
    let downtime = run.world().downtime();
    downtime.is_some_and(|it| it.unavailable_since().is_none())
}

/// Returns the highest index committed up to the playhead.
///
/// The commit index is volatile (Figure 2) and is lost on restart, so this also consults the commit
/// history.
pub(super) fn committed(run: &Run) -> Index {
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
