//! Tests that the storage conformance check accepts correct implementations and detects faulty
//! ones.

use std::sync::Arc;

use raftworks_core::storage::{self, CheckError, Storage};
use raftworks_core::{
    Configuration, Entry, HardState, Index, Install, Members, Payload, Saved, Snapshot,
    SnapshotWrite, Write, WriteId,
};

use crate::common::Bytes;

/// An in-memory storage that passes each write through a corrupting function.
struct FaultyStorage {
    saved: Saved<Bytes>,
    corrupt: fn(&mut Write, &mut Vec<Entry<Bytes>>),
}

impl Storage<Bytes> for FaultyStorage {
    type Error = &'static str;

    fn write(&mut self, write: &Write, entries: &[Entry<Bytes>]) -> Result<(), &'static str> {
        let mut write = write.clone();
        let mut entries = entries.to_vec();
        (self.corrupt)(&mut write, &mut entries);
        self.saved.apply(&write, entries);
        Ok(())
    }

    fn load(&mut self) -> Result<Saved<Bytes>, &'static str> {
        Ok(self.saved.clone())
    }
}

/// Runs the conformance check on a storage that applies `corrupt` to each write. Returns the write
/// after which a mismatch was detected and the part of the state that differed.
fn first_mismatch(
    corrupt: fn(&mut Write, &mut Vec<Entry<Bytes>>),
) -> Option<(WriteId, &'static str)> {
    let mut storage = FaultyStorage {
        saved: Saved::default(),
        corrupt,
    };
    match storage::check(&mut storage, |number| vec![number as u8]) {
        Ok(()) => None,
        Err(CheckError::Differs { after, what, .. }) => Some((after, what)),
        Err(other) => panic!("no such fault: {other:?}"),
    }
}

#[test]
fn correct_storage_passes() {
    assert_eq!(first_mismatch(|_, _| {}), None);
    // A storage is allowed to postpone compaction.
    assert_eq!(first_mismatch(|write, _| write.compact = None), None);
}

#[test]
fn lost_state_is_detected() {
    let vote = first_mismatch(|write, _| {
        let forget = |state: HardState| HardState {
            voted_for: None,
            ..state
        };
        write.hard_state = write.hard_state.map(forget);
    });
    assert_eq!(vote, Some((WriteId(1), "hard state")));

    let entry = first_mismatch(|_, entries| drop(entries.pop()));
    assert_eq!(entry, Some((WriteId(2), "log")));

    let removal = first_mismatch(|write, entries| {
        if entries.is_empty() {
            write.log = None;
        }
    });
    assert_eq!(removal, Some((WriteId(4), "log")));

    let snapshot = first_mismatch(|write, _| write.snapshot = None);
    assert_eq!(snapshot, Some((WriteId(5), "snapshot")));

    let too_much = first_mismatch(|write, _| write.compact = write.compact.map(Index::next));
    assert_eq!(too_much, Some((WriteId(5), "log")));
}

#[test]
fn log_kept_after_snapshot_installation_is_detected() {
    let kept = first_mismatch(|write, _| {
        if let Some(SnapshotWrite::Part { installs, .. }) = write.snapshot.as_deref_mut() {
            *installs = installs.map(|_| Install::KeepLog);
        }
    });
    assert_eq!(kept, Some((WriteId(9), "log")));
}

#[test]
fn lost_configurations_are_detected() {
    let lost = first_mismatch(|_, entries| entries.retain(|entry| entry.command().is_some()));
    assert_eq!(lost, Some((WriteId(2), "log")));

    let only_voters = first_mismatch(|write, _| {
        let changes = write.snapshot.as_deref_mut();
        let Some(SnapshotWrite::Taken(of) | SnapshotWrite::Part { snapshot: of, .. }) = changes
        else {
            return;
        };
        let mut other = Snapshot::clone(of);
        let voters = of.configuration.voters().to_vec();
        other.configuration = Arc::new(Configuration::new(voters).unwrap());
        *of = Arc::new(other);
    });
    assert_eq!(only_voters, Some((WriteId(5), "snapshot")));
}

#[test]
fn lost_no_op_entries_are_detected() {
    let lost = first_mismatch(|_, entries| entries.retain(|entry| entry.payload != Payload::Noop));
    assert_eq!(lost, Some((WriteId(2), "log")));
}

#[test]
fn lost_parts_of_combined_writes_are_detected() {
    // This is the effect of writing the log before installing the snapshot.
    let entries = first_mismatch(|write, entries| {
        if let Some(SnapshotWrite::Part { installs, .. }) = write.snapshot.as_deref()
            && *installs == Some(Install::DropLog)
        {
            entries.clear();
        }
    });
    assert!(matches!(entries, Some((_, "log"))));

    let term = first_mismatch(|write, _| {
        if write.snapshot.is_some() {
            write.hard_state = None;
        }
    });
    assert!(matches!(term, Some((_, "hard state"))));
}

