//! Tests of the state machine, snapshot, exactly-once and abort checks (I13, I20, I21 and I24).

use std::sync::Arc;

use raftworks_core::Snapshot;
use raftworks_sim::AbortReason;

use super::*;
use crate::safety::SnapshotFault;

#[test]
fn i13_state_machines_apply_the_same_entries_and_reach_the_same_state() {
    let mut checker = checker_for(3);
    checker.on_applied(S1, &entry(1, 1), executed(), 10);
    checker.on_applied(S2, &entry(1, 1), executed(), 10);
    checker.on_applied(S1, &entry(2, 1), executed(), 20);
    // After a restart, a server reapplies its log from the beginning.
    checker.on_restart(S1, ObservedState::default(), &configuration(&[1, 2, 3]));
    checker.on_applied(S1, &entry(1, 1), executed(), 10);
    assert_eq!(all_violations(&checker), []);

    let mut other = checker.clone();
    other.on_applied(S3, &entry_with(1, 1, "b"), executed(), 10);
    let detail = ViolationDetail::AppliedDifferently {
        server: S3,
        index: Index(1),
    };
    assert_eq!(
        all_violations(&other),
        [(Property::StateMachineSafety, detail)]
    );

    checker.on_applied(S3, &entry(1, 1), executed(), 11);
    let detail = ViolationDetail::StatesDiffer {
        server: S3,
        index: Index(1),
    };
    assert_eq!(
        all_violations(&checker),
        [(Property::StateMachineSafety, detail)]
    );
}

fn snapshot(index: u64, term: u64) -> Snapshot {
    Snapshot {
        last: position(index, term),
        configuration: Arc::new(configuration(&[1, 2, 3])),
        taken_by: S1,
        size_bytes: 9,
    }
}

/// Returns a checker in which servers 1 and 2 store two entries, and server 1 has applied them.
fn with_two_entries() -> Checker {
    let mut checker = checker_for(3);
    for server in [S1, S2] {
        store(&mut checker, server, 1, &[entry(1, 1), entry(2, 1)]);
    }
    checker.on_applied(S1, &entry(1, 1), executed(), 10);
    checker.on_applied(S1, &entry(2, 1), executed(), 20);
    checker
}

fn fault(checker: &Checker) -> Option<SnapshotFault> {
    let found = details_of(checker, Property::SnapshotConsistency);
    found.first().map(|detail| match detail {
        ViolationDetail::SnapshotWrong { fault, .. } => *fault,
        other => panic!("{other}"),
    })
}

#[test]
fn i20_snapshot_matches_the_committed_log() {
    let mut checker = with_two_entries();
    checker.on_snapshot_taken(S1, &snapshot(2, 1), 20);
    checker.on_snapshot_installed(S3, &snapshot(2, 1));
    checker.on_snapshot_persisted(S3, &snapshot(2, 1));
    checker.on_snapshot_restored(S3, &snapshot(2, 1), 20);
    assert_eq!(all_violations(&checker), []);
    assert_eq!(
        checker.last_log_position(S3),
        position(2, 1),
        "its log is what it covers"
    );

    let taken = |snapshot: &Snapshot, digest| {
        let mut checker = checker.clone();
        checker.on_snapshot_taken(S1, snapshot, digest);
        fault(&checker)
    };
    assert_eq!(taken(&snapshot(3, 1), 20), Some(SnapshotFault::LastEntry));
    assert_eq!(taken(&snapshot(2, 2), 20), Some(SnapshotFault::LastEntry));
    assert_eq!(taken(&snapshot(2, 1), 21), Some(SnapshotFault::State));
    let other = Snapshot {
        configuration: Arc::new(configuration(&[1, 2])),
        ..snapshot(2, 1)
    };
    assert_eq!(taken(&other, 20), Some(SnapshotFault::Configuration));
}

/// A duplicated or delayed snapshot must not roll a server back.
#[test]
fn i20_installing_never_lowers_commit_or_applied_index() {
    let mut checker = with_two_entries();
    let state = ObservedState {
        commit: Index(2),
        ..observed_state(&checker, S2, 1, Role::Follower)
    };
    observe(&mut checker, S2, state);

    let mut installs = checker.clone();
    installs.on_snapshot_installed(S2, &snapshot(1, 1));
    assert_eq!(fault(&installs), Some(SnapshotFault::LowersIndices));

    checker.on_snapshot_restored(S1, &snapshot(1, 1), 10);
    assert_eq!(fault(&checker), Some(SnapshotFault::LowersIndices));
}

