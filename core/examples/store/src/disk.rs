//! Durable storage for one server: a write-ahead journal and snapshot files in a directory.

use std::fs::{self, File, OpenOptions};
use std::io::{self, ErrorKind, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use raftworks_core::{Entry, Index, Saved, ServerId, Snapshot, SnapshotWrite, Write, WriteId};

use crate::machine::StoreCommand;

/// A journal record: a write and the log entries that it appends.
type Record = (Write, Vec<Entry<StoreCommand>>);

/// A server's data directory.
///
/// The first line of the journal holds the state at the time the journal was created. Each later
/// line holds a batch of writes that was made durable by one `fsync`.
#[derive(Debug)]
pub struct Disk {
    folder: PathBuf,
    journal: File,
    /// Writes since the last [`Disk::sync`], which are not in the journal yet.
    batch: Vec<Record>,
}

impl Disk {
    /// Opens or creates a data directory and returns the recovered state.
    ///
    /// The journal is rewritten as a single line, which discards overwritten data.
    ///
    /// # Errors
    ///
    /// Fails if the directory cannot be read or written, or if the journal is damaged.
    pub fn open(folder: &Path) -> io::Result<(Disk, Saved<StoreCommand>)> {
        fs::create_dir_all(folder)?;
        // A new directory survives a power failure only after its parent has been synced.
        sync_folder(&folder.join(".."))?;

        let mut saved = replay_journal(folder)?;
        // Discard any partially received snapshot. The leader will resend it.
        saved.partial = None;

        let mut first = serde_json::to_vec(&saved)?;
        first.push(b'\n');
        let disk = Disk {
            journal: replace_file(folder, "journal", &first)?,
            folder: folder.to_owned(),
            batch: Vec::new(),
        };
        Ok((disk, saved))
    }

    /// Adds a write to the current batch. It is durable after the next [`Disk::sync`].
    ///
    /// # Errors
    ///
    /// Fails if a snapshot chunk cannot be written.
    pub fn write(&mut self, mut write: Write, entries: Vec<Entry<StoreCommand>>) -> io::Result<()> {
        if let Some(SnapshotWrite::Part {
            snapshot,
            offset,
            data,
            installs,
        }) = write.snapshot.as_deref_mut()
        {
            // Snapshot data goes in a separate file, which must be durable before the journal
            // records the installation.
            let mut file = OpenOptions::new()
                .create(true)
                .truncate(false)
                .write(true)
                .open(self.snapshot_path(snapshot))?;
            file.seek(SeekFrom::Start(*offset))?;
            file.write_all(data)?;
            // Keep the data out of the journal.
            data.clear();
            if installs.is_some() {
                file.sync_all()?;
                sync_folder(&self.folder)?;
            }
        }

        self.batch.push((write, entries));
        Ok(())
    }

    /// Makes the current batch durable and returns the ID of its last write, or `None` if the batch
    /// was empty.
    ///
    /// # Errors
    ///
    /// Fails if the journal cannot be written. The state of the disk is then unknown, and the
    /// server must stop.
    pub fn sync(&mut self) -> io::Result<Option<WriteId>> {
        let Some(last) = self.batch.last().map(|(write, _)| write.id) else {
            return Ok(None);
        };

        let mut line = serde_json::to_vec(&self.batch)?;
        line.push(b'\n');
        self.batch.clear();
        self.journal.write_all(&line)?;
        self.journal.sync_data()?;
        Ok(Some(last))
    }

    /// Durably stores a snapshot that this server has taken.
    ///
    /// # Errors
    ///
    /// Fails if the snapshot file cannot be written.
    pub fn save(&self, taken_by: ServerId, last: Index, state: &[u8]) -> io::Result<()> {
        replace_file(&self.folder, &name(taken_by, last), state).map(drop)
    }

    /// Reads `size_bytes` bytes of a snapshot, starting at `offset`.
    ///
    /// # Errors
    ///
    /// Fails if the snapshot file cannot be read or is too short.
    pub fn read(&self, snapshot: &Snapshot, offset: u64, size_bytes: u64) -> io::Result<Vec<u8>> {
        let mut data = vec![0; size_bytes as usize];
        let mut file = File::open(self.snapshot_path(snapshot))?;
        file.seek(SeekFrom::Start(offset))?;
        file.read_exact(&mut data)?;
        Ok(data)
    }

    /// Deletes every file except the journal and the snapshots in `in_use`, and rewrites the
    /// journal without the compacted entries.
    ///
    /// Call [`Disk::sync`] first: the directory is reopened, which discards the current batch.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be deleted or the journal cannot be rewritten.
    pub fn collect_garbage<'a>(
        &mut self,
        in_use: impl Iterator<Item = &'a Arc<Snapshot>>,
    ) -> io::Result<()> {
        let mut names: Vec<String> = in_use
            .map(|snapshot| name(snapshot.taken_by, snapshot.last.index))
            .collect();
        names.push("journal".to_owned());
        for file in fs::read_dir(&self.folder)? {
            let file = file?;
            if !names.iter().any(|name| file.file_name() == name.as_str()) {
                fs::remove_file(file.path())?;
            }
        }

        let (cleaned, _) = Disk::open(&self.folder)?;
        *self = cleaned;
        Ok(())
    }

    fn snapshot_path(&self, snapshot: &Snapshot) -> PathBuf {
        self.folder
            .join(name(snapshot.taken_by, snapshot.last.index))
    }
}

