//! The buttons for the most common faults, and for undoing whichever faults are active.

use raftworks_scenario::ScenarioWorld;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::controls::{common_faults, refusal, repairs};
use raftworks_view::explain::health_check::health_note;
use raftworks_view::server_names;
use raftworks_view::t;
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::{UiContext, use_player};
use crate::platform::label_id;

/// The longest note with names that fits on a button.
const MAX_NOTE_CHARS: usize = 10;

/// A grid of buttons. They never move: one that has nothing to do is disabled.
#[component]
pub(crate) fn Faults(ui: &UiContext) -> Html {
    let buttons = use_player(&ui.player, |_, run, _| buttons(run.world()));
    html! {
        <div class="faults" role="group" aria-labelledby={label_id(t!("faults-title"))}>
            { for buttons.iter().map(|button| button.render(ui)) }
        </div>
    }
}

#[derive(PartialEq)]
struct FaultButton {
    key: &'static str,
    label: String,
    /// The second line: a fault's health note, or the object of a repair.
    note: String,
    /// The position of a switch, or `None` for an ordinary button.
    is_on: Option<bool>,
    is_enabled: bool,
}

fn buttons(world: &ScenarioWorld) -> Vec<FaultButton> {
    let mut buttons = Vec::new();
    for fault in common_faults(world) {
        let is_enabled = refusal(world, &fault.actions).is_none();
        let note = if is_enabled {
            health_note(world, &fault.actions)
        } else {
            None
        };
        buttons.push(FaultButton {
            key: fault.key,
            label: fault.label,
            note: note.unwrap_or_default(),
            is_on: fault.is_on,
            is_enabled,
        });
    }

    buttons.extend(repairs(world).map(|repair| FaultButton {
        key: repair.key,
        label: repair.verb.to_owned(),
        note: repair.object,
        is_on: None,
        is_enabled: !repair.actions.is_empty(),
    }));
    buttons
}

/// Returns the command of the button with this `key`, unless that is disabled.
fn command_of(world: &ScenarioWorld, key: &str) -> Option<UiCommand> {
    let mut faults = common_faults(world).into_iter();
    let actions = if let Some(fault) = faults.find(|fault| fault.key == key) {
        fault.actions
    } else {
        let mut all = repairs(world).into_iter();
        all.find(|repair| repair.key == key)?.actions
    };
    if actions.is_empty() || refusal(world, &actions).is_some() {
        return None;
    }
    Some(UiCommand::Act(actions))
}

impl FaultButton {
    fn render(&self, ui: &UiContext) -> Html {
        let key = self.key;
        let fits = |note: &str| note.chars().count() <= MAX_NOTE_CHARS;
        let note = server_names::current().fit(&self.note, &fits);
        // Unlike `disabled`, `aria-disabled` lets the button keep the focus after a press.
        html! {
            <button
                type="button"
                class="tool"
                data-command={self.key}
                role={self.is_on.is_some().then_some("switch")}
                aria-checked={self.is_on.map(|is_on| is_on.to_string())}
                aria-disabled={(!self.is_enabled).then_some("true")}
                onclick={ui.find_on_click(move |world| command_of(world, key))}
            >
                { &self.label }{ " " }<small>{ with_identifiers(&note) }</small>
            </button>
        }
    }
}
