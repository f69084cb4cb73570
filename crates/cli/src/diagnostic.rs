//! Error messages in the style of rustc: a title, the source line with a marker, and help.
//!
//! Like every error message in this crate, the results lack the `error: ` prefix, which
//! [`crate::output::error`] adds.

use std::io;
use std::ops::RangeInclusive;
use std::path::Path;

use annotate_snippets::{AnnotationKind, Level, Renderer, Snippet};
use raftworks_scenario::{Expected, ParseError, SyntaxElement, lines};
use raftworks_view::markup::escape;

/// An error at a position in a file or in a command-line argument.
pub(crate) struct Diagnostic<'a> {
    pub(crate) title: &'a str,
    /// The name of the file or option.
    pub(crate) origin: &'a str,
    /// The line number, starting at 1.
    pub(crate) line: usize,
    /// The text of that line.
    pub(crate) source: &'a str,
    /// The number of characters before the marker.
    pub(crate) offset: usize,
    /// The length of the marker, in characters.
    pub(crate) length: usize,
    /// Text next to the marker.
    pub(crate) label: Option<&'a str>,
    pub(crate) help: Option<&'a str>,
}

impl Diagnostic<'_> {
    pub(crate) fn render(&self) -> String {
        let source: String = self.source.chars().map(printable).collect();
        let byte_offset = |chars| {
            source
                .char_indices()
                .nth(chars)
                .map_or(source.len(), |(at, _)| at)
        };
        let span = byte_offset(self.offset)..byte_offset(self.offset.saturating_add(self.length));

        let snippet = Snippet::source(&source)
            .path(self.origin)
            .line_start(self.line)
            .annotation(AnnotationKind::Primary.span(span).label(self.label));
        let report = Level::ERROR
            .primary_title(self.title)
            .element(snippet)
            .elements(self.help.map(|help| Level::HELP.message(help)));
        let text = Renderer::plain().render(&[report]);
        text.strip_prefix("error: ").unwrap_or(&text).to_owned()
    }
}

/// Formats `title` above the marked `lines` of `text`, which count from 1. Returns `None` if they
/// are blank or do not exist.
pub(crate) fn excerpt(
    title: &str,
    origin: &str,
    text: &str,
    lines: &RangeInclusive<u32>,
) -> Option<String> {
    let first = *lines.start() as usize;
    let count = (*lines.end() as usize + 1).checked_sub(first)?;
    let source = raftworks_scenario::lines(text)
        .skip(first.checked_sub(1)?)
        .take(count)
        .map(|line| line.chars().map(printable).collect())
        .collect::<Vec<String>>()
        .join("\n");
    let span = source.find(|c: char| !c.is_whitespace())?..source.trim_end().len();

    let snippet = Snippet::source(&source)
        .path(origin)
        .line_start(first)
        .annotation(AnnotationKind::Primary.span(span));
    let report = Level::ERROR.no_name().primary_title(title).element(snippet);
    Some(Renderer::plain().render(&[report]))
}

/// Formats a syntax error in `text`, which came from the file or option `origin`.
pub(crate) fn parse_error(origin: &str, text: &str, error: &ParseError) -> String {
    let line = error.line as usize;
    let found = error.found.as_deref();
    let expected = match &error.expected {
        Expected::PossibleLog(reason) => reason.to_string(),
        expected => format!("expected {expected}"),
    };

    // Call the word "unknown" only if it looks like a typo. Without a suggestion, or with a whole
    // line as one, it may be a valid word in the wrong place.
    let help = error.help();
    let suggests_word = error
        .suggestion
        .as_ref()
        .is_some_and(|text| !text.contains(' '));
    let noun = if suggests_word && help.is_none() {
        noun(&error.expected)
    } else {
        None
    };
    let title = match (found, noun) {
        _ if matches!(error.expected, Expected::PossibleLog(_)) => "impossible log".to_owned(),
        (Some(found), Some(noun)) => format!("unknown {noun} \"{found}\""),
        (Some(found), None) => format!("unexpected \"{found}\""),
        (None, _) => "unexpected end of line".to_owned(),
    };

    // Advice or a suggestion takes the help line. What was expected then moves next to the
    // marker, unless the title already names it.
    let suggestion = match (help, &error.suggestion) {
        (Some(help), _) => Some(help),
        (None, Some(word)) => Some(format!("did you mean \"{word}\"?")),
        (None, None) => None,
    };
    Diagnostic {
        title: &title,
        origin,
        line,
        source: lines(text).nth(line.saturating_sub(1)).unwrap_or_default(),
        offset: (error.column as usize).saturating_sub(1),
        length: found.map_or(0, |found| found.chars().count()),
        label: (suggestion.is_some() && noun.is_none()).then_some(&expected),
        help: Some(suggestion.as_ref().unwrap_or(&expected)),
    }
    .render()
}

/// Formats an I/O error, such as `cannot read a.raft: Permission denied`.
pub(crate) fn io_error(verb: &str, path: &Path, error: &io::Error) -> String {
    format!("cannot {verb} {}: {error}", path.display())
}

/// Appends a `help:` line to an error that has no source position.
pub(crate) fn with_help(message: &str, help: &str) -> String {
    format!("{message}\n  = help: {help}")
}

/// Names the kind of word that the parser expected, if it is one from a fixed list.
fn noun(expected: &Expected) -> Option<&'static str> {
    match expected {
        Expected::Element(SyntaxElement::Action | SyntaxElement::Directive) => Some("action"),
        Expected::Element(SyntaxElement::Statement) => Some("keyword"),
        Expected::Element(SyntaxElement::Rule) => Some("rule"),
        Expected::Element(SyntaxElement::Option) => Some("option"),
        Expected::Element(SyntaxElement::Property) => Some("property"),
        _ => None,
    }
}

/// Replaces a newline, or a character that terminal output would escape, with U+FFFD. An escape
/// sequence is several characters long and would shift the marker.
fn printable(c: char) -> char {
    let mut buffer = [0; 4];
    let text = &*c.encode_utf8(&mut buffer);
    if c != '\n' && escape::terminal(text) == text {
        c
    } else {
        char::REPLACEMENT_CHARACTER
    }
}
