//! Computes the expected downtime per year for clusters of 3 to 7 servers. The quorum lab shows
//! these figures, and advises the user whether to add or remove voters.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Host, Members, ServerId};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::describe::servers;
use raftworks_view::panels::members::effective_configuration;

use super::members::tolerance_phrase;
use super::{LabButton, QuorumQuestion, refusal_reason};
use crate::experiment::statistics::SECONDS_PER_YEAR;
use crate::quorum::advice::recommend_voters;
use crate::quorum::membership_plan::{ChangeStrategy, plan};
use crate::quorum::state::ClusterState;
use crate::quorum::tolerance::QuorumSystem;
use crate::{experiment, t};

/// Cluster sizes in the downtime table.
const CLUSTER_SIZES: std::ops::RangeInclusive<u64> = 3..=7;

/// The expected downtime per year for one cluster size.
#[derive(Clone, PartialEq, Debug)]
pub struct AnnualDowntime {
    /// Number of servers in the cluster.
    pub servers: u64,
    /// The downtime as text, such as "5 min".
    pub duration: String,
    /// The downtime on a logarithmic scale from 0 (one second or less) to 1 (a month).
    pub log_fraction: f64,
}

/// Returns the annual downtime for clusters of 3 to 7 servers, each of which is down for the
/// fraction `failure_probability` of the time.
pub fn annual_downtimes(failure_probability: f64) -> Vec<AnnualDowntime> {
    let seconds = |servers: u64| {
        let members = Members::new((1..=servers).map(ServerId).collect()).ok()?;
        let quorums = QuorumSystem::of(&members.into()).ok()?;
        Some((1.0 - quorums.availability(|_| failure_probability, &[])) * SECONDS_PER_YEAR)
    };
    let all: Vec<(u64, f64)> = CLUSTER_SIZES
        .filter_map(|n| Some((n, seconds(n)?)))
        .collect();
    let downtime = |(servers, seconds)| AnnualDowntime {
        servers,
        duration: experiment::labels::format_duration(seconds),
        log_fraction: log_fraction(seconds),
    };
    all.into_iter().map(downtime).collect()
}

/// Returns the position of a downtime on the logarithmic axis.
fn log_fraction(seconds: f64) -> f64 {
    (seconds.max(1.0).log10() / (SECONDS_PER_YEAR / 12.0).log10()).clamp(0.0, 1.0)
}

/// Returns the position and the label of each tick of the downtime axis.
pub fn downtime_ticks() -> [(f64, String); 3] {
    [1.0, 60.0, 3_600.0].map(|seconds| {
        (
            log_fraction(seconds),
            experiment::labels::format_duration(seconds),
        )
    })
}

/// Compares four servers with three and with five, in one sentence.
pub fn downtime_reading(downtimes: &[AnnualDowntime]) -> Option<String> {
    let [three, four, five] = downtimes
        .first_chunk::<3>()?
        .each_ref()
        .map(|downtime| &downtime.duration);
    Some(t!("quorum-downtime-reading", three, four, five))
}

/// Returns a recommendation to add or remove voters and a button that acts on it, if that would
/// improve availability.
///
/// `failure_probability` is the fraction of the time that each server is down.
pub fn voter_advice(
    world: &ScenarioWorld,
    failure_probability: f64,
) -> Option<(String, LabButton)> {
    let configuration = effective_configuration(world)?;
    let members = configuration
        .members()
        .filter(|_| !configuration.is_joint())?;
    let (leader, voters) = (world.leader()?, members.voters());
    let state = ClusterState::of(world);
    let is_spare = |id: &ServerId| {
        let is_locked_out = members.locked_out().contains(id);
        !voters.contains(id) && !is_locked_out && state.can_replicate_to(*id)
    };
    let spares: Vec<ServerId> = world
        .hosts()
        .iter()
        .map(Host::id)
        .filter(is_spare)
        .collect();
    // Prefer to remove a faulty follower, then one that cannot lead, then the highest ID.
    let cannot_lead = state.cannot_lead();
    let followers = voters.iter().copied().filter(|id| *id != leader);
    let removable =
        followers.max_by_key(|&id| (!state.can_replicate_to(id), cannot_lead.contains(&id), id))?;
    let recommendation = recommend_voters(
        members,
        &spares,
        Some(removable),
        cannot_lead,
        failure_probability,
    )?;
    let strategy = ChangeStrategy::SingleServer;
    let target = &recommendation.voters;
    let steps = plan(configuration, target, strategy, &state, failure_probability).ok()?;
    let (before, after) = recommendation.availability;
    // Use enough decimal places to distinguish the values from 100%.
    let digits = if after < 0.999_999 { 4 } else { 6 };
    let percent = |fraction: f64| format!("{:.digits$}", 100.0 * fraction);
    let [before, after] = [before, after].map(percent);
    let joining = recommendation
        .voters
        .iter()
        .copied()
        .filter(|id| !voters.contains(id));
    let joining: Vec<ServerId> = joining.collect();
    if joining.is_empty() {
        let removed = servers(&[removable]);
        let change = steps.into_iter().next()?.change?;
        let remove = Action::Change { change, by: None };
        if refusal_reason(world, &remove).is_some() {
            return None;
        }
        let remove = UiCommand::Act(vec![remove]);
        return Some((
            t!("quorum-better-without", server = removed, before, after),
            LabButton::new("advice", t!("quorum-remove", server = removed), remove),
        ));
    }
    let target = recommendation.voters;
    let add = UiCommand::Ui(QuorumQuestion::Members { target, strategy }.into_change());
    let joining = servers(&joining);
    let may_fail = tolerance_phrase(recommendation.fault_tolerance.1);
    Some((
        t!(
            "quorum-better-with",
            server = joining,
            may_fail,
            before,
            after
        ),
        LabButton::new("advice", t!("quorum-add", server = joining), add),
    ))
}
