//! Explains the result of a test to the learner. The playground and the CLI show the same text.
//!
//! An [`Explanation`] starts from the call that failed, and looks back for the calls that caused
//! it. For example, a second vote is only the symptom if `onAppendEntries` cleared `votedFor`
//! earlier. The text is derived from the recorded run. If that points to no cause, the explanation
//! reports what was observed.
//!
//! - `errors`, `flood`, `mistakes`, `violations`, `stuck`: one diagnosis for each kind of problem.
//! - `history`, `record`, `faults`: queries on the calls and faults of a run.
//! - `story`, `narrate`: choose the steps and describe them.
//! - `panel`, `caption`: one call in detail, or an event without a call.
//! - `reports`: passes, progress, and files that cannot run.
//! - `text`, `source`, `variables`: marked-up text, and the names and lines of the learner's code.

mod caption;
mod errors;
mod faults;
mod flood;
mod history;
mod mistakes;
mod narrate;
mod panel;
mod record;
mod reports;
mod source;
mod story;
mod stuck;
mod text;
mod variables;
mod violations;

use std::ops::RangeInclusive;

pub use caption::event_caption;
use history::History;
pub use panel::{
    CallPanel, ConsoleLine, Field, PanelRow, StateRow, StateValue, call_panel, server_panel,
};
use raftworks_check::Property;
use raftworks_sim::Time;
pub use raftworks_view::explain::counterexample::Highlights;
pub use reports::{Notice, PassSummary, RunLabel, progress_text, scenario_title, trial_title};
pub use source::{SourceLanguage, handler_lines};
pub use text::{Span, Text};
use variables::Variable;
pub use violations::related_rules;

use crate::Replay;
use crate::check::Problem;

/// The number of steps that are shown at first.
pub const MAX_VISIBLE_STEPS: usize = 5;

/// The explanation of a failed run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Explanation {
    /// One sentence on what went wrong.
    pub headline: Text,
    /// The evidence and its cause, followed by the property or rule that was broken.
    pub details: Text,
    /// The message of an exception, verbatim.
    pub quote: Option<String>,
    /// The violated property, if there is one.
    pub property: Option<Property>,
    /// The events that led to the failure, in order. There is at least one, and the last is the
    /// failing step. If the cluster is stuck, that is the call which is most likely at fault.
    pub steps: Vec<Step>,
    /// The help that the learner can ask for.
    pub hint: Hint,
    /// The name of the run.
    pub label: RunLabel,
    /// The code to mark for the failing step, unless that step has no call.
    pub mark: Option<Mark>,
    /// The variable that the failing call got wrong.
    variable: Option<Variable>,
    language: SourceLanguage,
}

/// One numbered step of an [`Explanation`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Step {
    /// The number of events up to and including this one. It is 0 for a server's first start.
    pub moment: u64,
    /// The time of the event.
    pub time: Time,
    /// The position in [`Replay::calls`] of the call that the step describes, if any.
    pub call: Option<usize>,
    /// The description.
    pub text: Text,
    /// The marks for the cluster view at `moment`. Only the failing step has any.
    pub highlights: Highlights,
}

/// Help in two parts, neither of which contains code.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hint {
    /// A question that leads to the bug.
    pub question: Text,
    /// The rule, with its section of the paper if it has one.
    pub rule: Text,
}

/// A place in the learner's code. Lines start at 1.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Mark {
    /// The handler, as named in the learner's language.
    pub handler: String,
    /// The line that threw or called our API wrongly, if known. It may be outside the handler.
    pub line: Option<u32>,
    /// The lines of the handler, if the source is known and defines it, and the top-level code did
    /// not fail first. Mark these if there is no `line`.
    pub handler_lines: Option<RangeInclusive<u32>>,
}

impl Explanation {
    /// Explains the failure of `replay`, or returns `None` if it has none. `source` is the code
    /// that ran.
    pub fn new(
        replay: &Replay,
        source: Option<&str>,
        language: SourceLanguage,
    ) -> Option<Explanation> {
        let failure = replay.failure.as_ref()?;
        let history = History::new(replay, failure, language);
        let story = match (&failure.problem, history.failing_call()) {
            (Problem::Stuck { servers, unmet }, _) => stuck::explain(&history, servers, *unmet),
            (&Problem::Unstable { leader, term }, Some(call)) => {
                stuck::unstable(&history, call, leader, term)
            }
            (Problem::Error(error), Some(call)) => errors::explain(&history, call, error),
            (&Problem::Mistake(mistake), Some(call)) => mistakes::explain(&history, call, mistake),
            (Problem::Violation(violation), _) => violations::explain(&history, violation),
            // This is `Problem::Flood`. The runner gives an error, a mistake or an unstable leader
            // the call in which it occurred.
            _ => flood::explain(&history),
        };
        Some(story.finish(&history, source))
    }

    /// Returns the moment of the failing step, at which the player pauses.
    pub fn moment(&self) -> u64 {
        self.steps.last().map_or(0, |step| step.moment)
    }

    /// Returns the number of leading steps that are folded at first.
    pub fn folded_steps(&self) -> usize {
        self.steps.len().saturating_sub(MAX_VISIBLE_STEPS)
    }

    /// Returns the index of the step at `moment`, if there is one.
    pub fn step_at(&self, moment: u64) -> Option<usize> {
        self.steps.iter().rposition(|step| step.moment == moment)
    }

    /// Like [`call_panel`], but if an event has several calls, prefers that of its step. At the
    /// failing step, the panel also flags the variable that is wrong.
    pub fn call_panel(&self, replay: &Replay, moment: u64) -> Option<CallPanel> {
        let step = self.step_at(moment).map(|index| &self.steps[index]);
        let Some(position) = step.and_then(|step| step.call) else {
            return call_panel(replay, moment, self.language);
        };
        let is_failing_step = moment == self.moment();
        let variable = if is_failing_step { self.variable } else { None };
        CallPanel::new(replay, position, variable, self.language)
    }
}
