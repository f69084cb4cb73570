//! The state of the Build tab: the code on display, the running test and the last result.
//!
//! Each test has an ID, and only the events of the current one count. The user's file and the
//! read-only code have separate results, so a look at the solution does not discard a failure.

use std::rc::Rc;

use raftworks_stages::javascript::LoadError;
use raftworks_stages::{ProgramError, Progress, Report, ScenarioResult, Stage, Totals, Trial};

use super::bundles::Unavailable;
use super::runner::TestEvent;
use super::share::SharedCode;
use super::tested_run::TestedRun;

/// Everything that the tab shows, apart from the user's file.
#[derive(Clone)]
pub(super) struct State {
    /// The stage of the user's file.
    own_stage: Stage,
    own_result: Option<TestResult>,
    /// The code that is shown instead of that file, with its result.
    read_only: Option<(ReadOnly, Option<TestResult>)>,
    test: Option<Test>,
    /// The ID of the test that was started last. IDs start at 1.
    last_id: u64,
    /// The stage that a link has named, until the user accepts or declines it.
    pub(super) offered_stage: Option<Stage>,
    /// The part that a narrow screen shows.
    pub(super) pane: Pane,
}

/// A file, and the stage to test it in.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Code {
    pub(super) stage: Stage,
    pub(super) source: Rc<str>,
}

/// Code that the user can read and test, but not edit.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum ReadOnly {
    /// Our solution of a stage.
    Solution(Code),
    /// Code from a link.
    Shared(SharedCode),
}

/// One of the two parts between which a narrow screen switches.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Pane {
    /// The brief and the cluster view.
    Cluster,
    /// The editor and the call panel.
    Code,
}

/// A test in progress.
#[derive(Clone)]
pub(super) struct Test {
    pub(super) id: u64,
    code: Code,
    /// The latest progress, once there is any.
    pub(super) progress: Option<Progress>,
    /// The results of the scenarios so far.
    pub(super) scenarios: Rc<[ScenarioResult]>,
    /// Whether the engine's download has failed and is being retried.
    pub(super) is_disconnected: bool,
    /// Whether the test has lasted long enough for its progress to be shown.
    is_slow: bool,
}

