//! A growable vector with cheap clones, built from reference-counted chunks.
//!
//! A checkpoint is a clone of the whole simulated cluster. Everything that grows with the run, such
//! as logs and checker state, is stored in a [`ChunkedVec`], so a checkpoint shares that history
//! instead of copying it.

use std::sync::Arc;

/// Elements per shared chunk.
const CHUNK_LEN: usize = 128;

/// A vector whose clones share all full chunks, with copy-on-write.
///
/// The trailing elements are owned exclusively, so `push` never has to check a reference count.
#[derive(Clone, Debug)]
pub struct ChunkedVec<T> {
    chunks: Vec<Arc<Vec<T>>>,
    /// Elements after the last shared chunk. Holds at most `CHUNK_LEN` elements.
    tail: Vec<T>,
}

impl<T> Default for ChunkedVec<T> {
    fn default() -> Self {
        ChunkedVec {
            chunks: Vec::new(),
            tail: Vec::new(),
        }
    }
}

impl<T> ChunkedVec<T> {
    /// Returns the number of elements.
    #[inline]
    pub fn len(&self) -> usize {
        self.shared_len() + self.tail.len()
    }

    #[inline]
    fn shared_len(&self) -> usize {
        self.chunks.len() * CHUNK_LEN
    }

    /// Returns whether the vector is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the element at `index`, or `None` if it is out of bounds.
    #[inline]
    pub fn get(&self, index: usize) -> Option<&T> {
        match index.checked_sub(self.shared_len()) {
            Some(index) => self.tail.get(index),
            None => self.chunks.get(index / CHUNK_LEN)?.get(index % CHUNK_LEN),
        }
    }

    /// Returns the last element, or `None` if the vector is empty.
    pub fn last(&self) -> Option<&T> {
        self.get(self.len().checked_sub(1)?)
    }

    /// Iterates over the elements from `index` onward.
    pub fn iter_from(&self, index: usize) -> impl Iterator<Item = &T> {
        let skipped = (index / CHUNK_LEN).min(self.chunks.len());
        self.chunks
            .get(skipped..)
            .unwrap_or_default()
            .iter()
            .flat_map(|chunk| chunk.iter())
            .chain(&self.tail)
            .skip(index - skipped * CHUNK_LEN)
    }

    /// Returns the index of the first element for which `predicate` is false, by binary search.
    ///
    /// All elements that satisfy `predicate` must precede all that do not.
    pub fn partition_point(&self, predicate: impl Fn(&T) -> bool) -> usize {
        let matching = self
            .chunks
            .partition_point(|chunk| chunk.last().is_some_and(&predicate));
        let next = self
            .chunks
            .get(matching)
            .map_or(&self.tail, |chunk| &**chunk);
        matching * CHUNK_LEN + next.partition_point(predicate)
    }

    /// Iterates over all elements in order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        let shared_elements = self.chunks.iter().flat_map(|chunk| chunk.iter());
        shared_elements.chain(&self.tail)
    }

    /// Appends an element.
    #[inline]
    pub fn push(&mut self, element: T) {
        if self.tail.len() == CHUNK_LEN {
            self.share_tail();
        }
        self.tail.push(element);
    }

    /// Moves the full tail into a new shared chunk.
    #[cold]
    fn share_tail(&mut self) {
        let chunk = std::mem::replace(&mut self.tail, Vec::with_capacity(CHUNK_LEN));
        self.chunks.push(Arc::new(chunk));
    }
}

impl<T: Clone> ChunkedVec<T> {
    /// Returns a mutable reference to the element at `index`, or `None` if it is out of bounds.
    /// Copies the element's chunk first if a clone shares it.
    #[inline]
    pub fn get_mut(&mut self, index: usize) -> Option<&mut T> {
        match index.checked_sub(self.shared_len()) {
            Some(index) => self.tail.get_mut(index),
            None => {
                Arc::make_mut(self.chunks.get_mut(index / CHUNK_LEN)?).get_mut(index % CHUNK_LEN)
            }
        }
    }

    /// Shortens the vector to at most `len` elements.
    pub fn truncate(&mut self, len: usize) {
        if let Some(tail_len) = len.checked_sub(self.shared_len()) {
            self.tail.truncate(tail_len);
            return;
        }

        // Shared chunks are always full, so the part that remains of one becomes the tail.
        self.tail.clear();
        if let Some(chunk) = self.chunks.get(len / CHUNK_LEN) {
            self.tail.extend_from_slice(&chunk[..len % CHUNK_LEN]);
        }
        self.chunks.truncate(len / CHUNK_LEN);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_vec_and_clones_are_independent() {
        // A value that none of the vectors contains yet.
        const MARKER: usize = usize::MAX;

        for len in [0, 1, CHUNK_LEN - 1, CHUNK_LEN, CHUNK_LEN + 1, 300] {
            for keep in 0..=len {
                let mut list = ChunkedVec::default();
                let mut expected: Vec<usize> = (0..len).collect();
                for &n in &expected {
                    list.push(n);
                }
                let before = list.clone();

                list.truncate(keep);
                expected.truncate(keep);
                list.push(MARKER);
                expected.push(MARKER);

                assert!(list.iter().eq(expected.iter()), "{len} cut to {keep}");
                assert_eq!(list.len(), expected.len());
                assert_eq!(list.last(), Some(&MARKER));
                assert!(before.iter().copied().eq(0..len));
            }
        }
    }
}
