//! Panel that lists the simulation's next events, such as message deliveries and timeouts. The user
//! can make an event happen now, and can hold back, release or drop a message.

use raftworks_sim::Action;
use raftworks_view::panels::upcoming;
use raftworks_view::panels::upcoming::{UpcomingButton, UpcomingRow, upcoming_events};
use raftworks_view::selection::Selection;
use raftworks_view::t;
use web_sys::Element;
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::{UiContext, button, use_player};
use crate::platform::{self, label_id};

/// Lists the upcoming events.
#[component]
pub(crate) fn UpcomingEvents(ui: &UiContext) -> Html {
    let view = use_player(&ui.player, |_, run, playhead| {
        upcoming_events(run, playhead.time_us)
    });
    html! {
        <section class="panel next" data-part="coming" aria-labelledby={label_id(t!("panel-next"))}>
            <ol
                class="next-rows"
                onkeydown={Callback::from(|event: KeyboardEvent| move_focus(&event))}
            >
                { for view.rows.iter().map(|row| upcoming_row(ui, row)) }
            </ol>
            <p class="panel-foot quiet">
                { if view.rows.is_empty() { t!("panel-nothing-pending") } else { t!("panel-next-hint") } }
                if view.omitted > 0 { { " " }{ t!("panel-more-pending", count = view.omitted) } }
            </p>
        </section>
    }
}

fn upcoming_row(ui: &UiContext, row: &UpcomingRow) -> Html {
    let selection = row.selection;
    let is_selected = selection != Selection::Nothing && selection == ui.state.selection;
    let when = row
        .in_us
        .map_or(t!("panel-waits").to_owned(), upcoming::format_delay);
    let class = classes!(
        "next-row",
        row.kind.class(),
        is_selected.then_some("selected")
    );

    let text = html! {
        <>
            <span class="next-when" translate="no" title={row.time.clone()}>{ when }</span>
            <span class={classes!("next-sign", row.term_class.clone())} aria-hidden="true"></span>
            <span class="next-text">{ with_identifiers(&row.text) }</span>
        </>
    };
    let line = if selection == Selection::Nothing {
        html! { <span class="next-line">{ text }</span> }
    } else {
        let onclick = ui.select_callback().reform(move |_: MouseEvent| selection);
        html! {
            <button
                type="button"
                class="bare next-line"
                aria-pressed={is_selected.to_string()}
                {onclick}
            >
                { text }
            </button>
        }
    };

    html! {
        <li key={row.key.clone()} {class} data-next={row.kind.class()}>
            { line }
            <span class="next-actions">
                { for row.buttons.iter().map(|(kind, action)| action_button(ui, *kind, action)) }
            </span>
        </li>
    }
}

fn action_button(ui: &UiContext, kind: UpcomingButton, action: &Action) -> Html {
    let (label, title) = upcoming::button_labels(kind);
    let player = ui.player.clone();
    let action = action.clone();
    let onclick = Callback::from(move |()| player.act(action.clone()));
    button(label, action_name(kind), title, onclick)
}

fn action_name(kind: UpcomingButton) -> &'static str {
    match kind {
        UpcomingButton::Now => "next-now",
        UpcomingButton::Hold => "next-hold",
        UpcomingButton::Release => "next-release",
        UpcomingButton::Drop => "next-drop",
    }
}

/// Moves the focus on Up or Down to the nearest row in that direction that has a button.
fn move_focus(event: &KeyboardEvent) {
    let neighbor: fn(&Element) -> Option<Element> = match event.key().as_str() {
        "ArrowDown" => Element::next_element_sibling,
        "ArrowUp" => Element::previous_element_sibling,
        _ => return,
    };
    let Some(focused) = event.target_dyn_into::<Element>() else {
        return;
    };
    let Ok(Some(mut row)) = focused.closest("li") else {
        return;
    };

    while let Some(next) = neighbor(&row) {
        if let Ok(Some(first_button)) = next.query_selector("button") {
            event.prevent_default();
            event.stop_propagation();
            platform::focus(&first_button);
            return;
        }
        row = next;
    }
}
