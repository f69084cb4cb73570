//! Entry point to the dialog that diagnoses logs, which is a WebAssembly module of its own.
//!
//! Like a [`LazyModule`](crate::tabs::lazy::LazyModule), it holds the code that is reachable only
//! through that entry point.

use web_sys::File;
use yew::prelude::*;

use crate::components::UiContext;
use crate::{diagnose, platform};

/// Renders the dialog's contents, given the files that were dropped on the page.
type Render = fn(&[File]) -> Html;

/// The split point.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(diagnose, fallible)]
fn diagnose_split_point() -> Result<Render, wasm_split_helpers::SplitLoaderError> {
    Ok(diagnose::render)
}

/// Makes one attempt to download the module and its styles.
async fn fetch() -> Option<Render> {
    platform::load_style_sheet("diagnose.css").await?;
    #[cfg(feature = "split")]
    return diagnose_split_point().await.ok();
    #[cfg(not(feature = "split"))]
    Some(diagnose::render)
}

/// Properties of [`LazyDiagnose`].
#[derive(Properties, PartialEq)]
pub(crate) struct LazyDiagnoseProps {
    pub(crate) ui: UiContext,
    /// The logs that were last dropped on the page.
    pub(crate) dropped: Vec<File>,
}

/// Renders the dialog's contents once they are loaded.
#[component]
pub(crate) fn LazyDiagnose(props: &LazyDiagnoseProps) -> Html {
    let render = use_state(|| None::<Render>);
    let (player, setter) = (props.ui.player.clone(), render.setter());
    use_effect_with((), move |()| {
        wasm_bindgen_futures::spawn_local(async move {
            setter.set(Some(player.download(fetch, || {}).await));
        });
    });
    render.map_or_else(Html::default, |render| render(&props.dropped))
}
