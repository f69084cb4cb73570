//! The inspector: details and controls for the selected server, client, message or link.

use raftworks_sim::ServerId;
use yew::prelude::*;

use crate::player::Pace;
use crate::ui::{Ui, use_view};
use raftworks_view::controls::{self, Group, SCOPES, Scope};
use raftworks_view::inspector::{self, Field, InspectorView};
use raftworks_view::t;
use raftworks_view::words;

/// The inspector panel.
#[component]
pub(crate) fn Inspector(ui: &Ui) -> Html {
    let view = use_view(
        &ui.player,
        Pace::Calm,
        ui.page.selection,
        |selection, run, head| inspector::inspector(run.world(), head.time_us, *selection),
    );
    let scope = use_state_eq(Scope::default);
    let key = (ui.page.selection, *scope);
    let groups = use_view(&ui.player, Pace::Calm, key, |(selection, scope), run, _| {
        controls::controls(run, *selection, *scope)
    });
    html! {
        <section class="inspector" data-part="inspector" aria-label={t!("inspector-title")}>{ body(ui, &view, &groups, &scope) }</section>
    }
}

/// Renders the details and controls of the selection.
fn body(ui: &Ui, view: &InspectorView, groups: &[Group], scope: &UseStateHandle<Scope>) -> Html {
    match view {
        InspectorView::Nothing => Html::default(),
        InspectorView::Gone { title } => html! {
            <>{ head(title, None) }<p class="quiet">{ t!("inspector-gone") }</p></>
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
                    { head(title, Some(term_class)) }
                    { thing(ui, groups, fields) }
                    { state_list(state) }
                </>
            }
        }
        InspectorView::Message { title, fields } | InspectorView::Client { title, fields } => {
            html! { <>{ head(title, None) }{ thing(ui, groups, fields) }</> }
        }
        InspectorView::Link { a, b } => html! {
            <>
                { head(&t!("inspector-link-title", a, b), None) }
                { scopes(scope, *a, *b) }
                { thing(ui, groups, &[]) }
            </>
        },
        InspectorView::Cluster => html! {
            <>{ head(t!("controls-cluster"), None) }{ thing(ui, groups, &[]) }</>
        },
    }
}

/// Renders the heading, with an optional swatch in the term's colour.
fn head(title: &str, colour: Option<&String>) -> Html {
    html! {
        <h2>
            if let Some(colour) = colour {
                <span class={classes!("swatch", colour.clone())}></span>
            }
            { title }
        </h2>
    }
}

/// Renders the common controls, then the fields, then the collapsed control groups.
fn thing(ui: &Ui, groups: &[Group], fields: &[Field]) -> Html {
    html! {
        <>
            { super::controls::groups(ui, groups, true) }
            { field_list(fields) }
            { super::controls::groups(ui, groups, false) }
        </>
    }
}

/// Renders the selector for the links that the sliders apply to.
fn scopes(chosen: &UseStateHandle<Scope>, a: ServerId, b: ServerId) -> Html {
    html! {
        <div class="scopes">
            <span class="quiet">{ t!("controls-scope") }</span>
            <div class="joined" role="group" aria-label={t!("controls-scope")}>
                { for SCOPES.into_iter().map(|scope| {
                    let setter = chosen.setter();
                    let onclick = Callback::from(move |_: MouseEvent| setter.set(scope));
                    let label = words::scope(scope, a.0, b.0);
                    html! {
                        <button type="button" key={label.clone()} class="button" data-scope={scope.key()}
                            aria-pressed={(**chosen == scope).to_string()} {onclick}>{ label }</button>
                    }
                }) }
            </div>
        </div>
    }
}
fn field_list(fields: &[Field]) -> Html {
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

/// Renders the legend entries whose CSS class passes the filter.
pub(crate) fn samples(wanted: impl Fn(&str) -> bool) -> Html {
    let all = words::legend().into_iter();
    html! {
        <ul class="legend">
            { for all.filter(|(class, _)| wanted(class)).map(|(class, text)| html! {
                <li key={class}><span class={classes!("sample", class)} aria-hidden="true"></span>{ text }</li>
            }) }
        </ul>
    }
}

/// Renders the full legend with its heading.
pub(crate) fn legend() -> Html {
    html! {
        <>
            <h2>{ t!("help-legend-title") }</h2>
            <p class="quiet">{ t!("help-legend-hint") }</p>
            { samples(|_| true) }
        </>
    }
}
