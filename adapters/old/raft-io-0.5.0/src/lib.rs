//! Runs raft-io 0.5.0 in the Raftworks simulator.

#[path = "../../../raft-io/src/server.rs"]
mod server;
#[path = "../../../raft-io/src/storage.rs"]
mod storage;

use raft_io::{Message, RaftLog};
use raftworks_harness::{
    Capabilities, EntryInfo, EntryKind, Input, Io, MessageInfo, RaftNode, Setup, Status,
};

use server::Server;
use storage::{DiskLog, Record, decode};

/// One raft-io server.
pub struct RaftIo(Server);

impl RaftNode for RaftIo {
    type Message = Message;
    type Record = Record;

    const NAME: &'static str = concat!("raft-io ", env!("CARGO_PKG_VERSION"));
    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        persistence: true,
        forced_elections: true,
        snapshots: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> Self {
        let log = DiskLog::recover(None, disk, io);
        RaftIo(Server::start(setup, log, io))
    }

    fn step(&mut self, input: Input<Message>, io: &mut Io<Self>) {
        for action in self.0.step(input, io) {
            server::perform(action, io);
        }
    }

    fn status(&self) -> Status {
        self.0.status()
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        let entry = self.0.node.log().entry(index)?;
        Some(EntryInfo {
            term: entry.term,
            kind: EntryKind::Command(decode(&entry.command)),
        })
    }

    fn describe(message: &Message) -> MessageInfo {
        server::describe(message)
    }
}
