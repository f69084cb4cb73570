//! The first screen: three servers, their logs, and a button that crashes the leader.

use std::rc::Rc;

use raftworks_sim::{Action, ServerId};
use raftworks_view::app::figure::crash_or_restart;
use raftworks_view::explain::narration::{spoken_status, status_text};
use raftworks_view::scenarios::chapter;
use raftworks_view::scenarios::introduction::{self, PICTURE_SIZES, READY, Stage};
use raftworks_view::selection::Selection;
use raftworks_view::t;
use yew::prelude::*;

use super::learn::{open_introduction, resume_course};
use crate::components::caption::{emphasized, notices};
use crate::components::cluster_svg::{ClusterSvg, DisplayOptions};
use crate::components::figure_controls::{experiment, perform_experiment, play_button};
use crate::components::{UiContext, text_button, use_player, use_view_model};
use crate::player::{Player, UpdateRate};
use crate::{platform, progress};

/// The book's explanation of what runs in the page.
const SIMULATION_URL: &str = "book/simulation.html";

/// Crashes or restarts `server`. If that is what the story suggests next, the story continues.
pub(crate) fn tap(player: &Player, server: ServerId) {
    let action = player.with(|run, _| crash_or_restart(run.world(), server));
    match player.with(|run, _| introduction::view(run).stage) {
        Stage::Healthy if action == introduction::first_crash()[0] => crash_leader(player),
        Stage::Finished if action == introduction::second_crash()[0] => crash_again(player),
        _ => {
            player.act(action);
            player.play();
        }
    }
}

/// Crashes the leader and plays the recovery.
fn crash_leader(player: &Player) {
    if player.with(|run, _| !run.actions().is_empty()) {
        open_introduction(player);
    }

    // A write in flight would be retried, and could then be in the logs twice.
    if player.playhead().time_us < READY.0 {
        player.seek_time(READY.0);
    }
    perform(player, introduction::first_crash());
}

/// Crashes the new leader, unless an earlier press has.
fn crash_again(player: &Player) {
    if player.with(|run, _| introduction::view(run).stage) == Stage::Finished {
        perform(player, introduction::second_crash());
    }
}

fn perform(player: &Player, actions: Vec<Action>) {
    for action in actions {
        player.update(|playback| playback.apply_action(action));
    }
    player.play();
}

/// The text, the buttons and the cluster. `crates/view/tests/first_picture.rs` generates the same
/// markup for the placeholder that is shown while the playground loads.
#[component]
pub(crate) fn Introduction(ui: &UiContext) -> Html {
    let player = &ui.player;
    let state = use_view_model(
        player,
        UpdateRate::EveryFrame,
        player.clone(),
        |player, run, playhead| (introduction::view(run), playhead.playing, player.notice()),
    );
    let (view, is_playing, notice) = &*state;

    use_effect_with((player.clone(), view.stage), |(player, stage)| {
        if *stage == Stage::Finished {
            player.pause();
        }
    });

    let options = Rc::new(DisplayOptions {
        writes_before_crash: view.writes_before_crash,
        is_figure: true,
        ..DisplayOptions::default()
    });

    // Once the user has left the story, the cluster's status replaces its text. The label of the
    // suggested experiment is included so that `buttons` renders again when that changes.
    let unscripted = use_player(player, |_, run, _| {
        let is_unscripted = introduction::view(run).stage == Stage::Unscripted;
        is_unscripted.then(|| (status_text(run), spoken_status(run), experiment(run).0))
    });
    let (headline, details, spoken) = match &*unscripted {
        Some(((headline, details), spoken, _)) => {
            (&[headline.as_str()][..], details, spoken.clone())
        }
        None => (&view.headline[..], &view.details, view.spoken()),
    };

    let select = use_callback(player.clone(), |selection, player| {
        if let Selection::Server(id) = selection {
            tap(player, id);
        }
    });

    html! {
        <>
            <section class="narration introduction" data-part="introduction">
                <div class="sentence" data-part="sentence" data-announce={spoken}>
                    <h1 class="headline">{ for headline.iter().map(|line| html! {
                        <span>{ *line }{ " " }</span>
                    }) }</h1>
                    <p class="more">{ emphasized(details) }</p>
                </div>
                { notices(player, notice.as_deref(), None) }
            </section>
            { buttons(ui, view.stage, *is_playing) }
            <ClusterSvg player={player.clone()} {options} sizes={&PICTURE_SIZES[..]} {select} />
        </>
    }
}

fn buttons(ui: &UiContext, stage: Stage, is_playing: bool) -> Html {
    let on_click = |act: fn(&Player)| {
        let player = ui.player.clone();
        Callback::from(move |_: MouseEvent| act(&player))
    };

    let saved = progress::saved_chapter();
    let course = match chapter(saved.key) {
        Some(number) if number > 1 || progress::saved_step(saved.key) > 1 => {
            t!("player-continue-course", chapter = number)
        }
        _ => t!("player-start-course").to_owned(),
    };

    html! {
        <div class="first-steps">
            if stage == Stage::Unscripted {
                <button type="button" class="pill" onclick={ui.update_on_click(perform_experiment)}>
                    { ui.player.with(|run, _| experiment(run).0) }
                </button>
            } else if stage < Stage::Finished {
                // `aria-disabled` keeps the focus on the button while the cluster recovers.
                <button
                    type="button"
                    class="pill"
                    data-command="crash-leader"
                    aria-disabled={(stage > Stage::Healthy).then_some("true")}
                    onclick={(stage == Stage::Healthy).then(|| on_click(crash_leader))}
                >
                    { t!("introduction-crash") }
                </button>
            } else {
                <a class="pill" href={platform::ARTICLE_URL}>{ t!("introduction-read-article") }</a>
            }
            { play_button(ui, is_playing) }
            <div class="button-row">
                { match stage {
                    Stage::Finished => text_button(
                        "plain",
                        "crash-again",
                        t!("introduction-crash-again"),
                        on_click(crash_again),
                    ),
                    Stage::NoMajority | Stage::Unscripted => text_button(
                        "plain",
                        "start-over",
                        t!("player-start-over"),
                        on_click(open_introduction),
                    ),
                    _ => html! {
                        <a class="plain" href={platform::ARTICLE_URL}>
                            { t!("introduction-article") }
                        </a>
                    },
                } }
                { text_button("plain", "start-course", &course, on_click(resume_course)) }
                <a class="plain" href={platform::CONTENTS_URL}>{ t!("player-contents") }</a>
            </div>
            <p class="real-library"><a href={SIMULATION_URL}>{ t!("introduction-real") }</a></p>
        </div>
    }
}
