//! Runs one trial up to its first failure, shrinks that failure, and replays it.

use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_sim::external::Recording;
use raftworks_sim::fuzz::shrink::{FailurePoint, Search};
use raftworks_sim::{EventKind, Host, Property, Role, Scenario, ServerId, Time, Violation, World};

use crate::api::{Call, Cluster, Rpc, Trigger};
use crate::check::{Failure, GoalChecker, GoalStatus, MAX_CALLS, Mistake, Problem, RuleChecker};
use crate::program::{Playback, Program, ProgramError, Transcript};
use crate::stage::Stage;
use crate::trial::{Plan, Trial};

/// The maximum size of all replies in one run.
const MAX_RUN_BYTES: usize = 16 << 20;
/// The number of calls, several times that of an ordinary run, at which duplicates may be excused.
const AMPLIFIED_CALLS: usize = 4_000;
/// The number of calls within [`BURST_US`] that counts as a flood. At this rate, a run would reach
/// [`MAX_CALLS`] in a tenth of the time that it has for its goal.
const BURST_CALLS: usize = 5_000;
const BURST_US: u64 = 100_000;
/// The number of calls after which shrinking stops. It is counted, not timed, so that every machine
/// gets the same result.
const SHRINK_BUDGET_CALLS: usize = 20_000;

/// The result of one run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// The run passed.
    Passed,
    /// The run ended early, because it needed a rule from a later stage or was unfair to a safe
    /// design.
    Inconclusive,
    /// The run failed.
    Failed(Failure),
}

/// A recorded trial, which plays without the learner's code.
#[derive(Clone, Debug)]
pub struct Replay {
    /// The trial.
    pub trial: Trial,
    /// The trial's plan.
    pub plan: Plan,
    /// The result.
    pub verdict: Verdict,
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
        let cluster = Cluster::new(Rc::new(Playback::new(transcript)), name, plan.stage, true);
        let outcome = Runner::run(&plan, cluster).map_err(|_| ReplayError)?;
        Ok(Replay {
            recording: Recording::from_world(&outcome.world).ok_or(ReplayError)?,
            trial,
            plan,
            verdict: outcome.verdict,
            calls: outcome.calls,
        })
    }

    /// Returns the failure, if the run has one.
    pub fn failure(&self) -> Option<&Failure> {
        match &self.verdict {
            Verdict::Failed(failure) => Some(failure),
            _ => None,
        }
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
    /// The result.
    pub verdict: Verdict,
    /// All calls, in order.
    pub calls: Vec<Call>,
    pub(crate) world: World,
}

impl Plan {
    /// Runs the plan once, without console output or shrinking.
    pub fn run(&self, program: &Rc<dyn Program>) -> Result<Outcome, ProgramError> {
        run(self, program, false)
    }
}

pub(crate) fn run(
    plan: &Plan,
    program: &Rc<dyn Program>,
    is_traced: bool,
) -> Result<Outcome, ProgramError> {
    let cluster = Cluster::new(Rc::clone(program), "", plan.stage, is_traced);
    Runner::run(plan, cluster)
}

/// Returns the smallest scenario found that fails like `plan`, if that fails and can be shrunk.
pub(crate) fn shrink(
    plan: &Plan,
    program: &Rc<dyn Program>,
) -> Result<Option<Arc<Scenario>>, ProgramError> {
    let first = run(plan, program, false)?;
    let target = match &first.verdict {
        Verdict::Failed(failure) if !failure.problem.is_limit() => failure,
        _ => return Ok(None),
    };
    // The shrinker chooses its passes by whether there is an implementation.
    let scenario = Scenario {
        implementation: first.world.scenario().implementation.clone(),
        ..plan.faults.clone()
    };
    let mut search = Search::new(Arc::new(scenario), failure_point(target));
    let (mut calls, mut error) = (0, None);
    while !search.is_done() && calls < SHRINK_BUDGET_CALLS && error.is_none() {
        let best = Arc::clone(search.best());
        search.try_next(&mut |candidate, _| {
            // Another seed alone would not make the run easier to read.
            let is_smaller = candidate.cluster.servers < best.cluster.servers;
            (candidate.seed == best.seed || is_smaller).then_some(())?;
            let plan = Plan::with_faults(plan.stage, Scenario::clone(candidate))?;
            let outcome = run(&plan, program, false)
                .map_err(|it| error = Some(it))
                .ok()?;
            calls += outcome.calls.len();
            match outcome.verdict {
                Verdict::Failed(it) if it.problem.is_like(&target.problem) => {
                    Some(failure_point(&it))
                }
                Verdict::Failed(it) if it.problem.is_limit() => {
                    calls = SHRINK_BUDGET_CALLS;
                    None
                }
                _ => None,
            }
        });
    }
    error.map_or(Ok(Some(Arc::clone(search.best()))), Err)
}

