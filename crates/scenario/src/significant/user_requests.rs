//! Follows the requests of the clients that the user operates.

use raftworks_check::history::OperationStatus;
use raftworks_check::{History, OperationRecord};
use raftworks_core::{Index, Position, ServerId};
use raftworks_sim::world::availability::QuorumAnalysis;
use raftworks_sim::{
    Action, Address, Client, ClientId, CommandKind, CommandResult, Effect, EventKind, Invocation,
    Packet, ResponseBody, World,
};

use super::SignificantEvent;
use super::followed_command::{FollowedCommand, is_applied, skipped_in_last_event};

/// Maximum number of commands to follow. It is twice what two clients can have pending.
const MAX_FOLLOWED: usize = 64;

/// A step in the life of a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RequestStage {
    /// The client could not send it, because its side had no running leader, or one that was
    /// transferring leadership.
    Waiting,
    /// The client sent it to this server for the first time.
    Sent(ServerId),
    /// The client sent it again, to this server.
    Retried(ServerId),
    /// The client sent a copy to this server, although it already has the result.
    Repeated(ServerId),
    /// This leader has accepted it, but the voters available to that leader are not a quorum.
    NoQuorum(ServerId),
    /// This server responded that it is not the leader.
    NotLeader(ServerId),
    /// This server responded that it cannot serve the request now.
    Refused(ServerId),
    /// This server responded that another entry has replaced that of the request.
    Overwritten(ServerId),
    /// This server responded that the request has failed, which only a disabled rule allows.
    Failed(ServerId),
    /// The client received this result.
    Completed(CommandResult),
    /// The client received this result for a read. It misses a write that had been acknowledged
    /// before the read began.
    Stale(CommandResult),
    /// The client stopped waiting, although no server had refused the request. Its outcome is
    /// unknown.
    Abandoned,
    /// The client no longer waits for this command, which is [lost](super::WriteFate::Lost).
    Lost,
    /// A server has applied the command, but the client no longer waits for it.
    AppliedUnacknowledged,
    /// A state machine has skipped a further entry of the command, which was already applied.
    DuplicateSkipped,
    /// A state machine has skipped the command, which has [expired](super::WriteFate::Expired).
    Expired,
}

/// The state needed to recognize each [`RequestStage`].
#[derive(Clone, Debug, Default)]
pub(crate) struct UserRequests {
    /// The commands that have no result, oldest first.
    followed: Vec<FollowedCommand>,
    /// The operation numbers of the requests that are waiting at a leader without a quorum.
    stalled: Vec<u64>,
    /// The latest entry that any server has skipped.
    last_skipped: Position,
}

impl UserRequests {
    /// Appends the stages that requests have reached in the last event of `world`.
    pub(super) fn observe(
        &mut self,
        world: &World,
        history: &History,
        events: &mut Vec<SignificantEvent>,
    ) {
        let mut reporter = Reporter {
            world,
            history,
            events,
        };
        self.follow_pending(&reporter);
        reporter.observe_submission();
        reporter.observe_response();
        reporter.observe_effects();
        self.observe_stalls(&mut reporter);
        self.observe_fates(&mut reporter);
        self.observe_duplicates(&mut reporter);
    }

    /// Returns the command with this operation number, if it has no result.
    pub(crate) fn followed(&self, number: u64) -> Option<&FollowedCommand> {
        self.followed
            .iter()
            .find(|command| command.number == number)
    }

    /// Starts following the commands that the last event has started.
    fn follow_pending(&mut self, reporter: &Reporter<'_>) {
        for client in manual_clients(reporter.world) {
            for request in client.in_flight() {
                if let Invocation::Command(command) = &request.invocation
                    && let Some(record) = reporter.find(client.id(), command.sequence())
                    && record.invoked.event == reporter.world.event().number
                {
                    self.followed.push(FollowedCommand::new(record.number));
                }
            }
        }

        let has_ended = |command: &FollowedCommand| {
            let record = reporter.history.get(command.number);
            record.is_none_or(|record| record.ended().is_some())
        };
        if self.followed.len() > MAX_FOLLOWED
            && let Some(oldest) = self.followed.iter().position(has_ended)
        {
            self.followed.remove(oldest);
        }
    }

