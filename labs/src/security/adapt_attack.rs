//! Adapts one of the security lab's scripted attacks to the user's own simulated cluster. The
//! resulting scenario replays the user's run so far and then carries out the attack.

use raftworks_sim::replay::export::with_actions;
use raftworks_sim::scenario::{Directive, ScenarioStep, Schedule, TriggerKind};
use raftworks_sim::{
    Action, Host, Protection, Run, Scenario, Selector, ServerId, Setting, Time, World,
};

use super::Threat;

/// A precondition of an attack that the cluster does not meet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UnmetPrecondition {
    /// The cluster needs a leader.
    Leader,
    /// The cluster needs at least this many running voters.
    Servers(usize),
    /// The cluster needs a bridge server that forms a majority with either half of the others.
    Bridge,
    /// The cluster needs at least seven servers, of which only servers 1 to 3 are voters.
    SpareServers,
}

impl Threat {
    /// Returns a scenario that replays `run` up to `now` and then carries out this attack at the
    /// given protection level. The remaining steps of the run's own scenario are dropped.
    ///
    /// # Errors
    ///
    /// Fails if the cluster does not meet the attack's preconditions.
    pub fn adapt_to(
        self,
        run: &Run,
        now: Time,
        protection: Protection,
    ) -> Result<Scenario, UnmetPrecondition> {
        let Ok(attack) = Scenario::parse(self.text()) else {
            debug_assert!(false, "the tests read all attacks");
            return Err(UnmetPrecondition::Leader);
        };
        let chained_step = |when, delay_us, directive| ScenarioStep {
            line: 0,
            then: true,
            when,
            delay_us,
            directive,
        };
        // If the attack waits for a leader, use the current one and skip the earlier steps, which
        // only arrange the election.
        let first = attack.steps.iter().position(waits_for_leader);
        let roles = self.assign_roles(run.world(), first.is_some(), &attack)?;
        let protect = Action::Switch(Setting::Protection(protection));
        let mut setup = vec![Directive::Act(Action::TakeOver), Directive::Act(protect)];
        setup.extend(roles.into_iter().map(|(name, id)| Directive::Name {
            target: Selector::Server(id),
            name: name.to_owned(),
        }));
        let setup = setup
            .into_iter()
            .map(|directive| chained_step(Schedule::Now, 0, directive));
        let mut steps: Vec<ScenarioStep> = setup.collect();
        (steps[0].then, steps[0].when) = (false, Schedule::At(now));
        let attack_steps = attack.steps.iter().enumerate().skip(first.unwrap_or(0));
        for (index, step) in attack_steps.filter(|(_, step)| assigned_role(step).is_none()) {
            let when = match &step.when {
                _ if Some(index) == first => Schedule::Now,
                Schedule::At(time) if !step.then => Schedule::At(now.after_us(time.0)),
                Schedule::Every { from, every_us } if !step.then => Schedule::Every {
                    from: now.after_us(from.0),
                    every_us: *every_us,
                },
                when => when.clone(),
            };
            steps.push(ScenarioStep {
                then: step.then || Some(index) == first,
                ..chained_step(when, step.delay_us, step.directive.clone())
            });
        }
        let mut scenario = with_actions(run);
        scenario.steps.extend(steps);
        scenario.translations.extend(attack.translations);
        scenario.expectations.clear();
        Ok(Scenario {
            title: attack.title,
            description: attack.description,
            until: now.after_us(attack.until.0),
            ..scenario
        })
    }

