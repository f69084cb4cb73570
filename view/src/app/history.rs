//! The steps that Undo and Redo move through.

use raftworks_sim::Action;

/// One step of a tab's undo history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum HistoryStep {
    /// The actions that one command performed.
    Actions(Vec<Action>),
    /// A new cluster replaced the run.
    NewCluster,
    /// A copy of another tab's run replaced the run.
    OpenInExplore,
    /// The run was restarted.
    Restart,
    /// A scenario, link or trace replaced the run.
    Open,
}
