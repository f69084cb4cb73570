//! Runs one trial up to its first failure.
//!
//! - `elections`: holds back the elections that the scenario or the stage rules out.
//! - `traffic`: detects floods of messages.
//! - `shrinking`: makes a failing scenario smaller.
//! - `replay`: repeats a run without the learner's code.

mod elections;
mod replay;
mod shrinking;
mod traffic;

use std::borrow::Cow;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_check::{Property, Violation, ViolationDetail};
use raftworks_fuzz::Verdict;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{EventKind, Role, Time};
pub use replay::{Replay, ReplayError};
pub(crate) use shrinking::shrink;

use crate::api::{Call, Cluster, EffectKind};
use crate::check::{Breach, Failure, GoalChecker, GoalStatus, Mistake, Problem, RuleChecker};
use crate::program::{Program, ProgramError};
use crate::stage::Stage;
use crate::trial::Plan;

/// A finished run.
#[derive(Debug)]
pub struct Outcome {
    /// The result. A run is inconclusive if it needs a rule from a later stage, is unfair to a
    /// safe design, or misses the premise of its scenario.
    pub verdict: Verdict,
    /// The problem that ended the run. If it is tolerated, the run has passed with a note.
    pub failure: Option<Failure>,
    /// All calls, in order.
    pub calls: Vec<Call>,
    pub(crate) world: ScenarioWorld,
}

impl Plan {
    /// Runs the plan, without console output or shrinking.
    pub fn run(&self, program: &Rc<dyn Program>) -> Result<Outcome, ProgramError> {
        let is_traced = false;
        run(self, program, is_traced)
    }
}

pub(crate) fn run(
    plan: &Plan,
    program: &Rc<dyn Program>,
    is_traced: bool,
) -> Result<Outcome, ProgramError> {
    let (_, outcome) = run_to_premise(plan, program, "", is_traced)?;
    Ok(outcome)
}

/// Runs `plan`. If that run is inconclusive and lacks the elections that its scenario needs (the
/// *premise*), runs the slower [`Plan::patient`] as well. Returns the last run with its plan.
///
/// A transcript covers both runs, so a replay takes the same course.
fn run_to_premise<'a>(
    plan: &'a Plan,
    program: &Rc<dyn Program>,
    name: &str,
    is_traced: bool,
) -> Result<(Cow<'a, Plan>, Outcome), ProgramError> {
    let cluster = || Cluster::new(Rc::clone(program), name, plan.stage, is_traced);
    let outcome = Runner::new(plan, cluster()).run()?;

    if outcome.verdict == Verdict::Inconclusive
        && !plan.has_premise(&outcome.calls)
        && let Some(patient) = plan.patient()
    {
        // The first run's servers would count toward the program's memory limit.
        drop(outcome);
        let outcome = Runner::new(&patient, cluster()).run()?;
        return Ok((Cow::Owned(patient), outcome));
    }
    Ok((Cow::Borrowed(plan), outcome))
}

/// The way in which a run ends. See the fields of [`Outcome`].
struct End {
    verdict: Verdict,
    failure: Option<Failure>,
}

impl End {
    const PASSED: End = End {
        verdict: Verdict::Passed,
        failure: None,
    };
    const INCONCLUSIVE: End = End {
        verdict: Verdict::Inconclusive,
        failure: None,
    };
}

struct Runner<'a> {
    plan: &'a Plan,
    cluster: Cluster,
    world: ScenarioWorld,
    calls: Vec<Call>,
    rules: RuleChecker,
    /// The number of the scenario's steps that have not run yet.
    steps_left: usize,
    has_recovery: bool,
    /// Present once all steps have run, if the plan has a recovery phase.
    goal: Option<GoalChecker>,
    has_elected: bool,
}

