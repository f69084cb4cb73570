//! The buttons and the text below a *figure*: an embed whose main button plays a scenario from one
//! caption to the next. The first screen shares some of them.

use raftworks_scenario::Run;
use raftworks_sim::Action;
use raftworks_view::app::commands::{UiCommand, client_buttons, has_cut_links, next_write};
use raftworks_view::app::figure::Phase;
use raftworks_view::app::sandbox::without_script;
use raftworks_view::app::share_link::{self, ShareLink};
use raftworks_view::explain::narration::{spoken_status, status_text};
use raftworks_view::markup::direction::direction;
use raftworks_view::markup::emphasis;
use raftworks_view::{describe, t};
use yew::prelude::*;

use super::caption::emphasized;
use super::icons::{Icon, icon};
use super::{UiContext, use_player};
use crate::platform;
use crate::player::{Playback, Player};

/// The controls of a figure. A `Poster` imitates them while the player loads.
#[component]
pub(crate) fn FigureControls(ui: &UiContext) -> Html {
    let player = &ui.player;
    let view = use_player(player, |player, _, playhead| {
        let back = player.read(BackButton::of);
        (player.read(FigureTexts::of), playhead.playing, back)
    });
    let (texts, is_playing, back) = &*view;
    let title = player.with(|run, _| match run.scenario().title.as_str() {
        "" => t!("player-own-scenario").to_owned(),
        title => title.to_owned(),
    });

    html! {
        <section class="figure-controls">
            <h1 class="hidden">{ title }</h1>
            <button type="button" data-command="figure" onclick={ui.update_on_click(press)}>{ &texts.label }</button>
            { play_button(ui, *is_playing) }
            { back.render(ui) }
            { explore_link(player) }
            // Keyboard users must be able to scroll a long status.
            <p data-part="outcome" dir={direction(&texts.caption)} data-announce={texts.spoken.clone()} tabindex="0">
                { emphasized(&texts.caption) }
            </p>
        </section>
    }
}

/// The button that goes back a step, or resets a figure that has left its script.
#[derive(Clone, Copy, PartialEq)]
enum BackButton {
    Disabled,
    Back,
    Reset,
}

impl BackButton {
    fn of(playback: &Playback) -> BackButton {
        match playback.figure() {
            Some((_, Phase::Unscripted)) => BackButton::Reset,
            _ if playback.previous_figure_step().is_some() => BackButton::Back,
            _ => BackButton::Disabled,
        }
    }

    fn render(self, ui: &UiContext) -> Html {
        let (name, label, glyph) = match self {
            BackButton::Reset => ("reset", t!("figure-reset"), Icon::Replay),
            BackButton::Disabled | BackButton::Back => ("back", t!("player-back"), Icon::Undo),
        };
        let onclick = ui.update_on_click(|playback| {
            playback.return_to_figure_step(playback.previous_figure_step().unwrap_or(0));
        });
        icon_button(name, label, glyph, self == BackButton::Disabled, onclick)
    }
}

#[derive(PartialEq, Default)]
struct FigureTexts {
    /// The label of the main button.
    label: String,
    caption: String,
    /// The caption for a screen reader.
    spoken: String,
}

impl FigureTexts {
    fn of(playback: &Playback) -> FigureTexts {
        let run = playback.run();
        match playback.figure() {
            Some((figure, Phase::At(index))) if !playback.has_stop() => {
                let step = &figure.steps[index];
                FigureTexts {
                    label: step.label.clone(),
                    caption: step.caption.clone(),
                    spoken: emphasis::plain(&step.caption),
                }
            }
            Some((_, Phase::Unscripted)) => {
                let (headline, details) = status_text(run);
                FigureTexts {
                    label: experiment(run).0,
                    caption: headline + " " + &details,
                    spoken: spoken_status(run),
                }
            }
            // The figure is between two steps, or has yet to be opened.
            Some((_, Phase::At(_) | Phase::Before(_))) | None => FigureTexts {
                label: t!("player-skip").to_owned(),
                ..FigureTexts::default()
            },
        }
    }
}

fn press(playback: &mut Playback) {
    match playback.figure() {
        Some((_, Phase::Unscripted)) => perform_experiment(playback),
        _ => playback.press_figure(),
    }
}

/// Returns the label and the command of the main button once the user has left the script: heal the
/// network if a link is cut, or else write a value.
pub(crate) fn experiment(run: &Run) -> (String, UiCommand) {
    if has_cut_links(run.world()) {
        let heal = UiCommand::Act(vec![Action::Heal]);
        return (t!("figure-heal").to_owned(), heal);
    }

    let (key, value) = next_write(run.world());
    let write = client_buttons(run.world()).remove(0).write;
    (describe::write_label(&key, &value), write)
}

/// Performs the [`experiment`], and plays its effect.
pub(crate) fn perform_experiment(playback: &mut Playback) {
    if let (_, UiCommand::Act(actions)) = experiment(playback.run()) {
        playback.act(actions);
        playback.play();
    }
}

pub(crate) fn play_button(ui: &UiContext, is_playing: bool) -> Html {
    let (label, glyph) = if is_playing {
        (t!("player-pause"), Icon::Pause)
    } else {
        (t!("player-play"), Icon::Play)
    };
    icon_button(
        "play",
        label,
        glyph,
        false,
        ui.update_on_click(Playback::toggle),
    )
}

fn icon_button(
    name: &'static str,
    label: &'static str,
    glyph: Icon,
    is_disabled: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class={classes!("tool", name)} data-command={name} aria-label={label} title={label}
            aria-disabled={is_disabled.then_some("true")}
            // Chrome's "Show original" would put back the label that it first saw.
            translate={(name == "play").then_some("no")} {onclick}>
            { icon(glyph) }
        </button>
    }
}

/// Renders the link to Explore, if there is a hosted playground.
fn explore_link(player: &Player) -> Html {
    let href = player.link();
    // Without a hosted playground, the link is only a fragment.
    if href.starts_with('#') {
        return Html::default();
    }

    // Removing the script replays the whole run, so it waits for the click.
    let player = player.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        let copy = player.with(|run, _| without_script(run));
        let link = ShareLink::from_run(&copy.run, copy.source, player.playhead().time_us);
        let url = platform::playground_url(&("play=1&".to_owned() + &share_link::encode(&link)));

        let target: web_sys::Element = event.target_unchecked_into();
        if let Ok(Some(anchor)) = target.closest("a") {
            let _ = anchor.set_attribute("href", &url);
        }
    });

    let label = t!("command-open-in-explore");
    html! {
        <a class="tool" {href} target="_blank" rel="noopener" aria-label={label} title={label} {onclick}>
            <span>{ label }</span>{ icon(Icon::ExternalLink) }
        </a>
    }
}