    /// Reports what has become of the commands that have ended without a result.
    fn observe_fates(&mut self, reporter: &mut Reporter<'_>) {
        self.followed.retain_mut(|command| {
            // A command that the history has evicted cannot be followed either.
            let record = reporter.history.get(command.number);
            let Some(record) = record.filter(|record| record.returned().is_none()) else {
                return false;
            };

            if let Some(stage) = command.observe(reporter.world, record) {
                reporter.report(record, stage);
            }
            true
        });
    }

    /// Reports each duplicate when the first server skips it.
    fn observe_duplicates(&mut self, reporter: &mut Reporter<'_>) {
        for (entry, command) in skipped_in_last_event(reporter.world) {
            if entry > self.last_skipped
                && let Some(record) = reporter.find(command.client(), command.sequence())
                && is_applied(reporter.world, record)
            {
                reporter.report(record, RequestStage::DuplicateSkipped);
            }
            self.last_skipped = self.last_skipped.max(entry);
        }
    }

    /// Reports the requests that have just begun to wait at a leader without a quorum.
    fn observe_stalls(&mut self, reporter: &mut Reporter<'_>) {
        let world = reporter.world;
        let mut stalled = Vec::new();

        for client in manual_clients(world) {
            for request in client.in_flight() {
                let sequence = request.invocation.sequence();
                if let Some(host) = world.host(request.target)
                    && host.is_running()
                    && host.is_leader()
                    && host.is_serving(client.id(), sequence)
                    && !QuorumAnalysis::new(world).has_quorum(host)
                    && let Some(record) = reporter.find(client.id(), sequence)
                {
                    stalled.push(record.number);
                    if !self.stalled.contains(&record.number) {
                        reporter.report(record, RequestStage::NoQuorum(host.id()));
                    }
                }
            }
        }

        self.stalled = stalled;
    }
}

fn manual_clients(world: &World) -> impl Iterator<Item = &Client> {
    world
        .clients()
        .iter()
        .filter(|client| !client.is_generated())
}

/// The last event of a world, and the list to which its stages are added.
struct Reporter<'a> {
    world: &'a World,
    history: &'a History,
    events: &'a mut Vec<SignificantEvent>,
}

impl<'a> Reporter<'a> {
    /// Returns the record of a request, unless it is generated load.
    fn find(&self, client: ClientId, sequence: u64) -> Option<&'a OperationRecord> {
        if !self.world.is_manual_client(client) {
            return None;
        }
        self.history.get_by_sequence(client, sequence)
    }

    fn report(&mut self, record: &OperationRecord, stage: RequestStage) {
        let client = &self.world.clients()[record.client.0 as usize];
        self.events.push(SignificantEvent::Request {
            client: record.client,
            request: record.invocation.clone(),
            stage,
            is_from_user: client.is_user_request(record.invocation.sequence()),
        });
    }

    /// Reports a request that has just been submitted, but could not be sent.
    fn observe_submission(&mut self) {
        if let EventKind::Acted {
            action: Action::Submit { client, .. },
            skipped: None,
            ..
        } = self.world.event().kind
            && let Some(record) =
                self.find(client, self.world.clients()[client.0 as usize].sequence)
            && record.contacted.count() == 0
        {
            self.report(record, RequestStage::Waiting);
        }
    }

    fn observe_response(&mut self) {
        let event = self.world.event();
        if let EventKind::Delivered {
            message,
            packet: Some(Packet::Response(response)),
        } = &event.kind
            && let (Address::Server(server), Address::Client(client)) = (message.from, message.to)
            && let Some(record) = self.find(client, response.sequence)
            && record.ended().is_none_or(|end| end.event == event.number)
        {
            // A retry that a response triggers at once has no `Effect` of its own.
            let retried_at = match event.sent.first().map(|sent| sent.to) {
                Some(Address::Server(to)) if record.ended().is_none() => Some(to),
                _ => None,
            };

            // This response is about one entry, so unless it explains a retry, the fate says more.
            if response.body == ResponseBody::Overwritten && retried_at.is_none() {
                return;
            }
            let stage = response_stage(self.history, record, server, &response.body);
            self.report(record, stage);
            if let Some(to) = retried_at {
                self.report(record, RequestStage::Retried(to));
            }
        }
    }

    fn observe_effects(&mut self) {
        let event = self.world.event();
        for effect in &event.effects {
            let (sequence, stage) = match *effect {
                Effect::Invoked { sequence, to, .. } => (sequence, RequestStage::Sent(to)),
                Effect::Retried { sequence, to, .. } | Effect::Resent { sequence, to, .. } => {
                    (sequence, RequestStage::Retried(to))
                }
                Effect::Abandoned { sequence, .. } => (sequence, RequestStage::Abandoned),
                _ => continue,
            };
            let Some(record) = effect
                .client()
                .and_then(|client| self.find(client, sequence))
            else {
                continue;
            };

            // A refusal that made the client give up, and the fate of a command, are reported
            // instead.
            let has_other_line = matches!(event.kind, EventKind::Delivered { .. })
                || matches!(record.invocation, Invocation::Command(_));
            if stage == RequestStage::Abandoned && has_other_line {
                continue;
            }

            match stage {
                RequestStage::Retried(to) if record.returned().is_some() => {
                    self.report(record, RequestStage::Repeated(to));
                }
                _ => self.report(record, stage),
            }
        }
    }
}

