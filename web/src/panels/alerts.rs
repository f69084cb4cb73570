//! The floating notices that name a run or a branch which is about to be lost, and offer to keep it.

use raftworks_view::app::branches::list::removal_notice;
use raftworks_view::t;
use yew::prelude::*;

use super::saved_runs::{details, title};
use crate::components::icons::{Icon, icon};
use crate::components::{text_button, use_player};
use crate::player::{Alert, Loss, MAX_MEGABYTES, MAX_RUNS, Player, SavedRun};

/// Properties of [`Alerts`].
#[derive(Properties, PartialEq)]
pub(crate) struct AlertsProps {
    pub(crate) player: Player,
    /// Downloads a run as a file.
    pub(crate) save_file: Callback<SavedRun>,
}

/// The most recent notice about a run, and that about a branch. Each stays until it is answered.
#[component]
pub(crate) fn Alerts(AlertsProps { player, save_file }: &AlertsProps) -> Html {
    let state = use_player(player, |player, _, _| {
        let branch = player.read(|playback| removal_notice(&playback.work.tree));
        (player.alert(), branch)
    });
    let (run, branch) = &*state;

    html! {
        <div class="status-bar alerts">
            { run.as_ref().map(|alert| run_notice(player, alert, save_file)) }
            { branch.as_ref().map(|text| branch_notice(player, text)) }
        </div>
    }
}

fn run_notice(player: &Player, alert: &Alert, save_file: &Callback<SavedRun>) -> Html {
    let run = match details(&alert.run) {
        Some(details) => t!("runs-named", title = title(&alert.run), details),
        None => title(&alert.run).to_owned(),
    };
    let text = match alert.loss {
        Loss::Deleted => t!("runs-deleted", run),
        Loss::Evicted => t!(
            "runs-evicted",
            run,
            limit = MAX_RUNS,
            megabytes = MAX_MEGABYTES
        ),
        Loss::Yielded => t!("runs-yielded", run),
        Loss::NotSaved => t!("runs-not-saved", run),
        Loss::Damaged => t!("runs-damaged", run),
    };

    // The file reads the alert again, because a run that cannot be saved keeps changing.
    let save = {
        let (player, save_file) = (player.clone(), save_file.clone());
        Callback::from(move |_| {
            player.save();
            if let Some(alert) = player.alert() {
                save_file.emit(alert.run);
            }
        })
    };
    let buttons = html! {
        <>
            if matches!(alert.loss, Loss::Deleted | Loss::Evicted) {
                { text_button("", "keep-run", t!("runs-keep"), on_click(player, Player::keep_alerted_run)) }
            }
            if alert.loss != Loss::Deleted {
                { text_button("", "save-run", t!("runs-save-file"), save) }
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
