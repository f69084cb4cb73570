//! The searches of thousands of seeds.

use super::*;

/// Each bug, and a part of the report on it.
const BUGS: [(&str, &str); 13] = [
    ("keeps-conflicting-suffix", "Log Matching"),
    ("repeated-snapshot-erases-log", "(Figure 13)"),
    ("stores-vote-only-in-new-term", "Vote Durable"),
    ("replies-before-storing", "Vote Durable"),
    ("vote-not-stored", "Vote Durable"),
    ("vote-not-stored-before-reply", "Vote Durable"),
    ("placeholder-keeps-old-term", "is violated"),
    ("candidate-forgets-vote", "One Vote per Term"),
    ("withdraws-own-vote", "One Vote per Term"),
    ("counts-old-votes", "Quorum for Leadership"),
    ("race-sends-in-later-term", "Appends Come from Leaders"),
    ("race-appends-after-step-down", "`Start` appends"),
    ("race-delivers-out-of-order", "applyCh got index"),
];

/// Returns the report on the first batch of seeds in which one fails. A search with `--seeds`
/// does not stop at a failure, and a search without it has a time limit.
fn find_bug(flaw: &str) -> String {
    const BATCH_SEEDS: usize = 20;

    // A bug may first show as a cluster that does not recover, and that report names no rule.
    let search = "raftworks go fuzz . --threads 1 --set-aside liveness";
    let lab = Lab::with_flaw(flaw);
    for first in (0..5_000).step_by(BATCH_SEEDS) {
        let end = first + BATCH_SEEDS;
        let output = lab.shell(&format!("{search} --seeds {first}..{end}"));
        let report = stderr(&output) + &stdout(&output);
        if !output.status.success() && !report.contains("INCONCLUSIVE:") {
            assert_eq!(output.status.code(), Some(1), "{flaw}:\n{report}");
            return report;
        }
    }
    panic!("no seed finds {flaw}");
}

#[test]
#[ignore = "needs Go"]
fn each_planted_bug_is_found_within_5000_seeds() {
    for (flaw, phrase) in BUGS {
        assert_says(&find_bug(flaw), &[phrase]);
    }
}

/// These seeds take about a minute on one CPU core.
#[test]
#[ignore = "needs Go"]
fn search_finds_the_known_bugs_of_hashicorp_raft() {
    let directory = temp_path("failures");
    let code = format!(
        "raftworks go fuzz . --fail-fast {KNOWN_READS} --seeds 0..400 --output-dir '{directory}'"
    );

    let symptoms = [
        "term-monotonicity/",
        "log-matching/",
        "liveness/no-response",
    ];
    assert_says(&hashicorp::adapter().expect(1, &code), &symptoms);
}

fn passes_5000_seeds(style: &str) {
    let lab = Lab::new(2025, style, "none");
    println!("{}", lab.expect(0, "raftworks go fuzz . --seeds 0..5000"));
}

#[test]
#[ignore = "needs Go"]
fn mutex_style_passes_5000_seeds() {
    passes_5000_seeds("mutex");
}

#[test]
#[ignore = "needs Go"]
fn channel_style_passes_5000_seeds() {
    passes_5000_seeds("channels");
}

#[test]
#[ignore = "needs Go"]
fn polling_style_passes_5000_seeds() {
    passes_5000_seeds("polling");
}
