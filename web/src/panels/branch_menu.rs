//! Menu for switching between and deleting branches: the alternative histories that arise
//! when the user rewinds a run and acts differently.

use raftworks_view::app::branches::list::{BranchView, branches};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::UiChange;
use raftworks_view::{app, t};
use yew::prelude::*;

use crate::components::{UiContext, button, use_player, with_tooltip};

/// The deepest indentation that the style sheet has a class for.
const MAX_DEPTH: usize = 4;

/// The branch menu. Renders nothing until there are at least two branches.
#[component]
pub(crate) fn BranchMenu(ui: &UiContext) -> Html {
    let player = &ui.player;
    let list = use_player(player, |player, _, _| {
        player.read(|playback| branches(&playback.work.tree))
    });
    if list.len() < 2 {
        return Html::default();
    }

    let name = list
        .iter()
        .find(|branch| branch.current)
        .map_or(t!("branch-original"), |branch| &branch.name)
        .to_owned();
    html! {
        <details class="menu branches up" data-part="branches" ontoggle={scroll_to_list}>
            <summary data-action="branches" aria-description={t!("branch-title")}>
                <span class="clipped">
                    { with_tooltip(&t!("branch-menu", name), Some(t!("branch-title"))) }
                </span>
            </summary>
            <div class="menu-body branch-list">
                <h2>{ t!("branch-title") }</h2>
                <ul>{ for list.iter().map(|branch| branch_row(ui, branch)) }</ul>
                <p class="quiet">{ t!("branch-hint") }</p>
            </div>
        </details>
    }
}

/// Brings the open list into view. In a panel, it unfolds below its button, which may be the last
/// thing that a phone has room for.
#[expect(clippy::needless_pass_by_value, reason = "Yew passes events by value")]
fn scroll_to_list(event: Event) {
    let menu: web_sys::Element = event.target_unchecked_into();
    if menu.has_attribute("open") && matches!(menu.closest(".open-panel"), Ok(Some(_))) {
        menu.scroll_into_view();
    }
}

fn branch_row(ui: &UiContext, branch: &BranchView) -> Html {
    let id = branch.id;
    let switch = {
        let ui = ui.clone();
        Callback::from(move |()| {
            ui.player.update(|playback| playback.switch_branch(id));
            ui.run.emit(UiCommand::Ui(UiChange::ActionApplied));
        })
    };
    let remove = {
        let player = ui.player.clone();
        Callback::from(move |()| {
            player.update(|playback| playback.work.tree.delete(id));
        })
    };

    let play = if branch.current {
        t!("branch-current")
    } else {
        t!("branch-play")
    };
    let origin = branch
        .forked_from
        .as_ref()
        .map(|fork| app::branches::fork_label(&fork.parent_name, fork.time_us));
    let class = classes!(
        "branch",
        branch.current.then_some("current"),
        format!("depth-{}", branch.depth.min(MAX_DEPTH))
    );

    html! {
        <li key={id} {class}>
            <b>{ &branch.name }</b>
            // The active branch keeps this button, so that switching does not lose the focus.
            { button(play, &format!("play-branch-{id}"), t!("branch-play-title"), switch) }
            if !branch.current {
                { button("✕", &format!("remove-branch-{id}"), t!("branch-delete-title"), remove) }
            }
            <span class="quiet branch-left">{ origin }</span>
        </li>
    }
}
