//! One server of the test cluster, with its disk and its state machine.

use std::collections::BTreeMap;

use raftworks_core::{
    Config, Configuration, Entry, Position, ReadId, Saved, Server, ServerId, Snapshot,
    SnapshotWrite, Time, Write, WriteId,
};

use super::Bytes;

/// A server with its disk and its state machine, which concatenates the commands.
pub(super) struct Node {
    pub(super) server: Server<Bytes>,
    pub(super) initial: Configuration,
    pub(super) disk: Saved<Bytes>,
    pub(super) snapshot_files: BTreeMap<(Position, ServerId), Bytes>,
    pub(super) pending_writes: Vec<(Write, Vec<Entry<Bytes>>)>,
    pub(super) last_write: WriteId,
    pub(super) disk_is_stalled: bool,
    pub(super) skips_compaction: bool,
    pub(super) state: Bytes,
    /// The state that each pending read must see.
    pub(super) reads: BTreeMap<ReadId, Bytes>,
}

impl Node {
    pub(super) fn new(config: Config, initial: Configuration, now: Time) -> Node {
        let seed = config.id.0;
        let server = Server::new(config, initial.clone(), Saved::default(), seed, now);
        Node {
            server: server.expect("valid settings"),
            initial,
            disk: Saved::default(),
            snapshot_files: BTreeMap::new(),
            pending_writes: Vec::new(),
            last_write: WriteId(0),
            disk_is_stalled: false,
            skips_compaction: false,
            state: Vec::new(),
            reads: BTreeMap::new(),
        }
    }

    pub(super) fn complete(&mut self, now: Time, write: Write, entries: Vec<Entry<Bytes>>) {
        self.last_write = write.id;
        self.persist(write, entries);
        let reported = self.server.written(now, self.last_write);
        reported.expect("an issued write");
    }

    pub(super) fn persist(&mut self, mut write: Write, entries: Vec<Entry<Bytes>>) {
        if let Some(SnapshotWrite::Part {
            snapshot,
            offset,
            data,
            ..
        }) = write.snapshot.as_deref()
        {
            let file = self.snapshot_files.entry(file_name(snapshot)).or_default();
            file.truncate(*offset as usize);
            file.extend(data);
        }

        if self.skips_compaction {
            write.compact = None;
        }
        self.disk.apply(&write, entries);
    }
}

pub(super) fn file_name(snapshot: &Snapshot) -> (Position, ServerId) {
    (snapshot.last, snapshot.taken_by)
}

/// Encodes a state with a salt, so that the snapshots of different servers differ in their bytes.
pub(super) fn encode(state: &[u8], salt: u8) -> Bytes {
    let salted = state.iter().map(|byte| byte ^ salt);
    std::iter::once(salt).chain(salted).collect()
}

pub(super) fn decode(file: &[u8]) -> Bytes {
    file.iter().skip(1).map(|byte| byte ^ file[0]).collect()
}
