//! Text with inline code.
//!
//! The catalogs enclose code in backticks, and use the names of the JavaScript API there.

use std::fmt;

use raftworks_check::Property;

use super::SourceLanguage;

/// Stands for a backtick that is not markup. Text from a program has no control characters.
const LITERAL_BACKTICK: &str = "\u{1}";

/// One or more sentences for display. They may quote the learner's program, so never treat them as
/// HTML.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Text(Vec<Span>);

/// A part of a [`Text`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Span {
    /// Prose.
    Plain(String),
    /// A name or value in the learner's code.
    Code(String),
    /// The name of a property, which may link to its definition.
    Property(Property),
}

impl Text {
    /// Parses a message, and translates the names of our API to `language`.
    pub fn new(message: &str, language: SourceLanguage) -> Text {
        // Every second part is between two backticks.
        let spans = message
            .split('`')
            .enumerate()
            .filter(|(_, part)| !part.is_empty())
            .map(|(index, part)| {
                let part = part.replace(LITERAL_BACKTICK, "`");
                if index % 2 == 0 {
                    Span::Plain(part)
                } else {
                    Span::Code(language.name(&part))
                }
            });
        Text(spans.collect())
    }

    /// Returns the parts, in order.
    pub fn spans(&self) -> &[Span] {
        &self.0
    }

    /// Turns the first mention of `property` into a span of its own. Each translation decides where
    /// in its sentence the name goes, so it has to be searched for.
    pub(super) fn with_property(mut self, property: Property) -> Text {
        let found = self.0.iter().enumerate().find_map(|(index, span)| {
            let Span::Plain(text) = span else { return None };
            let (before, after) = text.split_once(property.name())?;
            Some((index, before.to_owned(), after.to_owned()))
        });
        if let Some((index, before, after)) = found {
            let link = Span::Property(property);
            let spans = [Span::Plain(before), link, Span::Plain(after)];
            self.0.splice(index..=index, spans);
        }
        self
    }
}

impl Span {
    /// Returns the span's text.
    pub fn as_str(&self) -> &str {
        match self {
            Span::Plain(text) | Span::Code(text) => text,
            Span::Property(property) => property.name(),
        }
    }
}

/// Formats the text without markup.
impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0
            .iter()
            .try_for_each(|span| f.write_str(span.as_str()))
    }
}

/// Prepares text from a program for use in a message.
pub(super) fn escape(text: &str) -> String {
    text.replace('`', LITERAL_BACKTICK)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_code_is_renamed() {
        let text = Text::new("votedFor is `votedFor`.", SourceLanguage::Python);
        assert_eq!(text.to_string(), "votedFor is voted_for.");
    }

    #[test]
    fn a_program_cannot_end_a_code_span() {
        let message = format!("`{}` is invalid", escape("\"a`b\""));
        let text = Text::new(&message, SourceLanguage::JavaScript);
        assert_eq!(text.spans()[0], Span::Code("\"a`b\"".to_owned()));
    }
}
