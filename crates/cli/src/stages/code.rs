//! Runs the learner's code: a JavaScript file in QuickJS, or a program in child processes.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_harness::{HandlerProcess, ProgramCommand, StartError};
use raftworks_stages::explain::SourceLanguage;
use raftworks_stages::javascript::{MAX_SOURCE_BYTES, QuickJs, Script};
use raftworks_stages::program::Invocation;
use raftworks_stages::{Program, ProgramError, Stage};

use super::Outcome;
use crate::diagnostic::with_help;
use crate::input::{self, TextFile};
use crate::output::warning;

/// The learner's code, which any thread can launch.
#[derive(Clone)]
pub(super) enum Code {
    Script(Arc<str>),
    Process(ProgramCommand),
}

/// The description of the code for reports.
pub(super) struct Subject {
    /// The name of the file.
    pub(super) name: String,
    pub(super) language: SourceLanguage,
    /// The text of the file. A script always has it, but a program need not report it.
    pub(super) source: Option<String>,
}

pub(super) struct Opened {
    pub(super) subject: Subject,
    /// The code, or the outcome of the test if the code cannot run at all.
    pub(super) code: Result<Code, Outcome>,
}

impl Code {
    /// Compiles a JavaScript file.
    pub(super) fn script(subject: Subject) -> Result<Opened, String> {
        let source = subject.source.as_deref().unwrap_or_default();
        let engine = QuickJs::new().map_err(|error| error.to_string())?;
        let code = Script::load(engine, source).map(|_| Code::Script(source.into()));
        Ok(Opened {
            subject,
            code: code.map_err(Outcome::NotLoaded),
        })
    }

    /// Starts a program once, so that a command such as `go run` compiles it only once too.
    pub(super) fn process(command: ProgramCommand) -> Result<Opened, String> {
        match HandlerProcess::start(&command) {
            Ok(process) => Ok(Opened {
                subject: Subject::of(&process),
                code: Ok(Code::Process(command)),
            }),
            Err(StartError::Command(message)) => Err(message),
            Err(StartError::Handshake(message)) => {
                let subject = Subject {
                    name: command.to_string(),
                    language: SourceLanguage::default(),
                    source: None,
                };
                let outcome = Outcome::Aborted(ProgramError::Failed(message));
                Ok(Opened {
                    subject,
                    code: Err(outcome),
                })
            }
        }
    }

    /// Returns a program that has run nothing yet. See [`raftworks_stages::Job::needs_isolation`].
    pub(super) fn launch(&self, is_isolated: bool) -> Result<Rc<dyn Program>, ProgramError> {
        Ok(match self {
            Code::Script(source) => {
                let script = Script::load(QuickJs::new()?, source)
                    .map_err(|_| ProgramError::Failed("the file no longer loads".to_owned()))?;
                Rc::new(script)
            }
            Code::Process(command) => Rc::new(Processes {
                command: command.clone(),
                is_isolated,
                running: RefCell::default(),
            }),
        })
    }
}

pub(super) fn read_script(path: &Path, stage: Stage) -> Result<Subject, String> {
    reject_other_language(path, stage)?;

    // Graders need a report for every file, whatever its size or encoding. In UTF-16 too, this
    // many bytes exceed the limit, so `Script::load` reports a file that is cut off as too large.
    let file = TextFile::read_start(path, 3 * MAX_SOURCE_BYTES)?;
    let name = input::name(path);
    if file.text.len() <= MAX_SOURCE_BYTES
        && let Some(problem) = file.encoding_problem()
    {
        warning(&format!("{name}: {problem}"));
    }
    Ok(Subject::script(name, file.text))
}

/// Catches the attempt to test a Python or Go file as JavaScript.
fn reject_other_language(path: &Path, stage: Stage) -> Result<(), String> {
    let name = input::name(path);
    let Some(command) = input::command_for_source(path) else {
        return Ok(());
    };

    let help = format!("to test a program, run raftworks test --stage {stage} -- {command}");
    Err(with_help(
        &format!("{name} is not a JavaScript file"),
        &help,
    ))
}

impl Subject {
    pub(super) fn script(name: String, source: String) -> Subject {
        Subject {
            name,
            language: SourceLanguage::JavaScript,
            source: Some(source),
        }
    }

    fn of(process: &HandlerProcess) -> Subject {
        Subject {
            name: process.name().to_owned(),
            language: match process.language() {
                Some("python") => SourceLanguage::Python,
                Some("go") => SourceLanguage::Go,
                // Any other language gets the protocol's own names, which are JavaScript's.
                _ => SourceLanguage::JavaScript,
            },
            source: process.source().map(str::to_owned),
        }
    }
}

/// A program in child processes, which start on first use.
struct Processes {
    command: ProgramCommand,
    /// Whether each node has a process of its own, so that nodes cannot share variables.
    is_isolated: bool,
    /// The processes by their node. The key of a shared process is `None`.
    running: RefCell<BTreeMap<Option<u64>, HandlerProcess>>,
}

impl Program for Processes {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        let mut running = self.running.borrow_mut();
        let process = match running.entry(self.is_isolated.then_some(invocation.node)) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let process = HandlerProcess::start(&self.command)
                    .map_err(|error| ProgramError::Failed(error.to_string()))?;
                entry.insert(process)
            }
        };
        process
            .call(invocation)
            .map_err(|error| ProgramError::Failed(error.message))
    }

    fn drop_node(&self, node: u64) {
        let mut running = self.running.borrow_mut();
        if self.is_isolated {
            running.remove(&Some(node));
        } else if let Some(process) = running.get_mut(&None) {
            process.drop_node(node);
        }
    }
}
