//! Runs JavaScript through the tests of a stage.

use std::rc::Rc;

use raftworks_stages::javascript::{QuickJs, Script};
use raftworks_stages::{Replay, Report, SEEDS, Session, Stage};

/// Tests `source` with the first `seeds` seeds of `stage`.
pub(crate) fn test(stage: Stage, seeds: u32, source: &str) -> Report {
    let load = |_| Ok(Rc::new(Script::load(QuickJs::new()?, source).unwrap()) as _);
    Session::new(stage, seeds, None).run(load)
}

/// Returns the shrunk failure of `source`, which must fail `stage`.
pub(crate) fn failure(stage: Stage, source: &str) -> Replay {
    match test(stage, SEEDS, source) {
        Report::Failed(it) => Replay::new(it.trial, it.transcript, "raft.js").unwrap(),
        Report::Passed(_) => panic!("stage {stage} passed"),
        other => panic!("stage {stage}: {other:?}"),
    }
}
