//! A reader for EDN, the data notation of Clojure.
//!
//! Histories need more than the EDN crates offer: a position for every form, a limit on nesting,
//! and the forms that Clojure prints although they are not EDN, such as `#object[…]` and `#"…"`.

use std::fmt;

use super::source::InputError;

const MAX_DEPTH: usize = 100;

/// An EDN value and its byte offset. It displays in a canonical notation, so two values are equal
/// if their texts are.
#[derive(Clone, Debug)]
pub(super) struct Form<'a> {
    pub(super) offset: usize,
    pub(super) kind: Kind<'a>,
}

#[derive(Clone, Debug)]
pub(super) enum Kind<'a> {
    /// A keyword, symbol, number, character, boolean or `nil`.
    Atom(&'a str),
    String(String),
    /// A vector or a list, which Clojure considers equal.
    Sequence(Vec<Form<'a>>),
    Set(Vec<Form<'a>>),
    /// Keys and values, alternating.
    Map(Vec<Form<'a>>),
}

impl<'a> Form<'a> {
    pub(super) fn nil(offset: usize) -> Form<'a> {
        let kind = Kind::Atom("nil");
        Form { offset, kind }
    }

    pub(super) fn atom(&self) -> Option<&'a str> {
        match self.kind {
            Kind::Atom(atom) => Some(atom),
            _ => None,
        }
    }

    pub(super) fn pair(&self) -> Option<&[Form<'a>; 2]> {
        match &self.kind {
            Kind::Sequence(items) => items.as_slice().try_into().ok(),
            _ => None,
        }
    }
}

impl fmt::Display for Form<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sorted = |mut texts: Vec<String>| {
            texts.sort_unstable();
            texts.join(" ")
        };
        let texts = |items: &[Form<'_>]| items.iter().map(ToString::to_string).collect::<Vec<_>>();
        match &self.kind {
            Kind::Atom(atom) => match atom.strip_suffix('N').unwrap_or(atom).parse::<i128>() {
                Ok(integer) => write!(f, "{integer}"),
                Err(_) => f.write_str(atom),
            },
            Kind::String(text) => {
                let text = text.replace('\\', "\\\\").replace('"', "\\\"");
                write!(f, "\"{}\"", text.replace('\n', "\\n"))
            }
            Kind::Sequence(items) => write!(f, "[{}]", texts(items).join(" ")),
            Kind::Set(items) => write!(f, "#{{{}}}", sorted(texts(items))),
            Kind::Map(items) => {
                let entries = items.chunks(2).map(|entry| texts(entry).join(" "));
                write!(f, "{{{}}}", sorted(entries.collect()))
            }
        }
    }
}

/// Parses exactly one value and returns it in canonical notation.
pub(super) fn parse_value(text: &str) -> Result<String, String> {
    let mut reader = Reader::new(text, 0);
    let form = reader.form().map_err(|error| error.title)?;
    match reader.peek() {
        Ok(None) => Ok(form.to_string()),
        _ => Err("expected a single EDN value".to_owned()),
    }
}

/// A cursor in EDN text.
pub(super) struct Reader<'a> {
    text: &'a str,
    offset: usize,
    depth: usize,
}

impl<'a> Reader<'a> {
    pub(super) fn new(text: &'a str, offset: usize) -> Reader<'a> {
        Reader {
            text,
            offset,
            depth: 0,
        }
    }

    /// Skips whitespace, comments and discarded forms, and returns the next character.
    pub(super) fn peek(&mut self) -> Result<Option<char>, InputError> {
        loop {
            self.take_while(is_space);
            if self.rest().starts_with(';') {
                self.take_while(|c| c != '\n');
            } else if self.rest().starts_with("#_") {
                self.offset += 2;
                self.form()?;
            } else {
                return Ok(self.rest().chars().next());
            }
        }
    }

    /// Reads the next form. Tags are dropped, so a record reads as a map.
    pub(super) fn form(&mut self) -> Result<Form<'a>, InputError> {
        if self.depth == MAX_DEPTH {
            let title = format!("values are nested more than {MAX_DEPTH} levels deep");
            return Err(InputError::new(self.offset, title));
        }
        self.depth += 1;
        let form = self.nested_form();
        self.depth -= 1;
        form
    }

