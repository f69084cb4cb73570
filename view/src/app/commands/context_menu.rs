//! The commands in the context menu of a selected server, link, message or client.

use raftworks_sim::{Action, Fault, Host, LinkChange, Selector, ServerId, World};

use super::{CommandCategory, CommandItem, UiCommand};
use crate::command_name;
use crate::selection::Selection;

/// Returns the context menu for `selection`: at most four commands, the most useful first.
///
/// The remaining controls are in the panel that
/// [`UiChange::ShowControls`](crate::app::state::UiChange::ShowControls) opens.
pub fn context_commands(world: &World, selection: Selection) -> Vec<CommandItem> {
    match selection {
        Selection::Server(id) => world.host(id).map_or(Vec::new(), server_commands),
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
                .is_some_and(|it| it.current().is_some());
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
                    [Action::Abandon],
                ));
            }
            items
        }
        Selection::Client(_) | Selection::Cluster | Selection::Nothing => Vec::new(),
    }
}

fn server_commands(host: &Host) -> Vec<CommandItem> {
    let id = host.id();
    let target = || Selector::Server(id);
    let crash = CommandItem::act(
        &command_name!("command-crash"),
        "C",
        [Action::Crash(target())],
    );
    let isolate = CommandItem::act(&command_name!("command-isolate"), "I", isolate(id));
    if !host.is_up() {
        return vec![
            CommandItem::act(
                &command_name!("command-restart"),
                "C",
                [Action::Restart(target())],
            ),
            CommandItem::act(&command_name!("command-wipe"), "", [Action::Wipe(target())]),
        ];
    }
    if host.is_paused() {
        return vec![
            CommandItem::act(
                &command_name!("command-resume"),
                "P",
                [Action::Resume(target())],
            ),
            crash,
            isolate,
        ];
    }
    let pause = CommandItem::act(
        &command_name!("command-pause"),
        "P",
        [Action::Pause(target())],
    );
    let last = if host.is_leader() {
        CommandItem::act(
            &command_name!("command-snapshot"),
            "T",
            [Action::Snapshot(target())],
        )
    } else {
        CommandItem::act(
            &command_name!("command-start-election"),
            "T",
            [Action::Campaign(target())],
        )
    };
    vec![crash, pause, isolate, last]
}

/// Returns the actions that cut all links to and from a server and leave the other links unchanged.
fn isolate(id: ServerId) -> [Action; 2] {
    let (server, all) = (|| Selector::Server(id), || Selector::All);
    [(server(), all()), (all(), server())].map(|(from, to)| Action::Cut { from, to })
}

fn link_commands(world: &World, a: ServerId, b: ServerId) -> Vec<CommandItem> {
    let (one, other) = (|| Selector::Server(a), || Selector::Server(b));
    let is_cut = |from, to| world.link(from, to).is_some_and(|link| link.cut);
    let change = |change: LinkChange| {
        [(one(), other()), (other(), one())].map(|(from, to)| Action::SetLink { from, to, change })
    };
    let first = if is_cut(a, b) || is_cut(b, a) {
        let restore = [(one(), other()), (other(), one())];
        let restore = restore.map(|(from, to)| Action::Restore { from, to });
        CommandItem::act(&command_name!("command-restore"), "C", restore)
    } else {
        let cut = [(one(), other()), (other(), one())];
        CommandItem::act(
            &command_name!("command-cut"),
            "C",
            cut.map(|(from, to)| Action::Cut { from, to }),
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
    vec![
        first,
        CommandItem::act(
            &command_name!("command-one-way"),
            "",
            [Action::Cut {
                from: one(),
                to: other(),
            }],
        ),
        CommandItem::act(&command_name!("command-slow"), "", change(slow)),
        CommandItem::act(&command_name!("command-packet-loss"), "", change(lossy)),
    ]
}
