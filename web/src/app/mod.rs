//! The root component, which renders either the full playground or the embedded player.
//!
//! All UI state is one `AppState` value, updated by a reducer. Components never change it directly:
//! they emit commands, which are executed here.
//!
//! - `shortcuts`: keyboard shortcuts.
//! - `url_sync`: keeps the URL in sync with the UI.
//! - `language`: selects and loads the language.
//! - `embedded`: the embedded player.
//! - `js_api`: `window.raftworks`.

mod embedded;
pub mod js_api;
pub(crate) mod language;
mod shortcuts;
pub(crate) mod url_sync;

use std::cell::Cell;
use std::rc::Rc;

use embedded::EmbeddedPlayer;
use raftworks_labs::quorum::view::{QuorumCache, QuorumLabView, QuorumQuestion};
use raftworks_labs::{LabParameters, crdt, quorum};
use raftworks_view::app::commands::{ImageFormat, PlaybackCommand, UiCommand};
use raftworks_view::app::state::{AppState, MainView, Panel, Tab, UiChange};
use raftworks_view::cluster::animated_svg::ImageSubject;
use raftworks_view::explain::preflight::preflight;
use raftworks_view::timeline::playback_rate::{PlaybackRate, next_speed};
use raftworks_view::{i18n, selection};
use shortcuts::use_shortcuts;
use url_sync::use_url_sync;
use yew::prelude::*;

use crate::components::caption::CaptionPane;
use crate::components::cluster_pane::ClusterPane;
use crate::components::cluster_svg::DisplayOptions;
use crate::components::file_drop::use_dropped_file;
use crate::components::header::header;
use crate::components::hover::use_hover_highlighting;
use crate::components::menu::use_menu_dismissal;
use crate::components::mobile_action_bar::MobileActionBar;
use crate::components::playback_controls::PlaybackControls;
use crate::components::status_bar::StatusBar;
use crate::components::timeline::Timeline;
use crate::components::{UiContext, use_view_model};
use crate::platform;
use crate::player::{Player, UpdateRate};
use crate::tabs::counterexample::use_failure;
use crate::tabs::explore::Explore;
use crate::tabs::lazy::{LazyModule, use_lazy};
use crate::tabs::learn::Learn;
use crate::tabs::{lazy, learn};

/// Mode in which the application runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AppMode {
    /// The full playground.
    Playground,
    /// A compact player embedded in a third-party page.
    Embed,
}

/// Properties of [`App`].
#[derive(Properties, PartialEq)]
pub struct AppProps {
    /// Shared player handle.
    pub player: Player,
    /// Initial UI state.
    pub state: AppState,
}

/// Wrapper that lets Yew's `use_reducer` hold the UI state.
#[derive(Clone, PartialEq, Default)]
struct StateStore(Rc<AppState>);

impl Reducible for StateStore {
    type Action = UiChange;

    fn reduce(self: Rc<Self>, change: UiChange) -> Rc<Self> {
        Rc::new(StateStore(Rc::new(quorum::reduce(&self.0, &change))))
    }
}

/// Root component of both the playground and the embedded player.
#[component]
pub fn App(props: &AppProps) -> Html {
    let store = use_reducer_eq(|| StateStore(Rc::new(props.state.clone())));
    let active_tab = use_memo((), |()| Cell::new(props.state.tab));
    active_tab.set(store.0.tab);
    let run = {
        let (player, dispatcher, state) = (
            props.player.clone(),
            store.dispatcher(),
            Rc::clone(&store.0),
        );
        use_callback(state, move |command: UiCommand, state| {
            execute_command(&player, state, &active_tab, &dispatcher, command);
        })
    };
    let ui = UiContext {
        player: props.player.clone(),
        state: Rc::clone(&store.0),
        run,
    };
    let status = html! { <StatusBar ..ui.clone() /> };
    let content = match &ui.state.embedding {
        None => html! { <Playground ..ui /> },
        Some(embedding) => {
            html! { <EmbeddedPlayer ui={ui.clone()} embedding={embedding.clone()} /> }
        }
    };
    html! { <>{ content }{ status }</> }
}

