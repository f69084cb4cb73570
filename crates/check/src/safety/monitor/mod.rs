//! A monitor that compares each input and output of one server with what the Raft library
//! documents (properties I25 to I29).
//!
//! Most bugs cause damage only after a rare coincidence, such as a crash at the right moment. The
//! monitor reports the first wrong step instead. It considers only the inputs that the
//! server received and the server's own clock, so its checks hold under network, disk and clock
//! faults, and however many inputs precede a poll.
//!
//! To add a check, add a [`Promise`] and call [`Monitor::check`].

mod cluster;
mod elections;
mod follower;
mod input;
mod leader;
mod reads;
mod snapshots;
mod storage;

use raftworks_core::{
    Body, Config, Index, Leave, Message, Output, Position, Role, ServerId, Term, Time,
};
use raftworks_sim::host::{CoreNode, NodeInput, NodeReply};
use raftworks_sim::{Command, Disk};

use self::elections::Elections;
use self::follower::Responses;
use self::input::{Input, Received, Rpc};
use self::leader::Leadership;
use self::reads::Reads;
use self::snapshots::Snapshots;
use self::storage::Storage;
use super::quorum::QuorumConfig;
use super::{Promise, Property};

/// The properties that consist of promises. Their ordinals must be consecutive, because
/// [`Monitor::check`] turns an ordinal into a position in this list.
pub(super) const MONITORED: [Property; 5] = [
    Property::ElectionRules,
    Property::ReplicationRules,
    Property::ReadRules,
    Property::StorageRules,
    Property::TimersAndLimits,
];

/// The part of a server's visible state that only an input can change.
#[derive(Clone, Copy, Debug)]
struct State {
    term: Term,
    vote: Option<ServerId>,
    role: Role,
    leader: Option<ServerId>,
    commit: Index,
    /// The last index that has been compacted out of the log.
    base: Index,
    last: Position,
    configuration: Index,
    /// Whether the configuration is joint and ends as soon as it is committed.
    leaves_joint: bool,
    may_campaign: bool,
    /// Deadline of the election timer or, on a leader, of the heartbeat timer.
    timer: Option<Time>,
    /// The target of a leadership transfer in progress.
    transfer: Option<ServerId>,
    /// End of the leader's lease, which may be in the past.
    lease: Option<Time>,
    /// Number of pending reads.
    reads: usize,
}

impl State {
    fn of(node: &CoreNode) -> State {
        let configuration = node.configuration();
        State {
            term: node.term(),
            vote: node.voted_for(),
            role: node.role(),
            leader: node.leader(),
            commit: node.commit_index(),
            base: node.log().base().index,
            last: node.log().last(),
            configuration: node.configuration_index(),
            leaves_joint: configuration.is_joint() && configuration.leave() == Leave::Automatic,
            may_campaign: node.may_campaign(),
            timer: node.timer(),
            transfer: node.transfer_target(),
            lease: node.lease_until(),
            reads: node.pending_reads(),
        }
    }

    fn leads(&self) -> bool {
        self.role == Role::Leader
    }
}

/// One input, with the server's state before and after it.
struct Step<'a> {
    node: &'a CoreNode,
    input: Input,
    reply: &'a NodeReply,
    before: State,
    after: State,
    quorums_before: QuorumConfig,
}

impl Step<'_> {
    fn accepted(&self) -> bool {
        *self.reply == NodeReply::Accepted
    }

    /// Returns the received message, unless it is from an earlier term.
    fn current_message(&self) -> Option<&Received> {
        match &self.input {
            Input::Message(message) if message.term >= self.before.term => Some(message),
            _ => None,
        }
    }

    /// Returns the sender, if the input is a request from the current leader.
    fn leader_contact(&self) -> Option<ServerId> {
        let message = self.current_message()?;
        matches!(message.rpc, Rpc::Append(_) | Rpc::Chunk(_)).then_some(message.from)
    }

    /// Returns whether the server was the leader and is still in that term.
    fn led_this_term(&self) -> bool {
        self.before.leads() && self.before.term == self.after.term
    }

    /// Returns whether the input fires the election or heartbeat timer.
    fn timer_fires(&self, now: Time) -> bool {
        match self.input {
            Input::Timer => self.before.timer.is_some_and(|at| at <= now),
            Input::TimeOut => self.accepted(),
            _ => false,
        }
    }
}

/// The record of one server's inputs and outputs since it started.
#[derive(Clone, Debug)]
pub(crate) struct Monitor {
    config: Config,
    /// The latest time that was passed to the server.
    now: Time,
    state: State,
    /// The latest input. The server consumes it, so `before_input` keeps this summary for the
    /// `after_input` call that must follow.
    input: Input,
    /// The quorums of the server's configuration. Not kept current for a follower.
    quorums: QuorumConfig,
    elections: Elections,
    responses: Responses,
    leadership: Leadership,
    reads: Reads,
    snapshots: Snapshots,
    storage: Storage,
    broken: Vec<Promise>,
    /// Number of passed checks since the last `end_event`, for each of [`MONITORED`].
    checks: [u32; MONITORED.len()],
}

impl Monitor {
    /// Starts monitoring a node that has just started from `disk`, at `now` on its own clock.
    pub(crate) fn new(node: &CoreNode, disk: &Disk, now: Time) -> Monitor {
        let mut monitor = Monitor {
            config: node.config().clone(),
            now,
            state: State::of(node),
            input: Input::Other,
            quorums: QuorumConfig::new(node.configuration_index(), node.configuration()),
            elections: Elections::new(node, now),
            responses: Responses::default(),
            leadership: Leadership::default(),
            reads: Reads::default(),
            snapshots: Snapshots::new(node),
            storage: Storage::new(disk),
            broken: Vec::new(),
            checks: [0; MONITORED.len()],
        };
        monitor.check_recovery(node, disk);
        monitor
    }

