//! Performs the jobs of a session on threads, and shows the progress.
//!
//! QuickJS counts the steps of a handler, but not those inside a built-in function. The calling
//! thread therefore also watches the real time. Rust cannot stop a thread, so a worker that is stuck
//! is abandoned, and ends with the process.

use std::rc::Rc;
use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};
use raftworks_stages::explain::progress_text;
use raftworks_stages::program::Invocation;
use raftworks_stages::{Job, JobResult, Program, ProgramError, Progress, Report, Session};

use super::code::Code;

/// The interval at which silent workers are inspected.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The stack size of a worker, which equals that of a main thread on Linux.
const STACK_BYTES: usize = 8 << 20;

/// Runs `session` on up to `threads` threads. A JavaScript handler may take `timeout`.
pub(super) fn run(
    session: &mut Session,
    code: &Code,
    threads: usize,
    timeout: Duration,
) -> Result<Report, String> {
    let (sender, results) = mpsc::channel();
    let (mut workers, bar) = (Vec::<Worker>::new(), progress_bar());
    let report = loop {
        if let Some(report) = session.report() {
            break report.clone();
        }
        show(&bar, &session.progress());
        while workers.iter().filter(|it| it.job.is_some()).count() < threads
            && let Some(job) = session.next_job()
        {
            match workers.iter_mut().find(|it| it.job.is_none()) {
                Some(worker) => worker.assign(job),
                None => workers.push(Worker::spawn(code.clone(), job, sender.clone())?),
            }
        }
        let Ok((thread, result)) = results.recv_timeout(POLL_INTERVAL) else {
            workers.retain_mut(|it| {
                it.inspect(timeout)
                    .map(|it| session.finish_job(it))
                    .is_none()
            });
            continue;
        };
        if let Some(worker) = workers
            .iter_mut()
            .find(|it| it.handle.thread().id() == thread)
        {
            worker.job = None;
            session.finish_job(result);
        }
    };
    bar.finish_and_clear();
    join_idle(workers);
    Ok(report)
}

/// Lets the processes of the idle workers exit in an orderly way. The others may be stuck.
fn join_idle(workers: Vec<Worker>) {
    let idle = workers.into_iter().filter(|it| it.job.is_none());
    // Collecting closes all channels first, so that the workers end in parallel.
    let handles: Vec<JoinHandle<()>> = idle.map(|it| it.handle).collect();
    for handle in handles {
        let _ = handle.join();
    }
}

/// Creates a progress bar, which is hidden unless standard error is a terminal.
fn progress_bar() -> ProgressBar {
    let style = ProgressStyle::with_template("{bar:30} {wide_msg}");
    ProgressBar::new(1).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
}

fn show(bar: &ProgressBar, progress: &Progress) {
    if let Progress::Testing { done, total, .. } = *progress {
        bar.set_length(total as u64);
        bar.set_position(done as u64);
    }
    bar.set_message(progress_text(progress));
}

type Results = Sender<(thread::ThreadId, JobResult)>;

/// A thread with a program of its own.
struct Worker {
    handle: JoinHandle<()>,
    jobs: Sender<Job>,
    /// The job that it is performing.
    job: Option<Job>,
    activity: Activity,
}

impl Worker {
    fn spawn(code: Code, job: Job, results: Results) -> Result<Worker, String> {
        let ((jobs, queue), activity) = (mpsc::channel(), Activity::default());
        let (builder, shared) = (thread::Builder::new(), activity.clone());
        let work = move || work(&code, &queue, &results, &shared);
        let handle = builder.stack_size(STACK_BYTES).spawn(work);
        let mut worker = Worker {
            handle: handle.map_err(|error| format!("cannot start a thread: {error}"))?,
            jobs,
            job: None,
            activity,
        };
        worker.assign(job);
        Ok(worker)
    }

    fn assign(&mut self, job: Job) {
        // If the thread has ended, `inspect` reports that.
        let _ = self.jobs.send(job.clone());
        self.job = Some(job);
    }

    /// Counts one silent interval. Returns the result of the job if the worker must be abandoned.
    fn inspect(&mut self, timeout: Duration) -> Option<JobResult> {
        let message = if self.handle.is_finished() {
            "a worker thread ended unexpectedly".to_owned()
        } else {
            // Add up the intervals instead of reading the clock, which also runs during a suspension.
            let mut activity = self.activity.lock();
            let (handler, waited) = activity.as_mut()?;
            *waited += POLL_INTERVAL;
            (*waited > timeout).then(|| {
                format!("{handler} did not return within {timeout:?}; check its loops and the sizes of its arrays, strings and numbers")
            })?
        };
        Some(self.job.take()?.fail(ProgramError(message)))
    }
}

fn work(code: &Code, jobs: &Receiver<Job>, results: &Results, activity: &Activity) {
    let launch = |job: &Job| {
        let program = code.launch(job.needs_isolation())?;
        Ok::<Rc<dyn Program>, ProgramError>(match code {
            Code::Script(_) => Rc::new(Watched(program, activity.clone())),
            // A process has a timeout of its own, whose message includes its standard error.
            Code::Process(_) => program,
        })
    };
    let mut program = None;
    for job in jobs {
        program.take_if(|_| job.needs_fresh_program());
        let result = match program.get_or_insert_with(|| launch(&job)) {
            Ok(program) => job.perform(program),
            Err(error) => job.fail(error.clone()),
        };
        if results.send((thread::current().id(), result)).is_err() {
            return;
        }
    }
}

/// The handler that a worker is calling, and the time for which it has been seen doing so.
#[derive(Clone, Default)]
struct Activity(Arc<Mutex<Option<(String, Duration)>>>);

impl Activity {
    fn lock(&self) -> MutexGuard<'_, Option<(String, Duration)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A program that publishes its current call.
struct Watched(Rc<dyn Program>, Activity);

impl Program for Watched {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        *self.1.lock() = Some((invocation.handler.to_owned(), Duration::ZERO));
        let reply = self.0.call(invocation);
        *self.1.lock() = None;
        reply
    }

    fn drop_node(&self, node: u64) {
        self.0.drop_node(node);
    }
}
