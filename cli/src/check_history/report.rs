//! Formats the result of `check-history` as text or JSON.

use std::fmt::Write as _;

use serde_json::{Value, json};

use super::conflict::Verdict;
use super::events::Format;
use super::history::{Action, History, KeyHistory, NIL, Operation, Outcome};
use super::source::Source;
use crate::check::counted;

/// Limits on the text output. The JSON output is complete.
const MAX_KEYS: usize = 10;
const MAX_OPERATIONS: usize = 20;
const MAX_VALUE_CHARS: usize = 100;

/// A checked history.
pub(super) struct Report<'a> {
    pub(super) source: &'a Source,
    pub(super) format: Format,
    pub(super) history: &'a History,
    /// The verdict for each key of `history`.
    pub(super) verdicts: Vec<Verdict>,
}

impl Report<'_> {
    pub(super) fn passed(&self) -> bool {
        self.verdict() == "linearizable"
    }

    pub(super) fn summary(&self) -> String {
        let keys = counted(self.verdicts.len(), "key");
        let (conflicts, unknown) = (self.conflicts(), self.unknown());
        let has_keys = self.history.keys.iter().any(|it| it.key.is_some());
        match (conflicts, unknown) {
            (0, 0) if !self.passed() => "the history has no successful operation".to_owned(),
            (0, 0) => "the history is linearizable".to_owned(),
            (0, _) if has_keys => format!("the result is unknown for {unknown} of {keys}"),
            (0, _) => "the result is unknown".to_owned(),
            _ if !has_keys => "the history is not linearizable".to_owned(),
            (_, 0) => format!("{conflicts} of {keys} not linearizable"),
            _ => format!("{conflicts} of {keys} not linearizable, {unknown} unknown"),
        }
    }

    pub(super) fn to_text(&self) -> String {
        let [ok, failed, info] = ["ok", "fail", "info"].map(|outcome| self.count(outcome));
        let mut out = counted(ok + failed + info, "operation");
        if self.history.keys.iter().any(|it| it.key.is_some()) {
            let _ = write!(out, " on {}", counted(self.verdicts.len(), "key"));
        }
        let format = self.format.name();
        let _ = writeln!(
            out,
            " ({ok} ok, {failed} failed, {info} indeterminate), format: {format}\n"
        );
        let mut failures: Vec<_> = self.failures().collect();
        failures.sort_by_key(|(_, verdict)| **verdict == Verdict::Unknown);
        for (key, verdict) in failures.iter().take(MAX_KEYS) {
            out.push_str(&self.describe_failure(key, verdict));
        }
        if failures.len() > MAX_KEYS {
            let more = counted(failures.len() - MAX_KEYS, "more key");
            let _ = writeln!(out, "{more} not shown; use --json to list all\n");
        }
        out
    }

    pub(super) fn to_json(&self) -> Value {
        let failures = self.failures().map(|(key, verdict)| {
            let (verdict, conflict) = match verdict {
                Verdict::Conflict(indexes) => ("not-linearizable", indexes.as_slice()),
                _ => ("unknown", &[][..]),
            };
            let operations = conflict.iter().map(|&index| &key.operations[index]);
            let operations: Vec<_> = operations.map(|it| self.operation_to_json(it)).collect();
            json!({ "key": key.key, "verdict": verdict, "conflict": operations })
        });
        json!({
            "format": self.format.name(),
            "ok": self.passed(),
            "verdict": self.verdict(),
            "operations": {
                "ok": self.count("ok"),
                "fail": self.count("fail"),
                "info": self.count("info"),
            },
            "keys": self.verdicts.len(),
            "failures": failures.collect::<Vec<_>>(),
        })
    }

    fn verdict(&self) -> &'static str {
        if self.conflicts() > 0 {
            "not-linearizable"
        } else if self.unknown() > 0 {
            "unknown"
        } else if self.count("ok") == 0 {
            "not-checked"
        } else {
            "linearizable"
        }
    }

    fn count(&self, outcome: &str) -> usize {
        let operations = self.history.operations();
        operations.filter(|it| it.outcome.name() == outcome).count()
    }

    fn conflicts(&self) -> usize {
        self.failures().count() - self.unknown()
    }

    fn unknown(&self) -> usize {
        let verdicts = self.verdicts.iter();
        verdicts.filter(|it| **it == Verdict::Unknown).count()
    }

    fn failures(&self) -> impl Iterator<Item = (&KeyHistory, &Verdict)> {
        let keys = self.history.keys.iter().zip(&self.verdicts);
        keys.filter(|(_, verdict)| **verdict != Verdict::Linearizable)
    }

    fn describe_failure(&self, key: &KeyHistory, verdict: &Verdict) -> String {
        let subject = key.key.as_ref().map_or_else(
            || "The register".to_owned(),
            |key| format!("Key {}", abbreviate(key)),
        );
        let Verdict::Conflict(indexes) = verdict else {
            return format!(
                "{subject} may or may not be linearizable: the search reached its step limit.\n\
                 help: raise --max-steps\n\n"
            );
        };
        let conflict: Vec<_> = indexes.iter().map(|&it| &key.operations[it]).collect();
        let these = match conflict.len() {
            1 => "this operation".to_owned(),
            count => format!("these {count} operations together"),
        };
        let mut out = format!(
            "{subject} is not linearizable. No order explains {these}, whichever others took \
             effect:\n"
        );
        let hidden = conflict.len().saturating_sub(MAX_OPERATIONS);
        if hidden > 0 {
            let earlier = counted(hidden, "earlier operation");
            let _ = writeln!(out, "  {earlier} not shown; use --json to list all");
        }
        for operation in &conflict[hidden..] {
            let _ = writeln!(out, "  {}", self.describe(operation));
        }
        if let Some(last) = conflict.iter().max_by_key(|it| it.completed) {
            out.extend(
                self.notes(key, last)
                    .iter()
                    .map(|it| format!("note: {it}\n")),
            );
        }
        out + "\n"
    }

    /// Returns facts about the origin of the value that `reader` observed.
    fn notes(&self, key: &KeyHistory, reader: &Operation) -> Vec<String> {
        let observed = reader.action.observed();
        let Some(value) = observed.filter(|_| reader.outcome == Outcome::Ok && !key.has_appends())
        else {
            return Vec::new();
        };
        let is_value = |other: &str| key.normalize(other) == key.normalize(value);
        let operations = key.operations.iter();
        let earlier = operations.filter(|it| Some(it.invoked) < reader.completed);
        let others = earlier.filter(|it| it.invoked != reader.invoked);
        let writers = others.filter(|it| it.action.written().is_some_and(is_value));
        let (failed, possible): (Vec<_>, Vec<_>) =
            writers.partition(|it| matches!(it.outcome, Outcome::Failed | Outcome::Mismatch));
        let shown = abbreviate(value);
        let end = self.position(reader, reader.completed.unwrap_or(reader.invoked));
        let mut notes = vec![match (possible.last(), failed.last()) {
            (Some(writer), _) => format!(
                "the last possible write of {shown} invoked before line {end} is at {}",
                self.describe(writer)
            ),
            _ if is_value(&key.initial) => format!("{shown} is the initial value"),
            (None, Some(writer)) => format!(
                "every other write of {shown} invoked before line {end} failed, the last at {}",
                self.describe(writer)
            ),
            (None, None) => format!("no other operation invoked before line {end} writes {shown}"),
        }];
        if reader.function == "read" && value == NIL {
            notes.push("a read of nil means that the key is unset; Knossos ignores it".to_owned());
        }
        notes
    }

    /// Returns text such as `lines 3-6, process 1: cas [1 2] (failed)`.
    fn describe(&self, operation: &Operation) -> String {
        let start = self.position(operation, operation.invoked);
        let lines = match operation.completed {
            Some(end) => format!("lines {start}-{}", self.position(operation, end)),
            None => format!("line {start}"),
        };
        let outcome = match operation.outcome {
            Outcome::Ok => "",
            Outcome::Failed | Outcome::Mismatch => " (failed)",
            Outcome::Indeterminate => " (indeterminate)",
        };
        let (process, function) = (abbreviate(&operation.process), &operation.function);
        let value = abbreviate(&argument(&operation.action));
        format!("{lines}, process {process}: {function} {value}{outcome}")
    }

    /// Returns the line of `offset`, and its column if all of `operation` is on one line.
    fn position(&self, operation: &Operation, offset: usize) -> String {
        let line = |offset| self.source.line(offset);
        if operation.completed.map(line) == Some(line(operation.invoked)) {
            format!("{}:{}", line(offset), self.source.column(offset))
        } else {
            line(offset).to_string()
        }
    }

    fn operation_to_json(&self, operation: &Operation) -> Value {
        let source = self.source;
        let position = |at| json!({ "line": source.line(at), "column": source.column(at) });
        json!({
            "process": operation.process,
            "f": operation.function,
            "value": argument(&operation.action),
            "type": operation.outcome.name(),
            "invoked": position(operation.invoked),
            "completed": operation.completed.map(position),
        })
    }
}

fn argument(action: &Action) -> String {
    match action {
        Action::Read(value) | Action::Write(value) | Action::Append(value) => value.clone(),
        Action::Cas(expected, new) => format!("[{expected} {new}]"),
    }
}

/// Replaces the middle of a long value with an ellipsis.
fn abbreviate(value: &str) -> String {
    let mut chars: Vec<char> = value.chars().collect();
    if chars.len() > MAX_VALUE_CHARS {
        let kept = MAX_VALUE_CHARS / 2;
        chars.splice(kept..chars.len() - kept, ['\u{2026}']);
    }
    chars.into_iter().collect()
}
