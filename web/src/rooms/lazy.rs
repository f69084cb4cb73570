//! The lazily loaded module: panels, dialogs, the sequence diagram, "Break it" and the labs.
//!
//! With the `split` feature, `cargo xtask build` moves all code that is reachable only through
//! [`LazyModule`] into a WebAssembly module of its own. Without it, there is nothing to download.

use std::rc::Rc;

use raftworks_labs::quorum::view::{Asked, Known, LabView};
use raftworks_sim::analysis::causes::Question;
use raftworks_sim::{Rule, Run, World};
use raftworks_view::broken::{Broken, broken};
use raftworks_view::command::{Command, File};
use raftworks_view::inspector::{About, about};
use raftworks_view::page::Change;
use raftworks_view::picture::film::Subject;
use raftworks_view::report::{Reporter, report};
use raftworks_view::why::{AnswerView, questions};
use raftworks_view::{Playhead, Selection};
use yew::prelude::*;

use crate::player::Player;
use crate::rooms::{break_it, failure};
use crate::ui::Ui;
use crate::{labs, panels};

/// Entry points of the lazily loaded module.
///
/// Always call these functions through this table. A direct call pulls the code into the initial
/// download.
#[derive(Clone, Copy)]
pub(crate) struct Lazy {
    /// Renders the open panel.
    pub(crate) panel: fn(&Ui) -> Html,
    /// Renders the open dialog, if any, given the file that was last dropped on the page.
    pub(crate) dialog: fn(&Ui, Option<web_sys::File>) -> Html,
    /// Renders the sequence diagram or the branch comparison.
    pub(crate) projection: fn(&Ui) -> Html,
    /// Summarizes the selection.
    pub(crate) about: fn(&Run, Playhead, Selection) -> Option<About>,
    /// Renders the branch menu, if there are at least two branches.
    pub(crate) branches: fn(&Ui) -> Html,
    /// Reports the outcome of the user's last action.
    pub(crate) report: fn(&Reporter, &Run) -> Option<About>,
    /// Lists the "why" questions about the selection, most relevant first.
    pub(crate) questions: fn(&Run, Selection) -> Vec<Question>,
    /// Answers a "why" question.
    pub(crate) answer: fn(&Player, Question) -> Rc<AnswerView>,
    /// Builds the counterexample of a failed run.
    pub(crate) broken: fn(&Run) -> Option<Broken>,
    /// Renders a counterexample in place of the caption.
    pub(crate) tell_failure: fn(&Player, &Broken) -> Html,
    /// Renders the "Break it" tab.
    pub(crate) break_it: fn(&Ui, Option<Rc<Broken>>) -> Html,
    /// Plays the known counterexample for disabling a rule.
    pub(crate) take_away: fn(&Player, Rule),
    /// Computes the quorum lab's view model.
    pub(crate) what_if: fn(&World, &Asked, &Known) -> LabView,
    /// Renders the quorum lab.
    pub(crate) labs: fn(&Ui, Rc<LabView>) -> Html,
    /// Renders the current lab, for labs that replace the cluster view with their own graphic.
    pub(crate) laboratory: fn(&Ui) -> Html,
    /// Renders the Raft vs. CRDTs comparison, for embeds.
    pub(crate) worlds: fn(&Ui) -> Html,
    /// Performs a request inside a Web Worker.
    pub(crate) serve_request: fn(wasm_bindgen::JsValue, &js_sys::Function),
    /// Exports an image.
    pub(crate) save: fn(&Player, Subject, File),
}

/// There is only one lazily loaded module, so all values are equal.
impl PartialEq for Lazy {
    fn eq(&self, _: &Lazy) -> bool {
        true
    }
}

fn all() -> Lazy {
    Lazy {
        panel: panels::panel,
        dialog: panels::dialog,
        projection: panels::projection,
        about: |run, head, selection| about(run.world(), head.time_us, selection),
        branches: panels::branch_menu,
        report,
        questions,
        answer: panels::answer_now,
        broken,
        tell_failure: failure::tell_failure,
        break_it: break_it::room,
        take_away: break_it::take_away,
        what_if: raftworks_labs::quorum::view::lab,
        labs: labs::quorum::room,
        worlds: labs::crdt::room,
        laboratory: labs::page,
        serve_request: crate::browser::serve_request,
        save: panels::save_picture,
    }
}

/// The split point.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(lazy, fallible)]
fn split_point() -> Result<Lazy, wasm_split_helpers::SplitLoaderError> {
    Ok(all())
}

/// Makes one attempt to download the module.
pub(crate) async fn fetch() -> Option<Lazy> {
    #[cfg(feature = "split")]
    return split_point().await.ok();
    #[cfg(not(feature = "split"))]
    Some(all())
}

/// Calls `act` once the module is loaded, and `on_failure` if the first attempt fails.
pub(crate) fn with(player: &Player, act: impl FnOnce(Lazy) + 'static, on_failure: Callback<()>) {
    if cfg!(not(feature = "split")) {
        return act(all());
    }
    let player = player.clone();
    wasm_bindgen_futures::spawn_local(async move {
        act(player.download(fetch, move || on_failure.emit(())).await);
    });
}

/// Returns the module if it is loaded. The download starts when `wanted` becomes true.
#[hook]
pub(crate) fn use_lazy(ui: &Ui, wanted: bool) -> Option<Lazy> {
    let lazy = use_state(|| (!cfg!(feature = "split")).then(all));
    let setter = lazy.setter();
    let (player, run) = (ui.player.clone(), ui.run.clone());
    use_effect_with((wanted, lazy.is_some()), move |(wanted, is_loaded)| {
        if *wanted && !is_loaded {
            let on_failure = Callback::from(move |()| {
                // A dialog that cannot open would keep swallowing the keyboard.
                crate::browser::typed_ahead();
                run.emit(Command::Page(Change::Close));
            });
            with(&player, move |lazy| setter.set(Some(lazy)), on_failure);
        }
    });
    *lazy
}
