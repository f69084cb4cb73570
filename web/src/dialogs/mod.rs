//! The playground's modal dialogs, such as the command palette, the list of built-in scenarios and
//! the scenario editor.
//!
//! Playback pauses while a dialog is open.

mod answers;
mod editor;
mod help;
mod palette;
mod recap;
mod share;
mod table_of_contents;

use std::cell::RefCell;
use std::rc::Rc;

use editor::{Draft, Editor};
use help::help;
use palette::CommandPalette;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Dialog, Tab, UiChange};
use raftworks_view::t;
use share::ShareDialog;
use table_of_contents::Contents;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use crate::components::UiContext;
use crate::components::icons::{Icon, icon};
use crate::platform;
use crate::player::{LivePart, Playback, Player};
use crate::recording::open::Source;

/// Properties of [`Dialogs`].
#[derive(Properties, PartialEq)]
pub(crate) struct DialogsProps {
    pub(crate) ui: UiContext,
    /// The file that was last dropped on the page.
    pub(crate) dropped: Option<web_sys::File>,
    /// The contents of the Build tab's Share dialog, whose code is downloaded with that tab.
    pub(crate) share_code: Html,
}

/// Renders the open dialog, if any, in a single `<dialog>` element.
#[component]
pub(crate) fn Dialogs(props: &DialogsProps) -> Html {
    let DialogsProps {
        ui,
        dropped,
        share_code,
    } = props;
    let player = &ui.player;
    let dialog_ref = use_node_ref();
    let draft = use_state(Draft::default);

    let open = ui
        .run
        .reform(|dialog| UiCommand::Ui(UiChange::OpenDialog(dialog)));
    let close = ui.run.reform(|()| UiCommand::Ui(UiChange::CloseDialog));

    let shown = ui.state.dialog;
    let (open_recording, recording_error) = use_recording_opener(player, shown, &open);
    use_dropped_file_opener(player, dropped.as_ref(), &open_recording);
    let is_closing = use_modal(player, &dialog_ref, shown);

    let oncancel = on_escape(&dialog_ref, &close);
    let onclose = on_closed_by_browser(is_closing, &close);
    let onclick = on_backdrop_click(&dialog_ref, &close);

    let title = shown.map_or("", |dialog| title(dialog, ui.state.tab));
    let body = match shown {
        Some(Dialog::Palette) => html! { <CommandPalette ..ui.clone() /> },
        Some(Dialog::Contents) => html! { <Contents ..ui.clone() /> },
        Some(Dialog::Recap) => recap::recap(ui),
        Some(Dialog::Edit) => html! {
            <Editor player={player.clone()} close={close.clone()} draft={(*draft).clone()} />
        },
        Some(Dialog::Share) => share_body(ui, share_code),
        Some(Dialog::Recordings) => {
            crate::recording::dialog::dialog(&open_recording, recording_error.as_deref())
        }
        Some(Dialog::Help) => help(ui),
        None => Html::default(),
    };

    let class = classes!(
        "dialog",
        (shown == Some(Dialog::Palette)).then_some("is-find"),
        (shown == Some(Dialog::Recordings)).then_some("is-small")
    );
    html! {
        <dialog
            ref={dialog_ref}
            {class}
            data-part="dialog"
            aria-label={title}
            {oncancel}
            {onclose}
            {onclick}
        >
            if shown != Some(Dialog::Palette) {
                { title_bar(title, &close) }
            }
            <div class="dialog-body">{ body }</div>
        </dialog>
    }
}

fn title_bar(title: &'static str, close: &Callback<()>) -> Html {
    html! {
        <div class="panel-title">
            <h2>{ title }</h2>
            <button
                type="button"
                data-action="close-dialog"
                aria-label={t!("page-close")}
                onclick={close.reform(|_: MouseEvent| ())}
            >
                { icon(Icon::Cross) }
            </button>
        </div>
    }
}

fn share_body(ui: &UiContext, share_code: &Html) -> Html {
    if ui.state.tab == Tab::Build {
        share_code.clone()
    } else if ui.player.shows_recording() {
        share::recording(&ui.player)
    } else if ui.player.live().is_some() {
        ui.live_part(LivePart::Share).unwrap_or_default()
    } else {
        html! { <ShareDialog ..ui.clone() /> }
    }
}

/// Keeps the `<dialog>` element open for as long as a dialog is `shown`.
///
/// Returns a flag that is set when we close the element ourselves. The browser fires the `close`
/// event asynchronously, and its handler could not otherwise tell who caused it.
#[hook]
fn use_modal(player: &Player, dialog_ref: &NodeRef, shown: Option<Dialog>) -> Rc<RefCell<bool>> {
    let is_closing = use_mut_ref(|| false);

    let player = player.clone();
    let dialog_ref = dialog_ref.clone();
    let closing = Rc::clone(&is_closing);
    use_effect_with(shown, move |shown| {
        let Some(dialog) = dialog_ref.cast::<HtmlDialogElement>() else {
            return;
        };
        if shown.is_some() && !dialog.open() {
            player.update(Playback::interrupt);
            if !platform::has_visible_focus() {
                // The browser would restore the focus to this button when the dialog closes.
                platform::blur_focused_button();
            }
            let _ = dialog.show_modal();
        } else if shown.is_none() && dialog.open() {
            *closing.borrow_mut() = true;
            dialog.close();
        }
    });

    is_closing
}

