//! Drop-down menus of commands. A menu closes on selection, on a click outside it, or on Escape.

use raftworks_view::command::Offer;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use super::Ui;
use crate::browser;

/// Renders a menu. `name` identifies it in tests and CSS.
pub fn menu(ui: &Ui, name: &'static str, label: &str, summary: Html, offers: &[Offer]) -> Html {
    html! {
        <details class={classes!("menu", name)} data-menu={name}>
            <summary aria-label={label.to_owned()}>{ summary }</summary>
            <div class="verbs">{ for offers.iter().map(|offer| item(ui, offer)) }</div>
        </details>
    }
}

/// Renders a menu item with its keyboard shortcut.
pub fn item(ui: &Ui, offer: &Offer) -> Html {
    let (run, command) = (ui.run.clone(), offer.command.clone());
    let onclick = Callback::from(move |event: MouseEvent| {
        // This also returns the focus to the menu's button.
        browser::close_menus(None);
        event.stop_propagation();
        let_go(&event);
        run.emit(command.clone());
    });
    html! {
        <button type="button" key={offer.name.clone()} data-does={offer.name.clone()} {onclick}>
            <span>{ &offer.name }</span>
            if !offer.key.is_empty() {
                <kbd aria-hidden="true">{ offer.key }</kbd>
            }
        </button>
    }
}

/// Blurs a button after a pointer click, so that Space toggles playback instead of pressing it
/// again.
fn let_go(event: &MouseEvent) {
    if event.detail() > 0 {
        browser::let_go_of_buttons();
    }
}

/// Installs document listeners that close menus on an outside press and blur clicked buttons.
#[hook]
pub fn use_menus() {
    use_effect_with((), |()| {
        let listeners = browser::document().map(|document| {
            let close = browser::Listener::new(&document, "pointerdown", |event| {
                let target = event.target().and_then(|target| target.dyn_into().ok());
                browser::close_menus(target.as_ref());
            });
            let let_go = browser::Listener::new(&document, "click", |event| {
                event.dyn_ref().map(let_go);
            });
            (close, let_go)
        });
        move || drop(listeners)
    });
}
