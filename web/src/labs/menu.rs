//! A labeled menu that sets one of a lab's parameters.

use raftworks_labs::LabParameters;
use raftworks_view::app::commands::UiCommand;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::components::UiContext;

/// Renders a menu. Each item has a label, and the parameters that choosing it leads to.
pub(super) fn menu<P: LabParameters>(
    ui: &UiContext,
    name: &'static str,
    label: &'static str,
    items: Vec<(String, P)>,
) -> Html {
    let current = P::of(&ui.state);
    // A browser ignores `selected` on an option that the user has chosen before, so replace it.
    let options: Html = items
        .iter()
        .map(|(text, parameters)| {
            let selected = *parameters == current;
            html! { <option key={format!("{text} {selected}")} {selected}>{ text }</option> }
        })
        .collect();

    let onchange = ui.run.filter_reform(move |event: Event| {
        let index = event
            .target_dyn_into::<HtmlSelectElement>()?
            .selected_index();
        let (_, parameters) = items.get(usize::try_from(index).ok()?)?;
        Some(UiCommand::Ui(parameters.clone().into_change()))
    });
    let onchange = Callback::from(move |event| _ = onchange.emit(event));
    html! { <label><span>{ label }</span><select {name} {onchange}>{ options }</select></label> }
}
