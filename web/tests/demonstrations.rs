//! Gives the demonstrations in `docs/teach-a-course.md`, and checks the screen on which each ends.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

const HEALTHY: &str = "All five voters are available. A commit needs three.";
const LOST: &str = "Your write x = 4 is lost: it was never committed";

/// A new cluster in Explore, in presentation mode.
struct Lecture(Page);

impl Lecture {
    /// Opens the cluster and performs `steps`.
    async fn give(steps: &str) -> Lecture {
        let lecture = Lecture(Page::open("#tab=explore&present=1").await);
        lecture.then(steps).await;
        lecture
    }

    /// Performs steps that are separated by commas: `wait`, or the name of a server, a client or a
    /// button.
    async fn then(&self, steps: &str) {
        let page = &self.0;
        for step in steps.split(", ") {
            match step {
                "wait" => self.wait().await,
                // A selected server has a Pause button too.
                "Pause" | "Play" => {
                    page.click_on(&format!(".playback [aria-label={step}]"))
                        .await;
                }
                "you" => page.click_on("[data-key=client-0]").await,
                "Cluster" => page.click_on("[data-command=close-panel]").await,
                "Cut" => page.click_on("[data-command=cut-sides]").await,
                _ => match step.strip_prefix('S').and_then(|id| id.parse().ok()) {
                    Some(id) => page.click_server(id).await,
                    None => page.click(step).await,
                },
            }
        }
    }

    /// Skips the time in which the lecturer would watch. That needs playback to be running.
    async fn wait(&self) {
        assert_eq!(self.0.state()["playing"], true);
        self.0.skip(1_500).await;
    }

    /// Plays until this server has x = 4, and for as long as a lecturer takes to react.
    async fn wait_for_entry(&self, server: usize) {
        let has_entry = || self.logs()[server - 1].ends_with("x=4?");
        self.0.advance_until(has_entry).await;
        self.0.advance(400).await;
    }

    /// Returns the cells of each log. `?` marks an uncommitted entry, `!` an unpersisted one,
    /// and `~` one that the state machine skipped.
    fn logs(&self) -> Vec<String> {
        serde_json::from_value(self.0.eval(include_str!("support/logs.js"))).unwrap()
    }

    /// Asserts the cells of each log after x = 3, with which the log of a new cluster ends.
    #[track_caller]
    fn assert_logs(&self, expected: &[&str]) {
        let logs = self.logs();
        let ends = logs
            .iter()
            .map(|log| log.split_once("x=3").expect(log).1.trim_start_matches(", "));
        assert_eq!(ends.collect::<Vec<_>>(), expected);
    }

    /// Asserts that the status names the winner of `term`, and gives this reason.
    #[track_caller]
    fn assert_status(&self, term: u64, reason: &str) {
        let status = self.0.text(".sentence");
        let (leader, rest) = status.split_once(" is the leader. ").expect(&status);
        assert_eq!(rest, reason);
        self.assert_history(&[&format!("{leader} wins the election for term {term}")]);
    }

    /// Asserts that the history has lines with these texts, in this order.
    #[track_caller]
    fn assert_history(&self, expected: &[&str]) {
        let history = self.0.history();
        let mut lines = history.iter();
        for text in expected {
            assert!(
                lines.any(|line| line.contains(text)),
                "no “{text}” in {history:#?}"
            );
        }
    }

    fn struck_out(&self, server: u64) -> Vec<String> {
        self.0
            .texts(&format!("[data-key=log-{server}] text.overwritten"))
    }

    fn card(&self) -> String {
        self.0.texts("[data-key=client-0] text").join(" ")
    }
}

#[wasm_bindgen_test]
async fn election() {
    let lecture = Lecture::give("Crash the leader, wait, Restart, wait").await;
    lecture.assert_logs(&["no-op"; 5]);
    lecture.assert_status(2, HEALTHY);
    lecture.assert_history(&["S1 crashes", "for term 2", "S1 restarts"]);

    lecture.then("S1").await;
    assert!(lecture.0.shows("S1 follows"));
    assert_eq!(lecture.0.history(), ["S1 restarts"]);
}

