//! A compact version of the playground that other web pages can embed. It shows a simulation run
//! with a caption, playback controls and the views that the page's author chose, such as the
//! cluster view.

use std::rc::Rc;

use raftworks_view::app::embedding::{EmbedControls, EmbedView, Embedding};
use raftworks_view::app::header;
use raftworks_view::app::state::{AppState, MainView, Panel, UiChange};
use raftworks_view::selection::Selection;
use yew::prelude::*;

use super::shortcuts::use_menu_shortcuts;
use crate::components::bets_and_invitations::{BetOutcome, Prompt};
use crate::components::caption::CaptionPane;
use crate::components::cluster_pane::ClusterPane;
use crate::components::figure_controls::FigureControls;
use crate::components::icons::{Icon, icon};
use crate::components::playback_controls::PlaybackControls;
use crate::components::toolbar::Toolbar;
use crate::components::{UiContext, action_bar, use_player};
use crate::player::Player;
use crate::recording::Part;
use crate::tabs::challenge;
use crate::tabs::counterexample::{FailureDisplay, use_failure};
use crate::tabs::lazy::{Failures, Labs, Panels, Sequence, recording_panels, use_lazy};

/// Properties of [`EmbeddedPlayer`].
#[derive(PartialEq, Properties)]
pub(super) struct EmbeddedPlayerProps {
    pub(super) ui: UiContext,
    pub(super) embedding: Embedding,
}

/// The modules of the views, each `None` until it has been downloaded.
#[derive(Clone, Copy)]
struct Modules {
    panels: Option<Panels>,
    sequence: Option<Sequence>,
}

/// The root component of `embed.html`.
#[component]
pub(super) fn EmbeddedPlayer(props: &EmbeddedPlayerProps) -> Html {
    let EmbeddedPlayerProps { ui, embedding } = props;
    let player = &ui.player;
    let is_challenge = player.is_challenge();
    let is_crdt = embedding.views == [EmbedView::Crdt];

    let is_lazy = |view: &EmbedView| needs_panels(&ui.state, *view);
    let shows_sequence = embedding.views.contains(&EmbedView::Sequence)
        || (ui.state.is_recording() && ui.state.main_view == MainView::Sequence);
    let lazy = Modules {
        panels: use_lazy::<Panels>(ui, embedding.views.iter().any(is_lazy)),
        sequence: use_lazy::<Sequence>(ui, shows_sequence),
    };
    let labs = use_lazy::<Labs>(ui, is_crdt);
    let failures = use_lazy::<Failures>(ui, ui.state.is_recording());
    let recording = failures.filter(|_| ui.state.is_recording());

    use_menu_shortcuts(ui);
    let failure = use_failure(ui, recording.map(|module| module.analyzer));
    let link = use_player(player, |player, _, _| player.link());

    let has_controls = matches!(
        embedding.controls,
        EmbedControls::Full | EmbedControls::Basic
    );
    let is_interactive = embedding.controls == EmbedControls::Full;
    let outcome = is_interactive.then(|| html! { <BetOutcome ..ui.clone() /> });
    // An embedded simulation has no panel for the selection, so the action bar shows its commands.
    let has_panels = false;
    let class = classes!(
        "player",
        "embed",
        ui.state.is_recording().then_some("recording"),
        (!has_controls && !ui.state.is_figure()).then_some("is-watched"),
        ui.state.is_figure().then_some("figure"),
        is_challenge.then_some("challenge"),
    );

    html! {
        <div class="viewport">
            // The page around the embed has the `main` landmark.
            <div {class}>
                if let Some(labs) = labs.filter(|_| is_crdt) {
                    { (labs.crdt_embed)(ui) }
                } else if ui.state.is_recording() {
                    if let Some(recording) = recording {
                        { (recording.recording)(ui, Part::Caption) }
                        <div class="views">
                            { for embedding.views.iter().map(|name| recording_view(ui, *name, recording, lazy, &failure)) }
                        </div>
                    }
                } else {
                    if is_challenge {
                        <div class="column">{ challenge::render(ui) }</div>
                    } else if ui.state.is_figure() {
                        <FigureControls ..ui.clone() />
                    } else {
                        <CaptionPane ui={ui.clone()} after={outcome}>
                            if is_interactive {
                                <Prompt ..ui.clone() />
                            }
                        </CaptionPane>
                    }
                    <div class="views">
                        { for embedding.views.iter().map(|name| view(ui, *name, lazy)) }
                    </div>
                    { action_bar::render(ui, has_panels) }
                    if is_challenge {
                        <Toolbar ..ui.clone() />
                    }
                }
                if has_controls && !is_challenge {
                    <PlaybackControls ui={ui.clone()} steps={failure.steps.clone()} />
                    if can_open_in_playground(player, &link) {
                        { playground_link((*link).clone()) }
                    }
                }
            </div>
        </div>
    }
}

fn needs_panels(state: &AppState, view: EmbedView) -> bool {
    match view {
        EmbedView::Cluster | EmbedView::Sequence | EmbedView::Crdt => false,
        EmbedView::RecordingPanels => {
            !matches!(state.panel, None | Some(Panel::Properties | Panel::Steps))
                || state.selection != Selection::Nothing
        }
        EmbedView::Panel(_) => true,
    }
}

fn can_open_in_playground(player: &Player, link: &str) -> bool {
    // Without a hosted playground, the link is only a fragment.
    if link.starts_with('#') {
        return false;
    }

    // The playground can fetch its own example recordings, but not one that the embedding page has
    // supplied.
    player
        .recording()
        .is_none_or(|recording| recording.example.is_some())
}

fn playground_link(href: String) -> Html {
    html! {
        <a class="out" translate="no" data-part="open-page" {href} target="_blank" rel="noopener">
            { header::NAME }
            { icon(Icon::ExternalLink) }
        </a>
    }
}

fn recording_view(
    ui: &UiContext,
    shown: EmbedView,
    recording: Failures,
    lazy: Modules,
    failure: &FailureDisplay,
) -> Html {
    match shown {
        EmbedView::Cluster if ui.state.main_view == MainView::Cluster => html! {
            <ClusterPane ui={ui.clone()} highlights={failure.highlights.clone()} />
        },
        EmbedView::Cluster => view(ui, EmbedView::Sequence, lazy),
        EmbedView::RecordingPanels => html! {
            <>
                { (recording.recording)(ui, Part::Toolbar) }
                { (recording.recording)(ui, recording_panels(ui, lazy.panels)) }
            </>
        },
        EmbedView::Sequence | EmbedView::Panel(_) | EmbedView::Crdt => view(ui, shown, lazy),
    }
}

/// Renders one view. All views except the cluster view are in lazily loaded modules.
fn view(ui: &UiContext, view: EmbedView, lazy: Modules) -> Html {
    match view {
        EmbedView::Cluster => html! { <ClusterPane ui={ui.clone()} /> },
        EmbedView::Sequence => lazy
            .sequence
            .map_or_default(|sequence| (sequence.render)(ui)),
        EmbedView::Panel(panel) => lazy.panels.map_or_default(|panels| {
            (panels.panel)(&UiContext {
                state: Rc::new(ui.state.with_change(&UiChange::ShowPanel(panel))),
                ..ui.clone()
            })
        }),
        // `EmbeddedPlayer` renders the CRDT view, and `recording_view` a recording's panels.
        EmbedView::Crdt | EmbedView::RecordingPanels => Html::default(),
    }
}
