//! Renders the panel that lists the events of a simulation run, such as message deliveries and
//! timeouts. A text field and two menus filter the list.
//!
//! The list follows the playhead until the user scrolls. Clicking a row or pressing Enter seeks to
//! that event.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_sim::ServerId;
use raftworks_view::panels::events::filter::EventCategory;
use raftworks_view::panels::events::{
    CaptionCache, EventRow, EventsView, ListWindow, events, search,
};
use raftworks_view::selection::Selection;
use raftworks_view::server_names::server_name;
use raftworks_view::t;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::virtual_list::{ListHandle, use_list, use_scroll_sync};
use crate::components::caption::with_identifiers;
use crate::components::{UiContext, button_if, use_player, use_view_model};
use crate::platform::label_id;
use crate::player::{Player, UpdateRate};

/// The element ID of the filter's text field.
const TEXT_FIELD_ID: &str = "event-filter-text";
/// The rows that two consecutive pages have in common, for Page Up and Page Down.
const PAGE_OVERLAP_ROWS: u64 = 2;

/// Returns the row height in CSS pixels, which must match the style sheet. It fits two lines, and
/// a touch target on a touchscreen.
pub(crate) fn event_row_px() -> f64 {
    if crate::platform::has_coarse_pointer() {
        44.0
    } else {
        36.0
    }
}

/// The event list panel.
#[component]
pub(crate) fn EventList(ui: &UiContext) -> Html {
    let player = &ui.player;
    use_effect_with(player.clone(), |player| {
        player.set_search_visible(true);
        let player = player.clone();
        move || player.set_search_visible(false)
    });

    let list = use_list(event_row_px());
    let captions = use_memo((), |()| RefCell::new(CaptionCache::default()));

    let window = ListWindow {
        first: *list.first,
        count: list.count,
        row_px: list.row_px,
    };
    let key = (player.clone(), captions, window);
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
    let seek = use_seek(ui);
    let onkeydown = list_key_handler(&seek, &list, &view, &cursor);
    let active_id = cursor
        .or(view.current)
        .map(|row| format!("event-row-{row}"));

    html! {
        <section class="panel events" data-part="events" aria-labelledby={label_id(t!("panel-events"))}>
            <FilterBar ..ui.clone() />
            <div
                class="rows"
                ref={list.container.clone()}
                role="listbox"
                tabindex="0"
                aria-labelledby={label_id(t!("panel-events"))}
                aria-activedescendant={active_id}
                onscroll={list.onscroll(view.total)}
                {onkeydown}
            >
                { list.wrap_rows(view.rows.iter().map(|row| event_row(&seek, row, *cursor)).collect()) }
            </div>
            <div class="panel-foot">{ follow_button(&list, &cursor) }</div>
        </section>
    }
}

/// Callback that takes an event number to seek to, and the selection to show there.
type SeekCallback = Callback<(u64, Selection)>;

#[hook]
fn use_seek(ui: &UiContext) -> SeekCallback {
    let player = ui.player.clone();
    let select = ui.select_callback();
    use_callback((), move |(event, selection): (u64, Selection), ()| {
        player.pause_after_event(event);
        if selection != Selection::Nothing {
            select.emit(selection);
        }
    })
}

