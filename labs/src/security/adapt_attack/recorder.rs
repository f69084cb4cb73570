//! Lets an attack watch and act on a simulated cluster, and records its actions as scenario steps.

use std::sync::Arc;

use raftworks_sim::replay::export::with_actions;
use raftworks_sim::scenario::{Directive, ScenarioStep, Schedule, parse_action};
use raftworks_sim::{
    Action, Configuration, DeliveryOutcome, Host, Protection, Run, Scenario, ServerId, Setting,
    SimNode, Term, Time, World,
};

use crate::security::attack_outcome::{Trial, outage_limit_us};
use crate::security::{NotApplicable, Threat};

/// Number of election timeouts for which the attacker waits for a leader that commits.
const LEADER_WAIT_TIMEOUTS: u64 = 20;
/// Maximum number of events to simulate while preparing an attack.
const MAX_EVENTS: u64 = 500_000;

/// Success, or the reason why an attack cannot continue.
pub(super) type Progress = Result<(), NotApplicable>;

/// A simulation under the attacker's control, and the steps that reproduce it.
#[derive(Clone)]
pub(super) struct Recorder {
    /// The cluster. Every event before `now` has been simulated, and none at `now`, because
    /// scenario steps come first among simultaneous events.
    pub(super) world: World,
    /// The leader when the attack began.
    pub(super) leader: ServerId,
    /// The configuration when the attack began.
    pub(super) configuration: Configuration,
    /// Number of earlier attempts.
    pub(super) attempt: u64,
    now: Time,
    start: Time,
    until: Time,
    max_events: u64,
    /// The steps, each with a flag that is set for the attack itself and clear for its preparation.
    steps: Vec<(ScenarioStep, bool)>,
}

impl Recorder {
    /// Replays `run` up to `start`, and switches to the given protection level.
    pub(super) fn new(
        run: &Run,
        start: Time,
        protection: Protection,
    ) -> Result<Recorder, NotApplicable> {
        let mut scenario = with_actions(run);
        let take_over = step(Schedule::At(start), Directive::Act(Action::TakeOver));
        scenario.steps.push(take_over);
        scenario.expectations.clear();
        let mut world = World::new(Arc::new(scenario), run.seed());
        while world.next_time().is_some_and(|time| time <= start) {
            world.step();
        }
        if !world.violations().is_empty() {
            return Err(NotApplicable::AlreadyUnsafe);
        }
        let mut recorder = Recorder {
            max_events: world.events() + MAX_EVENTS,
            world,
            leader: ServerId(1),
            configuration: Configuration::joining(),
            attempt: 0,
            now: start.after_us(1),
            start,
            until: start,
            steps: Vec::new(),
        };
        if recorder.world.settings().options.protection != protection {
            recorder.perform(Action::Switch(Setting::Protection(protection)), false);
        }
        Ok(recorder)
    }

    /// Waits for a leader that has committed a write.
    pub(super) fn await_leader(&mut self) -> Progress {
        let deadline = self.now.after_us(LEADER_WAIT_TIMEOUTS * self.timeout_us());
        while self.now < deadline {
            self.wait_until(deadline.0 - self.now.0, |world| world.leader().is_some());
            let Some(leader) = self.world.leader() else {
                break;
            };
            self.leader = leader;
            if self.commit_write() && self.world.leader() == Some(leader) {
                self.configuration = self.node(leader).configuration().clone();
                return Ok(());
            }
        }
        Err(NotApplicable::NoLeader)
    }

    /// Prepares the attack with an action, given in the scenario language.
    pub(super) fn act(&mut self, action: &str) {
        self.perform(parse(action), false);
    }

    /// Performs an action that is part of the attack itself.
    pub(super) fn strike(&mut self, action: &str) {
        self.perform(parse(action), true);
    }

    fn perform(&mut self, action: Action, is_attack: bool) {
        self.world.act(self.now, action.clone());
        let step = step(Schedule::At(self.now), Directive::Act(action));
        self.steps.push((step, is_attack));
    }

