//! Generates one fault or administrative action that is possible in the cluster's current state,
//! together with the actions that repair it.
//!
//! A generator picks its victims, builds an [`Injection`], and may name a server that it is aimed
//! at. That server becomes the [`Focus`], so that further faults tend to hit it too.
//!
//! Decisions between two cases have a probability in percent. Those between more cases are tables
//! of `(case, weight)`, unless the cases are equally likely.
//!
//! This file has the faults of servers and the administrative actions.
//!
//! - `network`: the faults of links and messages.
//! - `requests`: the requests of the user's client.
//! - `victims`: picks what a fault hits.

mod network;
mod requests;
mod victims;

use raftworks_core::ServerId;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::Stall;
use raftworks_sim::host::{NodeInput, NodeReply};
use raftworks_sim::{
    Action, ClockFault, ClusterSettings, DelayDistribution, DiskFault, Fault, Host, MessageId,
    Selector, SurvivingWrites,
};

use self::victims::Group;
use super::rng::SwarmRng;
use super::{cluster_settings, membership};

/// A type of fault or administrative action.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum FaultKind {
    /// Servers crash, which may lose or tear their pending writes.
    Crash,
    /// A server freezes, but keeps its memory.
    Pause,
    /// Servers take longer to process each input.
    Slow,
    /// External nodes stop applying entries, while Raft keeps running.
    PauseApply,
    /// Single threads of external nodes are paused.
    Stall,
    /// A server that is not a leader times out or campaigns.
    Election,
    /// Links lose new messages, in one direction.
    Cut,
    /// Links hold their messages back, in one direction.
    Clog,
    /// The cluster splits in two.
    Partition,
    /// Links go down and up periodically.
    Flap,
    /// The network becomes a bridge, a ring or a chain.
    Shape,
    /// One property of some links changes, such as loss or bandwidth.
    Degrade,
    /// One message is held, and released much later.
    Hold,
    /// One message is dropped, duplicated, delayed or delivered early.
    Message,
    /// Disks become slow, stuck, full, failing or corrupt.
    Disk,
    /// Clocks jump, stop or change their rate.
    Clock,
    /// A leader is asked to hand over its leadership.
    Transfer,
    /// Servers are asked to take a snapshot.
    Snapshot,
    /// A setting changes while the cluster runs.
    Switch,
    /// A leader is asked to change the configuration.
    MembershipChange,
    /// The user's client sends a read, a write or a compare-and-set.
    Request,
    /// A write to the leader, or a read from a server that is still in an earlier term.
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

const SLOW_DISK: DiskFault = DiskFault::Latency(DelayDistribution::log_normal(5_000, 80_000));

const DISK_FAULTS: [(DiskFault, u64); 5] = [
    (SLOW_DISK, 2),
    (DiskFault::Stuck, 3),
    (DiskFault::Full, 1),
    (DiskFault::Failing, 1),
    (DiskFault::Corrupt, 1),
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
    /// The server that becomes the focus, or `None` to leave the focus where it is.
    victim: Option<ServerId>,
}

impl Injection {
    fn new(action: Action, repairs: impl Into<Vec<Action>>) -> Injection {
        Injection {
            actions: vec![action],
            repairs: repairs.into(),
            victim: None,
        }
    }

    fn without_repair(action: Action) -> Injection {
        Injection::new(action, [])
    }

