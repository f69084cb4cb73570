//! Runs [raft-io](https://docs.rs/raft-io) in the Raftworks simulator.
//!
//! `server` drives elections, replication and snapshots, and `storage` connects the library's log to
//! the simulated disk. Release 0.5.0 shares those two files. This file adds reads, membership
//! changes and leadership transfers.

mod server;
mod storage;

use raft_io::{Action, Event, Message, RaftLog, Snapshot};
use raftworks_harness::{
    Capabilities, Change, EntryInfo, EntryKind, Input, Io, Membership, MembershipModel,
    MessageInfo, RaftNode, Setup, Status,
};

use server::Server;
use storage::{DiskLog, Record, decode, encode};

/// One raft-io server.
pub struct RaftIo(Server);

impl RaftNode for RaftIo {
    type Message = Message;
    type Record = Record;

    const NAME: &'static str = concat!("raft-io ", env!("CARGO_PKG_VERSION"));
    // The library keeps `matchIndex` private, and its PreVote cannot be switched off.
    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        persistence: true,
        forced_elections: true,
        reads: true,
        snapshots: true,
        transfers: true,
        membership: MembershipModel::OnAppend,
        learners: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> Self {
        let log = DiskLog::recover(Some(initial_snapshot(setup)), disk, io);
        RaftIo(Server::start(setup, log, io))
    }

    fn step(&mut self, input: Input<Message>, io: &mut Io<Self>) {
        let server = &mut self.0;
        let actions = match input {
            Input::Read(id) => server.handle(Event::Read { id }, Some(id), io),
            Input::TransferLeadership(id) => server.handle(Event::TransferLeadership(id), None, io),
            Input::ChangeMembership(change) => server.handle(membership_event(change), None, io),
            input => server.step(input, io),
        };

        for action in actions {
            match action {
                // The library has already applied everything that the read must see.
                Action::ReadReady { id, .. } => io.read_at(id, 0),
                action => server::perform(action, io),
            }
        }
    }

    fn status(&self) -> Status {
        let node = &self.0.node;
        Status {
            membership: Some(membership(node.members().into(), node.learners().into())),
            ..self.0.status()
        }
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        let entry = self.0.node.log().entry(index)?;
        let kind = match entry.members().zip(entry.learners()) {
            Some((voters, learners)) => {
                EntryKind::Membership(Some(Box::new(membership(voters, learners))))
            }
            None => EntryKind::Command(decode(&entry.command)),
        };
        Some(EntryInfo {
            term: entry.term,
            kind,
        })
    }

    fn describe(message: &Message) -> MessageInfo {
        match message {
            Message::PreVote(_) => MessageInfo::RequestPreVote,
            Message::PreVoteReply(reply) => MessageInfo::RequestPreVoteReply {
                granted: reply.vote_granted,
            },
            Message::ReadProbe(probe) => MessageInfo::Heartbeat { term: probe.term },
            Message::ReadProbeReply(_) => MessageInfo::HeartbeatReply,
            Message::TimeoutNow(_) => MessageInfo::TimeoutNow,
            _ => server::describe(message),
        }
    }
}

/// Returns an empty snapshot that names the initial members. Without one, the library counts every
/// server as a voter from its start, even one that has yet to join.
fn initial_snapshot(setup: &Setup) -> Snapshot {
    // The library stores voters and learners in one list, with this ID between them.
    const SEPARATOR: u64 = u64::MAX;
    let members = [&setup.voters[..], &[SEPARATOR], &setup.learners].concat();
    Snapshot::with_config(0, 0, members, encode(0))
}

fn membership_event(change: Change) -> Event {
    match change {
        Change::AddVoter(id) => Event::AddServer(id),
        Change::AddLearner(id) => Event::AddLearner(id),
        Change::Remove(id) => Event::RemoveServer(id),
        Change::Replace { .. } => unreachable!("`joint_changes` is not declared"),
    }
}

fn membership(voters: Vec<u64>, learners: Vec<u64>) -> Membership {
    Membership {
        voters,
        learners,
        ..Membership::default()
    }
}
