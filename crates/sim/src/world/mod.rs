//! A simulated cluster: its hosts, network and clients, and the events that change them.
//!
//! Each call to [`World::step`] advances virtual time to the earliest pending event and processes
//! it atomically. Simultaneous events run in a fixed order: the operator's requests, disk writes,
//! server deadlines, messages, then client timers.
//!
//! The world decides what happens next, and lends the network, a host or a client what it needs to
//! carry that out. None of them knows about the world.
//!
//! - `event_loop`: the order of events, and the processing of each.
//! - `execute`, `admin` and `selector`: execution of actions, and resolution of their targets.
//! - `join`: adds a server to the running cluster.
//! - `recovery_phase`: permanently heals a quorum, so that liveness can be checked.
//! - `wake_up_cache` and `upcoming`: the next wake-up times, and a preview of the pending events.
//! - [`availability`]: which servers can reach each other, and whether a leader reaches a quorum.

mod admin;
pub mod availability;
mod event_loop;
mod execute;
mod join;
mod recovery_phase;
mod selector;
mod upcoming;
mod wake_up_cache;

use std::collections::BTreeMap;

use raftworks_core::{ServerId, Time};

use crate::action::{Action, Fault, Selector};
use crate::client::{Client, ClientDriver, create_clients};
use crate::context::Context;
use crate::digest::Digest;
use crate::driver::Driver;
use crate::event::{AbortReason, Event};
use crate::external::{Capabilities, External, NodeError, Tape};
use crate::host::{Disk, ExternalCluster, Host, host_index, start_node};
use crate::kv::ClientId;
use crate::message::{Address, InFlightMessage, MessageId};
use crate::net::link::Link;
use crate::net::security::TransportSecurity;
use crate::net::{NO_MESSAGE, Network};
use crate::observer::Observer;
use crate::rng::Purpose;
use crate::rng::lognormal::LogNormalCache;
use crate::settings::{ClusterSettings, LinkChange, Rule};
use join::Operator;
use wake_up_cache::Timers;

pub use admin::to_core_change;
pub use recovery_phase::HealedQuorum;
pub use upcoming::{UpcomingEvent, UpcomingKind};

/// The complete state of a simulated cluster: servers, network, clients and pending events.
///
/// # Examples
///
/// A clone continues exactly like the original. `()` is the [`Observer`] that ignores everything.
///
/// ```
/// use raftworks_sim::{ClusterSettings, World};
///
/// let mut world = World::new(ClusterSettings::default(), &[], None, 42, &mut ());
/// let mut fork = world.clone();
/// for _ in 0..200 {
///     world.step(&mut ());
///     fork.step(&mut ());
/// }
/// assert_eq!(world.digest(), fork.digest());
/// ```
#[derive(Clone, Debug)]
pub struct World {
    cx: Context,
    network: Network,
    hosts: Vec<Host>,
    clients: Vec<Client>,
    /// The number of operations that the clients have started.
    operations: u64,
    /// The state that is specific to an external implementation, if the servers run one.
    external: Option<Box<ExternalCluster>>,
    operator: Operator,
    healed_quorum: Option<HealedQuorum>,
    /// The servers that each [`Selector::Named`] stands for.
    names: BTreeMap<String, Vec<ServerId>>,
    /// A cache of the hosts' and clients' wake-up times. Whatever changes one must refresh it.
    timers: Timers,
    /// The number of events since virtual time last advanced, to detect a run that is stuck.
    events_at_this_instant: u32,
    digest: Digest,
    /// Whether delivery events include a copy of the message's payload.
    records_packets: bool,
    /// Whether some client may have routed requests. Most runs have none, and skip that work.
    needs_routing: bool,
}

/// An override of the initial settings of some links.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InitialLink {
    /// The sending servers.
    pub from: Selector,
    /// The receiving servers.
    pub to: Selector,
    /// The settings to override.
    pub change: LinkChange,
}

