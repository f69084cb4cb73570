//! The core's disk records and snapshot data.

use std::sync::Arc;

use raftworks_core::{Entry, Index, Payload, Saved, ServerId, Snapshot, SnapshotWrite, Write};
use raftworks_sim::InitialLog;

use super::Command;

/// The number of copies of the state in a snapshot, so that it can take several chunks.
const COPIES: usize = 8;

/// The size of one copy: the applied index and the server's ID.
const COPY_SIZE_BYTES: usize = 16;

#[derive(Clone, Debug)]
pub(crate) enum Record {
    Write(Write, Vec<Entry<Command>>),
    /// The data of a snapshot that this server took.
    Image(Arc<Snapshot>, Vec<u8>),
}

/// The data of all snapshots, including one that is being received.
#[derive(Default)]
pub(super) struct Storage {
    images: Vec<(Arc<Snapshot>, Vec<u8>)>,
    partial: Vec<u8>,
}

impl Storage {
    pub(super) fn recover(
        initial: Option<&InitialLog>,
        disk: &[Record],
    ) -> (Storage, Saved<Command>) {
        let mut saved = Saved::default();
        if let Some(initial) = initial {
            let entries = initial.terms.iter().zip(1..).map(|(&term, index)| Entry {
                index: Index(index),
                term,
                payload: Payload::Noop,
            });
            saved.entries = entries.collect();
            saved.hard_state.term = initial
                .term
                .max(initial.terms.last().copied())
                .unwrap_or_default();
        }

        let mut storage = Storage::default();
        for record in disk {
            storage.add(record);
            if let Record::Write(write, entries) = record {
                saved.apply(write, entries.iter().cloned());
            }
        }
        (storage, saved)
    }

    pub(super) fn add(&mut self, record: &Record) {
        match record {
            Record::Image(snapshot, image) => {
                self.images.push((Arc::clone(snapshot), image.clone()));
            }
            Record::Write(write, _) => {
                if let Some(SnapshotWrite::Part {
                    snapshot,
                    offset,
                    data,
                    installs,
                }) = write.snapshot.as_deref()
                {
                    self.partial.truncate(*offset as usize);
                    self.partial.extend_from_slice(data);
                    if installs.is_some() {
                        let image = std::mem::take(&mut self.partial);
                        self.images.push((Arc::clone(snapshot), image));
                    }
                }
            }
        }
    }

    pub(super) fn image(&self, snapshot: &Snapshot) -> &[u8] {
        let name = |snapshot: &Snapshot| (snapshot.last, snapshot.taken_by);
        let (_, image) = self
            .images
            .iter()
            .rfind(|(other, _)| name(other) == name(snapshot))
            .expect("the snapshot was stored");
        image
    }
}

/// Serializes the state at index `applied`. The bytes differ between servers.
pub(super) fn encode(applied: u64, server: ServerId) -> Vec<u8> {
    [applied.to_le_bytes(), server.0.to_le_bytes()]
        .concat()
        .repeat(COPIES)
}

/// Returns the index that `image` was taken at. Panics if it mixes the chunks of two snapshots.
pub(super) fn decode(image: &[u8]) -> u64 {
    assert!(
        image == image[..COPY_SIZE_BYTES].repeat(COPIES),
        "the snapshot is corrupt"
    );
    u64::from_le_bytes(*image.first_chunk().expect("the image is not empty"))
}
