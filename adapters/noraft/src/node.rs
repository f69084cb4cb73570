//! Passes the simulator's inputs to noraft and performs its actions.
//!
//! The adapter serves reads itself. A leader tags a heartbeat with the number of the read, and each
//! follower repeats the tag in its reply. Replies from a quorum confirm the leadership (§8).

use std::collections::{BTreeMap, BTreeSet};

use noraft::{
    ClusterConfig, CommitStatus, LogEntries, LogEntry, LogPosition, Message, Node, NodeId,
};
use raftworks_harness::{
    Capabilities, Change, EntryInfo, EntryKind, Input, Io, MembershipModel, MessageInfo, RaftNode,
    Setup, Status,
};

use crate::storage::{self, Commands, Record, Snapshot};
use crate::{release, report};

/// One noraft server.
pub struct NoRaft {
    node: Node,
    setup: Setup,
    commands: Commands,
    /// The commands that were proposed here, and whose outcome the library has not reported yet.
    proposals: Vec<(LogPosition, u64)>,
    /// The servers that have confirmed this leader since each pending read arrived.
    reads: BTreeMap<u64, BTreeSet<NodeId>>,
}

/// A noraft message, with the data that the library leaves to the application.
#[derive(Clone, Debug)]
pub struct Envelope {
    message: Message,
    commands: Commands,
    snapshot: Option<Snapshot>,
    /// The read that this heartbeat, or this reply to it, confirms.
    read: Option<u64>,
}

impl RaftNode for NoRaft {
    type Message = Envelope;
    type Record = Record;

    const NAME: &'static str = concat!("noraft ", env!("CARGO_PKG_VERSION"));
    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        reports_progress: release::REPORTS_PROGRESS,
        persistence: true,
        forced_elections: true,
        reads: true,
        snapshots: true,
        membership: MembershipModel::OnAppend,
        learners: true,
        joint_changes: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> Self {
        let (node, commands) = storage::recover(setup, disk);
        io.restore(node.log().snapshot_position().index.get());

        let mut server = NoRaft {
            node,
            setup: setup.clone(),
            commands,
            proposals: Vec::new(),
            reads: BTreeMap::new(),
        };
        server.perform_actions(None, io);
        server
    }

    fn step(&mut self, input: Input<Envelope>, io: &mut Io<Self>) {
        let read = self.handle_input(input, io);
        self.perform_actions(read, io);
        self.apply_committed(io);
        self.acknowledge_committed(io);
        self.answer_reads(io);
    }

    fn status(&self) -> Status {
        report::status(&self.node)
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        let log = self.node.log().entries();
        let index = index.into();
        let term = log.get_term(index)?;
        let kind = match log.get_entry(index)? {
            LogEntry::Term(_) => EntryKind::Noop,
            LogEntry::Command => EntryKind::Command(self.commands[&LogPosition { term, index }]),
            LogEntry::ClusterConfig(config) => {
                EntryKind::Membership(Some(Box::new(report::membership(&config))))
            }
        };
        Some(EntryInfo {
            term: term.get(),
            kind,
        })
    }

    fn describe(envelope: &Envelope) -> MessageInfo {
        match &envelope.snapshot {
            Some(snapshot) => MessageInfo::InstallSnapshot {
                term: envelope.message.term().get(),
                last_included_index: snapshot.last.index.get(),
                last_included_term: snapshot.last.term.get(),
            },
            None => report::describe(&envelope.message),
        }
    }
}

