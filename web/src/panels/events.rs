//! Renders the panel that lists the events of a simulation run, such as message deliveries and
//! timeouts. A search bar lets the user filter the list.
//!
//! The list follows the playhead until the user scrolls. Clicking a row or pressing Enter seeks to
//! that event.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_view::panels::events::query::{
    FILTER_KEYS, FilterKey, QueryError, classes, complete, decisions, reasons, value_of, with_value,
};
use raftworks_view::panels::events::{CaptionCache, EventRow, EventsView, events, query, search};
use raftworks_view::selection::Selection;
use raftworks_view::t;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::upcoming::SelectablePanelProps;
use super::virtual_list::{ListHandle, use_list, use_scroll_sync};
use crate::components::{button, button_if, use_view_model};
use crate::platform;
use crate::player::{Player, SearchStatus, UpdateRate};

/// Returns the row height in CSS pixels, which must match the style sheet. It fits two lines, and
/// a touch target on a touchscreen.
pub(crate) fn event_row_px() -> f64 {
    if crate::platform::has_coarse_pointer() {
        44.0
    } else {
        36.0
    }
}

/// Properties of panels that only need the player.
#[derive(Properties, PartialEq)]
pub(crate) struct PanelProps {
    pub player: Player,
}

/// The event list panel.
#[component]
pub(crate) fn EventList(props: &SelectablePanelProps) -> Html {
    let player = &props.player;
    use_effect_with(player.clone(), |player| {
        player.set_search_visible(true);
        let player = player.clone();
        move || player.set_search_visible(false)
    });
    let list = use_list(event_row_px());
    let captions = use_memo((), |()| RefCell::new(CaptionCache::default()));
    let row_px = list.rows(0).row_px;
    let key = (player.clone(), captions, (*list.first, list.count, row_px));
    let view = use_view_model(player, UpdateRate::Throttled, key, |key, run, _| {
        let (player, captions, window) = key;
        let generation = player.generation();
        player.with_matches(|matches| {
            events(
                run,
                matches,
                *window,
                &mut captions.borrow_mut(),
                generation,
            )
        })
    });
    use_scroll_sync(&list, view.total, view.first);
    let cursor = use_state_eq(|| None::<u64>);
    let seek = {
        let (player, select) = (player.clone(), props.select.clone());
        use_callback((), move |to: (u64, Selection), ()| {
            player.pause_after_event(to.0);
            // On a phone, the selection's sheet would cover the list.
            if to.1 != Selection::Nothing && !crate::platform::is_narrow() {
                select.emit(to.1);
            }
        })
    };
    let onkeydown = list_key_handler(&seek, &list, &view, &cursor);
    let chosen = cursor.or(view.current);
    let id = chosen.map(|row| format!("event-row-{row}"));
    html! {
        <section class="panel events" data-part="events" aria-label={t!("panel-events")}>
            <SearchBar player={player.clone()} />
            <div class="rows" ref={list.container.clone()} role="listbox" tabindex="0" aria-label={t!("panel-events")}
                aria-activedescendant={id} onscroll={list.onscroll(view.total)} {onkeydown}>
                { list.wrap_rows(view.rows.iter().map(|row| event_row(&seek, row, *cursor)).collect()) }
            </div>
            <div class="panel-foot">
                { button_if(list.first.is_some(), t!("panel-follow"), "events-follow", t!("panel-follow-title"), {
                    let (first, cursor) = (list.first.clone(), cursor.clone());
                    Callback::from(move |()| { first.set(None); cursor.set(None); })
                }) }
            </div>
        </section>
    }
}

/// Callback that takes an event number to seek to, and the selection to show there.
type SeekCallback = Callback<(u64, Selection)>;

