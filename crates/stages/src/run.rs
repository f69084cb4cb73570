//! Runs one trial up to its first failure, shrinks that failure, and replays it.

use std::borrow::Cow;
use std::fmt;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_check::{Property, Violation, ViolationDetail};
use raftworks_fuzz::Verdict;
use raftworks_fuzz::shrink::{FailurePoint, Search};
use raftworks_scenario::recording::Recording;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{EventKind, Host, Role, ServerId, Time};

use crate::api::{Call, Cluster, EffectKind, Rpc, Trigger};
use crate::check::{
    Breach, Failure, GoalChecker, GoalStatus, MAX_CALLS, Mistake, Problem, RuleChecker,
};
use crate::program::{Playback, Program, ProgramError, Transcript};
use crate::stage::Stage;
use crate::trial::{Plan, Trial};

/// The maximum size of all replies in one run.
const MAX_RUN_BYTES: usize = 16 << 20;
/// The number of calls, several times that of an ordinary run, at which a run is checked for traffic
/// that the network's duplicates have caused. See [`Runner::is_catch_up_amplified`].
const AMPLIFIED_CALLS: usize = 4_000;
/// The number of calls within [`BURST_US`] that counts as a flood. At this rate, a run would reach
/// [`MAX_CALLS`] in a tenth of the time that it has for its goal.
const BURST_CALLS: usize = 5_000;
const BURST_US: u64 = 100_000;
/// The number of calls after which shrinking stops. It is counted, not timed, so that every machine
/// gets the same result.
const SHRINK_BUDGET_CALLS: usize = 20_000;

/// A recorded trial, which plays without the learner's code.
#[derive(Clone, Debug)]
pub struct Replay {
    /// The trial.
    pub trial: Trial,
    /// The plan that the run has followed.
    pub plan: Plan,
    /// The run's [`Outcome::verdict`].
    pub verdict: Verdict,
    /// The run's [`Outcome::failure`].
    pub failure: Option<Failure>,
    /// All calls, in order.
    pub calls: Vec<Call>,
    /// The run, for the player. It ends with the verdict.
    pub recording: Recording,
}

/// The reason why a transcript cannot be replayed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ReplayError;

impl Replay {
    /// Runs `trial` with the replies in `transcript`. The recording is shown as `name`.
    pub fn new(trial: Trial, transcript: Transcript, name: &str) -> Result<Replay, ReplayError> {
        let plan = trial.plan().ok_or(ReplayError)?;
        let program: Rc<dyn Program> = Rc::new(Playback::new(transcript));
        let is_traced = true;
        let (plan, outcome) =
            run_to_premise(&plan, &program, name, is_traced).map_err(|_| ReplayError)?;

        Ok(Replay {
            recording: Recording::from_world(&outcome.world).ok_or(ReplayError)?,
            trial,
            plan: plan.into_owned(),
            verdict: outcome.verdict,
            failure: outcome.failure,
            calls: outcome.calls,
        })
    }
}

impl fmt::Display for ReplayError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the transcript does not belong to the trial")
    }
}

impl std::error::Error for ReplayError {}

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
        run(self, program, false)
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

/// Runs `plan`. If the elections that its scenario needs (the *premise*) have not happened, runs the
/// slower [`Plan::patient`] as well. Returns the last run with its plan.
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

/// Returns the smallest scenario found that fails like `plan`, if that fails and can be shrunk.
pub(crate) fn shrink(
    plan: &Plan,
    program: &Rc<dyn Program>,
) -> Result<Option<Arc<Scenario>>, ProgramError> {
    let first = plan.run(program)?;
    let Some(target) = &first.failure else {
        return Ok(None);
    };
    // Each candidate that hits the same limit would be as slow as this run.
    if target.problem.is_limit() {
        return Ok(None);
    }

    // The shrinker chooses its passes by whether there is an implementation.
    let scenario = Scenario {
        implementation: first.world.scenario().implementation.clone(),
        ..plan.faults.clone()
    };
    let mut search = Search::new(Arc::new(scenario), failure_point(target));
    let mut tester = CandidateTester {
        stage: plan.stage,
        program,
        target: &target.problem,
        calls: 0,
        error: None,
    };

    while !search.is_done() && tester.calls < SHRINK_BUDGET_CALLS {
        let best = Arc::clone(search.best());
        search.try_next(&mut |candidate, _| tester.test(candidate, &best));
        if let Some(error) = tester.error.take() {
            return Err(error);
        }
    }
    Ok(Some(Arc::clone(search.best())))
}

struct CandidateTester<'a> {
    stage: Stage,
    program: &'a Rc<dyn Program>,
    /// The problem that a candidate must reproduce.
    target: &'a Problem,
    /// The part of [`SHRINK_BUDGET_CALLS`] that is spent.
    calls: usize,
    /// A failure of the program itself, which the shrinker's callback cannot return.
    error: Option<ProgramError>,
}

impl CandidateTester<'_> {
    /// Returns the point at which `candidate` fails like the target, if it may replace `best`.
    fn test(&mut self, candidate: &Scenario, best: &Scenario) -> Option<FailurePoint> {
        // Another seed alone would not make the run easier to read.
        if candidate.seed != best.seed && candidate.cluster.servers >= best.cluster.servers {
            return None;
        }

        let plan = Plan::with_faults(self.stage, candidate.clone())?;
        let outcome = match plan.run(self.program) {
            Ok(outcome) => outcome,
            Err(error) => {
                self.error = Some(error);
                return None;
            }
        };
        self.calls += outcome.calls.len();

        let failure = outcome.failure?;
        if failure.problem.is_like(self.target) {
            return Some(failure_point(&failure));
        }
        // An endless loop takes long in few calls, so the budget would not bound its time.
        if failure.problem.is_limit() {
            self.calls = SHRINK_BUDGET_CALLS;
        }
        None
    }
}

