//! Low-level helpers for writing SVG, HTML and plain text.
//!
//! - `escape`: escaping of untrusted text.
//! - `svg`: a minimal SVG writer.
//! - `number`: fixed-precision numbers, independent of the language.
//! - `term_colours`: the CSS class for each term.

pub mod escape;
pub mod number;
pub mod svg;
pub mod term_colours;

/// Truncates `text` to `max_chars` characters, the last of which is an ellipsis if anything was
/// removed. `max_chars` must be at least 1.
pub fn shorten(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.to_owned();
    }
    let short: String = text.chars().take(max_chars - 1).collect();
    short + "…"
}
