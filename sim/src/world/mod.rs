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
use crate::check::refinement::{Departure, Spec};
use crate::check::safety::{Checks, Linearizability, PROPERTIES, Property, Suspicion, Violation};
use crate::client::Client;
use crate::fault::Calm;
use crate::net::link::Link;
use crate::net::message::{Address, Flight, MessageId};
use crate::net::queue::Queue;
use crate::node::command::Command;
use crate::node::disk::Disk;
use crate::node::host::{Due, Host, configuration_of, members_of, start_node};
use crate::replay::digest::Digest;
use crate::rng::Draw;
use crate::scenario::{Caption, Scenario, Script};
use crate::security::attacker::Wire;
use abort::{Finding, MAX_EVENTS_AT_ONE_INSTANT};
use action::{Action, Author};
use event::{Event, EventKind};
use settings::ClusterSettings;
use timers::Agenda;

pub use upcoming::{Coming, Upcoming};

/// The complete state of a simulated cluster: servers, network, clients and pending events.
#[derive(Clone, Debug)]
pub struct World {
    scenario: Arc<Scenario>,
    /// The scenario's settings, including changes made during the run.
    pub(crate) settings: Arc<ClusterSettings>,
    pub(crate) draw: Draw,
    pub(crate) now: Time,
    pub(crate) events: u64,
    events_at_this_instant: u32,
    pub(crate) digest: Digest,
    pub(crate) hosts: Vec<Host>,
    pub(crate) clients: Vec<Client>,
    pub(crate) links: Vec<Link>,
    pub(crate) queue: Queue,
    agenda: Agenda,
    pub(crate) script: Script,
    pub(crate) caption: Option<Caption>,
    pub(crate) captions: u32,
    pub(crate) checks: Checks,
    pub(crate) coverage: Coverage,
    /// The specification that every step must refine, if refinement checking is enabled.
    spec: Option<Box<Spec>>,
    pub(crate) finding: Option<Finding>,
    pub(crate) calm: Option<Arc<Calm>>,
    pub(crate) event: Event,
    /// Pool of entry buffers, reused to avoid an allocation per write.
    pub(crate) spare_entries: Vec<Vec<Entry<Command>>>,
    /// Key material and attacker state. `None` until protection, a rate limit or an attack needs
    /// it.
    pub(crate) wire: Option<Box<Wire>>,
    /// Whether delivery events include a copy of the message's payload.
    pub(crate) tells_packets: bool,
}

/// The source of the next event. Simultaneous events run in the order of these variants.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Next {
    /// The scenario's next step.
    Script,
    Host(Due, usize),
    Flight(u32),
    Client(usize),
}

impl World {
    /// Creates the scenario's cluster at time zero. All randomness derives from `seed`.
    pub fn new(scenario: Arc<Scenario>, seed: u64) -> World {
        let settings = &scenario.cluster;
        let draw = Draw(seed);
        let servers = settings.servers as usize;
        let ids = || (1..=settings.servers).map(ServerId);
        let known: Vec<_> = ids().map(|id| configuration_of(settings, id)).collect();
        let mut checks = Checks::new(&members_of(settings).into(), known.iter());
        let hosts = ids().map(|id| {
            let log = settings.logs.iter().find(|log| log.server == id);
            let disk = log.map_or_else(Disk::default, Disk::with_log);
            checks.disk_found(id, disk.hard_state(), disk.entries());
            let node = start_node(settings, id, 0, &disk, draw, Time(0));
            let mut host = Host::new(id, node, disk);
            host.set_pace(Time(0), settings.pace_of(id));
            host
        });
        let hosts: Vec<Host> = hosts.collect();
        for host in &hosts {
            checks.restarted(host.id, host.seen(), host.node.configuration());
        }
        let clients: Vec<Client> = crate::client::requests::clients_of(&settings.clients, draw);
        let ends = hosts.len() + clients.len();
        let mut links = vec![Link::new(settings.link); ends * ends];
        for (place, link) in links.iter_mut().enumerate() {
            if place / ends >= servers || place % ends >= servers {
                *link = Link::new(settings.link.of_clients());
            }
        }
        let mut world = World {
            script: Script::new(Arc::clone(&scenario)),
            settings: Arc::new(scenario.cluster.clone()),
            scenario,
            draw,
            now: Time(0),
            events: 0,
            events_at_this_instant: 0,
            digest: Digest::new(),
            hosts,
            clients,
            links,
            queue: Queue::default(),
            agenda: Agenda::default(),
            caption: None,
            captions: 0,
            checks,
            coverage: Coverage::default(),
            spec: None,
            finding: None,
            calm: None,
            event: Event::none(),
            spare_entries: Vec::new(),
            wire: None,
            tells_packets: true,
        };
        world.prepare();
        world
    }

