//! Worker threads that run chunks of seeds from a shared queue. When the stop flag is set, each
//! worker reports the part of its chunk that it has finished.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Mutex, PoisonError};
use std::thread;

use raftworks_sim::Coverage;
use raftworks_sim::trace::engine;

use super::examine::Source;
use super::record::Record;
use super::seeds::Seeds;

/// Number of seeds per progress update.
const SEEDS_PER_REPORT: u64 = 10;

/// A message from a worker to the main thread.
pub(super) enum News {
    /// Number of seeds finished since the worker's last update.
    Progress(u64),
    /// The results for a chunk, which are partial if the worker was stopped.
    Done(Record),
}

/// State shared by the worker threads.
pub(super) struct Work<'a, Chunks> {
    source: &'a Source,
    chunks: Mutex<Chunks>,
    stop: &'a AtomicBool,
    name: String,
    engine: String,
}

impl<'a, Chunks: Iterator<Item = Seeds> + Send> Work<'a, Chunks> {
    pub(super) fn new(source: &'a Source, chunks: Chunks, stop: &'a AtomicBool) -> Self {
        Work {
            source,
            chunks: Mutex::new(chunks),
            stop,
            name: source.name(),
            engine: engine().to_string(),
        }
    }

    /// Runs all chunks on `threads` threads, calling `on_message` on the current thread for each
    /// message. If the callback fails, stops the workers and returns its error.
    pub(super) fn run(
        &self,
        threads: usize,
        mut hear: impl FnMut(News) -> Result<(), String>,
    ) -> Result<(), String> {
        let mut outcome = Ok(());
        thread::scope(|scope| {
            let (sender, news) = channel();
            for _ in 0..threads {
                let sender = sender.clone();
                scope.spawn(move || self.take_chunks(&sender));
            }
            drop(sender);
            for news in news {
                if outcome.is_ok() {
                    outcome = hear(news);
                }
                if outcome.is_err() {
                    self.stop.store(true, Ordering::Relaxed);
                }
            }
        });
        outcome
    }

    fn take_chunks(&self, sender: &Sender<News>) {
        while !self.stop.load(Ordering::Relaxed) {
            let next = {
                let mut chunks = self.chunks.lock().unwrap_or_else(PoisonError::into_inner);
                chunks.next()
            };
            let Some(chunk) = next else { return };
            let record = self.examine(chunk, sender);
            if record.seeds.count() > 0 && sender.send(News::Done(record)).is_err() {
                return;
            }
        }
    }

    fn examine(&self, chunk: Seeds, sender: &Sender<News>) -> Record {
        let mut record = Record::new(&self.name, &self.engine, chunk.from);
        let mut coverage = Coverage::default();
        let mut unreported = 0;
        for seed in chunk.from..chunk.to {
            if self.stop.load(Ordering::Relaxed) {
                break;
            }
            let examined = self.source.examine(seed);
            coverage.merge(&examined.coverage);
            record.add(examined);
            unreported += 1;
            if unreported == SEEDS_PER_REPORT || seed + 1 == chunk.to {
                // Sending fails only if the receiver is gone, in which case the run is over.
                let _ = sender.send(News::Progress(unreported));
                unreported = 0;
            }
        }
        record.coverage = coverage.counts().collect();
        record
    }
}
