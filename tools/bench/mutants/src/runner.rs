//! Runs the tests of `raftworks-core` against one mutant at a time, to see whether they catch it. A
//! mutant is a version of the code with one deliberate bug.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::project::Project;

/// Result of testing a mutant.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum MutantStatus {
    /// A deterministic test failed.
    Caught,
    /// A deterministic test exceeded the time limit.
    Timeout,
    /// Only the randomized tests detected the mutant.
    CaughtByRandomTests,
    /// All tests passed.
    Survived,
}

/// The core's tests, with the fastest groups first.
pub struct TestSuite {
    folder: PathBuf,
    deterministic: Vec<TestGroup>,
    random: Vec<TestGroup>,
}

/// The tests in one top-level module of a test binary.
struct TestGroup {
    program: PathBuf,
    module: String,
    names: Vec<String>,
}

fn list_groups(program: &Path) -> Vec<TestGroup> {
    let list = Command::new(program).arg("--list").output();
    let list = list.expect("the test binary was just built").stdout;
    let list = String::from_utf8_lossy(&list);
    let names = list.lines().filter_map(|line| line.strip_suffix(": test"));
    let names: Vec<String> = names.map(str::to_owned).collect();
    let module = |name: &str| name.split("::").next().unwrap_or_default().to_owned();
    let groups = names.chunk_by(|one, other| module(one) == module(other));
    let group = |names: &[String]| TestGroup {
        program: program.to_owned(),
        module: module(&names[0]),
        names: names.to_vec(),
    };
    groups.map(group).collect()
}

/// CPU time limit for one group of tests.
const TIME_LIMIT_SECONDS: u32 = 8;

impl TestSuite {
    pub fn new(project: &Project) -> TestSuite {
        let groups = project
            .tests
            .iter()
            .flat_map(|program| list_groups(program));
        let (random, mut deterministic): (Vec<TestGroup>, Vec<TestGroup>) =
            groups.partition(|group| group.module == "random");
        let quick = ["transcripts", "paper", "durability", "limits", "notes"];
        let rank = |test: &TestGroup| quick.iter().position(|&q| test.module == q);
        deterministic.sort_by_key(|test| rank(test).unwrap_or(quick.len()));
        TestSuite {
            folder: project.folder.join("core"),
            deterministic,
            random,
        }
    }

    /// Checks that all tests pass when no mutant is active.
    pub fn check_baseline(&self) -> Result<(), String> {
        for test in self.deterministic.iter().chain(&self.random) {
            if self.run(test, 0) != Some(true) {
                return Err(format!("{} fails without any mutant", test.module));
            }
        }
        Ok(())
    }

    pub fn test_mutant(&self, id: usize) -> MutantStatus {
        for test in &self.deterministic {
            match self.run(test, id) {
                Some(true) => {}
                Some(false) => return MutantStatus::Caught,
                None => return MutantStatus::Timeout,
            }
        }
        let passes = |test: &TestGroup| self.run(test, id) == Some(true);
        if self.random.iter().all(passes) {
            MutantStatus::Survived
        } else {
            MutantStatus::CaughtByRandomTests
        }
    }

    /// Runs a group with mutant `id` active. Returns whether it passed, or `None` if it was killed.
    fn run(&self, test: &TestGroup, id: usize) -> Option<bool> {
        // Limit memory as well as time, because a mutant may allocate without bound.
        let limited = format!(
            "ulimit -t {TIME_LIMIT_SECONDS}; ulimit -v 4000000; exec \"$0\" --quiet --exact \"$@\""
        );
        let status = Command::new("sh")
            .args(["-c", &limited])
            .arg(&test.program)
            .args(&test.names)
            .current_dir(&self.folder)
            .env("RAFTWORKS_MUTANT", id.to_string())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status();
        match status {
            Ok(status) if status.success() => Some(true),
            // Killed by a signal, normally because of the CPU time limit.
            Ok(status) if status.code().is_none() => None,
            _ => Some(false),
        }
    }
}
