//! The oracles for significant events. They compare the cluster before and after the event that was
//! reported, and ignore the servers' own notes, from which the reports are made.

use std::collections::BTreeSet;

use raftworks_scenario::significant::ScriptEnd;
use raftworks_scenario::{JoinStage, Run, ScenarioWorld, Schedule, SignificantEvent};
use raftworks_sim::{
    Action, Address, Author, Body, EventKind, Host, InFlightMessage, Index, MessageId, MessageKind,
    Packet, Role, ServerId, SimNode, StepDownReason,
};

use super::runs::Rng;
use super::{Tally, requests};

/// Number of reports to check at each moment. Each takes a replay.
const CHECKED_REPORTS: usize = 8;

/// The significant events of a run.
#[derive(Clone, Default)]
pub(crate) struct Reports {
    /// The servers that have been in some configuration.
    members: BTreeSet<ServerId>,
}

impl Reports {
    pub(crate) fn observe(&mut self, world: &ScenarioWorld) {
        for host in world.hosts() {
            let id = host.id();
            let is_member = |other: &Host| other.node().configuration().contains(id);
            if !self.members.contains(&id) && world.hosts().iter().any(is_member) {
                self.members.insert(id);
            }
        }
    }

    /// Checks random lines of the run's history.
    pub(crate) fn check(&self, run: &Run, rng: &mut Rng, tally: &mut Tally) {
        let lines = run.journal().lines();
        for _ in 0..CHECKED_REPORTS.min(lines.len()) {
            let line = lines
                .get(rng.between(0, lines.len() as u64 - 1) as usize)
                .unwrap();
            let mut cursor = run.cursor_at(line.number);
            let before = cursor.world().clone();
            let after = cursor.step(run).unwrap();

            let is_replayed =
                after.now() == line.time && after.significant_events().contains(&line.event);
            tally.check(
                &line.event,
                is_replayed && self.holds(&line.event, &before, after),
            );
        }
    }

    fn holds(
        &self,
        report: &SignificantEvent,
        before: &ScenarioWorld,
        after: &ScenarioWorld,
    ) -> bool {
        let (old, new) = (|id| node(before, id), |id| node(after, id));
        let is_from =
            |id| delivered(after).is_some_and(|message| message.from == Address::Server(id));
        let covered = |node: &SimNode| node.snapshot().map(|snapshot| snapshot.last.index);

        match *report {
            SignificantEvent::Crashed(ref servers) => *servers == up_only_in(before, after),
            SignificantEvent::Restarted(ref servers) => *servers == up_only_in(after, before),
            SignificantEvent::Acted {
                ref action,
                ref groups,
            } => before.has_effect(action) && shows_effect(action, groups, after),
            SignificantEvent::Campaigned(server) => {
                new(server).term() > old(server).term() && new(server).role() != Role::Follower
            }
            SignificantEvent::NoMajority {
                candidate,
                tries_again,
            } => {
                let (old, new) = (old(candidate), new(candidate));
                let voters = old.configuration().voters();
                let votes = old
                    .votes()
                    .filter(|(id, is_granted)| *is_granted && voters.contains(id));
                let has_ended = new.term() > old.term() || new.role() == Role::PreCandidate;
                old.role() == Role::Candidate
                    && votes.count() <= voters.len() / 2
                    && has_ended
                    && (!tries_again || new.role() != Role::Follower)
            }
            SignificantEvent::LogBehind {
                candidate,
                is_pre_vote,
            } => is_from(candidate) && is_from_outdated_log(before, after, is_pre_vote),
            SignificantEvent::SnapshotTaken(server) => covered(new(server)) > covered(old(server)),
            SignificantEvent::Elected { leader, term } => {
                new(leader).is_leader() && new(leader).term() == term && !old(leader).is_leader()
            }
            SignificantEvent::SteppedDown { leader, reason } => {
                let has_reason = match reason {
                    StepDownReason::HigherTerm { from, .. } => {
                        is_from(from) && new(leader).term() > old(leader).term()
                    }
                    StepDownReason::NoQuorum => old(leader).config().check_quorum,
                    _ => true,
                };
                old(leader).is_leader() && !new(leader).is_leader() && has_reason
            }
            SignificantEvent::DisruptionPrevented {
                server,
                leader,
                term,
            } => {
                old(server).role() == Role::PreCandidate
                    && new(leader).is_leader()
                    && [old(server), new(server), new(leader)].map(SimNode::term) == [term; 3]
            }
            SignificantEvent::Overwritten {
                server,
                first,
                last,
            } => {
                let (old, new) = (old(server).log(), new(server).log());
                // With a rule disabled, a follower may replace entries with equal ones.
                let differs = old.term_at(first) != new.term_at(first)
                    || !after.ever_disabled_rules().is_empty();
                old.last() == last && new.last().index >= first && differs
            }
            SignificantEvent::SnapshotSent {
                leader,
                follower,
                is_installed,
            } => {
                if is_installed {
                    let differs = covered(new(follower)) > covered(old(follower))
                        || !after.ever_disabled_rules().is_empty();
                    is_from(leader) && differs
                } else {
                    // The leader may send the first chunks and step down in the same event.
                    let is_chunk = |message: &InFlightMessage| {
                        message.id.kind == MessageKind::InstallSnapshot
                            && message.id.servers() == Some((leader, follower))
                            && before.in_flight_message(message.id).is_none()
                    };
                    after.in_flight_messages().any(is_chunk)
                }
            }
            SignificantEvent::Request {
                client,
                ref request,
                ref stage,
                ..
            } => requests::holds(after, client, request, stage),
            SignificantEvent::TransferTimedOut { leader, target } => {
                // A target that was cut off may still lead an earlier term, which is not a takeover.
                let took_over = new(target).is_leader() && new(target).term() > old(leader).term();
                old(leader).transfer_target() == Some(target)
                    && new(leader).transfer_target() != Some(target)
                    && !took_over
            }
            SignificantEvent::Joining(server, ref stage) => {
                has_reached(server, stage, before, after)
            }
            SignificantEvent::Script(end) => has_script_ended(end, before, after),
            SignificantEvent::Removed(ref servers) => servers.iter().all(|&id| {
                self.members.contains(&id) && has_committed_configuration_without(after, id)
            }),
        }
    }
}

