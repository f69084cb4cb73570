//! Shows whether the quorum sizes that the user chose for elections and for commits are safe. If
//! they are, the view shows how many failures the cluster tolerates. Otherwise it shows two quorums
//! that do not overlap.

use raftworks_sim::{Action, Configuration, MemberChange, Members, Quorums};
use raftworks_view::app::commands::UiCommand;

use super::{LabButton, LabDetails, QuorumLabView, show_disjoint_quorums};
use crate::quorum::labels;
use crate::quorum::overlap::disjoint_for_sizes;
use crate::quorum::tolerance::QuorumSystem;
use crate::t;

/// Builds the view for `sizes`: two disjoint quorums if the sizes are unsafe, and otherwise their
/// fault tolerance.
pub(super) fn view(configuration: &Configuration, sizes: Quorums) -> QuorumLabView {
    let voters = configuration.voters();
    let sizes = Quorums {
        election: sizes.election.clamp(1, voters.len().max(1)),
        commit: sizes.commit.clamp(1, voters.len().max(1)),
    };
    let view = QuorumLabView {
        question: t!("quorum-is-less-enough"),
        details: LabDetails::Sizes(sizes),
        ..QuorumLabView::default()
    };
    if let Some(disjoint) = disjoint_for_sizes(voters, sizes) {
        return show_disjoint_quorums(view, &disjoint);
    }
    let members = Members::new(voters.to_vec()).and_then(|members| members.with_quorums(sizes));
    let quorums = members
        .ok()
        .and_then(|members| QuorumSystem::of(&members.into()).ok());
    let fault_tolerance = quorums.map_or(0, |quorums| quorums.fault_tolerance());
    let change = MemberChange::Quorums(sizes);
    let apply = UiCommand::Act(vec![Action::Change { change, by: None }]);
    let is_new = configuration
        .members()
        .is_some_and(|members| members.quorums() != sizes);
    QuorumLabView {
        headline: labels::fault_tolerance(voters.len(), 0, fault_tolerance, voters),
        explanation: t!("quorum-all-meet").to_owned(),
        primary: is_new.then(|| LabButton::new("use-these", t!("experiment-use-these"), apply)),
        ..view
    }
}
