//! Entry points to the parts of the playground that are downloaded separately from the main code:
//! the panels, the dialogs, the sequence diagram, the "Break it" tab and the labs. The Build tab
//! and embedded recordings have downloads of their own; see `lazy_build` and `lazy_recording`.
//!
//! With the `split` feature, `cargo xtask build` moves all code that is reachable only through
//! [`LazyModule`] into a WebAssembly module of its own. Without it, there is nothing to download.

use std::rc::Rc;

use raftworks_sim::Rule;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::UiChange;
use raftworks_view::explain::counterexample::Counterexample;
use yew::prelude::*;

use crate::components::{UiContext, toolbar};
use crate::player::Player;
use crate::tabs::counterexample::Analyzer;
use crate::tabs::explore::Explore;
use crate::tabs::{break_it, challenge, counterexample, lazy_build};
use crate::{dialogs, labs, panels, recording};

/// Entry points of the lazily loaded module.
///
/// Always call these functions through this table. A direct call pulls the code into the initial
/// download.
#[derive(Clone, Copy)]
pub(crate) struct LazyModule {
    /// Renders the open panel.
    pub(crate) panel: fn(&UiContext) -> Html,
    /// Renders the open dialog, if any, given the files that were last dropped on the page.
    pub(crate) dialog: fn(&UiContext, Vec<web_sys::File>) -> Html,
    /// Renders the details of the selection.
    pub(crate) inspector: fn(&UiContext) -> Html,
    /// Renders the sequence diagram.
    pub(crate) sequence_view: fn(&UiContext) -> Html,
    /// Renders the text and the buttons of a challenge.
    pub(crate) challenge: fn(&UiContext) -> Html,
    /// Renders Explore's panels, and the report on the last action above them.
    pub(crate) explore: fn(&UiContext) -> Html,
    /// Renders the buttons for the cluster as a whole, and the bars that take their place.
    pub(crate) toolbar: fn(&UiContext) -> Html,
    /// Renders the buttons of the clients, in the cluster view.
    pub(crate) client_buttons: fn(&UiContext) -> Html,
    /// Renders the branch menu, if there are at least two branches.
    pub(crate) branch_menu: fn(&UiContext) -> Html,
    pub(crate) analyzer: Analyzer,
    /// Renders a counterexample in place of the caption.
    pub(crate) render_counterexample: fn(&Player, &Counterexample) -> Html,
    /// Renders the "Break it" tab.
    pub(crate) break_it: fn(&UiContext, Option<Rc<Counterexample>>) -> Html,
    /// Plays the known counterexample for disabling a rule.
    pub(crate) disable_rule: fn(&Player, Rule),
    /// Renders the open lab, or else the gallery.
    pub(crate) labs: fn(&UiContext) -> Html,
    /// Renders the Raft vs. CRDTs comparison, for embeds.
    pub(crate) crdt_embed: fn(&UiContext) -> Html,
    /// Performs a request inside a Web Worker.
    pub(crate) serve_request: fn(wasm_bindgen::JsValue, &js_sys::Function),
    /// Copies the current run into Explore.
    pub(crate) open_in_explore: fn(&Player),
    /// Renders a part of the open recording.
    pub(crate) recording: fn(&UiContext, recording::Part) -> Html,
}

fn entry_points() -> LazyModule {
    LazyModule {
        panel: panels::panel,
        dialog: |ui, dropped| dialogs::dialog(ui, dropped, lazy_build::share_dialog(ui)),
        inspector: |ui| html! { <panels::Inspector ..ui.clone() /> },
        sequence_view: panels::sequence_view,
        challenge: challenge::render,
        explore: |ui| html! { <Explore ..ui.clone() /> },
        toolbar: toolbar::render,
        client_buttons: |ui| html! { <toolbar::ClientButtons ..ui.clone() /> },
        branch_menu: panels::branch_menu,
        analyzer: Analyzer(counterexample::analyze),
        render_counterexample: counterexample::render_counterexample,
        break_it: break_it::render,
        disable_rule: break_it::disable_rule,
        crdt_embed: labs::crdt::embed,
        labs: labs::render,
        serve_request: crate::labs::trial_worker::serve_request,
        open_in_explore: Player::open_in_explore,
        recording: recording::render,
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

/// Returns the panels of a recording, with the contents that `lazy` provides.
pub(crate) fn recording_panels(ui: &UiContext, lazy: Option<LazyModule>) -> recording::Part {
    recording::Part::Panels {
        other_panel: lazy.map_or_else(Html::default, |lazy| (lazy.panel)(ui)),
        inspector: lazy.map_or_else(Html::default, |lazy| (lazy.inspector)(ui)),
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
