//! A compact version of the playground that other web pages can embed. It shows a simulation run
//! with a caption, playback controls and the views that the page's author chose, such as the
//! cluster view.

use std::rc::Rc;

use raftworks_view::app::embedding::{EmbedControls, EmbedView, Embedding};
use raftworks_view::app::header;
use raftworks_view::app::state::{MainView, UiChange};
use yew::prelude::*;

use crate::components::bets_and_invitations::{BetOutcome, InvitationButtons, Prompt};
use crate::components::caption::CaptionPane;
use crate::components::cluster_pane::ClusterPane;
use crate::components::icons::{Icon, icon};
use crate::components::playback_controls::PlaybackControls;
use crate::components::timeline::Timeline;
use crate::components::{UiContext, use_view_model};
use crate::player::UpdateRate;
use crate::recording::Part;
use crate::tabs::counterexample::{FailureDisplay, use_failure};
use crate::tabs::lazy::{LazyModule, use_lazy};

/// Properties of [`EmbeddedPlayer`].
#[derive(PartialEq, Properties)]
pub(super) struct EmbeddedPlayerProps {
    pub(super) ui: UiContext,
    pub(super) embedding: Embedding,
}

/// The root component of `embed.html`.
#[component]
pub(super) fn EmbeddedPlayer(props: &EmbeddedPlayerProps) -> Html {
    let EmbeddedPlayerProps { ui, embedding } = props;
    let player = &ui.player;
    let lazy = use_lazy(
        ui,
        ui.state.is_recording
            || embedding
                .views
                .iter()
                .any(|view| *view != EmbedView::Cluster),
    );
    let recording = lazy.filter(|_| ui.state.is_recording);
    let failure = use_failure(ui, recording);
    let link = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, _, _| player.link(),
    );
    // Without a hosted playground, the link is only a fragment.
    let has_playground = !link.starts_with('#');
    // The playground has no copy of a recording that the element has sent.
    let has_playground = has_playground
        && player
            .recording()
            .is_none_or(|recording| recording.example.is_some());
    let has_controls = embedding.controls != EmbedControls::None;
    let is_interactive = embedding.controls == EmbedControls::Full;
    let has_cluster_view = embedding.views.contains(&EmbedView::Cluster);
    let outcome = is_interactive.then(|| html! { <BetOutcome player={player.clone()} /> });
    let class = classes!(
        "player",
        "embed",
        ui.state.is_recording.then_some("recording"),
        (!has_controls).then_some("is-watched"),
        (!has_cluster_view).then_some("no-stage"),
    );
    html! {
        <div class="viewport">
            <main {class}>
                if let Some(lazy) = lazy.filter(|_| embedding.views == [EmbedView::Crdt]) {
                    { (lazy.crdt_lab)(ui) }
                } else if ui.state.is_recording {
                    if let Some(lazy) = recording {
                        { (lazy.recording)(ui, Part::Caption) }
                        <div class="views">
                            { for embedding.views.iter().map(|name| recording_view(ui, *name, lazy, &failure)) }
                        </div>
                    }
                } else {
                    <CaptionPane ui={ui.clone()} after={outcome}>
                        if is_interactive {
                            <Prompt player={player.clone()} />
                        }
                    </CaptionPane>
                    <div class="views">
                        { for embedding.views.iter().map(|name| view(ui, *name, lazy, is_interactive)) }
                    </div>
                }
                if has_controls {
                    <PlaybackControls ui={ui.clone()} />
                    <Timeline ui={ui.clone()} steps={failure.steps.clone()} />
                    if has_playground {
                        <a
                            class="out"
                            data-part="open-page"
                            href={(*link).clone()}
                            target="_blank"
                            rel="noopener"
                        >
                            { header::NAME }
                            { icon(Icon::ExternalLink) }
                        </a>
                    }
                }
            </main>
        </div>
    }
}

/// Renders one view of a recording.
fn recording_view(
    ui: &UiContext,
    shown: EmbedView,
    lazy: LazyModule,
    failure: &FailureDisplay,
) -> Html {
    match shown {
        EmbedView::Cluster if ui.state.main_view == MainView::Ring => html! {
            <ClusterPane ui={ui.clone()} highlights={failure.highlights.clone()}>
                { (lazy.recording)(ui, Part::Overlay) }
            </ClusterPane>
        },
        EmbedView::Cluster => (lazy.sequence_view)(ui),
        EmbedView::RecordingPanels => (lazy.recording)(ui, Part::Panels),
        _ => view(ui, shown, Some(lazy), false),
    }
}

/// Renders one view. All views except the cluster view are in the lazily loaded module.
fn view(ui: &UiContext, view: EmbedView, lazy: Option<LazyModule>, is_interactive: bool) -> Html {
    let with_change = |change| UiContext {
        state: Rc::new(ui.state.with_change(&change)),
        ..ui.clone()
    };
    match (view, lazy) {
        (EmbedView::Cluster, _) => html! {
            <ClusterPane ui={ui.clone()}>
                if is_interactive {
                    <InvitationButtons player={ui.player.clone()} />
                }
            </ClusterPane>
        },
        (EmbedView::Sequence, Some(lazy)) => {
            (lazy.sequence_view)(&with_change(UiChange::SetMainView(MainView::Sequence)))
        }
        (EmbedView::Panel(panel), Some(lazy)) => {
            (lazy.panel)(&with_change(UiChange::ShowPanel(panel)))
        }
        (EmbedView::Crdt | EmbedView::RecordingPanels, _) | (_, None) => Html::default(),
    }
}
