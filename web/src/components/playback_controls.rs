//! The playback row: play or pause, the timeline, single steps, the speed and Undo.

use std::rc::Rc;

use raftworks_view::app::commands::{PlaybackCommand, UiCommand};
use raftworks_view::t;
use raftworks_view::timeline::Speed;
use raftworks_view::timeline::track_svg::StepMarker;
use yew::prelude::*;

use super::icons::{Icon, icon};
use super::menu::{menu_with, on_choice};
use super::timeline::Timeline;
use super::{UiContext, use_player};
use crate::platform::label_id;
use crate::player::Playback;

/// Properties of [`PlaybackControls`].
#[derive(Properties, PartialEq)]
pub struct PlaybackControlsProps {
    /// Shared UI context.
    pub ui: UiContext,
    /// Markers for the steps of the displayed counterexample, if any.
    #[prop_or_default]
    pub steps: Rc<Vec<StepMarker>>,
    /// Whether there is nothing to play.
    #[prop_or_default]
    pub is_disabled: bool,
    /// Content at the end of the row.
    #[prop_or_default]
    pub children: Html,
}

/// The playback row. A challenge has its own button for letting time pass.
#[component]
pub fn PlaybackControls(props: &PlaybackControlsProps) -> Html {
    let ui = &props.ui;
    let (is_playing, speed, is_challenge) = *use_player(&ui.player, |player, _, playhead| {
        (
            playhead.playing,
            player.read(|playback| playback.speed),
            player.is_challenge(),
        )
    });

    let (label, glyph) = if is_playing {
        (t!("player-pause"), Icon::Pause)
    } else {
        (t!("player-play"), Icon::Play)
    };
    // The style sheet shows these in the row if there is room, and otherwise in the menu.
    let stepping = stepping_buttons(props, is_challenge);
    let menu = html! {
        <>{ for Speed::CHOICES.map(|choice| speed_button(ui, choice, speed)) }{ stepping.clone() }</>
    };

    html! {
        <div class="playback" role="group" aria-labelledby={label_id(t!("player-transport"))}>
            if !is_challenge {
                { icon_button(props, "play", label, glyph, PlaybackCommand::Toggle) }
            }
            if props.is_disabled {
                <div class="time"><div class="empty-timeline" /></div>
            } else {
                <Timeline ui={ui.clone()} steps={Rc::clone(&props.steps)} />
            }
            { stepping }
            { menu_with("pace", &t!("player-pace", speed = speed.label()), speed.label().into(), menu) }
            { props.children.clone() }
        </div>
    }
}

/// Undo and Redo. Both keep their places, so that a second press never lands on the other.
#[component]
pub fn UndoButtons(ui: &UiContext) -> Html {
    let steps = use_player(&ui.player, |player, _, _| {
        [
            player.read(Playback::undo_step),
            player.read(Playback::redo_step),
        ]
    });

    let [undo, redo] = &*steps;
    let undo = undo
        .as_ref()
        .map(|step| t!("player-undo-step", step = step.label()));
    let redo = redo
        .as_ref()
        .map(|step| t!("player-redo-step", step = step.label()));
    html! {
        <div class="history">
            { history_button(ui, "undo", t!("command-undo"), undo, PlaybackCommand::Undo) }
            { history_button(ui, "redo", t!("command-redo"), redo, PlaybackCommand::Redo) }
        </div>
    }
}

/// Renders Undo or Redo. `step` names what it would do, and `None` disables it.
fn history_button(
    ui: &UiContext,
    name: &'static str,
    label: &'static str,
    step: Option<String>,
    command: PlaybackCommand,
) -> Html {
    let is_enabled = step.is_some();
    let title = step.unwrap_or_else(|| label.to_owned());
    // Unlike `disabled`, `aria-disabled` lets the button keep the focus after a press.
    html! {
        <button
            type="button"
            class={classes!("undo", name)}
            data-command={name}
            aria-label={title.clone()}
            aria-disabled={(!is_enabled).then_some("true")}
            {title}
            onclick={is_enabled.then(|| ui.run_on_click(UiCommand::Playback(command)))}
        >
            { icon(Icon::Undo) }<span>{ label }</span>
        </button>
    }
}

fn stepping_buttons(props: &PlaybackControlsProps, is_challenge: bool) -> Html {
    let ui = &props.ui;
    html! {
        if !is_challenge {
            <div class="stepping">
                { icon_button(props, "back", t!("command-back"), Icon::Back, PlaybackCommand::Back) }
                { icon_button(props, "forward", t!("command-forward"), Icon::Forward, PlaybackCommand::Forward) }
                if ui.is_sandbox() && ui.offers(&UiCommand::Playback(PlaybackCommand::NextChange)) {
                    { icon_button(props, "next-change", t!("command-next-change"), Icon::Skip, PlaybackCommand::NextChange) }
                }
            </div>
        }
    }
}

fn icon_button(
    props: &PlaybackControlsProps,
    name: &'static str,
    label: &'static str,
    glyph: Icon,
    command: PlaybackCommand,
) -> Html {
    html! {
        <button
            type="button"
            data-command={name}
            aria-label={label}
            title={label}
            // Chrome's "Show original" would put back the label that it first saw.
            translate={(name == "play").then_some("no")}
            disabled={props.is_disabled}
            onclick={props.ui.run_on_click(UiCommand::Playback(command))}
        >
            { icon(glyph) }
        </button>
    }
}

fn speed_button(ui: &UiContext, speed: Speed, current: Speed) -> Html {
    let player = ui.player.clone();
    let choose = Callback::from(move |()| player.update(|playback| playback.speed = speed));
    html! {
        <button
            type="button"
            data-pace={speed.label()}
            aria-pressed={(speed == current).to_string()}
            onclick={on_choice(choose)}
        >
            { speed.label() }
        </button>
    }
}