impl World {
    /// Creates a cluster at time zero. Its servers run `implementation`, or else the core. All
    /// randomness derives from `seed`.
    ///
    /// # Panics
    ///
    /// Panics if the settings give a server an invalid configuration, or name unknown servers.
    pub fn new(
        mut settings: ClusterSettings,
        links: &[InitialLink],
        implementation: Option<External>,
        seed: u64,
        observer: &mut dyn Observer,
    ) -> World {
        // An external implementation is always tested with reordered messages, whatever the
        // scenario says. If it relies on their order, it must declare `ordered_connections`.
        settings.reorder |= implementation.is_some();
        let cx = Context::new(settings, seed);

        let mut digest = Digest::new();
        digest.add(seed);
        for rule in cx.settings.options.rules.disabled() {
            digest.add_text(rule.name());
        }

        let ids = (1..=cx.settings.servers).map(ServerId);
        let mut world = World {
            network: Network::new(&cx),
            hosts: ids.clone().map(|id| new_host(&cx, id)).collect(),
            clients: create_clients(&cx.settings.clients, cx.rng),
            operations: 0,
            external: None,
            operator: Operator::default(),
            healed_quorum: None,
            names: BTreeMap::new(),
            timers: Timers::default(),
            events_at_this_instant: 0,
            digest,
            records_packets: true,
            needs_routing: false,
            cx,
        };

        for link in links {
            let ends = [world.resolve(&link.from), world.resolve(&link.to)];
            world.network.change_links(&ends, link.change);
        }

        observer.on_cluster_created(&world.hosts);
        if let Some(implementation) = implementation {
            let cluster = ExternalCluster::new(implementation);
            observer.on_external_cluster(cluster.capabilities);
            world.external = Some(Box::new(cluster));
            world.cx.event.is_external = true;
        }

        for id in ids {
            world.driver(id, observer).boot();
        }
        if let Some(reason) = &world.cx.abort_reason {
            observer.on_start_aborted(reason);
        }

        world.update_external_cluster();
        world.timers.refresh_all(&world.hosts, &world.clients);
        world
    }

    /// Stops copying the payloads of delivered messages into events. Use this to speed up bulk
    /// runs.
    pub fn omit_packets(&mut self) {
        self.records_packets = false;
    }

    /// Discards all operations of the clients and stops their workloads. A request that an action
    /// submits from now on times out after `timeout_us`.
    pub fn stop_clients(&mut self, timeout_us: u64) {
        for client in &mut self.clients {
            client.stop(timeout_us);
        }
    }

    #[inline]
    fn driver<'a>(&'a mut self, id: ServerId, observer: &'a mut dyn Observer) -> Driver<'a> {
        Driver {
            index: host_index(id),
            hosts: &mut self.hosts,
            cx: &mut self.cx,
            network: &mut self.network,
            external: self.external.as_deref_mut(),
            is_recovering: self.healed_quorum.is_some(),
            observer,
        }
    }

    #[inline]
    fn client_driver<'a>(
        &'a mut self,
        id: ClientId,
        observer: &'a mut dyn Observer,
    ) -> ClientDriver<'a> {
        ClientDriver {
            capabilities: self.external.as_ref().map(|cluster| cluster.capabilities),
            client: &mut self.clients[id.0 as usize],
            operations: &mut self.operations,
            cx: &mut self.cx,
            hosts: &self.hosts,
            network: &mut self.network,
            observer,
        }
    }
}

/// The state of the cluster.
impl World {
    /// Returns the current virtual time, which is the time of the last event.
    #[inline]
    pub fn now(&self) -> Time {
        self.cx.now
    }

    /// Returns the number of events processed so far.
    #[inline]
    pub fn events(&self) -> u64 {
        self.cx.events
    }

    /// Returns the last event, or `None` before the first one.
    #[inline]
    pub fn last_event(&self) -> Option<&Event> {
        (self.cx.events > 0).then_some(&self.cx.event)
    }

    /// Returns the last event. Before the first one, this is a placeholder without any effects.
    #[inline]
    pub fn event(&self) -> &Event {
        &self.cx.event
    }

    /// Returns the hash of all events so far.
    #[inline]
    pub fn digest(&self) -> Digest {
        self.digest
    }

    /// Returns the current settings, including changes made during the run.
    #[inline]
    pub fn settings(&self) -> &ClusterSettings {
        &self.cx.settings
    }

    /// Returns the seed.
    #[inline]
    pub fn seed(&self) -> u64 {
        self.cx.rng.0
    }

    /// Returns all hosts, sorted by server ID.
    #[inline]
    pub fn hosts(&self) -> &[Host] {
        &self.hosts
    }

    /// Returns the host of a server, or `None` if the ID is unknown.
    #[inline]
    pub fn host(&self, id: ServerId) -> Option<&Host> {
        self.hosts.get((id.0 as usize).checked_sub(1)?)
    }

    /// Returns the directed link between two servers, or `None` if they are equal or either is
    /// unknown.
    #[inline]
    pub fn link(&self, from: ServerId, to: ServerId) -> Option<&Link> {
        self.network.link(from, to)
    }

    /// Returns all directed links, including those to and from clients.
    #[inline]
    pub fn links(&self) -> impl Iterator<Item = &Link> {
        self.network.links().iter()
    }