fn failure_point(failure: &Failure) -> FailurePoint {
    FailurePoint {
        event: failure.moment.saturating_sub(1),
        time: failure.time,
        detail: String::new(),
        missed: None,
        forced_unsafely: false,
        cause: None,
        kind: None,
    }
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
    /// Whether any server has been the leader.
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

    /// Inspects the cluster after an event. Returns `None` if the run goes on.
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
            return Some(self.fail(self.problem_of(mistake), Some(position), line));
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

    fn problem_of(&self, mistake: Mistake) -> Problem {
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

        let problem = if violation.property == Property::RunsOn {
            Problem::Flood
        } else if violation.property == Property::CommitJustified
            && let Some(call) = call
            && let Ok(after) = &call.after
            && let Some(index) = self.rules.old_term_commit(call, after)
        {
            Problem::Mistake(Mistake::OldTermCommitted(index))
        } else {
            Problem::Violation(violation.clone())
        };

        // The learner has not been asked for the rules of §5.4 yet.
        let needs_restriction = violation.property == Property::UpToDateVote
            || matches!(problem, Problem::Mistake(Mistake::OldTermCommitted(_)));
        if needs_restriction && self.plan.stage < Stage::Restriction {
            return Some(End::INCONCLUSIVE);
        }

        let line = call.and_then(|call| line_at_fault(call, violation.detail));
        Some(self.fail(problem, position, line))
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

    /// Ends a run whose messages multiply without bound.
    fn check_traffic(&self, new_calls: Range<usize>) -> Option<End> {
        let earlier = self.calls.iter().nth_back(BURST_CALLS);
        let is_burst = earlier.is_some_and(|call| self.world.now().0 - call.time.0 < BURST_US);
        let is_busy = is_burst || new_calls.contains(&AMPLIFIED_CALLS);
        if is_busy && self.is_catch_up_amplified() {
            return Some(End::INCONCLUSIVE);
        }
        if is_burst || self.calls.len() > MAX_CALLS || self.cluster.reply_bytes() > MAX_RUN_BYTES {
            return Some(self.fail(Problem::Flood, new_calls.last(), None));
        }
        None
    }

    /// Returns whether the network duplicates messages, and most requests serve to catch up.
    ///
    /// A leader that answers each reply with the next step doubles its traffic with each duplicate
    /// until the follower has caught up. That is harmless on a real network, which rarely duplicates.
    fn is_catch_up_amplified(&self) -> bool {
        if self.plan.faults.cluster.link.duplicate_ppm == 0 {
            return false;
        }

        let mut catch_ups = 0;
        let mut heartbeats = 0;
        for call in &self.calls {
            if let Trigger::Request { request, .. } = &call.trigger
                && let Rpc::AppendEntries(append) = &request.rpc
            {
                match &call.reply {
                    _ if !append.entries.is_empty() => catch_ups += 1,
                    // A refused heartbeat is a step in the search for the last matching entry.
                    Some(reply) if !reply.is_positive => catch_ups += 1,
                    Some(_) => heartbeats += 1,
                    None => {}
                }
            }
        }

        catch_ups > heartbeats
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

    /// Holds back the elections that the scenario or the stage rules out.
    fn hold_elections(&self) {
        let select = |is_held: fn(&Self, &Host) -> bool| {
            self.world
                .hosts()
                .iter()
                .filter(|host| is_held(self, host))
                .map(Host::id)
                .collect()
        };
        self.cluster
            .hold_elections(select(Self::is_postponed), select(Self::is_barred));
    }

    /// Returns whether the election timer of `host` waits for the end of the script.
    fn is_postponed(&self, host: &Host) -> bool {
        if self.world.now() < self.plan.starts_at {
            return true;
        }
        // No other server could lead if this one missed its scripted election.
        if self.plan.stage.has_one_leader() && host.id() == ServerId(1) {
            return false;
        }
        self.steps_left > 0
            && self
                .plan
                .scenario
                .is_some_and(|scenario| scenario.is_scripted)
    }

    /// Returns whether an election of `host` could need the rules of a later stage.
    fn is_barred(&self, host: &Host) -> bool {
        if self.plan.stage.has_one_leader() {
            return host.id() != ServerId(1);
        }
        if self.plan.stage != Stage::Repair || !can_reach_newer_log(&self.world, host) {
            return false;
        }

        // Some designs refuse all candidates until their own election timer has fired.
        let goal = self.goal.as_ref();
        !goal.is_some_and(|goal| goal.is_election_overdue(&self.world))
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

/// Returns whether `host` could win a vote that only the election restriction would deny it.
fn can_reach_newer_log(world: &ScenarioWorld, host: &Host) -> bool {
    let last = |host: &Host| {
        let last = host.node().log().last();
        (last.term, last.index)
    };
    let can_reach = |other: &Host| {
        world
            .link(host.id(), other.id())
            .is_some_and(|link| !link.cut)
    };
    world
        .hosts()
        .iter()
        .any(|other| can_reach(other) && last(other) > last(host))
}
