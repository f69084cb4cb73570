//! The list of the scenario's `expect` lines that have failed by the playhead.

use std::cell::RefCell;

use raftworks_sim::Time;
use raftworks_view::panels::expectations::{ExpectationWatch, UnmetExpectation};
use raftworks_view::t;
use yew::prelude::*;

use crate::components::{UiContext, use_player, use_view_model};
use crate::platform::{TaskTimer, label_id};
use crate::player::UpdateRate;

/// The most events to check at once. After a long seek, the rest follows in further tasks.
const SLICE_EVENTS: u64 = 10_000;

/// The unmet expectations, each with its line and the state that the cluster was in.
#[component]
pub(crate) fn UnmetExpectations(ui: &UiContext) -> Html {
    let player = &ui.player;
    // The first hook renders again when the run is replaced, and the memo then starts over.
    let generation = *use_player(player, |player, _, _| player.generation());
    let watch = use_memo(generation, |_| {
        RefCell::new(player.with(|run, _| ExpectationWatch::new(run)))
    });
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        (player.clone(), generation, watch),
        |(player, generation, watch), run, playhead| match &mut *watch.borrow_mut() {
            Some(watch) if player.generation() == *generation => {
                watch.advance(run, SLICE_EVENTS);
                (
                    watch.unmet(run, Time(playhead.time_us)),
                    watch.is_behind(run),
                )
            }
            _ => (Vec::new(), false),
        },
    );
    let (unmet, is_behind) = &*view;

    let timer = use_mut_ref(TaskTimer::default);
    let update = use_force_update();
    if *is_behind {
        timer.borrow().schedule(0, move || update.force_update());
    }

    html! {
        <ul
            class="unmet"
            data-part="unmet"
            tabindex="0"
            hidden={unmet.is_empty()}
            aria-labelledby={label_id(t!("panel-unmet-list"))}
        >
            { for unmet.iter().map(row) }
        </ul>
    }
}

fn row(unmet: &UnmetExpectation) -> Html {
    let heading = t!("panel-unmet", line = unmet.line);
    html! {
        <li key={unmet.line} data-announce={[heading.as_str(), &unmet.text].join(" ")}>
            <b>{ &heading }</b>{ " " }<code>{ &unmet.text }</code>
            <p class="quiet">{ &unmet.actual }</p>
        </li>
    }
}
