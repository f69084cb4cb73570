//! Collects the text and steps of a diagnosis, and turns them into an [`Explanation`].
//!
//! A diagnosis names the *key* steps. Elections and faults are added as *context*, but never so many
//! that a key step is folded away.

use std::fmt::Display;

use raftworks_check::Property;
use raftworks_sim::{ServerId, Time};
use raftworks_view::cluster::CauseArrow;
use raftworks_view::describe::{capitalize, servers};
use raftworks_view::i18n::Catalog;

use super::history::{History, Record};
use super::panel::Variable;
use super::source::{SourceLanguage, argument_line};
use super::{
    Explanation, Highlights, Hint, MAX_VISIBLE_STEPS, Mark, RunLabel, Step, Text, handler_lines,
    narrate,
};
use crate::api::{Entry, Trigger};
use crate::t;

/// The number of steps including the folded ones.
const MAX_STEPS: usize = 10;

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

/// A step before it is numbered.
struct Draft {
    moment: u64,
    time: Time,
    call: Option<usize>,
    text: String,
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
        let steps = self.steps(history, call);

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
            mark: call.map(|call| mark(history, call, &self.target, source)),
            variable: self.variable,
            language,
        }
    }

    fn steps(&self, history: &History<'_>, call: Option<&Record>) -> Vec<Step> {
        let delayed = match call {
            Some(call) if self.has_context => delayed_message(history, call),
            _ => None,
        };
        let is_old = delayed.is_some_and(|call| Some(call.position) == self.call);

        let mut drafts = self.key_drafts(history);
        if let Some(delay) = delayed.and_then(|call| Draft::delay(history, call)) {
            drafts.push(delay);
        }
        drafts.push(self.failing_draft(history, call, is_old));
        if self.has_context {
            add_context(history, &mut drafts);
        }

        let mut steps = merge(history, drafts);
        if let Some((step, call)) = steps.last_mut().zip(call) {
            step.highlights = highlights(call, &self.mark, is_old);
        }
        steps
    }

    /// Describes the failing step. `is_old` tells whether an earlier step says that the network
    /// delays the message that `call` handles.
    fn failing_draft(&self, history: &History<'_>, call: Option<&Record>, is_old: bool) -> Draft {
        let Some(call) = call else {
            return Draft {
                moment: history.failure.moment,
                time: history.failure.time,
                call: None,
                text: self.step.clone(),
            };
        };

        let trigger = match narrate::message(call) {
            Some(name) if is_old => t!(
                "step-receives-old",
                server = call.server,
                message = name.old
            ),
            _ => narrate::trigger(history, call),
        };
        Draft::new(call, format!("{trigger} {}", self.step))
    }

    /// Describes the key steps that precede the failing call, at most one for each call.
    fn key_drafts(&self, history: &History<'_>) -> Vec<Draft> {
        let mut drafts: Vec<Draft> = Vec::new();
        for step in &self.key_steps {
            let (KeyStep::Call(position)
            | KeyStep::Outcome(position, _)
            | KeyStep::Text(position, _)) = *step;
            let is_new = drafts.iter().all(|draft| draft.call != Some(position));
            if !is_new || self.call.is_some_and(|last| position >= last) {
                continue;
            }

            let call = &history.calls[position];
            let text = match step {
                KeyStep::Call(_) => narrate::call(history, call),
                KeyStep::Outcome(_, outcome) => {
                    format!("{} {outcome}", narrate::trigger(history, call))
                }
                KeyStep::Text(_, text) => text.clone(),
            };
            drafts.push(Draft::new(call, text));
        }
        drafts
    }
}

impl Draft {
    fn new(call: &Record, text: String) -> Draft {
        Draft {
            moment: call.moment,
            time: call.time,
            call: Some(call.position),
            text,
        }
    }

