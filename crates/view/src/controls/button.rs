//! Buttons, each of which performs fixed scenario lines on the selection.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, ClientId};

use super::table::{CLIENT_BUTTONS, COMMON_FAULTS, LINK_BUTTONS, MESSAGE_BUTTONS, SERVER_BUTTONS};
use super::target::Target;
use crate::describe::CommandName;
use crate::selection::Selection;
use crate::t;

/// A button for the selection.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Button {
    /// The identifier in the DOM, such as `crash`.
    pub key: &'static str,
    /// The label.
    pub label: String,
    /// Additional search keywords.
    pub keywords: &'static str,
    /// The keyboard shortcut, or empty if there is none.
    pub shortcut: &'static str,
    /// The places that show the button.
    pub prominence: Prominence,
    /// The state of a switch, or `None` for any other button.
    pub is_on: Option<bool>,
    /// The actions that it performs.
    pub actions: Vec<Action>,
}

/// The prominence of a [`Button`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Prominence {
    /// A button in every tab.
    Major,
    /// A text link in the selection's panel, and a button in the tabs that have no panel.
    Request,
    /// A text link in the selection's panel.
    Minor,
}

/// Returns the buttons for `selection`, including those that would be [refused](super::refusal)
/// now.
pub fn buttons(world: &ScenarioWorld, selection: Selection) -> Vec<Button> {
    let Some(target) = Target::new(world, selection) else {
        return Vec::new();
    };
    let rows = match selection {
        Selection::Server(_) => SERVER_BUTTONS,
        Selection::Link(..) => LINK_BUTTONS,
        Selection::Message(_) => MESSAGE_BUTTONS,
        Selection::Client(id) if world.is_manual_client(ClientId(id)) => CLIENT_BUTTONS,
        Selection::Client(_) | Selection::Cluster | Selection::Nothing => &[],
    };
    rows.iter().filter_map(|row| row.button(target)).collect()
}

/// Returns the buttons for the most common faults, including those that would be refused now.
pub fn common_faults(world: &ScenarioWorld) -> Vec<Button> {
    let Some(cluster) = Target::new(world, Selection::Cluster) else {
        return Vec::new();
    };
    COMMON_FAULTS
        .iter()
        .filter_map(|row| row.button(cluster))
        .collect()
}

/// Returns each shortcut of a button with its effect, such as `C` and
/// "Crash / Restart (selected server)".
pub fn button_shortcuts() -> Vec<(&'static str, String)> {
    let mut shortcuts = Vec::new();
    for (kind, rows) in [
        (t!("keys-server"), SERVER_BUTTONS),
        (t!("keys-link"), LINK_BUTTONS),
        (t!("keys-message"), MESSAGE_BUTTONS),
    ] {
        // Opposites such as Crash and Restart share a shortcut, and are adjacent in the table.
        for group in rows.chunk_by(|row, next| row.shortcut == next.shortcut) {
            let names: Vec<&str> = group.iter().map(|row| (row.name)().name).collect();
            let commands = names.join(t!("keys-or"));
            shortcuts.push((group[0].shortcut, t!("keys-on-selection", kind, commands)));
        }
    }

    shortcuts.retain(|(key, _)| !key.is_empty());
    shortcuts
}

/// The definition of a [`Button`] in the table.
pub(super) struct ButtonRow {
    /// The key of the label's message. Without its prefix `command-`, it is the [`Button::key`].
    message: &'static str,
    /// Looks up `message`. It is a function because a constant cannot read the catalog.
    name: fn() -> CommandName,
    /// Scenario lines with gaps, separated by semicolons.
    lines: &'static str,
    /// Returns a label that says more than `name`, if there is one.
    label: fn(Target<'_>) -> Option<String>,
    shortcut: &'static str,
    prominence: Prominence,
    is_on: Option<bool>,
    is_shown: fn(Target<'_>) -> bool,
}

impl ButtonRow {
    pub(super) const fn new(
        message: &'static str,
        name: fn() -> CommandName,
        lines: &'static str,
    ) -> ButtonRow {
        ButtonRow {
            message,
            name,
            lines,
            label: |_| None,
            shortcut: "",
            prominence: Prominence::Major,
            is_on: None,
            is_shown: |_| true,
        }
    }

    pub(super) const fn label(self, label: fn(Target<'_>) -> Option<String>) -> ButtonRow {
        ButtonRow { label, ..self }
    }

    pub(super) const fn shortcut(self, shortcut: &'static str) -> ButtonRow {
        ButtonRow { shortcut, ..self }
    }

    pub(super) const fn minor(mut self) -> ButtonRow {
        self.prominence = Prominence::Minor;
        self
    }

    /// Makes the button one state of a switch.
    pub(super) const fn switch(mut self, is_on: bool) -> ButtonRow {
        self.is_on = Some(is_on);
        self
    }

    pub(super) const fn when(self, is_shown: fn(Target<'_>) -> bool) -> ButtonRow {
        ButtonRow { is_shown, ..self }
    }

    pub(super) fn button(&self, target: Target<'_>) -> Option<Button> {
        if !(self.is_shown)(target) {
            return None;
        }

        let name = (self.name)();
        Some(Button {
            key: self.message.strip_prefix("command-")?,
            label: (self.label)(target).unwrap_or_else(|| name.name.to_owned()),
            keywords: name.keywords,
            shortcut: self.shortcut,
            prominence: self.prominence,
            is_on: self.is_on,
            actions: target.actions(self.lines)?,
        })
    }
}
