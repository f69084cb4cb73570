//! Performs the jobs of a session on a thread pool, and shows the progress.
//!
//! QuickJS counts the steps of a handler, but not those inside a built-in function. The pool's
//! watchdog therefore also limits the real time of each handler.

use std::rc::Rc;
use std::time::Instant;

use indicatif::{ProgressBar, ProgressStyle};
use raftworks_harness::{Hang, Pool, watch};
use raftworks_stages::explain::progress_text;
use raftworks_stages::program::Invocation;
use raftworks_stages::{Job, JobResult, Program, ProgramError, Progress, Report, Session};

use super::code::Code;

/// Runs `session` to its end. A JavaScript handler may take the pool's `step_timeout`. After
/// `deadline`, every call fails with [`time_is_up`].
pub(super) fn run(
    session: &mut Session,
    code: &Code,
    pool: Pool,
    deadline: Option<Instant>,
) -> Report {
    let code = code.clone();
    let mut workers = pool.start(move || new_worker(code.clone(), deadline));
    let bar = progress_bar();

    loop {
        if let Some(report) = session.report() {
            bar.finish_and_clear();
            return report.clone();
        }
        show(&bar, &session.progress());

        // Take no job ahead of time, because each result can change which job comes next.
        while workers.pending() < workers.max_threads()
            && let Some(job) = session.next_job()
        {
            workers.submit(job);
        }

        let result = workers
            .next_result()
            .expect("a session has jobs until it is done");
        session.finish_job(match result {
            Ok((_, result)) => result,
            Err(Hang { job, function, .. }) => job.fail(ProgramError::Failed(format!(
                "{function} did not return within {:?}; check its loops and the sizes of its \
                 arrays, strings and numbers",
                pool.step_timeout
            ))),
        });
    }
}

/// Returns the error of a call after the deadline.
pub(super) fn time_is_up() -> ProgramError {
    ProgramError::Failed("the time limit is reached".to_owned())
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

/// Returns the function that performs one thread's jobs, with a program of its own.
fn new_worker(code: Code, deadline: Option<Instant>) -> impl FnMut(Job) -> JobResult {
    let mut program = None;
    move |job| {
        if job.needs_fresh_program() {
            program = None;
        }
        match program.get_or_insert_with(|| launch(&code, &job, deadline)) {
            Ok(program) => job.perform(program),
            Err(error) => job.fail(error.clone()),
        }
    }
}

fn launch(
    code: &Code,
    job: &Job,
    deadline: Option<Instant>,
) -> Result<Rc<dyn Program>, ProgramError> {
    Ok(Rc::new(Timed {
        program: code.launch(job.needs_isolation())?,
        deadline,
        // The connection to a process times each reply, and can quote its standard error.
        needs_watchdog: matches!(code, Code::Script(_)),
    }))
}

/// A program whose calls are limited in real time.
struct Timed {
    program: Rc<dyn Program>,
    deadline: Option<Instant>,
    needs_watchdog: bool,
}

impl Program for Timed {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        if self
            .deadline
            .is_some_and(|deadline| Instant::now() >= deadline)
        {
            Err(time_is_up())
        } else if self.needs_watchdog {
            watch(invocation.handler, || self.program.call(invocation))
        } else {
            self.program.call(invocation)
        }
    }

    fn drop_node(&self, node: u64) {
        self.program.drop_node(node);
    }
}
