//! Tests `raftworks go test` on code that never sleeps.

use super::{Lab, TESTDATA, after, assert_says};

const TEST: &str = "raftworks go test kv";

fn module() -> Lab {
    let package = format!("{TESTDATA}/busy").into();
    Lab { package }
}

#[test]
#[ignore = "needs Go"]
fn busy_code_cannot_stop_the_clock() {
    let report = module().expect(0, &format!("{TEST} --run Busy --seeds 0..2"));
    assert_says(&report, &["5 tests", "seconds of CPU time for each seed"]);
}

#[test]
#[ignore = "needs Go"]
fn logging_does_not_change_a_busy_run() {
    let test = format!("{TEST} --run Client --seed 3");
    let quiet = module().expect(0, &test);
    let verbose = module().expect(0, &format!("VERBOSE=1 {test}"));
    assert_eq!(after(&quiet, "Requests:"), after(&verbose, "Requests:"));
}

#[test]
#[ignore = "needs Go"]
fn only_a_limit_in_virtual_time_fails_a_test() {
    let report = module().expect(1, &format!("{TEST} --run NeverEnds --seed 0"));
    let stack = "A goroutine is running in kv.TestNeverEnds";
    assert_says(&report, &["working for ten minutes", stack]);

    let report = module().expect(2, &format!("{TEST} --run Atomic --seed 0"));
    assert_says(&report, &["no result", "does not prove one"]);
}

#[test]
#[ignore = "needs Go"]
fn failure_after_much_work_advises_a_plain_run() {
    for (name, is_busy) in [("AfterWork", true), ("AfterSleep", false)] {
        let report = module().expect(1, &format!("{TEST} --run {name} --seeds 0..1"));
        assert_eq!(report.contains("note: busy code took"), is_busy, "{report}");
    }
}

#[test]
#[ignore = "needs Go"]
fn timers_behave_as_under_plain_go_test() {
    let plain = module().expect(0, "go test ./kv -vet=off -v -run Stale");
    let ours = module().expect(0, &format!("{TEST} --run Stale --seed 0"));
    assert_eq!(after(&ours, "Stale ticks:"), after(&plain, "Stale ticks:"));
}