fn event_row(seek: &SeekCallback, row: &EventRow, cursor: Option<u64>) -> Html {
    let to = (row.number, row.selection);
    let onclick = seek.reform(move |_: MouseEvent| to);
    let class = classes!(
        "event-row",
        row.is_current.then_some("now"),
        row.is_future.then_some("later"),
        (cursor == Some(row.row)).then_some("cursor"),
    );
    html! {
        <div key={row.number} id={format!("event-row-{}", row.row)} {class} role="option" aria-selected={row.is_current.to_string()}
            data-event={row.number.to_string()} data-of={row.hover_target.to_string()} {onclick}>
            <span class="event-number">{ row.number }</span>
            <span class="event-time">{ &row.time }</span>
            <span class="event-class" lang="en">{ row.class }</span>
            <span class="event-lane">{ &row.lane }</span>
            <span class="event-text">{ &row.text }</span>
        </div>
    }
}

/// Returns the list's key handler: Up, Down, Page Up, Page Down, Home and End move the cursor, and
/// Enter seeks.
fn list_key_handler(
    seek: &SeekCallback,
    list: &ListHandle,
    view: &Rc<EventsView>,
    cursor: &UseStateHandle<Option<u64>>,
) -> Callback<KeyboardEvent> {
    let (seek, view, cursor) = (seek.clone(), Rc::clone(view), cursor.clone());
    let (rows, first) = (list.rows(view.total), list.first.clone());
    Callback::from(move |event: KeyboardEvent| {
        let at = cursor.or(view.current).unwrap_or(view.first);
        let last = view.total.saturating_sub(1);
        let page = rows.visible.saturating_sub(2).max(1);
        let next = match event.key().as_str() {
            "ArrowDown" => (at + 1).min(last),
            "ArrowUp" => at.saturating_sub(1),
            "PageDown" => (at + page).min(last),
            "PageUp" => at.saturating_sub(page),
            "Home" => 0,
            "End" => last,
            "Enter" => {
                let row = view.rows.iter().find(|row| row.row == at);
                if let Some(row) = row {
                    event.prevent_default();
                    event.stop_propagation();
                    seek.emit((row.number, row.selection));
                }
                return;
            }
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        cursor.set(Some(next));
        first.set(Some(rows.reveal(view.first, next)));
    })
}

/// The search bar: query field, completions, filter form, examples and progress.
#[component]
fn SearchBar(props: &PanelProps) -> Html {
    let player = &props.player;
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, _, _| player.search_status(),
    );
    let focused = use_state_eq(|| false);
    let field = use_node_ref();
    // Index of the completion highlighted with the arrow keys.
    let chosen = use_state_eq(|| None::<usize>);
    let set_query = {
        let (player, chosen) = (player.clone(), chosen.setter());
        Callback::from(move |line: String| {
            chosen.set(None);
            player.set_search(&line);
        })
    };
    let oninput = {
        let set_query = set_query.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
                set_query.emit(field.value());
            }
        })
    };
    let lines = completed_queries(&view);
    let onkeydown = query_key_handler(player, &set_query, &chosen, lines.clone());
    let set_focused = |on: bool| {
        let focused = focused.setter();
        Callback::from(move |_: FocusEvent| focused.set(on))
    };
    let act = |act: fn(&Player)| {
        let player = player.clone();
        Callback::from(move |()| act(&player))
    };
    html! {
        <div class="search">
            <div class="search-row">
                <input ref={field.clone()} type="text" data-part="search" aria-label={t!("panel-search")} placeholder={t!("panel-search-hint")}
                    aria-invalid={view.error.is_some().to_string()} aria-describedby="search-status" role="combobox" aria-expanded={(*focused && !lines.is_empty()).to_string()} aria-controls="search-offers"
                    aria-activedescendant={chosen.map(|index| format!("offer-{index}"))}
                    autocomplete="off" autocapitalize="off" spellcheck="false" value={view.query.to_string()}
                    {oninput} {onkeydown} onfocus={set_focused(true)} onblur={set_focused(false)} />
                { filter_form(&view, &set_query, player) }
                { example_menu(&set_query) }
                <div class="joined">
                    { button_if(view.active, "‹", "match-previous", t!("panel-previous-match"), act(Player::previous_match)) }
                    { button_if(view.active, "›", "match-next", t!("panel-next-match"), act(Player::next_match)) }
                </div>
            </div>
            <div class="search-status" id="search-status">
                if *focused && !lines.is_empty() {
                    { completion_list(lines, &set_query, *chosen) }
                } else {
                    <span role="status">{ status(&view) }</span>
                }
                { stop_or_resume_button(&view, player) }
            </div>
            <p class="quiet" role="status" data-part="nothing-found">{ if found_nothing(&view) { t!("panel-nothing-found") } else { "" } }</p>
        </div>
    }
}

