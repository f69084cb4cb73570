//! A labeled menu that sets one of a lab's parameters.

use raftworks_labs::LabParameters;
use raftworks_view::app::commands::UiCommand;
use yew::prelude::*;

use super::form::Control;
use crate::components::UiContext;

/// Renders a menu. Each item has a label, and the parameters that choosing it leads to. A label is
/// also the value of its `<option>`, so the labels must differ.
pub(super) fn menu<P: LabParameters>(
    ui: &UiContext,
    name: &'static str,
    label: &'static str,
    items: Vec<(String, P)>,
) -> Html {
    let current = P::of(&ui.state);
    let selected = items.iter().find(|(_, parameters)| *parameters == current);
    // If no item has the current parameters, the empty value leaves the menu without a selection.
    let value = selected.map_or_default(|(text, _)| text.clone());
    let choices: Vec<(AttrValue, AttrValue)> = items
        .iter()
        .map(|(text, _)| (text.clone().into(), text.clone().into()))
        .collect();

    let run = ui.run.clone();
    let on_change = Callback::from(move |chosen: String| {
        if let Some((_, parameters)) = items.iter().find(|(text, _)| *text == chosen) {
            run.emit(UiCommand::Ui(parameters.clone().into_change()));
        }
    });
    html! {
        <label>
            <span>{ label }</span>
            <Control {name} {value} {choices} is_invalid=false {on_change} />
        </label>
    }
}
