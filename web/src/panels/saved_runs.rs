//! The latest saved runs in the title's menu, and the offer to continue the last one.

use std::ops::Range;
use std::rc::Rc;

use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::header::title_or_default;
use raftworks_view::app::saved_runs::{self, Age};
use raftworks_view::app::state::{Dialog, UiChange};
use raftworks_view::t;
use yew::prelude::*;

use crate::components::icons::{Icon, icon};
use crate::components::menu::{group, on_choice};
use crate::components::{UiContext, text_button, use_player};
use crate::platform::{self, label_id};
use crate::player::{Header, Playback, Player, RunList};

/// Number of runs in the title's menu.
const MENU_RUNS: usize = 5;
/// Interval at which the ages in a list are brought up to date.
const AGE_INTERVAL_MS: u32 = 60_000;

/// The saved runs, as a list shows them.
#[derive(PartialEq)]
pub(crate) struct ListedRuns {
    pub(crate) runs: RunList,
    /// The key of the run that Explore shows.
    pub(crate) open_key: Option<u64>,
    /// The keys of the runs that wait for room.
    pub(crate) unsaved: Vec<u64>,
}

impl ListedRuns {
    /// Returns the runs in `range` with their details, which differ among the runs of one name.
    pub(crate) fn rows(&self, range: Range<usize>) -> impl Iterator<Item = (&Header, String)> {
        let now_ms = platform::date_ms();
        let runs = self.runs.iter().enumerate();
        runs.take(range.end)
            .skip(range.start)
            .map(move |(index, run)| {
                let details = details(run, now_ms).unwrap_or_default();
                let above = self.runs[..index].iter();
                match above.filter(|other| is_twin(run, other, now_ms)).count() {
                    0 => (&**run, details),
                    twins => (&**run, t!("runs-twin", details, number = twins + 1)),
                }
            })
    }
}

/// Returns whether two runs have the same name and details.
fn is_twin(a: &Header, b: &Header, now_ms: u64) -> bool {
    (age(a, now_ms), a.winning_moves) == (age(b, now_ms), b.winning_moves)
        && a.summary == b.summary
        && title(a) == title(b)
}

/// Returns the saved runs, and renders the component again as they change or age.
#[hook]
pub(crate) fn use_listed_runs(player: &Player) -> Rc<ListedRuns> {
    let listed = use_player(player, |player, _, _| {
        let unsaved = player.unsaved_runs();
        ListedRuns {
            runs: player.saved_runs(),
            open_key: player.open_run_key(),
            unsaved: unsaved.iter().map(|alert| alert.run.header.key).collect(),
        }
    });
    use_effect_with(player.clone(), Player::refresh_saved_runs);

    let update = use_force_update();
    use_effect(move || {
        let timer = platform::Timeout::new(AGE_INTERVAL_MS, move || update.force_update());
        move || drop(timer)
    });
    listed
}

/// The most recently changed runs, and the item that opens them all.
#[component]
pub(crate) fn SavedRunList(ui: &UiContext) -> Html {
    let listed = use_listed_runs(&ui.player);
    let count = listed.runs.len() + listed.unsaved.len();
    if count == 0 {
        return html! { <div hidden=true /> };
    }

    let rows = listed
        .rows(0..MENU_RUNS)
        .map(|(run, details)| row(&ui.player, run, &details, Some(run.key) == listed.open_key));
    let show_all = on_choice(show_all_runs(ui));
    let items = html! {
        <>
            <>{ for rows }</>
            { text_button("", "all-runs", &t!("runs-all", count), show_all) }
        </>
    };
    group("saved-runs", t!("runs-title"), items)
}

/// Returns the callback that opens the dialog with all runs.
pub(super) fn show_all_runs(ui: &UiContext) -> Callback<()> {
    ui.run
        .reform(|()| UiCommand::Ui(UiChange::OpenDialog(Dialog::SavedRuns)))
}

fn row(player: &Player, run: &Header, details: &str, is_open: bool) -> Html {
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
                <small>{ details }</small>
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

/// Properties of [`LatestRun`].
#[derive(Properties, PartialEq)]
pub(crate) struct LatestRunProps {
    pub(crate) player: Player,
}

/// One line that leads from a fresh cluster to the user's latest run.
#[component]
pub(crate) fn LatestRun(LatestRunProps { player }: &LatestRunProps) -> Html {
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

/// Returns the run's name in the list.
pub(crate) fn title(run: &Header) -> &str {
    if !run.name.is_empty() {
        return &run.name;
    }
    if run.changed_ms == 0 && run.title.is_empty() {
        return t!("runs-unreadable");
    }
    title_or_default(&run.title)
}

/// Returns the run's age and its summary, if its header has them.
pub(crate) fn details(run: &Header, now_ms: u64) -> Option<String> {
    age(run, now_ms).map(|age| saved_runs::details(age, run.winning_moves, &run.summary))
}

fn age(run: &Header, now_ms: u64) -> Option<Age> {
    (run.changed_ms > 0).then(|| Age::new(now_ms.saturating_sub(run.changed_ms)))
}
