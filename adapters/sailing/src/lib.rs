//! Runs sailing-proto 0.0.0 in the Raftworks simulator.
//!
//! The library submits writes to two stores, and polls them for completions. The adapter flushes
//! those writes to the simulated disk in the background, and reports them once they are durable.

pub mod store;

use std::cell::RefCell;
use std::collections::{BTreeSet, VecDeque};
use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use raftworks_harness::{
    Capabilities, Change, EntryInfo, EntryKind, Input, Io, Membership, MembershipModel,
    MessageInfo, NodeRole, Progress, RaftNode, Setup, Status,
};
use sailing_proto as lib;
use sailing_proto::{Data, Endpoint, Event, Index, LogStore, Message};

use crate::store::{COMMAND_BYTES, Log, Record, Stable};

/// The numbers of entries at which the library takes a snapshot. The last one is its default.
const SNAPSHOT_THRESHOLDS: [usize; 4] = [3, 10, 50, 10_000];

/// Queues what the library does to the state machine.
#[derive(Default)]
struct Machine {
    applied: u64,
    /// A `RefCell`, because the adapter reaches the machine through a shared reference.
    calls: RefCell<Vec<MachineCall>>,
}

enum MachineCall {
    Apply { index: u64, command: u64 },
    Restore { applied: u64 },
}

impl lib::StateMachine for Machine {
    type Command = u64;
    type Response = ();
    type Snapshot = u64;
    type Error = Infallible;

    fn apply(&mut self, index: Index, command: u64) -> Result<(), Infallible> {
        self.applied = index.get();
        self.calls.get_mut().push(MachineCall::Apply {
            index: index.get(),
            command,
        });
        Ok(())
    }

    fn snapshot(&self) -> Result<u64, Infallible> {
        Ok(self.applied)
    }

    fn restore(&mut self, applied: u64) -> Result<(), Infallible> {
        self.applied = applied;
        self.calls.get_mut().push(MachineCall::Restore { applied });
        Ok(())
    }
}

/// One server.
pub struct Sailing {
    raft: Endpoint<u64, Machine>,
    log: Log,
    stable: Stable,
    /// The records of each flush that has not completed, oldest first.
    flushing: VecDeque<Vec<Record>>,
    /// The end of the latest snapshot.
    snapshot: Position,
}

/// Ordered by index first, so that `max` picks the later of two snapshots.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Position {
    index: u64,
    term: u64,
}

impl RaftNode for Sailing {
    type Message = Message<u64>;
    type Record = Record;

