//! Parser and printer of the scenario language.
//!
//! The parser uses recursive descent, and adds one line at a time to the scenario. A line yields at
//! most one syntax error, with its position and the expected input, and parsing resumes on the next
//! line. References that may point to a later line, such as names and server IDs, are validated at
//! the end.
//!
//! The printer consists of `Display` implementations, whose output parses back to an equivalent
//! value. Those for the simulator's types, such as actions and options, are in
//! [`raftworks_sim::notation`].
//!
//! This file contains the entry points and the dispatch on a line's first word. The rest of the
//! grammar is in the submodules:
//!
//! - `step` and `narration`: schedules and triggers, and captions and questions.
//! - `action`, `request`, `fault` and `attack`: the actions of steps.
//! - `selector` and `link`: the servers and links that a line refers to.
//! - `expect` and `challenge`: expectations, and the goals and rules of a challenge.
//! - `setting`: the setup. `option`, `client` and `picture` have a grammar of their own.
//! - `time` and `value`: times, and other literals such as percentages.
//! - `correction`: the whole form of a refused line whose keyword belongs elsewhere.
//! - `advice`: the help for a label in place of a number, and for missing quotes.

mod action;
mod advice;
mod attack;
mod challenge;
mod client;
mod correction;
mod expect;
mod fault;
mod link;
mod narration;
mod option;
mod picture;
mod request;
mod selector;
mod setting;
mod step;
mod time;
mod value;

use std::borrow::Cow;
use std::fmt::{self, Display, Formatter};

use action::{action, single_action};
use advice::{Labels, advise, whole_action, with_advice};
use correction::{LinesAbove, explain};
use expect::expectation;
use link::{is_two_way, way_back};
pub(super) use raftworks_sim::notation::Quoted;
use raftworks_sim::notation::{DisplayMicros, SELECTORS};
use raftworks_sim::{Action, LinkChange, Time, sort_by_rank};
use setting::{setting, write_cluster};
use step::{is_saved_caption, saved_caption, step};
use time::{MAX_TIME_US, action_time};

pub(super) use self::advice::ambiguous_servers;
pub use self::selector::parse_server;
pub use self::step::is_saved_action;
pub(super) use self::time::respell_time;
pub use self::time::{is_time_unit, parse_time, parse_time_range};
pub use self::value::MAX_TEXT_CHARS;
use super::Scenario;
use super::error::ParseError;
use super::expected_input::{Expected, InputLimit, SyntaxElement};
use super::keywords::{STATEMENTS, UNIQUE_STATEMENTS};
use super::lexer::TokenCursor;
use super::lines::{lines, lines_with_ends};
use super::validate::{Reference, ReferenceKind, validate, validate_logs, validate_names};
use crate::syntax_tree::{Directive, RunAction, RunCaption, ScenarioStep, Schedule};

/// Maximum size of the input text, in bytes.
pub const MAX_TEXT_BYTES: usize = 1024 * 1024;
/// Maximum size of the text without its saved actions, in bytes. Unlike those, other lines are
/// validated against each other, which takes quadratic time.
const MAX_WRITTEN_BYTES: usize = 64 * 1024;
/// Maximum number of steps other than saved actions.
const MAX_STEPS: usize = 2_000;
const MAX_EXPECTATIONS: usize = 200;
pub(crate) const MAX_CLIENTS: usize = 32;
const MAX_ERRORS: usize = 100;

