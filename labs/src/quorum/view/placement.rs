//! Leader placement view: shows the estimated commit latency for each possible leader.

use crate::quorum::placement::leaders;
use raftworks_sim::{Action, Configuration, Selector, ServerId, World};

use super::{Button, Facts, LabView};
use crate::quorum::words::servers;
use crate::t;
use raftworks_view::command::{Command, verb_of};
use raftworks_view::i18n::span;
use raftworks_view::picture::Imagined;
use raftworks_view::words::situations::capital;

/// Minimum relative reduction in latency that justifies a leadership transfer.
const WORTH: f64 = 0.1;

/// Builds the view that labels each server with its commit latency and recommends a leader.
pub(super) fn view(world: &World, configuration: &Configuration) -> LabView {
    let all = leaders(world, configuration);
    let view = LabView {
        question: t!("quorum-who-leads"),
        facts: Facts::Nothing,
        picture: Imagined {
            labels: all.iter().map(|(id, takes)| (*id, span(*takes))).collect(),
            ..Imagined::default()
        },
        ..LabView::default()
    };
    let (Some(&(best, quickest)), Some(&(_, slowest))) = (all.first(), all.last()) else {
        return LabView {
            headline: t!("quorum-nobody").to_owned(),
            more: t!("quorum-no-quorum").to_owned(),
            ..view
        };
    };
    let name = |id: ServerId| servers(&[id]);
    let is_worth = |takes: u64| takes as f64 * (1.0 - WORTH) > quickest as f64;
    let now = all.iter().find(|(id, _)| Some(*id) == world.leader());
    let (headline, more) = match now {
        _ if !is_worth(slowest) => (
            t!("quorum-any-may-lead").to_owned(),
            t!("quorum-commits-after", duration = span(quickest)),
        ),
        Some(&(id, takes)) if !is_worth(takes) => (
            capital(&t!("quorum-leads-well", server = name(id))),
            t!(
                "quorum-others-take",
                duration = span(takes),
                slowest = span(slowest)
            ),
        ),
        Some(&(id, takes)) => (
            capital(&t!("quorum-should-lead", server = name(best))),
            t!(
                "quorum-instead-of",
                duration = span(quickest),
                current = span(takes),
                leader = name(id)
            ),
        ),
        None => (
            capital(&t!("quorum-should-lead", server = name(best))),
            t!(
                "quorum-others-take",
                duration = span(quickest),
                slowest = span(slowest)
            ),
        ),
    };
    let hand_over = now.filter(|(_, takes)| is_worth(*takes)).map(|_| {
        let to = Selector::Server(best);
        let action = Action::Transfer { to, by: None };
        Button::new("hand-over", verb_of(&action), Command::Act(vec![action]))
    });
    LabView {
        headline,
        more: [&more, " ", t!("quorum-how-soon")].concat(),
        main: hand_over,
        ..view
    }
}