fn has_script_ended(end: ScriptEnd, before: &ScenarioWorld, after: &ScenarioWorld) -> bool {
    let has = |world: &ScenarioWorld, matches: fn(&Schedule) -> bool| {
        let steps = world.upcoming_steps();
        steps.iter().any(|next| matches(&next.step.when))
    };
    let is_written = |when: &Schedule| !matches!(when, Schedule::Saved { .. });
    let is_over = has(before, is_written) && !has(after, is_written);
    let is_taken_over = matches!(
        after.event().kind,
        EventKind::Acted {
            action: Action::TakeOver,
            author: Author::User,
            ..
        }
    );

    match end {
        ScriptEnd::Stopped => is_over && is_taken_over,
        ScriptEnd::Canceled { line, .. } => {
            let is_pending = |world: &ScenarioWorld| {
                let steps = world.upcoming_steps();
                steps.iter().any(|next| next.step.line == line)
            };
            is_taken_over && !is_over && is_pending(before) && !is_pending(after)
        }
        ScriptEnd::Finished => is_over && !is_taken_over,
        ScriptEnd::LastRepetition => {
            let until = after.scenario().until;
            let is_out_of_time = after.scenario().steps.iter().any(|step| {
                matches!(step.when, Schedule::Every { every_us, .. } if after.now().after_us(every_us) > until)
            });
            is_out_of_time && !has(after, |when| matches!(when, Schedule::Every { .. }))
        }
    }
}

/// Returns whether the event delivered a vote request to a server with a more up-to-date log.
fn is_from_outdated_log(before: &ScenarioWorld, after: &ScenarioWorld, is_pre_vote: bool) -> bool {
    let id = delivered(after).unwrap();
    let Packet::Raft(message) = &before.in_flight_message(id).unwrap().packet else {
        return false;
    };
    let last = match &message.body {
        Body::RequestVote { last, .. } if !is_pre_vote => last,
        Body::RequestPreVote { last, .. } if is_pre_vote => last,
        _ => return false,
    };
    *last < node(before, id.servers().unwrap().1).log().last()
}

/// Returns the servers that are up in `one` world and down in the `other`.
fn up_only_in(one: &ScenarioWorld, other: &ScenarioWorld) -> Vec<ServerId> {
    one.hosts()
        .iter()
        .zip(other.hosts())
        .filter(|(one, other)| one.is_up() && !other.is_up())
        .map(|(host, _)| host.id())
        .collect()
}

/// Checks the actions whose lines state an effect, rather than only repeat the action.
fn shows_effect(action: &Action, groups: &[Vec<ServerId>], world: &ScenarioWorld) -> bool {
    let mut targets = groups.iter().flatten().filter_map(|&id| world.host(id));
    let are_cut = |senders: &[ServerId], receivers: &[ServerId]| {
        senders.iter().all(|&from| {
            receivers
                .iter()
                .filter_map(|&to| world.link(from, to))
                .all(|link| link.cut)
        })
    };

    match action {
        Action::Pause(_) => !targets.any(Host::is_running),
        Action::Resume(_) => !targets.any(Host::is_paused),
        Action::Wipe(_) => targets.all(|host| host.disk().entries().count() == 0),
        Action::Cut { .. } => are_cut(&groups[0], &groups[1]),
        Action::Heal => world.links().all(|link| !link.cut),
        Action::Drop(id) => world.in_flight_message(*id).is_none(),
        _ => true,
    }
}

fn has_committed_configuration_without(world: &ScenarioWorld, server: ServerId) -> bool {
    world.hosts().iter().map(Host::node).any(|node| {
        node.configuration().members().is_some()
            && !node.configuration().contains(server)
            && node.configuration_index() <= node.commit_index()
    })
}

fn has_reached(
    server: ServerId,
    stage: &JoinStage,
    before: &ScenarioWorld,
    after: &ScenarioWorld,
) -> bool {
    let any_leader = |holds: &dyn Fn(&SimNode) -> bool| {
        after
            .hosts()
            .iter()
            .any(|host| host.is_leader() && holds(host.node()))
    };
    match *stage {
        JoinStage::Started => {
            before.host(server).is_none() && node(after, server).log().last().index == Index(0)
        }
        JoinStage::CaughtUp => any_leader(&|node| node.has_caught_up(server)),
        JoinStage::Learner | JoinStage::Voter => after.hosts().iter().map(Host::node).any(|node| {
            node.configuration().contains(server)
                && node.configuration().is_voter(server) == (*stage == JoinStage::Voter)
                && node.configuration_index() <= node.commit_index()
        }),
        JoinStage::Refused(_) => after.joining_servers().all(|id| id != server),
    }
}

fn node(world: &ScenarioWorld, id: ServerId) -> &SimNode {
    world.host(id).unwrap().node()
}

fn delivered(world: &ScenarioWorld) -> Option<MessageId> {
    match world.last_event()?.kind {
        EventKind::Delivered { message, .. } => Some(message),
        _ => None,
    }
}