impl<'a> Runner<'a> {
    fn new(plan: &'a Plan, cluster: Cluster) -> Runner<'a> {
        let scenario = Arc::new(Scenario {
            implementation: Some(cluster.implementation()),
            ..plan.to_scenario()
        });
        Runner {
            plan,
            cluster,
            steps_left: scenario.steps.len(),
            world: ScenarioWorld::new(Arc::clone(&scenario), scenario.seed),
            calls: Vec::new(),
            rules: RuleChecker::new(plan),
            has_recovery: plan.recovery_at().is_some(),
            goal: None,
            has_elected: false,
        }
    }

    fn run(mut self) -> Result<Outcome, ProgramError> {
        self.world.omit_packets();

        // The servers have started before the first event, so the first check precedes it too.
        let mut end = loop {
            if let Some(end) = self.observe()? {
                break end;
            }
            self.step();
        };

        // A pass shows nothing if the situation that the scenario tests has not come about.
        if end.verdict == Verdict::Passed && !self.plan.has_premise(&self.calls) {
            end = End::INCONCLUSIVE;
        }
        Ok(Outcome {
            verdict: end.verdict,
            failure: end.failure,
            calls: self.calls,
            world: self.world,
        })
    }

    fn step(&mut self) {
        self.hold_elections();
        let kind = self.world.step().map(|event| &event.kind);
        if matches!(kind, Some(EventKind::Acted { .. })) {
            self.steps_left -= 1;
        }
    }

    /// Inspects the cluster after an event. Returns `None` if the run continues.
    fn observe(&mut self) -> Result<Option<End>, ProgramError> {
        if let Some(error) = self.cluster.error() {
            return Err(error);
        }
        let new_calls = self.collect_calls();
        let last_call = new_calls.clone().last();

        // The rules come before the simulator's properties, because they name the mistake.
        for position in new_calls.clone() {
            if let Some(end) = self.check_call(position) {
                return Ok(Some(end));
            }
        }
        if let Some(end) = self.check_properties(last_call) {
            return Ok(Some(end));
        }
        if let Some(error) = self.world.node_error() {
            return Err(ProgramError::Failed(error.to_string()));
        }
        if let Some(end) = self.check_traffic(new_calls) {
            return Ok(Some(end));
        }
        Ok(self.check_goal(last_call))
    }

    /// Takes the calls of the latest event from the cluster, and returns their positions.
    fn collect_calls(&mut self) -> Range<usize> {
        let first = self.calls.len();
        for mut call in self.cluster.take_calls() {
            call.moment = self.world.events();
            call.time = self.world.now();
            self.calls.push(call);
        }
        first..self.calls.len()
    }

    fn check_call(&mut self, position: usize) -> Option<End> {
        let call = &self.calls[position];
        let after = match &call.after {
            Ok(after) => after,
            Err(error) => {
                let line = error.line();
                return Some(self.fail(Problem::Error(error.clone()), Some(position), line));
            }
        };

        if let Some(goal) = &mut self.goal {
            goal.on_call(call);
        }
        if let Err(Breach { mistake, line }) = self.rules.check(call, after) {
            // The test has caused this stale read, by forcing a timeout during a lease.
            if matches!(mistake, Mistake::StaleRead { .. }) && self.rules.has_broken_lease(call) {
                return Some(End::INCONCLUSIVE);
            }
            return Some(self.fail(self.problem_of_mistake(mistake), Some(position), line));
        }

        let was_leader = call.before.role == Role::Leader;
        if was_leader == (after.role == Role::Leader) {
            return None;
        }
        self.on_leader_change()
    }

    /// Handles an election or a leader that steps down. The first change is the first election.
    fn on_leader_change(&mut self) -> Option<End> {
        if !self.has_elected {
            self.has_elected = true;
            return None;
        }

        // A leader may step down by itself (CheckQuorum), and its successor needs log repair. A
        // steady scenario has no faults to excuse that, so its goal reports the change.
        if self.plan.stage.has_one_leader() && !self.plan.is_steady() {
            return Some(End::INCONCLUSIVE);
        }
        None
    }

    fn problem_of_mistake(&self, mistake: Mistake) -> Problem {
        // The loss of a committed entry is the more serious way to describe the same removal.
        if matches!(mistake, Mistake::AcknowledgedEntryRemoved(_))
            && let Some(violation) = self
                .world
                .violations()
                .iter()
                .find(|violation| violation.property == Property::NoCommittedTruncation)
        {
            return Problem::Violation(violation.clone());
        }
        Problem::Mistake(mistake)
    }

    fn check_properties(&self, last_call: Option<usize>) -> Option<End> {
        // A wrong `matchIndex` is the cause of any wrong commit in the same call.
        let violations = self.world.violations();
        let is_cause = |violation: &&Violation| violation.property == Property::MatchTruthful;
        let violation = violations.iter().find(is_cause).or(violations.first())?;
        let position = self.call_at_fault(last_call);
        let call = position.map(|position| &self.calls[position]);
        if call.is_some_and(|call| self.rules.is_vote_for_leader(call)) {
            return Some(End::INCONCLUSIVE);
        }

        let problem = self.problem_of_violation(violation, call);

        // The learner has not been asked for the rules of §5.4 yet.
        let needs_restriction = violation.property == Property::UpToDateVote
            || matches!(problem, Problem::Mistake(Mistake::OldTermCommitted(_)));
        if needs_restriction && self.plan.stage < Stage::Restriction {
            return Some(End::INCONCLUSIVE);
        }

        let line = call.and_then(|call| line_at_fault(call, violation.detail));
        Some(self.fail(problem, position, line))
    }

    fn problem_of_violation(&self, violation: &Violation, call: Option<&Call>) -> Problem {
        if violation.property == Property::RunsOn {
            return Problem::Flood;
        }
        if violation.property == Property::CommitJustified
            && let Some(call) = call
            && let Ok(after) = &call.after
            && let Some(index) = self.rules.old_term_commit(call, after)
        {
            return Problem::Mistake(Mistake::OldTermCommitted(index));
        }
        Problem::Violation(violation.clone())
    }

    /// Returns the position of the call that has violated a property.
    fn call_at_fault(&self, last_call: Option<usize>) -> Option<usize> {
        // All servers start at moment 0, and one that keeps the initial state violates nothing.
        let has_changed = |call: &Call| call.after.as_ref() != Ok(&call.before);
        if self.world.events() == 0
            && let Some(position) = self.calls.iter().position(has_changed)
        {
            return Some(position);
        }
        last_call
    }

    fn check_goal(&mut self, last_call: Option<usize>) -> Option<End> {
        // Without a recovery phase, there is no goal, and the run only has to reach its end.
        if !self.has_recovery {
            let is_due = |time: Time| time <= self.plan.faults.until;
            if self.world.next_time().is_some_and(is_due) {
                return None;
            }
            return Some(End::PASSED);
        }

        // The last steps may still isolate a server or send the client's request.
        if self.steps_left > 0 {
            return None;
        }

        let goal = self
            .goal
            .get_or_insert_with(|| GoalChecker::new(self.plan, &self.world));
        match goal.on_event(&self.world) {
            GoalStatus::Pending => None,
            GoalStatus::Reached => Some(End::PASSED),
            GoalStatus::Excused => Some(End::INCONCLUSIVE),
            GoalStatus::Stuck(deadline, problem) => Some(self.end_with(Failure {
                moment: self.world.events(),
                time: deadline,
                call: None,
                line: None,
                problem,
            })),
            GoalStatus::Unstable(problem) => Some(self.fail(problem, last_call, None)),
        }
    }

    /// Attributes `problem` to the latest event.
    fn fail(&self, problem: Problem, call: Option<usize>, line: Option<u32>) -> End {
        self.end_with(Failure {
            moment: self.world.events(),
            time: self.world.now(),
            call,
            line,
            problem,
        })
    }

    fn end_with(&self, failure: Failure) -> End {
        let verdict = if failure.problem.is_tolerated_in(self.plan) {
            Verdict::Passed
        } else {
            Verdict::Failed
        };
        End {
            verdict,
            failure: Some(failure),
        }
    }
}

/// Returns the line of the learner's code that has caused a violation, if it is a single effect.
fn line_at_fault(call: &Call, detail: ViolationDetail) -> Option<u32> {
    let ViolationDetail::AppliedOutOfOrder { index, .. } = detail else {
        return None;
    };
    // If the call has applied the entry twice, the later effect is the wrong one.
    let effect = call.effects.iter().rfind(
        |effect| matches!(effect.kind, EffectKind::Apply(applied, _) if applied == index.0),
    )?;
    effect.line
}
