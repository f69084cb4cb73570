//! Runs the trials of an experiment in Web Workers.
//!
//! Workers take a moment to start, and some browsers have none. Until one has responded, trials
//! run on the main thread, between frames.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use raftworks_labs::experiment::{BatchResults, Evaluation, MeasuringLab, Runner, TrialProgress};
use yew::prelude::*;

use crate::platform::{TaskTimer, WorkerPool, now_ms};

/// The time for which the main thread runs trials before it yields.
const SLICE_MS: f64 = 10.0;
/// The shortest interval between two renders of the progress.
const RENDER_INTERVAL_MS: u32 = 50;

/// Runs an experiment unless `is_stopped`, and re-renders the component as results arrive.
/// Results stay cached for as long as the component is mounted.
#[hook]
pub(super) fn use_experiment<L>(lab: &Rc<L>, is_stopped: bool) -> (Rc<Evaluation<L>>, TrialProgress)
where
    L: MeasuringLab,
{
    let render = use_force_update();
    let scheduler = use_memo((), |()| Scheduler {
        runner: RefCell::new(Runner::new(Rc::clone(lab))),
        pool: RefCell::default(),
        responsive: RefCell::default(),
        idle: RefCell::default(),
        next_slice: TaskTimer::default(),
        next_render: TaskTimer::default(),
        render,
    });
    {
        let scheduler = Rc::clone(&scheduler);
        use_effect_with((Rc::clone(lab), is_stopped), move |(_, is_stopped)| {
            if *is_stopped {
                scheduler.stop();
            } else {
                scheduler.start();
            }
        });
    }
    let mut runner = scheduler.runner.borrow_mut();
    if runner.experiment() != lab {
        runner.set_experiment(Rc::clone(lab));
    }
    (runner.evaluation(), runner.progress())
}

struct Scheduler<L: MeasuringLab> {
    runner: RefCell<Runner<L>>,
    /// `None` while the experiment is stopped.
    pool: RefCell<Option<WorkerPool>>,
    /// The workers whose last response had results.
    responsive: RefCell<BTreeSet<usize>>,
    /// The workers that are waiting for a batch.
    idle: RefCell<BTreeSet<usize>>,
    next_slice: TaskTimer,
    next_render: TaskTimer,
    render: UseForceUpdateHandle,
}

impl<L: MeasuringLab> Scheduler<L> {
    fn start(self: &Rc<Self>) {
        if self.pool.borrow().is_none() {
            let weak = Rc::downgrade(self);
            let pool = WorkerPool::start(&Callback::from(move |(worker, response)| {
                if let Some(scheduler) = weak.upgrade() {
                    scheduler.on_response(worker, response);
                }
            }));
            self.idle.replace((0..pool.size()).collect());
            self.pool.replace(Some(pool));
        }
        for worker in self.idle.take() {
            self.dispatch(worker);
        }
        self.schedule_slice();
    }

    fn stop(&self) {
        self.pool.take();
        self.responsive.take();
        self.idle.take();
        self.next_slice.cancel();
    }

    /// Sends the next batch to a worker, or marks it as idle.
    fn dispatch(&self, worker: usize) {
        let batch = self.runner.borrow_mut().next_batch(usize::MAX);
        if let (Some(batch), Some(pool)) = (batch, &*self.pool.borrow()) {
            pool.send(worker, &batch);
        } else {
            self.idle.borrow_mut().insert(worker);
        }
    }

    fn on_response(self: &Rc<Self>, worker: usize, response: Option<BatchResults>) {
        if let Some(results) = response {
            self.runner.borrow_mut().record(results);
            self.responsive.borrow_mut().insert(worker);
            self.dispatch(worker);
            self.schedule_render();
        } else {
            self.responsive.borrow_mut().remove(&worker);
            self.schedule_slice();
        }
    }

    /// Schedules a slice of work on the main thread, which runs if no worker is responsive by then.
    fn schedule_slice(self: &Rc<Self>) {
        let weak = Rc::downgrade(self);
        self.next_slice.schedule(0, move || {
            if let Some(scheduler) = weak
                .upgrade()
                .filter(|it| it.responsive.borrow().is_empty())
            {
                let has_more = scheduler.run_slice();
                scheduler.schedule_render();
                if has_more {
                    scheduler.schedule_slice();
                }
            }
        });
    }

    /// Runs trials for [`SLICE_MS`], and returns whether more may remain.
    fn run_slice(&self) -> bool {
        let (mut runner, start_ms) = (self.runner.borrow_mut(), now_ms());
        while now_ms() - start_ms < SLICE_MS {
            let Some(batch) = runner.next_batch(1) else {
                return false;
            };
            runner.record(batch.run());
        }
        true
    }

    fn schedule_render(&self) {
        let render = self.render.clone();
        self.next_render
            .schedule(RENDER_INTERVAL_MS, move || render.force_update());
    }
}
