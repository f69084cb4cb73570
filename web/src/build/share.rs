//! Shares code through a link, and marks the code that came from one.

mod link;

pub(crate) use link::{SharedCode, linked_stage};
use raftworks_stages::t;
use web_sys::Element;
use yew::prelude::*;

use super::file::{SavedFile, download_button, link_button};
use crate::components::copied_link::CopiedLink;
use crate::platform;

/// Renders the contents of the Share dialog.
pub(super) fn dialog(code: &SharedCode) -> Html {
    let Some(fragment) = code.fragment() else {
        return html! { <p data-part="no-link">{ t!("share-code-too-large") }</p> };
    };

    let contents = match code.trial {
        Some(_) => t!("share-code-with-failure", stage = code.stage),
        None => t!("share-code-only", stage = code.stage),
    };
    html! {
        <div class="share-form">
            <CopiedLink link={platform::playground_url(&fragment)}
                copied={t!("share-code-copied")} not_copied={t!("share-code-copy-this")} />
            <p data-part="link-contents">{ contents }{ " " }{ t!("share-code-snapshot") }</p>
        </div>
    }
}

/// Properties of [`SharedNotice`].
#[derive(Properties, PartialEq)]
pub(super) struct SharedNoticeProps {
    /// The code that the editor shows.
    pub(super) shared: SharedCode,
    /// Returns to the user's own file.
    pub(super) on_close: Callback<()>,
}

/// The state of the question whether to replace the user's code with the shared code.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Prompt {
    Unasked,
    Asking,
    /// Looks like `Unasked`, but the notice takes the focus.
    Canceled,
}

/// Says that the code came from a link, and offers to leave or to adopt it.
#[component]
pub(super) fn SharedNotice(props: &SharedNoticeProps) -> Html {
    let node = use_node_ref();

    let prompt = use_state(|| Prompt::Unasked);
    use_effect_with((*prompt, node.clone()), |(prompt, node)| {
        // The button that changed the prompt had the focus, and is gone.
        if *prompt != Prompt::Unasked
            && let Some(element) = node.cast::<Element>()
        {
            platform::focus(&element);
        }
    });

    let switch_to = |next: Prompt| {
        let prompt = prompt.setter();
        move || prompt.set(next)
    };
    let shared = props.shared.clone();
    let on_close = props.on_close.clone();
    let contents = match *prompt {
        Prompt::Asking => confirmation(shared, on_close, switch_to(Prompt::Canceled)),
        Prompt::Unasked | Prompt::Canceled => origin(&shared, on_close, switch_to(Prompt::Asking)),
    };

    html! {
        <div ref={node} class="code-notice is-top" data-part="shared" role="group" tabindex="-1"
            aria-labelledby="shared-code-text">{ contents }</div>
    }
}

fn origin(shared: &SharedCode, on_close: Callback<()>, on_replace: impl Fn() + 'static) -> Html {
    html! {
        <>
            <p id="shared-code-text">
                <span class="tag">{ t!("shared-tag") }</span>{ " " }{ t!("shared-origin") }
                if shared.has_unknown_trial {
                    { " " }{ t!("shared-unknown-trial") }
                } else if shared.trial.is_some() {
                    { " " }{ t!("shared-trial") }
                }
            </p>
            { link_button(t!("shared-back"), "back-to-my-code", move || on_close.emit(())) }
            { link_button(t!("shared-replace"), "replace-my-code", on_replace) }
        </>
    }
}

fn confirmation(shared: SharedCode, on_close: Callback<()>, cancel: impl Fn() + 'static) -> Html {
    let file = SavedFile::get();
    let replace = move || {
        file.replace(&shared.source, shared.stage);
        on_close.emit(());
    };
    html! {
        <>
            <p id="shared-code-text">
                <b>{ t!("shared-confirm") }</b>{ " " }{ t!("shared-confirm.details") }
            </p>
            { download_button(file) }
            { link_button(t!("shared-confirm.yes"), "confirm-replace", replace) }
            { link_button(raftworks_view::t!("page-cancel"), "cancel-replace", cancel) }
        </>
    }
}
