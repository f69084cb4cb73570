//! Collects the text and steps of a diagnosis, and turns them into an [`Explanation`].
//!
//! A diagnosis names the *key* steps. Elections and faults are added as *context*, but never so
//! many that a key step is folded away.

mod sequence;

use std::fmt::Display;

use raftworks_check::Property;
use raftworks_view::describe::{capitalize, servers};
use raftworks_view::i18n::Catalog;

use super::history::History;
use super::record::Record;
use super::source::{SourceLanguage, argument_line};
use super::variables::Variable;
use super::{Explanation, Hint, Mark, RunLabel, Text, handler_lines};
use crate::api::Entry;
use crate::t;

/// Starts a [`Story`] about the failing `$call`, from the message `$id` and the hint's `$rule`.
///
/// The message's value is the headline. It has the attributes `details`, `step`, `mark` and
/// `question`, which all get the given arguments as well as the call's `server` and `handler`.
macro_rules! story {
    ($call:expr, $id:literal, $rule:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        const NAMES: &[&str] = &["server", "handler" $(, stringify!($name))*];
        const fn resolve(key: &str) -> &'static raftworks_view::i18n::Signature {
            raftworks_view::i18n::Signature::resolve($crate::i18n::SIGNATURES, key, NAMES)
        }
        const PARTS: [usize; 5] = [
            resolve($id).index,
            resolve(concat!($id, ".details")).index,
            resolve(concat!($id, ".step")).index,
            resolve(concat!($id, ".mark")).index,
            resolve(concat!($id, ".question")).index,
        ];
        $crate::explain::story::Story::new(
            $call,
            ($crate::i18n::catalog::<{ resolve($id).file }>(), PARTS),
            $crate::t!($rule),
            NAMES,
            &[$(&raftworks_view::translate!(@value $name $($value)?)),*],
        )
    }};
}

/// Looks up a [`Cause`]: the message `$id` and its attribute `question`.
macro_rules! cause {
    ($id:literal $(, $($arguments:tt)+)?) => {
        $crate::explain::story::Cause {
            sentence: $crate::t!($id $(, $($arguments)+)?).into(),
            question: $crate::t!(concat!($id, ".question")),
        }
    };
}

pub(super) use cause;
pub(super) use story;

/// A diagnosis. Its texts are messages whose code is still enclosed in backticks. [`Story::finish`]
/// turns it into an [`Explanation`].
#[derive(Default)]
pub(super) struct Story {
    /// The position of the failing call, if there is one.
    pub(super) call: Option<usize>,
    pub(super) headline: String,
    pub(super) details: String,
    /// The failing step's text after the trigger of its call.
    pub(super) step: String,
    /// The server's label in the cluster view.
    pub(super) mark: String,
    /// With `rule`, this makes up the [`Hint`].
    pub(super) question: String,
    pub(super) rule: &'static str,
    pub(super) quote: Option<String>,
    pub(super) property: Option<Property>,
    /// The variable to flag in the call panel.
    pub(super) variable: Option<Variable>,
    pub(super) target: Target,
    pub(super) key_steps: Vec<KeyStep>,
    /// See [`Story::with_context`].
    pub(super) has_context: bool,
}

/// The code to mark. Without a line from the program, this is always the handler.
#[derive(Default)]
pub(super) enum Target {
    /// The line that threw or called our API.
    #[default]
    Line,
    /// The argument or field with this name, in the call to `send` on that line.
    Sent(String),
    /// The handler, because that line only shows the symptom.
    Handler,
}

/// Evidence that narrows a diagnosis down.
pub(super) struct Cause {
    pub(super) sentence: String,
    pub(super) question: &'static str,
}

/// A step that the diagnosis depends on. Each has the position of its call.
pub(super) enum KeyStep {
    /// The call, described as usual.
    Call(usize),
    /// The call's trigger, followed by this text.
    Outcome(usize, String),
    /// The call, described by this text alone.
    Text(usize, String),
}

impl Story {
    /// Use [`story!`] instead of calling this.
    pub(super) fn new(
        call: &Record,
        (catalog, parts): (&Catalog, [usize; 5]),
        rule: &'static str,
        names: &[&str],
        values: &[&dyn Display],
    ) -> Story {
        let implicit: [&dyn Display; 2] = [&call.server, &call.handler()];
        let values = [&implicit[..], values].concat();
        let [headline, details, step, mark, question] =
            parts.map(|index| catalog.format(index, names, &values));

        Story {
            call: Some(call.position),
            headline,
            details,
            step,
            mark,
            question,
            rule,
            ..Story::default()
        }
    }

