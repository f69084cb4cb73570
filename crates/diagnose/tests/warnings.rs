//! Tests that warnings and errors are quoted, whether or not a rule knows them.

use crate::common::{Logs, leaders};
use crate::sentences::log;

/// Returns a different word without digits for each number.
fn word(number: u32) -> String {
    number
        .to_string()
        .bytes()
        .map(|digit| char::from(digit - b'0' + b'g'))
        .collect()
}

#[test]
fn line_before_a_step_down_comes_first() {
    let mut text = log(&[(0, "[INFO] raft: Node at a:1 [Leader]")]);
    for number in 0..30 {
        text += &log(&[(number, &format!("[WARN] app: {}", word(number)))]);
    }
    text += &log(&[
        (40, "[ERROR] store: tape jammed"),
        (40, "[INFO] raft: Node at a:1 [Follower]"),
    ]);

    let report = Logs::of(&[&text]).report();
    assert!(
        report.warnings[0].messages[0]
            .source
            .text
            .ends_with("tape jammed")
    );
    assert!(report.to_string().contains("\u{2026} 11 more"), "{report}");
    assert!(!report.is_healthy);
}

#[test]
fn similar_lines_are_counted_even_without_a_level_or_a_line_about_raft() {
    let text = log(&[
        (
            1,
            "etcd: handshake with 10.0.0.2:71 failed: unknown authority",
        ),
        (
            1,
            "etcd: handshake with 10.0.0.3:72 failed: unknown authority",
        ),
        (
            1,
            "etcd: handshake with 10.0.0.3:72 failed: unknown authority",
        ),
        (2, "etcd: handshake with 10.0.0.3:73 failed: expired"),
    ]);
    let report = Logs::of(&[&text]).report();
    let counts: Vec<u64> = report.warnings[0]
        .messages
        .iter()
        .map(|warning| warning.count)
        .collect();
    assert_eq!(counts, [3, 1]);
}

#[test]
fn long_line_keeps_its_end_and_is_escaped() {
    let text = format!(
        "[ERROR] etcd: {}: read-only\u{7}\u{202e}",
        "\u{e9} ".repeat(2_000)
    );
    let printed = Logs::of(&[&text]).report().to_string();
    assert!(printed.contains(r"read-only\u{7}\u{202e}"), "{printed}");
    assert!(printed.len() < 2_000);
}

#[test]
fn start_that_fails_ends_the_tenure_and_is_quoted() {
    let text = log(&[(0, "[INFO] nomad.raft: Node at a:1 [Leader]")])
        + &"==> Starting Nomad agent...\n==> Error starting agent: port in use\n".repeat(2);
    let report = Logs::of(&[&text]).report();
    assert!(
        report
            .headline
            .contains("No leader is confirmed at the end. a:1 restarted twice"),
        "{report}"
    );
    assert_eq!(report.warnings[0].messages[0].count, 2);
}

#[test]
fn flood_of_warnings_displaces_no_election() {
    let flood = |detail: fn(u32) -> String| {
        let mut text = log(&[(0, "a1 became leader at term 2")]);
        for number in 0..30_000 {
            text += &log(&[(number / 10, &format!("[WARN] slow {}", detail(number)))]);
        }
        let report = Logs::of(&[&text]).report();
        assert_eq!(leaders(&report).len(), 1);
        report
    };
    assert_eq!(
        flood(|number| number.to_string()).warnings[0].messages[0].count,
        30_000
    );

    let report = flood(word);
    assert!(report.warnings[0].omitted < 20_000);
    assert!(report.to_string().contains("too many different warnings"));
}
