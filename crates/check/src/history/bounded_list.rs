//! An append-only list of limited size, used for the history of client operations. When the list is
//! full, it drops its older half. Clones of the list share their storage.

use raftworks_sim::chunked_vec::ChunkedVec;

/// Capacity of each half, and so the minimum number of recent elements retained.
const HALF_CAPACITY: usize = 50_000;

/// A sliding window over a sequence. Elements keep their indexes when older ones are evicted.
#[derive(Clone, Debug)]
pub(super) struct SlidingWindow<T> {
    older: ChunkedVec<T>,
    newer: ChunkedVec<T>,
    /// Index of the first element of `newer`.
    middle: u64,
}

impl<T> Default for SlidingWindow<T> {
    fn default() -> Self {
        SlidingWindow {
            older: ChunkedVec::default(),
            newer: ChunkedVec::default(),
            middle: 0,
        }
    }
}

impl<T: Clone> SlidingWindow<T> {
    /// Returns the index of the oldest retained element.
    pub(super) fn start(&self) -> u64 {
        self.middle - self.older.len() as u64
    }

    /// Returns the index that the next element will get.
    pub(super) fn end(&self) -> u64 {
        self.middle + self.newer.len() as u64
    }

    /// Returns the elements that the next push will evict, if there are any.
    pub(super) fn next_to_evict(&self) -> Option<&ChunkedVec<T>> {
        (self.newer.len() >= HALF_CAPACITY).then_some(&self.older)
    }

    pub(super) fn push(&mut self, element: T) {
        if self.newer.len() >= HALF_CAPACITY {
            self.middle = self.end();
            self.older = std::mem::take(&mut self.newer);
        }
        self.newer.push(element);
    }

    pub(super) fn get(&self, index: u64) -> Option<&T> {
        match index.checked_sub(self.middle) {
            Some(offset) => self.newer.get(offset as usize),
            None => self.older.get(index.checked_sub(self.start())? as usize),
        }
    }

    pub(super) fn get_mut(&mut self, index: u64) -> Option<&mut T> {
        let first = self.start();
        match index.checked_sub(self.middle) {
            Some(offset) => self.newer.get_mut(offset as usize),
            None => self.older.get_mut(index.checked_sub(first)? as usize),
        }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &T> {
        self.older.iter().chain(self.newer.iter())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn indexes_are_stable_across_eviction() {
        let mut window = SlidingWindow::default();
        // Fill three halves and start a fourth, which evicts the first two.
        for index in 0..3 * HALF_CAPACITY as u64 + 7 {
            window.push(index);
            assert_eq!(window.get(index), Some(&index));
            assert!(window.end() - window.start() <= 2 * HALF_CAPACITY as u64);
        }

        assert_eq!(window.start(), 2 * HALF_CAPACITY as u64);
        assert_eq!(window.get(window.start() - 1), None);
        assert_eq!(window.get(window.end()), None);
        assert!(window.iter().copied().eq(window.start()..window.end()));

        let before = window.clone();
        *window
            .get_mut(window.start())
            .expect("the index is in the window") = 1;
        assert_eq!(before.get(before.start()), Some(&before.start()));
        assert_eq!(window.get(window.start()), Some(&1));
    }
}
