//! Words the last step of a counterexample. The caption of its event would not do: "S2 wins the
//! election" does not say that S2 lacks a committed entry.

use raftworks_check::{Violation, ViolationDetail};
use raftworks_core::Rule as RaftRule;
use raftworks_scenario::analysis::replicas::ReplicaComparison;
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::world::availability::QuorumAnalysis;
use raftworks_sim::{Note, Role, Rule, ServerId, StepDownReason};

use crate::t;

/// Describes `violation` as a step. `world` is the state after its event. Returns `None` if the
/// [observation](super::observation) says it best.
pub(super) fn violation_ending(world: &ScenarioWorld, violation: &Violation) -> Option<String> {
    Some(match violation.detail {
        ViolationDetail::TwoLeaders { second, term, .. } => {
            t!("ending-second-leader", server = second, term)
        }
        // An entry of an earlier term can also be committed after the election.
        ViolationDetail::LeaderLacks {
            leader,
            term,
            index,
            ..
        } if has_just_won(world, leader) => t!("ending-leader-lacks", leader, term, index),
        ViolationDetail::AppliedDifferently { server, index } => {
            t!("ending-applies-other", server, index)
        }
        ViolationDetail::AppliedTwice { index, .. } => t!("ending-applies-again", index),
        ViolationDetail::LeaderRemoved { .. } => return removed_committed(world, violation.event),
        ViolationDetail::FalseAck {
            server,
            leader,
            winner,
            claimed,
            ..
        } if leader == winner => t!("ending-false-ack", server, index = claimed),
        ViolationDetail::NextOutOfRange {
            leader,
            follower,
            next_index: next,
            match_index: matched,
            last,
        } if next <= matched && matched <= last => {
            t!("ending-next-too-low", leader, follower, next, matched)
        }
        _ => return None,
    })
}

/// Describes the state in which the lack of `rule` has left the cluster after `last_event`.
pub(super) fn stall_ending(run: &Run, rule: Rule, last_event: u64) -> String {
    let world = run.world_at(last_event + 1);
    let ending = match rule {
        Rule::Raft(RaftRule::TimerAfterAppend) => deposed_leaders(run, last_event),
        Rule::Raft(RaftRule::TermsInReplies) => stale_leader(&world),
        Rule::Raft(RaftRule::NextMovesBack) => conflicting_log(&world),
        Rule::Raft(RaftRule::Noop) => uncommitted_entry(&world),
        _ => None,
    };

    match ending {
        Some(ending) => ending,
        None if QuorumAnalysis::new(&world).acting_leader().is_none() => {
            t!("ending-no-leader").to_owned()
        }
        // An edited example can stall in any way.
        None => t!("ending-persists").to_owned(),
    }
}

fn has_just_won(world: &ScenarioWorld, leader: ServerId) -> bool {
    let mut notes = world.event().notes.iter();
    notes.any(|(server, note)| *server == leader && matches!(note, Note::LeaderElected { .. }))
}

fn removed_committed(world: &ScenarioWorld, event: u64) -> Option<String> {
    let mut violations = world.violations().iter();
    violations.find_map(|violation| match violation.detail {
        ViolationDetail::CommittedRemoved { server, index, .. } if violation.event == event => {
            Some(t!("ending-removes-committed", server, index))
        }
        _ => None,
    })
}

fn deposed_leaders(run: &Run, last_event: u64) -> Option<String> {
    let mut count: usize = 0;
    let mut cursor = run.cursor_at(0);
    while cursor.moment() <= last_event {
        for (_, note) in &cursor.step(run)?.event().notes {
            if let Note::SteppedDown {
                was: Role::Leader,
                reason: StepDownReason::HigherTerm { .. },
            } = note
            {
                count += 1;
            }
        }
    }
    (count > 0).then(|| t!("ending-deposed", count))
}

fn stale_leader(world: &ScenarioWorld) -> Option<String> {
    let leader = QuorumAnalysis::new(world).acting_leader()?;
    let term = leader.node().term();
    let mut hosts = world.hosts().iter();
    let stale = hosts.find(|host| host.is_leader() && host.node().term() < term)?;
    Some(t!(
        "ending-stale-leader",
        stale = stale.id(),
        stale_term = stale.node().term(),
        leader = leader.id(),
        term
    ))
}

fn conflicting_log(world: &ScenarioWorld) -> Option<String> {
    let replicas = ReplicaComparison::new(world);
    // With several logs, the first conflict need not be that of each.
    let [server] = replicas.conflicting[..] else {
        return None;
    };
    if QuorumAnalysis::new(world).acting_leader()?.id() != replicas.reference {
        return None;
    }
    Some(t!(
        "ending-conflict",
        server,
        index = replicas.first_conflict
    ))
}

fn uncommitted_entry(world: &ScenarioWorld) -> Option<String> {
    let leader = QuorumAnalysis::new(world).acting_leader()?;
    let index = leader.node().log().last().index;
    if index <= leader.committed() {
        return None;
    }
    Some(t!("ending-uncommitted", leader = leader.id(), index))
}
