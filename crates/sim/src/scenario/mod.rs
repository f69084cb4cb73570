//! The scenario language: short text files that describe a cluster, the actions to perform on it,
//! the captions to show and the expected results.
//!
//! [`Scenario::parse`] builds a syntax tree, whose `Display` implementation prints text that parses
//! back to an equivalent scenario. [`ExpectationChecker`] evaluates the expectations during a run.
//! The language is described in `docs/scenarios.md`.
//!
//! - `syntax_tree`: the types that represent a parsed scenario.
//! - `lexer`, `keywords` and `syntax`: tokens, keyword tables, and the parser and printer.
//! - `validate`, `error` and `expected_input`: checks across lines, and parse errors.
//! - `format` and `completion`: the formatter and autocompletion.
//! - `scheduler` and `script`: decide when each step is due, and perform it.
//! - `scenario_world`: a cluster together with its script and its checks.
//! - [`significant`]: the latest events that are worth reporting, such as a deposed leader.
//! - `expectation_checker` and `expectation_failure`: evaluation of `expect` lines.
//!
//! # Examples
//!
//! ```
//! use raftworks_sim::Scenario;
//!
//! let text = "servers 3\nwhen leader after 1s crash leader\nexpect leader by 5s";
//! let scenario = Scenario::parse(text).unwrap();
//! assert_eq!(scenario.cluster.servers, 3);
//! assert_eq!(scenario.steps.len(), 1);
//!
//! let error = Scenario::parse("at 1s crsh 2").unwrap_err();
//! assert_eq!((error.line, error.column), (1, 7));
//! ```

mod completion;
mod error;
mod expectation_checker;
mod expectation_failure;
mod expected_input;
mod format;
mod keywords;
mod lexer;
mod scenario_world;
mod scheduler;
mod script;
pub mod significant;
mod syntax;
mod syntax_tree;
mod validate;

pub use crate::world::InitialLink;
pub use completion::{Completion, complete};
pub use error::ParseError;
pub use expectation_checker::{ExpectationChecker, ExpectationResult};
pub use expectation_failure::{
    ActualServerState, ActualState, ConfigurationStatus, ExpectationFailure,
};
pub use expected_input::{Expected, InputLimit, SyntaxElement};
pub use format::format;
pub use scenario_world::ScenarioWorld;
pub(crate) use scheduler::StepScheduler;
pub use scheduler::UpcomingStep;
pub use script::{Caption, Invitation, Script};
pub use syntax::{MAX_TEXT_BYTES, parse_action, parse_run_action, parse_time};
pub use syntax_tree::{
    Bet, CaptionTopic, Condition, CountBound, Directive, Expectation, QuizQuestion, RunAction,
    Scenario, ScenarioStep, Schedule, ServerScope, TimeConstraint, Trigger, TriggerKind,
};