    /// Reads the collection that opens at the cursor, and passes each element to `visit`.
    pub(super) fn elements(
        &mut self,
        mut visit: impl FnMut(Form<'a>) -> Result<(), InputError>,
    ) -> Result<(), InputError> {
        let start = self.offset;
        let (open, close) = match self.next_char() {
            Some('(') => ('(', ')'),
            Some('[') => ('[', ']'),
            _ => ('{', '}'),
        };
        loop {
            match self.peek()? {
                None => return Err(InputError::new(start, format!("unclosed \"{open}\""))),
                Some(c) if c == close => {
                    self.offset += 1;
                    return Ok(());
                }
                Some(_) => visit(self.form()?)?,
            }
        }
    }

    /// Returns the unread text.
    pub(super) fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    fn nested_form(&mut self) -> Result<Form<'a>, InputError> {
        let next = self.peek()?;
        let offset = self.offset;
        let kind = match next {
            None => return Err(InputError::new(offset, "expected a value")),
            Some(c @ (')' | ']' | '}')) => {
                return Err(InputError::new(offset, format!("unexpected \"{c}\"")));
            }
            Some('(' | '[') => Kind::Sequence(self.collection()?),
            Some('{') => Kind::Map(self.collection()?),
            Some('"') => Kind::String(self.string()?),
            Some('#') if !self.rest().starts_with("##") => self.dispatch()?,
            Some(_) => Kind::Atom(self.atom()),
        };
        if matches!(&kind, Kind::Map(items) if items.len() % 2 == 1) {
            return Err(InputError::new(offset, "a key in this map has no value"));
        }
        Ok(Form { offset, kind })
    }

    /// Reads a form that starts with `#`.
    fn dispatch(&mut self) -> Result<Kind<'a>, InputError> {
        self.offset += 1;
        Ok(match self.rest().chars().next() {
            Some('{') => Kind::Set(self.collection()?),
            Some('"') => Kind::String(self.string()?),
            Some('\'') => Kind::Atom(self.atom()),
            _ => {
                self.atom();
                self.form()?.kind
            }
        })
    }

    fn collection(&mut self) -> Result<Vec<Form<'a>>, InputError> {
        let mut items = Vec::new();
        self.elements(|item| {
            items.push(item);
            Ok(())
        })?;
        Ok(items)
    }

    fn atom(&mut self) -> &'a str {
        let start = self.offset;
        // A character literal may be a delimiter, as in `\(`.
        if self.next_char() == Some('\\') {
            self.next_char();
        }
        self.take_while(|c| !is_space(c) && !"()[]{}\";".contains(c));
        &self.text[start..self.offset]
    }

    fn string(&mut self) -> Result<String, InputError> {
        let start = self.offset;
        self.offset += 1;
        let mut text = String::new();
        loop {
            text.push_str(self.take_while(|c| c != '"' && c != '\\'));
            match self.next_char() {
                None => return Err(InputError::new(start, "unclosed string")),
                Some('"') => return Ok(text),
                Some(_) => self.escape(&mut text),
            }
        }
    }

    /// Reads the text after a backslash. Unknown escapes, as in regular expressions, are kept.
    fn escape(&mut self, text: &mut String) {
        let digits = self.rest().strip_prefix('u').and_then(|rest| rest.get(..4));
        let code = digits.and_then(|digits| u32::from_str_radix(digits, 16).ok());
        if let Some(c) = code.and_then(char::from_u32) {
            self.offset += 5;
            return text.push(c);
        }
        match self.next_char() {
            Some('n') => text.push('\n'),
            Some('r') => text.push('\r'),
            Some('t') => text.push('\t'),
            Some(c @ ('"' | '\\')) => text.push(c),
            other => text.extend(std::iter::once('\\').chain(other)),
        }
    }

    fn next_char(&mut self) -> Option<char> {
        let c = self.rest().chars().next()?;
        self.offset += c.len_utf8();
        Some(c)
    }

    fn take_while(&mut self, accept: impl Fn(char) -> bool) -> &'a str {
        let rest = self.rest();
        let length = rest.find(|c| !accept(c)).unwrap_or(rest.len());
        self.offset += length;
        &rest[..length]
    }
}

fn is_space(c: char) -> bool {
    c.is_whitespace() || c == ','
}
