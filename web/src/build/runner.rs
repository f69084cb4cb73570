//! Runs the tests of a stage on a pool of [workers](super::worker).

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use raftworks_stages::javascript::LoadError;
use raftworks_stages::{
    Job, JobResult, ProgramError, Progress, Report, SEEDS, ScenarioResult, Session, Stage, Trial,
};
use yew::Callback;

use super::bundles::Unavailable;
use super::worker::{Request, Worker, WorkerError};
use crate::platform::{self, Timeout, WorkerPool};

/// The limit on workers. Each holds its own simulator and engine. The page itself has little to do,
/// so they may use all CPU cores.
const MAX_WORKERS: usize = 4;
/// The delay before a failed download is retried.
const RETRY_DELAY_MS: u32 = 2_000;

thread_local! {
    /// The pool of the last run, whose workers start the next run faster than new ones.
    static SPARE_POOL: RefCell<Option<WorkerPool<Worker, Work>>> = const { RefCell::new(None) };
}

/// News from a [`TestRun`]. All events end the run, except for `Progress`, `Scenarios` and
/// `Unavailable(Disconnected)`.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum TestEvent {
    /// The run has advanced.
    Progress(Progress),
    /// The results of the scenarios so far. This precedes each of the other events.
    Scenarios(Vec<ScenarioResult>),
    /// The engine cannot be loaded. A failed download is retried until the run is dropped.
    Unavailable(Unavailable),
    /// The code cannot be compiled.
    LoadError(LoadError),
    /// The tests have finished.
    Report(Report),
}

/// A running test of a stage. Dropping it stops the test.
pub(crate) struct TestRun(Rc<Runner>);

impl TestRun {
    /// Tests `source`, starting with `last_failure`. `on_event` is first called after this returns.
    pub(crate) fn start(
        source: &str,
        stage: Stage,
        last_failure: Option<Trial>,
        on_event: Callback<TestEvent>,
    ) -> TestRun {
        let new_pool = || WorkerPool::new(platform::cpu_cores().clamp(1, MAX_WORKERS));
        let runner = Rc::new(Runner {
            source: source.to_owned(),
            on_event,
            state: RefCell::new(Some(State {
                session: Session::new(stage, SEEDS, last_failure),
                pool: SPARE_POOL.take().unwrap_or_else(new_pool),
                loaded: BTreeSet::new(),
            })),
        });

        let started = Rc::clone(&runner);
        platform::queue_microtask(move || started.update(|state| started.advance(state)));
        TestRun(runner)
    }
}

impl Drop for TestRun {
    fn drop(&mut self) {
        self.0.stop();
    }
}

struct Runner {
    source: String,
    on_event: Callback<TestEvent>,
    /// `None` once the run is over.
    state: RefCell<Option<State>>,
}

struct State {
    session: Session,
    pool: WorkerPool<Worker, Work>,
    /// The slots whose current worker has been sent this run's code. A worker from the spare pool
    /// has not. [`State::terminate`] removes a slot from this set together with its worker.
    loaded: BTreeSet<usize>,
}

/// The reason why a slot is not idle. The end of the run drops it, and the slot's worker with it.
enum Work {
    /// The worker is loading the code, ahead of its first job.
    Load,
    Test(Job),
    /// The slot has no worker, because that could not be loaded. The timer sends `job` to a new
    /// one.
    Retry {
        job: Job,
        _timer: Timeout,
    },
    /// [`Work::Load`] has failed. The run continues with the other slots.
    Retired,
}

impl Runner {
    /// Changes the state of a run that is not over, and then emits the event that `change` returns.
    fn update(&self, change: impl FnOnce(&mut State) -> TestEvent) {
        // The borrow must end before `stop`, and before a listener can drop the run.
        let (event, scenarios) = match self.state.borrow_mut().as_mut() {
            Some(state) => (change(state), state.session.scenarios()),
            None => return,
        };

        if event.is_last() {
            self.stop();
        }
        self.on_event.emit(TestEvent::Scenarios(scenarios));
        self.on_event.emit(event);
    }

    /// Terminates the busy workers, and keeps the others for the next run.
    fn stop(&self) {
        if let Some(State { mut pool, .. }) = self.state.take() {
            pool.abandon_jobs();
            SPARE_POOL.set(Some(pool));
        }
    }

    fn advance(self: &Rc<Self>, state: &mut State) -> TestEvent {
        if let Some(report) = state.session.report() {
            return TestEvent::Report(report.clone());
        }

        let progress = state.session.progress();
        // Many runs end with their first trial, and need only one worker.
        let needs_all_workers = matches!(progress, Progress::Testing { done: 1.., .. });

        for index in state.pool.idle_slots() {
            // An idle slot other than the first loads the code before it gets a job, so that a
            // worker that starts slowly, or not at all, does not hold up the run.
            if index > 0 && !state.loaded.contains(&index) {
                if needs_all_workers {
                    self.send_code(state, index);
                }
                continue;
            }

            let Some(job) = state.session.next_job() else {
                continue;
            };
            if let Err(reason) = self.send_job(state, index, job) {
                return TestEvent::Unavailable(reason);
            }
        }
        TestEvent::Progress(progress)
    }

