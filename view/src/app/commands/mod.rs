//! Defines the commands that a user can give the playground, as opposed to the commands in the Raft
//! log.
//!
//! Buttons, context menus, keyboard shortcuts, the command palette (`/`) and the JavaScript API all
//! produce the same [`UiCommand`] values. A command is plain data; the front end that owns the
//! player executes it.

mod palette;

pub use palette::{all_commands, matching_commands};
use raftworks_sim::{Action, Fault, Host, LinkChange, Rule, Selector, ServerId, World};

use crate::app::state::{Dialog, MainView, Panel, Tab, UiChange};
use crate::cluster::animated_svg::ImageSubject;
use crate::command_name;
use crate::describe::CommandName;
use crate::selection::Selection;

/// An operation that the user can trigger.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum UiCommand {
    /// Applies the actions to the cluster now, asking for confirmation if they would make it
    /// unavailable.
    Act(Vec<Action>),
    /// Applies the actions without asking for confirmation.
    ForceAct(Vec<Action>),
    /// Controls playback.
    Playback(PlaybackCommand),
    /// Changes the state of the user interface.
    Ui(UiChange),
    /// Opens the built-in scenario with this key.
    OpenScenario(&'static str),
    /// Disables a Raft rule to show what goes wrong without it.
    DisableRule(Rule),
    /// Restarts the scenario from the beginning.
    Restart {
        /// Whether to use a new seed instead of repeating the same run.
        new_seed: bool,
    },
    /// Switches to the branch with this ID.
    SwitchBranch(u32),
    /// Cycles through the light, dark and system themes.
    CycleTheme,
    /// Switches to the next language.
    CycleLanguage,
    /// Opens the book.
    OpenDocs,
    /// Saves a view as an image file.
    SaveImage(ImageSubject, ImageFormat),
    /// Opens the form for submitting a client write.
    OpenWriteForm,
}

/// File format of a saved image.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ImageFormat {
    /// SVG vector image.
    Svg,
    /// PNG raster image.
    Png,
}

/// A command that moves the playhead, changes the playback speed, or undoes or redoes an action.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PlaybackCommand {
    /// Toggles between playing and paused.
    Toggle,
    /// Steps forward by one event or caption.
    Forward,
    /// Steps back by one event or caption.
    Back,
    /// Jumps to the next notable event.
    Next,
    /// Jumps to the previous notable event.
    Previous,
    /// Jumps to the start of the run.
    First,
    /// Jumps to the latest simulated event.
    Latest,
    /// Removes the user's last action from the run.
    Undo,
    /// Restores the last undone action.
    Redo,
    /// Increases the playback speed.
    Faster,
    /// Decreases the playback speed.
    Slower,
    /// Adapts the playback speed to the reading time of each caption.
    ReadingPace,
}

/// Category of a command. The palette sorts its results in the order of the variants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum CommandCategory {
    /// Acts on the cluster.
    Action,
    /// Controls playback or changes the view.
    View,
    /// Opens a chapter of the course.
    Chapter,
    /// Disables or re-enables a rule.
    Rule,
    /// Opens an example scenario.
    Scenario,
}

/// A [`UiCommand`] with the metadata needed to list it in a menu or in the command palette.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CommandItem {
    /// Label in the current language.
    pub name: String,
    /// Additional search keywords.
    pub keywords: &'static str,
    /// English label and keywords, so that English terms match in every language. Empty if the
    /// current language is English.
    pub english_keywords: String,
    /// Keyboard shortcut, or empty if there is none.
    pub shortcut: &'static str,
    /// Category, used to sort search results.
    pub category: CommandCategory,
    /// The command to execute.
    pub command: UiCommand,
}

impl CommandItem {
    fn new(
        label: &CommandName,
        shortcut: &'static str,
        category: CommandCategory,
        command: UiCommand,
    ) -> CommandItem {
        CommandItem {
            name: label.name.to_owned(),
            keywords: label.keywords,
            english_keywords: String::new(),
            shortcut,
            category,
            command,
        }
    }