/// Inputs.
impl NoRaft {
    /// Returns the read with which the resulting messages must be tagged, if any.
    fn handle_input(&mut self, input: Input<Envelope>, io: &mut Io<Self>) -> Option<u64> {
        let is_leader = self.node.role().is_leader();
        match input {
            Input::Timer | Input::ElectionTimeout => self.node.handle_election_timeout(),
            Input::Message { message, .. } => return self.receive(message, io),
            Input::Propose(request) | Input::Read(request) if !is_leader => io.reject(request),
            Input::Propose(command) => {
                let position = self.node.propose_command();
                self.commands.insert(position, command);
                self.proposals.push((position, command));
            }
            Input::Read(request) => {
                self.node.heartbeat();
                self.reads.insert(request, [self.node.id()].into());
                return Some(request);
            }
            Input::ChangeMembership(change) => self.change_membership(change),
            Input::Compact => self.compact(io),
            // The other inputs belong to features that this adapter does not use.
            _ => {}
        }
        None
    }

    /// Handles a message. Returns the read with which the reply must be tagged.
    fn receive(&mut self, envelope: Envelope, io: &mut Io<Self>) -> Option<u64> {
        let message = &envelope.message;
        self.commands.extend(envelope.commands);
        release::handle_message(&mut self.node, message);
        if message.term() != self.node.current_term() {
            return None;
        }

        if let Some(snapshot) = envelope.snapshot
            && snapshot.last.index.get() > io.applied()
        {
            self.install(snapshot, io);
        }

        // A tagged reply confirms a read that is pending here. A tagged call needs a tagged reply.
        let read = envelope.read?;
        if let Some(confirmed_by) = self.reads.get_mut(&read) {
            confirmed_by.insert(message.from());
        }
        matches!(message, Message::AppendEntriesCall { .. }).then_some(read)
    }

    fn compact(&mut self, io: &mut Io<Self>) {
        let log = self.node.log();
        if let Some((last, config)) = log.get_position_and_config(io.applied().into()) {
            let config = config.clone();
            self.install(Snapshot { last, config }, io);
        }
    }

    /// Replaces the log up to the end of `snapshot`, and the state machine if that is older.
    fn install(&mut self, snapshot: Snapshot, io: &mut Io<Self>) {
        let last = snapshot.last;
        if !self
            .node
            .handle_snapshot_installed(last, snapshot.config.clone())
        {
            return;
        }

        // The term on the disk must never be older than the snapshot's.
        io.write(self.vote_record());
        io.write(Record::Snapshot(snapshot));
        io.sync();

        if last.index.get() > io.applied() {
            io.restore(last.index.get());
        }
    }

    /// Proposes a change. noraft changes voters only by joint consensus, and cannot demote one.
    fn change_membership(&mut self, change: Change) {
        let mut config = self.node.config().clone();
        let mut voters = config.voters.clone();
        match change {
            Change::AddVoter(id) => voters.extend([NodeId::new(id)]),
            Change::AddLearner(id) => config.non_voters.extend([NodeId::new(id)]),
            Change::Remove(id) => {
                voters.remove(&id.into());
                config.non_voters.remove(&id.into());
            }
            Change::Replace {
                voters: new,
                learners,
            } => {
                voters = new.into_iter().map(NodeId::new).collect();
                config.non_voters = learners.into_iter().map(NodeId::new).collect();
            }
        }

        // Setting `new_voters` starts joint consensus, which only a change of voters needs.
        if voters != config.voters {
            config.non_voters.retain(|id| !voters.contains(id));
            config.new_voters = voters;
        }
        self.node.propose_config(config);
    }
}

/// Outputs.
impl NoRaft {
    /// Performs the library's pending actions. Writes are durable before any message is sent.
    fn perform_actions(&mut self, read: Option<u64>, io: &mut Io<Self>) {
        let actions = std::mem::take(self.node.actions_mut());

        let saves_vote = actions.save_current_term || actions.save_voted_for;
        if saves_vote {
            io.write(self.vote_record());
        }
        if let Some(entries) = &actions.append_log_entries {
            io.write(Record::Append(entries.clone(), self.commands_of(entries)));
        }
        if saves_vote || actions.append_log_entries.is_some() {
            io.sync();
        }

        if actions.set_election_timeout {
            self.reset_timer(io);
        }

        if let Some(message) = actions.broadcast_message {
            let envelope = self.envelope(message, read);
            for peer in self.node.peers() {
                io.send(peer.get(), envelope.clone());
            }
        }
        for (peer, message) in actions.send_messages {
            io.send(peer.get(), self.envelope(message, read));
        }
        for peer in actions.install_snapshots {
            io.send(peer.get(), self.snapshot_envelope());
        }
    }

