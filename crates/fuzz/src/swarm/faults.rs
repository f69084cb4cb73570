//! Generates one fault or administrative action that is possible in the cluster's current state,
//! together with the actions that repair it.

use raftworks_core::ServerId;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::Stall;
use raftworks_sim::host::{NodeInput, NodeReply};
use raftworks_sim::{
    Action, ClientId, ClockFault, ClusterSettings, DelayDistribution, DeliveryOutcome, DiskFault,
    DutyCycle, Fault, Host, InFlightPolicy, LinkChange, MessageId, Selector, SurvivingWrites,
    Topology,
};

use super::rng::SwarmRng;
use super::{cluster_settings, membership};

/// The key of the user's requests. Every workload uses it too.
const KEY: &str = "x";

/// A type of fault or administrative action.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum FaultKind {
    Crash,
    Pause,
    Slow,
    PauseApply,
    Stall,
    Election,
    Cut,
    Clog,
    Partition,
    Flap,
    Shape,
    Degrade,
    /// One message is held, and released much later.
    Hold,
    /// One message is dropped, duplicated, delayed or delivered early.
    Message,
    Disk,
    Clock,
    Transfer,
    Snapshot,
    Switch,
    MembershipChange,
    Request,
    /// A write to the leader, or a read from a server that has missed the latest commit.
    Probe,
}

/// The types of fault that are chosen at random, each with its relative frequency.
pub(super) const FAULT_KINDS: [(FaultKind, u64); 21] = [
    (FaultKind::Crash, 4),
    (FaultKind::Pause, 1),
    (FaultKind::Slow, 1),
    (FaultKind::Election, 5),
    (FaultKind::Cut, 3),
    (FaultKind::Clog, 3),
    (FaultKind::Partition, 4),
    (FaultKind::Flap, 1),
    (FaultKind::Shape, 1),
    (FaultKind::Degrade, 1),
    (FaultKind::Hold, 4),
    (FaultKind::Message, 2),
    (FaultKind::Disk, 3),
    (FaultKind::Clock, 2),
    (FaultKind::Transfer, 3),
    (FaultKind::Snapshot, 2),
    (FaultKind::Switch, 2),
    (FaultKind::MembershipChange, 5),
    (FaultKind::Request, 4),
    (FaultKind::PauseApply, 4),
    (FaultKind::Stall, 7),
];

/// The subject of a recent event. Faults are aimed at it more often than at anything else.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Focus {
    pub(super) server: Option<ServerId>,
    pub(super) message: Option<MessageId>,
}

/// The actions that cause a fault, and those that end it.
#[derive(Clone, Debug)]
pub(super) struct Injection {
    pub(super) actions: Vec<Action>,
    pub(super) repairs: Vec<Action>,
}

impl Injection {
    fn new(action: Action, repairs: impl Into<Vec<Action>>) -> Injection {
        Injection {
            actions: vec![action],
            repairs: repairs.into(),
        }
    }

    /// Creates an injection that needs no repair.
    fn once(action: Action) -> Injection {
        Injection::new(action, [])
    }
}

/// Generator for a single fault.
pub(super) struct FaultGenerator<'a> {
    rng: &'a mut SwarmRng,
    world: &'a ScenarioWorld,
    /// The settings from before the first fault.
    original: &'a ClusterSettings,
    /// The servers that are not permanently lost.
    servers: &'a [ServerId],
    /// The preferred target.
    focus: Focus,
    /// The server that [`Self::host`] has picked.
    chosen: Option<ServerId>,
}

