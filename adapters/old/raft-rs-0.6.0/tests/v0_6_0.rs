//! raft-rs 0.6.0 has the fix for `Ready::must_sync`, on which the current adapter relies. Only its
//! `Storage` trait differs from that of 0.7.0.

#[path = "../../../raft-rs/src/describe.rs"]
mod describe;
#[allow(dead_code, reason = "the workarounds stay on")]
#[path = "../../../raft-rs/src/node.rs"]
mod node;
#[path = "../../../raft-rs/src/store.rs"]
mod store;
#[path = "../../../raft-rs/src/ticks.rs"]
mod ticks;

use node::RaftRs;
use raft::eraftpb::{Entry, Snapshot};
use raft::{RaftState, Result};
use raftworks_harness::Harness;
use store::Store;

const NAME: &str = "raft-rs 0.6.0";

#[test]
fn passes_500_seeds() {
    let harness = Harness::new::<RaftRs>().seeds(0..500);
    harness.fuzz().assert_passed();
}

#[test]
#[ignore = "takes minutes"]
fn passes_20_000_seeds() {
    let harness = Harness::new::<RaftRs>().seeds(0..20_000);
    harness.fuzz().assert_passed();
}

impl raft::Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(self.raft_state())
    }

    fn entries(&self, low: u64, high: u64, max_size: impl Into<Option<u64>>) -> Result<Vec<Entry>> {
        self.slice(low..high, max_size.into())
    }

    fn term(&self, index: u64) -> Result<u64> {
        self.term_at(index)
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.snapshot_index() + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.last_entry_index())
    }

    fn snapshot(&self, _request_index: u64) -> Result<Snapshot> {
        Ok(self.take_snapshot())
    }
}