    /// Returns the step in which the message that `call` handles is sent.
    fn delay(history: &History<'_>, call: &Record) -> Option<Draft> {
        let sender = history.sender(call)?;
        let message = narrate::message(call)?.any;
        let text = t!(
            "step-delays",
            message,
            from = sender.server,
            to = call.server
        );
        Some(Draft::new(sender, text))
    }
}

/// Returns `call` if its message was delayed, or else the call that answered a delayed request.
fn delayed_message<'h>(history: &'h History<'_>, call: &'h Record) -> Option<&'h Record> {
    // The step of a duplicate says so, which explains its lateness.
    if history.is_duplicate(call) {
        return None;
    }
    if history.is_delayed(call) {
        return Some(call);
    }
    if !matches!(call.trigger, Trigger::Reply { .. }) {
        return None;
    }
    history
        .sender(call)
        .filter(|responder| history.is_delayed(responder))
}

/// Adds faults and elections to `drafts`, whose last is the failing step.
fn add_context(history: &History<'_>, drafts: &mut Vec<Draft>) {
    let moments = || drafts.iter().map(|draft| draft.moment);
    let first = moments().min().unwrap_or(0);
    let last = moments().max().unwrap_or(0);

    // Each kind is listed latest first, so that a lack of room drops its oldest steps.
    let faults = history.faults(last.saturating_sub(1));
    let fault_drafts = faults.iter().rev().map(|fault| Draft {
        moment: fault.moment,
        time: fault.time,
        call: None,
        text: narrate::fault(fault),
    });
    let election_drafts = history
        .calls
        .iter()
        .rev()
        .filter(|call| call.moment < last && call.is_elected())
        .map(|call| Draft::new(call, narrate::call(history, call)));

    // A key step may already describe the same election, in the same words.
    let is_told = |draft: &Draft| drafts.iter().any(|other| other.text.contains(&draft.text));
    let (mut earlier, mut between): (Vec<_>, Vec<_>) = fault_drafts
        .chain(election_drafts)
        .filter(|draft| !is_told(draft))
        .partition(|draft| draft.moment <= first);

    // Leading steps are folded, so context between the key steps must not push one out of view.
    between.truncate(MAX_VISIBLE_STEPS.saturating_sub(drafts.len()));
    earlier.sort_by_key(|draft| std::cmp::Reverse(draft.moment));
    earlier.truncate(MAX_STEPS.saturating_sub(drafts.len() + between.len()));
    drafts.splice(0..0, earlier.into_iter().chain(between));
}

/// Sorts the drafts, and joins those of one event.
fn merge(history: &History<'_>, mut drafts: Vec<Draft>) -> Vec<Step> {
    drafts.sort_by_key(|draft| draft.moment);
    drafts.dedup_by(|later, first| {
        let is_same_event = later.moment == first.moment;
        if is_same_event {
            first.text = format!("{} {}", first.text, later.text);
            first.call = later.call.or(first.call);
        }
        is_same_event
    });

    drafts
        .into_iter()
        .map(|draft| Step {
            moment: draft.moment,
            time: draft.time,
            call: draft.call,
            text: Text::new(&draft.text, history.language),
            highlights: Highlights::default(),
        })
        .collect()
}

fn highlights(call: &Record, label: &str, is_old: bool) -> Highlights {
    let arrow = |(from, name): (ServerId, narrate::MessageName)| {
        let label = if is_old {
            t!("label-old", message = name.label)
        } else {
            name.label.to_owned()
        };
        CauseArrow {
            from,
            to: call.server,
            label,
            is_faulty: true,
        }
    };
    Highlights {
        servers: vec![(call.server, label.to_owned())],
        arrows: Vec::from_iter(call.peer().zip(narrate::message(call)).map(arrow)),
    }
}

fn mark(history: &History<'_>, call: &Record, target: &Target, source: Option<&str>) -> Mark {
    let handler = history.language.name(&call.handler());
    Mark {
        line: marked_line(history, call, target, source),
        handler_lines: source.and_then(|source| handler_lines(source, &handler)),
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
