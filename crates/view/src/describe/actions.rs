//! Produces the sentence that the user sees for an action on the cluster, such as crashing a
//! server. An action comes either from the user or from a scenario.

use std::fmt::Display;

use raftworks_sim::{
    Action, Attack, ClientId, Fault, MemberChange, ReadMode, Selector, ServerId, SkipReason,
};

use super::faults::{fault_targets, link_action_text, link_change, server_fault_text};
use super::names::{message, value_or_nothing};
use super::sentence::sentence;
use super::{Sentence, servers};
use crate::t;

/// Describes an action, or says why it was skipped. `groups` are the servers that it resolved to.
pub(crate) fn action_sentence(
    action: &Action,
    groups: &[Vec<ServerId>],
    skipped: Option<&SkipReason>,
) -> Sentence {
    if let Some(skipped) = skipped {
        return sentence!("action-skipped", action, reason = skipped);
    }

    let [first, second] = targets(action);
    let target_name =
        |index: usize, selector: Option<&Selector>| match (selector, groups.get(index)) {
            (Some(Selector::All), Some(group)) if group.len() > 1 => {
                t!("action-all-servers").to_owned()
            }
            (_, Some(group)) => servers(group),
            // The action has no such target, so its text does not use the name.
            (_, None) => String::new(),
        };

    let sides: Vec<String> = groups.iter().map(|group| servers(group)).collect();
    let text = action_text(
        action,
        [&target_name(0, first), &target_name(1, second)],
        &sides,
    );
    sentence!("action-from-outside", text)
}

/// Returns the selectors of an action's targets, in the order in which its sentence names them.
pub(super) fn targets(action: &Action) -> [Option<&Selector>; 2] {
    match action {
        Action::Attack(attack) => attack_targets(attack),
        Action::Fault(fault) => fault_targets(fault),
        _ => action.selectors(),
    }
}

/// Lists the sides of a partition so that it is clear where each one ends.
pub(super) fn partition_sides(sides: &[String]) -> String {
    sides
        .iter()
        .enumerate()
        .map(|(index, side)| match index {
            0 => t!("action-first-side", side),
            _ => t!("action-other-side", side),
        })
        .collect::<Vec<_>>()
        .join(", ")
}

