//! Finds the votes of an attacker that have helped to elect two leaders in one term.

use raftworks_check::{Violation, ViolationDetail};
use raftworks_scenario::Run;
use raftworks_sim::{Event, EventKind, Note, Tampering, Term};

use super::steps::MAX_LOOK_BACK_EVENTS;
use crate::cluster::CauseArrow;
use crate::t;

/// Adds an arrow for each such vote, unless `arrows` has the voter's own. `run` has just executed
/// the event of `violation`.
pub(super) fn add_arrows(arrows: &mut Vec<CauseArrow>, run: &Run, violation: &Violation) {
    let ViolationDetail::TwoLeaders {
        first,
        second,
        term,
    } = violation.detail
    else {
        return;
    };
    if !run.world().is_attacked() {
        return;
    }

    let mut cursor = run.cursor_at(violation.event.saturating_sub(MAX_LOOK_BACK_EVENTS));
    while cursor.moment() <= violation.event
        && let Some(world) = cursor.step(run)
    {
        let Some(arrow) = counted_vote(world.event(), term) else {
            continue;
        };
        let is_drawn = arrows
            .iter()
            .any(|other| (other.from, other.to) == (arrow.from, arrow.to));
        if [first, second].contains(&arrow.to) && !is_drawn {
            arrows.push(arrow);
        }
    }
}

/// Returns the arrow of the attacker's vote that a candidate of `term` counts in `event`, if any.
fn counted_vote(event: &Event, term: Term) -> Option<CauseArrow> {
    let label = match event.tampering? {
        Tampering::Redirected => t!("counterexample-redirected-vote"),
        _ => t!("counterexample-forged-vote"),
    };
    let EventKind::Delivered { message, .. } = &event.kind else {
        return None;
    };
    let mut notes = event.notes.iter();
    let is_counted = notes.any(|(_, note)| matches!(note, Note::VoteCounted { granted: true, .. }));
    if !is_counted || message.term != term {
        return None;
    }

    let (from, to) = message.servers()?;
    Some(CauseArrow {
        from,
        to,
        label: label.to_owned(),
        is_faulty: true,
    })
}
