//! Decides when to inject faults into a running cluster, and when to repair them.
//!
//! Bugs hide in short windows, such as the millisecond between granting a vote and persisting it.
//! A fault at a random time rarely hits one. The injector therefore also reacts to *triggers*: a
//! server's decision, a message being sent, or the previous fault. For example, one seed may tend
//! to crash a server just after it installs a snapshot, and another to hold `TimeoutNow` messages.
//!
//! Each seed watches a random subset of the triggers and pairs each with a random type of fault, so
//! few combinations have to be written by hand.
//!
//! - `triggers`: the reactions to events.
//! - `late_messages`: the arrival of held messages.
//! - `quorum_loss`: a permanent loss of quorum.

mod late_messages;
mod quorum_loss;
mod triggers;

use std::collections::VecDeque;

use raftworks_core::{ServerId, Time};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, ClusterSettings, EventKind, Fault, Host, Selector};

use self::late_messages::HeldMessage;
use self::triggers::Reaction;
use super::faults::{FAULT_KINDS, FaultGenerator, FaultKind, Focus};
use super::rng::SwarmRng;

/// Maximum number of faults in one run, which keeps its scenario within the parser's step limit.
const MAX_FAULTS: u64 = 400;

/// Maximum number of tries to inject a fault at a tick. Not every kind is possible in every state.
const ATTEMPTS_PER_TICK: usize = 3;

/// Share of the runs that probe for stale reads, among those that may.
const PROBING_RUNS_PERCENT: u64 = 70;
/// Share of the runs with leases that attempt clock faults right at the start.
const DRIFTING_RUNS_PERCENT: u64 = 40;

/// Probability that a burst after a fault keeps its kind instead of drawing one.
const SAME_KIND_BURST_PERCENT: u64 = 30;
/// Probability that a repair gets the same chance to start a burst as a fault does.
const BURST_AFTER_REPAIR_PERCENT: u64 = 40;
/// Share of the crashes after which the servers restart almost at once.
const QUICK_RESTART_PERCENT: u64 = 40;
/// Probability that the duration of a fault ignores the run's [`Pace`]. Held messages and quick
/// restarts have durations of their own.
const ATYPICAL_DURATION_PERCENT: u64 = 25;

/// A source of faults for one run.
///
/// Call [`next_action`](Self::next_action) before each event, and [`observe`](Self::observe) after
/// it.
#[derive(Clone, Debug)]
pub(super) struct FaultInjector {
    rng: SwarmRng,
    /// The enabled types of fault, each repeated according to its weight.
    kinds: Vec<FaultKind>,
    /// The settings from before the first fault.
    original: ClusterSettings,
    pace: Pace,
    /// One element per trigger that has occurred so far.
    reactions: Vec<Reaction>,
    /// Whether the user's client looks for stale reads after every change of leader.
    probes: bool,
    /// Held messages that may be delivered before their planned release.
    held: Vec<HeldMessage>,
    /// Planned tasks, latest first, so that the next one is popped from the end.
    agenda: Vec<(Time, Task)>,
    /// Actions to perform at once.
    ready: VecDeque<Action>,
    /// The servers that are not permanently lost.
    servers: Vec<ServerId>,
    /// The subject of the latest fault or repair.
    focus: Focus,
    fault_count: u64,
    /// Whether a reconfiguration was forced on a server that lacked the newest log.
    pub(super) may_lose_entries: bool,
    /// The kinds of fault to inject just after a held message arrives, before the protocol can undo
    /// its effects. Empty unless the run [focuses on late messages](Self::focus_on_late_messages).
    second_faults: Vec<FaultKind>,
}

/// The timing of one run's faults.
#[derive(Clone, Copy, Debug)]
struct Pace {
    /// Mean interval between faults that have no trigger.
    period_us: u64,
    /// Typical duration of a fault.
    duration_us: u64,
    /// Number of unrepaired faults at which a new one ends an older one.
    max_active: usize,
    /// Probability that a fault is quickly followed by another.
    burst_percent: u64,
    /// Share of the triggers that the run reacts to.
    watched_percent: u64,
    /// Probability that a fault without a trigger keeps the focus of the previous fault.
    sticky_percent: u64,
}

