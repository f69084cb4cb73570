//! Tests `raftworks go` on a Raft with planted bugs.
//!
//! These tests need Go, so they are ignored by default. `cargo xtask test --full` runs `quick`, and
//! `cargo xtask campaign` runs the others.

mod campaign;
mod full;
mod hashicorp;
mod lab;
mod quick;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::common::layout::failure_lines;
use crate::common::{stderr, stdout, temp_path};

const TESTDATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../go/testdata");
/// Passes over a bug of hashicorp/raft that shows even without faults.
const KNOWN_READS: &str = "--ignore read-and-lease-rules";
const STYLES: [&str; 3] = ["mutex", "channels", "polling"];

/// Exact replacements in Go code, each with the old and the new text. They apply in order.
type Edits = [(&'static str, &'static str)];

/// Renames every field called `Term`, but not fields such as `PrevLogTerm`.
const TERM_AS_EPOCH: &Edits = &[
    ("\tTerm", "\tEpoch"),
    ("struct{ Term", "struct{ Epoch"),
    ("{Term:", "{Epoch:"),
    (".Term", ".Epoch"),
];

/// The leader persists nothing in `Start`.
const UNPERSISTED_START: (&str, &str) = (
    "r.store()\n\t\t\tindex = r.lastIndex()",
    "index = r.lastIndex()",
);

/// The leader's own copy is part of the majority.
const ONE_FOLLOWER_DOWN: &str = "
    servers 3
    until 2s
    latency 2ms
    disk 1ms
    at 1s crash follower
    at 1100ms write x=1 to leader";

/// A generated solution of the lab, in a folder of its own.
struct Lab {
    package: PathBuf,
}

impl Lab {
    fn new(year: u32, style: &str, flaw: &str) -> Lab {
        let root = PathBuf::from(temp_path(&format!("{year}-{style}-{flaw}")));
        let package = lab::generate(Path::new(TESTDATA), &root, year, style, flaw);
        Lab { package }
    }

    fn with_flaw(flaw: &str) -> Lab {
        Lab::new(2024, "mutex", flaw)
    }

    /// Replaces every occurrence of `old` in `replica.go` and in the lab's API around it.
    #[track_caller]
    fn with(self, old: &str, new: &str) -> Lab {
        self.replace_in(&["replica.go", "raft.go"], old, new);
        self
    }

    #[track_caller]
    fn with_edits(mut self, edits: &Edits) -> Lab {
        for (old, new) in edits {
            self = self.with(old, new);
        }
        self
    }

    /// Replaces every occurrence of `old` in the named files. Panics if there is none, because a
    /// test for false alarms would also pass on the unchanged code.
    #[track_caller]
    fn replace_in(&self, names: &[&str], old: &str, new: &str) {
        let mut is_found = false;
        for name in names {
            let text = std::fs::read_to_string(self.package.join(name)).expect("a file");
            is_found |= text.contains(old);
            self.write(name, &text.replace(old, new));
        }
        assert!(is_found, "no “{old}” in {names:?}");
    }

    fn write(&self, name: &str, text: &str) {
        std::fs::write(self.package.join(name), text).expect("a file");
    }

    /// Runs a line of shell code in the package's directory.
    fn shell(&self, code: &str) -> Output {
        let binary = Path::new(env!("CARGO_BIN_EXE_raftworks"));
        let folder = binary.parent().expect("a folder").display();
        let path = format!("{folder}:{}", std::env::var("PATH").expect("a path"));

        Command::new("sh")
            .args(["-c", code])
            .current_dir(&self.package)
            .env("PATH", path)
            .output()
            .expect("a shell")
    }

    /// Runs shell code, asserts its exit status, and returns all that it printed.
    #[track_caller]
    fn expect(&self, status: i32, code: &str) -> String {
        let output = self.shell(code);
        let text = stderr(&output) + &stdout(&output);
        assert_eq!(output.status.code(), Some(status), "{code}:\n{text}");
        text
    }

    /// Returns the contents of all files of the module.
    fn files(&self) -> BTreeMap<PathBuf, Vec<u8>> {
        let mut files = BTreeMap::new();
        let mut folders = vec![self.package.join("..")];
        while let Some(folder) = folders.pop() {
            for entry in std::fs::read_dir(folder).expect("a folder").flatten() {
                match std::fs::read(entry.path()) {
                    Ok(bytes) => _ = files.insert(entry.path(), bytes),
                    Err(_) => folders.push(entry.path()),
                }
            }
        }
        files
    }
}

#[track_caller]
fn assert_says(text: &str, phrases: &[&str]) {
    // A report may wrap a sentence anywhere.
    let unwrapped = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    for phrase in phrases {
        let is_there = unwrapped(text).contains(&unwrapped(phrase));
        assert!(is_there, "no “{phrase}” in:\n{text}");
    }
}

/// Returns the rest of the line that begins with `label`.
fn after<'a>(text: &'a str, label: &str) -> &'a str {
    text.lines()
        .find_map(|line| line.strip_prefix(label))
        .expect(label)
        .trim()
}

/// `cargo xtask bench` prints this.
#[test]
#[ignore = "is a benchmark"]
fn benchmark() {
    for style in STYLES {
        let lab = Lab::new(2025, style, "none");
        lab.expect(0, "raftworks go build . -o program");

        let start = std::time::Instant::now();
        let fuzz = lab.expect(
            0,
            "raftworks fuzz --seeds 0..100 --threads 1 --json -- ./program",
        );
        let json: serde_json::Value = serde_json::from_str(&fuzz).expect("JSON");
        let speed = json["events"].as_f64().expect("a number") / start.elapsed().as_secs_f64();

        let tests = lab.expect(0, "raftworks go test . --threads 1");
        println!("{style}: {speed:.0} events/s; {}", after(&tests, "PASSED:"));
    }
}
