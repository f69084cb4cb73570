//! Buttons that do one thing.

use yew::prelude::*;

/// A button that does one thing. A function and not a component, since each
/// component costs kilobytes. `name` is for tests and style.
pub fn button(label: &str, name: &str, title: &'static str, onclick: Callback<()>) -> Html {
    button_if(true, label, name, title, onclick)
}

/// A button that can be used only when `enabled`.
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
