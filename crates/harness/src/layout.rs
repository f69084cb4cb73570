//! Wraps and shortens text for the terminal.

use std::fmt;

use raftworks_sim::notation;

/// The column at which prose is wrapped.
const WIDTH: usize = 100;

/// The number of characters of a message or other foreign text that a report quotes.
const MAX_QUOTED_CHARS: usize = 400;

/// Breaks each line of `text` that is too wide for a report, and indents its continuation.
pub fn wrap(text: &str) -> String {
    let mut wrapped = String::new();
    for line in text.lines() {
        let (indent, words) = line.split_at(line.len() - line.trim_start().len());
        wrapped += &fill(indent, &format!("{indent}  "), words);
    }
    wrapped
}

/// Writes `text` in lines that fit the width and start with `indent`.
pub(crate) fn write_wrapped(f: &mut fmt::Formatter<'_>, indent: &str, text: &str) -> fmt::Result {
    f.write_str(&fill(indent, indent, text))
}

/// Truncates `text`, which comes from the library, to a length that a report can quote.
pub(crate) fn shorten(text: &str) -> String {
    notation::shorten(text, MAX_QUOTED_CHARS)
}

fn fill(first_indent: &str, later_indent: &str, text: &str) -> String {
    // A list is broken only after a semicolon, so that each name stays in one piece. Short items
    // tell it from prose that has a semicolon.
    let is_list = text.contains("; ") && text.split("; ").all(|item| item.len() < WIDTH / 2);

    let mut filled = String::new();
    let mut indent = first_indent;
    let mut line = String::new();
    for piece in text.split_inclusive(if is_list { "; " } else { " " }) {
        if !line.is_empty() && indent.len() + line.len() + piece.trim_end().len() > WIDTH {
            filled.extend([indent, line.trim_end(), "\n"]);
            line.clear();
            indent = later_indent;
        }
        line.push_str(piece);
    }

    filled.extend([indent, &line, "\n"]);
    filled
}
