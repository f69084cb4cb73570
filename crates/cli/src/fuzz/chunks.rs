//! Runs seeds on all threads, and groups their results into one record per chunk of seeds. If
//! fuzzing is stopped early, the last record covers the seeds that have finished.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use indicatif::ProgressBar;
use raftworks_check::Coverage;
use raftworks_harness::Pool;

use super::result_file::FuzzRecord;
use super::run_seed::{FuzzSource, SeedResult};
use super::seeds::SeedRange;
use super::setup::FuzzSetup;

pub(super) struct Search<'a> {
    pub(super) source: &'a Arc<FuzzSource>,
    pub(super) threads: usize,
    /// Chunks end at multiples of this number.
    pub(super) chunk_size: u64,
    /// Set by Ctrl-C.
    pub(super) stop: &'a AtomicBool,
    pub(super) bar: &'a ProgressBar,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Next {
    Continue,
    /// The seed is recorded, and is the last one.
    Stop,
    /// The seed has no valid result, so a resumed search must run it again.
    DiscardAndStop,
}

impl Search<'_> {
    /// Runs the seeds in `ranges`, which must be sorted. `on_seed` may amend a result before it is
    /// added to a record, and `on_record` receives the finished records. Stops at the first error.
    pub(super) fn run(
        &self,
        ranges: Vec<SeedRange>,
        mut on_seed: impl FnMut(&mut SeedResult) -> Next,
        mut on_record: impl FnMut(&FuzzRecord) -> Result<(), String>,
    ) -> Result<(), String> {
        let setup = FuzzSetup::of(self.source);
        let ends: Vec<u64> = ranges.iter().map(|range| range.to).collect();
        let seeds = ranges.into_iter().flat_map(SeedRange::range);
        let source = Arc::clone(self.source);
        let pool = Pool {
            threads: self.threads,
            ..Pool::default()
        };

        let mut chunk: Option<Chunk> = None;
        let mut saved = Ok(());
        let run = move |seed| source.run_seed(seed);
        let finished = pool.run(seeds, run, |seed, mut result| {
            let next = on_seed(&mut result);
            if next != Next::DiscardAndStop {
                chunk
                    .get_or_insert_with(|| Chunk::new(&setup, seed))
                    .add(result);
                self.bar.inc(1);
            }

            // A record covers consecutive seeds, so the end of a range also ends a chunk.
            let end = seed + 1;
            let is_last = end.is_multiple_of(self.chunk_size) || ends.binary_search(&end).is_ok();
            let is_stopped = next != Next::Continue || self.stop.load(Ordering::Relaxed);
            if (is_stopped || is_last)
                && let Some(complete) = chunk.take()
            {
                saved = on_record(&complete.into_record());
            }

            if is_stopped || saved.is_err() {
                return ControlFlow::Break(());
            }
            ControlFlow::Continue(())
        });
        saved.and(finished.map_err(|hang| hang.to_string()))
    }
}

/// An unfinished record. `record.coverage` stays empty until [`Chunk::into_record`].
struct Chunk {
    record: FuzzRecord,
    coverage: Coverage,
}

impl Chunk {
    fn new(setup: &FuzzSetup, first_seed: u64) -> Chunk {
        Chunk {
            record: FuzzRecord::new(setup, first_seed),
            coverage: Coverage::default(),
        }
    }

    fn add(&mut self, result: SeedResult) {
        self.coverage.merge(&result.coverage);
        self.record.add(result);
    }

    fn into_record(self) -> FuzzRecord {
        let mut record = self.record;
        record.coverage = self.coverage.counts().collect();
        record
    }
}
