//! Starts the recovery phase, the last part of a simulation. In this phase, the simulator repairs a
//! quorum of servers and keeps them free of faults. The liveness check then requires those servers
//! to elect a leader and commit entries.
//!
//! Healing the whole cluster would hide bugs in which progress depends on a particular server.
//! Instead, the simulator heals a random set of voters that is just sufficient or slightly larger,
//! and leaves the other servers permanently partitioned from it in one or both directions. The
//! healed quorum must then make progress on its own.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{Body, Configuration, Entry, Index, Members, Payload, ServerId, Time};

use crate::action::{FailedPrecondition, SkipReason};
use crate::host::host_index;
use crate::kv::Command;
use crate::message::{Address, Packet};
use crate::net::Isolation;
use crate::observer::Observer;
use crate::rng::Purpose;
use crate::world::World;

/// The probability that a server that the quorum does not need is left unhealed, in parts per
/// million.
const LEAVE_UNHEALED_PPM: u32 = 750_000;

/// The servers that were permanently healed at the start of the recovery phase.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HealedQuorum {
    /// The start time of the recovery phase.
    pub since: Time,
    /// The healed servers, sorted by ID. They form a quorum in every active configuration.
    pub servers: Vec<ServerId>,
    /// The upper bound on message and disk latency for these servers, in microseconds.
    pub max_latency_us: u64,
    /// Whether `settle all` healed every server, including those that are not voters. They then
    /// need not form a quorum.
    pub whole_cluster: bool,
}

impl World {
    /// Returns the healed quorum, if the recovery phase has started.
    pub fn healed_quorum(&self) -> Option<&HealedQuorum> {
        self.healed_quorum.as_ref()
    }

    /// Chooses the voters to heal. They form a quorum in every active configuration, and each
    /// surplus voter is included at random.
    pub fn choose_healed_quorum(&self) -> Result<Vec<ServerId>, SkipReason> {
        let active = self.active_configurations();
        let voters = |members: &Members| members.voters().to_vec();
        let mut quorum: Vec<ServerId> = active.iter().flat_map(voters).collect();
        quorum.retain(|&id| self.campaigns(id));
        quorum.sort_unstable();
        quorum.dedup();
        if !self.can_make_progress(&quorum, &active) {
            return Err(SkipReason::NotPossible(FailedPrecondition::NoViableQuorum));
        }
        let key = |id: ServerId, choice: u64| [id.0, self.cx.events, choice, 0];
        let mut order = quorum.clone();
        order.sort_by_key(|&id| self.cx.rng.bits(Purpose::Recovery, key(id, 0)));
        for id in order {
            let mut smaller = quorum.clone();
            smaller.retain(|&other| other != id);
            let keep = !self
                .cx
                .rng
                .chance(Purpose::Recovery, key(id, 1), LEAVE_UNHEALED_PPM);
            if !keep && self.can_make_progress(&smaller, &active) {
                quorum = smaller;
            }
        }
        Ok(quorum)
    }

    /// Returns whether `servers`, if healthy and connected, are sure to be able to elect a leader
    /// and commit entries in all `active` configurations.
    pub fn can_make_progress(&self, servers: &[ServerId], active: &[Members]) -> bool {
        // Do not count servers that never campaign. One of them could have the most up-to-date log
        // and block every other candidate.
        let mut quorum = servers.to_vec();
        quorum.retain(|&id| self.campaigns(id));
        // After a forced reconfiguration, only a server that has the new configuration can win.
        let locked_out = active
            .first()
            .map_or(0, |members| members.locked_out().len());
        let mut hosts = quorum.iter().filter_map(|&id| self.host(id));
        let is_known =
            hosts.any(|host| host.node().configuration().locked_out().count() >= locked_out);
        is_known && is_viable_quorum(&quorum, active)
    }

    fn campaigns(&self, id: ServerId) -> bool {
        self.host(id)
            .is_some_and(|host| host.node().config().campaigns)
    }

