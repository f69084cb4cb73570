//! Builds the part of the quorum lab that plans a membership change. The user picks which servers
//! should be voters, sees the steps that lead there, and executes them one at a time.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, AdminRefusal, Configuration, Host, MemberChange, Selector, ServerId, SkipReason,
};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Panel, UiChange};
use raftworks_view::cluster::WhatIfOverlay;
use raftworks_view::describe;
use raftworks_view::describe::{number_word, servers};

use super::{
    LabButton, LabDetails, PlanStepView, QuorumCache, QuorumLabView, QuorumQuestion, refusal_reason,
};
use crate::quorum::membership_plan::{ChangeStrategy, MembershipStep, PlanError, StepWarning};
use crate::quorum::state::ClusterState;
use crate::t;

/// Fraction of the time that each server is assumed to be down when evaluating a step.
const FAILURE_PROBABILITY: f64 = 0.01;

/// Builds the view of the plan that leads to the `target` voters.
pub(super) fn view(
    world: &ScenarioWorld,
    configuration: &Configuration,
    (target, strategy): (&[ServerId], ChangeStrategy),
    cache: &QuorumCache,
) -> QuorumLabView {
    let strategies = [
        (
            ChangeStrategy::SingleServer,
            "single-server",
            t!("quorum-one-by-one"),
        ),
        (
            ChangeStrategy::JointConsensus,
            "joint-consensus",
            t!("quorum-joint-consensus"),
        ),
    ];
    let strategies = strategies.into_iter().map(|(other, name, label)| {
        let target = target.to_vec();
        let asked = QuorumQuestion::Members {
            target,
            strategy: other,
        };
        let command = UiCommand::Ui(asked.into_change());
        (LabButton::new(name, label, command), other == strategy)
    });
    let mut view = QuorumLabView {
        overlay: membership_overlay(world, configuration.voters(), target),
        ..QuorumLabView::default()
    };
    let asked = (
        configuration.clone(),
        target.to_vec(),
        strategy,
        ClusterState::of(world),
    );
    let steps = cache.steps(asked, FAILURE_PROBABILITY);
    let other = UiCommand::Ui(UiChange::ShowPanel(Panel::Members));
    let other = LabButton::new("members", t!("quorum-members"), other);
    match &steps {
        Ok(steps) if steps.is_empty() => {
            view.headline = match target.len() {
                1 => t!("quorum-one-voter").to_owned(),
                voters => t!("quorum-voters", voters = number_word(voters)),
            };
            t!("quorum-tap-members").clone_into(&mut view.explanation);
        }
        Ok(steps) => {
            view.headline = match steps.len() {
                1 => t!("quorum-one-step").to_owned(),
                count => t!("quorum-steps", count = number_word(count)),
            };
            let lowest =
                |step: &MembershipStep| step.fault_tolerance.min(step.fault_tolerance_before);
            view.explanation = match steps.iter().map(lowest).min() {
                Some(failures @ 1..) => {
                    t!(
                        "quorum-during-change",
                        may_fail = tolerance_phrase(failures)
                    )
                }
                _ => t!("quorum-plan-has-no-margin").to_owned(),
            };
            if let Some(change) = steps[0].change.clone() {
                let label = step_label(&steps[0]);
                let action = Action::Change { change, by: None };
                view.disabled_reason = refusal_reason(world, &action);
                view.primary = Some(LabButton::new(
                    "next-step",
                    label,
                    UiCommand::Act(vec![action]),
                ));
            }
        }
        Err(reason) => {
            t!("quorum-plan-impossible").clone_into(&mut view.headline);
            view.explanation = match reason {
                PlanError::InvalidConfiguration(error) => {
                    let refusal = AdminRefusal::Members(error.clone());
                    describe::skip_reason(&SkipReason::Refused(refusal))
                }
                PlanError::TooManyVoters(too_many) => t!("quorum-too-many", count = too_many.0),
                PlanError::Unavailable => t!("quorum-plan-unavailable").to_owned(),
                PlanError::LosesQuorum => t!("quorum-plan-loses-quorum").to_owned(),
                PlanError::CannotCatchUp(id) => t!("quorum-plan-cannot-catch-up", server = id),
            };
        }
    }
    view.secondary.push(other);
    let steps = steps.unwrap_or_default();
    view.details = LabDetails::Steps {
        strategies: strategies.collect(),
        steps: steps.iter().map(step_view).collect(),
    };
    view
}

/// Returns an overlay that highlights the target voters and labels the servers that join or leave.
fn membership_overlay(
    world: &ScenarioWorld,
    current: &[ServerId],
    target: &[ServerId],
) -> WhatIfOverlay {
    let labels = |id: &ServerId| match (current.contains(id), target.contains(id)) {
        (false, true) => Some((*id, t!("quorum-joining").to_owned())),
        (true, false) => Some((*id, t!("quorum-leaving").to_owned())),
        _ => None,
    };
    let ids: Vec<ServerId> = world.hosts().iter().map(Host::id).collect();
    let is_target = |id: &ServerId| target.contains(id);
    WhatIfOverlay {
        down: ids.iter().copied().filter(|id| !is_target(id)).collect(),
        labels: ids.iter().filter_map(labels).collect(),
        quorums: vec![target.to_vec()],
        ..WhatIfOverlay::default()
    }
}

fn step_view(step: &MembershipStep) -> PlanStepView {
    let warning = step.warning.map(|warning| match warning {
        StepWarning::Fewer => t!("quorum-fewer"),
        StepWarning::Even => t!("quorum-even-no-gain"),
    });
    PlanStepView {
        description: step_label(step),
        fault_tolerance: tolerance_phrase(step.fault_tolerance),
        warning: warning.or(step.is_joint.then_some(t!("quorum-during-joint"))),
    }
}

/// Returns a mid-sentence phrase such as "tolerates one failure".
pub(super) fn tolerance_phrase(failures: usize) -> String {
    match failures {
        0 => t!("quorum-none-fails").to_owned(),
        1 => t!("quorum-one-fails").to_owned(),
        _ => t!("quorum-many-fail", failures = number_word(failures)),
    }
}

/// Returns the label that describes a step.
fn step_label(step: &MembershipStep) -> String {
    let server_name = |selector: &Selector| match selector {
        Selector::Server(id) => servers(&[*id]),
        other => other.to_string(),
    };
    match &step.change {
        None => t!("quorum-automatic-step").to_owned(),
        Some(MemberChange::AddLearner(selector)) => {
            t!("quorum-add-learners", servers = server_name(selector))
        }
        Some(MemberChange::AddVoter(selector)) => t!("quorum-add", server = server_name(selector)),
        Some(MemberChange::Remove(selector)) => t!("quorum-remove", server = server_name(selector)),
        Some(MemberChange::Replace { members, .. }) if !step.is_joint => {
            t!("quorum-add-learners", servers = servers(&members.learners))
        }
        Some(MemberChange::Leave) => t!("quorum-leave-joint").to_owned(),
        Some(_) => t!("quorum-enter-joint").to_owned(),
    }
}
