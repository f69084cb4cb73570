//! The task of each stage, and the stubs that carry a learner's file into the next one.
//!
//! A learner keeps one file and may never see a later starting file. So the rules state everything
//! that the checks demand, and name only functions that such a file has.

use raftworks_view::scenarios::{self, ScenarioFile};

use crate::explain::handler_lines;
use crate::stage::Stage;
use crate::t;

/// The task of a stage, as plain text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Task {
    /// The stage's name, such as "Leader election".
    pub title: &'static str,
    /// The task in one imperative sentence, such as "Elect a leader."
    pub headline: &'static str,
    /// The goal, and the faults that are new in the tests.
    pub goal: &'static str,
    /// The heading of the rules, which names their source.
    pub rules_heading: &'static str,
    /// The rules that the stage adds.
    pub rules: Vec<TaskRule>,
    /// The chapter of the course that teaches the rules.
    pub chapter: &'static ScenarioFile,
    /// The stage's section of the book's tutorial, relative to the playground.
    pub book_url: String,
}

/// A rule that the learner must implement.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TaskRule {
    /// The function that the rule belongs in: a handler, or a helper of the first starting file.
    pub function: &'static str,
    /// The rule.
    pub text: &'static str,
    /// The section of the Raft paper, such as `§5.2`.
    pub section: &'static str,
}

/// The handlers, each with the stage that introduces it.
pub const HANDLERS: [(&str, Stage); 9] = [
    ("onStart", Stage::Election),
    ("onElectionTimeout", Stage::Election),
    ("onRequestVote", Stage::Election),
    ("onRequestVoteReply", Stage::Election),
    ("onHeartbeatTimeout", Stage::Heartbeats),
    ("onAppendEntries", Stage::Heartbeats),
    ("onAppendEntriesReply", Stage::Heartbeats),
    ("onClientRequest", Stage::Replication),
    ("onClientRead", Stage::Reads),
];

/// Builds a [`Task`] from a stage, its chapter, its texts and a table of rules.
macro_rules! task {
    ($stage:ident, $chapter:literal, $id:literal, $($function:ident $section:literal $rule:literal)+) => {
        Task {
            title: t!($id),
            headline: t!(concat!($id, ".headline")),
            goal: t!(concat!($id, ".goal")),
            rules_heading: match $stage {
                Stage::Reads => t!("task-rules-reads"),
                _ => t!("task-rules"),
            },
            rules: vec![$(TaskRule {
                function: stringify!($function),
                text: t!(concat!($id, ".", $rule)),
                section: $section,
            }),+],
            chapter: scenarios::find($chapter).expect("the course has this chapter"),
            book_url: book_url($stage, t!($id)),
        }
    };
}

impl Task {
    /// Returns the task of `stage`.
    pub fn of(stage: Stage) -> Task {
        match stage {
            Stage::Election => task!(stage, "leader-election", "task-election",
                resetElectionTimer "§5.2" "timeout"
                observeTerm "§5.1" "term"
                onElectionTimeout "§5.2" "campaign"
                onRequestVote "§5.2" "vote"
                onRequestVoteReply "§5.2" "win"
            ),
            Stage::Heartbeats => task!(stage, "consensus", "task-heartbeats",
                becomeLeader "§5.2" "announce"
                onHeartbeatTimeout "§5.2" "send"
                onAppendEntries "§5.2" "follow"
                onAppendEntriesReply "§5.1" "term"
                onElectionTimeout "§5.2" "stay"
            ),
            Stage::Replication => task!(stage, "log-replication", "task-replication",
                becomeLeader "§5.3" "reset"
                onClientRequest "§5.3" "append"
                onHeartbeatTimeout "§5.3" "send"
                onAppendEntries "§5.3" "check"
                onAppendEntriesReply "§5.3" "advance"
            ),
            Stage::Commit => task!(stage, "committing-entries", "task-commit",
                onAppendEntriesReply "§5.3" "majority"
                onAppendEntriesReply "§5.3" "apply"
                onAppendEntries "§5.3" "follow"
            ),
            Stage::Repair => task!(stage, "log-conflicts", "task-repair",
                onAppendEntries "§5.3" "truncate"
                onAppendEntriesReply "§5.3" "retry"
                onAppendEntriesReply "§5.1" "stale"
            ),
            Stage::Restriction => task!(stage, "election-restriction", "task-restriction",
                onRequestVote "§5.4.1" "vote"
                onRequestVote "§5.2" "timer"
                onAppendEntriesReply "§5.4.2" "commit"
            ),
            Stage::Persistence => task!(stage, "leader-election", "task-persistence",
                onStart "§5.1" "restore"
                observeTerm "§5.1" "term"
                onElectionTimeout "§5.2" "campaign"
                onRequestVote "§5.2" "vote"
                onClientRequest "§5.3" "append"
                onAppendEntries "§5.3" "store"
            ),
            Stage::Reads => task!(stage, "linearizable-reads", "task-reads",
                onClientRead "§8" "accept"
                onClientRead "§8" "index"
                onClientRead "§8" "confirm"
                onAppendEntriesReply "§8" "answer"
                becomeLeader "§8" "forget"
            ),
        }
    }
}

