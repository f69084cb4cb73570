//! A growable vector with cheap clones, built from reference-counted chunks.
//!
//! A checkpoint is a clone of the whole simulated cluster. Everything that grows with the run, such
//! as logs and checker state, is stored in a [`ChunkedVec`], so a checkpoint shares that history
//! instead of copying it.

use std::sync::Arc;

/// Elements per shared chunk.
const CHUNK: usize = 128;

/// A vector whose clones share all full chunks, with copy-on-write.
///
/// The trailing elements are owned exclusively, so `push` never has to check a reference count.
#[derive(Clone, Debug)]
pub struct Chunked<T> {
    chunks: Vec<Arc<Vec<T>>>,
    /// Elements after the last shared chunk. Holds at most `CHUNK_LEN` elements.
    rest: Vec<T>,
}

impl<T> Default for Chunked<T> {
    fn default() -> Self {
        Chunked {
            chunks: Vec::new(),
            rest: Vec::new(),
        }
    }
}

impl<T> Chunked<T> {
    /// Returns the number of elements.
    #[inline]
    pub fn len(&self) -> usize {
        self.shared() + self.rest.len()
    }

    /// Returns the number of elements in shared chunks.
    #[inline]
    fn shared(&self) -> usize {
        self.chunks.len() * CHUNK
    }

    /// Returns whether the vector is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the element at `index`, or `None` if it is out of bounds.
    #[inline]
    pub fn get(&self, place: usize) -> Option<&T> {
        match place.checked_sub(self.shared()) {
            Some(place) => self.rest.get(place),
            None => self.chunks.get(place / CHUNK)?.get(place % CHUNK),
        }
    }

    /// Returns the last element, or `None` if the vector is empty.
    pub fn last(&self) -> Option<&T> {
        self.get(self.len().checked_sub(1)?)
    }

    /// Iterates over the elements from `index` onwards.
    pub fn iter_from(&self, place: usize) -> impl Iterator<Item = &T> {
        let whole = (place / CHUNK).min(self.chunks.len());
        let chunks = self.chunks.get(whole..).unwrap_or_default().iter();
        let shared = chunks.flat_map(|chunk| chunk.iter());
        shared.chain(&self.rest).skip(place - whole * CHUNK)
    }

    /// Returns the index of the first element for which `predicate` is false, by binary search.
    ///
    /// All elements that satisfy `predicate` must precede all that do not.
    pub fn partition_point(&self, fulfils: impl Fn(&T) -> bool) -> usize {
        let whole = self
            .chunks
            .partition_point(|chunk| chunk.last().is_some_and(&fulfils));
        let next = self.chunks.get(whole).map_or(&self.rest, |chunk| &**chunk);
        whole * CHUNK + next.partition_point(fulfils)
    }

    /// Iterates over all elements in order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        let shared = self.chunks.iter().flat_map(|chunk| chunk.iter());
        shared.chain(&self.rest)
    }

    /// Appends an element.
    #[inline]
    pub fn push(&mut self, element: T) {
        if self.rest.len() == CHUNK {
            self.share_rest();
        }
        self.rest.push(element);
    }

    /// Moves the full tail into a new shared chunk.
    #[cold]
    fn share_rest(&mut self) {
        let whole = std::mem::replace(&mut self.rest, Vec::with_capacity(CHUNK));
        self.chunks.push(Arc::new(whole));
    }
}

impl<T: Clone> Chunked<T> {
    /// Returns a mutable reference to the element at `index`, or `None` if it is out of bounds.
    /// Copies the element's chunk first if a clone shares it.
    #[inline]
    pub fn get_mut(&mut self, place: usize) -> Option<&mut T> {
        match place.checked_sub(self.shared()) {
            Some(place) => self.rest.get_mut(place),
            None => Arc::make_mut(self.chunks.get_mut(place / CHUNK)?).get_mut(place % CHUNK),
        }
    }

    /// Shortens the vector to at most `len` elements.
    pub fn truncate(&mut self, len: usize) {
        if let Some(own) = len.checked_sub(self.shared()) {
            return self.rest.truncate(own);
        }
        self.rest.clear();
        if let Some(cut) = self.chunks.get(len / CHUNK) {
            self.rest.extend_from_slice(&cut[..len % CHUNK]);
        }
        self.chunks.truncate(len / CHUNK);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn behaves_as_a_vector_and_clones_do_not_disturb_each_other() {
        for len in [0_usize, 1, 127, 128, 129, 300] {
            for keep in 0..=len {
                let mut list = Chunked::default();
                let mut plain: Vec<usize> = (0..len).collect();
                for &n in &plain {
                    list.push(n);
                }
                let before = list.clone();
                list.truncate(keep);
                plain.truncate(keep);
                list.push(7);
                plain.push(7);
                assert!(list.iter().eq(plain.iter()), "{len} cut to {keep}");
                assert_eq!(list.len(), plain.len());
                assert_eq!(list.last(), Some(&7));
                assert!(before.iter().copied().eq(0..len));
            }
        }
    }
}
