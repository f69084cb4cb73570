//! An *experiment*: the actions with which the user interrupts a chapter, a presented lesson or a
//! rule's example.

use raftworks_view::app::state::AppState;
use yew::prelude::*;

use super::learn;
use crate::components::presents_lesson;
use crate::player::{Playback, Player};

/// Returns whether a chapter or a presented lesson is paused for an experiment at the playhead.
pub(crate) fn is_experimenting(player: &Player, state: &AppState) -> bool {
    if presents_lesson(player, state) {
        return player.read(Playback::is_improvising);
    }
    learn::shows_chapter(player) && player.read(Playback::is_taken_over)
}

/// Renders the `text` that says what is paused, and the `button` that resumes it.
pub(super) fn paused_notice(text: &'static str, button: Option<Html>) -> Html {
    html! {
        <p class="more prompt" data-part="experiment" data-announce={text}>
            { text }
            if let Some(button) = button {
                { " " }{ button }
            }
        </p>
    }
}
