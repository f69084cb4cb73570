//! Runs sailing-proto 0.0.0 in the Raftworks simulator.
//!
//! The library submits writes to two stores, and polls them for completions. The adapter flushes
//! those writes to the simulated disk in the background, and reports them once they are durable.

mod machine;
mod report;
pub mod store;

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use bytes::Bytes;
use raftworks_harness::{
    Capabilities, Change, EntryInfo, Input, Io, MembershipModel, MessageInfo, RaftNode, Setup,
    Status,
};
use sailing_proto as lib;
use sailing_proto::{Endpoint, Event, Message};

use crate::machine::{Machine, MachineCall};
use crate::report::Position;
use crate::store::{COMMAND_BYTES, Log, Record, Stable};

/// The numbers of entries at which the library takes a snapshot. The last one is its default.
const SNAPSHOT_THRESHOLDS: [usize; 4] = [3, 10, 50, 10_000];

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
        report::status(&self.raft, &self.log, &self.stable, self.snapshot)
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        report::entry(&self.log, index)
    }

    fn describe(message: &Message<u64>) -> MessageInfo {
        report::describe(message)
    }
}

/// Outputs.
impl Sailing {
    /// Lets the library handle its completed writes, and performs the I/O that it asks for.
    fn drive(&mut self, io: &mut Io<Self>) {
        self.handle_completed_writes(instant(io.now_us()));
        let snapshot_end = report::snapshot_end(&self.raft, &self.log, &self.stable);
        self.snapshot = self.snapshot.max(snapshot_end);

        self.flush_writes(io);
        self.send_messages(io);
        self.apply_committed(io);
        self.answer_reads(io);

        if let Some(deadline) = self.raft.poll_timeout() {
            // Round up, so that the timer never fires before the deadline.
            let deadline_us = deadline.since_origin().as_nanos().div_ceil(1000) as u64;
            io.wake_at(deadline_us);
        }
    }

    fn handle_completed_writes(&mut self, now: lib::Instant) {
        let Sailing {
            raft, log, stable, ..
        } = self;
        while raft.handle_storage(now, log, stable).is_more_pending() {}
        raft.flush_appends(now, log, stable);

        // After a fatal error, the library stops working but does not panic, so fail the run here.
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
        for call in self.raft.state_machine().take_calls() {
            match call {
                MachineCall::Apply { index, command } => io.apply(index, Some(command)),
                MachineCall::Restore { applied } => io.restore(applied),
            }
        }
    }

    fn answer_reads(&mut self, io: &mut Io<Self>) {
        while let Some(event) = self.raft.poll_event() {
            if let Event::ReadState(read) = event {
                let context = read.context()[..].try_into().expect("we encoded a `u64`");
                let number = u64::from_le_bytes(context);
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
        .expect("the configuration is valid")
        .with_pre_vote(setup.pre_vote)
        .with_check_quorum(setup.check_quorum)
        .with_max_size_per_msg(setup.max_entries_per_message * COMMAND_BYTES)
        .with_snapshot_threshold(SNAPSHOT_THRESHOLDS[threshold_index as usize])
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
