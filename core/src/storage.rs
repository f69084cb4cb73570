//! A conformance test for storage implementations.
//!
//! Your storage handles [`Output::Write`] and must recover the state that
//! [`Saved::apply`] would produce. Implement [`Storage`] for it and call [`check`], which runs
//! each kind of write, then the combinations that a real server issues, and compares the recovered
//! state after each. It compares the log as a restarted server would restore it.
//!
//! The check simulates no crash during a write, so it cannot detect a missing `fsync`. Snapshot
//! data is not checked, because only the state machine can interpret it.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::{self, Debug};

use crate::config::Config;
use crate::configuration::{Configuration, Leave, Members, Quorums};
use crate::entry::{Entry, Payload};
use crate::error::ConfigurationError;
use crate::log::Log;
use crate::message::{Body, Message};
use crate::output::{HardState, LogWrite, Output, Saved, Write};
use crate::server::Server;
use crate::snapshot::{Install, Snapshot, SnapshotWrite};
use crate::types::{Index, Position, Round, ServerId, Term, Time, WriteId};

/// The server whose writes are checked, and the imaginary leader that it follows.
const FOLLOWER: ServerId = ServerId(2);
const LEADER: ServerId = ServerId(1);

/// Number of payload kinds, and so of consecutive sample entries that cover them all.
const ENTRY_KINDS: u64 = 3;

/// The interface through which [`check`] tests a storage implementation.
pub trait Storage<C> {
    /// The storage's error type.
    type Error;

    /// Makes `write` and its `entries` durable.
    ///
    /// # Errors
    ///
    /// Returns an error if the write fails, which ends the check with [`CheckError::Failed`].
    fn write(&mut self, write: &Write, entries: &[Entry<C>]) -> Result<(), Self::Error>;

    /// Recovers the state as if after a restart. Discard any in-memory state and reopen the files.
    ///
    /// # Errors
    ///
    /// Returns an error if the state cannot be read, which ends the check with
    /// [`CheckError::Failed`].
    fn load(&mut self) -> Result<Saved<C>, Self::Error>;
}

/// Runs a fixed sequence of writes against an empty storage and verifies the recovered state after
/// each.
///
/// `command` creates a test command for a given log index.
///
/// # Errors
///
/// Returns an error if the storage fails or recovers the wrong state.
///
/// # Examples
///
/// ```
/// use raftworks_core::storage::{self, Storage};
/// use raftworks_core::{Entry, Saved, Write};
///
/// struct InMemory(Saved<Vec<u8>>);
///
/// impl Storage<Vec<u8>> for InMemory {
///     type Error = std::io::Error;
///
///     fn write(&mut self, write: &Write, entries: &[Entry<Vec<u8>>]) -> std::io::Result<()> {
///         self.0.apply(write, entries.iter().cloned());
///         Ok(())
///     }
///
///     fn load(&mut self) -> std::io::Result<Saved<Vec<u8>>> {
///         Ok(self.0.clone())
///     }
/// }
///
/// let mut new = InMemory(Saved::default());
/// storage::check(&mut new, |number| vec![number as u8]).unwrap();
/// ```
pub fn check<C, S>(
    storage: &mut S,
    mut command: impl FnMut(u64) -> C,
) -> Result<(), CheckError<S::Error>>
where
    C: Clone + PartialEq + Debug,
    S: Storage<C>,
{
    let mut expected = Saved::default();
    let found = storage.load().map_err(CheckError::Failed)?;
    compare(WriteId(0), &expected, &found)?;

    for (mut write, entries) in test_writes() {
        let entries: Vec<_> = entries
            .into_iter()
            .map(|entry| with_command(entry, &mut command))
            .collect();
        storage
            .write(&write, &entries)
            .map_err(CheckError::Failed)?;

        // The storage may skip compaction, so remember every entry that it could still have.
        write.compact = None;
        expected.apply(&write, entries);
        let found = storage.load().map_err(CheckError::Failed)?;
        compare(write.id, &expected, &found)?;
    }
    Ok(())
}

