//! Runs a list of named steps, and prints a summary with the result and duration of each.
//!
//! A failure skips only the steps that need the failed step's output.

use std::process::{Command, Output};
use std::thread::JoinHandle;
use std::time::Instant;

use clap::Args;

use crate::TaskResult;
use crate::install::prerequisites::{Host, Prerequisite};
use crate::process::{format_command, run as run_command};

/// One step of the test suite or the campaign.
pub(super) struct Step {
    /// The name for `--only`. The shards of a long step are named `STEP/SHARD`.
    name: String,
    description: &'static str,
    /// Does the work, or returns the command that does the rest of it in the background.
    run: Box<dyn Fn() -> TaskResult<Option<Command>>>,
    prerequisites: Vec<Prerequisite>,
    /// The earlier step whose output this one uses.
    dependency: Option<&'static str>,
}

impl Step {
    pub(super) fn new(
        name: impl Into<String>,
        description: &'static str,
        run: impl Fn() -> TaskResult + 'static,
    ) -> Step {
        Step {
            name: name.into(),
            description,
            run: Box::new(move || run().map(|()| None)),
            prerequisites: Vec::new(),
            dependency: None,
        }
    }

    /// Creates a step whose command runs beside the later steps, because it leaves a CPU core idle.
    /// Its output is printed after theirs, and none of them can depend on it.
    pub(super) fn in_background(
        name: &str,
        description: &'static str,
        prepare: impl Fn() -> TaskResult<Command> + 'static,
    ) -> Step {
        Step {
            run: Box::new(move || prepare().map(Some)),
            ..Step::new(name, description, || Ok(()))
        }
    }

    /// Declares the programs that must come from the system.
    pub(super) fn needs(mut self, prerequisites: &[Prerequisite]) -> Step {
        self.prerequisites.extend(prerequisites);
        self
    }

    /// Declares that this step uses the output of an earlier one.
    pub(super) fn after(mut self, dependency: &'static str) -> Step {
        self.dependency = Some(dependency);
        self
    }

    fn is_named(&self, name: &str) -> bool {
        self.name == name || self.name.split('/').next() == Some(name)
    }
}

/// The options that choose among the steps.
#[derive(Args)]
pub(crate) struct Selection {
    /// Run only these steps, without the steps that build their input
    #[arg(long, value_name = "STEP,…", value_delimiter = ',')]
    pub(super) only: Vec<String>,
    /// List the steps
    #[arg(long)]
    list: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Status {
    Passed,
    Failed,
    Skipped,
}

struct Outcome<'a> {
    name: &'a str,
    status: Status,
    seconds: u64,
}

/// Runs or lists the selected steps. `task` is the subcommand with which a step can be run again.
pub(super) fn run(task: &str, steps: Vec<Step>, selection: &Selection) -> TaskResult {
    let steps = select(steps, &selection.only)?;
    if selection.list {
        for step in &steps {
            println!("{:<24} {}", step.name, step.description);
        }
        return Ok(());
    }

    // Report missing programs now, and not after minutes of compiling.
    let host = Host::current();
    let needed: Vec<Prerequisite> = steps
        .iter()
        .flat_map(|step| &step.prerequisites)
        .copied()
        .collect();
    let missing = host.install(&needed);
    if !missing.is_empty() {
        // In CI, or for a step that was asked for by name, a skip would look like a pass.
        if std::env::var_os("CI").is_some() || !selection.only.is_empty() {
            return Err(host.instructions(&missing));
        }
        println!(
            "Some steps will be skipped:\n{}",
            host.instructions(&missing)
        );
    }

    let verdict = summarize(task, &run_all(&steps, &missing));
    if !missing.is_empty() {
        println!(
            "Steps were skipped because:\n{}",
            host.instructions(&missing)
        );
    }
    verdict
}

/// Returns the steps with these names, or all steps if there is no name.
fn select(mut steps: Vec<Step>, names: &[String]) -> TaskResult<Vec<Step>> {
    for name in names {
        if !steps.iter().any(|step| step.is_named(name)) {
            return Err(format!("there is no step `{name}`; --list shows the steps"));
        }
    }
    if !names.is_empty() {
        steps.retain(|step| names.iter().any(|name| step.is_named(name)));
    }
    Ok(steps)
}

fn run_all<'a>(steps: &'a [Step], missing: &[Prerequisite]) -> Vec<Outcome<'a>> {
    let mut outcomes: Vec<Outcome<'_>> = Vec::new();
    let mut pending = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        let lacks_program = step
            .prerequisites
            .iter()
            .any(|program| missing.contains(program));
        let lacks_input = outcomes.iter().any(|earlier| {
            step.dependency == Some(earlier.name) && earlier.status != Status::Passed
        });

        let start = Instant::now();
        let status = if lacks_program || lacks_input {
            Status::Skipped
        } else {
            println!("\n=== {}: {}", step.name, step.description);
            match (step.run)() {
                Ok(Some(mut command)) if index + 1 == steps.len() => {
                    conclude(step, run_command(&mut command))
                }
                Ok(Some(command)) => {
                    pending.push((index, spawn(command, start)));
                    Status::Skipped
                }
                result => conclude(step, result.map(drop)),
            }
        };
        outcomes.push(Outcome {
            name: &step.name,
            status,
            seconds: start.elapsed().as_secs(),
        });
    }

    for (index, thread) in pending {
        let step = &steps[index];
        println!("\n=== {}, from the background", step.name);
        let (output, seconds) = thread.join().expect("the thread only waits");
        outcomes[index].status = conclude(step, print_output(output));
        outcomes[index].seconds = seconds;
    }
    outcomes
}

