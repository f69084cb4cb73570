//! Finds a label in the place of a server's number, as in `crash Virginia`.
//!
//! A label is any text, so it may span several tokens: `São Paulo`, `db:1`. This module does not
//! know where the grammar has servers. It puts the number in the label's place, and asks the parser
//! whether it reads a server there.

use raftworks_core::ServerId;

use super::Grammar;
use crate::Scenario;
use crate::error::{ParseError, shorten};
use crate::expected_input::SyntaxElement;
use crate::lexer::{Lexeme, Role, Token};
use crate::syntax::cursor;
use crate::syntax::selector::parse_server;
use crate::syntax::value::is_digits;

/// The labels of a scenario's servers.
pub(crate) struct Labels<'a> {
    by_server: Vec<(ServerId, &'a str)>,
    /// The number of servers at the start.
    servers: u64,
    /// The names that look like a server.
    names: Vec<&'a str>,
    grammar: Grammar,
}

/// A label as it was typed in a line.
struct Mention<'a> {
    /// The source text, including any quotes.
    typed: &'a str,
    column: u32,
    /// The line from the label on.
    rest: &'a str,
    /// The servers with this label. There is at least one.
    servers: Vec<ServerId>,
}

impl<'a> Labels<'a> {
    /// Prepares to look for the labels of `scenario` in lines that follow `grammar`.
    pub(crate) fn new(scenario: &'a Scenario, grammar: Grammar) -> Labels<'a> {
        let mut labels: Vec<(ServerId, &str)> = Vec::new();
        for (server, label) in &scenario.server_labels {
            labels.retain(|(other, _)| other != server);
            if !label.trim().is_empty() {
                labels.push((*server, label.trim()));
            }
        }
        Labels {
            by_server: labels,
            servers: scenario.cluster.servers,
            names: scenario.server_like_names(),
            grammar,
        }
    }

    /// Returns whether `word` is a label, in any letter case.
    pub(crate) fn contains(&self, word: &str) -> bool {
        let mut labels = self.by_server.iter();
        labels.any(|(_, label)| label.eq_ignore_ascii_case(word))
    }

    /// Returns an error that gives the server's number, if a label in `text` has caused `error`.
    pub(super) fn explain(&self, error: &ParseError, text: &str) -> Option<ParseError> {
        let line = cursor(error.line, text, &self.names).ok()?;
        let mention = line
            .lexemes()
            .iter()
            .take_while(|lexeme| lexeme.column <= error.column)
            .filter_map(|lexeme| self.mention_at(lexeme))
            .filter(|mention| mention.covers(error.column))
            .find(|mention| self.stands_for_server(mention, text))?;

        // A server's own number was refused for another reason, as in `members 1 1`.
        if parse_server(mention.typed).is_some_and(|server| server.0 <= self.servers) {
            return None;
        }

        let owners = mention.owners();
        let advice = match mention.servers[..] {
            [server] => format!("that is the label of {owners}, so write \u{201c}{server}\u{201d}"),
            _ => format!("that is the label of {owners}, so write the numbers that you mean"),
        };
        Some(mention.error(error.line, SyntaxElement::NumberForLabel, advice))
    }

    /// Returns an error at the first server in the valid line `text` that is spelled like another
    /// server's label, as `S1` is among the labels `S0`, `S1` and `S2`.
    pub(crate) fn ambiguity(&self, number: u32, text: &str) -> Option<ParseError> {
        if self.by_server.is_empty() {
            return None;
        }

        let lexemes = self.parse(text);
        for (position, lexeme) in lexemes.iter().enumerate() {
            let Some(mention) = self.mention_at(lexeme) else {
                continue;
            };
            // A plain number is always accepted, or some servers could not be written at all.
            if is_digits(mention.typed) {
                continue;
            }

            let mut covered = lexemes[position..]
                .iter()
                .take_while(|lexeme| mention.covers(lexeme.column));
            if let Some(server) = covered.find_map(server_in)
                && !mention.servers.contains(&server)
                && self.stands_for_server(&mention, text)
            {
                let advice = format!(
                    "in a line, \u{201c}{}\u{201d} means server {server}, but it is the label of \
                     {}, so write only the number that you mean",
                    mention.typed,
                    mention.owners()
                );
                return Some(mention.error(number, SyntaxElement::UnambiguousNumber, advice));
            }
        }
        None
    }

    /// Returns the label that starts at `lexeme`. Of `db` and `db 2`, the longer one is meant, and
    /// of `a` and `A`, the one in the same case.
    fn mention_at<'t>(&self, lexeme: &Lexeme<'t>) -> Option<Mention<'t>> {
        let rank = |label: &str| {
            let typed = typed_label(lexeme.rest, label)?;
            Some((typed.len(), typed.contains(label)))
        };
        let best = self
            .by_server
            .iter()
            .map(|(_, label)| rank(label))
            .max()??;

