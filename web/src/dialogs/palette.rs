//! The command palette: a dialog in which the user searches for a playground command and runs it.
//!
//! Commands are matched by name or by synonym, and any scenario line can be typed in full.

use raftworks_view::app::commands::{CommandItem, UiCommand, all_commands, search};
use raftworks_view::app::state::UiChange;
use raftworks_view::{app, t};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::components::UiContext;
use crate::components::icons::{Icon, icon};
use crate::components::menu::health_note;
use crate::{build, platform};

/// The command palette component.
#[component]
pub(crate) fn CommandPalette(ui: &UiContext) -> Html {
    let (field, list) = (use_node_ref(), use_node_ref());
    let query = use_state_eq(platform::take_type_ahead);
    let chosen = use_state_eq(|| 0_usize);
    let commands = use_memo((), |()| {
        let lazy = || [raftworks_labs::commands(), build::commands()].concat();
        let mut all = ui
            .player
            .with(|run, _| all_commands(run, ui.state.selection, lazy));
        all.retain(|item| item.command.is_available_in(ui.state.tab));
        all
    });
    let results = ui
        .player
        .with(|run, _| search(run.world(), &commands, &query));
    let mut matches = results.items;
    // The query itself may be an action.
    matches.retain(|item| ui.offers(&item.command));
    let last = matches.len().saturating_sub(1);
    {
        let (field, query) = (field.clone(), (*query).clone());
        use_effect_with((), move |()| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                field.set_value(&query);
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
        let (query, chosen) = (query.setter(), chosen.setter());
        Callback::from(move |event: InputEvent| {
            if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
                query.set(field.value());
                chosen.set(0);
            }
        })
    };
    let onkeydown = {
        let (run, chosen, matches) = (ui.run.clone(), chosen.clone(), matches.clone());
        Callback::from(move |event: KeyboardEvent| {
            let next = match event.key().as_str() {
                "ArrowDown" => (*chosen + 1).min(last),
                "ArrowUp" => chosen.saturating_sub(1),
                "Enter" => {
                    event.prevent_default();
                    if let Some(item) = matches.get((*chosen).min(last)) {
                        run_and_close(&run, &item.command);
                    }
                    return;
                }
                _ => return,
            };
            event.prevent_default();
            chosen.set(next);
        })
    };
    let row = |(index, item): (usize, &CommandItem)| {
        let onclick = {
            let (run, command) = (ui.run.clone(), item.command.clone());
            Callback::from(move |_: MouseEvent| run_and_close(&run, &command))
        };
        let before = index.checked_sub(1).and_then(|before| matches.get(before));
        let has_heading = before.is_none_or(|before| before.category != item.category);
        // Playback is paused while the palette is open, so the note stays current.
        let note = ui
            .player
            .with(|run, _| item.command.health_note(run.world()));
        let selected = index == (*chosen).min(last);
        html! {
            <>
                if has_heading {
                    <li class="heading" role="presentation">{ app::labels::heading(item.category) }</li>
                }
                <li id={format!("found-{index}")} role="option" aria-selected={selected.to_string()} {onclick}>
                    <span>{ &item.name }</span>
                    { health_note(note.as_deref()) }
                    <kbd aria-hidden="true">
                        { if selected && item.shortcut.is_empty() { "↵" } else { item.shortcut } }
                    </kbd>
                </li>
            </>
        }
    };
    html! {
        <div class="palette" data-part="find">
            <label class="type">{ icon(Icon::Search) }
                <input
                    ref={field}
                    type="text"
                    role="combobox"
                    aria-expanded="true"
                    aria-controls="found"
                    aria-label={t!("palette-title")}
                    aria-activedescendant={(!matches.is_empty()).then(|| format!("found-{}", (*chosen).min(last)))}
                    placeholder={t!("palette-hint")}
                    autocomplete="off"
                    spellcheck="false"
                    {oninput}
                    {onkeydown}
                />
            </label>
            <p role="status">{ results.problem.as_deref().or(matches.is_empty().then(|| t!("palette-nothing-found"))) }</p>
            <ul ref={list} id="found" role="listbox" aria-label={t!("palette-title")}>
                { for matches.iter().enumerate().map(row) }
            </ul>
        </div>
    }
}

/// Runs a command and closes the palette, unless the command opens another dialog.
fn run_and_close(run: &Callback<UiCommand>, command: &UiCommand) {
    if !matches!(command, UiCommand::Ui(UiChange::OpenDialog(_))) {
        run.emit(UiCommand::Ui(UiChange::CloseDialog));
    }
    run.emit(command.clone());
}
