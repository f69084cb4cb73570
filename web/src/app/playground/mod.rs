//! The layout of the full playground: the header, the current tab and any open dialog.

mod run_layout;
mod saved_runs;

use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{MainView, Tab, UiChange};
use raftworks_view::t;
use run_layout::{LayoutKind, RunLayout};
use saved_runs::{use_saving, use_shows_saved_runs};
use yew::prelude::*;

use super::shortcuts::use_shortcuts;
use super::url_sync::use_url_sync;
use crate::components::file_drop::use_dropped_file;
use crate::components::header::header;
use crate::components::icons::{Icon, icon};
use crate::components::menu::use_menu_dismissal;
use crate::components::{UiContext, use_player, use_view_model};
use crate::platform;
use crate::player::UpdateRate;
use crate::tabs::counterexample::use_failure;
use crate::tabs::lazy::{Failures, Labs, Panels, Sequence, use_dialogs, use_lazy};
use crate::tabs::lazy_build;

/// Layout of the full playground.
#[component]
pub(super) fn Playground(ui: &UiContext) -> Html {
    let UiContext { state, player, .. } = ui;

    use_shortcuts(ui);
    use_menu_dismissal();
    use_follow_player_tab(ui);
    use_follow_run(ui);
    let dropped = use_dropped_file();
    use_url_sync(ui);

    // A caption that is added or undone changes the layout of a presentation too.
    let (kind, _) = *use_view_model(
        player,
        UpdateRate::EveryFrame,
        player.clone(),
        |player, run, _| (LayoutKind::of(player, run), player.has_own_captions()),
    );
    let is_challenge = kind == LayoutKind::Challenge;
    let is_recording = player.shows_recording();

    let failures = use_failures_module(ui, is_recording, is_challenge);
    let failure = use_failure(ui, failures.map(|failures| failures.analyzer));
    let labs = use_lazy::<Labs>(ui, state.tab.belongs_to(Tab::Labs));
    let dialogs = use_dialogs(ui, state.dialog.is_some() || dropped.is_some());

    let shows_panels = (state.tab == Tab::Explore || state.panel.is_some()) && !is_challenge;
    let sequence = use_lazy::<Sequence>(ui, state.main_view == MainView::Sequence);
    let shows_saved_runs = use_shows_saved_runs(ui);
    let panels = use_lazy::<Panels>(ui, shows_panels || shows_saved_runs);
    use_saving(ui, panels);
    let ui = &UiContext {
        saved_runs: panels.map_or_else(Html::default, |panels| (panels.saved_runs)(ui)),
        ..ui.clone()
    };

    let is_introduction =
        kind == LayoutKind::Introduction && state.tab == Tab::Learn && !shows_panels;
    let class = classes!(
        "player",
        if is_recording {
            "recording"
        } else if ui.presents_lesson() {
            Tab::Learn.key()
        } else {
            state.tab.key()
        },
        is_challenge.then_some("challenge"),
        (kind == LayoutKind::WithoutTerms).then_some("hides-timeline"),
        ui.shows_slides().then_some("presenting"),
    );
    // State classes that the styles of several components depend on.
    let page_class = classes!(
        "page",
        state.is_presenting.then_some("is-presenting"),
        ui.shows_slides().then_some("shows-slides"),
        is_introduction.then_some("is-introduction"),
        failure.displayed(state.tab).map(|_| "is-broken"),
    );

    let layout = RunLayout {
        ui,
        kind,
        is_introduction,
        panels,
        sequence,
        failures,
        failure,
    };
    html! {
        <div class={page_class}>
            if !state.is_presenting {
                { header(ui) }
            }
            <div class="viewport">
                if state.tab == Tab::Build {
                    <main {class}>{ lazy_build::render(ui) }</main>
                } else if state.tab.belongs_to(Tab::Labs) {
                    <main class="lab-view">{ labs.map(|labs| (labs.render)(ui)) }</main>
                } else {
                    <main {class}>{ layout.render() }</main>
                }
            </div>
            if state.is_presenting {
                { close_presentation(ui) }
            }
            if let Some(dialogs) = dialogs {
                { (dialogs.render)(ui, dropped, layout.failure.counterexample.clone()) }
            }
            <div>{ panels.filter(|_| state.dialog.is_none()).map(|panels| (panels.alerts)(ui)) }</div>
        </div>
    }
}

/// Renders the way out of presentation mode for a screen without an Escape key.
fn close_presentation(ui: &UiContext) -> Html {
    let label = t!("player-close-presentation");
    html! {
        <footer class="close-presentation">
            <button
                type="button"
                aria-label={label}
                title={label}
                onclick={ui.change_on_click(UiChange::TogglePresentation)}
            >
                { icon(Icon::Cross) }
            </button>
        </footer>
    }
}

/// Returns the module that explains failed runs, which is downloaded once there may be one. Build
/// and challenges explain their own outcomes, and do without it.
#[hook]
fn use_failures_module(ui: &UiContext, is_recording: bool, is_challenge: bool) -> Option<Failures> {
    let may_fail = use_player(&ui.player, |_, run, _| {
        let world = run.latest();
        !world.violations().is_empty() || !world.ever_disabled_rules().is_empty()
    });

    let applies = ui.state.tab != Tab::Build && !is_challenge;
    let is_needed = *may_fail || is_recording || ui.state.tab == Tab::BreakIt;
    let failures = use_lazy::<Failures>(ui, applies && is_needed);
    failures.filter(|_| applies)
}

/// Shows the tab in which the player has opened a run, whether that came from a link, a file, the
/// editor or the JavaScript API.
#[hook]
fn use_follow_player_tab(ui: &UiContext) {
    let player = &ui.player;
    let tab = use_view_model(
        player,
        UpdateRate::EveryFrame,
        player.clone(),
        |player, _, _| player.tab(),
    );

    let ui = ui.clone();
    use_effect_with(*tab, move |&tab| {
        if !ui.state.tab.belongs_to(tab) {
            ui.run.emit(UiCommand::Ui(UiChange::SwitchTab(tab)));
            // The dialog that opened the run may still have something to report. That of a
            // recording reports only errors.
            if let Some(dialog) = ui.state.dialog
                && !ui.player.shows_recording()
            {
                ui.run.emit(UiCommand::Ui(UiChange::OpenDialog(dialog)));
            }
        }
    });
}

/// Updates the UI state whenever the player shows another run. Every route to a run ends here:
/// menus, the search, the editor, Undo, the browser's history and the JavaScript API.
#[hook]
fn use_follow_run(ui: &UiContext) {
    let change = use_view_model(
        &ui.player,
        UpdateRate::EveryFrame,
        ui.player.clone(),
        |player, _, _| player.show_run(),
    );

    let run = ui.run.clone();
    use_effect_with(change, move |change| {
        platform::close_menus(None);
        run.emit(UiCommand::Ui(UiChange::clone(change)));
    });
}
