//! One server: passes inputs to a `RawNode` and handles its `Ready`s.
//!
//! raft-rs has two ways to write, and each run uses one of them. With *blocking* writes, the server
//! syncs and then calls `advance_append`. With *background* writes, it calls `advance_append_async`
//! and keeps running, and calls `on_persist_ready` once the disk is done.

use std::collections::{BTreeSet, VecDeque};

use protobuf::Message as _;
use raft::eraftpb::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState, Entry,
    EntryType, Message, MessageType,
};
use raft::{INVALID_ID, RawNode, Ready, StateRole};
use raftworks_harness::{
    Adapter, Capabilities, Change, EntryInfo, Input, Io, Membership, MembershipModel, MessageInfo,
    RaftNode, Setup, Status,
};
use slog::{Discard, Logger, o};

use super::describe::{self, decode, encode};
use super::store::{Record, Store};
use super::ticks::Ticker;

/// A precaution against a bug in raft-rs. `tests/findings.rs` reproduces each bug.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Workaround {
    /// A leader steps down when it stops being a voter.
    StepDownWhenRemoved,
    /// A server starts no election while it is writing entries or a snapshot.
    PersistBeforeCampaign,
    /// A sole voter that has elected itself syncs its term before it sends anything.
    SyncTermBeforeLeading,
    /// A server drops a forwarded read that it has seen before.
    DropDuplicateReads,
}

/// A raft-rs server.
pub struct RaftRs {
    raw: RawNode<Store>,
    ticker: Ticker,
    writes_in_background: bool,
    /// Whether a flush is in progress. There is at most one, and its token is the number of the
    /// latest `Ready` that it covers.
    is_flushing: bool,
    /// The `Ready`s that are being written in the background, oldest first.
    unpersisted: VecDeque<UnpersistedReady>,
    /// The committed entries that wait for the state machine.
    unapplied: VecDeque<Entry>,
    is_apply_paused: bool,
    /// The contexts of the reads that were forwarded to this server.
    forwarded_reads: BTreeSet<Vec<u8>>,
    /// The workaround that [`RaftRs::without`] has turned off.
    disabled: Option<Workaround>,
}

struct UnpersistedReady {
    number: u64,
    /// The messages that may be sent only once the `Ready` is durable.
    messages: Vec<Message>,
}

impl RaftNode for RaftRs {
    type Message = Message;
    type Record = Record;

    const NAME: &'static str = "raft-rs 0.7.0";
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
        learners: true,
        joint_changes: true,
        background_apply: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> RaftRs {
        let members = ConfState::from((setup.voters.clone(), setup.learners.clone()));
        let store = Store::recover(members, disk);
        io.restore(store.applied);

        let ticker = Ticker::start(setup, io);
        let config = ticker.config(setup, store.applied);
        let logger = Logger::root(Discard, o!());
        RaftRs {
            raw: RawNode::new(&config, store, &logger).expect("the configuration is valid"),
            ticker,
            // Bit 0 of the seed chooses the way to write. `ticks` uses bit 1.
            writes_in_background: setup.cluster_seed & 1 == 1,
            is_flushing: false,
            unpersisted: VecDeque::new(),
            unapplied: VecDeque::new(),
            is_apply_paused: false,
            forwarded_reads: BTreeSet::new(),
            disabled: None,
        }
    }

    fn step(&mut self, input: Input<Message>, io: &mut Io<Self>) {
        self.handle_input(input, io);
        self.apply_committed(io);
        while self.raw.has_ready() {
            self.handle_ready(io);
            self.apply_committed(io);
        }

        // One flush covers all the writes that were made during the previous one.
        if !self.is_flushing
            && let Some(latest) = self.unpersisted.back()
        {
            self.is_flushing = true;
            io.flush(latest.number);
        }
    }

    fn status(&self) -> Status {
        let members = &self.raw.store().members;
        let membership = Membership {
            voters: members.voters.clone(),
            outgoing_voters: members.voters_outgoing.clone(),
            learners: [&members.learners[..], &members.learners_next].concat(),
        };
        describe::status(&self.raw.raft, membership)
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        self.raw.store().entry(index).ok().map(describe::entry)
    }

    fn describe(message: &Message) -> MessageInfo {
        describe::message(message)
    }
}