    /// Returns all in-flight messages, in no particular order.
    #[inline]
    pub fn in_flight_messages(&self) -> impl Iterator<Item = &InFlightMessage> {
        self.network.queue.messages()
    }

    /// Returns the message with this ID, if it is in flight.
    #[inline]
    pub fn in_flight_message(&self, id: MessageId) -> Option<&InFlightMessage> {
        self.network.queue.get(self.network.queue.find(id)?)
    }

    /// Returns all clients. The first one is the user's.
    #[inline]
    pub fn clients(&self) -> &[Client] {
        &self.clients
    }

    /// Returns whether client `id` sends only the requests that actions submit. These are the user's
    /// client and those that an action such as [`Action::Submit`] creates. An unused ID counts as
    /// manual too.
    pub fn is_manual_client(&self, id: ClientId) -> bool {
        let client = self.clients.get(id.0 as usize);
        !client.is_some_and(Client::is_generated)
    }

    /// Returns whether [`Action::Load`] has switched the steady load on.
    pub fn has_steady_load(&self) -> bool {
        self.load_client().is_some_and(Client::is_generating)
    }

    fn load_client(&self) -> Option<&Client> {
        // Skip the user's client and those in the settings, which leaves those that actions added.
        let added = &self.clients[1 + self.cx.settings.clients.len()..];
        added.iter().find(|client| client.is_generated())
    }

    /// Returns the sides of the network partition, each sorted by ID, or a single side if there is
    /// none. A link that works in one direction keeps its ends on the same side.
    pub fn sides(&self) -> Vec<Vec<ServerId>> {
        let mut sides = self.network.sides();
        for side in &mut sides {
            side.sort_unstable();
        }
        sides.sort_unstable();
        sides
    }

    /// Returns the reason why the run was aborted, if it was.
    #[inline]
    pub fn abort_reason(&self) -> Option<&AbortReason> {
        self.cx.abort_reason.as_ref()
    }

    /// Returns the rules that are currently disabled.
    pub fn disabled_rules(&self) -> Vec<Rule> {
        self.settings().options.rules.disabled()
    }

    /// Returns the rules that were disabled at any point in this run. If there are any,
    /// Raft's guarantees do not apply.
    pub fn ever_disabled_rules(&self) -> Vec<Rule> {
        self.settings().options.rules.ever_disabled()
    }
}

/// External implementations.
impl World {
    /// Returns the capabilities of the external implementation, or `None` if the cluster runs the
    /// core.
    pub fn capabilities(&self) -> Option<Capabilities> {
        self.external.as_ref().map(|cluster| cluster.capabilities)
    }

    /// Returns whether the servers support `action`. The core supports all but the faults that
    /// pause a thread or the state machine.
    pub fn supports(&self, action: &Action) -> bool {
        match &self.external {
            // Routing relies on the roles and the pending requests of the core.
            Some(_) if matches!(action, Action::Submit { .. }) => false,
            Some(cluster) => cluster.implementation.supports(action),
            // The core has no threads, and its state machine applies entries at once.
            None => !matches!(
                action,
                Action::Fault(Fault::PauseApply(_) | Fault::ResumeApply(_) | Fault::Stall(..))
            ),
        }
    }

    /// Returns whether the nodes are [ready](crate::external::Implementation::is_ready) for the
    /// next event.
    #[inline]
    pub fn is_ready(&self) -> bool {
        self.external
            .as_ref()
            .is_none_or(|cluster| cluster.implementation.is_ready(self.digest()))
    }

    /// Returns whether the nodes run an external implementation and do not play a recording.
    pub fn is_live_external(&self) -> bool {
        self.external.is_some() && !self.is_recording()
    }

    /// Returns whether the nodes play a recording. Such a world cannot be changed, and a copy of it
    /// cannot run beyond the recording's end.
    pub fn is_recording(&self) -> bool {
        self.external
            .as_ref()
            .is_some_and(|cluster| cluster.recorded_events.is_some())
    }

    /// Returns the error of an external node that ended the run, if any.
    pub fn node_error(&self) -> Option<&NodeError> {
        self.external.as_ref()?.error.as_ref()
    }

    /// Returns the pauses of the external nodes' threads so far, oldest first.
    pub fn stalls(&self) -> impl Iterator<Item = &crate::external::StalledThread> {
        self.external
            .iter()
            .flat_map(|cluster| cluster.stalls.iter())
    }

    /// Returns the number of client requests that have reached external nodes. They are numbered
    /// from 1 in that order, and a retry gets a new number.
    pub fn external_requests(&self) -> u64 {
        self.external
            .as_ref()
            .map_or(0, |cluster| cluster.requests.len() as u64)
    }