impl Pace {
    fn choose(rng: &mut SwarmRng) -> Pace {
        Pace {
            // The pairs are `(value, weight)`.
            period_us: rng.weighted(&[(15_000, 1), (40_000, 2), (100_000, 1), (300_000, 1)]),
            duration_us: rng.weighted(&[(20_000, 1), (100_000, 1), (300_000, 2), (1_000_000, 1)]),
            max_active: rng.choose([1, 2, 3, 5, 8]),
            burst_percent: rng.choose([0, 25, 50]),
            watched_percent: rng.choose([5, 15, 40]),
            sticky_percent: rng.choose([0, 50, 100]),
        }
    }
}

#[derive(Clone, Debug)]
enum Task {
    /// Injects a fault without a trigger, and plans the next one.
    Tick,
    /// Tries to inject a fault of this kind.
    Inject(FaultKind, Focus),
    /// Performs the actions that end a fault, and returns to the focus of that fault.
    Repair(Vec<Action>, Focus),
    /// Cuts the power to all servers, as the first half of a permanent loss of quorum.
    Outage,
    /// Forces a new configuration on the survivors of the outage.
    Force,
}

impl FaultInjector {
    /// Creates an injector that uses a random subset of the allowed faults.
    pub(super) fn new(
        mut rng: SwarmRng,
        world: &ScenarioWorld,
        is_allowed: impl Fn(FaultKind) -> bool,
    ) -> FaultInjector {
        let kinds = choose_kinds(&mut rng, &is_allowed);
        let pace = Pace::choose(&mut rng);
        let first_tick = Time(rng.between(1, 2 * pace.period_us));
        let mut injector = FaultInjector {
            probes: is_allowed(FaultKind::Probe) && rng.percent(PROBING_RUNS_PERCENT),
            held: Vec::new(),
            rng,
            kinds,
            original: world.settings().clone(),
            pace,
            reactions: Vec::new(),
            agenda: vec![(first_tick, Task::Tick)],
            ready: VecDeque::new(),
            servers: world.resolve(&Selector::All),
            focus: Focus::default(),
            fault_count: 0,
            may_lose_entries: false,
            second_faults: Vec::new(),
        };

        // Drift threatens a lease only if it lasts, so start it right away.
        let leases = world.settings().options.lease_drift_ppm.is_some();
        if leases && is_allowed(FaultKind::Clock) && injector.rng.percent(DRIFTING_RUNS_PERCENT) {
            for _ in 0..2 * injector.servers.len() {
                injector.plan(Time(0), Task::Inject(FaultKind::Clock, Focus::default()));
            }
        }
        injector
    }

    /// Returns a duration that suits the pace of the faults, in microseconds.
    pub(super) fn choose_duration_us(&mut self) -> u64 {
        500_000 + self.pace.period_us * self.rng.choose([30, 100])
    }

    /// Returns whether the injector has reached its limit of faults, and only repairs remain.
    pub(super) fn is_exhausted(&self) -> bool {
        self.fault_count >= MAX_FAULTS
    }

    /// Returns the outstanding repairs of settings, which healing a cluster does not cover.
    pub(super) fn settings_to_restore(&self) -> impl Iterator<Item = &Action> {
        let repairs = self.agenda.iter().flat_map(|(_, task)| match task {
            Task::Repair(actions, _) => actions.as_slice(),
            _ => &[],
        });
        repairs.filter(|action| matches!(action, Action::Switch(_)))
    }

    /// Returns the action to perform before the world's next event, if one is due before `until`.
    ///
    /// A scenario step at the returned time runs at exactly this point of the run.
    pub(super) fn next_action(
        &mut self,
        world: &ScenarioWorld,
        until: Time,
    ) -> Option<(Time, Action)> {
        if let Some(action) = self.ready.pop_front() {
            return Some((world.now(), action));
        }

        let next_event = world.next_time().unwrap_or(until);
        loop {
            let &(planned, _) = self.agenda.last()?;
            if planned > next_event {
                return None;
            }

            let time = planned.max(earliest_step_time(world));
            if time > next_event || time >= until {
                return None;
            }

            let (_, task) = self.agenda.pop()?;
            self.run_task(world, time, task);
            if let Some(action) = self.ready.pop_front() {
                return Some((time, action));
            }
        }
    }