/// Renders the button that makes the list follow the playhead again after the user has scrolled.
fn follow_button(list: &ListHandle, cursor: &UseStateHandle<Option<u64>>) -> Html {
    let first = list.first.clone();
    let cursor = cursor.clone();
    let follow = Callback::from(move |()| {
        first.set(None);
        cursor.set(None);
    });

    button_if(
        list.first.is_some(),
        t!("panel-follow"),
        "events-follow",
        t!("panel-follow-title"),
        follow,
    )
}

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
        <div
            key={row.number}
            id={format!("event-row-{}", row.row)}
            {class}
            role="option"
            aria-selected={row.is_current.to_string()}
            data-event={row.number.to_string()}
            {onclick}
        >
            <span class="event-time" translate="no">{ &row.time }</span>
            <span class="event-lane" translate="no">{ &row.lane }</span>
            <span class="event-text">{ with_identifiers(&row.text) }</span>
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
    let seek = seek.clone();
    let view = Rc::clone(view);
    let cursor = cursor.clone();
    let rows = list.rows(view.total);
    let first = list.first.clone();

    Callback::from(move |event: KeyboardEvent| {
        let at = cursor.or(view.current).unwrap_or(view.first);
        let last = view.total.saturating_sub(1);
        let page = rows.visible.saturating_sub(PAGE_OVERLAP_ROWS).max(1);

        let next = match event.key().as_str() {
            "ArrowDown" => (at + 1).min(last),
            "ArrowUp" => at.saturating_sub(1),
            "PageDown" => (at + page).min(last),
            "PageUp" => at.saturating_sub(page),
            "Home" => 0,
            "End" => last,
            "Enter" => {
                if let Some(row) = view.rows.iter().find(|row| row.row == at) {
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

/// The text field and the menus that filter the list, and the number of matches.
#[component]
fn FilterBar(ui: &UiContext) -> Html {
    let player = &ui.player;
    let view = use_player(player, |player, run, _| {
        (player.search_status(), run.server_lanes() as u64)
    });
    let (status, servers) = &*view;
    let filter = &status.filter;

    let oninput = {
        let player = player.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
                player.edit_filter(|filter| filter.text = field.value());
            }
        })
    };
    let summary = if filter.is_empty() {
        t!("panel-all-events").to_owned()
    } else {
        search::match_count_text(status.match_count, status.percent)
    };

    // The view model is throttled, and a stale value would overwrite what the user has just typed.
    let text = crate::platform::value_unless_focused(TEXT_FIELD_ID, &filter.text);
    html! {
        <div class="event-filter">
            <input
                type="text"
                id={TEXT_FIELD_ID}
                data-filter="text"
                aria-label={t!("panel-filter-text")}
                placeholder={t!("panel-filter-text")}
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                value={text}
                {oninput}
            />
            { server_menu(player, filter.server, *servers) }
            { kind_menu(player, filter.category) }
            <p data-part="filter-status">{ summary }</p>
        </div>
    }
}

/// Renders the menu of the run's `servers`.
fn server_menu(player: &Player, chosen: Option<ServerId>, servers: u64) -> Html {
    let player = player.clone();
    let onchange = Callback::from(move |event: Event| {
        if let Some(menu) = event.target_dyn_into::<HtmlSelectElement>() {
            // The option for all servers has an empty value, which is no number.
            let server = menu.value().parse().ok().map(ServerId);
            player.edit_filter(|filter| filter.server = server);
        }
    });

    // A server that was chosen in a larger cluster must remain visible as the current choice.
    let last = chosen.map_or(servers, |server| server.0.max(servers));
    html! {
        <select data-filter="server" aria-label={t!("panel-filter-server")} {onchange}>
            <option value="" selected={chosen.is_none()}>{ t!("panel-all-servers") }</option>
            { for (1..=last).map(|server| html! {
                <option translate="no" value={server.to_string()} selected={chosen == Some(ServerId(server))}>
                    { server_name(ServerId(server)) }
                </option>
            }) }
        </select>
    }
}

fn kind_menu(player: &Player, chosen: Option<EventCategory>) -> Html {
    let player = player.clone();
    let onchange = Callback::from(move |event: Event| {
        if let Some(menu) = event.target_dyn_into::<HtmlSelectElement>() {
            // The first option stands for all kinds, and the categories follow it.
            let index = usize::try_from(menu.selected_index() - 1).ok();
            let category = index.and_then(|index| EventCategory::ALL.get(index).copied());
            player.edit_filter(|filter| filter.category = category);
        }
    });

    html! {
        <select data-filter="kind" aria-label={t!("panel-filter-kind")} {onchange}>
            <option value="" selected={chosen.is_none()}>{ t!("panel-all-kinds") }</option>
            { for EventCategory::ALL.into_iter().map(|category| html! {
                <option value={category.label()} selected={chosen == Some(category)}>
                    { category.label() }
                </option>
            }) }
        </select>
    }
}