    /// Returns the members of every configuration that could still decide an election or a commit.
    ///
    /// These are the latest configuration that any server knows to be committed, and all later
    /// ones. Configurations in in-flight messages count too, because their sender may have lost
    /// them. A forced reconfiguration supersedes all earlier ones, so that the lost servers stay
    /// down.
    pub fn active_configurations(&self) -> Vec<Members> {
        let mut all: BTreeMap<Index, Vec<Arc<Configuration>>> = BTreeMap::new();
        let mut committed = Index::ZERO;
        for host in &self.hosts {
            let node = &host.node;
            let base = match node.snapshot() {
                Some(snapshot) => (snapshot.last.index, Arc::clone(&snapshot.configuration)),
                None => (
                    Index::ZERO,
                    Arc::new(self.cx.settings.initial_configuration(host.id)),
                ),
            };
            let log = node.log();
            let later = log.range(base.0.next(), log.last().index);
            let later = later.filter_map(configuration_in);
            for (index, configuration) in std::iter::once(base).chain(later) {
                if index <= node.commit_index() {
                    committed = committed.max(index);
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
        // Every forced reconfiguration adds to the locked-out servers, and later changes keep them.
        let locked_out = |config: &Arc<Configuration>| {
            config
                .members()
                .map_or(0, |members| members.locked_out().len())
        };
        let most = all.values().flatten().map(locked_out).max();
        all.retain(|_, configurations| {
            configurations.retain(|config| Some(locked_out(config)) == most);
            !configurations.is_empty()
        });
        // A snapshot records the configuration at its last index, but not the index at which that
        // configuration took effect.
        let last_committed = all.range(..=committed).next_back().map(|(index, _)| *index);
        let active = all.range(last_committed.unwrap_or_default()..);
        let active = active.flat_map(|(_, configurations)| configurations);
        let halves =
            active.flat_map(|config| [config.members().cloned(), config.outgoing().cloned()]);
        halves.flatten().collect()
    }

    /// Starts the recovery phase: permanently heals `quorum` and partitions the other servers from
    /// it.
    pub(crate) fn start_recovery_phase(
        &mut self,
        quorum: &[ServerId],
        whole_cluster: bool,
        observer: &mut dyn Observer,
    ) {
        let hosts = self.hosts.iter();
        let timeouts_us = hosts.map(|host| host.node.config().election_timeout_min_us);
        let divisor = self
            .capabilities()
            .map_or(1, |features| features.latency_divisor());
        let max_latency_us = (timeouts_us.min().unwrap_or(0) / 100 / divisor).max(1);
        let can_restart = self
            .capabilities()
            .is_none_or(|features| features.persistence);
        for &id in quorum {
            self.hosts[host_index(id)].disk.heal();
            if can_restart {
                self.driver(id, observer).restart();
            }
            self.driver(id, observer).resume();
            self.driver(id, observer).set_apply_paused(false);
            self.driver(id, observer).stall(crate::external::Stall::OFF);
            let now = self.cx.now;
            let host = &mut self.hosts[host_index(id)];
            host.slow_us = 0;
            host.clock.reset(now);
            host.disk.cap_latency(now, max_latency_us);
        }
        let ids: Vec<ServerId> = self.hosts.iter().map(|host| host.id).collect();
        let outside: Vec<ServerId> = ids.into_iter().filter(|id| !quorum.contains(id)).collect();
        for &from in quorum {
            for &to in quorum.iter().filter(|&&to| to != from) {
                self.network.make_link_reliable(
                    Address::Server(from),
                    Address::Server(to),
                    max_latency_us,
                );
            }
        }
        for client in 0..self.clients.len() {
            let client = Address::Client(self.clients[client].id);
            for &id in quorum {
                self.network
                    .make_link_reliable(client, Address::Server(id), max_latency_us);
                self.network
                    .make_link_reliable(Address::Server(id), client, max_latency_us);
            }
        }
        for &id in &outside {
            let isolation = self.choose_isolation(id);
            if isolation == Isolation::SendOnly {
                // With a stopped clock, a leader would never notice that it has lost its quorum.
                self.hosts[host_index(id)].clock.reset(self.cx.now);
            }
            self.network
                .partition_from_quorum(id, quorum, isolation, max_latency_us);
        }
        self.network
            .expedite_messages(&self.cx, quorum, max_latency_us);
        self.healed_quorum = Some(HealedQuorum {
            since: self.cx.now,
            servers: quorum.to_vec(),
            max_latency_us,
            whole_cluster,
        });
    }

    /// Chooses the directions in which to partition an unhealed server from the quorum.
    ///
    /// A server that can send but not receive is harmless only with pre-vote, which stops it from
    /// raising its term, and `CheckQuorum`, which makes it step down. Only the core is known to
    /// implement both in that way.
    fn choose_isolation(&self, id: ServerId) -> Isolation {
        let node = &self.hosts[host_index(id)].node;
        let is_harmless =
            node.config().pre_vote && node.config().check_quorum && !node.is_external();
        let key = [id.0, self.cx.events, 2, 0];
        match self.cx.rng.between(Purpose::Recovery, key, 0, 3) {
            0 if is_harmless => Isolation::SendOnly,
            1 => Isolation::Total,
            _ => Isolation::ReceiveOnly,
        }
    }
}

fn configuration_in(entry: &Entry<Command>) -> Option<(Index, Arc<Configuration>)> {
    match &entry.payload {
        Payload::Configuration(configuration) => Some((entry.index, Arc::clone(configuration))),
        _ => None,
    }
}

/// Returns whether `servers` can elect a leader and commit entries in every given configuration.
fn is_viable_quorum(servers: &[ServerId], active: &[Members]) -> bool {
    active.iter().all(|members| {
        let is_included = |id: &&ServerId| servers.contains(id);
        let count = members.voters().iter().filter(is_included).count();
        let quorums = members.quorums();
        count >= quorums.election.max(quorums.commit)
    })
}