    /// Schedules part of the attack without simulating it, so the attacker cannot react afterwards.
    pub(super) fn strike_after(&mut self, delay_us: u64, action: &str) {
        let when = Schedule::At(self.now.after_us(delay_us));
        let step = step(when, Directive::Act(parse(action)));
        self.steps.push((step, true));
    }

    /// Like [`Recorder::strike_after`], but repeats the action until the end of the scenario.
    pub(super) fn strike_every(&mut self, interval_us: u64, action: &str) {
        // The scenario language limits the rate of repeated attacks.
        let servers = self.world.hosts().len() as u64;
        let when = Schedule::Every {
            from: self.now,
            every_us: interval_us.max(1_000 * (servers * servers).div_ceil(100)),
        };
        let step = step(when, Directive::Act(parse(action)));
        self.steps.push((step, true));
    }

    /// Ends the attack after [`Recorder::duration_us`]. Writes in the meantime show whether the
    /// cluster still commits.
    pub(super) fn observe_availability(&mut self) {
        let every_us = 2 * self.timeout_us();
        let from = self.now.after_us(every_us);
        // The client's own request timeout is unrelated to the cluster's timeouts.
        for action in ["abandon", "write probe=1 to leader"] {
            let when = Schedule::Every { from, every_us };
            self.steps
                .push((step(when, Directive::Act(parse(action))), false));
        }
        self.until = self.now.after_us(self.duration_us());
    }

    /// Sends a write to the leader.
    pub(super) fn write(&mut self) {
        while self.world.clients()[0].current().is_some() {
            self.act("abandon");
        }
        self.act(&format!("write probe=1 to {}", self.leader));
    }

    /// Sends a write to the leader, and returns whether it succeeds in time.
    pub(super) fn commit_write(&mut self) -> bool {
        self.write();
        self.await_write(3 * self.timeout_us())
    }

    /// Returns whether the last write succeeds within `limit_us`.
    pub(super) fn await_write(&mut self, limit_us: u64) -> bool {
        self.wait_until(limit_us, |world| world.clients()[0].current().is_none())
    }

    /// Cuts or restores the links between two groups of servers, in both directions.
    pub(super) fn links(&mut self, verb: &str, one: &[ServerId], other: &[ServerId]) {
        if !one.is_empty() && !other.is_empty() {
            let (one, other) = (list(one), list(other));
            self.act(&format!("{verb} {one} -> {other}"));
            self.act(&format!("{verb} {other} -> {one}"));
        }
    }

    /// Waits for the messages that were in flight when their links were cut.
    pub(super) fn drain(&mut self) {
        self.wait_until(self.timeout_us(), |world| {
            let arriving = world.in_flight_messages();
            let arriving = arriving.filter(|it| it.outcome == DeliveryOutcome::Arrives);
            let mut links = arriving.filter_map(|it| it.id.servers());
            !links.any(|(from, to)| world.link(from, to).is_some_and(|link| link.cut))
        });
    }

    /// Lets `duration_us` pass.
    pub(super) fn wait(&mut self, duration_us: u64) {
        self.wait_until(duration_us, |_| false);
    }

    /// Simulates until `condition` holds, for at most `limit_us`. Returns whether it held.
    pub(super) fn wait_until(&mut self, limit_us: u64, condition: impl Fn(&World) -> bool) -> bool {
        let mut end = self.now.after_us(limit_us);
        let mut has_held = condition(&self.world);
        if has_held {
            return true;
        }
        while self.world.events() < self.max_events
            && self.world.next_time().is_some_and(|time| time < end)
        {
            self.world.step();
            if !has_held && condition(&self.world) {
                (has_held, end) = (true, self.world.now().after_us(1));
            }
        }
        self.now = end;
        has_held
    }

    pub(super) fn node(&self, id: ServerId) -> &SimNode {
        self.world.hosts()[id.0 as usize - 1].node()
    }

    /// Returns a term that no server has reached. Later attempts leave a wider margin, because
    /// isolated servers keep raising their terms.
    pub(super) fn fresh_term(&self) -> Term {
        let terms = self.world.hosts().iter().map(|host| host.node().term().0);
        Term(terms.max().unwrap_or(0).saturating_add(1 + self.attempt))
    }

