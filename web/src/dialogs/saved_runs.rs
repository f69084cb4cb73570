//! The dialog with all saved runs, to open, rename or delete them.

use std::rc::Rc;

use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::UiChange;
use raftworks_view::t;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::save_run_file;
use crate::components::{UiContext, text_button};
use crate::panels::file_of_alert;
use crate::panels::saved_runs::{ListedRuns, details, title, use_listed_runs};
use crate::platform;
use crate::player::{Header, MAX_MEGABYTES, MAX_NAME_CHARS, Player};

/// Number of rows that one frame adds, so that the first rows of a long list appear at once.
const ROWS_PER_FRAME: usize = 25;

/// The runs that wait for room, and then the saved ones.
#[component]
pub(super) fn SavedRuns(ui: &UiContext) -> Html {
    let player = &ui.player;
    use_effect_with(player.clone(), Player::keep_runs_in_browser);
    let listed = use_listed_runs(player);

    let run = ui.run.clone();
    let open = use_callback(player.clone(), move |key, player| {
        run.emit(UiCommand::Ui(UiChange::CloseDialog));
        player.open_saved_run(key);
    });

    let used = kilobytes(listed.runs.iter().map(|run| run.bytes()).sum());
    let minute = platform::date_ms() / 60_000;
    let unsaved = player.unsaved_runs();
    html! {
        <div class="run-list">
            <p class="quiet">
                if listed.runs.is_empty() {
                    { t!("runs-none") }
                } else {
                    { t!("runs-usage", used, megabytes = MAX_MEGABYTES) }
                }
            </p>
            <ul>{ for unsaved.iter().rev().map(|alert| unsaved_row(player, &alert.run.header)) }</ul>
            <ul><Rows player={player.clone()} {listed} start=0 {minute} {open} /></ul>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct RowsProps {
    player: Player,
    listed: Rc<ListedRuns>,
    /// The index of the first run.
    start: usize,
    /// The minute in which the list was rendered, so that the ages advance.
    minute: u64,
    open: Callback<u64>,
}

/// Some rows, followed in the next frame by the rest. Adding those renders no earlier row again.
#[component]
fn Rows(props: &RowsProps) -> Html {
    let RowsProps {
        player,
        listed,
        open,
        ..
    } = props;
    let end = props.start + ROWS_PER_FRAME;
    let is_painted = use_state(|| false);
    let set_painted = is_painted.setter();
    use_effect_with((), move |()| {
        let frame = platform::FrameScheduler::new(move |_| set_painted.set(true));
        frame.request();
        move || drop(frame)
    });

    let rows = listed.rows(props.start..end).map(|(run, details)| {
        let details = t!("runs-size", details, size = kilobytes(run.bytes()));
        let is_open = Some(run.key) == listed.open_key;
        html! {
            <Row key={run.key} player={player.clone()} run={run.clone()} {details} {is_open} open={open.clone()} />
        }
    });
    html! {
        <>
            <>{ for rows }</>
            if *is_painted && end < listed.runs.len() {
                <Rows player={player.clone()} listed={listed.clone()} start={end} minute={props.minute} open={open.clone()} />
            }
        </>
    }
}

fn unsaved_row(player: &Player, run: &Header) -> Html {
    let save = file_of_alert(player, run.key, Callback::from(|run| save_run_file(&run)));
    html! {
        <li key={run.key} data-part="unsaved-run">
            <p class="run-name">
                <b>{ title(run) }</b>
                <small><strong>{ t!("runs-waiting") }</strong>{ " · " }{ details(run, platform::date_ms()) }</small>
            </p>
            { text_button("plain", "save-run", t!("runs-save-file"), save) }
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    player: Player,
    run: Header,
    details: String,
    is_open: bool,
    /// Opens the run with a key.
    open: Callback<u64>,
}

#[component]
fn Row(props: &RowProps) -> Html {
    let RowProps { player, run, .. } = props;
    let key = run.key;
    let is_renaming = use_state(|| false);

    // The focus returns to the button that the form has replaced.
    let rename_button = use_node_ref();
    use_effect_with(
        (*is_renaming, rename_button.clone()),
        |(is_renaming, button)| {
            let (was_renaming, button) = (*is_renaming, button.clone());
            move || {
                if was_renaming && let Some(button) = button.cast() {
                    platform::focus(&button);
                }
            }
        },
    );

    if *is_renaming {
        let close = move |()| is_renaming.set(false);
        return html! { <li><NameForm player={player.clone()} run={run.clone()} {close} /></li> };
    }

    let name_id = format!("run-{key}");
    let open = props.open.reform(move |_: MouseEvent| key);
    let rename = move |_| is_renaming.set(true);
    let player = player.clone();
    let delete = move |_| player.delete_saved_run(key);
    html! {
        <li data-part="listed-run">
            <button type="button" class="run-name" id={name_id.clone()} aria-current={props.is_open.then_some("true")} onclick={open}>
                <b>{ title(run) }</b>
                <small>{ &props.details }</small>
            </button>
            if run.is_readable() {
                <button ref={rename_button} type="button" class="plain" data-action="rename-run" aria-describedby={name_id.clone()} onclick={rename}>
                    { t!("runs-rename") }
                </button>
            }
            if props.is_open {
                <small class="run-mark">{ t!("runs-open-now") }</small>
            } else {
                <button type="button" class="plain" data-action="delete-listed-run" aria-describedby={name_id} onclick={delete}>
                    { t!("runs-delete-short") }
                </button>
            }
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct NameFormProps {
    player: Player,
    run: Header,
    close: Callback<()>,
}

/// The field for a run's name. Enter saves it, and Escape leaves the name as it was.
#[component]
fn NameForm(NameFormProps { player, run, close }: &NameFormProps) -> Html {
    let has_failed = use_state(|| false);
    let field = use_node_ref();
    use_effect_with((field.clone(), title(run).to_owned()), |(field, name)| {
        if let Some(field) = field.cast::<HtmlInputElement>() {
            field.set_value(name);
            let _ = field.focus();
            field.select();
        }
    });

    let onsubmit = {
        let (player, close, key) = (player.clone(), close.clone(), run.key);
        let (field, has_failed) = (field.clone(), has_failed.setter());
        move |event: SubmitEvent| {
            event.prevent_default();
            let name = field.cast::<HtmlInputElement>().map(|field| field.value());
            match player.rename_saved_run(key, &name.unwrap_or_default()) {
                Ok(()) => close.emit(()),
                Err(_) => has_failed.set(true),
            }
        }
    };
    let cancel = close.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" && !platform::is_composing(&event) {
            // The dialog stays open.
            event.prevent_default();
            event.stop_propagation();
            cancel.emit(());
        }
    };

    html! {
        <form {onsubmit} {onkeydown}>
            <input ref={field} type="text" data-unfinished="" aria-label={t!("runs-name")} maxlength={MAX_NAME_CHARS.to_string()} />
            <button type="submit" class="plain">{ t!("runs-save-name") }</button>
            { text_button("plain", "cancel-rename", t!("runs-cancel"), close.reform(drop)) }
            if *has_failed {
                <p class="notice" role="alert">{ t!("runs-rename-failed") }</p>
            }
        </form>
    }
}

fn kilobytes(bytes: usize) -> usize {
    bytes.div_ceil(1_000)
}
