//! Runs the trials of an experiment in Web Workers.
//!
//! Workers take a moment to start, and some browsers have none. Until one has responded, trials
//! run on the main thread, between frames.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use raftworks_labs::experiment::{BatchResults, Evaluation, MeasuringLab, Runner, TrialProgress};
use yew::prelude::*;

use super::trial_worker::TrialWorker;
use crate::platform::{TaskTimer, WorkerPool, cpu_cores, now_ms};

/// The limit on workers, each of which needs its own memory.
const MAX_WORKERS: usize = 8;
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
    /// `None` while the experiment is stopped. The runner keeps track of the batches.
    pool: RefCell<Option<WorkerPool<TrialWorker, ()>>>,
    /// The workers whose last response had results.
    responsive: RefCell<BTreeSet<usize>>,
    next_slice: TaskTimer,
    next_render: TaskTimer,
    render: UseForceUpdateHandle,
}

impl<L: MeasuringLab> Scheduler<L> {
    fn start(self: &Rc<Self>) {
        if self.pool.borrow().is_none() {
            // One CPU core is left for the page.
            let size = cpu_cores().saturating_sub(1).clamp(1, MAX_WORKERS);
            self.pool.replace(Some(WorkerPool::new(size)));
        }
        self.dispatch();
        self.schedule_slice();
    }

    fn stop(&self) {
        self.pool.take();
        self.responsive.take();
        self.next_slice.cancel();
    }

    /// Sends a batch to each idle worker, while there are any.
    fn dispatch(self: &Rc<Self>) {
        let Some(pool) = &mut *self.pool.borrow_mut() else {
            return;
        };
        for index in pool.idle_slots() {
            let Some(batch) = self.runner.borrow_mut().next_batch(usize::MAX) else {
                return;
            };
            if let Some(worker) = pool.assign(index, (), || self.start_worker(index)) {
                worker.send(&batch);
            }
        }
    }

    fn start_worker(self: &Rc<Self>, index: usize) -> Option<TrialWorker> {
        let weak = Rc::downgrade(self);
        TrialWorker::start(Callback::from(move |response| {
            if let Some(scheduler) = weak.upgrade() {
                scheduler.on_response(index, response);
            }
        }))
    }

    fn on_response(self: &Rc<Self>, index: usize, response: Option<BatchResults>) {
        // The slot of a failed worker stays busy, and the runner hands out its batch again.
        let Some(results) = response else {
            self.responsive.borrow_mut().remove(&index);
            return self.schedule_slice();
        };
        self.runner.borrow_mut().record(results);
        self.responsive.borrow_mut().insert(index);
        if let Some(pool) = &mut *self.pool.borrow_mut() {
            pool.finish(index);
        }
        self.dispatch();
        self.schedule_render();
    }

    /// Schedules a slice of work on the main thread, which runs if no worker is responsive by then.
    fn schedule_slice(self: &Rc<Self>) {
        let weak = Rc::downgrade(self);
        self.next_slice.schedule(0, move || {
            if let Some(scheduler) = weak
                .upgrade()
                .filter(|scheduler| scheduler.responsive.borrow().is_empty())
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
