//! Anti-entropy with Merkle trees (after Auvolat and Taïani 2019).
//!
//! Two replicas compare the hashes of their whole states. If these differ, they recurse into
//! smaller ranges, and finally exchange the contents of the leaves that differ. No per-peer state
//! is needed.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use raftworks_sim::ServerId;
use serde::Serialize;
use sha2::{Digest, Sha256};

use super::{Merge, Protocol, join};

/// Maximum number of parts in a leaf. A differing node of this size is sent instead of being split
/// further.
const LEAF_PARTS: usize = 4;

/// Stateless protocol that finds differences by comparing Merkle tree hashes.
#[derive(Default)]
pub struct Merkle;

/// A tree node, encoded as a 1 bit followed by a hash prefix. It covers the parts whose hashes
/// start with that prefix.
#[derive(Clone, Copy, Serialize)]
struct Node(u64);

impl Node {
    const ROOT: Node = Node(1);

    fn children(self) -> [Node; 4] {
        [0, 1, 2, 3].map(|bits| Node(self.0 << 2 | bits))
    }

    fn range(self) -> RangeInclusive<u64> {
        let first = (self.0 << self.0.leading_zeros()) << 1;
        first..=first | u64::MAX >> self.0.ilog2()
    }
}

/// One round of the comparison: node hashes to compare, leaves that the sender requests, and parts
/// that the receiver may be missing.
#[derive(Default, Serialize)]
pub struct Message<S> {
    hashes: Vec<(Node, u64)>,
    wanted: Vec<Node>,
    delta: Option<S>,
}

/// The join decomposition of a state, keyed by the hash of each part.
struct Tree<S>(BTreeMap<u64, S>);

impl<S: Merge + Serialize> Tree<S> {
    fn of(state: &S) -> Tree<S> {
        let parts = state.parts().into_iter();
        Tree(parts.map(|part| (hash(&part), part)).collect())
    }

    fn parts(&self, node: Node) -> impl Iterator<Item = &S> {
        self.0.range(node.range()).map(|(_, part)| part)
    }

    fn hash(&self, node: Node) -> u64 {
        let hashes = self.0.range(node.range()).map(|(hash, _)| hash);
        hash(&hashes.collect::<Vec<_>>())
    }
}

fn hash(value: &impl Serialize) -> u64 {
    let bytes = Sha256::digest(postcard::to_allocvec(value).unwrap_or_default());
    u64::from_be_bytes(std::array::from_fn(|place| bytes[place]))
}

impl<S: Merge + Default + Serialize> Protocol<S> for Merkle {
    type Message = Message<S>;

    fn changed(&mut self, _: ServerId, _: S) {}

    fn gossip(&self, state: &S, _: ServerId) -> Option<Message<S>> {
        Some(Message {
            hashes: vec![(Node::ROOT, Tree::of(state).hash(Node::ROOT))],
            ..Message::default()
        })
    }

    fn receive(&mut self, state: &mut S, _: ServerId, message: Message<S>) -> Option<Message<S>> {
        let (tree, mut answer) = (Tree::of(state), Message::default());
        let hashes = message.hashes.into_iter();
        for (node, _) in hashes.filter(|(node, theirs)| tree.hash(*node) != *theirs) {
            if tree.parts(node).count() <= LEAF_PARTS {
                answer.wanted.push(node);
            } else {
                answer
                    .hashes
                    .extend(node.children().map(|it| (it, tree.hash(it))));
            }
        }
        let theirs = message.delta.unwrap_or_default();
        let differing = message.wanted.iter().chain(&answer.wanted);
        let parts = differing.flat_map(|node| tree.parts(*node));
        answer.delta = join(parts.filter(|part| !theirs.knows(part)));
        state.merge(&theirs);
        let asks = !answer.hashes.is_empty() || !answer.wanted.is_empty();
        (asks || answer.delta.is_some()).then_some(answer)
    }
}
