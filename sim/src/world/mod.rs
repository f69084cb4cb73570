//! A simulated cluster: its servers, network and clients, and the events that change them.
//!
//! Each call to [`World::step`] advances virtual time to the earliest pending event and processes
//! it atomically. Simultaneous events run in a fixed order: scenario steps, the operator's
//! requests, disk writes, server deadlines, messages, then client timers. After each event, the
//! world updates its digest and checks the safety properties.
//!
//! This module holds the state and the types that describe its inputs and outputs. The methods
//! of [`World`] that simulate servers, the network, clients, faults and attacks are in the modules
//! for those subjects.
//!
//! - `event_loop`: the order of events, and the processing of each.
//! - [`settings`]: cluster settings and their defaults, such as the election timeout.
//! - `rule`: the rules that can be disabled.
//! - [`action`]: the actions that a user or scenario can perform.
//! - `execute`, `admin` and `selector`: execution of actions, and resolution of their targets.
//! - [`event`]: the record of one step.
//! - `join`: adds a server to the running cluster.
//! - `wake_up_cache` and `upcoming`: the next wake-up times, and a preview of the pending events.
//! - [`abort`]: reasons for ending a run early.
//!
//! # Examples
//!
//! Observing a world never affects it, and a clone continues exactly like the original:
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_sim::{Scenario, World};
//!
//! let scenario = Arc::new(Scenario::parse("servers 3\n").unwrap());
//! let mut world = World::new(scenario, 42);
//! let mut fork = world.clone();
//! for _ in 0..200 {
//!     world.step();
//!     fork.step();
//! }
//! assert_eq!(world.digest(), fork.digest());
//! ```

pub mod abort;
pub mod action;
pub(crate) mod admin;
pub mod event;
mod event_loop;
pub(crate) mod execute;
mod join;
pub(crate) mod rule;
mod selector;
pub mod settings;
mod upcoming;
mod wake_up_cache;

use std::sync::Arc;

use abort::AbortReason;
use event::Event;
use join::Operator;
use raftworks_core::{Entry, ServerId, Term, Time};
use settings::ClusterSettings;
pub use upcoming::{UpcomingEvent, UpcomingKind};
use wake_up_cache::Timers;

use crate::check::coverage::Coverage;
use crate::check::downtime::Downtime;
use crate::check::history::History;
use crate::check::safety::{Checker, Linearizability, PROPERTIES, Property, Suspicion, Violation};
use crate::client::Client;
use crate::external::ExternalCluster;
use crate::fault::HealedQuorum;
use crate::net::link::Link;
use crate::net::message::{Address, InFlightMessage, MessageId};
use crate::net::queue::MessageQueue;
use crate::node::command::Command;
use crate::node::disk::Disk;
use crate::node::host::{Host, initial_configuration, initial_members, start_node};
use crate::replay::action_hash::add_rules;
use crate::replay::digest::Digest;
use crate::replay::significant::SignificantEvents;
use crate::rng::KeyedRng;
use crate::scenario::{Caption, Scenario, StepScheduler};
use crate::security::attacker::TransportSecurity;

/// The complete state of a simulated cluster: servers, network, clients and pending events.
#[derive(Clone, Debug)]
pub struct World {
    scenario: Arc<Scenario>,
    /// The scenario's settings, including changes made during the run.
    pub(crate) settings: Arc<ClusterSettings>,
    pub(crate) rng: KeyedRng,
    pub(crate) now: Time,
    pub(crate) events: u64,
    events_at_this_instant: u32,
    pub(crate) digest: Digest,
    pub(crate) hosts: Vec<Host>,
    pub(crate) clients: Vec<Client>,
    pub(crate) links: Vec<Link>,
    pub(crate) queue: MessageQueue,
    timers: Timers,
    pub(crate) script: StepScheduler,
    operator: Operator,
    pub(crate) caption: Option<Caption>,
    pub(crate) caption_count: u32,
    pub(crate) checker: Checker,
    pub(crate) coverage: Coverage,
    /// The outages so far, if they are recorded.
    downtime: Option<Box<Downtime>>,
    /// The latest events that are worth reporting, if they are recorded.
    pub(crate) significant: Option<Box<SignificantEvents>>,
    pub(crate) abort_reason: Option<AbortReason>,
    pub(crate) healed_quorum: Option<Arc<HealedQuorum>>,
    /// The term of each forced reconfiguration so far.
    pub(crate) forced_terms: Vec<Term>,
    pub(crate) event: Event,
    /// Pool of entry buffers, reused to avoid an allocation per write.
    pub(crate) entry_buffers: Vec<Vec<Entry<Command>>>,
    /// Key material and attacker state. `None` until protection, a rate limit or an attack needs
    /// it.
    pub(crate) security: Option<Box<TransportSecurity>>,
    /// Whether delivery events include a copy of the message's payload.
    pub(crate) records_packets: bool,
    /// The state that is specific to an external implementation, if the servers run one.
    pub(crate) external: Option<Box<ExternalCluster>>,
}

