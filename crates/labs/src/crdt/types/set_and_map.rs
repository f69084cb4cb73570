//! A set CRDT and a map CRDT, both of the *add-wins* (observed-remove) kind. If one replica adds an
//! element while another removes it, the element stays.
//!
//! Every write is tagged with a *dot*: the ID of its replica and a per-replica sequence number.
//! Each replica also keeps a *causal context*, a version vector of the dots that it has seen. A dot
//! that is in the context but no longer stored must have been removed, so no tombstone is needed
//! (Bieniusa et al., RR-8083).
//!
//! ```
//! use raftworks_labs::crdt::types::{AddWinsSet, Merge};
//! use raftworks_sim::ServerId;
//!
//! let mut a = AddWinsSet::default();
//! a.set(ServerId(1), "milk", ());
//! let mut b = a.clone();
//!
//! // One replica removes the item while the other adds it again.
//! a.remove("milk");
//! b.set(ServerId(2), "milk", ());
//! a.merge(&b);
//! assert!(a.keys().eq([&"milk"]));
//! ```

use std::collections::{BTreeMap, BTreeSet};

use raftworks_sim::ServerId;
use serde::Serialize;

use super::Merge;

/// Unique ID of a write: its replica and its sequence number there, starting at 1.
type Dot = (ServerId, u64);

/// The set of dots that a replica has seen: a version vector, plus any dots that arrived ahead of
/// their predecessors.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
struct CausalContext {
    up_to: BTreeMap<ServerId, u64>,
    dot_cloud: BTreeSet<Dot>,
}

impl CausalContext {
    fn last(&self, replica: ServerId) -> u64 {
        self.up_to.get(&replica).copied().unwrap_or(0)
    }

    fn contains(&self, dot: &Dot) -> bool {
        dot.1 <= self.last(dot.0) || self.dot_cloud.contains(dot)
    }

    /// Returns whether this context contains every dot in `other`.
    fn includes(&self, other: &CausalContext) -> bool {
        let mut up_to = other.up_to.iter();
        up_to.all(|(replica, count)| *count <= self.last(*replica))
            && other.dot_cloud.iter().all(|dot| self.contains(dot))
    }

    fn merge(&mut self, other: &CausalContext) {
        self.dot_cloud.extend(&other.dot_cloud);
        let replicas = other.up_to.keys();
        let replicas: BTreeSet<ServerId> = replicas
            .copied()
            .chain(other.dot_cloud.iter().map(|dot| dot.0))
            .collect();
        for replica in replicas {
            let mut last = self.last(replica).max(other.last(replica));
            // Fold contiguous dots into the version vector, in ascending order so that each one can
            // close the gap before the next.
            while let Some(&dot) = self
                .dot_cloud
                .range((replica, 0)..=(replica, last + 1))
                .next()
            {
                self.dot_cloud.remove(&dot);
                last = last.max(dot.1);
            }
            if last > 0 {
                self.up_to.insert(replica, last);
            }
        }
    }
}

/// An add-wins, multi-value map.
///
/// If a key is written and removed concurrently, the write wins. Concurrent writes to the same key
/// are all kept.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct AddWinsMap<K, V> {
    entries: BTreeMap<K, BTreeMap<Dot, V>>,
    /// Reverse index from dot to key, which makes merging a small delta cheap.
    #[serde(skip)]
    keys: BTreeMap<Dot, K>,
    context: CausalContext,
}

/// A set in which an add wins over a concurrent remove.
pub type AddWinsSet<T> = AddWinsMap<T, ()>;

impl<K, V> Default for AddWinsMap<K, V> {
    fn default() -> Self {
        AddWinsMap {
            entries: BTreeMap::new(),
            keys: BTreeMap::new(),
            context: CausalContext::default(),
        }
    }
}

impl<K: Ord + Clone, V: Clone + PartialEq> AddWinsMap<K, V> {
    /// Sets `key` to `value`, replacing all values that this replica has seen. Returns the delta.
    pub fn set(&mut self, replica: ServerId, key: K, value: V) -> Self {
        let dot = (replica, self.context.last(replica) + 1);
        self.replace(key, Some((dot, value)))
    }

