//! The layout of a tab that shows a run.

use raftworks_scenario::{Details, Run};
use raftworks_view::app::state::{MainView, Tab};
use yew::prelude::*;

use crate::components::caption::CaptionPane;
use crate::components::cluster_pane::ClusterPane;
use crate::components::playback_controls::{PlaybackControls, UndoButtons};
use crate::components::toolbar::Toolbar;
use crate::components::{UiContext, action_bar};
use crate::player::{LivePart, Player};
use crate::recording::Part;
use crate::tabs::challenge;
use crate::tabs::counterexample::FailureDisplay;
use crate::tabs::lazy::{Failures, Panels, Sequence, recording_panels};
use crate::tabs::learn::Learn;
use crate::tabs::lesson::Lesson;

/// A column of text, the picture, and the controls below it.
pub(super) struct RunLayout<'a> {
    pub(super) ui: &'a UiContext,
    pub(super) kind: LayoutKind,
    /// Whether the first screen is shown, which has a picture and controls of its own.
    pub(super) is_introduction: bool,
    /// Lazily loaded code, or `None` until it has been downloaded.
    pub(super) panels: Option<Panels>,
    pub(super) sequence: Option<Sequence>,
    /// The lazily loaded code that explains failed runs and renders recordings.
    pub(super) failures: Option<Failures>,
    /// The counterexample of the current run, with its highlights and timeline markers.
    pub(super) failure: FailureDisplay,
}

impl RunLayout<'_> {
    pub(super) fn render(&self) -> Html {
        // In Explore, the cluster comes first for the keyboard. Elsewhere, the text does.
        let is_picture_first = self.ui.is_sandbox() || self.kind == LayoutKind::Challenge;
        html! {
            <>
                if is_picture_first {
                    { self.picture() }
                    <Toolbar ..self.ui.clone() />
                }
                <div class="column">{ self.text() }{ self.panel_area() }</div>
                if !is_picture_first && !self.is_introduction {
                    { self.picture() }
                    { self.recording_part(Part::Toolbar) }
                }
                if !self.is_introduction {
                    { self.playback() }
                }
            </>
        }
    }

    fn picture(&self) -> Html {
        let ui = self.ui;
        let view = match (ui.state.main_view, self.sequence) {
            (MainView::Sequence, Some(sequence)) => (sequence.render)(ui),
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
            && (self.is_introduction || self.kind != LayoutKind::Introduction);
        html! {
            if player.shows_recording() {
                { self.recording_part(Part::Caption) }
            } else if self.kind == LayoutKind::Challenge {
                { challenge::render(ui) }
            } else if player.live().is_some() {
                { ui.live_part(LivePart::Caption(replacement)) }
            } else if is_course {
                <Learn ..ui.clone() />
            } else if ui.presents_lesson() {
                <Lesson ui={ui.clone()} {replacement} />
            } else if ui.state.tab == Tab::BreakIt {
                { self.failures.map(|failures| (failures.break_it)(ui, self.failure.displayed(Tab::BreakIt))) }
            } else {
                <CaptionPane ui={ui.clone()} {replacement} />
            }
        }
    }

    /// Renders the panels. A missing part is an empty node, so that its arrival does not recreate
    /// its siblings.
    fn panel_area(&self) -> Html {
        let ui = self.ui;
        if ui.player.shows_recording() {
            return self.recording_part(recording_panels(ui, self.panels));
        }

        match self.panels {
            Some(panels) if ui.has_panel_area() => (panels.explore)(ui),
            _ => Html::default(),
        }
    }

    fn recording_part(&self, part: Part) -> Html {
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
                if ui.is_sandbox() && self.kind != LayoutKind::Challenge {
                    <UndoButtons ..ui.clone() />
                }
            </PlaybackControls>
        }
    }
}

/// The kinds of run that have a layout of their own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LayoutKind {
    /// The cluster on the first screen, before any chapter is open.
    Introduction,
    /// A challenge that is open in Explore.
    Challenge,
    /// A chapter that has yet to introduce Raft's terms. The timeline charts terms, so it is
    /// hidden.
    WithoutTerms,
    Other,
}

impl LayoutKind {
    pub(super) fn of(player: &Player, run: &Run) -> LayoutKind {
        if player.shows_introduction() {
            LayoutKind::Introduction
        } else if run.scenario().is_challenge() && player.tab() == Tab::Explore {
            LayoutKind::Challenge
        } else if player.tab() == Tab::Learn && !run.world().details().contains(Details::TERMS) {
            LayoutKind::WithoutTerms
        } else {
            LayoutKind::Other
        }
    }
}
