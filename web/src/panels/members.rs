//! The panel that changes the roles of several servers at once, by joint consensus.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, ServerId};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::controls::refusal;
use raftworks_view::describe::capitalize;
use raftworks_view::explain::health_check::health_note;
use raftworks_view::panels::members::{
    MEMBER_ROLES, MemberRole, member_role_name, members, reconfiguration, summary,
};
use raftworks_view::t;
use yew::prelude::*;

use super::controls::{line_hint, segment};
use crate::components::{UiContext, use_player, use_view_model};
use crate::platform::label_id;
use crate::player::{Playback, UpdateRate};

type Roles = Vec<(ServerId, MemberRole)>;

/// Whether the user's draft can be applied now.
#[derive(Default, PartialEq)]
struct Verdict {
    /// The command that applies the draft, if it is valid and would not be refused.
    command: Option<UiCommand>,
    /// The reason for a refusal, or else the health note.
    note: Option<String>,
}

impl Verdict {
    fn check(world: &ScenarioWorld, action: Action) -> Verdict {
        let actions = vec![action];
        if let Some(reason) = refusal(world, &actions) {
            return Verdict::refused(reason.to_string());
        }
        Verdict {
            note: health_note(world, &actions),
            command: Some(UiCommand::Act(actions)),
        }
    }

    fn refused(reason: String) -> Verdict {
        Verdict {
            command: None,
            note: Some(reason),
        }
    }
}

/// Shows the current configuration and lets the user propose a new one.
#[component]
pub(crate) fn MembersForm(ui: &UiContext) -> Html {
    let view = use_player(&ui.player, |_, run, _| members(run.world()));
    // The roles that the user has chosen for all servers. Empty before a choice, once applied, and
    // in another run.
    let draft = use_state(Roles::new);
    use_effect_with(ui.player.read(Playback::run_id), {
        let draft = draft.setter();
        move |_| draft.set(Roles::new())
    });

    // A draft counts only while it has one role per server. Adding a server, or rewinding to before
    // one was added, makes it void.
    let is_edited = draft.len() == view.roles.len() && *draft != view.roles;
    let roles = if is_edited { &*draft } else { &view.roles };
    let proposal = is_edited.then(|| reconfiguration(roles));
    let verdict = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        proposal,
        |proposal, run, _| match proposal.clone() {
            Some(Ok(action)) => Verdict::check(run.world(), action),
            Some(Err(error)) => Verdict::refused(error),
            None => Verdict::default(),
        },
    );

    let apply = verdict.command.clone().map(|command| {
        let draft = draft.setter();
        ui.run.reform(move |_: MouseEvent| {
            draft.set(Roles::new());
            command.clone()
        })
    });

    let example = if view.outgoing.is_empty() {
        "reconfigure 1 2 3 stay"
    } else {
        "leave"
    };
    html! {
        <div class="members" data-part="members">
            { for (0..roles.len()).map(|index| role_picker(roles, index, &draft.setter())) }
            <div class="control-row">
                <button
                    type="button"
                    class="tool"
                    data-action="reconfigure"
                    aria-disabled={apply.is_none().then_some("true")}
                    onclick={apply}
                >
                    { t!("members-change-jointly") }
                </button>
                <p class="health-note" data-part="health-note" aria-live="polite">
                    { verdict.note.as_deref().map(capitalize) }
                </p>
            </div>
            <p>{ summary(&view) }</p>
            { line_hint(ui, example) }
        </div>
    }
}

fn role_picker(roles: &Roles, index: usize, draft: &UseStateSetter<Roles>) -> Html {
    let (server, current) = roles[index];
    let segments = MEMBER_ROLES.map(|role| {
        let mut changed = roles.clone();
        changed[index].1 = role;
        let draft = draft.clone();
        let onclick = Callback::from(move |_| draft.set(changed.clone()));
        segment(member_role_name(role), role == current, None, onclick)
    });
    html! {
        <div
            class="member"
            data-member={server.to_string()}
            role="group"
            aria-labelledby={label_id(&t!("members-server-new-role", server))}
        >
            <b translate="no">{ t!("panel-server", server) }</b>
            <div class="segments">{ for segments }</div>
        </div>
    }
}
