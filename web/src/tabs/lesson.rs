//! The text of the user's own lesson in presentation mode, which behaves like a chapter's.

use raftworks_view::app::state::Tab;
use raftworks_view::t;
use yew::prelude::*;

use super::experiment::paused_notice;
use crate::components::bets_and_invitations::{BetOutcome, Prompt};
use crate::components::caption::CaptionPane;
use crate::components::{UiContext, text_button, use_player};
use crate::player::{Playback, Player};

/// Properties of [`Lesson`].
#[derive(Properties, PartialEq)]
pub(crate) struct LessonProps {
    pub(crate) ui: UiContext,
    /// Content that replaces the caption, such as a counterexample.
    pub(crate) replacement: Option<Html>,
}

/// The caption with its prompts. Playback waits for those as long as this is mounted.
#[component]
pub(crate) fn Lesson(LessonProps { ui, replacement }: &LessonProps) -> Html {
    // Opening a run in Explore turns the prompts off again.
    let is_interactive = use_player(&ui.player, |player, _, _| {
        player.read(|playback| playback.prompts.is_interactive)
    });
    use_effect_with((ui.player.clone(), *is_interactive), |(player, _)| {
        set_interactive(player, true);
        let player = player.clone();
        move || set_interactive(&player, false)
    });

    let is_paused = use_player(&ui.player, |player, _, _| {
        player.read(Playback::is_improvising)
    });

    let outcome = html! { <BetOutcome ..ui.clone() /> };
    html! {
        <CaptionPane ui={ui.clone()} replacement={replacement.clone()} after={outcome}>
            <Prompt ..ui.clone() />
            if *is_paused {
                { paused_notice(t!("player-lesson-paused"), Some(resume_button(ui))) }
            }
        </CaptionPane>
    }
}

fn resume_button(ui: &UiContext) -> Html {
    let resume = ui.update_on_click(Playback::resume_lesson);
    text_button("plain", "resume-lesson", t!("player-lesson-resume"), resume)
}

fn set_interactive(player: &Player, is_interactive: bool) {
    if player.tab() == Tab::Explore {
        player.update(|playback| playback.prompts.is_interactive = is_interactive);
    }
}
