//! The field with which a server's panel names it.

use std::rc::Rc;

use raftworks_sim::ServerId;
use raftworks_view::editor::rename::{BadName, label};
use raftworks_view::t;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::use_view_model;
use crate::player::{Player, UpdateRate};

/// Properties of [`ServerName`].
#[derive(Properties, PartialEq)]
pub(super) struct ServerNameProps {
    pub(super) player: Player,
    pub(super) server: ServerId,
}

/// The server's number, and the form for its name if the run is the user's to change.
#[component]
pub(super) fn ServerName(props: &ServerNameProps) -> Html {
    let server = props.server;
    let key = (props.player.clone(), server);
    let state = use_view_model(
        &props.player,
        UpdateRate::Throttled,
        key,
        |(player, server), run, _| {
            let name = label(run.scenario(), *server).to_owned();
            (name, player.can_rename_servers())
        },
    );
    let (name, can_rename) = &*state;
    let error = use_state_eq(|| None::<BadName>);

    // The field keeps what the user types while the run plays, and follows Undo.
    let field = use_node_ref();
    use_effect_with((Rc::clone(&state), field.clone()), {
        let error = error.setter();
        move |(state, field)| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                field.set_value(&state.0);
            }
            error.set(None);
        }
    });

    let onsubmit = {
        let (player, field, error) = (props.player.clone(), field.clone(), error.setter());
        move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(field) = field.cast::<HtmlInputElement>() {
                error.set(player.rename_server(server, &field.value()).err());
            }
        }
    };

    if name.is_empty() && !can_rename {
        return Html::default();
    }
    html! {
        <form class="server-name" data-part="server-name" {onsubmit}>
            if *can_rename {
                <input ref={field} type="text" autocomplete="off" autocapitalize="off" spellcheck="false"
                    placeholder={t!("inspector-name")} aria-label={t!("inspector-name")}
                    aria-invalid={error.is_some().then_some("true")} />
                <button type="submit" class="plain">{ t!("inspector-name-save") }</button>
            }
            if let Some(error) = *error {
                <p role="alert">{ error.message() }</p>
            }
            <p class="quiet" data-part="server-number">{ t!("inspector-number", number = server) }</p>
        </form>
    }
}