#[wasm_bindgen_test]
async fn split_vote() {
    let lecture = Lecture::give(
        "Pause, Crash the leader, S2, Start election, S3, Start election, S5, Start election, \
         Cluster, Play, wait",
    )
    .await;
    lecture.assert_logs(&["", "no-op", "no-op", "no-op", "no-op"]);
    lecture.assert_status(3, "S1 is down.");
    for candidate in [2, 3, 5] {
        lecture.assert_history(&[&format!("S{candidate} gets no majority"), "for term 3"]);
    }
}

#[wasm_bindgen_test]
async fn replication() {
    let lecture = Lecture::give("Write, wait").await;
    lecture.assert_logs(&["x=4"; 5]);
    lecture.assert_status(1, HEALTHY);
    lecture.assert_history(&["Your write x = 4 succeeds"]);
}

#[wasm_bindgen_test]
async fn catch_up() {
    let lecture =
        Lecture::give("S5, Crash, Cluster, Write, Write, Write, wait, Restart, wait").await;
    lecture.assert_logs(&["x=4, x=5, x=6"; 5]);
    lecture.assert_status(1, HEALTHY);
    lecture.assert_history(&["S5 crashes", "x = 6 succeeds", "S5 restarts"]);
}

#[wasm_bindgen_test]
async fn no_commit_without_a_majority() {
    let lecture = Lecture::give("S3, Crash, S4, Crash, S5, Crash, Write, wait, wait").await;
    lecture.assert_logs(&["x=4?", "x=4?", "", "", ""]);
    assert!(lecture.card().ends_with("x=4 is waiting"));

    lecture.then("Restart, Cluster, wait").await;
    lecture.assert_logs(&["x=4", "x=4", "", "", "x=4"]);
    lecture.assert_status(1, "S3 and S4 are down.");
    lecture.assert_history(&["x = 4 waits in S1’s log", "S5 restarts", "x = 4 succeeds"]);
}

#[wasm_bindgen_test]
async fn log_repair() {
    let lecture = Lecture::give(
        "Isolate the leader, Write S1, Write S1, wait, S1, Crash, Cluster, Heal, wait, Restart, wait",
    )
    .await;
    lecture.assert_logs(&["no-op"; 5]);
    lecture.assert_status(2, HEALTHY);
    lecture.assert_history(&[LOST, "x = 5 is lost", "S1 overwrites"]);
    assert_eq!(lecture.struck_out(1), ["x=4", "x=5"]);
}

#[wasm_bindgen_test]
async fn stale_candidate() {
    let lecture = Lecture::give(
        "S5, Crash, Write, wait, Pause, Restart, Start election, S1, Crash, Cluster, Play, wait",
    )
    .await;
    let repaired = "x=4, no-op";
    lecture.assert_logs(&["x=4", repaired, repaired, repaired, repaired]);
    lecture.assert_status(3, "S1 is down.");
    lecture.assert_history(&[
        "S5 is refused a vote: its log is behind (3 times)",
        "for term 3",
    ]);
    assert!(!lecture.0.shows("S5 wins"));
}

#[wasm_bindgen_test]
async fn partition_and_heal() {
    let lecture = Lecture::give("Partition, S1, S2, Cut, wait, Write S1, Write S3, wait").await;
    assert!(lecture.card().ends_with("x=4 is waiting"));

    lecture.then("Heal, wait").await;
    lecture.assert_logs(&["no-op, x=5"; 5]);
    lecture.assert_status(2, HEALTHY);
    assert!(lecture.card().ends_with("x=4 was lost"));

    lecture.then("Read, wait").await;
    lecture.assert_history(&["x = 5 succeeds", "The network heals", LOST, "returns 5"]);
    assert_eq!([1, 2].map(|id| lecture.struck_out(id)), [["x=4"]; 2]);
}

#[wasm_bindgen_test]
async fn crash_before_replication() {
    let lecture = Lecture::give("Write").await;
    lecture.wait_for_entry(1).await;
    lecture
        .then("Pause, Isolate the leader, Crash the leader, Heal, Play, wait, Restart, wait")
        .await;

    lecture.assert_logs(&["no-op"; 5]);
    lecture.assert_status(2, HEALTHY);
    lecture.assert_history(&[LOST, "S1 overwrites"]);
    assert_eq!(lecture.struck_out(1), ["x=4"]);
    assert!(lecture.card().ends_with("x=4 was lost"));
}

