//! The rows of the Share dialogs, each with a text and a button that copies it.

use raftworks_view::t;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::with_tooltip;
use crate::platform::{self, Timeout, label_id};

/// The time for which a button says that it has copied, in milliseconds.
const CONFIRMATION_MS: u32 = 2_000;

/// Properties of [`CopiedLink`].
#[derive(Properties, PartialEq)]
pub(crate) struct CopiedLinkProps {
    pub(crate) link: String,
    /// The status once the link is on the clipboard.
    pub(crate) copied: &'static str,
    /// The status if the browser refuses to copy it.
    pub(crate) not_copied: &'static str,
}

/// A link with a Copy button. Copies the link on opening and whenever it changes, if the browser allows it.
#[component]
pub(crate) fn CopiedLink(props: &CopiedLinkProps) -> Html {
    // `None` until the browser has answered.
    let is_copied = use_state(|| None);
    use_effect_with(props.link.clone(), {
        let is_copied = is_copied.setter();
        move |link: &String| {
            platform::copy_reserved(link, move |answer| is_copied.set(Some(answer)));
        }
    });

    let message = match *is_copied {
        None => "",
        Some(true) => props.copied,
        Some(false) => props.not_copied,
    };
    html! {
        <>
            <p aria-live="polite" data-part="copied">{ message }</p>
            <LinkRow label={t!("share-link")} part="link" text={props.link.clone()} />
        </>
    }
}

/// Properties of [`LinkRow`].
#[derive(Properties, PartialEq)]
pub(crate) struct LinkRowProps {
    pub(crate) label: &'static str,
    /// The purpose of the text, if the label does not say it.
    #[prop_or_default]
    pub(crate) hint: Option<&'static str>,
    /// Identifies the field in tests.
    pub(crate) part: &'static str,
    pub(crate) text: String,
}

/// A read-only field and its Copy button. If the browser refuses to copy, the button selects the
/// text instead.
#[component]
pub(crate) fn LinkRow(props: &LinkRowProps) -> Html {
    let field = use_node_ref();
    let is_copied = use_state(|| false);
    use_effect_with(*is_copied, {
        let is_copied = is_copied.setter();
        move |&is_shown| {
            let reset =
                is_shown.then(|| Timeout::new(CONFIRMATION_MS, move || is_copied.set(false)));
            move || drop(reset)
        }
    });

    let onclick = {
        let text = props.text.clone();
        let field = field.clone();
        let is_copied = is_copied.setter();
        move |_| copy(&text, field.clone(), is_copied.clone())
    };
    let onfocus = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();

    let action = if *is_copied {
        t!("share-copy-done")
    } else {
        t!("share-copy")
    };
    html! {
        <div class="link-row">
            <label>
                { with_tooltip(props.label, props.hint) }
                <input ref={field} type="text" readonly=true data-part={props.part}
                    aria-description={props.hint} value={props.text.clone()} {onfocus} />
            </label>
            <button type="button" class="button" data-action={["copy-", props.part].concat()}
                aria-describedby={label_id(props.label)} data-announce={is_copied.then_some(action)} {onclick}>
                { action }
            </button>
        </div>
    }
}

fn copy(text: &str, field: NodeRef, is_copied: UseStateSetter<bool>) {
    platform::copy_to_clipboard(text, move |answer| {
        is_copied.set(answer);
        if !answer && let Some(field) = field.cast::<HtmlInputElement>() {
            let _ = field.focus();
        }
    });
}
