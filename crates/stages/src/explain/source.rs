//! The names and lines of the learner's code.

use std::ops::RangeInclusive;

/// The names of our API that are not handlers.
const NAMES: &[&str] = &[
    "term",
    "command",
    "candidateId",
    "lastLogIndex",
    "lastLogTerm",
    "voteGranted",
    "leaderId",
    "prevLogIndex",
    "prevLogTerm",
    "entries",
    "leaderCommit",
    "success",
    "role",
    "currentTerm",
    "votedFor",
    "log",
    "commitIndex",
    "lastApplied",
    "nextIndex",
    "matchIndex",
    "me",
    "peers",
    "send",
    "setTimer",
    "save",
    "apply",
    "answer",
    "timing.electionMin",
    "timing.electionMax",
    "timing.heartbeat",
];

/// The opening and the closing delimiter of a comment or string.
type Delimiters = (&'static str, &'static str);

/// These are used for Go too, although its raw strings have no escapes.
const JAVASCRIPT_DELIMITERS: &[Delimiters] = &[
    ("//", "\n"),
    ("/*", "*/"),
    ("`", "`"),
    ("\"", "\""),
    ("'", "'"),
];

/// The delimiters of Python. The first match counts, so triple quotes precede single ones.
const PYTHON_DELIMITERS: &[Delimiters] = &[
    ("#", "\n"),
    ("\"\"\"", "\"\"\""),
    ("'''", "'''"),
    ("\"", "\""),
    ("'", "'"),
];

/// The programming language of the learner's code, which determines the names in messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum SourceLanguage {
    /// JavaScript, or any language that uses the names of the protocol.
    #[default]
    JavaScript,
    /// Python: `on_request_vote`, `voted_for`, `None`.
    Python,
    /// Go: `OnRequestVote`, `VotedFor`.
    Go,
}

impl SourceLanguage {
    /// Translates the JavaScript name of a handler, variable or function of our API. Any other text
    /// is returned unchanged.
    pub fn name(self, name: &str) -> String {
        let is_handler = name
            .strip_prefix("on")
            .is_some_and(|event| event.starts_with(|first: char| first.is_ascii_uppercase()));
        let is_ours = is_handler || NAMES.contains(&name);

        match (self, name) {
            (SourceLanguage::Python, "null") => "None".to_owned(),
            (SourceLanguage::Python, "true") => "True".to_owned(),
            (SourceLanguage::Python, "false") => "False".to_owned(),
            (SourceLanguage::Python, _) if is_ours => snake_case(name),
            (SourceLanguage::Go, "null") => "0".to_owned(),
            (SourceLanguage::Go, "candidateId") => "CandidateID".to_owned(),
            (SourceLanguage::Go, "leaderId") => "LeaderID".to_owned(),
            (SourceLanguage::Go, _) if is_ours => {
                let parts = name.split('.').map(raftworks_view::describe::capitalize);
                parts.collect::<Vec<_>>().join(".")
            }
            _ => name.to_owned(),
        }
    }
}

fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    for c in name.chars() {
        if c.is_ascii_uppercase() {
            snake.push('_');
        }
        snake.push(c.to_ascii_lowercase());
    }
    snake
}

/// Returns the first and last line of the function `handler` in JavaScript, Python or Go, counting
/// from 1. `handler` is the name in that language.
///
/// This is a scan and not a parser, so that it also works while the file has a syntax error.
pub fn handler_lines(source: &str, handler: &str) -> Option<RangeInclusive<u32>> {
    // Of the three languages, only Python names its handlers in snake case.
    let is_python = handler.contains('_');
    let delimiters = if is_python {
        PYTHON_DELIMITERS
    } else {
        JAVASCRIPT_DELIMITERS
    };
    let code = blank_out_text(source, delimiters);
    let lines: Vec<&str> = code.split('\n').collect();

    // A later definition replaces an earlier one, but a nested one does not.
    let first = (0..lines.len())
        .filter(|&index| defines(lines[index], handler))
        .rev()
        .min_by_key(|&index| indentation(lines[index]))?;

    let length = if is_python {
        indented_block(&lines[first..])
    } else {
        bracketed_block(&lines[first..])
    };
    Some(first as u32 + 1..=(first + length) as u32)
}

/// Returns the line that starts with `name` in the JavaScript call to `send` that includes `line`,
/// or else the first line of that call. QuickJS itself reports the line of the last argument.
pub(super) fn argument_line(source: &str, line: u32, name: &str) -> u32 {
    let code = blank_out_text(source, JAVASCRIPT_DELIMITERS);
    let lines: Vec<&str> = code.split('\n').collect();
    let line = (line as usize).min(lines.len());

    let first = lines[..line]
        .iter()
        .rposition(|text| text.contains("send("));
    let call = first.map(|first| first..first + bracketed_block(&lines[first..]));
    let Some(call) = call.filter(|call| line <= call.end) else {
        return line as u32;
    };

    let has_name = |&index: &usize| {
        let rest = lines[index].trim_start().strip_prefix(name);
        rest.is_some_and(|rest| !rest.starts_with(is_word))
    };
    call.clone().find(has_name).unwrap_or(call.start) as u32 + 1
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_' || c == '$'
}