#[test]
fn storage_errors_are_propagated() {
    struct Full;
    impl Storage<Bytes> for Full {
        type Error = &'static str;
        fn write(&mut self, _: &Write, _: &[Entry<Bytes>]) -> Result<(), &'static str> {
            Err("no room")
        }
        fn load(&mut self) -> Result<Saved<Bytes>, &'static str> {
            Ok(Saved::default())
        }
    }

    let failed = storage::check(&mut Full, |_| Vec::new());
    assert_eq!(failed, Err(CheckError::Failed("no room")));
}

/// An in-memory storage whose corrupting function also has access to the stored state.
struct StatefulStorage<F> {
    saved: Saved<Bytes>,
    corrupt: F,
}

impl<F: Fn(&mut Saved<Bytes>, &mut Write)> Storage<Bytes> for StatefulStorage<F> {
    type Error = &'static str;

    fn write(&mut self, write: &Write, entries: &[Entry<Bytes>]) -> Result<(), &'static str> {
        let mut write = write.clone();
        (self.corrupt)(&mut self.saved, &mut write);
        self.saved.apply(&write, entries.iter().cloned());
        Ok(())
    }

    fn load(&mut self) -> Result<Saved<Bytes>, &'static str> {
        Ok(self.saved.clone())
    }
}

/// Returns the part of the state that differs if `corrupt` runs before each write.
fn differing_part(corrupt: impl Fn(&mut Saved<Bytes>, &mut Write)) -> Option<&'static str> {
    let mut storage = StatefulStorage {
        saved: Saved::default(),
        corrupt,
    };
    match storage::check(&mut storage, |number| vec![number as u8]).err()? {
        CheckError::Differs { what, .. } => Some(what),
        other => panic!("no such fault: {other:?}"),
    }
}

#[test]
fn term_and_vote_must_each_be_saved_alone() {
    let vote = differing_part(|saved, write| {
        write
            .hard_state
            .take_if(|new| new.term == saved.hard_state.term);
    });
    assert_eq!(vote, Some("hard state"));

    let term = differing_part(|saved, write| {
        let old = saved.hard_state.voted_for;
        write
            .hard_state
            .take_if(|new| old.is_some() && new.voted_for == old);
    });
    assert_eq!(term, Some("hard state"));
}

#[test]
fn covered_entries_of_a_dropped_log_are_detected() {
    let kept = differing_part(|saved, write| {
        write.compact = None;
        if let Some(SnapshotWrite::Part {
            snapshot,
            installs: Some(install @ Install::DropLog),
            ..
        }) = write.snapshot.as_deref_mut()
            && saved
                .entries
                .iter()
                .any(|entry| entry.index == snapshot.last.index)
        {
            saved
                .entries
                .retain(|entry| entry.index <= snapshot.last.index);
            *install = Install::KeepLog;
        }
    });
    assert_eq!(kept, Some("log"));
}

#[test]
fn compaction_that_only_erases_payloads_is_detected() {
    let erased = differing_part(|saved, write| {
        let compacted = write.compact.take();
        for entry in &mut saved.entries {
            if Some(entry.index) <= compacted {
                entry.payload = Payload::Noop;
            }
        }
    });
    assert_eq!(erased, Some("log"));
}

#[test]
fn invented_applied_index_is_detected() {
    let applied = differing_part(|saved, write| {
        saved.applied = write.log.map_or(saved.applied, |log| log.last);
    });
    assert_eq!(applied, Some("applied index"));
}

#[test]
fn partial_snapshot_of_another_identity_is_detected() {
    let partial = differing_part(|_, write| {
        if let Some(SnapshotWrite::Part {
            snapshot,
            installs: None,
            ..
        }) = write.snapshot.as_deref_mut()
        {
            Arc::make_mut(snapshot).taken_by.0 += 1;
        }
    });
    assert_eq!(partial, Some("unfinished snapshot"));
}

/// Copies members through their accessors as a handwritten codec would, except for `omitted`.
fn recode(members: &Members, omitted: &str) -> Members {
    let mut copy = Members::new(members.voters().to_vec())
        .and_then(|copy| copy.with_learners(members.learners().to_vec()))
        .and_then(|copy| copy.with_quorums(members.quorums()))
        .unwrap();
    for (id, address) in members.addresses() {
        if members.contains(id) || omitted != "early address" {
            copy = copy.with_address(id, Arc::clone(address));
        }
    }
    if omitted != "locked out" {
        copy = copy.with_locked_out(members.locked_out().to_vec()).unwrap();
    }
    copy
}

#[test]
fn handwritten_codec_must_keep_every_field_of_the_members() {
    for (omitted, expected) in [
        ("nothing", None),
        ("early address", Some("snapshot")),
        ("locked out", Some("snapshot")),
    ] {
        let found = differing_part(|_, write| {
            if let Some(SnapshotWrite::Taken(snapshot)) = write.snapshot.as_deref_mut()
                && !snapshot.configuration.is_joint()
            {
                let members = recode(snapshot.configuration.members().unwrap(), omitted);
                Arc::make_mut(snapshot).configuration = Arc::new(members.into());
            }
        });
        assert_eq!(found, expected, "{omitted}");
    }
}
