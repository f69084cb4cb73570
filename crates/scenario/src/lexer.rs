//! Lexer for the scenario language. Splits a line into words, quoted strings and symbols, and
//! provides a cursor over them for the parser.
//!
//! The cursor also collects references to names, servers and times. These are validated after all
//! lines have been parsed.
//!
//! Keywords match in any letter case. The parser marks each word that is something else with its
//! [`Role`], so that the formatter knows how to spell it.
//!
//! For autocompletion, the methods that try a keyword record it as a candidate if the line has
//! ended. Parsing a partial line thus collects the keywords that could come next.

use std::borrow::Cow;

use super::error::{ParseError, nearest, shorten};
use super::expected_input::{Expected, SyntaxElement};
use super::validate::{Reference, ReferenceKind};

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Token<'a> {
    /// A keyword, name or number: a run of characters without whitespace, quotes or symbols.
    Word(&'a str),
    /// The contents of a quoted string, with escapes resolved.
    Text(Cow<'a, str>),
    /// One of `= | : -> <->`.
    Symbol(&'static str),
}

/// The part that a word plays in its line, which is known once the parser has consumed it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    /// A keyword, a name or a number.
    Plain,
    /// A server ID, such as `3` or `S3`.
    Server,
    /// A time or a range of times. The word includes any spaces within it.
    Time,
    /// A key or a value.
    Data,
    /// A property, which has several names.
    Property,
}

/// A token at its position in a line.
#[derive(Clone, Debug)]
pub(super) struct Lexeme<'a> {
    pub(super) token: Token<'a>,
    pub(super) role: Role,
    pub(super) column: u32,
    /// The line from this token on.
    pub(super) rest: &'a str,
}

/// The names that keep a word such as `s3` from meaning a server.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Names<'a> {
    /// The names that the scenario defines.
    pub(super) defined: &'a [&'a str],
    /// Whether any name is valid, as in a saved action.
    pub(super) is_open: bool,
}

/// All symbols, longest first.
const SYMBOLS: [&str; 5] = ["<->", "->", "=", "|", ":"];

/// The tokens of one line, with their columns and the parser's position.
#[derive(Clone, Debug)]
pub(super) struct TokenCursor<'a> {
    /// The line number, starting at 1.
    number: u32,
    tokens: Vec<Lexeme<'a>>,
    pub(super) names: Names<'a>,
    /// The index of the next token to consume.
    next: usize,
    /// The column after the last token.
    end: u32,
    references: Vec<Reference>,
    /// The trailing comment, including its `#`.
    comment: Option<&'a str>,
    /// Keywords that could follow the last token, collected for autocompletion.
    completions: Vec<Cow<'static, str>>,
}

impl<'a> TokenCursor<'a> {
    pub(super) fn new(number: u32, text: &'a str) -> Result<TokenCursor<'a>, ParseError> {
        let mut line = TokenCursor {
            number,
            tokens: Vec::new(),
            names: Names::default(),
            next: 0,
            end: 1,
            references: Vec::new(),
            comment: None,
            completions: Vec::new(),
        };

        let mut rest = text;
        let mut column = 1;
        while let Some(first) = rest.chars().next() {
            if first == '#' {
                line.comment = Some(rest);
                break;
            }
            if first.is_whitespace() {
                column += 1;
                rest = &rest[first.len_utf8()..];
                continue;
            }

            let (token, len) = if is_quotation_mark(first) {
                quoted(rest, number, column)?
            } else {
                symbol_or_word(rest)
            };
            line.tokens.push(Lexeme {
                token,
                role: Role::Plain,
                column,
                rest,
            });

            // Columns count characters, not bytes.
            column += rest[..len].chars().count() as u32;
            line.end = column;
            rest = &rest[len..];
        }
        Ok(line)
    }

    pub(super) fn number(&self) -> u32 {
        self.number
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.next >= self.tokens.len()
    }

    pub(super) fn peek(&self) -> Option<&Token<'a>> {
        self.tokens.get(self.next).map(|lexeme| &lexeme.token)
    }