/// A finished test, and how much of its explanation the user has asked for.
#[derive(Clone)]
pub(super) struct TestResult {
    pub(super) id: u64,
    /// The code that was tested.
    pub(super) code: Code,
    pub(super) outcome: Rc<Outcome>,
    /// The results of the scenarios, up to the first failure.
    pub(super) scenarios: Rc<[ScenarioResult]>,
    pub(super) hint: Option<Hint>,
    /// Whether all steps are listed.
    pub(super) is_unfolded: bool,
    /// Whether the user has switched the brief from this result back to the task.
    shows_task: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Hint {
    Question,
    Rule,
}

/// The way in which a test ended.
pub(super) enum Outcome {
    /// The stage is passed. The run is an example, or the subject of a note.
    Passed(Totals, TestedRun),
    /// Too many runs were inconclusive. The run is one of them.
    Inconclusive(Totals, TestedRun),
    /// A run failed.
    Failed(TestedRun),
    /// The code cannot be compiled.
    NotLoaded(LoadError),
    /// The engine cannot be loaded.
    Unavailable(Unavailable),
    /// A run failed only once.
    NotRepeatable(Trial),
    /// The engine failed, or a worker had to be terminated.
    Error(ProgramError),
}

/// The contents of the text area next to the editor.
#[derive(Clone, Copy)]
pub(super) enum Brief<'a> {
    /// The stage's task.
    Task,
    /// The progress of a test.
    Progress(&'a Test),
    /// The result of a test.
    Result(&'a TestResult),
}

impl State {
    /// Creates the state of a tab that has tested nothing.
    pub(super) fn new(own_stage: Stage) -> State {
        State {
            own_stage,
            own_result: None,
            read_only: None,
            test: None,
            last_id: 0,
            offered_stage: None,
            pane: Pane::Cluster,
        }
    }

    /// Returns the code that is shown instead of the user's file, if any.
    pub(super) fn read_only(&self) -> Option<&ReadOnly> {
        self.read_only.as_ref().map(|(code, _)| code)
    }

    /// Returns the code from a link, if that is shown.
    pub(super) fn shared(&self) -> Option<&SharedCode> {
        match self.read_only()? {
            ReadOnly::Shared(shared) => Some(shared),
            ReadOnly::Solution(_) => None,
        }
    }

    /// Returns the running test, if any.
    pub(super) fn test(&self) -> Option<&Test> {
        self.test.as_ref()
    }

    /// Returns the last result of the code on display.
    pub(super) fn result(&self) -> Option<&TestResult> {
        match &self.read_only {
            Some((_, result)) => result.as_ref(),
            None => self.own_result.as_ref(),
        }
    }

    /// Returns whether no test has been started since that of `result`.
    pub(super) fn is_latest(&self, result: &TestResult) -> bool {
        result.id == self.last_id
    }

    /// Returns the contents of the brief.
    pub(super) fn brief(&self) -> Brief<'_> {
        match (&self.test, self.result()) {
            (Some(test), _) if test.is_slow => Brief::Progress(test),
            (_, Some(result)) if !result.shows_task => Brief::Result(result),
            _ => Brief::Task,
        }
    }

    /// Follows the user's file to `stage`. The result of another stage is discarded.
    pub(super) fn set_own_stage(&mut self, stage: Stage) {
        if self.own_stage != stage {
            self.own_stage = stage;
            self.offered_stage = None;
            self.discard_own_result();
        }
    }

    /// Discards the result of the user's file, and stops its test.
    pub(super) fn discard_own_result(&mut self) {
        self.own_result = None;
        if self.read_only.is_none() {
            self.stop_test();
        }
    }

    /// Shows read-only code, or the user's file for `None`. A change of the code stops the test.
    pub(super) fn show(&mut self, code: Option<ReadOnly>) {
        if self.read_only() == code.as_ref() {
            return;
        }
        self.stop_test();
        self.read_only = code.map(|code| (code, None));
        self.pane = Pane::Code;
    }

    /// Starts a test of `code`, which replaces any running one. Returns its ID.
    pub(super) fn start_test(&mut self, code: Code) -> u64 {
        self.last_id += 1;
        self.test = Some(Test {
            id: self.last_id,
            code,
            progress: None,
            scenarios: Rc::default(),
            is_disconnected: false,
            is_slow: false,
        });
        self.last_id
    }

    /// Abandons the running test. The previous result remains.
    pub(super) fn stop_test(&mut self) {
        self.test = None;
    }

    /// Shows the progress of test `id`, if it is still running.
    pub(super) fn show_progress(&mut self, id: u64) {
        if let Some(test) = self.test.as_mut().filter(|test| test.id == id) {
            test.is_slow = true;
            self.pane = Pane::Cluster;
        }
    }

    /// Handles an event of test `id`. Returns the result if the event ends the running test.
    pub(super) fn on_event(&mut self, id: u64, event: TestEvent) -> Option<TestResult> {
        let test = self.test.as_mut().filter(|test| test.id == id)?;
        test.is_disconnected = event == TestEvent::Unavailable(Unavailable::Disconnected);

        let outcome = match event {
            TestEvent::Progress(progress) => {
                test.progress = Some(progress);
                return None;
            }
            TestEvent::Scenarios(scenarios) => {
                test.scenarios = scenarios.into();
                return None;
            }
            TestEvent::Unavailable(Unavailable::Disconnected) => return None,
            TestEvent::Unavailable(reason) => Outcome::Unavailable(reason),
            TestEvent::LoadError(error) => Outcome::NotLoaded(error),
            TestEvent::Report(report) => {
                Outcome::new(report, &test.code.source).unwrap_or_else(Outcome::Error)
            }
        };

        self.pane = match outcome {
            Outcome::NotLoaded(_) => Pane::Code,
            _ => Pane::Cluster,
        };

        let Test {
            code, scenarios, ..
        } = self.test.take()?;
        let result = TestResult {
            id,
            code,
            scenarios,
            outcome: Rc::new(outcome),
            hint: None,
            is_unfolded: false,
            shows_task: false,
        };
        Some(self.result_slot().insert(result).clone())
    }

    /// Swaps the result and the task.
    pub(super) fn toggle_task(&mut self) {
        if let Some(result) = self.result_slot() {
            result.shows_task = !result.shows_task;
        }
    }

    /// Shows the next hint, or none after the last.
    pub(super) fn next_hint(&mut self) {
        if let Some(result) = self.result_slot() {
            result.hint = match result.hint {
                None => Some(Hint::Question),
                Some(Hint::Question) => Some(Hint::Rule),
                Some(Hint::Rule) => None,
            };
        }
    }

    /// Lists all steps of the failure.
    pub(super) fn unfold_steps(&mut self) {
        if let Some(result) = self.result_slot() {
            result.is_unfolded = true;
        }
    }

    fn result_slot(&mut self) -> &mut Option<TestResult> {
        match &mut self.read_only {
            Some((_, result)) => result,
            None => &mut self.own_result,
        }
    }
}

impl Hint {
    /// The number of hints for a failure.
    pub(super) const COUNT: usize = 2;

