//! Tests that `run` checks the player's attempt at a challenge, and not the author's solution.

use std::sync::Arc;

use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::Time;
use raftworks_view::app::share_link::{ScenarioSource, encode_run};
use raftworks_view::scenarios::{self, challenges};
use serde_json::json;

use crate::common::{file, json, raftworks, stderr, stdout};

/// A challenge without `solution` lines. The player's move follows the preparation at 100 ms.
const ELECT: &str = "servers 3
election-timeout 10min..11min
goal \"Elect S2.\" leader 2
lost \"S3 leads.\" leader 3
moves election
par 1
at 100ms crash 1
";

/// A run as a player has left it in the playground.
struct Played {
    text: String,
    run: Run,
}

impl Played {
    /// Makes each move at its time in milliseconds, and runs for another 200 ms.
    fn new(text: &str, moves: &[(u64, &str)]) -> Played {
        let scenario = Scenario::parse(text).unwrap();
        let seed = scenario.seed;
        let mut run = Run::new(Arc::new(scenario), seed);
        let mut now = Time(0);
        for &(ms, action) in moves {
            now = Time(ms * 1_000);
            run.seek_time(now);
            run.act(now, parse_action(action).unwrap());
        }
        run.seek_time(now.after_us(200_000));

        let text = text.to_owned();
        Played { text, run }
    }

    /// Watches the solution of a built-in challenge to its end.
    fn watching(key: &str) -> Played {
        let Played { text, run } = Played::new(built_in(key), &[]);
        let mut run = challenges::demonstration(&run).unwrap();
        run.seek(run.frontier());
        Played { text, run }
    }

    fn link_at(&self, moment: u64) -> String {
        let mut run = self.run.fork();
        run.seek(moment);
        let source = ScenarioSource::from_text(self.text.clone());
        let fragment = encode_run(&run, &source, run.world().now().0).unwrap();
        format!("https://example.com/raftworks/#{fragment}")
    }

    fn link(&self) -> String {
        self.link_at(self.run.frontier())
    }

    /// Checks the last line for a link to the end, for rewound links, and for the saved file.
    #[track_caller]
    fn assert_ends_with(&self, expected: &str) {
        let after_last_move = self.run.actions().last().map_or(0, |last| last.number + 1);
        for moment in [self.run.frontier(), after_last_move, 0] {
            assert_last_line(&["run", "--link", &self.link_at(moment)], expected);
        }

        if !self.run.actions().is_empty() {
            let saved = as_scenario(&self.text, &self.run);
            assert_last_line(&["run", &file("saved.raft", saved.as_bytes())], expected);
        }
    }
}

fn built_in(key: &str) -> &'static str {
    scenarios::find(key).unwrap().text()
}

fn split_vote(candidates: &[&str]) -> Played {
    let moves: Vec<_> = candidates.iter().map(|&action| (220, action)).collect();
    Played::new(built_in("challenge-split-vote"), &moves)
}

#[track_caller]
fn assert_last_line(arguments: &[&str], expected: &str) {
    let output = raftworks(arguments);
    let text = stdout(&output);
    assert_eq!(text.lines().last(), Some(expected), "{}", stderr(&output));
    let status = i32::from(!expected.starts_with("PASSED"));
    assert_eq!(output.status.code(), Some(status), "{text}");
}

#[test]
fn a_useless_move_does_not_solve_a_challenge() {
    let link = "#v=2&scenario=challenge-figure-8&seed=1&at=1&time=0&do=0+at+0s+crash+3";
    assert_last_line(
        &["run", "--link", link],
        "FAILED: unsolved after 1 move, 0 of 2 goals met",
    );

    let result = json(&["run", "--link", link, "--json"]);
    assert_eq!(result["verdict"], "failed");
    assert_eq!(
        result["challenge"],
        json!({"outcome": "unsolved", "moves": 1, "par": 5, "goals": 2, "goals_met": 0})
    );
}

#[test]
fn each_outcome_is_reported_wherever_the_playhead_was() {
    let void = "FAILED: void after 1 move; an action was too early or not permitted";
    for (moves, outcome, line) in [
        (
            &[(100, "campaign 2")][..],
            "solved",
            "PASSED: solved in 1 move, par 1",
        ),
        (
            &[],
            "unsolved",
            "FAILED: unsolved after 0 moves, 0 of 1 goal met",
        ),
        (
            &[(100, "campaign 3")],
            "lost",
            "FAILED: lost after 1 move, 0 of 1 goal met",
        ),
        (&[(100, "restart 1"), (100, "campaign 2")], "void", void),
        (&[(50, "campaign 2")], "void", void),
    ] {
        let played = Played::new(ELECT, moves);
        played.assert_ends_with(line);

        let result = json(&["run", "--link", &played.link(), "--json"]);
        assert_eq!(result["challenge"]["outcome"], outcome);
        assert_eq!(result["ok"], outcome == "solved");
    }
}