    /// Checks the attack's preconditions and assigns servers to the names `left`, `between` and
    /// `right`, if the attack uses them.
    fn assign_roles(
        self,
        world: &World,
        needs_leader: bool,
        attack: &Scenario,
    ) -> Result<Vec<(&'static str, ServerId)>, UnmetPrecondition> {
        let min_running = if self == Threat::AlterCommit { 4 } else { 3 };
        let voters = world.resolve(&Selector::Voters);
        if self == Threat::Sybil {
            let first_three = voters == [1, 2, 3].map(ServerId);
            return match world.hosts().len() {
                7.. if first_three && world.leader().is_some() => Ok(Vec::new()),
                7.. if first_three => Err(UnmetPrecondition::Leader),
                _ => Err(UnmetPrecondition::SpareServers),
            };
        }
        let is_running = |id: &ServerId| world.host(*id).is_some_and(Host::is_up);
        let running: Vec<ServerId> = voters.iter().copied().filter(is_running).collect();
        if running.len() < min_running {
            return Err(UnmetPrecondition::Servers(min_running));
        }
        let leader = world.leader();
        if needs_leader && leader.is_none() {
            return Err(UnmetPrecondition::Leader);
        }
        if !attack
            .steps
            .iter()
            .any(|step| assigned_role(step).is_some())
        {
            return Ok(Vec::new());
        }
        let majority = voters.len() / 2 + 1;
        // Split the servers in the same way as the `bridge` action.
        let all: Vec<ServerId> = world.hosts().iter().map(Host::id).collect();
        let sides = |between: ServerId| {
            let others: Vec<ServerId> = all.iter().copied().filter(|id| *id != between).collect();
            let (left, right) = others.split_at(others.len() / 2);
            let [left, right] = [left, right].map(|half| {
                let half = half.iter().copied().filter(|id| running.contains(id));
                half.collect::<Vec<_>>()
            });
            let both_have_quorum = left.len().min(right.len()) + 1 >= majority;
            let (one, other) = (*left.first()?, *right.first()?);
            let leads_right = needs_leader && leader.is_some_and(|leader| right.contains(&leader));
            let (one, other) = if leads_right {
                (other, one)
            } else {
                (one, other)
            };
            both_have_quorum.then(|| vec![("left", one), ("between", between), ("right", other)])
        };
        // A leader cannot start an election, so make it the bridge between the two candidates,
        // unless the attack itself needs the leader.
        let between = running.iter().copied();
        let mut between =
            between.filter(|id| (Some(*id) == leader) != needs_leader || leader.is_none());
        between.find_map(sides).ok_or(UnmetPrecondition::Bridge)
    }
}

fn waits_for_leader(step: &ScenarioStep) -> bool {
    matches!(&step.when, Schedule::On(trigger) if trigger.kind == TriggerKind::Leader && !step.then)
}

/// Returns the name that `step` assigns, if it is `left`, `between` or `right`.
fn assigned_role(step: &ScenarioStep) -> Option<&str> {
    match &step.directive {
        Directive::Name { name, .. } if ["left", "between", "right"].contains(&&**name) => {
            Some(name)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raftworks_sim::PROTECTIONS;

    use super::*;
    use crate::security::{AttackOutcome, THREATS, run_attack_from};

    /// Returns a run whose history includes both scenario steps and a user action.
    fn run(servers: u64) -> Run {
        let text = format!(
            "servers {servers}\nuntil 9s\nclient pause 50ms\n\nat 20ms timeout {servers}\nat 5s crash all\n"
        );
        let mut run = Run::new(Arc::new(Scenario::parse(&text).unwrap()), 7);
        run.seek_time(Time(500_000));
        run.act(Time(500_000), Action::Snapshot(Selector::Leader));
        run.seek_time(Time(1_000_000));
        run
    }

    #[test]
    fn adapted_attacks_have_equivalent_outcomes() {
        let mut failures = Vec::new();
        for servers in [3, 5] {
            let (run, now) = (run(servers), Time(1_000_000));
            for &threat in THREATS {
                for (protection, expected) in PROTECTIONS.into_iter().zip(threat.expected()) {
                    let scenario = match threat.adapt_to(&run, now, protection) {
                        Ok(scenario) => scenario,
                        Err(missing) => {
                            let known = [
                                (Threat::AlterCommit, UnmetPrecondition::Servers(4)),
                                (Threat::Sybil, UnmetPrecondition::SpareServers),
                            ];
                            assert!(known.contains(&(threat, missing)), "{threat:?} {missing:?}");
                            continue;
                        }
                    };
                    let text = scenario.to_string();
                    let parsed = Scenario::parse(&text).unwrap_or_else(|e| panic!("{e}\n{text}"));
                    let result = run_attack_from(&Arc::new(parsed), run.seed(), now);
                    let outcome = result.outcome;
                    // This cluster has a client, so an attacker who taps a link can read commands.
                    let is_mild = |it| {
                        matches!(
                            it,
                            AttackOutcome::Read | AttackOutcome::Stopped | AttackOutcome::Harmless
                        )
                    };
                    // On fast links, there are few messages in flight to delay.
                    let is_equivalent = is_mild(outcome)
                        && (is_mild(expected) || threat == Threat::DelayHeartbeats);
                    if outcome != expected && !is_equivalent {
                        let name = threat.name();
                        failures.push(format!("{servers} {name} {protection:?}: {outcome:?}"));
                    }
                }
            }
        }
        assert!(failures.is_empty(), "{}", failures.join("\n"));
    }
}