type Parsed<T> = Result<T, ParseError>;
/// Improves the error of a refused line, given its text.
type Explain = fn(ParseError, &str, &LinesAbove<'_>) -> ParseError;

impl Scenario {
    /// Parses a scenario.
    ///
    /// # Errors
    ///
    /// Returns the first error found. Use [`Scenario::check`] to get all of them.
    pub fn parse(text: &str) -> Parsed<Scenario> {
        // Only the playground's editor needs the corrections, and it loads them on first use.
        #[cfg(target_arch = "wasm32")]
        let explain: Explain = |error, _, _| error;

        let (scenario, errors) = parse(text, 1, explain);
        #[cfg(not(target_arch = "wasm32"))]
        let errors = with_advice(errors, text);
        match errors.into_iter().next() {
            Some(error) => Err(error),
            None => Ok(scenario),
        }
    }

    /// Returns up to 100 errors in `text`, ordered by position, with at most one syntax error per
    /// line. The result is empty if the scenario is valid.
    pub fn check(text: &str) -> Vec<ParseError> {
        with_advice(parse(text, MAX_ERRORS, explain).1, text)
    }

    /// Like [`parse_action`], but `s3` is a name if this scenario defines it.
    ///
    /// # Errors
    ///
    /// Returns an error if `text` is too long or is not exactly one action.
    pub fn parse_action(&self, text: &str) -> Parsed<Action> {
        only_action(text, &self.server_like_names())
    }

    /// Parses an action that may name both directions of a link, and is then one action for each.
    /// `s3` is a name if this scenario defines it.
    ///
    /// # Errors
    ///
    /// Returns an error if `text` is too long, is not an action, or uses a name that this scenario
    /// does not define. A server such as `S1` is refused if that is another server's label.
    pub fn parse_actions(&self, text: &str) -> Parsed<Vec<Action>> {
        check_size(text)?;
        let labels = Labels::new(self, whole_action);
        let actions = self
            .typed_actions(text, &labels)
            .map_err(|error| advise(error, text, &labels, whole_action))?;
        match labels.ambiguity(1, text) {
            Some(error) => Err(error),
            None => Ok(actions),
        }
    }

    fn typed_actions(&self, text: &str, labels: &Labels<'_>) -> Parsed<Vec<Action>> {
        let names = self.server_like_names();
        let mut line = cursor(1, text, &names)?;
        let action = action(&mut line)?;
        line.require_end()?;

        let actions = match way_back(&action, &line) {
            Some(back) => vec![action, back],
            None => vec![action],
        };

        let mut references = line.into_references();
        references.retain(|reference| !is_article(reference, text, labels));
        validate_names(&references, &self.names())?;
        Ok(actions)
    }

    /// Returns the names that the scenario defines and that look like a server, such as `s3`.
    pub(super) fn server_like_names(&self) -> Vec<&str> {
        let mut names = self.names();
        names.retain(|name| parse_server(name).is_some());
        names
    }

    fn names(&self) -> Vec<&str> {
        let mut names = Vec::new();
        for step in &self.steps {
            if let Directive::Name { name, .. } = &step.directive {
                names.push(name.as_str());
            }
        }
        names
    }
}

/// Returns whether `word` in the line `text` is an article, as in "crash the leader". That parses
/// as a name, which selects no server.
fn is_article(word: &Reference, text: &str, labels: &Labels<'_>) -> bool {
    if !matches!(&*word.found, "a" | "the") {
        return false;
    }
    let rest: String = text.chars().skip(word.column as usize - 1).collect();
    let next = rest.split_whitespace().nth(1).unwrap_or_default();
    let has_noun = SELECTORS
        .iter()
        .any(|(noun, _)| noun.eq_ignore_ascii_case(next));
    has_noun || !labels.contains(&word.found)
}

/// Parses as much of `text` as possible, stopping after `max_errors` errors.
fn parse(text: &str, max_errors: usize, explain: Explain) -> (Scenario, Vec<ParseError>) {
    let (scenario, errors) = parse_with_names(text, &[], max_errors, explain);

    // A name such as `s3` can be used before it is defined, so it takes a second pass.
    let names = scenario.server_like_names();
    if names.is_empty() {
        return (scenario, errors);
    }
    parse_with_names(text, &names, max_errors, explain)
}

fn parse_with_names(
    text: &str,
    names: &[&str],
    max_errors: usize,
    explain: Explain,
) -> (Scenario, Vec<ParseError>) {
    let mut scenario = Scenario::default();
    if let Err(error) = check_size(text) {
        return (scenario, vec![error]);
    }

    let mut seen_settings: Vec<&str> = Vec::new();
    let mut references = Vec::new();
    let mut errors = Vec::new();
    let mut unparsed = Vec::new();
    for (text, number) in lines(text).zip(1_u32..) {
        match add_line(&mut scenario, &mut seen_settings, names, number, text) {
            Ok(found) => references.extend(found),
            Err(error) => {
                let above = LinesAbove {
                    scenario: &scenario,
                    seen_settings: &seen_settings,
                    names,
                    references: &references,
                };
                errors.push(explain(error, text, &above));
                // Record what the line meant to define, to avoid follow-up errors.
                unparsed.extend(text.split_whitespace().next());
                references.extend(recover_name(number, text));
            }
        }
        if errors.len() >= max_errors {
            return (scenario, errors);
        }
    }

    errors.extend(validate(&scenario, &references, &unparsed));
    // Whether the logs are possible depends on many other lines, which must all be right.
    if errors.is_empty() {
        errors = validate_logs(&scenario, &references);
    }
    errors.truncate(max_errors);
    sort_by_rank(&mut errors, |error| {
        (error.line.into(), error.column.into())
    });

    extend_to_saved_actions(&mut scenario);
    scenario.is_generated = crate::header::Header::of(text).is_some();
    (scenario, errors)
}

/// Postpones the end of `scenario` to its last saved action, unless that would make a step repeat
/// more often than it did in the saved run.
fn extend_to_saved_actions(scenario: &mut Scenario) {
    let mut end = scenario.until;
    for step in &scenario.steps {
        match step.when {
            Schedule::Every { .. } => return,
            Schedule::Saved { time, .. } => end = end.max(time),
            _ => {}
        }
    }
    scenario.until = end.min(Time(MAX_TIME_US));
}

fn add_line(
    scenario: &mut Scenario,
    seen_settings: &mut Vec<&'static str>,
    names: &[&str],
    number: u32,
    text: &str,
) -> Parsed<Vec<Reference>> {
    let mut line = cursor(number, text, names)?;
    if !line.is_at_end() {
        record_unique(&line, seen_settings)?;
        statement(scenario, &mut line)?;
        line.require_end()?;
    }

    // The user can try an action on a server that does not exist. Their run must still open.
    if is_saved_action(text) {
        return Ok(Vec::new());
    }
    Ok(line.into_references())
}

fn cursor<'a>(number: u32, text: &'a str, names: &'a [&'a str]) -> Parsed<TokenCursor<'a>> {
    let mut line = TokenCursor::new(number, text)?;
    line.names.defined = names;
    Ok(line)
}

