//! The dialog that diagnoses the logs of a real cluster. This module is loaded on demand.
//!
//! - `read`: reads the logs without blocking the page.
//! - `report`: the report and its picture.

mod read;
mod report;

use std::rc::Rc;

use raftworks_diagnose::incident::Report;
use raftworks_view::t;
use web_sys::{File, HtmlTextAreaElement};
use yew::prelude::*;

use crate::components::file_button;

use self::read::Source;
use self::report::ReportView;

/// Renders the dialog's contents. `dropped` are the logs that were last dropped on the page.
pub(crate) fn render(dropped: &[File]) -> Html {
    html! { <Diagnose dropped={dropped.to_vec()} /> }
}

#[derive(Properties, PartialEq)]
struct DiagnoseProps {
    dropped: Vec<File>,
}

#[derive(Clone, PartialEq)]
enum State {
    Choosing,
    /// The percentage that has been read.
    Reading(u32),
    /// A message for the user.
    Failed(String),
    Done(Rc<Report>),
}

#[component]
fn Diagnose(props: &DiagnoseProps) -> Html {
    let state = use_state_eq(|| State::Choosing);
    let pasted = use_state(String::new);
    // Counts the requests, so that a new one, or closing the dialog, stops the one in progress.
    let requests = use_mut_ref(|| 0_u32);
    // The files of the current report. Those that are dropped or chosen next are added to them.
    let files = use_mut_ref(Vec::new);
    let open = {
        let (set_state, requests, files) = (state.setter(), requests.clone(), files.clone());
        Callback::from(move |source: Source| {
            let (set_state, requests, files) = (set_state.clone(), requests.clone(), files.clone());
            let source = add_to(&mut files.borrow_mut(), source);
            let request = requests.replace_with(|count| *count + 1) + 1;
            wasm_bindgen_futures::spawn_local(async move {
                let update = |state| {
                    let is_current = *requests.borrow() == request;
                    if is_current {
                        set_state.set(state);
                    }
                    is_current
                };
                match read::read(source, |percent| update(State::Reading(percent))).await {
                    Ok(Some(report)) => update(State::Done(Rc::new(report))),
                    Ok(None) => false,
                    Err(message) => {
                        // A file that cannot be read must not spoil the next attempt.
                        files.borrow_mut().clear();
                        update(State::Failed(message))
                    }
                };
            });
        })
    };
    {
        let open = open.clone();
        use_effect_with(props.dropped.clone(), move |dropped| {
            if !dropped.is_empty() {
                open.emit(Source::Files(dropped.clone()));
            }
            move || *requests.borrow_mut() += 1
        });
    }
    if let State::Done(report) = &*state {
        let set_state = state.setter();
        let on_add = (!files.borrow().is_empty()).then(|| open.reform(Source::Files));
        let on_back = Callback::from(move |()| {
            files.borrow_mut().clear();
            set_state.set(State::Choosing);
        });
        return html! { <ReportView report={Rc::clone(report)} {on_add} {on_back} /> };
    }
    form(&state, &pasted, &open)
}

/// Adds the files of `source` to `files`, and returns all of them. Any other source replaces them.
fn add_to(files: &mut Vec<File>, source: Source) -> Source {
    let Source::Files(added) = source else {
        files.clear();
        return source;
    };
    // The logs of different members may have the same name.
    let identity = |file: &File| (file.name(), file.size(), file.last_modified());
    files.retain(|file| added.iter().all(|new| identity(new) != identity(file)));
    files.extend(added);
    Source::Files(files.clone())
}

fn form(state: &State, pasted: &UseStateHandle<String>, open: &Callback<Source>) -> Html {
    let set_pasted = pasted.setter();
    let oninput = Callback::from(move |event: InputEvent| {
        if let Some(field) = event.target_dyn_into::<HtmlTextAreaElement>() {
            set_pasted.set(field.value());
        }
    });
    let text = (**pasted).clone();
    let example = |folder: &'static str, summary: &str, name: &str| {
        let onclick = open.reform(move |_: MouseEvent| Source::Example(folder));
        html! {
            <li><button type="button" data-incident={folder} {onclick}><span>{ summary }</span><b>{ name }</b></button></li>
        }
    };
    html! {
        <div class="diagnose-form" data-part="diagnose">
            <p>{ t!("diagnose-hint") }{ " " }<b>{ t!("diagnose-private") }</b>{ " " }
                <a href="book/diagnose.html" target="_blank" rel="noopener">{ t!("diagnose-help") }</a></p>
            <div class="button-row">
                { file_button(t!("diagnose-choose"), "log-files", true, open.reform(Source::Files)) }
                <span class="quiet">{ t!("diagnose-drop") }</span>
            </div>
            <textarea
                rows="6"
                wrap="off"
                spellcheck="false"
                aria-label={t!("diagnose-paste")}
                placeholder={t!("diagnose-paste")}
                value={text.clone()}
                {oninput}
            />
            <button
                type="button"
                class="button"
                data-action="diagnose-text"
                disabled={text.trim().is_empty()}
                onclick={open.reform(move |_: MouseEvent| Source::Text(text.clone()))}
            >
                { t!("diagnose-text") }
            </button>
            <div role="status">
                if let State::Reading(percent) = state {
                    <p class="notice">{ t!("diagnose-reading", percent) }</p>
                } else if let State::Failed(message) = state {
                    <p class="notice" data-part="diagnose-error">{ message }</p>
                }
            </div>
            <h3 class="group">{ t!("diagnose-examples") }</h3>
            <ul class="list">
                { example("etcd", t!("diagnose-example-etcd"), "etcd") }
                { example("nomad", t!("diagnose-example-nomad"), "Nomad") }
            </ul>
        </div>
    }
}
