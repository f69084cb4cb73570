//! The tabs of a trace or of log files: the elections, the properties and the servers.

use raftworks_view::app::labels;
use raftworks_view::app::state::Panel;
use raftworks_view::selection::Selection;
use raftworks_view::t;
use raftworks_view::trace::playback::{ElectionPage, TraceView};
use yew::prelude::*;

use super::panels::{properties, read_only_note};
use crate::components::{UiContext, use_view_model};
use crate::player::{Player, UpdateRate};

#[derive(Clone, Copy, PartialEq, Eq)]
enum TraceTab {
    Elections,
    Properties,
    Servers,
}

impl TraceTab {
    const ALL: [TraceTab; 3] = [TraceTab::Elections, TraceTab::Properties, TraceTab::Servers];

    fn key_and_label(self) -> (&'static str, String) {
        match self {
            TraceTab::Elections => ("elections", t!("trace-elections").to_owned()),
            TraceTab::Properties => (
                Panel::Properties.key(),
                labels::panel(Panel::Properties, Selection::Nothing),
            ),
            TraceTab::Servers => ("servers", t!("trace-servers").to_owned()),
        }
    }
}

/// The tabs and the open panel.
#[component]
pub(super) fn TracePanels(ui: &UiContext) -> Html {
    let player = &ui.player;
    let chosen = use_state_eq(|| None::<(u64, TraceTab)>);
    let elections = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, run, _| {
            let recorded = player.recording()?;
            let page = TraceView::of(&recorded)?.elections(run.world().now());
            Some((player.generation(), page))
        },
    );
    let recorded = player.recording();
    let view = recorded.as_deref().and_then(TraceView::of);
    let (Some(view), Some((generation, elections))) = (view, &*elections) else {
        return Html::default();
    };
    let shown = match *chosen {
        Some((chosen_in, tab)) if chosen_in == *generation => tab,
        _ if view.first_violation().is_some() => TraceTab::Properties,
        _ => TraceTab::Elections,
    };
    let body = match shown {
        TraceTab::Elections => html! { <>{ election_list(player, elections) }{ notes(view) }</> },
        TraceTab::Properties => properties(player, &view.properties()),
        TraceTab::Servers => server_list(view),
    };
    let tab = |tab: TraceTab| {
        let ((key, label), chosen, choice) =
            (tab.key_and_label(), chosen.setter(), (*generation, tab));
        let onclick = Callback::from(move |_: MouseEvent| chosen.set(Some(choice)));
        html! { <button type="button" role="tab" {key} data-tab={key} aria-selected={(tab == shown).to_string()} {onclick}>{ label }</button> }
    };
    let (key, label) = shown.key_and_label();
    html! {
        <section class="recording-panels" data-part="trace-panels" data-panel={key}>
            <div class="tabs" role="tablist" aria-label={t!("player-panels")}>{ for TraceTab::ALL.map(tab) }</div>
            <div class="bodies"><div {key} class="panel-body" tabindex="0" role="group" aria-label={label}>{ body }</div></div>
            { read_only_note(ui) }
        </section>
    }
}

fn election_list(player: &Player, page: &ElectionPage) -> Html {
    let row = |event: u64, title: &str, source: &str, is_current: bool| {
        let player = player.clone();
        let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
        html! {
            <li><button type="button" aria-current={is_current.then_some("step")} {onclick}>
                <b>{ title }</b><small>{ source }</small>
            </button></li>
        }
    };
    if page.rows.is_empty() {
        return html! { <p class="trace-note">{ t!("trace-no-elections") }</p> };
    }
    html! {
        <ol class="trace-list" data-part="elections">
            { page.earlier.map(|event| row(event, t!("trace-earlier"), "", false)) }
            { for page.rows.iter().map(|it| row(it.event, &it.title, &it.source, it.is_current)) }
            { page.later.map(|event| row(event, t!("trace-later"), "", false)) }
        </ol>
    }
}

fn notes(view: TraceView<'_>) -> Html {
    let notes = view.notes().into_iter();
    notes
        .map(|note| html! { <p class="trace-note">{ note }</p> })
        .collect()
}

fn server_list(view: TraceView<'_>) -> Html {
    html! {
        <ul class="trace-list" data-part="trace-servers">{ for view.servers().into_iter().map(|server| html! {
            <li><div><b>{ server.title }</b><small>{ server.source }</small></div></li>
        }) }</ul>
    }
}