/// A failure found by [`check`].
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum CheckError<E> {
    /// The storage returned an error.
    Failed(E),
    /// The recovered state differs from the state that was written.
    Differs {
        /// ID of the last write before the mismatch, or 0 if there was none.
        after: WriteId,
        /// Name of the part of the state that differs.
        what: &'static str,
        /// The expected value, in `Debug` format.
        expected: String,
        /// The recovered value, in `Debug` format.
        found: String,
    },
}

impl<E: fmt::Display> fmt::Display for CheckError<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CheckError::Failed(error) => error.fmt(f),
            CheckError::Differs {
                after,
                what,
                expected,
                found,
            } => write!(
                f,
                "after write {}, expected the {what} to be {expected}, found {found}",
                after.0
            ),
        }
    }
}

impl<E: fmt::Display + Debug> core::error::Error for CheckError<E> {}

fn compare<C: Clone + PartialEq + Debug, E>(
    after: WriteId,
    expected: &Saved<C>,
    found: &Saved<C>,
) -> Result<(), CheckError<E>> {
    let differs = |what, expected: &dyn Debug, found: &dyn Debug| {
        Err(CheckError::Differs {
            after,
            what,
            expected: format!("{expected:?}"),
            found: format!("{found:?}"),
        })
    };

    if found.hard_state != expected.hard_state {
        return differs("hard state", &expected.hard_state, &found.hard_state);
    }
    if found.snapshot != expected.snapshot {
        return differs("snapshot", &expected.snapshot, &found.snapshot);
    }

    if !has_harmless_partial(expected, found) {
        return differs("unfinished snapshot", &expected.partial, &found.partial);
    }

    // A restarted server treats the entries up to `applied` as committed. A write carries no commit
    // index, so the storage cannot know that anything beyond the snapshot is committed.
    let covered = expected
        .snapshot
        .as_ref()
        .map_or(Index::ZERO, |snapshot| snapshot.last.index);
    if found.applied > covered {
        return differs("applied index", &expected.applied, &found.applied);
    }

    if !restores_same_log(expected, found) {
        return differs("log", &expected.entries, &found.entries);
    }
    Ok(())
}

fn has_harmless_partial<C>(expected: &Saved<C>, found: &Saved<C>) -> bool {
    let Some((partial, received)) = &found.partial else {
        return true;
    };

    // A restart ignores a partial snapshot that the current one covers.
    if let Some(current) = &expected.snapshot
        && partial.last.index <= current.last.index
    {
        return true;
    }

    // A partial snapshot may be shorter than what was written, because the leader resends the rest.
    expected
        .partial
        .as_ref()
        .is_some_and(|(written, bytes)| written == partial && received <= bytes)
}

/// Returns whether a server would restart with the same log from both states, except that `found`
/// may be compacted further.
fn restores_same_log<C: Clone + PartialEq>(expected: &Saved<C>, found: &Saved<C>) -> bool {
    let Some(expected) = restore_log(expected) else {
        return false;
    };
    let Some(found) = restore_log(found) else {
        return false;
    };

    // Entries that the snapshot covers count too, because a leader sends them to lagging followers.
    let first = found.base().index.next();
    let last = expected.last().index;
    found.last() == expected.last()
        && expected.contains(found.base())
        && found.range(first, last).eq(expected.range(first, last))
}

fn restore_log<C: Clone>(saved: &Saved<C>) -> Option<Log<C>> {
    Log::restore(saved.snapshot.as_deref(), saved.entries.clone(), true).ok()
}

/// Writes with their entries, whose commands are placeholders.
type Writes = Vec<(Write, Vec<Entry<Vec<u8>>>)>;

/// Replaces an entry's placeholder with one of the application's commands.
fn with_command<C>(entry: Entry<Vec<u8>>, command: impl FnOnce(u64) -> C) -> Entry<C> {
    let payload = match entry.payload {
        Payload::Noop => Payload::Noop,
        Payload::Command(_) => Payload::Command(command(entry.index.0)),
        Payload::Configuration(configuration) => Payload::Configuration(configuration),
    };
    Entry {
        index: entry.index,
        term: entry.term,
        payload,
    }
}