/// Executes a command. `active_tab` always holds the current tab, for commands that complete
/// asynchronously.
fn execute_command(
    player: &Player,
    state: &AppState,
    active_tab: &Rc<Cell<Tab>>,
    dispatcher: &UseReducerDispatcher<StateStore>,
    command: UiCommand,
) {
    if state.confirmation.is_some() && !matches!(command, UiCommand::Ui(_)) {
        // A pending preflight warning only applies to the state in which it was raised.
        dispatcher.dispatch(UiChange::SetConfirmation(None));
    }
    match command {
        UiCommand::Act(actions) => {
            let is_sandbox = matches!(state.tab, Tab::Explore | Tab::Labs);
            let needs_preflight = is_sandbox && !state.is_presenting && !state.is_embed();
            let warning = needs_preflight
                .then(|| player.with(|run, _| preflight(run, &actions)))
                .flatten();
            if let Some(warning) = warning {
                // Pause until the user confirms or cancels.
                player.pause();
                dispatcher.dispatch(UiChange::SetMainView(MainView::Ring));
                return dispatcher.dispatch(UiChange::SetConfirmation(Some(Rc::new(warning))));
            }
            // Resume playback if a chapter was waiting for this action.
            let was_invited = player.with(|run, _| run.world().invitation().is_some());
            player.act_all(actions);
            // Also resume in the labs, where the next step waits for this one to complete.
            if was_invited || state.tab.belongs_to(Tab::Labs) {
                player.play();
            }
            dispatcher.dispatch(UiChange::ActionApplied);
        }
        UiCommand::ForceAct(actions) => {
            player.act_all(actions);
            player.play();
            dispatcher.dispatch(UiChange::ActionApplied);
        }
        UiCommand::Playback(command) => execute_playback_command(player, state, command),
        UiCommand::Ui(change) => {
            if let UiChange::SwitchTab(tab) = change {
                if state.tab == crdt::TAB && tab != state.tab {
                    // Return to the user's own cluster.
                    player.leave_application();
                    player.set_playback_rate(PlaybackRate::Reading);
                }
                if state.tab == Tab::Learn && tab.belongs_to(Tab::Labs) {
                    // Keep the chapter's script from crashing servers while a lab analyzes the
                    // cluster.
                    player.pause();
                }
                learn::enter_tab(player, tab);
            }
            dispatcher.dispatch(change);
        }
        UiCommand::OpenScenario(key) => {
            learn::open(player, key);
            let is_chapter = raftworks_view::scenarios::chapter(key).is_some();
            let tab = if is_chapter { Tab::Learn } else { Tab::Explore };
            dispatcher.dispatch(UiChange::SwitchTab(tab));
        }
        UiCommand::DisableRule(rule) => {
            let (handle, active_tab) = (player.clone(), Rc::clone(active_tab));
            active_tab.set(Tab::BreakIt);
            let disable_rule = move |lazy: LazyModule| {
                // The user may have switched tabs during the download.
                if active_tab.get() == Tab::BreakIt {
                    (lazy.disable_rule)(&handle, rule);
                }
            };
            lazy::when_loaded(player, disable_rule, Callback::noop());
            dispatcher.dispatch(UiChange::SwitchTab(Tab::BreakIt));
        }
        UiCommand::Restart { new_seed } => {
            player.restart(new_seed.then(platform::random_seed));
            learn::start_playback(player);
        }
        UiCommand::SwitchBranch(id) => player.switch_branch(id),
        UiCommand::OpenDocs => platform::open_tab(platform::BOOK_URL),
        UiCommand::CycleTheme => platform::cycle_theme(),
        UiCommand::CycleLanguage => language::select(player, i18n::language().next()),
        UiCommand::SaveImage(subject, format) => save_image(player, subject, format),
        UiCommand::OpenWriteForm => {
            dispatcher.dispatch(UiChange::ShowControls(selection::Selection::Client(0)));
        }
    }
}

fn execute_playback_command(player: &Player, state: &AppState, command: PlaybackCommand) {
    // In narrated views, stepping moves by caption instead of by event.
    let is_narrated = matches!(state.tab, Tab::Learn | crdt::TAB) || state.is_presenting;
    let faster = |faster| {
        let speed = next_speed(player.playhead().speed, faster);
        player.set_playback_rate(PlaybackRate::Fixed(speed));
    };
    match command {
        PlaybackCommand::Toggle if player.is_waiting_for_reading() => player.skip_reading_time(),
        PlaybackCommand::Toggle => player.toggle(),
        PlaybackCommand::Forward if is_narrated => learn::advance(player),
        PlaybackCommand::Forward => player.step_forward(),
        PlaybackCommand::Back if is_narrated => player.previous_caption(),
        PlaybackCommand::Back => player.step_back(),
        PlaybackCommand::Next => player.next_notable(),
        PlaybackCommand::Previous => player.previous_notable(),
        PlaybackCommand::First => player.seek_first(),
        PlaybackCommand::Latest => player.seek_latest(),
        PlaybackCommand::Undo => player.undo(),
        PlaybackCommand::Redo => player.redo(),
        PlaybackCommand::Faster => faster(true),
        PlaybackCommand::Slower => faster(false),
        PlaybackCommand::ReadingPace => player.set_playback_rate(PlaybackRate::Reading),
    }
}

/// Exports the current state as an image file.
fn save_image(player: &Player, subject: ImageSubject, format: ImageFormat) {
    let handle = player.clone();
    let export = move |lazy: LazyModule| (lazy.export_image)(&handle, subject, format);
    lazy::when_loaded(player, export, Callback::noop());
}

