//! Bold terms and code in a scenario's text, written as `**term**` and `` `code` ``.
//!
//! Markers pair up from left to right, and a marker without a partner is ordinary text. Code can be
//! part of a term, and has no markers of its own. There is no other markup.

use std::ops::Range;

use raftworks_scenario::Caption;

const BOLD: &str = "**";
const CODE: &str = "`";

/// A piece of text in one style, without its markers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Span<'a> {
    /// The text, which is not empty.
    pub text: &'a str,
    /// Whether it is in a term.
    pub is_bold: bool,
    /// Whether it is code.
    pub is_code: bool,
}

/// Splits `text` into spans.
pub fn spans(text: &str) -> Vec<Span<'_>> {
    let mut pieces = Vec::new();
    let mut rest = text;
    while let Some((before, opened)) = rest.split_once(CODE)
        && let Some((code, after)) = opened.split_once(CODE)
    {
        pieces.extend([(before, false), (code, true)]);
        rest = after;
    }
    pieces.push((rest, false));

    let prose = pieces.iter().filter(|(_, is_code)| !is_code);
    let markers: usize = prose.map(|(piece, _)| piece.matches(BOLD).count()).sum();
    let mut paired = markers - markers % 2;

    let mut spans = Vec::new();
    for (mut piece, is_code) in pieces {
        let span = |text, paired: usize| Span {
            text,
            is_bold: paired % 2 == 1,
            is_code,
        };
        while !is_code
            && paired > 0
            && let Some((before, after)) = piece.split_once(BOLD)
        {
            spans.push(span(before, paired));
            paired -= 1;
            piece = after;
        }
        spans.push(span(piece, paired));
    }
    spans.retain(|span| !span.text.is_empty());
    spans
}

/// Returns `text` without markers.
pub fn plain(text: &str) -> String {
    spans(text).into_iter().map(|span| span.text).collect()
}

/// Returns the text of `caption` without markers. A caption by the user has none.
pub fn plain_caption(caption: &Caption) -> String {
    if caption.is_by_user {
        return caption.text.as_ref().to_owned();
    }
    plain(&caption.text)
}

/// Returns a part of `text` with its markers. `range` is in bytes of the [`plain`] text. A span
/// that is split keeps its style.
pub fn slice(text: &str, range: Range<usize>) -> String {
    let mut part = String::new();
    let mut offset = 0;
    for span in spans(text) {
        let within = |index: usize| index.saturating_sub(offset).min(span.text.len());
        if let Some(kept) = span.text.get(within(range.start)..within(range.end))
            && !kept.is_empty()
        {
            let bold = if span.is_bold { BOLD } else { "" };
            let code = if span.is_code { CODE } else { "" };
            part.extend([bold, code, kept, code, bold]);
        }
        offset += span.text.len();
    }
    part
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Puts terms in angle brackets, and code in square ones.
    fn styled(text: &str) -> String {
        let style = |Span {
                         text,
                         is_bold,
                         is_code,
                     }| match (is_bold, is_code) {
            (true, true) => format!("<[{text}]>"),
            (true, false) => format!("<{text}>"),
            (false, true) => format!("[{text}]"),
            (false, false) => text.to_owned(),
        };
        spans(text).into_iter().map(style).collect()
    }

    #[test]
    fn only_paired_markers_are_removed() {
        assert_eq!(styled("**A** quorum, 2 ** 3"), "<A> quorum, 2 ** 3");
        assert_eq!(
            styled("`a ** b` and `c**`, it`s"),
            "[a ** b] and [c**], it`s"
        );
        assert_eq!(styled("**run `add`** now"), "<run ><[add]> now");
        assert_eq!(plain("a **b** c **d**, ****e*"), "a b c d, e*");
    }

    #[test]
    fn slicing_a_term_keeps_both_halves_bold() {
        let text = "Ä **split vote**.";
        assert_eq!(slice(text, 0..8), "Ä **split**");
        assert_eq!(slice(text, 9..99), "**vote**.");
        assert_eq!(slice("Run `member add`.", 0..10), "Run `member`");
    }
}
