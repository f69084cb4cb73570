//! Finds the cluster configurations that are still active, by looking at all logs at once.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{Body, Configuration, Entry, Index, Members, Payload};

use crate::host::Host;
use crate::kv::Command;
use crate::message::Packet;
use crate::world::World;

/// The configurations that were found at each log index. Logs that have diverged can disagree.
type ConfigurationsByIndex = BTreeMap<Index, Vec<Arc<Configuration>>>;

impl World {
    /// Returns the members of every configuration that could still decide an election or a commit.
    ///
    /// These are the latest configuration that any server knows to be committed, and all later
    /// ones. Configurations in in-flight messages count too, because their sender may have lost
    /// them. A forced reconfiguration supersedes all earlier ones, so that the lost servers stay
    /// down.
    pub fn active_configurations(&self) -> Vec<Members> {
        let mut all = ConfigurationsByIndex::new();
        let mut committed = Vec::new();
        for host in &self.hosts {
            let node = &host.node;
            let (base_index, base) = self.base_configuration(host);
            let log = node.log();
            let later = log
                .range(base_index.next(), log.last().index)
                .filter_map(configuration_in);

            for (index, configuration) in std::iter::once((base_index, base)).chain(later) {
                if index <= node.commit_index() {
                    committed.push((index, generation(&configuration)));
                }
                all.entry(index).or_default().push(configuration);
            }
        }

        for in_flight in self.in_flight_messages() {
            if let Packet::Raft(message) = &in_flight.packet
                && let Body::AppendEntries { entries, .. } = &message.body
            {
                for (index, configuration) in entries.iter().filter_map(configuration_in) {
                    all.entry(index).or_default().push(configuration);
                }
            }
        }

        // A lost server may have committed more entries than the survivors have. That says nothing
        // about the configurations that they have since appended at the same indexes.
        let current = all.values().flatten().map(generation).max().unwrap_or(0);
        let last_committed = committed
            .into_iter()
            .filter(|&(_, generation)| generation == current)
            .map(|(index, _)| index)
            .max();

        all.range(last_committed.unwrap_or_default()..)
            .flat_map(|(_, configurations)| configurations)
            .filter(|config| generation(config) == current)
            .flat_map(|config| [config.members().cloned(), config.outgoing().cloned()])
            .flatten()
            .collect()
    }

    fn base_configuration(&self, host: &Host) -> (Index, Arc<Configuration>) {
        // A snapshot does not record the index at which its configuration took effect, so its last
        // index stands in for that.
        if let Some(snapshot) = host.node.snapshot() {
            return (snapshot.last.index, Arc::clone(&snapshot.configuration));
        }
        let initial = self.cx.settings.initial_configuration(host.id);
        (Index::ZERO, Arc::new(initial))
    }
}

/// Returns a number that grows with each forced reconfiguration that drops servers. It locks them
/// out, and later changes keep them locked out.
fn generation(configuration: &Arc<Configuration>) -> usize {
    configuration
        .members()
        .map_or(0, |members| members.locked_out().len())
}

fn configuration_in(entry: &Entry<Command>) -> Option<(Index, Arc<Configuration>)> {
    match &entry.payload {
        Payload::Configuration(configuration) => Some((entry.index, Arc::clone(configuration))),
        _ => None,
    }
}
