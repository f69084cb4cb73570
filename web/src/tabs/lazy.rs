//! Entry points to the parts of the playground that are downloaded when they are first opened.
//!
//! The main module has all that the first screen, the course, a challenge and a plain embed need.
//! Each [`LazyModule`] is a table of functions. With the `split` feature, `cargo xtask build` moves
//! the code that is reachable only through a table into a WebAssembly module of its own, and the
//! code that several tables share into *chunks*. Without it, there is nothing to download.
//!
//! Always call these functions through their table. A direct call pulls the code into the caller's
//! download.

use std::pin::Pin;
use std::rc::Rc;

use raftworks_sim::Rule;
use raftworks_view::app::commands::{BuildCommand, UiCommand};
use raftworks_view::app::state::UiChange;
use raftworks_view::explain::counterexample::Counterexample;
use raftworks_view::t;
use wasm_bindgen::JsValue;
use yew::prelude::*;

use crate::components::UiContext;
use crate::player::{Player, SavedRun};
use crate::tabs::counterexample::Analyzer;
use crate::tabs::explore::Explore;
use crate::tabs::{break_it, counterexample, lazy_build};
use crate::{build, dialogs, labs, panels, pictures, platform, recording};

/// The entry points of a module that is downloaded on first use.
pub(crate) trait LazyModule: Copy + 'static {
    /// Returns the module if this build has nothing to download.
    fn linked() -> Option<Self>;

    /// Makes one attempt to download the module.
    async fn fetch() -> Option<Self>;
}

/// Implements [`LazyModule`] with the given table. The code is published as `split_NAME.wasm`.
macro_rules! split_point {
    ($name:ident, $module:ident $table:tt) => {
        #[cfg(feature = "split")]
        #[wasm_split_helpers::wasm_split($name, fallible)]
        fn $name() -> Result<$module, wasm_split_helpers::SplitLoaderError> {
            Ok($module $table)
        }

        impl LazyModule for $module {
            fn linked() -> Option<Self> {
                #[cfg(feature = "split")]
                return None;
                #[cfg(not(feature = "split"))]
                Some($module $table)
            }

            #[allow(clippy::unused_async_trait_impl, reason = "it waits only in a split build")]
            async fn fetch() -> Option<Self> {
                #[cfg(feature = "split")]
                return $name().await.ok();
                #[cfg(not(feature = "split"))]
                Self::linked()
            }
        }
    };
}

/// Explore's panels.
#[derive(Clone, Copy)]
pub(crate) struct Panels {
    /// Renders the open panel with its frame, or else the links to the panels.
    pub(crate) explore: fn(&UiContext) -> Html,
    /// Renders the open panel.
    pub(crate) panel: fn(&UiContext) -> Html,
    /// Renders the details of the selection.
    pub(crate) inspector: fn(&UiContext) -> Html,
    /// Copies the current run into Explore.
    pub(crate) open_in_explore: fn(&Player),
    /// Explore needs no further download to keep its runs.
    pub(crate) saving: Saving,
    /// Renders the latest saved runs.
    pub(crate) saved_runs: fn(&UiContext) -> Html,
    /// Renders the notice about a run or a branch that is not saved, if there is one.
    pub(crate) alerts: fn(&UiContext) -> Html,
}

split_point!(
    panels,
    Panels {
        explore: |ui| html! { <Explore ..ui.clone() /> },
        panel: panels::panel,
        inspector: |ui| html! { <panels::Inspector ..ui.clone() /> },
        open_in_explore: Player::open_in_explore,
        saving: Saving {
            keep_runs: Player::keep_runs_in_browser
        },
        saved_runs: |ui| html! { <panels::SavedRunList ..ui.clone() /> },
        alerts: |ui| html! { <panels::Alerts ui={ui.clone()} save_file={run_file_saver(ui)} /> },
    }
);

/// The sequence diagram.
#[derive(Clone, Copy)]
pub(crate) struct Sequence {
    pub(crate) render: fn(&UiContext) -> Html,
}

split_point!(
    sequence,
    Sequence {
        render: panels::sequence_view
    }
);

