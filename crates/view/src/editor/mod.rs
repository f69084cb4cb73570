//! Error highlighting and autocompletion for the scenario editor.
//!
//! The parser reports positions as lines and characters, whereas browsers count UTF-16 code units.
//! This module converts between the two.
//!
//! - `draft`: the text that the editor opens with.
//! - `file`: the name of a saved file.
//! - `labels`: status messages and help text.
//! - `rename`: the line that names a server.
//! - `version`: whether an edited text is a new version of its run, and how versions differ.
//! - `take_over` and `unreached`: the warnings about steps that will not run, from their `timing`.

pub mod draft;
pub mod file;
pub mod labels;
pub mod rename;
mod take_over;
mod timing;
mod unreached;
pub mod version;

use std::ops::Range;

use raftworks_scenario::{Completion, ParseError, Scenario, complete, flaws, warnings};

use crate::t;

const MAX_COMPLETIONS: usize = 24;

/// The error highlighting for a scenario text.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct EditorView {
    /// All parse errors.
    pub errors: Vec<ParseError>,
    /// The probable slips in a text that has no errors, in the order of the text.
    pub warnings: Vec<EditorWarning>,
    /// Whether the text is valid and gives initial logs, which the parser checks only in part.
    pub has_initial_logs: bool,
    /// The segments of each line. An error at the end of a line is represented by an extra space.
    pub lines: Vec<Vec<Segment>>,
}

/// A remark on valid text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EditorWarning {
    /// Line number, starting at 1.
    pub line: u32,
    /// Column in characters, starting at 1.
    pub column: u32,
    /// The message, which begins with the position.
    pub text: String,
}

/// A part of a line that is either underlined as a whole or not at all.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Segment {
    /// The characters, which may be none.
    pub text: String,
    /// Whether this is the token at which the line's first error or warning was found.
    pub is_error: bool,
}

impl Segment {
    fn plain(text: &str) -> Segment {
        Segment {
            text: text.to_owned(),
            is_error: false,
        }
    }

    fn error(text: &str) -> Segment {
        Segment {
            text: text.to_owned(),
            is_error: true,
        }
    }
}

/// Parses `text` and returns its error highlighting.
///
/// ```
/// use raftworks_view::editor::editor;
///
/// let view = editor("servers 3\nat 1s crsh leader\n");
/// assert_eq!(view.errors[0].line, 2);
/// ```
pub fn editor(text: &str) -> EditorView {
    let parsed = Scenario::parse(text);
    let (errors, mut warnings) = match &parsed {
        Ok(scenario) => (Vec::new(), warnings_about(text, scenario)),
        Err(_) => (Scenario::check(text), Vec::new()),
    };
    warnings.sort_by_key(|warning| (warning.line, warning.column));
    let has_initial_logs = parsed.is_ok_and(|scenario| !scenario.cluster.logs.is_empty());

    let first_column = |line: u32| match errors.iter().find(|error| error.line == line) {
        Some(error) => Some(error.column),
        None => Some(warnings.iter().find(|warning| warning.line == line)?.column),
    };
    let lines = text
        .split('\n')
        .zip(1..)
        .map(|(line, number)| segments(line, first_column(number)))
        .collect();
    EditorView {
        errors,
        warnings,
        has_initial_logs,
        lines,
    }
}

fn warnings_about(text: &str, scenario: &Scenario) -> Vec<EditorWarning> {
    let slips = warnings(text).into_iter().map(|slip| EditorWarning {
        line: slip.line,
        column: slip.column,
        text: slip.to_string(),
    });
    let mut all: Vec<EditorWarning> = slips.chain(take_over::warning(scenario)).collect();
    if scenario.is_generated {
        return all;
    }

    let lines: Vec<&str> = raftworks_scenario::lines(text).collect();
    for flaw in flaws(scenario, &[]) {
        all.push(EditorWarning {
            line: flaw.line,
            column: column_of(&flaw.word, lines[flaw.line as usize - 1]),
            text: t!("editor-flaw", line = flaw.line, reason = flaw.reason),
        });
    }
    all.extend(unreached::warnings(scenario));
    all
}

/// Returns the column of the first token of `line` that is `word` or has it as its key, or else 1.
fn column_of(word: &str, line: &str) -> u32 {
    let mut previous = ' ';
    for ((offset, letter), column) in line.char_indices().zip(1..) {
        if previous.is_whitespace() {
            let rest = &line[offset..];
            let key = rest[..token_len(rest)].split('=').next();
            if key.is_some_and(|key| key.eq_ignore_ascii_case(word)) {
                return column;
            }
        }
        previous = letter;
    }
    1
}

/// Splits `line` around the token at the 1-based `column`, if there is one to mark.
fn segments(line: &str, column: Option<u32>) -> Vec<Segment> {
    let Some(column) = column else {
        return vec![Segment::plain(line)];
    };

    let Range { start, end } = token_range(line, column);
    let marked = if start == end { " " } else { &line[start..end] };
    vec![
        Segment::plain(&line[..start]),
        Segment::error(marked),
        Segment::plain(&line[end..]),
    ]
}

