//! The buttons for the most common faults, and for undoing whichever faults are active.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::Action;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::controls::{common_faults, refusal, repairs};
use raftworks_view::explain::health_check::health_note;
use raftworks_view::t;
use yew::prelude::*;

use crate::components::{UiContext, use_player};

/// A grid of buttons. They never move: one that has nothing to do is disabled.
#[component]
pub(crate) fn Faults(ui: &UiContext) -> Html {
    let buttons = use_player(&ui.player, |_, run, _| buttons(run.world()));
    html! {
        <div class="faults" role="group" aria-label={t!("faults-title")}>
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
    /// The state of a button that is a switch.
    is_on: Option<bool>,
    /// Empty if the button is disabled.
    actions: Vec<Action>,
}

fn buttons(world: &ScenarioWorld) -> Vec<FaultButton> {
    let mut buttons = Vec::new();
    for mut fault in common_faults(world) {
        let mut note = None;
        match refusal(world, &fault.actions) {
            Some(_) => fault.actions.clear(),
            None => note = health_note(world, &fault.actions),
        }
        buttons.push(FaultButton {
            key: fault.key,
            label: fault.label,
            note: note.unwrap_or_default(),
            is_on: fault.is_on,
            actions: fault.actions,
        });
    }

    buttons.extend(repairs(world).map(|repair| FaultButton {
        key: repair.key,
        label: repair.verb.to_owned(),
        note: repair.object,
        is_on: None,
        actions: repair.actions,
    }));
    buttons
}

impl FaultButton {
    fn render(&self, ui: &UiContext) -> Html {
        let is_enabled = !self.actions.is_empty();
        // Unlike `disabled`, `aria-disabled` lets the button keep the focus after a press.
        html! {
            <button
                type="button"
                class="tool"
                data-command={self.key}
                role={self.is_on.is_some().then_some("switch")}
                aria-checked={self.is_on.map(|is_on| is_on.to_string())}
                aria-disabled={(!is_enabled).then_some("true")}
                onclick={is_enabled.then(|| ui.run_on_click(UiCommand::Act(self.actions.clone())))}
            >
                { &self.label }{ " " }<small>{ &self.note }</small>
            </button>
        }
    }
}
