//! The layout of the full playground: the header, the current tab and any open dialog.

use std::rc::Rc;

use raftworks_scenario::{Details, Run};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{MainView, Tab, UiChange};
use raftworks_view::recording::RecordedRun;
use raftworks_view::selection::Selection;
use yew::prelude::*;

use super::shortcuts::use_shortcuts;
use super::url_sync::use_url_sync;
use crate::components::caption::CaptionPane;
use crate::components::cluster_pane::ClusterPane;
use crate::components::file_drop::use_dropped_file;
use crate::components::header::header;
use crate::components::menu::use_menu_dismissal;
use crate::components::playback_controls::{PlaybackControls, UndoButtons};
use crate::components::toolbar::Toolbar;
use crate::components::{UiContext, action_bar, use_player, use_view_model};
use crate::player::{LivePart, Player, UpdateRate};
use crate::recording::Part;
use crate::tabs::counterexample::{FailureDisplay, use_failure};
use crate::tabs::lazy::{Failures, Labs, Panels, recording_panels, use_dialogs, use_lazy};
use crate::tabs::learn::Learn;
use crate::tabs::{challenge, lazy_build};

/// Layout of the full playground.
#[component]
pub(super) fn Playground(ui: &UiContext) -> Html {
    let UiContext { state, player, .. } = ui;

    use_shortcuts(ui);
    use_menu_dismissal();
    use_players_tab(ui);
    use_message_deselection(ui);
    let is_recording = use_recording(ui);
    let dropped = use_dropped_file();
    use_url_sync(ui);

    let kind = *use_view_model(
        player,
        UpdateRate::EveryFrame,
        player.clone(),
        |player, run, _| RunKind::of(player, run),
    );
    let is_challenge = kind == RunKind::Challenge;

    let failures = use_failures_module(ui, is_recording, is_challenge);
    let failure = use_failure(ui, failures.map(|failures| failures.analyzer));
    let labs = use_lazy::<Labs>(ui, state.tab.belongs_to(Tab::Labs));
    let dialogs = use_dialogs(ui, state.dialog.is_some() || dropped.is_some());
    let shows_panels = (state.tab == Tab::Explore || state.panel.is_some()) && !is_challenge;
    let panels = use_lazy::<Panels>(ui, shows_panels || state.main_view != MainView::Cluster);

    let is_introduction = kind == RunKind::Introduction && state.tab == Tab::Learn && !shows_panels;
    let class = classes!(
        "player",
        if is_recording {
            "recording"
        } else {
            state.tab.key()
        },
        is_challenge.then_some("challenge"),
        (kind == RunKind::WithoutTerms).then_some("hides-timeline"),
        state.is_presenting.then_some("presenting"),
    );
    // State classes that the styles of several components depend on.
    let page_class = classes!(
        "page",
        state.is_presenting.then_some("is-presenting"),
        is_introduction.then_some("is-introduction"),
        failure.is_displayed(state.tab).then_some("is-broken"),
    );

    let layout = RunLayout {
        ui,
        kind,
        is_introduction,
        panels,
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
            if let Some(dialogs) = dialogs {
                { (dialogs.render)(ui, dropped) }
            }
        </div>
    }
}

/// The layout of a tab that shows a run: a column of text, the picture, and the controls below it.
struct RunLayout<'a> {
    ui: &'a UiContext,
    kind: RunKind,
    /// Whether the first screen is shown, which has a picture and controls of its own.
    is_introduction: bool,
    /// Lazily loaded code, or `None` until it is needed and has been downloaded.
    panels: Option<Panels>,
    /// The lazily loaded code that explains failed runs and renders recordings.
    failures: Option<Failures>,
    /// The counterexample of the current run, with its highlights and timeline markers.
    failure: FailureDisplay,
}