impl World {
    /// Creates the scenario's cluster at time zero. All randomness derives from `seed`.
    pub fn new(scenario: Arc<Scenario>, seed: u64) -> World {
        let settings = &scenario.cluster;
        let rng = KeyedRng(seed);
        let servers = settings.servers as usize;
        let ids = || (1..=settings.servers).map(ServerId);
        let configurations: Vec<_> = ids()
            .map(|id| initial_configuration(settings, id))
            .collect();
        let mut checker = Checker::new(&initial_members(settings).into(), configurations.iter());
        let hosts = ids().map(|id| {
            let log = settings.logs.iter().find(|log| log.server == id);
            let disk = log.map_or_else(Disk::default, Disk::with_log);
            checker.on_first_start(id, disk.hard_state(), disk.entries());
            let node = start_node(settings, id, 0, &disk, rng, Time(0));
            let mut host = Host::new(id, node, disk, Time(0));
            host.set_apply_latency(Time(0), settings.server_apply_latency(id));
            host
        });
        let hosts: Vec<Host> = hosts.collect();
        for host in &hosts {
            checker.on_restart(host.id, host.observed_state(), host.node.configuration());
        }
        let clients: Vec<Client> = crate::client::requests::create_clients(&settings.clients, rng);
        let endpoint_count = hosts.len() + clients.len();
        let mut links = vec![Link::new(settings.link); endpoint_count * endpoint_count];
        for (index, link) in links.iter_mut().enumerate() {
            if index / endpoint_count >= servers || index % endpoint_count >= servers {
                *link = Link::new(settings.link.for_clients());
            }
        }
        let mut world = World {
            script: StepScheduler::new(Arc::clone(&scenario)),
            settings: Arc::new(scenario.cluster.clone()),
            scenario,
            rng,
            now: Time(0),
            events: 0,
            events_at_this_instant: 0,
            digest: Digest::new(),
            hosts,
            clients,
            links,
            queue: MessageQueue::default(),
            timers: Timers::default(),
            operator: Operator::default(),
            caption: None,
            caption_count: 0,
            checker,
            coverage: Coverage::default(),
            downtime: None,
            significant: None,
            abort_reason: None,
            healed_quorum: None,
            forced_terms: Vec::new(),
            event: Event::placeholder(),
            entry_buffers: Vec::new(),
            security: None,
            records_packets: true,
            external: None,
        };
        world.initialize();
        world
    }

    /// Applies the scenario's link settings, seeds the digest and initializes the timers.
    fn initialize(&mut self) {
        let scenario = Arc::clone(&self.scenario);
        for link in &scenario.links {
            for from in self.resolve(&link.from) {
                for to in self.resolve(&link.to) {
                    if from != to {
                        let directed = self.link_mut(Address::Server(from), Address::Server(to));
                        directed.settings.change(link.change);
                        directed.refresh_fast_path();
                    }
                }
            }
        }
        self.digest.add(self.rng.0);
        add_rules(&mut self.digest, &self.settings.options.rules.disabled());
        self.init_transport_security();
        if let Some(implementation) = &scenario.implementation {
            (implementation.entry_points.start_cluster)(self, implementation);
        }
        self.bind_names();
        self.timers.refresh_all(&self.hosts, &self.clients);
    }

    /// Stops copying the payloads of delivered messages into events. Use this to speed up bulk
    /// runs.
    pub fn omit_packets(&mut self) {
        self.records_packets = false;
    }

    /// Starts recording outages. Call this before the first event. A [`Run`](crate::Run) always
    /// records them.
    pub fn record_downtime(&mut self) {
        self.downtime = Some(Box::new(Downtime::new(self)));
    }

    /// Returns the outages so far, or `None` unless they are [recorded](World::record_downtime).
    pub fn downtime(&self) -> Option<&Downtime> {
        self.downtime.as_deref()
    }

    /// Returns the current virtual time, which is the time of the last event.
    pub fn now(&self) -> Time {
        self.now
    }

    /// Returns the number of events processed so far.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Returns the last event, or `None` before the first one.
    pub fn last_event(&self) -> Option<&Event> {
        (self.events > 0).then_some(&self.event)
    }

