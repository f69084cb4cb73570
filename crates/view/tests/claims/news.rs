//! The oracles for significant events. They compare the cluster before and after the event that was
//! reported, and ignore the servers' own notes, from which the reports are made.

use std::collections::{BTreeMap, BTreeSet};

use raftworks_check::OperationRecord;
use raftworks_check::history::OperationStatus;
use raftworks_scenario::{DataLoss, JoinStage, Run, ScenarioWorld, SignificantEvent};
use raftworks_sim::{
    Action, Address, Body, ClientId, Command, EventKind, Host, InFlightMessage, Index, Invocation,
    MessageId, MessageKind, Packet, Position, ResponseBody, Role, ServerId, SimNode,
    StepDownReason,
};

use super::Tally;
use super::fork::timeout_us;
use super::runs::Rng;

/// Number of reports to check at each moment, starting with the latest. Each takes a replay.
const CHECKED_REPORTS: usize = 3;

/// The significant events of a run.
#[derive(Clone, Default)]
pub(crate) struct Reports {
    /// The index of the event at which each report first appeared.
    unchecked: Vec<(u64, SignificantEvent)>,
    current: Vec<SignificantEvent>,
    /// The sequence numbers of the user's requests that leaders have had at the end of their logs.
    requests: BTreeMap<(ServerId, Position), Vec<u64>>,
    /// The servers that have been in some configuration.
    members: BTreeSet<ServerId>,
}

impl Reports {
    pub(crate) fn observe(&mut self, world: &ScenarioWorld) {
        if !world.significant_events().eq(&self.current) {
            let all: Vec<SignificantEvent> = world.significant_events().cloned().collect();
            let new = all
                .iter()
                .filter(|significant| !self.current.contains(significant));
            self.unchecked
                .extend(new.map(|significant| (world.events() - 1, significant.clone())));
            self.current = all;
        }
        for host in world.hosts() {
            let id = host.id();
            let is_member = |other: &Host| other.node().configuration().contains(id);
            if !self.members.contains(&id) && world.hosts().iter().any(is_member) {
                self.members.insert(id);
            }
        }
        // With a rule disabled, followers may append requests too.
        let may_append = |host: &&Host| host.is_leader() || !world.ever_disabled_rules().is_empty();
        for host in world.hosts().iter().filter(may_append) {
            let at = (host.id(), host.node().log().last());
            if let Some(sequence) = user_request(world, at) {
                let known = self.requests.entry(at).or_default();
                known.extend(Some(sequence).filter(|sequence| known.last() != Some(sequence)));
            }
        }
    }

    /// Checks the latest reports, and those that follow if a random message is dropped.
    pub(crate) fn check(&mut self, run: &Run, rng: &mut Rng, tally: &mut Tally) {
        self.check_latest(run, tally);
        let world = run.world();
        let ids: Vec<MessageId> = world
            .in_flight_messages()
            .map(|message| message.id)
            .collect();
        let Some(last) = ids.len().checked_sub(1) else {
            return;
        };
        let (mut fork, mut reports) = (run.fork(), self.clone());
        let id = ids[rng.between(0, last as u64) as usize];
        fork.act(world.now(), Action::Drop(id));
        reports.observe(fork.world());
        let deadline = world.now().after_us(timeout_us(world));
        while reports.unchecked.len() < CHECKED_REPORTS && fork.next_event_by(deadline).is_some() {
            reports.observe(fork.world());
        }
        reports.check_latest(&fork, tally);
    }

