//! The layout that all labs share: the question and its inputs on one side, the answer on the
//! other.

use std::rc::Rc;

use raftworks_labs::form::Table;
use raftworks_scenario::Scenario;
use raftworks_view::t;
use yew::prelude::*;

use super::{LabNotice, open_in_explore};
use crate::components::UiContext;
use crate::components::caption::with_identifiers;

#[derive(Properties, PartialEq)]
pub(super) struct LabPageProps {
    pub(super) ui: UiContext,
    pub(super) question: &'static str,
    /// The fields, each as a `<label>` around its control.
    pub(super) inputs: Html,
    /// The [`ExploreButton`], if Explore can show the result.
    #[prop_or_default]
    pub(super) action: Html,
    /// The URL of the page in the book that explains the lab.
    pub(super) book_page: &'static str,
    /// The answer.
    pub(super) children: Html,
}

#[component]
pub(super) fn LabPage(props: &LabPageProps) -> Html {
    html! {
        <div class="lab-page" data-part="lab">
            <section class="lab-question">
                <h1 class="headline">{ props.question }</h1>
                <LabNotice ..props.ui.clone() />
                <div class="lab-inputs">{ props.inputs.clone() }</div>
                <div class="button-row">
                    { props.action.clone() }
                    <a class="plain" href={props.book_page} target="_blank" rel="noopener">
                        { raftworks_labs::t!("form-how") }
                    </a>
                </div>
            </section>
            <section class="lab-answer">{ props.children.clone() }</section>
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct ExploreButtonProps {
    pub(super) ui: UiContext,
    pub(super) scenario: Option<Scenario>,
}

/// The button "Open in Explore", which is disabled without a scenario.
#[component]
pub(super) fn ExploreButton(props: &ExploreButtonProps) -> Html {
    // The press may follow a change that is not rendered yet, so it takes effect after a render.
    let is_pressed = use_mut_ref(|| false);
    let render = use_force_update();
    let onclick = {
        let is_pressed = Rc::clone(&is_pressed);
        move |_: MouseEvent| {
            is_pressed.replace(true);
            render.force_update();
        }
    };

    let ui = props.ui.clone();
    let scenario = props.scenario.clone();
    let disabled = scenario.is_none();
    use_effect(move || {
        if is_pressed.take()
            && let Some(scenario) = scenario
        {
            open_in_explore(&ui, scenario);
        }
    });

    html! {
        <button type="button" class="pill" data-command="open-in-explore" {disabled} {onclick}>
            { t!("command-open-in-explore") }
        </button>
    }
}

/// Renders the note that says which Raft implementation was measured.
pub(super) fn library_note() -> Html {
    html! {
        <p class="lab-method">
            { with_identifiers(raftworks_labs::t!("form-library")) }
            { " " }
            <a
                href="book/failover.html#where-the-simulator-differs-from-etcd"
                target="_blank"
                rel="noopener"
            >
                { raftworks_labs::t!("form-differences") }
            </a>
        </p>
    }
}

/// Renders a table of results.
pub(super) fn table(table: &Table) -> Html {
    html! {
        <table class="lab-table">
            <caption>{ table.caption }</caption>
            <thead>
                <tr>
                    { for table.headings.iter().map(|text| html! {
                        <th scope="col">{ *text }</th>
                    }) }
                </tr>
            </thead>
            <tbody>{ for table.rows.iter().map(|cells| table_row(cells)) }</tbody>
        </table>
    }
}

fn table_row(cells: &[String]) -> Html {
    html! {
        <tr>
            <th scope="row">{ cells.first().map(|cell| with_identifiers(cell)) }</th>
            { for cells.iter().skip(1).map(|cell| html! { <td>{ with_identifiers(cell) }</td> }) }
        </tr>
    }
}