    /// Like [`Monitor::new`], for a node that replaces the one monitored so far.
    pub(crate) fn restart(&mut self, node: &CoreNode, disk: &Disk, now: Time) {
        let old = std::mem::replace(self, Monitor::new(node, disk, now));
        self.reads = old.reads.after_restart(node.term());

        // A restart does not excuse the earlier breaches.
        for promise in old.broken {
            self.check(promise, false);
        }
    }

    /// Records the parts of `input` that [`Monitor::after_input`] needs.
    #[inline]
    pub(crate) fn before_input(&mut self, node: &CoreNode, input: &NodeInput) {
        match input {
            NodeInput::SetConfig(config) => self.set_config(config),
            NodeInput::ApplyUpTo(limit) => self.storage.apply_limit = *limit,
            _ => {}
        }
        self.input = Input::of(node, input);
    }

    /// Checks the effect of the input that was last passed to [`Monitor::before_input`]. The node
    /// handled it at `now` on its own clock.
    pub(crate) fn after_input(&mut self, node: &CoreNode, now: Time, reply: &NodeReply) {
        let mut input = self.input;
        if let Input::Message(message) = &input {
            let rejected = *reply == NodeReply::Ignored;
            self.check_rejection(message, rejected);
            // A rejected message must leave the server as it was.
            if rejected {
                input = Input::Other;
            }
        }

        // These inputs do not tell the server the time.
        if !matches!(input, Input::Other | Input::Compact(_)) {
            self.now = self.now.max(now);
        }

        let after = State::of(node);
        let before = std::mem::replace(&mut self.state, after);
        let step = Step {
            node,
            input,
            reply,
            before,
            after,
            quorums_before: self.quorums,
        };

        self.update_quorums(&step);

        // The order matters: reads and commits depend on the acknowledgment in this input.
        self.check_storage(&step);
        self.check_log(&step);
        self.check_elections(&step);
        self.record_acknowledgment(&step);
        self.check_reads(&step);
        self.check_leadership(&step);
        self.check(Promise::Durable, node.stable_index() == self.storage.stable);
    }

    #[inline]
    fn update_quorums(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let has_changed = before.term != after.term
            || before.role != after.role
            || before.configuration != after.configuration;

        // Followers count no quorums, so skip the work for them. The exception is a leader that has
        // just stepped down, whose last commit is still to be checked.
        let stepped_down = before.leads() && !after.leads();
        if stepped_down || (after.role != Role::Follower && has_changed) {
            self.quorums = QuorumConfig::new(after.configuration, step.node.configuration());
        }
    }

    /// Checks that the server rejects messages from locked-out servers, and oversized snapshots.
    fn check_rejection(&mut self, message: &Received, rejected: bool) {
        self.check(Promise::Membership, rejected || !message.locked_out);
        if let Rpc::Chunk(chunk) = message.rpc
            && !message.locked_out
            && !self.state.leads()
        {
            let too_large = chunk.snapshot.size_bytes > self.config.max_snapshot_bytes;
            self.check(Promise::Admission, rejected == too_large);
        }
    }

    /// Checks an output or, given `None`, that the node has left nothing undone.
    #[inline]
    pub(crate) fn after_poll(&mut self, node: &CoreNode, output: Option<&Output<Command>>) {
        match output {
            Some(Output::Send(message) | Output::SendSnapshot { message, .. }) => {
                self.check_sent(node, message);
            }
            Some(Output::Write(write)) => self.check_write(write),
            Some(Output::Apply { last, .. }) => self.check_applied(node, *last),
            Some(Output::Restore(snapshot)) => self.check_applied(node, snapshot.last.index),
            Some(Output::Read { read, index }) => self.check_read_served(node, *read, *index),
            Some(Output::ReadRefused { read, reason }) => self.check_read_refused(*read, *reason),
            None => {
                self.check_all_written(node);
                self.check_all_answered();
                self.check_all_sent();
                self.check_read_timeouts(node);
                self.snapshots.on_idle();
            }
        }
    }

    fn check_sent(&mut self, node: &CoreNode, message: &Message<Command>) {
        match message.body {
            Body::RequestVote { .. } | Body::RequestPreVote { .. } => {
                self.check_vote_request(message);
            }
            Body::AppendEntries { .. } | Body::InstallSnapshot { .. } | Body::TimeoutNow => {
                self.check_leader_request(node, message);
            }
            Body::ReadIndex { read } => self.check_read_forwarded(read),
            Body::ReadIndexReply { read, index } => self.check_read_index(message.to, read, index),
            // The rest are responses to vote requests, `AppendEntries` and `InstallSnapshot`.
            _ => self.check_response(message),
        }
    }

    /// Counts a check of `promise`, and records a breach unless it `holds`.
    #[inline]
    pub(super) fn check(&mut self, promise: Promise, holds: bool) {
        let checks = &mut self.checks[promise.property().ordinal() - MONITORED[0].ordinal()];
        *checks = checks.wrapping_add(u32::from(holds));
        if !holds {
            self.record_breach(promise);
        }
    }

    #[cold]
    fn record_breach(&mut self, promise: Promise) {
        if !self.broken.contains(&promise) {
            self.broken.push(promise);
        }
    }

    /// Returns the promises that the server has broken, in order.
    pub(super) fn broken(&self) -> &[Promise] {
        &self.broken
    }

    /// Ends a step and returns the number of its passed checks for each of [`MONITORED`].
    pub(super) fn end_event(&mut self) -> [u32; MONITORED.len()] {
        self.leadership.just_elected = false;
        std::mem::take(&mut self.checks)
    }
}

#[cfg(test)]
mod tests;
