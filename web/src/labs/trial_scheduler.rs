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

/// Returns the answer to the question that `inputs` ask, or else the progress toward it in percent.
/// Invalid inputs have neither.
#[hook]
pub(super) fn use_answer(
    inputs: &Inputs,
    asked: &Rc<Asked>,
) -> (Option<Rc<Answer>>, Option<usize>) {
    let render = use_force_update();
    let scheduler = use_memo((), |()| Scheduler::new(render));
    let question = (**asked).as_ref().ok();

    // Not an effect: this very render must not pair the new inputs with the old results.
    use_memo(inputs.clone(), |_| {
        let runner = match question {
            Some(question) => Runner::new(&question.series()),
            None => Runner::default(),
        };
        scheduler.start(runner);
    });

    let percent = scheduler.runner.borrow().percent_done();
    let is_done = percent == 100;
    let answer = use_memo((inputs.clone(), is_done), |_| {
        if !is_done {
            return None;
        }
        Some(Rc::new(
            question?.answer(&scheduler.runner.take().into_results()),
        ))
    });
    ((*answer).clone(), (!is_done).then_some(percent))
}

/// Hands the jobs of the current question to workers, and collects their results.
struct Scheduler {
    runner: RefCell<Runner>,
    /// The workers, each with the number of its job in `runner`.
    pool: RefCell<WorkerPool<TrialWorker, usize>>,
    /// Whether the remaining jobs run on the main thread, because a worker failed or did not start.
    has_failed: Cell<bool>,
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
        // Workers that are busy with the previous question are terminated. Idle ones are reused.
        let is_busy = self.runner.replace(runner).unfinished_job().is_some();
        if self.has_failed.take() || is_busy {
            self.next_job.cancel();
            self.pool.replace(new_pool());
        }
        self.dispatch();
    }

    /// Sends a job to each idle worker, until no job is left.
    fn dispatch(self: &Rc<Self>) {
        let mut pool = self.pool.borrow_mut();
        for slot in pool.idle_slots() {
            let Some((number, batch)) = self.runner.borrow_mut().next_job() else {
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
