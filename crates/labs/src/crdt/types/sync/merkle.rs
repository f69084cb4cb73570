//! Synchronizes two CRDT replicas by using Merkle trees to find where their states differ. The
//! protocol is based on Auvolat and Taïani (2019).
//!
//! Two replicas compare the hashes of their whole states. If these differ, they recurse into
//! smaller ranges, and finally exchange the contents of the leaves that differ. No per-peer state
//! is needed.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use raftworks_sim::ServerId;
use serde::Serialize;
use sha2::{Digest, Sha256};

use super::{Merge, SyncProtocol, join};

/// Maximum number of parts in a leaf. A differing node of this size is sent instead of being split
/// further.
const MAX_LEAF_PARTS: usize = 4;

/// Stateless protocol that finds differences by comparing Merkle tree hashes.
#[derive(Default)]
pub struct MerkleSync;

/// A tree node, encoded as a 1 bit followed by a hash prefix. It covers the parts whose hashes
/// start with that prefix.
#[derive(Clone, Copy, Serialize)]
struct MerkleNode(u64);

impl MerkleNode {
    const ROOT: MerkleNode = MerkleNode(1);

    fn children(self) -> [MerkleNode; 4] {
        [0, 1, 2, 3].map(|bits| MerkleNode(self.0 << 2 | bits))
    }

    fn range(self) -> RangeInclusive<u64> {
        let first = (self.0 << self.0.leading_zeros()) << 1;
        first..=first | u64::MAX >> self.0.ilog2()
    }
}

/// One round of the comparison: node hashes to compare, leaves that the sender requests, and parts
/// that the receiver may be missing.
#[derive(Default, Serialize)]
pub struct MerkleMessage<S> {
    hashes: Vec<(MerkleNode, u64)>,
    wanted: Vec<MerkleNode>,
    delta: Option<S>,
}

/// The join decomposition of a state, keyed by the hash of each part.
struct MerkleTree<S>(BTreeMap<u64, S>);

impl<S: Merge + Serialize> MerkleTree<S> {
    fn of(state: &S) -> MerkleTree<S> {
        let parts = state.parts().into_iter();
        MerkleTree(parts.map(|part| (hash(&part), part)).collect())
    }

    fn parts(&self, node: MerkleNode) -> impl Iterator<Item = &S> {
        self.0.range(node.range()).map(|(_, part)| part)
    }

    fn hash(&self, node: MerkleNode) -> u64 {
        let hashes = self.0.range(node.range()).map(|(hash, _)| hash);
        hash(&hashes.collect::<Vec<_>>())
    }
}

fn hash(value: &impl Serialize) -> u64 {
    let bytes = Sha256::digest(postcard::to_allocvec(value).unwrap_or_default());
    u64::from_be_bytes(std::array::from_fn(|index| bytes[index]))
}

impl<S: Merge + Default + Serialize> SyncProtocol<S> for MerkleSync {
    type Message = MerkleMessage<S>;

    fn on_update(&mut self, _: ServerId, _: S) {}

    fn gossip(&self, state: &S, _: ServerId) -> Option<MerkleMessage<S>> {
        Some(MerkleMessage {
            hashes: vec![(
                MerkleNode::ROOT,
                MerkleTree::of(state).hash(MerkleNode::ROOT),
            )],
            ..MerkleMessage::default()
        })
    }

    fn receive(
        &mut self,
        state: &mut S,
        _: ServerId,
        message: MerkleMessage<S>,
    ) -> Option<MerkleMessage<S>> {
        let (tree, mut reply) = (MerkleTree::of(state), MerkleMessage::default());
        let hashes = message.hashes.into_iter();
        for (node, _) in hashes.filter(|(node, theirs)| tree.hash(*node) != *theirs) {
            if tree.parts(node).count() <= MAX_LEAF_PARTS {
                reply.wanted.push(node);
            } else {
                reply
                    .hashes
                    .extend(node.children().map(|child| (child, tree.hash(child))));
            }
        }
        let theirs = message.delta.unwrap_or_default();
        let differing = message.wanted.iter().chain(&reply.wanted);
        let parts = differing.flat_map(|node| tree.parts(*node));
        reply.delta = join(parts.filter(|part| !theirs.knows(part)));
        state.merge(&theirs);
        let has_requests = !reply.hashes.is_empty() || !reply.wanted.is_empty();
        (has_requests || reply.delta.is_some()).then_some(reply)
    }
}
