//! The inputs that the elements of one drawing share.

use raftworks_check::ViolationDetail;
use raftworks_scenario::{CaptionTopic, Details, ScenarioWorld};
use raftworks_sim::{Address, Host, Index, ServerId, Term};

use super::cells::CellDetails;
use super::layout::Layout;
use super::{DisplayOptions, Viewport};
use crate::describe::Tone;
use crate::mentions::Mentions;
use crate::selection::Selection;
use crate::timeline::{Pacer, ShownLabel};

/// The state that is being drawn, and its layout.
pub(super) struct Context<'a> {
    pub(super) world: &'a ScenarioWorld,
    pub(super) pacer: &'a Pacer,
    pub(super) viewport: Viewport,
    pub(super) options: &'a DisplayOptions,
    pub(super) layout: &'a Layout,
    pub(super) mentions: Mentions,
}

impl Context<'_> {
    pub(super) fn shows(&self, detail: Details) -> bool {
        self.world.details().contains(detail)
    }

    pub(super) fn shows_logs(&self) -> bool {
        self.shows(Details::LOGS)
            && self
                .world
                .hosts()
                .iter()
                .any(|host| host.node().reports_log())
    }

    pub(super) fn cell_details(&self) -> CellDetails {
        if !self.shows(Details::TERMS) {
            CellDetails::Command
        } else if self.world.settings().logs.is_empty() {
            CellDetails::CommandAndTerm
        } else {
            // Logs that a scenario starts with are there to be compared by their terms.
            CellDetails::TermAndCommand
        }
    }

    pub(super) fn is_about(&self, topic: CaptionTopic) -> bool {
        self.world
            .caption()
            .is_some_and(|caption| caption.about == Some(topic))
    }

    /// Returns the selected server if it is a leader, whose progress is then marked on the logs.
    pub(super) fn selected_leader(&self) -> Option<&Host> {
        let Selection::Server(id) = self.options.selection else {
            return None;
        };
        if !self.shows(Details::LOGS | Details::INDEXES) {
            return None;
        }
        self.world
            .host(id)
            .filter(|host| host.is_up() && host.node().is_leader())
    }

    /// Returns the term whose color stands for `term`. That is term 0, which is gray, for an
    /// election that follows several failed ones.
    pub(super) fn color(&self, term: Term) -> Term {
        if self.pacer.is_gray(term) {
            Term(0)
        } else {
            term
        }
    }

    pub(super) fn label(&self, at: Address) -> Option<ShownLabel<'_>> {
        self.pacer.labels().find(|shown| shown.label.at == at)
    }

    pub(super) fn violation_label(&self, id: ServerId) -> Option<&str> {
        let (_, label) = self
            .options
            .violation_labels
            .iter()
            .find(|(other, _)| *other == id)?;
        Some(label)
    }

    /// Returns the index at which the last event has revealed that the logs disagree, if any.
    pub(super) fn disputed_index(&self) -> Option<u64> {
        let event = self.world.event().number;
        self.world
            .violations()
            .iter()
            .filter(|violation| violation.event == event)
            .find_map(|violation| match violation.detail {
                ViolationDetail::LeaderRemoved { index, .. }
                | ViolationDetail::LogsDiffer { index, .. }
                | ViolationDetail::LeaderLacks { index, .. }
                | ViolationDetail::CommittedTwice { index, .. }
                | ViolationDetail::AppliedDifferently { index, .. }
                | ViolationDetail::CommittedRemoved { index, .. } => Some(index.0),
                _ => None,
            })
    }
}

/// Returns the `matchIndex` and the `nextIndex` that `leader` has for a follower, if both are
/// known.
pub(super) fn match_and_next(leader: &Host, follower: ServerId) -> Option<(Index, Index)> {
    let node = leader.node();
    Some((
        node.follower(follower)?.match_index,
        node.next_index(follower)?,
    ))
}

/// Returns the CSS class that gives a plate and its words the look of `tone`.
pub(super) fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Request => "request",
        Tone::Agreement => "agreement",
        Tone::Refusal => "refusal",
    }
}