#[test]
fn a_win_after_the_end_of_the_scenario_counts() {
    let played = Played::new(ELECT, &[(30_000, "campaign 2")]);
    played.assert_ends_with("PASSED: solved in 1 move, par 1");

    assert_last_line(
        &["run", "--link", &played.link(), "--until", "20s"],
        "FAILED: unsolved after 0 moves, 0 of 1 goal met",
    );
}

#[test]
fn a_win_counts_the_moves_of_the_player() {
    split_vote(&["campaign 2", "campaign 3", "campaign 4", "campaign 5"])
        .assert_ends_with("PASSED: solved in 4 moves, par 3");
}

#[test]
fn a_win_does_not_depend_on_the_solution_or_the_expectations_of_the_author() {
    for line in [
        "solution campaign 3",
        "expect never leader from 0s to 1s",
        "expect leader 3 by 10s",
    ] {
        Played::new(&format!("{ELECT}{line}\n"), &[(100, "campaign 2")])
            .assert_ends_with("PASSED: solved in 1 move, par 1");
    }
}

#[test]
fn watching_a_solution_is_no_win_but_making_its_moves_is() {
    for challenge in &challenges::LIST {
        let watched = Played::watching(challenge.key);
        watched.assert_ends_with("FAILED: watched the solution");

        // The first action only marks the others as the author's.
        let (mark, moves) = watched.run.actions().split_first().unwrap();
        let mut run = Run::new(Arc::clone(watched.run.scenario()), watched.run.seed());
        run.seek(mark.number);
        for taken in moves {
            run.seek(taken.number - 1);
            run.act(taken.time, taken.action.clone());
        }

        let par = run.scenario().challenge.par.unwrap();
        let own = Played { run, ..watched };
        let result = json(&["run", "--link", &own.link_at(0), "--json"]);
        assert_eq!(result["verdict"], "passed", "{}", challenge.key);
        assert_eq!(result["challenge"]["moves"], par, "{}", challenge.key);
    }
}

#[test]
fn the_file_of_a_challenge_is_no_attempt() {
    let result = json(&["run", "challenge-split-vote", "--json"]);
    assert_eq!(result["verdict"], "passed");
    assert_eq!(result.get("challenge"), None);
}

#[cfg(unix)]
#[test]
fn the_loop_of_the_teaching_guide_grades_a_hundred_links() {
    use std::fmt::Write as _;
    use std::path::Path;
    use std::process::Command;

    let guide = include_str!("../../../docs/teach-a-course.md");
    let mut blocks = guide
        .split("```sh\n")
        .filter_map(|rest| rest.split_once("```"));
    let (code, _) = blocks.find(|(code, _)| code.contains("--link")).unwrap();

    let win = split_vote(&["campaign 2", "campaign 3", "campaign 4"]);
    let submissions = [
        (win.link(), "PASSED: solved in 3 moves, par 3"),
        (win.link_at(0) + "\r", "PASSED: solved in 3 moves, par 3"),
        (
            split_vote(&["campaign 2"]).link(),
            "FAILED: unsolved after 1 move, 0 of 1 goal met",
        ),
        (
            Played::watching("challenge-split-vote").link(),
            "FAILED: watched the solution",
        ),
        (
            Played::new(ELECT, &[(100, "campaign 2")]).link(),
            "not this challenge",
        ),
        (
            "#v=2&scenario=leader-crash&seed=1".to_owned(),
            "not this challenge",
        ),
        (
            win.link().split_once("&digest").unwrap().0.to_owned(),
            "invalid link",
        ),
    ];
    let mut links = String::new();
    let mut expected = String::new();
    for (number, (link, result)) in (0..100).zip(submissions.iter().cycle()) {
        writeln!(links, "student-{number} {link}").unwrap();
        writeln!(expected, "student-{number}\t{result}").unwrap();
    }

    // An editor may leave the last line without its end.
    let links = file("links.txt", links.trim_end().as_bytes());
    let folder = Path::new(&links).parent().unwrap();
    let binaries = Path::new(env!("CARGO_BIN_EXE_raftworks")).parent().unwrap();
    let path = format!("{}:{}", binaries.display(), std::env::var("PATH").unwrap());
    let mut shell = Command::new("sh");
    shell
        .args(["-c", code])
        .current_dir(folder)
        .env("PATH", path);
    assert!(shell.output().unwrap().status.success());

    let grades = std::fs::read_to_string(folder.join("grades.tsv")).unwrap();
    assert_eq!(grades, expected);
}