    /// Applies the scenario's link settings, seeds the digest and initializes the timers.
    fn prepare(&mut self) {
        let scenario = Arc::clone(&self.scenario);
        for link in &scenario.links {
            for from in self.resolve(&link.from) {
                for to in self.resolve(&link.to) {
                    if from != to {
                        let one = self.link_mut(Address::Server(from), Address::Server(to));
                        one.settings.change(link.change);
                        one.look_again();
                    }
                }
            }
        }
        self.digest.add(self.draw.0);
        for rule in self.rules_off() {
            self.digest.add_text(rule.name());
        }
        self.look_after_wire();
        self.give_names();
        self.agenda.renew(&self.hosts, &self.clients);
    }

    /// Stops copying the payloads of delivered messages into events. Use this to speed up bulk
    /// runs.
    pub fn leave_packets_out(&mut self) {
        self.tells_packets = false;
    }

    /// Processes the next event and returns it. Returns `None` if the run was aborted or no event
    /// is pending.
    pub fn step(&mut self) -> Option<&Event> {
        if self.finding.is_some() {
            return None;
        }
        loop {
            let (time, next) = self.next()?;
            self.set_now(time);
            if self.perform(next) {
                self.renew_agenda(next);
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
        let invited = self.invites(&action);
        self.begin_event();
        if invited {
            self.script.take_next(self.now);
        } else if action == Action::TakeOver {
            self.script.end();
        }
        self.perform_action(action, Author::Reader);
        self.renew_agenda(Next::Script);
        self.end_event();
        &self.event
    }

    /// Returns the time of the next event, or `None` if the run was aborted or no event is pending.
    ///
    /// This is a lower bound if the next message is about to be queued at a slow server.
    pub fn next_time(&self) -> Option<Time> {
        if self.finding.is_some() {
            return None;
        }
        match self.next()? {
            (_, Next::Flight(slot)) if self.comes_to_a_paused_server(slot) => {
                self.next_time_without_waiting()
            }
            (time, _) => Some(time),
        }
    }

    /// Returns the time of the next event, ignoring messages to paused servers. Buffering those is
    /// not an event.
    fn next_time_without_waiting(&self) -> Option<Time> {
        let flights = self.queue.scheduled();
        let flights = flights.filter(|(slot, _)| !self.comes_to_a_paused_server(*slot));
        let others = [
            self.script.next_time(),
            self.agenda.first_host().map(|(time, ..)| time),
            self.agenda.first_client().map(|(time, _)| time),
            flights.map(|(_, time)| time).min(),
        ];
        let next = others.into_iter().flatten().min();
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
        self.draw.0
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
        let known = self.host(from).is_some() && self.host(to).is_some();
        let place = self.link_place(Address::Server(from), Address::Server(to));
        self.links.get(place).filter(|_| known && from != to)
    }

    /// Returns all directed links, including those to and from clients.
    pub fn links(&self) -> impl Iterator<Item = &Link> {
        self.links.iter()
    }

    /// Returns all in-flight messages, in no particular order.
    pub fn flights(&self) -> impl Iterator<Item = &Flight> {
        self.queue.flights()
    }

    /// Returns the message with this ID, if it is in flight.
    pub fn flight(&self, id: MessageId) -> Option<&Flight> {
        self.queue.get(self.queue.find(id)?)
    }

    /// Returns all clients. The first one is the user's.
    pub fn clients(&self) -> &[Client] {
        &self.clients
    }

    /// Returns the reason why the run was aborted, if it was.
    pub fn finding(&self) -> Option<&Finding> {
        self.finding.as_ref()
    }

    /// Returns the time and source of the earliest pending event.
    fn next(&self) -> Option<(Time, Next)> {
        let script = self.script.next_time();
        // A scenario step that is due runs before any work that a pause left overdue.
        if script.is_some_and(|time| time <= self.now) {
            return Some((self.now, Next::Script));
        }
        let mut next: Option<(Time, Next)> = None;
        // The first candidate wins a tie, so they are considered in priority order.
        let mut offer = |time: Time, what: Next| {
            if next.is_none_or(|(best, _)| time < best) {
                next = Some((time, what));
            }
        };
        if let Some(time) = script {
            offer(time, Next::Script);
        }
        if let Some((time, due, place)) = self.agenda.first_host() {
            offer(time, Next::Host(due, place));
        }
        if let Some((time, slot)) = self.queue.next() {
            offer(time, Next::Flight(slot));
        }
        if let Some((time, place)) = self.agenda.first_client() {
            offer(time, Next::Client(place));
        }
        // Work that a pause left overdue runs now, not in the past.
        next.map(|(time, what)| (time.max(self.now), what))
    }

    /// Processes `next`. Returns `false` if it only buffered a message, which is not an event.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn perform(&mut self, next: Next) -> bool {
        if let Next::Flight(slot) = next
            && self.waits_at_a_door(slot)
        {
            return false;
        }
        self.begin_event();
        match next {
            Next::Script => self.go_on_with_script(),
            Next::Host(Due::Write, place) => self.finish_write(place),
            Next::Host(Due::Deadline, place) => self.pass_deadline(place),
            Next::Flight(slot) => self.end_flight(slot),
            Next::Client(place) => self.wake_client(place),
        }
        true
    }

    /// Refreshes the cached timers that the last event may have changed.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn renew_agenda(&mut self, done: Next) {
        let end = match done {
            Next::Script => return self.agenda.renew(&self.hosts, &self.clients),
            Next::Host(_, place) => place,
            Next::Client(place) => self.hosts.len() + place,
            Next::Flight(_) => match &self.event.kind {
                EventKind::Delivered { message, .. } => self.end_place(message.to),
                _ => return,
            },
        };
        match end.checked_sub(self.hosts.len()) {
            None => self.agenda.renew_host(end, &self.hosts[end]),
            Some(place) => self.agenda.renew_client(place, &self.clients[place]),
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
        self.checks.begin_event(self.events, self.now);
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn end_event(&mut self) {
        self.events += 1;
        self.events_at_this_instant += 1;
        self.add_to_digest();
        if self.events_at_this_instant > MAX_EVENTS_AT_ONE_INSTANT {
            self.finding = Some(Finding::StandsStill {
                time: self.now,
                events: self.events_at_this_instant,
            });
        }
        self.checks.end_event(self.finding.as_ref());
        self.coverage.count(&self.event);
        self.refine();
        if self.wire.is_some() {
            self.renew_with_members();
        }
        let hosts = &self.hosts;
        self.script.observe(&self.event, self.now, &|who| {
            selector::servers_of(hosts, who)
        });
        if self.script.next_time().is_some_and(|time| time <= self.now) {
            self.give_names();
        }
    }

    fn ends(&self) -> usize {
        self.hosts.len() + self.clients.len()
    }

    pub(crate) fn end_place(&self, address: Address) -> usize {
        match address {
            Address::Server(server) => server.0 as usize - 1,
            Address::Client(client) => self.hosts.len() + client.0 as usize,
        }
    }

    pub(crate) fn link_place(&self, from: Address, to: Address) -> usize {
        self.end_place(from) * self.ends() + self.end_place(to)
    }

    pub(crate) fn link_mut(&mut self, from: Address, to: Address) -> &mut Link {
        let place = self.link_place(from, to);
        &mut self.links[place]
    }
}

/// Results of checking the run.
impl World {
    /// Returns the property violations found so far.
    pub fn violations(&self) -> &[Violation] {
        self.checks.violations()
    }

    /// Returns warnings about violations that have become possible but have not occurred.
    pub fn warnings(&self) -> &[Violation] {
        self.checks.warnings()
    }

    /// Returns the number of times that `property` has been evaluated. If this is zero, the absence
    /// of violations proves nothing.
    pub fn evaluations(&self, property: Property) -> u64 {
        self.checks.evaluations(property)
    }

    /// Returns the coverage of the run so far.
    pub fn coverage(&self) -> Coverage {
        let mut coverage = self.coverage.clone();
        let evaluations = PROPERTIES.iter().map(|&p| self.checks.evaluations(p));
        coverage.looked_at(evaluations);
        coverage
    }

    /// Returns the history of client operations and their results.
    pub fn history(&self) -> &History {
        self.checks.history()
    }

    /// Returns the client responses that are inconsistent with the order of the log.
    pub fn suspicions(&self) -> &[Suspicion] {
        self.checks.suspicions()
    }

    /// Checks whether the client history so far is linearizable.
    ///
    /// Searches at most `budget` steps for each key whose responses are inconsistent with the order
    /// of the log.
    pub fn linearizability(&self, budget: u64) -> Linearizability {
        self.checks.linearizability(budget)
    }
}

/// Refinement checking against the specification.
impl World {
    /// Enables or disables checking each subsequent step against the specification. The check is
    /// slow but does not affect the run.
    pub fn set_refinement(&mut self, on: bool) {
        self.spec = on.then(|| Box::new(Spec::new(&self.hosts)));
    }

    /// Returns whether refinement checking is enabled.
    pub fn refines(&self) -> bool {
        self.spec.is_some()
    }

    /// Returns the first steps that violated the specification. Empty while refinement checking is
    /// disabled.
    pub fn departures(&self) -> &[Departure] {
        self.spec.as_ref().map_or(&[], |spec| spec.departures())
    }

    /// Checks the event that just ended against the specification, if enabled.
    fn refine(&mut self) {
        if let Some(mut spec) = self.spec.take() {
            spec.observe(self);
            self.spec = Some(spec);
        }
    }
}
