//! Reads a child's standard error in the background, and keeps its last lines for error messages.

use std::collections::VecDeque;
use std::io::{self, BufRead as _, BufReader, Read as _};
use std::process::ChildStderr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{self, Receiver};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use crate::sync::lock;

/// The number of lines that are kept.
const KEPT_LINES: usize = 40;
/// The number of lines that are kept from the start of the output for one input, if that output is
/// too long. Go names a fatal error there, before the stacks.
const FIRST_LINES: usize = 5;
/// The length at which a line is split.
const MAX_LINE_BYTES: u64 = 4_096;
/// The time to wait for the end of the stream. A process that has left its group can keep it open.
const END_TIMEOUT: Duration = Duration::from_secs(1);

/// The end of a child's standard error.
pub(super) struct StderrTail {
    shared: Arc<Shared>,
    /// Disconnects at the end of the stream.
    ended: Receiver<()>,
}

#[derive(Default)]
struct Shared {
    lines: Mutex<VecDeque<String>>,
    /// The number of bytes since the last reset, which precedes each input.
    recent_bytes: AtomicUsize,
    /// The number of lines in the same period.
    recent_lines: AtomicUsize,
}

impl StderrTail {
    /// Starts reading `stream`, and passes each line to `print`.
    pub(super) fn follow(stream: ChildStderr, print: Option<fn(&str)>) -> io::Result<StderrTail> {
        let shared = Arc::<Shared>::default();
        let (sender, ended) = mpsc::channel();
        let writer = Arc::clone(&shared);
        thread::Builder::new().spawn(move || {
            writer.read_all(stream, print);
            drop(sender);
        })?;
        Ok(StderrTail { shared, ended })
    }

    /// Returns the number of bytes since the last call of [`reset_count`](Self::reset_count).
    pub(super) fn recent_bytes(&self) -> usize {
        self.shared.recent_bytes.load(Ordering::Relaxed)
    }

    pub(super) fn reset_count(&self) {
        self.shared.recent_bytes.store(0, Ordering::Relaxed);
        self.shared.recent_lines.store(0, Ordering::Relaxed);
    }

    /// Waits for the end of the stream, and returns its last lines.
    pub(super) fn finish(&self) -> VecDeque<String> {
        let _ = self.ended.recv_timeout(END_TIMEOUT);
        std::mem::take(&mut lock(&self.shared.lines))
    }
}

impl Shared {
    fn read_all(&self, stream: ChildStderr, print: Option<fn(&str)>) {
        let mut stream = BufReader::new(stream);
        let mut bytes = Vec::new();
        while let Ok(1..) = (&mut stream)
            .take(MAX_LINE_BYTES)
            .read_until(b'\n', &mut bytes)
        {
            self.recent_bytes.fetch_add(bytes.len(), Ordering::Relaxed);
            let line = String::from_utf8_lossy(bytes.trim_ascii_end()).into_owned();
            bytes.clear();

            if let Some(print) = print {
                print(&line);
            }
            self.keep(line);
        }
    }

    fn keep(&self, line: String) {
        let mut lines = lock(&self.lines);
        let earlier_recent_lines = self.recent_lines.fetch_add(1, Ordering::Relaxed);
        if lines.len() == KEPT_LINES {
            if earlier_recent_lines >= KEPT_LINES {
                // The output since the last input does not fit. Keep its start, and mark the gap.
                lines.remove(FIRST_LINES);
                "…".clone_into(&mut lines[FIRST_LINES]);
            } else {
                lines.pop_front();
            }
        }
        lines.push_back(line);
    }
}
