//! Quorum size view: shows whether given election and commit quorum sizes are safe.

use crate::quorum::overlap::too_small;
use crate::quorum::tolerance::Quorums;
use raftworks_sim::{Action, Configuration, MemberChange, Members, Quorums as Sizes};

use super::{Button, Facts, LabView, risk};
use crate::quorum::words;
use crate::t;
use raftworks_view::command::Command;

/// Builds the view for `sizes`: two disjoint quorums if the sizes are unsafe, and otherwise their
/// fault tolerance.
pub(super) fn view(configuration: &Configuration, sizes: Sizes) -> LabView {
    let voters = configuration.voters();
    let sizes = Sizes {
        election: sizes.election.clamp(1, voters.len().max(1)),
        commit: sizes.commit.clamp(1, voters.len().max(1)),
    };
    let view = LabView {
        question: t!("quorum-is-less-enough"),
        facts: Facts::Sizes(sizes),
        ..LabView::default()
    };
    if let Some(apart) = too_small(voters, sizes) {
        return risk(view, &apart);
    }
    let members = Members::new(voters.to_vec()).and_then(|members| members.with_quorums(sizes));
    let quorums = members
        .ok()
        .and_then(|members| Quorums::of(&members.into()).ok());
    let failures = quorums.map_or(0, |quorums| quorums.guaranteed_failures());
    let change = MemberChange::Quorums(sizes);
    let use_these = Command::Act(vec![Action::Change { change, by: None }]);
    let is_new = configuration
        .members()
        .is_some_and(|members| members.quorums() != sizes);
    LabView {
        headline: words::may_fail(voters.len(), 0, failures, voters),
        more: t!("quorum-all-meet").to_owned(),
        main: is_new.then(|| Button::new("use-these", t!("experiment-use-these"), use_these)),
        ..view
    }
}