/// Returns the `cancel` handler. It routes Escape through our own close command, so that the state
/// is already updated if another dialog is opened at once.
fn on_escape(dialog_ref: &NodeRef, close: &Callback<()>) -> Callback<Event> {
    let dialog_ref = dialog_ref.clone();
    let close = close.clone();
    Callback::from(move |event: Event| {
        // File inputs fire `cancel` events too, which bubble up to the dialog.
        let target = event.target_dyn_into::<HtmlDialogElement>();
        if target.is_some() && target == dialog_ref.cast::<HtmlDialogElement>() {
            event.prevent_default();
            close.emit(());
        }
    })
}

/// Returns the `close` handler, which updates the state if the browser closes the dialog on its own.
fn on_closed_by_browser(is_closing: Rc<RefCell<bool>>, close: &Callback<()>) -> Callback<Event> {
    let close = close.clone();
    Callback::from(move |_: Event| {
        // If we closed it ourselves, another dialog may have been requested since.
        let was_closed_by_us = is_closing.take();
        if !was_closed_by_us {
            close.emit(());
        }
    })
}

fn on_backdrop_click(dialog_ref: &NodeRef, close: &Callback<()>) -> Callback<MouseEvent> {
    let dialog_ref = dialog_ref.clone();
    let close = close.clone();
    Callback::from(move |event: MouseEvent| {
        // A click on the backdrop has the `<dialog>` element itself as its target.
        let target = event.target_dyn_into::<web_sys::Element>();
        if target.is_some() && target == dialog_ref.cast::<web_sys::Element>() {
            close.emit(());
        }
    })
}

fn close_and_run(ui: &UiContext, command: UiCommand) -> Callback<MouseEvent> {
    let run = ui.run.clone();
    Callback::from(move |_: MouseEvent| {
        run.emit(UiCommand::Ui(UiChange::CloseDialog));
        run.emit(command.clone());
    })
}

/// Returns a callback that opens a recording, and the reason why the last one could not be opened.
/// The Recordings dialog opens to show that reason, which is forgotten when it closes.
#[hook]
fn use_recording_opener(
    player: &Player,
    shown: Option<Dialog>,
    open_dialog: &Callback<Dialog>,
) -> (Callback<Source>, Option<String>) {
    let error = use_state_eq(|| None::<String>);
    let set_error = error.setter();
    use_effect_with(shown == Some(Dialog::Recordings), move |&is_shown| {
        move || {
            if is_shown {
                set_error.set(None);
            }
        }
    });

    let player = player.clone();
    let open_dialog = open_dialog.clone();
    let set_error = error.setter();
    let open = Callback::from(move |source: Source| {
        set_error.set(None);

        let player = player.clone();
        let open_dialog = open_dialog.clone();
        let set_error = set_error.clone();
        wasm_bindgen_futures::spawn_local(async move {
            let id = player.begin_loading();
            if let Err(message) = crate::recording::open::open(&player, id, source).await {
                set_error.set(Some(message));
                open_dialog.emit(Dialog::Recordings);
            }
        });
    });

    (open, (*error).clone())
}

/// Opens a dropped `.raft` file as a scenario, and any other file as a recording, because bug
/// trackers make people rename their attachments.
#[hook]
fn use_dropped_file_opener(
    player: &Player,
    dropped: Option<&web_sys::File>,
    open_recording: &Callback<Source>,
) {
    let player = player.clone();
    let open_recording = open_recording.clone();
    use_effect_with(dropped.cloned(), move |dropped| match dropped.clone() {
        Some(file) if has_extension(&file, "raft") => {
            wasm_bindgen_futures::spawn_local(open_scenario_file(player, file));
        }
        Some(file) => open_recording.emit(Source::File(file)),
        None => {}
    });
}

fn has_extension(file: &web_sys::File, wanted: &str) -> bool {
    file.name()
        .rsplit_once('.')
        .is_some_and(|(_, extension)| extension.eq_ignore_ascii_case(wanted))
}

/// Opens a scenario file in Explore. If it is invalid, reports why and leaves the run unchanged.
async fn open_scenario_file(player: Player, file: web_sys::File) {
    // One byte more than the limit is enough for the parser to reject the file.
    let limit = raftworks_scenario::MAX_TEXT_BYTES as f64 + 1.0;
    let start = file.slice_with_f64_and_f64(0.0, limit).ok();
    let bytes = match start {
        Some(start) => platform::read_file(&start).await,
        None => None,
    };
    let Some(bytes) = bytes else {
        return player.notify(t!("recording-error-read").to_owned());
    };

    match player.open_text(&String::from_utf8_lossy(&bytes)) {
        Ok(()) => player.autoplay(),
        Err(error) => player.notify(t!("player-dropped-scenario", name = file.name(), error)),
    }
}

fn title(dialog: Dialog, tab: Tab) -> &'static str {
    match dialog {
        Dialog::Palette => t!("palette-title"),
        Dialog::Contents => t!("command-contents"),
        Dialog::Recap => t!("recap-title"),
        Dialog::Edit => t!("editor-title"),
        Dialog::Share if tab == Tab::Build => raftworks_stages::t!("share-code-title"),
        Dialog::Share => t!("page-share-moment"),
        Dialog::Help => t!("help-title"),
        Dialog::Recordings => t!("command-open-recording"),
    }
}

/// Renders the open dialog, if any.
pub(crate) fn dialog(ui: &UiContext, dropped: Option<web_sys::File>, share_code: Html) -> Html {
    html! { <Dialogs ui={ui.clone()} {dropped} {share_code} /> }
}
