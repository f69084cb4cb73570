//! The oracles for the steps of a violation. They replay the whole run, and watch the disks, clocks
//! and rules after every event.

use std::collections::BTreeSet;
use std::sync::Arc;

use raftworks_core::Rule as CoreRule;
use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::{Action, Attack, EventKind, Host, MessageId, Rule, ServerId, Time};
use raftworks_view::explain::counterexample::{
    BrokenAssumption, Counterexample, CounterexampleStep, find_counterexample,
};

use super::Tally;
use super::why::names_real_entries;

/// Checks the explanation of the run's violation, if there is one.
pub(crate) fn check(run: &Run, tally: &mut Tally) {
    if run.world().violations().is_empty() {
        return;
    }
    if let Some(counterexample) = find_counterexample(run) {
        check_counterexample(run, &counterexample, tally);
    }
}

fn check_counterexample(run: &Run, counterexample: &Counterexample, tally: &mut Tally) {
    let mut run = run.fork();
    run.seek(0);

    let mut observed = Observed::default();
    let mut steps = counterexample.steps.iter().peekable();
    while let Some(next) = steps.peek() {
        let number = run.moment();
        assert!(number <= next.event, "the steps are in order");
        let before = (next.event == number).then(|| run.world().clone());
        run.step_forward().unwrap();
        observed.observe(run.world());
        while let Some(step) = steps.next_if(|step| step.event == number) {
            tally.check(step, is_true(step, before.as_ref().unwrap(), run.world()));
        }
    }

    let fails_last = run
        .world()
        .violations()
        .iter()
        .any(|violation| violation.event == counterexample.failed_at());
    tally.check(&("Failure", counterexample.failed_at()), fails_last);

    let assumptions = &counterexample.assumptions;
    for assumption in assumptions {
        tally.check(assumption, observed.confirms(assumption));
    }
    let is_complete = observed.is_covered_by(assumptions);
    tally.check(&("Assumptions", assumptions, &observed), is_complete);
}

fn is_true(step: &CounterexampleStep, before: &ScenarioWorld, after: &ScenarioWorld) -> bool {
    let is_justified = match step.objection.as_deref() {
        None => true,
        Some(text) if text.starts_with("Raft cannot detect") => {
            matches!(action(after), Some(Action::Attack(_)))
        }
        // Any other step may be legal, so the note may only say which property fails in it.
        Some(text) => {
            let new = &after.violations()[before.violations().len()..];
            text.contains("no longer holds")
                && new
                    .iter()
                    .any(|violation| text.starts_with(violation.property.name()))
        }
    };
    is_justified
        && after.now().0 == step.time_us
        && names_real_entries(&step.sentence, before, after)
}

/// The assumptions of Raft that a run has broken so far.
#[derive(Debug, Default)]
struct Observed {
    /// The term on each server's disk after the previous event.
    terms: Vec<u64>,
    /// The servers whose disks went back to an earlier term.
    forgetful: BTreeSet<ServerId>,
    /// The servers that an action other than a crash left down.
    tampered: BTreeSet<ServerId>,
    lying: BTreeSet<ServerId>,
    forced: BTreeSet<ServerId>,
    /// The servers whose clocks were wrong while leases were enabled.
    wrong_clocks: BTreeSet<ServerId>,
    /// Whether one clock stood still and another did not, while leases were enabled.
    has_stopped_clock: bool,
    /// The attacker's messages.
    tampered_messages: BTreeSet<MessageId>,
    /// The apparent senders of those that were delivered.
    impersonated: BTreeSet<ServerId>,
    /// The servers whose keys were stolen.
    stolen: BTreeSet<ServerId>,
    has_forged_change: bool,
    rules: BTreeSet<Rule>,
}

impl Observed {
    fn observe(&mut self, world: &ScenarioWorld) {
        let hosts = world.hosts();
        self.terms.resize(hosts.len(), 0);
        for (host, known) in hosts.iter().zip(&mut self.terms) {
            let term = host.disk().hard_state().term.0;
            // A server that does not save its term writes term 0, although nothing is erased.
            let saves_term = !self.rules.contains(&Rule::Raft(CoreRule::SaveTerm));
            if std::mem::replace(known, term) > term && saves_term {
                self.forgetful.insert(host.id());
            }
        }

        self.observe_messages(world);
        if world.events() > 1 && action(world).is_none() {
            return;
        }

        let ids = |is_wanted: fn(&Host) -> bool| {
            hosts
                .iter()
                .filter(move |host| is_wanted(host))
                .map(Host::id)
        };
        self.lying.extend(ids(|host| host.disk().is_lying()));
        if world.settings().options.lease_drift_ppm.is_some() {
            self.wrong_clocks
                .extend(ids(|host| !host.clock().is_accurate()));
            let stopped = ids(|host| host.clock().rate_permille() == 0).count();
            self.has_stopped_clock |= 0 < stopped && stopped < hosts.len();
        }

        self.rules.extend(world.disabled_rules());
        match action(world) {
            Some(Action::Wipe(_) | Action::Fault(_)) => {
                self.tampered.extend(ids(|host| !host.is_up()));
            }
            Some(Action::ForceMembers { on, .. }) => self.forced.extend(world.resolve(on)),
            Some(Action::Attack(Attack::StealKeys(from))) => {
                self.stolen.extend(world.resolve(from));
            }
            Some(Action::Attack(Attack::ForgeChange(_))) => self.has_forged_change = true,
            _ => {}
        }
    }

