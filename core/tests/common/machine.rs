//! A state machine with real snapshots, for tests that follow data through a cluster.

use std::collections::BTreeMap;

use raftworks_core::{Entry, Position, ReadId, ServerId, Snapshot, SnapshotWrite};

use super::Bytes;

/// A state machine that concatenates the commands, together with its snapshot files.
#[derive(Clone, Debug, Default)]
pub(crate) struct StateMachine {
    pub(crate) state: Bytes,
    pub(crate) snapshot_files: BTreeMap<(Position, ServerId), Bytes>,
    /// The state that each pending read must see.
    pub(crate) reads: BTreeMap<ReadId, Bytes>,
}

impl StateMachine {
    pub(super) fn apply(&mut self, entry: &Entry<Bytes>) {
        self.state.extend(entry.command().into_iter().flatten());
    }

    pub(super) fn restore(&mut self, snapshot: &Snapshot) {
        self.state = decode(&self.snapshot_files[&file_name(snapshot)]);
    }

    pub(super) fn check_read(&self, read: ReadId) {
        assert!(self.state.starts_with(&self.reads[&read]), "stale read");
    }

    pub(super) fn read_chunk(&self, snapshot: &Snapshot, offset: u64, size_bytes: u64) -> Bytes {
        let file = &self.snapshot_files[&file_name(snapshot)];
        file[offset as usize..][..size_bytes as usize].to_vec()
    }

    pub(super) fn write_chunk(&mut self, write: &SnapshotWrite) {
        if let SnapshotWrite::Part {
            snapshot,
            offset,
            data,
            ..
        } = write
        {
            let file = self.snapshot_files.entry(file_name(snapshot)).or_default();
            file.truncate(*offset as usize);
            file.extend(data);
        }
    }
}

pub(crate) fn file_name(snapshot: &Snapshot) -> (Position, ServerId) {
    (snapshot.last, snapshot.taken_by)
}

/// Encodes a state with a salt, so that the snapshots of different servers differ in their bytes.
pub(super) fn encode(state: &[u8], salt: u8) -> Bytes {
    let salted = state.iter().map(|byte| byte ^ salt);
    std::iter::once(salt).chain(salted).collect()
}

fn decode(file: &[u8]) -> Bytes {
    file.iter().skip(1).map(|byte| byte ^ file[0]).collect()
}