    /// Creates an item that applies `actions` to the cluster.
    fn act(
        label: &CommandName,
        shortcut: &'static str,
        actions: impl IntoIterator<Item = Action>,
    ) -> CommandItem {
        let command = UiCommand::Act(actions.into_iter().collect());
        CommandItem::new(label, shortcut, CommandCategory::Action, command)
    }
}

/// Returns the commands that are available regardless of the selection.
pub fn global_commands() -> Vec<CommandItem> {
    let playback_item = |label, key, to| {
        CommandItem::new(label, key, CommandCategory::View, UiCommand::Playback(to))
    };
    let ui_item = |label, key, change| {
        CommandItem::new(label, key, CommandCategory::View, UiCommand::Ui(change))
    };
    let view_item =
        |label, key, command| CommandItem::new(label, key, CommandCategory::View, command);
    let action_item =
        |label, key, command| CommandItem::new(label, key, CommandCategory::Action, command);
    vec![
        action_item(
            &command_name!("command-write"),
            "W",
            UiCommand::OpenWriteForm,
        ),
        action_item(
            &command_name!("command-partition"),
            "X",
            UiCommand::Ui(UiChange::StartPartition),
        ),
        CommandItem::act(&command_name!("command-reconnect"), "H", [Action::Heal]),
        action_item(
            &command_name!("command-undo"),
            "U",
            UiCommand::Playback(PlaybackCommand::Undo),
        ),
        action_item(
            &command_name!("command-redo"),
            "Shift+U",
            UiCommand::Playback(PlaybackCommand::Redo),
        ),
        action_item(
            &command_name!("command-links"),
            "N",
            UiCommand::Ui(UiChange::ShowControls(Selection::Cluster)),
        ),
        ui_item(
            &command_name!("command-members"),
            "",
            UiChange::ShowPanel(Panel::Members),
        ),
        ui_item(
            &command_name!("command-options"),
            "O",
            UiChange::ShowPanel(Panel::Options),
        ),
        playback_item(
            &command_name!("command-play"),
            "Space",
            PlaybackCommand::Toggle,
        ),
        playback_item(
            &command_name!("command-forward"),
            "→",
            PlaybackCommand::Forward,
        ),
        playback_item(&command_name!("command-back"), "←", PlaybackCommand::Back),
        playback_item(
            &command_name!("command-next"),
            "Shift+→",
            PlaybackCommand::Next,
        ),
        playback_item(
            &command_name!("command-previous"),
            "Shift+←",
            PlaybackCommand::Previous,
        ),
        playback_item(
            &command_name!("command-first"),
            "Home",
            PlaybackCommand::First,
        ),
        playback_item(
            &command_name!("command-latest"),
            "End",
            PlaybackCommand::Latest,
        ),
        playback_item(
            &command_name!("command-faster"),
            "]",
            PlaybackCommand::Faster,
        ),
        playback_item(
            &command_name!("command-slower"),
            "[",
            PlaybackCommand::Slower,
        ),
        playback_item(
            &command_name!("command-reading-pace"),
            "",
            PlaybackCommand::ReadingPace,
        ),
        ui_item(
            &command_name!("command-learn"),
            "",
            UiChange::SwitchTab(Tab::Learn),
        ),
        ui_item(
            &command_name!("command-explore"),
            "",
            UiChange::SwitchTab(Tab::Explore),
        ),
        ui_item(
            &command_name!("command-break-it"),
            "",
            UiChange::SwitchTab(Tab::BreakIt),
        ),
        ui_item(
            &command_name!("command-labs"),
            "",
            UiChange::SwitchTab(Tab::Labs),
        ),
        ui_item(
            &command_name!("command-contents"),
            "",
            UiChange::OpenDialog(Dialog::Contents),
        ),
        ui_item(
            &command_name!("command-ring"),
            "",
            UiChange::SetMainView(MainView::Ring),
        ),
        ui_item(
            &command_name!("command-sequence"),
            "V",
            UiChange::SetMainView(MainView::Sequence),
        ),
        ui_item(
            &command_name!("command-compare"),
            "",
            UiChange::SetMainView(MainView::Compare),
        ),
        ui_item(
            &command_name!("command-logs"),
            "",
            UiChange::ShowPanel(Panel::Logs),
        ),
        ui_item(
            &command_name!("command-events"),
            "",
            UiChange::ShowPanel(Panel::Events),
        ),
        ui_item(
            &command_name!("command-values"),
            "",
            UiChange::ShowPanel(Panel::Values),
        ),
        ui_item(
            &command_name!("command-requests"),
            "",
            UiChange::ShowPanel(Panel::Requests),
        ),
        ui_item(
            &command_name!("command-coming"),
            "",
            UiChange::ShowPanel(Panel::Next),
        ),
        ui_item(
            &command_name!("command-metrics"),
            "",
            UiChange::ShowPanel(Panel::Metrics),
        ),
        ui_item(
            &command_name!("command-properties"),
            "",
            UiChange::ShowPanel(Panel::Properties),
        ),
        ui_item(
            &command_name!("command-lecture"),
            "F",
            UiChange::TogglePresentation,
        ),
        ui_item(
            &command_name!("command-share"),
            "S",
            UiChange::OpenDialog(Dialog::Share),
        ),
        ui_item(
            &command_name!("command-edit"),
            "E",
            UiChange::OpenDialog(Dialog::Edit),
        ),
        view_item(
            &command_name!("command-again"),
            "R",
            UiCommand::Restart { new_seed: false },
        ),
        view_item(
            &command_name!("command-other-timing"),
            "Shift+R",
            UiCommand::Restart { new_seed: true },
        ),
        ui_item(
            &command_name!("command-traces"),
            "",
            UiChange::OpenDialog(Dialog::Traces),
        ),
        view_item(
            &command_name!("command-save-svg"),
            "",
            UiCommand::SaveImage(ImageSubject::Cluster, ImageFormat::Svg),
        ),
        view_item(
            &command_name!("command-save-png"),
            "",
            UiCommand::SaveImage(ImageSubject::Cluster, ImageFormat::Png),
        ),
        view_item(
            &command_name!("command-save-logs-svg"),
            "",
            UiCommand::SaveImage(ImageSubject::Logs, ImageFormat::Svg),
        ),
        view_item(
            &command_name!("command-save-logs-png"),
            "",
            UiCommand::SaveImage(ImageSubject::Logs, ImageFormat::Png),
        ),
        view_item(&command_name!("command-theme"), "", UiCommand::CycleTheme),
        view_item(
            &command_name!("command-language"),
            "",
            UiCommand::CycleLanguage,
        ),
        view_item(&command_name!("command-docs"), "", UiCommand::OpenDocs),
        ui_item(
            &command_name!("command-help"),
            "?",
            UiChange::OpenDialog(Dialog::Help),
        ),
    ]
}

