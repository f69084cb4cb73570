//! The figure in the Share dialog: its buttons, its preview and the line that embeds its file.

use std::rc::Rc;

use js_sys::{Array, Function, Reflect};
use raftworks_scenario::Run;
use raftworks_view::app::figure::Prerendered;
use raftworks_view::app::share_link::ScenarioSource;
use raftworks_view::t;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Element, Url};
use yew::prelude::*;

use super::jobs;
use crate::components::use_style_sheet;
use crate::platform;
use crate::player::Player;

/// The hosts of a playground that no reader of the file could open.
const LOCAL_HOSTS: [&str; 3] = ["localhost", "127.0.0.1", "[::1]"];

/// A figure that has been drawn.
#[derive(PartialEq)]
pub(super) struct FigureFile {
    /// The contents of the file.
    pub(super) page: String,
    /// The `<iframe>` element that shows the file.
    pub(super) frame_code: String,
    markup: String,
}

impl FigureFile {
    /// Draws `run` for a file with this `name`. The error is a message for the user.
    pub(super) async fn new(
        run: &Run,
        source: &ScenarioSource,
        name: &str,
    ) -> Result<FigureFile, &'static str> {
        let figure = Box::pin(Prerendered::of_run(run, &mut jobs::pause())).await?;
        let playground = hosted_playground();
        Ok(FigureFile {
            page: figure.page(None, playground.as_deref().map(|url| (url, source)))?,
            frame_code: figure.frame_code(name),
            markup: figure.markup(),
        })
    }
}

fn hosted_playground() -> Option<String> {
    let mut url = platform::playground_url("");
    url.pop();
    let host = Url::new(&url).ok()?.hostname();
    (!LOCAL_HOSTS.contains(&host.as_str())).then_some(url)
}

/// Properties of [`FigurePreview`].
#[derive(Properties, PartialEq)]
pub(super) struct FigurePreviewProps {
    pub(super) player: Player,
    pub(super) file: Rc<FigureFile>,
}

/// Plays the figure with the script that its file has.
#[component]
pub(super) fn FigurePreview(props: &FigurePreviewProps) -> Html {
    let is_styled = use_style_sheet(&props.player, "figure.css");
    let root = use_node_ref();
    let has_failed = use_state(|| false);

    let set_failed = has_failed.setter();
    use_effect_with(
        (root.clone(), Rc::clone(&props.file), is_styled),
        move |(root, file, is_styled)| {
            if let Some(root) = root.cast::<Element>().filter(|_| *is_styled) {
                root.set_inner_html(&file.markup);
                wasm_bindgen_futures::spawn_local(async move {
                    set_failed.set(play(&root).await.is_err());
                });
            }
        },
    );

    html! {
        <div class="figure-preview" data-part="figure-preview">
            <div ref={root} class="prerendered" />
            if *has_failed {
                <p role="alert">{ t!("export-figure-not-playing") }</p>
            }
        </div>
    }
}

async fn play(root: &Element) -> Result<JsValue, JsValue> {
    let exports = JsFuture::from(platform::import_url("./prerendered.js")).await;
    let exports = exports.inspect_err(|_| platform::report_failed_download())?;
    let class: Function = Reflect::get(&exports, &"PrerenderedFigure".into())?.unchecked_into();
    Reflect::construct(&class, &Array::of1(root))
}