fn response_stage(
    history: &History,
    record: &OperationRecord,
    server: ServerId,
    body: &ResponseBody,
) -> RequestStage {
    match body {
        ResponseBody::Done { outcome, .. } => RequestStage::Completed(outcome.clone()),
        ResponseBody::Value { value, applied } => {
            let result = CommandResult::Value {
                value: value.clone(),
            };
            if misses_a_write(history, record, value.as_deref(), *applied) {
                RequestStage::Stale(result)
            } else {
                RequestStage::Completed(result)
            }
        }
        ResponseBody::NotLeader { .. } => RequestStage::NotLeader(server),
        ResponseBody::Busy => RequestStage::Refused(server),
        ResponseBody::Overwritten => RequestStage::Overwritten(server),
        ResponseBody::Failed => RequestStage::Failed(server),
    }
}

/// Returns whether `read`, which found `value` in the log up to `applied`, is known to have missed
/// a write that had been acknowledged before the read began.
fn misses_a_write(
    history: &History,
    read: &OperationRecord,
    value: Option<&str>,
    applied: Index,
) -> bool {
    let Invocation::Read { key, .. } = &read.invocation else {
        return false;
    };
    let operations = || {
        history
            .pinned()
            .chain(history.records())
            .filter(|record| record.invocation.key() == &**key)
    };

    // Once committed entries are lost, a newer write can have a lower index. So the index counts
    // only for writes that had not been acknowledged when the write that the read saw began.
    let source = operations()
        .filter(|write| value.is_some_and(|value| writes(write, value)))
        .filter(|write| may_have_succeeded_by(write, applied))
        .last();

    operations().any(|write| {
        let (OperationStatus::Completed { at, .. }, Some(effect)) = (&write.status, &write.effect)
        else {
            return false;
        };
        let is_missed = effect.outcome == CommandResult::Done && effect.index > applied;
        let is_superseded = match source {
            Some(source) => *at <= source.invoked,
            // The write that the read saw may have been evicted, and yet be the later one.
            None => value.is_some() && write.number < history.evicted(),
        };
        *at < read.invoked && is_missed && !is_superseded
    })
}

/// Returns whether `operation` asks to set its key to `wanted`.
fn writes(operation: &OperationRecord, wanted: &str) -> bool {
    let Invocation::Command(command) = &operation.invocation else {
        return false;
    };
    match command.kind() {
        CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } => **value == *wanted,
        CommandKind::Get => false,
    }
}

/// Returns whether `write` can have succeeded at an index up to `applied`.
fn may_have_succeeded_by(write: &OperationRecord, applied: Index) -> bool {
    let (outcome, index) = match (&write.status, &write.effect) {
        (OperationStatus::Completed { outcome, index, .. }, _) => (outcome, *index),
        (_, Some(effect)) => (&effect.outcome, effect.index),
        // The history has the effect of only the first entry that was applied at each index.
        (_, None) => return true,
    };
    *outcome == CommandResult::Done && index <= applied
}
