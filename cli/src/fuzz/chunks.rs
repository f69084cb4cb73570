//! Runs seeds on all threads, and groups their results into one record per chunk of seeds. If
//! fuzzing is stopped early, the last record covers the seeds that have finished.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use indicatif::ProgressBar;
use raftworks_harness::Pool;
use raftworks_sim::Coverage;
use raftworks_sim::trace::engine_digest;

use super::result_file::FuzzRecord;
use super::run_seed::FuzzSource;
use super::seeds::SeedRange;

/// The settings of a search.
pub(super) struct Search<'a> {
    pub(super) source: &'a Arc<FuzzSource>,
    pub(super) threads: usize,
    /// Chunks end at multiples of this number.
    pub(super) chunk_size: u64,
    pub(super) stop: &'a AtomicBool,
    pub(super) bar: &'a ProgressBar,
}

impl Search<'_> {
    /// Runs the seeds in `ranges`, and passes each record to `on_record`. Stops at its first error.
    pub(super) fn run(
        &self,
        ranges: Vec<SeedRange>,
        mut on_record: impl FnMut(&FuzzRecord) -> Result<(), String>,
    ) -> Result<(), String> {
        let (name, engine) = (self.source.name(), engine_digest().to_string());
        let ends: Vec<u64> = ranges.iter().map(|range| range.to).collect();
        let seeds = ranges.into_iter().flat_map(SeedRange::range);
        let source = Arc::clone(self.source);
        let pool = Pool {
            threads: self.threads,
            ..Pool::default()
        };
        let (mut chunk, mut saved) = (None, Ok(()));
        let run = move |seed| source.run_seed(seed);
        let finished = pool.run(seeds, run, |seed, result| {
            let (record, coverage) = chunk.get_or_insert_with(|| {
                (FuzzRecord::new(&name, &engine, seed), Coverage::default())
            });
            coverage.merge(&result.coverage);
            record.add(result);
            self.bar.inc(1);
            let (end, is_stopped) = (seed + 1, self.stop.load(Ordering::Relaxed));
            if is_stopped || end.is_multiple_of(self.chunk_size) || ends.binary_search(&end).is_ok()
            {
                record.coverage = coverage.counts().collect();
                saved = on_record(record);
                chunk = None;
            }
            if is_stopped || saved.is_err() {
                return ControlFlow::Break(());
            }
            ControlFlow::Continue(())
        });
        saved.and(finished.map_err(|hang| hang.to_string()))
    }
}
