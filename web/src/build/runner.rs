//! Runs the tests of a stage on a pool of [workers](super::worker).

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_stages::javascript::LoadError;
use raftworks_stages::{
    Job, JobResult, ProgramError, Progress, Report, SEEDS, Session, Stage, Trial,
};
use yew::Callback;

use super::bundles::Unavailable;
use super::worker::{Request, Worker, WorkerError};
use crate::platform::{self, Timeout};

/// The limit on workers. Each holds its own simulator and engine.
const MAX_WORKERS: usize = 4;
/// The delay before a failed download is retried.
const RETRY_DELAY_MS: u32 = 2_000;
/// The error of a job whose worker was terminated by its watchdog.
const UNRESPONSIVE: &str = "the worker stopped responding";

thread_local! {
    /// Workers of earlier runs, which start the next run faster than new ones.
    static IDLE_WORKERS: RefCell<Vec<Worker>> = const { RefCell::new(Vec::new()) };
}

/// News from a [`TestRun`]. All events end the run, except for `Progress` and
/// `Unavailable(Disconnected)`.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum TestEvent {
    /// The run has advanced.
    Progress(Progress),
    /// The engine cannot be loaded. A failed download is retried until the run is dropped.
    Unavailable(Unavailable),
    /// The code cannot be compiled.
    LoadError(LoadError),
    /// A handler was terminated after about ten seconds.
    Unresponsive,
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
        let runner = Rc::new(Runner {
            source: source.to_owned(),
            on_event,
            state: RefCell::new(Some(State {
                session: Session::new(stage, SEEDS, last_failure),
                slots: vec![Slot::default()],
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
    /// There is only one until a trial has passed, because many runs end with the first.
    slots: Vec<Slot>,
}

/// The place of one worker in the pool.
#[derive(Default)]
struct Slot {
    /// The worker, which has loaded this run's code or is doing so.
    worker: Option<Worker>,
    job: Option<Job>,
    /// Whether an additional worker has yet to load the code. It gets no job until then, so a worker
    /// that starts slowly, or not at all, does not hold up the run.
    is_loading: bool,
    retry: Option<Timeout>,
}

impl Runner {
    /// Changes the state of a run that is not over, and then emits the event that `change` returns.
    fn update(&self, change: impl FnOnce(&mut State) -> TestEvent) {
        let Some(event) = self.state.borrow_mut().as_mut().map(change) else {
            return;
        };
        if event.is_last() {
            self.stop();
        }
        self.on_event.emit(event);
    }

    /// Terminates the busy workers, and keeps the others for the next run.
    fn stop(&self) {
        let slots = self.state.take().into_iter().flat_map(|it| it.slots);
        let idle = slots.filter(Slot::is_idle).filter_map(|it| it.worker);
        IDLE_WORKERS.with_borrow_mut(|workers| workers.extend(idle.rev()));
    }

    /// Gives every idle slot a job, or returns the report.
    fn advance(self: &Rc<Self>, state: &mut State) -> TestEvent {
        match state.session.report() {
            Some(Report::Error(error)) if error.0 == UNRESPONSIVE => {
                return TestEvent::Unresponsive;
            }
            Some(report) => return TestEvent::Report(report.clone()),
            None => {}
        }
        let progress = state.session.progress();
        if matches!(progress, Progress::Testing { done: 1.., .. }) {
            for index in state.slots.len()..pool_size() {
                state.slots.push(self.add_worker(index));
            }
        }
        let slots = state.slots.iter_mut().enumerate();
        for (index, slot) in slots.filter(|(_, slot)| slot.is_idle()) {
            slot.job = state.session.next_job();
            if let Err(reason) = self.send_job(index, slot) {
                return TestEvent::Unavailable(reason);
            }
        }
        TestEvent::Progress(progress)
    }

    /// Returns a slot whose worker is loading the code.
    fn add_worker(self: &Rc<Self>, index: usize) -> Slot {
        let worker = spare_worker().ok();
        if let Some(worker) = &worker {
            let runner = Rc::downgrade(self);
            worker.send(&Request::Load(self.source.clone()), move |response| {
                if let (Some(runner), Ok(())) = (runner.upgrade(), response) {
                    runner.update(|state| {
                        state.slots[index].is_loading = false;
                        runner.advance(state)
                    });
                }
            });
        }
        Slot {
            worker,
            is_loading: true,
            ..Slot::default()
        }
    }

    /// Sends the slot's job, if it has one, to its worker. Starts a worker if needed.
    fn send_job(self: &Rc<Self>, index: usize, slot: &mut Slot) -> Result<(), Unavailable> {
        let Some(job) = slot.job.clone() else {
            return Ok(());
        };
        let needs_source = slot.worker.is_none() || job.needs_fresh_program();
        let source = needs_source.then(|| self.source.clone());
        let worker = slot.worker.take().map_or_else(spare_worker, Ok)?;
        let worker = slot.worker.insert(worker);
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
        let slot = &mut state.slots[index];
        let result = match response {
            Ok(result) => slot.job.take().map(|_| result),
            Err(WorkerError::Load(error)) => {
                slot.job = None;
                return TestEvent::LoadError(error);
            }
            Err(WorkerError::Unavailable(reason)) => {
                slot.worker = None;
                slot.retry = Some(self.retry_later(index));
                return TestEvent::Unavailable(reason);
            }
            // The session decides whether these count, because an earlier trial may yet fail.
            Err(WorkerError::Unresponsive) => slot.fail(UNRESPONSIVE),
            Err(WorkerError::Crashed) => slot.fail("the worker crashed"),
        };
        if let Some(result) = result {
            state.session.finish_job(result);
        }
        self.advance(state)
    }

    fn retry_later(self: &Rc<Self>, index: usize) -> Timeout {
        let runner = Rc::clone(self);
        Timeout::new(RETRY_DELAY_MS, move || {
            runner.update(|state| {
                let sent = runner.send_job(index, &mut state.slots[index]);
                TestEvent::Unavailable(sent.err().unwrap_or(Unavailable::Disconnected))
            });
        })
    }
}

impl Slot {
    fn is_idle(&self) -> bool {
        self.job.is_none() && !self.is_loading
    }

    /// Discards the worker, and returns the result of its job.
    fn fail(&mut self, message: &str) -> Option<JobResult> {
        self.worker = None;
        Some(self.job.take()?.fail(ProgramError(message.to_owned())))
    }
}

impl TestEvent {
    /// Returns whether the event ends the run.
    pub(crate) fn is_last(&self) -> bool {
        !matches!(
            self,
            TestEvent::Progress(_) | TestEvent::Unavailable(Unavailable::Disconnected)
        )
    }
}

/// Returns a worker of an earlier run, or else a new one.
fn spare_worker() -> Result<Worker, Unavailable> {
    let idle = IDLE_WORKERS.with_borrow_mut(Vec::pop);
    idle.map_or_else(Worker::start, Ok)
}

/// Returns the number of CPU cores, up to [`MAX_WORKERS`]. The page itself has little to do.
fn pool_size() -> usize {
    let cores = platform::window().map_or(1.0, |it| it.navigator().hardware_concurrency());
    (cores as usize).clamp(1, MAX_WORKERS)
}