    fn check_latest(&mut self, run: &Run, tally: &mut Tally) {
        let unchecked = std::mem::take(&mut self.unchecked);
        for (number, report) in unchecked.iter().rev().take(CHECKED_REPORTS) {
            let mut cursor = run.cursor_at(*number);
            let before = cursor.world().clone();
            let after = cursor.step(run).unwrap();
            let is_replayed = after
                .significant_events()
                .any(|significant| significant == report);
            tally.check(report, is_replayed && self.holds(report, &before, after));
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
        match *report {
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
                ref servers,
                first,
                last,
                leader,
            } => {
                let is_overwritten = |&id: &ServerId| {
                    let (old, new) = (old(id).log(), new(id).log());
                    // With a rule disabled, a follower may replace entries with equal ones.
                    let differs = old.term_at(first) != new.term_at(first)
                        || !after.ever_disabled_rules().is_empty();
                    old.last() == last && new.last().index >= first && differs
                };
                is_from(leader) && servers.iter().any(is_overwritten)
            }
            SignificantEvent::SnapshotSent {
                leader,
                follower,
                last,
                is_installed,
            } => {
                let covered = |node: &SimNode| node.snapshot().map(|snapshot| snapshot.last);
                if is_installed {
                    is_from(leader) && covered(new(follower)) >= Some(last)
                } else {
                    // The leader may send the first chunks and step down in the same event.
                    let is_chunk = |message: &InFlightMessage| {
                        message.id.kind == MessageKind::InstallSnapshot
                            && message.id.servers() == Some((leader, follower))
                            && before.in_flight_message(message.id).is_none()
                    };
                    after.in_flight_messages().any(is_chunk) && covered(new(leader)) >= Some(last)
                }
            }
            SignificantEvent::Dropped {
                message,
                entry,
                is_retried,
            } => {
                let is_gone = after.in_flight_message(message).is_none();
                if is_retried {
                    is_retry(message, entry, before, after)
                } else {
                    let dropped = before.in_flight_message(message);
                    is_gone && dropped.is_some_and(|dropped| first_entry(dropped) == entry)
                }
            }
            SignificantEvent::AppendedAgain { earlier, later } => {
                let known = self.requests.get(&earlier).map_or(&[][..], Vec::as_slice);
                user_request(before, later).is_none()
                    && user_request(after, later).is_some_and(|request| known.contains(&request))
            }
            SignificantEvent::Redirected { from, to } => {
                let message = delivered(after).and_then(|id| before.in_flight_message(id));
                let names_leader = message.is_some_and(|message| {
                    matches!(&message.packet, Packet::Response(response)
                        if matches!(response.body, ResponseBody::NotLeader { leader } if leader == Some(to)))
                });
                let request = after.clients()[0].current();
                is_from(from) && names_leader && request.is_some_and(|request| request.target == to)
            }
            SignificantEvent::Joining(server, ref stage) => {
                has_reached(server, stage, before, after)
            }
            SignificantEvent::Removed(ref servers) => servers.iter().all(|&id| {
                self.members.contains(&id) && has_committed_configuration_without(after, id)
            }),
            _ => is_outcome_true(report, before, after),
        }
    }
}

/// Checks a report on the outcome of a request or an action.
fn is_outcome_true(
    report: &SignificantEvent,
    before: &ScenarioWorld,
    after: &ScenarioWorld,
) -> bool {
    match report {
        SignificantEvent::AbandonedWriteApplied { write } => {
            let record = record(after, write);
            matches!(record.status, OperationStatus::Abandoned { .. }) && record.effect.is_some()
        }
        SignificantEvent::AbandonedWriteOverwritten { write, entry } => {
            let record = record(after, write);
            let has_entry = |world: &ScenarioWorld| {
                let mut servers = world.hosts().iter().map(Host::id);
                servers.any(|id| user_request(world, (id, *entry)) == Some(write.sequence()))
            };
            let is_in_a_log = after.hosts().iter().any(|host| {
                let log = host.node().log();
                let mut entries = log.range(log.base().index.next(), log.last().index);
                entries.any(|entry| {
                    user_request(after, (host.id(), entry.position())) == Some(write.sequence())
                })
            });
            let is_unanswered = record.returned().is_none() && record.effect.is_none();
            is_unanswered && has_entry(before) && !is_in_a_log
        }
        SignificantEvent::StaleRead {
            read,
            server,
            missed,
        } => is_stale(read, *server, missed, (before, after)),
        SignificantEvent::TransferTimedOut { leader, target } => {
            // A target that was cut off may still lead an earlier term, which is not a takeover.
            let successor = node(after, *target);
            let took_over =
                successor.is_leader() && successor.term() > node(before, *leader).term();
            node(before, *leader).transfer_target() == Some(*target)
                && node(after, *leader).transfer_target() != Some(*target)
                && !took_over
        }
        SignificantEvent::DataErased(servers, loss) => servers.iter().all(|&id| {
            let host = after.host(id).unwrap();
            let is_empty = host.disk().entries().count() == 0 && host.disk().snapshot().is_none();
            !host.is_up() && (is_empty || *loss != DataLoss::Wiped)
        }),
        other => panic!("no oracle for {other:?}"),
    }
}

