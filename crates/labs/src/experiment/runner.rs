//! Schedules an experiment's simulation runs without blocking. The caller takes batches of runs,
//! executes them elsewhere (for example in Web Workers), and passes back the results, from which
//! the experiment's report is updated.

use std::rc::Rc;

use super::{BatchResults, Experiment, TrialBatch, TrialCache, TrialProgress};

/// The state of a running experiment. It performs no work itself, so that the caller decides
/// where and when trials run.
pub struct Runner<E: Experiment> {
    cache: TrialCache,
    latest: Rc<Evaluation<E>>,
    /// Whether trials have finished since `latest` was computed.
    is_stale: bool,
}

/// An experiment and its report at one point in time.
pub struct Evaluation<E: Experiment> {
    /// The experiment that was evaluated.
    pub experiment: Rc<E>,
    /// The result of [`Experiment::evaluate`].
    pub report: Option<E::Report>,
}

/// Compares by identity, because reports are large and a runner creates each evaluation once.
impl<E: Experiment> PartialEq for Evaluation<E> {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl<E: Experiment> Runner<E> {
    /// Starts an experiment with an empty cache.
    pub fn new(experiment: Rc<E>) -> Runner<E> {
        let mut cache = TrialCache::default();
        let report = experiment.evaluate(&mut cache);
        Runner {
            cache,
            latest: Rc::new(Evaluation { experiment, report }),
            is_stale: false,
        }
    }

    /// Returns the current experiment.
    pub fn experiment(&self) -> &Rc<E> {
        &self.latest.experiment
    }

    /// Switches to another experiment, which reuses the cached results.
    pub fn set_experiment(&mut self, experiment: Rc<E>) {
        self.cache.evict();
        self.evaluate(experiment);
    }

    /// Returns up to `max_size` trials to run, or `None` if the experiment has finished.
    ///
    /// Once all trials have been handed out, the unfinished ones are handed out again, because the
    /// worker that has them may have died.
    pub fn next_batch(&mut self, max_size: usize) -> Option<TrialBatch> {
        self.cache.next_batch(max_size).or_else(|| {
            self.cache.requeue_unfinished();
            self.cache.next_batch(max_size)
        })
    }

    /// Stores the results of a batch.
    pub fn record(&mut self, results: BatchResults) {
        self.is_stale = true;
        if self.cache.record(results) {
            // The experiment may need further series now.
            self.evaluate(Rc::clone(self.experiment()));
        }
    }

    /// Returns the progress of the series that the experiment has requested so far.
    pub fn progress(&self) -> TrialProgress {
        self.cache.progress()
    }

    /// Returns the current report.
    pub fn evaluation(&mut self) -> Rc<Evaluation<E>> {
        if E::USES_PARTIAL_SERIES && self.is_stale {
            self.evaluate(Rc::clone(self.experiment()));
        }
        Rc::clone(&self.latest)
    }

    /// Runs all remaining trials on this thread, and returns the final report.
    pub fn run_to_completion(&mut self) -> Rc<Evaluation<E>> {
        while let Some(batch) = self.next_batch(usize::MAX) {
            self.record(batch.run());
        }
        self.evaluation()
    }

    fn evaluate(&mut self, experiment: Rc<E>) {
        self.cache.clear_requests();
        let report = experiment.evaluate(&mut self.cache);
        self.latest = Rc::new(Evaluation { experiment, report });
        self.is_stale = false;
    }
}