    /// Removes the values of `key` that this replica has seen. Returns the delta.
    pub fn remove(&mut self, key: K) -> Self {
        self.replace(key, None)
    }

    fn replace(&mut self, key: K, new: Option<(Dot, V)>) -> Self {
        let old = self.entries.get(&key).into_iter().flat_map(BTreeMap::keys);
        let mut delta = Self::default();
        delta.context.dot_cloud = old
            .copied()
            .chain(new.as_ref().map(|(dot, _)| *dot))
            .collect();
        if let Some(new) = new {
            delta.keys.insert(new.0, key.clone());
            delta.entries.insert(key, BTreeMap::from([new]));
        }
        self.merge(&delta);
        delta
    }

    /// Returns the values of `key`. There is more than one after concurrent writes.
    pub fn get(&self, key: &K) -> impl Iterator<Item = &V> {
        self.entries.get(key).into_iter().flat_map(BTreeMap::values)
    }

    /// Returns the keys in ascending order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> {
        self.entries.keys()
    }

    /// Returns the dots stored here that `other` has seen and removed.
    fn removed_in(&self, other: &Self) -> Vec<Dot> {
        if other.context.up_to.is_empty() {
            let seen = other.context.dot_cloud.iter();
            let removed =
                seen.filter(|dot| self.keys.contains_key(dot) && !other.keys.contains_key(dot));
            return removed.copied().collect();
        }
        // Both maps are sorted, so a merge join is faster than one lookup per dot.
        let mut theirs = other.keys.keys().peekable();
        let is_removed = |dot: &&Dot| {
            while theirs.next_if(|their| their < dot).is_some() {}
            theirs.peek() != Some(dot) && other.context.contains(dot)
        };
        self.keys.keys().filter(is_removed).copied().collect()
    }

    /// Returns the number of dots and version vector entries that are stored.
    #[cfg(test)]
    pub(super) fn metadata_len(&self) -> usize {
        let counts = self.entries.values().map(BTreeMap::len);
        self.context.up_to.len() + self.context.dot_cloud.len() + counts.sum::<usize>()
    }
}

impl<K: Ord + Clone, V: Clone + PartialEq> Merge for AddWinsMap<K, V> {
    fn merge(&mut self, other: &Self) {
        for dot in self.removed_in(other) {
            let Some(key) = self.keys.remove(&dot) else {
                continue;
            };
            if let Some(values) = self.entries.get_mut(&key) {
                values.remove(&dot);
                if values.is_empty() {
                    self.entries.remove(&key);
                }
            }
        }
        for (dot, key) in &other.keys {
            if self.context.contains(dot) {
                continue;
            }
            if let Some(value) = other.entries.get(key).and_then(|values| values.get(dot)) {
                let values = self.entries.entry(key.clone()).or_default();
                values.insert(*dot, value.clone());
                self.keys.insert(*dot, key.clone());
            }
        }
        self.context.merge(&other.context);
    }

    /// Returns one part per dot, whether it is still stored or was removed.
    fn parts(&self) -> Vec<Self> {
        let up_to = self.context.up_to.iter();
        let dots = up_to.flat_map(|(&replica, &last)| (1..=last).map(move |n| (replica, n)));
        let part = |dot: Dot| {
            let mut part = Self::default();
            part.context.dot_cloud.insert(dot);
            if let Some(key) = self.keys.get(&dot) {
                let value = self.entries[key][&dot].clone();
                part.entries.insert(key.clone(), [(dot, value)].into());
                part.keys.insert(dot, key.clone());
            }
            part
        };
        dots.chain(self.context.dot_cloud.iter().copied())
            .map(part)
            .collect()
    }

    fn knows(&self, other: &Self) -> bool {
        self.context.includes(&other.context) && self.removed_in(other).is_empty()
    }
}