    const NAME: &'static str = "sailing-proto";
    const CAPABILITIES: Capabilities = Capabilities {
        persistence: true,
        reads: true,
        snapshots: true,
        transfers: true,
        pre_vote: true,
        check_quorum: true,
        membership: MembershipModel::OnApply,
        joint_changes: true,
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        reports_progress: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> Self {
        let (mut log, mut stable) = store::recover(disk);
        let config = config(setup);
        let now = instant(setup.now_us);
        let machine = Machine::default();
        let raft = match setup.incarnation {
            0 => Endpoint::new(config, now, setup.seed, machine),
            epoch => Endpoint::restart(
                config,
                now,
                setup.seed,
                machine,
                epoch.into(),
                &mut log,
                &mut stable,
            ),
        };

        let mut node = Sailing {
            raft,
            log,
            stable,
            flushing: VecDeque::new(),
            snapshot: Position::default(),
        };
        node.drive(io);
        node
    }

    fn step(&mut self, input: Input<Message<u64>>, io: &mut Io<Self>) {
        let now = instant(io.now_us());
        let Sailing {
            raft,
            log,
            stable,
            flushing,
            ..
        } = self;

        match input {
            Input::Timer => raft.handle_timeout(now, log, stable),
            Input::Message { from, message } => {
                raft.handle_message(now, log, stable, from, message);
            }
            Input::Propose(command) => {
                if raft.propose(now, log, stable, &command).is_err() {
                    io.reject(command);
                }
            }
            Input::Read(read) => {
                let context = Bytes::copy_from_slice(&read.to_le_bytes());
                if raft.read_index(now, log, stable, context).is_err() {
                    io.reject(read);
                }
            }
            Input::TransferLeadership(target) => {
                _ = raft.transfer_leader(now, log, stable, target);
            }
            Input::ChangeMembership(change) => {
                if let Some(change) = conf_change(change, raft.conf_state().voters()) {
                    // The operator retries a change that is refused.
                    _ = raft.propose_conf_change_v2(now, log, stable, change);
                }
            }
            Input::Flushed(_) => {
                for record in flushing.pop_front().expect("a flush is pending") {
                    store::complete(record, log, stable);
                }
            }
            // The library takes snapshots by itself, so `Compact` is ignored. The other inputs
            // belong to capabilities that are not declared.
            _ => {}
        }

        self.drive(io);
    }

    fn status(&self) -> Status {
        let conf = self.raft.conf_state();
        let list = |ids: &BTreeSet<u64>| ids.iter().copied().collect();
        Status {
            term: self.raft.term().get(),
            role: match self.raft.role() {
                lib::Role::Follower => NodeRole::Follower,
                lib::Role::PreCandidate => NodeRole::PreCandidate,
                lib::Role::Candidate => NodeRole::Candidate,
                lib::Role::Leader => NodeRole::Leader,
            },
            voted_for: self.voted_for(),
            leader: self.raft.leader(),
            commit_index: self.raft.commit_index().get(),
            last_index: self.log.last_index().get(),
            snapshot_index: self.snapshot.index,
            snapshot_term: self.snapshot.term,
            membership: Some(Membership {
                voters: list(conf.voters()),
                outgoing_voters: list(conf.voters_outgoing()),
                learners: list(conf.learners()),
            }),
            followers: self.followers(),
            ..Status::default()
        }
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        let entry = self.log.entries.get((index - self.log.base - 1) as usize)?;
        let kind = match entry.kind() {
            lib::EntryKind::Normal => {
                EntryKind::Command(u64::decode_exact(entry.data_bytes()).unwrap())
            }
            lib::EntryKind::ConfChange => EntryKind::Membership(None),
            // A no-op entry, or a change of the read mode, which this adapter never proposes.
            _ => EntryKind::Noop,
        };
        Some(EntryInfo {
            term: entry.term().get(),
            kind,
        })
    }

    fn describe(message: &Message<u64>) -> MessageInfo {
        let term = message.term().get();
        match message {
            Message::RequestVote(request) if request.pre_vote() => MessageInfo::RequestPreVote,
            Message::RequestVote(request) => MessageInfo::RequestVote {
                term,
                last_log_index: request.last_log_index().get(),
                last_log_term: request.last_log_term().get(),
            },
            Message::VoteResponse(reply) if reply.pre_vote() => MessageInfo::RequestPreVoteReply {
                granted: !reply.reject(),
            },
            Message::VoteResponse(reply) => MessageInfo::RequestVoteReply {
                term,
                granted: !reply.reject(),
            },
            Message::AppendEntries(request) => MessageInfo::AppendEntries {
                term,
                prev_log_index: request.prev_log_index().get(),
                prev_log_term: request.prev_log_term().get(),
                entries: request.entries().len() as u64,
                leader_commit: request.leader_commit().get(),
            },
            Message::AppendResponse(reply) => MessageInfo::AppendEntriesReply {
                term,
                success: !reply.reject(),
                match_index: (!reply.reject()).then(|| reply.match_index().get()),
            },
            Message::Heartbeat(_) => MessageInfo::Heartbeat { term },
            Message::HeartbeatResponse(_) => MessageInfo::HeartbeatReply,
            Message::InstallSnapshot(request) => MessageInfo::InstallSnapshot {
                term,
                last_included_index: request.snapshot().last_index().get(),
                last_included_term: request.snapshot().last_term().get(),
            },
            Message::SnapshotResponse(reply) => {
                let index = reply.match_index().get();
                let success = index > 0 && !reply.reject();
                MessageInfo::InstallSnapshotReply {
                    term,
                    match_index: success.then_some(index),
                }
            }
            Message::TimeoutNow(_) => MessageInfo::TimeoutNow,
            Message::ReadIndex(_) => MessageInfo::ReadIndex,
            Message::ReadIndexResponse(_) => MessageInfo::ReadIndexReply,
            _ => MessageInfo::Other,
        }
    }
}

/// Reports.
impl Sailing {
    /// Returns the vote that was last submitted to the store, unless it is from another term.
    fn voted_for(&self) -> Option<u64> {
        let state = self.stable.latest?;
        if state.term() == self.raft.term() {
            state.vote()
        } else {
            None
        }
    }

    fn followers(&self) -> Vec<Progress> {
        let conf = self.raft.conf_state();
        conf.voters()
            .iter()
            .filter(|&&id| id != self.raft.id())
            .filter_map(|&id| {
                let progress = self.raft.peer_progress(&id)?;
                Some(Progress {
                    id,
                    match_index: progress.match_index.get(),
                    next_index: Some(progress.next_index.get()),
                })
            })
            .collect()
    }

