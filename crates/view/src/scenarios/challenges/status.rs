//! The generated sentences of a challenge: what has just happened, and why nothing happens.

use raftworks_core::{Position, Role, ServerId};
use raftworks_scenario::{
    Details, EventFlags, MoveKind, Run, Scenario, ScenarioWorld, SetbackKind,
};
use raftworks_sim::Host;
use raftworks_sim::world::availability::QuorumAnalysis;

use crate::{describe, t};

/// The most events to search for a change in a log.
const MAX_RECENT_EVENTS: u64 = 500;

/// Returns the description of the challenge, and how to make a move.
pub(super) fn introduction(scenario: &Scenario) -> String {
    let instructions = match scenario.challenge.moves[..] {
        [MoveKind::Cut] => t!("challenge-instructions-links"),
        _ => t!("challenge-instructions"),
    };
    [&scenario.description, " ", instructions].concat()
}

/// Describes the latest notable event, such as a move, an election or a commit. Returns `None`
/// before the first move. Changes to logs count only if the cluster view shows the logs.
pub(super) fn latest_change(run: &Run) -> Option<String> {
    let roles = EventFlags::ELECTION | EventFlags::LEADER | EventFlags::STEP_DOWN;
    let logs = EventFlags::COMMIT | EventFlags::REMOVED;
    let others = roles | EventFlags::VOTE_REFUSED | EventFlags::ACTION | EventFlags::REPLY;
    let shows_logs = run.world().details().contains(Details::LOGS);
    let notable = if shows_logs { others | logs } else { others };

    let summaries = run.event_index()?.summaries();
    let number = (run.world().departure()?..run.moment()).rfind(|&number| {
        let summary = summaries.get(number as usize);
        summary.is_some_and(|summary| summary.flags.intersects(notable))
    })?;

    // Replication after that event is more recent news.
    if shows_logs && let Some(sentence) = latest_replication(run, number + 1) {
        return Some(sentence);
    }
    Some(describe::last_event_sentence(&run.world_at(number + 1)).text)
}

/// Describes the latest spread of an entry or a commit index after `moment`. These events have no
/// flag in the event index, so it replays the run to find them.
fn latest_replication(run: &Run, moment: u64) -> Option<String> {
    let state = |host: &Host| (host.node().log().last(), host.committed());
    let mut cursor = run.cursor_at(moment.max(run.moment().saturating_sub(MAX_RECENT_EVENTS)));
    let mut states: Vec<_> = cursor.world().hosts().iter().map(state).collect();

    let mut sentence = None;
    while cursor.moment() < run.moment() {
        let hosts = cursor.step(run)?.hosts();
        for (host, before) in hosts.iter().zip(&mut states) {
            let (last, index) = state(host);
            let (last_before, index_before) = std::mem::replace(before, (last, index));
            if last != last_before {
                sentence = Some(copies_of_last_entry(hosts, host));
            } else if index > index_before {
                let informed = hosts.iter().filter(|host| host.committed() >= index);
                let servers = names(informed.map(Host::id));
                sentence = Some(t!("challenge-commit-known", index, servers));
            }
        }
    }
    sentence
}

/// Names the servers that store the last entry of `owner`.
fn copies_of_last_entry(hosts: &[Host], owner: &Host) -> String {
    let Position { index, term } = owner.node().log().last();
    let holders = hosts.iter().filter(|host| {
        let entry = host.node().log().get(index);
        entry.is_some_and(|entry| entry.term == term)
    });
    let servers = names(holders.map(Host::id));
    t!("challenge-stored", index, term, servers)
}

/// Explains why letting time pass changes nothing.
pub(super) fn standstill(world: &ScenarioWorld) -> String {
    if let Some(reason) = failed_election(world) {
        return reason;
    }

    if let Some(progress) = world.challenge_progress() {
        let setbacks = &world.scenario().challenge.setbacks;
        for (setback, &holds) in setbacks.iter().zip(&progress.setbacks) {
            if holds && setback.kind == SetbackKind::Stuck {
                return setback.text.clone();
            }
        }
    }
    t!("challenge-settled").to_owned()
}

/// Explains which votes the latest candidate cannot get, unless a later leader has superseded it.
fn failed_election(world: &ScenarioWorld) -> Option<String> {
    let candidate = world
        .hosts()
        .iter()
        .filter(|host| host.is_up() && host.node().role() != Role::Follower)
        .max_by_key(|host| (host.node().term(), host.is_leader()))?;
    let server = candidate.id();
    let own = candidate.node();
    if own.role() != Role::Candidate {
        return None;
    }

    let network = QuorumAnalysis::new(world);
    let mut unreachable = Vec::new();
    let mut more_up_to_date = Vec::new();
    let mut voted_for_other = Vec::new();
    for voter in world.hosts().iter().filter(|host| host.id() != server) {
        let id = voter.id();
        let node = voter.node();
        let has_other_vote = node.voted_for().is_some_and(|choice| choice != server);
        if !voter.is_up() || !network.can_reach(server, id) || !network.can_reach(id, server) {
            unreachable.push(id);
        } else if node.log().last() > own.log().last() {
            more_up_to_date.push(id);
        } else if node.term() == own.term() && has_other_vote {
            voted_for_other.push(id);
        }
    }

    let mut sentence = t!("challenge-short-of-votes", server);
    if !unreachable.is_empty() {
        sentence = t!(
            "challenge-voters-absent",
            sentence,
            servers = names(unreachable)
        );
    }
    if !more_up_to_date.is_empty() {
        sentence = t!(
            "challenge-voters-ahead",
            sentence,
            servers = names(more_up_to_date)
        );
    }
    if !voted_for_other.is_empty() {
        sentence = t!(
            "challenge-voters-taken",
            sentence,
            servers = names(voted_for_other)
        );
    }
    Some(sentence)
}

fn names(servers: impl IntoIterator<Item = ServerId>) -> String {
    describe::servers(&Vec::from_iter(servers))
}