/// Returns the writes to check. The simple ones come first, because their failures are easier to
/// understand.
fn test_writes() -> Writes {
    let mut writes = simple_writes();
    let completed = add_server_writes(&mut writes);
    debug_assert!(completed.is_some(), "the follower accepts every input");
    writes
}

/// The snapshot change in one batch of a follower's inputs.
#[derive(Clone, Copy)]
enum SnapshotInput {
    Nothing,
    /// The follower takes its own snapshot.
    Take,
    /// The leader sends the first half of a snapshot, and never the rest.
    Abandoned,
    /// The leader sends a snapshot whose last entry is in the follower's log.
    Matching,
    /// The leader sends a snapshot that ends after the follower's log.
    BeyondLog,
}

/// Starts a follower from `writes`, and adds what it writes for every combination of a new term, a
/// snapshot change and new entries, and then for changes of a single field.
fn add_server_writes(writes: &mut Writes) -> Option<()> {
    use SnapshotInput::{Abandoned, BeyondLog, Matching, Nothing, Take};

    let mut saved = Saved::default();
    for (write, entries) in &*writes {
        saved.apply(write, entries.iter().cloned());
    }
    let config = Config::new(FOLLOWER);
    let server = Server::new(config, Configuration::joining(), saved, 0, Time(0)).ok()?;
    let mut follower = Follower { server };

    for (term_increase, new_entries) in [(0, 0), (0, ENTRY_KINDS), (1, 0), (1, ENTRY_KINDS)] {
        for input in [Nothing, Take, Abandoned, Matching, BeyondLog] {
            // Start with a newly committed entry, followed by uncommitted ones.
            let term = follower.server.term();
            follower.append(term, ENTRY_KINDS, follower.server.commit_index().next())?;
            follower.flush(writes)?;

            let term = Term(term.0.saturating_add(term_increase));
            follower.change_snapshot(input)?;
            follower.append(term, new_entries, Index::ZERO)?;
            follower.flush(writes)?;
        }
    }

    add_votes(&mut follower, writes)?;
    add_configurations(&mut follower, writes)
}

/// Adds writes that change only the term, or only the vote.
fn add_votes(follower: &mut Follower, writes: &mut Writes) -> Option<()> {
    // The follower first votes in a term that it has already persisted. It then votes for the same
    // candidate in the next term.
    let current = follower.server.term();
    for term in [current, Term(current.0.saturating_add(1))] {
        let body = Body::RequestVote {
            last: follower.server.log().last(),
            transfer: true,
        };
        follower.receive(term, body)?;
        follower.flush(writes)?;
    }
    Some(())
}

/// Adds writes that store each of [`varied_configurations`] in an entry, and then in a snapshot.
fn add_configurations(follower: &mut Follower, writes: &mut Writes) -> Option<()> {
    let term = follower.server.term();
    for configuration in varied_configurations().ok()? {
        let previous = follower.server.log().last();
        let index = previous.index.next();
        let payload = Payload::Configuration(Arc::new(configuration));
        let body = Body::AppendEntries {
            previous,
            entries: Vec::from([Entry {
                index,
                term,
                payload,
            }]),
            commit: index,
            round: Round(0),
        };
        follower.receive(term, body)?;
        follower.flush(writes)?;

        follower.change_snapshot(SnapshotInput::Take)?;
        follower.flush(writes)?;
    }
    Some(())
}

/// Returns a sequence of configurations in which each field changes by itself, and changes back.
fn varied_configurations() -> Result<Vec<Configuration>, ConfigurationError> {
    let plain = Members::new([1, 2, 3, 4].map(ServerId).to_vec())?;
    let variants = [
        Members::new([1, 2, 3, 5].map(ServerId).to_vec())?,
        plain.clone().with_learners(Vec::from([ServerId(5)]))?,
        plain.clone().with_quorums(Quorums {
            election: 4,
            commit: 3,
        })?,
        plain.clone().with_quorums(Quorums {
            election: 3,
            commit: 2,
        })?,
        plain
            .clone()
            .with_address(ServerId(1), "10.0.0.1:7001".into()),
        // A server's address is set before it becomes a member.
        plain
            .clone()
            .with_address(ServerId(6), "10.0.0.6:7001".into()),
        plain.clone().with_locked_out(Vec::from([ServerId(7)]))?,
    ];

    let mut configurations = Vec::new();
    for variant in variants {
        configurations.extend([
            plain.clone().into(),
            variant.clone().into(),
            plain.clone().into(),
            Configuration::joint(variant.clone(), plain.clone(), Leave::Automatic),
            Configuration::joint(variant, plain.clone(), Leave::OnRequest),
        ]);
    }
    Ok(configurations)
}

