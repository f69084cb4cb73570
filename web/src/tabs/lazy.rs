//! Entry points to the parts of the playground that are downloaded separately from the main code:
//! the panels, the dialogs, the sequence diagram, the "Break it" tab and the labs. The Build tab
//! is a further download behind these.
//!
//! With the `split` feature, `cargo xtask build` moves all code that is reachable only through
//! [`LazyModule`] into a WebAssembly module of its own. Without it, there is nothing to download.

use std::pin::Pin;
use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_sim::Rule;
use raftworks_view::app::commands::{BuildCommand, ImageFormat, UiCommand};
use raftworks_view::app::state::UiChange;
use raftworks_view::cluster::animated_svg::ImageSubject;
use raftworks_view::explain::action_report::{ActionReporter, action_report};
use raftworks_view::explain::counterexample::Counterexample;
use raftworks_view::explain::why::WhyStep;
use raftworks_view::panels::inspector::{InfoCard, selection_summary};
use raftworks_view::selection::Selection;
use raftworks_view::timeline::Playhead;
use yew::prelude::*;

use crate::components::UiContext;
use crate::player::Player;
use crate::tabs::{break_it, counterexample, lazy_build};
use crate::{dialogs, labs, panels, recording};

/// A recording that is being opened. The error is a message for the user.
type Opening = Pin<Box<dyn Future<Output = Result<(), String>>>>;

/// Entry points of the lazily loaded module.
///
/// Always call these functions through this table. A direct call pulls the code into the initial
/// download.
#[derive(Clone, Copy)]
pub(crate) struct LazyModule {
    /// Renders the open panel.
    pub(crate) panel: fn(&UiContext) -> Html,
    /// Renders the open dialog, if any, given the file that was last dropped on the page.
    pub(crate) dialog: fn(&UiContext, Option<web_sys::File>) -> Html,
    /// Renders the sequence diagram.
    pub(crate) sequence_view: fn(&UiContext) -> Html,
    /// Summarizes the selection.
    pub(crate) summarize_selection: fn(&Run, Playhead, Selection) -> Option<InfoCard>,
    /// Renders the branch menu, if there are at least two branches.
    pub(crate) branch_menu: fn(&UiContext) -> Html,
    /// Reports the outcome of the user's last action.
    pub(crate) report: fn(&ActionReporter, &Run) -> Option<InfoCard>,
    /// Answers "Why?" for the event with this number.
    pub(crate) answer: fn(&Player, u64) -> Vec<WhyStep>,
    /// Builds the counterexample of a failed run.
    pub(crate) counterexample: fn(&Player, &Run) -> Option<Counterexample>,
    /// Renders a counterexample in place of the caption.
    pub(crate) render_counterexample: fn(&Player, &Counterexample) -> Html,
    /// Renders the "Break it" tab.
    pub(crate) break_it: fn(&UiContext, Option<Rc<Counterexample>>) -> Html,
    /// Plays the known counterexample for disabling a rule.
    pub(crate) disable_rule: fn(&Player, Rule),
    /// Renders the Build tab.
    pub(crate) build: fn(&UiContext) -> Html,
    /// Executes a command of the Build tab.
    pub(crate) build_command: fn(&Player, BuildCommand),
    /// Renders the navigation above a lab.
    pub(crate) lab_bar: fn(&UiContext) -> Html,
    /// Loads the open lab's cluster, and renders the lab or the gallery if the flag is set.
    pub(crate) lab_page: fn(&UiContext, bool) -> Html,
    /// Renders the Raft vs. CRDTs comparison, for embeds.
    pub(crate) crdt_lab: fn(&UiContext) -> Html,
    /// Performs a request inside a Web Worker.
    pub(crate) serve_request: fn(wasm_bindgen::JsValue, &js_sys::Function),
    /// Copies the current run into Explore.
    pub(crate) open_in_explore: fn(&Player),
    /// Opens the recording that a URL names, given an ID from [`Player::begin_loading`].
    pub(crate) open_recording: fn(Player, u64, String) -> Opening,
    /// Renders a part of the open recording.
    pub(crate) recording: fn(&UiContext, recording::Part) -> Html,
    /// Exports an image.
    pub(crate) export_image: fn(&Player, ImageSubject, ImageFormat),
}

/// There is only one lazily loaded module, so all values are equal.
impl PartialEq for LazyModule {
    fn eq(&self, _: &LazyModule) -> bool {
        true
    }
}

fn entry_points() -> LazyModule {
    LazyModule {
        panel: panels::panel,
        dialog: |ui, dropped| dialogs::dialog(ui, dropped, lazy_build::share_dialog(ui)),
        sequence_view: panels::sequence_view,
        summarize_selection: |run, playhead, selection| {
            selection_summary(run.world(), playhead.time_us, selection)
        },
        branch_menu: panels::branch_menu,
        report: action_report,
        answer: panels::answer_now,
        counterexample: counterexample::analyze,
        render_counterexample: counterexample::render_counterexample,
        break_it: break_it::render,
        disable_rule: break_it::disable_rule,
        build: lazy_build::render,
        build_command: lazy_build::execute,
        crdt_lab: labs::crdt::render,
        lab_bar: labs::bar::render,
        lab_page: labs::page,
        serve_request: crate::labs::trial_worker::serve_request,
        open_in_explore: Player::open_in_explore,
        open_recording: |player, id, name| Box::pin(recording::open::open_named(player, id, name)),
        recording: recording::render,
        export_image: panels::export_image,
    }
}

/// The split point.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(lazy, fallible)]
fn split_point() -> Result<LazyModule, wasm_split_helpers::SplitLoaderError> {
    Ok(entry_points())
}

/// Makes one attempt to download the module.
pub(crate) async fn fetch() -> Option<LazyModule> {
    #[cfg(feature = "split")]
    return split_point().await.ok();
    #[cfg(not(feature = "split"))]
    Some(entry_points())
}

/// Calls `act` once the module is loaded, and `on_failure` if the first attempt fails.
pub(crate) fn when_loaded(
    player: &Player,
    act: impl FnOnce(LazyModule) + 'static,
    on_failure: Callback<()>,
) {
    if cfg!(not(feature = "split")) {
        return act(entry_points());
    }
    let player = player.clone();
    wasm_bindgen_futures::spawn_local(async move {
        act(player.download(fetch, move || on_failure.emit(())).await);
    });
}

/// Opens the recording that a URL names. The error is a message for the user.
pub(crate) fn open_recording(
    player: &Player,
    name: String,
) -> impl Future<Output = Result<(), String>> + use<> {
    // This also keeps the URL from being overwritten during the download.
    let (id, player) = (player.begin_loading(), player.clone());
    async move {
        let lazy = player.download(fetch, || {}).await;
        (lazy.open_recording)(player, id, name).await
    }
}

/// Returns the module if it is loaded. The download starts when `wanted` becomes true.
#[hook]
pub(crate) fn use_lazy(ui: &UiContext, wanted: bool) -> Option<LazyModule> {
    let lazy = use_state(|| (!cfg!(feature = "split")).then(entry_points));
    let setter = lazy.setter();
    let (player, run) = (ui.player.clone(), ui.run.clone());
    use_effect_with((wanted, lazy.is_some()), move |(wanted, is_loaded)| {
        if *wanted && !is_loaded {
            let on_failure = Callback::from(move |()| {
                // A dialog that cannot open would keep swallowing the keyboard.
                crate::platform::take_type_ahead();
                run.emit(UiCommand::Ui(UiChange::CloseDialog));
            });
            when_loaded(&player, move |lazy| setter.set(Some(lazy)), on_failure);
        }
    });
    *lazy
}
