//! Reports an action as something that has happened ("S3 crashes."), rather than as an instruction.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::notation::Percent;
use raftworks_sim::{
    Action, ClusterSettings, Fault, LinkChange, MemberChange, Rule, Selector, ServerId,
    ServerOverride, Setting,
};

use super::actions::{action_sentence, partition_sides};
use super::faults::{delay, link_change};
use super::names::message;
use super::sentence::sentence;
use super::words::fault_label;
use super::{LabelKind, Sentence, servers};
use crate::i18n::{duration, join};
use crate::server_names::server_list;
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
/// links whose opposite direction has changed too. `normal` has the latencies without faults.
pub(crate) fn performed_action(
    action: &Action,
    groups: &[Vec<ServerId>],
    is_two_way: bool,
    normal: &ClusterSettings,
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
    match fault_label(action, normal) {
        Some((_, label)) if is_one_server => return format!("{first} {label}"),
        // A repair holds for all of its targets, whereas a fault may spare some.
        Some((LabelKind::Recovery, label)) if is_first_all => return t!("happened-to-all", label),
        Some((LabelKind::Recovery, label)) => {
            return t!("happened-to-each", servers = first, label);
        }
        _ => {}
    }

    let network = if is_first_all && is_second_all {
        t!("happened-network").to_owned()
    } else if first == second {
        t!("happened-network.among", servers = first)
    } else if is_two_way {
        t!("happened-network.between", first, second)
    } else {
        t!("happened-network.from", first, second)
    };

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
        Action::SetLink { change, .. } => format!("{network} {}", link_effect(change, normal)),
        Action::Fault(Fault::Unclog { .. }) => t!("happened-unclog", network),
        Action::Drop(id) => t!("happened-drop", message = message(*id)),
        Action::Hold(id) => t!("happened-hold", message = message(*id)),
        Action::Release(id) => t!("happened-release", message = message(*id)),
        Action::Duplicate(id) => t!("happened-duplicate", message = message(*id)),
        Action::Fault(Fault::Delay(id, _)) => t!("happened-delay", message = message(*id)),
        Action::Fault(Fault::Deliver(id)) => t!("happened-deliver", message = message(*id)),
        Action::TimeOut(_) if is_one_server => t!("happened-time-out", servers = first),
        Action::Readmit(_) if is_one_server => t!("happened-readmit", servers = first),
        Action::Readmit(_) => t!("happened-readmit.several", servers = first),
        Action::Change { change, .. } => match change {
            MemberChange::Remove(_) => t!("happened-remove", servers = first),
            MemberChange::AddLearner(_) => t!("happened-change.learner", servers = first),
            MemberChange::AddVoter(_) => t!("happened-change.voter", servers = first),
            MemberChange::Leave => t!("happened-change.leave").to_owned(),
            _ => t!("happened-change").to_owned(),
        },
        Action::Transfer { .. } if is_one_server => t!("happened-transfer", servers = first),
        Action::Switch(setting) => setting_change(*setting),
        Action::Partition(..) if groups.len() > 1 => {
            let side = |group: &Vec<ServerId>| server_list(group);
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

/// Says what `change` does to the network, as in "stops losing messages". A change that no button
/// makes is listed as it is.
fn link_effect(change: &LinkChange, normal: &ClusterSettings) -> String {
    let listed = t!("happened-link", change = link_change(change));
    let speed = match change.latency {
        None => None,
        Some(latency) if latency == normal.link.latency => Some(t!("happened-link.normal")),
        Some(latency) if latency.min_us > normal.link.latency.max_us => {
            Some(t!("happened-link.slow"))
        }
        Some(_) => return listed,
    };
    let loss = change.loss_ppm.map(|ppm| match ppm {
        0 => t!("happened-link.lossless").to_owned(),
        _ => t!("happened-link.lossy", share = Percent(ppm)),
    });

    // Buttons only ever reset the other settings.
    let adds_other_fault = change.duplicate_ppm > Some(0)
        || change.corrupt_ppm > Some(0)
        || change.jitter_us > Some(0)
        || change.stragglers.is_some_and(|(ppm, _)| ppm > 0)
        || change.bandwidth > Some(0)
        || change.capacity > Some(0);
    match (speed, loss) {
        _ if adds_other_fault => listed,
        (Some(speed), Some(loss)) => t!("happened-link.both", speed, loss),
        (Some(speed), None) => speed.to_owned(),
        (None, Some(loss)) => loss,
        (None, None) => t!("happened-link.repaired").to_owned(),
    }
}

fn setting_change(setting: Setting) -> String {
    let switched = |name: &str, is_on: bool| {
        if is_on {
            t!("happened-switch.on", name)
        } else {
            t!("happened-switch.off", name)
        }
    };
    match setting {
        Setting::PreVote(is_on) => switched("PreVote", is_on),
        Setting::CheckQuorum(is_on) => switched("CheckQuorum", is_on),
        Setting::Lease(drift) => switched(t!("happened-switch.lease"), drift.is_some()),
        Setting::Snapshots(every) => switched(t!("happened-switch.snapshots"), every.is_some()),
        Setting::Rule(rule, is_on) => {
            switched(&t!("happened-switch.rule", rule = rule.name()), is_on)
        }
        Setting::Override(server, ServerOverride::Rule(rule, is_on)) => {
            let rule = Rule::Raft(rule).name();
            switched(&t!("happened-switch.server-rule", server, rule), is_on)
        }
        Setting::ElectionTimeout(range) => t!("happened-switch.timeout", value = delay(range)),
        Setting::Heartbeat(us) => t!("happened-switch.heartbeat", value = duration(us)),
        _ => t!("happened-switch", setting),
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