/// Returns the URL of the tutorial's heading for `stage`.
fn book_url(stage: Stage, title: &str) -> String {
    let anchor = title.to_lowercase().replace(' ', "-");
    format!("book/write-your-own-raft.html#stage-{stage}-{anchor}")
}

/// Returns `source`, followed by a stub for each handler that `stage` needs and `source` lacks.
///
/// A stub would replace a function of the same name, and clash with a variable. So a handler counts
/// as present if the code mentions it at all. A blank file becomes the stage's starting file.
pub fn with_missing_stubs(source: &str, stage: Stage) -> String {
    if source.trim().is_empty() {
        return stage.starting_file().to_owned();
    }

    let code = without_comments_and_strings(source);
    let lacks = |name: &str| !mentions(&code, name);

    let mut needed = HANDLERS.to_vec();
    // The stub of `onStart` calls this helper.
    if lacks("onStart") {
        needed.push(("resetElectionTimer", Stage::Election));
    }

    let mut file = source.to_owned();
    for (name, first) in needed {
        if first > stage || !lacks(name) {
            continue;
        }
        while !file.ends_with("\n\n") {
            file.push('\n');
        }
        file.extend(declaration(first.starting_file(), name));
    }
    file
}

/// Returns whether `source` has every handler that `stage` needs, so that it may pass the stage.
pub fn has_handlers(source: &str, stage: Stage) -> bool {
    let code = without_comments_and_strings(source);
    let mut needed = HANDLERS.iter().filter(|(_, first)| *first <= stage);
    needed.all(|(name, _)| mentions(&code, name))
}

/// Returns `source` with a TODO comment above each of its functions that has a rule in `stage`.
pub fn with_todos(source: &str, stage: Stage) -> String {
    let mut file = source.to_owned();
    for TaskRule { function, .. } in Task::of(stage).rules {
        let comment = format!("// TODO: {}\n", t!("task-todo", function, stage));
        if !file.contains(&comment)
            && let Some(lines) = handler_lines(&file, function)
        {
            let above = file.split_inclusive('\n').take(*lines.start() as usize - 1);
            file.insert_str(above.map(str::len).sum(), &comment);
        }
    }
    file
}

fn mentions(code: &str, name: &str) -> bool {
    let is_separator =
        |character: char| !(character.is_alphanumeric() || character == '_' || character == '$');
    code.split(is_separator).any(|word| word == name)
}

/// Returns the lines of the top-level function `name` in one of our files.
fn declaration<'a>(file: &'a str, name: &str) -> Option<&'a str> {
    let rest = &file[file.find(&format!("function {name}("))?..];
    rest.split_inclusive("\n}\n").next()
}

/// Replaces each comment and string with a space. Regular expressions are not recognized, so a
/// quotation mark counts only if the same line closes it.
fn without_comments_and_strings(source: &str) -> String {
    let mut code = String::new();
    let mut rest = source;
    while let Some(first) = rest.chars().next() {
        let line = || rest.lines().next().unwrap_or_default();
        let skipped = match first {
            '/' if rest.starts_with("//") => Some(line().len()),
            '/' if rest.starts_with("/*") => rest["/*".len()..]
                .find("*/")
                .map(|inner| inner + "/**/".len()),
            '"' | '\'' => string_length(line(), first),
            '`' => string_length(rest, first),
            _ => None,
        };
        code.push(if skipped.is_some() { ' ' } else { first });
        rest = &rest[skipped.unwrap_or(first.len_utf8())..];
    }
    code
}

/// Returns the length of the string at the start of `text`, with both quotation marks.
fn string_length(text: &str, quote: char) -> Option<usize> {
    let mut chars = text.char_indices().skip(1);
    while let Some((position, character)) = chars.next() {
        if character == quote {
            return Some(position + 1);
        }
        if character == '\\' {
            chars.next();
        }
    }
    None
}
