//! Form for adding a server, and for changing the membership and quorum sizes by joint consensus.

use std::rc::Rc;

use raftworks_sim::{Action, MemberChange, MemberSettings, ServerId};
use raftworks_view::explain::health_check::health_note;
use raftworks_view::panels::members::{MEMBER_ROLES, MemberRole, members, parse_members};
use raftworks_view::{panels, t};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::components::{button, button_if, menu, use_view_model};
use crate::player::{Player, UpdateRate};

/// Properties of [`MembersForm`].
#[derive(Properties, PartialEq)]
pub(crate) struct MembersProps {
    pub player: Player,
}

/// Shows the current configuration and lets the user propose a new one.
#[component]
pub(crate) fn MembersForm(props: &MembersProps) -> Html {
    let view = use_view_model(&props.player, UpdateRate::Throttled, (), |(), run, _| {
        members(run.world())
    });
    let draft = use_state(|| None::<Vec<(ServerId, MemberRole)>>);
    let result = use_state(|| None::<Result<(), String>>);
    let typed_election = use_state(|| None::<String>);
    let typed_commit = use_state(|| None::<String>);
    let stay = use_node_ref();
    // A draft is void once a server has been added, or the run is rewound to before its addition.
    let edited = draft
        .as_ref()
        .filter(|roles| roles.len() == view.roles.len());
    let roles = edited.unwrap_or(&view.roles);
    let size_text = |typed: Option<&String>, size: usize| match typed {
        Some(text) => text.clone(),
        None if view.majority => String::new(),
        None => size.to_string(),
    };
    let election = size_text(typed_election.as_ref(), view.quorums.election);
    let commit = size_text(typed_commit.as_ref(), view.quorums.commit);
    let proposal = parse_members(roles, (election.trim(), commit.trim()));
    let note = use_health_note(&props.player, proposal.clone().ok());

    let discard = {
        let (draft, election, commit) = (
            draft.setter(),
            typed_election.setter(),
            typed_commit.setter(),
        );
        Callback::from(move |()| {
            draft.set(None);
            election.set(None);
            commit.set(None);
        })
    };
    let propose = {
        let (player, result) = (props.player.clone(), result.setter());
        Callback::from(move |change: Result<MemberChange, String>| {
            let done = change.and_then(|change| {
                let outcome = player.try_action(Action::Change { change, by: None });
                outcome.map_err(|reason| reason.to_string())
            });
            result.set(Some(done));
        })
    };
    let replace = {
        let (propose, discard, stay) = (propose.clone(), discard.clone(), stay.clone());
        Callback::from(move |()| {
            let stay = stay.cast::<HtmlInputElement>().is_some_and(|b| b.checked());
            propose.emit(
                proposal
                    .clone()
                    .map(|members| MemberChange::Replace { members, stay }),
            );
            discard.emit(());
        })
    };
    let leave = propose.reform(|()| Ok(MemberChange::Leave));
    let add_server = {
        let (player, result) = (props.player.clone(), result.setter());
        Callback::from(move |()| {
            player.act(Action::AddServer);
            result.set(None);
        })
    };
    html! {
        <div class="members" data-part="members">
            <p>{ panels::members::summary(&view) }</p>
            <div class="actions">
                { button(t!("command-add-server"), "add-member", t!("members-add-server-title"), add_server) }
            </div>
            <table>
                <thead>
                    <tr>
                        <th scope="col">{ t!("members-server") }</th>
                        <th scope="col">{ t!("members-new-role") }</th>
                    </tr>
                </thead>
                <tbody>
                    { for roles.iter().map(|&(id, role)| {
                        row(id, role, &{
                            let (roles, draft) = (roles.clone(), draft.setter());
                            Callback::from(move |role: MemberRole| {
                                let mut roles = roles.clone();
                                for (_, old) in roles.iter_mut().filter(|(other, _)| *other == id) {
                                    *old = role;
                                }
                                draft.set(Some(roles));
                            })
                        })
                    }) }
                </tbody>
            </table>
            <div class="quorums">
                <label>
                    { t!("members-voters-elect") }
                    <input
                        type="text"
                        oninput={store_input(typed_election.setter())}
                        name="election"
                        size="3"
                        placeholder={t!("members-majority")}
                        value={election}
                        autocomplete="off"
                    />
                </label>
                <label>
                    { t!("members-voters-commit") }
                    <input
                        type="text"
                        oninput={store_input(typed_commit.setter())}
                        name="commit"
                        size="3"
                        placeholder={t!("members-majority")}
                        value={commit}
                        autocomplete="off"
                    />
                </label>
                <label><input type="checkbox" ref={stay} name="stay" />{ t!("members-stay-joint") }</label>
            </div>
            <p class="members-note" aria-live="polite">{ menu::health_note(note.as_deref()) }</p>
            <div class="actions">
                {
                    button_if(
                        edited.is_some() || view.leader.is_some(),
                        t!("members-change-jointly"),
                        "reconfigure",
                        t!("members-change-jointly-title"),
                        replace,
                    )
                }
                { button_if(!view.outgoing.is_empty(), t!("members-leave-joint"), "leave-joint", "", leave) }
                if edited.is_some() {
                    { button(t!("members-undo-choice"), "undo-members", "", discard) }
                }
            </div>
            <div role="status" data-part="members-said">
                { match &*result {
                    None => Html::default(),
                    Some(Ok(())) => html! { <p>{ t!("members-change-taken") }</p> },
                    Some(Err(message)) => html! { <p class="notice">{ message }</p> },
                } }
            </div>
            <p class="quiet">{ t!("members-one-at-a-time") }</p>
        </div>
    }
}

/// Returns the health check's note about changing the membership to `members`.
#[hook]
fn use_health_note(player: &Player, members: Option<MemberSettings>) -> Rc<Option<String>> {
    use_view_model(player, UpdateRate::Throttled, members, |members, run, _| {
        let change = MemberChange::Replace {
            members: members.clone()?,
            stay: false,
        };
        health_note(run.world(), &[Action::Change { change, by: None }])
    })
}

fn store_input(text: UseStateSetter<Option<String>>) -> Callback<InputEvent> {
    Callback::from(move |event: InputEvent| {
        let field = event.target_dyn_into::<HtmlInputElement>();
        text.set(field.map(|field| field.value()));
    })
}

fn row(id: ServerId, role: MemberRole, set: &Callback<MemberRole>) -> Html {
    let set = set.clone();
    let onchange = Callback::from(move |event: Event| {
        let select = event.target_dyn_into::<HtmlSelectElement>();
        let chosen =
            select.and_then(|select| MEMBER_ROLES.get(select.selected_index() as usize).copied());
        if let Some(role) = chosen {
            set.emit(role);
        }
    });
    html! {
        <tr key={id.0.to_string()}>
            <th scope="row">{ format!("S{id}") }</th>
            <td>
                <select
                    aria-label={t!("members-server-new-role", server = id)}
                    data-member={id.0.to_string()}
                    {onchange}
                >
                { for MEMBER_ROLES.iter().map(|&other| html! {
                    <option key={panels::members::member_role_name(other)} selected={other == role}>
                        { panels::members::member_role_name(other) }
                    </option>
                }) }
            </select></td>
        </tr>
    }
}
