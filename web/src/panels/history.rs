//! The history of the run: its faults, its elections and the user's requests, one per line.

use raftworks_sim::Time;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Panel, UiChange};
use raftworks_view::explain::journal::{Line, lines};
use raftworks_view::timeline::Stop;
use raftworks_view::{i18n, t};
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::{UiContext, text_button, use_player};
use crate::platform::label_id;

/// Number of lines to render at first, and to add on request.
const PAGE_LINES: usize = 100;
/// The most lines that a narrow screen shows in place of the list.
const PREVIEW_LINES: usize = 3;

/// The state of the run that the list depends on. Comparing it is cheaper than formatting the
/// lines again.
#[derive(PartialEq)]
struct Revision {
    generation: u64,
    occurrences: usize,
    actions: usize,
    /// Number of lines before the playhead.
    passed: usize,
}

/// The list, and for a narrow screen its newest lines and a button that opens it as a panel.
#[component]
pub(crate) fn History(ui: &UiContext) -> Html {
    let revision = use_player(&ui.player, |player, run, _| Revision {
        generation: player.generation(),
        occurrences: run.journal().occurrences(),
        actions: run.actions().len(),
        passed: run.journal().lines_before(run.moment()),
    });
    let limit = use_state(|| PAGE_LINES);

    // In a reversed column, the newest line is at offset 0.
    let list = use_node_ref();
    use_effect_with((list.clone(), revision.actions), |(list, _)| {
        if let Some(list) = list.cast::<web_sys::Element>() {
            list.set_scroll_top(0);
        }
    });

    let newest_before = |end: usize, count: usize| -> Vec<Line> {
        ui.player
            .with(|run, _| lines(run, end).take(count).collect())
    };
    let total = ui.player.with(|run, _| run.journal().lines().len());
    let listed = newest_before(total, *limit);
    let preview = newest_before(revision.passed, PREVIEW_LINES);

    let has_earlier =
        listed.len() == *limit && listed.last().is_some_and(|oldest| oldest.index > 0);
    let show_earlier = Callback::from(move |_| limit.set(*limit + PAGE_LINES));
    let open_panel = ui.change_on_click(UiChange::ShowPanel(Panel::History));
    html! {
        <>
            <div ref={list} class="journal" data-part="history">
                <ol aria-labelledby={label_id(t!("player-history"))}>
                    { for listed.iter().rev().map(|line| row(ui, line, line.index >= revision.passed)) }
                </ol>
                if has_earlier {
                    { text_button("plain", "earlier-lines", t!("journal-earlier"), show_earlier) }
                }
            </div>
            <div class="journal-preview" data-part="newest-lines">
                { for preview.iter().rev().map(|line| html! {
                    <p><span class="quiet" translate="no">{ i18n::time(line.time.0) }</span>{ words(line) }</p>
                }) }
            </div>
            { text_button("plain", "history", t!("player-history"), open_panel) }
        </>
    }
}

/// The last line before the playhead, for when the controls of a selection cover the list.
#[component]
pub(crate) fn NewestLine(ui: &UiContext) -> Html {
    let newest = use_player(&ui.player, |_, run, _| {
        let passed = run.journal().lines_before(run.moment());
        lines(run, passed).next()
    });
    html! {
        <p class="newest-line">
            if let Some(line) = &*newest {
                { words(line) }{ " " }<span class="quiet" translate="no">{ i18n::time(line.time.0) }</span>
            }
        </p>
    }
}

fn row(ui: &UiContext, line: &Line, is_ahead: bool) -> Html {
    let player = ui.player.clone();
    let run = ui.run.clone();
    let time_us = line.time.0;
    let onclick = Callback::from(move |_: MouseEvent| {
        // Start one latency earlier, so that the message that caused the event is seen to arrive.
        let latency_us = player.with(|run, _| run.world().settings().link.latency.max_us);
        let was_paused = !player.is_playing();
        player.seek_time(time_us.saturating_sub(latency_us + 1));
        if was_paused {
            player.update(|playback| playback.play_to(Stop::Time(Time(time_us))));
        } else {
            player.play();
        }

        // As a panel, the list covers the picture.
        run.emit(UiCommand::Ui(UiChange::ClosePanel));
    });
    // Google's translator looks only once into an element with a title, so new text needs a new one.
    let key = format!("{} {}", line.text, line.count);
    html! {
        <li key={line.index} class={classes!(is_ahead.then_some("is-ahead"))}>
            <button {key} type="button" title={t!("journal-replay")} {onclick}>
                { words(line) }{ " " }<span class="moment" translate="no">{ i18n::time(time_us) }</span>
            </button>
        </li>
    }
}

fn words(line: &Line) -> Html {
    html! {
        <span class={classes!(line.is_outcome.then_some("is-outcome"))} data-part="line">
            { with_identifiers(&line.text) }
            if line.count > 1 {
                { format!(" ({})", t!("journal-repeated", count = line.count)) }
            }
        </span>
    }
}
