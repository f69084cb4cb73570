//! The adapter for raft-rs 0.3 and 0.4, which have only blocking writes and no joint consensus.
//!
//! It declares no learners, because these releases ignore a snapshot that makes its recipient a
//! learner, unless that server was started as one or without any configuration.

#[path = "../../raft-rs/src/describe.rs"]
mod describe;
#[allow(dead_code, reason = "these releases have no `LightReady`")]
#[path = "../../raft-rs/src/store.rs"]
mod store;
#[path = "../../raft-rs/src/ticks.rs"]
mod ticks;

use protobuf::Message as _;
use raft::eraftpb::{ConfChange, ConfChangeType, ConfState, Entry, EntryType, Message, Snapshot};
use raft::{RaftState, RawNode, Result, StateRole};
use raftworks_harness::{
    Capabilities, Change, EntryInfo, Harness, Input, Io, Membership, MembershipModel, MessageInfo,
    RaftNode, Setup, Status,
};

use self::describe::{decode, encode};
use self::store::{Record, Store};
use self::ticks::Ticker;

/// The panic message that ends a run in which a leader has removed itself.
const LEADER_REMOVED: &str = "the leader has removed itself";

/// Returns a harness that sets aside two other failures of these releases. See the README.
pub(crate) fn harness<const TRUSTS_MUST_SYNC: bool>() -> Harness {
    let harness = Harness::new::<RaftRs<TRUSTS_MUST_SYNC>>().set_aside(LEADER_REMOVED);
    harness.set_aside("commit-justified")
}

/// A server. Before 0.6.0, `Ready::must_sync` is false for new entries. Unless `TRUSTS_MUST_SYNC`,
/// the server syncs them anyway.
pub(crate) struct RaftRs<const TRUSTS_MUST_SYNC: bool> {
    raw: RawNode<Store>,
    ticker: Ticker,
}

impl<const TRUSTS_MUST_SYNC: bool> RaftNode for RaftRs<TRUSTS_MUST_SYNC> {
    type Message = Message;
    type Record = Record;

    const NAME: &'static str = crate::NAME;
    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        reports_progress: true,
        persistence: true,
        forced_elections: true,
        reads: true,
        snapshots: true,
        transfers: true,
        pre_vote: true,
        check_quorum: true,
        membership: MembershipModel::OnApply,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> Self {
        let mut members = ConfState::new();
        members.set_nodes(setup.voters.clone());
        let store = Store::recover(members, disk);
        io.restore(store.applied);
        let ticker = Ticker::start(setup, io);
        let raw = RawNode::new(&ticker.config(setup, store.applied), store, Vec::new());
        let raw = raw.expect("the configuration is valid");
        RaftRs { raw, ticker }
    }

    fn step(&mut self, input: Input<Message>, io: &mut Io<Self>) {
        self.handle_input(input, io);
        while self.raw.has_ready() {
            self.handle_ready(io);
        }
    }

    fn status(&self) -> Status {
        let members = &self.raw.get_store().members;
        let membership = Membership {
            voters: members.get_nodes().to_vec(),
            ..Membership::default()
        };
        describe::status(&self.raw.raft, membership)
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        self.raw.get_store().entry(index).ok().map(describe::entry)
    }

    fn describe(message: &Message) -> MessageInfo {
        describe::message(message)
    }
}

impl<const TRUSTS_MUST_SYNC: bool> RaftRs<TRUSTS_MUST_SYNC> {
    fn handle_input(&mut self, input: Input<Message>, io: &mut Io<Self>) {
        match input {
            Input::Timer => {
                self.ticker.schedule(io);
                self.ticker.tick(&mut self.raw, io);
            }
            Input::ElectionTimeout if self.raw.raft.promotable() => drop(self.raw.campaign()),
            Input::ElectionTimeout
            | Input::Flushed(_)
            | Input::PauseApply
            | Input::ResumeApply
            | Input::Stall(_) => {}
            Input::Message { message, .. } => drop(self.raw.step(message)),
            Input::Propose(command) => {
                if self.raw.propose(Vec::new(), encode(command)).is_err() {
                    io.reject(command);
                }
            }
            // These releases lose or misdirect the responses to some forwarded reads.
            Input::Read(read) | Input::LeaseRead(read) => match self.raw.raft.state {
                StateRole::Leader => self.raw.read_index(encode(read)),
                _ => io.reject(read),
            },
            Input::ChangeMembership(change) => {
                drop(
                    self.raw
                        .propose_conf_change(Vec::new(), conf_change(&change)),
                );
            }
            Input::TransferLeadership(target) => self.raw.transfer_leader(target),
            Input::Compact => self.write(Record::Compact(self.raw.get_store().take_snapshot()), io),
        }
    }

    fn handle_ready(&mut self, io: &mut Io<Self>) {
        let mut ready = self.raw.ready();
        let snapshot = (!raft::is_empty_snap(&ready.snapshot)).then(|| ready.snapshot.clone());
        let (entries, hard_state) = (ready.entries.clone(), ready.hs.clone());
        // `must_sync` is documented to cover the hard state and entries, but not snapshots.
        let must_sync = ready.must_sync || snapshot.is_some();
        let must_sync = must_sync || !(TRUSTS_MUST_SYNC || entries.is_empty());
        if let Some(snapshot) = &snapshot {
            io.restore(snapshot.get_metadata().get_index());
        }
        if snapshot.is_some() || !entries.is_empty() || hard_state.is_some() {
            self.write(
                Record::Ready {
                    snapshot,
                    entries,
                    hard_state,
                },
                io,
            );
        }
        if must_sync {
            io.sync();
        }
        for message in ready.messages.drain(..) {
            io.send(message.get_to(), message);
        }
        for read in &ready.read_states {
            io.read_at(
                decode(&read.request_ctx).expect("we encoded it"),
                read.index,
            );
        }
        for entry in ready.committed_entries.take().unwrap_or_default() {
            self.apply(&entry, io);
        }
        self.raw.advance(ready);
    }

    fn write(&mut self, record: Record, io: &mut Io<Self>) {
        self.raw.mut_store().update(&record);
        io.write(record);
    }

    fn apply(&mut self, entry: &Entry, io: &mut Io<Self>) {
        io.apply(entry.get_index(), describe::command(entry));
        self.raw.mut_store().applied = entry.get_index();
        if entry.get_entry_type() != EntryType::EntryConfChange {
            return;
        }
        let mut change = ConfChange::new();
        change
            .merge_from_bytes(entry.get_data())
            .expect("raft-rs encoded it");
        self.raw.mut_store().members = self.raw.apply_conf_change(&change);
        let is_leader = self.raw.raft.state == StateRole::Leader;
        assert!(!is_leader || self.raw.raft.promotable(), "{LEADER_REMOVED}");
    }
}

fn conf_change(change: &Change) -> ConfChange {
    let (change_type, id) = match *change {
        Change::AddVoter(id) => (ConfChangeType::AddNode, id),
        Change::Remove(id) => (ConfChangeType::RemoveNode, id),
        Change::AddLearner(_) | Change::Replace { .. } => unreachable!("not declared"),
    };
    let mut change = ConfChange::new();
    change.set_change_type(change_type);
    change.set_node_id(id);
    change
}

impl raft::Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(self.raft_state())
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>> {
        self.slice(low..high, Some(max_size))
    }

    fn term(&self, index: u64) -> Result<u64> {
        self.term_at(index)
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.snapshot_index() + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.last_entry_index())
    }

    fn snapshot(&self) -> Result<Snapshot> {
        Ok(self.take_snapshot())
    }
}
