//! The recovery phase, which permanently heals a quorum so that liveness can be checked.
//!
//! Healing the whole cluster would hide bugs in which progress depends on a particular server.
//! Instead, the simulator heals a random set of voters that is just sufficient or slightly larger,
//! and leaves the other servers permanently partitioned from it in one or both directions. The
//! healed quorum must then make progress on its own.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{Body, Configuration, Entry, Index, Members, Payload, ServerId, Time};

use crate::net::link::LinkSettings;
use crate::net::message::{Address, Fate, Packet};
use crate::node::command::Command;
use crate::node::host::{Host, configuration_of};
use crate::rng::Purpose;
use crate::world::World;
use crate::world::action::{Hindrance, Skipped};
use crate::world::settings::Span;

/// The probability that a server that the quorum does not need is left unhealed, in parts per
/// million.
const LEFT_OUTSIDE_PPM: u32 = 750_000;

/// The servers that were permanently healed at the start of the recovery phase.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Calm {
    /// The start time of the recovery phase.
    pub since: Time,
    /// The healed servers, sorted by ID. They form a quorum in every active configuration.
    pub core: Vec<ServerId>,
    /// The upper bound on message and disk latency for these servers, in microseconds.
    pub quick_us: u64,
}

/// The kind of partition between an unhealed server and the healed quorum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Outside {
    /// The server receives from the quorum but cannot send to it.
    Mute,
    /// The server sends to the quorum but cannot receive from it.
    Deaf,
    /// Both directions are cut.
    Away,
}

impl World {
    /// Returns the healed quorum, if the recovery phase has started.
    pub fn calm(&self) -> Option<&Calm> {
        self.calm.as_deref()
    }

    /// Chooses the voters to heal. They form a quorum in every active configuration, and each
    /// surplus voter is included at random.
    pub(crate) fn choose_core(&self) -> Result<Vec<ServerId>, Skipped> {
        let in_force = self.configurations_in_force();
        let voters = |members: &Members| members.voters().to_vec();
        let mut core: Vec<ServerId> = in_force.iter().flat_map(voters).collect();
        // Exclude servers that never campaign. One of them could have the most up-to-date log and
        // block every other candidate.
        let campaigns = |host: &Host| host.node().config().campaigns;
        core.retain(|&id| self.host(id).is_some_and(campaigns));
        core.sort_unstable();
        core.dedup();
        // A current or former witness lacks commands and cannot lead, so the quorum needs a server
        // that has them.
        let could_lead = |core: &[ServerId]| {
            let mut hosts = core.iter().filter_map(|&id| self.host(id));
            hosts.any(|host| host.node().has_commands())
        };
        // If a server without commands counts as a full voter, although its disk was not wiped, it
        // may be the only one with the most up-to-date log. Liveness is then not guaranteed.
        let misled = in_force.iter().any(|members| {
            let full = |id: &&ServerId| !members.witnesses().contains(id);
            let mut hosts = members.voters().iter().filter(full);
            hosts.any(|id| !could_lead(&[*id]))
        });
        if !suffices(&core, &in_force) || !could_lead(&core) || misled {
            return Err(Skipped::NotPossible(Hindrance::TooFewMayLead));
        }
        let key = |id: ServerId, what: u64| [id.0, self.events, what, 0];
        let mut order = core.clone();
        order.sort_by_key(|&id| self.draw.bits(Purpose::Core, key(id, 0)));
        for id in order {
            let mut smaller = core.clone();
            smaller.retain(|&other| other != id);
            let spared = !self
                .draw
                .chance(Purpose::Core, key(id, 1), LEFT_OUTSIDE_PPM);
            if !spared && suffices(&smaller, &in_force) && could_lead(&smaller) {
                core = smaller;
            }
        }
        Ok(core)
    }

    /// Returns the members of every configuration that could still decide an election or a commit.
    ///
    /// These are the latest configuration that any server knows to be committed, and all later
    /// ones. Configurations in in-flight messages count too, because their sender may have lost
    /// them.
    fn configurations_in_force(&self) -> Vec<Members> {
        let mut all: BTreeMap<Index, Vec<Arc<Configuration>>> = BTreeMap::new();
        let mut settled = Index::ZERO;
        for host in &self.hosts {
            let server = &host.node;
            let base = match server.snapshot() {
                Some(snapshot) => (snapshot.last.index, Arc::clone(&snapshot.configuration)),
                None => (
                    Index::ZERO,
                    Arc::new(configuration_of(&self.settings, host.id)),
                ),
            };
            let log = server.log();
            let later = log.range(base.0.next(), log.last().index);
            let later = later.filter_map(configuration_in);
            for (index, configuration) in std::iter::once(base).chain(later) {
                if index <= server.commit_index() {
                    settled = settled.max(index);
                }
                all.entry(index).or_default().push(configuration);
            }
        }
        for flight in self.flights() {
            if let Packet::Raft(message) = &flight.packet
                && let Body::AppendEntries { entries, .. } = &message.body
            {
                for (index, configuration) in entries.iter().filter_map(configuration_in) {
                    all.entry(index).or_default().push(configuration);
                }
            }
        }
        // A snapshot records the configuration at its last index, but not the index at which that
        // configuration took effect.
        let last_settled = all.range(..=settled).next_back().map(|(index, _)| *index);
        let in_force = all.range(last_settled.unwrap_or_default()..);
        let in_force = in_force.flat_map(|(_, configurations)| configurations);
        let halves = in_force.flat_map(|both| [both.members().cloned(), both.outgoing().cloned()]);
        halves.flatten().collect()
    }

