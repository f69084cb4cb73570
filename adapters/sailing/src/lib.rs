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

use crate::store::{Log, Record, Stable};

/// The numbers of entries at which the library takes a snapshot. The last one is its default.
const SNAPSHOT_THRESHOLDS: [usize; 4] = [3, 10, 50, 10_000];

/// Queues what the library does to the state machine.
#[derive(Default)]
struct Machine {
    applied: u64,
    /// Each index with its command, or with `None` for a restored snapshot.
    calls: RefCell<Vec<(u64, Option<u64>)>>,
}

impl lib::StateMachine for Machine {
    type Command = u64;
    type Response = ();
    type Snapshot = u64;
    type Error = Infallible;
    fn apply(&mut self, index: Index, command: u64) -> Result<(), Infallible> {
        self.applied = index.get();
        self.calls.get_mut().push((index.get(), Some(command)));
        Ok(())
    }
    fn snapshot(&self) -> Result<u64, Infallible> {
        Ok(self.applied)
    }
    fn restore(&mut self, applied: u64) -> Result<(), Infallible> {
        self.applied = applied;
        self.calls.get_mut().push((applied, None));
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
    /// The index and term of the latest snapshot.
    snapshot: (u64, u64),
}

fn instant(now_us: u64) -> lib::Instant {
    lib::Instant::from_origin(Duration::from_micros(now_us))
}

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
        let (timeout, heartbeat) = (
            Duration::from_micros(setup.election_timeout_min_us),
            Duration::from_micros(setup.heartbeat_us),
        );
        let config =
            lib::Config::try_new_observer(setup.id, setup.voters.clone(), timeout, heartbeat)
                .unwrap()
                .with_pre_vote(setup.pre_vote)
                .with_check_quorum(setup.check_quorum)
                .with_max_size_per_msg(setup.max_entries_per_message * 8)
                .with_snapshot_threshold(SNAPSHOT_THRESHOLDS[(setup.cluster_seed % 4) as usize]);
        let (now, machine) = (instant(setup.now_us), Machine::default());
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
            snapshot: (0, 0),
        };
        node.drive(io);
        node
    }

    fn step(&mut self, input: Input<Message<u64>>, io: &mut Io<Self>) {
        let (now, raft, log, stable) = (
            instant(io.now_us()),
            &mut self.raft,
            &mut self.log,
            &mut self.stable,
        );
        match input {
            Input::Timer => raft.handle_timeout(now, log, stable),
            Input::Message { from, message } => {
                raft.handle_message(now, log, stable, from, message)
            }
            Input::Propose(command) => {
                if raft.propose(now, log, stable, &command).is_err() {
                    io.reject(command);
                }
            }
            Input::Read(read) => {
                if raft
                    .read_index(
                        now,
                        log,
                        stable,
                        Bytes::copy_from_slice(&read.to_le_bytes()),
                    )
                    .is_err()
                {
                    io.reject(read);
                }
            }
            Input::TransferLeadership(target) => {
                drop(raft.transfer_leader(now, log, stable, target))
            }
            Input::ChangeMembership(change) => {
                if let Some(change) = conf_change(change, raft.conf_state().voters()) {
                    // The operator retries a change that is refused.
                    _ = raft.propose_conf_change_v2(now, log, stable, change);
                }
            }
            Input::Flushed(_) => {
                for record in self.flushing.pop_front().expect("a flush is pending") {
                    store::complete(record, log, stable);
                }
            }
            _ => {}
        }
        self.drive(io);
    }

    fn status(&self) -> Status {
        let conf = self.raft.conf_state();
        let peers = conf.voters().iter().filter(|&&id| id != self.raft.id());
        let followers = peers.filter_map(|&id| {
            let progress = self.raft.peer_progress(&id)?;
            Some(Progress {
                id,
                match_index: progress.match_index.get(),
                next_index: Some(progress.next_index.get()),
            })
        });
        let list = |ids: &BTreeSet<u64>| ids.iter().copied().collect();
        let (snapshot_index, snapshot_term) = self.snapshot;
        Status {
            term: self.raft.term().get(),
            role: match self.raft.role() {
                lib::Role::Follower => NodeRole::Follower,
                lib::Role::PreCandidate => NodeRole::PreCandidate,
                lib::Role::Candidate => NodeRole::Candidate,
                lib::Role::Leader => NodeRole::Leader,
            },
            voted_for: self
                .stable
                .latest
                .filter(|state| state.term() == self.raft.term())
                .and_then(|state| state.vote()),
            leader: self.raft.leader(),
            commit_index: self.raft.commit_index().get(),
            last_index: self.log.last_index().get(),
            snapshot_index,
            snapshot_term,
            membership: Some(Membership {
                voters: list(conf.voters()),
                outgoing_voters: list(conf.voters_outgoing()),
                learners: list(conf.learners()),
            }),
            followers: followers.collect(),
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
            Message::SnapshotResponse(reply) => MessageInfo::InstallSnapshotReply {
                term,
                match_index: Some(reply.match_index().get())
                    .filter(|&index| index > 0 && !reply.reject()),
            },
            Message::TimeoutNow(_) => MessageInfo::TimeoutNow,
            Message::ReadIndex(_) => MessageInfo::ReadIndex,
            Message::ReadIndexResponse(_) => MessageInfo::ReadIndexReply,
            _ => MessageInfo::Other,
        }
    }
}

impl Sailing {
    /// Takes note of a new snapshot.
    ///
    /// If the log catches up while a received snapshot is being written, the library keeps its log,
    /// but still acknowledges the snapshot. The simulator must know that it is durable.
    fn update_snapshot(&mut self) {
        let durable = self.stable.durable_snapshot.as_ref();
        let durable = durable
            .filter(|meta| meta.last_index() <= self.raft.commit_index())
            .map(|meta| (meta.last_index().get(), meta.last_term().get()));
        let base = (self.log.base, self.log.base_term.get());
        self.snapshot = self.snapshot.max(base).max(durable.unwrap_or_default());
    }

    /// Lets the library handle its completed writes, and performs the I/O that it asks for.
    fn drive(&mut self, io: &mut Io<Self>) {
        let now = instant(io.now_us());
        while self
            .raft
            .handle_storage(now, &mut self.log, &mut self.stable)
            .is_more_pending()
        {}
        self.raft.flush_appends(now, &self.log, &self.stable);
        assert!(
            !self.raft.is_poisoned(),
            "poisoned: {:?}",
            self.raft.poison_reason()
        );
        self.update_snapshot();
        let records: Vec<_> = self
            .stable
            .writes
            .drain(..)
            .chain(self.log.writes.drain(..))
            .collect();
        if !records.is_empty() {
            for record in &records {
                io.write(record.clone());
            }
            io.flush(0);
            self.flushing.push_back(records);
        }
        while let Some(outgoing) = self.raft.poll_message() {
            let (to, message) = outgoing.into_parts();
            io.send(to, message);
        }
        for (index, command) in self.raft.state_machine().calls.take() {
            match command {
                Some(_) => io.apply(index, command),
                None => io.restore(index),
            }
        }
        while let Some(event) = self.raft.poll_event() {
            if let Event::ReadState(read) = event {
                io.read_at(
                    u64::from_le_bytes(read.context()[..].try_into().unwrap()),
                    read.index().get(),
                );
            }
        }
        if let Some(deadline) = self.raft.poll_timeout() {
            io.wake_at(deadline.since_origin().as_nanos().div_ceil(1000) as u64);
        }
    }
}