    fn observe_messages(&mut self, world: &ScenarioWorld) {
        let event = world.event();
        if let EventKind::Delivered { message, .. } = event.kind
            && self.tampered_messages.contains(&message)
        {
            self.impersonated
                .extend(message.servers().map(|(from, _)| from));
        }

        for id in &event.sent {
            if world
                .in_flight_message(*id)
                .is_some_and(|sent| sent.tampering.is_some())
            {
                self.tampered_messages.insert(*id);
            }
        }
    }

    fn confirms(&self, assumption: &BrokenAssumption) -> bool {
        let are_among = |servers: &[ServerId], known: &BTreeSet<ServerId>| {
            !servers.is_empty() && servers.iter().all(|id| known.contains(id))
        };
        match assumption {
            BrokenAssumption::DataErased(servers, _) => are_among(servers, &self.tampered),
            BrokenAssumption::LyingDisks(servers) => self.lying.iter().eq(servers),
            BrokenAssumption::ForcedConfiguration(servers) => self.forced.iter().eq(servers),
            BrokenAssumption::ClockBeyondBound(servers) => are_among(servers, &self.wrong_clocks),
            BrokenAssumption::Attack => !self.impersonated.is_empty(),
            BrokenAssumption::StolenKeys(servers) => {
                are_among(servers, &(&self.stolen & &self.impersonated))
            }
            BrokenAssumption::ForgedChange => self.has_forged_change,
            BrokenAssumption::DisabledRules(rules) => self.rules == rules.iter().copied().collect(),
        }
    }

    /// Returns whether `assumptions` mention everything that was observed.
    fn is_covered_by(&self, assumptions: &[BrokenAssumption]) -> bool {
        let mut forgetful = &self.forgetful - &self.lying;
        let mut lying = !self.lying.is_empty();
        let mut forced = !self.forced.is_empty();
        let mut clock = self.has_stopped_clock;
        let mut impersonated = self.impersonated.clone();
        let mut change = self.has_forged_change;
        let mut rules = !self.rules.is_empty();

        for assumption in assumptions {
            match assumption {
                BrokenAssumption::DataErased(servers, _) => {
                    forgetful.retain(|id| !servers.contains(id));
                }
                BrokenAssumption::LyingDisks(_) => lying = false,
                BrokenAssumption::ForcedConfiguration(_) => forced = false,
                BrokenAssumption::ClockBeyondBound(_) => clock = false,
                BrokenAssumption::Attack => impersonated.clear(),
                BrokenAssumption::StolenKeys(servers) => {
                    impersonated.retain(|id| !servers.contains(id));
                }
                BrokenAssumption::ForgedChange => change = false,
                BrokenAssumption::DisabledRules(_) => rules = false,
            }
        }
        forgetful.is_empty()
            && impersonated.is_empty()
            && !(lying || forced || clock || change || rules)
    }
}

/// Returns the action that the last event of `world` performed, if any.
fn action(world: &ScenarioWorld) -> Option<&Action> {
    match &world.last_event()?.kind {
        EventKind::Acted {
            action,
            skipped: None,
            ..
        } => Some(action),
        _ => None,
    }
}

/// Returns the false statements about a violation after two wiped disks, once `tamper` has changed
/// its explanation.
fn failures_after_a_wipe(tamper: fn(&mut Counterexample)) -> Vec<String> {
    let text = "servers 3\nat 10ms timeout 1\nat 500ms write x=1\nat 1s wipe 2 3\n\
                at 1100ms crash 1\nat 1200ms restart 2 3\n";
    let mut run = Run::new(Arc::new(Scenario::parse(text).unwrap()), 1).with_event_index();
    run.seek_time(Time(3_000_000));

    let mut counterexample = find_counterexample(&run).unwrap();
    tamper(&mut counterexample);

    let mut tally = Tally::default();
    check_counterexample(&run, &counterexample, &mut tally);
    tally.failures
}

#[test]
fn detects_an_omitted_wipe() {
    assert_eq!(failures_after_a_wipe(|_| {}), [""; 0]);
    let failures = failures_after_a_wipe(|counterexample| counterexample.assumptions.clear());
    assert_eq!(failures.len(), 1);
}

#[test]
fn detects_a_legal_step_that_is_called_forbidden() {
    let failures = failures_after_a_wipe(|counterexample| {
        let last = counterexample.steps.last_mut().unwrap();
        last.objection = Some("Raft does not allow this step (§5.4).".to_owned());
    });
    assert_eq!(failures.len(), 1);
}
