//! Checks the starting file and the solution of each stage.

use raftworks_stages::task::with_missing_stubs;
use raftworks_stages::{Report, Stage};

use crate::common::{SEED_COUNT, failure, test};

#[test]
fn every_starting_file_fails_its_stage() {
    for stage in Stage::ALL {
        let replay = failure(stage, stage.starting_file());
        assert!(replay.failure.is_some(), "stage {stage}");
        replay.recording.play().unwrap();
    }
}

#[test]
fn every_starting_file_is_the_previous_solution_with_todos() {
    for previous in Stage::ALL {
        let Some(stage) = previous.next() else { break };
        let expected = with_missing_stubs(previous.solution(), stage);
        let found = without_todos(stage.starting_file());
        assert_eq!(found, without_todos(&expected), "stage {stage}");
    }
}

/// Returns the lines of `file`, except for each comment that starts with `TODO`.
fn without_todos(file: &str) -> Vec<&str> {
    let mut is_todo = false;
    file.lines()
        .filter(|line| {
            is_todo = line.contains("// TODO") || (is_todo && line.trim().starts_with("//"));
            !is_todo
        })
        .collect()
}

#[test]
fn only_starting_files_have_todos_and_all_files_fit_the_editor() {
    for stage in Stage::ALL {
        let (start, solution) = (stage.starting_file(), stage.solution());
        assert!(start.contains("// TODO: ") && !solution.contains("TODO"));
        for line in start.lines().chain(solution.lines()) {
            assert!(line.chars().count() <= 80, "stage {stage}: {line}");
        }
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_solution_passes_its_stage() {
        for stage in Stage::ALL {
            let Report::Passed(pass) = test(stage, SEED_COUNT, stage.solution()) else {
                panic!("the solution of stage {stage} fails");
            };
            assert!(pass.notes.is_empty(), "stage {stage}: {:?}", pass.notes);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_solution_passes_the_earlier_stages() {
        for solved in Stage::ALL {
            for stage in Stage::ALL.into_iter().filter(|&stage| stage < solved) {
                let report = test(stage, 1, solved.solution());
                assert!(matches!(report, Report::Passed(_)), "{solved} in {stage}");
            }
        }
    }
}
