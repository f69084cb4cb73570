//! Computes the text, data and buttons for the quorum lab, a playground page for exploring quorums
//! and fault tolerance.
//!
//! The lab answers four questions about the user's cluster: how many servers can fail, how to
//! change the voters, which server should be leader, and whether given quorum sizes are safe.

mod cache;
mod downtime;
mod fault_tolerance;
mod members;
mod placement;
mod question;
mod sizes;

pub use cache::QuorumCache;
pub use downtime::{
    AnnualDowntime, annual_downtimes, downtime_reading, downtime_ticks, voter_advice,
};
pub use question::{MAX_EXTRA_DELAY_MS, QuorumQuestion, WhatIf};
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Action, EventKind, Members, Quorums, ServerId};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::cluster::WhatIfOverlay;
use raftworks_view::describe;

use crate::quorum::demonstration::demonstration;
pub use crate::quorum::membership_plan::ChangeStrategy;
use crate::quorum::overlap::{DisjointPair, SafetyRisk};
use crate::quorum::state::depends_on_chance;
use crate::t;

/// The quorum lab's answer to one question about a cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct QuorumLabView {
    /// The answer, in one sentence.
    pub headline: String,
    /// An explanation of the answer, or a hint about what to try next.
    pub explanation: String,
    /// The hypothetical state to draw over the cluster view.
    pub overlay: WhatIfOverlay,
    /// Number of voters in the current configuration.
    pub voters: usize,
    /// Whether the cluster is one that the downtime table describes: it uses plain majorities, and
    /// every voter may lead.
    pub is_plain: bool,
    /// Supporting data shown below the answer.
    pub details: LabDetails,
    /// A run of this cluster that shows the violation that the answer warns of.
    pub demonstration: Option<Scenario>,
    /// The primary button, if there is one.
    pub primary: Option<LabButton>,
    /// The reason that the primary button is disabled, if it is.
    pub disabled_reason: Option<String>,
    /// Secondary buttons.
    pub secondary: Vec<LabButton>,
    /// The latency from each server to each other one in milliseconds, if the question needs it.
    pub link_latencies: Vec<Vec<String>>,
}

/// A button shown with an answer in the quorum lab.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LabButton {
    /// Stable identifier, used by tests.
    pub name: &'static str,
    /// The label.
    pub label: String,
    /// The command to run when the button is pressed.
    pub command: UiCommand,
}

impl LabButton {
    /// The name of the button that applies the hypothetical change to the cluster.
    pub const APPLY: &str = "apply";

    fn new(name: &'static str, label: impl Into<String>, command: UiCommand) -> LabButton {
        let label = label.into();
        LabButton {
            name,
            label,
            command,
        }
    }
}

/// Supporting data shown below an answer.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum LabDetails {
    /// Annual downtime for several cluster sizes.
    #[default]
    Downtime,
    /// The plan for a membership change.
    Steps {
        /// One button for each change strategy, and whether that strategy is selected.
        strategies: Vec<(LabButton, bool)>,
        /// The steps of the selected plan.
        steps: Vec<PlanStepView>,
    },
    /// The election and commit quorum sizes.
    Sizes(Quorums),
    /// The hypothetical extra delay of each server, in milliseconds.
    Delays(Vec<u64>),
}

/// One step of a membership change plan, as text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PlanStepView {
    /// Description of the change.
    pub description: String,
    /// The fault tolerance after the step.
    pub fault_tolerance: String,
    /// A caveat about the resulting configuration, if there is one.
    pub warning: Option<&'static str>,
}

/// Builds the view that answers `question` for the cluster in `world`.
pub fn quorum_lab_view(
    world: &ScenarioWorld,
    question: &QuorumQuestion,
    cache: &QuorumCache,
) -> QuorumLabView {
    let Some(configuration) = raftworks_view::panels::members::effective_configuration(world)
    else {
        return QuorumLabView {
            headline: t!("quorum-unavailable").to_owned(),
            ..QuorumLabView::default()
        };
    };
    let view = match question {
        QuorumQuestion::Failures(what_if) => {
            fault_tolerance::view(world, configuration, what_if, cache)
        }
        QuorumQuestion::Members { target, strategy } => {
            members::view(world, configuration, (target, *strategy), cache)
        }
        QuorumQuestion::Leader { extra_delays_ms } => with_caveat(
            placement::view(world, configuration, extra_delays_ms),
            world,
        ),
        QuorumQuestion::Sizes(sizes) => sizes::view(world, configuration, *sizes),
    };
    let voters = configuration.voters();
    let may_lead = |&id| {
        world
            .host(id)
            .is_some_and(|host| host.node().may_campaign())
    };
    let uses_majorities = |members: &Members| members.quorums() == Quorums::majority(voters.len());
    QuorumLabView {
        voters: voters.len(),
        is_plain: !configuration.is_joint()
            && configuration.members().is_some_and(uses_majorities)
            && voters.iter().all(may_lead),
        ..view
    }
}

/// Returns the reason that the leader would refuse `action` now, for example because the previous
/// change is not yet committed.
fn refusal_reason(world: &ScenarioWorld, action: &Action) -> Option<String> {
    let mut dry_run = world.clone();
    match &dry_run.act(dry_run.now(), action.clone()).kind {
        EventKind::Acted { skipped, .. } => skipped.as_ref().map(describe::skip_reason),
        _ => None,
    }
}

/// Appends a caveat to the explanation if chance can change the answer.
fn with_caveat(mut view: QuorumLabView, world: &ScenarioWorld) -> QuorumLabView {
    if depends_on_chance(world) {
        view.explanation = [&view.explanation, " ", t!("quorum-depends-on-chance")].concat();
    }
    view
}

/// Highlights two disjoint quorums of `voters` in `view`, with the leaders that they allow, and adds
/// a run that demonstrates the resulting violation.
fn show_disjoint_quorums(
    mut view: QuorumLabView,
    world: &ScenarioWorld,
    voters: &[ServerId],
    disjoint: &DisjointPair,
) -> QuorumLabView {
    let [first, second] = disjoint
        .quorums
        .each_ref()
        .map(|ids| describe::servers(ids));
    let (headline, explanation) = match disjoint.risk {
        SafetyRisk::TwoLeaders => (
            t!("quorum-two-leaders"),
            t!("quorum-elected-by", first, second),
        ),
        SafetyRisk::LostWrite => (
            t!("quorum-lost-write"),
            t!("quorum-lost-write-explanation", first, second),
        ),
    };
    headline.clone_into(&mut view.headline);
    view.explanation = explanation;
    view.overlay.quorums = disjoint.quorums.to_vec();
    view.overlay.is_unsafe = true;
    let leaders = disjoint
        .quorums
        .iter()
        .filter_map(|quorum| quorum.first().copied());
    let label = |text: &'static str| move |id: ServerId| (id, text.to_owned());
    if disjoint.risk == SafetyRisk::TwoLeaders {
        view.overlay.labels = leaders.clone().map(label(t!("quorum-leader"))).collect();
        view.overlay.leaders = Some(leaders.collect());
    } else {
        let (new_leader, holders) = (leaders.take(1), disjoint.quorums[1].iter().copied());
        view.overlay.leaders = Some(new_leader.clone().collect());
        let holders = holders.map(label(t!("quorum-has-write")));
        view.overlay.labels = new_leader
            .map(label(t!("quorum-new-leader")))
            .chain(holders)
            .collect();
    }
    view.demonstration = demonstration(world.hosts().len(), voters, disjoint);
    view.secondary.splice(0..0, view.primary.take());
    view
}

#[cfg(test)]
mod tests;
