//! Who should lead? With each server that could, a write takes another time.

use crate::quorum::placement::leaders;
use raftworks_sim::{Action, Configuration, Selector, ServerId, World};

use super::{Button, Facts, LabView};
use crate::quorum::words::{self, servers, span};
use raftworks_view::command::{Command, verb_of};
use raftworks_view::picture::Imagined;
use raftworks_view::words::situations::capital;

/// A leader that is slower by less than this part is not worth a handover.
const WORTH: f64 = 0.1;

/// How soon a write is committed, with each of them.
pub(super) fn view(world: &World, configuration: &Configuration) -> LabView {
    let (words, all) = (words::quorum(), leaders(world, configuration));
    let view = LabView {
        question: words.who_leads.name,
        facts: Facts::Nothing,
        picture: Imagined {
            labels: all.iter().map(|(id, takes)| (*id, span(*takes))).collect(),
            ..Imagined::default()
        },
        ..LabView::default()
    };
    let (Some(&(best, quickest)), Some(&(_, slowest))) = (all.first(), all.last()) else {
        return LabView {
            headline: words.nobody.to_owned(),
            more: words.no_quorum.to_owned(),
            ..view
        };
    };
    let name = |id: ServerId| servers(&[id]);
    let is_worth = |takes: u64| takes as f64 * (1.0 - WORTH) > quickest as f64;
    let now = all.iter().find(|(id, _)| Some(*id) == world.leader());
    let (headline, more) = match now {
        _ if !is_worth(slowest) => (
            words.any_may_lead.to_owned(),
            words.commits_after.with([&span(quickest)]),
        ),
        Some(&(id, takes)) if !is_worth(takes) => (
            capital(&words.leads_well.with([&name(id)])),
            words.others_take.with([&span(takes), &span(slowest)]),
        ),
        Some(&(id, takes)) => (
            capital(&words.should_lead.with([&name(best)])),
            words
                .instead_of
                .with([&span(quickest), &span(takes), &name(id)]),
        ),
        None => (
            capital(&words.should_lead.with([&name(best)])),
            words.others_take.with([&span(quickest), &span(slowest)]),
        ),
    };
    let hand_over = now.filter(|(_, takes)| is_worth(*takes)).map(|_| {
        let to = Selector::Server(best);
        let action = Action::Transfer { to, by: None };
        Button::new("hand-over", verb_of(&action), Command::Act(vec![action]))
    });
    LabView {
        headline,
        more: [&more, " ", words.how_soon].concat(),
        main: hand_over,
        ..view
    }
}