    /// Returns the running members that are connected to the leader, voters first.
    pub(super) fn followers(&self) -> Vec<ServerId> {
        let is_open = |from, to| self.world.link(from, to).is_some_and(|link| !link.cut);
        let running = self.world.hosts().iter().filter(|host| host.is_running());
        let mut followers: Vec<ServerId> = running.map(Host::id).collect();
        followers.retain(|&id| id != self.leader && self.configuration.contains(id));
        followers.retain(|&id| is_open(self.leader, id) && is_open(id, self.leader));
        followers.sort_by_key(|&id| !self.configuration.is_voter(id));
        followers
    }

    /// Returns the followers that vote.
    pub(super) fn voting_followers(&self) -> Vec<ServerId> {
        let mut followers = self.followers();
        followers.retain(|&id| self.configuration.is_voter(id));
        followers
    }

    /// Returns a follower that stores commands.
    pub(super) fn full_follower(&self) -> Result<ServerId, NotApplicable> {
        let mut followers = self.followers().into_iter();
        let found = followers.find(|&id| !self.configuration.is_witness(id));
        found.ok_or(NotApplicable::NoFollower)
    }

    /// Returns the longest election timeout of any server.
    pub(super) fn timeout_us(&self) -> u64 {
        let nodes = self.world.hosts().iter().map(Host::node);
        let timeouts = nodes.map(|node| node.config().election_timeout_max_us);
        timeouts.max().unwrap_or(0)
    }

    /// Returns the shortest election timeout of any server.
    pub(super) fn shortest_timeout_us(&self) -> u64 {
        let nodes = self.world.hosts().iter().map(Host::node);
        let timeouts = nodes.map(|node| node.config().election_timeout_min_us);
        timeouts.min().unwrap_or(0)
    }

    pub(super) fn heartbeat_us(&self) -> u64 {
        self.node(self.leader).config().heartbeat_interval_us
    }

    /// Returns the duration of an attack on availability.
    pub(super) fn duration_us(&self) -> u64 {
        outage_limit_us(self.timeout_us()) + 3 * self.timeout_us()
    }

    /// Returns the recorded attack, with the title and description of `threat`.
    pub(super) fn finish(self, threat: Threat) -> Result<Trial, NotApplicable> {
        let mut scenario = Scenario::clone(self.world.scenario());
        if let Ok(built_in) = Scenario::parse(threat.text()) {
            let caption = Directive::Say {
                text: built_in.description.as_str().into(),
                about: None,
                outlines: Vec::new(),
                bet: None,
            };
            scenario.steps.push(step(Schedule::At(self.start), caption));
            scenario.translations.extend(built_in.translations);
            (scenario.title, scenario.description) = (built_in.title, built_in.description);
        }
        let timeout_us = self.timeout_us();
        scenario.until = self.until.max(self.now.after_us(timeout_us));
        let mut control = scenario.clone();
        for (step, is_attack) in self.steps {
            control.steps.extend((!is_attack).then(|| step.clone()));
            scenario.steps.push(step);
        }
        // The user can save or share the scenario, so it must stay within the language's limits.
        if self.world.events() >= self.max_events || Scenario::parse(&scenario.to_string()).is_err()
        {
            return Err(NotApplicable::TooLong);
        }
        Ok(Trial {
            scenario: Arc::new(scenario),
            control: Arc::new(control),
            threat: Some(threat),
            start: self.start,
            // The other attacks partition the network themselves, so an outage means nothing.
            outage_limit_us: (self.until > self.start).then(|| outage_limit_us(timeout_us)),
        })
    }
}

/// Formats servers as a selector.
pub(super) fn list(servers: &[ServerId]) -> String {
    let ids: Vec<String> = servers.iter().map(ToString::to_string).collect();
    ids.join(" ")
}

fn parse(action: &str) -> Action {
    parse_action(action).unwrap_or_else(|error| {
        // Only a value beyond the language's limits can get here. The attack then misses.
        debug_assert!(false, "{action}: {error}");
        Action::Abandon
    })
}

fn step(when: Schedule, directive: Directive) -> ScenarioStep {
    ScenarioStep {
        line: 0,
        then: false,
        when,
        delay_us: 0,
        directive,
    }
}