    /// Adds a cause to the details, and asks its question instead.
    pub(super) fn because(mut self, cause: Cause) -> Story {
        self.details = [self.details, cause.sentence].join(" ");
        cause.question.clone_into(&mut self.question);
        self
    }

    /// Puts the diagnosis into the details, below a headline that reports its symptom.
    pub(super) fn under(mut self, symptom: String) -> Story {
        let diagnosis = std::mem::replace(&mut self.headline, symptom);
        self.details = format!("{diagnosis} {}", self.details);
        self
    }

    pub(super) fn with_rule(self, rule: &'static str) -> Story {
        Story { rule, ..self }
    }

    /// Flags `variable` in the call panel.
    pub(super) fn flagging(self, variable: Variable) -> Story {
        let variable = Some(variable);
        Story { variable, ..self }
    }

    pub(super) fn marking(self, target: Target) -> Story {
        Story { target, ..self }
    }

    /// Adds the elections and faults, and the delay of the failing call's message.
    pub(super) fn with_context(mut self) -> Story {
        self.has_context = true;
        self
    }

    /// Adds a step for each of `calls`.
    pub(super) fn after<'r>(mut self, calls: impl IntoIterator<Item = &'r Record>) -> Story {
        let steps = calls.into_iter().map(|call| KeyStep::Call(call.position));
        self.key_steps.extend(steps);
        self
    }

    /// Adds a step with the trigger of `call`, followed by `outcome`.
    pub(super) fn after_outcome(mut self, call: &Record, outcome: impl Into<String>) -> Story {
        let step = KeyStep::Outcome(call.position, outcome.into());
        // Only the first key step of each call is shown, and this text must win over the usual one.
        self.key_steps.insert(0, step);
        self
    }

    /// Adds the steps in which `entry` was created at `index` and last replicated.
    pub(super) fn after_entry(
        mut self,
        history: &History<'_>,
        index: u64,
        entry: Option<Entry>,
    ) -> Story {
        let Some(entry) = entry else { return self };
        let mut stores = history
            .calls
            .iter()
            .take(self.call.unwrap_or(usize::MAX))
            .filter(|call| call.stores(index, entry));
        self = self.after(stores.next());

        if let Some(last) = stores.next_back() {
            let holders = history.holders(last, index, entry);
            let servers = capitalize(&servers(&holders));
            let count = holders.len();
            let text = t!("step-replicated", servers, count, index, term = entry.term);
            self.key_steps.push(KeyStep::Text(last.position, text));
        }
        self
    }

    pub(super) fn finish(self, history: &History<'_>, source: Option<&str>) -> Explanation {
        let language = history.language;
        let replay = history.replay;
        let text = |message: &str| Text::new(message, language);
        let call = self.call.and_then(|position| history.calls.get(position));
        let steps = sequence::steps(&self, history, call);

        let mut label = RunLabel::new(replay);
        if replay.trial.shrunk.is_some() {
            label.status = t!("label-shrunk", count = steps.len());
        }

        // The names of the supporting invariants are ours, and tell a learner nothing.
        let details = match self.property.filter(|property| property.is_theorem()) {
            Some(property) => {
                let verdict = t!("violates", property = property.name());
                text(&format!("{} {verdict}", self.details)).with_property(property)
            }
            None => text(&self.details),
        };

        Explanation {
            headline: text(&self.headline),
            details,
            quote: self.quote,
            property: self.property,
            steps,
            hint: Hint {
                question: text(&self.question),
                rule: text(self.rule),
            },
            label,
            mark: call.map(|call| code_mark(history, call, &self.target, source)),
            variable: self.variable,
            language,
        }
    }
}

fn code_mark(history: &History<'_>, call: &Record, target: &Target, source: Option<&str>) -> Mark {
    let handler = history.language.name(&call.handler());
    let handler_source = source.filter(|_| !call.is_top_level);
    Mark {
        line: marked_line(history, call, target, source),
        handler_lines: handler_source.and_then(|source| handler_lines(source, &handler)),
        handler,
    }
}

fn marked_line(
    history: &History<'_>,
    call: &Record,
    target: &Target,
    source: Option<&str>,
) -> Option<u32> {
    // A diagnosis may blame another call than the one that the failure's line belongs to.
    if history.failure.call != Some(call.position) {
        return None;
    }

    // The line comes from the program, so it may be anything.
    let line = history.failure.line?;
    let last_line = source.map_or(u32::MAX, |source| source.lines().count() as u32);
    if !(1..=last_line).contains(&line) {
        return None;
    }

    match (target, source) {
        (Target::Handler, _) => None,
        (Target::Sent(name), Some(source)) if history.language == SourceLanguage::JavaScript => {
            Some(argument_line(source, line, name))
        }
        _ => Some(line),
    }
}
