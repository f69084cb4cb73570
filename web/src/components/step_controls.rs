//! The Back, Replay and Next buttons beside the caption of a narrated scenario.

use raftworks_view::app::commands::{PlaybackCommand, UiCommand};
use raftworks_view::app::state::Tab;
use raftworks_view::t;
use yew::prelude::*;

use super::bets_and_invitations::{is_bet_open, pending_invitation};
use super::icons::{Icon, icon};
use super::{UiContext, use_player};
use crate::platform;
use crate::player::{Playback, Player, StepPosition};

/// Moves the focus to Next. Call this when the user presses a button that is about to disappear.
pub fn focus_next_button() {
    let next =
        platform::document().and_then(|document| document.query_selector(".step-next").ok()?);
    if let Some(next) = next {
        platform::focus(&next);
    }
}

/// Properties of [`StepControls`].
#[derive(Properties, PartialEq)]
pub struct StepControlsProps {
    /// Shared UI context.
    pub ui: UiContext,
    /// Whether the user sets the pace. If not, there is only a button for going on after a prompt.
    pub is_self_paced: bool,
    /// Whether Back and Next lead on to the neighboring chapters.
    pub is_chapter: bool,
}

/// The state of the buttons.
#[derive(PartialEq)]
struct StepView {
    position: StepPosition,
    /// The label of Next after the last step, or `None` if the run is already playing on.
    last_label: Option<&'static str>,
    /// Whether the user is asked for something, which then has more emphasis than Next.
    has_prompt: bool,
    is_paused_at_question: bool,
}

fn step_view(player: &Player) -> Option<StepView> {
    let position = player.read(Playback::step_position);
    player.with(|run, playhead| {
        let world = run.world();
        let is_narrated = world.caption().is_some() || world.has_script();
        let is_waiting = !playhead.playing && !player.read(Playback::is_within_step);
        let is_invited = || {
            player.read(|playback| playback.prompts.is_interactive)
                && (is_bet_open(player, world) || pending_invitation(player, world).is_some())
        };
        let has_question = world
            .caption()
            .is_some_and(|caption| caption.question.is_some());
        let has_steps = position.number > 0 || position.has_next;
        (player.tab() == Tab::Learn || (is_narrated && has_steps)).then(|| StepView {
            position,
            last_label: match playhead.playing {
                true => None,
                false if player.read(Playback::has_ended) => Some(t!("player-start-over")),
                false => Some(t!("player-play-on")),
            },
            has_prompt: is_waiting && (player.read(Playback::awaits_answer) || is_invited()),
            is_paused_at_question: is_waiting && has_question,
        })
    })
}

/// The buttons and the position among the steps. Renders nothing if the run has no narration.
#[component]
pub fn StepControls(props: &StepControlsProps) -> Html {
    let (ui, player) = (&props.ui, &props.ui.player);
    let view = use_player(player, |player, _, _| step_view(player));
    let Some(view) = &*view else {
        return Html::default();
    };
    let position = view.position;
    let next_class = classes!("step-next", "pill", view.has_prompt.then_some("is-line"));
    if !props.is_self_paced {
        let player = player.clone();
        let onclick = move |_: MouseEvent| player.update(Playback::skip_prompt);
        return html! {
            if view.has_prompt || view.is_paused_at_question {
                <div class="step-controls">
                    <button type="button" class={next_class} data-command="next-step" {onclick}>
                        { t!("player-next") }
                    </button>
                </div>
            }
        };
    }
    let continues = position.has_next || props.is_chapter || view.has_prompt;
    let next_label = continues.then(|| t!("player-next")).or(view.last_label);
    let click = |command| ui.run_on_click(UiCommand::Playback(command));
    // `aria-disabled` keeps the focus on a button that has just become unavailable.
    let disabled = |is_enabled: bool| (!is_enabled).then_some("true");
    html! {
        <div class="step-controls" role="group" aria-label={t!("player-steps")} onkeydown={arrow_keys(ui)}>
            <button
                type="button"
                data-command="previous-step"
                title={t!("player-back")}
                aria-label={t!("player-back")}
                aria-disabled={disabled(position.has_previous || props.is_chapter)}
                onclick={click(PlaybackCommand::PreviousStep)}
            >
                { icon(Icon::Back) }
                <span>{ t!("player-back") }</span>
            </button>
            <button
                type="button"
                data-command="replay-step"
                title={t!("player-replay-title")}
                aria-label={t!("player-replay")}
                aria-disabled={disabled(position.can_replay)}
                onclick={click(PlaybackCommand::ReplayStep)}
            >
                { icon(Icon::Replay) }
                <span>{ t!("player-replay") }</span>
            </button>
            <p data-part="step">{ position_label(position) }</p>
            <button
                type="button"
                class={next_class}
                data-command="next-step"
                data-keeps-focus=""
                aria-disabled={disabled(next_label.is_some())}
                onclick={click(PlaybackCommand::NextStep)}
            >
                { next_label.unwrap_or(t!("player-play-on")) }
            </button>
        </div>
    }
}

fn position_label(position: StepPosition) -> String {
    match (position.number, position.count) {
        (0, _) => String::new(),
        (step, Some(steps)) => t!("player-step-of", step, steps),
        (step, None) => t!("player-step", step),
    }
}

/// Returns a handler that makes the arrow keys press Back and Next while a button has the focus.
/// Elsewhere in Explore they step by event, and an embed has no global shortcuts.
fn arrow_keys(ui: &UiContext) -> Callback<KeyboardEvent> {
    let run = ui.run.clone();
    Callback::from(move |event: KeyboardEvent| {
        let command = match event.key().as_str() {
            _ if event.shift_key() || event.alt_key() || event.ctrl_key() || event.meta_key() => {
                return;
            }
            "ArrowLeft" => PlaybackCommand::PreviousStep,
            "ArrowRight" => PlaybackCommand::NextStep,
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        run.emit(UiCommand::Playback(command));
    })
}