    fn send_code(self: &Rc<Self>, state: &mut State, index: usize) {
        let Some(worker) = state.pool.assign(index, Work::Load, Worker::start) else {
            return state.retire(index);
        };
        state.loaded.insert(index);

        let runner = Rc::downgrade(self);
        worker.send(&Request::Load(self.source.clone()), move |response| {
            if let Some(runner) = runner.upgrade() {
                match response {
                    Ok(()) => runner.on_loaded(index),
                    Err(_) => runner.on_load_failed(index),
                }
            }
        });
    }

    fn on_loaded(self: &Rc<Self>, index: usize) {
        self.update(|state| {
            state.pool.finish(index);
            self.advance(state)
        });
    }

    /// Emits no event, because the run can finish without this slot.
    fn on_load_failed(&self, index: usize) {
        if let Some(state) = self.state.borrow_mut().as_mut() {
            state.retire(index);
        }
    }

    /// Sends `job` to the slot's worker, together with the code if the worker must load it first.
    fn send_job(
        self: &Rc<Self>,
        state: &mut State,
        index: usize,
        job: Job,
    ) -> Result<(), Unavailable> {
        let worker = state
            .pool
            .assign(index, Work::Test(job.clone()), Worker::start)
            .ok_or(Unavailable::Unsupported)?;

        let is_first_job = state.loaded.insert(index);
        let source = (is_first_job || job.needs_fresh_program()).then(|| self.source.clone());

        let runner = Rc::downgrade(self);
        worker.send(&Request::Test { source, job }, move |response| {
            if let Some(runner) = runner.upgrade() {
                runner.update(|state| runner.on_response(state, index, response));
            }
        });
        Ok(())
    }

    fn on_response(
        self: &Rc<Self>,
        state: &mut State,
        index: usize,
        response: Result<JobResult, WorkerError>,
    ) -> TestEvent {
        // A worker can also crash between two jobs, so there may be none.
        let job = match state.pool.finish(index) {
            Some(Work::Test(job)) => Some(job),
            Some(Work::Load | Work::Retry { .. } | Work::Retired) | None => None,
        };

        match response {
            Ok(result) => {
                if job.is_some() {
                    state.session.finish_job(result);
                }
            }
            // The code is at fault, so the worker is kept for the next run.
            Err(WorkerError::Load(error)) => return TestEvent::LoadError(error),
            Err(WorkerError::Unavailable(reason)) => {
                state.terminate(index);
                if let Some(job) = job {
                    self.retry_later(state, index, job);
                }
                return TestEvent::Unavailable(reason);
            }
            Err(WorkerError::Unresponsive) => {
                state.terminate(index);
                state.fail_job(job, ProgramError::Unresponsive);
            }
            Err(WorkerError::Crashed) => {
                state.terminate(index);
                state.fail_job(job, ProgramError::Failed("the worker crashed".to_owned()));
            }
        }
        self.advance(state)
    }

    fn retry_later(self: &Rc<Self>, state: &mut State, index: usize, job: Job) {
        let runner = Rc::downgrade(self);
        let timer = Timeout::new(RETRY_DELAY_MS, move || {
            if let Some(runner) = runner.upgrade() {
                runner.update(|state| runner.retry(state, index));
            }
        });
        state.reserve(index, Work::Retry { job, _timer: timer });
    }

    fn retry(self: &Rc<Self>, state: &mut State, index: usize) -> TestEvent {
        let sent = match state.pool.finish(index) {
            Some(Work::Retry { job, .. }) => self.send_job(state, index, job),
            _ => unreachable!("the timer belongs to the slot's `Work::Retry`"),
        };

        match sent {
            // Only the new worker's response can show that the connection is back.
            Ok(()) => TestEvent::Unavailable(Unavailable::Disconnected),
            Err(reason) => TestEvent::Unavailable(reason),
        }
    }
}

impl State {
    fn terminate(&mut self, index: usize) {
        self.pool.terminate(index);
        self.loaded.remove(&index);
    }

    /// Occupies an idle slot without starting a worker.
    fn reserve(&mut self, index: usize, work: Work) {
        self.pool.assign(index, work, || None);
    }

    /// Takes a slot whose [`Work::Load`] has failed out of this run.
    fn retire(&mut self, index: usize) {
        // A crash after a successful load is reported the same way, but finds the slot idle.
        let work = self.pool.finish(index);
        if work.is_some() {
            self.reserve(index, Work::Retired);
        }
    }

    /// The session decides whether the error counts, because an earlier trial may yet fail.
    fn fail_job(&mut self, job: Option<Job>, error: ProgramError) {
        if let Some(job) = job {
            self.session.finish_job(job.fail(error));
        }
    }
}

impl TestEvent {
    /// Returns whether the event ends the run.
    pub(crate) fn is_last(&self) -> bool {
        !matches!(
            self,
            TestEvent::Progress(_)
                | TestEvent::Scenarios(_)
                | TestEvent::Unavailable(Unavailable::Disconnected)
        )
    }
}
