//! The lazily loaded module: panels, dialogs, the sequence view, Break it and the labs.
//!
//! With the `split` feature, `cargo xtask build` moves all code that is reachable only through
//! [`Lazy`] into a WebAssembly module of its own. Without it, there is nothing to download.

use std::rc::Rc;

use raftworks_labs::quorum::view::{Asked, Known, LabView};
use raftworks_sim::why::Question;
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

/// The ways into what is fetched later, and the only ones: what is called by its
/// own name is part of the first download.
#[derive(Clone, Copy)]
pub(crate) struct Lazy {
    /// The panel that is open.
    pub(crate) panel: fn(&Ui) -> Html,
    /// The open dialog, if any, given the file that was last dropped on the page.
    pub(crate) dialog: fn(&Ui, Option<web_sys::File>) -> Html,
    /// The cluster drawn in another way than on a ring.
    pub(crate) projection: fn(&Ui) -> Html,
    /// What is selected, in a few lines.
    pub(crate) about: fn(&Run, Playhead, Selection) -> Option<About>,
    /// The menu of branches, once there are two.
    pub(crate) branches: fn(&Ui) -> Html,
    /// What came of the last thing that the reader did.
    pub(crate) report: fn(&Reporter, &Run) -> Option<About>,
    /// What can be asked about what is selected, what matters most first.
    pub(crate) questions: fn(&Run, Selection) -> Vec<Question>,
    /// The answer to a question.
    pub(crate) answer: fn(&Player, Question) -> Rc<AnswerView>,
    /// What went wrong in a run.
    pub(crate) broken: fn(&Run) -> Option<Broken>,
    /// The same in place of the sentence.
    pub(crate) tell_failure: fn(&Player, &Broken) -> Html,
    /// The room in which rules are taken away.
    pub(crate) break_it: fn(&Ui, Option<Rc<Broken>>) -> Html,
    /// Takes a rule away, and plays what comes of it.
    pub(crate) take_away: fn(&Player, Rule),
    /// What the laboratory of quorums answers.
    pub(crate) what_if: fn(&World, &Asked, &Known) -> LabView,
    /// The room of the laboratories.
    pub(crate) labs: fn(&Ui, Rc<LabView>) -> Html,
    /// A laboratory that has a picture of its own.
    pub(crate) laboratory: fn(&Ui) -> Html,
    /// An application with Raft and without, in an embed.
    pub(crate) worlds: fn(&Ui) -> Html,
    /// Performs a request inside a Web Worker.
    pub(crate) serve_request: fn(wasm_bindgen::JsValue, &js_sys::Function),
    /// Saves the picture.
    pub(crate) save: fn(&Player, Subject, File),
}

/// There is one of it, or none.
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