    fn reset_timer(&self, io: &mut Io<Self>) {
        // noraft has a single timer, on which a leader sends its heartbeats.
        let timeout_us = if self.node.role().is_leader() {
            self.setup.heartbeat_us
        } else {
            io.random_election_timeout_us()
        };
        io.wake_after(timeout_us);
    }

    fn apply_committed(&self, io: &mut Io<Self>) {
        for index in io.applied() + 1..=self.node.commit_index().get() {
            match self.entry(index).expect("the entry is committed").kind {
                EntryKind::Command(command) => io.apply(index, Some(command)),
                _ => io.apply(index, None),
            }
        }
    }

    /// Reports the proposals that have succeeded, according to [`Node::get_commit_status`].
    fn acknowledge_committed(&mut self, io: &mut Io<Self>) {
        self.proposals.retain(|&(position, command)| {
            let status = self.node.get_commit_status(position);
            if status == CommitStatus::Committed {
                io.acknowledge(command);
            }
            status == CommitStatus::InProgress
        });
    }

    /// Answers the reads that a quorum has confirmed, as [`Node::heartbeat`] describes.
    fn answer_reads(&mut self, io: &mut Io<Self>) {
        let node = &self.node;
        // A new leader's commit index may be stale, but its log has every committed entry (§8).
        let read_index = node.log().last_position().index.get();

        self.reads.retain(|&read, confirmed_by| {
            if !node.role().is_leader() {
                io.reject(read);
                return false;
            }
            let is_confirmed = is_quorum(node.config(), confirmed_by);
            if is_confirmed {
                io.read_at(read, read_index);
            }
            !is_confirmed
        });
    }

    /// Cuts an append down to `max_entries_per_message`, and attaches its entries' commands.
    fn envelope(&self, mut message: Message, read: Option<u64>) -> Envelope {
        let mut commands = Commands::new();
        if let Message::AppendEntriesCall { entries, .. } = &mut message {
            entries.truncate(self.setup.max_entries_per_message as usize);
            commands = self.commands_of(entries);
        }
        Envelope {
            message,
            commands,
            snapshot: None,
            read,
        }
    }

    /// Wraps the snapshot in an empty append, from which the follower first learns the term.
    fn snapshot_envelope(&self) -> Envelope {
        let log = self.node.log();
        let last = log.snapshot_position();
        let config = log.snapshot_config().clone();

        let message = Message::AppendEntriesCall {
            from: self.node.id(),
            term: self.node.current_term(),
            commit_index: self.node.commit_index(),
            entries: LogEntries::new(last),
        };
        Envelope {
            snapshot: Some(Snapshot { last, config }),
            ..self.envelope(message, None)
        }
    }

    fn vote_record(&self) -> Record {
        Record::Vote(self.node.current_term(), self.node.voted_for())
    }

    /// Skips no-op and configuration entries, which have no command.
    fn commands_of(&self, entries: &LogEntries) -> Commands {
        entries
            .iter_with_positions()
            .filter_map(|(position, _)| Some((position, *self.commands.get(&position)?)))
            .collect()
    }
}

/// Returns whether `servers` are a majority of the voters, and in a joint configuration also of the
/// new voters (§6).
fn is_quorum(config: &ClusterConfig, servers: &BTreeSet<NodeId>) -> bool {
    // `new_voters` is empty unless the configuration is joint.
    let has_majority = |voters: &BTreeSet<NodeId>| {
        voters.is_empty() || voters.intersection(servers).count() > voters.len() / 2
    };
    has_majority(&config.voters) && has_majority(&config.new_voters)
}