    pub(super) fn peek_second(&self) -> Option<&Token<'a>> {
        self.tokens.get(self.next + 1).map(|lexeme| &lexeme.token)
    }

    /// Returns the column of the next token, or the one after the last token.
    pub(super) fn column(&self) -> u32 {
        let next = self.tokens.get(self.next);
        next.map_or(self.end, |lexeme| lexeme.column)
    }

    /// Returns the source text from the next token to the last.
    pub(super) fn rest(&self) -> &'a str {
        let Some(lexeme) = self.tokens.get(self.next) else {
            return "";
        };
        let comment = self.comment.unwrap_or_default();
        lexeme.rest[..lexeme.rest.len() - comment.len()].trim_end()
    }

    /// Returns whether the next token is `keyword`.
    pub(super) fn is_at(&self, keyword: &str) -> bool {
        self.has_ahead(0, keyword)
    }

    /// Returns whether `keyword` comes `offset` tokens after the next one.
    pub(super) fn has_ahead(&self, offset: usize, keyword: &str) -> bool {
        self.peek_word_ahead(offset)
            .is_some_and(|word| word.eq_ignore_ascii_case(keyword))
    }

    /// Returns the token that comes `offset` tokens after the next one, if it is a word.
    pub(super) fn peek_word_ahead(&self, offset: usize) -> Option<&'a str> {
        self.word_at(self.next + offset)
    }

    fn word_at(&self, index: usize) -> Option<&'a str> {
        match self.tokens.get(index)?.token {
            Token::Word(word) => Some(word),
            _ => None,
        }
    }

    /// Records the most recently consumed word as a reference, for later validation.
    pub(super) fn record_reference(&mut self, kind: ReferenceKind) {
        if let Some(before) = self.next.checked_sub(1)
            && let Some(word) = self.word_at(before)
        {
            self.references.push(Reference {
                line: self.number,
                column: self.tokens[before].column,
                found: word.to_owned(),
                kind,
            });
        }
    }

    /// Iterates over all tokens, regardless of the cursor position.
    pub(super) fn tokens(&self) -> impl Iterator<Item = &Token<'a>> {
        self.tokens.iter().map(|lexeme| &lexeme.token)
    }

    pub(super) fn lexemes(&self) -> &[Lexeme<'a>] {
        &self.tokens
    }

    /// Returns the trailing comment, including its `#`.
    pub(super) fn comment(&self) -> Option<&'a str> {
        self.comment
    }

    /// Records `words` as completion candidates if the cursor is at the end of the line.
    pub(super) fn suggest<W: Into<Cow<'static, str>>>(
        &mut self,
        words: impl IntoIterator<Item = W>,
    ) {
        if self.is_at_end() {
            self.completions.extend(words.into_iter().map(Into::into));
        }
    }

    /// Returns the keywords that could follow the last token.
    pub(super) fn into_completions(self) -> Vec<Cow<'static, str>> {
        self.completions
    }

    pub(super) fn into_references(self) -> Vec<Reference> {
        self.references
    }

    /// Returns the next token if it is a word, without consuming it.
    pub(super) fn peek_word(&self) -> Option<&'a str> {
        self.word_at(self.next)
    }

    /// Returns the next word in lowercase, or an empty string if no word is next.
    pub(super) fn peek_keyword(&self) -> Cow<'a, str> {
        let word = self.peek_word().unwrap_or_default();
        if word.bytes().any(|byte| byte.is_ascii_uppercase()) {
            return Cow::Owned(word.to_ascii_lowercase());
        }
        Cow::Borrowed(word)
    }

    pub(super) fn skip(&mut self) {
        self.next += 1;
    }

    /// Consumes the next token, which plays `role`.
    pub(super) fn consume_as(&mut self, role: Role) {
        self.tokens[self.next].role = role;
        self.skip();
    }

    /// Consumes the next token if it is `word`, and returns whether it was.
    pub(super) fn take_word(&mut self, word: &'static str) -> bool {
        self.suggest([word]);
        let matched = self.is_at(word);
        if matched {
            self.skip();
        }
        matched
    }

    pub(super) fn take_symbol(&mut self, symbol: &str) -> bool {
        let matched = matches!(self.peek(), Some(Token::Symbol(s)) if *s == symbol);
        if matched {
            self.skip();
        }
        matched
    }

    /// Consumes `word`, or fails if the next token is anything else.
    pub(super) fn require_word(&mut self, word: &'static str) -> Result<(), ParseError> {
        if self.take_word(word) {
            return Ok(());
        }
        Err(self.expected(Expected::Word(word)))
    }

    pub(super) fn require_symbol(&mut self, symbol: &'static str) -> Result<(), ParseError> {
        if self.take_symbol(symbol) {
            return Ok(());
        }
        Err(self.expected(Expected::Word(symbol)))
    }

    /// Consumes a word and converts it with `parse`. Fails with `expected` if that returns `None`.
    pub(super) fn require<T>(
        &mut self,
        expected: impl Into<Expected>,
        parse: impl FnOnce(&str) -> Option<T>,
    ) -> Result<T, ParseError> {
        let Some(value) = self.peek_word().and_then(parse) else {
            return Err(self.expected(expected));
        };
        self.skip();
        Ok(value)
    }

    /// Returns the source text of the next `count` tokens, if the last of them is a word.
    pub(super) fn peek_words(&self, count: usize) -> Option<&'a str> {
        let last = self.next + count - 1;
        let word = self.word_at(last)?;
        let rest = self.tokens[self.next].rest;
        Some(&rest[..rest.len() - self.tokens[last].rest.len() + word.len()])
    }

    /// Turns the text of [`Self::peek_words`] into a single word, without consuming it.
    pub(super) fn join_words(&mut self, count: usize) {
        let Some(text) = self.peek_words(count) else {
            return;
        };
        self.tokens[self.next].token = Token::Word(text);
        for _ in 1..count {
            self.tokens.remove(self.next + 1);
        }
    }

    /// Consumes a quoted string, or fails with `expected`.
    pub(super) fn require_text(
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

    /// Consumes one of the keywords in `words`, if present, and returns its value.
    pub(super) fn take_one_of<T: Copy>(&mut self, words: &[(&'static str, T)]) -> Option<T> {
        self.suggest(words.iter().map(|&(word, _)| word));
        let (_, value) = words.iter().find(|(word, _)| self.is_at(word))?;
        self.skip();
        Some(*value)
    }

    /// Consumes one of the keywords in `words` and returns its value, or fails with `expected`.
    pub(super) fn require_one_of<T: Copy>(
        &mut self,
        expected: SyntaxElement,
        words: &[(&'static str, T)],
    ) -> Result<T, ParseError> {
        if let Some(&(_, value)) = words.iter().find(|(word, _)| self.is_at(word)) {
            self.skip();
            return Ok(value);
        }

        let known: Vec<&'static str> = words.iter().map(|&(word, _)| word).collect();
        Err(self.expected_one_of(expected, &known))
    }

    pub(super) fn require_end(&self) -> Result<(), ParseError> {
        if self.is_at_end() {
            return Ok(());
        }
        Err(self.expected(SyntaxElement::EndOfLine))
    }

    /// Builds an error at the next token.
    pub(super) fn expected(&self, expected: impl Into<Expected>) -> ParseError {
        self.error(expected.into())
    }

    /// Split from `expected` so that it is not monomorphized for each argument type.
    fn error(&self, expected: Expected) -> ParseError {
        let found = self.tokens.get(self.next);
        ParseError {
            line: self.number,
            column: self.column(),
            found: found.map(|lexeme| match &lexeme.token {
                Token::Word(word) => shorten(word),
                Token::Text(text) => shorten(text),
                Token::Symbol(symbol) => (*symbol).to_owned(),
            }),
            expected,
            suggestion: None,
            advice: None,
        }
    }

    /// Builds an error at the next token that suggests the closest of `words`.
    pub(super) fn expected_one_of(
        &mut self,
        expected: SyntaxElement,
        words: &[&'static str],
    ) -> ParseError {
        self.suggest(words.iter().copied());
        let found = self.peek_word().unwrap_or_default();
        ParseError {
            suggestion: nearest(found, words),
            ..self.expected(expected)
        }
    }
}

/// Lexes the quoted string at the start of `rest`, which is at `line` and `column`. Returns the
/// token and its length in bytes, including the quotes.
///
/// The escapes are `\"`, `\\`, `\n` and `\r`. Many editors replace straight quotes with curly ones,
/// so a string that opens with a curly quote ends at any quote. Between straight quotes, curly
/// quotes are ordinary text.
fn quoted(rest: &str, line: u32, column: u32) -> Result<(Token<'_>, usize), ParseError> {
    let error_at = |byte: usize, found: Option<String>, expected: SyntaxElement| ParseError {
        line,
        column: column + rest[..byte].chars().count() as u32,
        found,
        expected: expected.into(),
        suggestion: None,
        advice: None,
    };
    let opening = rest.chars().next().unwrap_or('"');
    let is_closing = |c: char| c == '"' || (opening != '"' && is_quotation_mark(c));

    // The text is borrowed from the line unless it contains an escape.
    let mut text = Cow::Borrowed("");
    // The byte offset of the first character that is not in `text` yet.
    let mut start = opening.len_utf8();
    let mut characters = rest.char_indices().skip(1);
    while let Some((at, c)) = characters.next() {
        if is_closing(c) {
            text += &rest[start..at];
            return Ok((Token::Text(text), at + c.len_utf8()));
        }
        if c != '\\' {
            continue;
        }

        let Some((escaped_at, escaped)) = characters.next() else {
            break;
        };
        let Some(unescaped) = unescape(escaped) else {
            let found = Some(escaped.to_string());
            return Err(error_at(escaped_at, found, SyntaxElement::Escape));
        };
        text += &rest[start..at];
        text.to_mut().push(unescaped);
        start = escaped_at + escaped.len_utf8();
    }

    Err(error_at(rest.len(), None, SyntaxElement::ClosingQuote))
}

/// Returns whether `c` is a straight or curly double quote.
fn is_quotation_mark(c: char) -> bool {
    matches!(c, '"' | '\u{201c}' | '\u{201d}' | '\u{201e}')
}

fn unescape(escaped: char) -> Option<char> {
    match escaped {
        '"' | '\\' => Some(escaped),
        'n' => Some('\n'),
        'r' => Some('\r'),
        _ => None,
    }
}

/// Lexes the symbol or word at the start of `rest`. Returns the token and its length in bytes.
fn symbol_or_word(rest: &str) -> (Token<'_>, usize) {
    if let Some(&symbol) = SYMBOLS.iter().find(|symbol| rest.starts_with(**symbol)) {
        return (Token::Symbol(symbol), symbol.len());
    }
    let word = leading_word(rest);
    (Token::Word(word), word.len())
}

/// Returns the word at the start of `rest`. It includes the first character, whatever that is, so
/// the lexer always makes progress.
fn leading_word(rest: &str) -> &str {
    let is_delimiter = |&(at, c): &(usize, char)| {
        c.is_whitespace()
            || c == '#'
            || is_quotation_mark(c)
            || SYMBOLS.iter().any(|symbol| rest[at..].starts_with(symbol))
    };
    match rest.char_indices().skip(1).find(is_delimiter) {
        Some((end, _)) => &rest[..end],
        None => rest,
    }
}