/// Describes an action, given the names of its targets and, for a partition, of its sides.
pub(super) fn action_text(
    action: &Action,
    [first, second]: [&dyn Display; 2],
    sides: &[String],
) -> String {
    let is_every_link = targets(action) == [Some(&Selector::All); 2];
    match action {
        Action::Crash(_) => t!("action-crash", servers = first),
        Action::Restart(_) => t!("action-restart", servers = first),
        Action::Pause(_) => t!("action-pause", servers = first),
        Action::Resume(_) => t!("action-resume", servers = first),
        Action::TimeOut(_) => t!("action-time-out", servers = first),
        Action::Campaign(_) => t!("action-campaign", servers = first),

        Action::Cut { .. } if is_every_link => t!("action-cut-all").to_owned(),
        Action::Restore { .. } if is_every_link => t!("action-restore-all").to_owned(),
        Action::SetLink { change, .. } if is_every_link => {
            t!("action-set-all-links", change = link_change(change))
        }
        Action::Cut { .. }
        | Action::Restore { .. }
        | Action::SetLink { .. }
        | Action::Fault(Fault::Clog { .. } | Fault::Unclog { .. } | Fault::Flap { .. }) => {
            let route = t!("action-route-from", from = first, to = second);
            // `link_action_text` covers all the actions of this arm.
            link_action_text(action, &route).unwrap_or_default()
        }
        Action::Partition(..) if sides.len() == 1 => t!("action-isolate", sides = sides.concat()),
        Action::Partition(..) => t!("action-partition", sides = partition_sides(sides)),
        Action::Heal => t!("action-heal").to_owned(),
        Action::SettleAll => t!("action-settle-all").to_owned(),
        Action::Settle => t!("action-settle", servers = first),
        Action::TakeOver => t!("action-take-over").to_owned(),

        Action::Write { key, value, to } => match to {
            Some(Selector::Server(_)) => t!("action-write-to", key, value, servers = first),
            _ => t!("action-write", key, value),
        },
        Action::CompareAndSet {
            key,
            expected,
            value,
            ..
        } => {
            let expected = value_or_nothing(expected.as_deref());
            t!("action-compare-and-set", key, value, expected)
        }
        Action::SendAgain { .. } => t!("action-send-again").to_owned(),
        Action::WriteOnce {
            client, key, value, ..
        } => match *client {
            ClientId::USER => t!("action-write-to", key, value, servers = first),
            ClientId(client) => t!("action-client-writes", client, key, value, servers = first),
        },
        Action::Submit {
            client, key, value, ..
        } => match (*client, value) {
            (ClientId::USER, Some(value)) => t!("action-write", key, value),
            (ClientId::USER, None) => t!("action-read", key),
            (ClientId(client), Some(value)) => {
                t!("action-client-submits-write", client, key, value)
            }
            (ClientId(client), None) => t!("action-client-submits-read", client, key),
        },
        Action::Abandon(client) => match *client {
            ClientId::USER => t!("action-abandon").to_owned(),
            ClientId(client) => t!("action-client-abandons", client),
        },
        Action::StopRetrying => t!("action-stop-retrying").to_owned(),
        Action::Load(true) => t!("action-load-on").to_owned(),
        Action::Load(false) => t!("action-load-off").to_owned(),
        Action::ReadOnce { client, key, .. } if *client != ClientId::USER => {
            t!(
                "action-client-reads",
                client = client.0,
                key,
                servers = first
            )
        }
        Action::Read { key, mode, .. } | Action::ReadOnce { key, mode, .. } => match mode {
            ReadMode::Log => t!("action-read-log", key),
            ReadMode::Index => t!("action-read", key),
            ReadMode::Lease => t!("action-read-lease", key),
            ReadMode::Stale => t!("action-read-stale", key),
        },

        Action::Transfer { .. } => t!("action-transfer", servers = first),
        Action::Change { change, .. } => member_change(change, first),
        Action::AddServer => t!("action-add-server", servers = first),
        Action::Snapshot(_) => t!("action-snapshot", servers = first),
        Action::Wipe(_) => t!("action-wipe", servers = first),
        Action::Readmit(_) => t!("action-readmit", servers = first),
        Action::ForceMembers { members, .. } => {
            t!("action-force-members", members, servers = first)
        }
        Action::Switch(setting) => t!("action-switch", setting),

        Action::Drop(id) => t!("action-dropped", message = message(*id)),
        Action::Duplicate(id) => t!("action-duplicated", message = message(*id)),
        Action::Hold(id) => t!("action-held", message = message(*id)),
        Action::Release(id) => t!("action-released", message = message(*id)),
        Action::Fault(fault) => server_fault_text(fault, first),
        Action::Attack(Attack::Tap { .. }) if is_every_link => {
            t!("action-attack-tap-all").to_owned()
        }
        Action::Attack(attack) => attack_text(attack, [first, second]),
    }
}

/// Returns the targets of an attack: a sender and a receiver, or the servers whose keys are stolen.
fn attack_targets(attack: &Attack) -> [Option<&Selector>; 2] {
    match attack {
        Attack::Tap { from, to } => [Some(from), Some(to)],
        Attack::Replay(message)
        | Attack::Redirect { message, .. }
        | Attack::Alter { message, .. }
        | Attack::Forge { message, .. }
        | Attack::Hold(message)
        | Attack::Release(message) => [Some(&message.from), Some(&message.to)],
        Attack::StealKeys(selector) => [Some(selector), None],
        Attack::ForgeChange(_) | Attack::RenewKeys => [None, None],
    }
}

fn attack_text(attack: &Attack, [from, to]: [&dyn Display; 2]) -> String {
    match attack {
        Attack::Tap { .. } => t!("action-attack-tap", from, to),
        Attack::Replay(_) => t!("action-attack-replay", from, to),
        Attack::Redirect { .. } => t!("action-attack-redirect", from, to),
        Attack::Alter { .. } => t!("action-attack-alter", from, to),
        Attack::Forge { .. } => t!("action-attack-forge", from, to),
        Attack::Hold(_) => t!("action-attack-hold", from, to),
        Attack::Release(_) => t!("action-attack-release", from, to),
        Attack::ForgeChange(_) => t!("action-attack-forge-change").to_owned(),
        Attack::StealKeys(_) => t!("action-attack-steal-keys", from),
        Attack::RenewKeys => t!("action-attack-rotate-keys").to_owned(),
    }
}

fn member_change(change: &MemberChange, target: &dyn Display) -> String {
    match change {
        MemberChange::AddVoter(_) => t!("action-add-voter", servers = target),
        MemberChange::AddLearner(_) => t!("action-add-learner", servers = target),
        MemberChange::Remove(_) => t!("action-remove", servers = target),
        MemberChange::Replace { members, .. } => t!("action-replace", members),
        MemberChange::Leave => t!("action-leave").to_owned(),
        MemberChange::Quorums(quorums) => t!(
            "action-quorums",
            election = quorums.election,
            commit = quorums.commit
        ),
    }
}
