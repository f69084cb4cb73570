//! `raftworks picture` as somebody meets it who writes a document.

use crate::common::{raftworks, scenario, stderr, stdout};

#[test]
fn a_moment_and_a_stretch_are_drawn() {
    let file = scenario("leader-crash");
    let still = stdout(&raftworks(&["picture", &file, "--at", "1s"]));
    assert!(still.starts_with("<svg ") && !still.contains("@keyframes"));
    let moving = ["picture", &file, "--from", "900ms", "--to", "1s"];
    let german = [&moving[..], &["--lang", "de", "--theme", "dark"]].concat();
    let (moving, german) = (stdout(&raftworks(&moving)), stdout(&raftworks(&german)));
    assert!(moving.contains("@keyframes") && moving.contains(">leader<"));
    assert!(german.contains(">Leader<") && german.contains("data-theme=\"dark\""));
    // Without a moment, it is the end that is drawn.
    let end = stdout(&raftworks(&["picture", &file]));
    assert_eq!(end, stdout(&raftworks(&["picture", &file, "--at", "6s"])));
}

#[test]
fn sentences_are_moments_and_each_view_has_a_picture() {
    let file = scenario("leader-crash");
    let stretch = ["--from", "The leader has", "--to", "With an entry"];
    for (view, part) in [
        ("picture", "patience"),
        ("logs", "log-head"),
        ("sequence", "needle"),
    ] {
        let all = [&["picture", &file, "--view", view][..], &stretch].concat();
        let svg = stdout(&raftworks(&all));
        assert!(svg.contains("@keyframes") && svg.contains(part), "{view}");
        assert!(
            svg.contains("committed five entries") && !svg.contains("inherited"),
            "{view}"
        );
    }
}

#[test]
fn a_link_is_drawn_at_its_moment() {
    let file = scenario("leader-crash");
    let link = stdout(&raftworks(&["link", &file, "--at", "1s"]));
    let drawn = stdout(&raftworks(&["picture", "--link", &link]));
    assert_eq!(drawn, stdout(&raftworks(&["picture", &file, "--at", "1s"])));
}

#[test]
fn what_cannot_be_drawn_is_said() {
    let file = scenario("leader-crash");
    let table: [(&[&str], &str); 6] = [
        (&["--from", "2s", "--to", "1s"], "later than --from"),
        (&["--from", "2s"], "--to"),
        (
            &["--from", "2s", "--to", "9s"],
            "--to: expected at most 6000ms",
        ),
        (&["--at", "soon"], "expected a time such as 1.2s"),
        (&["--view", "log"], "logs"),
        (
            &["--at", "1s", "-o", "/nowhere/a.svg"],
            "cannot write /nowhere/a.svg",
        ),
    ];
    for (options, says) in table {
        let output = raftworks(&[&["picture", &file][..], options].concat());
        assert_eq!(output.status.code(), Some(2), "{options:?}");
        assert!(stderr(&output).contains(says), "{}", stderr(&output));
    }
}
