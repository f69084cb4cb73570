//! A challenge, in place of Explore's caption and panels: its goals, the score and the
//! button that lets time pass.

use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::app::commands::{PlaybackCommand, UiCommand};
use raftworks_view::scenarios::challenges::{self, ChallengeView, GoalView, Outcome};
use raftworks_view::scenarios::chapter_file;
use raftworks_view::t;
use raftworks_view::timeline::join_sentences;
use yew::prelude::*;

use crate::components::caption::{notices, with_cells, with_identifiers};
use crate::components::cluster_menu::cluster_menu;
use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, text_button, use_player};
use crate::platform::{self, label_id};
use crate::player::{Playback, Player};
use crate::progress;

/// Renders the challenge that the player shows.
pub(crate) fn render(ui: &UiContext) -> Html {
    // The key resets the hint for the next challenge. It needs a list around it.
    let key = ui.player.scenario_key().unwrap_or_default();
    html! { <>{ for [html! { <Challenge {key} ..ui.clone() /> }] }</> }
}

#[component]
fn Challenge(ui: &UiContext) -> Html {
    let player = &ui.player;
    let state = use_player(player, |player, run, playhead| {
        let view = challenges::view(run, Time(playhead.time_us));
        (view, player.notice(), is_borrowed_win(player, run))
    });
    let (view, notice, is_borrowed) = &*state;
    let (shows_hint, toggle_hint) = use_toggle();
    // An embed gets no key, so that it saves no progress and offers no next challenge.
    let key = if ui.state.is_embed() {
        None
    } else {
        player.scenario_key()
    };

    let is_borrowed = *is_borrowed && key.is_some();

    let outcome = view.as_ref().map(|view| view.outcome);
    let handle = player.clone();
    use_effect_with((outcome, is_borrowed), move |(outcome, _)| {
        if let (Some(key), Some(Outcome::Solved)) = (key, outcome) {
            handle.with(|run, _| progress::record_win(key, run));
        }
    });

    // On a phone, the hint and the setback can be outside the visible part of the text.
    use_effect_with(shows_hint, |_| {
        platform::scroll_into_view("[data-part=hint]");
    });
    let setback_text = view.as_ref().and_then(|view| view.setback.clone());
    use_effect_with(setback_text, |_| {
        platform::scroll_into_view("[data-part=setback]");
    });

    let Some(view) = view else {
        return Html::default();
    };
    html! {
        <>
            <section class="narration" data-part="challenge" aria-labelledby={label_id(t!("challenge-own"))}>
                if !ui.state.is_embed() {
                    { title_bar(ui, key) }
                }
                <div class="narration-text" tabindex="0">
                    { description(ui, view, key, shows_hint, is_borrowed) }
                    { notices(player, notice.as_deref(), None) }
                </div>
            </section>
            <div class="challenge-bar">
                if is_borrowed {
                    { text_button("pill", "try", t!("challenge-try"), restart(ui)) }
                } else if view.outcome == Outcome::Solved {
                    { after_solving(ui, key) }
                } else {
                    { while_playing(ui, view, shows_hint, toggle_hint) }
                }
            </div>
        </>
    }
}

/// Returns whether a built-in challenge is solved with moves that someone else made.
fn is_borrowed_win(player: &Player, run: &Run) -> bool {
    let Some(key) = player.scenario_key() else {
        return false;
    };

    // The record of the user's moves may be missing, so it takes a link to blame.
    Outcome::of(run.world()) == Some(Outcome::Solved)
        && player.read(|playback| !playback.work.inherited.is_empty())
        && !progress::has_own_moves(key, run)
}

/// Returns a flag, and a click handler that flips it even if the last click has yet to be rendered.
#[hook]
fn use_toggle() -> (bool, Callback<MouseEvent>) {
    let flag = use_mut_ref(|| false);
    let update = use_force_update();
    let is_set = *flag.borrow();
    let toggle = Callback::from(move |_| {
        flag.replace_with(|is_set| !*is_set);
        update.force_update();
    });
    (is_set, toggle)
}

fn description(
    ui: &UiContext,
    view: &ChallengeView,
    key: Option<&str>,
    shows_hint: bool,
    is_borrowed: bool,
) -> Html {
    let is_over = matches!(view.outcome, Outcome::Solved | Outcome::Watched);
    let chapter = key.and_then(challenges::chapter_of).filter(|_| is_over);
    html! {
        <div class="sentence" data-part="sentence">
            <h1 class="headline" data-announce={view.headline.clone()}>{ &view.headline }</h1>
            if is_borrowed {
                <p class="more prompt" data-part="not-counted" data-announce={t!("challenge-not-counted")}>
                    { t!("challenge-not-counted") }
                </p>
            }
            <ol class="goals">{ for view.goals.iter().enumerate().map(goal) }</ol>
            { setback(ui, view) }
            <p class="more quiet" data-part="status" data-announce={view.status.clone()}>
                { with_cells(&view.status) }{ " " }
                { chapter.and_then(|number| chapter_link(ui, number)) }
                if view.outcome == Outcome::Solved {
                    { solution_link(ui) }
                }
            </p>
            if shows_hint && !is_over && view.outcome != Outcome::Watching {
                <p class="more" data-part="hint" data-announce={view.hint.clone()}>
                    { with_identifiers(&view.hint) }{ " " }{ solution_link(ui) }
                </p>
            }
        </div>
    }
}

