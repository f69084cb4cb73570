//! Runs JavaScript through the tests of a stage.

use std::rc::Rc;

use raftworks_stages::javascript::{QuickJs, Script};
use raftworks_stages::{Outcome, Program, Replay, Report, Session, Stage, Trial};

/// The number of seeds in a whole test.
pub(crate) const SEED_COUNT: u32 = raftworks_stages::SEEDS.end - raftworks_stages::SEEDS.start;

/// Returns the scenarios of `stage`, and its first `seeds` seeds.
pub(crate) fn trials(stage: Stage, seeds: u32) -> impl Iterator<Item = Trial> {
    Trial::all(stage, 1..seeds + 1)
}

/// Starts an engine with `source`.
pub(crate) fn load(source: &str) -> Rc<dyn Program> {
    Rc::new(Script::load(QuickJs::new().unwrap(), source).unwrap())
}

/// Runs each of `trials` when its outcome is needed.
pub(crate) fn outcomes(
    source: &str,
    trials: impl IntoIterator<Item = Trial>,
) -> impl Iterator<Item = (Trial, Outcome)> {
    let program = load(source);
    trials.into_iter().map(move |trial| {
        let outcome = trial.plan().unwrap().run(&program).unwrap();
        (trial, outcome)
    })
}

/// Tests `source` with the first `seeds` seeds of `stage`.
pub(crate) fn test(stage: Stage, seeds: u32, source: &str) -> Report {
    Session::new(stage, 1..seeds + 1, None).run(|_| Ok(load(source)))
}

/// Returns the shrunk failure of `source`, which must fail `stage`.
pub(crate) fn failure(stage: Stage, source: &str) -> Replay {
    match test(stage, SEED_COUNT, source) {
        Report::Failed(failure) => {
            Replay::new(failure.trial, failure.transcript, "raft.js").unwrap()
        }
        Report::Passed(_) => panic!("stage {stage} passed"),
        other => panic!("stage {stage}: {other:?}"),
    }
}
