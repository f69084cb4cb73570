//! The only control of a figure in an article: a button that performs the scenario's invitation, and
//! then offers to replay it.

use raftworks_view::t;
use yew::prelude::*;

use super::bets_and_invitations::pending_invitation;
use super::caption::emphasized;
use super::{UiContext, use_view_model};
use crate::player::{Playback, Player, UpdateRate};

/// The button, and the outcome once it is on screen.
#[component]
pub(crate) fn FigureButton(ui: &UiContext) -> Html {
    let player = &ui.player;
    use_effect_with(player.clone(), |player| player.set_self_paced(true));
    let view = use_view_model(player, UpdateRate::EveryFrame, (), |(), run, playhead| {
        let caption = run.world().caption();
        let text = caption.map(|caption| caption.text.to_string());
        let is_outcome = caption.is_some_and(|caption| caption.number > 1);
        (text.unwrap_or_default(), is_outcome, playhead.playing)
    });
    let (text, is_outcome, is_playing) = &*view;
    let title = player.with(|run, _| match run.scenario().title.as_str() {
        "" => t!("player-own-scenario").to_owned(),
        title => title.to_owned(),
    });
    let (player, starts_over) = (player.clone(), *is_outcome);
    let onclick = Callback::from(move |_: MouseEvent| {
        if starts_over {
            player.update(Playback::start_over);
            player.update(|playback| playback.seek_step(0));
        } else if player.is_playing() {
            player.update(Playback::next_step);
        } else {
            play(&player);
        }
    });
    html! {
        <section class="narration">
            <h1 class="hidden">{ title }</h1>
            <div class="narration-text">
                <button
                    type="button"
                    class={classes!("pill", is_outcome.then_some("is-line"))}
                    data-command="figure"
                    {onclick}
                >
                    { if *is_outcome { t!("player-replay") } else if *is_playing { t!("player-skip") } else { text } }
                </button>
                <p class="outcome" data-part="outcome" aria-live="polite">
                    if *is_outcome { { emphasized(text) } }
                </p>
            </div>
        </section>
    }
}

/// Performs the invitation and plays up to the outcome.
fn play(player: &Player) {
    if let Some(invitation) = player.with(|run, _| pending_invitation(player, run.world())) {
        player.act(match invitation.servers.first() {
            Some(&server) => invitation.action.with_target(server),
            None => invitation.action,
        });
    }
    player.update(Playback::next_step);
}