    /// Returns the hint's position in the order of display, starting at 1.
    pub(super) fn number(self) -> usize {
        match self {
            Hint::Question => 1,
            Hint::Rule => 2,
        }
    }
}

impl ReadOnly {
    /// Returns the file and its stage.
    pub(super) fn code(&self) -> Code {
        match self {
            ReadOnly::Solution(code) => code.clone(),
            ReadOnly::Shared(shared) => Code {
                stage: shared.stage,
                source: Rc::clone(&shared.source),
            },
        }
    }
}

impl Outcome {
    fn new(report: Report, source: &Rc<str>) -> Result<Outcome, ProgramError> {
        let replay = |trial, transcript| {
            let run = TestedRun::new(trial, transcript, Rc::clone(source));
            run.map_err(|error| ProgramError::Failed(error.to_string()))
        };
        // The transcript moves into the run, which leaves an empty one in `totals`.
        let take_example = |totals: &mut Totals| {
            let (trial, transcript) = &mut totals.example;
            replay(trial.clone(), std::mem::take(transcript))
        };

        Ok(match report {
            Report::Passed(mut totals) => {
                let run = take_example(&mut totals)?;
                Outcome::Passed(totals, run)
            }
            Report::Inconclusive(mut totals) => {
                let run = take_example(&mut totals)?;
                Outcome::Inconclusive(totals, run)
            }
            Report::Failed(failure) => Outcome::Failed(replay(failure.trial, failure.transcript)?),
            Report::NotRepeatable(trial) => Outcome::NotRepeatable(trial),
            Report::Error(error) => Outcome::Error(error),
        })
    }

    /// Returns the run to play, if there is one.
    pub(super) fn run(&self) -> Option<&TestedRun> {
        match self {
            Outcome::Passed(_, run) | Outcome::Inconclusive(_, run) | Outcome::Failed(run) => {
                Some(run)
            }
            _ => None,
        }
    }

    /// Returns the trial that failed, if any.
    pub(super) fn failed_trial(&self) -> Option<Trial> {
        match self {
            Outcome::Failed(run) => Some(run.replay.trial.clone()),
            _ => None,
        }
    }