/// Runs a command on a thread, which returns its output and the seconds since `start`.
fn spawn(mut command: Command, start: Instant) -> JoinHandle<(std::io::Result<Output>, u64)> {
    println!("$ {} &", format_command(&command));
    println!("The output follows after the other steps.");
    std::thread::spawn(move || (command.output(), start.elapsed().as_secs()))
}

fn print_output(output: std::io::Result<Output>) -> TaskResult {
    let output = output.map_err(|error| format!("cannot run the command: {error}"))?;
    for bytes in [&output.stderr, &output.stdout] {
        print!("{}", String::from_utf8_lossy(bytes));
    }
    if output.status.success() {
        return Ok(());
    }
    Err(format!("failed with {}", output.status))
}

fn conclude(step: &Step, result: TaskResult) -> Status {
    match result {
        Ok(()) => Status::Passed,
        Err(error) => {
            println!("{error}\n=== {} FAILED", step.name);
            Status::Failed
        }
    }
}

/// Prints a line for each step and the totals. Fails if a step has failed.
fn summarize(task: &str, outcomes: &[Outcome<'_>]) -> TaskResult {
    println!();

    let mut passed = 0;
    let mut failed = Vec::new();
    for outcome in outcomes {
        let name = outcome.name;
        match outcome.status {
            Status::Passed => {
                passed += 1;
                println!("{name:<24} passed {:>5} s", outcome.seconds);
            }
            Status::Failed => {
                failed.push(name);
                println!("{name:<24} FAILED {:>5} s", outcome.seconds);
            }
            Status::Skipped => println!("{name:<24} skipped"),
        }
    }

    let skipped = outcomes.len() - passed - failed.len();
    println!(
        "\nxtask: {passed} passed, {} failed, {skipped} skipped",
        failed.len()
    );

    if failed.is_empty() {
        return Ok(());
    }
    Err(format!(
        "To run the failed steps again: cargo xtask {task} --only {}",
        failed.join(",")
    ))
}

#[cfg(test)]
mod tests {
    use super::Status::{Failed, Passed, Skipped};
    use super::*;
    use crate::install::prerequisites::{FIREFOX, NPM};

    fn passing(name: &str) -> Step {
        Step::new(name, "", || Ok(()))
    }

    fn statuses(outcomes: &[Outcome<'_>]) -> Vec<Status> {
        outcomes.iter().map(|outcome| outcome.status).collect()
    }

    #[test]
    fn a_failure_skips_only_the_steps_that_depend_on_it() {
        let steps = [
            Step::new("build", "", || Err("broken".to_owned())),
            passing("site").after("build"),
            passing("links").after("site"),
            passing("native"),
            passing("go").after("native"),
        ];
        let outcomes = run_all(&steps, &[]);
        assert_eq!(
            statuses(&outcomes),
            [Failed, Skipped, Skipped, Passed, Passed]
        );

        let error = summarize("test", &outcomes).unwrap_err();
        assert!(error.ends_with("cargo xtask test --only build"), "{error}");
    }

    #[test]
    fn a_step_in_the_background_runs_beside_later_ones_and_keeps_its_verdict() {
        // Reading from a named pipe ends only once the later step has written to it.
        let folder = tempfile::tempdir().unwrap();
        let pipe = folder.path().join("pipe");
        run_command(Command::new("mkfifo").arg(&pipe)).unwrap();
        let shell = |script: String| {
            Step::in_background("shell", "", move || {
                let mut shell = Command::new("sh");
                shell.args(["-c", &script]);
                Ok(shell)
            })
        };

        let steps = [
            shell(format!("cat '{}'", pipe.display())),
            shell("exit 1".to_owned()),
            Step::new("write", "", move || {
                std::fs::write(&pipe, "").map_err(|error| error.to_string())
            }),
            shell("exit 1".to_owned()),
        ];
        let outcomes = run_all(&steps, &[]);
        assert_eq!(statuses(&outcomes), [Passed, Failed, Passed, Failed]);
    }

    #[test]
    fn a_missing_browser_skips_only_its_steps() {
        let steps = [
            passing("firefox").needs(&[FIREFOX]),
            passing("site").needs(&[NPM]),
        ];
        assert_eq!(statuses(&run_all(&steps, &[FIREFOX])), [Skipped, Passed]);
    }

    #[test]
    fn a_name_selects_one_step_or_all_of_its_shards() {
        for (name, expected) in [
            ("wasm", Some("wasm")),
            ("seeds", Some("seeds/1 seeds/10")),
            ("seeds/1", Some("seeds/1")),
            ("seed", None),
        ] {
            let steps = ["wasm", "wasm-firefox", "seeds/1", "seeds/10"].map(passing);
            let selected = select(steps.into(), &[name.to_owned()]).ok().map(|steps| {
                let names: Vec<String> = steps.into_iter().map(|step| step.name).collect();
                names.join(" ")
            });
            assert_eq!(selected.as_deref(), expected);
        }
    }
}
