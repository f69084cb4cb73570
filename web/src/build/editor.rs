//! The code editor: a component around CodeMirror, which `web/npm/editor.js` sets up and which is
//! downloaded on first use.
//!
//! The editor writes each edit to the [`SavedFile`] before the browser handles the next event, and
//! reads the file back whenever it renders. No property carries the user's text, so none can be
//! stale.

use std::cell::RefCell;
use std::ops::RangeInclusive;
use std::rc::Rc;

use raftworks_stages::t;
use raftworks_view::app::commands::UiCommand;
use serde::Serialize;
use wasm_bindgen::prelude::*;
use web_sys::Element;
use yew::prelude::*;

use super::bundles::{self, Unavailable};
use super::controller;
use super::editor_texts::Texts;
use super::file::{self, SavedFile, link_button, use_saved_file};
use crate::platform::Timeout;
use crate::platform::label_id;

/// The delay between two attempts to download the editor.
const RETRY_DELAY_MS: u32 = 3_000;

/// The lines of a handler call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Mark {
    /// The lines in the tested source, starting at 1.
    pub(super) lines: RangeInclusive<u32>,
    /// The number of the call's step in the explanation, if it is one.
    pub(super) step: Option<usize>,
    /// Whether this is the failing call, which is marked in red.
    pub(super) is_failure: bool,
}