/// Returns the byte range of the token that starts at the 1-based character `column` of `line`.
fn token_range(line: &str, column: u32) -> Range<usize> {
    let start = line
        .char_indices()
        .nth(column.saturating_sub(1) as usize)
        .map_or(line.len(), |(offset, _)| offset);
    start..start + token_len(&line[start..])
}

/// Returns the length in bytes of the token at the start of `rest`: a quoted string, or everything
/// up to the next whitespace.
fn token_len(rest: &str) -> usize {
    let end = match rest.strip_prefix('"') {
        // Both quotation marks are part of the token.
        Some(inside) => inside.find('"').map(|len| len + 2),
        None => rest.find(char::is_whitespace),
    };
    end.unwrap_or(rest.len())
}

/// Returns the start and end of the token at a 1-based `line` and `column`, in UTF-16 code units.
pub fn token_range_utf16(text: &str, line: u32, column: u32) -> (u32, u32) {
    let mut lines = text.split_inclusive('\n');
    let before: String = lines.by_ref().take(line as usize - 1).collect();
    let line = lines.next().unwrap_or_default().trim_end_matches('\n');
    let Range { start, end } = token_range(line, column);

    let units = |text: &str| text.encode_utf16().count() as u32;
    let from = units(&before) + units(&line[..start]);
    (from, from + units(&line[start..end]))
}

/// Returns the text before `cursor`, which is an offset in UTF-16 code units.
fn text_before(text: &str, cursor: u32) -> &str {
    let mut units = 0;
    for (offset, character) in text.char_indices() {
        if units >= cursor {
            return &text[..offset];
        }
        units += character.len_utf16() as u32;
    }
    text
}

/// Returns the completions at `cursor`, which is an offset in UTF-16 code units.
pub fn completions(text: &str, cursor: u32) -> Completion {
    let mut completions = complete(text_before(text, cursor));
    completions.words.truncate(MAX_COMPLETIONS);
    completions
}

/// Returns the text to insert to complete the current prefix to `word`, including a trailing space.
pub fn completion_suffix(completions: &Completion, word: &str) -> String {
    let rest = word.strip_prefix(completions.prefix.as_str());
    format!("{} ", rest.unwrap_or(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error_segments(text: &str) -> Vec<String> {
        let view = editor(text);
        let segments = view.lines.concat();
        let joined: String = segments.iter().map(|segment| &*segment.text).collect();
        assert_eq!(joined.replace(' ', ""), text.replace([' ', '\n'], ""));
        assert_eq!(view.lines.len(), text.split('\n').count());

        segments
            .into_iter()
            .filter(|segment| segment.is_error)
            .map(|segment| segment.text)
            .collect()
    }

    #[test]
    fn accepted_logs_are_not_called_possible() {
        // Both other servers would have refused S3 their votes in term 3.
        let impossible = editor("servers 3\nlog 1: 1 1\nlog 2: 1 2\nlog 3: 1 3\n");
        assert!(labels::status(&impossible).contains("does not prove"));
        assert_eq!(labels::status(&editor("servers 3\n")), "No errors.");
    }

    #[test]
    fn a_semicolon_in_a_value_is_pointed_out() {
        let text = "servers 3\nat 1s write x=1;\nat 2s write y=\"2;\" # z=3;\n";
        assert_eq!(error_segments(text), ["1;"]);
        assert_eq!(
            labels::status(&editor(text)),
            "No errors, but check line 2, column 15: the semicolon is part of “1;”; remove it, or \
             add quotes to keep it."
        );
    }

    #[test]
    fn only_the_offending_tokens_are_highlighted() {
        assert_eq!(error_segments("servers 3\n"), Vec::<String>::new());
        assert_eq!(error_segments("at 1s crsh leader\nseed"), ["crsh", " "]);
        assert_eq!(
            error_segments("at 1s say \"\u{e9}\" \"b c\" d"),
            ["\"b c\""]
        );
        assert_eq!(error_segments("title \"half"), [" "]);
        assert_eq!(error_segments(""), Vec::<String>::new());
    }

    /// An emoji counts as two UTF-16 code units.
    #[test]
    fn offsets_are_in_utf16_code_units() {
        let text = "title \"\u{1f600}\"\nabout \"\u{1f600}\" x\n";
        let errors = Scenario::check(text);
        // The stray `x` is at offset 22, and the first emoji ends at offset 9.
        assert_eq!(
            token_range_utf16(text, errors[0].line, errors[0].column),
            (22, 23)
        );
        assert_eq!(text_before(text, 9), "title \"\u{1f600}");
        assert_eq!(text_before(text, 0), "");
        assert_eq!(text_before(text, 99), text);
        assert_eq!(text_before("ab", 1), "a");
    }

    #[test]
    fn completes_the_word_at_the_cursor() {
        let text = "servers 3\nat 1s cr\n";
        let after_prefix = text.trim_end().len() as u32;
        let completions = completions(text, after_prefix);
        assert_eq!(completions.words, ["crash"]);
        assert_eq!(completion_suffix(&completions, "crash"), "ash ");

        let before_prefix = text.find("cr").unwrap() as u32;
        let all = super::completions(text, before_prefix).words;
        assert!(all.len() == MAX_COMPLETIONS, "{all:?}");
    }
}