/// Recovers the name defined by a line that failed to parse, so that its uses do not cause further
/// errors.
fn recover_name(line: u32, text: &str) -> Option<Reference> {
    let name = text
        .split_whitespace()
        .skip_while(|word| !word.eq_ignore_ascii_case("as"))
        .nth(1)?;
    Some(Reference {
        line,
        column: 1,
        found: name.to_owned(),
        kind: ReferenceKind::NewName,
    })
}

/// Parses a single line in isolation, up to its first error. Returns a scenario with only that
/// statement, and the line's tokens. `names` are the scenario's names that look like a server.
pub(super) fn parse_line<'a>(
    text: &'a str,
    names: &'a [&'a str],
) -> Parsed<(Scenario, TokenCursor<'a>)> {
    let mut scenario = Scenario::default();
    let mut line = cursor(1, text, names)?;
    let _ = statement(&mut scenario, &mut line);
    Ok((scenario, line))
}

/// Returns the keywords that may follow the partial line `text`.
pub(super) fn completions_after(text: &str) -> Vec<Cow<'static, str>> {
    match parse_line(text, &[]) {
        Ok((_, line)) if line.comment().is_none() => line.into_completions(),
        _ => Vec::new(),
    }
}

/// Parses a single action, such as `crash leader`.
///
/// # Errors
///
/// Returns an error if `text` is too long or is not exactly one action.
pub fn parse_action(text: &str) -> Parsed<Action> {
    only_action(text, &[])
}

fn only_action(text: &str, names: &[&str]) -> Parsed<Action> {
    check_size(text)?;
    let mut line = cursor(1, text, names)?;
    let action = single_action(&mut line)?;
    line.require_end()?;
    Ok(action)
}

/// Parses a recorded user action with its event index and time, such as `812 at 1204511us crash 3`.
///
/// # Errors
///
/// Returns an error if `text` is too long or is not in that form.
pub fn parse_run_action(text: &str) -> Parsed<RunAction> {
    check_size(text)?;
    let mut line = TokenCursor::new(1, text)?;
    line.names.is_open = true;

    let number = line.require(SyntaxElement::EventNumber, |word| word.parse().ok())?;
    line.require_word("at")?;
    let time = action_time(&mut line)?;
    let action = single_action(&mut line)?;
    line.require_end()?;

    Ok(RunAction {
        number,
        time,
        action,
    })
}

/// Parses a caption of the user with its position, such as `at 2s event 812 caption "S3 is down."`.
///
/// # Errors
///
/// Returns an error if `text` is not in that form.
pub fn parse_run_caption(text: &str) -> Parsed<RunCaption> {
    let mut line = TokenCursor::new(1, text)?;
    let caption = saved_caption(&mut line)?;
    line.require_end()?;
    Ok(caption)
}

fn check_size(text: &str) -> Parsed<()> {
    check_bytes(text.len(), MAX_TEXT_BYTES)?;
    let written = lines_with_ends(text).filter(|line| !is_saved_action(line));
    check_bytes(written.map(str::len).sum(), MAX_WRITTEN_BYTES)
}