    /// Returns the line and column at which the code cannot be compiled.
    pub(super) fn error_position(&self) -> Option<(u32, u32)> {
        match *self {
            Outcome::NotLoaded(LoadError::Syntax { line, column, .. }) => Some((line, column)),
            Outcome::NotLoaded(LoadError::Async { line } | LoadError::TypeScript { line }) => {
                Some((line, 1))
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use raftworks_stages::Transcript;

    use super::*;
    use crate::build::tested_run::tests::idle_failure;

    fn code() -> Code {
        Code {
            stage: Stage::Election,
            source: "".into(),
        }
    }

    fn failure() -> TestEvent {
        TestEvent::Report(Report::Failed(idle_failure()))
    }

    /// Returns the state after a test that ends with `event`.
    fn after(event: TestEvent) -> State {
        let mut state = State::new(Stage::Election);
        let id = state.start_test(code());
        assert!(state.on_event(id, event).is_some());
        state
    }

    fn shown_result(state: &State) -> Option<u64> {
        match state.brief() {
            Brief::Result(result) => Some(result.id),
            _ => None,
        }
    }

    #[test]
    fn progress_replaces_the_result_only_once_the_test_is_slow() {
        let mut state = after(failure());
        let id = state.start_test(code());
        state.on_event(id, TestEvent::Progress(Progress::Shrinking));
        assert_eq!(shown_result(&state), Some(1));

        state.show_progress(id);
        assert!(matches!(state.brief(), Brief::Progress(test) if test.progress.is_some()));

        state.stop_test();
        assert_eq!(shown_result(&state), Some(1));
        assert!(!state.is_latest(state.result().unwrap()));
    }

    #[test]
    fn events_of_a_stopped_or_replaced_test_are_ignored() {
        let mut state = State::new(Stage::Election);
        let stopped = state.start_test(code());
        state.stop_test();
        assert!(state.on_event(stopped, failure()).is_none());

        let running = state.start_test(code());
        state.show_progress(stopped);
        assert!(state.on_event(stopped, failure()).is_none());
        assert!(matches!(state.brief(), Brief::Task));
        assert_eq!(state.test().map(|test| test.id), Some(running));
    }

    #[test]
    fn a_lost_connection_keeps_the_test_running_but_a_missing_engine_ends_it() {
        let mut state = State::new(Stage::Election);
        let id = state.start_test(code());
        state.on_event(id, TestEvent::Unavailable(Unavailable::Disconnected));
        assert!(state.test().unwrap().is_disconnected);

        state.on_event(id, TestEvent::Progress(Progress::Finishing));
        assert!(!state.test().unwrap().is_disconnected);

        state.on_event(id, TestEvent::Unavailable(Unavailable::NotBundled));
        assert!(state.test().is_none() && shown_result(&state) == Some(id));
    }

    #[test]
    fn the_solution_has_its_own_result() {
        let mut state = after(failure());
        let interrupted = state.start_test(code());
        state.show(Some(ReadOnly::Solution(code())));
        assert!(state.on_event(interrupted, failure()).is_none() && state.result().is_none());

        let id = state.start_test(code());
        state.on_event(
            id,
            TestEvent::Report(Report::Error(ProgramError::Unresponsive)),
        );
        state.show(Some(ReadOnly::Solution(code())));
        assert_eq!(shown_result(&state), Some(id));

        state.show(None);
        assert_eq!(shown_result(&state), Some(1));
    }

    #[test]
    fn another_stage_discards_the_result_and_the_test() {
        let mut state = after(failure());
        state.start_test(code());
        state.set_own_stage(Stage::Election);
        assert!(state.result().is_some() && state.test().is_some());
        state.set_own_stage(Stage::Heartbeats);
        assert!(state.result().is_none() && state.test().is_none());
    }

    #[test]
    fn a_new_result_is_shown_without_the_task_or_a_hint() {
        let mut state = after(failure());
        let hints = [(); 4].map(|()| {
            state.next_hint();
            state.result().unwrap().hint
        });
        let question = Some(Hint::Question);
        assert_eq!(hints, [question, Some(Hint::Rule), None, question]);

        state.toggle_task();
        assert!(matches!(state.brief(), Brief::Task));
        let id = state.start_test(code());
        assert_eq!(state.on_event(id, failure()).unwrap().hint, None);
        assert_eq!(shown_result(&state), Some(id));
    }

    #[test]
    fn a_narrow_screen_shows_the_code_for_a_syntax_error() {
        let state = after(TestEvent::LoadError(LoadError::Syntax {
            line: 42,
            column: 7,
            message: String::new(),
        }));
        let position = state.result().unwrap().outcome.error_position();
        assert_eq!((state.pane, position), (Pane::Code, Some((42, 7))));
        assert_eq!(after(failure()).pane, Pane::Cluster);
    }

    #[test]
    fn a_transcript_that_cannot_be_replayed_is_an_error() {
        let mut failure = idle_failure();
        failure.transcript = Transcript::default();
        let state = after(TestEvent::Report(Report::Failed(failure)));
        let outcome = &*state.result().unwrap().outcome;
        assert!(matches!(outcome, Outcome::Error(_)));
    }
}