    /// Returns `kind` with a probability of `percent`%, and otherwise any enabled kind.
    fn usually(&mut self, kind: FaultKind, percent: u64) -> FaultKind {
        let Some(other) = self.rng.pick(&self.kinds) else {
            return kind;
        };
        if self.rng.percent(percent) {
            kind
        } else {
            other
        }
    }

    /// Returns no delay, or one within which a write and a round trip could still be pending.
    fn short_delay_us(&mut self, world: &ScenarioWorld) -> u64 {
        let settings = world.settings();
        let window_us = 2 * settings.link.latency.max_us + settings.disk.max_us;
        let max_us = self.rng.choose([0, window_us / 2, window_us]);
        self.rng.between(0, max_us.min(1_000_000))
    }

    fn plan(&mut self, time: Time, task: Task) {
        let index = self.agenda.partition_point(|(other, _)| *other > time);
        self.agenda.insert(index, (time, task));
    }

    fn run_task(&mut self, world: &ScenarioWorld, now: Time, task: Task) {
        match task {
            Task::Tick => self.tick(world, now),
            Task::Inject(kind, focus) => self.inject(world, now, kind, focus),
            Task::Repair(actions, focus) => self.repair(world, now, actions, focus),
            Task::Outage => self.start_outage(now),
            Task::Force => self.force_configuration(world),
        }
    }

    fn tick(&mut self, world: &ScenarioWorld, now: Time) {
        let gap_us = self.rng.between(1, 2 * self.pace.period_us);
        self.plan(now.after_us(gap_us), Task::Tick);

        // A successful attempt fills `ready`, which disables the remaining ones.
        for _ in 0..ATTEMPTS_PER_TICK {
            if let Some(kind) = self.rng.pick(&self.kinds)
                && self.ready.is_empty()
            {
                let sticks = self.rng.percent(self.pace.sticky_percent);
                let focus = if sticks { self.focus } else { Focus::default() };
                self.inject(world, now, kind, focus);
            }
        }
    }

    fn repair(&mut self, world: &ScenarioWorld, now: Time, actions: Vec<Action>, focus: Focus) {
        self.focus = focus;
        self.follow_late_message(world, now, &actions);
        self.held
            .retain(|held| actions != [Action::Release(held.id)]);

        let needed = actions
            .into_iter()
            .filter(|action| is_needed(world, action));
        self.ready.extend(needed);

        if let Some(kind) = self.rng.pick(&self.kinds)
            && self.rng.percent(BURST_AFTER_REPAIR_PERCENT)
        {
            self.continue_burst(world, now, kind);
        }
    }

    fn inject(&mut self, world: &ScenarioWorld, now: Time, kind: FaultKind, focus: Focus) {
        if self.is_exhausted() {
            return;
        }

        let generator =
            FaultGenerator::new(&mut self.rng, world, &self.original, &self.servers, focus);
        let Some((injection, next_focus)) = generator.generate(kind) else {
            return;
        };
        if let Some(capabilities) = world.capabilities()
            && !injection
                .actions
                .iter()
                .all(|action| capabilities.supports(action))
        {
            return;
        }

        self.focus = next_focus;
        self.fault_count += 1;
        self.ready.extend(injection.actions);
        if let [Action::Release(id)] = injection.repairs[..] {
            self.held.push(HeldMessage::new(world, id));
        }

        if !injection.repairs.is_empty() {
            self.plan_repair(world, now, kind, injection.repairs);
        }
        if kind != FaultKind::Probe {
            self.continue_burst(world, now, kind);
        }
    }