    /// Returns the hash of all events so far.
    pub fn digest(&self) -> Digest {
        self.digest
    }

    /// Returns the scenario being run.
    pub fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
    }

    /// Adopts the steps that the fuzzer has appended into the scenario, which now ends at `until`.
    pub(crate) fn adopt_appended_steps(&mut self, until: Time) {
        let scenario = self.script.scenario().clone();
        self.scenario = Arc::new(Scenario { until, ..scenario });
    }

    /// Returns the current settings, including changes made during the run.
    pub fn settings(&self) -> &ClusterSettings {
        &self.settings
    }

    /// Returns the seed.
    pub fn seed(&self) -> u64 {
        self.rng.0
    }

    /// Returns all hosts, sorted by server ID.
    pub fn hosts(&self) -> &[Host] {
        &self.hosts
    }

    /// Returns the host of a server, or `None` if the ID is unknown.
    pub fn host(&self, id: ServerId) -> Option<&Host> {
        self.hosts.get((id.0 as usize).checked_sub(1)?)
    }

    /// Returns the directed link between two servers, or `None` if they are equal or either is
    /// unknown.
    pub fn link(&self, from: ServerId, to: ServerId) -> Option<&Link> {
        let exist = self.host(from).is_some() && self.host(to).is_some();
        let index = self.link_index(Address::Server(from), Address::Server(to));
        self.links.get(index).filter(|_| exist && from != to)
    }

    /// Returns all directed links, including those to and from clients.
    pub fn links(&self) -> impl Iterator<Item = &Link> {
        self.links.iter()
    }

    /// Returns all in-flight messages, in no particular order.
    pub fn in_flight_messages(&self) -> impl Iterator<Item = &InFlightMessage> {
        self.queue.messages()
    }

    /// Returns the message with this ID, if it is in flight.
    pub fn in_flight_message(&self, id: MessageId) -> Option<&InFlightMessage> {
        self.queue.get(self.queue.find(id)?)
    }

    /// Returns all clients. The first one is the user's.
    pub fn clients(&self) -> &[Client] {
        &self.clients
    }

    /// Returns the reason why the run was aborted, if it was.
    pub fn abort_reason(&self) -> Option<&AbortReason> {
        self.abort_reason.as_ref()
    }

    fn endpoint_count(&self) -> usize {
        self.hosts.len() + self.clients.len()
    }

    pub(crate) fn endpoint_index(&self, address: Address) -> usize {
        match address {
            Address::Server(server) => server.0 as usize - 1,
            Address::Client(client) => self.hosts.len() + client.0 as usize,
        }
    }

    pub(crate) fn link_index(&self, from: Address, to: Address) -> usize {
        self.endpoint_index(from) * self.endpoint_count() + self.endpoint_index(to)
    }

    pub(crate) fn link_mut(&mut self, from: Address, to: Address) -> &mut Link {
        let index = self.link_index(from, to);
        &mut self.links[index]
    }
}

/// Results of checking the run.
impl World {
    /// Returns the property violations found so far.
    pub fn violations(&self) -> &[Violation] {
        self.checker.violations()
    }

    /// Explains why an external node caused the violation at `position` in
    /// [`World::violations`], if more is known than the violation itself says.
    pub fn violation_cause(&self, position: usize) -> Option<&str> {
        self.checker.cause(position)
    }

    /// Returns warnings about violations that have become possible but have not occurred.
    pub fn warnings(&self) -> &[Violation] {
        self.checker.warnings()
    }

    /// Returns the number of times that `property` has been evaluated. If this is zero, the absence
    /// of violations proves nothing.
    pub fn evaluations(&self, property: Property) -> u64 {
        self.checker.evaluations(property)
    }

    /// Returns the coverage of the run so far.
    pub fn coverage(&self) -> Coverage {
        let mut coverage = self.coverage.clone();
        let evaluations = PROPERTIES.iter().map(|&p| self.checker.evaluations(p));
        coverage.set_evaluations(evaluations);
        coverage
    }

    /// Returns the history of client operations and their results.
    pub fn history(&self) -> &History {
        self.checker.history()
    }

    /// Returns the client responses that are inconsistent with the order of the log.
    pub fn suspicions(&self) -> &[Suspicion] {
        self.checker.suspicions()
    }

    /// Checks whether the client history so far is linearizable.
    ///
    /// Searches at most `budget` steps for each key whose responses are inconsistent with the order
    /// of the log.
    pub fn linearizability(&self, budget: u64) -> Linearizability {
        self.checker.linearizability(budget)
    }
}
