//! Runs the trials of a lab's question in Web Workers.
//!
//! If a worker fails, or the browser has none, the remaining trials run on the main thread.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_labs::experiment::{Runner, Trial};
use raftworks_labs::form::{Answer, Asked, Inputs};
use yew::prelude::*;

use super::trial_worker::TrialWorker;
use crate::platform::{TaskTimer, WorkerPool, cpu_cores};

/// The limit on workers, each of which needs its own memory.
const MAX_WORKERS: usize = 8;
/// The shortest interval between two renders of the progress.
const RENDER_INTERVAL_MS: u32 = 100;

/// A lab's progress toward its answer.
pub(super) enum Status {
    /// The inputs are invalid, so there is nothing to measure.
    Invalid,
    /// Trials are running. This is the share of their jobs that have finished, in percent.
    Measuring(usize),
    Answered(Rc<Answer>),
}

/// Runs the trials of `asked`, the question that `inputs` ask, and starts over when they change.
#[hook]
pub(super) fn use_answer(inputs: &Inputs, asked: &Rc<Asked>) -> Status {
    let render = use_force_update();
    let scheduler = use_memo((), |()| Scheduler::new(render));
    // The trials in `scheduler`, and then `cached_answer`, belong to `started_inputs`.
    let started_inputs = use_mut_ref(|| None::<Inputs>);
    let cached_answer = use_mut_ref(|| None::<Rc<Answer>>);
    let question = (**asked).as_ref().ok();

    // An effect would run only after this render had paired the new inputs with the old results.
    let has_new_inputs = started_inputs.borrow().as_ref() != Some(inputs);
    if has_new_inputs {
        started_inputs.replace(Some(inputs.clone()));
        cached_answer.replace(None);
        scheduler.start(match question {
            Some(question) => Runner::new(&question.series()),
            // There are no trials to run, but those of the previous question must stop.
            None => Runner::default(),
        });
    }

    let Some(question) = question else {
        return Status::Invalid;
    };
    if let Some(answer) = &*cached_answer.borrow() {
        return Status::Answered(Rc::clone(answer));
    }
    if scheduler.has_unfinished_jobs() {
        return Status::Measuring(scheduler.runner.borrow().percent_done());
    }

    let answer = Rc::new(question.answer(&scheduler.take_results()));
    cached_answer.replace(Some(Rc::clone(&answer)));
    Status::Answered(answer)
}

struct Scheduler {
    /// The jobs of the current question, until [`Scheduler::take_results`] removes them.
    runner: RefCell<Runner>,
    /// The workers, each with the number of its job in `runner`.
    pool: RefCell<WorkerPool<TrialWorker, usize>>,
    /// Whether the remaining jobs run on the main thread, because a worker failed or did not start.
    /// Responses of the other workers are then ignored.
    has_failed: Cell<bool>,
    /// Runs the next job on the main thread.
    next_job: TaskTimer,
    next_render: TaskTimer,
    render: UseForceUpdateHandle,
}

impl Scheduler {
    fn new(render: UseForceUpdateHandle) -> Scheduler {
        Scheduler {
            runner: RefCell::default(),
            pool: RefCell::new(new_pool()),
            has_failed: Cell::new(false),
            next_job: TaskTimer::default(),
            next_render: TaskTimer::default(),
            render,
        }
    }

    fn start(self: &Rc<Self>, runner: Runner) {
        // The pool is reused only if all its workers are idle and healthy. A busy one would report
        // a job of the previous question.
        let needs_new_pool = self.has_failed.get() || self.has_unfinished_jobs();
        self.runner.replace(runner);
        self.has_failed.set(false);

        if needs_new_pool {
            self.next_job.cancel();
            self.pool.replace(new_pool());
        }
        self.dispatch();
    }

    fn has_unfinished_jobs(&self) -> bool {
        self.runner.borrow().unfinished_job().is_some()
    }

    fn take_results(&self) -> Vec<Vec<Trial>> {
        self.runner.take().into_results()
    }

    fn dispatch(self: &Rc<Self>) {
        let mut pool = self.pool.borrow_mut();
        for slot in pool.idle_slots() {
            let job = self.runner.borrow_mut().next_job();
            let Some((number, batch)) = job else {
                return;
            };
            match pool.assign(slot, number, || self.start_worker(slot)) {
                Some(worker) => worker.send(&batch),
                None => return self.run_on_main_thread(),
            }
        }
    }

    fn start_worker(self: &Rc<Self>, slot: usize) -> Option<TrialWorker> {
        let weak = Rc::downgrade(self);
        TrialWorker::start(Callback::from(move |response| {
            if let Some(scheduler) = weak.upgrade() {
                scheduler.on_response(slot, response);
            }
        }))
    }

    fn on_response(self: &Rc<Self>, slot: usize, response: Option<Vec<Trial>>) {
        if self.has_failed.get() {
            return;
        }
        let Some(trials) = response else {
            return self.run_on_main_thread();
        };

        let job = self.pool.borrow_mut().finish(slot);
        if let Some(number) = job {
            self.record(number, trials);
        }
        self.dispatch();
    }

    /// Runs the remaining jobs, each in a task of its own so that the page can handle input.
    fn run_on_main_thread(self: &Rc<Self>) {
        self.has_failed.set(true);
        let weak = Rc::downgrade(self);
        self.next_job.schedule(0, move || {
            let Some(scheduler) = weak.upgrade() else {
                return;
            };
            let job = scheduler.runner.borrow().unfinished_job();
            if let Some((number, batch)) = job {
                scheduler.record(number, batch.run());
                scheduler.run_on_main_thread();
            }
        });
    }

    fn record(&self, number: usize, trials: Vec<Trial>) {
        self.runner.borrow_mut().record(number, trials);
        let render = self.render.clone();
        self.next_render
            .schedule(RENDER_INTERVAL_MS, move || render.force_update());
    }
}

fn new_pool() -> WorkerPool<TrialWorker, usize> {
    // One CPU core is left for the page.
    WorkerPool::new(cpu_cores().saturating_sub(1).clamp(1, MAX_WORKERS))
}
