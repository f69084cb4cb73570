//! The quorum lab answers what-if questions about a cluster: which failures it survives, which
//! quorum sizes are safe, where the leader should be, and how to change the membership.
//!
//! Unlike the other labs, it draws on the cluster view, where a click marks a server or a link as
//! failed without affecting the run.

pub mod advice;
pub mod labels;
pub mod membership_plan;
pub mod overlap;
pub mod placement;
pub mod state;
pub mod tolerance;
mod url_parameter;
pub mod view;

use raftworks_view::app::state::{AppState, Tab, UiChange};
use raftworks_view::selection::Selection;
use view::QuorumQuestion;

use crate::parameters::LabParameters;

/// Applies a UI change like [`AppState::with_change`], and also updates the quorum lab's question.
#[must_use]
pub fn reduce(app: &AppState, change: &UiChange) -> AppState {
    let mut next = app.with_change(change);
    let mut question = QuorumQuestion::of(&next);
    match *change {
        // A question can be asked from any tab, and opens this lab rather than the last one used.
        UiChange::SetLabState(ref state) if state.tab == Tab::Labs => {
            next.last_lab = Tab::Labs;
            return next.with_change(&UiChange::SwitchTab(Tab::Labs));
        }
        UiChange::SwitchTab(_) => question = QuorumQuestion::default(),
        // The hypothetical failures have just been injected.
        UiChange::ActionApplied if matches!(question, QuorumQuestion::Failures(_)) => {
            question = QuorumQuestion::default();
        }
        // The click belongs to the partition that is being drawn.
        UiChange::Select(Selection::Server(_)) if app.partition_side.is_some() => return next,
        UiChange::Select(selection) if app.lab_handles_clicks() => question.on_click(selection),
        _ => return next,
    }
    next.set_lab_state(question.into_state());
    next
}
