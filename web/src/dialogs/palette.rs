//! The command palette: a dialog in which the user searches for a playground command and runs it.
//!
//! Commands are matched by name or by synonym, and any scenario line can be typed in full. The list
//! also has the questions, course steps and glossary terms that match.

use raftworks_view::app::commands::{
    CommandItem, UiCommand, all_commands, answer_position, search,
};
use raftworks_view::app::state::UiChange;
use raftworks_view::{app, t};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::answers::{self, Answer};
use crate::components::caption::with_identifiers;
use crate::components::icons::{Icon, icon};
use crate::components::menu::health_note;
use crate::components::{UiContext, use_player};
use crate::platform::label_id;
use crate::player::Playback;
use crate::{build, platform};

/// The command palette component.
#[component]
pub(crate) fn CommandPalette(ui: &UiContext) -> Html {
    let field = use_node_ref();
    let list = use_node_ref();
    let query = use_state_eq(platform::take_type_ahead);
    // The row that the arrow keys have moved to since the last input.
    let chosen = use_state_eq(|| None::<usize>);
    let answers = use_answers(&query);
    // A file that is dropped on the palette replaces the run that the commands are for.
    let shown = use_player(&ui.player, |player, run, _| {
        (player.read(Playback::run_id), run.moment())
    });
    let commands = use_memo(*shown, |_| available_commands(ui));
    use_initial_query(&field, &query);
    use_scroll_to_chosen(&list, *chosen);

    let results = ui
        .player
        .with(|run, _| search(run.world(), &commands, &query));
    let mut matches = results.items;
    // A query that is a scenario line adds an item of its own, which may not be on offer here.
    matches.retain(|item| ui.offers(&item.command));

    // After a mistake in a scenario line, Enter must not leave the page for an answer.
    let has_default = results.problem.is_none() || !matches.is_empty();
    let found_answers = (*answers).as_deref().unwrap_or_default();
    let rows = merge_rows(matches, found_answers, &query);
    let selected = match *chosen {
        Some(index) => Some(index.min(rows.len().saturating_sub(1))),
        None => has_default.then_some(0),
    };
    let active_id = match selected {
        Some(index) if !rows.is_empty() => Some(format!("found-{index}")),
        _ => None,
    };
    let has_download_failed = answers.is_none();
    let nothing_found = if has_download_failed {
        t!("palette-answers-failed")
    } else {
        t!("palette-nothing-found")
    };

    let onfocus = on_focus(&field, query.setter());
    let oninput = on_input(query.setter(), chosen.setter());
    let onkeydown = on_key(ui, rows.clone(), selected, chosen.setter());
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
                    aria-activedescendant={active_id}
                    placeholder={t!("palette-hint")}
                    autocomplete="off"
                    autocapitalize="off"
                    autocorrect="off"
                    spellcheck="false"
                    {onfocus}
                    {oninput}
                    {onkeydown}
                />
            </label>
            <p role="status">
                { results.problem.as_deref().or(rows.is_empty().then_some(nothing_found)) }
            </p>
            <ul ref={list} id="found" role="listbox" aria-labelledby={label_id(t!("palette-title"))}>
                { for (0..rows.len()).map(|index| list_item(ui, &rows, index, selected)) }
            </ul>
        </div>
    }
}

fn available_commands(ui: &UiContext) -> Vec<CommandItem> {
    let lazy = || [raftworks_labs::commands(), build::commands()].concat();
    let mut all = ui
        .player
        .with(|run, _| all_commands(run, ui.state.selection, lazy));
    all.retain(|item| item.command.is_available_in(ui.state.tab));
    all
}

fn merge_rows(matches: Vec<CommandItem>, answers: &[Answer], query: &str) -> Vec<Row> {
    let position = answer_position(&matches, query);
    let mut rows: Vec<Row> = matches.into_iter().map(Row::Command).collect();
    rows.splice(position..position, answers.iter().cloned().map(Row::Answer));
    rows
}

fn list_item(ui: &UiContext, rows: &[Row], index: usize, selected: Option<usize>) -> Html {
    let row = &rows[index];
    let has_heading = rows[..index].last().map(Row::heading) != Some(row.heading());
    let is_selected = selected == Some(index);
    let onclick = {
        let run = ui.run.clone();
        let row = row.clone();
        Callback::from(move |_: MouseEvent| row.open(&run))
    };

    html! {
        <>
            if has_heading {
                <li class="heading" role="presentation">{ row.heading() }</li>
            }
            <li
                id={format!("found-{index}")}
                role="option"
                aria-selected={is_selected.to_string()}
                {onclick}
            >
                { row.render(ui, is_selected) }
            </li>
        </>
    }
}