    fn plan_repair(
        &mut self,
        world: &ScenarioWorld,
        now: Time,
        kind: FaultKind,
        repairs: Vec<Action>,
    ) {
        let typical_us = self.pace.duration_us;
        let duration_us = match kind {
            FaultKind::Hold => self.rng.log_uniform(50_000, 3_000_000),
            FaultKind::Crash if self.rng.percent(QUICK_RESTART_PERCENT) => {
                self.short_delay_us(world)
            }
            _ if self.rng.percent(ATYPICAL_DURATION_PERCENT) => {
                self.rng.log_uniform(2_000, 2_000_000)
            }
            _ => self.rng.between(typical_us / 4, 2 * typical_us),
        };

        if kind != FaultKind::Hold {
            self.limit_active_faults(now);
        }
        self.plan(now.after_us(duration_us), Task::Repair(repairs, self.focus));
    }

    /// Sometimes plans another fault right away, often of the same kind and on the same server.
    fn continue_burst(&mut self, world: &ScenarioWorld, now: Time, kind: FaultKind) {
        if self.rng.percent(self.pace.burst_percent) {
            let task = Task::Inject(self.usually(kind, SAME_KIND_BURST_PERCENT), self.focus);
            let delay_us = self.short_delay_us(world);
            self.plan(now.after_us(delay_us), task);
        }
    }

    /// Repairs a random fault early if too many are active, because a cluster that makes no
    /// progress exercises little code. Held messages do not count.
    fn limit_active_faults(&mut self, now: Time) {
        let is_active = |index: &usize| match &self.agenda[*index] {
            (time, Task::Repair(actions, _)) => {
                *time > now && !matches!(actions[..], [Action::Release(_)])
            }
            _ => false,
        };
        let active: Vec<usize> = (0..self.agenda.len()).filter(is_active).collect();

        if active.len() >= self.pace.max_active
            && let Some(index) = self.rng.pick(&active)
        {
            let (_, repair) = self.agenda.remove(index);
            self.plan(now, repair);
        }
    }
}

/// Enables a random subset of the allowed kinds of fault, and repeats each a random multiple of its
/// weight.
fn choose_kinds(rng: &mut SwarmRng, is_allowed: impl Fn(FaultKind) -> bool) -> Vec<FaultKind> {
    // A kind with the base weight is enabled with the base probability, and a heavier one more
    // often.
    const BASE_WEIGHT: u64 = 2;
    const PERCENT_PER_WEIGHT: u64 = 8;

    let base_percent = rng.choose([20, 40, 60]);

    let mut kinds = Vec::new();
    for (kind, weight) in FAULT_KINDS {
        let enabled_percent =
            base_percent + PERCENT_PER_WEIGHT * weight - PERCENT_PER_WEIGHT * BASE_WEIGHT;
        if is_allowed(kind) && rng.percent(enabled_percent) {
            let count = weight * rng.log_uniform(1, 8);
            kinds.extend((0..count).map(|_| kind));
        }
    }
    kinds
}

/// Returns the earliest time at which a new step would run after the world's last event.
fn earliest_step_time(world: &ScenarioWorld) -> Time {
    // Steps run first within an instant, so a new one can follow only an action at the same time.
    match world.last_event().map(|event| &event.kind) {
        Some(EventKind::Acted { .. }) => world.now(),
        _ => world.now().after_us(1),
    }
}

/// Returns whether a repair still has something to repair.
fn is_needed(world: &ScenarioWorld, repair: &Action) -> bool {
    let selects = |state, target| {
        let servers = world.resolve(&state);
        world.resolve(target).iter().any(|id| servers.contains(id))
    };

    match repair {
        Action::Restart(target) => selects(Selector::Down, target),
        Action::Resume(target) => selects(Selector::Paused, target),
        Action::Fault(Fault::ResumeApply(target)) => world
            .resolve(target)
            .into_iter()
            .filter_map(|id| world.host(id))
            .any(Host::is_apply_paused),
        Action::Release(id) | Action::Fault(Fault::Deliver(id)) => {
            world.in_flight_message(*id).is_some()
        }
        Action::Heal => world
            .links()
            .any(|link| link.cut || link.clogged || link.flaps.is_some()),
        _ => true,
    }
}
