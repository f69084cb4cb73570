//! A conformance test for storage implementations.
//!
//! Your storage handles [`Output::Write`](crate::Output::Write) and must recover the state that
//! [`Saved::apply`] would produce. Implement [`Storage`] for it and call [`check`], which runs
//! every kind of write and compares the recovered state after each. Snapshot data is not checked,
//! because only the state machine can interpret it.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::{self, Debug};

use crate::configuration::{Configuration, Leave, Members, Quorums};
use crate::entry::{Entry, Payload};
use crate::output::{HardState, LogWrite, Saved, Write};
use crate::snapshot::{Install, Snapshot, SnapshotWrite};
use crate::types::{Index, Position, ServerId, Term, WriteId};

/// The interface through which [`check`] tests a storage implementation.
pub trait Storage<C> {
    /// The storage's error type.
    type Error;

    /// Makes `write` and its `entries` durable.
    fn write(&mut self, write: &Write, entries: &[Entry<C>]) -> Result<(), Self::Error>;

    /// Recovers the state as if after a restart. Discard any in-memory state and reopen the files.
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
    command: impl FnMut(u64) -> C,
) -> Result<(), CheckError<S::Error>>
where
    C: Clone + PartialEq + Debug,
    S: Storage<C>,
{
    let mut expected = Saved::default();
    let found = storage.load().map_err(CheckError::Failed)?;
    compare(WriteId(0), &expected, &found)?;
    for (write, entries) in test_writes(command) {
        storage
            .write(&write, &entries)
            .map_err(CheckError::Failed)?;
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

fn compare<C: PartialEq + Debug, E>(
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
    let covered = expected
        .snapshot
        .as_ref()
        .map(|snapshot| snapshot.last.index);
    // A partial snapshot may be shorter than expected, because the leader resends the rest. An
    // obsolete one may also be left over.
    let is_harmless = |(snapshot, received): &(Arc<Snapshot>, u64)| {
        let written = expected.partial.as_ref();
        Some(snapshot.last.index) <= covered
            || written.is_some_and(|(other, bytes)| other == snapshot && received <= bytes)
    };
    if !found.partial.as_ref().is_none_or(is_harmless) {
        return differs("unfinished snapshot", &expected.partial, &found.partial);
    }
    // Compacted entries may remain, as long as the log has no gaps.
    let needed = |saved: &Saved<C>| {
        let is_covered = |entry: &Entry<C>| Some(entry.index) <= covered;
        saved.entries.partition_point(is_covered)
    };
    let follows = |pair: &[Entry<C>]| matches!(pair, [a, b] if b.index == a.index.next());
    let same = found.entries.get(needed(found)..) == expected.entries.get(needed(expected)..);
    if !same || !found.entries.windows(2).all(follows) {
        return differs("log", &expected.entries, &found.entries);
    }
    Ok(())
}

/// A compact description of a write: the hard state, the snapshot change, the compaction index, and
/// the first changed log index with the terms of the new entries.
type WriteSpec<'a> = (
    Option<HardState>,
    Option<SnapshotWrite>,
    Option<u64>,
    Option<(u64, &'a [u64])>,
);

/// Returns a realistic sequence of writes, each with its entries.
fn test_writes<C>(mut command: impl FnMut(u64) -> C) -> Vec<(Write, Vec<Entry<C>>)> {
    let vote = |term, voted_for: Option<u64>| HardState {
        term: Term(term),
        voted_for: voted_for.map(ServerId),
    };
    let (own, sent, later) = (snapshot(1, 2, 0), snapshot(3, 6, 5), snapshot(3, 8, 2));
    let part = |snapshot: &Arc<Snapshot>, offset, data: &[u8], installs| SnapshotWrite::Part {
        snapshot: Arc::clone(snapshot),
        offset,
        data: data.to_vec(),
        installs,
    };
    let taken = SnapshotWrite::Taken(Arc::clone(&own));
    let specs: [WriteSpec<'_>; 14] = [
        (Some(vote(1, Some(2))), None, None, None),
        (None, None, None, Some((1, &[1, 1, 1]))),
        // A new leader overwrites the tail of the log, and the next write only truncates it.
        (Some(vote(2, None)), None, None, Some((3, &[2, 2]))),
        (Some(vote(3, Some(1))), None, None, Some((4, &[]))),
        (None, Some(taken), Some(2), None),
        (None, None, None, Some((4, &[2, 2, 2, 2, 2]))),
        // Install a snapshot that conflicts with the log.
        (None, Some(part(&sent, 0, b"abc", None)), None, None),
        (None, Some(part(&sent, 3, b"d", None)), None, None),
        (
            None,
            Some(part(&sent, 4, b"e", Some(Install::DropLog))),
            Some(6),
            None,
        ),
        (None, None, None, Some((7, &[3]))),
        (None, None, None, Some((8, &[3, 3]))),
        // Install a snapshot that matches the log, so later entries are kept.
        (None, Some(part(&later, 0, b"f", None)), None, None),
        (
            None,
            Some(part(&later, 1, b"g", Some(Install::KeepLog))),
            Some(8),
            None,
        ),
        (Some(vote(4, None)), None, None, Some((10, &[4]))),
    ];
    let write = |(spec, id): (WriteSpec<'_>, u64)| {
        let (hard_state, snapshot, compact, log) = spec;
        let (first, terms) = log.unwrap_or((1, &[]));
        let entries = terms.iter().zip(first..).map(|(&term, index)| Entry {
            index: Index(index),
            term: Term(term),
            payload: match index % 3 {
                0 => Payload::Configuration(configuration()),
                _ => Payload::Command(command(index)),
            },
        });
        let entries: Vec<Entry<C>> = entries.collect();
        let first = Index(first);
        let last = entries.last().map_or(first.previous(), |entry| entry.index);
        let write = Write {
            id: WriteId(id),
            hard_state,
            snapshot: snapshot.map(Box::new),
            compact: compact.map(Index),
            log: log.map(|_| LogWrite { first, last }),
        };
        (write, entries)
    };
    specs.into_iter().zip(1..).map(write).collect()
}

/// Returns a joint configuration with learners, addresses and custom quorums.
fn configuration() -> Arc<Configuration> {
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
    let both = members(&[1, 2, 3, 4], 5).and_then(|outgoing| {
        let members = members(&[1, 2, 3, 5], 4)?;
        Ok(Configuration::joint(outgoing, members, Leave::OnRequest))
    });
    Arc::new(both.unwrap_or(Configuration::joining()))
}

fn snapshot(term: u64, index: u64, size_bytes: u64) -> Arc<Snapshot> {
    Arc::new(Snapshot {
        last: Position {
            term: Term(term),
            index: Index(index),
        },
        configuration: configuration(),
        taken_by: ServerId(1),
        size_bytes,
    })
}