/// The code that saves and restores the user's runs.
#[derive(Clone, Copy)]
pub(crate) struct Saving {
    /// Loads this browser tab's runs, and keeps them from now on.
    pub(crate) keep_runs: fn(&Player),
}

split_point!(
    saving,
    Saving {
        keep_runs: Player::keep_runs_in_browser
    }
);

/// Loads the runs of this browser tab's earlier pages, if it has had any.
pub(crate) async fn load_earlier_runs(player: &Player) {
    if Player::has_earlier_page() {
        let saving = player.download(Saving::fetch, || {}).await;
        (saving.keep_runs)(player);
    }
}

/// A recording that is being opened. The error is a message for the user.
type Opening = Pin<Box<dyn Future<Output = Result<(), String>>>>;

/// The views that explain a failed run: counterexamples, "Break it" and recordings.
#[derive(Clone, Copy)]
pub(crate) struct Failures {
    pub(crate) analyzer: Analyzer,
    /// Renders a counterexample in place of the caption.
    pub(crate) render_counterexample: fn(&Player, &Counterexample) -> Html,
    /// Renders the "Break it" tab.
    pub(crate) break_it: fn(&UiContext, Option<Rc<Counterexample>>) -> Html,
    /// Plays the known counterexample for disabling a rule.
    pub(crate) disable_rule: fn(&Player, Rule),
    /// Opens the recording that a URL names, given an ID from [`Player::begin_loading`].
    open_recording: fn(Player, u64, String) -> Opening,
    /// Renders a part of the open recording.
    pub(crate) recording: fn(&UiContext, recording::Part) -> Html,
}

split_point!(
    failures,
    Failures {
        analyzer: Analyzer(counterexample::analyze),
        render_counterexample: counterexample::render_counterexample,
        break_it: break_it::render,
        disable_rule: break_it::disable_rule,
        open_recording: |player, id, name| Box::pin(recording::open::open_named(player, id, name)),
        recording: recording::render,
    }
);

/// The dialogs, such as the command palette and the scenario editor.
#[derive(Clone, Copy)]
pub(crate) struct Dialogs {
    /// Renders the open dialog, if any, given the file that was last dropped on the page, and the
    /// counterexample on screen.
    pub(crate) render: fn(&UiContext, Option<web_sys::File>, Option<Rc<Counterexample>>) -> Html,
    /// Downloads a saved run as a file.
    save_run_file: fn(&SavedRun),
}

split_point!(
    dialogs,
    Dialogs {
        render: |ui, dropped, counterexample| html! {
            <dialogs::Dialogs
                ui={ui.clone()}
                {dropped}
                share_code={lazy_build::share_dialog(ui)}
                pictures={html! { <LazyPictures ui={ui.clone()} {counterexample} /> }}
            />
        },
        save_run_file: dialogs::save_run_file,
    }
);

/// The renderer of the Share dialog's pictures.
#[derive(Clone, Copy)]
struct Pictures {
    render: fn(&pictures::PicturesProps) -> Html,
}

split_point!(
    pictures,
    Pictures {
        render: |props| html! { <pictures::Pictures ..props.clone() /> }
    }
);

/// The pictures of the Share dialog, once they have been downloaded.
#[component]
fn LazyPictures(props: &pictures::PicturesProps) -> Html {
    let module = use_lazy::<Pictures>(&props.ui, true);
    let content = match module {
        Some(module) => (module.render)(props),
        None => html! { t!("page-loading") },
    };
    html! { <div class="share-pictures">{ content }</div> }
}

/// The labs.
#[derive(Clone, Copy)]
pub(crate) struct Labs {
    /// Renders the open lab, or else the gallery.
    pub(crate) render: fn(&UiContext) -> Html,
    /// Renders the Raft vs. CRDTs comparison, for embeds.
    pub(crate) crdt_embed: fn(&UiContext) -> Html,
    /// Performs a request inside a Web Worker.
    pub(crate) serve_request: fn(JsValue, &js_sys::Function),
}

