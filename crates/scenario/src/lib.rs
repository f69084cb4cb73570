//! Scenarios: short text files that describe a simulated Raft cluster, the actions to perform on
//! it, the captions to show and the expected results. `docs/scenarios.md` describes the language.
//!
//! This is an internal crate. Its API is not stable.
//!
//! [`Scenario::parse`] builds a syntax tree, whose `Display` implementation prints text that parses
//! back to an equivalent scenario. A [`ScenarioWorld`] plays it and checks Raft's properties, and
//! an [`ExpectationChecker`] evaluates its expectations. A [`Run`] adds the user's actions, and can
//! seek to any event.
//!
//! - `syntax_tree`: the types that represent a parsed scenario.
//! - `picture`: how the cluster is drawn.
//! - `lines`, `lexer`, `keywords` and `syntax`: lines, tokens, keyword tables, and the parser and printer.
//! - `validate` and `impossible_log`: checks across lines.
//! - `error`, `expected_input` and `mistake`: parse errors and their causes.
//! - `warning` and `flaw`: valid text that is probably a slip, or cannot test what it says.
//! - `header`: the comment that marks a saved failure.
//! - `format` and `completion`: the formatter and autocompletion.
//! - `trigger`, `scheduler` and `script`: decide when each step is due, and perform it.
//! - `scenario_world`: a cluster together with its script and its checks.
//! - [`significant`]: the events that are worth reporting, such as a deposed leader.
//! - `expectation_checker` and `expectation_failure`: evaluation of `expect` lines.
//! - `analysis`: explanations of a run, such as the causes of an event, and JSON reports.
//! - [`replay`]: seekable runs, and their export as a scenario.
//! - [`recording`]: saved runs of other Raft implementations.
//!
//! # Examples
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_scenario::{Run, Scenario};
//! use raftworks_sim::Time;
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash leader").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 42);
//! run.seek_time(Time(2_000_000));
//! assert!(run.world().leader().is_some(), "a new leader was elected");
//! assert!(run.world().violations().is_empty());
//!
//! let error = Scenario::parse("at 1s crsh 2").unwrap_err();
//! assert_eq!((error.line, error.column), (1, 7));
//! ```

pub mod analysis;
mod completion;
mod error;
mod expectation_checker;
mod expectation_failure;
mod expected_input;
mod flaw;
mod format;
mod header;
mod impossible_log;
mod keywords;
mod lexer;
mod lines;
mod mistake;
mod picture;
pub mod recording;
pub mod replay;
mod scenario_world;
mod scheduler;
mod script;
pub mod significant;
mod syntax;
mod syntax_tree;
mod trigger;
mod validate;
mod warning;

pub use completion::{Completion, complete};
pub use error::ParseError;
pub use expectation_checker::{ExpectationChecker, ExpectationResult};
pub use expectation_failure::{
    ActualServerState, ActualState, ConfigurationStatus, ExpectationFailure,
};
pub use expected_input::{Expected, InputLimit, SyntaxElement};
pub use flaw::{Flaw, MisleadingList, flaws};
pub use format::{format, respell};
pub use header::Header;
pub use impossible_log::ImpossibleLog;
pub use keywords::CLIENT_CLAUSES;
pub use lines::lines;
pub use mistake::Mistake;
pub use picture::Details;
pub use replay::event_index::{
    CommitRecord, EventFlags, EventIndex, EventSummary, EventTag, RoleChange,
};
pub use replay::run::{MarkKind, Run, RunCursor, RunMark};
pub use scenario_world::{ChallengeProgress, ScenarioWorld, SetbackHit};
pub(crate) use scheduler::StepScheduler;
pub use scheduler::UpcomingStep;
pub use script::{Caption, Invitation, Script};
pub use significant::{DataLoss, JoinStage, RequestStage, SignificantEvent};
pub use syntax::{
    MAX_TEXT_BYTES, MAX_TEXT_CHARS, is_saved_action, is_time_unit, parse_action, parse_run_action,
    parse_run_caption, parse_server, parse_time, parse_time_range,
};
pub use syntax_tree::{
    Bet, CaptionTopic, Challenge, Condition, CountBound, Directive, Expectation, Goal,
    GoalCondition, MoveKind, QuizQuestion, RunAction, RunCaption, Scenario, ScenarioStep, Schedule,
    ServerScope, Setback, SetbackKind, SolutionStep, TimeConstraint, Trigger, TriggerKind,
};
pub use warning::{Warning, warnings};
