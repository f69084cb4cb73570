//! Tests what the history says when a script stops or ends.

use raftworks_scenario::{Run, parse_action};
use raftworks_sim::{Action, Time};
use raftworks_view::app::sandbox::{new_cluster, new_cluster_text};
use raftworks_view::explain::journal::{lines, newest_line};

use crate::first_picture::run_of;

const ENDS: &str = "The script ends";
const STOPS: &str = "The script stops: you take over";
const LAST_TURN: &str = "The script stops repeating: the scenario ends at 10.000 s";

const REPEATING: &str = "client pause 150ms..300ms\n\
                         at 1s every 2s crash leader\nthen after 600ms restart down\n\
                         at 2s every 3s partition minority | rest\nthen after 700ms heal\n";

/// Plays well past `until`, and asserts the times in milliseconds and texts of the script's lines.
#[track_caller]
fn assert_script_lines(mut run: Run, expected: &[(u64, &str)]) {
    run.seek_time(Time(15_000_000));
    let mut found: Vec<(u64, String)> = lines(&run, run.journal().lines().len())
        .filter(|line| line.text.contains("script"))
        .map(|line| (line.time.0 / 1_000, line.text.replace('\u{a0}', " ")))
        .collect();
    found.reverse();

    let found: Vec<(u64, &str)> = found.iter().map(|(ms, text)| (*ms, &**text)).collect();
    assert_eq!(found, expected, "{}", run.scenario());
}

fn acted(text: &str, ms: u64, action: Action) -> Run {
    let mut run = run_of(text);
    run.seek_time(Time(ms * 1_000));
    run.act(Time(ms * 1_000), action);
    run
}

#[test]
fn a_script_ends_with_its_last_step() {
    for (text, expected) in [
        ("at 0s crash 1", &[(0, ENDS)][..]),
        (
            "at 1s crash 1\nthen restart 1\nat 12s heal",
            &[(12_000, ENDS)],
        ),
        ("at 1s crash 1\nwhen snapshot heal", &[]),
        (
            "at 1s crash 1\nwhen snapshot heal\nat 2s take-over",
            &[(2_000, ENDS)],
        ),
        (REPEATING, &[(9_000, LAST_TURN), (9_600, ENDS)]),
        (
            "at 1s every 3s heal",
            &[(10_000, LAST_TURN), (10_000, ENDS)],
        ),
        (
            "at 1s every 4s heal\nwhen snapshot heal",
            &[(9_000, LAST_TURN)],
        ),
        (
            "at 1s every 4s name 1 as one\nthen crash one",
            &[(9_000, LAST_TURN), (9_000, ENDS)],
        ),
    ] {
        assert_script_lines(run_of(text), expected);
    }
}

#[test]
fn a_script_stops_only_if_the_user_cancels_a_step() {
    let take_over = |text, ms| acted(text, ms, Action::TakeOver);
    assert_script_lines(take_over(REPEATING, 2_500), &[(2_500, STOPS)]);
    assert_script_lines(take_over("when snapshot heal", 500), &[(500, STOPS)]);
    assert_script_lines(take_over("at 1s crash 1", 2_000), &[(1_000, ENDS)]);

    let saved = "at 5s crash 1\nat 2s event 1 take-over\nthen at 3s event 2 crash 2";
    assert_script_lines(run_of(saved), &[(2_000, STOPS)]);

    let write = parse_action("write x=1").unwrap();
    assert_script_lines(acted("at 1s crash 1", 500, write), &[(1_000, ENDS)]);
}

#[test]
fn undoing_the_takeover_removes_its_line() {
    let mut run = acted("at 3s crash 1", 2_000, Action::TakeOver);
    run.undo_action();
    assert_script_lines(run, &[(3_000, ENDS)]);
}

#[test]
fn a_run_without_scripted_actions_has_no_script_to_end() {
    assert_script_lines(new_cluster(5).run, &[]);
    for text in ["", "at 1s say \"Hello.\"", "at 1s event 9 crash 1"] {
        assert_script_lines(run_of(text), &[]);
    }

    let extended = new_cluster_text(5) + "at 2s crash 1";
    assert_script_lines(run_of(&extended), &[(2_000, ENDS)]);
}

#[test]
fn the_end_of_a_script_does_not_hide_its_last_action() {
    let mut run = run_of("at 1s crash 1");
    run.seek_time(Time(1_000_000));
    assert_eq!(newest_line(&run).unwrap(), "Latest: S1 crashes.");
}

#[test]
fn a_saved_takeover_names_what_it_cancels_if_the_script_continues() {
    const CANCELS: &str = "You take over, which cancels line 1 of the script";
    let saved = "at 2s event 1 take-over\nthen at 2s event 2 crash 1\nat 3s write b=2";
    for canceled in ["at 6s crash 2", "when snapshot heal", "at 1s every 2s heal"] {
        let run = run_of(&format!("{canceled}\n{saved}"));
        assert_script_lines(run, &[(2_000, CANCELS), (3_000, ENDS)]);
    }

    let run = run_of(&format!("at 7s heal\nat 6s crash 2\n{saved}"));
    let several = format!("{CANCELS} and other steps");
    assert_script_lines(run, &[(2_000, &several), (3_000, ENDS)]);

    let nothing_left = run_of(&format!("at 1s crash 2\n{saved}"));
    assert_script_lines(nothing_left, &[(3_000, ENDS)]);

    let replayed = acted("at 5s event 9 crash 1", 2_000, Action::TakeOver);
    assert_script_lines(replayed, &[(2_000, CANCELS)]);
}
