//! The commands in the context menu of a selected server, link, message or client.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, ClientId, EventKind, Fault, Host, InFlightPolicy, LinkChange, MemberChange, Selector,
    ServerId,
};

use super::clients::{read_from, write_to};
use super::{CommandCategory, CommandItem, UiCommand};
use crate::command_name;
use crate::panels::members::{MemberRole, effective_configuration, member_role};
use crate::selection::Selection;

/// Returns the context menu for `selection`: the commands that are possible now, the most useful
/// first.
///
/// The remaining controls are in the panel that
/// [`UiChange::ShowControls`](crate::app::state::UiChange::ShowControls) opens.
pub fn context_commands(world: &ScenarioWorld, selection: Selection) -> Vec<CommandItem> {
    let mut items = selection_commands(world, selection);
    items.retain(|item| item.command.is_supported(world));
    items
}

fn selection_commands(world: &ScenarioWorld, selection: Selection) -> Vec<CommandItem> {
    match selection {
        _ if world.is_recording() => Vec::new(),
        Selection::Server(id) => {
            let items = world.host(id).map(|host| server_commands(world, host));
            let items = items.into_iter().flatten();
            items.filter(|item| is_possible(world, id, item)).collect()
        }
        // Undoing or rewinding may have removed a server since the link was selected.
        Selection::Link(a, b) if world.link(a, b).is_none() => Vec::new(),
        Selection::Link(a, b) => link_commands(world, a, b),
        Selection::Message(id) => {
            // The message may have been delivered since it was selected, or the run may have been
            // rewound.
            let Some(message) = world.in_flight_message(id) else {
                return Vec::new();
            };
            let hold_or_release = if message.held_at.is_some() {
                CommandItem::act(
                    &command_name!("command-release"),
                    "G",
                    [Action::Release(id)],
                )
            } else {
                CommandItem::act(&command_name!("command-hold"), "G", [Action::Hold(id)])
            };
            vec![
                CommandItem::act(&command_name!("command-drop"), "C", [Action::Drop(id)]),
                hold_or_release,
                CommandItem::act(
                    &command_name!("command-deliver"),
                    "T",
                    [Action::Fault(Fault::Deliver(id))],
                ),
                CommandItem::act(
                    &command_name!("command-duplicate"),
                    "D",
                    [Action::Duplicate(id)],
                ),
            ]
        }
        Selection::Client(0) => {
            let is_waiting = world
                .clients()
                .first()
                .is_some_and(|client| client.current().is_some());
            let mut items = vec![CommandItem::new(
                &command_name!("command-write"),
                "W",
                CommandCategory::Action,
                UiCommand::OpenWriteForm,
            )];
            if is_waiting {
                items.push(CommandItem::act(
                    &command_name!("command-send-again"),
                    "",
                    [Action::SendAgain { to: None }],
                ));
                items.push(CommandItem::act(
                    &command_name!("command-stop-waiting"),
                    "",
                    [Action::Abandon(ClientId::USER)],
                ));
            }
            items
        }
        Selection::Client(_) | Selection::Cluster | Selection::Nothing => Vec::new(),
    }
}

/// Returns a server's commands, whether or not they are possible. Those that come and go during
/// playback are last, so that the others do not move under the pointer.
fn server_commands(world: &ScenarioWorld, host: &Host) -> Vec<CommandItem> {
    if world.scenario().is_challenge() {
        return challenge_moves(world, host);
    }
    let id = host.id();
    let item = |label, key, action: fn(Selector) -> Action| {
        CommandItem::act(&label, key, [action(Selector::Server(id))])
    };
    let mut items = if host.is_up() {
        vec![
            item(command_name!("command-crash"), "C", Action::Crash),
            write_here(world, id),
            item(command_name!("command-pause"), "P", Action::Pause),
            item(command_name!("command-resume"), "P", Action::Resume),
            isolate_or_reconnect(world, id),
        ]
    } else {
        vec![
            item(command_name!("command-restart"), "C", Action::Restart),
            item(command_name!("command-wipe"), "", Action::Wipe),
        ]
    };
    items.extend(membership_commands(world, id));
    if host.is_running() {
        items.push(if host.is_leader() {
            item(command_name!("command-snapshot"), "T", Action::Snapshot)
        } else {
            item(
                command_name!("command-start-election"),
                "T",
                Action::Campaign,
            )
        });
    }
    items
}

/// Returns whether an item for server `id` would have an effect, by trying it on a copy of the
/// cluster.
fn is_possible(world: &ScenarioWorld, id: ServerId, item: &CommandItem) -> bool {
    let UiCommand::Act(actions) = &item.command else {
        return true;
    };
    // An external node cannot be copied. A trial would run it, and replay it from its start.
    if world.is_live_external() {
        let is_paused = world.host(id).is_some_and(Host::is_paused);
        return match actions[..] {
            [Action::Pause(_)] => !is_paused,
            [Action::Resume(_)] => is_paused,
            _ => true,
        };
    }
    let mut trial = world.clone();
    actions.iter().any(|action| {
        let event = trial.act(world.now(), action.clone());
        matches!(event.kind, EventKind::Acted { skipped: None, .. })
    })
}