/// Returns the query field's key handler.
///
/// Up and Down highlight a completion and Enter accepts it. Without one, Enter seeks to the next
/// match. Shift+Enter seeks to the previous match.
fn query_key_handler(
    player: &Player,
    set_query: &Callback<String>,
    chosen: &UseStateHandle<Option<usize>>,
    lines: Vec<(String, String)>,
) -> Callback<KeyboardEvent> {
    let (player, set_query, chosen) = (player.clone(), set_query.clone(), chosen.clone());
    Callback::from(move |event: KeyboardEvent| {
        let last = lines.len().saturating_sub(1);
        let line = chosen.and_then(|index| lines.get(index));
        match (event.key().as_str(), event.shift_key()) {
            ("ArrowDown", _) => {
                chosen.set(Some(chosen.map_or(0, |index| (index + 1).min(last))));
            }
            ("ArrowUp", _) => chosen.set(chosen.and_then(|index| index.checked_sub(1))),
            ("Enter", false) => match line {
                Some((_, line)) => set_query.emit(line.clone()),
                None => player.next_match(),
            },
            ("Enter", true) => player.previous_match(),
            _ => return,
        }
        event.prevent_default();
    })
}

/// Renders the button that stops or resumes an unfinished search.
fn stop_or_resume_button(view: &SearchStatus, player: &Player) -> Html {
    if !view.active || view.percent >= 100 {
        return Html::default();
    }
    let player = player.clone();
    if view.is_running {
        let stop = Callback::from(move |()| player.stop_search());
        button(
            t!("panel-stop"),
            "search-stop",
            t!("panel-stop-title"),
            stop,
        )
    } else {
        let resume = Callback::from(move |()| player.resume_search());
        button(
            t!("panel-continue"),
            "search-go-on",
            t!("panel-stop-title"),
            resume,
        )
    }
}

/// Returns whether the search finished without a match. 99% counts as finished, because the newest
/// events are scanned slightly later.
fn found_nothing(view: &SearchStatus) -> bool {
    view.active && view.error.is_none() && view.match_count == 0 && view.percent >= 99
}

fn status(view: &SearchStatus) -> String {
    match &view.error {
        Some(error) => query::query_error(error),
        None if view.active => search::match_count_text(view.match_count, view.percent),
        None => t!("panel-all-events").to_owned(),
    }
}

/// Returns each completion of the last word, paired with the resulting query.
///
/// Returns none while a search is running, or if the query has an error before that word.
fn completed_queries(view: &SearchStatus) -> Vec<(String, String)> {
    let (before, completions) = complete(&view.query);
    let earlier = |error: &QueryError| error.from < before.chars().count();
    if view.is_running || view.error.as_ref().is_some_and(earlier) {
        return Vec::new();
    }
    let completion = |completion: String| {
        let space = if completion.ends_with(':') { "" } else { " " };
        let line = format!("{before}{completion}{space}");
        (completion, line)
    };
    completions.into_iter().map(completion).collect()
}

/// Renders the completions. They react to `mousedown`, which fires before the field loses the
/// focus.
fn completion_list(
    lines: Vec<(String, String)>,
    set_query: &Callback<String>,
    chosen: Option<usize>,
) -> Html {
    let completion = |(index, (completion, line)): (usize, (String, String))| {
        let set_query = set_query.clone();
        let onmousedown = Callback::from(move |event: MouseEvent| {
            event.prevent_default();
            set_query.emit(line.clone());
        });
        html! {
            <span key={completion.clone()} id={format!("offer-{index}")} class="offer" role="option" aria-selected={(chosen == Some(index)).to_string()}
                data-offer={completion.clone()} {onmousedown}>{ completion }</span>
        }
    };
    html! {
        <div class="offers" id="search-offers" data-part="search-offers" role="listbox" aria-label={t!("panel-search-suggestions")}>
            { for lines.into_iter().enumerate().map(completion) }
        </div>
    }
}

