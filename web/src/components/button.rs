//! Helpers for rendering plain buttons.

use yew::prelude::*;

/// Renders a button. `name` becomes its `data-action` attribute, for tests and CSS.
///
/// This is a function because each Yew component adds kilobytes to the binary.
pub fn button(label: &str, name: &str, title: &'static str, onclick: Callback<()>) -> Html {
    button_if(true, label, name, title, onclick)
}

/// Renders a [`button`] that is disabled unless `enabled` is set.
pub fn button_if(
    enabled: bool,
    label: &str,
    name: &str,
    title: &'static str,
    onclick: Callback<()>,
) -> Html {
    let onclick = Callback::from(move |_: MouseEvent| onclick.emit(()));
    html! {
        <button type="button" class="button" data-action={name.to_owned()} {title}
            disabled={!enabled} {onclick}>{ label }</button>
    }
}
