//! Checks that the report of a session does not depend on how its jobs are scheduled.

use std::ops::Range;
use std::rc::Rc;

use raftworks_stages::program::Invocation;
use raftworks_stages::trial::Origin;
use raftworks_stages::{
    Counterexample, Job, Program, ProgramError, Progress, Report, Session, Stage, Trial,
};

use crate::common::{load, test, trials};
use crate::variants::{named, resigning_leader};

const STAGE: Stage = Stage::Election;
const SEED_COUNT: u32 = 12;
const SEEDS: Range<u32> = 1..SEED_COUNT + 1;

fn take_jobs(session: &mut Session) -> Vec<Job> {
    std::iter::from_fn(|| session.next_job()).collect()
}

/// Hands out all available jobs, and finishes the last one first.
fn run_backward(mut session: Session, source: &str) -> Report {
    let program = load(source);
    while session.report().is_none() {
        for job in take_jobs(&mut session).into_iter().rev() {
            session.finish_job(job.perform(&program));
        }
    }
    session.report().unwrap().clone()
}

/// Returns a file that only seeds catch, and its failure.
fn seed_failure() -> (String, Counterexample) {
    let source = named("votes-in-a-counter").source;
    let Report::Failed(failure) = test(STAGE, SEED_COUNT, &source) else {
        panic!("the bug is not caught");
    };
    assert!(failure.trial.shrunk.is_some());
    (source, failure)
}

#[test]
fn the_order_of_results_does_not_change_the_report() {
    for source in [STAGE.solution(), STAGE.starting_file(), &seed_failure().0] {
        let backward = run_backward(Session::new(STAGE, SEEDS, None), source);
        assert_eq!(backward, test(STAGE, SEED_COUNT, source));
    }
}

#[test]
fn the_order_of_results_does_not_change_the_replacements() {
    let source = resigning_leader();
    let backward = run_backward(Session::new(Stage::Commit, SEEDS, None), &source);
    assert_eq!(backward, test(Stage::Commit, SEED_COUNT, &source));

    let (Report::Passed(totals) | Report::Inconclusive(totals)) = backward else {
        panic!("{backward:?}");
    };
    assert!(totals.replaced > 0);
}

#[test]
fn a_failure_stops_new_jobs_but_waits_for_earlier_trials() {
    let mut session = Session::new(STAGE, SEEDS, None);
    let [first, second] = [(); 2].map(|()| session.next_job().unwrap());
    let (earlier, later) = (first.trial().clone(), second.trial().clone());

    session.finish_job(second.perform(&load(STAGE.starting_file())));
    assert_eq!(session.next_job(), None);
    let progress = session.progress();
    assert!(
        matches!(progress, Progress::Testing { origin, done: 0, .. } if origin == earlier.origin)
    );

    session.finish_job(first.perform(&load(STAGE.solution())));
    assert_eq!(session.progress(), Progress::Shrinking);
    assert_eq!(session.next_job().unwrap().trial(), &later);
}

#[test]
fn a_late_error_does_not_replace_an_earlier_failure() {
    let source = STAGE.starting_file();
    let mut session = Session::new(STAGE, 0..0, None);
    let mut jobs = take_jobs(&mut session).into_iter();
    session.finish_job(jobs.next().unwrap().perform(&load(source)));
    for job in jobs {
        session.finish_job(job.fail(ProgramError::Failed("stopped".to_owned())));
    }

    assert_eq!(run_backward(session, source), test(STAGE, 0, source));
}

/// A program that stops working at the first call of a handler.
struct StopsAt {
    handler: &'static str,
    program: Rc<dyn Program>,
}

impl Program for StopsAt {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        if invocation.handler == self.handler {
            return Err(ProgramError::Failed("stopped".to_owned()));
        }
        self.program.call(invocation)
    }

    fn drop_node(&self, node: u64) {
        self.program.drop_node(node);
    }
}

#[test]
fn the_first_aborted_run_is_kept_up_to_its_last_call() {
    for handler in ["onStart", "onRequestVote"] {
        let program: Rc<dyn Program> = Rc::new(StopsAt {
            handler,
            program: load(STAGE.solution()),
        });
        let mut session = Session::new(STAGE, 0..0, None);
        for job in take_jobs(&mut session).into_iter().rev() {
            session.finish_job(job.perform(&program));
        }

        assert!(matches!(session.report(), Some(Report::Error(_))));
        let replay = session.aborted_run("raft.py").unwrap();
        assert_eq!(replay.trial, trials(STAGE, 0).next().unwrap());
        let call = &replay.calls[replay.failure.unwrap().call.unwrap()];
        assert_eq!(call.trigger.handler(), handler);
    }
}

#[test]
fn the_last_failure_is_tried_first() {
    let (source, failure) = seed_failure();
    let session = || Session::new(STAGE, 0..0, Some(failure.trial.clone()));
    assert_eq!(session().next_job().unwrap().trial(), &failure.trial);

    let report = run_backward(session(), &source);
    assert!(
        matches!(report, Report::Failed(repeated) if repeated.trial.origin == failure.trial.origin)
    );

    // Once it is fixed, it does not count toward the totals or the digest.
    let fixed = STAGE.solution();
    assert_eq!(run_backward(session(), fixed), test(STAGE, 0, fixed));
}

#[test]
fn a_last_failure_of_another_stage_or_without_a_plan_is_ignored() {
    for (stage, shrunk) in [(Stage::Commit, None), (STAGE, Some("crash".to_owned()))] {
        let last_failure = Trial {
            stage,
            origin: Origin::Seed(3),
            shrunk,
        };
        let mut session = Session::new(STAGE, 0..0, Some(last_failure));

        let taken = take_jobs(&mut session)
            .into_iter()
            .map(|job| job.trial().clone());
        assert!(taken.eq(trials(STAGE, 0)));
    }
}

#[test]
fn a_failure_that_a_fresh_program_does_not_repeat_is_reported_as_such() {
    let mut sources = [STAGE.starting_file(), STAGE.solution()].into_iter();
    let report = Session::new(STAGE, 0..0, None).run(|_| Ok(load(sources.next().unwrap())));
    let first = trials(STAGE, 0).next().unwrap();
    assert_eq!(report, Report::NotRepeatable(first));
}

#[test]
fn the_scenarios_are_listed_up_to_the_first_failure() {
    use raftworks_stages::Verdict::{Failed, Passed};

    let mut session = Session::new(Stage::Election, SEEDS, None);
    let program = load(&crate::variants::named("vote-not-cleared").source);
    while let Some(job) = session.next_job() {
        session.finish_job(job.perform(&program));
    }

    let scenarios = session.scenarios();
    let verdicts: Vec<_> = scenarios.iter().map(|scenario| scenario.verdict).collect();
    assert_eq!(verdicts, [Some(Passed), Some(Failed), None, None, None]);
}