    /// Starts the recovery phase: permanently heals `quorum` and partitions the other servers from
    /// it.
    pub(crate) fn settle(&mut self, core: &[ServerId]) {
        let hosts = self.hosts.iter();
        let patience_us = hosts.map(|host| host.node.config().election_timeout_min_us);
        let quick_us = (patience_us.min().unwrap_or(0) / 100).max(1);
        for &id in core {
            let place = World::place_of(id);
            self.hosts[place].disk.heal();
            self.restart(place);
            self.resume(place);
            let now = self.now;
            let host = &mut self.hosts[place];
            host.slow_us = 0;
            host.clock.set_right(now);
            host.disk.hurry(now, quick_us);
        }
        let ids: Vec<ServerId> = self.hosts.iter().map(|host| host.id).collect();
        let outside: Vec<ServerId> = ids.into_iter().filter(|id| !core.contains(id)).collect();
        for &from in core {
            for &to in core.iter().filter(|&&to| to != from) {
                self.perfect_link(Address::Server(from), Address::Server(to), quick_us);
            }
        }
        for client in 0..self.clients.len() {
            let client = Address::Client(self.clients[client].id);
            for &id in core {
                self.perfect_link(client, Address::Server(id), quick_us);
                self.perfect_link(Address::Server(id), client, quick_us);
            }
        }
        for &id in &outside {
            self.leave_outside(id, core, quick_us);
        }
        self.hasten_flights(core, quick_us);
        self.calm = Some(Arc::new(Calm {
            since: self.now,
            core: core.to_vec(),
            quick_us,
        }));
    }

    fn perfect_link(&mut self, from: Address, to: Address, quick_us: u64) {
        let link = self.link_mut(from, to);
        link.restore();
        link.clogged = false;
        link.settings = LinkSettings {
            latency: Span::between(quick_us.div_ceil(2), quick_us),
            ..LinkSettings::default()
        };
        link.look_again();
    }

    /// Partitions a server from the healed quorum in one or both directions, chosen at random.
    ///
    /// A server that can send but not receive is harmless only with pre-vote, which stops it from
    /// raising its term, and `CheckQuorum`, which makes it step down.
    fn leave_outside(&mut self, id: ServerId, core: &[ServerId], quick_us: u64) {
        let config = self.hosts[World::place_of(id)].node.config();
        let protected = config.pre_vote && config.check_quorum;
        let key = [id.0, self.events, 2, 0];
        let outside = match self.draw.between(Purpose::Core, key, 0, 3) {
            0 if protected => Outside::Deaf,
            1 => Outside::Away,
            _ => Outside::Mute,
        };
        if outside == Outside::Deaf {
            // With a stopped clock, a leader would never notice that it has lost its quorum.
            self.hosts[World::place_of(id)].clock.set_right(self.now);
        }
        for &member in core {
            let heard = self.link_mut(Address::Server(id), Address::Server(member));
            heard.restore();
            heard.clogged = false;
            heard.cut = outside != Outside::Deaf;
            // Bound the latency, or a long-delayed message could disrupt the quorum after it has
            // recovered.
            heard.settings = LinkSettings {
                latency: Span::between(quick_us.div_ceil(2), quick_us),
                loss_ppm: heard.settings.loss_ppm,
                duplicate_ppm: heard.settings.duplicate_ppm,
                ..LinkSettings::default()
            };
            heard.look_again();
            let hears = self.link_mut(Address::Server(member), Address::Server(id));
            hears.cut = outside != Outside::Mute;
            if hears.cut {
                hears.clogged = false;
            }
            hears.look_again();
        }
    }

    /// Ensures that in-flight messages to the quorum or to clients arrive within `max_latency_us`
    /// or are lost.
    fn hasten_flights(&mut self, core: &[ServerId], quick_us: u64) {
        let latest = self.now.after_us(quick_us);
        let now = self.now;
        for slot in self.queue.slots() {
            let Some(flight) = self.queue.get(slot) else {
                continue;
            };
            let (from, to) = (flight.id.from, flight.id.to);
            let for_core = match to {
                Address::Server(id) => core.contains(&id),
                Address::Client(_) => true,
            };
            let cut = self.links[self.link_place(from, to)].cut;
            if !for_core && !cut {
                continue;
            }
            let waits = self.hosts.iter().any(|host| host.backlog.contains(&slot));
            if let Some(flight) = self.queue.get_mut(slot) {
                if cut && flight.fate == Fate::Arrives && !waits {
                    flight.fate = Fate::Cut;
                }
                if flight.held_at.take().is_some() {
                    flight.ends_at = now.max(flight.ends_at);
                }
                flight.clogged = false;
                flight.arrives_at = flight.arrives_at.min(latest).max(flight.sent_at);
                flight.ends_at = flight.ends_at.min(latest);
            }
            if !waits {
                self.queue.reschedule(slot);
            }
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
fn suffices(servers: &[ServerId], in_force: &[Members]) -> bool {
    in_force.iter().all(|members| {
        let has = |id: &&ServerId| servers.contains(id);
        let count = members.voters().iter().filter(has).count();
        let quorums = members.quorums();
        // A witness votes but cannot lead. If any full voter is missing, there may be no electable
        // server.
        let leads = |id: &&ServerId| !members.witnesses().contains(id);
        let may_lead = members.voters().iter().filter(leads);
        let all_lead = members.witnesses().is_empty() || may_lead.clone().all(|id| has(&id));
        count >= quorums.election.max(quorums.commit) && all_lead
    })
}
