//! What a scenario asks of the reader on the picture: a bet, or something to do to a server.

use std::rc::Rc;

use raftworks_sim::{Invitation, ServerId, World};
use raftworks_view::command::verb_of;
use raftworks_view::picture::Topic;
use raftworks_view::words;
use yew::prelude::*;

use super::{Ui, use_view};
use crate::player::{Pace, Player};

/// What the moment is about, and the servers that the reader is asked to do something to.
pub fn asked(world: &World) -> (Option<Topic>, Vec<ServerId>) {
    let about = world.caption().and_then(|caption| caption.about);
    let invited = world.invitation().map(|invitation| invitation.servers);
    (about, invited.unwrap_or_default())
}

/// What the reader is asked to do. One thing at a time: a question is answered first.
pub fn open_invitation(player: &Player, world: &World) -> Option<Invitation> {
    let question = world.caption().and_then(|it| it.question.as_ref());
    let is_answered = question.is_none_or(|question| player.answer(question).is_some());
    world.invitation().filter(|_| is_answered)
}

/// Whether the reader has yet to bet.
pub fn is_bet_open(player: &Player, world: &World) -> bool {
    let caption = world.caption();
    caption.is_some_and(|it| it.bet.is_some() && player.bet(it.number).is_none())
}

/// What a chapter puts on the picture: bets beside the servers, or what is to be done to
/// them.
#[component]
pub fn OnPicture(ui: &Ui) -> Html {
    let player = &ui.player;
    let view = use_view(player, Pace::Calm, player.clone(), |player, run, _| {
        let world = run.world();
        let up = world.hosts().iter().filter(|host| host.is_up());
        let up: Vec<ServerId> = up.map(raftworks_sim::Host::id).collect();
        (
            is_bet_open(player, world),
            open_invitation(player, world),
            up,
        )
    });
    let (bets, invitation, up) = &*view;
    let words = words::player();
    {
        // New buttons look for their places.
        let player = player.clone();
        use_effect_with(Rc::clone(&view), move |_| player.redraw());
    }
    if *bets {
        let bet = |id: ServerId| {
            let player = player.clone();
            let onclick = Callback::from(move |_: MouseEvent| player.set_bet(id));
            let label = words.bet_on.with([&id]);
            // A phone has no room for more than the server's name.
            html! {
                <button type="button" key={id.0.to_string()} class="on pill is-line" data-at={id.0.to_string()} data-bet={id.0.to_string()} aria-label={label.clone()} {onclick}>
                    <span class="bet">{ &label }</span><span class="whom">{ "S" }{ id.0 }</span></button>
            }
        };
        return html! { <>{ for up.iter().map(|id| bet(*id)) }</> };
    }
    let Some(invitation) = invitation else {
        return Html::default();
    };
    let is_one = invitation.servers.len() == 1;
    let act = |id: ServerId| {
        let action = invitation.action.clone().aimed_at(id);
        let (player, label) = (player.clone(), verb_of(&action));
        let onclick = Callback::from(move |_: MouseEvent| {
            player.act(action.clone());
            player.play();
        });
        let class = classes!("on", "pill", (!is_one).then_some("is-line"));
        html! { <button type="button" key={id.0.to_string()} {class} data-at={id.0.to_string()} data-part="invited" {onclick}>{ label }</button> }
    };
    html! { <>{ for invitation.servers.iter().map(|id| act(*id)) }</> }
}
