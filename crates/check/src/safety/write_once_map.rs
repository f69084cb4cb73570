//! Write-once map for facts that must be unique, such as the leader of a term, a server's vote in a
//! term, or the index at which a command took effect.

use std::collections::BTreeMap;

use raftworks_sim::chunked_vec::ChunkedVec;

/// A map that keeps the first value inserted for each key. It is optimized for ascending keys.
#[derive(Clone, Debug)]
pub(super) struct WriteOnceMap<K, T> {
    /// Entries that were inserted in ascending key order, which is the common case.
    ascending: ChunkedVec<(K, T)>,
    /// Entries that were inserted after a higher key. `get` finds them only while `ascending` ends
    /// with a higher key.
    out_of_order: BTreeMap<K, T>,
}

impl<K, T> Default for WriteOnceMap<K, T> {
    fn default() -> Self {
        WriteOnceMap {
            ascending: ChunkedVec::default(),
            out_of_order: BTreeMap::new(),
        }
    }
}

impl<K: Copy + Ord, T: Copy> WriteOnceMap<K, T> {
    pub(super) fn get(&self, key: K) -> Option<T> {
        match self.ascending.last() {
            Some(&(last, value)) if last == key => Some(value),
            Some(&(last, _)) if last > key => self.search(key),
            _ => None,
        }
    }

    fn search(&self, key: K) -> Option<T> {
        let offset = self.ascending.partition_point(|&(other, _)| other < key);
        if let Some(&(other, value)) = self.ascending.get(offset)
            && other == key
        {
            return Some(value);
        }
        self.out_of_order.get(&key).copied()
    }

    /// Removes every entry whose value does not satisfy the predicate.
    pub(super) fn retain(&mut self, keep: impl Fn(&T) -> bool) {
        let all = std::mem::take(&mut self.ascending);
        for &(key, value) in all.iter().filter(|(_, value)| keep(value)) {
            self.ascending.push((key, value));
        }
        self.out_of_order.retain(|_, value| keep(value));
    }

    /// Inserts `value` unless `key` is already present, and returns the stored value.
    pub(super) fn get_or_insert(&mut self, key: K, value: T) -> T {
        if let Some(existing) = self.get(key) {
            return existing;
        }

        match self.ascending.last() {
            Some(&(last, _)) if last > key => {
                self.out_of_order.insert(key, value);
            }
            _ => self.ascending.push((key, value)),
        }
        value
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_value_wins_regardless_of_key_order() {
        let mut map = WriteOnceMap::default();
        for (key, value) in [(3, 'a'), (7, 'b'), (5, 'c'), (3, 'x'), (5, 'x'), (9, 'd')] {
            map.get_or_insert(key, value);
        }
        let found: Vec<_> = (1..=10).filter_map(|key| map.get(key)).collect();
        assert_eq!(found, ['a', 'c', 'b', 'd']);
    }
}
