//! The state of a simulated cluster and its discrete-event loop.
//!
//! Each call to [`World::step`] advances virtual time to the earliest pending event and processes
//! it atomically. Simultaneous events run in a fixed order: scenario steps, disk writes, server
//! deadlines, messages, then client timers. After each event, the world updates its digest and
//! checks the safety properties.
//!
//! This module holds the event loop and the types that describe its inputs and outputs. The methods
//! of [`World`] that simulate servers, the network, clients, faults and attacks are in the modules
//! for those subjects.
//!
//! - [`settings`]: cluster settings and their defaults, such as the election timeout.
//! - `rule`: the rules that can be disabled.
//! - [`action`]: the actions that a user or scenario can perform.
//! - `execute`, `admin` and `selector`: execution of actions, and resolution of their targets.
//! - [`event`]: the record of one step.
//! - `timers` and `upcoming`: the next wake-up times, and a preview of the pending events.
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
mod admin;
pub mod event;
pub(crate) mod execute;
pub(crate) mod rule;
mod selector;
pub mod settings;
mod timers;
mod upcoming;

use std::sync::Arc;

use raftworks_core::{Entry, ServerId, Time};

use crate::check::coverage::Coverage;
use crate::check::history::History;
use crate::check::refinement::{RefinementChecker, RefinementViolation};
use crate::check::safety::{Checker, Linearizability, PROPERTIES, Property, Suspicion, Violation};
use crate::client::Client;
use crate::fault::HealedQuorum;
use crate::net::link::Link;
use crate::net::message::{Address, InFlightMessage, MessageId};
use crate::net::queue::MessageQueue;
use crate::node::command::Command;
use crate::node::disk::Disk;
use crate::node::host::{Host, TimerKind, initial_configuration, initial_members, start_node};
use crate::replay::digest::Digest;
use crate::rng::KeyedRng;
use crate::scenario::{Caption, Scenario, StepScheduler};
use crate::security::attacker::TransportSecurity;
use abort::{AbortReason, MAX_EVENTS_AT_ONE_INSTANT};
use action::{Action, Author};
use event::{Event, EventKind};
use settings::ClusterSettings;
use timers::Timers;

pub use upcoming::{UpcomingEvent, UpcomingKind};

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
    pub(crate) caption: Option<Caption>,
    pub(crate) caption_count: u32,
    pub(crate) checker: Checker,
    pub(crate) coverage: Coverage,
    /// The specification that every step must refine, if refinement checking is enabled.
    spec: Option<Box<RefinementChecker>>,
    pub(crate) abort_reason: Option<AbortReason>,
    pub(crate) healed_quorum: Option<Arc<HealedQuorum>>,
    pub(crate) event: Event,
    /// Pool of entry buffers, reused to avoid an allocation per write.
    pub(crate) entry_buffers: Vec<Vec<Entry<Command>>>,
    /// Key material and attacker state. `None` until protection, a rate limit or an attack needs
    /// it.
    pub(crate) security: Option<Box<TransportSecurity>>,
    /// Whether delivery events include a copy of the message's payload.
    pub(crate) records_packets: bool,
}

