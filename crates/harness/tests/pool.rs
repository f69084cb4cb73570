//! Tests of the thread pool and its watchdog.

use std::ops::ControlFlow;
use std::sync::{Mutex, mpsc};
use std::thread;
use std::time::Duration;

use raftworks_harness::{Pool, watch};

fn pool(threads: usize) -> Pool {
    Pool {
        threads,
        step_timeout: Duration::from_millis(50),
    }
}

fn hang() {
    watch("sleep", || {
        loop {
            thread::park();
        }
    });
}

#[test]
fn results_arrive_in_order_even_if_the_first_job_finishes_last() {
    let (release, released) = mpsc::channel();
    let released = Mutex::new(released);
    let perform = move |job| match job {
        0 => released.lock().unwrap().recv().unwrap(),
        3 => release.send(()).unwrap(),
        _ => {}
    };

    let mut order = Vec::new();
    let result = pool(2).run(0..4, perform, |job, ()| {
        order.push(job);
        ControlFlow::Continue(())
    });

    assert_eq!((result, order), (Ok(()), vec![0, 1, 2, 3]));
}

#[test]
fn a_hang_is_reported_after_the_results_before_it() {
    let perform = |job| {
        if job >= 2 {
            hang();
        }
    };

    let mut order = Vec::new();
    let result = pool(3).run(0.., perform, |job, ()| {
        order.push(job);
        ControlFlow::Continue(())
    });

    let hang = result.unwrap_err();
    assert_eq!(order, [0, 1]);
    assert_eq!((hang.job, hang.function.as_str()), (2, "sleep"));
}

#[test]
fn a_thread_keeps_its_state_until_it_hangs_and_is_replaced() {
    let mut workers = pool(1).start(|| {
        let mut finished_jobs = 0;
        move |hangs: bool| {
            if hangs {
                hang();
            }
            finished_jobs += 1;
            finished_jobs
        }
    });

    for hangs in [false, false, true, false] {
        workers.submit(hangs);
    }

    let results = std::iter::from_fn(|| workers.next_result());
    let counts: Vec<Option<u32>> = results.map(|result| Some(result.ok()?.1)).collect();
    assert_eq!(counts, [Some(1), Some(2), None, Some(1)]);
}

#[test]
#[should_panic(expected = "job 1 is broken")]
fn a_panic_in_a_job_reaches_the_caller() {
    let perform = |job| assert_ne!(job, 1, "job 1 is broken");
    _ = pool(2).run(0..4, perform, |_, ()| ControlFlow::Continue(()));
}