/// Returns the global commands with these names, in the order of `names`.
pub fn select_global_commands(names: &[CommandName]) -> Vec<CommandItem> {
    let all = global_commands();
    let found = names
        .iter()
        .filter_map(|label| all.iter().find(|item| item.name == label.name));
    found.cloned().collect()
}

/// Returns the key and value for a one-click write.
///
/// The key is that of the user's last completed operation, or `x`. The value is one more than the
/// highest number that any server stores under that key.
pub fn next_write(world: &World) -> (String, String) {
    let user = world.clients().first();
    let last = user.and_then(|client| client.last_completed());
    let key = last
        .map_or("x", |(invocation, _)| invocation.key())
        .to_owned();
    let numbers = world.hosts().iter();
    let numbers = numbers.filter_map(|host| host.store().get(&key)?.parse::<u64>().ok());
    let next = numbers.max().unwrap_or(0).saturating_add(1);
    (key, next.to_string())
}

/// Returns the context menu for `selection`: at most four commands, the most useful first.
///
/// The remaining controls are in the panel that [`UiChange::ShowControls`] opens.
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
                CommandItem::act(&command_name!("command-lose"), "C", [Action::Drop(id)]),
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
    let isolate = CommandItem::act(&command_name!("command-cut-off"), "I", isolate(id));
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
        CommandItem::act(&command_name!("command-lose-some"), "", change(lossy)),
    ]
}

#[cfg(test)]
mod tests;
