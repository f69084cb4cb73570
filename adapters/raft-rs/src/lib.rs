//! Runs [raft-rs](https://github.com/tikv/raft-rs) in the Raftworks simulator.
//!
//! The adapter plays the part of an application such as TiKV. It passes each input to a `RawNode`,
//! and then handles `Ready`s until there are none left.
//!
//! - `node`: the inputs, the `Ready` loop and the workarounds. Start here.
//! - `store`: the log, and the records that make it durable.
//! - `ticks`: the configuration, and the conversion of time into ticks.
//! - `describe`: translates state and messages for the checkers.
//!
//! The adapters for old releases share these modules, so only this file is specific to 0.7.

mod describe;
mod node;
mod store;
mod ticks;

use raft::eraftpb::{Entry, Snapshot};
use raft::{GetEntriesContext, RaftState, Result};

pub use node::{RaftRs, Workaround};
use store::Store;

const NAME: &str = "raft-rs 0.7.0";

impl raft::Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(self.raft_state())
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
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

    fn snapshot(&self, _request_index: u64, _to: u64) -> Result<Snapshot> {
        Ok(self.take_snapshot())
    }
}
