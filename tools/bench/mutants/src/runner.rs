//! Runs the tests with one mistake.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::project::Project;

/// What became of a mistake.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Verdict {
    /// A test fails.
    Caught,
    /// A test takes far too long.
    Endless,
    /// Only random inputs find it.
    ByChance,
    /// All tests pass.
    Survives,
}

/// The tests, the quickest first.
pub struct Tests {
    folder: PathBuf,
    certain: Vec<Group>,
    random: Vec<Group>,
}

/// The tests of one module.
struct Group {
    program: PathBuf,
    module: String,
    names: Vec<String>,
}

fn groups_of(program: &Path) -> Vec<Group> {
    let list = Command::new(program).arg("--list").output();
    let list = list.expect("it has just been built").stdout;
    let list = String::from_utf8_lossy(&list);
    let names = list.lines().filter_map(|line| line.strip_suffix(": test"));
    let names: Vec<String> = names.map(str::to_owned).collect();
    let module = |name: &str| name.split("::").next().unwrap_or_default().to_owned();
    let groups = names.chunk_by(|one, other| module(one) == module(other));
    let group = |names: &[String]| Group {
        program: program.to_owned(),
        module: module(&names[0]),
        names: names.to_vec(),
    };
    groups.map(group).collect()
}

/// The most seconds of the processor that a group of tests may take.
const SECONDS: u32 = 8;

impl Tests {
    pub fn of(project: &Project) -> Tests {
        let groups = project.tests.iter().flat_map(|program| groups_of(program));
        let (random, mut certain): (Vec<Group>, Vec<Group>) =
            groups.partition(|group| group.module == "random");
        let quick = ["transcripts", "paper", "durability", "limits", "notes"];
        let place = |test: &Group| quick.iter().position(|&q| test.module == q);
        certain.sort_by_key(|test| place(test).unwrap_or(quick.len()));
        Tests {
            folder: project.folder.join("core"),
            certain,
            random,
        }
    }

    /// Without a mistake, all pass.
    pub fn pass_unbroken(&self) -> Result<(), String> {
        for test in self.certain.iter().chain(&self.random) {
            if self.run(test, 0) != Some(true) {
                return Err(format!("{} fails by itself", test.module));
            }
        }
        Ok(())
    }

    pub fn judge(&self, number: usize) -> Verdict {
        for test in &self.certain {
            match self.run(test, number) {
                Some(true) => {}
                Some(false) => return Verdict::Caught,
                None => return Verdict::Endless,
            }
        }
        let passes = |test: &Group| self.run(test, number) == Some(true);
        if self.random.iter().all(passes) {
            Verdict::Survives
        } else {
            Verdict::ByChance
        }
    }

    /// Whether the tests of this group pass; `None` when they do not end.
    fn run(&self, test: &Group, number: usize) -> Option<bool> {
        // A mistake may also make it take all memory.
        let limited =
            format!("ulimit -t {SECONDS}; ulimit -v 4000000; exec \"$0\" --quiet --exact \"$@\"");
        let status = Command::new("sh")
            .args(["-c", &limited])
            .arg(&test.program)
            .args(&test.names)
            .current_dir(&self.folder)
            .env("RAFTWORKS_MUTANT", number.to_string())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status();
        match status {
            Ok(status) if status.success() => Some(true),
            // Stopped by the limit on time, and not by a failed test.
            Ok(status) if status.code().is_none() => None,
            _ => Some(false),
        }
    }
}
