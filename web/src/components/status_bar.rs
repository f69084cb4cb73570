//! Shows a floating progress message while the playground downloads more of its code, or replays a
//! simulation run that was opened from a link.

use raftworks_view::t;
use yew::prelude::*;

use super::{UiContext, use_view_model};
use crate::player::UpdateRate;

/// Shows a floating status message while a module downloads or a link is replayed.
#[component]
pub fn StatusBar(ui: &UiContext) -> Html {
    let player = ui.player.clone();
    let status = use_view_model(
        &ui.player,
        UpdateRate::EveryFrame,
        player.clone(),
        |player, _, _| (player.downloads(), player.replay_progress()),
    );
    let (downloads, progress) = *status;
    let cancel = move |_: MouseEvent| player.cancel_replay();

    html! {
        <div class="status-bar" role="status">
            if downloads.retrying > 0 {
                <p data-part="download-failed">{ t!("page-load-failed") }</p>
            } else if downloads.pending > 0 {
                <p data-part="loading">{ t!("page-loading") }</p>
            }
            if let Some(percent) = progress {
                <p data-part="replaying" aria-live="off">
                    <span>{ t!("page-replaying", percent) }</span>
                    <button type="button" data-command="cancel-replay" onclick={cancel}>{ t!("page-cancel") }</button>
                </p>
            }
        </div>
    }
}
