//! Renders the interactive prompts of a narrated scenario. A *bet* asks the user to predict an
//! outcome by picking a server, and an *invitation* asks them to perform the scenario's next action
//! themselves.

use std::rc::Rc;

use raftworks_scenario::{Invitation, ScenarioWorld};
use raftworks_sim::{Action, ServerId};
use raftworks_view::cluster::CaptionTopic;
use raftworks_view::describe::action_label;
use raftworks_view::explain::answer_feedback;
use raftworks_view::t;
use yew::prelude::*;

use super::step_controls::focus_next_button;
use super::use_view_model;
use crate::player::{Player, UpdateRate};

/// Returns the topic of the current caption, and the servers that the user is invited to act on.
pub fn topic_and_invited_servers(world: &ScenarioWorld) -> (Option<CaptionTopic>, Vec<ServerId>) {
    let topic = world.caption().and_then(|caption| caption.about);
    let invited = world.invitation().map(|invitation| invitation.servers);
    (topic, invited.unwrap_or_default())
}

/// Returns the pending invitation, unless the caption has a question that must be answered first.
pub fn pending_invitation(player: &Player, world: &ScenarioWorld) -> Option<Invitation> {
    let question = world
        .caption()
        .and_then(|caption| caption.question.as_ref());
    let is_answered = question.is_none_or(|question| player.answer(question).is_some());
    world
        .invitation()
        .filter(|_| is_answered && !player.is_within_step())
}

/// Returns whether the current caption asks for a bet that has not been placed.
pub fn is_bet_open(player: &Player, world: &ScenarioWorld) -> bool {
    let caption = world.caption().filter(|_| !player.is_within_step());
    caption.is_some_and(|caption| caption.bet.is_some() && player.bet(caption.number).is_none())
}

/// Properties of [`BetOutcome`].
#[derive(Properties, PartialEq)]
pub struct BetOutcomeProps {
    /// Shared player handle.
    pub player: Player,
}

/// The result of the user's bet, shown with the caption that decides it.
#[component]
pub fn BetOutcome(BetOutcomeProps { player }: &BetOutcomeProps) -> Html {
    let outcome = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, run, _| {
            let replayed = player.replayed_run();
            let run = replayed.as_deref().unwrap_or(run);
            let caption = run
                .world()
                .caption()
                .filter(|_| !player.is_between_steps())?;
            let bet = player.bet(caption.number.checked_sub(1)?)?;
            answer_feedback::bet_outcome(run.world(), bet)
        },
    );
    html! {
        if let Some(outcome) = &*outcome {
            <p class="more prompt" data-part="outcome">{ outcome }</p>
        }
    }
}

/// Properties of [`Prompt`].
#[derive(Properties, PartialEq)]
pub struct PromptProps {
    /// Shared player handle.
    pub player: Player,
}

/// The text and buttons below a caption that asks the user to bet or to perform an action.
#[component]
pub fn Prompt(props: &PromptProps) -> Html {
    let player = &props.player;
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, run, _| {
            let world = run.world();
            (
                is_bet_open(player, world),
                pending_invitation(player, world),
            )
        },
    );
    let (can_bet, invitation) = &*view;
    if !can_bet && invitation.is_none() {
        return Html::default();
    }
    let invitation = invitation.as_ref().filter(|_| !can_bet);
    let button = invitation.and_then(|Invitation { action, servers }| match servers[..] {
        [] => Some(action_button(player, action.clone(), action_label(action))),
        [server] => {
            let action = action.clone().with_target(server);
            let label = t!(
                "player-action-on-server",
                server,
                action = action_label(&action)
            );
            Some(action_button(player, action, label))
        }
        _ => None,
    });
    html! {
        <div class="your-turn">
            <p class="more prompt">{ if *can_bet { t!("player-place-your-bet") } else { t!("player-your-turn") } }</p>
            { button }
            <InvitationButtons player={player.clone()} in_a_row=true />
        </div>
    }
}

/// Renders a button that performs the action and resumes playback.
fn action_button(player: &Player, action: Action, label: String) -> Html {
    let player = player.clone();
    let onclick = Callback::from(move |_: MouseEvent| accept(&player, action.clone()));
    html! { <button type="button" class="pill" data-part="invited" {onclick}>{ label }</button> }
}

/// Performs an invited action and resumes playback.
fn accept(player: &Player, action: Action) {
    player.act(action);
    player.play();
    focus_next_button();
}

/// Bets on `server`, or performs the invited action on it. Returns `false` if it is not on offer.
pub fn choose_server(player: &Player, server: ServerId) -> bool {
    let offer = player.with(|run, _| offer(player, run.world()));
    let Some((action, _)) = offer.filter(|(_, servers)| servers.contains(&server)) else {
        return false;
    };
    if let Some(action) = action {
        accept(player, action.with_target(server));
    } else {
        player.set_bet(server);
        focus_next_button();
    }
    true
}

/// Returns the invited action, or `None` for a bet, and the servers that the user can choose from.
fn offer(player: &Player, world: &ScenarioWorld) -> Option<(Option<Action>, Vec<ServerId>)> {
    if is_bet_open(player, world) {
        return Some((None, world.caption()?.bet_choices.clone()));
    }
    pending_invitation(player, world)
        .map(|invitation| (Some(invitation.action), invitation.servers))
}

/// Properties of [`InvitationButtons`].
#[derive(Properties, PartialEq)]
pub struct InvitationButtonsProps {
    /// Shared player handle.
    pub player: Player,
    /// Whether to show the buttons in a row instead of next to their servers. Phones have no room
    /// for several in the cluster view.
    #[prop_or_default]
    pub in_a_row: bool,
}

/// One button for each server that the user can bet on or is invited to act on. If there is no
/// choice, [`Prompt`] has the only button.
#[component]
pub fn InvitationButtons(
    InvitationButtonsProps { player, in_a_row }: &InvitationButtonsProps,
) -> Html {
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, run, _| offer(player, run.world()),
    );
    {
        // Redraw, so that the cluster view positions the new buttons.
        let player = player.clone();
        use_effect_with(Rc::clone(&view), move |_| player.redraw_now());
    }
    let Some((action, servers)) = &*view else {
        return Html::default();
    };
    if action.is_some() && servers.len() < 2 {
        return Html::default();
    }
    let button = |&id: &ServerId| {
        let action = action.clone().map(|action| action.with_target(id));
        let label = action
            .as_ref()
            .map_or_else(|| t!("player-bet-on", server = id), action_label);
        let part = if action.is_some() { "invited" } else { "bet" };
        let player = player.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            choose_server(&player, id);
        });
        if *in_a_row {
            return html! {
                <button type="button" key={id.0} class="pill is-line" title={label} {onclick}>
                    { "S" }
                    { id.0 }
                </button>
            };
        }
        html! {
            <button
                type="button"
                key={id.0}
                class="on pill is-line"
                data-at={id.0.to_string()}
                data-part={part}
                {onclick}
            >
                { label }
            </button>
        }
    };
    let buttons: Html = servers.iter().map(button).collect();
    if *in_a_row {
        return html! { <span class="inline-choices">{ buttons }</span> };
    }
    buttons
}
