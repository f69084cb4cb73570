//! Produces the sentence that the user sees for an action on the cluster, such as crashing a
//! server. An action comes either from the user or from a scenario.

use std::fmt::Display;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, Attack, ClientId, Fault, MemberChange, ReadMode, Selector, ServerId, SkipReason,
};

use super::faults::{fault_targets, link_action_text, link_change, server_fault_text};
use super::names::{message, value_or_nothing};
use super::sentence::sentence;
use super::words::fault_label;
use super::{Sentence, servers};
use crate::i18n::join;
use crate::{about_servers, t};

/// Describes an action in the imperative, or says why it was skipped. `groups` are the servers that
/// its selectors matched.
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

/// Reports a common fault or repair as an event. Among the steps of a story, the action's own
/// sentence would read as an instruction.
pub(super) fn happened(action: &Action, groups: &[Vec<ServerId>]) -> Option<Sentence> {
    // In `cut all -> 1`, the group for `all` includes server 1, which must not be named twice.
    let name = |group: &Vec<ServerId>| {
        let mut ids = group.clone();
        ids.retain(|&id| group.len() == 1 || !groups.contains(&vec![id]));
        servers(&ids)
    };
    let names: Vec<String> = groups.iter().map(name).collect();

    let text = match (action, groups) {
        (Action::Crash(_), [ids]) => about_servers!(ids, "happened-crash"),
        (Action::Restart(_), [ids]) => about_servers!(ids, "happened-restart"),
        (Action::Pause(_), [ids]) => about_servers!(ids, "happened-pause"),
        (Action::Resume(_), [ids]) => about_servers!(ids, "happened-resume"),
        (Action::Wipe(_), [ids]) => about_servers!(ids, "happened-wipe"),
        (Action::Partition(..), [ids]) => about_servers!(ids, "happened-isolate"),
        (Action::Partition(..), _) => t!("happened-partition", sides = partition_sides(&names)),
        (Action::Heal, _) => t!("happened-heal").to_owned(),
        (Action::Cut { .. }, [_, _]) => t!("happened-cut", from = names[0], to = names[1]),
        (Action::Restore { .. }, [_, _]) => t!("happened-restore", from = names[0], to = names[1]),
        _ => return None,
    };
    Some(sentence!("action-from-outside", text))
}

/// Reports an action that has had an effect, for the history. `is_two_way` is set for an action on
/// links whose opposite direction has changed too.
pub(crate) fn performed_action(
    action: &Action,
    groups: &[Vec<ServerId>],
    is_two_way: bool,
) -> String {
    let is_all = action
        .selectors()
        .map(|selector| selector == Some(&Selector::All));
    let [first, second] = [0, 1].map(|index| {
        if is_all[index] {
            t!("action-all-servers").to_owned()
        } else {
            servers(groups.get(index).map_or(&[], Vec::as_slice))
        }
    });

    let is_one_server = groups.first().is_some_and(|group| group.len() == 1) && !is_all[0];
    if is_one_server && let Some((_, label)) = fault_label(action) {
        return format!("{first} {label}");
    }

    let is_every_link_of_one = is_two_way && is_one_server && is_all[1];
    match action {
        Action::Cut { .. } if is_every_link_of_one => {
            about_servers!(&groups[0], "happened-isolate")
        }
        Action::Cut { .. } if is_two_way => t!("happened-cut-both", from = first, to = second),
        Action::Restore { .. } if is_every_link_of_one => {
            format!("{first} {}", t!("does-reconnect"))
        }
        Action::Restore { .. } if is_two_way => {
            t!("happened-restore-both", from = first, to = second)
        }
        Action::SetLink { change, .. } if is_all == [true; 2] => {
            t!("happened-set-all-links", change = link_change(change))
        }
        Action::SetLink { change, .. } => {
            let route = if is_two_way {
                t!("action-route-between", one = first, other = second)
            } else {
                t!("action-route-from", from = first, to = second)
            };
            t!("happened-set-links", route, change = link_change(change))
        }
        Action::Drop(id) => t!("happened-drop", message = message(*id)),
        Action::Hold(id) => t!("happened-hold", message = message(*id)),
        Action::Release(id) => t!("happened-release", message = message(*id)),
        Action::Duplicate(id) => t!("happened-duplicate", message = message(*id)),
        Action::Fault(Fault::Delay(id, _)) => t!("happened-delay", message = message(*id)),
        Action::Readmit(_) if is_one_server => t!("happened-readmit", servers = first),
        Action::Change {
            change: MemberChange::Remove(_),
            ..
        } => t!("happened-remove", servers = first),
        Action::Transfer { .. } if is_one_server => t!("happened-transfer", servers = first),
        Action::Switch(setting) => t!("happened-switch", setting),
        Action::Partition(..) if groups.len() > 1 => {
            let side = |group: &Vec<ServerId>| join(group.iter().map(|id| format!("S{id}")), " ");
            t!(
                "happened-partition",
                sides = join(groups.iter().map(side), " | ")
            )
        }
        _ => match happened(action, groups) {
            Some(sentence) => sentence.text,
            None => t!(
                "happened-other",
                action = action_sentence(action, groups, None).text
            ),
        },
    }
}

/// Reports a cut between two `groups` together with the opposite direction, if that is cut too.
/// One click cuts both, with two actions.
pub(super) fn two_way_cut(world: &ScenarioWorld, groups: &[Vec<ServerId>]) -> Option<String> {
    let [from, to] = groups else { return None };
    let ((&[id], peers) | (peers, &[id])) = (&from[..], &to[..]) else {
        return None;
    };

    let is_cut = |from, to| world.link(from, to).is_some_and(|link| link.cut);
    let is_apart = |peer| peer == id || (is_cut(id, peer) && is_cut(peer, id));
    if world.hosts().iter().all(|host| is_apart(host.id())) {
        return Some(about_servers!(&[id], "happened-isolate"));
    }

    let is_one_link = matches!(*peers, [peer] if is_apart(peer));
    is_one_link.then(|| t!("happened-cut-both", from = servers(to), to = servers(from)))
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
fn partition_sides(sides: &[String]) -> String {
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
