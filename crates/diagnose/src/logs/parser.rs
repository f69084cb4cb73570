//! Finds the message in a line, with the [patterns](super::patterns) of all systems.

use std::sync::LazyLock;

use regex::bytes::{Captures, Regex, RegexBuilder, RegexSet, RegexSetBuilder};

use super::patterns::{DIALECTS, Dialect};
use super::text::{duration_us, field};
use crate::observation::{ConnectionError, Kind, System};

/// Compiling the patterns takes longer than reading a short log, so it is done once.
pub(super) static PARSER: LazyLock<Parser> = LazyLock::new(Parser::new);

/// The compiled patterns.
#[derive(Debug)]
pub(super) struct Parser {
    /// Tests a line against all patterns in one pass.
    all: RegexSet,
    patterns: Vec<Pattern>,
}

#[derive(Debug)]
struct Pattern {
    system: System,
    /// `None` for a message that only states facts.
    kind: Option<Kind>,
    regex: Regex,
}

/// A message that a pattern has matched.
#[derive(Debug)]
pub(super) struct Message<'a> {
    pub(super) system: System,
    /// `None` for a message that only states facts.
    pub(super) kind: Option<Kind>,
    pub(super) member: Option<&'a str>,
    pub(super) peer: Option<&'a str>,
    pub(super) term: Option<u64>,
    pub(super) duration_us: i64,
}

impl Parser {
    fn new() -> Parser {
        let mut patterns = Vec::new();
        for dialect in &DIALECTS {
            let messages = dialect.messages.iter();
            let messages = messages.map(|&(kind, text)| (Some(kind), text));
            for (kind, text) in messages.chain(dialect.facts.iter().map(|&text| (None, text))) {
                patterns.push(Pattern {
                    system: dialect.system,
                    kind,
                    regex: compile(&expand(text, dialect)),
                });
            }
        }
        let texts = patterns.iter().map(|pattern| pattern.regex.as_str());
        let all = RegexSetBuilder::new(texts)
            .unicode(false)
            .dfa_size_limit(16 << 20)
            .build();
        Parser {
            all: all.expect("the patterns are valid"),
            patterns,
        }
    }

    /// Returns the message in `line`. `raft_id` is the member of a raft-rs record that names none.
    pub(super) fn parse<'a>(&self, line: &'a str, raft_id: Option<&'a str>) -> Option<Message<'a>> {
        let matches = self.all.matches(line.as_bytes());
        // etcd quotes the keys of slow requests, and a key can contain any text.
        if !matches.matched_any() || line.contains("key:\"") || line.contains("key:\\") {
            return None;
        }
        let raft_id = field(line, "raft_id").or(line.strip_prefix("raft_id: ").or(raft_id));
        let mut patterns = matches.iter().map(|index| &self.patterns[index]);
        let pattern = patterns.find(|found| found.system != System::RaftRs || raft_id.is_some())?;
        let captures = pattern.regex.captures(line.as_bytes())?;
        let value = |name| captured(line, &pattern.regex, &captures, name);
        let mut message = Message {
            system: pattern.system,
            kind: pattern.kind,
            member: value("MEMBER"),
            peer: value("PEER"),
            term: value("TERM").and_then(|term| term.parse().ok()),
            duration_us: value("DURATION").and_then(duration_us).unwrap_or(0),
        };
        if message.kind == Some(Kind::Unreachable(ConnectionError::Other)) {
            message.kind = Some(Kind::Unreachable(connection_error(line)));
        }
        match pattern.system {
            System::RaftRs => complete_raft_rs(&mut message, line, raft_id),
            System::Etcd if line.contains("raft::raft") => message.system = System::RaftRs,
            System::Etcd => message.member = message.member.or(field(line, "local-member-id")),
            System::Hashicorp => {}
        }
        Some(message)
    }
}

/// Compiles a pattern that is part of this crate.
pub(super) fn compile(pattern: &str) -> Regex {
    let regex = RegexBuilder::new(pattern).unicode(false).build();
    regex.expect("the patterns are valid")
}

/// Adds the fields of a raft-rs record, whose order depends on the logger.
fn complete_raft_rs<'a>(message: &mut Message<'a>, line: &'a str, raft_id: Option<&'a str>) {
    message.member = raft_id;
    if let Some(Kind::Reply { .. }) = message.kind {
        message.peer = field(line, "from");
        message.term = field(line, "term").and_then(|term| term.parse().ok());
    }
    let is_from_leader = || {
        let message_type = field(line, "msg type");
        matches!(
            message_type,
            Some("MsgAppend" | "MsgHeartbeat" | "MsgSnapshot")
        )
    };
    if message.kind == Some(Kind::HigherTerm) && is_from_leader() {
        message.kind = Some(Kind::Leader);
    }
}

/// Replaces the placeholders in a pattern by groups. Their names are numbered to be unique.
fn expand(pattern: &str, dialect: &Dialect) -> String {
    let mut expanded = pattern.to_owned();
    for (name, prefix, value) in [
        ("MEMBER", "", dialect.id),
        ("PEER", dialect.peer_prefix, dialect.id),
        // The limit keeps sums from overflowing.
        ("TERM", "", r"\d{1,18}\b"),
        ("DURATION", "", r"\d[\d.hm]*(?:\xC2\xB5|[nu])?s"),
    ] {
        let mut parts = expanded.split(name);
        let mut replaced = parts.next().unwrap_or_default().to_owned();
        for (number, part) in parts.enumerate() {
            replaced.extend([prefix, &format!("(?<{name}{number}>"), value, ")", part]);
        }
        expanded = replaced;
    }
    expanded
}

/// Returns the text that a placeholder has matched, in whichever alternative of the pattern.
fn captured<'a>(line: &'a str, regex: &Regex, found: &Captures<'_>, name: &str) -> Option<&'a str> {
    let groups = regex.capture_names().zip(found.iter());
    let mut named = groups.filter(|(group, _)| group.is_some_and(|group| group.starts_with(name)));
    line.get(named.find_map(|(_, value)| value)?.range())
}

/// Classifies the error that Go's networking code has reported.
fn connection_error(line: &str) -> ConnectionError {
    let has = |texts: &[&str]| texts.iter().any(|text| line.contains(text));
    // A refusal by the name server says nothing about the peer.
    if has(&[" lookup ", "no such host", "server misbehaving"]) {
        ConnectionError::Dns
    } else if has(&["connection refused", "actively refused"]) {
        ConnectionError::Refused
    } else if has(&["tls: internal error"]) {
        // Vault answers like this while it is sealed.
        ConnectionError::Other
    } else if has(&["x509", "tls: ", "bad certificate"]) {
        ConnectionError::Tls
    } else if has(&["ID mismatch"]) {
        ConnectionError::ClusterId
    } else if has(&[
        "timeout",
        "timed out",
        "deadline",
        "no route",
        "unreachable",
    ]) {
        ConnectionError::Timeout
    } else if has(&["EOF", "connection reset"]) {
        ConnectionError::Closed
    } else {
        ConnectionError::Other
    }
}
