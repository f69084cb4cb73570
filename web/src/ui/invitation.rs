//! What a scenario asks of the reader on the picture: a bet, or something to do to a server.

use std::rc::Rc;

use raftworks_sim::{Invitation, ServerId, World};
use raftworks_view::command::verb_of;
use raftworks_view::picture::Topic;
use raftworks_view::words;
use yew::prelude::*;

use super::use_view;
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

/// Properties of [`Invited`].
#[derive(Properties, PartialEq)]
pub struct InvitedProps {
    /// The player.
    pub player: Player,
    /// In a row, and not beside the servers: a phone's picture has no room for several.
    #[prop_or_default]
    pub in_a_row: bool,
}

/// A button for each server that the reader can bet on, or is asked to do something to.
#[component]
pub fn Invited(InvitedProps { player, in_a_row }: &InvitedProps) -> Html {
    let view = use_view(player, Pace::Calm, player.clone(), |player, run, _| {
        let world = run.world();
        if is_bet_open(player, world) {
            let up = world.hosts().iter().filter(|host| host.is_up());
            return Some((None, up.map(raftworks_sim::Host::id).collect()));
        }
        open_invitation(player, world).map(|it| (Some(it.action), it.servers))
    });
    {
        // New buttons look for their places.
        let player = player.clone();
        use_effect_with(Rc::clone(&view), move |_| player.redraw());
    }
    let Some((action, servers)) = &*view else {
        return Html::default();
    };
    let is_one = action.is_some() && servers.len() == 1;
    let button = |&id: &ServerId| {
        let action = action.clone().map(|action| action.aimed_at(id));
        let label = action
            .as_ref()
            .map_or_else(|| words::player().bet_on.with([&id]), verb_of);
        let part = if action.is_some() { "invited" } else { "bet" };
        let player = player.clone();
        let onclick = Callback::from(move |_: MouseEvent| match &action {
            Some(action) => {
                player.act(action.clone());
                player.play();
            }
            None => player.set_bet(id),
        });
        if *in_a_row {
            return html! { <button type="button" key={id.0} class="pill is-line" title={label} {onclick}>{ "S" }{ id.0 }</button> };
        }
        let class = classes!("on", "pill", (!is_one).then_some("is-line"));
        html! { <button type="button" key={id.0} {class} data-at={id.0.to_string()} data-part={part} {onclick}>{ label }</button> }
    };
    let buttons: Html = servers.iter().map(button).collect();
    match in_a_row {
        true if is_one || servers.is_empty() => Html::default(),
        true => html! { <span class="in-a-row">{ buttons }</span> },
        false => buttons,
    }
}