fn title_bar(ui: &UiContext, key: Option<&str>) -> Html {
    let position = key.and_then(challenges::position);
    let title = position.map_or(t!("challenge-own"), |_| t!("challenge-list"));
    html! {
        <div class="breadcrumb" data-part="where">
            { cluster_menu(ui, title) }
            if let Some(position) = position {
                <span>
                    { t!("challenge-position", number = position + 1, total = challenges::LIST.len()) }
                </span>
                <a href={platform::CONTENTS_URL}>{ t!("player-contents") }</a>
            }
        </div>
    }
}

fn goal((position, GoalView { text, is_met }): (usize, &GoalView)) -> Html {
    let state = if *is_met {
        t!("challenge-goal-met")
    } else {
        ""
    };
    html! {
        <li class={classes!(is_met.then_some("is-met"))} data-announce={join_sentences(&[state, text])}>
            <span class="number">
                if *is_met {
                    { icon(Icon::Check) }<span class="hidden">{ t!("challenge-goal-met") }</span>
                } else {
                    { position + 1 }
                }
            </span>
            <span>{ with_cells(text) }</span>
        </li>
    }
}

fn chapter_link(ui: &UiContext, chapter: usize) -> Option<Html> {
    let open = UiCommand::OpenScenario(chapter_file(chapter)?.key);
    Some(ui.plain_button("chapter", &t!("challenge-chapter", chapter), open))
}

/// Renders the reason why the attempt has failed. After a loss, the main button leads back.
fn setback(ui: &UiContext, view: &ChallengeView) -> Option<Html> {
    let text = view.setback.as_ref()?;
    let verdict = match view.outcome {
        Outcome::Missed(_) => t!("challenge-missed"),
        Outcome::Lost(_) => t!("challenge-lost"),
        _ => "",
    };
    Some(html! {
        <p class="more setback" data-part="setback" data-announce={join_sentences(&[verdict, text])}>
            if !verdict.is_empty() {
                <b>{ verdict }</b>{ " " }
            }
            { with_cells(text) }
            if let Outcome::Missed(moment) = view.outcome {
                { " " }{ text_button("plain", "go-back", t!("challenge-go-back"), go_back(ui, moment)) }
            }
        </p>
    })
}

fn go_back(ui: &UiContext, moment: u64) -> Callback<MouseEvent> {
    let player = ui.player.clone();
    Callback::from(move |_| player.update(|playback| playback.go_back_before(moment)))
}

fn solution_link(ui: &UiContext) -> Option<Html> {
    let player = &ui.player;
    let has_solution = player.with(|run, _| !run.scenario().challenge.solution.is_empty());
    let watch = ui.update_on_click(Playback::watch_solution);
    has_solution.then(|| text_button("plain", "watch-solution", t!("challenge-watch"), watch))
}

fn restart(ui: &UiContext) -> Callback<MouseEvent> {
    ui.run_on_click(UiCommand::Restart { new_seed: false })
}

fn while_playing(
    ui: &UiContext,
    view: &ChallengeView,
    shows_hint: bool,
    toggle_hint: Callback<MouseEvent>,
) -> Html {
    let run = ui.run_on_click(UiCommand::Playback(PlaybackCommand::NextChange));
    let (command, label, onclick) = match view.outcome {
        Outcome::Lost(moment) => ("go-back", t!("challenge-go-back"), go_back(ui, moment)),
        Outcome::Watching => ("next-change", t!("challenge-next-step"), run),
        Outcome::Watched => ("try", t!("challenge-try"), restart(ui)),
        _ => ("next-change", t!("command-next-change"), run),
    };

    html! {
        <>
            <p data-part="moves">
                <b>{ &view.moves }</b>{ " " }
                <span class="quiet">{ &view.par }</span>
            </p>
            if !view.hint.is_empty() && !matches!(view.outcome, Outcome::Watching | Outcome::Watched) {
                <button
                    type="button"
                    class="plain"
                    data-command="hint"
                    aria-expanded={shows_hint.to_string()}
                    onclick={toggle_hint}
                >
                    { t!("challenge-hint") }
                </button>
            }
            { text_button("pill", command, label, onclick) }
        </>
    }
}

/// Renders the button that opens the next built-in challenge.
fn after_solving(ui: &UiContext, key: Option<&str>) -> Html {
    let next = key
        .and_then(challenges::position)
        .and_then(|position| challenges::LIST.get(position + 1));
    html! {
        if let Some(next) = next {
            { text_button(
                "pill",
                "next-challenge",
                t!("challenge-next"),
                ui.run_on_click(UiCommand::OpenScenario(next.key)),
            ) }
        } else if key.is_some() {
            <a class="pill" href={platform::site_url(platform::CONTENTS_URL)}>
                { t!("challenge-more") }
            </a>
        }
    }
}
