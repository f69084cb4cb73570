//! Formats the outcome of a test for the terminal, in the words of the playground.

use raftworks_stages::explain::{
    CallPanel, Explanation, Notice, PassSummary, StateRow, StateValue, trial_title,
};
use raftworks_stages::javascript::LoadError;
use raftworks_stages::task::Task;
use raftworks_stages::{Stage, Totals};
use raftworks_view::i18n::join;

use super::code::Subject;
use super::{FailedRun, Outcome};
use crate::diagnostic::{Diagnostic, excerpt};
use crate::lab::table::{cells, table};

/// The number of a server's latest console lines that are shown.
const CONSOLE_LINES: usize = 20;

/// Returns everything before the verdict.
pub(super) fn report(stage: Stage, subject: &Subject, outcome: &Outcome) -> String {
    let title = format!(
        "Stage {stage}: {} ({})",
        Task::of(stage).title,
        subject.name
    );
    let body = match outcome {
        Outcome::Passed(pass) => passed(pass, subject),
        Outcome::Inconclusive(totals) => inconclusive(totals),
        Outcome::Failed(run) | Outcome::AbortedRun(run) => failed(run, subject),
        Outcome::NotLoaded(error) => not_loaded(error, subject),
        Outcome::NotRepeatable(trial) => notice(&Notice::not_repeatable(trial)),
        Outcome::Aborted(error) => notice(&Notice::program_error(error)),
        Outcome::TimedOut(limit) => notice(&Notice::timed_out(&format!("{limit:?}"))),
    };

    let paragraphs = [title]
        .into_iter()
        .chain(body)
        .filter(|paragraph| !paragraph.trim().is_empty())
        .map(|paragraph| paragraph.trim_end().to_owned());
    join(paragraphs, "\n\n") + "\n"
}

/// Returns the text after `PASSED`, `FAILED` or `INCONCLUSIVE`.
pub(super) fn verdict(stage: Stage, outcome: &Outcome) -> String {
    let detail = match outcome {
        Outcome::Passed(pass) => {
            let seeds = if pass.seeds == 1 { "seed" } else { "seeds" };
            let passed = format!("{} scenarios and {} {seeds}", pass.scenarios, pass.seeds);
            match pass.verdicts.inconclusive {
                0 => passed,
                _ => format!("{passed}; {}", inconclusive_share(pass)),
            }
        }
        Outcome::Inconclusive(totals) => inconclusive_share(totals),
        Outcome::Failed(run) | Outcome::AbortedRun(run) => {
            format!("run \"{}\"", trial_title(&run.replay.trial))
        }
        Outcome::NotLoaded(_) => "the file cannot run".to_owned(),
        Outcome::NotRepeatable(_) => "the failure is not repeatable".to_owned(),
        Outcome::Aborted(_) => "the tests could not finish".to_owned(),
        Outcome::TimedOut(_) => "the time limit was reached".to_owned(),
    };
    format!("stage {stage}, {detail}")
}

fn inconclusive_share(totals: &Totals) -> String {
    let verdicts = totals.verdicts;
    format!(
        "{} of {} runs inconclusive",
        verdicts.inconclusive,
        verdicts.total()
    )
}

fn inconclusive(totals: &Totals) -> Vec<String> {
    let mut paragraphs = notice(&Notice::inconclusive(totals));
    paragraphs.push(format!("digest {:016x}", totals.digest));
    paragraphs
}

fn passed(pass: &Totals, subject: &Subject) -> Vec<String> {
    let summary = PassSummary::new(pass, subject.language);
    let counts = summary
        .counts
        .iter()
        .map(|(count, label)| format!("{count} {label}"));

    let mut paragraphs = vec![format!("{} {}", summary.headline, summary.details)];
    paragraphs.extend(summary.notes.iter().map(|note| format!("Note: {note}")));
    paragraphs.push(summary.outlook.to_string());
    paragraphs.push(format!(
        "{}\ndigest {:016x}",
        join(counts, ", "),
        pass.digest
    ));
    paragraphs
}

