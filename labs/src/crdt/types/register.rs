//! A register that keeps the last value written, by the clocks of the writers.

use raftworks_sim::{ServerId, Time};
use serde::Serialize;

use super::Merge;

/// Of two values the later one stays, and the other one is gone without a trace.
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
    /// Writes a value. It is later than what is known here, whatever the clock says; between
    /// two of the same time the number of the writer decides, which is the same everywhere.
    pub fn write(&mut self, replica: ServerId, now: Time, value: V) -> Self {
        let known = self.written.as_ref();
        let after = known.map_or(0, |((us, _), _)| us + 1);
        self.written = Some(((now.0.max(after), replica), value));
        self.clone()
    }

    /// The value, if any was written.
    pub fn value(&self) -> Option<&V> {
        self.written.as_ref().map(|(_, value)| value)
    }
}

impl<V: Clone + PartialEq> Merge for LwwRegister<V> {
    fn merge(&mut self, other: &Self) {
        let stamp = |it: &Self| it.written.as_ref().map(|(stamp, _)| *stamp);
        if stamp(other) > stamp(self) {
            self.clone_from(other);
        }
    }
}
