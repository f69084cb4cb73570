//! Shows whether the quorum sizes that the user chose for elections and for commits are safe. If
//! they are, the view shows how many failures the cluster tolerates. Otherwise it shows two quorums
//! that do not overlap.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Configuration, MemberChange, Quorums};
use raftworks_view::app::commands::UiCommand;

use super::{LabButton, LabDetails, QuorumLabView, refusal_reason, show_disjoint_quorums};
use crate::quorum::labels;
use crate::quorum::membership_plan::settings_of;
use crate::quorum::overlap::disjoint_for_sizes;
use crate::quorum::state::ClusterState;
use crate::quorum::tolerance::{QuorumSystem, TooManyVoters};
use crate::t;

/// Builds the view for `sizes`: two disjoint quorums if the sizes are unsafe, and otherwise their
/// fault tolerance.
pub(super) fn view(
    world: &ScenarioWorld,
    configuration: &Configuration,
    sizes: Quorums,
) -> QuorumLabView {
    let voters = configuration.voters();
    let sizes = Quorums {
        election: sizes.election.clamp(1, voters.len().max(1)),
        commit: sizes.commit.clamp(1, voters.len().max(1)),
    };
    let mut view = QuorumLabView {
        details: LabDetails::Sizes(sizes),
        ..QuorumLabView::default()
    };
    if let Some(disjoint) = disjoint_for_sizes(voters, sizes) {
        return show_disjoint_quorums(view, world, voters, &disjoint);
    }
    let Some(current) = configuration.members() else {
        return view;
    };
    let Ok(next) = current.clone().with_quorums(sizes) else {
        return view;
    };
    t!("quorum-all-overlap").clone_into(&mut view.explanation);
    view.headline = match QuorumSystem::of(&next.clone().into()) {
        Ok(quorums) => {
            let quorums = quorums.without_candidates(ClusterState::of(world).cannot_lead());
            let critical = quorums.critical_voters();
            labels::fault_tolerance(voters.len(), 0, quorums.fault_tolerance(), &critical)
        }
        Err(TooManyVoters(voters)) => t!("quorum-too-many", count = voters),
    };
    if next == *current {
        return view;
    }
    // Old and new quorums that may not overlap require joint consensus.
    let change = match current.disjoint_from(&next) {
        None => MemberChange::Quorums(sizes),
        Some(_) => MemberChange::Replace {
            members: settings_of(&next),
            stay: false,
        },
    };
    let action = Action::Change { change, by: None };
    let state = ClusterState::of(world);
    let lacks_quorum = |configuration: &Configuration| {
        QuorumSystem::of(configuration)
            .is_ok_and(|quorums| state.assess(&quorums).is_err() || !state.leader_commits(&quorums))
    };
    view.disabled_reason = if lacks_quorum(configuration) {
        Some(t!("quorum-plan-unavailable").to_owned())
    } else if lacks_quorum(&next.into()) {
        Some(t!("quorum-plan-loses-quorum").to_owned())
    } else {
        refusal_reason(world, &action)
    };
    let apply = UiCommand::Act(vec![action]);
    view.primary = Some(LabButton::new(
        LabButton::APPLY,
        t!("experiment-apply"),
        apply,
    ));
    view
}
