//! Defines the commands that a user can give the playground, as opposed to the commands in the Raft
//! log.
//!
//! Buttons, context menus, keyboard shortcuts and the command palette (`/`) produce the same
//! [`UiCommand`] values. A command is plain data; the front end that owns the player executes it.
//!
//! - `global`: the commands that need no selection.
//! - `context_menu`: the commands for a selection.
//! - `clients`: the commands that send writes and reads.
//! - `palette`: the list of all of them.
//! - `query`: the search in that list.

mod clients;
mod context_menu;
mod global;
mod palette;
mod query;

pub use clients::{ClientButtons, client_buttons, confine_user, next_write};
pub use context_menu::{context_commands, has_cut_links, selection_buttons};
pub use global::{global_commands, select_global_commands, shortcuts};
pub use palette::all_commands;
pub use query::{SearchResults, answer_position, matching_commands, search};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, InFlightPolicy, Rule};

use crate::app::state::{Dialog, Panel, RECORDING_PANELS, Tab, UiChange};
use crate::describe::CommandName;
use crate::explain::health_check::health_note;

/// An operation that the user can trigger.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum UiCommand {
    /// Applies the actions to the cluster now. A paused simulation stays paused.
    Act(Vec<Action>),
    /// Controls playback.
    Playback(PlaybackCommand),
    /// Changes the state of the user interface.
    Ui(UiChange),
    /// Opens the built-in scenario with this key.
    OpenScenario(&'static str),
    /// Like `OpenScenario`, but a chapter continues the course at the step that the user reached.
    ResumeScenario(&'static str),
    /// Replaces Explore's run with a new cluster of this many servers.
    NewCluster(u64),
    /// Replaces Explore's run with a copy of the current tab's, up to the playhead and without its
    /// script. The label for buttons is the message `command-open-in-explore`.
    OpenInExplore,
    /// Disables a Raft rule to show what goes wrong without it.
    DisableRule(Rule),
    /// Rewinds the run and plays it, with the user's actions and captions.
    Replay,
    /// Restarts the scenario from the beginning, without the user's actions.
    Restart {
        /// Whether to use a new seed instead of repeating the same run.
        new_seed: bool,
    },
    /// Cycles through the light, dark and system themes.
    CycleTheme,
    /// Opens the book.
    OpenDocs,
    /// Saves the site for use without a connection, or offers to remove that copy.
    UseOffline,
    /// Cuts the servers that the user has chosen off from the others.
    ApplyPartition,
    /// Presses the first client's Write button.
    Write,
    /// Closes the recording and returns to the user's own run.
    CloseRecording,
    /// Switches to the *Build* tab, and does something there.
    Build(BuildCommand),
}

impl UiCommand {
    /// Returns the health check's note to show beside the command, such as "Leaves no majority".
    pub fn health_note(&self, world: &ScenarioWorld) -> Option<String> {
        match self {
            UiCommand::Act(actions) => health_note(world, actions),
            _ => None,
        }
    }

    /// Returns whether `tab` offers the command. *Build* shows a finished run, without panels or a
    /// sequence diagram. The labs show no run at all.
    pub fn is_available_in(&self, tab: Tab) -> bool {
        let is_lab = tab.belongs_to(Tab::Labs);
        let has_own_page = is_lab || tab == Tab::Build;
        match self {
            UiCommand::Build(BuildCommand::OpenStage(_)) => true,
            UiCommand::Build(_) => tab == Tab::Build,
            UiCommand::CloseRecording
            | UiCommand::Playback(PlaybackCommand::NextChange)
            | UiCommand::Ui(
                UiChange::ShowPanel(_) | UiChange::SetMainView(_) | UiChange::AskWhy(_),
            ) => !has_own_page,
            UiCommand::Playback(_) if is_lab => false,
            // A chapter's captions describe the run of its own seed.
            UiCommand::Restart { new_seed: true } if tab == Tab::Learn => false,
            // *Build* and the labs, like a recording, have no run that a command could change.
            _ => !has_own_page || self.is_available_in_recording(),
        }
    }

    /// Returns whether the command is offered. A recording has no commands that change the run, and
    /// no views that depend on the core.
    pub fn is_available(&self, is_recording: bool) -> bool {
        if is_recording {
            self.is_available_in_recording()
        } else {
            !matches!(self, UiCommand::CloseRecording)
        }
    }

    fn is_available_in_recording(&self) -> bool {
        match self {
            UiCommand::Ui(UiChange::ShowPanel(panel)) => RECORDING_PANELS.contains(panel),
            UiCommand::Act(_)
            | UiCommand::OpenInExplore
            | UiCommand::Replay
            | UiCommand::Restart { .. }
            | UiCommand::Write
            | UiCommand::Playback(PlaybackCommand::Undo | PlaybackCommand::Redo)
            | UiCommand::Ui(
                UiChange::StartPartition
                | UiChange::ShowControls(_)
                | UiChange::TogglePresentation
                | UiChange::OpenDialog(Dialog::Edit | Dialog::Caption),
            ) => false,
            _ => true,
        }
    }

    /// Returns whether the servers of `world` support the command. A running external
    /// implementation has only some of the actions, and none of the views that depend on the core.
    pub fn is_supported(&self, world: &ScenarioWorld) -> bool {
        if world.scenario().is_challenge() {
            return self.is_permitted_in_challenge(world);
        }
        if !world.is_live_external() {
            return true;
        }

        match self {
            UiCommand::Act(actions) => actions.iter().all(|action| world.supports(action)),
            UiCommand::Write
            | UiCommand::Ui(UiChange::ShowPanel(Panel::Values | Panel::Requests)) => {
                let any_write = Action::Write {
                    key: String::new(),
                    value: String::new(),
                    to: None,
                };
                world.supports(&any_write)
            }
            UiCommand::NewCluster(_)
            | UiCommand::Playback(PlaybackCommand::NextChange)
            | UiCommand::OpenInExplore
            | UiCommand::DisableRule(_)
            | UiCommand::Ui(
                UiChange::ShowPanel(Panel::Members)
                | UiChange::TogglePresentation
                | UiChange::OpenDialog(Dialog::Edit | Dialog::Caption),
            ) => false,
            _ => true,
        }
    }

    /// Returns whether a challenge offers the command: its own moves, and no other view.
    fn is_permitted_in_challenge(&self, world: &ScenarioWorld) -> bool {
        let challenge = &world.scenario().challenge;
        match self {
            UiCommand::Act(actions) => actions.iter().all(|action| challenge.permits(action)),
            UiCommand::Ui(UiChange::StartPartition) => {
                challenge.permits(&Action::Partition(Vec::new(), InFlightPolicy::Drop))
            }
            UiCommand::Write
            | UiCommand::Ui(
                UiChange::ShowControls(_)
                | UiChange::ShowPanel(_)
                | UiChange::SetMainView(_)
                | UiChange::OpenDialog(Dialog::Caption),
            ) => false,
            _ => true,
        }
    }
}

/// A command of the *Build* tab.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BuildCommand {
    /// Opens the stage with this number.
    OpenStage(u8),
    /// Tests the code in the editor.
    RunTests,
    /// Asks for a file, which replaces the user's code.
    OpenFile,
    /// Downloads the code in the editor.
    Download,
    /// Seeks to the next numbered step of a failure.
    NextStep,
    /// Seeks to the previous numbered step of a failure.
    PreviousStep,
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
    /// Plays up to the next caption, like the Next button.
    NextStep,
    /// Returns to the previous caption.
    PreviousStep,
    /// Replays the events that led to the current caption.
    ReplayStep,
    /// Plays until a role, a log or a commit index changes.
    NextChange,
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
    /// Changes a setting of a server or of the cluster.
    Setting,
}

/// A [`UiCommand`] with the metadata needed to list it in a menu or in the command palette.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CommandItem {
    /// The label.
    pub name: String,
    /// Additional search keywords.
    pub keywords: &'static str,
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
            shortcut,
            category,
            command,
        }
    }
}

#[cfg(test)]
mod tests;
