//! Compares the logs and state machines of a cluster's members at one moment.

use raftworks_check::Property;
use raftworks_core::{Index, ServerId};
use raftworks_sim::Host;
use raftworks_sim::world::availability::QuorumAnalysis;

use crate::ScenarioWorld;

/// The members that differ from a reference server. Each is in at most one list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReplicaComparison {
    /// The [authoritative](QuorumAnalysis::authority) server.
    pub reference: ServerId,
    /// Members that have a different entry than the reference at some index.
    pub conflicting: Vec<ServerId>,
    /// The lowest index at which any of `conflicting` differs, or 0 if there are none.
    pub first_conflict: Index,
    /// Members whose values differ from another member's, although both have applied the
    /// same number of entries and neither is `conflicting`.
    pub diverged: Vec<ServerId>,
    /// Members that lack committed entries.
    pub behind: Vec<ServerId>,
    /// Members that have all committed entries, but have not applied them all. Their values can
    /// therefore be out of date.
    pub unapplied: Vec<ServerId>,
    /// Members that are down or paused, and were not compared.
    pub stopped: Vec<ServerId>,
    /// Number of members that were compared.
    pub compared: usize,
    /// Whether entries of the same index and term are known to be equal, so that comparing terms
    /// finds every conflict. That ends with a violation of Log Matching.
    pub is_conclusive: bool,
    /// Whether the compared logs all end at the same index.
    are_equally_long: bool,
}

impl ReplicaComparison {
    /// Compares the members of the reference server's configuration.
    pub fn new(world: &ScenarioWorld) -> ReplicaComparison {
        let reference = QuorumAnalysis::new(world).authority();
        let ids = reference.node().configuration().all();
        let members = || ids.iter().filter_map(|&id| world.host(id));
        let committed = members().map(known_committed).max().unwrap_or_default();
        let running = || members().filter(|host| host.is_running());
        let lengths = || running().map(|host| host.node().log().last().index);

        let mut result = ReplicaComparison {
            reference: reference.id(),
            conflicting: Vec::new(),
            first_conflict: Index::ZERO,
            diverged: Vec::new(),
            behind: Vec::new(),
            unapplied: Vec::new(),
            stopped: Vec::new(),
            compared: running().count(),
            is_conclusive: !world
                .violations()
                .iter()
                .any(|violation| violation.property == Property::LogMatching),
            are_equally_long: lengths().min() == lengths().max(),
        };
        let is_conflicting = |host: &Host| first_conflict(world, reference, host).is_some();
        for host in members() {
            if !host.is_running() {
                result.stopped.push(host.id());
            } else if let Some(index) = first_conflict(world, reference, host) {
                if result.conflicting.is_empty() || index < result.first_conflict {
                    result.first_conflict = index;
                }
                result.conflicting.push(host.id());
            } else if members().any(|other| have_diverged(host, other) && !is_conflicting(other)) {
                result.diverged.push(host.id());
            } else if host.node().log().last().index < committed {
                result.behind.push(host.id());
            } else if host.node().last_applied() < committed {
                result.unapplied.push(host.id());
            }
        }
        result
    }

    /// Returns whether all running members have the same log, and have applied the same committed
    /// entries.
    pub fn all_agree(&self) -> bool {
        let lists = [
            &self.conflicting,
            &self.diverged,
            &self.behind,
            &self.unapplied,
        ];
        self.are_equally_long && lists.iter().all(|list| list.is_empty())
    }
}

/// Returns the highest index that `host` has known to be committed.
pub(super) fn known_committed(host: &Host) -> Index {
    // A server forgets its commit index in a crash, but compacts only committed entries.
    host.committed().max(host.node().log().base().index)
}

/// Returns the first index at which both logs have an entry, but of different terms.
pub(super) fn first_conflict(world: &ScenarioWorld, one: &Host, other: &Host) -> Option<Index> {
    let one = one.node().log();
    let other = other.node().log();
    let first = one.base().index.max(other.base().index);
    let last = one.last().index.min(other.last().index);
    let mut indexes = (first.0..=last.0).map(Index);
    let differs = |index: &Index| one.term_at(*index) != other.term_at(*index);

    // Once a property is violated, logs may differ at one index and agree again at later ones.
    if !world.violations().is_empty() {
        return indexes.find(differs);
    }
    // Log Matching (§5.3) rules that out, so only the ends of the logs need comparing.
    indexes.rev().take_while(differs).last()
}

fn have_diverged(one: &Host, other: &Host) -> bool {
    one.is_running()
        && other.is_running()
        && one.node().last_applied() == other.node().last_applied()
        && one.store().digest() != other.store().digest()
        && !one.store().values().eq(other.store().values())
}
