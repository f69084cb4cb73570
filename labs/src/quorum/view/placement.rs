//! Builds the part of the quorum lab that recommends which server should be the leader. For each
//! server, it shows the estimated commit latency if that server were the leader.

use raftworks_sim::{Action, Configuration, Selector, ServerId, World};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::cluster::WhatIfOverlay;
use raftworks_view::describe::{action_label, capitalize, servers};
use raftworks_view::i18n::duration;

use super::{LabButton, LabDetails, QuorumLabView};
use crate::quorum::placement::rank_leaders;
use crate::t;

/// Minimum relative reduction in latency that justifies a leadership transfer.
const MIN_IMPROVEMENT: f64 = 0.1;

/// Builds the view that labels each server with its commit latency and recommends a leader.
pub(super) fn view(world: &World, configuration: &Configuration) -> QuorumLabView {
    let estimates = rank_leaders(world, configuration);
    let view = QuorumLabView {
        question: t!("quorum-leader-placement"),
        details: LabDetails::Nothing,
        overlay: WhatIfOverlay {
            labels: estimates
                .iter()
                .map(|(id, latency_us)| (*id, duration(*latency_us)))
                .collect(),
            ..WhatIfOverlay::default()
        },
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
                "hand-over",
                action_label(&action),
                UiCommand::Act(vec![action]),
            )
        });
    QuorumLabView {
        headline,
        explanation: [&explanation, " ", t!("quorum-commit-explanation")].concat(),
        primary: transfer,
        ..view
    }
}