split_point!(
    labs,
    Labs {
        render: labs::render,
        crdt_embed: labs::crdt::embed,
        serve_request: labs::trial_worker::serve_request,
    }
);

/// The Build tab. The page reaches it through [`lazy_build`].
#[derive(Clone, Copy)]
pub(crate) struct Build {
    pub(super) render: fn(&UiContext) -> Html,
    pub(super) share_dialog: fn() -> Html,
    pub(super) execute: fn(&Player, BuildCommand),
    /// Performs a request inside a Web Worker.
    pub(crate) serve_request: fn(JsValue, js_sys::Function),
}

split_point!(
    build,
    Build {
        render: build::render,
        share_dialog: build::share_dialog,
        execute: build::execute,
        serve_request: build::serve_request,
    }
);

/// Calls `act` once the module is loaded.
pub(crate) fn when_loaded<M: LazyModule>(player: &Player, act: impl FnOnce(M) + 'static) {
    match M::linked() {
        Some(module) => act(module),
        None => download(player.clone(), Box::new(act), Callback::noop()),
    }
}

/// Calls `act` after the download, and `on_failure` if the first attempt fails. The closure is
/// boxed so that this function is compiled only once per module.
fn download<M: LazyModule>(player: Player, act: Box<dyn FnOnce(M)>, on_failure: Callback<()>) {
    wasm_bindgen_futures::spawn_local(async move {
        act(player.download(M::fetch, move || on_failure.emit(())).await);
    });
}

/// Returns the module if it is loaded. The download starts when `wanted` becomes true.
#[hook]
pub(crate) fn use_lazy<M>(ui: &UiContext, wanted: bool) -> Option<M>
where
    M: LazyModule,
{
    use_lazy_or::<M>(ui, wanted, Callback::noop())
}

/// Like [`use_lazy`], but closes a dialog that cannot be downloaded, because it would keep
/// swallowing the keyboard.
#[hook]
pub(crate) fn use_dialogs(ui: &UiContext, wanted: bool) -> Option<Dialogs> {
    let close = ui.run.reform(|()| {
        platform::take_type_ahead();
        UiCommand::Ui(UiChange::CloseDialog)
    });
    use_lazy_or::<Dialogs>(ui, wanted, close)
}

/// Like [`use_lazy`], and calls `on_failure` if the first attempt to download the module fails.
#[hook]
fn use_lazy_or<M>(ui: &UiContext, wanted: bool, on_failure: Callback<()>) -> Option<M>
where
    M: LazyModule,
{
    let module = use_state(M::linked);

    let player = ui.player.clone();
    let setter = module.setter();
    use_effect_with(wanted && module.is_none(), move |is_missing| {
        if *is_missing {
            let keep = Box::new(move |module| setter.set(Some(module)));
            download(player, keep, on_failure);
        }
    });
    *module
}

/// Returns a callback that downloads a saved run as a file, with the code of the dialogs.
fn run_file_saver(ui: &UiContext) -> Callback<SavedRun> {
    let player = ui.player.clone();
    Callback::from(move |run: SavedRun| {
        when_loaded(&player, move |dialogs: Dialogs| {
            (dialogs.save_run_file)(&run);
        });
    })
}

/// Opens the recording that a URL names. The error is a message for the user.
pub(crate) fn open_recording(
    player: &Player,
    name: String,
) -> impl Future<Output = Result<(), String>> + use<> {
    // Loading begins before the module's download, so that the URL is not overwritten meanwhile.
    let id = player.begin_loading();
    let player = player.clone();
    async move {
        let failures = player.download(Failures::fetch, || {}).await;
        (failures.open_recording)(player, id, name).await
    }
}

/// Returns the panels of a recording, with the contents that `lazy` provides.
pub(crate) fn recording_panels(ui: &UiContext, lazy: Option<Panels>) -> recording::Part {
    recording::Part::Panels {
        other_panel: lazy.map_or_else(Html::default, |lazy| (lazy.panel)(ui)),
        inspector: lazy.map_or_else(Html::default, |lazy| (lazy.inspector)(ui)),
    }
}
