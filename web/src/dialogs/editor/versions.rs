//! The list of the run's earlier versions, each of which opens in the editor.

use std::rc::Rc;

use raftworks_view::editor::version::{Version, first_difference};
use raftworks_view::t;
use yew::prelude::*;

use super::state::{EditorState, Replacement};
use crate::platform;

/// Versions that the user has deleted since the editor was opened.
#[derive(Clone)]
struct Deletion {
    versions: Rc<[Version]>,
    /// Whether there was no room to bring them back.
    is_out_of_room: bool,
}

/// Renders the earlier versions, or the notice that they were deleted.
#[hook]
pub(super) fn use_version_list(state: &EditorState) -> Html {
    let deletion = use_state(|| None::<Deletion>);
    let rows = use_memo(deletion.is_some(), |_| rows(state));

    if let Some(deleted) = &*deletion {
        return deletion_notice(state, deleted, deletion.setter());
    }
    if rows.is_empty() {
        return Html::default();
    }

    let delete = {
        let state = state.clone();
        move |_| {
            if let Ok(versions) = state.player.delete_earlier_versions() {
                deletion.set(Some(Deletion {
                    versions: versions.into(),
                    is_out_of_room: false,
                }));
                platform::focus_after_render("[data-part=restore-versions]");
            }
        }
    };
    let current = Row {
        name: t!("editor-current-version").to_owned(),
        difference: String::new(),
        text: state.session.borrow().run_text().into(),
    };
    html! {
        <details class="editor-versions" data-part="versions">
            <summary class="plain">{ t!("editor-versions", count = rows.len()) }</summary>
            <ul>
                { row(state, &current, "current-version") }
                { for rows.iter().map(|version| row(state, version, "version")) }
            </ul>
            <button type="button" class="plain" data-part="delete-versions" onclick={delete}>
                { t!("editor-delete-versions") }
            </button>
        </details>
    }
}

/// A version as the list shows it.
struct Row {
    name: String,
    difference: String,
    text: Rc<str>,
}

/// Returns the rows, the latest first. Each is compared with the one above it.
fn rows(state: &EditorState) -> Vec<Row> {
    let mut later: Rc<str> = state.player.run_text().into();
    let mut rows = Vec::new();
    for version in state.player.earlier_versions().into_iter().rev() {
        let difference = first_difference(&version.text, &later);
        later = version.text.into();
        rows.push(Row {
            name: platform::local_time(version.replaced_ms as f64),
            difference,
            text: Rc::clone(&later),
        });
    }
    rows
}

fn row(state: &EditorState, row: &Row, part: &'static str) -> Html {
    let is_shown = state.contents.text == row.text;
    let replacement = Replacement {
        name: t!("editor-this-version").to_owned(),
        text: Rc::clone(&row.text),
        is_file: false,
    };
    let state = state.clone();
    let onclick = move |_| state.offer(replacement.clone());
    html! {
        <li>
            <button type="button" data-part={part} aria-current={is_shown.then_some("true")} {onclick}>
                <b>{ &row.name }</b>{ " " }<span translate="no">{ &row.difference }</span>
            </button>
        </li>
    }
}

fn deletion_notice(
    state: &EditorState,
    deletion: &Deletion,
    set_deletion: UseStateSetter<Option<Deletion>>,
) -> Html {
    let count = deletion.versions.len();
    let (state, versions) = (state.clone(), Rc::clone(&deletion.versions));
    let restore = move |_| match state.player.restore_versions(&versions) {
        Ok(()) => {
            set_deletion.set(None);
            platform::focus_after_render("[data-part=versions] summary");
        }
        Err(_) => set_deletion.set(Some(Deletion {
            versions: Rc::clone(&versions),
            is_out_of_room: true,
        })),
    };
    html! {
        <div class="editor-notice" data-part="deleted-versions">
            <p role="status">
                { t!("editor-versions-deleted", count) }
                if deletion.is_out_of_room {
                    { " " }{ t!("editor-versions-no-room") }
                }
            </p>
            <button type="button" class="button" data-part="restore-versions" onclick={restore}>
                { t!("editor-restore-versions") }
            </button>
        </div>
    }
}
