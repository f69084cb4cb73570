//! The panel that changes the roles of several servers at once, by joint consensus.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, ServerId};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::controls::refusal;
use raftworks_view::describe::capitalize;
use raftworks_view::explain::health_check::health_note;
use raftworks_view::panels::members::{
    MEMBER_ROLES, MemberRole, MemberRow, MembersDraft, member_role_name, members, reconfiguration,
    summary,
};
use raftworks_view::server_names::named;
use raftworks_view::server_names::server_name;
use raftworks_view::t;
use yew::prelude::*;

use super::controls::{line_hint, segment};
use crate::components::{UiContext, use_player, use_view_model};
use crate::platform::label_id;
use crate::player::{Playback, UpdateRate};

/// The longest name that is shown beside its buttons. Longer names go above them.
const MAX_INLINE_NAME_CHARS: usize = 3;

/// Whether the user's draft can be applied now.
#[derive(Default, PartialEq)]
struct Verdict {
    /// Whether the draft is valid and would not be refused.
    is_applicable: bool,
    /// The reason for a refusal, or else the health note.
    note: Option<String>,
}

impl Verdict {
    fn check(world: &ScenarioWorld, action: Action) -> Verdict {
        let actions = vec![action];
        if let Some(reason) = refusal(world, &actions) {
            return Verdict::refused(named(&reason));
        }
        Verdict {
            note: health_note(world, &actions),
            is_applicable: true,
        }
    }

    fn refused(reason: String) -> Verdict {
        Verdict {
            is_applicable: false,
            note: Some(reason),
        }
    }
}

/// Shows the current configuration and lets the user propose a new one.
#[component]
pub(crate) fn MembersForm(ui: &UiContext) -> Html {
    let view = use_player(&ui.player, |_, run, _| members(run.world()));
    let draft = use_memo(ui.player.read(Playback::run_id), |_| {
        RefCell::new(MembersDraft::default())
    });
    let update = use_force_update();

    let rows = draft.borrow_mut().update(&view);
    let is_edited = rows.iter().any(|row| row.is_changed());
    let proposal = is_edited.then(|| reconfiguration(&rows));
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

    let apply = verdict.is_applicable.then(|| {
        let (ui, draft, update) = (ui.clone(), Rc::clone(&draft), update.clone());
        Callback::from(move |_: MouseEvent| {
            // During playback, the rows on screen can be a few frames behind the cluster.
            let view = ui.player.with(|run, _| members(run.world()));
            if let Ok(action) = reconfiguration(&draft.take().update(&view)) {
                ui.run.emit(UiCommand::Act(vec![action]));
            }
            update.force_update();
        })
    });
    let choose = Callback::from(move |(server, role)| {
        draft.borrow_mut().choose(server, role);
        update.force_update();
    });

    let mut names = rows.iter().map(|row| server_name(row.server));
    let has_long_names = names.any(|name| name.chars().count() > MAX_INLINE_NAME_CHARS);

    let example = if view.outgoing.is_empty() {
        "reconfigure 1 2 3 stay"
    } else {
        "leave"
    };
    html! {
        <div class={classes!("members", has_long_names.then_some("has-long-names"))} data-part="members">
            { for rows.iter().map(|&row| role_picker(row, &choose)) }
            <p class="quiet" data-part="unapplied">{ is_edited.then_some(t!("panel-members-unapplied")) }</p>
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

fn role_picker(row: MemberRow, choose: &Callback<(ServerId, MemberRole)>) -> Html {
    let server = row.server;
    let note = row.is_changed().then(|| {
        let role = member_role_name(row.current);
        label_id(&t!("panel-member-unapplied", role))
    });
    let segments = MEMBER_ROLES.map(|role| {
        let onclick = choose.reform(move |_| (server, role));
        segment(
            member_role_name(role),
            role == row.chosen,
            note.clone(),
            onclick,
        )
    });
    html! {
        <div
            class="member"
            data-member={server.to_string()}
            role="group"
            aria-labelledby={label_id(&t!("members-server-new-role", server))}
        >
            <b translate="no">{ server_name(server) }{ row.is_changed().then_some("*") }</b>
            <div class="segments">{ for segments }</div>
        </div>
    }
}