    fn aimed_at(mut self, victim: ServerId) -> Injection {
        self.victim = Some(victim);
        self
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
    focus: Focus,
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
        }
    }

    /// Generates a fault of the given kind, and the focus for the faults that follow it. Returns
    /// `None` if this attempt finds none, which does not mean that none is possible.
    pub(super) fn generate(mut self, kind: FaultKind) -> Option<(Injection, Focus)> {
        let injection = match kind {
            FaultKind::Crash => self.crash(),
            FaultKind::Pause => self.pause(),
            FaultKind::Slow => self.slow(),
            FaultKind::PauseApply => self.pause_apply(),
            FaultKind::Stall => self.stall(),
            FaultKind::Election => self.election(),
            FaultKind::Cut => self.cut(),
            FaultKind::Clog => self.clog(),
            FaultKind::Partition => self.partition(),
            FaultKind::Flap => self.flap(),
            FaultKind::Shape => self.shape(),
            FaultKind::Degrade => self.degrade(),
            FaultKind::Hold => self.hold(),
            FaultKind::Message => self.message_fault(),
            FaultKind::Disk => self.disk_fault(),
            FaultKind::Clock => self.clock_fault(),
            FaultKind::Transfer => self.transfer(),
            FaultKind::Snapshot => self.snapshot(),
            FaultKind::Switch => self.switch(),
            FaultKind::MembershipChange => self.membership_change(),
            FaultKind::Request => self.request(),
            FaultKind::Probe => self.probe(),
        }?;

        let next_focus = Focus {
            server: injection.victim.or(self.focus.server),
            message: self.focus.message,
        };
        Some((injection, next_focus))
    }

    fn pause(&mut self) -> Option<Injection> {
        let victim = self.pick_host(Host::is_running)?.id();
        let target = Selector::from(victim);
        let resume = Action::Resume(target.clone());
        Some(Injection::new(Action::Pause(target), [resume]).aimed_at(victim))
    }

    fn slow(&mut self) -> Option<Injection> {
        let Group { victim, target } = self.pick_group(|host| host.slow_us() == 0)?;
        let slow = |target, us| Action::Fault(Fault::Slow { target, us });
        let us = self.rng.between(500, 5_000);
        Some(Injection::new(slow(target.clone(), us), [slow(target, 0)]).aimed_at(victim))
    }

    fn pause_apply(&mut self) -> Option<Injection> {
        let Group { victim, target } =
            self.pick_group(|host| host.is_running() && !host.is_apply_paused())?;
        let resume = Action::Fault(Fault::ResumeApply(target.clone()));
        let pause = Action::Fault(Fault::PauseApply(target));
        Some(Injection::new(pause, [resume]).aimed_at(victim))
    }

    fn snapshot(&mut self) -> Option<Injection> {
        let Group { victim, target } = self.pick_group(|host| {
            let covered = host.node().snapshot().map(|snapshot| snapshot.last.index);
            host.is_running() && host.node().last_applied() > covered.unwrap_or_default()
        })?;
        Some(Injection::without_repair(Action::Snapshot(target)).aimed_at(victim))
    }

    /// Changes a setting. One that may prevent progress is restored later.
    fn switch(&mut self) -> Option<Injection> {
        if self.rng.percent(30) {
            let host = self.pick_host(|_| true)?;
            let snapshot = host.node().snapshot();
            let bytes = snapshot.map_or(0, |snapshot| snapshot.size_bytes);
            let settings = cluster_settings::temporary_setting(self.rng, self.original, bytes);
            let [switch, restore] = settings.map(Action::Switch);
            return Some(Injection::new(switch, [restore]).aimed_at(host.id()));
        }

        let leases = self.lease_drift_ppm().is_some();
        let setting = cluster_settings::safe_setting(self.rng, self.world.settings(), leases);
        Some(Injection::without_repair(Action::Switch(setting)))
    }

    /// Pauses threads for anything from one message delay to a whole election.
    fn stall(&mut self) -> Option<Injection> {
        let Group { victim, target } = self.pick_group(Host::is_running)?;

        // Pause at all scheduling points, or at those in a random half or quarter of their range.
        let parts = self.rng.choose([1, 2, 4]);
        let width = (Stall::LAST_POINT + 1) / parts;
        let first_point = width * self.rng.between(0, parts - 1);
        let stall = Stall {
            duration_us: 1_000 * self.rng.log_uniform(1, 500),
            first_point,
            last_point: first_point + width - 1,
        };
        let action = Action::Fault(Fault::Stall(target, stall));
        Some(Injection::without_repair(action).aimed_at(victim))
    }

    fn crash(&mut self) -> Option<Injection> {
        let writing = self.eligible(|host| host.is_up() && host.disk().pending().next().is_some());
        // A power failure that erases the pending writes of several servers at once.
        if writing.len() > 1 && self.rng.percent(50) {
            let restart = Action::Restart(select(&writing));
            return Some(Injection::new(Action::Crash(select(&writing)), [restart]));
        }

        let Group { victim, target } = self.pick_group(Host::is_up)?;
        let restart = Action::Restart(target.clone());
        let host = self.world.host(victim)?;
        let surviving = self.surviving_writes(host);
        let crash = if surviving.writes > 0 || surviving.torn {
            Action::Fault(Fault::Crash { target, surviving })
        } else {
            Action::Crash(target)
        };
        Some(Injection::new(crash, [restart]).aimed_at(victim))
    }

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

    fn election(&mut self) -> Option<Injection> {
        let host = self.pick_host(|host| host.is_running() && !host.is_leader())?;

        // With PreVote, a timeout alone rarely starts a new term.
        let (input, action) = if host.node().as_core().is_some() && self.rng.percent(70) {
            (NodeInput::Campaign, Action::Campaign(host.id().into()))
        } else {
            (NodeInput::TimeOut, Action::TimeOut(host.id().into()))
        };
        if !self.accepts(host, input) {
            return None;
        }
        Some(Injection::without_repair(action).aimed_at(host.id()))
    }

    fn disk_fault(&mut self) -> Option<Injection> {
        let Group { victim, target } = self.pick_group(|_| true)?;
        let fault = self.rng.weighted(&DISK_FAULTS);

        let disk = |fault| {
            let target = target.clone();
            Action::Fault(Fault::Disk { target, fault })
        };
        let mut injection = Injection::new(disk(fault), [disk(DiskFault::Healthy)]);
        // These faults can leave a server down, which a healthy disk alone does not undo.
        if matches!(fault, DiskFault::Failing | DiskFault::Corrupt) {
            injection.repairs.push(Action::Restart(target));
        }
        Some(injection.aimed_at(victim))
    }

    /// Generates a clock fault. With leases, whose safety depends on the drift bound, it makes a
    /// clock as fast or as slow as that bound allows.
    fn clock_fault(&mut self) -> Option<Injection> {
        let Group { victim, target } = self.pick_group(|_| true)?;
        let clock = |fault| {
            let target = target.clone();
            Action::Fault(Fault::Clock { target, fault })
        };

        if let Some(drift_ppm) = self.lease_drift_ppm() {
            // Rates are in thousandths. Rounding down keeps (1000 + skew) / (1000 - skew) <= 1 +
            // drift.
            let skew = drift_ppm / (2_000 + drift_ppm.div_ceil(1_000));
            let rate = ClockFault::Rate(self.rng.choose([1_000 - skew, 1_000 + skew]));
            // A bound this tight leaves no room for a fault.
            if skew == 0 {
                return None;
            }
            return Some(Injection::without_repair(clock(rate)).aimed_at(victim));
        }

        let us = self.rng.log_uniform(1_000, 2_000_000);
        let rate = self.rng.log_uniform(200, 4_000) as u32;
        let fault = self.rng.choose([
            ClockFault::Ahead(us),
            ClockFault::Back(us),
            ClockFault::Rate(0),
            ClockFault::Rate(rate),
        ]);
        Some(Injection::new(clock(fault), [clock(ClockFault::Reset)]).aimed_at(victim))
    }

    fn transfer(&mut self) -> Option<Injection> {
        let (leader, by) = self.pick_leader()?;

        // A transfer that cannot complete leaves the leader in office to deal with the aftermath.
        let unreachable = self.eligible(|host| {
            let link = self.world.link(leader.id(), host.id());
            link.is_some_and(|link| link.cut || link.clogged || !host.is_running())
        });
        let (to, victim) = match self.rng.pick(&unreachable) {
            Some(id) if self.rng.percent(70) => (id, None),
            _ => {
                let id = self.pick_host(|host| host.id() != leader.id())?.id();
                (id, Some(id))
            }
        };

        if !self.accepts(leader, NodeInput::TransferLeadership(to)) {
            return None;
        }
        let transfer = Action::Transfer { to: to.into(), by };
        Some(Injection {
            victim,
            ..Injection::without_repair(transfer)
        })
    }

    fn membership_change(&mut self) -> Option<Injection> {
        let (leader, by) = self.pick_leader()?;

        // Send a few requests unchecked, because a refusal must have no effect either.
        let change = if let Some(capabilities) = self.world.capabilities() {
            membership::external_change(self.rng, capabilities, leader, self.servers)
        } else if self.rng.percent(3) {
            membership::candidate(self.rng, leader.node().configuration(), self.servers)
        } else {
            membership::change(self.rng, self.world, leader, self.servers)
        }?;
        Some(Injection::without_repair(Action::Change { change, by }).aimed_at(leader.id()))
    }
}

/// Questions about the cluster, which draw no random numbers.
impl FaultGenerator<'_> {
    fn eligible(&self, is_eligible: impl Fn(&Host) -> bool) -> Vec<ServerId> {
        let mut servers = self.servers.to_vec();
        servers.retain(|&id| self.world.host(id).is_some_and(&is_eligible));
        servers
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

    /// Returns the drift bound that clocks must respect, even while leases are switched off.
    fn lease_drift_ppm(&self) -> Option<u32> {
        [self.original, self.world.settings()]
            .into_iter()
            .filter_map(|cluster| cluster.options.lease_drift_ppm)
            .min()
    }
}

pub(super) fn select(servers: &[ServerId]) -> Selector {
    match servers {
        &[id] => Selector::Server(id),
        _ => Selector::Several(servers.iter().copied().map(Selector::Server).collect()),
    }
}
