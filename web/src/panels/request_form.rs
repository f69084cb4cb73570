//! Form for sending a read, write or compare-and-set with the user's own key and value to any
//! server.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, ReadMode, Selector, ServerId};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::selection::Selection;
use raftworks_view::t;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::components::UiContext;

/// Kind of client request.
#[derive(Clone, Copy, PartialEq)]
enum RequestKind {
    Write,
    Read(ReadMode),
    CompareAndSet,
}

/// All request kinds, in menu order.
const REQUEST_KINDS: [RequestKind; 6] = [
    RequestKind::Write,
    RequestKind::Read(ReadMode::Index),
    RequestKind::Read(ReadMode::Lease),
    RequestKind::Read(ReadMode::Stale),
    RequestKind::Read(ReadMode::Log),
    RequestKind::CompareAndSet,
];

/// Returns the kinds of request that the servers of `world` support.
fn supported_kinds(world: &ScenarioWorld) -> Vec<RequestKind> {
    let is_supported = |kind: &RequestKind| match *kind {
        RequestKind::Read(mode) => {
            let (key, to) = (String::new(), None);
            world.supports(&Action::Read { key, mode, to })
        }
        _ => UiCommand::OpenWriteForm.is_supported(world),
    };
    REQUEST_KINDS.into_iter().filter(is_supported).collect()
}

fn label(kind: RequestKind) -> &'static str {
    match kind {
        RequestKind::Write => t!("page-ask-write"),
        RequestKind::Read(ReadMode::Index) => t!("page-ask-read"),
        RequestKind::Read(ReadMode::Lease) => t!("page-ask-read-lease"),
        RequestKind::Read(ReadMode::Stale) => t!("page-ask-read-stale"),
        RequestKind::Read(ReadMode::Log) => t!("page-ask-read-log"),
        RequestKind::CompareAndSet => t!("page-ask-compare-and-set"),
    }
}

/// The request form. Renders nothing unless a server or the user's own client is selected.
#[component]
pub(crate) fn RequestForm(ui: &UiContext) -> Html {
    let kind = use_state_eq(|| RequestKind::Write);
    let fields = [(); 3].map(|()| NodeRef::default());
    let fields = use_memo((), |()| fields);
    let [key, expected, value] = &*fields;
    let to = match ui.state.selection {
        Selection::Server(id) => Some(id),
        Selection::Client(0) => None,
        _ => return Html::default(),
    };
    let kinds = ui.player.with(|run, _| supported_kinds(run.world()));
    if kinds.is_empty() {
        return Html::default();
    }
    let onchange = {
        let (kind, kinds) = (kind.setter(), kinds.clone());
        Callback::from(move |event: Event| {
            let select = event.target_dyn_into::<HtmlSelectElement>();
            let index = select.map_or(0, |select| select.selected_index() as usize);
            kind.set(kinds.get(index).copied().unwrap_or(RequestKind::Write));
        })
    };
    let onsubmit = {
        let (run, fields, kind) = (ui.run.clone(), fields.clone(), *kind);
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(action) = action(kind, &fields, to) {
                run.emit(UiCommand::Act(vec![action]));
            }
        })
    };
    let (reads, compares) = (
        matches!(*kind, RequestKind::Read(_)),
        *kind == RequestKind::CompareAndSet,
    );
    let button = to.map_or(t!("page-send").to_owned(), |id| {
        t!("page-to-server", server = id)
    });
    html! {
        <form class="write" data-part="write" {onsubmit}>
            <label><span class="hidden">{ t!("page-operation") }</span>
                <select name="ask" {onchange}>
                    { for kinds.into_iter().enumerate().map(|(index, kind)| html! {
                        <option key={index} selected={index == 0}>{ label(kind) }</option>
                    }) }
                </select></label>
            <label><span class="hidden">{ t!("page-key") }</span>
                <input
                    ref={key.clone()}
                    name="key"
                    size="4"
                    maxlength="32"
                    autocomplete="off"
                    spellcheck="false"
                    placeholder="x"
                />
            </label>
            <label hidden={!compares}>{ t!("page-expected-value") }
                <input
                    ref={expected.clone()}
                    name="expected"
                    size="5"
                    maxlength="32"
                    placeholder={t!("label-nothing")}
                    autocomplete="off"
                    spellcheck="false"
                />
            </label>
            <label hidden={reads}>{ "= " }<span class="hidden">{ t!("page-value") }</span>
                <input
                    ref={value.clone()}
                    name="value"
                    size="5"
                    maxlength="32"
                    placeholder="7"
                    autocomplete="off"
                    spellcheck="false"
                />
            </label>
            <button type="submit" class="button" data-action="send-write">{ button }</button>
        </form>
    }
}

/// Returns the value of an input, or its placeholder if it is empty.
fn value_or_placeholder(field: &NodeRef) -> String {
    let input = field.cast::<HtmlInputElement>();
    let text = input.map(|input| (input.value(), input.placeholder()));
    let (value, placeholder) = text.unwrap_or_default();
    if value.is_empty() { placeholder } else { value }
}

fn action(kind: RequestKind, fields: &[NodeRef; 3], to: Option<ServerId>) -> Option<Action> {
    let [key, expected, value] = fields;
    let to = to.map(Selector::Server);
    let key = Some(value_or_placeholder(key)).filter(|key| !key.is_empty())?;
    Some(match kind {
        RequestKind::Write => Action::Write {
            key,
            value: value_or_placeholder(value),
            to,
        },
        RequestKind::Read(mode) => Action::Read { key, mode, to },
        RequestKind::CompareAndSet => Action::CompareAndSet {
            key,
            expected: expected
                .cast::<HtmlInputElement>()
                .map(|input| input.value())
                .filter(|text| !text.is_empty()),
            value: value_or_placeholder(value),
            to,
        },
    })
}