/// Returns a handler that appends the buffered keys to the query. Keys are buffered until the field
/// has the focus, which can be well after the first render.
fn on_focus(field: &NodeRef, query: UseStateSetter<String>) -> Callback<FocusEvent> {
    let field = field.clone();
    Callback::from(move |_: FocusEvent| {
        if let Some(field) = field.cast::<HtmlInputElement>() {
            field.set_value(&(field.value() + &platform::take_type_ahead()));
            query.set(field.value());
        }
    })
}

fn on_input(
    query: UseStateSetter<String>,
    chosen: UseStateSetter<Option<usize>>,
) -> Callback<InputEvent> {
    Callback::from(move |event: InputEvent| {
        if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
            query.set(field.value());
            chosen.set(None);
        }
    })
}

fn on_key(
    ui: &UiContext,
    rows: Vec<Row>,
    selected: Option<usize>,
    chosen: UseStateSetter<Option<usize>>,
) -> Callback<KeyboardEvent> {
    let run = ui.run.clone();
    let last = rows.len().saturating_sub(1);

    Callback::from(move |event: KeyboardEvent| {
        if platform::is_composing(&event) {
            return;
        }

        let next = match event.key().as_str() {
            "ArrowDown" => selected.map_or(0, |index| (index + 1).min(last)),
            "ArrowUp" => selected.unwrap_or(0).saturating_sub(1),
            "Enter" => {
                event.prevent_default();
                if let Some(row) = selected.and_then(|index| rows.get(index)) {
                    row.open(&run);
                }
                return;
            }
            _ => return,
        };
        event.prevent_default();
        chosen.set(Some(next));
    })
}

/// Puts the keys that were typed before the first render into the field, and focuses it.
#[hook]
fn use_initial_query(field: &NodeRef, query: &str) {
    let field = field.clone();
    let query = query.to_owned();
    use_effect_with((), move |()| {
        if let Some(field) = field.cast::<HtmlInputElement>() {
            field.set_value(&(query + &field.value()));
            let _ = field.focus();
        }
    });
}

#[hook]
fn use_scroll_to_chosen(list: &NodeRef, chosen: Option<usize>) {
    let list = list.clone();
    use_effect_with(chosen, move |_| {
        if let Some(list) = list.cast::<Element>()
            && let Ok(Some(item)) = list.query_selector("[aria-selected=true]")
        {
            item.scroll_into_view_with_bool(false);
        }
    });
}

/// Searches the answers whenever `query` changes. Holds `None` if they cannot be downloaded.
#[hook]
fn use_answers(query: &str) -> UseStateHandle<Option<Vec<Answer>>> {
    let found = use_state_eq(|| Some(Vec::new()));
    let setter = found.setter();
    let latest = use_mut_ref(String::new);

    use_effect_with(query.to_owned(), move |query| {
        let query = query.clone();
        latest.replace(query.clone());
        wasm_bindgen_futures::spawn_local(async move {
            let answers = answers::find(&query).await.ok();
            // Searches that waited for the download finish in any order.
            if *latest.borrow() == query {
                setter.set(answers);
            }
        });
    });
    found
}

#[derive(Clone)]
enum Row {
    Command(CommandItem),
    Answer(Answer),
}

impl Row {
    fn heading(&self) -> &'static str {
        match self {
            Row::Command(item) => app::labels::heading(item.category),
            Row::Answer(_) => t!("palette-answers"),
        }
    }

    fn render(&self, ui: &UiContext, is_selected: bool) -> Html {
        match self {
            Row::Answer(answer) => html! {
                <span>{ with_identifiers(&answer.title) }{ " " }<small class="quiet">{ &answer.section }</small></span>
            },
            // Playback is paused while the palette is open, so the note stays current.
            Row::Command(item) => html! {
                <>
                    <span>{ with_identifiers(&item.name) }</span>
                    { health_note(ui.player.with(|run, _| item.command.health_note(run.world())).as_deref()) }
                    <kbd aria-hidden="true">
                        { if is_selected && item.shortcut.is_empty() { "↵" } else { item.shortcut } }
                    </kbd>
                </>
            },
        }
    }

    /// Opens the result and closes the palette, unless another dialog takes its place.
    fn open(&self, run: &Callback<UiCommand>) {
        match self {
            Row::Answer(answer) => {
                run.emit(UiCommand::Ui(UiChange::CloseDialog));
                platform::navigate(&answer.url);
            }
            Row::Command(CommandItem { command, .. }) => {
                if !matches!(command, UiCommand::Ui(UiChange::OpenDialog(_))) {
                    run.emit(UiCommand::Ui(UiChange::CloseDialog));
                }
                run.emit(command.clone());
            }
        }
    }
}
