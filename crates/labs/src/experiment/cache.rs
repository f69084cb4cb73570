//! Caches the results of an experiment's trials (simulation runs with one seed each), and queues
//! the trials that have been requested but have no result yet.

use std::sync::Arc;

use super::{BatchResults, Series, SeriesResults, TrialBatch, TrialSource};

/// The number of series that [`TrialCache::evict`] keeps.
const MAX_SERIES: usize = 200;

/// The results of all series so far, and the trials that are missing from the requested ones.
#[derive(Default)]
pub struct TrialCache {
    /// The cached series, ordered by ID.
    entries: Vec<CachedSeries>,
    /// Indexes into `entries`, in the order in which they were requested and will be run.
    requested: Vec<usize>,
    next_id: u64,
}

/// The progress of the requested series.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct TrialProgress {
    /// The number of finished trials.
    pub finished: u64,
    /// The total number of trials.
    pub total: u64,
}

impl TrialProgress {
    /// Returns the number of trials that have not finished.
    pub fn remaining(self) -> u64 {
        self.total - self.finished
    }
}

struct CachedSeries {
    id: u64,
    series: Series,
    results: SeriesResults,
    /// All lower seeds have finished or have been handed out in a batch.
    next_seed: u64,
}

impl TrialCache {
    /// Queues the missing trials of a series, and returns the results that are known.
    pub fn request(&mut self, series: &Series) -> SeriesResults {
        let cached = self
            .entries
            .iter()
            .position(|entry| entry.series == *series);
        let index = cached.unwrap_or_else(|| self.insert(series));
        if !self.requested.contains(&index) {
            self.requested.push(index);
        }
        self.entries[index].results.clone()
    }

    /// Empties the queue. Results are kept.
    pub fn clear_requests(&mut self) {
        self.requested.clear();
    }

    /// Empties the queue, and drops the oldest series if there are too many.
    pub fn evict(&mut self) {
        self.clear_requests();
        let excess = self.entries.len().saturating_sub(MAX_SERIES);
        self.entries.drain(..excess);
    }

    /// Takes up to `max_size` trials from the queue.
    pub fn next_batch(&mut self, max_size: usize) -> Option<TrialBatch> {
        let mut requested = self.requested.iter();
        requested.find_map(|&index| self.entries[index].next_batch(max_size))
    }

    /// Requeues the trials that were handed out but have not finished.
    pub fn requeue_unfinished(&mut self) {
        for entry in &mut self.entries {
            entry.next_seed = entry.series.seeds.start;
        }
    }

    /// Stores results, and returns whether they complete their series. Results that belong to no
    /// cached series are ignored.
    pub fn record(&mut self, batch: BatchResults) -> bool {
        let found = self
            .entries
            .binary_search_by_key(&batch.series_id, |entry| entry.id);
        let Ok(index) = found else {
            return false;
        };
        let CachedSeries {
            series, results, ..
        } = &mut self.entries[index];
        if results.is_complete() {
            return false;
        }
        let trials = batch.trials.into_iter();
        Arc::make_mut(&mut results.by_seed)
            .extend(trials.filter(|(seed, _)| series.seeds.contains(seed)));
        results.is_complete()
    }

    /// Returns the progress of the requested series.
    pub fn progress(&self) -> TrialProgress {
        let mut progress = TrialProgress::default();
        for &index in &self.requested {
            let results = &self.entries[index].results;
            progress.finished += results.by_seed.len() as u64;
            progress.total = progress.total.saturating_add(results.trial_count);
        }
        progress
    }

    fn insert(&mut self, series: &Series) -> usize {
        self.entries.push(CachedSeries {
            id: self.next_id,
            series: series.clone(),
            results: SeriesResults {
                by_seed: Arc::default(),
                trial_count: series.trial_count(),
            },
            next_seed: series.seeds.start,
        });
        self.next_id += 1;
        self.entries.len() - 1
    }
}

impl TrialSource for TrialCache {
    fn results(&mut self, series: &[Series]) -> Vec<SeriesResults> {
        series.iter().map(|series| self.request(series)).collect()
    }
}

impl CachedSeries {
    fn next_batch(&mut self, max_size: usize) -> Option<TrialBatch> {
        if self.results.is_complete() {
            return None;
        }
        let is_missing = |seed: &u64| !self.results.by_seed.contains_key(seed);
        let start = (self.next_seed..self.series.seeds.end).find(is_missing)?;
        let candidates = start..self.series.seeds.end;
        let max_size = max_size.clamp(1, self.series.probe.max_batch_size());
        let size = candidates.take(max_size).take_while(is_missing).count();
        self.next_seed = start + size as u64;
        Some(TrialBatch {
            series_id: self.id,
            trials: Series {
                seeds: start..self.next_seed,
                ..self.series.clone()
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use super::*;
    use crate::experiment::Probe;

    fn series(seeds: Range<u64>) -> Series {
        Series {
            scenario: Arc::default(),
            probe: Probe::CriticalPath,
            seeds,
        }
    }

    fn empty_results(batch: &TrialBatch) -> BatchResults {
        let trials = batch.trials.seeds.clone().map(|seed| (seed, Vec::new()));
        BatchResults {
            series_id: batch.series_id,
            trials: trials.collect(),
        }
    }

    #[test]
    fn only_unfinished_trials_are_requeued() {
        let mut cache = TrialCache::default();
        cache.request(&series(10..16));
        let [lost, second, third] = [(); 3].map(|()| cache.next_batch(2).unwrap());
        assert_eq!(cache.next_batch(2), None);
        assert!(!cache.record(empty_results(&third)));
        assert!(!cache.record(empty_results(&second)));
        cache.requeue_unfinished();
        assert_eq!(cache.next_batch(5).as_ref(), Some(&lost));
        assert!(cache.record(empty_results(&lost)));
        assert_eq!(cache.progress().remaining(), 0);
    }

    #[test]
    fn results_for_unknown_series_or_seeds_are_ignored() {
        let mut cache = TrialCache::default();
        cache.request(&series(0..1));
        for (series_id, seed) in [(7, 0), (0, 1), (0, u64::MAX)] {
            let trials = vec![(seed, vec![1.0])];
            assert!(!cache.record(BatchResults { series_id, trials }));
        }
        assert_eq!(cache.progress().finished, 0);
    }

    #[test]
    fn eviction_drops_the_oldest_series() {
        let mut cache = TrialCache::default();
        for seed in 0..=MAX_SERIES as u64 {
            cache.request(&series(seed..seed + 1));
            let batch = cache.next_batch(1).unwrap();
            cache.record(empty_results(&batch));
        }
        cache.evict();
        assert!(cache.request(&series(1..2)).is_complete());
        assert!(!cache.request(&series(0..1)).is_complete());
    }
}
