//! Pickers, each of which offers a few named values of one setting, such as a stuck or a full disk.
//!
//! A picker has no state. It reads its value from the world, so it also follows rewinding, scripts
//! and typed lines.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::Action;

use super::table::{CLUSTER_PICKERS, LINK_PICKERS, SERVER_PICKERS};
use super::target::Target;
use super::values;
use crate::describe::CommandName;
use crate::selection::Selection;
use crate::t;

/// A setting of the selection, with its named values.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Picker {
    /// The identifier in the DOM, such as `disk`.
    pub key: &'static str,
    /// The label and the search keywords.
    pub name: CommandName,
    /// A sentence that explains the setting, or empty if the label is enough.
    pub purpose: &'static str,
    /// The current value, or empty if the label of the current choice says it all.
    pub detail: String,
    /// The choices, starting with the default. If the value has no name, none of them is current.
    pub choices: Vec<Choice>,
}

/// A named value of a [`Picker`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choice {
    /// The label.
    pub label: &'static str,
    /// Whether the selection has this value.
    pub is_current: bool,
    /// The actions that set the value. The current choice has none.
    pub actions: Vec<Action>,
}

/// Returns the pickers for `selection`, except those that its servers do not support.
pub fn pickers(world: &ScenarioWorld, selection: Selection) -> Vec<Picker> {
    let Some(target) = Target::new(world, selection) else {
        return Vec::new();
    };
    let rows = match selection {
        Selection::Server(_) => SERVER_PICKERS,
        Selection::Link(..) => LINK_PICKERS,
        Selection::Cluster => CLUSTER_PICKERS,
        Selection::Message(_) | Selection::Client(_) | Selection::Nothing => &[],
    };

    let gaps = values::gaps(target);
    rows.iter()
        .filter_map(|row| row.picker(target, &gaps))
        .collect()
}

/// The definition of a [`Picker`] in the table.
pub(super) struct PickerRow {
    /// The key of the label's message. Without its prefix `picker-`, it is the [`Picker::key`].
    pub(super) message: &'static str,
    pub(super) name: fn() -> CommandName,
    pub(super) purpose: fn() -> &'static str,
    /// Scenario lines, separated by semicolons. The value of a choice replaces `{}`.
    pub(super) lines: &'static str,
    /// Returns the current value, written like those of the choices, if the target has one.
    pub(super) current: fn(Target<'_>) -> Option<String>,
    pub(super) choices: &'static [ChoiceRow],
}

/// The definition of a [`Choice`] in the table.
pub(super) struct ChoiceRow {
    pub(super) label: fn() -> &'static str,
    /// The value in the scenario language, with gaps. The choice is current if this equals the
    /// result of [`PickerRow::current`].
    pub(super) value: &'static str,
}

impl PickerRow {
    fn picker(&self, target: Target<'_>, gaps: &[(&str, String)]) -> Option<Picker> {
        let current = (self.current)(target)?;
        let lines = fill(self.lines, gaps);

        let mut choices = Vec::new();
        for row in self.choices {
            let value = fill(row.value, gaps);
            let is_current = value == current;
            let actions = if is_current {
                Vec::new()
            } else {
                target.actions(&lines.replace("{}", &value))?
            };
            choices.push(Choice {
                label: (row.label)(),
                is_current,
                actions,
            });
        }

        let detail = if !choices.iter().any(|choice| choice.is_current) {
            t!("choice-custom", value = current)
        } else if choices.len() > 2 && current.contains(|letter: char| letter.is_ascii_digit()) {
            // "Slow" does not say how slow, whereas "On" and "Stuck" are complete.
            current
        } else {
            String::new()
        };

        Some(Picker {
            key: self.message.strip_prefix("picker-")?,
            name: (self.name)(),
            purpose: (self.purpose)(),
            detail,
            choices,
        })
    }
}

fn fill(template: &str, gaps: &[(&str, String)]) -> String {
    let mut text = template.to_owned();
    for (gap, value) in gaps {
        text = text.replace(gap, value);
    }
    text
}
