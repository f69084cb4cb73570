//! Write-once map for facts that must be unique, such as the leader of a term, a server's vote in a
//! term, or the index at which a command took effect.

use std::collections::BTreeMap;

use crate::replay::chunked_vec::Chunked;

/// A map that keeps the first value inserted for each key. It is optimized for ascending keys.
#[derive(Clone, Debug)]
pub(super) struct Firsts<K, T> {
    /// Entries that were inserted in ascending key order, which is the common case.
    ascending: Chunked<(K, T)>,
    /// Entries that were inserted after a higher key.
    late: BTreeMap<K, T>,
}

impl<K, T> Default for Firsts<K, T> {
    fn default() -> Self {
        Firsts {
            ascending: Chunked::default(),
            late: BTreeMap::new(),
        }
    }
}

impl<K: Copy + Ord, T: Copy> Firsts<K, T> {
    pub(super) fn get(&self, key: K) -> Option<T> {
        match self.ascending.last() {
            Some(&(last, value)) if last == key => Some(value),
            Some(&(last, _)) if last > key => self.search(key),
            _ => None,
        }
    }

    fn search(&self, key: K) -> Option<T> {
        let (mut low, mut high) = (0, self.ascending.len());
        while low < high {
            let middle = low + (high - low) / 2;
            match self.ascending.get(middle) {
                Some(&(other, value)) if other == key => return Some(value),
                Some(&(other, _)) if other < key => low = middle + 1,
                _ => high = middle,
            }
        }
        self.late.get(&key).copied()
    }

    /// Removes every entry whose value does not satisfy the predicate.
    pub(super) fn retain(&mut self, stays: impl Fn(&T) -> bool) {
        let all = std::mem::take(&mut self.ascending);
        for &(key, value) in all.iter().filter(|(_, value)| stays(value)) {
            self.ascending.push((key, value));
        }
        self.late.retain(|_, value| stays(value));
    }

    /// Inserts `value` unless `key` is already present, and returns the stored value.
    pub(super) fn first(&mut self, key: K, value: T) -> T {
        if let Some(known) = self.get(key) {
            return known;
        }
        match self.ascending.last() {
            Some(&(last, _)) if last > key => {
                self.late.insert(key, value);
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
    fn the_first_value_counts_in_whatever_order_numbers_come() {
        let mut firsts = Firsts::default();
        for (key, value) in [(3, 'a'), (7, 'b'), (5, 'c'), (3, 'x'), (5, 'x'), (9, 'd')] {
            firsts.first(key, value);
        }
        let found: Vec<_> = (1..=10).filter_map(|key| firsts.get(key)).collect();
        assert_eq!(found, ['a', 'c', 'b', 'd']);
    }
}
