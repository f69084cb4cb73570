//! Playback controls: step back, play or pause, step forward, clock and speed menu.

use raftworks_view::app::commands::{PlaybackCommand, UiCommand};
use raftworks_view::timeline::playback_rate::{
    self, PRESET_SPEEDS, PlaybackRate, SLIDER_STEPS, slider_to_speed, speed_to_slider,
};
use raftworks_view::{i18n, t};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::icons::{Icon, icon};
use super::{UiContext, use_view_model};
use crate::player::UpdateRate;

/// Properties of [`PlaybackControls`].
#[derive(Properties, PartialEq)]
pub struct PlaybackControlsProps {
    /// Shared UI context.
    pub ui: UiContext,
    /// Replaces the usual text below the clock while playback is paused.
    #[prop_or_default]
    pub paused_label: Option<String>,
    /// Whether there is nothing to play.
    #[prop_or_default]
    pub is_disabled: bool,
    /// Buttons after the clock.
    #[prop_or_default]
    pub children: Html,
}

/// The state of playback that the controls show.
#[derive(PartialEq)]
struct PlaybackView {
    is_playing: bool,
    rate: PlaybackRate,
    is_waiting_for_reading: bool,
    is_at_end_of_recording: bool,
}

/// The playback buttons and the clock.
#[component]
pub fn PlaybackControls(props: &PlaybackControlsProps) -> Html {
    let ui = &props.ui;
    let disabled = props.is_disabled;
    let playback = use_view_model(
        &ui.player,
        UpdateRate::EveryFrame,
        ui.player.clone(),
        |player, run, playhead| PlaybackView {
            is_playing: playhead.playing,
            rate: player.playback_rate(),
            is_waiting_for_reading: player.is_waiting_for_reading(),
            is_at_end_of_recording: player.shows_recording() && run.next_time().is_none(),
        },
    );
    let time = use_view_model(&ui.player, UpdateRate::Throttled, (), |(), _, playhead| {
        i18n::time(playhead.time_us)
    });
    let status = match &props.paused_label {
        _ if playback.is_playing => playback_rate::rate_label(playback.rate),
        Some(label) => label.clone(),
        None if playback.is_at_end_of_recording => t!("recording-end").to_owned(),
        None => t!("drawing-paused").to_owned(),
    };
    let (label, glyph) = if playback.is_playing {
        (t!("player-pause"), Icon::Pause)
    } else {
        (t!("player-play"), Icon::Play)
    };
    let button =
        |name: &'static str, label: &'static str, glyph: Icon, command: PlaybackCommand| {
            html! {
                <button
                    type="button"
                    data-command={name}
                    aria-label={label}
                    title={label}
                    {disabled}
                    onclick={ui.run_on_click(UiCommand::Playback(command))}
                >
                    { icon(glyph) }
                </button>
            }
        };
    html! {
        <div class="transport" role="group" aria-label={t!("player-transport")}>
            { button("back", t!("player-back"), Icon::Back, PlaybackCommand::Back) }
            <button
                type="button"
                class={classes!("play", playback.is_waiting_for_reading.then_some("waits"))}
                data-command="play"
                aria-label={label}
                title={label}
                {disabled}
                onclick={ui.run_on_click(UiCommand::Playback(PlaybackCommand::Toggle))}
            >
                { icon(glyph) }
            </button>
            { button("forward", t!("player-forward"), Icon::Forward, PlaybackCommand::Forward) }
            <p class="clock">
                <b data-part="clock">{ &*time }</b>
                { speed_menu(ui, playback.rate, status) }
            </p>
            { props.children.clone() }
        </div>
    }
}

/// Undo and Redo, each only while it is possible.
#[component]
pub fn UndoButtons(ui: &UiContext) -> Html {
    let steps = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        ui.player.clone(),
        |player, _, _| [player.undo_step(), player.redo_step()],
    );
    let button = |name: &'static str, label: &'static str, title: String, command| {
        html! {
            <button
                type="button"
                key={name}
                class={classes!("undo", name)}
                data-command={name}
                aria-label={title.clone()}
                {title}
                onclick={ui.run_on_click(UiCommand::Playback(command))}
            >
                { icon(Icon::Undo) }<span>{ label }</span>
            </button>
        }
    };
    let [undo, redo] = &*steps;
    let undo = undo.as_ref().map(|step| {
        let title = t!("player-undo-step", step = step.label());
        button("undo", t!("command-undo"), title, PlaybackCommand::Undo)
    });
    let redo = redo.as_ref().map(|step| {
        let title = t!("player-redo-step", step = step.label());
        button("redo", t!("command-redo"), title, PlaybackCommand::Redo)
    });
    html! { <div class="history">{ for undo.into_iter().chain(redo) }</div> }
}

/// Renders the speed menu. `summary` is the playback rate, or the reason why playback has stopped.
fn speed_menu(ui: &UiContext, rate: PlaybackRate, summary: String) -> Html {
    let choose = |to: PlaybackRate| {
        let player = ui.player.clone();
        Callback::from(move |_: MouseEvent| {
            player.set_playback_rate(to);
            crate::platform::close_menus(None);
        })
    };
    let preset_button = |to: PlaybackRate| {
        let name = playback_rate::rate_label(to);
        html! {
            <button
                type="button"
                key={name.clone()}
                data-pace={name.clone()}
                aria-pressed={(to == rate).to_string()}
                onclick={choose(to)}
            >
                { name }
            </button>
        }
    };
    let oninput = {
        let player = ui.player.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
                player.set_playback_rate(PlaybackRate::Fixed(slider_to_speed(
                    input.value_as_number() as u32,
                )));
            }
        })
    };
    let speed = ui.player.playhead().speed;
    html! {
        <details class="menu pace up" data-menu="pace">
            <summary title={t!("player-pace")}>{ summary }</summary>
            <div class="commands">
                { preset_button(PlaybackRate::Reading) }
                { for PRESET_SPEEDS.into_iter().map(PlaybackRate::Fixed).map(preset_button) }
                <label>
                    <span class="hidden">{ t!("player-pace") }</span>
                    <input
                        type="range"
                        min="0"
                        max={SLIDER_STEPS.to_string()}
                        value={speed_to_slider(speed).to_string()}
                        aria-valuetext={i18n::speed(speed)}
                        {oninput}
                    />
                </label>
            </div>
        </details>
    }
}