impl RunLayout<'_> {
    fn render(&self) -> Html {
        // In Explore, the cluster comes first for the keyboard. Elsewhere, the text does.
        let is_explore = self.ui.state.tab == Tab::Explore && !self.ui.player.shows_recording();
        let is_picture_first = is_explore || self.kind == RunKind::Challenge;
        html! {
            <>
                if is_picture_first {
                    { self.picture() }
                    <Toolbar ..self.ui.clone() />
                }
                <div class="column">{ self.text() }{ self.panels() }</div>
                if !is_picture_first && !self.is_introduction {
                    { self.picture() }
                    { self.recording(Part::Toolbar) }
                }
                if !self.is_introduction {
                    { self.playback() }
                }
            </>
        }
    }

    fn picture(&self) -> Html {
        let ui = self.ui;
        let view = match (ui.state.main_view, self.panels) {
            (MainView::Sequence, Some(panels)) => (panels.sequence_view)(ui),
            // The cluster view also stands in for the sequence diagram while that downloads.
            (MainView::Cluster, _) | (MainView::Sequence, None) => {
                html! { <ClusterPane ui={ui.clone()} highlights={self.failure.highlights.clone()} /> }
            }
        };
        html! { <>{ view }{ action_bar::render(ui, self.panels.is_some()) }</> }
    }

    fn text(&self) -> Html {
        let ui = self.ui;
        let player = &ui.player;
        let replacement = self.failure.caption_override(player, self.failures);

        // A panel that is opened on the first screen needs the usual layout.
        let is_course = ui.state.tab == Tab::Learn
            && (self.is_introduction || self.kind != RunKind::Introduction);
        html! {
            if player.shows_recording() {
                { self.recording(Part::Caption) }
            } else if self.kind == RunKind::Challenge {
                { challenge::render(ui) }
            } else if player.live().is_some() {
                { ui.live_part(LivePart::Caption(replacement)) }
            } else if is_course {
                <Learn ..ui.clone() />
            } else if ui.state.tab == Tab::BreakIt {
                { self.failures.map(|failures| (failures.break_it)(ui, self.failure.counterexample.clone())) }
            } else {
                <CaptionPane ui={ui.clone()} {replacement} />
            }
        }
    }

    /// Renders the panels. A missing part is an empty node, so that its arrival does not recreate
    /// its siblings.
    fn panels(&self) -> Html {
        let ui = self.ui;
        if ui.player.shows_recording() {
            return self.recording(recording_panels(ui, self.panels));
        }

        let is_open =
            ui.state.panel.is_some() && !ui.state.is_presenting && self.kind != RunKind::Challenge;
        match self.panels {
            Some(panels) if is_open || ui.is_sandbox() => (panels.explore)(ui),
            _ => Html::default(),
        }
    }

    fn recording(&self, part: Part) -> Html {
        match self.failures {
            Some(failures) if self.ui.player.shows_recording() => {
                (failures.recording)(self.ui, part)
            }
            _ => Html::default(),
        }
    }

    fn playback(&self) -> Html {
        let ui = self.ui;
        html! {
            <PlaybackControls ui={ui.clone()} steps={self.failure.steps.clone()}>
                if ui.is_sandbox() && self.kind != RunKind::Challenge {
                    <UndoButtons ..ui.clone() />
                }
            </PlaybackControls>
        }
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

/// The kinds of run that have a layout of their own.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RunKind {
    /// The cluster on the first screen, before any chapter is open.
    Introduction,
    /// A challenge that is open in Explore.
    Challenge,
    /// A chapter that has yet to introduce Raft's terms. The timeline charts terms, so it is hidden.
    WithoutTerms,
    Other,
}

impl RunKind {
    fn of(player: &Player, run: &Run) -> RunKind {
        if player.shows_introduction() {
            RunKind::Introduction
        } else if run.scenario().is_challenge() && player.tab() == Tab::Explore {
            RunKind::Challenge
        } else if player.tab() == Tab::Learn && !run.world().details().contains(Details::TERMS) {
            RunKind::WithoutTerms
        } else {
            RunKind::Other
        }
    }
}

/// Shows the tab in which the player has opened a run, whether that came from a link, a file, the
/// editor or the JavaScript API.
#[hook]
fn use_players_tab(ui: &UiContext) {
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
            // The dialog that opened the run may still have something to report.
            if let Some(dialog) = ui.state.dialog {
                ui.run.emit(UiCommand::Ui(UiChange::OpenDialog(dialog)));
            }
        }
    });
}

/// Deselects a message when another run opens, in which its ID means something else.
#[hook]
fn use_message_deselection(ui: &UiContext) {
    let loads = use_player(&ui.player, |player, _, _| {
        player.read(|playback| playback.loads)
    });
    let ui = ui.clone();
    use_effect_with(*loads, move |_| {
        if let Selection::Message(_) = ui.state.selection {
            ui.select_callback().emit(Selection::Nothing);
        }
    });
}

/// A recording that equals only itself, so that opening the same file again counts as a change.
struct ShownRecording(Rc<RecordedRun>);

impl PartialEq for ShownRecording {
    fn eq(&self, other: &ShownRecording) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Returns whether the player shows a recording, and resets the UI state when that changes or
/// another recording opens.
#[hook]
fn use_recording(ui: &UiContext) -> bool {
    let shown = use_view_model(
        &ui.player,
        UpdateRate::EveryFrame,
        ui.player.clone(),
        |player, _, _| player.recording().map(ShownRecording),
    );

    let ui = ui.clone();
    use_effect_with(Rc::clone(&shown), move |shown| {
        if shown.is_some() || ui.state.is_recording {
            let change = UiChange::ShowRecording(shown.is_some());
            ui.run.emit(UiCommand::Ui(change));
        }
    });

    shown.is_some()
}
