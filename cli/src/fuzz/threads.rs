//! The fuzzer's worker threads. Each worker takes a range of seeds from a shared queue and
//! simulates one run per seed. If fuzzing is stopped early, the worker reports the results that it
//! has so far.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Mutex, PoisonError};
use std::thread;

use raftworks_sim::Coverage;
use raftworks_sim::trace::engine_digest;

use super::result_file::FuzzRecord;
use super::run_seed::FuzzSource;
use super::seeds::SeedRange;

/// Number of seeds per progress update.
const SEEDS_PER_REPORT: u64 = 10;

/// A message from a worker to the main thread.
pub(super) enum WorkerMessage {
    /// Number of seeds finished since the worker's last update.
    Progress(u64),
    /// The results for a chunk, which are partial if the worker was stopped.
    Done(FuzzRecord),
}

/// State shared by the worker threads.
pub(super) struct FuzzPool<'a, Chunks> {
    source: &'a FuzzSource,
    chunks: Mutex<Chunks>,
    stop: &'a AtomicBool,
    name: String,
    engine: String,
}

impl<'a, Chunks: Iterator<Item = SeedRange> + Send> FuzzPool<'a, Chunks> {
    pub(super) fn new(source: &'a FuzzSource, chunks: Chunks, stop: &'a AtomicBool) -> Self {
        FuzzPool {
            source,
            chunks: Mutex::new(chunks),
            stop,
            name: source.name(),
            engine: engine_digest().to_string(),
        }
    }

    /// Runs all chunks on `threads` threads, calling `on_message` on the current thread for each
    /// message. If the callback fails, stops the workers and returns its error.
    pub(super) fn run(
        &self,
        threads: usize,
        mut on_message: impl FnMut(WorkerMessage) -> Result<(), String>,
    ) -> Result<(), String> {
        let mut result = Ok(());
        thread::scope(|scope| {
            let (sender, news) = channel();
            for _ in 0..threads {
                let sender = sender.clone();
                scope.spawn(move || self.worker_loop(&sender));
            }
            drop(sender);
            for news in news {
                if result.is_ok() {
                    result = on_message(news);
                }
                if result.is_err() {
                    self.stop.store(true, Ordering::Relaxed);
                }
            }
        });
        result
    }

    fn worker_loop(&self, sender: &Sender<WorkerMessage>) {
        while !self.stop.load(Ordering::Relaxed) {
            let next = {
                let mut chunks = self.chunks.lock().unwrap_or_else(PoisonError::into_inner);
                chunks.next()
            };
            let Some(chunk) = next else { return };
            let record = self.run_chunk(chunk, sender);
            if record.seeds.count() > 0 && sender.send(WorkerMessage::Done(record)).is_err() {
                return;
            }
        }
    }

    fn run_chunk(&self, chunk: SeedRange, sender: &Sender<WorkerMessage>) -> FuzzRecord {
        let mut record = FuzzRecord::new(&self.name, &self.engine, chunk.from);
        let mut coverage = Coverage::default();
        let mut unreported = 0;
        for seed in chunk.from..chunk.to {
            if self.stop.load(Ordering::Relaxed) {
                break;
            }
            let result = self.source.run_seed(seed);
            coverage.merge(&result.coverage);
            record.add(result);
            unreported += 1;
            if unreported == SEEDS_PER_REPORT || seed + 1 == chunk.to {
                // Sending fails only if the receiver is gone, in which case the run is over.
                let _ = sender.send(WorkerMessage::Progress(unreported));
                unreported = 0;
            }
        }
        record.coverage = coverage.counts().collect();
        record
    }
}
