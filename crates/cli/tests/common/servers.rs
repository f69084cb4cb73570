//! Runs and searches a scenario, on the core or on a program, in every way that must agree.

use std::process::Output;

use serde_json::Value;

use super::{file, json, raftworks, stdout, unused_path, words};

/// The implementation that the servers run, as the end of a command line.
pub(crate) struct Servers(pub(crate) Vec<String>);

impl Servers {
    pub(crate) const CORE: Servers = Servers(Vec::new());

    pub(crate) fn command(&self, arguments: &[&str]) -> Output {
        let program: Vec<&str> = self.0.iter().map(String::as_str).collect();
        raftworks(&[arguments, &program].concat())
    }

    /// Returns the text and the JSON of a run of `scenario`.
    pub(crate) fn run(&self, scenario: &str) -> (String, Value) {
        let path = file("a.raft", scenario.as_bytes());
        let text = self.command(&["run", &path]);
        let json = self.command(&["run", &path, "--json"]);
        assert_eq!(text.status, json.status);
        (stdout(&text), parse(&json))
    }

    /// Searches seeds `0..seeds` at once, in parts that are merged, and with `--resume`. Returns
    /// the last line and the JSON on which all of them agree.
    pub(crate) fn search(&self, scenario: &str, seeds: u64, options: &str) -> (String, Value) {
        let path = file("a.raft", scenario.as_bytes());
        let [first, rest] = ["first.jsonl", "rest.jsonl"].map(unused_path);
        let fuzz = |more: &str, results: &str| {
            let command = ["fuzz", &path, "--json-lines", results];
            self.command(&[&command[..], &words(options), &words(more)].concat())
        };

        let whole = fuzz(&format!("--seeds 0..{seeds}"), &first);
        let line = last_line(&stdout(&whole)).to_owned();
        assert_eq!(whole.status.success(), line.starts_with("PASSED"), "{line}");
        let summary = json(&["merge", &first, "--json"]);
        let verdict = summary["verdict"].as_str().unwrap().to_uppercase();
        let reason = summary["summary"].as_str().unwrap();
        assert_eq!(format!("{verdict}: {reason}"), line);

        fuzz("--seeds 0..1", &unused_path("first.jsonl"));
        fuzz(&format!("--seeds 1..{seeds} --chunk 2"), &rest);
        assert_eq!(json(&["merge", &rest, &first, "--json"]), summary);

        let merged = raftworks(&["merge", &first, &rest]);
        let resumed = fuzz(&format!("--seeds 0..{seeds} --resume"), &rest);
        for output in [merged, resumed] {
            assert_eq!(last_line(&stdout(&output)), line);
            assert_eq!(output.status, whole.status);
        }

        let mut again = parse(&fuzz(&format!("--seeds 0..{seeds} --resume --json"), &rest));
        again.as_object_mut().unwrap().remove("implementation");
        assert_eq!(again, summary);
        (line, summary)
    }
}

pub(crate) fn parse(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout).expect("JSON")
}

pub(crate) fn last_line(text: &str) -> &str {
    text.lines().last().unwrap_or_default()
}
