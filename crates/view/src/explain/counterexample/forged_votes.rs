//! Finds the votes of an attacker that have helped to elect two leaders in one term.

use raftworks_check::{Violation, ViolationDetail};
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Body, EventKind, InFlightMessage, Packet, Role, ServerId, Tampering};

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
    while cursor.moment() <= violation.event {
        let is_for_candidate = |message: &&InFlightMessage| {
            let receiver = message
                .id
                .servers()
                .and_then(|(_, to)| cursor.world().host(to));
            message.tampering.is_some()
                && message.id.term == term
                && matches!(&message.packet, Packet::Raft(vote) if vote.body == Body::RequestVoteReply { granted: true })
                && receiver.is_some_and(|host| host.node().role() == Role::Candidate)
        };
        let in_flight = cursor.world().in_flight_messages().filter(is_for_candidate);
        let forged: Vec<_> = in_flight
            .map(|message| (message.id, message.tampering))
            .collect();
        if cursor.step(run).is_none() {
            return;
        }

        if let EventKind::Delivered { message, .. } = cursor.world().event().kind
            && let Some(&(_, tampering)) = forged.iter().find(|(id, _)| *id == message)
            && let Some((from, to)) = message.servers()
            && [first, second].contains(&to)
            && arrows
                .iter()
                .all(|arrow| (arrow.from, arrow.to) != (from, to))
        {
            arrows.push(arrow(run.world(), (from, to), tampering, arrows));
        }
    }
}

fn arrow(
    world: &ScenarioWorld,
    (from, to): (ServerId, ServerId),
    tampering: Option<Tampering>,
    earlier: &[CauseArrow],
) -> CauseArrow {
    // With its keys, the attacker is the voter as far as anyone can tell.
    let is_insider = world.stolen_key_generation(from).is_some();
    let own_vote = world.host(from).and_then(|host| host.node().voted_for());
    let has_other_vote = own_vote.is_some_and(|candidate| candidate != to)
        || earlier.iter().any(|arrow| arrow.from == from);
    let (label, is_faulty) = match tampering {
        Some(Tampering::Redirected) => (t!("counterexample-redirected-vote"), true),
        _ if !is_insider => (t!("counterexample-forged-vote"), true),
        _ if has_other_vote && own_vote != Some(to) => (t!("counterexample-second-vote"), true),
        _ => (t!("counterexample-vote"), false),
    };
    CauseArrow {
        from,
        to,
        label: label.to_owned(),
        is_faulty,
    }
}