fn check_bytes(bytes: usize, max: usize) -> Parsed<()> {
    if bytes <= max {
        return Ok(());
    }
    Err(ParseError {
        line: 1,
        column: 1,
        found: Some(bytes.to_string()),
        expected: Expected::Within(InputLimit::TextBytes, max as u64),
        suggestion: None,
        advice: None,
    })
}

/// Adds the line's keyword to `seen` if it may appear only once. Fails on a repetition, which would
/// otherwise silently override the first line.
fn record_unique(line: &TokenCursor<'_>, seen: &mut Vec<&'static str>) -> Parsed<()> {
    let Some(word) = UNIQUE_STATEMENTS.into_iter().find(|word| line.is_at(word)) else {
        return Ok(());
    };

    if seen.contains(&word) {
        return Err(line.expected(Expected::Once(word)));
    }
    seen.push(word);
    Ok(())
}

fn statement(scenario: &mut Scenario, line: &mut TokenCursor<'_>) -> Parsed<()> {
    let word = &*line.peek_keyword();
    if !STATEMENTS.contains(&word) {
        return Err(line.expected_one_of(SyntaxElement::Statement, &STATEMENTS));
    }

    match word {
        "at" if is_saved_caption(line) => saved_caption(line)?.insert_into(&mut scenario.captions),
        "at" | "when" | "then" => add_steps(&mut scenario.steps, line)?,
        "expect" => {
            let count = scenario.expectations.len();
            check_limit(InputLimit::Expectations, count, MAX_EXPECTATIONS, line)?;
            line.skip();
            scenario.expectations.push(expectation(line)?);
        }
        "goal" | "moves" | "par" | "hint" | "solved" | "lost" | "missed" | "stuck" | "solution" => {
            line.skip();
            challenge::challenge_line(word, &mut scenario.challenge, line)?;
        }
        _ => {
            line.skip();
            setting(word, scenario, line)?;
        }
    }
    Ok(())
}

/// Parses a step. `cut 1 <-> 3` becomes `cut 1 -> 3`, followed by `then cut 3 -> 1`.
fn add_steps(steps: &mut Vec<ScenarioStep>, line: &mut TokenCursor<'_>) -> Parsed<()> {
    let start = line.clone();
    let step = step(line)?;

    // A two-way line needs room for two steps.
    let extra = usize::from(is_two_way(line));
    if !step.is_saved_action() && steps.len() + extra >= MAX_STEPS {
        let count = steps.iter().filter(|step| !step.is_saved_action()).count();
        check_limit(InputLimit::Steps, count + extra, MAX_STEPS, &start)?;
    }

    let back = step
        .directive
        .action()
        .and_then(|action| way_back(action, line));
    steps.push(step);

    if let Some(back) = back {
        steps.push(ScenarioStep {
            line: line.number(),
            then: true,
            when: Schedule::Now,
            delay_us: 0,
            directive: Directive::Act(back),
        });
    }
    Ok(())
}

/// Fails unless there is room for one more after `count` items.
fn check_limit(limit: InputLimit, count: usize, max: usize, line: &TokenCursor<'_>) -> Parsed<()> {
    if count < max {
        return Ok(());
    }
    Err(line.expected((limit, max as u64)))
}

/// Runs `parse`. If it rejects the value by returning `None`, reports `expected` at the value's
/// start.
fn checked<'a, T>(
    line: &mut TokenCursor<'a>,
    expected: impl Into<Expected>,
    parse: impl FnOnce(&mut TokenCursor<'a>) -> Parsed<Option<T>>,
) -> Parsed<T> {
    let start = line.clone();
    parse(line)?.ok_or_else(|| start.expected(expected))
}

impl Display for Scenario {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "title {}", Quoted(&self.title))?;
        writeln!(f, "about {}", Quoted(&self.description))?;
        write!(f, "{}", self.challenge)?;
        picture::write_picture(f, self)?;
        writeln!(f, "seed {}", self.seed)?;
        writeln!(f, "until {}", DisplayMicros(self.until.0))?;

        write_cluster(f, &self.cluster)?;
        for link in &self.links {
            write!(f, "link {} -> {}", link.from, link.to)?;
            if let Some(us) = link.distance_us {
                write!(f, " distance {}", DisplayMicros(us))?;
            }
            if link.change != LinkChange::default() {
                write!(f, " {}", link.change)?;
            }
            writeln!(f)?;
        }

        for step in &self.steps {
            writeln!(f, "{step}")?;
        }
        for caption in &self.captions {
            writeln!(f, "{caption}")?;
        }
        for expectation in &self.expectations {
            writeln!(f, "{expectation}")?;
        }
        Ok(())
    }
}
