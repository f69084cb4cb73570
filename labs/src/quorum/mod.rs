//! The quorum lab: fault tolerance, quorum sizes, leader placement and membership plans.
//!
//! Unlike the other labs, it draws on the cluster view, where a click marks a server or a link as
//! failed without affecting the run.

pub mod advice;
mod link;
pub mod messages;
pub mod overlap;
pub mod placement;
pub mod plan;
pub mod tolerance;
pub mod view;

use raftworks_view::app::state::{AppState, Tab, UiChange};
use raftworks_view::selection::Selection;
use view::QuorumQuestion;

use crate::parameters::LabParameters;

/// Applies a UI change like [`AppState::with_change`], and also updates the quorum lab's question.
#[must_use]
pub fn reduce(page: &AppState, change: &UiChange) -> AppState {
    let mut next = page.with_change(change);
    let mut asked = QuorumQuestion::of(&next);
    match *change {
        // A question can be asked from any tab, and opens this lab rather than the last one used.
        UiChange::OpenQuorumLab(ref state) if state.tab == Tab::Labs => {
            next.last_lab = Tab::Labs;
            return next.with_change(&UiChange::SwitchTab(Tab::Labs));
        }
        UiChange::SwitchTab(_) => asked = QuorumQuestion::default(),
        // The hypothetical failures have just been injected.
        UiChange::ActionApplied if matches!(asked, QuorumQuestion::Failures(_)) => {
            asked = QuorumQuestion::default()
        }
        // The click belongs to the partition that is being drawn.
        UiChange::Select(Selection::Server(_)) if page.partition_side.is_some() => return next,
        UiChange::Select(selection) if page.lab_handles_clicks() => asked.on_click(selection),
        _ => return next,
    }
    next.set_lab_state(asked.into_state());
    next
}