fn failure_point(failure: &Failure) -> FailurePoint {
    FailurePoint {
        event: failure.moment.saturating_sub(1),
        time: failure.time,
        detail: String::new(),
        missed: None,
        forced_unsafely: false,
        kind: None,
    }
}

struct Runner<'a> {
    plan: &'a Plan,
    cluster: Cluster,
    world: World,
    calls: Vec<Call>,
    rules: RuleChecker,
    /// The number of the scenario's steps that have not run yet.
    steps_left: usize,
    has_recovery: bool,
    goal: Option<GoalChecker>,
    has_elected: bool,
}

impl Runner<'_> {
    fn run(plan: &Plan, cluster: Cluster) -> Result<Outcome, ProgramError> {
        let scenario = Arc::new(Scenario {
            implementation: Some(cluster.implementation()),
            ..plan.to_scenario()
        });
        let mut runner = Runner {
            plan,
            cluster,
            steps_left: scenario.steps.len(),
            world: World::new(Arc::clone(&scenario), scenario.seed),
            calls: Vec::new(),
            rules: RuleChecker::new(plan),
            has_recovery: plan.recovery_at().is_some(),
            goal: None,
            has_elected: false,
        };
        runner.world.omit_packets();
        loop {
            if let Some(verdict) = runner.observe()? {
                let Runner { calls, world, .. } = runner;
                return Ok(Outcome {
                    verdict,
                    calls,
                    world,
                });
            }
            runner.hold_elections();
            let kind = runner.world.step().map(|event| &event.kind);
            runner.steps_left -= usize::from(matches!(kind, Some(EventKind::Acted { .. })));
        }
    }

    /// Inspects the cluster after an event. Returns the verdict if the run is over.
    fn observe(&mut self) -> Result<Option<Verdict>, ProgramError> {
        if let Some(error) = self.cluster.error() {
            return Err(error);
        }
        let first = self.calls.len();
        let (moment, time) = (self.world.events(), self.world.now());
        let calls = self.cluster.take_calls().into_iter();
        self.calls
            .extend(calls.map(|it| Call { moment, time, ..it }));
        if let Some(verdict) = (first..self.calls.len()).find_map(|it| self.check_call(it)) {
            return Ok(Some(verdict));
        }
        let last = (first..self.calls.len()).last();
        if let Some(violation) = self.world.violations().first() {
            // All servers start at moment 0, and one that keeps the initial state violates nothing.
            let has_changed = |it: &Call| it.after.as_ref() != Ok(&it.before);
            let call = match moment {
                0 => self.calls.iter().position(has_changed).or(last),
                _ => last,
            };
            return Ok(Some(self.verdict_for(violation, call)));
        }
        if let Some(error) = self.world.node_error() {
            return Err(ProgramError(error.message.clone()));
        }
        let earlier = self.calls.iter().nth_back(BURST_CALLS);
        let is_burst = earlier.is_some_and(|it| time.0 - it.time.0 < BURST_US);
        let is_busy = is_burst || (first..self.calls.len()).contains(&AMPLIFIED_CALLS);
        if is_busy && self.is_catch_up_amplified() {
            return Ok(Some(Verdict::Inconclusive));
        }
        if is_burst || self.calls.len() > MAX_CALLS || self.cluster.reply_bytes() > MAX_RUN_BYTES {
            return Ok(Some(self.fail(Problem::Flood, last, None)));
        }
        Ok(self.check_goal(last))
    }

    /// Returns whether the network duplicates messages, and most requests serve to catch up.
    ///
    /// A leader that answers each reply with the next step doubles its traffic with each duplicate
    /// until the follower has caught up. That is harmless on a real network, which rarely duplicates.
    fn is_catch_up_amplified(&self) -> bool {
        let catches_up = |call: &Call| match &call.trigger {
            Trigger::Request { request, .. } => match &request.rpc {
                Rpc::AppendEntries(it) => {
                    Some(!it.entries.is_empty() || !call.reply.as_ref()?.is_positive)
                }
                _ => None,
            },
            _ => None,
        };
        let requests = self.calls.iter().filter_map(catches_up);
        let (busy, idle): (Vec<bool>, Vec<bool>) = requests.partition(|&it| it);
        self.plan.faults.cluster.link.duplicate_ppm > 0 && busy.len() > idle.len()
    }

    fn fail(&self, problem: Problem, call: Option<usize>, line: Option<u32>) -> Verdict {
        Verdict::Failed(Failure {
            moment: self.world.events(),
            time: self.world.now(),
            call,
            line,
            problem,
        })
    }

    fn check_call(&mut self, position: usize) -> Option<Verdict> {
        let call = &self.calls[position];
        let after = match &call.after {
            Ok(after) => after,
            Err(it) => {
                return Some(self.fail(Problem::Error(it.clone()), Some(position), it.line()));
            }
        };
        if let Some(goal) = &mut self.goal {
            goal.on_call(call);
        }
        if let Err((mistake, line)) = self.rules.check(call, after) {
            // The loss of a committed entry is the more serious way to describe the same removal.
            let mut violations = self.world.violations().iter();
            let worse = violations.find(|it| it.property == Property::NoCommittedTruncation);
            let problem = match (mistake, worse) {
                (Mistake::StaleRead { .. }, _) if self.rules.has_broken_lease(call) => {
                    return Some(Verdict::Inconclusive);
                }
                (Mistake::AcknowledgedEntryRemoved(_), Some(it)) => Problem::Violation(it.clone()),
                _ => Problem::Mistake(mistake),
            };
            return Some(self.fail(problem, Some(position), line));
        }
        // A leader may step down by itself (CheckQuorum), and its successor needs log repair.
        let has_changed = (after.role == Role::Leader) != (call.before.role == Role::Leader);
        let is_replaced = has_changed && std::mem::replace(&mut self.has_elected, true);
        (is_replaced && self.plan.stage.has_one_leader() && !self.plan.is_steady())
            .then_some(Verdict::Inconclusive)
    }

    fn verdict_for(&self, violation: &Violation, position: Option<usize>) -> Verdict {
        let call = position.map(|position| &self.calls[position]);
        if call.is_some_and(|it| self.rules.is_vote_for_leader(it)) {
            return Verdict::Inconclusive;
        }
        let old_term_commit = call
            .filter(|_| violation.property == Property::CommitJustified)
            .and_then(|call| self.rules.old_term_commit(call, call.after.as_ref().ok()?));
        let needs_restriction =
            old_term_commit.is_some() || violation.property == Property::UpToDateVote;
        let problem = match old_term_commit {
            _ if needs_restriction && self.plan.stage < Stage::Restriction => {
                return Verdict::Inconclusive;
            }
            Some(index) => Problem::Mistake(Mistake::OldTermCommitted(index)),
            None if violation.property == Property::RunsOn => Problem::Flood,
            None => Problem::Violation(violation.clone()),
        };
        self.fail(problem, position, None)
    }

    fn check_goal(&mut self, call: Option<usize>) -> Option<Verdict> {
        if !self.has_recovery {
            let is_due = |time: Time| time <= self.plan.faults.until;
            return (!self.world.next_time().is_some_and(is_due)).then_some(Verdict::Passed);
        }
        if self.steps_left > 0 {
            return None;
        }
        let (plan, world) = (self.plan, &self.world);
        let goal = self
            .goal
            .get_or_insert_with(|| GoalChecker::new(plan, world));
        match goal.status(world) {
            GoalStatus::Pending => None,
            GoalStatus::Reached => Some(Verdict::Passed),
            GoalStatus::Excused => Some(Verdict::Inconclusive),
            GoalStatus::Failed(time, problem) => Some(Verdict::Failed(Failure {
                moment: world.events(),
                time,
                call: call.filter(|_| matches!(problem, Problem::Unstable { .. })),
                line: None,
                problem,
            })),
        }
    }

    /// Holds back the elections that the scenario or the stage rules out.
    fn hold_elections(&self) {
        let (plan, world) = (self.plan, &self.world);
        let is_scripted = plan.scenario.is_some_and(|it| it.is_scripted) && self.steps_left > 0;
        // Some designs refuse all candidates until their own election timer has fired.
        let is_overdue = || self.goal.iter().any(|it| it.is_election_overdue(world));
        let is_barred = |host: &Host| match plan.stage {
            Stage::Repair => can_reach_newer_log(world, host) && !is_overdue(),
            stage => stage.has_one_leader() && host.id() != ServerId(1),
        };
        let select = |is_held: &dyn Fn(&Host) -> bool| {
            let held = world.hosts().iter().filter(|it| is_held(it));
            held.map(Host::id).collect()
        };
        let is_postponed =
            |it: &Host| is_scripted && !(plan.stage.has_one_leader() && it.id() == ServerId(1));
        self.cluster
            .hold_elections(select(&is_postponed), select(&is_barred));
    }
}

/// Returns whether `host` could win a vote that only the election restriction would deny it.
fn can_reach_newer_log(world: &World, host: &Host) -> bool {
    let last = |host: &Host| {
        let last = host.node().log().last();
        (last.term, last.index)
    };
    let can_reach = |other: &Host| world.link(host.id(), other.id()).is_some_and(|it| !it.cut);
    let mut others = world.hosts().iter();
    others.any(|other| can_reach(other) && last(other) > last(host))
}
