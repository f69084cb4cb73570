//! The floating notices that name a run or a branch which is not saved, and offer to keep it.

use raftworks_view::app::branches::list::removal_notice;
use raftworks_view::app::state::Dialog;
use raftworks_view::t;
use yew::prelude::*;

use super::saved_runs::{details, show_all_runs, title};
use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, text_button, use_player};
use crate::player::{Alert, Loss, MAX_MEGABYTES, NoRoom, Player, SavedRun};

/// Properties of [`Alerts`].
#[derive(Properties, PartialEq)]
pub(crate) struct AlertsProps {
    pub(crate) ui: UiContext,
    /// Downloads a run as a file.
    pub(crate) save_file: Callback<SavedRun>,
}

/// The most recent notice about a run, and that about a branch. Each stays until it is answered.
#[component]
pub(crate) fn Alerts(AlertsProps { ui, save_file }: &AlertsProps) -> Html {
    let player = &ui.player;
    let state = use_player(player, |player, _, _| {
        let branch = player.read(|playback| removal_notice(&playback.work.tree));
        (player.alert(), branch)
    });
    let (run, branch) = &*state;

    html! {
        <div class="status-bar alerts">
            { run.as_ref().map(|alert| run_notice(ui, alert, save_file)) }
            { branch.as_ref().map(|text| branch_notice(player, text)) }
        </div>
    }
}

/// Returns a click handler that passes the run of the alert with this `key` to `save_file`. It reads
/// the alert again, because a run that cannot be saved keeps changing.
pub(crate) fn file_of_alert(
    player: &Player,
    key: u64,
    save_file: Callback<SavedRun>,
) -> Callback<MouseEvent> {
    let player = player.clone();
    Callback::from(move |_| {
        if let Some(run) = player.alerted_run(key) {
            save_file.emit(run);
        }
    })
}

fn run_notice(ui: &UiContext, alert: &Alert, save_file: &Callback<SavedRun>) -> Html {
    let player = &ui.player;
    let header = &alert.run.header;
    let run = match details(header, crate::platform::date_ms()) {
        Some(details) => t!("runs-named", title = title(header), details),
        None => title(header).to_owned(),
    };
    // The details of an unsaved run change with each action, which would have the notice read again.
    let name = t!("runs-quoted", text = title(header));
    let text = match alert.loss {
        Loss::Deleted => t!("runs-deleted", run),
        Loss::Removed => t!("runs-removed", run),
        Loss::NotSaved(NoRoom::Limit) => {
            t!("runs-over-limit", run = name, megabytes = MAX_MEGABYTES)
        }
        Loss::NotSaved(NoRoom::Browser) => t!("runs-no-storage", run = name),
        Loss::Damaged => t!("runs-damaged", run),
    };

    let save = file_of_alert(player, header.key, save_file.clone());
    let shows_list = ui.state.dialog == Some(Dialog::SavedRuns);
    let buttons = html! {
        <>
            if matches!(alert.loss, Loss::Deleted | Loss::Removed) {
                { text_button("", "keep-run", t!("runs-keep"), on_click(player, Player::keep_alerted_run)) }
            } else {
                { text_button("", "save-run", t!("runs-save-file"), save) }
            }
            if matches!(alert.loss, Loss::NotSaved(_)) && !shows_list {
                { text_button("", "show-runs", t!("runs-show"), show_all_runs(ui).reform(drop)) }
            }
        </>
    };
    notice(
        "run-alert",
        &text,
        buttons,
        on_click(player, Player::dismiss_alert),
    )
}

fn branch_notice(player: &Player, text: &str) -> Html {
    let keep = on_click(player, |player| {
        player.update(|playback| playback.work.tree.take_back());
    });
    let dismiss = on_click(player, |player| {
        player.update(|playback| playback.work.tree.forget_removed());
    });
    let button = text_button("", "keep-branch", t!("runs-keep"), keep);
    notice("branch-alert", text, button, dismiss)
}

fn notice(part: &'static str, text: &str, buttons: Html, dismiss: Callback<MouseEvent>) -> Html {
    html! {
        <p data-part={part} data-announce={text.to_owned()}>
            <span>{ text }</span>
            <span>
                { buttons }
                <button type="button" data-action="dismiss" aria-label={t!("page-close")} onclick={dismiss}>
                    { icon(Icon::Cross) }
                </button>
            </span>
        </p>
    }
}

fn on_click(player: &Player, act: fn(&Player)) -> Callback<MouseEvent> {
    let player = player.clone();
    Callback::from(move |_| act(&player))
}
