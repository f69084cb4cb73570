//! The inspector: details and controls for the selected server, client, message or link.

use raftworks_sim::ServerId;
use raftworks_view::controls::{self, ControlGroup, LINK_SCOPES, LinkScope};
use raftworks_view::panels::inspector;
use raftworks_view::panels::inspector::{InspectorField, InspectorView};
use raftworks_view::t;
use yew::prelude::*;

use crate::components::{UiContext, use_view_model};
use crate::player::UpdateRate;

/// The inspector panel.
#[component]
pub(crate) fn Inspector(ui: &UiContext) -> Html {
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        ui.state.selection,
        |selection, run, playhead| inspector::inspector(run.world(), playhead.time_us, *selection),
    );
    let scope = use_state_eq(LinkScope::default);
    let key = (ui.state.selection, *scope);
    let groups = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        key,
        |(selection, scope), run, _| controls::controls(run, *selection, *scope),
    );
    html! {
        <section class="inspector" data-part="inspector" aria-label={t!("inspector-title")}>
            { body(ui, &view, &groups, &scope) }
        </section>
    }
}

/// Renders the details and controls of the selection.
fn body(
    ui: &UiContext,
    view: &InspectorView,
    groups: &[ControlGroup],
    scope: &UseStateHandle<LinkScope>,
) -> Html {
    match view {
        InspectorView::Nothing => Html::default(),
        InspectorView::Gone { title } => html! {
            <>{ heading(title, None) }<p class="quiet">{ t!("inspector-gone") }</p></>
        },
        InspectorView::Server {
            title,
            term_class,
            fields,
            state,
            ..
        } => {
            html! {
                <>
                    { heading(title, Some(term_class)) }
                    { controls_and_fields(ui, groups, fields) }
                    { state_list(state) }
                </>
            }
        }
        InspectorView::Message { title, fields } | InspectorView::Client { title, fields } => {
            html! { <>{ heading(title, None) }{ controls_and_fields(ui, groups, fields) }</> }
        }
        InspectorView::Link { a, b } => html! {
            <>
                { heading(&t!("inspector-link-title", a, b), None) }
                { scope_selector(scope, *a, *b) }
                { controls_and_fields(ui, groups, &[]) }
            </>
        },
        InspectorView::Cluster => html! {
            <>{ heading(t!("controls-cluster"), None) }{ controls_and_fields(ui, groups, &[]) }</>
        },
    }
}

/// Renders the heading, with an optional swatch in the term's color.
fn heading(title: &str, term_class: Option<&String>) -> Html {
    html! {
        <h2>
            if let Some(term_class) = term_class {
                <span class={classes!("swatch", term_class.clone())}></span>
            }
            { title }
        </h2>
    }
}

/// Renders the common controls, then the fields, then the collapsed control groups.
fn controls_and_fields(ui: &UiContext, groups: &[ControlGroup], fields: &[InspectorField]) -> Html {
    html! {
        <>
            { super::controls::groups(ui, groups, true) }
            { field_list(fields) }
            { super::controls::groups(ui, groups, false) }
        </>
    }
}

/// Renders the selector for the links that the sliders apply to.
fn scope_selector(chosen: &UseStateHandle<LinkScope>, a: ServerId, b: ServerId) -> Html {
    html! {
        <div class="scopes">
            <span class="quiet">{ t!("controls-scope") }</span>
            <div class="joined" role="group" aria-label={t!("controls-scope")}>
                { for LINK_SCOPES.into_iter().map(|scope| {
                    let setter = chosen.setter();
                    let onclick = Callback::from(move |_: MouseEvent| setter.set(scope));
                    let label = controls::labels::scope(scope, a.0, b.0);
                    html! {
                        <button type="button" key={label.clone()} class="button" data-scope={scope.key()}
                            aria-pressed={(**chosen == scope).to_string()} {onclick}>{ label }</button>
                    }
                }) }
            </div>
        </div>
    }
}
fn field_list(fields: &[InspectorField]) -> Html {
    html! {
        <dl class="fields">
            { for fields.iter().map(|field| html! {
                <div key={&*field.name}><dt>{ &*field.name }</dt><dd>{ &field.value }</dd></div>
            }) }
        </dl>
    }
}

fn state_list(state: &[(String, String)]) -> Html {
    html! {
        <div class="state">
            <h3>{ t!("inspector-state") }</h3>
            if state.is_empty() {
                <p class="quiet">{ t!("inspector-empty") }</p>
            } else {
                <ul>
                    { for state.iter().map(|(key, value)| html! {
                        <li key={key.clone()}><b>{ key }</b>{ " = " }{ value }</li>
                    }) }
                </ul>
            }
        </div>
    }
}