/// The source of the next event. Simultaneous events run in the order of these variants.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum NextEvent {
    /// The scenario's next step.
    Script,
    Host(TimerKind, usize),
    Message(u32),
    Client(usize),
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
            let mut host = Host::new(id, node, disk);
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
            caption: None,
            caption_count: 0,
            checker,
            coverage: Coverage::default(),
            spec: None,
            abort_reason: None,
            healed_quorum: None,
            event: Event::placeholder(),
            entry_buffers: Vec::new(),
            security: None,
            records_packets: true,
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
        for rule in self.disabled_rules() {
            self.digest.add_text(rule.name());
        }
        self.init_transport_security();
        self.bind_names();
        self.timers.refresh_all(&self.hosts, &self.clients);
    }

    /// Stops copying the payloads of delivered messages into events. Use this to speed up bulk
    /// runs.
    pub fn omit_packets(&mut self) {
        self.records_packets = false;
    }

    /// Processes the next event and returns it. Returns `None` if the run was aborted or no event
    /// is pending.
    pub fn step(&mut self) -> Option<&Event> {
        if self.abort_reason.is_some() {
            return None;
        }
        loop {
            let (time, next) = self.peek_next()?;
            self.set_now(time);
            if self.dispatch(next) {
                self.refresh_timers(next);
                self.end_event();
                return Some(&self.event);
            }
        }
    }

    /// Simulates the next event and returns it, unless it is due after `deadline`.
    #[inline]
    pub fn next_event_by(&mut self, deadline: Time) -> Option<&Event> {
        self.next_time().filter(|&time| time <= deadline)?;
        self.step()
    }

    /// Performs a user action and returns the resulting event.
    ///
    /// `at` is clamped to lie between the last event and the next one. If the action fulfills the
    /// scenario's [`Invitation`], the scenario skips its default action and continues from here.
    ///
    /// [`Invitation`]: crate::Invitation
    pub fn act(&mut self, at: Time, action: Action) -> &Event {
        let latest = self.next_time().unwrap_or(at);
        self.set_now(at.min(latest).max(self.now));
        let invited = self.fulfills_invitation(&action);
        self.begin_event();
        if invited {
            self.script.take_next(self.now);
        } else if action == Action::TakeOver {
            self.script.cancel_all();
        }
        self.perform_action(action, Author::User);
        self.refresh_timers(NextEvent::Script);
        self.end_event();
        &self.event
    }

    /// Returns the time of the next event, or `None` if the run was aborted or no event is pending.
    ///
    /// This is a lower bound if the next message is about to be queued at a slow server.
    pub fn next_time(&self) -> Option<Time> {
        if self.abort_reason.is_some() {
            return None;
        }
        match self.peek_next()? {
            (_, NextEvent::Message(slot)) if self.arrives_at_paused_server(slot) => {
                self.next_time_skipping_paused()
            }
            (time, _) => Some(time),
        }
    }

    /// Returns the time of the next event, ignoring messages to paused servers. Buffering those is
    /// not an event.
    fn next_time_skipping_paused(&self) -> Option<Time> {
        let messages = self.queue.scheduled();
        let messages = messages.filter(|(slot, _)| !self.arrives_at_paused_server(*slot));
        let times = [
            self.script.next_time(),
            self.timers.first_host().map(|(time, ..)| time),
            self.timers.first_client().map(|(time, _)| time),
            messages.map(|(_, time)| time).min(),
        ];
        let next = times.into_iter().flatten().min();
        next.map(|time| time.max(self.now))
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

    /// Returns the time and source of the earliest pending event.
    fn peek_next(&self) -> Option<(Time, NextEvent)> {
        let script = self.script.next_time();
        // A scenario step that is due runs before any work that a pause left overdue.
        if script.is_some_and(|time| time <= self.now) {
            return Some((self.now, NextEvent::Script));
        }
        let mut next: Option<(Time, NextEvent)> = None;
        // The first candidate wins a tie, so they are considered in priority order.
        let mut consider = |time: Time, source: NextEvent| {
            if next.is_none_or(|(best, _)| time < best) {
                next = Some((time, source));
            }
        };
        if let Some(time) = script {
            consider(time, NextEvent::Script);
        }
        if let Some((time, kind, index)) = self.timers.first_host() {
            consider(time, NextEvent::Host(kind, index));
        }
        if let Some((time, slot)) = self.queue.peek() {
            consider(time, NextEvent::Message(slot));
        }
        if let Some((time, index)) = self.timers.first_client() {
            consider(time, NextEvent::Client(index));
        }
        // Work that a pause left overdue runs now, not in the past.
        next.map(|(time, source)| (time.max(self.now), source))
    }

    /// Processes `next`. Returns `false` if it only buffered a message, which is not an event.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn dispatch(&mut self, next: NextEvent) -> bool {
        if let NextEvent::Message(slot) = next
            && self.buffer_if_paused_or_slow(slot)
        {
            return false;
        }
        self.begin_event();
        match next {
            NextEvent::Script => self.run_script_step(),
            NextEvent::Host(TimerKind::Write, index) => self.finish_write(index),
            NextEvent::Host(TimerKind::Deadline, index) => self.on_deadline(index),
            NextEvent::Message(slot) => self.deliver_or_drop(slot),
            NextEvent::Client(index) => self.wake_client(index),
        }
        true
    }

    /// Refreshes the cached timers that the last event may have changed.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn refresh_timers(&mut self, source: NextEvent) {
        let endpoint = match source {
            NextEvent::Script => return self.timers.refresh_all(&self.hosts, &self.clients),
            NextEvent::Host(_, index) => index,
            NextEvent::Client(index) => self.hosts.len() + index,
            NextEvent::Message(_) => match &self.event.kind {
                EventKind::Delivered { message, .. } => self.endpoint_index(message.to),
                _ => return,
            },
        };
        match endpoint.checked_sub(self.hosts.len()) {
            None => self.timers.refresh_host(endpoint, &self.hosts[endpoint]),
            Some(index) => self.timers.refresh_client(index, &self.clients[index]),
        }
    }

    fn set_now(&mut self, time: Time) {
        debug_assert!(time >= self.now, "time never runs backwards");
        if time > self.now {
            self.now = time;
            self.events_at_this_instant = 0;
        }
    }

    fn begin_event(&mut self) {
        let event = &mut self.event;
        event.number = self.events;
        event.cause = None;
        event.time = self.now;
        event.notes.clear();
        event.sent.clear();
        event.effects.clear();
        self.checker.begin_event(self.events, self.now);
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn end_event(&mut self) {
        self.events += 1;
        self.events_at_this_instant += 1;
        self.hash_event();
        if self.events_at_this_instant > MAX_EVENTS_AT_ONE_INSTANT {
            self.abort_reason = Some(AbortReason::TimeStalled {
                time: self.now,
                events: self.events_at_this_instant,
            });
        }
        self.checker.end_event(self.abort_reason.as_ref());
        self.coverage.record_event(&self.event);
        self.check_refinement();
        if self.security.is_some() {
            self.rotate_keys_on_membership_change();
        }
        let hosts = &self.hosts;
        self.script.observe(&self.event, self.now, &|selector| {
            selector::matching_servers(hosts, selector)
        });
        if self.script.next_time().is_some_and(|time| time <= self.now) {
            self.bind_names();
        }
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

/// Refinement checking against the specification.
impl World {
    /// Enables or disables checking each subsequent step against the specification. The check is
    /// slow but does not affect the run.
    pub fn set_refinement(&mut self, on: bool) {
        self.spec = on.then(|| Box::new(RefinementChecker::new(&self.hosts)));
    }

    /// Returns whether refinement checking is enabled.
    pub fn is_refinement_enabled(&self) -> bool {
        self.spec.is_some()
    }

    /// Returns the first steps that violated the specification. Empty while refinement checking is
    /// disabled.
    pub fn refinement_violations(&self) -> &[RefinementViolation] {
        self.spec.as_ref().map_or(&[], |spec| spec.violations())
    }

    /// Checks the event that just ended against the specification, if enabled.
    fn check_refinement(&mut self) {
        if let Some(mut spec) = self.spec.take() {
            spec.observe(self);
            self.spec = Some(spec);
        }
    }
}
