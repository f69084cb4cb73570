//! The list of saved runs in the title's menu, and the offer to continue the latest one.

use raftworks_view::app::header::title_or_default;
use raftworks_view::app::saved_runs;
use raftworks_view::t;
use yew::prelude::*;

use crate::components::icons::{Icon, icon};
use crate::components::menu::{group, on_choice};
use crate::components::{text_button, use_player};
use crate::platform::{self, label_id};
use crate::player::{Playback, Player, SavedRun};

/// Interval at which the ages in the list are brought up to date.
const AGE_INTERVAL_MS: u32 = 60_000;

/// Properties of [`SavedRunList`] and [`LatestRun`].
#[derive(Properties, PartialEq)]
pub(crate) struct SavedRunsProps {
    pub(crate) player: Player,
}

/// The saved runs, the most recently changed first.
#[component]
pub(crate) fn SavedRunList(SavedRunsProps { player }: &SavedRunsProps) -> Html {
    let state = use_player(player, |player, _, _| {
        (ListIdentity(player.saved_runs()), player.saved_run_key())
    });
    use_effect_with(player.clone(), Player::refresh_saved_runs);
    let update = use_force_update();
    use_effect(move || {
        let timer = platform::Timeout::new(AGE_INTERVAL_MS, move || update.force_update());
        move || drop(timer)
    });

    let (ListIdentity(runs), open_key) = &*state;
    if runs.is_empty() {
        return html! { <div hidden=true /> };
    }
    let rows = runs
        .iter()
        .map(|run| row(player, run, run.key == *open_key));
    group("saved-runs", t!("runs-title"), rows.collect())
}

/// A list that is compared by its address, because its runs can take a megabyte.
struct ListIdentity(std::rc::Rc<[SavedRun]>);

impl PartialEq for ListIdentity {
    fn eq(&self, other: &ListIdentity) -> bool {
        std::rc::Rc::ptr_eq(&self.0, &other.0)
    }
}

fn row(player: &Player, run: &SavedRun, is_open: bool) -> Html {
    let key = run.key;
    let open = {
        let player = player.clone();
        on_choice(Callback::from(move |()| player.open_saved_run(key)))
    };
    let delete = {
        let player = player.clone();
        Callback::from(move |_: MouseEvent| player.delete_saved_run(key))
    };

    html! {
        <div key={key} class="saved-run" data-part="saved-run">
            <button type="button" aria-current={is_open.then_some("true")} onclick={open}>
                <b>{ title(run) }</b>
                <small>{ details(run) }</small>
            </button>
            if is_open {
                <small>{ t!("runs-open-now") }</small>
            } else {
                <button
                    type="button"
                    data-action="delete-run"
                    aria-labelledby={label_id(&t!("runs-delete", title = title(run)))}
                    onclick={delete}
                >
                    { icon(Icon::Cross) }
                </button>
            }
        </div>
    }
}

/// One line that leads from a fresh cluster to the user's latest run.
#[component]
pub(crate) fn LatestRun(SavedRunsProps { player }: &SavedRunsProps) -> Html {
    let latest = use_player(player, |player, _, _| {
        if !player.read(Playback::is_fresh) {
            return None;
        }
        let runs = player.saved_runs();
        let run = runs.first()?;
        Some((run.key, t!("runs-continue", title = title(run))))
    });

    let button = latest.as_ref().as_ref().map(|(key, label)| {
        let (player, key) = (player.clone(), *key);
        let onclick = Callback::from(move |_| player.open_saved_run(key));
        text_button("plain", "continue-run", label, onclick)
    });
    html! { <div class="latest-run">{ button }</div> }
}

pub(super) fn title(run: &SavedRun) -> &str {
    if run.changed_ms == 0 && run.title.is_empty() {
        return t!("runs-unreadable");
    }
    title_or_default(&run.title)
}

/// Returns the run's age and its last action, if its header has them.
pub(super) fn details(run: &SavedRun) -> Option<String> {
    let age_ms = platform::date_ms().saturating_sub(run.changed_ms);
    (run.changed_ms > 0).then(|| saved_runs::details(age_ms, &run.last_action))
}
