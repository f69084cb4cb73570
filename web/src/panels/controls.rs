//! Renders the buttons and pickers of a selection, and the hint about typing a scenario line.

use raftworks_scenario::ScenarioWorld;
use raftworks_view::app::commands::{UiCommand, selection_buttons};
use raftworks_view::app::state::{Dialog, UiChange};
use raftworks_view::controls::{Button, Picker, Prominence, pickers, refusal, refusal_sentence};
use raftworks_view::explain::health_check::health_note;
use raftworks_view::t;
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::{UiContext, with_tooltip};
use crate::platform::{self, label_id};

/// A button, and what pressing it would do now.
#[derive(PartialEq)]
pub(super) struct ButtonView {
    button: Button,
    refusal: Option<String>,
    health_note: Option<String>,
}

impl ButtonView {
    pub(super) fn new(world: &ScenarioWorld, button: Button) -> ButtonView {
        let refusal = refusal(world, &button.actions)
            .as_ref()
            .map(refusal_sentence);
        let health_note = match refusal {
            Some(_) => None,
            None => health_note(world, &button.actions),
        };
        ButtonView {
            button,
            refusal,
            health_note,
        }
    }
}

/// A picker, and the health note of each of its choices.
#[derive(PartialEq)]
pub(super) struct PickerView {
    picker: Picker,
    health_notes: Vec<Option<String>>,
}

impl PickerView {
    pub(super) fn new(world: &ScenarioWorld, picker: Picker) -> PickerView {
        let health_notes = picker
            .choices
            .iter()
            .map(|choice| health_note(world, &choice.actions))
            .collect();
        PickerView {
            picker,
            health_notes,
        }
    }
}

/// Renders the buttons that have this `prominence`, followed by their health notes.
///
/// The buttons have no Yew keys, so that Crash keeps the focus when it turns into Restart.
pub(super) fn button_row(ui: &UiContext, all: &[ButtonView], prominence: Prominence) -> Html {
    let row: Vec<_> = all
        .iter()
        .filter(|view| view.button.prominence == prominence)
        .collect();
    if row.is_empty() {
        return Html::default();
    }

    let (class, notes_id) = match prominence {
        Prominence::Major => ("tool", "major-notes"),
        Prominence::Request => ("plain", "request-notes"),
        Prominence::Minor => ("plain", "minor-notes"),
    };
    let notes: Vec<_> = row
        .iter()
        .map(|view| (view.button.label.as_str(), view.health_note.as_deref()))
        .collect();

    html! {
        <div class="control-row">
            { for row.iter().map(|view| button(ui, view, class, notes_id)) }
            <p id={notes_id} class="health-note" data-part="health-note">{ join_notes(&notes) }</p>
        </div>
    }
}

/// Renders a button. If it would be refused, it is disabled rather than hidden, so that its
/// neighbors do not move during playback.
fn button(ui: &UiContext, view: &ButtonView, class: &'static str, notes_id: &'static str) -> Html {
    let button = &view.button;
    let is_enabled = view.refusal.is_none();
    let refusal = view.refusal.clone();

    let selection = ui.state.selection;
    let label = button.label.clone();
    let onclick = ui.find_on_click(move |world| {
        let mut all = selection_buttons(world, selection).into_iter();
        let pressed = all.find(|button| button.label == label)?;
        Some(UiCommand::Act(pressed.actions))
    });
    html! {
        <button
            type="button"
            {class}
            data-control={button.key}
            data-command={button.label.clone()}
            aria-description={refusal.clone()}
            aria-disabled={(!is_enabled).then_some("true")}
            aria-describedby={view.health_note.is_some().then_some(notes_id)}
            aria-keyshortcuts={(!button.shortcut.is_empty()).then_some(button.shortcut)}
            onclick={is_enabled.then_some(onclick)}
        >
            { with_tooltip(&button.label, refusal.as_deref()) }
        </button>
    }
}

/// Joins pairs of a label and its note, as in "Crash, Pause: Leaves no majority."
fn join_notes(notes: &[(&str, Option<&str>)]) -> String {
    let mut sentences = Vec::new();
    for group in notes.chunk_by(|(_, a), (_, b)| a == b) {
        if let (_, Some(note)) = group[0] {
            let labels: Vec<&str> = group.iter().map(|&(label, _)| label).collect();
            sentences.push(t!("selected-note", buttons = labels.join(", "), note));
        }
    }
    sentences.join(" ")
}

/// Renders a picker as a segmented control.
///
/// The health notes share the line of its name, so that they do not move the choices.
pub(super) fn picker(ui: &UiContext, view: &PickerView) -> Html {
    let picker = &view.picker;
    let notes_id = format!("{}-notes", picker.key);

    let mut segments = Vec::new();
    let mut notes = Vec::new();
    for (choice, note) in picker.choices.iter().zip(&view.health_notes) {
        let onclick = on_choice(ui, picker.key, choice.label);
        let described_by = note.is_some().then(|| notes_id.clone());
        segments.push(segment(
            choice.label,
            choice.is_current,
            described_by,
            onclick,
        ));
        notes.push((choice.label, note.as_deref()));
    }

    let class = classes!("picker", (picker.choices.len() == 2).then_some("is-switch"));
    html! {
        <div {class} data-control={picker.key} role="group" aria-labelledby={label_id(picker.name.name)}>
            <p class="picker-name">
                <b>{ with_identifiers(picker.name.name) }</b>{ " " }
                <small id={notes_id} class="health-note">{ join_notes(&notes) }</small>{ " " }
                <span>{ &picker.detail }</span>
            </p>
            <div class="segments">{ for segments }</div>
            if !picker.purpose.is_empty() {
                <p class="quiet">{ with_identifiers(picker.purpose) }</p>
            }
        </div>
    }
}

/// Returns the click handler of the choice with this `label`, in the picker with this `key`.
fn on_choice(ui: &UiContext, key: &'static str, label: &'static str) -> Callback<MouseEvent> {
    let selection = ui.state.selection;
    ui.find_on_click(move |world| {
        let mut all = pickers(world, selection).into_iter();
        let mut choices = all.find(|picker| picker.key == key)?.choices.into_iter();
        let choice = choices.find(|choice| choice.label == label && !choice.is_current)?;
        Some(UiCommand::Act(choice.actions))
    })
}

/// Renders one choice of a segmented control.
pub(super) fn segment(
    label: &'static str,
    is_current: bool,
    described_by: Option<String>,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button
            type="button"
            data-choice={label.to_ascii_lowercase()}
            aria-pressed={is_current.to_string()}
            aria-describedby={described_by}
            {onclick}
        >
            { label }
        </button>
    }
}

/// Renders the hint that a scenario line can be typed. A click opens the search with `example` in
/// it, since a phone has no `/` key.
pub(super) fn line_hint(ui: &UiContext, example: &str) -> Html {
    if ui.state.is_embed() {
        return Html::default();
    }
    let line = example.to_owned();
    let onclick = ui.run.reform(move |_: MouseEvent| {
        platform::start_type_ahead(&line);
        UiCommand::Ui(UiChange::OpenDialog(Dialog::Palette))
    });
    html! {
        <button type="button" class="line-hint" data-control="type-line" {onclick}>
            { t!("selected-type-line") }{ " " }<code>{ example }</code>
        </button>
    }
}
