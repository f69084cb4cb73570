//! The command palette.
//!
//! Commands are matched by name or by synonym, and any scenario action can be typed in full.

use raftworks_view::command::{Command, Offer, all, found};
use raftworks_view::page::Change;
use raftworks_view::t;
use raftworks_view::words;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::browser;
use crate::ui::Ui;
use crate::ui::icons::{Icon, icon};

/// The command palette component.
#[component]
pub(crate) fn Find(ui: &Ui) -> Html {
    let (field, list) = (use_node_ref(), use_node_ref());
    let typed = use_state_eq(browser::typed_ahead);
    let chosen = use_state_eq(|| 0_usize);
    let all = use_memo((), |()| {
        ui.player
            .with(|run, _| all(run, ui.page.selection, raftworks_labs::commands))
    });
    let found = found(&all, &typed);
    let last = found.len().saturating_sub(1);
    {
        let (field, typed) = (field.clone(), (*typed).clone());
        use_effect_with((), move |()| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                field.set_value(&typed);
                let _ = field.focus();
            }
        });
    }
    {
        let list = list.clone();
        use_effect_with(*chosen, move |_| {
            let list = list.cast::<Element>();
            let item = list.and_then(|list| list.query_selector("[aria-selected=true]").ok()?);
            if let Some(item) = item {
                item.scroll_into_view_with_bool(false);
            }
        });
    }
    let oninput = {
        let (typed, chosen) = (typed.setter(), chosen.setter());
        Callback::from(move |event: InputEvent| {
            if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
                typed.set(field.value());
                chosen.set(0);
            }
        })
    };
    let onkeydown = {
        let (run, chosen, found) = (ui.run.clone(), chosen.clone(), found.clone());
        Callback::from(move |event: KeyboardEvent| {
            let next = match event.key().as_str() {
                "ArrowDown" => (*chosen + 1).min(last),
                "ArrowUp" => chosen.saturating_sub(1),
                "Enter" => {
                    event.prevent_default();
                    if let Some(offer) = found.get((*chosen).min(last)) {
                        perform(&run, &offer.command);
                    }
                    return;
                }
                _ => return,
            };
            event.prevent_default();
            chosen.set(next);
        })
    };
    let row = |(place, offer): (usize, &Offer)| {
        let onclick = {
            let (run, command) = (ui.run.clone(), offer.command.clone());
            Callback::from(move |_: MouseEvent| perform(&run, &command))
        };
        let before = place.checked_sub(1).and_then(|before| found.get(before));
        let heading = before.is_none_or(|before| before.kind != offer.kind);
        let selected = place == (*chosen).min(last);
        html! {
            <>
                if heading {
                    <li class="heading" role="presentation">{ words::heading(offer.kind) }</li>
                }
                <li id={format!("found-{place}")} role="option" aria-selected={selected.to_string()} {onclick}>
                    <span>{ &offer.name }</span><kbd aria-hidden="true">{ if selected && offer.key.is_empty() { "↵" } else { offer.key } }</kbd>
                </li>
            </>
        }
    };
    html! {
        <div class="palette" data-part="find">
            <label class="type">{ icon(Icon::Find) }
                <input ref={field} type="text" role="combobox" aria-expanded="true" aria-controls="found" aria-label={t!("palette-title")}
                    aria-activedescendant={(!found.is_empty()).then(|| format!("found-{}", (*chosen).min(last)))}
                    placeholder={t!("palette-hint")} autocomplete="off" spellcheck="false" {oninput} {onkeydown} /></label>
            <ul ref={list} id="found" role="listbox" aria-label={t!("palette-title")}>{ for found.iter().enumerate().map(row) }</ul>
            <p class="quiet" role="status">{ if found.is_empty() { t!("palette-nothing-found") } else { "" } }</p>
        </div>
    }
}

/// Runs a command and closes the palette, unless the command opens another dialog.
fn perform(run: &Callback<Command>, command: &Command) {
    if !matches!(command, Command::Page(Change::Open(_))) {
        run.emit(Command::Page(Change::Close));
    }
    run.emit(command.clone());
}
