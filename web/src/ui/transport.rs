//! Playback controls: step back, play or pause, step forward, clock and speed menu.

use raftworks_view::command::{Command, Move};
use raftworks_view::i18n;
use raftworks_view::t;
use raftworks_view::words;
use yew::prelude::*;

use super::icons::{Icon, icon};
use super::{Ui, use_view};
use crate::player::Pace;
use web_sys::HtmlInputElement;

/// The playback buttons and the clock.
#[component]
pub fn Transport(ui: &Ui) -> Html {
    let head = use_view(
        &ui.player,
        Pace::Frame,
        ui.player.clone(),
        |player, _, head| (head.playing, player.pace(), player.waits()),
    );
    let time = use_view(&ui.player, Pace::Calm, (), |(), _, head| {
        i18n::time(head.time_us)
    });
    let (playing, pace, waits) = *head;
    let (label, sign) = if playing {
        (t!("player-pause"), Icon::Pause)
    } else {
        (t!("player-play"), Icon::Play)
    };
    let button = |name: &'static str, label: &'static str, sign: Icon, to: Move| {
        html! {
            <button type="button" data-does={name} aria-label={label} title={label} onclick={ui.press(Command::Time(to))}>{ icon(sign) }</button>
        }
    };
    html! {
        <div class="transport" role="group" aria-label={t!("player-transport")}>
            { button("back", t!("player-back"), Icon::Back, Move::Back) }
            <button type="button" class={classes!("play", waits.then_some("waits"))} data-does="play" aria-label={label} title={label}
                onclick={ui.press(Command::Time(Move::Toggle))}>{ icon(sign) }</button>
            { button("forward", t!("player-forward"), Icon::Forward, Move::Forward) }
            <p class="clock"><b data-part="clock">{ &*time }</b>{ pace_menu(ui, pace, playing) }</p>
        </div>
    }
}

/// Renders the speed menu. Its label shows the playback rate, or that playback is paused.
fn pace_menu(ui: &Ui, pace: raftworks_view::pace::Pace, playing: bool) -> Html {
    use raftworks_view::pace::{FIXED, Pace, SLIDER_STEPS, slider_of, speed_of};
    let choose = |to: Pace| {
        let player = ui.player.clone();
        Callback::from(move |_: MouseEvent| {
            player.set_pace(to);
            crate::browser::close_menus(None);
        })
    };
    let one = |to: Pace| {
        let name = words::pace(to);
        html! {
            <button type="button" key={name.clone()} data-pace={name.clone()} aria-pressed={(to == pace).to_string()} onclick={choose(to)}>{ name }</button>
        }
    };
    let oninput = {
        let player = ui.player.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
                player.set_pace(Pace::Fixed(speed_of(input.value_as_number() as u32)));
            }
        })
    };
    let speed = ui.player.head().speed;
    let now = if playing {
        words::pace(pace)
    } else {
        t!("picture-paused").to_owned()
    };
    html! {
        <details class="menu pace up" data-menu="pace">
            <summary title={t!("player-pace")}>{ now }</summary>
            <div class="verbs">
                { one(Pace::Reading) }
                { for FIXED.into_iter().map(|speed| one(Pace::Fixed(speed))) }
                <label><span class="hidden">{ t!("player-pace") }</span>
                    <input type="range" min="0" max={SLIDER_STEPS.to_string()} value={slider_of(speed).to_string()}
                        aria-valuetext={i18n::speed(speed)} {oninput} /></label>
            </div>
        </details>
    }
}
