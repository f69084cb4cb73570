//! raft-io 0.5.0 installs a late snapshot even if it has applied newer entries.

#[path = "../../known_bug.rs"]
mod known_bug;

use raft_io_adapter::RaftIo;
use raftworks_harness::{Harness, Property};

#[test]
fn adapter_conforms() {
    Harness::new::<RaftIo>().conformance().assert_passed();
}

#[test]
fn search_finds_the_rollback() {
    known_bug::assert_found(Harness::new::<RaftIo>(), Property::SnapshotConsistency);
}

#[test]
fn example_recording_is_current() {
    known_bug::assert_recorded(&Harness::new::<RaftIo>(), Property::SnapshotConsistency);
}
