//! A labeled menu that sets one of a lab's parameters.

use raftworks_labs::LabParameters;
use raftworks_view::app::commands::UiCommand;
use yew::prelude::*;

use super::control::Control;
use crate::components::UiContext;

/// Renders a menu for the parameter that `parameter` selects. Each item has a label and a value. A
/// label is also the value of its `<option>`, so the labels must differ.
pub(super) fn menu<P: LabParameters, T: Copy + PartialEq + 'static>(
    ui: &UiContext,
    name: &'static str,
    label: &'static str,
    parameter: fn(&mut P) -> &mut T,
    items: Vec<(String, T)>,
) -> Html {
    let current = *parameter(&mut P::of(&ui.state));
    let selected = items.iter().find(|(_, value)| *value == current);
    // If no item has the current value, the empty text leaves the menu without a selection.
    let value = selected.map_or_default(|(text, _)| text.clone());
    let choices: Vec<(AttrValue, AttrValue)> = items
        .iter()
        .map(|(text, _)| (text.clone().into(), text.clone().into()))
        .collect();

    let run = ui.run.clone();
    let on_change = Callback::from(move |chosen: String| {
        if let Some(&(_, value)) = items.iter().find(|(text, _)| *text == chosen) {
            let change = P::edit(move |parameters| *parameter(parameters) = value);
            run.emit(UiCommand::Ui(change));
        }
    });
    html! {
        <label>
            <span>{ label }</span>
            <Control {name} {value} {choices} is_invalid=false {on_change} />
        </label>
    }
}
