//! Reports an action as something that has happened ("S3 crashes."), rather than as an instruction.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Fault, MemberChange, Selector, ServerId};

use super::actions::{action_sentence, partition_sides};
use super::faults::link_change;
use super::names::message;
use super::sentence::sentence;
use super::words::fault_label;
use super::{Sentence, servers};
use crate::i18n::join;
use crate::{about_servers, t};

/// Reports a common fault or repair as an event. Among the steps of a story, the action's own
/// sentence would read as an instruction.
pub(super) fn common_fault_sentence(action: &Action, groups: &[Vec<ServerId>]) -> Option<Sentence> {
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
    let [is_first_all, is_second_all] = action
        .selectors()
        .map(|selector| selector == Some(&Selector::All));
    let target_name = |index: usize, is_all: bool| {
        if is_all {
            t!("action-all-servers").to_owned()
        } else {
            servers(groups.get(index).map_or(&[], Vec::as_slice))
        }
    };
    let first = target_name(0, is_first_all);
    let second = target_name(1, is_second_all);

    let is_one_server = groups.first().is_some_and(|group| group.len() == 1) && !is_first_all;
    if is_one_server && let Some((_, label)) = fault_label(action) {
        return format!("{first} {label}");
    }

    let is_every_link_of_one = is_two_way && is_one_server && is_second_all;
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
        Action::SetLink { change, .. } if is_first_all && is_second_all => {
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
        _ => match common_fault_sentence(action, groups) {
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
    // One end must be a single server, and it may be either.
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