        let mut servers = Vec::new();
        for (server, label) in &self.by_server {
            if rank(label) == Some(best) {
                servers.push(*server);
            }
        }
        let (length, _) = best;
        Some(Mention {
            typed: &lexeme.rest[..length],
            column: lexeme.column,
            rest: lexeme.rest,
            servers,
        })
    }

    /// Returns whether the parser reads a server if a number replaces `mention` in `text`.
    fn stands_for_server(&self, mention: &Mention<'_>, text: &str) -> bool {
        let before = &text[..text.len() - mention.rest.len()];
        let after = &mention.rest[mention.typed.len()..];
        let numbered = format!("{before}{} {after}", mention.servers[0]);
        self.parse(&numbered)
            .iter()
            .any(|lexeme| lexeme.column == mention.column && lexeme.role == Role::Server)
    }

    /// Returns the tokens of `text`, with the roles that they have up to its first error.
    fn parse<'t>(&'t self, text: &'t str) -> Vec<Lexeme<'t>> {
        let Ok(mut line) = cursor(1, text, &self.names) else {
            return Vec::new();
        };
        let _ = (self.grammar)(&mut line);
        line.lexemes().to_vec()
    }
}

impl Mention<'_> {
    fn covers(&self, column: u32) -> bool {
        let length = self.typed.chars().count() as u32;
        (self.column..self.column + length).contains(&column)
    }

    /// Lists the servers with this label, as in "server 3" or "servers 1, 2".
    fn owners(&self) -> String {
        let numbers: Vec<String> = self.servers.iter().map(ToString::to_string).collect();
        let plural = if numbers.len() > 1 { "s" } else { "" };
        format!("server{plural} {}", numbers.join(", "))
    }

    fn error(&self, line: u32, expected: SyntaxElement, advice: String) -> ParseError {
        ParseError {
            line,
            column: self.column,
            found: Some(shorten(self.typed)),
            expected: expected.into(),
            suggestion: None,
            advice: Some(advice.into()),
        }
    }
}

fn server_in(lexeme: &Lexeme<'_>) -> Option<ServerId> {
    match (lexeme.role, &lexeme.token) {
        (Role::Server, Token::Word(word)) => parse_server(word),
        _ => None,
    }
}

/// Returns the start of `rest` if that is the whole `label`, in any letter case and with or without
/// quotes.
fn typed_label<'t>(rest: &'t str, label: &str) -> Option<&'t str> {
    const QUOTES: [char; 7] = [
        '"', '\'', '\u{2018}', '\u{2019}', '\u{201c}', '\u{201d}', '\u{201e}',
    ];

    let quoted = || after_label(rest.strip_prefix(QUOTES)?, label)?.strip_prefix(QUOTES);
    let after = after_label(rest, label).or_else(quoted)?;

    // The label `db` is not in `db-2`, nor `10.0.0.1` in `10.0.0.12`.
    let is_separator = |c: char| c.is_whitespace() || ",;:|<#".contains(c);
    let is_whole = after.is_empty() || after.starts_with(is_separator) || after.starts_with("->");
    is_whole.then_some(&rest[..rest.len() - after.len()])
}

/// Strips `label` from the start of `text`, in any letter case.
fn after_label<'t>(text: &'t str, label: &str) -> Option<&'t str> {
    let mut letters = text.chars();
    for expected in label.chars() {
        if !letters.next()?.to_lowercase().eq(expected.to_lowercase()) {
            return None;
        }
    }
    Some(letters.as_str())
}