fn failed(run: &FailedRun, subject: &Subject) -> Vec<String> {
    let explanation = &run.explanation;
    let label = &explanation.label;
    let quote = indent(explanation.quote.as_deref().unwrap_or_default());
    let mut paragraphs = vec![
        format!("{}\n{quote}{}", explanation.headline, explanation.details),
        format!("{}, {}:\n{}", label.title, label.status, steps(explanation)),
    ];

    if let Some(panel) = explanation.call_panel(&run.replay, explanation.moment()) {
        let title = position(&panel.title.to_string(), explanation, subject);
        paragraphs.extend([title, arguments(&panel), state(&panel), console(&panel)]);
    }

    let hint = &explanation.hint;
    paragraphs.push(format!("Hint: {}\nRule: {}", hint.question, hint.rule));

    let recording = run
        .recording
        .as_ref()
        .map(|path| format!("Recording: {}\n", path.display()));
    let digest = run.digest.map(|digest| format!("digest {digest:016x}"));
    paragraphs.push(recording.unwrap_or_default() + &digest.unwrap_or_default());
    paragraphs
}

fn steps(explanation: &Explanation) -> String {
    let rows = explanation.steps.iter().zip(1..).map(|(step, number)| {
        let time = format!("{:>4} ms", step.time.0 / 1_000);
        vec![format!("{number}."), time, step.text.to_string()]
    });
    indented_table(rows)
}

/// Returns `title`, followed by the line at fault or else the whole handler.
fn position(title: &str, explanation: &Explanation, subject: &Subject) -> String {
    let lines = explanation.mark.as_ref().and_then(|mark| match mark.line {
        Some(line) => Some(line..=line),
        None => mark.handler_lines.clone(),
    });
    let Some(lines) = lines else {
        return title.to_owned();
    };

    subject
        .source
        .as_deref()
        .and_then(|source| excerpt(title, &subject.name, source, &lines))
        .unwrap_or_else(|| format!("{title}\n --> {}:{}", subject.name, lines.start()))
}

fn arguments(panel: &CallPanel) -> String {
    indented_table(
        panel
            .rows
            .iter()
            .map(|row| vec![row.label.to_owned(), row.to_string()]),
    )
}

fn state(panel: &CallPanel) -> String {
    let heading = cells(["Variable", "Before", "After"]);
    indented_table(
        [heading]
            .into_iter()
            .chain(panel.state.iter().map(state_row)),
    )
}

fn state_row(row: &StateRow) -> Vec<String> {
    let cell = |value: Option<&StateValue>| value.map_or_default(ToString::to_string);
    let flag = if row.is_wrong { "<-- wrong" } else { "" };
    vec![
        row.name.clone(),
        cell(row.before.as_ref()),
        cell(row.after.as_ref()),
        flag.to_owned(),
    ]
}

fn console(panel: &CallPanel) -> String {
    if panel.console.is_empty() {
        return String::new();
    }

    let latest = &panel.console[panel.console.len().saturating_sub(CONSOLE_LINES)..];
    let rows = latest
        .iter()
        .map(|line| vec![format!("{:>7}", line.time), line.text.clone()]);
    format!(
        "Latest output of server {}:\n{}",
        panel.server,
        indented_table(rows)
    )
}

fn not_loaded(error: &LoadError, subject: &Subject) -> Vec<String> {
    let text = Notice::load_error(error);
    let headline = text.headline.to_string();
    let source = subject.source.as_deref().unwrap_or_default();

    let marked = match *error {
        LoadError::Syntax { line, column, .. } => {
            let line = line as usize;
            let diagnostic = Diagnostic {
                title: &headline,
                origin: &subject.name,
                line,
                source: source
                    .lines()
                    .nth(line.saturating_sub(1))
                    .unwrap_or_default(),
                offset: (column as usize).saturating_sub(1),
                length: 1,
                label: text.quote.as_deref(),
                help: None,
            };
            Some(diagnostic.render())
        }
        LoadError::Async { line } | LoadError::TypeScript { line } => {
            excerpt(&headline, &subject.name, source, &(line..=line))
        }
        LoadError::TooLarge => None,
    };

    match marked {
        Some(diagnostic) => vec![diagnostic, text.details.to_string()],
        None => notice(&text),
    }
}

fn notice(notice: &Notice) -> Vec<String> {
    let quote = indent(notice.quote.as_deref().unwrap_or_default());
    vec![format!("{}\n{quote}{}", notice.headline, notice.details)]
}

fn indented_table(rows: impl Iterator<Item = Vec<String>>) -> String {
    indent(&table(&rows.collect::<Vec<_>>()))
}

/// Indents each line and ends it with a line break.
fn indent(text: &str) -> String {
    text.lines().flat_map(|line| ["  ", line, "\n"]).collect()
}
