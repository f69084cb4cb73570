//! Form for sending a read, write or compare-and-set with the user's own key and value to any
//! server.

use raftworks_sim::{Action, ReadMode, Selector, ServerId};
use raftworks_view::Selection;
use raftworks_view::command::Command;
use raftworks_view::t;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::ui::Ui;

/// Kind of client request.
#[derive(Clone, Copy, PartialEq)]
enum RequestKind {
    Write,
    Read(ReadMode),
    CompareAndSet,
}

/// All request kinds, in menu order.
const ALL: [RequestKind; 6] = [
    RequestKind::Write,
    RequestKind::Read(ReadMode::Index),
    RequestKind::Read(ReadMode::Lease),
    RequestKind::Read(ReadMode::Stale),
    RequestKind::Read(ReadMode::Log),
    RequestKind::CompareAndSet,
];

fn label(asks: RequestKind) -> &'static str {
    match asks {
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
pub(crate) fn Write(ui: &Ui) -> Html {
    let asks = use_state_eq(|| RequestKind::Write);
    let fields = [(); 3].map(|()| NodeRef::default());
    let fields = use_memo((), |()| fields);
    let [key, expected, value] = &*fields;
    let to = match ui.page.selection {
        Selection::Server(id) => Some(id),
        Selection::Client(0) => None,
        _ => return Html::default(),
    };
    let onchange = {
        let asks = asks.setter();
        Callback::from(move |event: Event| {
            let select = event.target_dyn_into::<HtmlSelectElement>();
            let place = select.map_or(0, |select| select.selected_index() as usize);
            asks.set(ALL.get(place).copied().unwrap_or(RequestKind::Write));
        })
    };
    let onsubmit = {
        let (run, fields, asks) = (ui.run.clone(), fields.clone(), *asks);
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(action) = action(asks, &fields, to) {
                run.emit(Command::Act(vec![action]));
            }
        })
    };
    let (reads, compares) = (
        matches!(*asks, RequestKind::Read(_)),
        *asks == RequestKind::CompareAndSet,
    );
    let button = to.map_or(t!("page-send").to_owned(), |id| {
        t!("page-to-server", server = id)
    });
    html! {
        <form class="write" data-part="write" {onsubmit}>
            <label><span class="hidden">{ t!("page-what") }</span>
                <select name="ask" {onchange}>
                    { for ALL.into_iter().enumerate().map(|(place, asks)| html! { <option key={place} selected={place == 0}>{ label(asks) }</option> }) }
                </select></label>
            <label><span class="hidden">{ t!("page-key") }</span>
                <input ref={key.clone()} name="key" size="4" maxlength="32" autocomplete="off" spellcheck="false" placeholder="x" /></label>
            <label hidden={!compares}>{ t!("page-if-it-is") }
                <input ref={expected.clone()} name="expected" size="5" maxlength="32" placeholder={t!("label-nothing")} autocomplete="off" spellcheck="false" /></label>
            <label hidden={reads}>{ "= " }<span class="hidden">{ t!("page-value") }</span>
                <input ref={value.clone()} name="value" size="5" maxlength="32" placeholder="7" autocomplete="off" spellcheck="false" /></label>
            <button type="submit" class="button" data-action="send-write">{ button }</button>
        </form>
    }
}

/// Returns the value of an input, or its placeholder if it is empty.
fn typed(field: &NodeRef) -> String {
    let input = field.cast::<HtmlInputElement>();
    let text = input.map(|input| (input.value(), input.placeholder()));
    let (value, usual) = text.unwrap_or_default();
    if value.is_empty() { usual } else { value }
}

fn action(asks: RequestKind, fields: &[NodeRef; 3], to: Option<ServerId>) -> Option<Action> {
    let [key, expected, value] = fields;
    let to = to.map(Selector::Server);
    let key = Some(typed(key)).filter(|key| !key.is_empty())?;
    Some(match asks {
        RequestKind::Write => Action::Write {
            key,
            value: typed(value),
            to,
        },
        RequestKind::Read(mode) => Action::Read { key, mode, to },
        RequestKind::CompareAndSet => Action::CompareAndSet {
            key,
            expected: expected
                .cast::<HtmlInputElement>()
                .map(|input| input.value())
                .filter(|text| !text.is_empty()),
            value: typed(value),
            to,
        },
    })
}
