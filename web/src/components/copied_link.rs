//! A link that the user can copy, for the Share dialogs.

use raftworks_view::t;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::button;
use crate::platform;

/// Properties of [`CopiedLink`].
#[derive(Properties, PartialEq)]
pub(crate) struct CopiedLinkProps {
    pub(crate) link: String,
    /// The status once the link is on the clipboard.
    pub(crate) copied: &'static str,
    /// The status if the browser refuses to copy it.
    pub(crate) not_copied: &'static str,
}

#[derive(Clone, Copy)]
enum CopyStatus {
    /// The browser has yet to answer the first attempt.
    Pending,
    Copied,
    Refused,
}

/// A link with a Copy button. Copies the link on opening, if the browser allows it.
#[component]
pub(crate) fn CopiedLink(props: &CopiedLinkProps) -> Html {
    let status = use_state(|| CopyStatus::Pending);
    let copy = {
        let link = props.link.clone();
        let status = status.clone();
        Callback::from(move |()| {
            let status = status.clone();
            platform::copy_to_clipboard(&link, move |is_copied| {
                status.set(if is_copied {
                    CopyStatus::Copied
                } else {
                    CopyStatus::Refused
                });
            });
        })
    };
    use_effect_with((), {
        let copy = copy.clone();
        move |()| copy.emit(())
    });

    let message = match *status {
        CopyStatus::Pending => "",
        CopyStatus::Copied => props.copied,
        CopyStatus::Refused => props.not_copied,
    };
    html! {
        <>
            <p aria-live="polite" data-part="copied">{ message }</p>
            { snippet(t!("page-link"), "link", props.link.clone()) }
            <div class="actions">{ button(t!("page-copy-link"), "copy-link", "", copy) }</div>
        </>
    }
}

/// Renders a read-only field that selects its text when it gets the focus.
pub(crate) fn snippet(label: &'static str, part: &'static str, text: String) -> Html {
    let onfocus = Callback::from(|event: FocusEvent| {
        if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
            input.select();
        }
    });
    html! { <label>{ label }<input type="text" readonly=true data-part={part} value={text} {onfocus} /></label> }
}
