//! Typesets the text of a caption: its headline, bold terms, log cells and icons.

use raftworks_view::explain::narration::{
    CaptionIcon, CaptionPiece, CaptionSource, Narration, split_at_cells,
};
use raftworks_view::markup::emphasis::{self, Span};
use raftworks_view::markup::identifiers::split_at_identifiers;
use raftworks_view::markup::line_breaks::split_at_phrases;
use yew::prelude::*;

/// Length in characters above which a headline uses a smaller font.
const LONG_HEADLINE_CHARS: usize = 74;

/// Renders a caption: the headline, the details and, for an event, its description in the paper's
/// terms.
pub(super) fn caption(narration: &Narration) -> Html {
    // Only a scenario's own text has markup.
    let typeset = |text: &str| {
        if narration.source == CaptionSource::Scenario {
            emphasized(text)
        } else {
            with_cells(text)
        }
    };
    let headline = typeset(&narration.headline);
    let piece = |piece: &CaptionPiece| match piece {
        CaptionPiece::Text(text) => typeset(text),
        CaptionPiece::Icon(shape) => inline_icon(*shape, &narration.term_class),
    };
    let has_footnote = matches!(narration.source, CaptionSource::Event | CaptionSource::User)
        && !narration.paper.is_empty();

    html! {
        <>
            <h1 class={headline_class(&narration.headline)}>{ headline }</h1>
            if !narration.details.is_empty() {
                <p class="more">{ for narration.details.iter().map(piece) }</p>
            }
            if has_footnote {
                <p class="citation">{ with_identifiers(&narration.paper) }</p>
            }
        </>
    }
}

/// Renders the sentence that says what to watch next, unless it is empty.
pub fn cue_line(cue: &str) -> Html {
    html! {
        if !cue.is_empty() {
            <p class="more cue">{ emphasized(cue) }</p>
        }
    }
}

/// Renders the headline of a caption.
pub fn headline(text: &str) -> Html {
    html! { <h1 class={headline_class(text)}>{ prose(text) }</h1> }
}

fn headline_class(text: &str) -> Classes {
    let is_long = text.chars().count() > LONG_HEADLINE_CHARS;
    classes!("headline", is_long.then_some("is-long"))
}

/// Renders a scenario's text with its terms in bold, and its code. It is never parsed as HTML.
pub fn emphasized(text: &str) -> Html {
    let span = |Span {
                    text,
                    is_bold,
                    is_code,
                }| match (is_bold, is_code) {
        (_, true) => {
            html! { <code class={classes!("literal", is_bold.then_some("is-term"))} dir="ltr">{ text }</code> }
        }
        (true, false) => html! { <strong>{ with_identifiers(text) }</strong> },
        (false, false) => with_cells(text),
    };
    emphasis::spans(text).into_iter().map(span).collect()
}

/// Renders `text`, with the words that name a log entry drawn like its cell.
pub fn with_cells(text: &str) -> Html {
    let piece = |(text, class): (&str, Option<String>)| match class {
        Some(class) => html! { <code class={classes!("inline-cell", class)}>{ text }</code> },
        None => prose(text),
    };
    split_at_cells(text).into_iter().map(piece).collect()
}

/// Renders `text` so that no line break separates a number from its unit or its noun.
pub fn prose(text: &str) -> Html {
    let piece = |(text, is_phrase): (&str, bool)| {
        if is_phrase {
            html! { <span class="phrase">{ with_identifiers(text) }</span> }
        } else {
            with_identifiers(text)
        }
    };
    split_at_phrases(text).into_iter().map(piece).collect()
}

/// Renders `text` so that page translators leave identifiers such as `votedFor` alone.
pub fn with_identifiers(text: &str) -> Html {
    let piece = |(text, is_identifier): (&str, bool)| {
        if is_identifier {
            // Inside a sentence, Firefox ignores `translate="no"`, and Chrome ends the sentence at it.
            html! { <code class="identifier">{ text }</code> }
        } else {
            html! { { text } }
        }
    };
    split_at_identifiers(text).into_iter().map(piece).collect()
}

/// Renders an icon that shows how the preceding word is drawn in the cluster view.
fn inline_icon(shape: CaptionIcon, term_class: &str) -> Html {
    let class = classes!("shape", term_class.to_owned());
    let glyph = match shape {
        CaptionIcon::Leader => html! { <path d="M8 .8 14.3 4.4v7.2L8 15.2 1.7 11.6V4.4Z" /> },
        CaptionIcon::Ring => html! {
            <>
                <circle class="track" cx="8" cy="8" r="5.8" />
                <path class="election-timer" d="M8 2.2a5.8 5.8 0 0 1 2.9 10.8" />
            </>
        },
    };
    html! { <>{ " " }<svg {class} viewBox="0 0 16 16" aria-hidden="true">{ glyph }</svg></> }
}