/// Returns the moves that a challenge may permit on a server.
fn challenge_moves(world: &ScenarioWorld, host: &Host) -> Vec<CommandItem> {
    let (id, server) = (host.id(), || Selector::Server(host.id()));
    if !host.is_up() {
        let restart = [Action::Restart(server())];
        return vec![CommandItem::act(
            &command_name!("command-restart"),
            "C",
            restart,
        )];
    }
    let read = read_from(world, id);
    vec![
        CommandItem::act(
            &command_name!("command-start-election"),
            "T",
            [Action::Campaign(server())],
        ),
        isolate_or_reconnect(world, id),
        write_here(world, id),
        CommandItem::act(&command_name!("command-read-here"), "", read),
        CommandItem::act(
            &command_name!("command-crash"),
            "C",
            [Action::Crash(server())],
        ),
    ]
}

fn write_here(world: &ScenarioWorld, id: ServerId) -> CommandItem {
    CommandItem::act(
        &command_name!("command-write-here"),
        "W",
        write_to(world, id),
    )
}

/// Returns the command that cuts all of a server's links, or restores them if all are cut.
fn isolate_or_reconnect(world: &ScenarioWorld, id: ServerId) -> CommandItem {
    let mut others = world
        .hosts()
        .iter()
        .map(Host::id)
        .filter(|other| *other != id);
    let is_isolated = others.all(|other| is_cut(world, id, other) && is_cut(world, other, id));
    let (server, all) = (|| Selector::Server(id), || Selector::All);
    let links = [(server(), all()), (all(), server())];
    if is_isolated {
        let restore = links.map(|(from, to)| Action::Restore { from, to });
        CommandItem::act(&command_name!("command-rejoin"), "I", restore)
    } else {
        let cut = links.map(|(from, to)| Action::Cut {
            from,
            to,
            in_flight: InFlightPolicy::Drop,
        });
        CommandItem::act(&command_name!("command-isolate"), "I", cut)
    }
}

fn membership_commands(world: &ScenarioWorld, id: ServerId) -> Vec<CommandItem> {
    let item = |label, change: fn(Selector) -> MemberChange| {
        let change = change(Selector::Server(id));
        CommandItem::act(&label, "", [Action::Change { change, by: None }])
    };
    let remove = item(command_name!("command-remove"), MemberChange::Remove);
    match effective_configuration(world).map(|configuration| member_role(configuration, id)) {
        Some(MemberRole::Voter) => vec![remove],
        Some(MemberRole::Learner) => {
            vec![
                remove,
                item(command_name!("command-promote"), MemberChange::AddVoter),
            ]
        }
        Some(MemberRole::NonMember) | None => {
            vec![item(
                command_name!("command-add-learner"),
                MemberChange::AddLearner,
            )]
        }
    }
}

fn is_cut(world: &ScenarioWorld, from: ServerId, to: ServerId) -> bool {
    world.link(from, to).is_some_and(|link| link.cut)
}

/// Returns whether any link between two servers is cut.
pub fn has_cut_links(world: &ScenarioWorld) -> bool {
    let ids = || world.hosts().iter().map(Host::id);
    ids().any(|from| ids().any(|to| is_cut(world, from, to)))
}

fn link_commands(world: &ScenarioWorld, a: ServerId, b: ServerId) -> Vec<CommandItem> {
    let (one, other) = (|| Selector::Server(a), || Selector::Server(b));
    let change = |change: LinkChange| {
        [(one(), other()), (other(), one())].map(|(from, to)| Action::SetLink { from, to, change })
    };
    let first = if is_cut(world, a, b) || is_cut(world, b, a) {
        let restore = [(one(), other()), (other(), one())];
        let restore = restore.map(|(from, to)| Action::Restore { from, to });
        CommandItem::act(&command_name!("command-restore"), "C", restore)
    } else {
        let cut = [(one(), other()), (other(), one())];
        CommandItem::act(
            &command_name!("command-cut"),
            "C",
            cut.map(|(from, to)| Action::Cut {
                from,
                to,
                in_flight: InFlightPolicy::Drop,
            }),
        )
    };
    let slow = LinkChange {
        latency: Some(raftworks_sim::DelayDistribution::between(80_000, 120_000)),
        ..LinkChange::default()
    };
    let lossy = LinkChange {
        loss_ppm: Some(300_000),
        ..LinkChange::default()
    };
    let mut items = vec![
        first,
        CommandItem::act(
            &command_name!("command-one-way"),
            "",
            [Action::Cut {
                from: one(),
                to: other(),
                in_flight: InFlightPolicy::Drop,
            }],
        ),
        CommandItem::act(&command_name!("command-slow"), "", change(slow)),
        CommandItem::act(&command_name!("command-packet-loss"), "", change(lossy)),
    ];
    if world.scenario().is_challenge() {
        items.truncate(1);
    } else if is_cut(world, a, b) {
        items.remove(1);
    }
    items
}