/// A server that follows an imaginary leader. Its methods return `None` if it refuses an input.
struct Follower {
    server: Server<Vec<u8>>,
}

impl Follower {
    fn receive(&mut self, term: Term, body: Body<Vec<u8>>) -> Option<()> {
        let message = Message {
            from: LEADER,
            to: self.server.id(),
            term,
            body,
        };
        self.server.receive(Time(0), message).ok()
    }

    /// Receives `count` entries after the commit index, which replace any from an earlier term.
    fn append(&mut self, term: Term, count: u64, commit: Index) -> Option<()> {
        let previous = self
            .server
            .log()
            .last_at_most(self.server.commit_index(), term);
        let entries = (1..=count).map(|offset| sample_entry(term.0, previous.index.plus(offset).0));
        let body = Body::AppendEntries {
            previous,
            entries: entries.collect(),
            commit,
            round: Round(0),
        };
        self.receive(term, body)
    }

    fn change_snapshot(&mut self, input: SnapshotInput) -> Option<()> {
        let commit = self.server.commit_index();
        let (last, size_bytes) = match input {
            SnapshotInput::Nothing => return Some(()),
            SnapshotInput::Take => return self.server.snapshot_taken(commit, 0).ok().map(drop),
            SnapshotInput::Abandoned => (commit.next(), 2),
            SnapshotInput::Matching => (commit.next(), 1),
            SnapshotInput::BeyondLog => (self.server.log().last().index.plus(2), 1),
        };

        // The chunk has one byte, so it completes only a snapshot of that size.
        let term = self.server.term();
        let body = Body::InstallSnapshot {
            snapshot: sample_snapshot(term.0, last.0, size_bytes),
            offset: 0,
            data: b"h".to_vec(),
            done: size_bytes == 1,
            round: Round(0),
        };
        self.receive(term, body)
    }

    /// Completes the server's writes, and adds them to `writes` with consecutive IDs.
    fn flush(&mut self, writes: &mut Writes) -> Option<()> {
        while let Some(output) = self.server.poll() {
            if let Output::Write(write) = output {
                let entries = self.server.entries_of(&write).cloned().collect();
                self.server.written(Time(0), write.id).ok()?;
                let id = WriteId(writes.len() as u64).next();
                writes.push((Write { id, ..write }, entries));
            }
        }
        Some(())
    }
}

/// Returns an entry whose kind rotates with its index, so that three in a row cover every kind.
fn sample_entry(term: u64, index: u64) -> Entry<Vec<u8>> {
    Entry {
        index: Index(index),
        term: Term(term),
        payload: match index % ENTRY_KINDS {
            0 => Payload::Configuration(sample_configuration()),
            1 => Payload::Noop,
            _ => Payload::Command(Vec::new()),
        },
    }
}

