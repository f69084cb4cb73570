//! Checks the starting file and the solution of each stage.

use raftworks_stages::{Report, SEEDS, Stage};

use crate::common::{failure, test};

#[test]
fn every_starting_file_fails_its_stage() {
    for stage in Stage::ALL {
        let replay = failure(stage, stage.starting_file());
        assert!(replay.failure().is_some(), "stage {stage}");
        replay.recording.play().unwrap();
    }
}

#[test]
fn every_solution_passes_its_stage() {
    for stage in Stage::ALL {
        let Report::Passed(pass) = test(stage, SEEDS, stage.solution()) else {
            panic!("the solution of stage {stage} fails");
        };
        assert_eq!(pass.notes, [], "stage {stage}");
    }
}