fn defines(line: &str, name: &str) -> bool {
    line.match_indices(name).any(|(at, _)| {
        let before = &line[..at];
        let after = &line[at + name.len()..];
        let keyword = before.trim_end().rsplit(|c| !is_word(c)).next();
        // Go: `func (r *Raft) Name(`.
        let is_method = before.starts_with("func") && before.trim_end().ends_with(')');
        let is_declared = match keyword {
            Some("function" | "def" | "func") => true,
            Some("const" | "let" | "var") => after.trim_start().starts_with('='),
            _ => is_method,
        };
        is_declared && !before.ends_with(is_word) && !after.starts_with(is_word)
    })
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// Returns the change in the number of open brackets.
fn nesting(line: &str) -> i32 {
    let change = |c| match c {
        '(' | '[' | '{' => 1,
        ')' | ']' | '}' => -1,
        _ => 0,
    };
    line.chars().map(change).sum()
}

/// Returns the number of lines up to the one that closes all brackets, or 1 if none does.
fn bracketed_block(lines: &[&str]) -> usize {
    let mut depth = 0;
    for (index, line) in lines.iter().enumerate() {
        depth += nesting(line);

        // The body may start on the next line, after `=` or `=>`, or with its opening brace.
        let continues = line.trim_end().ends_with(['=', '>'])
            || lines
                .get(index + 1)
                .is_some_and(|next| next.trim_start().starts_with('{'));
        if depth <= 0 && !continues {
            return index + 1;
        }
    }
    1
}

/// Returns the number of lines up to the last one that is indented more than the first.
fn indented_block(lines: &[&str]) -> usize {
    let mut depth = nesting(lines[0]);
    let mut length = 1;
    for (index, line) in lines.iter().enumerate().skip(1) {
        if line.trim().is_empty() {
            continue;
        }
        if depth <= 0 && indentation(line) <= indentation(lines[0]) {
            break;
        }
        depth += nesting(line);
        length = index + 1;
    }
    length
}

/// Replaces comments and strings with spaces, and keeps the line breaks.
fn blank_out_text(source: &str, delimiters: &[Delimiters]) -> String {
    let mut code = String::new();
    let mut rest = source;
    while let Some(next) = rest.chars().next() {
        let Some((open, close)) = delimiters.iter().find(|(open, _)| rest.starts_with(open)) else {
            code.push(next);
            rest = &rest[next.len_utf8()..];
            continue;
        };

        let length = open.len() + text_length(&rest[open.len()..], close);
        let blank = |character| if character == '\n' { '\n' } else { ' ' };
        code.extend(rest[..length].chars().map(blank));
        rest = &rest[length..];
    }
    code
}

/// Returns the length of a comment or string up to and including `close`.
fn text_length(text: &str, close: &str) -> usize {
    // A comment has no escapes, and an unclosed `"` or `'` ends with its line.
    let is_comment = matches!(close, "\n" | "*/");
    let is_one_line = matches!(close, "\"" | "'");

    let mut chars = text.char_indices();
    while let Some((at, character)) = chars.next() {
        if text[at..].starts_with(close) {
            return at + close.len();
        }
        if character == '\n' && is_one_line {
            return at;
        }
        if character == '\\' && !is_comment {
            chars.next();
        }
    }
    text.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_javascript_functions_in_every_style() {
        for (source, expected) in [
            (
                "\nfunction onStart({ a,\n b }) {\n f();\n}\nf();",
                Some(2..=5),
            ),
            ("function onStart()\n{\n}\n", Some(1..=3)),
            ("const onStart = () =>\n f();\ng();", Some(1..=2)),
            ("let onStart = function () {\r\n};\r\n", Some(1..=2)),
            ("function onStart() {\n '}'; // }\n `\n}`;\n}", Some(1..=5)),
            (
                "/* function onStart() {} */\nfunction onStart() {}",
                Some(2..=2),
            ),
            ("function onStart() {}\nfunction onStart() {}", Some(2..=2)),
            ("function onStart() {\n if (ä) {\n", Some(1..=1)),
            ("function onStartUp() {}\nonStart();", None),
        ] {
            assert_eq!(handler_lines(source, "onStart"), expected, "{source}");
        }
    }

    #[test]
    fn finds_an_argument_only_within_its_call() {
        let source = "send(a, b, {\n terms: 1,\n term: 2,\n last: 3,\n});\npost({\n term,\n});";
        // The call to `send` is on lines 1 to 5, and line 7 belongs to another call.
        assert_eq!(argument_line(source, 4, "term"), 3);
        assert_eq!(argument_line(source, 4, "missing"), 1);
        assert_eq!(argument_line(source, 7, "term"), 7);
    }

    #[test]
    fn finds_python_and_go_methods() {
        let python =
            "class R:\n  def on_start(\n    s\n  ):\n    a // 2\n\n    b\n\n  # c\n  def f():";
        assert_eq!(handler_lines(python, "on_start"), Some(2..=7));
        let go = "// OnStart starts.\nfunc (r *Raft) OnStart(s *Saved) {\n\tr.OnStart(s)\n}\n";
        assert_eq!(handler_lines(go, "OnStart"), Some(2..=4));
    }

    #[test]
    fn only_names_of_the_api_are_translated() {
        let names = |language: SourceLanguage| {
            ["onRequestVote", "votedFor", "online", "\"votedFor\""].map(|name| language.name(name))
        };
        let python = ["on_request_vote", "voted_for", "online", "\"votedFor\""];
        assert_eq!(names(SourceLanguage::Python), python);
        let go = ["OnRequestVote", "VotedFor", "online", "\"votedFor\""];
        assert_eq!(names(SourceLanguage::Go), go);
    }
}
