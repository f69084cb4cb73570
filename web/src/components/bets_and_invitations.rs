//! Renders the interactive prompts of a narrated scenario. A *bet* asks the user to predict an
//! outcome by picking a server, and an *invitation* asks them to perform the scenario's next action
//! themselves.

use raftworks_scenario::{Invitation, ScenarioWorld};
use raftworks_sim::{Action, ServerId};
use raftworks_view::describe::invitation_label;
use raftworks_view::explain::answer_feedback;
use raftworks_view::server_names::{self, server_name};
use raftworks_view::t;
use raftworks_view::timeline::join_sentences;
use yew::prelude::*;

use super::step_controls::focus_next_button;
use super::{UiContext, use_player};
use crate::player::{Playback, Player};

/// Returns the pending invitation, unless the caption has a question that must be answered first.
pub fn pending_invitation(player: &Player, world: &ScenarioWorld) -> Option<Invitation> {
    if player.read(Playback::is_within_step) {
        return None;
    }
    if let Some(caption) = world.caption()
        && let Some(question) = &caption.question
        && player.read(|playback| playback.prompts.answer(question).is_none())
    {
        return None;
    }
    world.invitation()
}

/// Returns whether the current caption asks for a bet that has not been placed.
pub fn is_bet_open(player: &Player, world: &ScenarioWorld) -> bool {
    let Some(caption) = world.caption() else {
        return false;
    };
    let is_placed = player.read(|playback| playback.prompts.bet(caption.number).is_some());
    caption.bet.is_some() && !is_placed && !player.read(Playback::is_within_step)
}

/// The result of the user's bet, shown with the caption that decides it.
#[component]
pub fn BetOutcome(UiContext { player, state, .. }: &UiContext) -> Html {
    let outcome = use_player(player, |player, run, _| {
        let replayed = player.read(Playback::replayed_run);
        let run = replayed.as_deref().unwrap_or(run);
        let caption = run.world().caption()?;
        let previous = caption.number.checked_sub(1)?;
        let bet = player.read(|playback| playback.prompts.bet(previous));
        Some((bet, answer_feedback::bet_outcome(run.world(), bet)?))
    });
    // A remote cannot place a bet, but the audience has made up its mind.
    let shown = (*outcome)
        .as_ref()
        .filter(|(bet, _)| bet.is_some() || state.is_presenting);
    html! {
        if let Some((_, outcome)) = shown {
            <p class="more bet-outcome" data-part="outcome" data-announce={outcome.clone()}>{ outcome }</p>
        }
    }
}

/// The text and buttons below a caption that asks the user to bet or to perform an action.
#[component]
pub fn Prompt(UiContext { player, .. }: &UiContext) -> Html {
    let view = use_player(player, |player, run, _| offer(player, run.world()));
    let Some(shown @ Offer { kind, servers }) = &*view else {
        return Html::default();
    };

    let buttons = match (kind, &servers[..]) {
        (OfferKind::Invitation(action), [] | [_]) => {
            let server = servers.first().copied();
            html! {
                <button type="button" class="pill" data-part="invited" onclick={on_choice(player, shown, server)}>
                    { invitation_label(action, server) }
                </button>
            }
        }
        (OfferKind::Invitation(_) | OfferKind::Bet, _) => html! {
            <span class="inline-choices">
                { for servers.iter().map(|&server| server_button(player, shown, server)) }
            </span>
        },
    };
    let prompt = match kind {
        OfferKind::Invitation(_) => t!("player-your-turn"),
        OfferKind::Bet => t!("player-place-your-bet"),
    };
    let spoken = join_sentences(&[prompt, &spoken_buttons(kind, servers)]);

    html! {
        <div class="your-turn" data-announce={spoken}>
            <p class="more prompt">{ prompt }</p>
            { buttons }
        </div>
    }
}

/// Names the buttons of a prompt for a screen reader.
fn spoken_buttons(kind: &OfferKind, servers: &[ServerId]) -> String {
    let label = |&server: &ServerId| match kind {
        OfferKind::Invitation(action) => invitation_label(action, Some(server)),
        OfferKind::Bet => server_name(server),
    };
    match (kind, servers) {
        (OfferKind::Invitation(action), []) => invitation_label(action, None),
        (_, [server]) => label(server),
        _ => answer_feedback::spoken_choices(&servers.iter().map(label).collect::<Vec<_>>()),
    }
}

/// Returns a click handler that takes up the offer that is `shown`. Its button outlasts the offer by
/// a frame or more, so a second press must neither repeat the action nor answer the next offer.
fn on_choice(player: &Player, shown: &Offer, server: Option<ServerId>) -> Callback<MouseEvent> {
    let player = player.clone();
    let shown = shown.clone();
    Callback::from(move |_| {
        let current = player.with(|run, _| offer(&player, run.world()));
        if current.as_ref() != Some(&shown) {
            return;
        }

        if let Some(server) = server {
            choose_server(&player, server);
        } else if let OfferKind::Invitation(action) = &shown.kind {
            accept(&player, action.clone());
        }
    })
}

/// Performs an invited action and resumes playback. One that is going to be refused is left to the
/// scenario, which then continues.
fn accept(player: &Player, action: Action) {
    if player.with(|run, _| run.world().fulfills_invitation(&action)) {
        player.act(action);
        player.play();
    } else {
        player.update(Playback::skip_prompt);
    }
    focus_next_button();
}

/// Bets on `server`, or performs the invited action on it. Returns `false` if it is not on offer.
pub fn choose_server(player: &Player, server: ServerId) -> bool {
    let Some(offer) = player.with(|run, _| offer(player, run.world())) else {
        return false;
    };
    if !offer.servers.contains(&server) {
        return false;
    }

    match offer.kind {
        OfferKind::Invitation(action) => accept(player, action.with_target(server)),
        OfferKind::Bet => {
            player.update(|playback| playback.set_bet(server));
            focus_next_button();
        }
    }
    true
}

/// A bet or an invitation that is open to the user.
#[derive(Clone, PartialEq)]
struct Offer {
    kind: OfferKind,
    /// The servers to choose from. Empty if the invited action has no target.
    servers: Vec<ServerId>,
}

#[derive(Clone, PartialEq)]
enum OfferKind {
    Bet,
    Invitation(Action),
}

fn offer(player: &Player, world: &ScenarioWorld) -> Option<Offer> {
    if is_bet_open(player, world) {
        return Some(Offer {
            kind: OfferKind::Bet,
            servers: world.caption()?.bet_choices.clone(),
        });
    }

    let invitation = pending_invitation(player, world)?;
    Some(Offer {
        kind: OfferKind::Invitation(invitation.action),
        servers: invitation.servers,
    })
}

/// Renders the button that bets on `server`, or that performs the invited action on it.
fn server_button(player: &Player, shown: &Offer, server: ServerId) -> Html {
    let (part, label) = match &shown.kind {
        OfferKind::Invitation(action) => ("invited", invitation_label(action, Some(server))),
        OfferKind::Bet => ("bet", t!("player-bet-on", server)),
    };
    let names = server_names::current();
    let onclick = on_choice(player, shown, Some(server));

    html! {
        <button
            type="button"
            key={server.0}
            class={classes!("pill", "is-line", names.get(server).map(|_| "is-named"))}
            translate="no"
            data-part={part}
            data-server={server.to_string()}
            title={label.clone()}
            aria-label={label}
            {onclick}
        >
            { names.name(server) }
        </button>
    }
}