/// Workarounds.
impl RaftRs {
    /// Returns an adapter that leaves out `workaround`, and so exposes the bug behind it.
    pub fn without(workaround: Workaround) -> Adapter<RaftRs> {
        Adapter::with_start(move |setup, disk, io| RaftRs {
            disabled: Some(workaround),
            ..RaftRs::start(setup, disk, io)
        })
    }

    fn uses(&self, workaround: Workaround) -> bool {
        self.disabled != Some(workaround)
    }
}

/// Inputs.
impl RaftRs {
    fn handle_input(&mut self, input: Input<Message>, io: &mut Io<Self>) {
        match input {
            Input::Timer => {
                self.ticker.schedule(io);
                if self.is_leader() || self.may_campaign() {
                    self.ticker.tick(&mut self.raw, io);
                }
            }
            Input::ElectionTimeout => {
                if self.raw.raft.promotable() && self.may_campaign() {
                    self.raw.campaign().expect("campaigning returns no errors");
                }
            }
            Input::Message { message, .. } => self.receive(message),
            Input::Flushed(number) => self.finish_background_write(number, io),
            Input::Propose(command) => {
                if self.raw.propose(Vec::new(), encode(command)).is_err() {
                    io.reject(command);
                }
            }
            // raft-rs silently drops a read until a leader has committed an entry in its term.
            Input::Read(read) | Input::LeaseRead(read) => {
                if self.raw.raft.leader_id != INVALID_ID && self.raw.raft.commit_to_current_term() {
                    self.raw.read_index(encode(read));
                } else {
                    io.reject(read);
                }
            }
            Input::ChangeMembership(change) => {
                let change = conf_change(change, &self.raw.store().members);
                // The operator retries a change that is dropped.
                let _ = self.raw.propose_conf_change(Vec::new(), change);
            }
            Input::TransferLeadership(target) => self.raw.transfer_leader(target),
            Input::Compact => self.write(Record::Compact(self.raw.store().take_snapshot()), io),
            Input::PauseApply => self.is_apply_paused = true,
            Input::ResumeApply => self.is_apply_paused = false,
            Input::Stall(_) => unreachable!("`stalls` is not declared"),
        }
    }

    fn receive(&mut self, message: Message) {
        match message.get_msg_type() {
            MessageType::MsgTimeoutNow if !self.may_campaign() => return,
            MessageType::MsgReadIndex if self.uses(Workaround::DropDuplicateReads) => {
                let context = message.entries[0].data.to_vec();
                let is_new = self.forwarded_reads.insert(context);
                if !is_new {
                    return;
                }
            }
            _ => {}
        }

        // An error means a response from a non-member, or a dropped proposal.
        let _ = self.raw.step(message);
    }

    /// Returns whether [`Workaround::PersistBeforeCampaign`] allows an election now.
    fn may_campaign(&self) -> bool {
        let log = &self.raw.raft.raft_log;
        log.persisted == log.last_index() || !self.uses(Workaround::PersistBeforeCampaign)
    }

    fn is_leader(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }
}

/// Outputs.
impl RaftRs {
    fn handle_ready(&mut self, io: &mut Io<Self>) {
        let mut ready = self.raw.ready();

        // This compares with the stored term, which `store_ready` is about to replace.
        let leads_new_term =
            self.is_leader() && self.raw.raft.term > self.raw.store().hard_state.term;
        self.store_ready(&mut ready, io);
        if leads_new_term && self.uses(Workaround::SyncTermBeforeLeading) {
            io.sync();
        }

        // A leader replicates while it writes to its own disk (dissertation §10.2.1).
        send(ready.take_messages(), io);
        for read in ready.take_read_states() {
            let number = decode(&read.request_ctx).expect("we encoded it");
            io.read_at(number, read.index);
        }

        // A `Ready` that needs no sync must still wait for earlier ones that do.
        let mut committed = ready.take_committed_entries();
        if self.writes_in_background && (ready.must_sync() || !self.unpersisted.is_empty()) {
            let messages = ready.take_persisted_messages();
            self.unpersisted.push_back(UnpersistedReady {
                number: ready.number(),
                messages,
            });
            self.raw.advance_append_async(ready);
        } else {
            committed.extend(self.finish_blocking_write(ready, io));
        }
        self.unapplied.extend(committed);
    }