/// Layout of the full playground.
#[component]
fn Playground(ui: &UiContext) -> Html {
    let (state, player) = (&ui.state, &ui.player);
    use_shortcuts(ui);
    use_menu_dismissal();
    use_hover_highlighting(player);
    use_application_tab(ui);
    let dropped = use_dropped_file(ui);
    let is_not_ring = state.main_view != MainView::Ring;
    let has_violations = use_view_model(player, UpdateRate::Throttled, (), |(), run, _| {
        !run.latest().violations().is_empty()
    });
    let is_lazy_tab = !matches!(state.tab, Tab::Learn | Tab::Explore);
    let needs_lazy = is_not_ring || state.dialog.is_some() || is_lazy_tab;
    let lazy = use_lazy(ui, needs_lazy || *has_violations);
    use_url_sync(ui);
    let failure = use_failure(ui, lazy);
    let lab = use_lab(ui, lazy);
    let highlights = lab.as_ref().map(|lab| {
        let what_if = Some(lab.overlay.clone());
        Rc::new(DisplayOptions {
            what_if,
            ..DisplayOptions::default()
        })
    });
    let highlights = highlights.or_else(|| failure.highlights.clone());
    let main_view = match lazy.filter(|_| is_not_ring) {
        Some(lazy) => (lazy.main_view)(ui),
        None => html! { <ClusterPane ui={ui.clone()} {highlights} /> },
    };
    let class = classes!(
        "player",
        state.tab.key(),
        state.is_presenting.then_some("lecture"),
        state.is_sheet_open.then_some("sheet-up")
    );
    let shows_panels = state.tab == Tab::Explore || state.panel != Panel::default();
    let is_lab =
        !shows_panels && lazy.is_some() && (state.tab.is_standalone_lab() || lab.is_some());
    // State classes that the styles of several components depend on.
    let page_class = classes!(
        "page",
        state.is_presenting.then_some("is-lecture"),
        is_lab.then_some("is-lab"),
        state.partition_side.is_some().then_some("is-cutting"),
        failure.is_displayed(state.tab).then_some("is-broken"),
    );
    html! {
        <div class={page_class}>
            if !state.is_presenting {
                { header(ui) }
            }
            <div class="room-for-it">
                <main {class}>
                    if let Some(lazy) = lazy.filter(|_| state.tab.is_standalone_lab() && !shows_panels) {
                        { (lazy.standalone_lab)(ui) }
                    } else if state.tab == Tab::Learn && !shows_panels {
                        <Learn ui={ui.clone()} />
                    } else if let Some(lazy) = lazy.filter(|_| state.tab == Tab::BreakIt && !shows_panels) {
                        { (lazy.break_it)(ui, failure.counterexample.clone()) }
                    } else if let (Some(lazy), Some(lab)) = (lazy, lab) {
                        { (lazy.quorum_lab)(ui, lab) }
                    } else {
                        <CaptionPane ui={ui.clone()} replacement={failure.caption_override(player, lazy)} />
                        <Explore ..ui.clone() />
                    }
                    if !state.tab.is_standalone_lab() || shows_panels || lazy.is_none() {
                        { main_view }
                    }
                    <MobileActionBar ..ui.clone() />
                    <PlaybackControls ..ui.clone() />
                    <Timeline ui={ui.clone()} steps={failure.steps.clone()} />
                </main>
            </div>
            if let Some(lazy) = lazy {
                { (lazy.dialog)(ui, dropped) }
            }
        </div>
    }
}

/// Switches to the Raft vs. CRDTs lab whenever a scenario with an application is loaded, from any
/// source.
#[hook]
fn use_application_tab(ui: &UiContext) {
    let has_app = use_view_model(&ui.player, UpdateRate::Throttled, (), |(), run, _| {
        run.scenario().cluster.application.is_some()
    });
    let ui = ui.clone();
    use_effect_with(*has_app, move |has_app| {
        if *has_app && ui.state.tab != crdt::TAB {
            ui.run.emit(UiCommand::Ui(UiChange::SwitchTab(crdt::TAB)));
        }
    });
}

/// Returns the quorum lab's view model while that lab is open and no panel covers it.
#[hook]
fn use_lab(ui: &UiContext, lazy: Option<LazyModule>) -> Option<Rc<QuorumLabView>> {
    let state = &ui.state;
    let is_open = state.tab == Tab::Labs && state.panel == Panel::default();
    let cache = use_memo((), |()| QuorumCache::default());
    let key = (lazy.filter(|_| is_open), QuorumQuestion::of(state), cache);
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        key,
        |(lazy, question, cache), run, _| {
            lazy.map(|lazy| Rc::new((lazy.what_if)(run.world(), question, cache)))
        },
    );
    (*view).clone()
}