/// Entries retained after a snapshot must extend the log that the snapshot covers.
#[test]
fn i20_a_retained_suffix_matches() {
    let mut checker = with_two_entries();
    // This log has the same term at the snapshot's last index, but a different prefix.
    let other = [entry_with(1, 1, "b"), entry(2, 1), entry(3, 1)];
    checker.on_log_changed(S3, Term(1), false, Index(1), &other);
    checker.on_snapshot_installed(S3, &snapshot(2, 1));
    assert_eq!(fault(&checker), Some(SnapshotFault::Suffix));
}

#[test]
fn i21_a_command_changes_the_state_once() {
    let repeated = |index| Entry {
        index: Index(index),
        ..entry(1, 1)
    };
    let mut checker = checker_for(3);
    checker.on_applied(S1, &entry(1, 1), executed(), 10);
    checker.on_applied(S1, &repeated(2), deduplicated(), 10);
    checker.on_applied(S2, &entry(1, 1), executed(), 10);
    assert_eq!(all_violations(&checker), []);

    let detail = |index| ViolationDetail::AppliedTwice {
        client: ClientId(1),
        sequence: 1,
        index: Index(index),
    };
    // A server that lost its session table applies the duplicate again.
    let mut lost = checker.clone();
    lost.on_applied(S2, &repeated(2), executed(), 11);
    assert_eq!(details_of(&lost, Property::ExactlyOnce), [detail(2)]);

    // The first server to apply this entry also fails to deduplicate it.
    checker.on_applied(S1, &repeated(3), executed(), 12);
    assert_eq!(
        all_violations(&checker),
        [(Property::ExactlyOnce, detail(3))]
    );
}

/// A duplicate gets the original response, unless the client has already acknowledged receiving it.
#[test]
fn i21_duplicate_gets_the_original_response() {
    let command = |index, sequence, first_pending| {
        let kind = raftworks_sim::kv::CommandKind::Get;
        let command = Command::with_kind(ClientId(1), sequence, first_pending, "x".into(), kind);
        Entry {
            index: Index(index),
            term: Term(1),
            payload: Payload::Command(command),
        }
    };
    let expired = ApplySummary {
        executed: false,
        expired: true,
        result_hash: 2,
    };
    let other = ApplySummary {
        result_hash: 7,
        ..deduplicated()
    };

    // Two commands are in flight at once, and the second arrives first.
    let mut checker = checker_for(3);
    checker.on_applied(S1, &command(1, 2, 1), executed(), 1);
    checker.on_applied(S1, &command(2, 1, 1), executed(), 2);
    checker.on_applied(S1, &command(3, 2, 1), deduplicated(), 2);
    assert_eq!(all_violations(&checker), []);

    let detail = ViolationDetail::ResponsesDiffer {
        client: ClientId(1),
        sequence: 1,
        index: Index(4),
    };
    for wrong in [other, expired] {
        let mut checker = checker.clone();
        checker.on_applied(S1, &command(4, 1, 1), wrong, 2);
        assert_eq!(all_violations(&checker), [(Property::ExactlyOnce, detail)]);
    }

    // This command acknowledges the response to the first one.
    checker.on_applied(S1, &command(4, 3, 2), executed(), 3);
    checker.on_applied(S1, &command(5, 1, 1), expired, 3);
    assert_eq!(all_violations(&checker), []);
}

#[test]
fn i24_aborted_run_is_a_violation() {
    let mut checker = checker_for(3);
    checker.end_event(None);
    assert_eq!(all_violations(&checker), []);

    checker.begin_event(1, Time(7));
    let abort_reason = AbortReason::TimeStalled {
        time: Time(7),
        events: 10_001,
    };
    checker.end_event(Some(&abort_reason));
    let detail = ViolationDetail::Aborted(abort_reason);
    assert_eq!(all_violations(&checker), [(Property::RunsOn, detail)]);
}