impl<'a> FaultGenerator<'a> {
    pub(super) fn new(
        rng: &'a mut SwarmRng,
        world: &'a ScenarioWorld,
        original: &'a ClusterSettings,
        servers: &'a [ServerId],
        focus: Focus,
    ) -> FaultGenerator<'a> {
        FaultGenerator {
            rng,
            world,
            original,
            servers,
            focus,
            chosen: None,
        }
    }

    /// Generates a fault of the given kind, and the focus for the faults that follow it. Returns
    /// `None` if there is nothing to apply it to.
    pub(super) fn generate(mut self, kind: FaultKind) -> Option<(Injection, Focus)> {
        let injection = match kind {
            FaultKind::Crash => self.crash(),
            FaultKind::Pause => self.pause(),
            FaultKind::Slow => self.slow(),
            FaultKind::PauseApply => self.pause_apply(),
            FaultKind::Stall => self.stall().map(Injection::once),
            FaultKind::Election => self.election().map(Injection::once),
            FaultKind::Cut => self.cut(),
            FaultKind::Clog => self.clog(),
            FaultKind::Partition => self.partition(),
            FaultKind::Flap => self.flap(),
            FaultKind::Shape => self.shape(),
            FaultKind::Degrade => self.degrade(),
            FaultKind::Hold => self.hold(),
            FaultKind::Message => self.message_fault().map(Injection::once),
            FaultKind::Disk => self.disk_fault(),
            FaultKind::Clock => self.clock_fault(),
            FaultKind::Transfer => self.transfer().map(Injection::once),
            FaultKind::Snapshot => self.snapshot().map(Injection::once),
            FaultKind::Switch => self.switch(),
            FaultKind::MembershipChange => self.membership_change().map(Injection::once),
            FaultKind::Request => self.request(),
            FaultKind::Probe => self.probe(),
        }?;

        let next_focus = Focus {
            server: self.chosen.or(self.focus.server),
            message: self.focus.message,
        };
        Some((injection, next_focus))
    }

    fn pause(&mut self) -> Option<Injection> {
        let target = Selector::from(self.host(Host::is_running)?.id());
        let resume = Action::Resume(target.clone());
        Some(Injection::new(Action::Pause(target), [resume]))
    }

    fn slow(&mut self) -> Option<Injection> {
        let target = self.group(|host| host.slow_us() == 0)?;
        let slow = |target, us| Action::Fault(Fault::Slow { target, us });
        let us = self.rng.between(500, 5_000);
        Some(Injection::new(slow(target.clone(), us), [slow(target, 0)]))
    }

    fn pause_apply(&mut self) -> Option<Injection> {
        let target = self.group(|host| host.is_running() && !host.is_apply_paused())?;
        let resume = Action::Fault(Fault::ResumeApply(target.clone()));
        let pause = Action::Fault(Fault::PauseApply(target));
        Some(Injection::new(pause, [resume]))
    }

    fn snapshot(&mut self) -> Option<Action> {
        let target = self.group(|host| {
            let covered = host.node().snapshot().map(|snapshot| snapshot.last.index);
            host.is_running() && host.node().last_applied() > covered.unwrap_or_default()
        })?;
        Some(Action::Snapshot(target))
    }

    /// Changes a setting. One that may prevent progress is restored later.
    fn switch(&mut self) -> Option<Injection> {
        if self.rng.percent(30) {
            let snapshot = self.host(|_| true)?.node().snapshot();
            let bytes = snapshot.map_or(0, |snapshot| snapshot.size_bytes);
            let settings = cluster_settings::temporary_setting(self.rng, self.original, bytes);
            let [switch, restore] = settings.map(Action::Switch);
            return Some(Injection::new(switch, [restore]));
        }

        let leases = self.lease_drift_ppm().is_some();
        let setting = cluster_settings::setting(self.rng, self.world.settings(), leases);
        Some(Injection::once(Action::Switch(setting)))
    }

    /// Pauses threads for anything from one message delay to a whole election.
    fn stall(&mut self) -> Option<Action> {
        let target = self.group(Host::is_running)?;

        let parts = self.rng.choose([1, 2, 4]);
        let width = (Stall::LAST_POINT + 1) / parts;
        let first_point = width * self.rng.between(0, parts - 1);
        let stall = Stall {
            duration_us: 1_000 * self.rng.log_uniform(1, 500),
            first_point,
            last_point: first_point + width - 1,
        };
        Some(Action::Fault(Fault::Stall(target, stall)))
    }

    /// Returns the drift bound that clocks must respect, even while leases are switched off.
    fn lease_drift_ppm(&self) -> Option<u32> {
        [self.original, self.world.settings()]
            .into_iter()
            .filter_map(|cluster| cluster.options.lease_drift_ppm)
            .min()
    }

    fn eligible(&self, is_eligible: impl Fn(&Host) -> bool) -> Vec<ServerId> {
        let mut servers = self.servers.to_vec();
        servers.retain(|&id| self.world.host(id).is_some_and(&is_eligible));
        servers
    }

    /// Picks an eligible server. Favors the one in focus, and then leaders, including deposed ones.
    fn host(&mut self, is_eligible: impl Fn(&Host) -> bool) -> Option<&'a Host> {
        let focus = self.focus.server;
        let favored = match self.rng.between(0, 9) {
            0..=3 => self.eligible(|host| is_eligible(host) && Some(host.id()) == focus),
            4..=6 => self.eligible(|host| is_eligible(host) && host.is_leader()),
            _ => Vec::new(),
        };
        let id = match self.rng.pick(&favored) {
            Some(id) => id,
            None => self.rng.pick(&self.eligible(is_eligible))?,
        };

        self.chosen = Some(id);
        self.world.host(id)
    }

    /// Picks one eligible server or, less often, several or all that fail together.
    fn group(&mut self, is_eligible: impl Fn(&Host) -> bool) -> Option<Selector> {
        let first = self.host(&is_eligible)?.id();
        let percent = self.rng.choose([0, 0, 0, 0, 0, 0, 50, 100]);
        let mut group = self.eligible(is_eligible);
        group.retain(|&id| id == first || self.rng.percent(percent));
        Some(select(&group))
    }

    /// Returns whether a copy of the server accepts `input`. An external node cannot be copied, so
    /// it gets every input that involves a voter.
    fn accepts(&self, host: &Host, input: NodeInput) -> bool {
        let Some(core) = host.node().as_core() else {
            let server = match input {
                NodeInput::TransferLeadership(target) => target,
                _ => host.id(),
            };
            return host.node().configuration().is_voter(server);
        };

        let now = host.clock().local_time(self.world.now());
        core.clone().step(now, input) == NodeReply::Accepted
    }

    fn crash(&mut self) -> Option<Injection> {
        let writing = self.eligible(|host| host.is_up() && host.disk().pending().next().is_some());
        // A power failure that erases the pending writes of several servers at once.
        if writing.len() > 1 && self.rng.percent(50) {
            let restart = Action::Restart(select(&writing));
            return Some(Injection::new(Action::Crash(select(&writing)), [restart]));
        }

        let target = self.group(Host::is_up)?;
        let restart = Action::Restart(target.clone());
        let host = self.world.host(self.chosen?)?;
        let surviving = self.surviving_writes(host);
        let crash = if surviving.writes > 0 || surviving.torn {
            Action::Fault(Fault::Crash { target, surviving })
        } else {
            Action::Crash(target)
        };
        Some(Injection::new(crash, [restart]))
    }

    /// Decides how many of the pending writes of `host` survive its crash, and whether one is torn.
    fn surviving_writes(&mut self, host: &Host) -> SurvivingWrites {
        let disk = host.disk();
        let pending = disk.pending().count();
        // Installing a snapshot takes the most steps, so it has the most ways to be torn.
        let install = disk.pending().position(|write| write.installed().is_some());
        // An external node can also have records that it has not begun to sync.
        let can_tear = pending > 0 || self.world.capabilities().is_some();

        match install {
            Some(writes) if self.rng.percent(50) => SurvivingWrites {
                writes: writes as u32,
                torn: true,
            },
            _ => SurvivingWrites {
                writes: self.rng.between(0, pending.min(8) as u64) as u32,
                torn: can_tear && self.rng.percent(30),
            },
        }
    }

    fn election(&mut self) -> Option<Action> {
        let host = self.host(|host| host.is_running() && !host.is_leader())?;

        // With PreVote, a timeout alone rarely starts a new term.
        let (input, action) = if host.node().as_core().is_some() && self.rng.percent(70) {
            (NodeInput::Campaign, Action::Campaign(host.id().into()))
        } else {
            (NodeInput::TimeOut, Action::TimeOut(host.id().into()))
        };
        if !self.accepts(host, input) {
            return None;
        }
        Some(action)
    }

    /// Picks the links from or to one server: all of them, or a single one.
    fn links(&mut self) -> Option<(Selector, Selector)> {
        let id = self.host(|_| true)?.id();
        let others = self.eligible(|host| host.id() != id);
        let peer = self.rng.pick(&others)?;
        let peers = if self.rng.percent(50) {
            select(&others)
        } else {
            peer.into()
        };

        Some(if self.rng.percent(50) {
            (id.into(), peers)
        } else {
            (peers, id.into())
        })
    }

    fn cut(&mut self) -> Option<Injection> {
        let (from, to) = self.links()?;
        let cut = Action::Cut {
            from: from.clone(),
            to: to.clone(),
            in_flight: InFlightPolicy::Deliver,
        };
        Some(Injection::new(cut, [Action::Restore { from, to }]))
    }

    fn clog(&mut self) -> Option<Injection> {
        let (from, to) = self.links()?;
        let clog = Action::Fault(Fault::Clog {
            from: from.clone(),
            to: to.clone(),
        });
        let unclog = Action::Fault(Fault::Unclog { from, to });
        Some(Injection::new(clog, [unclog]))
    }

    fn flap(&mut self) -> Option<Injection> {
        let (from, to) = self.links()?;
        let flap = Action::Fault(Fault::Flap {
            from: from.clone(),
            to: to.clone(),
            duty_cycle: DutyCycle {
                period_us: self.rng.log_uniform(20_000, 1_000_000),
                up_ppm: self.rng.between(1, 9) as u32 * 100_000,
            },
        });
        Some(Injection::new(flap, [Action::Restore { from, to }]))
    }

    fn degrade(&mut self) -> Option<Injection> {
        let (from, to) = self.links()?;
        let change = cluster_settings::degraded_link(self.rng);
        let repair = Action::SetLink {
            from: from.clone(),
            to: to.clone(),
            change: self.revert(&change),
        };
        Some(Injection::new(
            Action::SetLink { from, to, change },
            [repair],
        ))
    }

    /// Returns the change that resets what `change` sets to the cluster's link settings.
    fn revert(&self, change: &LinkChange) -> LinkChange {
        let link = self.world.settings().link;
        LinkChange {
            latency: change.latency.and(Some(link.latency)),
            loss_ppm: change.loss_ppm.and(Some(link.loss_ppm)),
            duplicate_ppm: change.duplicate_ppm.and(Some(link.duplicate_ppm)),
            corrupt_ppm: change.corrupt_ppm.and(Some(link.corrupt_ppm)),
            jitter_us: change.jitter_us.and(Some(link.jitter_us)),
            stragglers: change
                .stragglers
                .and(Some((link.straggler_ppm, link.straggler))),
            bandwidth: change.bandwidth.and(Some(link.bandwidth)),
            capacity: change.capacity.and(Some(link.capacity)),
        }
    }

    /// Separates one server, sometimes with a few others, from the rest.
    fn partition(&mut self) -> Option<Injection> {
        let id = self.host(|_| true)?.id();
        let mut side = self.eligible(|host| host.id() != id);

        // Reserve one server for the other side, which must not be empty.
        let opposite = self.rng.pick(&side)?;
        let percent = self.rng.choose([0, 40]);
        side.retain(|&other| other != opposite && self.rng.percent(percent));
        side.push(id);
        side.sort_unstable();

        let side = side.into_iter().map(Selector::Server).collect();
        let partition =
            Action::Partition(vec![side, vec![Selector::Rest]], InFlightPolicy::Deliver);
        Some(Injection::new(partition, [Action::Heal]))
    }

    fn shape(&mut self) -> Option<Injection> {
        let topology = match self.rng.between(0, 2) {
            0 => Topology::Bridge(self.host(|_| true)?.id().into()),
            1 => Topology::Ring,
            _ => Topology::Chain,
        };

        // Two servers have only one link, so every shape leaves them connected.
        if self.servers.len() <= 2 {
            return None;
        }
        let shape = Action::Fault(Fault::Shape(topology));
        Some(Injection::new(shape, [Action::Heal]))
    }

    /// Picks a message between servers: the one in focus, or else one of a random kind, so that
    /// heartbeats do not crowd out the rare kinds.
    fn message(&mut self) -> Option<MessageId> {
        let mut ids = Vec::new();
        for message in self.world.in_flight_messages() {
            let moving = message.held_at.is_none() && message.outcome == DeliveryOutcome::Arrives;
            let receiver = message.id.servers().and_then(|(_, to)| self.world.host(to));
            if moving && receiver.is_some_and(Host::is_running) {
                ids.push(message.id);
            }
        }

        if let Some(id) = self.focus.message.filter(|id| ids.contains(id)) {
            return Some(id);
        }

        let mut kinds = Vec::new();
        for id in &ids {
            if !kinds.contains(&id.kind) {
                kinds.push(id.kind);
            }
        }
        let kind = self.rng.pick(&kinds)?;
        ids.retain(|id| id.kind == kind);
        self.rng.pick(&ids)
    }

    fn hold(&mut self) -> Option<Injection> {
        let id = self.message()?;
        let mut hold = Injection::new(Action::Hold(id), [Action::Release(id)]);
        // If a copy arrives on time, the protocol moves on and the original becomes stale.
        if self.rng.percent(30) {
            hold.actions.insert(0, Action::Duplicate(id));
        }
        Some(hold)
    }

    fn message_fault(&mut self) -> Option<Action> {
        let id = self.message()?;
        Some(match self.rng.between(0, 4) {
            0 => Action::Duplicate(id),
            1 => Action::Fault(Fault::Deliver(id)),
            2 => Action::Fault(Fault::Delay(id, self.rng.log_uniform(1_000, 300_000))),
            _ => Action::Drop(id),
        })
    }

    fn disk_fault(&mut self) -> Option<Injection> {
        let target = self.group(|_| true)?;
        let slow = DiskFault::Latency(DelayDistribution::log_normal(5_000, 80_000));
        let fault = self.rng.choose([
            slow,
            slow,
            DiskFault::Stuck,
            DiskFault::Stuck,
            DiskFault::Stuck,
            DiskFault::Full,
            DiskFault::Failing,
            DiskFault::Corrupt,
        ]);

        let disk = |fault| {
            let target = target.clone();
            Action::Fault(Fault::Disk { target, fault })
        };
        let mut injection = Injection::new(disk(fault), [disk(DiskFault::Healthy)]);
        if matches!(fault, DiskFault::Failing | DiskFault::Corrupt) {
            injection.repairs.push(Action::Restart(target));
        }
        Some(injection)
    }

    /// Generates a clock fault. With leases, whose safety depends on the drift bound, it makes a
    /// clock as fast or as slow as that bound allows.
    fn clock_fault(&mut self) -> Option<Injection> {
        let target = self.group(|_| true)?;
        let clock = |fault| {
            let target = target.clone();
            Action::Fault(Fault::Clock { target, fault })
        };

        if let Some(drift_ppm) = self.lease_drift_ppm() {
            // Solves (1000 + skew) / (1000 - skew) = 1 + drift.
            let skew = drift_ppm / (2_000 + drift_ppm.div_ceil(1_000));
            let rate = ClockFault::Rate(self.rng.choose([1_000 - skew, 1_000 + skew]));
            // A bound this tight leaves no room for a fault.
            if skew == 0 {
                return None;
            }
            return Some(Injection::once(clock(rate)));
        }

        let us = self.rng.log_uniform(1_000, 2_000_000);
        let rate = self.rng.log_uniform(200, 4_000) as u32;
        let fault = self.rng.choose([
            ClockFault::Ahead(us),
            ClockFault::Back(us),
            ClockFault::Rate(0),
            ClockFault::Rate(rate),
        ]);
        Some(Injection::new(clock(fault), [clock(ClockFault::Reset)]))
    }

    /// Picks a running server that considers itself leader. Also returns the selector for it, which
    /// is `None` for the current leader.
    fn leader(&mut self) -> Option<(&'a Host, Option<Selector>)> {
        let leader = self.host(|host| host.is_running() && host.is_leader())?;
        if self.world.leader() == Some(leader.id()) {
            return Some((leader, None));
        }
        Some((leader, Some(leader.id().into())))
    }

    fn transfer(&mut self) -> Option<Action> {
        let (leader, by) = self.leader()?;
        // The leader only performs the transfer, so it does not become the focus.
        self.chosen = None;

        // A transfer that cannot complete leaves the leader in office to deal with the aftermath.
        let unreachable = self.eligible(|host| {
            let link = self.world.link(leader.id(), host.id());
            link.is_some_and(|link| link.cut || link.clogged || !host.is_running())
        });
        let to = match self.rng.pick(&unreachable) {
            Some(id) if self.rng.percent(70) => id,
            _ => self.host(|host| host.id() != leader.id())?.id(),
        };

        if !self.accepts(leader, NodeInput::TransferLeadership(to)) {
            return None;
        }
        Some(Action::Transfer { to: to.into(), by })
    }

    fn membership_change(&mut self) -> Option<Action> {
        let (leader, by) = self.leader()?;

        // Send a few requests unchecked, because a refusal must have no effect either.
        let change = if let Some(capabilities) = self.world.capabilities() {
            membership::external_change(self.rng, capabilities, leader, self.servers)
        } else if self.rng.percent(3) {
            membership::candidate(self.rng, leader.node().configuration(), self.servers)
        } else {
            membership::change(self.rng, self.world, leader, self.servers)
        }?;
        Some(Action::Change { change, by })
    }

    /// Generates a request of the user's client. Unlike the workload's requests, it can go to any
    /// server at any moment.
    fn request(&mut self) -> Option<Injection> {
        let id = self.host(Host::is_running)?.id();
        let to = Some(id.into());
        let request = match self.rng.between(0, 9) {
            0 if self.is_user_busy() => return Some(Injection::once(Action::SendAgain { to })),
            0..=2 => self.write(id),
            3 => Action::CompareAndSet {
                key: KEY.to_owned(),
                expected: None,
                value: self.value(),
                to,
            },
            _ => self.read(id),
        };
        Some(self.submit(request))
    }

    /// Generates the request that is most likely to reveal a stale read: a write if the server in
    /// focus is a new leader, and otherwise a read from a server that is still in an earlier term.
    fn probe(&mut self) -> Option<Injection> {
        let leader = self.world.host(self.world.leader()?)?;
        let is_stale = |host: &Host| {
            host.is_up()
                && host.node().term() < leader.node().term()
                && host.node().leader().is_some()
        };

        let is_new = self.focus.server == Some(leader.id());
        let stale = self.host(is_stale)?.id();
        let request = if is_new {
            self.write(leader.id())
        } else {
            self.read(stale)
        };
        Some(self.submit(request))
    }

    fn value(&self) -> String {
        format!("u{}", self.world.events())
    }

    fn write(&self, to: ServerId) -> Action {
        Action::Write {
            key: KEY.to_owned(),
            value: self.value(),
            to: Some(to.into()),
        }
    }

    fn read(&mut self, to: ServerId) -> Action {
        let leases = self.world.settings().options.lease_drift_ppm.is_some();
        let is_leader = self.world.host(to).is_some_and(Host::is_leader);
        Action::Read {
            key: KEY.to_owned(),
            mode: cluster_settings::read_mode(self.rng, leases && is_leader),
            to: Some(to.into()),
        }
    }

    fn is_user_busy(&self) -> bool {
        self.world
            .clients()
            .first()
            .is_some_and(|user| user.current().is_some())
    }

    /// Sends `request` at once, instead of queuing it behind the user's pending request.
    fn submit(&self, request: Action) -> Injection {
        let mut injection = Injection::once(request);
        if self.is_user_busy() {
            injection.actions.insert(0, Action::Abandon(ClientId::USER));
        }
        injection
    }
}

/// Returns a selector for exactly these servers.
pub(super) fn select(servers: &[ServerId]) -> Selector {
    match servers {
        &[id] => Selector::Server(id),
        _ => Selector::Several(servers.iter().copied().map(Selector::Server).collect()),
    }
}