/// Renders the menu of example queries.
fn example_menu(set_query: &Callback<String>) -> Html {
    html! {
        <details class="menu">
            <summary class="button" data-action="searches" title={t!("panel-examples-title")}>{ t!("panel-examples") }</summary>
            <div class="menu-body wide">
                { for search::suggested_searches().into_iter().map(|(line, title)| html! {
                    <button type="button" key={line} class="bare search-example" data-search={line}
                        onclick={set_query.reform(|_: MouseEvent| line.to_owned())}>
                        <b>{ title }</b><br /><code>{ line }</code>
                    </button>
                }) }
                <p class="quiet">{ t!("panel-search-help") }{ " " }<a href="book/event-filter.html" target="_blank" rel="noopener">{ t!("panel-all-conditions") }</a></p>
            </div>
        </details>
    }
}

/// Renders a form that builds the query, with one field per filter key.
fn filter_form(view: &SearchStatus, set_query: &Callback<String>, player: &Player) -> Html {
    let (servers, clients) = player.with(|run, _| {
        (
            run.server_lanes() as u64,
            run.world().clients().len() as u64,
        )
    });
    let field = |(name, key): (&'static str, FilterKey)| {
        let value = value_of(&view.query, name).to_owned();
        let values: Vec<String> = match key {
            FilterKey::Kind => classes().chain(decisions()).map(str::to_owned).collect(),
            FilterKey::Reason => reasons(false).into_iter().map(str::to_owned).collect(),
            FilterKey::Refusal => reasons(true).into_iter().map(str::to_owned).collect(),
            FilterKey::Server | FilterKey::Partner => {
                (1..=servers).map(|id| id.to_string()).collect()
            }
            FilterKey::Client => (0..clients).map(|id| id.to_string()).collect(),
            FilterKey::Term | FilterKey::Index => Vec::new(),
        };
        let set = {
            let (set_query, line) = (set_query.clone(), Rc::clone(&view.query));
            move |value: &str| set_query.emit(with_value(&line, name, value))
        };
        html! {
            <label key={name}><span>{ query::key_label(key) }</span>{ filter_input(name, &value, values, set) }</label>
        }
    };
    html! {
        <details class="menu">
            <summary class="button" data-action="search-form" title={t!("panel-filter-title")}>{ t!("panel-filter") }</summary>
            <div class="menu-body search-form">{ for FILTER_KEYS.into_iter().map(field) }</div>
        </details>
    }
}

fn filter_input(
    name: &'static str,
    value: &str,
    values: Vec<String>,
    set: impl Fn(&str) + 'static,
) -> Html {
    if values.is_empty() {
        let onchange = Callback::from(move |event: Event| {
            if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
                set(field.value().trim());
            }
        });
        let id = format!("event-{name}");
        return html! { <input type="text" data-field={name} placeholder="3..5" value={platform::value_unless_focused(&id, value)} {id} {onchange} /> };
    }
    let onchange = Callback::from(move |event: Event| {
        if let Some(field) = event.target_dyn_into::<HtmlSelectElement>() {
            set(&field.value());
        }
    });
    // The user may have typed a value that is not in the list.
    let is_custom = !value.is_empty() && !values.iter().any(|it| it == value);
    html! {
        <select data-field={name} {onchange}>
            <option value="" selected={value.is_empty()}>{ t!("panel-any") }</option>
            if is_custom { <option lang="en" value={value.to_owned()} selected=true>{ value }</option> }
            { for values.iter().map(|it| html! { <option lang="en" key={it.clone()} value={it.clone()} selected={it == value}>{ it }</option> }) }
        </select>
    }
}
