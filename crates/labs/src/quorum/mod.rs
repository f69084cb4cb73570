//! The fault tolerance lab answers what-if questions about a cluster: which failures it survives, which
//! quorum sizes are safe, where the leader should be, and how to change the membership.
//!
//! Unlike the other labs, it draws on the cluster view, where a click marks a server or a link as
//! failed without affecting the run.

pub mod advice;
mod demonstration;
pub mod labels;
pub mod membership_plan;
pub mod overlap;
pub mod placement;
pub mod state;
mod timers;
pub mod tolerance;
mod url_parameter;
pub mod view;

use raftworks_view::app::state::{AppState, Tab, UiChange};

/// The section on how many more failures the cluster tolerates.
pub const TOLERANCE_TAB: Tab = Tab::Lab("fault-tolerance");
/// The section on which server should be the leader.
pub const PLACEMENT_TAB: Tab = Tab::Lab("leader-placement");
/// The section that plans a membership change.
pub const PLAN_TAB: Tab = Tab::Lab("membership-plan");
/// The section on which quorum sizes are safe.
pub const SIZES_TAB: Tab = Tab::Lab("quorum-sizes");

/// Applies a UI change like [`AppState::with_change`], and forgets the hypothetical failures once
/// they have been injected.
#[must_use]
pub fn reduce(app: &AppState, change: &UiChange) -> AppState {
    let mut next = app.with_change(change);
    if *change == UiChange::ActionApplied {
        next.lab_states.retain(|state| state.tab != TOLERANCE_TAB);
    }
    next
}