    /// Returns the highest [number](World::external_requests) of a command that an external node
    /// has applied, or 0.
    pub fn newest_applied_request(&self) -> u64 {
        self.external
            .as_ref()
            .map_or(0, |cluster| cluster.newest_applied_request)
    }

    /// Returns the tape of each external node that has run so far, one per server and incarnation.
    pub fn tapes(&self) -> impl Iterator<Item = &Tape> {
        self.tapes_with_held_outputs().map(|(tape, _)| tape)
    }

    /// Returns the server of each of the [tapes](World::tapes), and the outputs that took effect.
    /// That excludes outputs that are waiting for a disk sync, or were when their node crashed.
    pub fn performed_outputs(&self) -> impl Iterator<Item = (u64, Vec<crate::external::Output>)> {
        self.tapes_with_held_outputs().map(|(tape, held)| {
            let results = tape.steps().into_iter().filter_map(|step| step.result.ok());
            let mut outputs: Vec<_> = results.flat_map(|result| result.outputs.clone()).collect();
            outputs.truncate(outputs.len().saturating_sub(held));
            (tape.setup().id, outputs)
        })
    }

    /// Returns each tape, with the number of its last outputs that have not taken effect.
    fn tapes_with_held_outputs(&self) -> impl Iterator<Item = (&Tape, usize)> {
        let finished = self
            .external
            .iter()
            .flat_map(|cluster| cluster.finished_tapes.iter());
        let running = self.hosts.iter().filter_map(|host| {
            let io = &host.node.external()?.io;
            Some((io.tape.as_ref()?, io.held_outputs()))
        });
        finished.map(|(tape, held)| (tape, *held)).chain(running)
    }
}

/// Attacks.
impl World {
    /// Returns the number of commands that an eavesdropper has been able to read.
    pub fn commands_read(&self) -> u64 {
        self.network
            .security()
            .map_or(0, TransportSecurity::commands_read)
    }

    /// Returns the number of commands that encryption has hidden from an eavesdropper.
    pub fn commands_hidden(&self) -> u64 {
        self.network
            .security()
            .map_or(0, TransportSecurity::commands_hidden)
    }

    /// Returns the number of key rotations so far.
    pub fn key_rotations(&self) -> u32 {
        self.network
            .security()
            .map_or(0, TransportSecurity::key_rotations)
    }

    /// Returns whether an attacker has injected a message or is set up to alter messages.
    pub fn is_attacked(&self) -> bool {
        self.network
            .security()
            .is_some_and(TransportSecurity::is_attacked)
    }
}

/// Processes that run at the same site as a server, such as a CRDT replica that is being compared
/// with Raft. They can query the latencies that they would experience, which does not affect the
/// run.
impl World {
    /// Returns the arrival time of a colocated process's message sent at `at`, or `None` if it
    /// would not be delivered.
    ///
    /// Uses the current state of the links. The random choices depend only on the link and the
    /// time.
    pub fn colocated_arrival_time(
        &self,
        from: Address,
        to: Address,
        at: Time,
        bytes: u64,
    ) -> Option<Time> {
        self.network
            .colocated_arrival_time(&self.cx, from, to, at, bytes)
    }

    /// Returns the completion time of a colocated process's write to the server's disk, started at
    /// `at`. Returns `None` if the server is unknown.
    pub fn colocated_write_time(&self, server: ServerId, at: Time) -> Option<Time> {
        let latency = self
            .host(server)?
            .disk()
            .latency
            .unwrap_or(self.cx.settings.disk);
        let key = [server.0, NO_MESSAGE, at.0, 0];
        let cache = &mut LogNormalCache::default();
        let latency_us = self
            .cx
            .rng
            .sample_delay_us(Purpose::DiskLatency, key, latency, cache);
        Some(at.after_us(latency_us))
    }

    /// Returns the `count`-th random number in `0..end` for a process colocated with `server`.
    /// Returns 0 if `end` is 0.
    pub fn colocated_random(&self, server: ServerId, count: u64, end: u64) -> u64 {
        let key = [server.0, count, 0, 0];
        self.cx
            .rng
            .between(Purpose::Colocated, key, 0, end.max(1) - 1)
    }
}

/// Creates the host of a server that has not run before.
fn new_host(cx: &Context, id: ServerId) -> Host {
    let log = cx.settings.logs.iter().find(|log| log.server == id);
    let disk = log.map_or_else(Disk::default, Disk::with_log);
    let node = start_node(&cx.settings, id, 0, &disk, cx.rng, cx.now);
    Host::new(id, node, disk)
}
