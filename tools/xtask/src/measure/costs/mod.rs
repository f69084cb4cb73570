//! `cargo xtask bench --costs cli`: measures how the cost of a command grows with its input.
//!
//! Each [`Case`] is a ratio of two commands, so it depends little on the machine. The benchmark
//! takes CPU time. The `budgets` step counts instructions instead, which are the same in every run.

mod cases;

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use wait4::{ResourceUsage, Wait4};

use self::cases::{CASES, Case, Invocation, Resource};
use crate::TaskResult;
use crate::process::{cargo, command, executable, format_command, run};
use crate::workspace::target;

/// A short command is repeated until it has taken this much CPU time, in seconds.
const MIN_SECONDS: f64 = 0.5;

/// Prints every case at each of its sizes.
pub(crate) fn print() -> TaskResult {
    let cli = Cli::build()?;
    for case in &CASES {
        println!("\n{}", case.description);
        for size in case.sizes {
            let measure = |invocation: Invocation| match case.resource {
                Resource::Cpu => cli.cpu_ms(&invocation),
                Resource::Memory => cli.memory_mb(&invocation),
            };
            let cost = measure((case.subject)(&cli, size)?)?;
            let baseline = measure((case.baseline)(&cli, size)?)?;

            let unit = match case.resource {
                Resource::Cpu => "ms",
                Resource::Memory => "MB",
            };
            let ratio = cost / baseline;
            println!(
                "  {size:>6} {:<9} {cost:>9.1} {unit} / {baseline:>7.1} {unit} = {ratio:>6.1}",
                case.size_unit
            );
        }
    }
    Ok(())
}

/// Fails if a case exceeds its budget, in instructions or in bytes.
pub(crate) fn check_budgets() -> TaskResult {
    let cli = Cli::build()?;
    let mut exceeded = Vec::new();
    for case in &CASES {
        let ratio = budget_ratio(&cli, case)?;
        let (size, limit) = case.budget;
        let text = format!("{}, {size} {}", case.description, case.size_unit);
        println!("{text}: {ratio:.1} (limit {limit})");
        if ratio > limit {
            exceeded.push(text);
        }
    }

    if !exceeded.is_empty() {
        return Err(format!("over budget: {}", exceeded.join("; ")));
    }
    Ok(())
}

fn budget_ratio(cli: &Cli, case: &Case) -> TaskResult<f64> {
    let (size, _) = case.budget;
    let measure = |invocation: Invocation| match case.resource {
        Resource::Cpu => cli.instructions(&invocation),
        Resource::Memory => cli.memory_mb(&invocation),
    };
    Ok(measure((case.subject)(cli, size)?)? / measure((case.baseline)(cli, size)?)?)
}

/// The program under test, and the folder in which it runs.
struct Cli {
    program: PathBuf,
    folder: PathBuf,
}

impl Cli {
    /// Takes the binary that `$RAFTWORKS` names, or else makes a release build.
    fn build() -> TaskResult<Cli> {
        let program = if let Some(program) = std::env::var_os("RAFTWORKS") {
            std::path::absolute(program).map_err(|error| format!("RAFTWORKS: {error}"))?
        } else {
            run(&mut cargo(&[
                "build",
                "--release",
                "--package",
                "raftworks",
            ]))?;
            executable(&target("release"), "raftworks")
        };

        let folder = target("costs");
        std::fs::create_dir_all(&folder).map_err(|error| file_error(&folder, &error))?;
        Ok(Cli { program, folder })
    }

    /// Returns the path of a file in the folder.
    fn path(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    /// Writes a file into the folder.
    fn write(&self, name: &str, text: &str) -> TaskResult {
        let path = self.path(name);
        std::fs::write(&path, text).map_err(|error| file_error(&path, &error))
    }

    /// Runs the program, and returns the resources that it used.
    fn run(&self, invocation: &Invocation) -> TaskResult<ResourceUsage> {
        self.execute(command(&self.program), invocation)
    }

    /// Returns the mean user CPU time, in milliseconds.
    fn cpu_ms(&self, invocation: &Invocation) -> TaskResult<f64> {
        let mut seconds = 0.0;
        let mut runs = 0.0;
        while seconds < MIN_SECONDS {
            seconds += self.run(invocation)?.utime.as_secs_f64();
            runs += 1.0;
        }
        Ok(1_000.0 * seconds / runs)
    }

    /// Returns the peak resident memory, in megabytes.
    fn memory_mb(&self, invocation: &Invocation) -> TaskResult<f64> {
        Ok(self.run(invocation)?.maxrss as f64 / 1e6)
    }

    fn instructions(&self, invocation: &Invocation) -> TaskResult<f64> {
        let mut valgrind = command("valgrind");
        valgrind.args(["--tool=cachegrind", "--cache-sim=no"]);
        valgrind.arg("--cachegrind-out-file=counts.txt");
        valgrind.arg(&self.program);
        self.execute(valgrind, invocation)?;

        let path = self.path("counts.txt");
        let counts = std::fs::read_to_string(&path).map_err(|error| file_error(&path, &error))?;
        let total = counts
            .lines()
            .find_map(|line| line.strip_prefix("summary:")?.trim().parse().ok());
        total.ok_or_else(|| format!("{} has no summary", path.display()))
    }

    fn execute(&self, mut command: Command, invocation: &Invocation) -> TaskResult<ResourceUsage> {
        let log = self.path("stderr.txt");
        let stderr = std::fs::File::create(&log).map_err(|error| file_error(&log, &error))?;
        command.args(invocation.arguments.split(' '));
        command.current_dir(&self.folder);
        command.stdout(Stdio::null()).stderr(stderr);

        let text = format_command(&command);
        let result = command.spawn().and_then(Wait4::wait4);
        let result = result.map_err(|error| format!("{text}: {error}"))?;

        // A command that fails for another reason would look cheap.
        let stderr = std::fs::read_to_string(&log).map_err(|error| file_error(&log, &error))?;
        if !invocation.has_ended_as_planned(result.status, &stderr) {
            return Err(format!("{text} ended with {}\n{stderr}", result.status));
        }
        Ok(result.rusage)
    }
}

fn file_error(path: &Path, error: &std::io::Error) -> String {
    format!("{}: {error}", path.display())
}
