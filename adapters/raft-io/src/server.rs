//! Drives elections, replication and snapshots, which work alike in all releases since 0.5.0.

use raft_io::{Action, Error, Event, Message, RaftConfig, RaftLog, Role};
use raftworks_harness::{Input, Io, MessageInfo, NodeRole, Setup, Status};

use crate::RaftIo;
use crate::storage::{DiskLog, decode, encode};

/// The number of ticks into which the shortest election timeout is divided, at least.
const MIN_ELECTION_TICKS: u64 = 5;

/// A raft-io node and its clock, which counts ticks.
pub(crate) struct Server {
    pub(crate) node: raft_io::RaftNode<DiskLog>,
    tick_us: u64,
    max_election_ticks: u32,
}

impl Server {
    pub(crate) fn start(setup: &Setup, log: DiskLog, io: &mut Io<RaftIo>) -> Server {
        let tick_us = setup
            .heartbeat_us
            .min(setup.election_timeout_min_us / MIN_ELECTION_TICKS)
            .max(1);
        let ticks = |time_us: u64| time_us.div_ceil(tick_us) as u32;
        let max_election_ticks = ticks(setup.election_timeout_max_us);
        let config = RaftConfig::new(setup.id, setup.voters.iter().copied())
            .with_election_timeout(ticks(setup.election_timeout_min_us), max_election_ticks)
            .with_heartbeat_interval((setup.heartbeat_us / tick_us) as u32)
            .with_max_batch(setup.max_entries_per_message as usize)
            .with_seed(setup.seed);

        // Real servers do not tick in unison.
        let phase_us = io.random(1..=tick_us);
        io.wake_after(phase_us);

        Server {
            node: raft_io::RaftNode::with_log(config, log),
            tick_us,
            max_election_ticks,
        }
    }

    /// Handles `input`, and returns the actions to [`perform`].
    pub(crate) fn step(&mut self, input: Input<Message>, io: &mut Io<RaftIo>) -> Vec<Action> {
        match input {
            Input::Timer => {
                io.wake_after(self.tick_us);
                self.handle(Event::Tick, None, io)
            }
            Input::ElectionTimeout => self.tick_until_timeout(io),
            Input::Message { message, .. } => self.handle(Event::Message(message), None, io),
            Input::Propose(command) => {
                self.handle(Event::Propose(encode(command)), Some(command), io)
            }
            Input::Compact => {
                let index = io.applied();
                let data = encode(index);
                self.handle(Event::Snapshot { index, data }, None, io)
            }
            // The current release's `lib.rs` handles reads, transfers and membership changes.
            _ => Vec::new(),
        }
    }

    /// Passes `event` to the library. If it refuses the event, rejects the client's `request`.
    pub(crate) fn handle(
        &mut self,
        event: Event,
        request: Option<u64>,
        io: &mut Io<RaftIo>,
    ) -> Vec<Action> {
        let result = self.node.step(event);
        self.node.log().submit(io);

        match result {
            Ok(actions) => actions,
            Err(error @ Error::Storage { .. }) => panic!("{error}"),
            Err(_) => {
                if let Some(request) = request {
                    io.reject(request);
                }
                Vec::new()
            }
        }
    }

    /// Runs the clock forward until the node acts. The library has no call to start an election.
    fn tick_until_timeout(&mut self, io: &mut Io<RaftIo>) -> Vec<Action> {
        for _ in 0..self.max_election_ticks {
            let actions = self.handle(Event::Tick, None, io);
            if !actions.is_empty() {
                return actions;
            }
        }
        Vec::new()
    }

    pub(crate) fn status(&self) -> Status {
        let node = &self.node;
        let log = node.log();
        Status {
            term: node.term(),
            role: match node.role() {
                Role::Follower => NodeRole::Follower,
                Role::Candidate => NodeRole::Candidate,
                Role::Leader => NodeRole::Leader,
            },
            voted_for: log.hard_state().voted_for,
            leader: node.leader(),
            commit_index: node.commit_index(),
            last_index: log.last_index(),
            snapshot_index: log.snapshot_index(),
            snapshot_term: log.term_at(log.snapshot_index()).unwrap_or(0),
            ..Status::default()
        }
    }
}

/// Ignores actions other than these three, so a caller that needs one must handle it first.
pub(crate) fn perform(action: Action, io: &mut Io<RaftIo>) {
    match action {
        Action::Send { to, message } => io.send(to, message),
        Action::Apply { index, command, .. } => io.apply(index, Some(decode(&command))),
        Action::RestoreSnapshot { data, .. } => io.restore(decode(&data)),
        _ => {}
    }
}

/// Knows only the messages of release 0.5.0, so a caller must describe newer ones itself.
pub(crate) fn describe(message: &Message) -> MessageInfo {
    let term = message.term();
    match message {
        Message::RequestVote(request) => MessageInfo::RequestVote {
            term,
            last_log_index: request.last_log_index,
            last_log_term: request.last_log_term,
        },
        Message::RequestVoteReply(reply) => MessageInfo::RequestVoteReply {
            term,
            granted: reply.vote_granted,
        },
        Message::AppendEntries(request) => MessageInfo::AppendEntries {
            term,
            prev_log_index: request.prev_log_index,
            prev_log_term: request.prev_log_term,
            entries: request.entries.len() as u64,
            leader_commit: request.leader_commit,
        },
        Message::AppendEntriesReply(reply) => MessageInfo::AppendEntriesReply {
            term,
            success: reply.success,
            match_index: reply.success.then_some(reply.match_index),
        },
        Message::InstallSnapshot(request) => MessageInfo::InstallSnapshot {
            term,
            last_included_index: request.snapshot.index,
            last_included_term: request.snapshot.term,
        },
        Message::InstallSnapshotReply(reply) => MessageInfo::InstallSnapshotReply {
            term,
            match_index: Some(reply.last_index),
        },
        _ => MessageInfo::Other,
    }
}