/// Returns a handwritten sequence with each kind of write.
fn simple_writes() -> Writes {
    // The arguments are the term and index of the snapshot's last entry, and its size in bytes.
    let own = sample_snapshot(1, 2, 0);
    let conflicting = sample_snapshot(3, 6, 5);
    let matching = sample_snapshot(3, 8, 2);

    let write = WriteBuilder::default;
    let writes = [
        write().vote(1, Some(ServerId(2))),
        write().log(1, &[1, 1, 1]),
        // A new leader overwrites the tail of the log, and the next write only truncates it.
        write().vote(2, None).log(3, &[2, 2]),
        write().vote(3, Some(ServerId(1))).log(4, &[]),
        write().taken(&own),
        write().log(4, &[2, 2, 2, 2, 2]),
        // Install a snapshot that conflicts with the log.
        write().chunk(&conflicting, 0, b"abc", None),
        write().chunk(&conflicting, 3, b"d", None),
        write().chunk(&conflicting, 4, b"e", Some(Install::DropLog)),
        write().log(7, &[3]),
        write().log(8, &[3, 3]),
        // Install a snapshot that matches the log, so later entries are kept.
        write().chunk(&matching, 0, b"f", None),
        write().chunk(&matching, 1, b"g", Some(Install::KeepLog)),
        write().vote(4, None).log(10, &[4]),
    ];
    writes
        .into_iter()
        .zip(1..)
        .map(|(builder, id)| builder.build(WriteId(id)))
        .collect()
}

#[derive(Default)]
struct WriteBuilder {
    hard_state: Option<HardState>,
    snapshot: Option<SnapshotWrite>,
    compact: Option<Index>,
    log: Option<LogWrite>,
    entries: Vec<Entry<Vec<u8>>>,
}

impl WriteBuilder {
    fn vote(mut self, term: u64, voted_for: Option<ServerId>) -> WriteBuilder {
        let term = Term(term);
        self.hard_state = Some(HardState { term, voted_for });
        self
    }

    /// Replaces the log from index `first` onward with one entry for each of `terms`.
    fn log(mut self, first: u64, terms: &[u64]) -> WriteBuilder {
        self.entries = terms
            .iter()
            .zip(first..)
            .map(|(&term, index)| sample_entry(term, index))
            .collect();

        let first = Index(first);
        let last = self
            .entries
            .last()
            .map_or(first.previous(), |entry| entry.index);
        self.log = Some(LogWrite { first, last });
        self
    }

    fn taken(mut self, snapshot: &Arc<Snapshot>) -> WriteBuilder {
        self.snapshot = Some(SnapshotWrite::Taken(Arc::clone(snapshot)));
        self.compact = Some(snapshot.last.index);
        self
    }

    /// Stores a chunk. One that installs the snapshot also compacts the entries that it covers.
    fn chunk(
        mut self,
        snapshot: &Arc<Snapshot>,
        offset: u64,
        data: &[u8],
        installs: Option<Install>,
    ) -> WriteBuilder {
        self.snapshot = Some(SnapshotWrite::Part {
            snapshot: Arc::clone(snapshot),
            offset,
            data: data.to_vec(),
            installs,
        });
        self.compact = installs.map(|_| snapshot.last.index);
        self
    }

    fn build(self, id: WriteId) -> (Write, Vec<Entry<Vec<u8>>>) {
        let write = Write {
            id,
            hard_state: self.hard_state,
            snapshot: self.snapshot.map(Box::new),
            compact: self.compact,
            log: self.log,
        };
        (write, self.entries)
    }
}

/// Returns a joint configuration with learners, addresses and custom quorums.
fn sample_configuration() -> Arc<Configuration> {
    let members = |voters: &[u64], learner| {
        let voters = voters.iter().copied().map(ServerId).collect();
        let quorums = Quorums {
            election: 3,
            commit: 2,
        };
        Members::new(voters)?
            .with_learners(Vec::from([ServerId(learner)]))?
            .with_address(ServerId(learner), Arc::from("10.0.0.1:7001"))
            .with_quorums(quorums)
    };

    let joint = members(&[1, 2, 3, 4], 5).and_then(|outgoing| {
        let incoming = members(&[1, 2, 3, 5], 4)?;
        Ok(Configuration::joint(outgoing, incoming, Leave::OnRequest))
    });
    // These members are valid. The fallback only stands in for `unwrap`, which this crate denies.
    Arc::new(joint.unwrap_or(Configuration::joining()))
}

fn sample_snapshot(term: u64, index: u64, size_bytes: u64) -> Arc<Snapshot> {
    Arc::new(Snapshot {
        last: Position {
            term: Term(term),
            index: Index(index),
        },
        configuration: sample_configuration(),
        taken_by: LEADER,
        size_bytes,
    })
}