#[wasm_bindgen_test]
async fn crash_after_replication() {
    let lecture = Lecture::give("Write").await;
    lecture.wait_for_entry(5).await;
    lecture.then("Crash the leader, wait").await;

    let kept = "x=4, no-op";
    lecture.assert_logs(&["x=4?", kept, kept, kept, kept]);
    lecture.assert_status(2, "S1 is down.");
    lecture.assert_history(&["for term 2", "x = 4 is applied, but not acknowledged"]);
    assert!(lecture.card().ends_with("x=4 applied, no ack"));
}

#[wasm_bindgen_test]
async fn client_retry() {
    let lecture = Lecture::give("Write").await;
    lecture.wait_for_entry(5).await;
    lecture
        .then("Crash the leader, wait, you, Resend write x = 4, Cluster, wait")
        .await;

    let retried = "x=4, no-op, x=4~";
    lecture.assert_logs(&["x=4?", retried, retried, retried, retried]);
    assert_eq!(lecture.0.count("[data-key^=log-] .corner"), 4);
    lecture.assert_status(2, "S1 is down.");
    lecture.assert_history(&[
        "x = 4 is applied, but not acknowledged",
        "x = 4 tries again",
        "A duplicate of your write x = 4 is skipped",
        "Your write x = 4 succeeds",
    ]);
    assert!(lecture.card().ends_with("x=4 succeeded"));
}

#[wasm_bindgen_test]
async fn whole_cluster_restart() {
    let lecture = Lecture::give(
        "Pause, S1, Crash, S2, Crash, S3, Crash, S4, Crash, S5, Crash, Cluster, Restart",
    )
    .await;
    assert_eq!(lecture.logs(), ["no-op?, x=1?, x=2?, x=3?"; 5]);

    lecture.then("Play, wait, Read, wait").await;
    lecture.assert_logs(&["no-op"; 5]);
    lecture.assert_status(2, HEALTHY);
    lecture.assert_history(&["restart", "Your read of x returns 3"]);
}

#[wasm_bindgen_test]
async fn membership() {
    let lecture = Lecture::give("Add server, wait, S1, Remove, Cluster, wait").await;
    let logs = lecture.logs();
    assert_eq!(logs[1..], [format!("{}, no-op", logs[0]).as_str(); 5]);
    lecture.assert_status(2, HEALTHY);
    lecture.assert_history(&[
        "S6 becomes a learner",
        "S6 becomes a voter",
        "S1 is removed",
        "S1 steps down",
        "for term 2",
    ]);
}

#[wasm_bindgen_test]
async fn snapshot() {
    let lecture =
        Lecture::give("S5, Crash, Write, Write, wait, S1, Take snapshot, Cluster, Restart, wait")
            .await;
    assert_eq!(lecture.0.text("[data-key=log-5]"), "snapshot to 6");
    lecture.assert_status(1, HEALTHY);
    lecture.assert_history(&["S1 takes a snapshot", "S5 installs a snapshot from S1"]);
}

mod slow {
    use super::*;

    /// Playback skips idle time, so a long election timeout would not keep the servers waiting.
    #[wasm_bindgen_test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    async fn an_exam_question_waits_for_the_lecturer() {
        let guide = include_str!("../../docs/teach-a-course.md");
        let (_, example) = guide.split_once("```raft\n").unwrap();
        let (question, _) = example.split_once("```").unwrap();
        let lecture = Lecture(Page::scenario(question).await);
        let logs = lecture.logs();

        lecture.then("Play").await;
        lecture.0.advance(10_000).await;
        lecture.then("S3, Start election, Cluster").await;
        lecture.0.wait_for_text("its log is behind (3 times)").await;
        lecture.0.advance(10_000).await;
        assert_eq!(lecture.logs(), logs);

        lecture.then("S2, Start election, Cluster").await;
        let has_leader = || lecture.0.count("[data-key=server-2].leader") == 1;
        lecture.0.advance_until(has_leader).await;
    }
}