fn replay_journal(folder: &Path) -> io::Result<Saved<StoreCommand>> {
    let journal = match fs::read(folder.join("journal")) {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        journal => journal?,
    };
    let mut lines = journal
        .split(|byte| *byte == b'\n')
        .filter(|line| !line.is_empty())
        .peekable();

    let mut saved: Saved<StoreCommand> = match lines.next() {
        Some(line) => serde_json::from_slice(line)?,
        None => Saved::default(),
    };
    while let Some(line) = lines.next() {
        match serde_json::from_slice::<Vec<Record>>(line) {
            Ok(batch) => {
                for (write, entries) in batch {
                    saved.apply(&write, entries);
                }
            }
            // Ignore a torn last line: those writes were never reported as durable.
            Err(_) if lines.peek().is_none() => {}
            Err(damaged) => return Err(damaged.into()),
        }
    }
    Ok(saved)
}

/// Returns a snapshot's file name, which is unique because a server takes at most one snapshot per
/// index.
fn name(taken_by: ServerId, last: Index) -> String {
    format!("snapshot-{last}-by-{taken_by}")
}

/// Replaces a file atomically: a crash leaves either the old or the new contents.
fn replace_file(folder: &Path, name: &str, content: &[u8]) -> io::Result<File> {
    let unfinished = folder.join("unfinished");
    let mut file = File::create(&unfinished)?;
    file.write_all(content)?;
    file.sync_all()?;
    fs::rename(&unfinished, folder.join(name))?;
    sync_folder(folder)?;
    Ok(file)
}

/// Makes the names of a directory's files durable. Does nothing on Windows, where `File::open`
/// cannot open a directory.
fn sync_folder(folder: &Path) -> io::Result<()> {
    if cfg!(windows) {
        return Ok(());
    }
    File::open(folder)?.sync_all()
}

#[cfg(test)]
mod tests {
    use raftworks_core::storage::{Storage, check};

    use super::*;

    impl Storage<StoreCommand> for Disk {
        type Error = io::Error;

        fn write(&mut self, write: &Write, entries: &[Entry<StoreCommand>]) -> io::Result<()> {
            Disk::write(self, write.clone(), entries.to_vec())?;
            self.sync().map(drop)
        }

        fn load(&mut self) -> io::Result<Saved<StoreCommand>> {
            let (disk, saved) = Disk::open(&self.folder)?;
            *self = disk;
            Ok(saved)
        }
    }

    #[test]
    fn passes_the_storage_conformance_check() {
        let folder = std::env::temp_dir().join(format!("store-{}", std::process::id()));
        let (mut disk, _) = Disk::open(&folder).expect("failed to open the storage");
        check(&mut disk, |_| StoreCommand::Begin)
            .expect("the storage should pass the conformance check");
        fs::remove_dir_all(folder).expect("failed to remove the test directory");
    }
}
