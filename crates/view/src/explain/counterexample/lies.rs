//! Finds the attacker's messages that a server has accepted.
//!
//! A message that the protection rejects never reaches Raft, so it cannot explain a violation.

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Action, Attack, EventKind, InFlightMessage, MessageId, ServerId, Tampering};

/// A message that an attacker replayed, redirected, altered or forged.
#[derive(Clone, Copy)]
pub(super) struct Lie {
    message: MessageId,
    /// The event in which the attacker sent the message, or started to alter such messages.
    pub(super) action: u64,
    /// The apparent sender, if the attacker used that server's keys.
    pub(super) stolen_from: Option<ServerId>,
}

/// Returns the lies that were delivered up to and including event `failure`, in that order.
pub(super) fn accepted_lies(run: &Run, failure: u64) -> Vec<Lie> {
    let mut in_flight: Vec<Lie> = Vec::new();
    let mut accepted = Vec::new();
    let mut last_alteration = 0;
    let mut last_injection = 0;

    let mut cursor = run.cursor_at(0);
    while cursor.moment() <= failure
        && let Some(world) = cursor.step(run)
    {
        let event = world.event();
        match &event.kind {
            EventKind::Acted {
                action: Action::Attack(attack),
                skipped: None,
                ..
            } => match attack {
                Attack::Alter { .. } => last_alteration = event.number,
                _ if attack.is_tampering() => last_injection = event.number,
                _ => {}
            },
            EventKind::Delivered { message, .. } => accepted.extend(take(&mut in_flight, *message)),
            EventKind::Lost { message, .. } => drop(take(&mut in_flight, *message)),
            _ => {}
        }

        let sent = event.sent.iter();
        for message in sent.filter_map(|id| world.in_flight_message(*id)) {
            let action = match message.tampering {
                Some(Tampering::Altered) => last_alteration,
                Some(_) => last_injection,
                None => continue,
            };
            in_flight.push(Lie {
                message: message.id,
                action,
                stolen_from: stolen_from(world, message),
            });
        }
    }
    accepted
}

fn take(in_flight: &mut Vec<Lie>, message: MessageId) -> Option<Lie> {
    let position = in_flight.iter().position(|lie| lie.message == message)?;
    Some(in_flight.remove(position))
}

/// Returns the server with whose keys the attacker has just sealed `message`, if any.
fn stolen_from(world: &ScenarioWorld, message: &InFlightMessage) -> Option<ServerId> {
    let (sender, _) = message.id.servers()?;
    let generation = world.stolen_key_generation(sender)?;
    let uses_keys = match message.tampering? {
        // The previous keys stay valid for a while after a rotation.
        Tampering::Forged => true,
        Tampering::Altered => generation == world.key_rotations(),
        // A copy keeps the seal of the original.
        Tampering::Replayed | Tampering::Redirected => false,
    };
    uses_keys.then_some(sender)
}