    /// Advances `snapshot` to the start of the log, or to a durable snapshot of committed entries.
    ///
    /// If the log catches up while a received snapshot is being written, the library keeps its log,
    /// but still acknowledges the snapshot. The simulator must know that the snapshot is durable.
    fn update_snapshot(&mut self) {
        let base = Position {
            index: self.log.base,
            term: self.log.base_term.get(),
        };
        self.snapshot = self.snapshot.max(base);

        if let Some(meta) = &self.stable.durable_snapshot
            && meta.last_index() <= self.raft.commit_index()
        {
            let durable = Position {
                index: meta.last_index().get(),
                term: meta.last_term().get(),
            };
            self.snapshot = self.snapshot.max(durable);
        }
    }
}

/// Outputs.
impl Sailing {
    /// Lets the library handle its completed writes, and performs the I/O that it asks for.
    fn drive(&mut self, io: &mut Io<Self>) {
        self.handle_completed_writes(instant(io.now_us()));
        self.update_snapshot();

        self.flush_writes(io);
        self.send_messages(io);
        self.apply_committed(io);
        self.answer_reads(io);

        if let Some(deadline) = self.raft.poll_timeout() {
            io.wake_at(deadline.since_origin().as_nanos().div_ceil(1000) as u64);
        }
    }

    fn handle_completed_writes(&mut self, now: lib::Instant) {
        let Sailing {
            raft, log, stable, ..
        } = self;
        while raft.handle_storage(now, log, stable).is_more_pending() {}
        raft.flush_appends(now, log, stable);

        // After a fatal error, the library only goes silent. The panic makes the run fail.
        assert!(!raft.is_poisoned(), "poisoned: {:?}", raft.poison_reason());
    }

    fn flush_writes(&mut self, io: &mut Io<Self>) {
        let records = store::take_writes(&mut self.log, &mut self.stable);
        if records.is_empty() {
            return;
        }

        for record in &records {
            io.write(record.clone());
        }
        // Flushes complete in order, so they need no token.
        io.flush(0);
        self.flushing.push_back(records);
    }

    fn send_messages(&mut self, io: &mut Io<Self>) {
        while let Some(outgoing) = self.raft.poll_message() {
            let (to, message) = outgoing.into_parts();
            io.send(to, message);
        }
    }

    fn apply_committed(&self, io: &mut Io<Self>) {
        for call in self.raft.state_machine().calls.take() {
            match call {
                MachineCall::Apply { index, command } => io.apply(index, Some(command)),
                MachineCall::Restore { applied } => io.restore(applied),
            }
        }
    }

    fn answer_reads(&mut self, io: &mut Io<Self>) {
        while let Some(event) = self.raft.poll_event() {
            if let Event::ReadState(read) = event {
                let number = u64::from_le_bytes(read.context()[..].try_into().unwrap());
                io.read_at(number, read.index().get());
            }
        }
    }
}

fn config(setup: &Setup) -> lib::Config<u64> {
    let timeout = Duration::from_micros(setup.election_timeout_min_us);
    let heartbeat = Duration::from_micros(setup.heartbeat_us);
    let threshold_index = setup.cluster_seed % SNAPSHOT_THRESHOLDS.len() as u64;

    // Unlike `try_new`, this accepts a server that has yet to join the voters.
    lib::Config::try_new_observer(setup.id, setup.voters.clone(), timeout, heartbeat)
        .unwrap()
        .with_pre_vote(setup.pre_vote)
        .with_check_quorum(setup.check_quorum)
        .with_max_size_per_msg(setup.max_entries_per_message * COMMAND_BYTES)
        .with_snapshot_threshold(SNAPSHOT_THRESHOLDS[threshold_index as usize])
}

fn instant(now_us: u64) -> lib::Instant {
    lib::Instant::from_origin(Duration::from_micros(now_us))
}

/// Translates `change` for a cluster with the voters `old`. Returns `None` if it has no steps.
fn conf_change(change: Change, old: &BTreeSet<u64>) -> Option<lib::ConfChangeV2<u64>> {
    let add = |&id| lib::ConfChangeSingle::new(lib::ConfChangeType::AddNode, id);
    let remove = |&id| lib::ConfChangeSingle::new(lib::ConfChangeType::RemoveNode, id);
    let changes: Vec<_> = match change {
        Change::AddVoter(id) => vec![add(&id)],
        Change::Remove(id) => vec![remove(&id)],
        Change::Replace { voters, .. } => {
            let new = BTreeSet::from_iter(voters);
            let added = new.difference(old).map(add);
            added.chain(old.difference(&new).map(remove)).collect()
        }
        Change::AddLearner(_) => unreachable!("`learners` is not declared"),
    };

    // An empty change would mean leaving a joint configuration.
    if changes.is_empty() {
        return None;
    }
    let transition = lib::ConfChangeTransition::Auto;
    Some(lib::ConfChangeV2::new(transition, changes, Bytes::new()))
}
