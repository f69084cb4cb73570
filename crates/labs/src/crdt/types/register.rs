//! Last-writer-wins register CRDT.

use raftworks_sim::{ServerId, Time};
use serde::Serialize;

use super::Merge;

/// A register that keeps the value with the latest timestamp and silently discards concurrent
/// writes.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct LwwRegister<V> {
    written: Option<((u64, ServerId), V)>,
}

impl<V> Default for LwwRegister<V> {
    fn default() -> Self {
        LwwRegister { written: None }
    }
}

impl<V: Clone + PartialEq> LwwRegister<V> {
    /// Writes `value` and returns the delta.
    ///
    /// The timestamp is `now`, raised if necessary so that it is later than the current value's.
    /// Ties are broken by replica ID, so all replicas pick the same winner.
    pub fn write(&mut self, replica: ServerId, now: Time, value: V) -> Self {
        let current = self.written.as_ref();
        let min_timestamp_us = current.map_or(0, |((us, _), _)| us + 1);
        self.written = Some(((now.0.max(min_timestamp_us), replica), value));
        self.clone()
    }

    /// Returns the current value, or `None` if nothing has been written.
    pub fn value(&self) -> Option<&V> {
        self.written.as_ref().map(|(_, value)| value)
    }
}

impl<V: Clone + PartialEq> Merge for LwwRegister<V> {
    fn merge(&mut self, other: &Self) {
        let stamp = |register: &Self| register.written.as_ref().map(|(stamp, _)| *stamp);
        if stamp(other) > stamp(self) {
            self.clone_from(other);
        }
    }
}
