//! Builds the part of the quorum lab that recommends which server should be the leader. For each
//! server, it shows the estimated commit latency if that server were the leader.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, Configuration, DelayDistribution, Host, LinkChange, Selector, ServerId,
};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::cluster::WhatIfOverlay;
use raftworks_view::describe::{action_label, capitalize, servers};
use raftworks_view::i18n::{decimal, duration};

use super::{LabButton, LabDetails, QuorumLabView, QuorumQuestion};
use crate::experiment::statistics::median_delay_us;
use crate::quorum::placement::rank_leaders;
use crate::t;

/// Minimum relative reduction in latency that justifies a leadership transfer.
const MIN_IMPROVEMENT: f64 = 0.1;

/// Builds the view for a cluster whose servers are further away by `extra_delays_ms`.
pub(super) fn view(
    world: &ScenarioWorld,
    configuration: &Configuration,
    extra_delays_ms: &[u64],
) -> QuorumLabView {
    let mut delays_ms = extra_delays_ms.to_vec();
    delays_ms.resize(world.hosts().len(), 0);
    let view = if delays_ms.iter().all(|ms| *ms == 0) {
        recommend(world, configuration)
    } else {
        // The recommendation is hypothetical, so there is nothing to transfer.
        let reset = QuorumQuestion::Leader {
            extra_delays_ms: Vec::new(),
        };
        let reset = UiCommand::Ui(reset.into_change());
        QuorumLabView {
            primary: Some(LabButton::new("reset", t!("quorum-reset"), reset)),
            ..recommend(&with_delays(world, &delays_ms), configuration)
        }
    };
    QuorumLabView {
        details: LabDetails::Delays(delays_ms),
        ..view
    }
}

/// Returns a copy of `world` in which each link is slower by the delays of both of its ends.
fn with_delays(world: &ScenarioWorld, delays_ms: &[u64]) -> ScenarioWorld {
    let mut delayed = world.clone();
    let servers = || (1..).map(ServerId).zip(delays_ms);
    for ((from, from_ms), (to, to_ms)) in servers().flat_map(|a| servers().map(move |b| (a, b))) {
        let Some(link) = world.link(from, to).filter(|_| from != to) else {
            continue;
        };
        let us = median_delay_us(link.settings.latency) + (from_ms + to_ms) * 1_000;
        let change = LinkChange {
            latency: Some(DelayDistribution::between(us, us)),
            ..LinkChange::default()
        };
        let (from, to) = (Selector::Server(from), Selector::Server(to));
        delayed.act(delayed.now(), Action::SetLink { from, to, change });
    }
    delayed
}

/// Formats the median latency from each server to each other one, in milliseconds.
fn link_latencies(world: &ScenarioWorld) -> Vec<Vec<String>> {
    let ids = || world.hosts().iter().map(Host::id);
    let cell = |from, to| {
        let link = world.link(from, to).filter(|_| from != to)?;
        Some(decimal(
            median_delay_us(link.settings.latency) as f64 / 1_000.0,
            1,
        ))
    };
    let row = |from| ids().map(|to| cell(from, to).unwrap_or_default()).collect();
    ids().map(row).collect()
}

/// Names the servers that are labeled with the same latency as the first of `estimates`.
fn describe_ties(estimates: &[(ServerId, u64)]) -> Option<String> {
    let ((_, fastest_us), others) = estimates.split_first()?;
    let tied = others
        .iter()
        .filter(|(_, us)| duration(*us) == duration(*fastest_us));
    let tied: Vec<ServerId> = tied.map(|(id, _)| *id).collect();
    (!tied.is_empty()).then(|| capitalize(&t!("quorum-equally-fast", servers = servers(&tied))))
}

/// Labels each server with its commit latency and recommends a leader.
fn recommend(world: &ScenarioWorld, configuration: &Configuration) -> QuorumLabView {
    let estimates = rank_leaders(world, configuration);
    let view = QuorumLabView {
        overlay: WhatIfOverlay {
            labels: estimates
                .iter()
                .map(|(id, latency_us)| (*id, duration(*latency_us)))
                .collect(),
            ..WhatIfOverlay::default()
        },
        link_latencies: link_latencies(world),
        ..QuorumLabView::default()
    };
    let (Some(&(best, fastest_us)), Some(&(_, slowest_us))) = (estimates.first(), estimates.last())
    else {
        return QuorumLabView {
            headline: t!("quorum-writes-blocked").to_owned(),
            explanation: t!("quorum-no-suitable-leader").to_owned(),
            ..view
        };
    };
    let name = |id: ServerId| servers(&[id]);
    let is_worth_transfer =
        |latency_us: u64| latency_us as f64 * (1.0 - MIN_IMPROVEMENT) > fastest_us as f64;
    let current = estimates.iter().find(|(id, _)| Some(*id) == world.leader());
    let (headline, explanation) = match current {
        _ if estimates.len() == 1 => (
            capitalize(&t!("quorum-only-suitable-leader", server = name(best))),
            t!("quorum-commits-after", duration = duration(fastest_us)),
        ),
        _ if !is_worth_transfer(slowest_us) => (
            t!("quorum-leaders-equal").to_owned(),
            t!("quorum-commits-after", duration = duration(fastest_us)),
        ),
        Some(&(id, latency_us)) if !is_worth_transfer(latency_us) => (
            capitalize(&t!("quorum-good-leader", server = name(id))),
            t!(
                "quorum-others-take",
                duration = duration(latency_us),
                slowest = duration(slowest_us)
            ),
        ),
        Some(&(id, latency_us)) => (
            capitalize(&t!("quorum-should-lead", server = name(best))),
            t!(
                "quorum-instead-of",
                duration = duration(fastest_us),
                current = duration(latency_us),
                leader = name(id)
            ),
        ),
        None => (
            capitalize(&t!("quorum-should-lead", server = name(best))),
            t!(
                "quorum-others-take",
                duration = duration(fastest_us),
                slowest = duration(slowest_us)
            ),
        ),
    };
    let transfer = current
        .filter(|(_, latency_us)| is_worth_transfer(*latency_us))
        .map(|_| {
            let to = Selector::Server(best);
            let action = Action::Transfer { to, by: None };
            LabButton::new(
                "transfer",
                action_label(&action),
                UiCommand::Act(vec![action]),
            )
        });
    let names_best = is_worth_transfer(current.map_or(slowest_us, |(_, us)| *us));
    let mut sentences = vec![explanation];
    sentences.extend(describe_ties(&estimates).filter(|_| names_best));
    sentences.push(t!("quorum-commit-explanation").to_owned());
    QuorumLabView {
        headline,
        explanation: sentences.join(" "),
        primary: transfer,
        ..view
    }
}