    /// Writes the snapshot, entries and hard state of `ready` as one record, without a sync.
    fn store_ready(&mut self, ready: &mut Ready, io: &mut Io<Self>) {
        let snapshot = (!ready.snapshot().is_empty()).then(|| ready.snapshot().clone());
        if let Some(snapshot) = &snapshot {
            // The snapshot covers all entries that were waiting.
            self.unapplied.clear();
            io.restore(snapshot.get_metadata().index);
        }

        let entries = ready.take_entries();
        let hard_state = ready.hs().cloned();
        if snapshot.is_some() || !entries.is_empty() || hard_state.is_some() {
            let record = Record::Ready {
                snapshot,
                entries,
                hard_state,
            };
            self.write(record, io);
        }
    }

    /// Waits for the disk if necessary, and returns the entries that can be applied as a result.
    fn finish_blocking_write(&mut self, mut ready: Ready, io: &mut Io<Self>) -> Vec<Entry> {
        if ready.must_sync() {
            io.sync();
        }
        send(ready.take_persisted_messages(), io);

        let mut light = self.raw.advance_append(ready);
        if let Some(index) = light.commit_index() {
            self.write(Record::Commit(index), io);
        }
        send(light.take_messages(), io);
        light.take_committed_entries()
    }

    fn finish_background_write(&mut self, number: u64, io: &mut Io<Self>) {
        self.is_flushing = false;
        self.raw.on_persist_ready(number);

        while self
            .unpersisted
            .front()
            .is_some_and(|ready| ready.number <= number)
            && let Some(ready) = self.unpersisted.pop_front()
        {
            send(ready.messages, io);
        }
    }

    fn write(&mut self, record: Record, io: &mut Io<Self>) {
        self.raw.mut_store().update(&record);
        io.write(record);
    }

    fn apply(&mut self, entry: &Entry, io: &mut Io<Self>) {
        io.apply(entry.index, describe::command(entry));
        self.raw.mut_store().applied = entry.index;
        if entry.entry_type == EntryType::EntryConfChangeV2 {
            self.apply_conf_change(entry);
        }
    }

    fn apply_conf_change(&mut self, entry: &Entry) {
        let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("raft-rs encoded it");
        // An invalid change, such as removing the last voter, fails on every server alike.
        if let Ok(members) = self.raw.apply_conf_change(&change) {
            self.raw.mut_store().members = members;
        }

        let is_removed = self.is_leader() && !self.raw.raft.promotable();
        if is_removed && self.uses(Workaround::StepDownWhenRemoved) {
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, INVALID_ID);
        }
    }

    /// Applies the entries that wait, and reports the applied index to raft-rs.
    fn apply_committed(&mut self, io: &mut Io<Self>) {
        while !self.is_apply_paused
            && let Some(entry) = self.unapplied.pop_front()
        {
            self.apply(&entry, io);
        }

        // raft-rs accepts the index of a snapshot only once that is durable.
        let applied = self.raw.store().applied;
        if applied <= self.raw.raft.raft_log.persisted {
            self.raw.advance_apply_to(applied);
        }
    }
}

fn send(messages: Vec<Message>, io: &mut Io<RaftRs>) {
    for message in messages {
        io.send(message.to, message);
    }
}

fn conf_change(change: Change, members: &ConfState) -> ConfChangeV2 {
    use ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};

    let mut conf_change = ConfChangeV2::default();
    let steps = match change {
        Change::AddVoter(id) => vec![(AddNode, id)],
        Change::AddLearner(id) => vec![(AddLearnerNode, id)],
        Change::Remove(id) => vec![(RemoveNode, id)],
        Change::Replace { voters, learners } => {
            // Enters a joint configuration, which raft-rs then leaves by itself.
            conf_change.transition = ConfChangeTransition::Implicit;

            let removals = members
                .voters
                .iter()
                .chain(&members.learners)
                .filter(|id| !voters.contains(id) && !learners.contains(id))
                .map(|&id| (RemoveNode, id));
            removals
                .chain(voters.iter().map(|&id| (AddNode, id)))
                .chain(learners.iter().map(|&id| (AddLearnerNode, id)))
                .collect()
        }
    };

    for (change_type, node_id) in steps {
        conf_change.changes.push(ConfChangeSingle {
            change_type,
            node_id,
            ..Default::default()
        });
    }
    conf_change
}
