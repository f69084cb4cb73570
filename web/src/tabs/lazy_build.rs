//! Entry points to the Build tab, which is a WebAssembly module of its own. Opening a panel does not
//! download it, and the tab's workers do not download the panels.
//!
//! Like the [`LazyModule`](super::lazy::LazyModule), it holds the code that is reachable only
//! through its table.

use raftworks_view::app::commands::BuildCommand;
use yew::prelude::*;

use crate::components::UiContext;
use crate::player::Player;
use crate::{build, platform};

/// Entry points of the Build tab's module.
#[derive(Clone, Copy)]
pub(crate) struct BuildModule {
    render: fn(&UiContext) -> Html,
    share_dialog: fn() -> Html,
    execute: fn(&Player, BuildCommand),
    /// Performs a request inside a Web Worker.
    pub(crate) serve_request: fn(wasm_bindgen::JsValue, js_sys::Function),
}

fn entry_points() -> BuildModule {
    BuildModule {
        render: build::render,
        share_dialog: build::share_dialog,
        execute: build::execute,
        serve_request: build::serve_request,
    }
}

/// The split point.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(build, fallible)]
fn build_split_point() -> Result<BuildModule, wasm_split_helpers::SplitLoaderError> {
    Ok(entry_points())
}

/// Makes one attempt to download the module.
pub(crate) async fn fetch() -> Option<BuildModule> {
    platform::announce_build();
    #[cfg(feature = "split")]
    return build_split_point().await.ok();
    #[cfg(not(feature = "split"))]
    Some(entry_points())
}

/// Calls `act` once the module is loaded.
fn when_loaded(player: &Player, act: impl FnOnce(BuildModule) + 'static) {
    let player = player.clone();
    wasm_bindgen_futures::spawn_local(async move { act(player.download(fetch, || {}).await) });
}

/// Renders the tab once it is loaded.
pub(crate) fn render(ui: &UiContext) -> Html {
    html! { <LazyBuild ui={ui.clone()} part={Part::Tab} /> }
}

/// Renders the contents of the tab's Share dialog once the tab is loaded.
pub(super) fn share_dialog(ui: &UiContext) -> Html {
    html! { <LazyBuild ui={ui.clone()} part={Part::ShareDialog} /> }
}

/// Executes a command of the tab once it is loaded.
pub(crate) fn execute(player: &Player, command: BuildCommand) {
    let handle = player.clone();
    when_loaded(player, move |module| (module.execute)(&handle, command));
}

/// A part of the page that the module renders.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Part {
    Tab,
    ShareDialog,
}

#[derive(Properties, PartialEq)]
struct LazyBuildProps {
    ui: UiContext,
    part: Part,
}

#[component]
fn LazyBuild(props: &LazyBuildProps) -> Html {
    let LazyBuildProps { ui, part } = props;
    let module = use_state(|| None);
    let (player, setter) = (ui.player.clone(), module.setter());
    use_effect_with((), move |()| {
        when_loaded(&player, move |module| setter.set(Some(module)));
    });
    module.map_or_else(Html::default, |module| match part {
        Part::Tab => (module.render)(ui),
        Part::ShareDialog => (module.share_dialog)(),
    })
}
