//! Lexer for the scenario language. Splits a line into words, quoted strings and symbols, and
//! provides a cursor over them for the parser.
//!
//! The cursor also collects references to names, servers and times. These are validated after all
//! lines have been parsed.

use std::borrow::Cow;

use super::error::{ParseError, nearest, shorten};
use super::expected_input::{Expected, Thing};
use super::validate::{Mention, Mentioned};

/// A lexical token.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Token<'a> {
    /// A keyword, name or number: a run of characters without whitespace, quotes or symbols.
    Word(&'a str),
    /// The contents of a quoted string, with escapes resolved.
    Text(Cow<'a, str>),
    /// One of `= | : -> <->`.
    Sign(&'static str),
}

/// All symbols, longest first.
const SIGNS: [&str; 5] = ["<->", "->", "=", "|", ":"];

/// The tokens of one line, with their columns and the parser's position.
#[derive(Clone, Debug)]
pub(super) struct Line<'a> {
    number: u32,
    tokens: Vec<(u32, Token<'a>)>,
    next: usize,
    /// The column after the last token.
    end: u32,
    mentions: Vec<Mention>,
    /// The trailing comment, including its `#`.
    comment: Option<&'a str>,
    /// Keywords that could follow the last token, collected for autocompletion.
    wanted: Vec<Cow<'static, str>>,
}

impl<'a> Line<'a> {
    pub(super) fn new(number: u32, text: &'a str) -> Result<Line<'a>, ParseError> {
        let mut line = Line {
            number,
            tokens: Vec::new(),
            next: 0,
            end: 1,
            mentions: Vec::new(),
            comment: None,
            wanted: Vec::new(),
        };
        let mut rest = text;
        let mut column = 1;
        while let Some(first) = rest.chars().next() {
            let (token, taken) = match first {
                c if c.is_whitespace() => (None, c.len_utf8()),
                '#' => {
                    line.comment = Some(rest);
                    break;
                }
                mark if is_quotation_mark(mark) => {
                    let (token, taken) = line.quoted(rest, column)?;
                    (Some(token), taken)
                }
                _ => {
                    let sign = SIGNS.iter().find(|sign| rest.starts_with(**sign));
                    let word = word_of(rest);
                    let token = sign.map_or(Token::Word(word), |sign| Token::Sign(sign));
                    (Some(token), sign.map_or(word.len(), |sign| sign.len()))
                }
            };
            let start = column;
            column += rest[..taken].chars().count() as u32;
            rest = &rest[taken..];
            if let Some(token) = token {
                line.tokens.push((start, token));
                line.end = column;
            }
        }
        Ok(line)
    }

    /// Lexes the quoted string at the start of `rest`. Returns the token and its length in bytes,
    /// including the quotes.
    ///
    /// The escapes are `\"`, `\\`, `\n` and `\r`. Many editors replace straight quotes with curly
    /// ones, so a string that opens with a curly quote ends at any quote. Between straight quotes,
    /// curly quotes are ordinary text.
    fn quoted(&self, rest: &'a str, column: u32) -> Result<(Token<'a>, usize), ParseError> {
        let error = |characters: usize, found: Option<String>, expected: Thing| ParseError {
            line: self.number,
            column: column + characters as u32,
            found,
            expected: expected.into(),
            nearest: None,
        };
        let mut text: Cow<'a, str> = Cow::Borrowed("");
        let opening = rest.chars().next().unwrap_or('"');
        let ends = |c: char| c == '"' || (opening != '"' && is_quotation_mark(c));
        let mut start = opening.len_utf8();
        let mut characters = rest.char_indices().enumerate().skip(1);
        while let Some((_, (at, c))) = characters.next() {
            if !ends(c) && c != '\\' {
                continue;
            }
            if text.is_empty() {
                text = Cow::Borrowed(&rest[start..at]);
            } else {
                text.to_mut().push_str(&rest[start..at]);
            }
            if ends(c) {
                return Ok((Token::Text(text), at + c.len_utf8()));
            }
            let Some((place, (after, escaped))) = characters.next() else {
                break;
            };
            let meant = match escaped {
                '"' | '\\' => escaped,
                'n' => '\n',
                'r' => '\r',
                other => {
                    return Err(error(place, Some(other.to_string()), Thing::Escape));
                }
            };
            text.to_mut().push(meant);
            start = after + escaped.len_utf8();
        }
        Err(error(rest.chars().count(), None, Thing::ClosingMark))
    }

    pub(super) fn number(&self) -> u32 {
        self.number
    }

    /// Returns the first token of the line if it is a word.
    pub(super) fn first_word(&self) -> Option<&'a str> {
        match self.tokens.first() {
            Some((_, Token::Word(word))) => Some(word),
            _ => None,
        }
    }

    pub(super) fn is_done(&self) -> bool {
        self.next >= self.tokens.len()
    }

    pub(super) fn peek(&self) -> Option<&Token<'a>> {
        self.tokens.get(self.next).map(|(_, token)| token)
    }

    /// Returns the token after the next one.
    pub(super) fn peek_second(&self) -> Option<&Token<'a>> {
        self.tokens.get(self.next + 1).map(|(_, token)| token)
    }

    /// Records the most recently consumed word as a reference, for later validation.
    pub(super) fn mention(&mut self, what: Mentioned) {
        let before = self.next.checked_sub(1);
        if let Some((column, Token::Word(word))) = before.and_then(|at| self.tokens.get(at)) {
            self.mentions.push(Mention {
                line: self.number,
                column: *column,
                found: (*word).to_owned(),
                what,
            });
        }
    }

    /// Iterates over all tokens, regardless of the cursor position.
    pub(super) fn tokens(&self) -> impl Iterator<Item = &Token<'a>> {
        self.tokens.iter().map(|(_, token)| token)
    }

    /// Returns the trailing comment, including its `#`.
    pub(super) fn comment(&self) -> Option<&'a str> {
        self.comment
    }

    /// Records `words` as completion candidates if the cursor is at the end of the line.
    pub(super) fn want<W: Into<Cow<'static, str>>>(&mut self, words: impl IntoIterator<Item = W>) {
        if self.is_done() {
            self.wanted.extend(words.into_iter().map(Into::into));
        }
    }

    /// Returns the keywords that could follow the last token.
    pub(super) fn into_wanted(self) -> Vec<Cow<'static, str>> {
        self.wanted
    }

    /// Returns the recorded references.
    pub(super) fn into_mentions(self) -> Vec<Mention> {
        self.mentions
    }

    /// Returns the next token if it is a word, without consuming it.
    pub(super) fn peek_word(&self) -> Option<&'a str> {
        match self.peek() {
            Some(Token::Word(word)) => Some(*word),
            _ => None,
        }
    }

    pub(super) fn skip(&mut self) {
        self.next += 1;
    }

    /// Consumes the next token if it is `word`, and returns whether it was.
    pub(super) fn take_word(&mut self, word: &'static str) -> bool {
        self.want([word]);
        let is = self.peek_word() == Some(word);
        if is {
            self.skip();
        }
        is
    }

    pub(super) fn take_sign(&mut self, sign: &str) -> bool {
        let is = matches!(self.peek(), Some(Token::Sign(s)) if *s == sign);
        if is {
            self.skip();
        }
        is
    }

    /// Consumes `word`, or fails if the next token is anything else.
    pub(super) fn need_word(&mut self, word: &'static str) -> Result<(), ParseError> {
        if self.take_word(word) {
            return Ok(());
        }
        Err(self.expected(Expected::Word(word)))
    }

    pub(super) fn need_sign(&mut self, sign: &'static str) -> Result<(), ParseError> {
        if self.take_sign(sign) {
            return Ok(());
        }
        Err(self.expected(Expected::Word(sign)))
    }

    /// Consumes a word and converts it with `parse`. Fails with `expected` if that returns `None`.
    pub(super) fn need<T>(
        &mut self,
        expected: impl Into<Expected>,
        read: impl FnOnce(&str) -> Option<T>,
    ) -> Result<T, ParseError> {
        let value = self.peek_word().and_then(read);
        let value = value.ok_or_else(|| self.expected(expected))?;
        self.skip();
        Ok(value)
    }

    /// Consumes a quoted string, or fails with `expected`.
    pub(super) fn need_text(
        &mut self,
        expected: impl Into<Expected>,
    ) -> Result<String, ParseError> {
        match self.peek() {
            Some(Token::Text(text)) => {
                let text = text.clone().into_owned();
                self.skip();
                Ok(text)
            }
            _ => Err(self.expected(expected)),
        }
    }

    /// Consumes one of the keywords in `words` and returns its value, or fails with `expected`.
    pub(super) fn need_one_of<T: Copy>(
        &mut self,
        expected: Thing,
        words: &[(&'static str, T)],
    ) -> Result<T, ParseError> {
        let found = self.peek_word().unwrap_or_default();
        if let Some(&(_, value)) = words.iter().find(|(word, _)| *word == found) {
            self.skip();
            return Ok(value);
        }
        let known: Vec<&'static str> = words.iter().map(|&(word, _)| word).collect();
        Err(self.expected_one_of(expected, &known))
    }

    /// Fails if any tokens remain.
    pub(super) fn need_end(&self) -> Result<(), ParseError> {
        if self.is_done() {
            return Ok(());
        }
        Err(self.expected(Thing::EndOfLine))
    }

    /// Builds an error at the next token.
    pub(super) fn expected(&self, expected: impl Into<Expected>) -> ParseError {
        self.error(expected.into())
    }

    fn error(&self, expected: Expected) -> ParseError {
        let found = self.tokens.get(self.next);
        ParseError {
            line: self.number,
            column: found.map_or(self.end, |&(column, _)| column),
            found: found.map(|(_, token)| match token {
                Token::Word(word) => shorten(word),
                Token::Text(text) => shorten(text),
                Token::Sign(sign) => (*sign).to_owned(),
            }),
            expected,
            nearest: None,
        }
    }

    /// Builds an error at the next token that suggests the closest of `words`.
    pub(super) fn expected_one_of(
        &mut self,
        expected: Thing,
        words: &[&'static str],
    ) -> ParseError {
        self.want(words.iter().copied());
        let found = self.peek_word().unwrap_or_default();
        ParseError {
            nearest: nearest(found, words),
            ..self.expected(expected)
        }
    }
}

/// Returns whether `c` is a straight or curly double quote.
fn is_quotation_mark(c: char) -> bool {
    matches!(c, '"' | '\u{201c}' | '\u{201d}' | '\u{201e}')
}

fn word_of(rest: &str) -> &str {
    let ends = |&(at, c): &(usize, char)| {
        c.is_whitespace()
            || is_quotation_mark(c)
            || SIGNS.iter().any(|sign| rest[at..].starts_with(sign))
            || (c == '#' && at > 0)
    };
    let end = rest
        .char_indices()
        .find(ends)
        .map_or(rest.len(), |(at, _)| at);
    // Always consume at least one character, so that the lexer makes progress.
    let least = rest.chars().next().map_or(0, char::len_utf8);
    &rest[..end.max(least)]
}
