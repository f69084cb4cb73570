//! Splits scenario text into lines. A line ends with LF, CRLF or CR, as in a browser's text field.

/// Iterates over the lines of `text`, without their line ends and without a byte order mark.
///
/// ```
/// let lines: Vec<&str> = raftworks_scenario::lines("a\r\nb\rc\n").collect();
/// assert_eq!(lines, ["a", "b", "c"]);
/// ```
pub fn lines(text: &str) -> impl Iterator<Item = &str> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    lines_with_ends(text).map(without_end)
}

/// Iterates over the lines of `text` with their line ends, so that together they are the text.
pub(crate) fn lines_with_ends(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let line = first_line(text);
        text = &text[line.len()..];
        (!line.is_empty()).then_some(line)
    })
}

/// Returns the end of the first line, or LF if it has none.
pub(crate) fn line_end(text: &str) -> &str {
    let line = first_line(text);
    match &line[without_end(line).len()..] {
        "" => "\n",
        end => end,
    }
}

fn first_line(text: &str) -> &str {
    let Some(end) = text.bytes().position(|byte| matches!(byte, b'\n' | b'\r')) else {
        return text;
    };
    let is_crlf = text[end..].starts_with("\r\n");
    &text[..=end + usize::from(is_crlf)]
}

fn without_end(line: &str) -> &str {
    line.trim_end_matches(['\n', '\r'])
}
