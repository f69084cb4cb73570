//! Modal dialogs: command palette, contents, scenario editor, sharing, help and traces.
//!
//! Opening a dialog pauses playback.

mod contents;
mod editor;
mod palette;

use raftworks_view::app::commands::{UiCommand, global_commands};
use raftworks_view::markup::escape;
use raftworks_view::app::share_link::{decode, from_start, with_tab};
use raftworks_view::app::state::{Dialog, Tab, UiChange};
use raftworks_view::t;
use raftworks_view::describe;
use web_sys::{HtmlDialogElement, HtmlInputElement};
use yew::prelude::*;

use contents::Contents;
use editor::{Draft, Editor};
use palette::CommandPalette;
use crate::panels::inspector;
use crate::trace::dialog::TraceDialog;
use crate::trace::io::{TraceInput, TraceIo, TraceTask};
use crate::platform;
use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, button, use_language};

/// Properties of [`Dialogs`].
#[derive(Properties, PartialEq)]
pub(crate) struct DialogsProps {
    pub(crate) ui: UiContext,
    /// The file that was last dropped on the page.
    pub(crate) dropped: Option<web_sys::File>,
}

/// Renders the open dialog, if any, in a single `<dialog>` element.
#[component]
pub(crate) fn Dialogs(props: &DialogsProps) -> Html {
    let DialogsProps { ui, dropped } = props;
    let player = &ui.player;
    use_language(player);
    let dialog_ref = use_node_ref();
    let draft = use_state(Draft::default);
    let tracing = use_memo(player.clone(), |player| TraceIo::new(player.clone()));
    let open = ui
        .run
        .reform(|dialog| UiCommand::Ui(UiChange::OpenDialog(dialog)));
    let close = ui.run.reform(|()| UiCommand::Ui(UiChange::CloseDialog));
    {
        let tracing = (*tracing).clone();
        use_effect_with(dropped.clone(), move |dropped| {
            if let Some(file) = dropped {
                tracing.queue(TraceTask::Read(TraceInput::File(file.clone())));
            }
        });
    }
    let shown = ui.page.dialog;
    // Set when we close the dialog ourselves. The browser fires `close` asynchronously.
    let closing = use_mut_ref(|| false);
    {
        let (dialog_ref, player, closing) = (dialog_ref.clone(), player.clone(), closing.clone());
        use_effect_with(shown, move |shown| {
            let Some(dialog) = dialog_ref.cast::<HtmlDialogElement>() else {
                return;
            };
            if shown.is_some() && !dialog.open() {
                player.pause();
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
    }
    // Route Escape through our own close command, so that the state is already updated if another
    // dialog is opened at once. Ignore `cancel` events that bubble from file inputs.
    let oncancel = {
        let (dialog_ref, close) = (dialog_ref.clone(), close.clone());
        Callback::from(move |event: Event| {
            let from = event.target_dyn_into::<HtmlDialogElement>();
            if from.is_some() && from == dialog_ref.cast::<HtmlDialogElement>() {
                event.prevent_default();
                close.emit(());
            }
        })
    };
    // The browser can close the dialog on its own. Ignore the event if we closed it, because
    // another dialog may have been requested since.
    let onclose = {
        let close = close.clone();
        Callback::from(move |_: Event| {
            if !closing.take() {
                close.emit(());
            }
        })
    };
    // A click on the backdrop closes the dialog.
    let onclick = {
        let (dialog_ref, close) = (dialog_ref.clone(), close.clone());
        Callback::from(move |event: MouseEvent| {
            let target = event.target_dyn_into::<web_sys::Element>();
            if target.is_some() && target == dialog_ref.cast::<web_sys::Element>() {
                close.emit(());
            }
        })
    };
    let title = shown.map_or("", title);
    let inside = match shown {
        Some(Dialog::Palette) => html! { <CommandPalette ..ui.clone() /> },
        Some(Dialog::Contents) => html! { <Contents ..ui.clone() /> },
        Some(Dialog::Edit) => {
            html! { <Editor player={player.clone()} close={close.clone()} draft={(*draft).clone()} tracing={(*tracing).clone()} {open} /> }
        }
        Some(Dialog::Share) => html! { <ShareDialog ..ui.clone() /> },
        Some(Dialog::Help) => help(),
        Some(Dialog::Traces) => {
            html! { <TraceDialog player={player.clone()} tracing={(*tracing).clone()} close={close.clone()} /> }
        }
        None => Html::default(),
    };
    let class = classes!(
        "dialog",
        (shown == Some(Dialog::Palette)).then_some("is-find")
    );
    html! {
        <dialog ref={dialog_ref} {class} data-part="dialog" aria-label={title} {oncancel} {onclose} {onclick}>
            if shown != Some(Dialog::Palette) {
                <div class="panel-title">
                    <h2>{ title }</h2>
                    <button type="button" data-action="close-dialog" aria-label={t!("page-close")} onclick={close.reform(|_: MouseEvent| ())}>{ icon(Icon::Cross) }</button>
                </div>
            }
            <div class="dialog-body">{ inside }</div>
        </dialog>
    }
}

fn title(dialog: Dialog) -> &'static str {
    match dialog {
        Dialog::Palette => t!("palette-title"),
        Dialog::Contents => describe::contents(),
        Dialog::Edit => t!("editor-title"),
        Dialog::Share => t!("page-share-moment"),
        Dialog::Help => t!("help-title"),
        Dialog::Traces => t!("trace-title"),
    }
}

/// The share dialog: links and embed code for the current state. Copies the link on opening, if the
/// browser allows it.
#[component]
fn ShareDialog(ui: &UiContext) -> Html {
    // Embeds have no tabs, so their snippets use the link without one.
    let bare = use_memo((), |()| ui.player.link());
    let link = use_memo((), |()| match bare.split_once('#') {
        Some((address, moment)) if ui.page.tab.belongs_to(Tab::Labs) => {
            let moment = with_tab(ui.page.tab, ui.page.lab_query(), moment);
            [address, "#", &moment].concat()
        }
        _ => (*bare).clone(),
    });
    let copied = use_state(|| None::<bool>);
    let copy = {
        let (link, copied) = (link.clone(), copied.clone());
        Callback::from(move |()| {
            let copied = copied.clone();
            platform::copy_to_clipboard(&link, move |worked| copied.set(Some(worked)));
        })
    };
    {
        let copy = copy.clone();
        use_effect_with((), move |()| copy.emit(()));
    }
    let status = match *copied {
        Some(true) => t!("page-copied"),
        Some(false) => t!("page-copy-this"),
        None => "",
    };
    let select_all = Callback::from(|event: FocusEvent| {
        if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
            input.select();
        }
    });
    let (page, moment) = bare.split_once('#').unwrap_or((&bare, ""));
    let from_start = decode(moment).map(|link| from_start(ui.page.tab, link));
    let from_start = [page, "#", &from_start.unwrap_or_default()].concat();
    let folder = page.rsplit_once('/').map_or("", |(folder, _)| folder);
    let (folder, moment) = (escape::html(folder), escape::html(moment));
    let element = format!(
        "<script type=\"module\" src=\"{folder}/raft-playground.js\"></script> <raft-playground link=\"#{moment}\"></raft-playground>"
    );
    let frame = format!(
        "<iframe src=\"{folder}/embed.html?autoplay=0#{moment}\" title=\"Raft\" width=\"100%\" height=\"480\" loading=\"lazy\" allow=\"fullscreen\"></iframe>"
    );
    let snippet = |label: &'static str, part: &'static str, text: String| {
        let onfocus = select_all.clone();
        html! { <label>{ label }<input type="text" readonly=true data-part={part} value={text} {onfocus} /></label> }
    };
    html! {
        <div class="share-form">
            <p aria-live="polite" data-part="copied">{ status }</p>
            { snippet(t!("page-link"), "link", (*link).clone()) }
            <div class="actions">{ button(t!("page-copy-link"), "copy-link", "", copy) }</div>
            { snippet(t!("page-link-from-start"), "link-from-start", from_start) }
            { snippet(t!("page-for-your-page"), "embed-code", element) }
            { snippet(t!("page-without-script"), "frame-code", frame) }
        </div>
    }
}

/// Renders the help dialog: keyboard shortcuts from the command table, and the legend.
fn help() -> Html {
    let commands = global_commands();
    let keys = commands.iter().filter(|offer| !offer.shortcut.is_empty());
    html! {
        <div class="help">
            <h3>{ t!("help-keys-title") }</h3>
            <dl class="keys">
                { for keys.map(|offer| html! {
                    <div key={offer.shortcut}><dt><kbd>{ offer.shortcut }</kbd></dt><dd>{ &offer.name }</dd></div>
                }) }
            </dl>
            { inspector::legend() }
        </div>
    }
}