/// A request to move the cursor to a function, or to scroll to the mark.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Jump {
    pub(super) target: JumpTarget,
    /// Distinguishes this request from an earlier one with the same target.
    pub(super) serial: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum JumpTarget {
    /// The function with this name.
    Function(&'static str),
    /// The current [`Mark`].
    Mark,
}

/// Properties of [`CodeEditor`].
#[derive(Properties, PartialEq)]
pub(super) struct CodeEditorProps {
    /// Code to show in place of the user's file, such as a solution.
    pub(super) read_only: Option<Rc<str>>,
    /// The source that `mark` and `syntax_error` refer to. The editor maps the mark through later
    /// edits.
    pub(super) tested: Option<Rc<str>>,
    /// The lines to mark and to scroll into view.
    pub(super) mark: Option<Mark>,
    /// The line and column of a syntax error, starting at 1. The cursor moves there.
    pub(super) syntax_error: Option<(u32, u32)>,
    /// The latest request to jump.
    pub(super) jump: Option<Jump>,
    /// Called on Ctrl+Enter.
    pub(super) on_run: Callback<()>,
    /// Executes a command of the playground.
    pub(super) on_command: Callback<UiCommand>,
}

/// Edits the user's file, or shows other code read-only.
#[component]
pub(super) fn CodeEditor(props: &CodeEditorProps) -> Html {
    let file = use_saved_file();
    let bundle = use_bundle();
    let container = use_node_ref();
    use_editor(&container, bundle.clone().and_then(Result::ok), props);

    let is_loaded = matches!(bundle, Some(Ok(_)));
    html! {
        <div class="code-editor">
            <div ref={container} class="code-text" data-part="editor" role="group" tabindex="-1"
                aria-labelledby={label_id(t!("code-name"))} hidden={!is_loaded} />
            <div class="code-status" role="status" hidden={is_loaded}>
                if let Some(Err(reason)) = bundle {
                    { unavailable(reason) }
                } else {
                    <p class="muted">{ t!("code-loading") }</p>
                }
            </div>
            { file::notices(file, &props.on_command) }
        </div>
    }
}

fn unavailable(reason: Unavailable) -> Html {
    let text = match reason {
        Unavailable::NotBundled => t!("code-not-bundled"),
        Unavailable::Disconnected => t!("code-disconnected"),
        Unavailable::Unsupported => t!("code-unsupported"),
    };

    html! {
        <>
            <p data-part="editor-unavailable">{ text }</p>
            { link_button(&controller::download_label(), "download-code", controller::download) }
        </>
    }
}

#[wasm_bindgen]
extern "C" {
    /// The exports of `editor.js`.
    #[derive(Clone, PartialEq)]
    type Bundle;
    #[wasm_bindgen(method, js_name = createEditor)]
    fn create_editor(
        this: &Bundle,
        parent: &Element,
        texts: JsValue,
        edit: &JsValue,
        run: &JsValue,
    ) -> Editor;

    type Editor;
    #[wasm_bindgen(method)]
    fn update(this: &Editor, shown: JsValue);
    #[wasm_bindgen(method)]
    fn destroy(this: &Editor);
}

thread_local! {
    static BUNDLE: RefCell<Option<Bundle>> = const { RefCell::new(None) };
}

/// Downloads the editor, and returns `None` meanwhile. Retries while there is no connection.
#[hook]
fn use_bundle() -> Option<Result<Bundle, Unavailable>> {
    let bundle = use_state(|| BUNDLE.with_borrow(Clone::clone).map(Ok));
    let failures = use_state(|| 0_u32);

    // A lost connection increments `failures`, which runs the effect again for the next attempt.
    let set_bundle = bundle.setter();
    let set_failures = failures.setter();
    use_effect_with(*failures, move |&failures| {
        let attempt = async move {
            let exports = bundles::import("build-editor.js").await;
            let result: Result<Bundle, _> = exports.map(JsCast::unchecked_into);
            BUNDLE.set(result.clone().ok());
            if result == Err(Unavailable::Disconnected) {
                set_failures.set(failures + 1);
            }
            set_bundle.set(Some(result));
        };

        let delay_ms = if failures == 0 { 0 } else { RETRY_DELAY_MS };
        let is_missing = BUNDLE.with_borrow(Option::is_none);
        let timeout = is_missing
            .then(|| Timeout::new(delay_ms, || wasm_bindgen_futures::spawn_local(attempt)));
        move || drop(timeout)
    });

    (*bundle).clone()
}

/// An editor and the callbacks that it holds.
struct Mounted {
    editor: Editor,
    _on_edit: Closure<dyn Fn(String, bool)>,
    _on_run: Closure<dyn Fn()>,
}

impl Mounted {
    fn new(bundle: &Bundle, container: &Element, on_run: Rc<RefCell<Callback<()>>>) -> Mounted {
        let on_edit = Closure::<dyn Fn(String, bool)>::new(|text: String, is_replacement| {
            let file = SavedFile::get();
            if is_replacement {
                file.paste(&text);
            } else {
                file.edit(&text);
            }
        });
        let on_run = Closure::<dyn Fn()>::new(move || {
            let on_run = on_run.borrow().clone();
            on_run.emit(());
        });

        let texts = to_js(&Texts::new());
        Mounted {
            editor: bundle.create_editor(container, texts, on_edit.as_ref(), on_run.as_ref()),
            _on_edit: on_edit,
            _on_run: on_run,
        }
    }
}

impl Drop for Mounted {
    fn drop(&mut self) {
        self.editor.destroy();
    }
}

/// Creates the editor in `container` once the bundle is there, and updates it after each render.
#[hook]
fn use_editor(container: &NodeRef, bundle: Option<Bundle>, props: &CodeEditorProps) {
    let mounted = use_mut_ref(|| None::<Mounted>);

    // The editor outlives this render, so it looks up the latest callback in a shared cell.
    let on_run = use_mut_ref(Callback::noop);
    on_run.replace(props.on_run.clone());

    let container = container.clone();
    let shown = Shown::new(props);
    use_effect(move || {
        let Some((bundle, container)) = bundle.zip(container.cast::<Element>()) else {
            return;
        };
        let mut mounted = mounted.borrow_mut();
        let Mounted { editor, .. } =
            mounted.get_or_insert_with(|| Mounted::new(&bundle, &container, on_run));
        editor.update(to_js(&shown.with_current_file()));
    });
}

fn to_js(value: &impl Serialize) -> JsValue {
    serde_wasm_bindgen::to_value(value).unwrap_or_default()
}

/// The argument of the editor's `update`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Shown {
    /// The read-only code. For the user's file, [`Shown::with_current_file`] fills this in.
    text: Option<String>,
    read_only: bool,
    tested: Option<String>,
    mark: Option<ShownMark>,
    /// The line and column.
    error: Option<(u32, u32)>,
    /// The function, or `None` for the mark, and the serial number.
    jump: Option<(Option<&'static str>, u32)>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ShownMark {
    first: u32,
    last: u32,
    step: Option<u32>,
    is_failure: bool,
}

impl Shown {
    fn new(props: &CodeEditorProps) -> Shown {
        Shown {
            text: props.read_only.as_deref().map(str::to_owned),
            read_only: props.read_only.is_some(),
            tested: props.tested.as_deref().map(str::to_owned),
            mark: props.mark.as_ref().map(|mark| ShownMark {
                first: *mark.lines.start(),
                last: *mark.lines.end(),
                step: mark.step.map(|step| step as u32),
                is_failure: mark.is_failure,
            }),
            error: props.syntax_error,
            jump: props.jump.as_ref().map(|jump| match jump.target {
                JumpTarget::Function(name) => (Some(name), jump.serial),
                JumpTarget::Mark => (None, jump.serial),
            }),
        }
    }

    /// Adds the user's file. The user may have typed since the render, so it is read only now.
    fn with_current_file(mut self) -> Shown {
        let current = || SavedFile::get().source().to_string();
        self.text.get_or_insert_with(current);
        self
    }
}