fn is_stale(
    read: &Invocation,
    server: ServerId,
    missed: &Invocation,
    (before, after): (&ScenarioWorld, &ScenarioWorld),
) -> bool {
    let response = delivered(after).and_then(|id| before.in_flight_message(id));
    let Some(InFlightMessage {
        id,
        packet: Packet::Response(response),
        ..
    }) = response
    else {
        return false;
    };
    let ResponseBody::Value { applied, .. } = response.body else {
        return false;
    };
    let write = record(after, missed);
    id.from == Address::Server(server)
        && missed.key() == read.key()
        && write
            .returned()
            .is_some_and(|at| at < record(after, read).invoked)
        && matches!(write.status, OperationStatus::Completed { index, .. } if index > applied)
}

fn record<'a>(world: &'a ScenarioWorld, invocation: &Invocation) -> &'a OperationRecord {
    let client = match invocation {
        Invocation::Command(command) => command.client(),
        Invocation::Read { .. } => ClientId::USER,
    };
    let history = world.history();
    history
        .get_by_sequence(client, invocation.sequence())
        .unwrap()
}

fn has_committed_configuration_without(world: &ScenarioWorld, server: ServerId) -> bool {
    world.hosts().iter().map(Host::node).any(|node| {
        node.configuration().members().is_some()
            && !node.configuration().contains(server)
            && node.configuration_index() <= node.commit_index()
    })
}

fn first_entry(message: &InFlightMessage) -> Option<Position> {
    let Packet::Raft(message) = &message.packet else {
        return None;
    };
    let Body::AppendEntries { entries, .. } = &message.body else {
        return None;
    };
    Some(entries.first()?.position())
}

fn is_retry(
    dropped: MessageId,
    entry: Option<Position>,
    before: &ScenarioWorld,
    after: &ScenarioWorld,
) -> bool {
    let (Address::Server(_), Address::Server(to)) = (dropped.from, dropped.to) else {
        let mut sent = after.last_event().unwrap().sent.iter();
        return sent.any(|id| [dropped.from, dropped.to].contains(&id.from));
    };
    let route = |id: MessageId| (id.kind, id.from, id.to);
    let is_new = |index| {
        let term = |world| node(world, to).log().term_at(index);
        term(before) != term(after) || !after.ever_disabled_rules().is_empty()
    };
    delivered(after).map(route) == Some(route(dropped))
        && entry.is_none_or(|entry| node(after, to).log().contains(entry) && is_new(entry.index))
}

fn has_reached(
    server: ServerId,
    stage: &JoinStage,
    before: &ScenarioWorld,
    after: &ScenarioWorld,
) -> bool {
    let mut leaders = after.hosts().iter().filter(|host| host.is_leader());
    let mut any_leader = |holds: &dyn Fn(&SimNode) -> bool| leaders.any(|host| holds(host.node()));
    match *stage {
        JoinStage::Started => {
            before.host(server).is_none() && node(after, server).log().last().index == Index(0)
        }
        JoinStage::Learner => any_leader(&|node| {
            node.configuration().contains(server) && !node.configuration().is_voter(server)
        }),
        JoinStage::CaughtUp => any_leader(&|node| node.has_caught_up(server)),
        JoinStage::Voter { quorum, voters } => any_leader(&|node| {
            let members = node.configuration().members().unwrap();
            node.configuration().is_voter(server)
                && node.configuration_index() <= node.commit_index()
                && (members.quorums().commit, members.voters().len()) == (quorum, voters)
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

/// Returns the sequence number of the user's request in this entry of a server's log.
fn user_request(world: &ScenarioWorld, (server, position): (ServerId, Position)) -> Option<u64> {
    let entry = node(world, server).log().get(position.index)?;
    let command = entry.command().filter(|_| entry.term == position.term);
    let command = command.filter(|command| command.client() == ClientId::USER);
    command.map(Command::sequence)
}
